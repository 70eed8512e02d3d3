"""Blue/green updates: checks, the new coordinator's stages, and the old one's handover."""

import itertools
import json
from dataclasses import dataclass, replace
from unittest import mock

from starburst_node import catalog_files, engines
from starburst_node.blue_green import checks, comparison, stage
from starburst_node.blue_green.handover import Handover
from starburst_node.blue_green.takeover import Takeover
from starburst_node.boot import access, run, storage, topology
from starburst_node.boot.trino import _prepare_handover
from starburst_node.decide import failover
from starburst_node.errors import NodeError
from starburst_node.facts import Slot
from starburst_node.node import Cluster
from starburst_node.proxy.service import Status
from starburst_node.system import files
from starburst_node.system.trino import TIMED_OUT, Counts
from starburst_node.watch import run as watch
from starburst_node.watch.failover import Failover
from tests.world import COORDINATOR, PLACE, PROJECT, OnNode

OLD, NEW = ["a-Coordinators-X", "a-Workers-X"], ["a-Coordinators-generation-1", "a-Workers-generation-1"]
BLUE, GREEN = Slot(0, "eni-blue", "", "10.0.0.5"), Slot(0, "eni-green", "", "10.0.0.7")
READY = Status(takes_queries=True, serves_https=False)


def group(name, desired=1):
    tags = {"aws:cloudformation:logical-id": name.split("-")[1], "starburst:green-slots": "eni-green,-"}
    return {
        "AutoScalingGroupName": name,
        "MinSize": 0,
        "DesiredCapacity": desired,
        "Instances": [{"InstanceId": "i-1", "LifecycleState": "InService"}] if name == OLD[0] else [],
        "Tags": [{"Key": key, "Value": value} for key, value in tags.items()],
    }


def old_worker(state):
    instance = {"InstanceId": "i-old", "State": {"Name": state}}
    return {"Reservations": [{"Instances": [instance | {"PrivateIpAddress": "10.0.0.9"}, instance]}]}


def answering(*responses):
    return mock.Mock(responses=lambda *_: (response for response in responses))


class Checks(OnNode):
    def test_nodes_refuse_what_the_plugin_refuses(self):
        samples = json.loads((PROJECT / "tests/corpus/checks.json").read_text())
        self.assertEqual(checks.first_failure(answering({}), samples["accepted"]), "")
        for sql in samples["refused"]:
            self.assertEqual(checks.first_failure(None, [sql]), "presto.checks[0]: a check may only read", sql)

    def test_trino_gets_a_check_without_its_last_semicolon(self):
        trino = mock.Mock(responses=mock.Mock(return_value=(response for response in [{}])))
        self.assertEqual(checks.first_failure(trino, ["\ufeff-- one\nSELECT ';' ; /* ; */ -- done\n"]), "")
        self.assertEqual(trino.responses.call_args.args[1], "-- one\nSELECT ';'")

    def test_only_an_error_or_a_single_false_or_null_fails(self):
        for responses, problem in [
            ([{"data": [[0]]}], ""),
            ([{"data": [[False]]}, {"data": [[True]]}], ""),
            ([{}, {"data": [[False]]}, {}], "the result is false"),
            ([{"data": [[None]]}], "the result is NULL"),
            ([{"data": [[None, 1]]}], ""),
            ([{"data": [[1]]}, {"error": {"message": "Division by zero"}}], "Division by zero"),
        ]:
            self.assertEqual(checks.first_failure(answering(*responses), ["SELECT 1"]).partition(": ")[2], problem)


class TwoGenerations(OnNode):
    def setUp(self):
        super().setUp()
        self.aws.answers.update(
            {
                "describe-auto-scaling-groups": {"AutoScalingGroups": list(map(group, OLD + NEW))},
                "describe-instances": old_worker("running"),
                "describe-lifecycle-hooks": {"LifecycleHooks": [{"NotificationMetadata": "600 terminate"}]},
                "describe-network-interfaces": {
                    "NetworkInterfaces": [{"NetworkInterfaceId": GREEN.interface, "PrivateIpAddress": GREEN.address}]
                },
            }
        )
        self.stack_is("UPDATE_IN_PROGRESS", OLD)
        self.holder = self.patch("starburst_node.system.aws.Aws.holder", return_value="")
        self.patch("starburst_node.system.network.devices", return_value={PLACE.client_address: mock.Mock()})
        self.commands = self.patch("starburst_node.system.process.run")
        self.patch("starburst_node.system.network._has_rule", return_value=False)
        self.routes = ["waiting"]
        self.patch("starburst_node.proxy.service.default_route", side_effect=lambda: self.routes[-1])
        self.patch("starburst_node.proxy.service.route_new_queries", side_effect=self.routes.append)

    def stack_is(self, status, names):
        outputs = [{"OutputKey": "CoordinatorAutoScalingGroupName", "OutputValue": names[0]}]
        self.aws.answers["describe-stacks"] = {"Stacks": [{"StackStatus": status, "Outputs": outputs}]}

    def deleted(self):
        return [request["AutoScalingGroupName"] for request in self.aws.requests("delete-auto-scaling-group")]


