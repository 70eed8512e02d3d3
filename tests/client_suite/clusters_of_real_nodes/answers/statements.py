"""Runs the lines of `statements.txt`, which explains their form."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from engines import PostgreSql, RefusedError, Trino

FILE = Path(__file__).with_name("statements.txt")
LINE = re.compile(r"(postgresql|standard|manual)(?: (fixed|open) (\S+))? \| (.+) \| (.+)")
REFUSAL = "error: "


class Line(NamedTuple):
    number: int
    source: str
    state: str | None
    issue: str | None
    sql: str
    right: str

    def answer(self, engine: Trino | PostgreSql, **places: str) -> str:
        """Returns the result of the last statement. An error that the line does not expect is raised."""
        *first, last = self.sql.split("; ")
        names = {name: f"{name}{self.number}" for name in "tuv"} | places

        def run(sql: str) -> str:
            return engine.run(re.sub(r"@(\w+)", lambda found: names[found[1]], sql))

        for sql in first:
            rows = run(sql)
            if sql.startswith("SELECT"):
                names["value"] = rows
        try:
            return run(last)
        except RefusedError as error:
            if self.right.startswith(REFUSAL) and self.right.removeprefix(REFUSAL) in str(error):
                return self.right
            raise


def lines() -> Iterator[Line]:
    for number, line in enumerate(FILE.read_text(encoding="utf-8").splitlines(), 1):
        if line and not line.startswith("#"):
            found = LINE.fullmatch(line)
            if not found:
                raise ValueError(f"{FILE.name}:{number} is malformed")
            yield Line(number, *found.groups())


def failures(trino: Trino, judge: PostgreSql, wrong: set[str]) -> Iterator[str]:
    """The lines whose state is in `wrong` must give a wrong result, and all others the right one."""
    for line in lines():
        where = f"{FILE.name}:{line.number}: {line.sql}\n "
        try:
            if line.source == "postgresql" and (judged := line.answer(judge)) != line.right:
                yield f"{where} PostgreSQL gives {judged}, not {line.right}"
            hive = {name: f"files.{trino.schema}.{name}{line.number}" for name in "gh"}
            folders = {"folder": f"{trino.folder}/{line.number}", "managed": f"{trino.folder}/h{line.number}"}
            names = {"s": f"{trino.schema}_{line.number}", "schema": trino.schema, "line": str(line.number)}
            answer = line.answer(trino, **names, **hive, **folders)
        except RefusedError as error:
            # Without this guard, a lost table or Trino's own message is the wrong result.
            if line.state not in wrong or line.issue != "table-folders":
                yield f"{where} fails: {error}"
            continue
        if line.state not in wrong and answer != line.right:
            yield f"{where} gives {answer}, not {line.right}"
        elif line.state in wrong and answer == line.right:
            yield f"{where} is right, so it does not show {line.issue}"
