"""A service on the coordinator's loopback address, with a user of its own.

It writes the query log, adds the current client secret to Trino's requests for tokens, and fetches Trino's metrics for
the CloudWatch agent. Trino's two addresses have a random part, so that no other process can use them.
"""

from __future__ import annotations

import base64
import json
import logging
import threading
from collections.abc import Mapping
from dataclasses import asdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from logging.handlers import RotatingFileHandler
from pathlib import Path
from secrets import token_hex
from typing import Any
from urllib.parse import quote_plus

from starburst_node import paths
from starburst_node.errors import NodeError
from starburst_node.facts import Engine
from starburst_node.render import query_log
from starburst_node.render.agent import RELAY_PORT
from starburst_node.system import files, login_server, machine
from starburst_node.system.trino import Trino

USER = "relay"
FOLDER = paths.HOME / "relay"
LARGEST_FILE = 64 * 2**20
# Trino repeats an event whose answer it has missed.
REMEMBERED_QUERIES = 10_000
METRICS_TYPE = "application/openmetrics-text; version=1.0.0; charset=utf-8"


def prepare() -> str:
    """Returns the URL for Trino."""
    machine.add_user(USER, FOLDER)
    path = files.read(FOLDER / "path") or f"/{token_hex(16)}"
    files.update(FOLDER / "path", path, reader=USER)
    return f"http://127.0.0.1:{RELAY_PORT}{path}"


def set_login_server(client: str, client_secret: str, metadata: Mapping[str, str]) -> None:
    login = {"client": client, "secret": client_secret, "url": metadata.get("token_endpoint", "")}
    files.update(FOLDER / "login.json", json.dumps(login), reader=USER)


def start(trino: Trino) -> None:
    files.write(FOLDER / "trino.json", json.dumps(asdict(trino)), reader=USER)
    files.give(USER, query_log.FILE.parent)
    query_log.FILE.parent.chmod(0o700)
    machine.start("relay", USER, [str(paths.COMMAND), "relay"])


def run() -> int:
    Relay(RELAY_PORT, FOLDER, query_log.FILE).serve_forever()
    return 0


class Relay(ThreadingHTTPServer):
    # Many queries can end at once.
    request_queue_size = 1024

    def __init__(self, port: int, folder: Path, log: Path) -> None:
        super().__init__(("127.0.0.1", port), _Request)
        self.secret_path = files.read(folder / "path")
        self._folder = folder
        self._log = RotatingFileHandler(log, "a", LARGEST_FILE, 3, "utf-8", errors="replace")
        self._logging = threading.Lock()
        self._logged: dict[str, None] = {}

    def log_query(self, event: Any) -> None:
        query, line = event["metadata"]["queryId"], query_log.record(event)
        with self._logging:
            if query in self._logged:
                return
            self._log.emit(logging.makeLogRecord({"msg": line}))
            self._logged[query] = None
            if len(self._logged) > REMEMBERED_QUERIES:
                del self._logged[next(iter(self._logged))]

    def tokens(self, form: bytes) -> tuple[int, bytes]:
        """Source of the header: RFC 6749, section 2.3.1."""
        login = json.loads(files.read(self._folder / "login.json"))
        pair = base64.b64encode(f"{quote_plus(login['client'])}:{quote_plus(login['secret'])}".encode()).decode()
        headers = {"Authorization": f"Basic {pair}", "Content-Type": "application/x-www-form-urlencoded"}
        return login_server.ask(login["url"], form, headers)

    def metrics(self) -> bytes:
        saved = json.loads(files.read(self._folder / "trino.json"))
        return Trino(**{**saved, "engine": Engine(**saved["engine"])}).metrics().encode()

    def server_close(self) -> None:
        super().server_close()
        self._log.close()


class _Request(BaseHTTPRequestHandler):
    server: Relay
    protocol_version = "HTTP/1.1"
    timeout = 300

    def do_GET(self) -> None:
        if self.path != "/metrics":
            return self._answer(404)
        try:
            return self._answer(200, self.server.metrics(), METRICS_TYPE)
        except NodeError:
            return self._answer(502)

    def do_POST(self) -> None:
        if self.path == f"{self.server.secret_path}/queries":
            self.server.log_query(json.loads(self._body()))
            return self._answer(200)
        if self.path != f"{self.server.secret_path}/token":
            self.close_connection = True
            return self._answer(404)
        try:
            return self._answer(*self.server.tokens(self._body()))
        except NodeError as error:
            self.log_error("%s", error)
            return self._answer(502)

    def log_request(self, code: object = "", size: object = "") -> None:
        """The path is a secret."""

    def _body(self) -> bytes:
        if self.headers.get("Transfer-Encoding") != "chunked":
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        chunks = []
        while size := int(self.rfile.readline().partition(b";")[0], 16):
            chunks.append(self.rfile.read(size))
            self.rfile.readline()
        self.rfile.readline()
        return b"".join(chunks)

    def _answer(self, status: int, body: bytes = b"", kind: str = "application/json") -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
