"""Health, scaling, draining and catalogs, as tables."""

import unittest

from starburst_node.decide import catalogs, drain, health, scaling


class Health(unittest.TestCase):
    def test_a_hanging_service_is_killed_before_its_node_is_replaced(self) -> None:
        state, actions = health.State(0), []
        for now in range(400):
            decision = health.decide(state, "coordinator", ["presto", "alluxio"], now)
            state = decision.state
            if decision.kill or decision.replace_node:
                actions.append((now, decision.kill, decision.replace_node))
        self.assertEqual(actions, [(181, ("presto",), False), (301, (), True), (362, ("presto",), False)])

    def test_the_s3_interface_is_killed_after_a_minute(self) -> None:
        kills = [health.decide(health.State(0), "worker", ["alluxio-proxy"], now).kill for now in (60, 61)]
        self.assertEqual(kills, [(), ("alluxio-proxy",)])

    def test_one_answer_resets_both_timers(self) -> None:
        silent = health.decide(health.State(0), "worker", ["presto"], 160).state
        self.assertEqual(health.decide(silent, "worker", [], 170).state, health.State(170))

    def test_each_service_has_its_own_timer(self) -> None:
        state = health.decide(health.State(0), "worker", ["alluxio"], 179).state
        decision = health.decide(state, "worker", ["presto", "alluxio"], 181)
        self.assertEqual((decision.kill, decision.problem), (("alluxio",), "alluxio does not answer"))


class Scaling(unittest.TestCase):
    def test_missing_workers(self) -> None:
        usual, stops = scaling.Rule(32), scaling.Rule(32, usual_minimum=2, idle_stop=1800)
        for name, rule, load, missing in [
            ("no query", usual, scaling.Load(3, 0, 0, 8), -3),
            ("a short query since the last poll", usual, scaling.Load(3, 0, 0, 0), -2),
            ("four fifths busy", usual, scaling.Load(5, 9, 128, 0), 0),
            ("saturated workers double at most", usual, scaling.Load(2, 8, 64, 0), 2),
            ("a first query", usual, scaling.Load(0, 1, 0, 0), 1),
            ("a first query brings the minimum", stops, scaling.Load(0, 1, 0, 0), 2),
            ("before the idle stop", stops, scaling.Load(2, 0, 0, 1499), 0),
            ("at the idle stop", stops, scaling.Load(2, 0, 0, 1500), -2),
            ("a new coordinator starts none", stops, scaling.Load(0, 0, 0, 0), 0),
            ("idle at the group's minimum", usual, scaling.Load(2, 0, 0, 0, minimum=2), 0),
            ("idle above it", usual, scaling.Load(5, 0, 0, 0, minimum=2), -3),
            ("eight queries wait for memory", usual, scaling.Load(4, 8, 8, 0, waits_for_memory=True), 4),
            ("one query waits for memory", usual, scaling.Load(4, 1, 1, 0, waits_for_memory=True), 0),
        ]:
            with self.subTest(name):
                self.assertEqual(scaling.decide(rule, load).missing_workers, missing)

    def test_only_the_last_minute_of_a_query_counts(self) -> None:
        def looks(worked: int, threads: int) -> list[dict[str, scaling.Work]]:
            return [{"query": scaling.Work(worked + threads * second, 3600 + second)} for second in range(0, 80, 8)]

        self.assertEqual(scaling.busy_threads(looks(worked=0, threads=32)), 32)
        self.assertEqual(scaling.busy_threads(looks(worked=32 * 3600, threads=0)), 0)
        self.assertEqual(scaling.busy_threads([{}, {"young": scaling.Work(40, 5)}]), 8)

    def test_the_text_of_a_tag_is_not_evaluated(self) -> None:
        for tag in ("", "0", "900*2", "32 1+1 600", "32 1 600*2", "1 2 3 4"):
            self.assertIsNone(scaling.Rule.parse(tag), tag)
        self.assertEqual(drain.Terms.parse("9*9 terminate"), drain.Terms(1800, fails_update=False))


class Drain(unittest.TestCase):
    def test_drain_decisions(self) -> None:
        terms = drain.Terms.parse("60 fail")
        for role, seen, elapsed, action, status in [
            ("worker", drain.Observation(True, 2), 0, "WAIT", "draining, 2 queries left"),
            ("worker", drain.Observation(True, 0), 0, "WAIT", "draining"),
            ("worker", drain.Observation(True, 0, unused_for=25, oldest_query=3), 25, "LEAVE", "drained"),
            ("worker", drain.Observation(True, 0, unused_for=50, oldest_query=40), 50, "WAIT", "draining"),
            ("worker", drain.Observation(True, 0, unused_for=50, oldest_query=None), 50, "WAIT", "draining"),
            ("worker", drain.Observation(False, None), 99, "LEAVE", "drained"),
            ("worker", drain.Observation(True, 1), 60, "FAIL_AND_LEAVE", "not drained within 60 seconds"),
            ("coordinator", drain.Observation(True, None), 0, "WAIT", "draining"),
            ("coordinator", drain.Observation(True, 0), 0, "WAIT", "draining"),
            ("coordinator", drain.Observation(True, 0, unused_for=1), 1, "LEAVE", "drained"),
        ]:
            self.assertEqual(drain.decide(role, terms, seen, elapsed), drain.Decision(drain.Action[action], status))

    def test_drain_waits_while_the_timeout_is_unknown(self) -> None:
        self.assertIs(drain.decide("worker", None, drain.Observation(True, 1), 9999).action, drain.Action.WAIT)


class Catalogs(unittest.TestCase):
    def test_action_by_role_and_state(self) -> None:
        for role, facts, action in [
            ("worker", "", "NOTHING"),
            ("worker", "changed", "WRITE_LOGINS"),
            ("coordinator", "reported active workers", "NOTHING"),
            ("coordinator", "active workers", "RUN_STATEMENTS"),
            ("coordinator", "changed active", "NOTHING"),
            ("coordinator", "changed reported", "RESTART"),
            ("coordinator", "", "REPORT"),
        ]:
            seen = catalogs.Observation(*(fact in facts for fact in ("changed", "reported", "active", "workers")))
            self.assertEqual(catalogs.decide(role, seen).action.name, action, (role, facts))

    def test_a_catalog_counts_as_refused_once_trino_has_ended(self) -> None:
        log = "-- Loading catalog a --\n-- Loading catalog b --\n-- Added catalog b using connector tpch --\n"
        self.assertEqual(catalogs.refused(log), set())
        self.assertEqual(catalogs.refused(log + "ERROR\tmain\n"), {"a"})
