"""What Trino's metadata tables say about Iceberg tables, and the statements that maintain one."""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby
from operator import itemgetter
from typing import Any

from starburst_node.errors import NodeError
from starburst_node.own_queries import QueryError
from starburst_node.preload.warming import BUILT_IN_SCHEMAS, Query
from starburst_node.render.catalogs import quoted

# Each compaction of a partition rewrites all its files below this size, so Trino's 100 MB would cost three times more.
SMALL_MB = 32
# A partition is compacted once it has so many small files, or so many delete files.
MOST_FILES = 8
# Trino fails a statement for which one writer has over 100 partitions open. Short ones also lose less if canceled.
BATCH_PARTITIONS = 50
BATCH_BYTES = 10 * 2**30
# So many of its newest files are asked for a partition's name. One whose rows are all deleted does not answer.
SAMPLES = 4
DAY_SECONDS = 86400
# Trino gives each new table a folder with a random suffix.
UNIQUE_FOLDER = re.compile("-[0-9a-f]{32}$")
OTHER_SCHEMES = "^s3[an]:"
# The first is Trino's `data_location`. Iceberg still follows the other two, which are its older names.
DATA_PATHS = ("write.data.path", "write.object-storage.path", "write.folder-storage.path")


@dataclass(frozen=True, order=True)
class Table:
    catalog: str
    schema: str
    name: str

    def __str__(self) -> str:
        return f"{self.catalog}.{self.schema}.{self.name}"

    def sql(self, suffix: str = "") -> str:
        return ".".join(map(quoted, (self.catalog, self.schema, self.name + suffix)))


@dataclass(frozen=True)
class History:
    """Times are seconds since 1970, and None without a snapshot."""

    snapshots: int
    last: float | None
    compacted: float | None


@dataclass(frozen=True)
class Folders:
    own: str
    # Those that its properties name for new data files.
    of_data: list[str]


def catalogs(query: Query, connector: str = "iceberg") -> list[str]:
    listing = f"SELECT catalog_name FROM system.metadata.catalogs WHERE connector_name = {_texts([connector])}"
    return [row[0] for row in query(listing)]


def in_catalog(query: Query, catalog: str, has_schema: Callable[[str], bool]) -> list[Table]:
    """A metastore can have tables of other kinds too, which `iceberg_tables` leaves out."""
    schemas = [row[0] for row in query(f"SHOW SCHEMAS FROM {quoted(catalog)}") if row[0] not in BUILT_IN_SCHEMAS]
    return [table for schema in filter(has_schema, schemas) for table in in_schema(query, catalog, schema)]


def in_schema(query: Query, catalog: str, schema: str) -> list[Table]:
    listing = f"SELECT table_name FROM {quoted(catalog)}.system.iceberg_tables WHERE table_schema = {_texts([schema])}"
    return [Table(catalog, schema, row[0]) for row in query(listing)]


def is_dropped(query: Query, table: Table) -> bool:
    """Tools such as dbt keep temporary tables for seconds."""
    try:
        return table not in in_schema(query, table.catalog, table.schema)
    except QueryError:
        return False


def history(query: Query, table: Table) -> History:
    [row] = query(
        "SELECT count(*), max(at), max(at) FILTER (WHERE operation = 'replace') "
        f"FROM (SELECT to_unixtime(committed_at) AS at, operation FROM {table.sql('$snapshots')})"
    )
    return History(*row)


def compactions(query: Query, table: Table) -> Iterator[str]:
    """Yields a statement for each batch of partitions that need it: the newest partitioning first, and the worst."""
    files = table.sql("$files")
    is_partitioned = any(row[0] == "partition" for row in query(f"SHOW COLUMNS FROM {files}"))
    is_small = f"content = 0 AND file_size_in_bytes < {SMALL_MB << 20}"
    due = query(
        f"SELECT spec_id, max_by(file_path, data_sequence_number, {SAMPLES}) FILTER (WHERE content = 0), "
        f"if(bool_or(content > 0), sum(file_size_in_bytes), sum(file_size_in_bytes) FILTER (WHERE {is_small})) "
        f"FROM {files} GROUP BY spec_id{', partition' if is_partitioned else ''} "
        f"HAVING count_if(content = 0) > 0 AND greatest(count_if({is_small}), count_if(content > 0)) >= {MOST_FILES} "
        f"ORDER BY spec_id DESC, count_if({is_small} OR content > 0) DESC"
    )
    optimize = f"ALTER TABLE {table.sql()} EXECUTE optimize(file_size_threshold => '{SMALL_MB}MB')"
    if not is_partitioned:
        yield from [optimize] if due else []
        return
    # `$files` lacks the names of the partitions. Only a filter on whole partitions lets Trino remove delete files.
    for samples in _batches(due):
        names = query(f'SELECT DISTINCT "$partition" FROM {table.sql()} WHERE "$path" IN ({_texts(samples)})')
        if names:
            yield f'{optimize} WHERE "$partition" IN ({_texts(row[0] for row in names)})'


def _batches(partitions: list[Any]) -> Iterator[list[str]]:
    """The rows of an older partitioning can spread over many new partitions, so they get batches of their own."""
    for _, of_spec in groupby(partitions, key=itemgetter(0)):
        batch: list[str] = []
        count = size = 0
        for _, samples, of_partition in of_spec:
            batch += samples
            count, size = count + 1, size + of_partition
            if size >= BATCH_BYTES or count == BATCH_PARTITIONS:
                yield batch
                batch, count, size = [], 0, 0
        if batch:
            yield batch


