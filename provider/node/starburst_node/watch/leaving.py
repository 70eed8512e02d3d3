"""The steps of a drain that differ between coordinators and workers."""

from __future__ import annotations

import contextlib
import threading
import time
from dataclasses import replace
from pathlib import Path

from starburst_node import node_rules
from starburst_node.constants import DRAIN_NOTICE_SECONDS
from starburst_node.decide.drain import Observation
from starburst_node.facts import Place, Slot
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.proxy import service as proxy
from starburst_node.render import query_log
from starburst_node.settings import CoordinatorSettings, TrinoSettings
from starburst_node.system import alluxio, files, machine, network, waiting, web
from starburst_node.system.log import log
from starburst_node.system.trino import NO_ANSWER, Counts, Trino
from starburst_node.watch.abandoned import AbandonedQueries
from starburst_node.watch.direct_readers import DirectReaders
from starburst_node.watch.duty import Duty
from starburst_node.watch.successor import Successor

# A client asks for the end of its result after the query has finished.
LAST_REQUEST = 5
# With a successor, waiting for slow clients delays no query.
LAST_SLOW_REQUEST = 30
# Where the proxy cannot serve HTTPS, only the engine can reject a query, and clients do not retry that. So a
# coordinator first waits this long for an idle moment.
PATIENCE = 30
# The lifecycle hook lasts at least five minutes longer than the drain timeout.
LONGEST_EXTENSION = 240


def leave_alluxio(place: Place) -> None:
    # After a change of `alluxio.mode`, the new coordinators have no masters.
    leader = alluxio.leader(place.coordinators)
    if leader and place.address in leader.workers:
        with tolerated("the Alluxio worker was not decommissioned"):
            alluxio.decommission(place.address)


class Worker:
    pause = 2.0
    extension = 0.0

    def __init__(self, node: Node, settings: TrinoSettings, cluster: Cluster, trino: Trino) -> None:
        self._home = node.home
        self._place = cluster.place
        self._trino = trino
        self._has_alluxio = settings.has_alluxio
        self._shuts_down = False
        self._known_queries: set[str] = set()
        self._used_at = time.monotonic()

    def refuse_work(self) -> None:
        with tolerated("the server did not accept the shutdown request"):
            self._order_shutdown()

    def observe(self) -> Observation:
        runs, queries = machine.runs("presto"), None
        try:
            running, recent = self._trino.queries_of_tasks()
            queries = len(running)
            if not self._shuts_down:
                self._order_shutdown()
            if recent - self._known_queries:
                self._known_queries, self._used_at = recent, time.monotonic()
            unused_for = int(time.monotonic() - self._used_at)
            may_leave = not running and unused_for >= DRAIN_NOTICE_SECONDS
            return Observation(runs, queries, unused_for, self._oldest_query() if may_leave else None)
        except NO_ANSWER:
            # An unresponsive coordinator may also have missed the shutdown.
            self._used_at = time.monotonic()
            return Observation(runs, queries)

    def leave(self) -> None:
        if self._has_alluxio:
            leave_alluxio(self._place)

    def _oldest_query(self) -> float | None:
        """During a handover, a standby has queries too."""
        hosts = [host for host in self._place.coordinators if web.listens(host, self._trino.port)]
        ages = [self._trino.oldest_query(host) for host in (self._place.client_address, *hosts)]
        return None if None in ages else max(filter(None, ages), default=0)

    def _order_shutdown(self) -> None:
        self._trino.shut_down(files.read(self._home / "drain-user") or "drain")
        self._shuts_down, self._used_at = True, time.monotonic()


class Coordinator:
    pause = 0.25

    def __init__(
        self, node: Node, settings: CoordinatorSettings, cluster: Cluster, trino: Trino, status_folder: Path
    ) -> None:
        self._settings = settings
        self._aws = node.aws
        self._cluster = cluster
        self._address = cluster.place.client_address
        self._trino = trino
        self._status_folder = status_folder
        self._left = threading.Event()
        self.successor = Successor(cluster, trino)
        self._abandoned = AbandonedQueries(settings, trino)
        self._bypasses_proxy = settings.has_https and not proxy.serves_https()
        self._direct_readers = DirectReaders() if self._bypasses_proxy else None
        self._denies_queries = False
        self.has_moved_address = False
        self._began = self._refused_at = self._used_at = time.monotonic()
        self._counts: Counts | None = None

    @property
    def extension(self) -> float:
        """The drain timeout starts once this node gets no new queries."""
        return min(self._refused_at - self._began, LONGEST_EXTENSION)

    def choose_successor(self, slot: Slot) -> None:
        """Sets a successor that already gets the proxy's new queries. Those that bypass the proxy still run here."""
        self.successor.slot, self.successor.is_pending = slot, False
        self._bypasses_proxy = False

    def refuse_work(self) -> None:
        """Trino has no graceful shutdown for coordinators, so the proxy forwards or refuses new queries."""
        Duty("successor", self.successor.poll, self._status_folder).start(self._left)

    def observe(self) -> Observation:
        with contextlib.suppress(*NO_ANSWER):
            counts, now = self._trino.counts(), time.monotonic()
            running = counts.running - self._abandoned.among(counts) + self.successor.queries_elsewhere
            counts = replace(counts, running=running)
            if self.successor.is_pending:
                self._refused_at = now
            if (counts != self._counts or self.successor.is_pending) and not self._denies_queries:
                wait = LAST_SLOW_REQUEST if self.successor.slot else LAST_REQUEST
                self._counts, self._used_at = counts, now + (0 if self._bypasses_proxy else wait)
            # A spooled query ends before its download, after which the client still asks this engine for a last page.
            if self._settings.spooling and not counts.running and self._has_readers():
                self._used_at = max(self._used_at, now)
            if self._bypasses_proxy and not self._denies_queries and now - self._refused_at >= PATIENCE:
                self._denies_queries, self._used_at = True, now + node_rules.DELAY
                with tolerated("new queries over HTTPS cannot be refused"):
                    node_rules.refuse_queries(self._cluster.engine)
            return Observation(
                trino_runs=True, queries=counts.running, unused_for=round(max(0, now - self._used_at), 1)
            )
        return Observation(machine.runs("presto"), None)

    def _has_readers(self) -> bool:
        return bool(self._direct_readers and self._direct_readers.exist()) or proxy.has_readers()

    def leave(self) -> None:
        if self._bypasses_proxy:
            with tolerated("the HTTPS port was not closed"):
                network.refuse(self._settings.https_port)
        with tolerated("the client address was not handed over"):
            waiting.retry(self._hand_over, 5)
        self._left.set()
        if self._settings.query_log:
            time.sleep(query_log.FLUSH_SECONDS)

    def _hand_over(self) -> None:
        """Moves the client address to the successor, which would otherwise wait 30 seconds."""
        successor, own = self.successor.slot, self._cluster.own_slot
        # A standby may have taken the address meanwhile.
        if not successor or not own or self._aws.holder(self._address, self._cluster.slots) not in ("", own.interface):
            return
        self._left.set()
        log.info("closing client connections")
        with tolerated("client connections were not closed gracefully"):
            proxy.stop()
        log.info("moving the client address")
        self._aws.move_address(self._address, successor)
        self.has_moved_address = True
        log.info("handed the client address over to slot %s", successor.interface)
        if device := network.devices().get(self._address):
            network.remove_address(self._address, device)