@dataclass(frozen=True)
class Engines:
    """The engines of both sets. `errors` has their answers, by host and by the statement's first word."""

    errors: dict
    response: dict
    has_login: bool = False
    address: str = GREEN.address

    def workers(self, _coordinator):
        return ["10.0.0.8"]

    def responses(self, *_):
        yield self.response

    def execute(self, _user, statement, host="new"):
        if host == "old" and self.has_login:
            raise NodeError("status 403")
        error = self.errors.get(f"{host} {statement.split()[0]}", "")
        if isinstance(error, Exception):
            raise error
        return error.pop(0) if isinstance(error, list) else error


class OldStandby(TwoGenerations):
    def test_new_standbys_take_over_first(self):
        self.patch("starburst_node.system.network.devices", return_value={BLUE.address: mock.Mock()})
        self.patch(
            "starburst_node.watch.failover.Failover._observe",
            return_value=failover.Observation(False, False, False, True),
        )
        self.patch("starburst_node.system.network.add_address")
        clock = self.patch("time.monotonic")
        for names, self.holder.return_value, expected in [
            (OLD + NEW, "", 60),
            (OLD + NEW, "eni-old", 30),
            (OLD, "", 30),
        ]:
            self.aws.answers["describe-auto-scaling-groups"] = {"AutoScalingGroups": list(map(group, names))}
            duty = Failover(self.node, Cluster(PLACE, None, [BLUE], False), BLUE, None)
            for clock.return_value in range(100):
                if "taking its address" in duty.poll().decided:
                    break
            self.assertEqual(clock.return_value, expected)
            self.assertLessEqual(len(self.aws.requests("describe-auto-scaling-groups")), 2)
            self.aws.calls.clear()

    def test_a_reboot_does_not_signal_for_the_new_group(self):
        watch._report_reboot(self.node)
        self.assertEqual((self.aws.requests("signal-resource"), (self.home / watch.REBOOTED).exists()), ([], True))


class OnNewCoordinator(TwoGenerations):
    settings = COORDINATOR

    def setUp(self):
        super().setUp()
        self.patch("starburst_node.system.aws.Aws.resource_metadata", return_value={"Checks": '["SELECT 1"]'})
        self.loaded = self.patch(f"{catalog_files.__name__}.Loaded.load", return_value=mock.Mock(left_out={}))()
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home)
        files.write(self.home / "catalog/crm.properties", "")
        # The old coordinator serves this folder.
        public = self.home / "public"
        self.patch("starburst_node.system.web.answer", new=lambda url, *_: files.read(public / url.split("/")[-1]))
        stage.publish(self.home, stage.UNCHECKED)

    def stage_after(self, polls, response=None, errors=None, **engines_have):
        trino = Engines(errors or {}, response or {}, **engines_have)
        place = replace(
            PLACE, address=GREEN.address, coordinators=(GREEN.address,), generation=1, old_coordinators=("old",)
        )
        cluster = Cluster(place, engines.create("trino", 483), [GREEN], False)
        takeover = Takeover(self.node, self.settings, cluster, trino, self.home)
        for _ in range(polls):
            takeover.poll()
        return stage.own(self.home)


class OldWorkers(TwoGenerations):
    def test_an_address_that_a_new_node_gets_is_unblocked(self):
        blocked = set()
        self.patch("starburst_node.system.network.block", new=blocked.update)
        self.patch("starburst_node.system.network.unblock", new=blocked.difference_update)
        cluster = Cluster(replace(PLACE, generation=1), None, [GREEN], False)
        takeover = Takeover(self.node, COORDINATOR, cluster, None, self.home)
        takeover.poll()
        self.assertEqual(blocked, {"10.0.0.9"})
        # The old group lists a lost worker until its lifecycle hook expires.
        self.aws.answers["describe-instances"] = old_worker("terminated")
        new_workers = self.aws.answers["describe-auto-scaling-groups"]["AutoScalingGroups"][-1]
        new_workers["Instances"] = [{"InstanceId": "i-2", "LifecycleState": "Pending"}]
        takeover.poll()
        self.assertEqual(blocked, set())


