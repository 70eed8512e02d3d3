"""The query engines. Each has a file here, and its rows in `packages/engines.txt`."""

from __future__ import annotations

import re
from collections.abc import Iterable

from starburst_node import tables
from starburst_node.engines.base import Engine
from starburst_node.engines.prestodb import PrestoDbEngine
from starburst_node.engines.prestosql import PrestoSqlEngine
from starburst_node.engines.trino import TrinoEngine
from starburst_node.errors import NodeError

CLASSES: dict[str, type[Engine]] = {"trino": TrinoEngine, "prestosql": PrestoSqlEngine, "prestodb": PrestoDbEngine}


def create(distribution: str, release: int) -> Engine:
    return CLASSES[distribution](distribution, release)


def class_of(distribution: str) -> type[Engine]:
    """Returns the class for `presto.distribution`, before there is a package to look at. The default is Trino."""
    return CLASSES.get(distribution or "trino", Engine)


def detect(libraries: Iterable[str]) -> Engine:
    """Recognizes the engine of a package by the names of the files in its `lib`."""
    names = "\n".join(sorted(libraries))
    for _, distribution, _, pattern in (row for row in tables.rows("engines") if row[0] == "engine"):
        # Newer releases put the Maven group before the name.
        if found := re.search(re.escape(pattern.replace("*", "main")) + r"(\d+).*\.jar$", names, re.MULTILINE):
            return create(distribution, int(found[1]))
    raise NodeError("presto.packageUri is not a package of Trino, Starburst, PrestoSQL or PrestoDB")
