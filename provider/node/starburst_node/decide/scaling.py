"""Computes the number of missing workers. The stack's alarms resize the group by it."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

# Share of a worker's threads that should be busy.
TARGET = 0.8
# Above this utilization, the real demand is unknown.
SATURATED = 0.9
# The scale-in alarm's window, which counts toward the idle time.
ALARM_WINDOW = 300
# Polls to average busy threads over, about a minute. Workers report task times only every few seconds.
POLLS = 8


@dataclass(frozen=True)
class Rule:
    """The tag `starburst:threads` of the worker group."""

    threads_per_worker: int
    # Both are 0 unless the cluster scales to zero.
    usual_minimum: int = 0
    idle_stop: int = 0

    @staticmethod
    def parse(tag: str) -> Rule | None:
        """Returns None if autoscaling is off or the tag is invalid. Others can edit it."""
        if not re.fullmatch(r"[1-9][0-9]{0,8}( [0-9]{1,9}){0,2}", tag.strip()):
            return None
        return Rule(*map(int, tag.split()))


@dataclass(frozen=True)
class Work:
    """Thread time and elapsed time of a running query or task, in seconds."""

    worked: float
    age: float
    waits_for_memory: bool = False


@dataclass(frozen=True)
class Load:
    # The desired capacity, which includes booting workers.
    workers: int
    # All that have not ended.
    queries: int
    busy_threads: float
    idle_for: float
    # The group's minimum size, which the schedule changes.
    minimum: int = 0
    waits_for_memory: bool = False
    # Queries that a resource group holds back.
    queued: int = 0
    # Workers that have not registered with the coordinator.
    booting: int = 0
    # How long the metric has been negative.
    surplus_for: float = 0
    # Another coordinator is taking over. If it does not answer, its queries are not counted.
    is_handing_over: bool = False


@dataclass(frozen=True)
class Decision:
    # Negative for workers that are not needed.
    missing_workers: int
    reason: str


def busy_threads(polls: Sequence[Mapping[str, Work]]) -> float:
    """Returns the recent average of busy threads for the work in the last poll. Polls are oldest first."""

    def threads(name: str, now: Work) -> float:
        before = next((poll[name] for poll in polls[-POLLS : -POLLS // 2] if name in poll), Work(0, 0))
        return max(0, now.worked - before.worked) / max(1, now.age - before.age)

    return sum(threads(name, now) for name, now in polls[-1].items())


def decide(rule: Rule, load: Load) -> Decision:
    busy_workers = load.busy_threads / rule.threads_per_worker
    needs = [(math.ceil(busy_workers / TARGET), "the running work")]
    running, serving = load.queries - load.queued, load.workers - load.booting
    minimum_in_use = max(1, rule.usual_minimum)
    if running > 0:
        one_each = min(running, 2 * serving)
        needs.append((minimum_in_use, "the minimum"))
        if busy_workers >= SATURATED * serving:
            needs.append((one_each, "waiting queries"))
        if load.waits_for_memory:
            needs.append((max(one_each, load.workers), "queries that wait for memory"))
    elif not _may_stop(rule, load):
        # Never add workers without a query: a new coordinator has no query history.
        needs.append((min(minimum_in_use, load.workers), "the time until the idle stop"))
    if load.is_handing_over:
        needs.append((load.workers, "a handover"))
    # Otherwise an idle cluster's alarm would never clear.
    needs.append((min(load.minimum, load.workers), "the minimum"))
    needed, cause = max(needs, key=lambda need: need[0])
    return Decision(needed - load.workers, f"{needed} workers are needed for {cause}, and the group has {load.workers}")


def _may_stop(rule: Rule, load: Load) -> bool:
    """Returns whether the idle time is over when the alarm fires. An earlier surplus makes it fire sooner."""
    until_alarm = max(0, ALARM_WINDOW - load.surplus_for)
    return load.idle_for > 0 and load.idle_for + until_alarm >= max(rule.idle_stop, ALARM_WINDOW)
