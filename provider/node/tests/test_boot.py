"""Service start order and boot failure messages."""

from __future__ import annotations

import json
import re
import threading
from concurrent.futures import Future
from dataclasses import replace
from pathlib import Path
from unittest import mock

from starburst_node.boot import root_mount, run, storage, trino
from starburst_node.boot.services import Services
from starburst_node.boot.start import hold_until
from starburst_node.errors import NodeError
from starburst_node.facts import Download, S3Secrets, Slot
from starburst_node.proxy import service as proxy
from starburst_node.render import log_excerpt
from starburst_node.system import files, log, network, process
from starburst_node.system.downloads import Downloads
from starburst_node.system.machine import ServiceState
from tests.world import COORDINATOR, PLACE, WORKER, OnNode

OF_ALLUXIO = """2026-12-01 10:00:00,001 INFO  AlluxioMasterProcess - Starting
2026-12-01 10:00:01,002 ERROR ProcessUtils - Fatal error: Failed to create master process
java.lang.RuntimeException: Failed to mount
\tat alluxio.master.AlluxioMaster.main(AlluxioMaster.java:45)
Caused by: com.amazonaws.services.s3.model.AmazonS3Exception: Moved Permanently
\t... 12 more
2026-12-01 10:00:01,003 INFO  ProcessUtils - Shutting down
"""
WITH_SHUTDOWN_ERROR = """2026-12-01 10:00:01,002 ERROR ProcessUtils Uncaught exception while running Alluxio master
java.lang.RuntimeException: Failed to listen on address /10.0.3.250:19999
Caused by: java.net.BindException: Cannot assign requested address
2026-12-01 10:00:01,189 INFO  AlluxioMasterProcess Stopped.
2026-12-01 10:00:01,364 ERROR ClientMasterSync Failed to get master address during initialization
Caused by: java.net.ConnectException: Connection refused
"""
OF_TRINO = """2026-12-01T10:00:00.001Z\tERROR\tmain\tio.trino.server.Server\tConfiguration is invalid
==========

Errors:

1) Configuration property 'query.max-memry' was not used

==========
"""
OF_JAVA = """Unrecognized VM option 'Fast'
Error: Could not create the Java Virtual Machine.
Error: A fatal exception has occurred. Program will exit.
"""


class BesideAlluxio(OnNode):
    def setUp(self) -> None:
        super().setUp()
        self.alluxio: Future[None] = Future()
        self.kill = self.patch("starburst_node.system.machine.kill")

    def test_a_faster_trino_is_paused_until_alluxio_answers(self) -> None:
        self.kill.side_effect = lambda _, signal: signal == "STOP" and self.alluxio.set_result(None)
        hold_until(Services(), self.alluxio, self.serve({}))
        self.assertEqual(self.kill.mock_calls, [mock.call("presto", "STOP"), mock.call("presto", "CONT")])

    def test_trino_accepts_no_queries_if_alluxio_fails(self) -> None:
        self.alluxio.set_exception(NodeError("no master"))
        self.assertRaisesRegex(NodeError, "no master", hold_until, Services(), self.alluxio, self.serve({}))
        self.assertEqual(self.kill.mock_calls, [mock.call("presto", "STOP")])

    def test_service_check_ignores_alluxio_crashes(self):
        started = self.patch("starburst_node.system.machine.started", new=["alluxio", "alluxio-proxy"])
        self.patch("starburst_node.system.machine.state", return_value=ServiceState(is_active=True, restarts=1))
        self.patch("starburst_node.paths.LOGS", new=self.home)
        Services().check()
        started.append("presto")
        self.assertRaisesRegex(NodeError, "presto exited", Services().check)


class UntilTheProxy(OnNode):
    def setUp(self):
        super().setUp()
        for module in ("root_mount", "secrets", "memory", "alluxio", "master", "s3_routes", "machine"):
            self.patch(f"starburst_node.boot.trino.{module}")
        self.patch("starburst_node.boot.trino.extensions")
        trino.secrets.read.return_value = ""
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home)
        self.patch("starburst_node.boot.trino._find_place", return_value=PLACE)
        self.patch("starburst_node.boot.trino._serve_workers")
        self.patch("starburst_node.proxy.service.start", side_effect=NodeError("the test ends here"))
        self.configuration = self.patch("starburst_node.boot.trino.configuration")
        self.configuration.write.return_value.texts = {"listed": ""}

    def test_a_bootstrap_script_and_a_query_log_wait_for_the_log_agent(self):
        agent = Future()
        agent.set_exception(NodeError("no agent"))
        for own in [{"script": "s3://a/b"}, {"query_log": "queries"}]:
            settings = replace(COORDINATOR, **own)
            self.assertRaisesRegex(NodeError, "no agent", trino.boot, self.node, settings, mock.Mock(), agent)
        self.configuration.run_script.assert_not_called()
        self.assertRaisesRegex(NodeError, "ends here", trino.boot, self.node, COORDINATOR, mock.Mock(), agent)

    def test_catalogs_of_the_bootstrap_script_are_published(self):
        files.write(self.home / "catalog/listed.properties", "")
        self.configuration.run_script.side_effect = lambda *_: files.write(self.home / "catalog/crm.properties", "")
        self.assertRaisesRegex(NodeError, "ends here", trino.boot, self.node, COORDINATOR, mock.Mock(), mock.Mock())
        self.assertEqual([page.read_text() for page in self.home.glob("public/custom-catalogs-*")], ["crm\n"])


