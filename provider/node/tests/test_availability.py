"""The metric of the health alarms."""

import json
from unittest import mock

from starburst_node.errors import NodeError
from starburst_node.watch.availability import Availability, Counter
from tests.world import COORDINATOR, OnNode, workers_group

FAILED = "boot failed: no secret"


class OfCoordinator(OnNode):
    member = COORDINATOR

    def setUp(self):
        super().setUp()
        self.trino, self.serves, self.is_active = mock.Mock(), True, True
        self.start()
        self.stack()

    def start(self):
        counter = Counter(self.aws, self.trino, lambda: self.is_active)
        self.duty = Availability(self.aws, lambda: self.serves, counter.count)

    def stack(self, status="UPDATE_COMPLETE", key="HealthAlarms"):
        detail = {"ResourceStatus": status, "Metadata": json.dumps({key: "yes"})}
        self.aws.answers["describe-stack-resource"] = {"StackResourceDetail": detail}

    def poll(self):
        self.aws.calls.clear()
        self.duty.poll()
        data = [one for request in self.aws.requests("put-metric-data") for one in request["MetricData"]]
        return {one["Dimensions"][1]["Value"]: one["Value"] for one in data}

    def count(self, desired, statuses, joined=None, coordinators=1):
        """Both groups list these instances."""
        [group] = workers_group()["AutoScalingGroups"]
        own = group | {"AutoScalingGroupName": "coordinators", "DesiredCapacity": coordinators, "Tags": []}
        workers = group | {"DesiredCapacity": desired, "Instances": []}
        instances = [
            {
                "InstanceId": f"i-a{at}",
                "PrivateIpAddress": f"10.0.1.{at}",
                "State": {"Name": "running"},
                "Tags": [{"Key": "starburst:status", "Value": status}],
            }
            for at, status in enumerate(statuses)
        ]
        self.aws.answers["describe-auto-scaling-groups"] = {"AutoScalingGroups": [own, workers]}
        self.aws.answers["describe-instances"] = {"Reservations": [{"Instances": instances}]}
        self.trino.accepted_workers.return_value = [one["PrivateIpAddress"] for one in instances[:joined]]
        return self.poll()

    def test_only_workers_that_serve_count(self):
        for desired, statuses, joined, expected in [
            (2, ["ready", "ready"], 2, 0),
            (0, [], 0, 0),
            (0, ["ready", "draining"], 2, 0),
            (2, ["ready"], 1, 1),
            (1, ["ready, but Alluxio has no leader; presto does not answer"], 1, 1),
            (2, ["ready", "ready"], 1, 1),
            (3, ["ready", "booting", FAILED], 3, 2),
        ]:
            with self.subTest(desired=desired, statuses=statuses):
                self.start()
                self.assertEqual(self.count(desired, statuses, joined), {"coordinator": 0, "worker": expected})

    def test_booting_workers_count_while_boots_succeed(self):
        self.count(4, ["booting"] * 3)
        self.assertEqual(self.count(4, ["ready", "booting", ""])["worker"], 1)
        self.assertEqual(self.count(4, ["ready", "booting", ""])["worker"], 3)

    def test_during_an_update_only_a_full_outage_counts(self):
        self.count(0, [])
        self.stack("UPDATE_IN_PROGRESS")
        for statuses, expected in [(["ready", "draining"], 0), (["booting"], 3), ([FAILED], 3)]:
            self.assertEqual(self.count(3, statuses)["worker"], expected)

    def test_alluxio_problems_do_not_count(self):
        self.assertEqual(self.count(1, ["ready, but Alluxio has no leader"])["worker"], 0)
        self.assertEqual(self.count(1, ["ready, but the disk is full"])["worker"], 1)

    def test_a_deleted_group_counts(self):
        self.count(2, ["ready", "ready"])
        self.aws.answers["describe-auto-scaling-groups"]["AutoScalingGroups"].pop()
        self.assertEqual(self.poll()["worker"], 1)

    def test_a_standby_counts_only_coordinators(self):
        self.is_active = False
        self.assertEqual(self.count(5, ["ready", "ready", FAILED], coordinators=3), {"coordinator": 1})

    def test_unhealthy_node_publishes_nothing(self):
        self.serves = False
        self.assertEqual(self.count(1, ["ready"]), {})

    def test_nothing_is_published_without_alarms(self):
        self.count(1, ["ready"])
        self.stack(key="Options")
        self.assertEqual(self.poll(), {})

    def test_failed_reads_change_no_alarm(self):
        self.count(2, ["ready"])
        self.aws.answers.update(dict.fromkeys(self.aws.answers, NodeError("Throttling")))
        self.assertEqual(self.poll(), {"coordinator": 0, "worker": 1})
