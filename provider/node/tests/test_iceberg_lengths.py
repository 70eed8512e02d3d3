"""The interceptor that remembers the lengths of Iceberg's metadata files."""

import threading
from dataclasses import replace
from unittest import mock

from starburst_node import releases
from starburst_node.boot import iceberg_lengths, trino
from starburst_node.errors import NodeError
from starburst_node.system import files
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, PLACE, WORKER, OnNode

TRINO = releases.trino(483)


class Installation(OnNode):
    def setUp(self):
        super().setUp()
        self.patch("starburst_node.paths.TRINO", new=self.home)
        self.compile = self.patch("starburst_node.system.java.compile_classes", return_value={"A.class": b""})
        files.write(self.home / "plugin/iceberg/iceberg.txt", "")

    def has_jar(self, settings, mode, engine=TRINO):
        iceberg_lengths.configure(replace(settings, mode=mode), engine)
        return any(self.home.glob("plugin/iceberg/*.jar"))

    def test_installed_only_on_coordinators_with_trinos_cache(self):
        self.assertTrue(self.has_jar(COORDINATOR, "tiered"))
        self.assertTrue(self.has_jar(COORDINATOR, "embedded"))
        self.assertFalse(self.has_jar(COORDINATOR, "cluster"))
        self.assertFalse(self.has_jar(WORKER, "tiered"))
        self.assertFalse(self.has_jar(COORDINATOR, "tiered", PRESTODB))

    def test_compile_error_does_not_fail_the_boot(self):
        self.compile.side_effect = NodeError("cannot find symbol")
        self.assertFalse(self.has_jar(COORDINATOR, "tiered"))

    def test_compiles_while_alluxio_starts_and_before_trino(self) -> None:
        for name in ("root_mount", "versions", "memory", "alluxio", "master", "s3_routes", "machine", "configuration"):
            self.patch(f"starburst_node.boot.trino.{name}")
        for name in ("comparison", "proxy", "ClientPath", "Cluster", "_serve_workers", "_answer_clients"):
            self.patch(f"starburst_node.boot.trino.{name}")
        self.patch("starburst_node.boot.trino.secrets").read.return_value = ""
        self.patch("starburst_node.boot.trino._find_place", return_value=PLACE)
        steps: list[str] = []
        alluxio_starts, trino_starts = threading.Event(), threading.Event()

        def configure(*_: object) -> None:
            self.assertTrue(alluxio_starts.wait(30))
            self.assertFalse(trino_starts.wait(0.1))
            steps.append("compiled")

        self.patch("starburst_node.boot.iceberg_lengths.configure", new=configure)
        self.patch("starburst_node.boot.trino._start_storage", new=lambda *_: alluxio_starts.set())
        self.patch("starburst_node.boot.trino._start_engine", new=lambda *_: trino_starts.set())
        trino.boot(self.node, COORDINATOR, mock.Mock())
        self.assertEqual((steps, trino_starts.is_set()), (["compiled"], True))