class LogAgent(OnNode):
    def setUp(self):
        super().setUp()
        self.steps = []
        self.java = Future()
        self.patch("starburst_node.boot.run.Preparation").return_value.system_packages = self.java
        self.agent = self.patch(
            "starburst_node.boot.run._start_agent", side_effect=lambda *_: self.steps.append("agent")
        )

    def boot(self, engine):
        self.patch("starburst_node.boot.trino.boot", side_effect=lambda *_: engine())
        run._boot_trino(self.node, WORKER)

    def install_java(self):
        self.steps.append("java")
        self.java.set_result(None)

    def test_it_follows_java(self):
        self.boot(self.install_java)
        self.assertEqual(self.steps, ["java", "agent"])

    def test_a_failed_boot_waits_for_it_and_keeps_its_own_error(self):
        def go_on():
            self.node.begin("starting Alluxio")
            self.install_java()

        def fail():
            self.node.begin("configuring")
            run.Preparation.return_value.cache.release_claims.side_effect = threading.Timer(0.05, go_on).start
            raise NodeError("a wrong property")

        self.assertRaisesRegex(NodeError, "a wrong property", self.boot, fail)
        self.assertEqual((self.steps, self.node.step), (["java", "agent"], "configuring"))

    def test_it_also_sends_the_log_if_java_cannot_be_installed(self):
        self.java.set_exception(NodeError("no Java"))
        self.assertRaisesRegex(NodeError, "no Java", self.boot, self.java.result)
        self.assertEqual(self.steps, ["agent"])
        run.Preparation.return_value.cache.release_claims.assert_called_once()

    def test_its_failure_fails_the_boot(self):
        self.agent.side_effect = NodeError("no agent")
        self.assertRaisesRegex(NodeError, "no agent", self.boot, self.install_java)
        self.assertEqual(self.node.step, "starting the log agent")


class WithoutAws(OnNode):
    def test_a_failed_node_keeps_asking_for_its_replacement(self):
        self.patch("starburst_node.boot.run._boot", side_effect=NodeError("503"))
        self.aws.answers["signal-resource"] = NodeError("503")
        ask = self.patch("starburst_node.system.aws.Aws.set_unhealthy", side_effect=[NodeError("503")] * 99 + [None])
        run.run(self.node, "")
        self.assertEqual(ask.call_count, 100)


class FromImage(OnNode):
    def test_the_state_of_another_node_is_removed(self):
        for name in ("booted", "cluster.json"):
            (self.home / name).write_text("of another node")
        self.patch("starburst_node.system.network.reserve_ports")
        self.patch("starburst_node.system.aws.Aws.use_classic_transfers")
        self.patch("starburst_node.paths.LOGS", new=self.home)
        self.patch("starburst_node.boot.run._start_watch", side_effect=NodeError("the test ends here"))
        run.run(self.node, "")
        self.assertEqual([(self.home / name).exists() for name in ("booted", "cluster.json")], [False, False])


class Ports(OnNode):
    def test_service_ports_in_the_ephemeral_range_are_reserved(self) -> None:
        sources = "".join(file.read_text() for file in Path(run.__file__).parents[1].rglob("*.py"))
        ports = {int(port) for port in re.findall(r"_PORT = (\d+)", sources)}
        ports |= {port for one in (proxy.HTTP, proxy.HTTPS) for port in (one.client_port, one.peer_port)}
        self.assertEqual({port for port in ports if port >= 32768}, set(run.HIGH_PORTS))

    def test_ports_that_the_image_reserves_stay_reserved(self) -> None:
        sysctl = self.patch("starburst_node.system.process.run", return_value="40000-40010\n")
        network.reserve_ports(39997, 39998)
        sysctl.assert_called_with("sysctl", "-qw", "net.ipv4.ip_local_reserved_ports=40000-40010,39997,39998")


