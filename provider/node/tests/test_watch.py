"""The duties and their error handling."""

from __future__ import annotations

import itertools
import threading
import time
from dataclasses import replace
from unittest import mock

from starburst_node.errors import NodeError
from starburst_node.facts import Slot
from starburst_node.own_queries import OwnQueries
from starburst_node.system import files
from starburst_node.system.trino import COUNTER, WAITING_TASKS, Counts, Trino
from starburst_node.watch import run, status
from starburst_node.watch.abandoned import AbandonedQueries
from starburst_node.watch.drain import Drain
from starburst_node.watch.duty import Duty, PollResult
from starburst_node.watch.health import Health
from starburst_node.watch.leaving import Coordinator, Worker
from starburst_node.watch.scaling import Scaling
from tests.world import CLUSTER, COORDINATOR, PLACE, WORKER, OnNode, workers_group


class Duties(OnNode):
    def test_hanging_or_failing_duty_does_not_stop_others(self) -> None:
        stop, turns = threading.Event(), threading.Semaphore(0)
        self.addCleanup(stop.set)
        # No status can be written there either.
        files.write(self.home / "full", "")
        for poll in (
            lambda: PollResult(stop.wait(), "", 0),
            mock.Mock(side_effect=KeyError),
            lambda: PollResult(turns.release(), "", 0.001),
        ):
            Duty("duty", poll, self.home / "full").start(stop)
        self.assertTrue(all(turns.acquire(timeout=30) for _ in range(3)))

    def test_a_cause_is_logged_once_and_shown_by_status(self) -> None:
        failures = [NodeError(f"Rate exceeded, request a{number}") for number in range(3)]
        duty = Duty("scaling", mock.Mock(side_effect=failures), self.home)
        with self.assertLogs("starburst") as logged:
            for _ in failures:
                duty.turn()
        self.assertEqual(len(logged.output), 1)
        self.assertRegex(status.describe(self.home), r"scaling, \d+ s ago\n.*\n.*Rate exceeded, request a2\n")


class Measuring(OnNode):
    read_workers = staticmethod(Trino.workers)

    def published(self, answers, successors=(), workers=2, draining=0):
        self.aws.calls.clear()
        self.aws.answers["describe-auto-scaling-groups"] = workers_group(threads="32", draining=draining)
        # Tests may connect to only one address, so that worker counts several times.
        answers = answers | {"/v1/announce": ["http://127.0.0.1:8080"]}
        self.patch("starburst_node.system.trino.Trino.workers", new=lambda *call: self.read_workers(*call) * workers)
        trino = Trino(CLUSTER.engine, "i-1", "localhost", self.serve(answers), "secret")
        scaling = Scaling(self.aws, trino, lambda: True, OwnQueries(trino), successors=lambda: list(successors))
        Duty("scaling", scaling.poll, self.home).turn()
        return [request["MetricData"][0]["Value"] for request in self.aws.requests("put-metric-data")]

    def test_queries_that_wait_for_memory_get_more_workers(self) -> None:
        times = {"totalScheduledTime": "1.00s", "elapsedTime": "1.00m", "blockedReasons": ["WAITING_FOR_MEMORY"]}
        answers = {
            "/metrics": f"{COUNTER.format('Submitted')} 4.0\n{COUNTER.format('Completed')} 0.0\n",
            "/v1/query": [{"queryId": str(number), "state": "RUNNING", "queryStats": times} for number in range(4)],
        }
        self.assertEqual(self.published(answers), [2])

    def test_queries_that_the_list_hides_are_counted(self) -> None:
        times = {"totalScheduledTime": "64.00m", "elapsedTime": "1.00m"}
        answers = {
            "/metrics": f"{COUNTER.format('Submitted')} 10.0\n{COUNTER.format('Completed')} 2.0\n",
            "/v1/query": [],
            "/v1/task": [{"taskStatus": {"taskId": "query.0.0.0", "state": "RUNNING"}, "stats": times}],
        }
        self.assertEqual(self.published(answers), [2])

    def with_waiting_tasks(self, running: int, queued: int = 0) -> dict[str, object]:
        counts = {"Submitted": running + queued, "Completed": 0, "Queued": queued}
        metrics = "".join(f"{COUNTER.format(kind)} {count}.0\n" for kind, count in counts.items())
        return {"/metrics": f"{metrics}{WAITING_TASKS} 7.0\n", "/v1/query": [], "/v1/task": []}

    def test_waiting_tasks_add_workers(self) -> None:
        self.assertEqual(self.published(self.with_waiting_tasks(40)), [2])

    def test_queued_queries_add_no_workers(self) -> None:
        self.assertEqual(self.published(self.with_waiting_tasks(2, queued=100)), [0])

    def test_booting_workers_are_not_doubled(self) -> None:
        self.assertEqual(self.published(self.with_waiting_tasks(40), workers=1), [0])

    def test_draining_workers_are_not_doubled(self) -> None:
        self.assertEqual(self.published(self.with_waiting_tasks(40), workers=8, draining=7), [0])

    def test_a_handover_counts_the_successor_and_removes_no_worker(self) -> None:
        self.assertEqual(self.published(self.with_waiting_tasks(2), successors=("127.0.0.1",)), [2])
        self.assertEqual(self.published(self.with_waiting_tasks(0)), [-1])
        self.assertEqual(self.published(self.with_waiting_tasks(0), successors=("127.0.0.1",)), [0])

    def test_malformed_response_publishes_nothing(self) -> None:
        self.assertEqual(self.published({"/v1/query": [{"other": "form"}]}), [])


