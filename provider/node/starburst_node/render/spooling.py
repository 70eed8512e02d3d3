"""Trino's spooling protocol, with which workers write large results to S3 in compressed segments."""

from __future__ import annotations

from starburst_node import partitions
from starburst_node.render import encryption, login, properties
from starburst_node.render.catalogs import key_variables
from starburst_node.settings import TrinoSettings

MANAGER = "spooling-manager.properties"
MODES = {"coordinator": "COORDINATOR_PROXY", "storage": "STORAGE"}
# Downloads do not tell Trino that the client is alive, and the Python client sends nothing else during a long page.
PATIENCE_MINUTES = 30


def location(settings: TrinoSettings) -> str:
    return settings.spooling and settings.spooling.removesuffix("/") + "/"


def config(settings: TrinoSettings, shared_secret: str) -> dict[str, str]:
    """The key encrypts the segments' URLs. All coordinators have the same, so any of them serves a download."""
    return {
        "protocol.spooling.enabled": "true",
        "protocol.spooling.shared-secret-key": login.key(shared_secret, "spooling"),
        "protocol.spooling.retrieval-mode": MODES[settings.spooling_mode],
        "query.client.timeout": f"{PATIENCE_MINUTES}m",
        "query.min-expire-age": f"{PATIENCE_MINUTES}m",
        # A drain reads this log if clients bypass the proxy.
        "http-server.log.immediate-flush": "true",
    }


def manager(settings: TrinoSettings, region: str, *, has_keys: bool) -> str:
    own = {
        "spooling-manager.name": "filesystem",
        "fs.s3.enabled": "true",
        "fs.location": location(settings),
        # Trino would use SSE-C, which S3 blocks by default.
        "fs.segment.encryption": "false",
        # A signed URL would expire after an hour, and its segment after twelve.
        "fs.segment.direct.ttl": "12h",
        "s3.region": region,
        "s3.endpoint": settings.s3_endpoint or partitions.s3_endpoint(region),
        "s3.path-style-access": "true",
    }
    return properties.write(own | encryption.of_engine(settings, "s3") | (key_variables("s3") if has_keys else {}))
