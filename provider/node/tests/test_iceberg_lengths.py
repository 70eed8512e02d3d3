"""The interceptor that remembers the lengths of Iceberg's metadata files."""

from dataclasses import replace

from starburst_node import releases
from starburst_node.boot import iceberg_lengths
from starburst_node.errors import NodeError
from starburst_node.system import files
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, WORKER, OnNode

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
