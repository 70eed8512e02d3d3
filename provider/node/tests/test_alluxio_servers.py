"""Alluxio's servers at boot and under the watch: the journal, other masters, and what fails a boot."""

import itertools
from dataclasses import replace
from unittest import mock

from starburst_node import paths
from starburst_node.alluxio_servers import journal, master, server
from starburst_node.alluxio_servers.server import Problem
from starburst_node.alluxio_servers.worker import Worker
from starburst_node.boot import alluxio as boot
from starburst_node.boot import trino
from starburst_node.errors import NodeError
from starburst_node.facts import Leader, S3Secrets
from starburst_node.render import alluxio as render
from starburst_node.render import properties, unit
from starburst_node.render.memory import Shares
from starburst_node.system import files
from starburst_node.system.machine import ServiceState
from starburst_node.watch import run
from starburst_node.watch.alluxio import Servers
from starburst_node.watch.health import Health
from tests.world import CLUSTER, COORDINATOR, PLACE, WORKER, OnNode

TIERED = replace(COORDINATOR, mode="tiered")
ALONE = replace(PLACE, address="10.0.0.4")
OF_THREE = replace(ALONE, coordinators=("10.0.0.4", "10.0.0.7", "10.0.0.8"))
SHARES = Shares(1024, 512, 256, 0)
LEADER = Leader(1, {}, ["/bucket/alluxio"])
CORRUPT = """ERROR ProcessUtils Uncaught exception while running Alluxio master
Caused by: java.lang.IllegalStateException: 10.0.0.4_19200@group-ABB3109A44C1: Failed to initRaftLog.
\tat org.apache.ratis.server.impl.ServerState.initRaftLog(ServerState.java:222)
"""
EXITED = Problem("alluxio", "alluxio exited with status 255", 0)
RUNNING, STOPPED = ServiceState(is_active=True), ServiceState(is_active=False)


class WithServers(OnNode):
    def setUp(self):
        super().setUp()
        self.journal = self.home / "journal"
        for name, path in [
            ("paths.LOGS", self.home),
            ("paths.ALLUXIO", self.home),
            ("paths.HOME", self.home / "disk"),
            ("render.alluxio.JOURNAL", self.journal),
            ("render.alluxio.SITE", self.home / "site"),
            ("alluxio_servers.journal.JOURNAL", self.journal),
            ("alluxio_servers.journal.FIRST_BACKUP", self.home / "first/backup"),
            ("alluxio_servers.master.ROOT_MOUNT", self.home / "root_mount"),
            ("alluxio_servers.master.PROVEN", self.home / "proven"),
        ]:
            self.patch(f"starburst_node.{name}", new=path)
        for name in ("files.give", "machine.stop", "machine.java_home", "alluxio.proxy_answers"):
            self.patch(f"starburst_node.system.{name}")
        files.write(self.home / "lib/alluxio-underfs-local-2.9.4.jar", "")
        self.patch("starburst_node.system.alluxio.master_hangs", return_value=False)
        self.patch("starburst_node.render.memory.share", return_value=SHARES)
        self.clock = self.patch("time.monotonic", return_value=0)
        self.started = self.patch("starburst_node.system.machine.start")
        self.state = self.patch("starburst_node.system.machine.state", return_value=RUNNING)
        self.tool = self.patch("starburst_node.system.alluxio.tool")
        self.first_request = self.patch("starburst_node.system.alluxio.create_proxy_folder")
        self.leader = self.patch("starburst_node.system.alluxio.leader", return_value=LEADER)
        self.listening = {ALONE.address}
        self.patch("starburst_node.system.alluxio.master_answers", side_effect=self.listening.__contains__)
        self.published = self.patch("starburst_node.system.web.answer", return_value="")

    def write_journal(self, place, *names):
        files.write(master.ROOT_MOUNT, TIERED.root_mount)
        members = "".join(f"\n\x0e{address}_19200\x12\x0e{address}:19200" for address in place.coordinators)
        for name in ("current/raft-meta.conf", *(names or ["current/log_inprogress_0"])):
            files.write(self.journal / "raft/group" / name, members)

    def master(self, place=ALONE):
        files.write(render.SITE, f"{render.MEMBERS}={render.members(place)}\n")
        return master.Master(TIERED, place, SHARES)

    def set_aside(self):
        return [folder.parent for folder in self.home.glob("**/journal-*")]


