"""Compares Trino's completed query count with the query log's record count."""

from __future__ import annotations

import time

from starburst_node.decide import query_log
from starburst_node.node import Node
from starburst_node.relay import records
from starburst_node.relay.service import COUNT
from starburst_node.render import agent
from starburst_node.system import machine
from starburst_node.system.log import log
from starburst_node.system.trino import Trino
from starburst_node.watch.delivery import Delivery
from starburst_node.watch.duty import PollResult

PERIOD = 10


class QueryLog:
    def __init__(self, node: Node, trino: Trino) -> None:
        self._aws = node.aws
        self._trino = trino
        self._state = query_log.State()
        self._delivery = Delivery()
        self._unpublished = 0

    def poll(self) -> PollResult:
        if not machine.runs(agent.SERVICE):
            log.info("the CloudWatch agent does not run: starting it")
            machine.restart(agent.SERVICE)
        if overdue := self._delivery.newly_overdue():
            log.info("the CloudWatch agent does not deliver %d records of the query log", overdue)
            self._unpublished += overdue
        self._count()
        self._publish()
        seen = f"{self._state.completed} queries, {self._state.waiting} records pending"
        lost = self._state.counted
        return PollResult(seen, f"{lost} records are lost" if lost else "no record is lost", PERIOD)

    def end(self) -> None:
        """Counts all missing records as lost, at the end of a drain."""
        self._count()
        time.sleep(1)
        self._count()
        self._unpublished += self._state.waiting
        self._publish()

    def _count(self) -> None:
        counts = self._trino.counts()
        completed, (_, written) = counts.submitted - counts.running, records.count(COUNT)
        self._state, lost = query_log.decide(self._state, completed, written, time.monotonic())
        self._unpublished += lost

    def _publish(self) -> None:
        if self._unpublished:
            log.info("the query log has lost %d records", self._unpublished)
            self._aws.publish_lost_records(self._aws.own_group().name, self._unpublished)
            self._unpublished = 0
