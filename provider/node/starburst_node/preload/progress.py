"""The state of the preloaded folders, and its summary for the plugin and the dashboard."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field

from starburst_node.preload.warming import Table
from starburst_node.system.s3 import S3File


@dataclass
class Folder:
    """The state of one folder on one set of workers. Times are those of `time.monotonic`."""

    files: frozenset[S3File] = frozenset()
    size: int = 0
    list_at: float = 0
    # Whether the first attempt has ended.
    is_done: bool = False
    problem: str = ""

    # Whether Alluxio has loaded the folder, so that Trino may read it there.
    is_loaded: bool = False
    loaded_bytes: int = 0
    load_at: float = 0

    # The tables that were found, by the key of their folder, and the catalog of each file that Trino has read.
    tables: dict[str, Table] = field(default_factory=dict)
    warm: dict[S3File, str] = field(default_factory=dict)
    warm_at: float = 0
    warm_attempts: int = 0

    def warm_bytes(self) -> Counter[str]:
        sizes: Counter[str] = Counter()
        for file, catalog in self.warm.items():
            sizes[catalog] += file.size
        return sizes


def percent(folders: Mapping[str, Folder]) -> int:
    """Returns the share of the folders' bytes that Alluxio has."""
    return 100 * sum(one.loaded_bytes for one in folders.values()) // max(1, sum(one.size for one in folders.values()))


def problems(folders: Mapping[str, Folder]) -> list[str]:
    return [f"{name} {one.problem}".replace(";", ",") for name, one in folders.items() if one.problem]


def summary(folders: Mapping[str, Folder]) -> str:
    """Returns `DONE/ALL PERCENT;PROBLEM;PROBLEM`, which the plugin parses."""
    done = sum(one.is_done for one in folders.values())
    return ";".join([f"{done}/{len(folders)} {percent(folders)}", *problems(folders)])
