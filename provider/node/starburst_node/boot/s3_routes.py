"""Adds defaults and the routes to S3 and Alluxio to catalogs, once the user's folder and script have changed them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from pathlib import Path

from starburst_node import partitions, paths
from starburst_node.errors import NodeError
from starburst_node.facts import Place
from starburst_node.node import Cluster
from starburst_node.preload import routes
from starburst_node.render import catalogs, encryption, properties
from starburst_node.render.s3_settings import own_setting
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, java, process
from starburst_node.system.java import HANDLERS, INTERCEPTORS
from starburst_node.system.log import log

JAR = "starburst-alluxio-routes.jar"
ROOT_MOUNT = "starburst-root-mount.properties"
PLUGINS = ("hive", "hive-hadoop2", "iceberg")


def configure(settings: TrinoSettings, cluster: Cluster, access_key: str) -> None:
    # A custom image can have the handler of another cluster.
    for jar in paths.TRINO.glob(f"plugin/**/{JAR}"):
        jar.unlink()
    texts = {file: files.read(file) for file in paths.TRINO_ETC.glob("catalog/*.properties")}
    for file, text in texts.items():
        with_defaults = catalogs.with_hive_defaults(cluster.engine, text)
        texts[file] = encryption.for_catalog(settings, cluster.engine, with_defaults)
        if texts[file] != text:
            files.write_as("presto", file, texts[file])
    if not settings.has_alluxio:
        return
    is_native = "native-s3" in cluster.engine.file_systems
    for file, text in texts.items() if is_native else ():
        if (routed := routes.of_catalog(file.stem, text, settings, cluster)) != text:
            files.write_as("presto", file, routed)
    if settings.is_tiered and settings.role == "coordinator":
        return
    if is_native:
        _add_interceptors(settings, cluster)
    else:
        _add_handler(settings, cluster, texts, access_key)


def _add_interceptors(settings: TrinoSettings, cluster: Cluster) -> None:
    """They use internals of the SDK, which a later release may lack."""
    folders = _folders_with("*sdk-core-2*.jar")
    names = ["AlluxioReads"] if settings.is_tiered else ["AlluxioReads", "AlluxioListings"]
    resources = {INTERCEPTORS: properties.lines(names), ROOT_MOUNT: _root_mount(settings, cluster.place)}
    if not folders:
        return _bypass_alluxio(settings, cluster, "no connector has version 2 of the AWS SDK")
    try:
        return _install(cluster, folders, names, resources)
    except (NodeError, OSError) as error:
        is_on_all_nodes = isinstance(error, process.ProcessError) and re.search(r"\.java:\d+: error", error.output)
        # In the mode `cluster`, the other nodes would see this one's writes a minute late.
        if not settings.is_tiered and not is_on_all_nodes:
            raise
        return _bypass_alluxio(settings, cluster, f"the interceptors for the AWS SDK do not compile: {error}")


def _bypass_alluxio(settings: TrinoSettings, cluster: Cluster, cause: str) -> None:
    """Without the interceptors, Alluxio's errors can become wrong results."""
    if routes.is_generated(settings, cluster.place):
        log.info("nothing is read through Alluxio: %s", cause)
        direct = catalogs.s3_mapping(replace(settings, mode="tiered"), cluster.place)
        files.update(paths.S3_MAPPING, direct, reader="presto")


def _add_handler(settings: TrinoSettings, cluster: Cluster, texts: Mapping[Path, str], access_key: str) -> None:
    """Serves an engine that has one S3 endpoint for each catalog.

    With Alluxio as that endpoint, a table outside the root mount would appear empty.
    """
    folders = _folders_with("**/*aws-java-sdk-s3-*.jar")
    # The handler applies to all catalogs.
    obstacles = [
        f"the catalog {file.stem} sets {name}"
        for file, text in texts.items()
        if (name := own_setting(text, settings, access_key))
    ]
    if not folders:
        obstacles.append("no connector has version 1 of the AWS SDK")
    if not routes.is_generated(settings, cluster.place):
        obstacles.append("s3.json was replaced")
    if obstacles:
        log.info("nothing is read through Alluxio: %s", obstacles[0])
    else:
        names = ["AlluxioRoutes"] if settings.is_tiered else ["AlluxioRoutes", "AlluxioListingsV1"]
        resources = {HANDLERS: properties.lines(names), ROOT_MOUNT: _root_mount(settings, cluster.place)}
        _install(cluster, folders, names, resources)


def _root_mount(settings: TrinoSettings, place: Place) -> str:
    """Returns the settings of `RootMount.java`."""
    region = place.root_region or place.region
    values = {"root": f"{settings.root}/", "region": region, "endpoint": settings.s3_endpoint}
    # Version 1 of the SDK does not know newer regions.
    values["v1-endpoint"] = settings.s3_endpoint or partitions.s3_endpoint(region)
    return properties.write({name: properties.escape(value) for name, value in values.items()})


def _folders_with(pattern: str) -> list[Path]:
    return [jar.parent for name in PLUGINS for jar in paths.TRINO.glob(f"plugin/{name}/{pattern}")]


def _install(cluster: Cluster, folders: list[Path], names: Iterable[str], resources: Mapping[str, str]) -> None:
    """Compiles classes against the engine's own SDK, and adds them to its plugins."""
    libraries = [*folders[0].glob("*.jar"), *paths.TRINO.glob("lib/*jackson*.jar")]
    classes = java.compile_classes(cluster.engine.java, libraries, *names)
    for folder in set(folders):
        java.add_to_jar(folder / JAR, {**classes, **resources})
