"""The active coordinator of an old generation. It runs new queries itself whenever the new one cannot."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable

from starburst_node import paths
from starburst_node.constants import READY_STATUS
from starburst_node.decide import drain
from starburst_node.facts import Slot
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.proxy import config
from starburst_node.proxy import service as proxy
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import network
from starburst_node.system.trino import Trino
from starburst_node.watch.drain import REPORT_SECONDS
from starburst_node.watch.duty import Duty, PollResult
from starburst_node.watch.leaving import Coordinator

# A new generation takes minutes to boot.
LOOKUP_SECONDS = 60
# One probe can fail in a GC pause, and a return to the old nodes breaks the transactions on the new ones.
TOLERATED_MISSES = 2


class Handover:
    def __init__(
        self, node: Node, settings: CoordinatorSettings, cluster: Cluster, trino: Trino, stop_duties: Callable[[], None]
    ) -> None:
        self._node = node
        self._settings = settings
        self._cluster = cluster
        self._trino = trino
        self._stop_duties = stop_duties
        # The first slot of the new generation.
        self._slot: Slot | None = None
        self._terms = drain.Terms()
        self._lookup_at = 0.0
        self._running = threading.Lock()
        self._progress = self._reported = READY_STATUS
        self._misses = 0
        self._finished = threading.Event()
        self.is_forwarding = False

    def start(self) -> None:
        Duty("handover", self.poll, paths.RUN).start(self._finished)
        Duty("handover report", self._report, paths.RUN).start(threading.Event())

    def close(self) -> None:
        """Waits for a handover in progress and prevents another, so that the node's own drain can set the routes."""
        self._running.acquire()
        # The watch was restarted during the handover.
        with tolerated("the handover was not resumed"):
            if not self._finished.is_set() and config.NEXT in proxy.default_route():
                self._find_new_generation()
                self._hand_over()

    def poll(self) -> PollResult:
        if self._cluster.place.client_address not in network.devices():
            return PollResult("a standby", "the active coordinator hands over", 5)
        if time.monotonic() >= self._lookup_at:
            self._find_new_generation()
            self._lookup_at = time.monotonic() + LOOKUP_SECONDS
        with self._running:
            self._hand_over()
        if self._finished.is_set():
            return PollResult(self._slot, "the new generation has the client address", 0)
        if not self._slot:
            return PollResult("no newer generation", "keep the client address", LOOKUP_SECONDS)
        return PollResult(self._slot, "hand over when the new generation is ready", 1)

    def _find_new_generation(self) -> None:
        aws, generation = self._node.aws, self._cluster.place.generation + 1
        groups = aws.groups(30)
        new = [group for group in groups if group.generation == generation and not group.is_deleting]
        if new:
            self._terms = drain.Terms.parse(aws.hook_metadata(new[0].name))
        self._slot = next(iter(aws.slots(new, "Coordinators", generation)), None)
        # A rollback retains the new groups, as an update retains the old ones.
        if new and aws.stack() == ("UPDATE_ROLLBACK_COMPLETE", aws.own_group(groups).name):
            for group in new:
                aws.delete_group(group.name)

    def _route(self) -> bool:
        """Returns whether new queries go to the new generation."""
        address = self._slot.address if self._slot else ""
        status = proxy.status(self._cluster.place.address, address) if address else None
        is_ready = bool(status and status.takes_queries and self._trino.answers(address))
        self._misses = 0 if is_ready else self._misses + 1
        if self.is_forwarding and 0 < self._misses <= TOLERATED_MISSES:
            return True
        if status and is_ready:
            proxy.set_address(config.NEXT, address)
            proxy.route_new_queries(config.target(config.NEXT, has_proxy=status.serves_all_schemes))
        elif config.NEXT in proxy.default_route():
            proxy.route_new_queries(config.LOCAL)
            self._progress = READY_STATUS
        self.is_forwarding = is_ready
        return is_ready

    def _hand_over(self) -> None:
        """Drains and moves the client address. Returns early whenever the new generation is not ready."""
        if not self._route() or not self._slot:
            return
        steps = Coordinator(self._node, self._settings, self._cluster, self._trino, paths.RUN)
        steps.choose_successor(self._slot)
        began = time.monotonic()
        while True:
            decision = drain.decide("coordinator", self._terms, steps.observe(), time.monotonic() - began)
            self._progress = decision.reason
            if decision.action is not drain.Action.WAIT and not self._misses:
                break
            time.sleep(1)
            if not self._route():
                return
        steps.leave()
        if steps.has_moved_address:
            self._finished.set()
            self._stop_duties()
        else:
            proxy.resume()

    def _report(self) -> PollResult:
        if self._progress != self._reported:
            self._reported = self._progress
            self._node.report(self._reported)
        return PollResult(self._reported, "show the progress in the status tag", REPORT_SECONDS)