class Draining(OnNode):
    def test_the_oldest_query_is_known_only_if_the_list_hides_none(self) -> None:
        for completed, age in [(9, 90), (8, None)]:
            answers = {
                "/metrics": f"{COUNTER.format('Submitted')} 10\n{COUNTER.format('Completed')} {completed}\n",
                "/v1/query": [{"state": "RUNNING", "queryStats": {"elapsedTime": "1.50m"}}, {"state": "FINISHED"}],
            }
            self.assertEqual(Trino(CLUSTER.engine, "", "", self.serve(answers), "").oldest_query("127.0.0.1"), age)

    def test_a_query_that_only_waits_for_its_client_holds_no_worker(self):
        answers = {
            "/metrics": f"{COUNTER.format('Submitted')} 10\n{COUNTER.format('Completed')} 9\n",
            "/v1/query": [{"state": "FINISHING", "queryStats": {"elapsedTime": "1.50m"}}],
        }
        self.assertEqual(Trino(CLUSTER.engine, "", "", self.serve(answers), "").oldest_query("127.0.0.1"), 0)

    def test_only_a_silent_reader_without_a_connection_is_abandoned(self):
        def query(name, kind, client):
            return {"queryId": name, "queryType": kind, "state": "RUNNING", "session": {"remoteUserAddress": client}}

        queries = [("gone", "SELECT", "10.1.0.1"), ("polls", "SELECT", "10.1.0.1"), ("writes", "INSERT", "10.1.0.1")]
        queries += [("pauses", "SELECT", "10.1.0.2"), ("pauses too", "SELECT", "10.1.0.3")]
        answers = {f"/v1/query/{name}": {"queryStats": {"lastHeartbeat": 0}} for name, _, _ in queries}
        answers["/v1/query"] = [query(*one) for one in queries]
        sockets = "0 0 10.0.0.5:18080 10.1.0.2:50001\n0 0 [::ffff:10.0.0.5]:8080 [::ffff:10.1.0.3]:50002 \n"
        self.patch("starburst_node.system.process.run", return_value=sockets)
        clock = self.patch("starburst_node.watch.abandoned.time").monotonic
        trino = Trino(CLUSTER.engine, "", "127.0.0.1", self.serve(answers), "")
        for balancers, expected in [("", [0, 0, 1, 0]), ("10.0.9.0/24", [0, 0, 0, 0])]:
            abandoned, found = AbandonedQueries(replace(COORDINATOR, load_balancers=balancers), trino), []
            for now, running in [(100, 5), (129, 5), (135, 5), (136, 4)]:
                clock.return_value = answers["/v1/query/polls"]["queryStats"]["lastHeartbeat"] = now
                found.append(abandoned.among(Counts(9, running)))
            self.assertEqual(found, expected)

    def test_shutdown_retry_or_new_query_resets_the_idle_time(self) -> None:
        self.patch("starburst_node.system.machine.runs")
        clock = self.patch("starburst_node.watch.leaving.time").monotonic
        trino = mock.Mock(**{"shut_down.side_effect": [NodeError("no answer"), None]})
        worker, unused = Worker(self.node, WORKER, CLUSTER, trino), []
        worker.refuse_work()
        for now, recent in [(30, ""), (40, ""), (50, "a"), (80, "a")]:
            clock.return_value, trino.queries_of_tasks.return_value = now, (set(), set(recent))
            unused.append(worker.observe().unused_for)
        self.assertEqual(unused, [0, 10, 0, 30])

    def test_heartbeats_go_on_while_the_hook_cannot_be_read(self) -> None:
        self.aws.answers["describe-auto-scaling-groups"] = workers_group()
        self.aws.answers["describe-lifecycle-hooks"] = NodeError("Rate exceeded")
        Drain(self.node, WORKER, CLUSTER, mock.Mock(), self.home).keep_hook_open()
        self.assertEqual(len(self.aws.requests("record-lifecycle-action-heartbeat")), 1)

    def test_a_coordinator_hands_over_only_an_address_that_it_still_holds(self) -> None:
        self.patch("starburst_node.watch.leaving.network").devices.return_value = {PLACE.client_address: "eth1"}
        self.patch("starburst_node.proxy.service.stop")
        slots = [Slot(0, "mine", "", PLACE.address), Slot(1, "standby", "", "b"), Slot(2, "third", "", "c")]
        for holder, moves in [("third", []), ("mine", ["standby"])]:
            self.aws.answers["describe-network-interfaces"] = {"NetworkInterfaces": [{"NetworkInterfaceId": holder}]}
            coordinator = Coordinator(self.node, COORDINATOR, replace(CLUSTER, slots=slots), mock.Mock(), self.home)
            coordinator.successor.slot = slots[1]
            coordinator.leave()
            requests = self.aws.requests("assign-private-ip-addresses")
            self.assertEqual([request["NetworkInterfaceId"] for request in requests], moves)

    def test_a_coordinator_learns_of_added_slots(self) -> None:
        slots = [Slot(0, "mine", "", PLACE.address), Slot(1, "added", "", "b")]
        replace(CLUSTER, slots=slots[:1]).save(self.home)
        self.aws.answers["describe-auto-scaling-groups"] = workers_group()
        self.patch("starburst_node.system.aws.Aws.slots", return_value=slots)
        self.patch("starburst_node.proxy.service.hold_new_queries")
        drain, leaving = self.patch("starburst_node.watch.run.Drain"), threading.Event()
        leaving.set()
        self.aws.answers["describe-stack-resource"] = NodeError("Rate exceeded")
        run._run_with_engine(self.node, replace(COORDINATOR, mode="embedded"), leaving)
        self.assertEqual(drain.call_args.args[2].slots, slots)

    def test_a_restarted_drain_keeps_its_deadline(self) -> None:
        files.write(self.home / "drain-began", str(time.monotonic() - 601))
        self.aws.answers["describe-auto-scaling-groups"] = workers_group()
        self.aws.answers["describe-lifecycle-hooks"] = {"LifecycleHooks": [{"NotificationMetadata": "600 fail"}]}
        self.patch("starburst_node.watch.status.note")
        self.patch("starburst_node.system.machine.runs", side_effect=[True] * 100_000)
        self.patch("starburst_node.system.alluxio.leader")
        self.patch("starburst_node.system.alluxio.decommission", side_effect=NodeError("no master"))
        Drain(
            self.node, WORKER, CLUSTER, mock.Mock(**{"queries_of_tasks.return_value": ({"a"}, {"a"})}), self.home
        ).run()
        self.assertEqual(self.tagged(), "not drained within 600 seconds")
        self.assertEqual([request["Status"] for request in self.aws.requests("signal-resource")], ["FAILURE"])
        self.assertEqual(len(self.aws.requests("complete-lifecycle-action")), 1)

    def test_a_hung_engine_ends_the_drain(self) -> None:
        self.aws.answers["describe-auto-scaling-groups"] = workers_group()
        self.patch("starburst_node.watch.drain.Duty")
        self.patch("starburst_node.system.alluxio.leader", return_value=None)
        self.patch("starburst_node.watch.drain.time").monotonic.side_effect = itertools.count(step=10)
        hung = "not drained: the engine has not answered for 180 seconds"
        for answers, expected in [([False], hung), ([False, False, True], "drained")]:
            self.patch("starburst_node.system.machine.runs", side_effect=[True] * 50 + [False])
            trino = mock.Mock(**{"queries_of_tasks.side_effect": NodeError("no answer")})
            trino.answers.side_effect = itertools.cycle(answers)
            Drain(self.node, WORKER, CLUSTER, trino, self.home).run()
            self.assertEqual(self.tagged(), expected)
        self.assertEqual(self.aws.requests("signal-resource"), [])


