"""The interface of a query engine, and its lookups in `packages/engines.txt`."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import ClassVar

from starburst_node import tables
from starburst_node.errors import NodeError
from starburst_node.settings import CoordinatorSettings, TrinoSettings


@dataclass(frozen=True)
class Engine:
    """One release of an engine. The defaults are those of Presto before it was forked."""

    distribution: str
    # 287 for PrestoDB 0.287.
    release: int

    # The prefix of the engine's own HTTP headers.
    header: ClassVar[str] = "X-Presto"
    hive_connector: ClassVar[str] = "hive-hadoop2"
    # Whether a worker asks its access control before it shuts down.
    authorizes_shutdown: ClassVar[bool] = True

    def jvm_options(self) -> list[str]:
        """Returns the options that only this engine needs."""
        return []

    def coordinator_properties(self) -> dict[str, object]:
        return {"discovery-server.enabled": "true"}

    def worker_properties(self) -> dict[str, object]:
        return {}

    def workers_path(self) -> str:
        """Returns the REST resource that lists a coordinator's workers."""
        return "/v1/node"

    def token_key(self, shared_secret: bytes) -> bytes:
        """Returns the key that signs the tokens between nodes."""
        return hashlib.sha256(shared_secret).digest()

    @property
    def title(self) -> str:
        return next(row[2] for row in tables.rows("engines") if row[:2] == ["engine", self.distribution])

    @property
    def java(self) -> int:
        return int(self._values("java")[0])

    @property
    def sha256(self) -> str:
        """The checksum of the published archive. Empty if it is not known."""
        return "".join(self._values("sha256"))

    @property
    def file_systems(self) -> list[str]:
        return self._values("file-system")

    def supports(self, capability: str) -> bool:
        return capability in self._values("capability")

    def check(self, settings: TrinoSettings) -> None:
        """Rejects inputs that this engine does not support. The preview cannot if the archive was renamed."""
        needs = [
            (f"alluxio.mode {settings.mode}", settings.has_trino_cache, "file-cache"),
            ("presto.exchangeUri", bool(settings.exchange), "exchange"),
            ("presto.internalTls", settings.internal_tls, "internal-tls"),
        ]
        if isinstance(settings, CoordinatorSettings):
            needs += [
                ("presto.https", settings.has_https, "https"),
                ("presto.authentication, presto.accessControl", settings.rules, "access-control"),
                ("monitoring.queryLog", bool(settings.query_log), "query-log"),
            ]
        if refused := [name for name, is_used, capability in needs if is_used and not self.supports(capability)]:
            raise NodeError(f"{', '.join(refused)}: not supported with this release of {self.title}; use a newer Trino")

    def _values(self, kind: str) -> list[str]:
        return [row[1] for row in tables.rows("engines") if row[0] == kind and any(map(self._is_in, row[2:]))]

    def _is_in(self, releases: str) -> bool:
        distribution, _, bounds = releases.partition(":")
        first, _, last = bounds.partition("-")
        return distribution == self.distribution and int(first or 0) <= self.release <= int(last or self.release)
