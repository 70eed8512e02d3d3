"""Keeps Superset from changing what a query means. Part of its configuration, and runs in its own Python.

Superset parses each statement with SQLGlot, and sends the text that SQLGlot writes for it. That can have another
result: `10 * mod(7, 4)` becomes `10 * 7 % 4`, and a literal loses its precision.
Source: github.com/apache/superset/issues/30378.
"""

from typing import Any

from sqlglot import exp
from sqlglot.dialects import Presto, Trino


def _keeping_text(dialect: Any) -> Any:
    """Returns a dialect that writes each expression as it was typed, unless Superset has changed it."""

    def rewritten(node: Any) -> Any:
        """Shows a change, such as a filter of row-level security in a subquery."""
        return node.sql(dialect, comments=False)

    def noting(parse: Any) -> Any:
        def parse_and_note(parser: Any, *arguments: Any, **options: Any) -> Any:
            first, node = parser._curr, parse(parser, *arguments, **options)
            if first and node is not None and not isinstance(node, exp.Query):
                node.meta["typed"] = (parser.sql[first.start : parser._prev.end + 1], rewritten(node))
            return node

        return parse_and_note

    def write(generator: Any, node: Any, key: Any = None, comment: bool = True) -> Any:
        text, before = node.meta.get("typed", ("", "")) if isinstance(node, exp.Expression) and not key else ("", "")
        if text and before == rewritten(node):
            return generator._replace_line_breaks(text)
        return dialect.Generator.sql(generator, node, key, comment)

    steps = {name: noting(getattr(dialect.Parser, name)) for name in ("_parse_disjunction", "_parse_unary")}
    parser, generator = (
        type("Parser", (dialect.Parser,), steps),
        type("Generator", (dialect.Generator,), {"sql": write}),
    )
    return type(dialect)(f"Typed{dialect.__name__}", (dialect,), {"Parser": parser, "Generator": generator})


def _dialects() -> dict[str, Any]:
    """Superset calls this once its modules can be imported."""
    from superset.sql.parse import SQLStatement

    set_limit = SQLStatement.set_limit_value

    def keep_fetch_first(statement: Any, *arguments: Any, **options: Any) -> None:
        """Superset does not read the number in FETCH FIRST, and would replace it with its own."""
        if not isinstance(statement._parsed.args.get("limit"), exp.Fetch):
            set_limit(statement, *arguments, **options)

    SQLStatement.set_limit_value = keep_fetch_first
    return {"presto": _keeping_text(Presto), "trino": _keeping_text(Trino)}


SQLGLOT_DIALECTS_EXTENSIONS = _dialects
