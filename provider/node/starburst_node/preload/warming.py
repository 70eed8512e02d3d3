"""Fills Trino's cache by reading the tables in a folder."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from starburst_node.own_queries import QueryError
from starburst_node.render.catalogs import quoted
from starburst_node.system.s3 import S3File

# Longer lists exceed Trino's limit of a million characters, or are not pushed down to the connector.
MAX_LIST = 800
# A draining worker waits for the query, so it must be short.
BYTES_PER_WORKER = 2**30
# Iceberg's connector would ask Glue for its schema `system`, which `hiveMetastore.glueDatabases` denies.
BUILT_IN_SCHEMAS = ("information_schema", "system")
NOT_DATA = re.compile(r"/[._][^/]*$|/_delta_log/|/metadata/[^/]*$")

Query = Callable[[str], list[Any]]


@dataclass(frozen=True)
class Table:
    catalog: str
    # Qualified and quoted.
    name: str
    # The scheme and bucket as the table's paths spell them, and the key of its folder. Both end with a slash.
    bucket_uri: str
    prefix: str


def is_data(file: S3File) -> bool:
    return file.size > 0 and not NOT_DATA.search(file.key)


def table_name(folder: str) -> str:
    """Returns the usual name of the table in a folder. Iceberg and Delta Lake append a random suffix."""
    return re.sub(r"-[0-9a-f]{32}$", "", folder.lower()).replace("-", "_")


def find_tables(query: Query, catalog: str, bucket: str, files: Iterable[S3File]) -> Iterator[Table]:
    """Finds the tables that are named like a folder of these files. No metastore can search by location."""
    folders = {(depth, part) for file in files for depth, part in enumerate(file.key.split("/")[:-1])}
    names = list(dict.fromkeys(table_name(part) for _, part in sorted(folders) if "=" not in part))[:MAX_LIST]
    if not names:
        return
    for schema, table in _tables_named(query, catalog, names):
        name = ".".join(map(quoted, (catalog, schema, table)))
        try:
            sample = query(f'SELECT "$path" FROM {name} LIMIT 1')
        except QueryError:
            # Catalogs that share a metastore list each other's tables.
            continue
        parts = sample[0][0].split("/")[:-1] if sample else []
        depths = [depth for depth in range(3, len(parts)) if table_name(parts[depth]) == table]
        if depths and parts[2] == bucket:
            yield Table(catalog, name, "/".join(parts[:3]) + "/", "/".join(parts[3 : depths[-1] + 1]) + "/")


def _tables_named(query: Query, catalog: str, names: list[str]) -> list[Any]:
    """Returns their schemas and names."""

    def search(schemas: list[str]) -> list[Any]:
        return query(
            f"SELECT table_schema, table_name FROM {quoted(catalog)}.information_schema.tables "
            f"WHERE table_type = 'BASE TABLE' AND table_schema IN ({_literals(schemas)}) "
            f"AND table_name IN ({_literals(names)})"
        )

    schemas = [row[0] for row in query(f"SHOW SCHEMAS FROM {quoted(catalog)}") if row[0] not in BUILT_IN_SCHEMAS]
    try:
        return [row for start in range(0, len(schemas), MAX_LIST) for row in search(schemas[start : start + MAX_LIST])]
    except QueryError:
        # One schema that the node may not list fails the whole search.
        found = []
        for schema in schemas:
            with suppress(QueryError):
                found += search([schema])
        if not found:
            raise
        return found


def read(query: Query, table: Table, files: Iterable[S3File], workers: int) -> Iterator[S3File]:
    """Reads all columns of these files, and yields the files that belong to the table."""
    counts = ", ".join(f"count({quoted(row[0])})" for row in query(f"SHOW COLUMNS FROM {table.name}"))
    for batch in _batches(files, workers * BYTES_PER_WORKER):
        by_path = {table.bucket_uri + file.key: file for file in batch}
        rows = query(f'SELECT "$path", {counts} FROM {table.name} WHERE "$path" IN ({_literals(by_path)}) GROUP BY 1')
        yield from (by_path[row[0]] for row in rows)


def _batches(files: Iterable[S3File], max_bytes: int) -> Iterator[list[S3File]]:
    batch: list[S3File] = []
    size = 0
    for file in files:
        batch.append(file)
        size += file.size
        if size >= max_bytes or len(batch) == MAX_LIST:
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


def _literals(texts: Iterable[str]) -> str:
    return ", ".join(quoted(text, "'") for text in texts)