class Journal(WithServers):
    def exit_with(self, running, text):
        with (self.home / "alluxio.log").open("a") as log:
            log.write(text)
        self.state.return_value = ServiceState(is_active=False, status=255)
        return running.advance().text

    def test_damaged_journal_is_set_aside_once(self):
        self.write_journal(ALONE)
        running = self.master()
        self.assertIsNone(running.advance())
        self.assertEqual(self.exit_with(running, CORRUPT), "Alluxio starts with a new journal")
        self.assertTrue(journal.is_empty())
        self.write_journal(ALONE)
        self.clock.return_value = master.REPAIR_SECONDS
        self.assertEqual(self.exit_with(running, "BindException\n"), EXITED.text)
        self.assertEqual((self.set_aside(), journal.is_empty()), ([self.home], False))

    def test_a_new_journal_gets_the_folder_of_the_proxy(self):
        running = self.master()
        for mounts, calls in [(LEADER.mounts, 1), (LEADER.mounts, 1), ([], 2)]:
            self.leader.return_value = replace(LEADER, mounts=mounts)
            self.assertIsNone(running.advance())
            self.assertEqual(self.first_request.call_count, calls)

    def test_other_failures_keep_the_journal(self):
        self.write_journal(ALONE)
        running, self.leader.return_value = self.master(), None
        for self.clock.return_value in (0, 86400):
            self.assertIn("no leader", running.advance().text)
        self.assertEqual(self.exit_with(running, "Journal replay error\nOutOfMemoryError\n"), EXITED.text)
        self.assertEqual(self.set_aside(), [])

    def test_missing_checkpoint_counts_as_damage(self):
        self.write_journal(ALONE, "current/log_543-564", "current/log_inprogress_565")
        self.assertTrue(journal.lacks_beginning())
        self.write_journal(ALONE, "sm/snapshot.2_548/MOUNT_TABLE")
        self.assertFalse(journal.lacks_beginning())
        files.remove(self.journal / "raft/group/sm")
        self.master().advance()
        self.assertEqual(self.set_aside(), [self.home])

    def test_oversized_journal_moves_to_the_root_volume(self):
        self.write_journal(ALONE)
        paths.HOME.mkdir()
        self.patch("starburst_node.system.files.free_mib", side_effect=lambda path: 9000 * (path == paths.HOME))
        for used, expected in [(2**30, []), (100, [paths.HOME])]:
            self.patch("starburst_node.system.files.used_bytes", return_value=used)
            self.master().advance()
            self.assertEqual(self.set_aside(), expected)

    def test_a_boot_frees_a_full_volume_before_it_writes_there(self):
        self.write_journal(ALONE)
        paths.HOME.mkdir()
        self.patch("starburst_node.system.files.free_mib", side_effect=lambda path: 9000 * (path == paths.HOME))
        self.patch("starburst_node.system.files.used_bytes", return_value=100)
        self.patch("starburst_node.boot.trino.network")
        storage = self.patch("starburst_node.boot.trino.storage")
        storage.forget_earlier_generation.side_effect = lambda _: self.assertFalse(self.journal.exists())
        trino._find_place(self.node, TIERED, mock.MagicMock())
        self.assertEqual(self.set_aside(), [paths.HOME])

    def test_journal_stays_if_the_root_volume_is_full(self):
        self.write_journal(ALONE)
        paths.HOME.mkdir()
        self.patch("starburst_node.system.files.free_mib", return_value=0)
        self.patch("starburst_node.system.files.used_bytes", return_value=100)
        self.assertIn("ec2.rootVolume.sizeGiB", self.master().advance().cause)
        self.assertEqual((self.set_aside(), journal.is_empty()), ([], False))

    def test_a_failed_repair_is_continued(self):
        self.write_journal(ALONE)
        running = self.master()
        running.advance()
        self.tool.side_effect = NodeError("the format failed")
        self.exit_with(running, CORRUPT)
        self.tool.side_effect = None
        self.started.reset_mock()
        running.advance()
        self.assertEqual([call.args[0] for call in self.started.call_args_list], ["alluxio"])

    def test_new_journal_does_not_reuse_block_ids(self):
        for now in (1.8e9, 1.8e9 + 60):
            self.patch("time.time", return_value=now)
            journal.create(has_workers=True, is_guarded=True)
        journal.create(has_workers=False, is_guarded=True)
        first, second = (int(call.args[2]) for call in self.tool.call_args_list if len(call.args) == 3)
        self.assertEqual((second - first, 2**32 <= first < 2**39), (60_000, True))

    def test_no_master_starts_if_it_could_reuse_block_ids(self):
        files.remove(self.home / "lib")
        self.assertIn("without block-ids, set presto.disabledGuards", self.master().advance().cause)
        self.started.assert_not_called()
        self.assertIsNone(master.Master(replace(TIERED, disabled_guards="block-ids"), ALONE, SHARES).advance())

    def test_leader_checkpoints_a_long_journal(self):
        for size, leader, count in [(100, LEADER, 0), (2**27, None, 0), (2**27, LEADER, 1)]:
            self.patch("starburst_node.alluxio_servers.journal.bytes_since_checkpoint", return_value=size)
            self.leader.return_value = leader
            run._duties_of_alluxio(self.node, TIERED, ALONE)["checkpoints"]()
            self.assertEqual(self.tool.call_count, count)


