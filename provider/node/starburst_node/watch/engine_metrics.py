"""Publishes the metrics of an engine that the CloudWatch agent cannot read, under the dashboard's names."""

from __future__ import annotations

from starburst_node.system.aws import Aws
from starburst_node.system.trino import COUNTER, Trino
from starburst_node.watch.duty import PollResult

MEMORY = "trino_memory_type_MemoryPool_name_general_ReservedBytes"


class EngineMetrics:
    def __init__(self, aws: Aws, trino: Trino) -> None:
        self._aws = aws
        self._trino = trino
        self._group = ""
        self._failed = 0

    def poll(self) -> PollResult:
        self._group = self._group or self._aws.own_group().name
        engine, failed = self._trino.engine, 0
        values = {MEMORY: self._trino.mbean(engine.memory_bean)["ReservedBytes"]}
        if self._aws.member.role == "coordinator":
            queries = self._trino.mbean(engine.queries_bean)
            values |= {COUNTER.format(state): queries[f"{state}Queries"] for state in ("Running", "Queued")}
            failed = queries["FailedQueries.TotalCount"]
            # The counter resets when the engine restarts.
            values[COUNTER.format("Failed")] = failed - self._failed if failed >= self._failed else failed
        self._aws.publish_metrics(self._group, values)
        self._failed = failed
        return PollResult(values, "publish once a minute", 60)
