"""Keeps a coordinator from overwriting another writer's commit to an Iceberg table in AWS Glue."""

from __future__ import annotations

from starburst_node import paths
from starburst_node.engines.base import Engine
from starburst_node.node import tolerated
from starburst_node.settings import TrinoSettings
from starburst_node.system import java

HANDLER = "GlueCommits"


def configure(settings: TrinoSettings, engine: Engine) -> None:
    """The handler does not compile for a release that uses version 2 of the AWS SDK for Glue."""
    jar = paths.TRINO / "plugin/iceberg/starburst-glue-commits.jar"
    # A custom image can have that of another cluster.
    jar.unlink(missing_ok=True)
    if settings.role != "coordinator" or not engine.overwrites_glue_commits:
        return
    with tolerated("concurrent commits to an Iceberg table in AWS Glue can overwrite each other"):
        java.add_handler(engine.java, jar, HANDLER)
