"""Decides how to apply the catalog list while Trino runs."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum, auto

# How Java's network classes, JDBC drivers and the AWS SDK report a server that is down, and one that is busy.
UNREACHABLE = re.compile(r"(?i)connection refused|connect timed out|unknownhost|no route")
TRANSIENT = re.compile(
    r"(?i)connection (reset|attempt failed)|(connection|read) timed out|network is unreachable"
    r"|(socket|timeout|sqltransient\w*)exception|communications link failure"
    r"|too many (connections|clients)|unable to execute http request|status code: (429|5\d\d)"
)


class Action(Enum):
    NOTHING = auto()
    # Workers need only the credentials. Trino sends the rest.
    WRITE_LOGINS = auto()
    RUN_STATEMENTS = auto()
    RESTART = auto()
    REPORT = auto()


class Failure(Enum):
    # The catalog's properties are wrong, so a retry would not help.
    REJECTED = auto()
    # The connector needs its server to start.
    UNREACHABLE = auto()
    # Trino may have the old catalog, the new one, or neither.
    PENDING = auto()


@dataclass(frozen=True)
class Observation:
    list_changed: bool
    # A coordinator reports unavailable catalogs once after boot.
    has_reported: bool
    is_active: bool
    has_workers: bool


@dataclass(frozen=True)
class Decision:
    action: Action
    reason: str


def decide(role: str, seen: Observation) -> Decision:
    if not seen.list_changed and (role == "worker" or seen.has_reported):
        return Decision(Action.NOTHING, "the catalogs are up to date")
    if role == "worker":
        return Decision(Action.WRITE_LOGINS, "the list changed")
    if seen.is_active and seen.has_workers:
        return Decision(Action.RUN_STATEMENTS, "apply the list with SQL statements")
    if seen.is_active:
        return Decision(Action.NOTHING, "wait for a worker, which Trino needs to run statements")
    if seen.list_changed:
        return Decision(Action.RESTART, "a standby has no workers and no queries, so it restarts with the new files")
    return Decision(Action.REPORT, "a standby cannot test its catalogs")


def changed(loaded: Mapping[str, str], wanted: Mapping[str, str]) -> list[str]:
    """Returns the names of added, removed and changed catalogs."""
    return sorted(name for name in {*loaded, *wanted} if loaded.get(name) != wanted.get(name))


def refused(log: str) -> set[str]:
    """Returns the catalogs that kept Trino from starting. It tries all, and logs those that it adds."""
    failed: set[str] = set()
    loading: set[str] = set()
    for line in log.splitlines():
        if found := re.search(r"-- Loading catalog (?!properties \S+ --)(?:\S*/)?([\w-]+)", line):
            loading.add(found[1])
        elif found := re.search(r"-- Added catalog (\S+)", line):
            loading.discard(found[1])
        elif "ERROR\tmain" in line:
            failed |= loading
            loading = set()
    return failed


def disabled(log: str) -> dict[str, str]:
    """Returns the catalogs that Trino skipped at startup, with their log entries."""
    return dict(re.findall(r"-- Failed to load catalog (\S+) .*((?:\n(?!\d{4}-).*)*)", log))


def failure_of_create(error: str) -> Failure:
    """Classifies Trino's error for CREATE CATALOG. Airlift and Guice number the errors in a configuration."""
    if UNREACHABLE.search(error):
        return Failure.UNREACHABLE
    if TRANSIENT.search(error):
        return Failure.PENDING
    return Failure.REJECTED if re.search(r"(?m)^1\) |^No factory for connector", error) else Failure.PENDING
