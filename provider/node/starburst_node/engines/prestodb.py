"""PrestoDB, whose releases are numbered 0.N."""

from __future__ import annotations

from collections.abc import Mapping

from starburst_node import tables
from starburst_node.constants import PRESTODB_DOWNLOADS
from starburst_node.engines.base import Engine
from starburst_node.facts import Download
from starburst_node.render import prestodb_cache
from starburst_node.render.java import OPENS, opens

# Without it, the shared secret is not used.
JWT = {"internal-communication.jwt.enabled": "true"}
# Source: PrestoDB's README, on Java 17.
MORE_OPENS = (
    "java.io java.lang.ref java.lang.reflect java.net java.security java.text java.util.concurrent "
    "java.util.concurrent.atomic java.util.regex javax.security.auth javax.security.auth.login jdk.internal.loader "
    "sun.security.action"
)
KERBEROS = "--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED"


class PrestoDbEngine(Engine):
    queries_bean = "com.facebook.presto.dispatcher:name=DispatchManager"
    memory_bean = "com.facebook.presto.memory:type=MemoryPool,name=general"
    authorizes_shutdown = False
    hides_queries = False
    resolves_secrets = False
    has_one_access_control = True
    loads_passwords_late = True
    needs_user_header = True
    spi = "com.facebook.presto.spi"
    cache_bean = "com.facebook.alluxio:name=Client.CacheBytesRead{},type=meters"

    @staticmethod
    def archive(release: str) -> Download:
        known = dict(tables.rows("prestodb"))
        uri = f"{PRESTODB_DOWNLOADS}/{release}/presto-server-{release}.tar.gz" if release else next(iter(known))
        return Download("presto.release", uri, known.get(uri, ""))

    def jvm_options(self) -> list[str]:
        return [*OPENS, *opens(MORE_OPENS), KERBEROS] if self.java >= 17 else []

    def node_properties(self) -> dict[str, object]:
        # Otherwise a client's time zone shifts each timestamp, and an Iceberg row can get the wrong partition.
        return {"deprecated.legacy-timestamp": "false"}

    def coordinator_properties(self) -> dict[str, object]:
        # With the default strategy, one more worker moves almost every file to another cache.
        hashing = {"node-scheduler.node-selection-hash-strategy": "CONSISTENT_HASHING"}
        return {**super().coordinator_properties(), **JWT, **hashing}

    def worker_properties(self) -> dict[str, object]:
        return {**super().worker_properties(), **JWT}

    def catalog(self, config: Mapping[str, str]) -> dict[str, str]:
        translated = super().catalog(config)
        if config.get("connector.name") == "delta_lake":
            translated["connector.name"] = "delta"
        if config.get("iceberg.catalog.type") == "glue":
            translated |= {"iceberg.catalog.type": "hive", "hive.metastore": "glue"}
        if uri := translated.pop("iceberg.rest-catalog.uri", ""):
            translated["iceberg.rest.uri"] = uri
        return translated

    def caches(self, catalogs: Mapping[str, list[str]]) -> dict[str, str]:
        return {name: cache for name, lines in catalogs.items() if (cache := prestodb_cache.name_for(lines))}

    def catalog_cache_properties(self, name: str, lines: list[str], shares: int) -> dict[str, str]:
        return prestodb_cache.of_catalog(name, lines, shares)
