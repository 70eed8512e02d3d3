"""The metastore and Superset."""

from __future__ import annotations

import socket
import unittest

from starburst_node.render import metastore
from starburst_node.system import network
from tests.world import PROJECT


class Services(unittest.TestCase):
    def test_the_manual_converts_mysql_as_the_node_does(self) -> None:
        self.assertIn("\n".join(metastore.MYSQL_TO_UTF8), (PROJECT / "docs/reference/metastores.md").read_text())

    def test_unaccepted_connections_are_detected(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()):
            port = server.getsockname()[1]
            self.assertFalse(network.has_accepted_all(port))
            server.accept()[0].close()
            self.assertTrue(network.has_accepted_all(port))
        self.assertFalse(network.has_accepted_all(port))
