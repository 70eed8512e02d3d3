"""Decides where each class of the folder `guards` goes. `packages/workarounds.txt` says which releases need it."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from starburst_node import paths
from starburst_node.boot.extensions import Extension
from starburst_node.engines.base import Engine
from starburst_node.render import login, properties, spooling
from starburst_node.settings import GRANTS_GUARD, CoordinatorSettings, TrinoSettings
from starburst_node.system.java import HANDLERS

HIVE, ICEBERG, DELTA = ("hive", "hive-hadoop2", "lakehouse"), ("iceberg", "lakehouse"), ("delta-lake", "lakehouse")
# Subclasses of `Guard.java`, with their plugins.
OF_CONNECTORS = {
    "ConcurrentDeletes": ICEBERG,
    "DeletionVectors": DELTA,
    "ExternalPartitions": HIVE,
    "GlueWrites": HIVE + ICEBERG + DELTA,
    "GrantedLocations": HIVE + ICEBERG + DELTA,
    "HiveBuckets": HIVE,
    "HiveColumns": HIVE,
    "HiveValues": HIVE,
    "NestedFolders": HIVE + ICEBERG + DELTA,
    "OrphanFiles": ICEBERG,
    "PartitionColumns": ICEBERG,
    "PartitionProjection": HIVE,
    "ReadOnlyIceberg": ICEBERG,
    "RenamedFields": ICEBERG,
    "RepeatedCommits": ICEBERG,
    "SharedFiles": ICEBERG,
    "TableFolders": ICEBERG + DELTA,
    "TextFilters": ("mysql", "postgresql"),
    "UpdatedTimes": ICEBERG,
    "Uuids": ICEBERG,
}
# Those of them that check written rows, on all nodes. The others check plans, which only coordinators make.
OF_WRITERS = ("HiveValues",)
# Handlers for version 1 of the AWS SDK. Only coordinators commit, and list a table's files.
OF_SDK = {"GlueCommits": ICEBERG, "TransactionalTables": HIVE, "YoungFiles": HIVE}
# A plugin of its own.
ACCESS_CONTROL = "AccessRules"
# Replacements for classes of plugins, on all nodes.
OF_PLUGINS = {
    "CacheFileSystemFactory": (*HIVE, *ICEBERG, *DELTA, "hudi"),
    "PrimitiveField": HIVE + ICEBERG,
    "TracingFileSystemFactory": HIVE + ICEBERG + DELTA,
}
# The remaining guards replace classes of the server, and these with `DisabledRule.java`.
EXPRESSION_RULES = ("RemoveRedundantMatchClauses", "RemoveRedundantSwitchClauses", "SimplifyContinuousInValues")
ENGINE_FILE = "starburst-engine.properties"


def extensions(settings: TrinoSettings, engine: Engine) -> Iterator[Extension]:
    for guard, name in engine.guards():
        if not settings.has_guard(guard):
            continue
        if name in OF_PLUGINS:
            yield from (Extension(name, folder, guard) for folder in _plugins(OF_PLUGINS[name]))
        elif name in OF_WRITERS:
            yield from _of_connectors(engine, guard, name, {})
        elif name not in (*OF_SDK, *OF_CONNECTORS, ACCESS_CONTROL):
            yield Extension(
                name, paths.TRINO / "lib", guard, copy_of="DisabledRule" if name in EXPRESSION_RULES else ""
            )
        elif isinstance(settings, CoordinatorSettings) and (settings.rules or guard != GRANTS_GUARD):
            yield from _of_coordinator(settings, engine, guard, name)


def _of_coordinator(settings: CoordinatorSettings, engine: Engine, guard: str, name: str) -> Iterator[Extension]:
    resources = {
        "starburst-grants.properties": properties.write({"file": login.GRANTS, "spooling": spooling.location(settings)})
    }
    if name == ACCESS_CONTROL:
        resources[f"META-INF/services/{engine.spi}.Plugin"] = f"{name}\n"
        yield Extension(name, paths.ACCESS_PLUGIN, guard, resources=resources)
    elif name in OF_SDK:
        for folder in _plugins(OF_SDK[name]):
            yield Extension(name, folder, guard, resources={HANDLERS: f"{name}\n"})
    else:
        resources[ENGINE_FILE] = properties.write({"glue-writes": settings.glue_writes})
        yield from _of_connectors(engine, guard, name, resources)


def _of_connectors(engine: Engine, guard: str, name: str, resources: dict[str, str]) -> Iterator[Extension]:
    resources["starburst-guards.properties"] = f"{name}={guard}\n"
    resources[ENGINE_FILE] = properties.write({"spi": engine.spi}) + resources.get(ENGINE_FILE, "")
    for folder in _plugins(OF_CONNECTORS[name]):
        yield Extension(name, folder, guard, resources=resources, wraps_plugin=True)


def _plugins(names: tuple[str, ...]) -> list[Path]:
    return [folder for name in dict.fromkeys(names) if (folder := paths.TRINO / "plugin" / name).is_dir()]
