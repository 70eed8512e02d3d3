"""Who downloads an archive from its origin, and what a node does if the bucket or the origin fails."""

import hashlib
import io
import json
import tarfile
import threading
import time
from dataclasses import replace
from datetime import datetime, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from starburst_node import package_cache
from starburst_node.errors import NodeError
from starburst_node.facts import Download, S3Secrets
from starburst_node.package_cache import CLAIM_SECONDS, PackageCache
from starburst_node.system import downloads, ranges
from tests.world import COORDINATOR, WORKER, OnNode


def archive(text):
    packed, entry = io.BytesIO(), tarfile.TarInfo("top/file")
    entry.size = len(text)
    with tarfile.open(fileobj=packed, mode="w") as tar:
        tar.addfile(entry, io.BytesIO(text))
    return packed.getvalue()


ARCHIVE = archive(b"engine")
SUM = hashlib.sha256(ARCHIVE).hexdigest()
WANTED = Download("presto.version", "https://downloads.example/trino.tar.gz", SUM)
FOLDER = f"alluxio/.starburst-packages/analytics/{SUM}"
STORED, CLAIM = f"{FOLDER}/archive", f"{FOLDER}/claim"


class WithBucket(OnNode):
    def setUp(self):
        super().setUp()
        self.objects, self.age, self.calls, self.refused = {}, 0, [], ()
        self.patch("starburst_node.system.s3.run", new=self.s3)
        self.origin = self.patch("starburst_node.system.downloads.Downloads._copy")
        self.origin.side_effect = lambda _, file, **__: file.write_bytes(ARCHIVE)

    def s3(self, _aws, _settings, _keys, _timeout, _command, action, *arguments):
        self.calls.append((action, *arguments))
        if action in self.refused:
            raise NodeError("AccessDenied")
        words = [word.removeprefix("s3://bucket/") for word in arguments if not word.startswith("--")]
        if action == "list-objects-v2":
            modified = datetime.fromtimestamp(time.time() - self.age, timezone.utc).isoformat(timespec="seconds")
            return json.dumps([[key, len(content), modified] for key, content in self.objects.items()])
        if action == "put-object":
            self.assertIn("--if-none-match=*", arguments)
            self.objects[CLAIM] = b""
        elif action == "rm":
            self.objects = {key: content for key, content in self.objects.items() if not key.startswith(words[0])}
        elif words[0] in self.objects:
            Path(words[1]).write_bytes(self.objects[words[0]])
        else:
            self.objects[words[1]] = Path(words[0]).read_bytes()
        return ""

    def unpack(self, wanted=WANTED, settings=WORKER):
        """Returns the number of downloads from the origin."""
        self.origin.reset_mock()
        threads = set(threading.enumerate())
        PackageCache(self.aws, settings, S3Secrets).fetch(wanted, self.home / "presto.download")
        downloads.extract(wanted, self.home / "presto.download", self.home / "presto")
        self.join_new_threads(threads)
        self.assertEqual([file.name for file in self.home.iterdir()], ["presto"])
        self.assertEqual((self.home / "presto/file").read_text(), "engine")
        return self.origin.call_count


