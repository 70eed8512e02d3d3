"""The user's configuration folder on top of the node's own files."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from fnmatch import fnmatchcase

from starburst_node import tables
from starburst_node.errors import NodeError
from starburst_node.paths import S3_MAPPING
from starburst_node.render import encryption, prestodb_cache, properties, server_properties
from starburst_node.render.access import ACCESS_CONTROL, CONFIG_FILES
from starburst_node.render.catalogs import METASTORE_TIMEOUT_NAME, OLD_METASTORE_TIMEOUT_NAME
from starburst_node.render.limits import ANY_MEMORY
from starburst_node.render.trino import HEADROOM, QUERY_MEMORY
from starburst_node.render.trino_cache import SECURITY_MAPPING
from starburst_node.settings import CoordinatorSettings, TrinoSettings

# Old names of properties that the node sets.
RENAMED = {
    OLD_METASTORE_TIMEOUT_NAME: METASTORE_TIMEOUT_NAME,
    "optimizer.mark-distinct-strategy": "optimizer.distinct-aggregations-strategy",
    "optimizer.push-aggregation-through-join": "optimizer.push-aggregation-through-outer-join",
}


def ignored(settings: TrinoSettings, folder: Mapping[str, str]) -> list[str]:
    """Returns a folder's files and properties that `packages/reserved.txt` reserves."""
    applies = {"always": True}
    if isinstance(settings, CoordinatorSettings):
        applies |= {"https": settings.has_https, "login": settings.login, "oidc": bool(settings.oidc_issuer)}
    reserved = [name for when, _, *names in tables.rows("reserved") if applies.get(when) for name in names]
    written = server_properties.effective(folder)
    # A discovery URI with HTTPS stays: it is part of TLS between nodes.
    if "https:" in written.get("discovery.uri", ""):
        del written["discovery.uri"]
    names = [*written, *(f"etc/{file}" for file in folder)]
    return [name for name in names if any(fnmatchcase(name, pattern) for pattern in reserved)]


def with_inline_properties(settings: TrinoSettings, folder: Mapping[str, str]) -> dict[str, str]:
    """Adds the properties of the inputs to the folder, so that the same rules apply to them."""
    inline: dict[str, str] = json.loads(settings.config or "{}") | json.loads(settings.role_config or "{}")
    if not inline:
        return dict(folder)
    escaped = {name: re.sub(r"\\|^ |[^ -~]", _escaped, inline[name]) for name in inline}
    return {
        **folder,
        "config.properties": properties.write(escaped)
        + properties.without(folder.get("config.properties", ""), inline),
    }


def _escaped(found: re.Match[str]) -> str:
    return properties.escape(found[0])


def merge(settings: TrinoSettings, own: Mapping[str, str], folder: Mapping[str, str]) -> dict[str, str]:
    """The user's properties win name by name, lines of jvm.config are added, and other files replace the node's."""
    left_out = ignored(settings, folder)
    kept = {name: text for name, text in folder.items() if f"etc/{name}" not in left_out}
    kept = server_properties.without(kept, left_out)
    own = {
        name: _without_conflicting_cache(text, kept.get(name, ""), has_own_mapping=S3_MAPPING.name in kept)
        for name, text in own.items()
    }
    for name in own.keys() & kept.keys():
        if encryption.own_settings(properties.read(kept[name])):
            own[name] = encryption.without_clusters(settings, own[name])
    if server_properties.effective(kept).keys() & {HEADROOM, QUERY_MEMORY}:
        # Trino does not start if the two exceed the heap, and the preview has checked the sum with Trino's default.
        own = server_properties.without(own, [HEADROOM, QUERY_MEMORY])
    merged = {**own, **{name: _merge_file(name, own.get(name, ""), text) for name, text in kept.items()}}
    config = server_properties.effective(merged)
    if config.get("query.max-memory") == ANY_MEMORY and (total := config.get("query.max-total-memory")):
        # Trino does not start if the first is greater.
        merged["config.properties"] = merged["config.properties"].replace(
            f"max-memory={ANY_MEMORY}", f"max-memory={total}"
        )
    name = f"presto.{settings.role}Configuration"
    if config.get("http-server.http.enabled", "").strip().lower() == "false":
        raise NodeError(f"{name} sets http-server.http.enabled=false, but health checks need HTTP")
    if config["http-server.http.port"].strip() != str(settings.port):
        raise NodeError(f"{name} sets http-server.http.port: set presto.httpPort instead")
    if ACCESS_CONTROL in own and (merged[ACCESS_CONTROL] != own[ACCESS_CONTROL] or CONFIG_FILES in config):
        raise NodeError(
            f"{name} sets access control, which breaks draining: move it to presto.coordinatorConfiguration"
        )
    return merged


def _merge_file(name: str, own: str, text: str) -> str:
    if name == "jvm.config":
        return _merge_jvm_config(own, text)
    if not name.endswith(".properties"):
        return text
    written = properties.read(text)
    if written.get("hive.security", "legacy").strip().lower() != "legacy":
        # Presto refuses these with any other access control.
        own = properties.without(own, [key for key in properties.read(own) if key.startswith("hive.allow-")])
    # Trino rejects a property set under both names.
    own = properties.without(own, [new for old, new in RENAMED.items() if old in written])
    return text.removesuffix("\n") + "\n" + properties.without(own, written)


def _merge_jvm_config(own: str, text: str) -> str:
    """Java refuses a second garbage collector, and a space after an option, which Trino's launcher keeps."""
    added = [line.strip() for line in text.splitlines()]
    other_collector = re.compile(r"-XX:\+Use(ConcMarkSweep|Epsilon|Parallel|ParallelOld|Serial|Shenandoah|Z)GC")
    of_g1 = ("-XX:+UseG1GC", "-XX:G1") if any(map(other_collector.fullmatch, added)) else ()
    # Java would prefer transparent huge pages to those that the user has reserved.
    of_pages = ("-XX:+UseTransparentHugePages",) if "-XX:+UseLargePages" in added else ()
    return properties.lines([*(line for line in own.splitlines() if not line.startswith(of_g1 + of_pages)), *added])


def _without_conflicting_cache(own: str, of_user: str, *, has_own_mapping: bool) -> str:
    """Removes a catalog's cache settings if the folder has its own, or gives users different access to S3."""
    written, settings = properties.read(of_user), [name for name in properties.read(own) if "fs.cache." in name]
    enabled = written.get("fs.cache.enabled", "").strip()
    is_mapped = (has_own_mapping and SECURITY_MAPPING in own) or any(
        key.startswith(SECURITY_MAPPING) for key in written
    )
    if settings and (enabled == "false" or (is_mapped and not enabled)):
        return properties.without(own, settings)
    if "cache.type" in properties.read(own) and any(key.startswith(prestodb_cache.OWN_ACCESS) for key in written):
        return properties.replaced(own, {"cache.enabled": "false"})
    if "fs.cache.max-disk-usage-percentages" in written:
        return properties.without(own, ["fs.cache.max-sizes"])
    return own


def agent(option: str) -> str | None:
    """Returns the file of the agent that a line of jvm.config loads."""
    found = re.match(r" *-(?:agentpath|javaagent):(/[^=\s]*)", option)
    return found[1] if found else None
