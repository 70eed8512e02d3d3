"""The entries of `presto.maintenance`, as the stack's metadata has them."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from starburst_node.errors import NodeError
from starburst_node.render import grants

KEYS = {"tables", "schedule", "expireSnapshotsAfterDays", "removeOrphansAfterDays"}
TIME = "(?:[01][0-9]|2[0-3]):[0-5][0-9]"
# Trino's default minimum. A running write's files look like orphans.
FEWEST_DAYS = 7


@dataclass(frozen=True)
class Entry:
    # Regular expressions for catalog, schema and table.
    patterns: list[str]
    # HH:MM-HH:MM in UTC, or empty for all day.
    schedule: str = ""
    # Zero is never.
    expire_days: int = 0
    orphan_days: int = 0

    def covers(self, *names: str) -> bool:
        """Takes a catalog, and optionally its schema and table."""
        return all(map(re.fullmatch, self.patterns, names))

    def is_open(self) -> bool:
        start, _, end = self.schedule.partition("-")
        now = time.strftime("%H:%M", time.gmtime(time.time()))
        return start <= now < end if start < end else not end <= now < start


def most_careful(entries: Iterable[Entry]) -> Entry:
    """Catalogs that share a metastore list a table under several names. It keeps what any of their entries keeps."""
    days = zip(*((entry.expire_days, entry.orphan_days) for entry in entries))
    return Entry([], "", *(max(each) if all(each) else 0 for each in days))


def parse(listed: str) -> list[Entry]:
    """Rejects what the provider would. In a stack that was launched without it, the JSON is written by hand."""
    try:
        return [_entry(one) for one in json.loads(listed or "[]")]
    except (ValueError, LookupError, TypeError, AttributeError):
        raise NodeError("the list has the wrong format") from None


def _entry(written: Any) -> Entry:
    days = [written.get(key, 0) for key in ("expireSnapshotsAfterDays", "removeOrphansAfterDays")]
    schedule = written.get("schedule", "")
    has_wrong_days = any(type(one) is not int or (one and one < FEWEST_DAYS) for one in days)
    if written.keys() - KEYS or has_wrong_days or not re.fullmatch(f"({TIME}-{TIME})?", schedule):
        raise ValueError
    return Entry(grants.patterns(written["tables"]), schedule, *days)
