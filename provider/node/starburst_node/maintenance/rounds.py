"""Visits each listed table, and does what it needs. All that a new coordinator must know is in the tables."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import astuple, dataclass
from functools import partial

from starburst_node.errors import NodeError
from starburst_node.maintenance import tables
from starburst_node.maintenance.entries import Entry, most_careful
from starburst_node.maintenance.session import GiveWayError, Session
from starburst_node.maintenance.tables import Folders, History, Table
from starburst_node.own_queries import QueryError

# After this, a table with many batches lets the others have their turn.
TURN_SECONDS = 300
# The pause after a failure doubles up to the second.
RETRY_SECONDS, LONGEST_RETRY_SECONDS = 240, 6 * 3600
# A compaction that is canceled so often in a row counts as failed.
MOST_CANCELS = 6


@dataclass
class State:
    """Of one table. Times are seconds since 1970."""

    checked: float | None = None
    compacted: float | None = None
    problem: str = ""
    cleaning_problem: str = ""
    # Why it last gave way.
    waits: str = ""
    # The history with which no partition needed compaction any longer.
    settled: History | None = None
    clean_at: float = 0
    failures: int = 0
    cancels: int = 0
    retry_at: float = 0


class Round:
    def __init__(
        self,
        session: Session,
        entries: list[Entry],
        states: dict[Table, State],
        is_managed_by_aws: Callable[[str], bool],
        *,
        has_folder_guard: bool,
        reads_nested_deletes: bool = False,
        may_delete: bool = True,
    ) -> None:
        self._session = session
        self._entries = entries
        self._states = states
        self._is_managed_by_aws = is_managed_by_aws
        self._has_folder_guard = has_folder_guard
        self._reads_nested_deletes = reads_nested_deletes
        self._may_delete = may_delete
        self._folders: dict[Table, Folders] | NodeError | None = None

    def run(self) -> None:
        listed: list[Table] = []
        for catalog in self._catalogs():
            listed += self._listed_in(catalog) if self._entry(catalog) else []
        for gone in self._states.keys() - set(listed):
            del self._states[gone]
        for table in sorted(listed, key=lambda one: self._states.setdefault(one, State()).checked or 0):
            entry = self._entry(table.catalog, table.schema, table.name)
            if table.name and entry and entry.is_open():
                self._visit(table, entry, self._states[table])

    def _catalogs(self) -> list[str]:
        return [name for name in tables.catalogs(self._session.read) if not self._is_managed_by_aws(name)]

    def _entry(self, *names: str) -> Entry | None:
        return next((entry for entry in self._entries if entry.covers(*names)), None)

    def _listed_in(self, catalog: str) -> list[Table]:
        """A catalog that cannot be listed appears as a table without a name, which carries the problem."""
        try:
            found = tables.in_catalog(self._session.read, catalog, lambda schema: bool(self._entry(catalog, schema)))
        except QueryError as error:
            self._states[Table(catalog, "", "")] = State(problem=f"its tables were not listed: {error}")
            return [table for table in self._states if table.catalog == catalog]
        return [table for table in found if self._entry(catalog, table.schema, table.name)]

    def _visit(self, table: Table, entry: Entry, state: State) -> None:
        """A failed clean-up is repeated after an hour, and does not hold up compaction."""
        change = partial(self._session.change, table, entry)
        try:
            state.waits = ""
            if time.time() >= state.retry_at:
                self._compact(table, state, change)
            if not (entry.expire_days or entry.orphan_days):
                state.cleaning_problem = ""
            elif self._may_delete and time.time() >= state.clean_at:
                self._clean(table, state, change)
        except GiveWayError as reason:
            state.waits = str(reason)
        state.checked = time.time()
        if (state.problem or state.cleaning_problem) and tables.is_dropped(self._session.read, table):
            del self._states[table]

    def _compact(self, table: Table, state: State, change: Callable[[str], None]) -> None:
        try:
            history = tables.history(self._session.read, table)
            state.compacted = history.compacted or state.compacted
            if history != state.settled:
                self._run_batches(table, state, change)
                state.settled = history
            state.problem, state.failures = "", 0
        except NodeError as error:
            state.problem = str(error)
            state.retry_at = time.time() + min(RETRY_SECONDS << state.failures, LONGEST_RETRY_SECONDS)
            state.failures += 1

    def _run_batches(self, table: Table, state: State, change: Callable[[str], None]) -> None:
        """A batch that fails does not hold up the others."""
        ends_at = time.monotonic() + TURN_SECONDS
        errors: list[QueryError] = []
        for statement in tables.compactions(self._session.read, table):
            if time.monotonic() >= ends_at and not errors:
                raise GiveWayError("other tables have their turn")
            if time.monotonic() >= ends_at:
                break
            if not self._reads_nested_deletes:
                tables.check_deletes_are_read(self._session.read, table)
            try:
                change(statement)
            except QueryError as error:
                errors.append(error)
            except GiveWayError as reason:
                state.cancels += 1
                if state.cancels < MOST_CANCELS:
                    raise
                raise NodeError(f"its compaction is canceled again and again, because {reason}") from None
            else:
                state.failures = state.cancels = 0
                state.compacted = tables.history(self._session.read, table).compacted
        if errors:
            raise errors[0]

    def _clean(self, table: Table, state: State, change: Callable[[str], None]) -> None:
        try:
            folders = self._all_folders()
            aliases = tables.check_owns_its_files(self._session.read, table, folders)
            entry = most_careful(filter(None, (self._entry(*astuple(one)) for one in aliases)))
            self._session.confirm_list()
            if entry.expire_days:
                change(tables.expiry(self._session.read, table, entry.expire_days))
            if entry.orphan_days and not self._has_folder_guard:
                raise NodeError("orphans are not removed without the guard table-folders")
            if entry.orphan_days and not tables.UNIQUE_FOLDER.search(folders[table].own):
                raise NodeError("orphans are not removed, because another table could have the same folder")
            # That connector cannot list its Iceberg tables.
            if entry.orphan_days and (unknown := tables.catalogs(self._session.read, "lakehouse")):
                raise NodeError(f"orphans are not removed, because the lakehouse catalog {unknown[0]} may use them")
            if entry.orphan_days:
                change(tables.orphan_removal(table, entry.orphan_days))
            state.cleaning_problem, state.clean_at = "", time.time() + tables.DAY_SECONDS
        except NodeError as error:
            state.cleaning_problem, state.clean_at = str(error), time.time() + tables.DAY_SECONDS / 24

    def _all_folders(self) -> dict[Table, Folders]:
        """Reads them once in a round. While one is unknown, any table could share it."""
        if self._folders is None:
            read = self._session.read
            try:
                found = [one for name in self._catalogs() for one in tables.in_catalog(read, name, lambda _: True)]
                self._folders = {table: folders for table in found if (folders := self._folders_of(table))}
            except QueryError as error:
                self._folders = NodeError(f"no file is deleted, because the folder of a table is unknown: {error}")
        if isinstance(self._folders, NodeError):
            raise self._folders
        return self._folders

    def _folders_of(self, table: Table) -> Folders | None:
        try:
            return tables.folders_of(self._session.read, table)
        except QueryError as error:
            if tables.is_dropped(self._session.read, table):
                return None
            raise QueryError(f"{table}: {error}") from None
