"""The caches inside PrestoDB. Source: its page "Alluxio SDK Cache".

Listings, metastore entries and ORC footers are not cached, because changes by other programs would be missed.
"""

from __future__ import annotations

from starburst_node import paths
from starburst_node.constants import OWN_S3_ACCESS
from starburst_node.render import properties

CONNECTORS = ("hive", "iceberg")
# The cache would serve these catalogs the files that others have read.
OWN_ACCESS = tuple(OWN_S3_ACCESS.split())


def name_for(lines: list[str]) -> str:
    """Returns the cache of a catalog, if any. All catalogs of one connector share it."""
    own = properties.read(properties.lines(lines))
    enabled = own.get("cache.enabled", "").strip().lower()
    opts_out = enabled == "false" or (enabled == "true" and "cache.type" in own)
    if "!s3" not in lines or opts_out or any(name.startswith(OWN_ACCESS) for name in own):
        return ""
    return next((name for name in CONNECTORS if f"connector.name={name}" in lines), "")


def of_catalog(catalog: str, lines: list[str], shares: int) -> dict[str, str]:
    """Without `shares`, only Parquet footers are cached. They are checked against the file's modification time."""
    if not (name := name_for(lines)):
        return {}
    footers = {
        "hive.node-selection-strategy": "SOFT_AFFINITY",
        f"{catalog}.parquet.metadata-cache-enabled": "true",
        f"{catalog}.parquet.metadata-cache-size": "16MB",
        f"{catalog}.parquet.metadata-cache-ttl-since-last-access": "6h",
    }
    data = {
        "cache.enabled": "true",
        "cache.type": "ALLUXIO",
        "cache.base-directory": f"file://{paths.CACHE / name}",
        "cache.alluxio.max-cache-size": f"${{ENV:CACHE_SHARE_{shares}}}",
        "cache.last-modified-time-check-enabled": "true",
    }
    return footers | (data if shares else {})
