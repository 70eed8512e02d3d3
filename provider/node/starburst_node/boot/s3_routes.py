"""Adds defaults and the routes to S3 and Alluxio to catalogs, once the user's folder and script have changed them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

from starburst_node import paths
from starburst_node.boot.extensions import Extension
from starburst_node.constants import CACHE_PORT
from starburst_node.errors import NodeError
from starburst_node.node import Cluster
from starburst_node.preload import routes
from starburst_node.render import catalogs, encryption
from starburst_node.render.s3_settings import own_setting
from starburst_node.settings import TrinoSettings, without_guard
from starburst_node.system import files
from starburst_node.system.java import HANDLERS, INTERCEPTORS
from starburst_node.system.log import log

PLUGINS = ("hive", "hive-hadoop2", "iceberg")
S3_INTERFACE = re.compile(rf"(127\.0\.0\.1|localhost)\\?:{CACHE_PORT}\b")
BYPASSED = "nothing is read through Alluxio, because the route does not fit this release"


def configure(settings: TrinoSettings, cluster: Cluster) -> None:
    texts = _catalogs()
    if settings.has_alluxio and settings.has_guard("alluxio-reads"):
        _refuse_own_routes({**texts, paths.S3_MAPPING: files.read(paths.S3_MAPPING)})
    is_routed = settings.has_alluxio and _is_native(cluster)
    for file, text in texts.items():
        complete = encryption.for_catalog(settings, cluster.engine, catalogs.with_workarounds(cluster.engine, text))
        if is_routed:
            complete = routes.of_catalog(file.stem, complete, settings, cluster)
        if complete != text:
            files.write_as("presto", file, complete)
    if settings.mode == "cluster" and settings.role == "worker":
        routes.read_through_alluxio([settings.root] if routes.is_generated() else [])


def _refuse_own_routes(texts: dict[Path, str]) -> None:
    """Alluxio's S3 interface lists a folder as empty if S3 fails, and shows a large file twice while it writes it."""
    names = [file.name for file, text in texts.items() if S3_INTERFACE.search(re.sub(r"(?m)^\s*[#!].*", "", text))]
    if names:
        raise NodeError(
            f"{', '.join(sorted(names))}: requests to Alluxio's S3 interface can give wrong results; "
            f"remove that endpoint, or, {without_guard('alluxio-reads')}"
        )


def extensions(settings: TrinoSettings, cluster: Cluster, access_key: str) -> Iterator[Extension]:
    """They use internals of the AWS SDK, which a later release may lack. Then all requests go to S3."""
    if settings.role == "coordinator":
        yield from _iceberg_lengths(settings, cluster)
    elif settings.has_alluxio and _is_native(cluster):
        for folder in _folders_with("*sdk-core-2*.jar"):
            yield Extension("AlluxioReads", folder, problem=BYPASSED, resources={INTERCEPTORS: "AlluxioReads\n"})
    elif settings.has_alluxio and _may_route_all_catalogs(settings, access_key):
        for folder in _folders_with("**/*aws-java-sdk-s3-*.jar"):
            yield Extension("AlluxioRoutes", folder, problem=BYPASSED, resources={HANDLERS: "AlluxioRoutes\n"})


def _iceberg_lengths(settings: TrinoSettings, cluster: Cluster) -> Iterator[Extension]:
    """Without the disk cache, Trino uses a cache in memory that keeps the lengths itself."""
    folder = paths.TRINO / "plugin/iceberg"
    if settings.has_trino_cache and cluster.engine.supports("s3-application-id") and folder.is_dir():
        yield Extension("IcebergLengths", folder, resources={INTERCEPTORS: "IcebergLengths\n"})


def _may_route_all_catalogs(settings: TrinoSettings, access_key: str) -> bool:
    """A handler for version 1 of the SDK cannot tell catalogs apart."""
    obstacles = [
        f"the catalog {file.stem} sets {name}"
        for file, text in _catalogs().items()
        if (name := own_setting(text, settings, access_key))
    ]
    if not routes.is_generated():
        obstacles.append("s3.json was replaced")
    if obstacles:
        log.info("nothing is read through Alluxio: %s", obstacles[0])
    return not obstacles


def _is_native(cluster: Cluster) -> bool:
    return "native-s3" in cluster.engine.file_systems


def _catalogs() -> dict[Path, str]:
    return {file: files.read(file) for file in paths.TRINO_ETC.glob("catalog/*.properties")}


def _folders_with(pattern: str) -> list[Path]:
    return sorted({jar.parent for name in PLUGINS for jar in paths.TRINO.glob(f"plugin/{name}/{pattern}")})
