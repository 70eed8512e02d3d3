"""The table of engines, and the classes behind it."""

import ast
import hashlib
import re
import unittest
from dataclasses import asdict, replace
from pathlib import Path

from starburst_node import engines, releases, tables
from starburst_node.errors import NodeError
from starburst_node.render import catalogs, properties
from tests.world import COORDINATOR


def key_kind(engine):
    return "sha256" if engine.token_key(b"secret") == hashlib.sha256(b"secret").digest() else "hkdf"


def engine_comparisons(source: str) -> list[int]:
    """Returns the lines that compare a distribution, title or engine name, or that name the class of one engine."""
    classes = {kind.__name__ for kind in engines.CLASSES.values()}

    def is_engine_name(node: ast.AST) -> bool:
        if isinstance(node, (ast.Tuple, ast.List, ast.Set)):
            return any(map(is_engine_name, node.elts))
        if isinstance(node, ast.Constant):
            return str(node.value).lower() in engines.CLASSES
        return ast.unparse(node).endswith(("distribution", "engine.title", "engine.header"))

    def compares(node: ast.AST) -> bool:
        if isinstance(node, ast.Compare):
            return any(map(is_engine_name, (node.left, *node.comparators)))
        if isinstance(node, ast.Attribute):
            # Such as `distribution.startswith`.
            return is_engine_name(node.value) or node.attr in classes
        return isinstance(node, ast.Name) and node.id in classes

    return [node.lineno for node in ast.walk(ast.parse(source)) if compares(node)]


class Engines(unittest.TestCase):
    def test_delta_lake_gets_its_workarounds_under_both_names(self) -> None:
        engine = releases.trino(483)
        texts = [f"connector.name={name}\n" for name in ("delta-lake", "delta_lake")]
        old, new = (properties.read(catalogs.with_workarounds(engine, text)) for text in texts)
        self.assertEqual(old, new)
        self.assertEqual(old["delta.metadata.cache-ttl"], "0s")

    def test_distribution_is_detected_from_its_jars(self):
        for jar, expected in [
            ("io.trino_trino-main-483.jar", ("trino", 483, 25, "hkdf")),
            ("trino-main-435-e.1.jar", ("trino", 435, 21, "sha256")),
            ("trino-main-400.jar", ("trino", 400, 17, "sha256")),
            ("presto-main-350.jar", ("prestosql", 350, 17, "sha256")),
            ("presto-main-0.290.jar", ("prestodb", 290, 11, "sha256")),
        ]:
            engine = engines.detect(["guava-33.jar", jar])
            self.assertEqual((engine.distribution, engine.release, engine.java, key_kind(engine)), expected)
            self.assertEqual(engines.create(**asdict(engine)), engine)
        self.assertRaisesRegex(NodeError, "presto.packageUri", engines.detect, ["guava-33.jar"])

    def test_workers_path_and_token_key_by_release(self):
        trinos = [releases.trino(release) for release in (460, 476, 479, 483)]
        self.assertEqual(
            [f"{engine.workers_path()} {key_kind(engine)} {engine.java}" for engine in trinos],
            ["/v1/node sha256 25", "/v1/node sha256 25", "/v1/announce sha256 25", "/v1/announce hkdf 25"],
        )

    def test_all_unsupported_inputs_are_named_at_once(self):
        settings = replace(COORDINATOR, exchange="s3://bucket/exchange", access_list="arn", internal_tls=True)
        releases.trino(483).check(settings)
        for engine, inputs in [
            (releases.trino(478), "presto.internalTls"),
            (engines.create("prestosql", 350), "presto.exchangeUri, presto.internalTls"),
            (engines.create("prestodb", 287), "presto.exchangeUri, presto.internalTls"),
        ]:
            self.assertRaisesRegex(NodeError, f"^{inputs}: .*{engine.title}", engine.check, settings)

    def test_table_lists_all_engines_and_capabilities(self):
        def names(kind):
            return {row[1] for row in tables.rows("engines") if row[0] == kind}

        sources = "".join(file.read_text() for file in Path(tables.__file__).parent.rglob("*.py"))
        self.assertEqual(names("engine"), set(engines.CLASSES))
        self.assertEqual(set(re.findall(r'supports\("(.*?)"', sources)) - names("capability"), set())

    def test_engine_names_are_compared_only_in_engines(self) -> None:
        package = Path(tables.__file__).parent
        outside = [file for file in package.rglob("*.py") if file.parent != package / "engines"]
        found = [f"{file}:{line}" for file in outside for line in engine_comparisons(file.read_text())]
        self.assertEqual(found, [], "add an attribute or a method to the engine classes")

    def test_engine_comparisons_are_detected(self) -> None:
        for source in [
            "engine.distribution != OTHER",
            'name in ("", "trino")',
            'engine.title == "PrestoDB"',
            'settings.distribution.startswith("presto")',
            "isinstance(engine, TrinoEngine)",
            "type(engine) is engines.PrestoDbEngine",
        ]:
            self.assertEqual(engine_comparisons(source), [1], source)