class Cache(WithBucket):
    def test_only_the_first_node_downloads(self):
        self.assertEqual([self.unpack(), self.unpack()], [1, 0])
        self.assertEqual(self.objects, {CLAIM: b"", STORED: ARCHIVE})

    def test_a_node_waits_for_the_one_with_the_claim(self):
        self.objects[CLAIM] = b""
        self.patch("time.sleep", side_effect=lambda _: self.objects.update({STORED: ARCHIVE}))
        self.assertEqual(self.unpack(), 0)

    def test_the_loser_of_a_race_for_the_claim_waits(self):
        def lose(*arguments):
            if "put-object" in arguments:
                self.objects[STORED] = ARCHIVE
                raise NodeError("An error occurred (PreconditionFailed) when calling the PutObject operation")
            return self.s3(*arguments)

        self.patch("starburst_node.system.s3.run", new=lose)
        self.assertEqual(self.unpack(), 0)

    def test_the_claim_of_a_lost_node_is_ignored(self):
        self.objects[CLAIM], self.age = b"", 2 * CLAIM_SECONDS + 1
        self.assertEqual((self.unpack(), len(self.calls), self.objects[STORED]), (1, 2, ARCHIVE))

    def test_nodes_that_give_up_on_a_slow_download_leave_it_alone(self):
        self.objects[CLAIM], self.age = b"", CLAIM_SECONDS + 1
        self.assertEqual((self.unpack(), self.origin.call_args.kwargs), (1, {"in_ranges": False}))
        self.origin.side_effect = NodeError("429")
        self.assertRaises(NodeError, self.unpack)
        self.assertEqual(self.objects, {CLAIM: b""})

    def test_a_claim_that_is_renewed_holds_a_node_only_so_long(self):
        self.objects[CLAIM] = b""
        self.patch("starburst_node.package_cache.time", wraps=time).monotonic.side_effect = range(0, 10**6, 100)
        self.assertEqual(self.unpack(), 1)

    def test_another_archive_is_never_unpacked_and_is_replaced(self):
        self.objects[STORED] = archive(b"planted")
        self.assertEqual((self.unpack(), self.objects[STORED]), (1, ARCHIVE))

    def test_an_archive_that_would_fill_the_disk_is_not_copied(self):
        self.objects[STORED] = bytes(2**21)
        self.patch("starburst_node.system.files.free_mib", return_value=3)
        self.assertEqual((self.unpack(), [call[0] for call in self.calls]), (1, ["list-objects-v2", "cp"]))

    def test_any_failure_of_the_bucket_leads_to_the_origin(self):
        for self.refused in [("list-objects-v2", "cp", "rm"), ("put-object", "cp"), ("cp",)]:
            self.assertEqual((self.unpack(), self.objects), (1, {}), self.refused)

    def test_a_failed_download_frees_the_claim_and_stores_nothing(self):
        for self.origin.side_effect in [NodeError("503"), lambda _, file, **__: file.write_bytes(b"other")]:
            self.assertRaises(NodeError, self.unpack)
            self.assertEqual(self.objects, {})

    def test_a_failed_boot_frees_the_claim_of_its_unfinished_download(self):
        cache, seen = PackageCache(self.aws, WORKER, S3Secrets), []

        def download(*_, **__):
            cache.release_claims()
            seen.append(dict(self.objects))
            self.objects[CLAIM] = b"of the next node"
            raise NodeError("503")

        self.origin.side_effect = download
        self.assertRaises(NodeError, cache.fetch, WANTED, self.home / "presto.download")
        self.assertEqual((seen, self.objects), ([{}], {CLAIM: b"of the next node"}))

    def test_its_failed_upload_then_leaves_the_next_claim_alone(self):
        cache, threads, self.refused = PackageCache(self.aws, WORKER, S3Secrets), set(threading.enumerate()), ("cp",)

        def download(_, file, **__):
            cache.release_claims()
            self.objects[CLAIM] = b"of the next node"
            file.write_bytes(ARCHIVE)

        self.origin.side_effect = download
        cache.fetch(WANTED, self.home / "presto.download")
        self.join_new_threads(threads)
        self.assertEqual(self.objects, {CLAIM: b"of the next node"})

    def test_a_failed_boot_takes_no_claim(self):
        cache = PackageCache(self.aws, WORKER, S3Secrets)
        cache.release_claims()
        cache.fetch(WANTED, self.home / "presto.download")
        self.assertEqual(self.objects, {})

    def test_a_failed_repair_leaves_the_claim_of_another_node(self):
        self.objects[CLAIM], self.age, self.refused = b"", 2 * CLAIM_SECONDS + 1, ("cp",)
        self.assertEqual((self.unpack(), self.objects), (1, {CLAIM: b""}))

    def test_only_public_archives_with_a_checksum_are_kept(self):
        uris = ["s3://own/a.tar.gz", "https://ada:pw@downloads.example/a.tar.gz", f"{WANTED.uri}?token=1"]
        for wanted in [replace(WANTED, sha256=""), *(replace(WANTED, uri=uri) for uri in uris)]:
            self.unpack(wanted)
        self.unpack(settings=replace(WORKER, mirror="s3://mirror"))
        self.assertEqual(self.calls, [])

    def test_both_writes_are_encrypted(self):
        self.unpack(settings=replace(WORKER, sse="arn:key"))
        claim, upload = self.calls[1:]
        self.assertEqual(claim[-2:], ("--server-side-encryption=aws:kms", "--ssekms-key-id=arn:key"))
        self.assertEqual(upload[-2:], ("--sse=aws:kms", "--sse-kms-key-id=arn:key"))

    def test_only_the_deletion_of_its_stack_removes_the_folder(self):
        others = {"alluxio/.starburst-packages/analytics-2/a": b"", "alluxio/table/file": b""}
        self.objects = {STORED: ARCHIVE, **others}
        for status, expected in [("UPDATE_IN_PROGRESS", 3), ("CREATE_COMPLETE", 3), ("DELETE_IN_PROGRESS", 2)]:
            self.aws.answers["describe-stack-resource"] = {"StackResourceDetail": {"ResourceStatus": status}}
            package_cache.remove_with_stack(self.aws, COORDINATOR)
            self.assertEqual(len(self.objects), expected)
        self.assertEqual(self.objects, others)


class Ranges(OnNode):
    def copy(self, status):
        """Returns the file, or None. The server answers each range with this status."""
        self.patch("starburst_node.system.ranges.SMALLEST_FILE", new=1)
        content = bytes(range(251)) * 41

        class Handler(BaseHTTPRequestHandler):
            def answer(self, status, length):
                self.send_response_only(status)
                self.send_header("Content-Length", str(length))
                self.end_headers()

            def do_HEAD(self):
                self.answer(200, len(content))

            def do_GET(self):
                start, last = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
                body = content[start : last + 1] if status == 206 else content
                self.answer(status, len(body))
                self.wfile.write(body)

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        is_copied = ranges.copy(f"http://127.0.0.1:{server.server_port}/a", self.home / "a", 30)
        return (self.home / "a").read_bytes() == content if is_copied else None

    def test_the_ranges_make_up_the_file(self):
        self.assertIs(self.copy(206), True)

    def test_a_server_may_ignore_or_refuse_ranges(self):
        self.assertEqual([self.copy(200), self.copy(429)], [None, None])
