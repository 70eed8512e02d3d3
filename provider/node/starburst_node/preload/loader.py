"""Loads folders into Alluxio, and then into Trino's cache."""

from __future__ import annotations

import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import partial

from starburst_node.constants import MAX_PRELOAD_FILES, PRELOAD_FILL_PERCENT
from starburst_node.errors import NodeError
from starburst_node.node import tolerated
from starburst_node.own_queries import OwnQueries
from starburst_node.preload import routes, warming
from starburst_node.preload.progress import Folder
from starburst_node.render.alluxio import mount_point
from starburst_node.render.catalogs import short_cause
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio
from starburst_node.system.s3 import S3File

LIST_SECONDS = 60
# S3 charges for each 1,000 listed files, so large folders are listed less often.
LISTED_FILES_PER_SECOND = 100
# Other reads and writes can evict loaded blocks.
RELOAD_SECONDS = 900
# Alluxio repeats a load forever if a block keeps failing. A slower job is stopped.
SLOWEST_BYTES_PER_SECOND = 5 * 2**20
LONGEST_WARM_PAUSE = 3600
NOT_WARM = "is not fully in Trino's cache"


class OutdatedError(Exception):
    """The workers or the list of folders changed during a load."""


@dataclass(frozen=True)
class Loader:
    """One pass over the folders, for one set of workers."""

    settings: TrinoSettings
    folders: Mapping[str, Folder]
    # Alluxio's capacity in bytes, by worker.
    workers: Mapping[str, int]
    # The bytes of Trino's cache that each catalog can use, on all workers together.
    catalogs: Mapping[str, int]
    list_folder: Callable[[str, int], list[S3File]]
    queries: OwnQueries
    # Raises `OutdatedError` when this pass should end.
    check_current: Callable[[], None]

    def run(self) -> None:
        due = {name for name, folder in self.folders.items() if time.monotonic() >= folder.list_at}
        listed = {
            name for name in due if self._attempt(self.folders[name], "cannot be listed", partial(self._list, name))
        }
        room = sum(self.workers.values()) * PRELOAD_FILL_PERCENT // 100
        for name, folder in self.folders.items():
            refusal = _refusal(folder, room)
            room -= 0 if refusal else folder.size
            if name in listed and refusal:
                folder.problem, folder.is_loaded, folder.loaded_bytes, folder.load_at = refusal, False, 0, 0
            elif name in listed and self._attempt(folder, "is not loaded", partial(self._load, name)):
                self._attempt(folder, NOT_WARM, partial(self._warm, folder))
            if name in due:
                folder.is_done = True
                folder.list_at = time.monotonic() + max(LIST_SECONDS, len(folder.files) / LISTED_FILES_PER_SECOND)

    def _attempt(self, folder: Folder, consequence: str, step: Callable[[], None]) -> bool:
        self.check_current()
        try:
            step()
        except NodeError as error:
            self.check_current()
            folder.problem = f"{consequence}: {short_cause(str(error))}"
            return False
        return True

    def _list(self, name: str) -> None:
        folder = self.folders[name]
        try:
            files = frozenset(self.list_folder(name, MAX_PRELOAD_FILES + 1))
        except NodeError:
            # The load after the next listing clears the problem.
            folder.load_at = 0
            raise
        if not files <= folder.files:
            folder.load_at = folder.warm_at = folder.warm_attempts = 0
        folder.loaded_bytes = min(folder.loaded_bytes, sum(file.size for file in files & folder.files))
        folder.warm = {file: catalog for file, catalog in folder.warm.items() if file in files}
        folder.files, folder.size = files, sum(file.size for file in files)

    def _load(self, name: str) -> None:
        folder, began = self.folders[name], time.monotonic()
        if began < folder.load_at:
            return
        path, before = f"{mount_point(self.settings)}/{name}", folder.loaded_bytes
        alluxio.start_load(path)
        try:
            while (fetched := alluxio.load_progress(path)) is not None:
                folder.loaded_bytes, spent = min(folder.size, before + fetched), time.monotonic() - began
                if spent > RELOAD_SECONDS + folder.size / SLOWEST_BYTES_PER_SECOND:
                    raise NodeError("Alluxio's load job does not end")
                # Each poll starts a JVM.
                time.sleep(min(15, spent / 4))
                self.check_current()
        except Exception:
            with tolerated("the load job was not stopped"):
                alluxio.stop_load(path)
            raise
        was_loaded, folder.is_loaded = folder.is_loaded, True
        folder.loaded_bytes, folder.load_at = folder.size, time.monotonic() + RELOAD_SECONDS
        if folder.problem:
            folder.warm_at = 0
        if not (self.catalogs and folder.problem.startswith(NOT_WARM)):
            folder.problem = ""
        if self.catalogs and not was_loaded:
            # Otherwise Trino would fetch the files from S3 a second time.
            time.sleep(routes.DELAY)

    def _warm(self, folder: Folder) -> None:
        if not self.catalogs or time.monotonic() < folder.warm_at:
            return
        try:
            self._read_new_files(folder)
        except NodeError:
            folder.tables.clear()
            _retry_later(folder)
            raise
        folder.problem = ""
        _retry_later(folder)

    def _read_new_files(self, folder: Folder) -> None:
        query = partial(self.queries.rows, check_current=self.check_current)
        # A catalog can be dropped while Trino runs.
        folder.tables = {prefix: table for prefix, table in folder.tables.items() if table.catalog in self.catalogs}
        folder.warm = {file: catalog for file, catalog in folder.warm.items() if catalog in self.catalogs}
        files = sorted(filter(warming.is_data, folder.files - folder.warm.keys()))
        why_not_found = "no readable table has the name of its folder"
        for catalog in self.catalogs:
            try:
                found = warming.find_tables(query, catalog, self.settings.bucket, _by_table(folder, files)[None])
                folder.tables = {table.prefix: table for table in found} | folder.tables
            except NodeError as error:
                why_not_found = str(error)
        by_table = _by_table(folder, files)
        problem = why_not_found if by_table[None] else ""
        used: Counter[str] = sum((one.warm_bytes() for one in self.folders.values()), Counter())
        for table, own in by_table.items():
            if table is None:
                continue
            if used[table.catalog] + sum(file.size for file in own) > self.catalogs[table.catalog]:
                problem = f"the cache of the catalog {table.catalog} is too small"
                continue
            for file in warming.read(query, table, own, len(self.workers)):
                folder.warm[file] = table.catalog
                used[table.catalog] += file.size
        if problem:
            raise NodeError(problem)


def _refusal(folder: Folder, room: int) -> str:
    if len(folder.files) > MAX_PRELOAD_FILES:
        return f"has more than {MAX_PRELOAD_FILES} files"
    if folder.size > room:
        return f"does not fit: it has {folder.size >> 20} MiB, and {room >> 20} MiB are left"
    return "" if folder.size else "has no files"


def _retry_later(folder: Folder) -> None:
    """Files are written before they are committed, and often before their table exists."""
    folder.warm_at = time.monotonic() + min(LONGEST_WARM_PAUSE, LIST_SECONDS * folder.warm_attempts**2)
    folder.warm_attempts += 1


def _by_table(folder: Folder, files: Iterable[S3File]) -> defaultdict[warming.Table | None, list[S3File]]:
    """Groups files by the table with the longest matching location."""
    groups: defaultdict[warming.Table | None, list[S3File]] = defaultdict(list)
    for file in files:
        parent = file.key.rpartition("/")[0]
        while parent and f"{parent}/" not in folder.tables:
            parent = parent.rpartition("/")[0]
        groups[folder.tables.get(f"{parent}/")].append(file)
    return groups
