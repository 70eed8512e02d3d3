"""The cache inside Trino. Source: Trino's page "File system cache", and its release 484.

Workers get their catalogs from the coordinator. So each node has the same path, and its own sizes in variables.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from starburst_node import paths
from starburst_node.render import properties

if TYPE_CHECKING:
    from starburst_node.engines.base import Engine

# MiB of a coordinator's root volume. It caches the metadata of Iceberg tables.
OF_COORDINATOR = 1024
# The plugin's limit of catalogs, and `hive`.
MOST_SHARES = 1001
# Trino's default of two workers per file halves the capacity. Busy workers are skipped anyway.
PREFERRED_HOSTS = "1"
SECURITY_MAPPING = "s3.security-mapping."
MANAGERS = ("cache-manager-alluxio.properties", "cache-manager-memory.properties")


def is_cached(lines: list[str]) -> bool:
    """Returns whether a catalog has tables in S3, and leaves its cache to the node.

    A security mapping gives users different access to S3, and the cache would serve one user's files to all.
    """
    return "!s3" in lines and not any(line.startswith(("fs.cache.enabled=", SECURITY_MAPPING)) for line in lines)


def of_catalog(engine: Engine, name: str, number_of_shares: int, *, is_delta: bool) -> dict[str, str]:
    config = {"fs.cache.enabled": "true"}
    if not engine.supports("shared-file-cache"):
        config["fs.cache.directories"] = str(paths.CACHE / name)
        config["fs.cache.max-sizes"] = f"${{ENV:CACHE_SHARE_{number_of_shares}}}"
    if not engine.supports("scheduler-preferred-hosts"):
        config["fs.cache.preferred-hosts-count"] = PREFERRED_HOSTS
    if is_delta:
        # These files are cached by path alone, and a recreated table reuses its paths.
        config["delta.fs.cache.disable-transaction-log-caching"] = "true"
    return config


def variables(engine: Engine, size: int) -> dict[str, str]:
    """Returns the per-catalog cache size for every catalog count, since variables are fixed at startup."""
    numbers = () if engine.supports("shared-file-cache") else range(1, MOST_SHARES + 1)
    return {f"CACHE_SHARE_{number}": f"{size * 1024 // number}kB" for number in numbers}


def of_server(engine: Engine, role: str) -> dict[str, str]:
    """Returns lines of config.properties."""
    config = {"openmetrics.jmx-object-names": "io.trino.*:type=AlluxioCacheStats,*"}
    if role == "coordinator" and engine.supports("scheduler-preferred-hosts"):
        config["node-scheduler.cache-preferred-hosts-count"] = PREFERRED_HOSTS
    if engine.supports("shared-file-cache"):
        config["cache-manager.config-files"] = ",".join(str(paths.TRINO_ETC / name) for name in MANAGERS)
    return config


def managers(engine: Engine, size: int) -> dict[str, str]:
    """Returns the files of a cache that all catalogs share. The second one is for catalogs that do not use it."""
    if not engine.supports("shared-file-cache"):
        return {}
    shared = {
        "cache-manager.name": "alluxio",
        "fs.cache.directories": paths.CACHE / "_all",
        "fs.cache.max-sizes": f"{size}MB",
    }
    return dict(zip(MANAGERS, (properties.write(shared), "cache-manager.name=memory\n")))
