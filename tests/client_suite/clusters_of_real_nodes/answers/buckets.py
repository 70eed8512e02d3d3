"""Tables with the same keys in two buckets. A cache that leaves the bucket out of its keys confuses them."""

from __future__ import annotations

import os
import time
import zlib
from collections.abc import Iterator

import boto3
from engines import Trino

# The rows of the first bucket and of the second. They have the same length, and so do their files.
ORIGINAL, COPY = "original", "the copy"
# With several workers, two files meet in a cache only if the same worker reads both.
FILES = 12
# Hive's files are cached once they are three seconds old.
CACHED_AGE = 4


def client(service: str):
    """Without the simulator's variables this fails, and so never reaches AWS."""
    url, *keys = (os.environ[f"AWS_{name}"] for name in ("ENDPOINT_URL", "ACCESS_KEY_ID", "SECRET_ACCESS_KEY"))
    return boto3.Session(*keys, region_name="us-east-1").client(service, endpoint_url=url)


def long(number: int) -> bytes:
    """Encodes a number that is not negative, as Avro does."""
    rest, encoded = number * 2, b""
    while rest > 127:
        rest, encoded = rest >> 7, encoded + bytes([rest & 127 | 128])
    return encoded + bytes([rest])


def string(text: str) -> bytes:
    return long(len(text)) + text.encode()


def replaced(content: bytes, changes: dict[bytes, bytes]) -> bytes:
    for old, new in changes.items():
        content = content.replace(old, new)
    return content


def rewritten_avro(content: bytes, changes: dict[bytes, bytes]) -> bytes:
    """A marker ends the header and each block. A block has two numbers, its rows and its size, then deflated rows."""
    marker = content[-16:]
    header, *blocks = content.split(marker)[:-1]
    parts = [header]
    for block in blocks:
        count_end, size_end = [place + 1 for place, byte in enumerate(block) if byte < 128][:2]
        deflater = zlib.compressobj(wbits=-15)
        rows = deflater.compress(replaced(zlib.decompress(block[size_end:], -15), changes)) + deflater.flush()
        parts.append(block[:count_end] + long(len(rows)) + rows)
    return marker.join([*parts, b""])


class Buckets:
    def __init__(self, trino: Trino, second: str) -> None:
        self.trino = trino
        self.first, self.folder = trino.folder.removeprefix("s3://").split("/", 1)
        self.second = second
        self.s3 = client("s3")

    def objects(self, bucket: str, table: str) -> dict[str, object]:
        """Returns the keys of a table's files, and when they were written."""
        listed = self.s3.list_objects_v2(Bucket=bucket, Prefix=f"{self.folder}/{table}/")
        return {one["Key"]: one["LastModified"] for one in listed.get("Contents", [])}

    def copy_iceberg_files(self) -> str:
        """Copies the files with other rows and rewritten locations, and returns the location of the newest metadata."""
        keys = self.objects(self.first, "iceberg")
        changes = {ORIGINAL.encode(): COPY.encode()}
        # A file comes before those that have its location and size: data, manifests, lists of manifests.
        for key in sorted(keys, key=lambda key: ("/metadata/" in key, "/snap-" in key)):
            old = self.s3.get_object(Bucket=self.first, Key=key)["Body"].read()
            if key.endswith(".json"):
                # With another size, the confusion would give an error instead of wrong rows.
                new = old.replace(f"s3://{self.first}/".encode(), f"s3://{self.second}/".encode()).ljust(len(old))
            else:
                new = rewritten_avro(old, changes) if key.endswith(".avro") else replaced(old, changes)
            self.s3.put_object(Bucket=self.second, Key=key, Body=new)
            before, after = (string(f"s3://{self.first}/{key}"), string(f"s3://{self.second}/{key}"))
            changes |= {before + long(len(old)): after + long(len(new)), before: after}
        return f"s3://{self.second}/{max(key for key in keys if key.endswith('.json'))}"

    def iceberg(self) -> Iterator[tuple[str, object, object]]:
        self.trino.run(
            f"CREATE TABLE first WITH (location = '{self.trino.folder}/iceberg', partitioning = ARRAY['part'], "
            f"compression_codec = 'NONE') AS SELECT part, '{ORIGINAL}' AS word "
            f"FROM UNNEST(sequence(1, {FILES})) AS t (part)"
        )
        parameters = {"table_type": "ICEBERG", "metadata_location": self.copy_iceberg_files()}
        table = {"Name": "second", "TableType": "EXTERNAL_TABLE", "Parameters": parameters}
        client("glue").create_table(DatabaseName=self.trino.schema, TableInput=table)
        yield self.read("the copy of an Iceberg table", "first", "second")
        before = len(self.objects(self.first, "iceberg"))
        self.trino.run("DROP TABLE second")
        left = [len(self.objects(bucket, "iceberg")) for bucket in (self.first, self.second)]
        yield ("the numbers of files in both buckets after DROP TABLE of the copy", left, [before, 0])

    def hive(self) -> Iterator[tuple[str, object, object]]:
        """The cache's key has a file's size and its second, so these are equal too."""
        words = {self.first: ORIGINAL, self.second: COPY}
        for key in (f"{self.folder}/hive/{number}" for number in range(FILES)):
            while True:
                for bucket, word in words.items():
                    self.s3.put_object(Bucket=bucket, Key=key, Body=f"{word}\n".encode())
                if self.objects(self.first, "hive")[key] == self.objects(self.second, "hive")[key]:
                    break
        time.sleep(CACHED_AGE)
        tables = [f"files.{self.trino.schema}.{name}" for name in ("first_text", "second_text")]
        for table, bucket in zip(tables, words):
            location = f"external_location = 's3://{bucket}/{self.folder}/hive'"
            self.trino.run(f"CREATE TABLE {table} (word varchar) WITH (format = 'TEXTFILE', {location})")
        yield self.read("the second Hive table", *tables)

    def read(self, what: str, first: str, second: str) -> tuple[str, object, object]:
        """Reads the second table once the first is cached."""
        for _ in range(2):
            rows = self.trino.run(f"SELECT word, count(*) FROM {first} GROUP BY word")
            if rows != f"{ORIGINAL}, {FILES}":
                raise AssertionError(f"{first} has {rows}")
        return (what, self.trino.run(f"SELECT word, count(*) FROM {second} GROUP BY word"), f"{COPY}, {FILES}")


def failures(trino: Trino, second_bucket: str, *, is_fixed: bool) -> Iterator[str]:
    buckets = Buckets(trino, second_bucket)
    for what, found, right in [*buckets.iceberg(), *buckets.hive()]:
        if (found == right) != is_fixed:
            yield (f"{what}: {found}, not {right}" if is_fixed else f"{what}: right, so it does not show the fault")
