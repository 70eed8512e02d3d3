"""Random queries that mean the same in Trino and PostgreSQL.

Every table and subquery in FROM has the same columns, one of each type. Numbers stay small and exact, orders are
total and place their NULLs, and text sorts by code point in both engines.
"""

from __future__ import annotations

import random
from collections.abc import Iterator

from engines import PostgreSql, RefusedError, Trino

TYPES = {"i": "integer", "b": "bigint", "n": "decimal(12, 2)", "s": "varchar", "d": "date", "t": "timestamp(6)"}
DAYS = ["1969-12-31", "2020-02-29", "2020-03-01", "2020-03-02", "2021-01-01"]
LITERALS = {
    "i": ["(-1)", "0", "1", "2", "3", "4"],
    "b": ["0", "1", "2", "3", "5000000000"],
    "n": ["(-1.50)", "0.00", "1.00", "2.00", "2.25"],
    "s": ["''", "'a'", "'a '", "'ab'", "'B'", "'é'"],
    "d": [f"DATE '{day}'" for day in DAYS],
    "t": [f"TIMESTAMP '{day} {time}'" for day in DAYS[:3] for time in ("00:00:00", "23:59:59.999999")],
}
COMPARABLE = {"i": "iiibn", "b": "bbbi", "n": "nnni", "s": "s", "d": "dddt", "t": "tttd"}
# `{i}` stands for an expression of that column's type.
FUNCTIONS = {
    "i": ["{i} + {i}", "{i} - 1", "{i} / 2", "{i} % 2", "abs({i})", "length({s})", "extract(month FROM {d})"],
    "b": ["{b} + {i}", "{b} * 2", "{i}", "extract(year FROM {t})"],
    "n": ["{n} + {i}", "{n} * 2", "round({n})", "floor({n})"],
    "s": ["{s} || {s}", "upper({s})", "substr({s}, 1, 1)", "trim({s})"],
    "d": ["{t}", "{d} + INTERVAL '1' DAY", "date_trunc('month', {d})"],
    "t": ["{d}", "{t} - INTERVAL '1' HOUR", "date_trunc('day', {t})"],
}
ROWS = {"no_row": 0, "one_row": 1, "few_rows": 7, "some_rows": 20, "more_rows": 40}
OPERATORS = ["=", "=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM", "IS NOT DISTINCT FROM"]
FRAMES = [
    "",
    "ROWS 1 PRECEDING",
    "ROWS BETWEEN 1 FOLLOWING AND 2 FOLLOWING",
    "GROUPS BETWEEN 1 PRECEDING AND 1 FOLLOWING",
]


