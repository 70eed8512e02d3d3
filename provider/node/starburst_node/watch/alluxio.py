"""Keeps starting and repairing a node's Alluxio servers, and takes checkpoints of the journal."""

from __future__ import annotations

import time

from starburst_node.alluxio_servers import journal
from starburst_node.alluxio_servers.journal import CHECKPOINT_BYTES
from starburst_node.alluxio_servers.server import Server
from starburst_node.decide.health import REPORT_AFTER
from starburst_node.facts import Place
from starburst_node.node import Node
from starburst_node.system import alluxio
from starburst_node.system.log import log, redact
from starburst_node.watch.duty import PollResult

CHECKPOINT_SECONDS = 600


class Servers:
    def __init__(self, node: Node, server: Server) -> None:
        self._node = node
        self._server = server
        self._worked_at = time.monotonic()
        self._logged = ""

    def poll(self) -> PollResult:
        problem = self._server.advance()
        if problem and problem.cause not in ("", self._logged):
            self._logged = problem.cause
            log.info("%s: %s", problem.text, redact(problem.cause))
        # The coordinators report a missing leader.
        if not problem or (problem.is_tolerated and self._node.aws.member.role == "worker"):
            self._worked_at = time.monotonic()
            self._node.report_problem("alluxio", "")
        elif time.monotonic() - self._worked_at >= REPORT_AFTER:
            self._node.report_problem("alluxio", problem.text)
        return PollResult("Alluxio's servers", problem.text if problem else "Alluxio works", 3 if problem else 8)


def take_checkpoint(place: Place) -> PollResult:
    """Only standby masters take checkpoints by themselves, and a single master has none."""
    size = journal.bytes_since_checkpoint()
    seen = f"{size >> 20} MiB since the last checkpoint"
    if size < CHECKPOINT_BYTES or not alluxio.leader([place.address]):
        return PollResult(seen, "this master needs no checkpoint", CHECKPOINT_SECONDS / 10)
    alluxio.take_checkpoint()
    return PollResult(seen, "took a checkpoint", CHECKPOINT_SECONDS)
