"""Follows `alluxio.preload` and the workers on the active coordinator, and reports what is loaded."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from starburst_node import catalog_files, catalog_list
from starburst_node.constants import PRELOAD_ALLUXIO_PERCENT, PRELOAD_FILL_PERCENT, PRELOAD_TAG
from starburst_node.node import Cluster, Node
from starburst_node.own_queries import OwnQueries
from starburst_node.preload import progress, routes
from starburst_node.preload.loader import Loader, OutdatedError
from starburst_node.preload.progress import Folder
from starburst_node.render import catalogs
from starburst_node.render.alluxio import mount_point
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio, s3, secrets
from starburst_node.system.log import redact
from starburst_node.watch.duty import PollResult

READ_SECONDS = 20
PUBLISH_SECONDS = 60
# Workers come and go in batches. Trino also needs ten seconds until it schedules work on a new one.
SETTLE_SECONDS = 15


@dataclass(frozen=True)
class Target:
    """The folders to load and the workers to load them on. It is replaced when either changes."""

    listed: str = ""
    # Alluxio's capacity on each node that is a worker of both Alluxio and Trino.
    workers: Mapping[str, int] = field(default_factory=dict)
    folders: Mapping[str, Folder] = field(default_factory=dict)
    starts_at: float = 0

    def changed_to(self, listed: str, workers: Mapping[str, int]) -> Target:
        if (listed, workers) == (self.listed, self.workers):
            return self
        is_same = workers == self.workers
        names = [name.strip().strip("/") for name in listed.split(",")]
        folders = {name: (self.folders if is_same else {}).get(name, Folder()) for name in names if name}
        for folder in folders.values():
            # Another list leaves each folder more or less room.
            folder.is_done, folder.list_at, folder.warm_at = False, 0, 0
        return Target(listed, workers, folders, self.starts_at if is_same else time.monotonic() + SETTLE_SECONDS)


class Preload:
    def __init__(
        self, node: Node, settings: TrinoSettings, cluster: Cluster, queries: OwnQueries, is_active: Callable[[], bool]
    ) -> None:
        self._node = node
        self._settings = settings
        self._context = catalogs.Context(settings, cluster.engine, cluster.place, cluster.has_keys)
        self._trino = cluster.trino(settings)
        self._queries = queries
        self._is_active = is_active
        self._listed = self._reported = self._group = ""
        self._alluxio_percent = PRELOAD_ALLUXIO_PERCENT
        self._target = Target()
        self._leader_started = 0
        self._publish_at = 0.0

    def duties(self) -> dict[str, Callable[[], PollResult]]:
        return {
            "preload list": self.read_list,
            "preload workers": self.watch_workers,
            "preload": self.load,
            "preload report": self.report,
        }

    def read_list(self) -> PollResult:
        if not self._is_active():
            return PollResult("a standby", "the active coordinator preloads", 2)
        if metadata := self._node.aws.resource_metadata("LogGroup"):
            percent, _, self._listed = metadata.get("Preload", "").partition("/")
            self._alluxio_percent = int(percent or PRELOAD_ALLUXIO_PERCENT)
        return PollResult(self._listed or "no folders", "follow the stack's list", READ_SECONDS)

    def watch_workers(self) -> PollResult:
        loaded = []
        try:
            if not self._listed or not self._is_active():
                self._target = Target()
                return PollResult("no folders, or a standby", "offer no folder", routes.POLL_SECONDS)
            leader = alluxio.leader(self._context.place.coordinators)
            if not leader or mount_point(self._settings) not in leader.mounts:
                return PollResult("no leading master", "offer no folder until Alluxio is back", routes.POLL_SECONDS)
            if leader.started != self._leader_started:
                # It may have a new journal, without the loaded files.
                self._target, self._leader_started = Target(), leader.started
            capacities = leader.workers
            workers = {one: capacities[one] for one in self._trino.workers(self._trino.address) if one in capacities}
            self._target = self._target.changed_to(self._listed, workers)
            loaded = [name for name, folder in self._target.folders.items() if folder.is_loaded]
            return PollResult(loaded, f"offer {len(loaded)} folders to {len(workers)} workers", routes.POLL_SECONDS)
        finally:
            routes.offer(self._node.home, self._context.place, loaded)

    def load(self) -> PollResult:
        target = self._target
        if not target.workers or time.monotonic() < target.starts_at:
            return PollResult(f"{len(target.workers)} workers", "wait for folders and a stable set of workers", 1)

        def check_current() -> None:
            if self._target is not target:
                raise OutdatedError

        shares = self._shares_of_catalogs(sum(target.workers.values()))
        try:
            Loader(
                self._settings, target.folders, target.workers, shares, self._list, self._queries, check_current
            ).run()
        except OutdatedError:
            return PollResult("the workers or folders changed", "start again", 0)
        problems = "; ".join(progress.problems(target.folders))
        return PollResult(list(target.folders), redact(problems) or "all folders are loaded", 1)

    def report(self) -> PollResult:
        target, aws = self._target, self._node.aws
        report = (
            redact(f"{catalogs.digest(target.listed)}: {progress.summary(target.folders)}") if target.listed else ""
        )
        if report != self._reported:
            aws.tag(PRELOAD_TAG, report)
            self._reported = report
        if self._settings.metrics and target.listed and time.monotonic() >= self._publish_at:
            self._group = self._group or aws.own_group().name
            aws.publish_metrics(self._group, {"PreloadedPercent": progress.percent(target.folders)}, Unit="Percent")
            self._publish_at = time.monotonic() + PUBLISH_SECONDS
        return PollResult(report or "no folders", "show the progress in a tag", 2)

    def _list(self, folder: str, limit: int) -> list[s3.S3File]:
        keys = secrets.of_s3(self._node.aws, self._settings)
        return s3.list_folder(self._node.aws, self._settings, keys, folder, limit)

    def _shares_of_catalogs(self, of_alluxio: int) -> dict[str, int]:
        """Returns how many bytes of Trino's cache each catalog may fill with preloaded files."""
        if not self._settings.is_tiered:
            return {}
        listed = catalog_files.Loaded.load(self._node.home).listed
        lines = catalogs.own(self._context) | catalog_list.parsed(self._node.aws, listed)
        caches = self._context.engine.caches(lines)
        size = of_alluxio * (100 - self._alluxio_percent) // self._alluxio_percent * PRELOAD_FILL_PERCENT // 100
        return {name: size // len(set(caches.values())) for name in caches}