class Generator(random.Random):
    """`kind` is a key of `TYPES`, and `scope` has the aliases whose columns an expression can use."""

    aliases = 0

    def one(self, *makers):
        return self.choice(makers)()

    def some(self, maker, least, most):
        return [maker() for _ in range(self.randint(least, most))]

    def kind(self):
        return self.choice("iiibnsdt")

    def literal(self, kind, nulls=0.15):
        return f"CAST({'NULL' if self.random() < nulls else self.choice(LITERALS[kind])} AS {TYPES[kind]})"

    def values(self, count):
        rows = (", ".join(self.literal(kind, nulls=0.3) for kind in TYPES) for _ in range(count))
        return "VALUES " + ", ".join(f"({row})" for row in rows)

    def column(self, kind, scope):
        return f"{self.choice(scope)}.{kind}"

    def value(self, kind, scope, plain=0.8):
        if self.random() < plain:
            return self.column(kind, scope)

        def part(of=kind):
            return self.literal(of) if self.random() < 0.3 else self.value(of, scope, plain=0.9)

        # Trino 483 cannot plan a simple CASE that has another one after WHEN.
        first, second = (self.choice([self.literal("i"), self.column("i", scope)]) for _ in range(2))
        expression = self.one(
            lambda: self.choice(FUNCTIONS[kind]).format(**{of: part(of) for of in TYPES}),
            lambda: self.choice(FUNCTIONS[kind]).format(**{of: self.column(of, scope) for of in TYPES}),
            lambda: f"{self.choice(['coalesce', 'nullif'])}({part()}, {part()})",
            lambda: f"CASE WHEN {self.condition(scope)} THEN {part()} ELSE {part()} END",
            lambda: f"CASE {part('i')} WHEN {first} THEN {part()} WHEN {second} THEN {part()} END",
        )
        return f"CAST({expression} AS {TYPES[kind]})"

    def condition(self, scope):
        kind, negation = self.kind(), self.choice(["", "NOT "])
        left, other = self.value(kind, scope), self.choice(COMPARABLE[kind])
        start = self.randrange(4)
        neighbours = LITERALS[kind][start : start + self.randint(1, 3)] + self.choice([[], ["NULL"], ["NULL"]])
        return self.one(
            lambda: f"{left} {self.choice(OPERATORS)} {self.literal(other)}",
            lambda: f"{left} {self.choice(OPERATORS)} {self.value(other, scope)}",
            lambda: f"{left} IS {negation}NULL",
            *[lambda: f"{left} {negation}IN ({', '.join(neighbours)})"] * 2,
            lambda: f"{left} {negation}BETWEEN {self.literal(other)} AND {self.literal(other)}",
            lambda: f"{self.value('s', scope)} {negation}LIKE '{self.choice(['a%', '_', '%b'])}'",
            lambda: f"{negation}({self.condition(scope)} {self.choice(['AND', 'OR', 'OR'])} {self.condition(scope)})",
        )

    def aggregate(self, kind, scope, distinct=""):
        """Returns a call whose result fits `kind`."""
        functions = {"i": ["count", "sum"], "b": ["count", "count", "sum"], "n": ["sum"]}.get(kind, [])
        function = self.choice([*functions, *functions, "min", "max"])
        if function == "count" and not distinct and self.random() < 0.5:
            return "count(*)"
        return f"{function}({distinct}{self.value(self.kind() if function == 'count' else kind, scope)})"

    def alias(self):
        self.aliases += 1
        return f"r{self.aliases}"

    def relation(self, depth):
        alias = self.alias()
        if depth > 0 and self.random() < 0.4:
            source = f"({self.query(list(TYPES), depth - 1)})"
        else:
            source = f"({self.values(self.randint(1, 3))})" if self.random() < 0.15 else self.table()
        return f"{source} AS {alias} ({', '.join(TYPES)})", alias

    def table(self):
        return self.choices(list(ROWS), weights=[1, 2, 3, 3, 3])[0]

    def subquery(self, outer):
        """Returns FROM and WHERE of a subquery, which may be correlated, and its scope."""
        source, alias = self.relation(0)
        kind = self.kind()
        conditions = self.some(lambda: self.condition([alias]), 0, 1)
        if outer and self.random() < 0.6:
            conditions.append(f"{alias}.{kind} {self.choice(['=', '=', '<', '<>'])} {self.column(kind, outer)}")
        return f"FROM {source} WHERE {' AND '.join(conditions) or 'true'}", [alias]

    def scalar(self, kind, scope):
        rest, inner = self.subquery(scope)
        return f"CAST((SELECT {self.aggregate(kind, inner)} {rest}) AS {TYPES[kind]})"

    def filter(self, scope):
        kind, negation = self.kind(), self.choice(["", "NOT "])
        left = self.column(kind, scope)
        (correlated, inner), (alone, own) = self.subquery(scope), self.subquery([])
        quantifier = f"{self.choice(OPERATORS[:7])} {self.choice(['ALL', 'ANY'])}"
        return self.one(
            *[lambda: self.condition(scope)] * 4,
            lambda: f"{negation}EXISTS (SELECT 1 {correlated})",
            lambda: f"{left} {negation}IN (SELECT {self.column(kind, inner)} {correlated})",
            lambda: f"{left} {quantifier} (SELECT {self.column(kind, own)} {alone})",
            lambda: f"{left} {self.choice(OPERATORS)} {self.scalar(kind, scope)}",
        )

    def source(self, depth):
        """Returns FROM and WHERE, and their scope."""
        source, first = self.relation(depth)
        scope = [first]
        for _ in range(self.choice([0, 0, 1, 1, 2][: 3 + depth])):
            (right, alias), kind = self.relation(depth), self.kind()
            join = self.choice(["INNER", "LEFT", "LEFT", "RIGHT", "FULL", "CROSS"])
            equal = f"{self.column(kind, scope)} = {alias}.{kind}"
            scope = [*scope, alias]
            conditions = [equal, equal, equal, "true", "false"]
            # PostgreSQL needs an equality for a full join, and a constant condition could remove it.
            if join != "FULL":
                conditions += [f"{equal} AND {self.condition(scope)}", self.condition(scope)]
            source += f" {join} JOIN {right}" + ("" if join == "CROSS" else f" ON {self.choice(conditions)}")
        filters = self.choice([" AND ", " OR "]).join(self.filter(scope) for _ in range(self.choice([0, 0, 1, 1, 2])))
        return f"FROM {source} WHERE {filters or 'true'}", scope

    def order(self, keys):
        keys = self.sample(keys, len(keys))
        return ", ".join(f"{key} {self.choice(['ASC', 'DESC'])} NULLS {self.choice(['FIRST', 'LAST'])}" for key in keys)

    def plain(self, kinds, depth):
        rest, scope = self.source(depth)
        items = [(self.scalar if self.random() < 0.07 else self.value)(kind, scope) for kind in kinds]
        return f"SELECT {self.choice(['', '', 'DISTINCT '])}{', '.join(items)} {rest}"

    def grouped(self, kinds, depth):
        rest, scope = self.source(depth)
        keys, items, distincts = ([], [], self.choice([[""], ["", "DISTINCT "], ["DISTINCT "]]))
        for kind in kinds:
            if len(keys) < 2 and self.random() < 0.3:
                keys.append(self.column(kind, scope))
                items.append(keys[-1])
            else:
                only = f" FILTER (WHERE {self.condition(scope)})" if self.random() < 0.15 else ""
                items.append(f"CAST({self.aggregate(kind, scope, self.choice(distincts))}{only} AS {TYPES[kind]})")
        if len(keys) == len(items):
            return f"SELECT {', '.join(items)} {rest} GROUP BY {', '.join(keys)}"
        forms = ["{}", "{}", "{}", "ROLLUP ({})", "CUBE ({})", "GROUPING SETS (({}), ())"]
        # Trino counts a repeated key of CUBE once.
        groups = f" GROUP BY {self.choice(forms).format(', '.join(dict.fromkeys(keys)))}" if keys else ""
        having = f" HAVING {self.aggregate('i', scope)} {self.choice(OPERATORS)} 1" if self.random() < 0.15 else ""
        return f"SELECT {', '.join(items)} {rest}{groups}{having}"

    def windowed(self, kinds, depth):
        """One column is a window's. Rows that tie in a total order are equal, so their places do not matter."""
        source, alias = self.relation(depth)
        scope, items = [alias], [f"{alias}.{kind}" for kind in kinds]
        place = self.randrange(len(kinds))
        kind, frame = kinds[place], self.choice(FRAMES)
        total, partial = (self.order([f"{alias}.{of}" for of in TYPES]), self.order([self.column(self.kind(), scope)]))
        calls = [
            (self.aggregate(kind, scope), total if frame.startswith("ROWS") else partial, frame),
            (f"{self.choice(['lag', 'lead'])}({items[place]})", total, ""),
            (f"{self.choice(['first_value', 'last_value'])}({items[place]})", total, frame),
        ]
        if kind in "ibn":
            calls += [
                ("row_number()", total, ""),
                ("ntile(3)", total, ""),
                ("rank()", partial, ""),
                ("dense_rank()", partial, ""),
            ]
        call, order, frame = self.choice(calls)
        partition = self.choice(["", f"PARTITION BY {self.value(self.kind(), scope)} "])
        items[place] = f"CAST({call} OVER ({partition}ORDER BY {order} {frame}) AS {TYPES[kind]}) AS w"
        query = f"SELECT {', '.join(items)} FROM {source}"
        limit = f"w {self.choice(['=', '<', '<='])} {self.literal(kind)}"
        return self.choice([query, f"SELECT * FROM ({query}) AS {self.alias()} WHERE {limit}"])

    def query(self, kinds, depth):
        def select(depth=depth):
            return self.choice([self.plain, self.plain, self.grouped, self.grouped, self.windowed])(kinds, depth)

        operator = self.choice(["UNION", "INTERSECT", "EXCEPT"]) + self.choice(["", " ALL"])
        order = self.order([str(place + 1) for place in range(len(kinds))])
        return self.one(
            *[select] * 5,
            lambda: f"{select(0)} {operator} {select(0)}",
            lambda: f"{select()} ORDER BY {order} LIMIT {self.choice([1, 1, 5])}",
        )


def query(seed: int) -> str:
    generator = Generator(seed)
    return generator.query(generator.some(generator.kind, 1, 4), depth=generator.choice([1, 1, 2]))


def failures(trino: Trino, judge: PostgreSql, seeds: range) -> Iterator[str]:
    """The tables are the same for all seeds."""
    for engine in (trino, judge):
        for table, count in ROWS.items():
            engine.run(f"CREATE TABLE {table} ({', '.join(f'{name} {of}' for name, of in TYPES.items())})")
            if count:
                engine.run(f"INSERT INTO {table} {Generator(count).values(count)}")
    for seed in seeds:
        sql = query(seed)
        try:
            right, answer = judge.run(sql), trino.run(sql)
        except RefusedError as error:
            yield f"seed {seed}: {sql}\n  fails: {error}"
            continue
        if answer != right:
            yield f"seed {seed}: {sql}\n  PostgreSQL: {right[:1000]}\n  Trino:      {answer[:1000]}"
