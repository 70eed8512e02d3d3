"""What the engine waits for when it starts, and what the first nodes of a stack wait for."""

import json
import threading
from concurrent.futures import Future
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from functools import partial
from unittest import mock

from starburst_node import releases
from starburst_node.alluxio_servers.server import Problem
from starburst_node.boot import alluxio, first_nodes, preparation
from starburst_node.boot.start import Start
from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets, Slot
from starburst_node.node import BOOTED_FILE
from starburst_node.system.aws import Instance
from starburst_node.system.machine import ServiceState
from starburst_node.watch import run as watch
from tests.world import CLUSTER, COORDINATOR, PLACE, WORKER, OnNode

TIERED = replace(WORKER, mode="tiered")


class Order(OnNode):
    def setUp(self):
        super().setUp()
        self.steps, self.serves, self.may_unpack = [], threading.Event(), threading.Event()
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home)
        self.patch("starburst_node.preload.routes.is_generated", return_value=True)
        self.patch("starburst_node.warm_up.run.has_serving_worker", return_value=False)
        for name in ("root_mount", "Master", "Worker"):
            self.patch(f"starburst_node.boot.start.{name}")
        self.patch("starburst_node.boot.start.Start._start_engine", new=self.start_engine)
        self.patch("starburst_node.boot.alluxio.start", new=lambda *_, **__: self.steps.append("alluxio"))
        for name in ("wait_for_registration", "_answer_clients"):
            self.patch(f"starburst_node.boot.start.{name}", new=self.serve_clients)

    def start_engine(self, awaited):
        if awaited:
            awaited.result(30)
        self.steps.append("engine")

    def serve_clients(self, *_):
        self.steps.append("serves")
        self.serves.set()

    def start(self, settings, configure_alluxio=lambda: None, is_first=False):
        return Start(
            self.node,
            settings,
            CLUSTER,
            S3Secrets(),
            mock.Mock(),
            mock.Mock(),
            mock.Mock(),
            is_first,
            self.may_unpack,
            configure_alluxio,
        )

    def coordinator(self, mode, *configure_alluxio):
        extended = Future()
        extended.set_result(None)
        self.start(replace(COORDINATOR, mode=mode), *configure_alluxio).coordinator(mock.Mock(), extended)

    def test_a_worker_that_may_be_first_waits_for_the_coordinators_but_can_do_without_alluxio(self):
        self.patch("starburst_node.boot.first_nodes.is_new", return_value=True)
        wait = self.patch("starburst_node.boot.first_nodes.wait_for_coordinators")
        start_alluxio = self.patch("starburst_node.boot.alluxio.start")
        self.start(TIERED, is_first=None).worker()
        wait.assert_called_once()
        self.assertEqual(start_alluxio.call_args.kwargs, {"is_first": False})

    def test_an_engine_that_exits_while_alluxio_starts_fails_the_boot(self):
        self.patch("starburst_node.system.machine.started", new=["presto"])
        self.patch("starburst_node.system.machine.state", return_value=ServiceState(is_active=True, restarts=1))
        self.patch("starburst_node.boot.start._leave_out_refused", return_value=False)
        self.assertRaisesRegex(NodeError, "presto exited", self.start(TIERED).worker)

    def test_a_restart_by_the_watch_fails_no_boot(self):
        self.patch("starburst_node.system.machine.started", new=["presto"])
        self.patch("starburst_node.system.machine.state", return_value=ServiceState(is_active=False))
        self.start(TIERED).worker()
        self.assertIn("alluxio", self.steps)

    def test_a_worker_serves_before_alluxios_package_is_there(self):
        self.start(TIERED, lambda: self.serves.wait(30)).worker()
        self.assertEqual((self.steps, self.node.serves_while_booting), (["engine", "serves", "alluxio"], True))

    def test_a_coordinator_serves_before_alluxios_package_is_there(self):
        self.coordinator("tiered", lambda: self.serves.wait(30))
        self.assertEqual((self.steps, self.node.serves_while_booting), (["engine", "serves", "alluxio"], True))

    def test_a_coordinator_that_needs_alluxio_waits_for_it(self):
        self.coordinator("cluster", lambda: self.assertTrue(self.may_unpack.wait(30)))
        self.assertEqual(self.steps, ["alluxio", "engine", "serves"])

    def test_alluxio_is_unpacked_once_the_engine_has_started(self):
        self.patch(
            "starburst_node.boot.start.Start._start_engine", new=lambda *_: self.assertFalse(self.may_unpack.is_set())
        )
        self.start(TIERED).worker()
        self.assertTrue(self.may_unpack.wait(30))

    def test_a_joining_worker_warms_up_and_runs_its_first_queries_before_that(self):
        def note(step):
            self.steps.append(f"{step}, unpacks" if self.may_unpack.is_set() else step)

        self.patch("starburst_node.warm_up.run.is_possible", return_value=True)
        self.patch("starburst_node.warm_up.run.has_serving_worker", return_value=True)
        self.patch("starburst_node.warm_up.run.WarmUp").return_value.run.side_effect = partial(note, "warm-up")
        pause = self.patch("starburst_node.boot.start.time").sleep
        pause.side_effect = lambda _: self.serves.wait(30) and note("queries")
        self.start(TIERED, lambda: self.may_unpack.wait(30)).worker()
        self.assertEqual(self.steps, ["engine", "warm-up", "serves", "queries", "alluxio"])

    def test_a_missing_package_of_alluxio_still_fails_the_boot(self):
        missing = mock.Mock(side_effect=NodeError("404"))
        self.assertRaisesRegex(NodeError, "404", self.coordinator, "tiered", missing)
        self.assertRaisesRegex(NodeError, "404", self.start(TIERED, missing).worker)

    def test_a_first_worker_fails_with_its_coordinator_in_every_mode(self):
        self.patch("starburst_node.boot.first_nodes.wait_for_coordinators", side_effect=NodeError("it failed"))
        for mode in ("tiered", "cluster", "embedded"):
            with self.assertRaisesRegex(NodeError, "it failed"):
                self.start(replace(WORKER, mode=mode), is_first=True).worker()
        self.assertEqual(set(self.steps), {"engine"})

    def test_alluxio_is_configured_first_for_whatever_reads_its_files(self):
        for settings, release, expected in [
            (TIERED, 483, False),
            (replace(TIERED, mode="embedded", script="s3://a/b"), 476, False),
            (replace(TIERED, mode="cluster"), 483, True),
            (replace(TIERED, script="s3://a/b"), 483, True),
            (TIERED, 476, True),
        ]:
            self.assertEqual(preparation.needs_files_of_alluxio(settings, releases.trino(release)), expected)


