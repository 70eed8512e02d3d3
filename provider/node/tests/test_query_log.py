"""Records that the CloudWatch agent does not deliver."""

from unittest import mock

from starburst_node.system import files
from starburst_node.system.trino import Counts
from starburst_node.watch.query_log import QueryLog
from tests.world import OnNode, workers_group


class Delivery(OnNode):
    def lost(self, *polls):
        """Each poll has the time, the number of records in the file, and how many the agent has sent."""
        self.aws.answers["describe-auto-scaling-groups"] = workers_group()
        self.patch("starburst_node.system.machine.runs")
        self.patch("starburst_node.render.query_log.FILE", new=self.home / "queries")
        self.patch("starburst_node.render.agent.QUERY_LOG_STATE", new=self.home / "state")
        clock = self.patch("time.monotonic", return_value=0)
        duty = QueryLog(self.node, mock.Mock(counts=lambda: Counts(0, 0)))
        for clock.return_value, written, sent in polls:
            files.write(self.home / "queries", "{}\n" * written)
            files.write(self.home / "state", f"{3 * sent}\n/queries\n0-{3 * sent}" if sent else "")
            duty.poll()
        return [request["MetricData"][0]["Value"] for request in self.aws.requests("put-metric-data")]

    def test_stuck_records_are_counted_once(self):
        self.assertEqual(self.lost((0, 3, 1), (300, 3, 1), (400, 3, 1), (410, 3, 1), (420, 4, 1)), [2, 1])

    def test_an_agent_that_never_sends_is_noticed(self):
        self.assertEqual(self.lost((0, 1, 0), (400, 1, 0)), [1])

    def test_lag_idle_time_and_rotation_do_not_count_as_loss(self):
        self.assertEqual(self.lost((0, 3, 1), (400, 5, 2), (800, 5, 5), (1800, 1, 5), (2200, 1, 1)), [])