def check_deletes_are_read(query: Query, table: Table) -> None:
    """Compaction would write wrong rows for good (trinodb/trino#31376)."""
    if query(f"SELECT 1 FROM {table.sql('$files')} WHERE content = 2 LIMIT 1") and any(
        row[1].startswith("row(") for row in query(f"SHOW COLUMNS FROM {table.sql()}")
    ):
        raise NodeError("this release can misread the equality deletes of a table with a column of the type row")


def expiry(query: Query, table: Table, days: int) -> str:
    """Keeps each snapshot that was current within these days.

    Iceberg goes by the time of its commit, so it would delete the state that a quiet table had until a minute ago.
    Only the metadata log shows rollbacks, but it is short. So the next snapshot and each child count as an end too.
    The snapshot of a `CREATE OR REPLACE` has no parent. Once it has left the log, it could have ended any other.
    """
    snapshots, start = table.sql("$snapshots"), f"to_unixtime(current_timestamp) - {days * DAY_SECONDS}"
    log = table.sql("$metadata_log_entries")
    if query(
        f"SELECT 1 FROM {snapshots} WHERE parent_id IS NULL AND to_unixtime(committed_at) > {start} "
        f"AND committed_at <= (SELECT min(timestamp) FROM {log}) "
        f"AND (SELECT to_unixtime(min(committed_at)) FROM {snapshots}) <= {start} LIMIT 1"
    ):
        raise NodeError(
            f"no file is deleted for up to {days} days, because the metadata log no longer shows which snapshot "
            "CREATE OR REPLACE has replaced. If that recurs, raise the catalog's iceberg.max-previous-versions"
        )
    ends = (
        f"SELECT snapshot_id, lead(committed_at) OVER (ORDER BY committed_at) FROM {snapshots}",
        f"SELECT parent_id, committed_at FROM {snapshots}",
        f"SELECT latest_snapshot_id, lead(timestamp) OVER (ORDER BY timestamp) FROM {log}",
    )
    [[age]] = query(
        f"SELECT to_unixtime(current_timestamp) - min(to_unixtime(committed_at)) FROM {snapshots} "
        f"JOIN ({' UNION ALL '.join(ends)}) ends (snapshot_id, ended) USING (snapshot_id) "
        f"WHERE ended IS NULL OR to_unixtime(ended) > {start}"
    )
    # On a busy cluster, the statement can wait for minutes.
    return _deletion(table, "expire_snapshots", max(days * DAY_SECONDS, math.ceil((age or 0) + DAY_SECONDS / 96)))


def orphan_removal(table: Table, days: int) -> str:
    return _deletion(table, "remove_orphan_files", days * DAY_SECONDS)


def _deletion(table: Table, procedure: str, seconds: int) -> str:
    return f"ALTER TABLE {table.sql()} EXECUTE {procedure}(retention_threshold => '{seconds}s')"


def folders_of(query: Query, table: Table) -> Folders:
    paths = [value for key, value in _properties(query, table).items() if key in DATA_PATHS]
    of_data = [re.sub(OTHER_SCHEMES, "s3:", path).rstrip("/") for path in paths]
    return Folders(_metadata_file(query, table).rsplit("/", 2)[0], of_data)


def _properties(query: Query, table: Table) -> dict[str, str]:
    return dict(query(f"SELECT key, value FROM {table.sql('$properties')}"))


def _metadata_file(query: Query, table: Table) -> str:
    [[file]] = query(f"SELECT max_by(file, timestamp) FROM {table.sql('$metadata_log_entries')}")
    return re.sub(OTHER_SCHEMES, "s3:", file)


def check_owns_its_files(query: Query, table: Table, folders: dict[Table, Folders]) -> list[Table]:
    """Returns all names of the table. `folders` has every table of the cluster's Iceberg catalogs."""
    properties = _properties(query, table)
    if properties.get("gc.enabled", "true").lower() != "true":
        raise NodeError("no file is deleted, because the table's gc.enabled is false")
    if table not in folders:
        raise NodeError("the table is gone")
    own = folders[table].own
    inside = [other for other, its in folders.items() if any(_is_inside(one, own) for one in (its.own, *its.of_data))]
    for other in inside:
        if other != table and not _is_alias(query, table, other):
            raise NodeError(f"no file is deleted, because {other} is in the same folder")
    # `add_files` leaves another table's files where they are, and expiry would delete them there.
    data = re.sub(OTHER_SCHEMES, "s3:", properties.get("write.data.path", own)).rstrip("/")
    path = f"regexp_replace(data_file.file_path, '{OTHER_SCHEMES}', 's3:')"
    is_own = " OR ".join(f"starts_with({path}, {_texts([f'{one}/'])})" for one in (own, data))
    if found := query(f"SELECT {path} FROM {table.sql('$all_entries')} WHERE NOT ({is_own}) LIMIT 1"):
        raise NodeError(f"no file is deleted, because it has files outside its folder, such as {found[0][0]}")
    return inside


def _is_inside(folder: str, of_table: str) -> bool:
    return folder == of_table or f"{folder}/".startswith((f"{of_table}/data/", f"{of_table}/metadata/"))


def _is_alias(query: Query, table: Table, other: Table) -> bool:
    """Catalogs that share a metastore list the same table. A copy in another metastore has its own commits."""
    has_same_name = (other.schema, other.name) == (table.schema, table.name)
    return has_same_name and _metadata_file(query, table) == _metadata_file(query, other)


def _texts(texts: Iterable[str]) -> str:
    return ", ".join(quoted(text, "'") for text in texts)
