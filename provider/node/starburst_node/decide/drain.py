"""Decides when a draining node may terminate."""

from __future__ import annotations

import re
from dataclasses import dataclass
from enum import Enum, auto

from starburst_node.constants import DRAIN_NOTICE_SECONDS

# Trino counts a query only when its client asks for the first result.
FIRST_REQUEST = 0.5
# Health checks stop during a drain. They allow an engine the same silence.
HUNG_AFTER = 180


@dataclass(frozen=True)
class Terms:
    """The notification metadata of the lifecycle hook."""

    limit: int = 1800
    fails_update: bool = True

    @staticmethod
    def parse(metadata: str) -> Terms:
        limit, _, policy = metadata.strip().partition(" ")
        return Terms(int(limit) if re.fullmatch("[0-9]{1,9}", limit) else Terms.limit, policy != "terminate")


class Action(Enum):
    WAIT = auto()
    LEAVE = auto()
    FAIL_AND_LEAVE = auto()


@dataclass(frozen=True)
class Observation:
    trino_runs: bool
    # None if unknown.
    queries: int | None
    # Time since the node started refusing work, or since a worker last got a task for a new query.
    unused_for: float = 0
    # The age of the cluster's oldest running query. None unless the coordinator shows all of them.
    oldest_query: float | None = None


@dataclass(frozen=True)
class Decision:
    action: Action
    # The node's status tag. The plugin shows it during a rolling update.
    reason: str


def decide(role: str, terms: Terms | None, seen: Observation, elapsed: float, silent_for: float = 0) -> Decision:
    is_late = bool(terms and elapsed >= terms.limit)
    no_more_work = (seen.unused_for >= FIRST_REQUEST or is_late) if role == "coordinator" else _is_forgotten(seen)
    # Trino exits on a worker once the coordinator has fetched all its results.
    if not seen.trino_runs or (seen.queries == 0 and no_more_work):
        return Decision(Action.LEAVE, "drained")
    if silent_for >= HUNG_AFTER:
        return Decision(Action.LEAVE, f"not drained: the engine has not answered for {HUNG_AFTER} seconds")
    if terms and is_late:
        action = Action.FAIL_AND_LEAVE if terms.fails_update else Action.LEAVE
        return Decision(action, f"not drained within {terms.limit} seconds")
    if not seen.queries:
        return Decision(Action.WAIT, "draining")
    return Decision(Action.WAIT, f"draining, {seen.queries} {'query' if seen.queries == 1 else 'queries'} left")


def _is_forgotten(seen: Observation) -> bool:
    """Returns whether all running queries started after the coordinator stopped scheduling on this worker.

    That ends a drain before Trino's two grace periods. Shorter periods would fail queries that send a task late.
    """
    return seen.oldest_query is not None and seen.unused_for - seen.oldest_query >= DRAIN_NOTICE_SECONDS
