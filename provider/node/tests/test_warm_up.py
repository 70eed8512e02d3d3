"""The order of a worker's start, and its warm-up."""

import json
from concurrent.futures import Future
from dataclasses import replace
from unittest import mock

from starburst_node import releases
from starburst_node.boot.start import Start
from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets
from starburst_node.render import catalogs, properties
from starburst_node.system import files
from starburst_node.warm_up import run, statements
from starburst_node.warm_up.coordinator import Coordinator
from tests.world import CLUSTER, PLACE, WORKER, OnNode

TIERED = replace(WORKER, mode="tiered", catalog_management="dynamic")
KEYS = S3Secrets("", "", "")
OF_WORKER = {
    "node.properties": "node.environment=cluster\nnode.id=i-1\n",
    "config.properties": "internal-communication.shared-secret=shared\nhttp-server.http.port=8080\n",
    "jvm.config": "-Xmx90G\n-javaagent:exporter.jar=9404\n-Djavax.net.ssl.trustStore=/own\n",
}


class Order(OnNode):
    def setUp(self):
        super().setUp()
        self.is_generated = self.patch("starburst_node.preload.routes.is_generated", return_value=True)
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home)

    def steps(self, settings, *, joins, cluster=CLUSTER):
        steps = []

        def at_once(step):
            future = Future()
            future.set_result(step())
            return future

        self.patch("starburst_node.system.waiting.in_background", new=at_once)
        self.patch("starburst_node.warm_up.run.has_serving_worker", return_value=joins)
        self.patch("starburst_node.warm_up.run.WarmUp").return_value.run = lambda: steps.append("warm-up")
        self.patch("starburst_node.boot.alluxio.start", new=lambda *_, **__: steps.append("alluxio"))
        self.patch("starburst_node.boot.start.wait_for_registration", new=lambda *_: steps.append("registration"))
        start = mock.Mock(side_effect=lambda awaited: steps.append("paused engine" if awaited else "engine"))
        self.start_worker(settings, cluster, start)
        return ", ".join(steps)

    def start_worker(self, settings, cluster, start_engine):
        self.patch("starburst_node.boot.start.Start._start_engine", new=start_engine)
        start = Start(
            self.node, settings, cluster, KEYS, mock.Mock(), mock.Mock(), mock.Mock(), False, mock.Mock(), mock.Mock()
        )
        start.worker()

    def test_only_a_joining_worker_warms_up(self):
        for mode, joins, expected in [
            ("tiered", False, "alluxio, engine, registration"),
            ("tiered", True, "alluxio, engine, warm-up, registration"),
            ("cluster", False, "alluxio, paused engine, registration"),
            ("cluster", True, "alluxio, paused engine, warm-up, registration"),
            ("embedded", True, "engine, warm-up, registration"),
        ]:
            self.assertEqual(self.steps(replace(TIERED, mode=mode), joins=joins), expected)

    def test_static_catalogs_get_no_warm_up(self):
        static = replace(TIERED, catalog_management="static")
        self.assertEqual(self.steps(static, joins=True), "alluxio, engine, registration")

    def test_own_tls_gets_no_warm_up(self):
        files.write(self.home / "config.properties", "discovery.uri=https://coordinator:8443\n")
        self.assertNotIn("warm-up", self.steps(TIERED, joins=True))
        self.assertIn("warm-up", self.steps(replace(TIERED, internal_tls=True), joins=True))

    def test_queries_that_may_need_alluxio_wait_for_it(self):
        with_client = replace(CLUSTER, engine=releases.trino(476))
        self.assertIn("paused", self.steps(TIERED, joins=False, cluster=with_client))
        self.assertNotIn("paused", self.steps(TIERED, joins=True, cluster=with_client))
        self.is_generated.return_value = False
        self.assertIn("paused", self.steps(TIERED, joins=True))

    def test_a_leaving_worker_starts_no_alluxio(self):
        self.node.cancel_boot()
        self.assertNotIn("alluxio", self.steps(TIERED, joins=False))

    def test_a_failure_of_alluxio_still_fails_the_boot(self):
        self.patch("starburst_node.warm_up.run.has_serving_worker", return_value=False)
        self.patch("starburst_node.boot.alluxio.start", side_effect=NodeError("wrong settings"))
        self.patch("starburst_node.boot.start.wait_for_registration")
        with self.assertRaisesRegex(NodeError, "wrong settings"):
            self.start_worker(TIERED, CLUSTER, mock.Mock())

    def test_unresponsive_coordinator_means_no_serving_worker(self):
        ask = self.patch("starburst_node.system.trino.Trino.has_active_worker", side_effect=[True, NodeError("503")])
        new_generation = replace(CLUSTER, place=replace(PLACE, awaits_handover=True))
        answers = [run.has_serving_worker(TIERED, cluster) for cluster in (new_generation, CLUSTER, CLUSTER)]
        self.assertEqual((answers, ask.call_count), ([False, True, False], 2))


