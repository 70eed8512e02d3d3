"""PrestoSQL, and Starburst before its release 354."""

from __future__ import annotations

from starburst_node.engines.base import Engine
from starburst_node.render.java import OPENS, opens


class PrestoSqlEngine(Engine):
    def jvm_options(self) -> list[str]:
        # Hive's writer for Parquet needs the second.
        return [*OPENS, *opens("java.net")]
