"""Starts the engine and Alluxio on a configured node. The engine waits for Alluxio only if its queries need it."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from functools import cached_property, partial

from starburst_node import catalog_files, catalog_list, paths
from starburst_node.alluxio_servers.master import Master
from starburst_node.alluxio_servers.worker import Worker
from starburst_node.blue_green.worker import wait_for_checks
from starburst_node.boot import alluxio, first_nodes, root_mount, services
from starburst_node.boot.topology import Topology
from starburst_node.constants import CATALOGS_TAG, LONGEST_BOOT_SECONDS
from starburst_node.decide.catalogs import disabled, refused
from starburst_node.facts import Place, S3Secrets
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.preload import routes
from starburst_node.proxy.client_path import ClientPath
from starburst_node.render import catalogs, log_excerpt, memory
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, launcher, machine, network, waiting, web
from starburst_node.system.trino import NO_ANSWER
from starburst_node.warm_up import run as warm_up

START_SECONDS = 600
# The coordinator uses a new worker within ten seconds. Its first queries find an empty cache.
FIRST_QUERIES_SECONDS = 25


@dataclass
class Start:
    """Each role's method returns once the engine and Alluxio are ready. Queries may arrive earlier."""

    node: Node
    settings: TrinoSettings
    cluster: Cluster
    keys: S3Secrets
    shares: memory.Shares
    found: Topology
    loaded: catalog_files.Loaded
    # Whether this is one of the first nodes of a stack that boot together. None if CloudFormation has not said.
    is_first: bool | None
    may_unpack_alluxio: threading.Event
    # Waits for Alluxio's package. Only the first call changes anything.
    configure_alluxio: Callable[[], None]

    @cached_property
    def _started(self) -> services.Services:
        return services.Services(lambda service: service == "presto" and _leave_out_refused(self.node, self.loaded))

    @cached_property
    def _may_be_first(self) -> bool:
        return first_nodes.is_new(self.found.group) if self.is_first is None else self.is_first

    def coordinator(self, client_path: ClientPath, engine_extended: Future[None]) -> None:
        needs_alluxio = self._do_queries_need_alluxio(joins_others=False)
        if needs_alluxio:
            self.may_unpack_alluxio.set()
        storage_answers = waiting.in_background(self._check_storage)

        def start_master() -> None:
            storage_answers.result()
            if needs_alluxio:
                self.node.begin("starting Alluxio")
            self._start_alluxio(partial(Master, has_workers=self.found.has_workers and not self._may_be_first))

        alluxio_answers = waiting.in_background(start_master)
        engine_extended.result()
        self._start_engine(alluxio_answers if needs_alluxio else storage_answers)
        self.may_unpack_alluxio.set()
        self.node.begin("testing the proxy")
        client_path.wait()
        with tolerated("the client address was not configured, and the watch will retry"):
            _answer_clients(self.node, self.cluster)
        self._wait_for_alluxio(alluxio_answers)

    def worker(self) -> None:
        node, settings, cluster = self.node, self.settings, self.cluster
        can_warm_up = warm_up.is_possible(settings)
        may_join = (can_warm_up or settings.is_tiered) and not self._may_be_first
        joins_others = may_join and warm_up.has_serving_worker(settings, cluster)
        needs_alluxio = self._do_queries_need_alluxio(joins_others=joins_others)

        def wait_for_coordinators() -> None:
            if self._may_be_first:
                first_nodes.wait_for_coordinators(node.aws, self.found, cluster.trino(settings).answers)

        def start_alluxio() -> None:
            coordinators_booted.result()
            self._start_alluxio(Worker)

        def allow_unpacking() -> None:
            if joins_others:
                time.sleep(FIRST_QUERIES_SECONDS)
            self.may_unpack_alluxio.set()

        coordinators_booted = waiting.in_background(wait_for_coordinators)
        # An image may have Alluxio. It then starts at once, so that it does not slow down the first queries.
        alluxio_answers = waiting.in_background(start_alluxio)
        warms_up = can_warm_up and joins_others
        with warm_up.around_start(node, settings, cluster, self.keys) if warms_up else contextlib.nullcontext():
            if needs_alluxio:
                node.begin("starting Alluxio")
                self.may_unpack_alluxio.set()
            self._start_engine(alluxio_answers if needs_alluxio else None)
        waiting.in_background(allow_unpacking)
        if self._may_be_first:
            node.begin("waiting for the coordinators")
            self._started.wait_for(
                "presto", coordinators_booted.done, LONGEST_BOOT_SECONDS, "the coordinators do not boot"
            )
            coordinators_booted.result()
        node.begin("registering")
        wait_for_registration(self._started, settings, cluster)
        self._wait_for_alluxio(alluxio_answers)
        if cluster.place.awaits_handover:
            node.begin("checking")
            node.report("waiting for the checks")
            wait_for_checks(self._started, cluster.place)

    def _do_queries_need_alluxio(self, *, joins_others: bool) -> bool:
        """A user's mapping can name this node's S3 interface, and tables at `alluxio://` need any Alluxio worker."""
        if not self.settings.is_tiered:
            return self.settings.has_alluxio
        lacks_workers = self.cluster.engine.supports("alluxio-client") and not joins_others
        return lacks_workers or not routes.is_generated()

    def _check_storage(self) -> None:
        self.node.begin("checking the root mount and the metastore")
        root_mount.prepare(self.node.aws, self.settings, self.keys)
        _wait_for_metastore(self.settings, self.cluster.place)

    def _start_alluxio(self, server: Callable[[TrinoSettings, Place, memory.Shares], Master | Worker]) -> None:
        if self.settings.has_alluxio:
            self.configure_alluxio()
            if not self.node.is_boot_canceled:
                own = server(self.settings, self.cluster.place, self.shares)
                alluxio.start(self.node, self.settings, own, is_first=bool(self.is_first))

    def _wait_for_alluxio(self, alluxio_answers: Future[None]) -> None:
        """The signal comes after this, so that settings with which Alluxio fails still roll an update back."""
        if self.settings.is_tiered:
            self.node.begin("starting Alluxio")
            # The checks of a new generation start with the watch.
            if not self.cluster.place.awaits_handover:
                self.node.begin_serving()
            alluxio_answers.result()
            self._started.check_crashes()

    def _start_engine(self, storage_answers: Future[None] | None) -> None:
        engine, server = self.cluster.engine, self.cluster.trino(self.settings)
        machine.start("presto", "presto", launcher.command(), launcher.environment(engine))
        if storage_answers:
            hold_until(self._started, storage_answers, self.settings.port)
        self.node.begin(f"starting {engine.title}")
        self._started.wait_for("presto", server.is_ready, START_SECONDS, f"{engine.title} does not answer")
        _report_catalogs(self.node, self.settings, self.loaded)


