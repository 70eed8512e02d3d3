"""Publishes a worker's cache metrics, under the same names in all modes."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping

from starburst_node import paths
from starburst_node.facts import CacheCounts
from starburst_node.system import files
from starburst_node.system.aws import Aws
from starburst_node.system.trino import Trino
from starburst_node.watch.duty import PollResult

# The dashboard adds up the workers' values of each minute, so each worker sends one.
PERIOD = 60


class CacheMetrics:
    def __init__(self, aws: Aws, count: Callable[[], CacheCounts]) -> None:
        self._aws = aws
        self._count = count
        self._group = ""
        self._published = CacheCounts({}, {}, 0)
        self._minute = 0

    def poll(self) -> PollResult:
        minute = int(time.time()) // PERIOD
        if minute == self._minute:
            return PollResult(self._published, "publish once a minute", _until_next_minute())
        self._group = self._group or self._aws.own_group().name
        counts = self._count()
        values = {
            "CacheHitBytes": _growth(self._published.hit, counts.hit),
            "CacheFetchedBytes": _growth(self._published.fetched, counts.fetched),
            "CacheUsedBytes": counts.used,
        }
        self._aws.publish_metrics(self._group, values, Unit="Bytes", Timestamp=minute * PERIOD)
        self._published, self._minute = counts, minute
        return PollResult(counts, "publish once a minute", _until_next_minute())


def of_trino(trino: Trino) -> CacheCounts:
    """The cache has a dedicated file system, which both tiers share."""
    return CacheCounts(trino.cache_bytes("Cache"), trino.cache_bytes("External"), files.used_bytes(paths.CACHE))


def _until_next_minute() -> float:
    return PERIOD - time.time() % PERIOD


def _growth(before: Mapping[str, int], now: Mapping[str, int]) -> int:
    """A counter resets when its service or catalog restarts."""
    return sum(value - before.get(name, 0) if value >= before.get(name, 0) else value for name, value in now.items())
