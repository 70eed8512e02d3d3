"""Runs `presto.checks`."""

from __future__ import annotations

import re
import time
from contextlib import closing
from typing import Any

from starburst_node.constants import CHECK_KEYWORDS, CHECK_SECONDS, NODE_USER
from starburst_node.errors import NodeError
from starburst_node.system.trino import NO_ANSWER, Trino

# Trino accepts one statement per request, so the first keyword decides its kind.
READS = re.compile(rf"[\s(]*({CHECK_KEYWORDS.replace(', ', '|')})\b", re.IGNORECASE)
# A table function such as `query` passes any text to a database.
TABLE_FUNCTION = re.compile(r"\btable\s*\(", re.IGNORECASE)
COMMENT_OR_QUOTED = re.compile(r"""(--[^\r\n]*|/\*.*?\*/)|'[^']*'|"[^"]*"|\$\$.*?\$\$""", re.DOTALL)


def first_failure(trino: Trino, checks: list[str]) -> str:
    """Returns "" if all checks pass."""
    deadline = time.monotonic() + CHECK_SECONDS
    for index, sql in enumerate(checks):
        try:
            _run(trino, sql, deadline)
        except NO_ANSWER as error:
            return f"presto.checks[{index}]: {error}"
    return ""


def _query(check: str) -> str:
    """Returns the check without its final semicolon, which Trino refuses. Must agree with `check_sql.rs`."""
    sql = check.lstrip("\ufeff")
    code = COMMENT_OR_QUOTED.sub(lambda found: (" " if found[1] else "?") * len(found[0]), sql).rstrip("; \t\r\n")
    if not READS.match(code) or TABLE_FUNCTION.search(code) or ";" in code:
        raise NodeError("a check may only read")
    return sql[: len(code)]


def _run(trino: Trino, check: str, deadline: float) -> None:
    sql = _query(check)
    first_rows: list[Any] = []
    with closing(trino.responses(NODE_USER, sql)) as responses:
        for response in responses:
            if "error" in response:
                raise NodeError(str(response["error"].get("message", "the query failed")))
            if time.monotonic() > deadline:
                raise NodeError(f"the checks did not finish within {CHECK_SECONDS} seconds")
            first_rows = [*first_rows, *(response.get("data") or [])][:2]
    if first_rows == [[None]]:
        raise NodeError("the result is NULL")
    # In Python, 0 equals False too.
    if first_rows == [[False]] and first_rows[0][0] is False:
        raise NodeError("the result is false")
