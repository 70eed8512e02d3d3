"""The drain: refuse new work, let queries finish, leave the cluster, and complete the lifecycle hook."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Callable
from pathlib import Path

from starburst_node.decide import drain
from starburst_node.errors import NodeError
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.settings import CoordinatorSettings, TrinoSettings
from starburst_node.system import files, waiting
from starburst_node.system.trino import Trino
from starburst_node.watch import status
from starburst_node.watch.duty import Duty, PollResult
from starburst_node.watch.leaving import Coordinator, Worker
from starburst_node.watch.query_log import QueryLog

HEARTBEAT_SECONDS = 60
# The tag is informational, and each change costs an EC2 call.
REPORT_SECONDS = 5


def leave_group(node: Node, group: str = "") -> None:
    with tolerated("the lifecycle action was not completed"):
        waiting.retry(lambda: node.aws.complete_hook(group or node.aws.own_group().name), 600)


class Drain:
    def __init__(self, node: Node, settings: TrinoSettings, cluster: Cluster, trino: Trino, folder: Path) -> None:
        self._node = node
        self._role = node.aws.member.role
        self._steps: Coordinator | Worker = (
            Coordinator(node, settings, cluster, trino, folder)
            if isinstance(settings, CoordinatorSettings)
            else Worker(node, settings, cluster, trino)
        )
        self._trino = trino
        self._folder = folder
        # Both are fetched from AWS in the background. Until then there is no deadline.
        self._group = ""
        self._terms: drain.Terms | None = None
        self._progress = "draining"
        self._reported = ""
        self._reporting = threading.Lock()

    def run(self, query_log: QueryLog | None = None, wait_for_handover: Callable[[], None] = lambda: None) -> None:
        began = self._beginning()
        done = threading.Event()
        Duty("hook", self.keep_hook_open, self._folder).start(done)
        Duty("report", self._report, self._folder).start(done)
        wait_for_handover()
        self._steps.refuse_work()
        decision = self._wait(began)
        if decision.action is drain.Action.FAIL_AND_LEAVE:
            self._report()
            self._node.signal("FAILURE")
        self._steps.leave()
        if query_log:
            with tolerated("lost records were not counted"):
                query_log.end()
        self._report()
        done.set()
        leave_group(self._node, self._group)

    def _beginning(self) -> float:
        """Returns the drain's start time, which survives a watch restart. The clock counts from boot."""
        file = self._folder / "drain-began"
        began = float(files.read(file) or time.monotonic())
        with tolerated("the deadline was not saved"):
            files.write(file, str(began))
        return began

    def _wait(self, began: float) -> drain.Decision:
        answered_at = time.monotonic()
        while True:
            seen, now = self._steps.observe(), time.monotonic()
            if seen.queries is not None or self._trino.answers():
                answered_at = now
            elapsed = now - began - self._steps.extension
            decision = drain.decide(self._role, self._terms, seen, elapsed, now - answered_at)
            self._progress = decision.reason
            status.note(self._folder, "drain", seen, decision.reason)
            if decision.action is not drain.Action.WAIT:
                return decision
            time.sleep(self._steps.pause)

    def keep_hook_open(self) -> PollResult:
        aws = self._node.aws
        self._group = self._group or aws.own_group().name
        with contextlib.suppress(NodeError):
            self._terms = self._terms or drain.Terms.parse(aws.hook_metadata(self._group))
        aws.keep_hook_open(self._group)
        if not self._terms:
            return PollResult(
                "the hook's timeout is unknown", "keep the lifecycle hook open, without a deadline", HEARTBEAT_SECONDS
            )
        return PollResult(self._terms, "keep the lifecycle hook open", HEARTBEAT_SECONDS)

    def _report(self) -> PollResult:
        with self._reporting:
            if self._progress != self._reported:
                self._reported = self._progress
                self._node.report(self._reported)
        return PollResult(self._reported, "show the progress in the status tag", REPORT_SECONDS)
