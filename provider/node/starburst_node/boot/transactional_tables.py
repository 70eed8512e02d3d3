"""Makes queries of transactional Hive tables fail on an engine that would miss their rows."""

from __future__ import annotations

from starburst_node import paths
from starburst_node.engines.base import Engine
from starburst_node.node import tolerated
from starburst_node.settings import TrinoSettings
from starburst_node.system import java


def configure(settings: TrinoSettings, engine: Engine) -> None:
    """Only coordinators list a table's files."""
    jar = paths.TRINO / "plugin/hive-hadoop2/starburst-transactional-tables.jar"
    # A custom image can have that of another cluster.
    jar.unlink(missing_ok=True)
    if settings.role == "coordinator" and not engine.reads_transactional_tables:
        with tolerated("transactional Hive tables appear empty"):
            java.add_handler(engine.java, jar, "TransactionalTables")
