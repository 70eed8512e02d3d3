"""The Java classes that a node adds to its engine: which go where, and what happens if one does not compile."""

import os
import re
import threading
import zipfile
from dataclasses import replace
from unittest import mock

from starburst_node import engines, releases, tables
from starburst_node.boot import extensions, trino
from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets
from starburst_node.node import Cluster
from starburst_node.render import catalogs
from starburst_node.system import files, java
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, PLACE, PROJECT, WORKER, OnNode

TRINO = releases.trino(483)
CACHE = "io/trino/filesystem/cache/CacheFileSystemFactory.class"
GLUE = "GlueWrites=read-only-glue"
HIVE_FOLDERS = ["NestedFolders=table-folders", "ExternalPartitions=table-folders", GLUE]
SHARED = "SharedFiles=table-folders"
FOLDERS = ["TableFolders=table-folders", "NestedFolders=table-folders"]
TRACING = "io/trino/filesystem/tracing/TracingFileSystemFactory.class"
PARQUET = "com/facebook/presto/parquet/PrimitiveField.class"
RULES = (
    "io/trino/sql/ir/optimizer/rule/SimplifyContinuousInValues.class",
    "io/trino/sql/ir/optimizer/rule/RemoveRedundantMatchClauses.class",
    "io/trino/sql/planner/iterative/rule/ReplaceRedundantJoinWithSource.class",
)
SERVICES = "META-INF/services/{}.Plugin"


class WithPackage(OnNode):
    def setUp(self):
        super().setUp()
        self.root = self.patch("starburst_node.paths.TRINO", new=self.home / "presto")
        self.patch("starburst_node.paths.TRINO_ETC", new=self.root / "etc")
        self.patch("starburst_node.paths.S3_MAPPING", new=self.root / "s3.json")
        self.patch("starburst_node.paths.ACCESS_PLUGIN", new=self.root / "plugin/starburst")
        self.patch("pwd.getpwnam")
        self.broken = set()
        self.javac = self.patch("starburst_node.system.java.compile_classes", side_effect=self.compile)

    def compile(self, _, __, sources):
        if self.broken & sources.keys():
            raise NodeError("1 error")
        declared = (re.search(r"(?ms)(?:package (\S+);.*?)?^[a-z ]*class (\w+)", text) for text in sources.values())
        paths = ("/".join(filter(None, found.groups())).replace(".", "/") + ".class" for found in declared)
        return dict.fromkeys(paths, b"new")

    def unpack(self, engine):
        files.remove(self.root)
        files.write(self.root / "s3.json", catalogs.NO_MAPPING)
        (self.root / "lib").mkdir()
        java.add_to_jar(self.root / "lib/io.trino_trino-main-483.jar", dict.fromkeys((*RULES, "Other.class"), "old"))
        java.add_to_jar(self.root / "shared.jar", dict.fromkeys((CACHE, TRACING, PARQUET), "old"))
        is_trino = engine.distribution == "trino"
        for plugin in ("hive", "iceberg", "delta-lake") if is_trino else ("hive-hadoop2", "iceberg"):
            folder = self.root / "plugin" / plugin
            files.write(folder / ("sdk-core-2.jar" if is_trino else "aws-java-sdk-s3-1.jar"), "")
            os.link(self.root / "shared.jar", folder / "trino-filesystem-483.jar")
            java.add_to_jar(folder / "trino-services.jar", {SERVICES.format(engine.spi): "# A comment\nio.a.APlugin\n"})

    def boot(self, settings=COORDINATOR, engine=TRINO, **changes):
        self.unpack(engine)
        self.extend(replace(settings, **changes), engine)

    def extend(self, settings, engine):
        trino._extend_engine(self.node, settings, Cluster(PLACE, engine, [], has_keys=False), S3Secrets())

    def entry(self, jar, name):
        exists = (self.root / jar).exists()
        return ((exists and java.read_entry(self.root / jar, name)) or b"").decode()

    def listed(self, plugin, name="starburst-guards.properties"):
        return self.entry(f"plugin/{plugin}/{extensions.JAR}", name).split()

    def contents(self):
        return {jar: jar.read_bytes() for jar in self.root.rglob("*.jar")}