class DownloadOfAlluxio(OnNode):
    def waits(self, settings, processors=2, is_first=False):
        """Returns whether the download begins only once the engine allows the unpacking."""
        self.patch("starburst_node.paths.ALLUXIO", new=self.home / "alluxio")
        self.patch("starburst_node.system.machine.processors", return_value=processors)
        self.patch("starburst_node.boot.preparation.in_background")
        own = preparation.Preparation(self.aws, settings)
        own.is_first.result.return_value = is_first
        own.cache.fetch = mock.Mock(side_effect=NodeError("downloads"))
        if not own.may_unpack_alluxio.is_set():
            own.may_unpack_alluxio.wait = mock.Mock(side_effect=NodeError("waits"))
        with self.assertRaises(NodeError) as raised:
            own._unpack_alluxio()
        return str(raised.exception) == "waits"

    def test_only_a_small_later_worker_that_can_do_without_it_waits(self):
        later = replace(TIERED, version=483)
        self.assertTrue(self.waits(later))
        for arguments in [
            (later, 8),
            (later, 2, True),
            (later, 2, None),
            (replace(later, version=476),),
            (replace(later, mode="cluster"),),
            (replace(later, script="s3://a/b"),),
            (replace(COORDINATOR, mode="tiered", version=483),),
        ]:
            self.assertFalse(self.waits(*arguments), arguments)


