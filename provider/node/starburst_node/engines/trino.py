"""Trino, and Starburst from its release 354 on."""

from __future__ import annotations

import hmac
from collections.abc import Mapping

from starburst_node.engines.base import Engine


class TrinoEngine(Engine):
    header = "X-Trino"

    def jvm_options(self) -> list[str]:
        return ["--add-modules=jdk.incubator.vector"] if self.java >= 25 else []

    def coordinator_properties(self) -> dict[str, object]:
        return {}

    def worker_properties(self) -> dict[str, object]:
        # These releases wait only three seconds.
        return {} if self.supports("announce") else super().worker_properties()

    def catalog(self, config: Mapping[str, str]) -> dict[str, str]:
        return dict(config)

    def workers_path(self) -> str:
        return "/v1/announce" if self.supports("announce") else super().workers_path()

    def token_key(self, shared_secret: bytes) -> bytes:
        if not self.supports("hkdf-token-key"):
            return super().token_key(shared_secret)
        return hmac.digest(hmac.digest(b"", shared_secret, "sha256"), b"internal-communication\1", "sha256")
