"""Runs the statements of one round of maintenance, and cancels them when others need the cluster or the table."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from starburst_node.constants import MAINTENANCE_USER, NODE_USER
from starburst_node.maintenance.entries import Entry
from starburst_node.maintenance.tables import Table
from starburst_node.own_queries import OwnQueries

# A round waits this long for moments without users' queries. A cluster that is always busy needs compaction most.
PATIENCE_SECONDS = 60
WORKER_CHECK_SECONDS = 15
LONGEST_STATEMENT_SECONDS = 6 * 3600
# These fail if a compaction commits while they run. Writes of new rows do not.
CHANGES_ROWS = ("UPDATE", "DELETE", "MERGE")


class StopError(Exception):
    """The round ends early."""


class GiveWayError(Exception):
    """This table waits for the next round."""


class Session:
    def __init__(
        self,
        queries: OwnQueries,
        obstacle: Callable[[], str],
        lacks_workers: Callable[[], str],
        read_list: Callable[[], bool],
    ) -> None:
        """The first two functions return a reason to stop, or "". The second is called less often."""
        self._read_list = read_list
        self._queries = queries
        self._obstacle = obstacle
        self._lacks_workers = lacks_workers
        self._patience: float = PATIENCE_SECONDS
        self._check_workers_at = 0.0

    def read(self, sql: str) -> list[Any]:
        return self._queries.rows(sql, self._check_cluster, MAINTENANCE_USER)

    def confirm_list(self) -> None:
        """A new catalog can appear before the list that excludes it."""
        if not self._read_list():
            raise StopError("the list cannot be read")
        self._check_cluster()

    def change(self, table: Table, entry: Entry, sql: str) -> None:
        def check() -> None:
            self._check_cluster()
            if not entry.is_open():
                raise GiveWayError("its schedule has ended")
            for query in self._of_users():
                if "WAITING_FOR_MEMORY" in query["queryStats"]["blockedReasons"]:
                    raise GiveWayError("a query waits for memory")
                text = f"{query['query']} {query.get('preparedQuery')}".lower()
                if query.get("queryType") in CHANGES_ROWS and table.name.replace('"', '""') in text:
                    raise GiveWayError("a statement changes its rows")

        while self._patience > 0 and self._of_users():
            self._check_cluster()
            time.sleep(0.5)
            self._patience -= 0.5
        self._queries.rows(sql, check, MAINTENANCE_USER, LONGEST_STATEMENT_SECONDS)

    def _of_users(self) -> list[Any]:
        queries = self._queries.trino.open_queries(MAINTENANCE_USER)
        return [query for query in queries if query["session"]["user"] not in (MAINTENANCE_USER, NODE_USER)]

    def _check_cluster(self) -> None:
        reason = self._obstacle()
        if not reason and time.monotonic() >= self._check_workers_at:
            reason = self._lacks_workers()
            self._check_workers_at = time.monotonic() + WORKER_CHECK_SECONDS
        if reason:
            raise StopError(reason)