class Causes(OnNode):
    def test_the_cause_is_the_root_of_the_last_error(self) -> None:
        for text, cause in [
            (OF_ALLUXIO, "AmazonS3Exception: Moved Permanently"),
            (OF_TRINO, "Configuration property 'query.max-memry' was not used"),
            ("ERROR main\nErrors:\n1) a was not used\nWarnings:\n1) b has been replaced\n", "a was not used"),
            (OF_JAVA, "Unrecognized VM option 'Fast'"),
            ('Traceback (most recent call last):\n  File "a.py", line 1\n    b()\nKeyError: 1\n', "KeyError: 1"),
            ("", ""),
        ]:
            self.assertEqual(log_excerpt.cause(text), cause)

    def test_errors_of_the_shutdown_do_not_hide_the_fatal_one(self) -> None:
        self.assertEqual(log_excerpt.cause(WITH_SHUTDOWN_ERROR), "BindException: Cannot assign requested address")
        shutdown = "".join(WITH_SHUTDOWN_ERROR.splitlines(keepends=True)[3:])
        self.assertEqual(log_excerpt.cause(OF_ALLUXIO + shutdown), "AmazonS3Exception: Moved Permanently")

    def test_a_wait_for_one_service_ends_when_another_exits(self) -> None:
        self.patch("starburst_node.system.machine.started", new=["presto", "relay"])
        states = [ServiceState(is_active=True), ServiceState(is_active=False, status=255)]
        self.patch("starburst_node.system.machine.state", side_effect=states)
        self.patch("starburst_node.boot.services.log_of", side_effect={"relay": OF_ALLUXIO}.get)
        with self.assertRaisesRegex(NodeError, "^relay exited with status 255: .*Moved Permanently$"):
            Services().wait_for("presto", lambda: False, 600, "no answer")

    def test_the_end_of_a_log_goes_into_tags_without_secrets(self) -> None:
        log.keep_secret("a-known-secret")
        self.node.keep_end_of_log(f"{OF_ALLUXIO}url jdbc:mysql://ada:pw@db?password=pw a-known-secret\n")
        tags = [tag["Value"] for tag in self.aws.requests("create-tags")[0]["Tags"]]
        self.assertEqual((len(tags), tags[-1]), (6, "url jdbc:mysql://***@db?password=*** ***"))

    def test_attach_is_retried_only_if_the_slot_is_in_use(self) -> None:
        self.patch("starburst_node.system.network.devices", return_value={})
        self.patch("time.monotonic", side_effect=range(0, 10**6, 5))
        for code, reason in [("InvalidNetworkInterface.InUse", "no slot is free"), ("UnauthorizedOperation", "Unauth")]:
            self.aws.answers["attach-network-interface"] = NodeError(f"An error occurred ({code}) when calling")
            self.assertRaisesRegex(NodeError, reason, storage.take_slot, self.aws, [Slot(0, "eni-1", "", "a")], 600)

    def test_region_lookup_falls_back_to_get_bucket_location(self) -> None:
        refused = process.ProcessError("aws", 254, "AccessDenied")
        for answers, region in [
            ([json.dumps({"BucketRegion": "eu-west-3"})], "eu-west-3"),
            (["", json.dumps({"LocationConstraint": None})], "us-east-1"),
            ([refused, refused], ""),
        ]:
            self.patch("starburst_node.system.process.run", side_effect=answers)
            self.assertEqual(root_mount.region(self.aws, WORKER, S3Secrets("", "", "")), region)

    def test_the_root_mount_is_probed_without_a_transfer_client(self) -> None:
        called = self.patch("starburst_node.system.process.run", return_value="")
        root_mount.prepare(self.aws, WORKER, S3Secrets("", "", ""))
        calls = [call.args[1:3] for call in called.call_args_list]
        actions = ["put-object", "list-objects-v2", "delete-object", "put-object"]
        self.assertEqual(calls, [("s3api", action) for action in actions])

    def test_an_unreachable_download_suggests_a_mirror(self) -> None:
        wanted = Download("presto.version", "https://downloads.example/trino.tar.gz")
        for status, ending in [(6, "failed; without internet access, set packages.mirrorUri$"), (22, "failed$")]:
            self.patch("starburst_node.system.process.run", side_effect=process.ProcessError("curl", status, "failed"))
            self.assertRaisesRegex(NodeError, ending, Downloads(self.aws, "").fetch, wanted, self.home / "trino")