class Members(WithServers):
    def publish(self, place):
        master.publish(self.home, TIERED, place)
        self.published.return_value = files.read(self.home / "public/journal")

    def test_new_master_waits_for_outdated_masters(self):
        self.listening.add("10.0.0.7")
        self.publish(ALONE)
        self.assertTrue(self.master(OF_THREE).advance().is_tolerated)
        self.started.assert_not_called()
        self.publish(OF_THREE)
        self.assertIsNone(self.master(OF_THREE).advance())

    def test_the_last_master_waits_for_the_removed_ones(self):
        self.write_journal(OF_THREE)
        self.listening.add("10.0.0.8")
        self.assertIn("10.0.0.8", self.master().advance().text)
        self.listening.remove("10.0.0.8")
        self.assertIsNone(self.master().advance())
        self.assertEqual(self.set_aside(), [self.home])

    def test_an_upgrade_keeps_the_journal_and_the_majority(self):
        self.write_journal(OF_THREE)
        self.listening.update(OF_THREE.coordinators)
        self.assertIsNone(self.master(OF_THREE).advance())
        self.assertEqual(self.set_aside(), [])


class Boot(WithServers):
    def fails(self, problem, status, *, mode="tiered", is_proven=False):
        self.clock.side_effect = itertools.count(step=5)
        self.aws.answers["describe-stack-resource"] = {"StackResourceDetail": {"ResourceStatus": status}}
        failing = mock.Mock(**{"advance.return_value": problem, "has_proven_settings.return_value": is_proven})
        try:
            boot.start(self.node, replace(TIERED, mode=mode), failing, is_first=False)
        except NodeError as error:
            return str(error)
        return ""

    def test_only_untried_settings_fail_a_tiered_node(self):
        files.write(self.home / "alluxio.log", "ERROR Uncaught exception while running\njava.net.BindException: x\n")
        for status in ("CREATE_IN_PROGRESS", "UPDATE_IN_PROGRESS"):
            self.assertEqual(self.fails(EXITED, status), f"{EXITED.text}: BindException: x")
        for problem in (EXITED, Problem("alluxio", "no leader", 300)):
            self.assertEqual(self.fails(problem, "UPDATE_COMPLETE"), "")
            self.assertEqual(self.fails(problem, "UPDATE_IN_PROGRESS", is_proven=True), "")
            self.assertIn(problem.text, self.fails(problem, "UPDATE_COMPLETE", mode="cluster"))

    def test_long_replay_does_not_fail_an_upgrade(self):
        self.write_journal(ALONE)
        self.leader.return_value = None
        for size, expected in [(100, True), (2**30, False)]:
            self.patch("starburst_node.alluxio_servers.journal.bytes_since_checkpoint", return_value=size)
            self.assertEqual(bool(self.fails(self.master().advance(), "UPDATE_IN_PROGRESS")), expected)

    def test_settings_are_proven_by_a_working_master(self):
        self.assertFalse(self.master().has_proven_settings())
        self.master().advance()
        self.assertEqual([self.master(place).has_proven_settings() for place in (ALONE, OF_THREE)], [True, False])

    def test_tiered_worker_boots_without_a_leader(self):
        self.patch("starburst_node.system.alluxio.worker_answers", return_value=False)
        for self.leader.return_value, expected in [(None, False), (LEADER, True)]:
            problem = Worker(replace(WORKER, mode="tiered"), PLACE, SHARES).advance()
            self.assertEqual(bool(self.fails(problem, "UPDATE_IN_PROGRESS")), expected)


