"""The handler that makes commits to Iceberg tables in AWS Glue conditional."""

import zipfile
from dataclasses import replace
from unittest import mock

from starburst_node import engines, releases
from starburst_node.boot import glue_commits, trino
from starburst_node.engines.base import Engine
from starburst_node.errors import NodeError
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, java
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, PLACE, WORKER, OnNode


class Installation(OnNode):
    def setUp(self) -> None:
        super().setUp()
        self.patch("starburst_node.paths.TRINO", new=self.home)
        self.compile = self.patch("starburst_node.system.java.compile_classes", return_value={"A.class": b""})
        self.jar = self.home / "plugin/iceberg/starburst-glue-commits.jar"
        for plugin in ("iceberg", "hive-hadoop2"):
            files.write(self.home / f"plugin/{plugin}/sdk.jar", "")

    def has_jar(self, settings: TrinoSettings, engine: Engine = PRESTODB) -> bool:
        glue_commits.configure(settings, engine)
        return self.jar.exists()

    def test_installed_in_every_cache_mode(self) -> None:
        for mode in ("cluster", "tiered", "embedded"):
            self.assertTrue(self.has_jar(replace(COORDINATOR, mode=mode)), mode)

    def test_only_the_iceberg_plugin_gets_the_handler(self) -> None:
        glue_commits.configure(COORDINATOR, PRESTODB)
        self.assertEqual(list(self.home.glob("plugin/*/starburst-*")), [self.jar])
        with zipfile.ZipFile(self.jar) as jar:
            self.assertEqual(jar.namelist(), ["A.class", java.HANDLERS])
            self.assertEqual(jar.read(java.HANDLERS), b"GlueCommits")

    def test_other_nodes_remove_the_jar_of_an_image(self) -> None:
        others = [(COORDINATOR, releases.trino(483)), (COORDINATOR, engines.create("prestosql", 350))]
        for settings, engine in [(WORKER, PRESTODB), *others]:
            files.write(self.jar, "")
            self.assertFalse(self.has_jar(settings, engine), engine)

    def test_compile_error_is_logged_and_does_not_fail_the_boot(self) -> None:
        self.compile.side_effect = NodeError("cannot find symbol")
        log = self.patch("starburst_node.node.log")
        self.assertFalse(self.has_jar(COORDINATOR))
        self.assertIn("can overwrite each other", log.info.call_args.args[1])

    def test_installed_before_the_engine_starts(self) -> None:
        for name in ("root_mount", "versions", "memory", "alluxio", "master", "s3_routes", "machine", "configuration"):
            self.patch(f"starburst_node.boot.trino.{name}")
        for name in ("comparison", "proxy", "ClientPath", "_serve_workers", "_answer_clients", "_start_storage"):
            self.patch(f"starburst_node.boot.trino.{name}")
        self.patch("starburst_node.boot.trino.Cluster").return_value.engine = PRESTODB
        self.patch("starburst_node.boot.trino.secrets").read.return_value = ""
        self.patch("starburst_node.boot.trino._find_place", return_value=PLACE)
        found: list[bool] = []
        self.patch("starburst_node.boot.trino._start_engine", new=lambda *_: found.append(self.jar.exists()))
        trino.boot(self.node, COORDINATOR, mock.Mock())
        self.assertEqual(found, [True])
