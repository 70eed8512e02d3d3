"""Hides a worker from the cluster's coordinator, while a temporary one runs queries on it."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator
from concurrent.futures import wait
from functools import cached_property, partial
from secrets import token_hex

from starburst_node import paths
from starburst_node.boot.services import log_of
from starburst_node.constants import WARM_UP_SECONDS
from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.render import catalogs, log_excerpt, properties
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, launcher, machine, network, s3, waiting, web
from starburst_node.system.log import log, redact
from starburst_node.system.trino import LOCAL, Trino
from starburst_node.warm_up import statements
from starburst_node.warm_up.coordinator import CONNECTORS, Coordinator

FOLDER = paths.HOME / "warm-up"
SERVICE = "warm-up"
ANNOUNCE_SECONDS = 3
# The cluster may have hundreds of workers that do not answer.
SEARCH_SECONDS = 15


def is_possible(settings: TrinoSettings) -> bool:
    """The worker must take catalogs from a coordinator. A folder's own TLS between nodes cannot be repeated."""
    config = launcher.effective_properties()
    has_own_tls = config.get("discovery.uri", "").startswith("https:") and not settings.internal_tls
    return settings.catalog_management == "dynamic" and not has_own_tls


def has_serving_worker(settings: TrinoSettings, cluster: Cluster) -> bool:
    """A new generation has no clients yet."""
    if cluster.place.awaits_handover:
        return False
    search = waiting.in_background(lambda: cluster.trino(settings).has_active_worker(cluster.place.client_address))
    with contextlib.suppress(Exception):
        return search.result(SEARCH_SECONDS)
    return False


@contextlib.contextmanager
def around_start(node: Node, settings: TrinoSettings, cluster: Cluster, keys: S3Secrets) -> Iterator[None]:
    """Warms up the engine that the block starts. No failure of the warm-up fails the boot."""
    warm_up, is_started = WarmUp(node, settings, cluster, keys), False
    try:
        is_started = _attempt(warm_up.start)
        yield
        if is_started:
            node.begin("warming up")
            _attempt(warm_up.run)
    finally:
        warm_up.end()


def _attempt(step: Callable[[], object]) -> bool:
    try:
        step()
    except Exception as error:
        log.info("the first queries may be slow, because the warm-up failed: %s", redact(str(error)))
        return False
    return True


class WarmUp:
    def __init__(self, node: Node, settings: TrinoSettings, cluster: Cluster, keys: S3Secrets) -> None:
        self._node = node
        self._settings = settings
        self._cluster = cluster
        self._keys = keys
        self._location = f"{settings.root}/.starburst-{node.aws.instance}"
        self._has_tables = False

    @cached_property
    def _coordinator(self) -> Coordinator:
        context = catalogs.Context(self._settings, self._cluster.engine, self._cluster.place, self._cluster.has_keys)
        return Coordinator(context, FOLDER, _connectors(), web.free_port(), web.free_port(), token_hex(16))

    def start(self) -> None:
        """Starts the temporary coordinator, which then boots beside the worker."""
        self._hide_worker(is_hidden=True)
        self._write_files()
        environment = launcher.environment(self._cluster.engine)
        machine.start_unchecked(SERVICE, "presto", launcher.command(FOLDER), environment, {"Restart": "no"})

    def _hide_worker(self, *, is_hidden: bool) -> None:
        """A coordinator uses only the workers that announce themselves."""
        port = self._settings.https_port if self._settings.internal_tls else self._settings.port
        network.refuse_outgoing(self._cluster.place.client_address, port, refuse=is_hidden)

    def _write_files(self) -> None:
        files.remove(FOLDER)
        for name, text in self._coordinator.etc(launcher.server_files()).items():
            files.write(FOLDER / "etc" / name, text, reader="presto")
        (FOLDER / "plugins").mkdir()
        for connector in self._coordinator.connectors:
            (FOLDER / "plugins" / connector).symlink_to(paths.TRINO / "plugin" / connector)
        files.give("presto", FOLDER / "data")

    def run(self) -> None:
        worker, coordinator = self._cluster.trino(self._settings), self._coordinator
        trino = Trino(worker.engine, worker.instance, LOCAL, coordinator.port, worker.shared_secret)
        deadline = time.monotonic() + WARM_UP_SECONDS

        def keep_going() -> None:
            if not machine.runs(SERVICE):
                raise NodeError(f"its coordinator exited: {log_excerpt.cause(log_of(SERVICE))}")
            if self._node.is_boot_canceled:
                raise NodeError("this node is terminating")
            if time.monotonic() >= deadline:
                raise NodeError(f"it did not end within {WARM_UP_SECONDS} seconds")

        def execute(all_sql: list[str]) -> None:
            for sql in all_sql:
                if error := trino.execute(coordinator.user, sql):
                    raise NodeError(error)

        while not trino.answers():
            keep_going()
            time.sleep(0.25)
        self._has_tables = bool(coordinator.connectors)
        sequences = statements.sequences(coordinator.connectors, self._location)
        running = [waiting.in_background(partial(execute, sequence)) for sequence in sequences]
        while not all(one.done() for one in running):
            keep_going()
            # An announcement expires.
            trino.add_worker(worker)
            wait(running, ANNOUNCE_SECONDS)
        for one in running:
            one.result()

    def end(self) -> None:
        with tolerated("the worker may still be hidden from the coordinator"):
            waiting.retry(lambda: self._hide_worker(is_hidden=False), 10)
        with tolerated("the temporary coordinator was not removed"):
            machine.remove(SERVICE)
            files.remove(FOLDER)
        with tolerated(f"{self._location} was not deleted"):
            if self._has_tables:
                s3.run(self._node.aws, self._settings, self._keys, 60, "s3", "rm", "--recursive", f"{self._location}/")


def _connectors() -> list[str]:
    """Returns those that the worker's catalogs use."""
    texts = map(files.read, paths.TRINO_ETC.glob("catalog/*.properties"))
    used = {properties.read(text).get("connector.name", "").strip() for text in texts}
    return [name for name in CONNECTORS if name in used]
