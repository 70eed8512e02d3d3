"""The steps of a drain that differ between coordinators and workers."""

from __future__ import annotations

import contextlib
import threading
import time
from concurrent.futures import Future
from pathlib import Path

from starburst_node import node_rules
from starburst_node.decide.drain import NOTICE, Seen
from starburst_node.errors import NodeError
from starburst_node.facts import Slot
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.render import query_log
from starburst_node.settings import CoordinatorSettings, TrinoSettings
from starburst_node.system import alluxio, files, machine, network, waiting
from starburst_node.system.log import log
from starburst_node.system.trino import Counts, Trino
from starburst_node.watch.duty import Duty, PollResult

# Trino's response is missing or malformed.
NO_ANSWER = (NodeError, ValueError, LookupError, TypeError, AttributeError)
# A coordinator polls announced workers every five seconds, and uses the results in the next round.
# The remaining time is for a warm-up query. Clients are still served meanwhile.
INTRODUCTION_SECONDS = 20
# Over HTTPS only Trino can reject a query, and clients do not retry that. So a coordinator first waits this long for
# an idle moment.
PATIENCE = 30
WARM_UP = "SELECT count(*) FROM system.runtime.tasks"


class Worker:
    pause = 2.0

    def __init__(self, node: Node, settings: TrinoSettings, cluster: Cluster, trino: Trino) -> None:
        self._home = node.home
        self._coordinator = cluster.place.client_address
        self._trino = trino
        self._masters = cluster.place.coordinators if settings.has_alluxio else ()
        self._shuts_down = False
        self._known_queries: set[str] = set()
        self._used_at = time.monotonic()

    def refuse_work(self) -> None:
        with tolerated("the server did not accept the shutdown request"):
            self._order_shutdown()

    def see(self) -> Seen:
        runs, queries = machine.runs("presto"), None
        try:
            running, recent = self._trino.queries_of_tasks()
            queries = len(running)
            if not self._shuts_down:
                self._order_shutdown()
            if recent - self._known_queries:
                self._known_queries, self._used_at = recent, time.monotonic()
            unused_for = int(time.monotonic() - self._used_at)
            may_leave = not running and unused_for >= NOTICE
            return Seen(runs, queries, unused_for, self._trino.oldest_query(self._coordinator) if may_leave else None)
        except NO_ANSWER:
            # An unresponsive coordinator may also have missed the shutdown.
            self._used_at = time.monotonic()
            return Seen(runs, queries)

    def leave(self) -> None:
        # After a change of `alluxio.mode`, the new coordinators have no masters.
        if alluxio.leader_info(self._masters):
            with tolerated("Alluxio was not left in order"):
                alluxio.decommission(self._trino.address)

    def _order_shutdown(self) -> None:
        self._trino.shut_down(files.read(self._home / "drain-user") or "drain")
        self._shuts_down, self._used_at = True, time.monotonic()


class Coordinator:
    # Clients wait meanwhile.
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
        self._others = [slot for slot in cluster.slots if slot != cluster.own_slot]
        self._can_introduce = cluster.engine.supports("announce")
        self._is_replaced = False
        self._warm_up: Future[str] | None = None
        self._refused_at = self._used_at = time.monotonic()
        self._refuses_https = False
        self._counts: Counts | None = None

    def refuse_work(self) -> None:
        """Prepares the successor, then filters packets: Trino has no graceful shutdown for coordinators."""
        if self._successor():
            Duty("successor", self.prepare_successor, self._status_folder).start(self._left)
            time.sleep(INTRODUCTION_SECONDS)
        with tolerated("new queries cannot be refused"):
            network.refuse_queries(self._trino.port)
        self._refused_at = self._used_at = time.monotonic()

    def see(self) -> Seen:
        with contextlib.suppress(*NO_ANSWER):
            counts = self._trino.counts()
            if self._settings.has_https and not self._refuses_https:
                self._wait_for_quiet(counts)
            unused_for = round(max(0, time.monotonic() - self._used_at), 1)
            return Seen(trino_runs=True, queries=counts.running, unused_for=unused_for)
        return Seen(machine.runs("presto"), None)

    def _wait_for_quiet(self, counts: Counts) -> None:
        now = time.monotonic()
        if counts != self._counts:
            self._counts, self._used_at = counts, now
        if now - self._refused_at >= PATIENCE:
            self._refuses_https, self._used_at = True, now + node_rules.DELAY
            with tolerated("new queries over HTTPS cannot be refused"):
                node_rules.refuse_queries(self._cluster.engine)

    def leave(self) -> None:
        """Hands the client address to a healthy standby, which would otherwise wait 30 seconds."""
        if self._settings.has_https:
            with tolerated("clients were not sent away"):
                network.refuse(self._settings.https_port)
        with tolerated("the clients' address was not handed over"):
            if successor := self._successor():
                self._aws.move_address(self._address, successor)
                log.info("handed the clients' address over to slot %s", successor.interface)
                if device := network.devices().get(self._address):
                    network.remove_address(self._address, device)
        self._left.set()
        if self._settings.query_log:
            time.sleep(query_log.FLUSH_SECONDS)

    def _successor(self) -> Slot | None:
        if self._is_replaced or self._address not in network.devices():
            return None
        return next((slot for slot in self._others if self._trino.answers(slot.address, 2)), None)

    def prepare_successor(self) -> PollResult:
        """Warms up the standby, so its first queries need not wait for workers or class loading."""
        # A standby may have taken the address meanwhile.
        holder = self._aws.holder(self._address, self._cluster.slots)
        self._is_replaced = any(slot.interface == holder for slot in self._others)
        successor = self._successor()
        if successor and self._can_introduce:
            self._trino.introduce_workers(successor.address)
            if self._warm_up is None:
                self._warm_up = waiting.in_background(
                    lambda: self._trino.execute("handover", WARM_UP, successor.address)
                )
        return PollResult(successor, "prepare the standby that takes over", 5)
