"""The packages that nodes install. The lists are in `packages`."""

from __future__ import annotations

from starburst_node import engines, tables
from starburst_node.constants import TRINO_DOWNLOADS
from starburst_node.engines.base import Engine
from starburst_node.facts import Download
from starburst_node.settings import TrinoSettings


def pinned(name: str, of_input: str) -> list[Download]:
    """Returns the packages of a list."""
    return [Download(of_input, uri, sha256) for uri, sha256 in tables.rows(name)]


def _chosen(default: Download, uri: str, sha256: str) -> Download:
    if not uri:
        return default
    return Download(default.input, uri, sha256 or (default.sha256 if uri == default.uri else ""))


def trino_package(settings: TrinoSettings) -> Download:
    if not settings.presto and (archive := _archive_of_release(settings)):
        return _chosen(archive, archive.uri, settings.presto_sha256)
    # The template has a default for the version, so a package of the user wins.
    version = 0 if settings.presto else settings.version
    [default] = pinned("trino", "presto.version" if version else "presto.packageUri")
    if not version:
        return _chosen(default, settings.presto, settings.presto_sha256)
    if not default.uri.endswith(f"-{version}.tar.gz"):
        uri = f"{TRINO_DOWNLOADS}/{version}/trino-server-{version}.tar.gz"
        default = Download(default.input, uri, trino(version).sha256)
    return _chosen(default, default.uri, settings.presto_sha256)


def is_trino_package_chosen(settings: TrinoSettings) -> bool:
    """Returns whether an input selects the engine's package."""
    return bool(settings.version or settings.presto or _archive_of_release(settings))


def _archive_of_release(settings: TrinoSettings) -> Download | None:
    return engines.class_of(settings.distribution).archive(settings.release)


def alluxio_package(settings: TrinoSettings) -> Download:
    [default] = pinned("alluxio", "alluxio.packageUri")
    return _chosen(default, settings.alluxio, settings.alluxio_sha256)


def trino(release: int) -> Engine:
    return engines.create("trino", release)
