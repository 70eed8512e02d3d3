"""Clients of Trino and PostgreSQL that return rows in one form: sorted, and as text."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

LIMIT = 300
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
WORDS = {"None": "NULL", "True": "true", "t": "true", "False": "false", "f": "false"}


class RefusedError(Exception):
    """An engine's error for a statement."""


def text(rows: Iterable[Iterable[object]]) -> str:
    """Returns `1, a; 2, NULL` for two rows. Numbers and times lose the zeros at the end of their fractions."""

    def cell(value: object) -> str:
        return WORDS.get(str(value), re.sub(r"\.0+$|(\.\d*[1-9])0+$", r"\1", str(value)))

    return "; ".join(sorted(", ".join(map(cell, row)) for row in rows)) or "no rows"


class Trino:
    """A session in a new schema of the Iceberg catalog `lake`. The Hive catalog `files` has the same metastore."""

    def __init__(self, url: str, folder: str) -> None:
        self.url = url
        self.schema = f"answers_{time.time_ns()}"
        self.folder = f"{folder}/{self.schema}"
        self.run(f"CREATE SCHEMA lake.{self.schema} WITH (location = '{self.folder}')")

    def run(self, sql: str) -> str:
        session = {"User": "test", "Catalog": "lake", "Schema": self.schema, "Time-Zone": "UTC"}
        session["Client-Capabilities"] = "PARAMETRIC_DATETIME"
        headers = {f"X-Trino-{name}": value for name, value in session.items()}
        rows, url, body = [], f"{self.url}/v1/statement", sql.encode()
        while url:
            with DIRECT.open(urllib.request.Request(url, body, headers), timeout=LIMIT) as response:
                page = json.load(response)
            if "error" in page:
                raise RefusedError(page["error"].get("message") or page["error"]["errorName"])
            rows += page.get("data", [])
            url, body = page.get("nextUri"), None
        return text(rows)


class PostgreSql:
    def __init__(self, psql: list[object], environment: dict[str, str]) -> None:
        self.psql = [*psql, "-XqtA", "-F", "\t", "-P", "null=NULL", "-v", "ON_ERROR_STOP=1", "-U", "postgres", "-c"]
        self.environment = environment

    def run(self, sql: str) -> str:
        done = subprocess.run([*self.psql, sql], env=self.environment, capture_output=True, text=True, timeout=LIMIT)
        if done.returncode:
            raise RefusedError(done.stderr.strip())
        return text(line.split("\t") for line in done.stdout.splitlines())


@contextmanager
def postgresql(root: Path) -> Iterator[PostgreSql]:
    """Runs an empty server of the Debian packages below `root`. It listens only on a socket in its own folder."""
    programs = max(root.glob("usr/lib/postgresql/*/bin/postgres")).parent
    libraries = ":".join(map(str, root.glob("usr/lib/*-linux-gnu")))
    environment = {"LD_LIBRARY_PATH": libraries, "LC_ALL": "C.UTF-8", "TZ": "UTC"}
    # PostgreSQL refuses to run as root, and another user may not reach the build folder.
    as_nobody = [shutil.which("unshare"), "--user", "--map-user=65534"]
    with tempfile.TemporaryDirectory() as data:
        initdb = [programs / "initdb", "-U", "postgres", "-A", "trust", "--no-sync", data]
        subprocess.run([*as_nobody, *initdb], env=environment, stdout=subprocess.DEVNULL, check=True)
        options = ["-D", data, "-k", data, "-h", "", "-F", "-c", "jit=off", "-c", "log_min_messages=fatal"]
        server = subprocess.Popen([*as_nobody, programs / "postgres", *options], env=environment)
        try:
            while subprocess.run(
                [programs / "pg_isready", "-q", "-h", data, "-U", "postgres"], env=environment
            ).returncode:
                if server.poll() is not None:
                    raise RuntimeError("PostgreSQL did not start")
                time.sleep(0.2)
            yield PostgreSql([programs / "psql", "-h", data], environment)
        finally:
            server.terminate()
            server.wait()
