"""Follows `presto.maintenance` on the active coordinator, and logs the state of its tables for `status`."""

from __future__ import annotations

import json
import time
from collections.abc import Callable

from starburst_node import catalog_files, paths
from starburst_node.constants import MAINTENANCE_REPORT_SECONDS
from starburst_node.errors import NodeError
from starburst_node.maintenance import entries, tables
from starburst_node.maintenance.rounds import Round, State
from starburst_node.maintenance.session import Session, StopError
from starburst_node.maintenance.tables import Table
from starburst_node.node import Node
from starburst_node.own_queries import OwnQueries
from starburst_node.settings import TrinoSettings
from starburst_node.system import files
from starburst_node.system.log import redact
from starburst_node.watch.duty import PollResult

READ_SECONDS = 60
ROUND_SECONDS = 300
# The CloudWatch agent cuts a line at 256 KB.
LONGEST_REPORT = 200_000
LONGEST_PROBLEM = 300


class Maintenance:
    def __init__(self, node: Node, settings: TrinoSettings, queries: OwnQueries, is_active: Callable[[], bool]) -> None:
        self._aws = node.aws
        self._settings = settings
        self._queries = queries
        self._is_active = is_active
        self._listed = self._listed_in_round = self._problem = self._waits = self._reported = ""
        self._states: dict[Table, State] = {}
        self._round_at = self._report_at = self._delete_at = 0.0

    def duties(self) -> dict[str, Callable[[], PollResult]]:
        return {"maintenance list": self.read_list, "maintenance": self.work}

    def read_list(self) -> PollResult:
        if not self._is_active():
            self._listed = ""
            return PollResult("a standby", "the active coordinator maintains tables", 2)
        self._read_list()
        self._report()
        return PollResult(self._listed or "no tables", "follow the stack's list", READ_SECONDS)

    def _read_list(self) -> bool:
        if (metadata := self._aws.resource_metadata("LogGroup")) is not None:
            self._listed = metadata.get("Maintenance", "")
        return metadata is not None

    def work(self) -> PollResult:
        if self._listed != self._listed_in_round:
            self._listed_in_round, self._states, self._round_at = self._listed, {}, 0
            # An update can bring the list hours before it removes a catalog or this node, or can roll it back.
            self._delete_at = time.monotonic() + tables.DAY_SECONDS / 8
        if self._listed and time.monotonic() >= self._round_at:
            try:
                self._waits = ""
                self._run_round()
                self._problem, self._round_at = "", time.monotonic() + ROUND_SECONDS
            except StopError as reason:
                self._waits = str(reason)
                self._report()
                return PollResult(reason, "wait", READ_SECONDS / 4)
            except NodeError as error:
                self._problem, self._round_at = str(error), time.monotonic() + READ_SECONDS
            self._report()
        return PollResult(f"{len(self._states)} tables", redact(self._problem) or "maintain the listed tables", 2)

    def _run_round(self) -> None:
        if not self._queries.trino.engine.supports("maintenance"):
            raise NodeError("this release of the engine is not supported")
        listed = entries.parse(self._listed_in_round)
        if any(entry.is_open() for entry in listed):
            session = Session(self._queries, self._obstacle, self._lacks_workers, self._read_list)
            Round(
                session,
                listed,
                self._states,
                _is_s3_tables,
                has_folder_guard=self._settings.has_guard("table-folders"),
                reads_nested_deletes=self._queries.trino.engine.supports("nested-equality-deletes"),
                may_delete=time.monotonic() >= self._delete_at,
            ).run()

    def _obstacle(self) -> str:
        is_current = self._is_active() and self._listed == self._listed_in_round
        return "" if is_current else "the list or the active coordinator has changed"

    def _lacks_workers(self) -> str:
        """Maintenance starts no worker, and a draining one must not wait for it."""
        trino = self._queries.trino
        if not trino.has_active_worker(trino.address):
            return "there is no worker"
        groups = [group for group in self._aws.groups(30) if group.resource == "Workers"]
        return "a worker drains" if any("Terminating:Wait" in group.instances.values() for group in groups) else ""

    def _report(self) -> None:
        line = report(dict(self._states), self._problem, self._waits)
        if self._listed and (line != self._reported or time.monotonic() >= self._report_at):
            self._reported, self._report_at = line, time.monotonic() + MAINTENANCE_REPORT_SECONDS
            with (paths.LOGS / "maintenance.log").open("ab", buffering=0) as log:
                log.write(f"{line}\n".encode())


def _is_s3_tables(catalog: str) -> bool:
    """AWS maintains these tables itself."""
    return ":s3tables:" in files.read_as("presto", catalog_files.path(catalog)).replace("\\", "")


def report(states: dict[Table, State], problem: str, waits: str) -> str:
    """Returns one line of JSON, which `cli/maintenance.rs` reads. If it is too long, the tables with problems stay."""
    rows, size = [], 0
    for table, state in sorted(
        states.items(), key=lambda one: (not (one[1].problem or one[1].cleaning_problem), one[0])
    ):
        row = {
            "table": str(table).rstrip("."),
            "checked": state.checked and int(state.checked),
            "compacted": state.compacted and int(state.compacted),
            "waits": state.waits,
            "problem": _short(state.problem or state.cleaning_problem),
        }
        size += len(json.dumps(row))
        if size > LONGEST_REPORT:
            break
        rows.append({name: value for name, value in row.items() if value})
    of_all = {"problem": _short(problem) or None, "waits": waits or None}
    return json.dumps({"tables": rows, "omitted": len(states) - len(rows), **of_all})


def _short(problem: str) -> str:
    return redact(problem)[:LONGEST_PROBLEM]