class Failures(OnNode):
    def setUp(self):
        super().setUp()
        self.patch("starburst_node.warm_up.run.FOLDER", new=self.home / "warm-up")
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home / "etc")
        for name, text in {**OF_WORKER, "catalog/lake.properties": "connector.name=iceberg\n"}.items():
            files.write(self.home / "etc" / name, text)
        self.patch("pwd.getpwnam")
        self.patch("starburst_node.system.files.give")
        self.patch("starburst_node.system.launcher.environment")
        self.machine = self.patch("starburst_node.warm_up.run.machine")
        self.trino = self.patch("starburst_node.warm_up.run.Trino").return_value
        self.trino.execute.return_value = ""
        self.s3 = self.patch("starburst_node.system.s3.run")
        self.refuse = self.patch("starburst_node.system.network.refuse_outgoing")

    def warm_up(self, start=lambda: None):
        try:
            with run.around_start(self.node, TIERED, CLUSTER, KEYS):
                start()
        finally:
            rules = [mock.call(PLACE.client_address, 8080, refuse=refuse) for refuse in (True, False)]
            self.assertEqual(self.refuse.mock_calls, rules)
            self.machine.remove.assert_called_once()
            self.assertFalse((self.home / "warm-up").exists())

    def test_its_tables_are_deleted(self):
        self.warm_up()
        self.assertIn("s3://bucket/alluxio/.starburst-i-1/iceberg", self.trino.execute.mock_calls[1].args[1])
        self.assertEqual(self.s3.call_args.args[4:], ("s3", "rm", "--recursive", "s3://bucket/alluxio/.starburst-i-1/"))

    def test_the_service_does_not_start(self):
        self.machine.start_unchecked.side_effect = OSError("no space")
        self.warm_up()
        self.trino.execute.assert_not_called()

    def test_the_coordinator_exits(self):
        self.trino.answers.return_value = self.machine.runs.return_value = False
        self.warm_up()
        self.s3.assert_not_called()

    def test_a_statement_and_the_cleanup_fail(self):
        self.trino.execute.return_value, self.s3.side_effect = "Access Denied", NodeError("Access Denied")
        self.warm_up()
        self.trino.execute.assert_called_once()

    def test_a_response_is_malformed(self):
        self.trino.execute.side_effect = KeyError("nextUri")
        self.warm_up()

    def test_the_coordinator_hangs(self):
        self.patch("starburst_node.warm_up.run.WARM_UP_SECONDS", new=0)
        self.trino.answers.return_value = False
        self.warm_up()

    def test_the_node_leaves(self):
        self.trino.answers.return_value = False
        self.warm_up(self.node.cancel_boot)
        self.trino.answers.assert_called_once()

    def test_the_workers_own_failure_is_reported(self):
        self.assertRaisesRegex(NodeError, "exited", self.warm_up, mock.Mock(side_effect=NodeError("presto exited")))


class Files(OnNode):
    def etc(self, settings, more=""):
        context = catalogs.Context(settings, CLUSTER.engine, PLACE, has_keys=False)
        of_worker = {**OF_WORKER, "config.properties": OF_WORKER["config.properties"] + more}
        return Coordinator(context, self.home, ["iceberg"], 1, 2, "only-user").etc(of_worker)

    def test_it_decompresses_the_workers_pages(self):
        def codec(lines):
            return properties.read(self.etc(TIERED, lines)["config.properties"]).get("exchange.compression-codec")

        self.assertIsNone(codec(""))
        self.assertEqual(codec("retry-policy=TASK\n"), "LZ4")
        self.assertEqual(codec("retry-policy=TASK\nexchange.compression-codec=ZSTD\n"), "ZSTD")

    def test_only_the_node_can_run_queries(self):
        etc = self.etc(TIERED)
        self.assertEqual(properties.read(etc["node.properties"])["node.bind-ip"], "127.0.0.1")
        self.assertEqual([rule["user"] for rule in json.loads(etc["rules.json"])["queries"]], ["only-user"])

    def test_it_takes_no_heap_or_agent_from_the_worker(self):
        shared = set(self.etc(TIERED)["jvm.config"].split()) & set(OF_WORKER["jvm.config"].split())
        self.assertEqual(shared, {"-Djavax.net.ssl.trustStore=/own"})

    def test_its_catalog_is_encrypted_and_bypasses_alluxio(self):
        etc = self.etc(replace(TIERED, mode="cluster", sse="AES256"))
        catalog = properties.read(etc["catalog/starburst_warm_up_iceberg.properties"])
        self.assertEqual(catalog["s3.sse.type"], "S3")
        self.assertNotIn("s3.security-mapping.enabled", catalog)
        self.assertTrue(catalog["fs.cache.directories"].startswith(str(self.home)))

    def test_quote_in_the_root_mount_is_escaped(self):
        self.assertIn("location = 's3://b/it''s/hive'", statements.sequences(["hive"], "s3://b/it's")[0][1])
