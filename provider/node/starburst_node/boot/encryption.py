"""Adds `s3.serverSideEncryption` to the writes for which Alluxio and Trino's exchange ignore their settings."""

from __future__ import annotations

import shutil
from collections.abc import Iterator

from starburst_node import paths
from starburst_node.boot.extensions import Extension
from starburst_node.errors import NodeError
from starburst_node.render import properties, trino
from starburst_node.render.encryption import own_settings
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio, files, java

HANDLER, INTERCEPTOR = "AlluxioWrites", "ExchangeMarkers"


def configure_alluxio(settings: TrinoSettings) -> None:
    """Adds a request handler to the jar of Alluxio's S3 client, whose class loader sees no other jar."""
    if settings.kms_key and not settings.is_tiered:
        raise NodeError("s3.serverSideEncryption: a KMS key does not work with alluxio.mode cluster")
    for jar in paths.ALLUXIO.glob("lib/alluxio-underfs-s3a-*.jar"):
        # A custom image can have the handler of another cluster.
        if (original := jar.with_name(f".{jar.stem}")).exists():
            original.replace(jar)
        if not settings.sse:
            continue
        classes = java.compile_classes(alluxio.JAVA, [jar], {HANDLER: java.source(HANDLER)})
        shutil.copy(jar.replace(original), jar)
        java.add_to_jar(jar, {**classes, java.HANDLERS: HANDLER, **_resource(settings.sse)})


def extensions(settings: TrinoSettings) -> Iterator[Extension]:
    """Follows the exchange manager's final settings, which a folder or script may have changed."""
    text = files.read(paths.TRINO_ETC / trino.EXCHANGE_MANAGER) if settings.sse and settings.exchange else ""
    config = own_settings(properties.read(text))
    by_type = {"S3": "AES256", "KMS": config.get("exchange.s3.sse.kms-key-id")}
    if value := by_type.get(config.get("exchange.s3.sse.type", "").upper()):
        error = "s3.serverSideEncryption does not work with presto.exchangeUri in this release"
        resources = {java.INTERCEPTORS: f"{INTERCEPTOR}\n", **_resource(value)}
        yield Extension(INTERCEPTOR, paths.TRINO / "plugin/exchange-filesystem", error=error, resources=resources)


def _resource(encryption: str) -> dict[str, str]:
    return {"starburst-encryption.properties": properties.write({"sse": encryption})}
