"""The folder of Trino's embedded cache."""

from __future__ import annotations

from pathlib import Path

from starburst_node import paths
from starburst_node.render import alluxio, trino_cache
from starburst_node.settings import TrinoSettings, WorkerSettings
from starburst_node.system import files


def prepare(settings: TrinoSettings, sizes: dict[Path, int]) -> int:
    """Creates `paths.CACHE` and returns its size. `sizes` has a worker's whole cache. Sizes are MiB."""
    size = _of_worker(settings, sizes) if isinstance(settings, WorkerSettings) else _of_coordinator(settings)
    # Trino's cache files are world-readable.
    paths.CACHE.chmod(0o700)
    return size


def _of_coordinator(settings: TrinoSettings) -> int:
    if not settings.has_alluxio:
        # If Alluxio is enabled again, its masters must not find a stale journal.
        files.remove(alluxio.JOURNAL)
    files.give("presto", paths.CACHE)
    return trino_cache.OF_COORDINATOR


def _of_worker(settings: WorkerSettings, sizes: dict[Path, int]) -> int:
    [(folder, size)] = sizes.items()
    if settings.has_alluxio:
        folder /= "trino"
        files.give("presto", folder)
    files.link(paths.CACHE, folder)
    return size - settings.share_of_alluxio(size)