class Replacement(OnNode):
    def test_rebooted_node_requests_replacement(self) -> None:
        self.start_watch("i-1", "run")
        self.assertEqual(len(self.aws.requests("set-instance-health")), 1)

    def test_an_image_of_another_node_waits_for_its_boot(self) -> None:
        self.patch("threading.Event.wait", side_effect=TimeoutError)
        self.assertRaises(TimeoutError, self.start_watch, "i-other", "run")
        self.assertEqual(self.aws.calls, [])

    def test_restarted_watch_does_not_request_replacement(self) -> None:
        self.assertFalse(self.start_watch("i-1", "."))
        self.assertEqual(self.aws.requests("set-instance-health"), [])

    def test_rebooted_node_starts_no_other_duties(self) -> None:
        # The second time, only the watch has restarted.
        self.assertEqual([self.start_watch("i-1", "run") for _ in range(2)], [True, True])

    def test_the_watch_repeats_a_lost_report(self):
        repeat = self.patch("starburst_node.node.Node.repeat_lost_report")
        self.patch(
            "starburst_node.watch.run._start", side_effect=lambda duties, _: [poll() for poll in duties.values()]
        )
        self.start_watch("i-1", ".")
        repeat.assert_called_once()

    def start_watch(self, booted, folder):
        """Returns whether the node is leaving before its duties start. The group follows a request at once."""

        def start(duty, leaving):
            if duty._name == "replacement":
                duty.turn()
                leaving.set()

        self.node.metadata.is_terminating.return_value = False
        self.patch("starburst_node.watch.run.Duty.start", new=start)
        with_engine = self.patch("starburst_node.watch.run._run_with_engine")
        self.patch("starburst_node.settings.parse", return_value=WORKER)
        self.patch("starburst_node.paths.RUN", new=self.home / folder)
        files.write(self.home / "booted", booted)
        run.run(self.node, "")
        return with_engine.call_args.args[2].is_set()

    def test_node_that_recovers_before_replacement_is_ready(self) -> None:
        clock, answers = self.patch("time.monotonic", return_value=0), mock.Mock(side_effect=[False, True, True])
        self.patch("starburst_node.system.machine.kill")
        self.patch("starburst_node.watch.health.Exits")
        health = Health(self.node, {"presto": answers})
        for clock.return_value in (301, 302, 303):
            health.poll()
        tags = [request["Tags"][0]["Value"] for request in self.aws.requests("create-tags")]
        self.assertEqual(tags, ["ready, but presto does not answer", "unhealthy for five minutes", "ready"])
