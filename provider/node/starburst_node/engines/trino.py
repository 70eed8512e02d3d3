"""Trino, and Starburst from its release 354 on."""

from __future__ import annotations

import hmac
from collections.abc import Mapping

from starburst_node.engines.base import Engine
from starburst_node.render import trino_cache


class TrinoEngine(Engine):
    header = "X-Trino"
    spi = "io.trino.spi"
    keeps_hadoop_s3_defaults = True
    superset_scheme = "trino"
    needs_pyhive = False

    def jvm_options(self) -> list[str]:
        return ["--add-modules=jdk.incubator.vector"] if self.java >= 25 else []

    def node_properties(self) -> dict[str, object]:
        # After 15 seconds, a busy or paused node would answer with status 500, which fails the query. With a longer
        # time, the caller times out first, and retries.
        return {"http-server.http2.stream-idle-timeout": "5m"}

    def coordinator_properties(self) -> dict[str, object]:
        return {}

    def worker_properties(self) -> dict[str, object]:
        # These releases wait only three seconds.
        return {} if self.supports("announce") else super().worker_properties()

    def catalog(self, config: Mapping[str, str]) -> dict[str, str]:
        return dict(config)

    def caches(self, catalogs: Mapping[str, list[str]]) -> dict[str, str]:
        is_shared = self.supports("shared-file-cache")
        return {name: "" if is_shared else name for name, lines in catalogs.items() if trino_cache.is_cached(lines)}

    def catalog_cache_properties(self, name: str, lines: list[str], shares: int) -> dict[str, str]:
        if not shares or not trino_cache.is_cached(lines):
            return {}
        return trino_cache.of_catalog(self, name, shares, is_delta="connector.name=delta_lake" in lines)

    def server_cache_properties(self, role: str) -> dict[str, str]:
        return trino_cache.of_server(self, role)

    def workers_path(self) -> str:
        return "/v1/announce" if self.supports("announce") else super().workers_path()

    def token_key(self, shared_secret: bytes) -> bytes:
        if not self.supports("hkdf-token-key"):
            return super().token_key(shared_secret)
        return hmac.digest(hmac.digest(b"", shared_secret, "sha256"), b"internal-communication\1", "sha256")