def hold_until(started: services.Services, storage_answers: Future[None], port: int) -> None:
    """Starts Trino in parallel, but pauses it until its storage is ready.

    Trino opens its port, then loads plugins and catalogs, and only then announces itself and accepts queries.
    """
    started.wait_for(
        "presto",
        lambda: storage_answers.done() or web.listens("127.0.0.1", port),
        LONGEST_BOOT_SECONDS,
        "the query engine does not start",
    )
    if storage_answers.done() and not storage_answers.exception():
        return
    with tolerated("the query engine was not paused"):
        machine.kill("presto", "STOP")
    started.wait_for("alluxio", storage_answers.done, LONGEST_BOOT_SECONDS, "Alluxio does not start")
    storage_answers.result()
    with tolerated("the query engine was not resumed"):
        machine.kill("presto", "CONT")


def _wait_for_metastore(settings: TrinoSettings, place: Place) -> None:
    if settings.metastore in ("none", "glue"):
        return
    host, port = catalogs.metastore(settings, place)
    # The stack's own metastore boots at the same time.
    seconds = 60 if settings.metastore == "external" else START_SECONDS
    waiting.until(lambda: web.listens(host, port), seconds, f"hiveMetastore: nothing answers at {host}:{port}")


def _leave_out_refused(node: Node, loaded: catalog_files.Loaded) -> bool:
    """With static catalogs, Trino exits if a connector refuses one. Returns whether one of `catalogs` was the cause."""
    log = services.log_of("presto")
    names = refused(log) & (catalog_list.parsed(node.aws, loaded.listed).keys() - loaded.left_out.keys())
    for name in names:
        files.remove_as("presto", catalog_files.path(name))
        loaded.refused[name] = catalogs.short_cause(log_excerpt.cause(log) if len(names) == 1 else "it does not load")
    return bool(names)


def _report_catalogs(node: Node, settings: TrinoSettings, loaded: catalog_files.Loaded) -> None:
    """The watch reports live catalogs. Others are reported only here."""
    for name, entry in disabled(files.read(paths.LOGS / "presto.log")).items():
        if name in loaded.texts:
            loaded.refused[name] = catalogs.short_cause(log_excerpt.cause(f"ERROR{entry}"))
    loaded.save(node.home)
    for name, cause in list(loaded.left_out.items())[:3]:
        node.report(f"catalogs.{name} is left out: {cause}")
    if settings.role == "coordinator" and loaded.listed and not settings.has_live_catalogs:
        report = loaded.report(node.aws, f"{loaded.listed}|")
        with tolerated("the catalogs were not reported"):
            waiting.retry(lambda: node.aws.tag(CATALOGS_TAG, report), 30)


def wait_for_registration(started: services.Services, settings: TrinoSettings, cluster: Cluster) -> None:
    """An old worker may stop taking tasks as soon as this one reports success."""
    place, server = cluster.place, cluster.trino(settings)

    def accepts_this_worker() -> bool:
        # A coordinator is briefly unreachable while it is replaced.
        with contextlib.suppress(*NO_ANSWER):
            return server.is_accepted_by(place.client_address)
        return False

    answers = partial(server.answers, place.client_address)
    started.wait_for("presto", answers, START_SECONDS, f"the coordinator at {place.client_address} does not answer")
    started.wait_for("presto", accepts_this_worker, START_SECONDS, "the coordinator does not know this worker")


def _answer_clients(node: Node, cluster: Cluster) -> None:
    """Configures the client address before the signal, if this slot has it. The watch does so afterward."""
    place = cluster.place
    device = network.devices().get(place.address)
    if device and place.client_address != place.address and place.client_address in node.metadata.addresses(device.mac):
        network.add_address(place.client_address, device)