class LostLeadership(WithServers):
    def test_the_master_exits_and_is_restarted(self):
        self.assertIn("alluxio.master.journal.exit.on.demotion=true\n", render.site(TIERED, OF_THREE, S3Secrets()))
        self.master(OF_THREE).advance()
        call = self.started.call_args_list[0]
        text = unit.service(*call.args, {}, call.kwargs["settings"])
        self.assertEqual(properties.read(text)["Restart"], "always")

    def test_a_boot_waits_for_the_restart(self):
        self.state.side_effect = [STOPPED, STOPPED, replace(RUNNING, restarts=1)]
        boot.start(self.node, replace(TIERED, mode="cluster"), self.master(OF_THREE), is_first=False)
        self.assertEqual(self.state.call_count, 3)

    def test_boot_does_not_wait_for_an_exited_worker(self):
        self.patch("starburst_node.system.alluxio.worker_answers", return_value=False)
        self.state.return_value = STOPPED
        self.assertEqual(Worker(WORKER, PLACE, SHARES).advance(), Problem("alluxio", "alluxio exited with status 0", 0))


class Watch(WithServers):
    member = COORDINATOR

    def test_status_shows_a_problem_until_it_is_resolved(self):
        failing = mock.Mock(**{"advance.return_value": EXITED})
        duty = Servers(self.node, failing)
        for self.clock.return_value in (10, 40, 50):
            duty.poll()
        failing.advance.return_value = None
        Servers(replace(self.node), failing).poll()
        tags = [request["Tags"][0]["Value"] for request in self.aws.requests("create-tags")]
        self.assertEqual(tags, [f"ready, but {EXITED.text}", "ready"])

    def test_a_cause_is_logged_once(self):
        duty = Servers(self.node, mock.Mock(advance=lambda: replace(EXITED, cause="no room")))
        with self.assertLogs(master.log) as logs:
            duty.poll()
            duty.poll()
        self.assertEqual([line.endswith("no room") for line in logs.output], [True])

    def test_status_shows_an_unresponsive_engine(self):
        answers = mock.Mock(return_value=False)
        self.patch("starburst_node.watch.health.Exits")
        health, servers = Health(self.node, {"presto": answers}), Servers(self.node, mock.Mock(advance=lambda: EXITED))
        for self.clock.return_value, answers.return_value in [(10, False), (40, False), (50, True)]:
            health.poll()
            servers.poll()
        tags = [request["Tags"][0]["Value"] for request in self.aws.requests("create-tags")]
        problems = ["presto does not answer", f"{EXITED.text}; presto does not answer", EXITED.text]
        self.assertEqual(tags, [f"ready, but {problem}" for problem in problems])

    def test_a_lost_status_is_sent_again(self):
        tag = self.patch("starburst_node.system.aws.Aws.tag", side_effect=[NodeError("503"), NodeError("503"), None])
        replace(self.node).report("ready")
        self.assertRaises(NodeError, self.node.repeat_lost_report)
        for _ in range(2):
            self.node.repeat_lost_report()
        self.assertEqual([call.args[-1] for call in tag.call_args_list], ["ready"] * 3)

    def test_a_single_master_that_stops_leading_is_restarted(self):
        kill = self.patch("starburst_node.system.machine.kill")
        for place, expected in [(OF_THREE, 0), (ALONE, 1)]:
            running = self.master(place)
            for self.clock.return_value, self.leader.return_value in [
                (0, LEADER),
                (170, None),
                (190, None),
                (999, None),
            ]:
                running.advance()
            self.assertEqual(kill.call_count, expected)

    def test_unhealthy_alluxio_does_not_replace_a_tiered_node(self):
        kill = self.patch("starburst_node.system.machine.kill")
        self.patch("starburst_node.watch.health.of_alluxio", return_value={server.PROXY: lambda: False})
        self.patch("starburst_node.watch.health.of_trino", return_value={"presto": lambda: True})
        duties = run._duties(self.node, TIERED, replace(CLUSTER, place=ALONE), mock.Mock())
        duties |= run._duties_of_alluxio(self.node, TIERED, ALONE)
        self.clock.return_value = 3600
        duties["health"]()
        duties["health of Alluxio"]()
        self.assertEqual((kill.call_count, self.aws.calls), (1, []))