class Placement(WithPackage):
    def test_one_run_of_javac_compiles_all_classes(self):
        for settings, engine in [(COORDINATOR, TRINO), (WORKER, TRINO), (COORDINATOR, PRESTODB)]:
            self.javac.reset_mock()
            self.boot(settings, engine, mode="tiered")
            self.javac.assert_called_once()

    def test_cache_keys_and_rules_are_replaced_on_all_nodes_in_every_mode(self):
        for settings in (COORDINATOR, WORKER):
            for mode in ("cluster", "tiered", "embedded"):
                self.boot(settings, mode=mode)
                for plugin in ("hive", "iceberg", "delta-lake"):
                    self.assertEqual(self.entry(f"plugin/{plugin}/trino-filesystem-483.jar", CACHE), "new")
                with zipfile.ZipFile(self.root / "lib/io.trino_trino-main-483.jar") as jar:
                    self.assertEqual(sorted(map(jar.read, jar.infolist())), [b"new"] * len(RULES) + [b"old"])
                self.assertEqual(self.entry("shared.jar", CACHE), "old")

    def test_coordinators_guard_each_connector(self):
        self.boot()
        self.assertEqual(self.listed("hive"), ["HiveColumns=hive-columns", "HiveValues=hive-columns", *HIVE_FOLDERS])
        self.assertEqual(self.listed("iceberg"), [*FOLDERS, SHARED, "RepeatedCommits=repeated-commits", GLUE])
        self.assertEqual(self.listed("delta-lake"), [*FOLDERS, "DeletionVectors=deletion-vectors", GLUE])
        self.assertEqual(self.entry("plugin/hive/trino-services.jar", SERVICES.format(TRINO.spi)), "GuardedAPlugin\n")
        self.assertIn("GuardedAPlugin extends io.a.APlugin", self.javac.call_args.args[2]["GuardedAPlugin"])

    def test_workers_guard_only_the_values_of_hive_tables(self):
        for engine, plugin in [(TRINO, "hive"), (PRESTODB, "hive-hadoop2")]:
            self.boot(WORKER, engine)
            self.assertEqual((self.listed(plugin), self.listed("iceberg")), (["HiveValues=hive-columns"], []))
            self.assertEqual(self.listed(plugin, "starburst-engine.properties"), [f"spi={engine.spi}"])
            services = self.entry(f"plugin/{plugin}/trino-services.jar", SERVICES.format(engine.spi))
            self.assertEqual(services, "GuardedAPlugin\n")
        self.boot(WORKER, disabled_guards="hive-columns")
        self.assertEqual(self.listed("hive"), [])

    def test_only_coordinators_with_rules_confine_writers(self):
        for rules in (True, False):
            self.boot(rules=rules)
            self.assertEqual("GrantedLocations=grants" in self.listed("iceberg"), rules)

    def test_484_keeps_its_own_classes(self):
        self.boot(engine=releases.trino(484))
        self.assertEqual(self.entry("plugin/iceberg/trino-filesystem-483.jar", CACHE), "old")
        self.assertEqual(self.entry("lib/io.trino_trino-main-483.jar", RULES[0]), "old")
        self.assertEqual(self.listed("iceberg"), [*FOLDERS, SHARED, GLUE])
        self.assertEqual(self.entry("plugin/iceberg/trino-filesystem-483.jar", TRACING), "new")

    def test_iceberg_commits_are_conditional_or_refused(self):
        orphans = "OrphanFiles=table-folders"
        others = [
            "RenamedFields=iceberg-evolution",
            "PartitionColumns=iceberg-evolution",
            "UpdatedTimes=iceberg-updates",
            "Uuids=parquet-types",
        ]
        for engine, handlers, guards in [
            (engines.create("prestodb", 296), ["GlueCommits"], [orphans, "ConcurrentDeletes=iceberg-commits", *others]),
            (engines.create("prestodb", 297), [], [orphans, "ReadOnlyIceberg=iceberg-commits", *others]),
            (engines.create("prestosql", 350), [], ["ReadOnlyIceberg=iceberg-commits"]),
        ]:
            self.boot(engine=engine)
            self.assertEqual(
                (self.listed("iceberg", java.HANDLERS), self.listed("iceberg")), (handlers, [*guards, GLUE])
            )

    def test_prestodb_refuses_transactional_tables(self):
        self.boot(engine=PRESTODB)
        self.assertEqual(self.listed("hive-hadoop2", java.HANDLERS), ["YoungFiles", "TransactionalTables"])

    def test_only_workers_read_through_alluxio(self):
        for settings, mode, expected in [
            (WORKER, "cluster", ["AlluxioReads"]),
            (WORKER, "tiered", ["AlluxioReads"]),
            (WORKER, "embedded", []),
            (COORDINATOR, "cluster", []),
            (COORDINATOR, "tiered", ["IcebergLengths"]),
            (COORDINATOR, "embedded", ["IcebergLengths"]),
        ]:
            self.boot(settings, mode=mode)
            self.assertEqual(self.listed("iceberg", java.INTERCEPTORS), expected, (settings.role, mode))
        self.boot(WORKER, PRESTODB)
        self.assertEqual(self.listed("iceberg", java.HANDLERS), ["AlluxioRoutes"])

    def test_an_image_of_a_node_is_restored(self):
        self.unpack(TRINO)
        files.write(self.root / "plugin/hive/starburst-hive-483.jar", "")
        self.patch("starburst_node.system.java.read_entry", return_value=b"io.a.APlugin")
        (self.root / "plugin/hive/starburst-hive-483.jar").write_bytes((self.root / "shared.jar").read_bytes())
        before = self.contents()
        self.extend(COORDINATOR, TRINO)
        files.write(self.root / "plugin/hive/hdfs/starburst-alluxio-routes.jar", "")
        extensions.remove_all()
        self.assertEqual(self.contents(), before)