class Comparison(OnNewCoordinator):
    def result(self, errors, **engines_have):
        stage.publish(self.home, stage.UNCHECKED)
        return self.stage_after(1, errors=errors, **engines_have)

    def test_the_new_set_must_answer_a_query(self):
        for errors in [{"new SELECT": "no"}, {"new SELECT": NodeError("no")}, {"new SELECT": "no", "old SELECT": "x"}]:
            self.assertEqual(self.result(errors), "failed: the new nodes do not answer a query as starburst-node: no")

    def test_only_a_changed_script_or_folder_may_drop_a_catalog(self):
        comparison.publish_custom_catalogs(self.home, self.settings, [])
        (self.home / "catalog/crm.properties").unlink()
        self.assertEqual(self.result({"new SHOW": "not found"}), "failed: catalogs.crm: not found")
        self.settings = replace(self.settings, script="s3://bucket/other.sh")
        self.assertEqual(self.result({"new SHOW": "not found"}), stage.PASSED)

    def test_a_listed_catalog_may_be_removed(self):
        comparison.publish_custom_catalogs(self.home, self.settings, ["crm"])
        (self.home / "catalog/crm.properties").unlink()
        self.assertEqual(self.result({"new SHOW": "not found"}), stage.PASSED)

    def test_rules_that_deny_the_node_on_both_sets_pass(self):
        denied = {f"{host} {word}": "Access Denied" for host in ("new", "old") for word in ("SELECT", "SHOW")}
        self.assertEqual(self.result(denied), stage.PASSED)
        self.assertRegex(self.result(denied | {"old SHOW": ""}), "^failed: catalogs.crm")

    def test_a_custom_login_is_not_compared(self):
        files.write(self.home / "config.properties", "http-server.authentication.type=PASSWORD")
        errors = {"new SELECT": NodeError("status 403")}
        self.assertEqual(self.result(errors), stage.PASSED)
        self.assertRegex(self.result(errors, has_login=True), "^failed")

    def test_a_catalog_may_fail_only_if_it_fails_on_the_old_set(self):
        both = {"new SHOW": "wrong password", "old SHOW": "no route"}
        self.assertEqual(self.result({"new SHOW": "wrong password"}), "failed: catalogs.crm: wrong password")
        self.assertEqual([self.result(both), self.result(both, has_login=True)], [stage.PASSED] * 2)
        self.assertEqual(self.result(dict.fromkeys(both, TIMED_OUT)), stage.PASSED)

    def test_catalog_failure_counts_if_old_nodes_do_not_answer(self):
        errors = {"new SHOW": "no", "old SHOW": "no"}
        for of_old in [{"old SELECT": TIMED_OUT}, {"old SELECT": "still initializing"}, {"old SHOW": TIMED_OUT}]:
            self.assertRegex(self.result(errors | of_old), "^failed")
        self.assertRegex(self.result(errors | {"old SHOW": NodeError("no answer")}), "^failed")

    def test_a_slow_first_answer_passes(self):
        self.assertEqual(self.result({"new SELECT": ["timeout", ""], "new SHOW": ["timeout", ""]}), stage.PASSED)

    def test_it_waits_for_the_current_list(self):
        self.settings = replace(COORDINATOR, catalogs="arn:list")
        self.patch("starburst_node.system.secrets.read_list", return_value="current")
        for self.loaded.listed, expected in [("earlier", stage.UNCHECKED), ("current", stage.PASSED)]:
            self.assertEqual(self.result({}), expected)


