"""The packages that nodes install, and what each release of Trino needs. The lists are in `packages`."""

from __future__ import annotations

import re
from collections.abc import Iterable

from starburst_node import tables
from starburst_node.errors import NodeError
from starburst_node.facts import Download, Engine
from starburst_node.settings import TrinoSettings

GITHUB = "https://github.com/trinodb/trino/releases/download"


def pinned(name: str, of_input: str) -> list[Download]:
    """Returns the packages of a list."""
    return [Download(of_input, uri, sha256) for uri, sha256 in tables.rows(name)]


def _release_row(release: int) -> list[str] | None:
    rows = [row for row in tables.rows("releases") if row[0].isdigit() and int(row[0]) <= release]
    return rows[-1] if rows else None


def _chosen(usual: Download, uri: str, sha256: str) -> Download:
    if not uri:
        return usual
    return Download(usual.input, uri, sha256 or (usual.sha256 if uri == usual.uri else ""))


def trino_package(settings: TrinoSettings) -> Download:
    version = settings.version
    [usual] = pinned("engine", "presto.version" if version else "presto.packageUri")
    if not version:
        return _chosen(usual, settings.presto, settings.presto_sha256)
    if not usual.uri.endswith(f"-{version}.tar.gz"):
        row = _release_row(version)
        sha256 = row[4].strip("-") if row and int(row[0]) == version else ""
        usual = Download(usual.input, f"{GITHUB}/{version}/trino-server-{version}.tar.gz", sha256)
    return _chosen(usual, usual.uri, settings.presto_sha256)


def alluxio_package(settings: TrinoSettings) -> Download:
    [usual] = pinned("alluxio", "alluxio.packageUri")
    return _chosen(usual, settings.alluxio, settings.alluxio_sha256)


def trino(release: int) -> Engine:
    row = _release_row(release)
    if row is None:
        return Engine("trino", release=release)
    _, java, workers_resource, token_key, _, cache, *file_systems = row
    return Engine("trino", int(java), workers_resource, token_key, cache, tuple(file_systems), release)


def engine(libraries: Iterable[str]) -> Engine:
    """Recognises the distribution by the names of the files in its `lib`."""
    names = "\n".join(sorted(libraries))
    if found := re.search(r"trino-main-(\d+).*\.jar$", names, re.MULTILINE):
        return trino(int(found[1]))
    if found := re.search(r"^presto-main-(\d+).*\.jar$", names, re.MULTILINE):
        return Engine("prestodb", java=11) if found[1] == "0" else Engine("prestosql")
    raise NodeError("presto.packageUri is no package of Trino, Starburst, PrestoSQL or PrestoDB")
