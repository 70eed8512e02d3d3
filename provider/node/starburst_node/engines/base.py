"""The interface of a query engine, and its lookups in `packages/engines.txt` and `packages/workarounds.txt`."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass
from typing import ClassVar

from starburst_node import tables
from starburst_node.errors import NodeError
from starburst_node.facts import Download
from starburst_node.settings import CoordinatorSettings, TrinoSettings

HIVE_CHANGES = ("drop-table", "rename-table", "add-column", "drop-column", "rename-column")
# MySQL Connector/J 5.1 ignores `sslMode`, and would connect without TLS.
MYSQL_TLS = {
    "DISABLED": "&useSSL=false",
    "DISABLED&allowPublicKeyRetrieval=true": "&useSSL=false",
    "REQUIRED": "&useSSL=true&requireSSL=true&enabledTLSProtocols=TLSv1.2&verifyServerCertificate=false",
    "VERIFY_IDENTITY": "&useSSL=true&requireSSL=true&enabledTLSProtocols=TLSv1.2&verifyServerCertificate=true",
}


@dataclass(frozen=True)
class Engine:
    """One release of an engine. The defaults are those of Presto before it was forked."""

    distribution: str
    # 287 for PrestoDB 0.287.
    release: int

    # The prefix of the engine's own HTTP headers.
    header: ClassVar[str] = "X-Presto"
    # JMX beans with the query counters and the memory pool, for engines without OpenMetrics.
    queries_bean: ClassVar[str] = "presto.execution:name=QueryManager"
    memory_bean: ClassVar[str] = "presto.memory:type=MemoryPool,name=general"
    # Whether a worker asks its access control before it shuts down.
    authorizes_shutdown: ClassVar[bool] = True
    # Whether access rules can hide queries from the coordinator's list.
    hides_queries: ClassVar[bool] = True
    # Whether property files can refer to credential files, and to environment variables inside a value.
    resolves_secrets: ClassVar[bool] = True
    # Whether it takes only one access control and one authenticator, so the node cannot add its own to the user's.
    has_one_access_control: ClassVar[bool] = False
    # Whether it reports that it has started before it has loaded its passwords.
    loads_passwords_late: ClassVar[bool] = False
    # Whether a request with a password must also name its user in a header.
    needs_user_header: ClassVar[bool] = False
    # The Java package of its plugin interfaces.
    spi: ClassVar[str] = "io.prestosql.spi"
    # The JMX bean with the bytes read from `Cache` or `External`. Empty if OpenMetrics has them.
    cache_bean: ClassVar[str] = ""
    # Whether catalogs that bypass Alluxio keep the defaults of the older S3 file system.
    keeps_hadoop_s3_defaults: ClassVar[bool] = False
    # The scheme of Superset's connection, and whether its driver is PyHive.
    superset_scheme: ClassVar[str] = "presto"
    needs_pyhive: ClassVar[bool] = True

    @staticmethod
    def archive(release: str) -> Download | None:
        """Returns the archive that `presto.release` selects, or None if that input does not apply."""
        return None

    def jvm_options(self) -> list[str]:
        """Returns the options that only this engine needs."""
        return []

    def node_properties(self) -> dict[str, object]:
        """Returns the lines of config.properties for all nodes."""
        return {}

    def coordinator_properties(self) -> dict[str, object]:
        return {"discovery-server.enabled": "true"}

    def worker_properties(self) -> dict[str, object]:
        # An announcement to a lost coordinator must not hang for a minute.
        return {
            "discovery.http-client.connect-timeout": "2s",
            "discovery.http-client.idle-timeout": "4s",
            "discovery.http-client.request-timeout": "4s",
        }

    def catalog(self, config: Mapping[str, str]) -> dict[str, str]:
        """Translates a catalog from Trino's terms, with Trino's defaults."""
        connector, translated = config.get("connector.name"), dict(config)
        if connector == "hive":
            translated["connector.name"] = "hive-hadoop2"
            if config.get("hive.security", "legacy") == "legacy":
                return {f"hive.allow-{change}": "true" for change in HIVE_CHANGES} | translated
        if connector == "mysql":
            mode = config.get("connection-url", "").partition("?sslMode=")[2]
            if mode in MYSQL_TLS:
                translated["connection-url"] += MYSQL_TLS[mode]
        return ({"allow-drop-table": "true"} if connector in ("mysql", "postgresql") else {}) | translated

    def caches(self, catalogs: Mapping[str, list[str]]) -> dict[str, str]:
        """Returns the name of the cache that each cached catalog uses inside the engine."""
        return {}

    def catalog_cache_properties(self, name: str, lines: list[str], shares: int) -> dict[str, str]:
        """`shares` is the number of caches inside the engine, and 0 if it caches no files."""
        return {}

    def server_cache_properties(self, role: str) -> dict[str, str]:
        """Returns the lines of config.properties for a cache inside the engine."""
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

    def workarounds(self, place: str) -> dict[str, str]:
        """Returns the properties that avoid wrong results. `place` is `server` or the name of a connector."""
        pairs = (value.partition("=") for kinds, value in self._workarounds() if place in kinds.split(","))
        return {name: value for name, is_property, value in pairs if is_property}

    def guards(self) -> list[tuple[str, str]]:
        """Returns the name of each guard that this release needs, with a Java class. A guard can have several."""
        return [(guard, value) for guard, value in self._workarounds() if "=" not in value]

    def check(self, settings: TrinoSettings) -> None:
        """Rejects inputs that this engine does not support. The preview cannot if the archive was renamed."""
        if settings.distribution not in ("", self.distribution):
            raise NodeError(f"presto.distribution is {settings.distribution}, but the package contains {self.title}")
        needs = [
            (f"alluxio.mode {settings.mode}", settings.has_trino_cache, "file-cache"),
            ("presto.exchangeUri", bool(settings.exchange), "exchange"),
            ("presto.internalTls", settings.internal_tls, "internal-tls"),
            ("presto.spoolingUri", bool(settings.spooling), "spooling"),
            ("presto.spill", settings.spill, "spill"),
            ("monitoring.prometheus", settings.prometheus, "openmetrics"),
        ]
        if isinstance(settings, CoordinatorSettings):
            needs += [
                ("presto.authentication", settings.login, "passwords"),
                ("presto.authentication.oidc", bool(settings.oidc_issuer), "oidc"),
                ("presto.accessControl", settings.rules and not settings.login, "access-control"),
                ("monitoring.queryLog", bool(settings.query_log), "query-log"),
            ]
        if refused := [name for name, is_used, capability in needs if is_used and not self.supports(capability)]:
            raise NodeError(f"{', '.join(refused)}: not supported with this release of {self.title}")

    def _values(self, kind: str) -> list[str]:
        return [row[1] for row in tables.rows("engines") if row[0] == kind and any(map(self._is_in, row[2:]))]

    def _workarounds(self) -> list[tuple[str, str]]:
        return [(row[0], row[1]) for row in tables.rows("workarounds") if any(map(self._is_in, row[3:]))]

    def _is_in(self, releases: str) -> bool:
        distribution, _, bounds = releases.partition(":")
        first, _, last = bounds.partition("-")
        return distribution == self.distribution and int(first or 0) <= self.release <= int(last or self.release)
