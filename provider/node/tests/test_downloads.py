"""How long a coordinator's drain waits for clients that download spooled segments."""

import re
import time
from dataclasses import replace
from unittest import mock

from starburst_node.decide import drain
from starburst_node.proxy import config
from starburst_node.render import spooling
from starburst_node.system.trino import Counts
from starburst_node.watch.leaving import Coordinator
from tests.test_access import SECURED
from tests.world import CLUSTER, PLACE, OnNode

SPOOLING = replace(SECURED, spooling="s3://bucket/spooling")
DOWNLOAD, RESULT = "/v1/spooled/download/Q4A1=", "/v1/statement/executing/20270109_180906_00000_8nsy9/ye33/11"
START = 1_800_000_000


class Draining(OnNode):
    def setUp(self):
        super().setUp()
        self.now = 0
        self.patch("time.monotonic", new=lambda: self.now)
        self.patch("time.time", new=lambda: START + self.now)
        self.patch("starburst_node.node_rules.refuse_queries")
        self.patch("starburst_node.paths.TRINO_DATA", new=self.home)
        self.serves_https = self.patch("starburst_node.proxy.service.serves_https")
        self.admin = self.patch("starburst_node.proxy.service._command", return_value="")

    def drain_seconds(self, settings=SPOOLING, each_second=lambda: None, successor=None):
        self.now = 0
        coordinator = Coordinator(self.node, settings, CLUSTER, mock.Mock(counts=lambda: Counts(1, 0)), self.home)
        coordinator.successor.is_pending = False
        if successor:
            coordinator.choose_successor(successor)
        for self.now in range(drain.Terms.limit):
            each_second()
            if drain.decide("coordinator", None, coordinator.observe(), self.now).action is drain.Action.LEAVE:
                break
        return self.now


class ThroughTheProxy(Draining):
    def test_it_waits_five_minutes_after_the_last_download(self):
        rendered = config.render(PLACE, [config.Listener("http", 8080)], 100, has_internal_tls=False)
        [table] = re.findall(r"track-sc1 int\(1\) table (\S+) if .*path_beg /v1/spooled/", rendered)
        [seconds] = re.findall(rf"backend {table}\nstick-table .* expire (\d+)s", rendered)
        # HAProxy shows the entry of a download in second 100 until it expires.
        self.admin.side_effect = lambda sent: (
            "key=1" * (sent == f"show table {table}" and self.now < 100 + int(seconds))
        )
        self.assertEqual(self.drain_seconds(), 400)
        self.assertLess(self.drain_seconds(SECURED), 10)

    def test_it_does_not_wait_without_a_download(self):
        self.assertLess(self.drain_seconds(), 10)


class WithOwnTlsSettings(Draining):
    def setUp(self):
        super().setUp()
        self.serves_https.return_value = False
        self.log = self.home / "var/log/http-request.log"
        self.log.parent.mkdir(parents=True)

    def record(self, path, second, *, client="10.1.0.9", method="GET", status=200, ending=".028Z"):
        at = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(START + second)) + ending
        with self.log.open("a") as log:
            log.write(f"{at}\t{client}\t{method}\t{path}\tnull\tnull\t{status}\t0\t3235\t748\tHTTP/1.1\t0\t748\n")

    def test_it_waits_five_minutes_after_the_last_download(self):
        for successor in (None, mock.Mock()):
            self.log.write_text("")
            self.record(DOWNLOAD, -100)
            ended = self.drain_seconds(SPOOLING, lambda: self.now == 150 and self.record(DOWNLOAD, 150), successor)
            self.assertEqual(ended, 450)

    def test_only_served_requests_of_clients_count(self):
        for path, details, seconds in [
            (DOWNLOAD, {"ending": "Z"}, 290),
            (DOWNLOAD, {"ending": ".5-00:01"}, 350),
            (RESULT, {}, 35),
            (RESULT, {"method": "HEAD"}, 35),
            (RESULT, {"client": "127.0.0.1"}, 1),
            (RESULT.replace("executing", "queued"), {}, 1),
            (DOWNLOAD, {"status": 500}, 1),
        ]:
            self.log.write_text("")
            self.record(path, -10, **details)
            self.assertEqual(self.drain_seconds(), seconds, (path, details))

    def test_a_rotation_of_the_log_does_not_end_the_wait(self):
        self.record(DOWNLOAD, 0)
        self.assertEqual(self.drain_seconds(SPOOLING, lambda: self.now == 50 and self.log.write_text("")), 300)

    def test_it_waits_five_minutes_without_a_log(self):
        self.assertEqual([self.drain_seconds(), self.drain_seconds(SECURED)], [300, 1])

    def test_the_log_is_not_buffered(self):
        self.assertEqual(spooling.config(SPOOLING, "secret")["http-server.log.immediate-flush"], "true")