class WhileAlluxioStarts(OnNode):
    member = COORDINATOR

    def setUp(self):
        super().setUp()
        self.node.begin_serving()

    def test_only_the_boot_reports_that_the_node_is_ready(self):
        self.node.report_problem("registration", "a problem")
        self.node.report("ready")
        self.assertEqual(self.aws.requests("create-tags"), [])
        (self.home / BOOTED_FILE).write_text(self.aws.instance)
        self.node.report("ready")
        self.assertEqual(self.tagged(), "ready, but a problem")

    def test_the_watch_does_all_but_alluxios_duties(self):
        slot = Slot(0, "eni-1", "", PLACE.address)
        replace(CLUSTER, slots=[slot]).save(self.home)
        started, has_all = [], threading.Event()
        leaving = threading.Event()

        def start(duties, _stop):
            started.extend(duties)
            if "health" in duties:
                self.assertLessEqual({"scaling", "access", "failover"}, set(started))
                self.assertEqual({"alluxio", "preload"} & set(started), set())
                (self.home / BOOTED_FILE).write_text(self.aws.instance)
            if {"alluxio", "preload"} <= set(started):
                has_all.set()
                leaving.set()

        for name in ("proxy", "Handover", "Drain", "Access", "package_cache"):
            self.patch(f"starburst_node.watch.run.{name}")
        self.patch("starburst_node.watch.run._start", new=start)
        self.patch("starburst_node.watch.run._with_added_slots")
        with mock.patch.object(leaving, "wait", partial(has_all.wait, 30)):
            watch._run_with_engine(self.node, replace(COORDINATOR, mode="tiered", access_list="list"), leaving)
        self.assertTrue(has_all.is_set())


def workers(status, parallel="yes"):
    return {"StackResourceDetail": {"ResourceStatus": status, "Metadata": json.dumps({"ParallelBoot": parallel})}}


class FirstWorkers(OnNode):
    def wait(self, *polls, answers=lambda _: True):
        statuses = [[Instance(f"i-{at}", "", status) for at, status in enumerate(poll)] for poll in polls]
        ask = self.patch("starburst_node.system.aws.Aws.instances", side_effect=[NodeError("throttled"), *statuses])
        found = mock.Mock(
            groups=[mock.Mock(resource="Coordinators", generation=0, desired=2)],
            group=mock.Mock(generation=0, desired=3),
            slots=[mock.Mock(address="10.0.0.5"), mock.Mock(address="10.0.0.6")],
        )
        first_nodes.wait_for_coordinators(self.aws, found, answers)
        return ask.call_count - 1

    def test_they_wait_for_all_coordinators(self):
        self.assertEqual(self.wait(["ready"], ["ready", "booting"], ["ready", "ready, but slow"], []), 3)

    def test_without_any_status_they_wait_until_all_coordinators_answer(self):
        self.patch("starburst_node.boot.first_nodes.STATUS_SECONDS", new=0)
        answers = mock.Mock(side_effect=[False, False, True, False, True, True])
        self.assertEqual(self.wait(*[["", ""]] * 5, answers=answers), 2)

    def test_they_name_a_standby_that_fails(self):
        self.assertRaisesRegex(NodeError, "coordinator i-1$", self.wait, ["ready", "boot failed: configuring"])

    def test_later_workers_do_not_wait(self):
        for self.aws.answers["describe-stack-resource"], expected in [
            (workers("CREATE_IN_PROGRESS"), True),
            (workers("CREATE_IN_PROGRESS", "no"), False),
            (workers("CREATE_COMPLETE"), False),
            (workers("UPDATE_IN_PROGRESS"), False),
            (NodeError("Rate exceeded"), None),
        ]:
            self.assertIs(first_nodes.boot_together(self.aws), expected)

    def test_if_cloudformation_is_silent_they_wait_while_the_stack_may_be_new(self):
        for generation, minutes, expected in [(0, 5, True), (0, 61, False), (1, 5, False)]:
            created = (datetime.now(timezone.utc) - timedelta(minutes=minutes)).isoformat()
            self.assertEqual(first_nodes.is_new(mock.Mock(generation=generation, created=created)), expected)


class FirstCoordinators(OnNode):
    member = COORDINATOR

    def test_they_are_first_until_the_workers_are_created(self):
        for self.aws.answers["describe-stack-resource"], expected in [
            (NodeError("Resource Workers does not exist for stack analytics"), True),
            (workers("CREATE_IN_PROGRESS"), True),
            (workers("CREATE_COMPLETE"), False),
        ]:
            self.assertEqual(first_nodes.boot_together(self.aws), expected)

    def test_a_failure_of_alluxio_fails_them_although_their_group_is_complete(self):
        self.patch("starburst_node.system.aws.Aws.resource_metadata", return_value={})
        problem = Problem("alluxio-master", "it exits", seconds=0, cause="wrong settings")
        server = mock.Mock(advance=lambda: problem, has_proven_settings=lambda: False)
        start = partial(alluxio.start, self.node, replace(COORDINATOR, mode="tiered"), server)
        start(is_first=False)
        self.assertRaisesRegex(NodeError, "wrong settings", start, is_first=True)
