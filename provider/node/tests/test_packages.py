"""What a boot does with its downloads."""

import threading
import zipfile

from starburst_node.boot.alluxio_jars import MANIFEST, separate_rest_resources
from starburst_node.errors import NodeError
from starburst_node.system import waiting
from tests.world import OnNode


class AlluxioJars(OnNode):
    def test_only_rest_folder_entries_are_removed(self):
        kept = {
            "alluxio/": b"",
            "alluxio/client/": b"",
            "alluxio/client/Other.class": b"Ljavax/ws/rs/Path;",
            "alluxio/worker/Handler.class": b"Ljavax/ws/rs/Path;",
            "alluxio/worker/block/Store.class": b"code",
        }
        changed = {MANIFEST: b"Manifest-Version: 1.0\r\nA: b\r\n", "alluxio/worker/": b"", "alluxio/worker/block/": b""}
        manifest = b"Manifest-Version: 1.0\r\nClass-Path: /opt/starburst/alluxio/rest-resources/\r\nA: b\r\n"
        (self.home / "assembly").mkdir()
        (self.home / "assembly/damaged.jar").write_text("no archive")
        with zipfile.ZipFile(self.home / "assembly/server.jar", "w", zipfile.ZIP_DEFLATED) as jar:
            for name, content in (kept | changed).items():
                jar.writestr(name, content)
        separate_rest_resources(self.home)
        with zipfile.ZipFile(self.home / "assembly/server.jar") as jar:
            self.assertEqual({name: jar.read(name) for name in jar.namelist()}, kept | {MANIFEST: manifest})
        copies = [str(file.relative_to(self.home)) for file in self.home.rglob("*.class")]
        self.assertEqual(copies, ["rest-resources/alluxio/worker/Handler.class"])
        self.assertEqual((self.home / "assembly/damaged.jar").read_text(), "no archive")

    def test_a_jar_without_a_manifest_gets_one(self):
        (self.home / "assembly").mkdir()
        with zipfile.ZipFile(file := self.home / "assembly/server.jar", "w") as jar:
            jar.writestr("alluxio/worker/Handler.class", "Ljavax/ws/rs/Path;")
        separate_rest_resources(self.home)
        with zipfile.ZipFile(file) as jar:
            self.assertRegex(jar.read(MANIFEST), rb"^Manifest-Version: 1.0\r\nClass-Path: .*/\r\n$")

    def test_other_jars_stay_as_they_are(self):
        resource = {"alluxio/worker/": "", "alluxio/worker/Handler.class": "Ljavax/ws/rs/Path;"}
        (self.home / "assembly").mkdir()
        for entries in [resource | {MANIFEST: "Class-Path: own.jar"}, {MANIFEST: "", "alluxio/worker/": ""}]:
            with zipfile.ZipFile(file := self.home / "assembly/server.jar", "w") as jar:
                for name, content in entries.items():
                    jar.writestr(name, content)
            before = file.read_bytes()
            separate_rest_resources(self.home)
            self.assertEqual(file.read_bytes(), before)


class InParallel(OnNode):
    def test_steps_run_together(self):
        together, done = threading.Barrier(3, timeout=60), []
        waiting.in_parallel([lambda: done.append(together.wait())] * 9, 3)
        self.assertEqual(len(done), 9)

    def test_no_step_starts_after_a_failure(self):
        def fail():
            raise NodeError("wrong checksum")

        self.assertRaisesRegex(NodeError, "wrong checksum", waiting.in_parallel, [fail, self.fail], 1)
