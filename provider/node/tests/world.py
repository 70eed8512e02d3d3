"""Shared fixtures: settings, a node with canned AWS responses, and a loopback server."""

from __future__ import annotations

import json
import tempfile
import threading
import unittest
from collections.abc import Mapping
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from unittest import mock

from starburst_node import releases
from starburst_node.facts import Place
from starburst_node.node import Cluster, Node
from starburst_node.settings import CoordinatorSettings, Membership, WorkerSettings
from starburst_node.system.aws import Aws

PROJECT = Path(__file__).parents[3]
WORKER = WorkerSettings("worker", "Workers", "analytics", port=8080, root_mount="s3://bucket/alluxio")
COORDINATOR = CoordinatorSettings("coordinator", "Coordinators", "analytics", port=8080, root_mount=WORKER.root_mount)
PLACE = Place("i-1", "us-east-1", "10.0.0.5", ("10.0.0.4",), "10.0.0.4", "10.0.0.6")
CLUSTER = Cluster(PLACE, releases.trino(483), [], has_keys=False)


@dataclass(frozen=True)
class AnsweringAws(Aws):
    answers: dict[str, Any] = field(default_factory=dict)
    calls: list[tuple[str, dict[str, Any]]] = field(default_factory=list)

    def call(self, service: str, action: str, timeout: float = 300, *options: str, **request: object) -> Any:
        self.calls.append((action, request))
        answer = self.answers.get(action, {"AutoScalingGroups": []} if action == "describe-auto-scaling-groups" else {})
        if isinstance(answer, Exception):
            raise answer
        return answer

    def requests(self, action: str) -> list[dict[str, Any]]:
        return [request for called, request in self.calls if called == action]


def workers_group(threads: str = "", draining: int = 0) -> dict[str, Any]:
    tags = {"aws:cloudformation:logical-id": "Workers", "starburst:threads": threads}
    leaving = [{"InstanceId": f"i-old{number}", "LifecycleState": "Terminating:Wait"} for number in range(draining)]
    group = {
        "AutoScalingGroupName": "workers",
        "MinSize": 0,
        "DesiredCapacity": 2,
        "Instances": [{"InstanceId": "i-1", "LifecycleState": "InService"}, *leaving],
        "Tags": [{"Key": key, "Value": value} for key, value in tags.items()],
    }
    return {"AutoScalingGroups": [group]}


class OnNode(unittest.TestCase):
    member: Membership = WORKER

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = Path(folder.name)
        self.aws = AnsweringAws("us-east-1", "i-1", self.member)
        self.node = Node(self.aws, mock.Mock(), self.home, self.home / "console")
        self.patch("time.sleep")
        self.patch("starburst_node.catalog_list.SAVED", new=self.home / "saved")
        self.patch("starburst_node.paths.RUN", new=self.home)
        # Only root can give a file to another group.
        self.patch("os.fchown")
        self.addCleanup(self.join_new_threads, set(threading.enumerate()))

    def join_new_threads(self, before: set[threading.Thread]) -> None:
        """Waits for the test's threads. A stopped duty finishes its poll, and then writes its status to the folder."""
        for thread in set(threading.enumerate()) - before:
            thread.join(60)
            self.assertFalse(thread.is_alive(), f"the thread {thread.name} outlives its test")

    def patch(self, name: str, **behaviour: Any) -> mock.Mock:
        patcher = mock.patch(name, **behaviour)
        self.addCleanup(patcher.stop)
        return patcher.start()

    def tagged(self) -> str:
        """Returns the value of the last tag that the node has set."""
        return self.aws.requests("create-tags")[-1]["Tags"][0]["Value"]

    def serve(self, answers: Mapping[str, object]) -> int:
        """Returns the port of a server that answers by path."""

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                answer = answers.get(self.path.partition("?")[0])
                self.send_response_only(404 if answer is None else 200)
                self.end_headers()
                self.wfile.write((answer if isinstance(answer, str) else json.dumps(answer)).encode())

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port
