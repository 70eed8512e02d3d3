"""When the proxy serves HTTPS, and where a leaving coordinator sends new queries."""

from dataclasses import replace
from unittest import mock

from starburst_node import releases
from starburst_node.errors import NodeError
from starburst_node.facts import Slot
from starburst_node.node import Cluster
from starburst_node.proxy import config, restart
from starburst_node.proxy.service import Status
from starburst_node.render import properties
from starburst_node.render.trino import config_properties
from starburst_node.system.trino import Counts
from starburst_node.watch.successor import Successor
from tests.test_access import SECURED
from tests.world import PLACE, OnNode

READY, LEAVING = Status(takes_queries=True, serves_https=False), Status(takes_queries=False, serves_https=False)


class Https(OnNode):
    def test_own_tls_settings_are_never_bypassed(self):
        usual = properties.read(config_properties(SECURED, releases.trino(483), PLACE, "secret"))
        for name, value, is_served in [
            ("http-server.authentication.type", "PASSWORD,JWT", True),
            ("http-server.process-forwarded", "true", True),
            ("http-server.authentication.type", "PASSWORD, Certificate", False),
            ("web-ui.authentication.type", "certificate", False),
            ("http-server.https.keystore.path", "etc/own.jks", False),
            ("http-server.https.included-cipher", "TLS_AES_256_GCM_SHA384", False),
        ]:
            found = config.own_tls_setting(usual | {name: value}, SECURED.https_port)
            self.assertEqual(found, "" if is_served else name)


class Forwarding(OnNode):
    def targets(self, *polls, at_boot=("b", "c")):
        """Each poll is the time, the standbys whose engines answer, and the states of their proxies."""
        self.patch("starburst_node.system.network.devices", return_value={PLACE.client_address: None})
        route = self.patch("starburst_node.proxy.service.route_new_queries")
        status = self.patch("starburst_node.proxy.service.status")
        clock = self.patch("starburst_node.watch.successor.time").monotonic
        clock.return_value, trino = 0, mock.Mock(counts=lambda _: Counts(9, 2))
        slots = [Slot(number, name, "", name) for number, name in enumerate([PLACE.address, "b", "c"])]
        place = replace(PLACE, coordinators=(PLACE.address, *at_boot))
        self.successor = successor = Successor(Cluster(place, releases.trino(483), slots, has_keys=False), trino)
        for now, answering, proxies in polls:
            clock.return_value, trino.answers = now, answering.__contains__
            status.side_effect = lambda _, address, proxies=proxies: proxies.get(address)
            successor.poll()
        return [call.args[0] for call in route.call_args_list]

    def test_queries_stay_until_the_standby_has_workers(self):
        polls = [(now, "bc", {"b": LEAVING, "c": READY}) for now in (0, 19, 20)]
        self.assertEqual(self.targets(*polls), ["leaving", "leaving", "to-c-proxy"])

    def test_queries_go_to_a_standby_added_later(self):
        set_address = self.patch("starburst_node.proxy.service.set_address")
        polls = [(now, "c", {"c": READY}) for now in (0, 20)]
        self.assertEqual(self.targets(*polls, at_boot=()), ["leaving", "to-slot2-proxy"])
        set_address.assert_called_with("slot2", "c")
        rendered = config.render(PLACE, [config.Listener("http", 8080)], 100, has_internal_tls=False)
        self.assertIn("backend to-slot2-proxy-http\nserver slot2 ", rendered)

    def test_queries_go_directly_to_a_standby_without_a_proxy(self):
        self.assertEqual(self.targets((0, "b", {}), (20, "b", {})), ["leaving", "to-b-engine"])

    def test_successor_is_replaced_only_after_a_long_pause(self):
        both = {"b": READY, "c": READY}
        polls = [(0, "bc"), (20, "bc"), (25, "c"), (49, "c"), (50, "c"), (70, "bc")]
        expected = ["leaving", "to-b-proxy", "leaving", "leaving", "leaving", "to-c-proxy"]
        self.assertEqual(self.targets(*[(*poll, both) for poll in polls]), expected)

    def test_drain_waits_for_queries_on_a_draining_successor(self):
        self.targets((0, "bc", {"b": READY}), (20, "bc", {"b": READY}), (23, "bc", {"b": LEAVING, "c": READY}))
        self.assertEqual((self.successor.slot.address, self.successor.queries_elsewhere), ("c", 2))

    def test_a_missed_status_does_not_bypass_the_proxy(self):
        self.assertEqual(self.targets((0, "b", {"b": READY}), (20, "b", {})), ["leaving", "to-b-proxy"])

    def test_one_failed_probe_refuses_no_query(self):
        self.assertEqual(self.targets((7, "", {}), (10, "b", {"b": READY})), ["leaving", "leaving"])

    def test_queries_are_refused_only_if_no_standby_will_be_ready(self):
        self.assertEqual(self.targets((0, "bc", {"b": LEAVING, "c": LEAVING})), ["refuse"])
        self.assertEqual(self.targets((20, "b", {"b": LEAVING})), ["refuse"])
        self.assertEqual(self.targets((0, "", {"b": READY}), (180, "", {"b": READY})), ["leaving", "refuse"])


class Restarting(OnNode):
    def test_a_query_that_has_just_started_postpones_the_restart(self):
        hold = self.patch("starburst_node.proxy.service.hold_new_queries")
        restarted = self.patch("starburst_node.system.machine.restart")
        with self.assertRaises(NodeError), restart.if_idle(mock.Mock(counts=lambda: Counts(1, 1))):
            self.fail("the files were changed")
        restarted.assert_not_called()
        self.assertEqual(hold.call_args_list, [mock.call(hold=True), mock.call(hold=False)])
