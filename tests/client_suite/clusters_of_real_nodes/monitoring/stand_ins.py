"""Boots a node with other servers. Each answers what a real one said of itself, and logs that it was asked."""

import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

from starburst_node.__main__ import main
from starburst_node.facts import Leader
from starburst_node.node import Node
from starburst_node.paths import HOME
from starburst_node.render.alluxio import mount_point
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio, machine, process, waiting
from starburst_node.watch.cache import CacheMetrics
from starburst_node.watch.preload import Preload


class Recorded(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        recording = sys.argv[1]
        # Trino knows nobody without a name.
        has_name = self.headers.get("Authorization") == "Basic bWV0cmljczo="
        is_right = self.path == "/metrics" and has_name
        if recording == "alluxio":
            is_right = self.path == "/metrics/prometheus/"
        elif recording.startswith("alluxio_"):
            is_right = self.path in ("/metrics/json/", "/api/v1/worker/info")
        self.send_response(200 if is_right else 401)
        self.end_headers()
        self.wfile.write((HOME / f"{recording}.txt").read_bytes())


def start(service: str, recording: str, port: int) -> None:
    process.run("aws", "s3", "cp", f"s3://analytics-data/alluxio/recorded/{recording}.txt", HOME)
    machine.start(service, "root", [sys.executable, f"{HOME}/stand_ins.py", recording, str(port)])


def boot(node: Node, settings: TrinoSettings, _preparation: object, _log_agent: object) -> None:
    process.run("systemctl", "stop", "starburst-watch")
    start("presto", settings.role, settings.port)
    if settings.role == "coordinator":
        start("alluxio", "alluxio", 19999)
        preload = Preload(node, settings, mock.MagicMock(), mock.Mock(), lambda: True)
        with mock.patch.object(alluxio, "leader", return_value=Leader(1, {}, [mount_point(settings)])):
            for poll in preload.duties().values():
                waiting.retry(poll, 60)
    else:
        start("alluxio", "alluxio_worker", 30000)
        start("alluxio-proxy", "alluxio_proxy", 39999)
        waiting.retry(CacheMetrics(node.aws, alluxio.cache_counts).poll, 60)


if sys.argv[1] == "boot":
    prepare = mock.Mock(return_value=mock.Mock(system_packages=waiting.in_background(lambda: None)))
    with mock.patch("starburst_node.boot.trino.boot", boot), mock.patch("starburst_node.boot.run.Preparation", prepare):
        sys.exit(main())
HTTPServer(("127.0.0.1", int(sys.argv[2])), Recorded).serve_forever()
