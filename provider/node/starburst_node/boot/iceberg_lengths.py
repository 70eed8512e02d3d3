"""Lets a coordinator plan a repeated query of Iceberg tables without a request to S3."""

from __future__ import annotations

from starburst_node import paths
from starburst_node.engines.base import Engine
from starburst_node.node import tolerated
from starburst_node.settings import TrinoSettings
from starburst_node.system import java

INTERCEPTOR = "IcebergLengths"


def configure(settings: TrinoSettings, engine: Engine) -> None:
    """Without the disk cache, Trino uses a cache in memory that keeps the lengths itself."""
    jar = paths.TRINO / "plugin/iceberg/starburst-iceberg-lengths.jar"
    # A custom image can have that of another cluster.
    jar.unlink(missing_ok=True)
    if settings.role != "coordinator" or not settings.has_trino_cache or not engine.supports("s3-application-id"):
        return
    with tolerated("each query asks S3 for the lengths of Iceberg's metadata files"):
        classes = java.compile_classes(engine.java, jar.parent.glob("*.jar"), INTERCEPTOR)
        java.add_to_jar(jar, {**classes, java.INTERCEPTORS: INTERCEPTOR})