class NewCoordinator(OnNewCoordinator):
    def test_takeover_waits_for_the_update_and_the_address(self):
        for status, names in [("UPDATE_IN_PROGRESS", NEW), ("UPDATE_ROLLBACK_COMPLETE", OLD), ("UPDATE_COMPLETE", OLD)]:
            self.stack_is(status, names)
            self.assertEqual((self.stage_after(3), self.routes), (stage.PASSED, ["waiting"]))
        self.commands.assert_called_with("iptables", "-I", "INPUT", "-s", "10.0.0.9", "-j", "DROP")
        self.stack_is("UPDATE_COMPLETE", NEW)
        self.assertEqual((self.stage_after(3), self.routes[-1], self.deleted()), (stage.SERVING, "local", []))
        self.holder.side_effect = [GREEN.interface, "", GREEN.interface]
        self.assertEqual((self.stage_after(1), self.deleted()), (stage.COMPLETE, []))
        self.assertEqual((self.stage_after(1), self.deleted()), (stage.COMPLETE, OLD))

    def test_a_failed_check_or_a_refused_catalog_keeps_clients_away(self):
        self.stack_is("UPDATE_COMPLETE", NEW)
        self.assertEqual(self.stage_after(3, {"error": {"message": "no"}}), "failed: presto.checks[0]: no")
        self.loaded.left_out = {"lake": "no"}
        self.assertEqual((self.stage_after(3), self.routes), ("failed: catalogs.lake is left out: no", ["waiting"]))

    def test_an_empty_group_skips_the_checks_only_if_it_stays_empty(self):
        self.aws.answers["describe-auto-scaling-groups"]["AutoScalingGroups"][-1] = group(NEW[1], 0)
        self.assertEqual(self.stage_after(2), stage.UNCHECKED)
        self.stack_is("UPDATE_COMPLETE", NEW)
        self.assertEqual(self.stage_after(1), stage.SERVING)

    def test_it_awaits_a_handover_only_from_an_existing_group(self):
        self.patch("starburst_node.system.aws.Aws.slots", return_value=[GREEN])
        own = group(NEW[0]) | {"Instances": group(OLD[0])["Instances"]}
        deleted = group(OLD[0]) | {"Status": "Delete in progress"}
        for old, awaits in [([group(OLD[0])], True), ([deleted], False), ([group("a-Metastore-X")], False)]:
            self.aws.answers["describe-auto-scaling-groups"] = {"AutoScalingGroups": [own, *old]}
            self.assertEqual(topology.read(self.aws).awaits_handover, awaits)

    def test_the_cache_mode_cluster_fails_the_boot(self):
        self.patch("starburst_node.system.aws.Aws.stack")
        place = replace(PLACE, awaits_handover=True)
        for mode in ("tiered", "embedded"):
            _prepare_handover(self.node, replace(COORDINATOR, mode=mode), place)
        with self.assertRaisesRegex(NodeError, "AlluxioMode"):
            _prepare_handover(self.node, replace(COORDINATOR, mode="cluster"), place)

    def test_a_problem_with_the_login_fails_the_boot(self):
        with self.assertRaisesRegex(NodeError, "passwords.dbt"):
            access.require_all_settings(COORDINATOR, mock.Mock(take=lambda _: ["passwords.dbt: denied"]))
        with self.assertRaisesRegex(NodeError, "issuer"):
            access.require_all_settings(replace(COORDINATOR, oidc_issuer="https://a"), mock.Mock(metadata={}))

    def test_saved_grants_outlive_a_node_but_not_its_generation(self):
        saved = self.home / "access"
        self.patch("starburst_node.paths.DATA", new=self.home)
        self.patch(f"{storage.__name__}.SAVED", new=saved)
        self.patch(f"{storage.__name__}.JOURNAL", new=self.home / "journal")
        for created, is_kept in [("May", False), ("May", True), ("June", False)]:
            saved.touch()
            storage.forget_earlier_generation(created)
            self.assertEqual(saved.exists(), is_kept)


class OldCoordinator(TwoGenerations):
    def setUp(self):
        super().setUp()
        self.routes[:] = ["local"]
        self.patch("time.monotonic", side_effect=itertools.count())
        self.status = self.patch("starburst_node.proxy.service.status", return_value=READY)
        self.patch("starburst_node.proxy.service.set_address")
        self.patch("starburst_node.proxy.service.stop")
        self.resume, self.stop_duties = self.patch("starburst_node.proxy.service.resume"), mock.Mock()
        cluster = Cluster(PLACE, engines.create("trino", 476), [BLUE], False)
        trino = mock.Mock(counts=lambda: Counts(1, 0))
        self.handover = Handover(self.node, COORDINATOR, cluster, trino, self.stop_duties)

    def moves(self):
        return [request["NetworkInterfaceId"] for request in self.aws.requests("assign-private-ip-addresses")]

    def test_a_missed_probe_does_not_stop_the_handover(self):
        self.status.side_effect = itertools.chain([READY, None, None], itertools.repeat(READY))
        self.handover.poll()
        self.assertEqual((set(self.routes[1:]), self.moves()), ({"to-next-proxy"}, [GREEN.interface]))
        self.stop_duties.assert_called_once()

    def test_it_takes_queries_again_if_the_new_coordinator_dies(self):
        self.status.side_effect = itertools.chain([READY], itertools.repeat(None))
        self.handover.poll()
        self.assertEqual((self.routes, self.moves()), (["local", "to-next-proxy", "local"], []))

    def test_it_keeps_forwarding_if_the_address_cannot_move(self):
        self.aws.answers["assign-private-ip-addresses"] = NodeError("Unavailable")
        self.handover.poll()
        self.resume.assert_called_once()
        self.stop_duties.assert_not_called()

    def test_it_deletes_the_new_groups_only_after_their_rollback(self):
        self.status.return_value = None
        self.patch("starburst_node.blue_green.handover.LOOKUP_SECONDS", new=0)
        for status, names, deleted in [
            ("UPDATE_COMPLETE_CLEANUP_IN_PROGRESS", OLD, []),
            ("UPDATE_ROLLBACK_COMPLETE", NEW, []),
            ("UPDATE_ROLLBACK_COMPLETE", OLD, NEW),
        ]:
            self.stack_is(status, names)
            self.handover.poll()
            self.assertEqual(self.deleted(), deleted)

    def test_an_old_node_does_not_signal_for_the_new_group(self):
        self.patch("starburst_node.boot.run._boot")
        run.run(self.node, "")
        self.assertEqual(self.aws.requests("signal-resource"), [])
