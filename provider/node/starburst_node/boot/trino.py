"""Installs and configures a coordinator or worker. `start.py` then starts its servers."""

from __future__ import annotations

from concurrent.futures import Future
from dataclasses import replace
from functools import cache, partial

from starburst_node import catalog_files, paths, prometheus
from starburst_node.alluxio_servers import journal, master
from starburst_node.blue_green import comparison, stage, worker
from starburst_node.boot import (
    alluxio,
    configuration,
    encryption,
    extensions,
    guards,
    root_mount,
    s3_routes,
    storage,
    trino_cache,
)
from starburst_node.boot.preparation import Preparation, needs_files_of_alluxio
from starburst_node.boot.start import Start
from starburst_node.boot.topology import Topology
from starburst_node.constants import LONGEST_BOOT_SECONDS
from starburst_node.errors import NodeError
from starburst_node.facts import Place, S3Secrets
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.proxy import service as proxy
from starburst_node.proxy.client_path import ClientPath
from starburst_node.relay import service as relay
from starburst_node.render import memory
from starburst_node.settings import CoordinatorSettings, TrinoSettings, WorkerSettings
from starburst_node.system import files, launcher, machine, network, secrets, waiting

DHCP_SECONDS = 120


def boot(node: Node, settings: TrinoSettings, preparation: Preparation, log_agent: Future[None]) -> None:
    # Install first: the slot's current node may still be draining.
    node.begin("installing packages")
    keys = preparation.keys.result()
    root_region = waiting.in_background(lambda: root_mount.region(node.aws, settings, keys))
    engine = preparation.install()
    alluxio_installed = waiting.in_background(partial(preparation.install_alluxio, log_agent))
    needs_alluxio_first = needs_files_of_alluxio(settings, engine)
    if needs_alluxio_first:
        preparation.may_unpack_alluxio.set()
        alluxio_installed.result()
    node.begin("finding the coordinators")
    found = preparation.topology.result()
    place = replace(_find_place(node, settings, found), root_region=root_region.result())
    if place.awaits_handover:
        _prepare_handover(node, settings, place)
    node.begin("configuring")
    shares = memory.share(settings, machine.memory_mib())
    cluster = Cluster(place, engine, found.slots, has_keys=bool(keys.access_key))
    # The first line is for the catalogs, the rest for Alluxio.
    of_catalogs, _, of_alluxio = secrets.read(node.aws, settings.passwords).partition("\n")
    sizes = storage.mount_cache(node.aws, settings, shares.cache) if isinstance(settings, WorkerSettings) else {}
    if isinstance(settings, WorkerSettings):
        shares = replace(shares, spill=storage.prepare_spill(settings, sizes))

    @cache
    def configure_alluxio() -> None:
        alluxio_installed.result()
        alluxio.configure(node, settings, place, keys, sizes, of_alluxio)

    if needs_alluxio_first:
        configure_alluxio()
    if settings.has_trino_cache:
        shares = replace(shares, cache=trino_cache.prepare(settings, sizes))
    loaded = configuration.write(node, settings, cluster, keys, shares, of_catalogs)
    # Before Trino starts, so that workers have the catalog credentials.
    if settings.role == "coordinator":
        master.publish(node.home, settings, place)
        _serve_workers(node, place, loaded.listed if settings.has_live_catalogs else f"{loaded.listed}|")
    extensions.remove_all()
    # A script may configure the agent, or run dnf. A query log must miss no query.
    if settings.script or (isinstance(settings, CoordinatorSettings) and settings.query_log):
        node.begin("starting the log agent")
        log_agent.result()
    node.begin("running the bootstrap script")
    configuration.run_script(node, settings)
    configuration.leave_out_missing_agents()
    node.begin("extending the engine")
    s3_routes.configure(settings, cluster)
    # Compiles while the proxy and Alluxio start. The steps above can change the plugins' jars.
    compiled = waiting.in_background(partial(_extend_engine, node, settings, cluster, keys))
    if isinstance(settings, CoordinatorSettings) and settings.has_relay:
        relay.start(cluster.trino(settings))
    if isinstance(settings, CoordinatorSettings):
        comparison.publish_custom_catalogs(node.home, settings, loaded.texts)
        node.begin("starting the proxy")
        engine_config = launcher.effective_properties()
        proxy.start(settings, place, engine_config, files.read(paths.KEYSTORE))
        ClientPath(settings, place).wait()
    cluster.save(node.home)
    if settings.prometheus:
        prometheus.start(cluster.trino(settings))
    is_first, may_unpack = preparation.is_first.result(), preparation.may_unpack_alluxio
    start = Start(node, settings, cluster, keys, shares, found, loaded, is_first, may_unpack, configure_alluxio)
    if isinstance(settings, CoordinatorSettings):
        start.coordinator(ClientPath(settings, place), compiled)
    else:
        compiled.result()
        start.worker()


def _extend_engine(node: Node, settings: TrinoSettings, cluster: Cluster, keys: S3Secrets) -> None:
    wanted = [
        *guards.extensions(settings, cluster.engine),
        *s3_routes.extensions(settings, cluster, keys.access_key),
        *encryption.extensions(settings),
    ]
    extensions.install(node, cluster.engine, wanted)


def _find_place(node: Node, settings: TrinoSettings, found: Topology) -> Place:
    address = waiting.retry(lambda: node.metadata.get("local-ipv4"), 60)
    if settings.role == "coordinator" and found.slots:
        node.begin("taking a slot")
        # The old coordinator may drain for a long time.
        address = storage.take_slot(node.aws, found.slots, LONGEST_BOOT_SECONDS).address
        device = waiting.until(
            lambda: network.devices().get(address), DHCP_SECONDS, f"no network interface has the address {address}"
        )
        with tolerated("a handover can interrupt new connections for a moment"):
            network.keep_lease(device)
        network.wait_for_lease(address, device)
        if journal.fills_volume():
            with tolerated("the volume stays full"):
                journal.set_aside("fills its volume")
        if found.group.generation:
            storage.forget_earlier_generation(found.group.created)
    coordinators = tuple(slot.address for slot in found.slots) or (address,)
    return Place(
        node.aws.instance,
        node.aws.region,
        address,
        coordinators,
        found.client_address or coordinators[0],
        found.metastore_address,
        generation=found.group.generation,
        old_coordinators=tuple(slot.address for slot in found.other_slots),
        awaits_handover=found.awaits_handover,
    )


def _prepare_handover(node: Node, settings: TrinoSettings, place: Place) -> None:
    node.begin("preparing the handover")
    if settings.mode == "cluster":
        # The preview refuses this, so only a manual update gets here.
        raise NodeError("NodeGeneration cannot be raised while AlluxioMode is cluster")
    if settings.role == "worker":
        worker.redirect_to_own_coordinator(place)
        return
    # A role without this permission must fail while the update can still roll back.
    waiting.retry(node.aws.stack, 60)
    if settings.internal_tls:
        # Workers expect the client address in the certificate that Trino generates for this node's addresses.
        network.list_address(place.client_address)


def _serve_workers(node: Node, place: Place, listed: str) -> None:
    catalog_files.offer(node.home, listed)
    stage.publish(node.home, stage.UNCHECKED if place.awaits_handover else stage.COMPLETE)
    machine.start("catalogs", "presto", [str(paths.COMMAND), "catalogs"])