class Failures(WithPackage):
    def test_a_guard_that_does_not_compile_fails_the_boot_and_changes_nothing(self):
        self.broken = {"HiveColumns", "CacheFileSystemFactory"}
        self.unpack(TRINO)
        before = self.contents()
        with self.assertRaisesRegex(NodeError, "without cache-keys, hive-columns, set presto.disabledGuards"):
            self.extend(COORDINATOR, TRINO)
        self.assertEqual(self.contents(), before)

    def test_prestodb_does_not_serve_without_its_handlers(self):
        for name, guard in [("GlueCommits", "iceberg-commits"), ("TransactionalTables", "transactional-tables")]:
            self.broken = {name}
            self.assertRaisesRegex(NodeError, f"without {guard},", self.boot, engine=PRESTODB)

    def test_a_guard_fails_if_the_release_lacks_what_it_replaces(self):
        for jar, guard in [("lib/*main*", "optimizer-rules"), ("plugin/hive/*services*", "hive-columns")]:
            self.unpack(TRINO)
            next(self.root.glob(jar)).unlink()
            self.assertRaisesRegex(NodeError, f"without {guard},", self.extend, COORDINATOR, TRINO)

    def test_a_disabled_guard_is_left_out(self):
        self.broken = {"HiveColumns", "CacheFileSystemFactory"}
        self.boot(disabled_guards="cache-keys,hive-columns")
        self.assertEqual(self.listed("hive"), HIVE_FOLDERS)
        self.assertIn("TableFolders=table-folders", self.listed("iceberg"))

    def test_a_missing_route_to_alluxio_shows_in_the_status(self):
        self.broken = {"AlluxioReads"}
        self.boot(WORKER)
        self.assertIn("nothing is read through Alluxio", self.node.problems())
        self.assertEqual(self.entry("plugin/hive/trino-filesystem-483.jar", CACHE), "new")

    def test_a_coordinator_can_do_without_the_lengths(self):
        self.broken = {"IcebergLengths"}
        self.boot(mode="tiered")
        self.assertEqual((self.listed("iceberg", java.INTERCEPTORS), self.node.problems()), ([], ""))


class Boot(OnNode):
    def test_compiles_while_alluxio_starts_and_before_the_engine(self):
        for name in ("root_mount", "memory", "alluxio", "master", "s3_routes", "machine", "configuration"):
            self.patch(f"starburst_node.boot.trino.{name}")
        for name in ("comparison", "proxy", "ClientPath", "Cluster", "_serve_workers", "extensions"):
            self.patch(f"starburst_node.boot.trino.{name}")
        self.patch("starburst_node.boot.trino.secrets").read.return_value = ""
        self.patch("starburst_node.boot.trino._find_place", return_value=PLACE)
        steps = []
        alluxio_starts, trino_starts = threading.Event(), threading.Event()

        def install(*_):
            self.assertTrue(alluxio_starts.wait(30))
            self.assertFalse(trino_starts.wait(0.1))
            steps.append("compiled")

        trino.extensions.install.side_effect = install
        for name in ("root_mount", "_answer_clients"):
            self.patch(f"starburst_node.boot.start.{name}")
        self.patch("starburst_node.boot.start.Start._start_alluxio", new=lambda *_: alluxio_starts.set())
        self.patch("starburst_node.boot.start.Start._start_engine", new=lambda *_: trino_starts.set())
        trino.boot(self.node, COORDINATOR, mock.Mock(), mock.Mock())
        self.assertEqual((steps, trino_starts.is_set()), (["compiled"], True))

    def test_the_input_knows_every_guard(self):
        fields = (PROJECT / "schema/src/fields/presto.rs").read_text()
        of_input = set(re.findall(r'"([\w-]+)"', fields.partition("const GUARD_RISKS")[2].partition("];")[0]))
        program = "".join(map(files.read, (PROJECT / "provider/node/starburst_node").rglob("*.py")))
        in_code = set(re.findall(r'has_guard\("([\w-]+)"\)', program))
        self.assertEqual({row[0] for row in tables.rows("workarounds") if "=" not in row[1]} | in_code, of_input)
