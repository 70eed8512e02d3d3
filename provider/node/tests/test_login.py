"""Trino's files for logins and grants, and the relay."""

from __future__ import annotations

import base64
import json
import re
import threading
from contextlib import closing
from dataclasses import replace
from http.client import HTTPConnection
from typing import Any

from starburst_node.relay import Relay
from starburst_node.render import grants, login, query_log
from tests.world import COORDINATOR, OnNode

OIDC = replace(COORDINATOR, login=True, oidc_issuer="https://login.example", oidc_client="trino")


def event(query: str, text: str = "SELECT 1", **more: object) -> dict[str, Any]:
    numbers = ("queuedTime", "cpuTime", "physicalInputBytes", "outputBytes", "writtenBytes")
    return {
        "metadata": {"queryId": query, "query": text, "queryState": "FINISHED"},
        "context": {"user": "ada"},
        "statistics": dict.fromkeys(numbers, 0),
        "ioMetadata": {},
        "createTime": "",
        "endTime": "",
        **more,
    }


class Grants(OnNode):
    def test_only_a_star_outside_of_quotes_is_a_pattern(self) -> None:
        for tables, covered, other in [
            ("Lake.a+b.o*s", ("lake", "a+b", "orders"), ("lake", "aab", "orders")),
            ('lake."a.b".*', ("lake", "a.b", "t"), ("lake", "axb", "t")),
            ('lake.s."t*""x"', ("lake", "s", 't*"x'), ("lake", "s", 'tt"x')),
        ]:
            matches = [all(map(re.fullmatch, grants.patterns(tables), names)) for names in (covered, other)]
            self.assertEqual(matches, [True, False], tables)

    def test_a_grant_to_read_hides_no_grant_to_write(self) -> None:
        both = [{"user": "a.b", "tables": "lake.*.*", "allow": allow} for allow in ("read", "write")]
        first = grants.rules(both)["tables"][0]
        self.assertEqual((first["user"], first["privileges"]), (r"a\.b", grants.WRITE))

    def test_the_nodes_user_closes_no_section_that_a_file_leaves_open(self) -> None:
        rules = grants.with_node_user({"tables": []})
        self.assertEqual((sorted(rules), rules["catalogs"][-1]), (["catalogs", "tables"], {"allow": "all"}))


class Logins(OnNode):
    def test_without_the_login_server_passwords_work(self) -> None:
        self.assertEqual(login.config(OIDC, "shared", {}, "")["http-server.authentication.type"], "PASSWORD")

    def test_the_login_server_cannot_name_the_clusters_own_users(self) -> None:
        pattern = login.config(OIDC, "shared", {"jwks_uri": ""}, "")[f"{login.OAUTH}.user-mapping.pattern"]
        names = [login.NODE_USER, login.SUPERSET_USER, "superset@corp.example"]
        self.assertEqual([bool(re.fullmatch(pattern, name)) for name in names], [False, False, True])


class Relaying(OnNode):
    def setUp(self) -> None:
        super().setUp()
        (self.home / "path").write_text("/secret")
        self.relay = Relay(0, self.home, self.home / "log")
        threading.Thread(target=self.relay.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.relay.server_close)
        self.addCleanup(self.relay.shutdown)

    def post(self, path: str, body: object) -> int:
        """Sends chunks, as Trino does."""
        with closing(HTTPConnection("127.0.0.1", self.relay.server_port, timeout=30)) as connection:
            connection.request("POST", path, iter([json.dumps(body).encode()]))
            return connection.getresponse().status

    def test_each_query_has_one_line_whatever_its_text(self) -> None:
        text = 'SELECT 1\n{"user":"ben"} %s \U0001f600'
        refusal = {"errorCode": {"name": "PERMISSION_DENIED"}}
        for one in [event("a", text), event("a", text), event("b", "\0" * 10**6, failureInfo=refusal)]:
            self.assertEqual(self.post("/secret/queries", one), 200)
        lines = (self.home / "log").read_bytes().splitlines()
        first, second = map(json.loads, lines)
        self.assertEqual((first["text"], second["result"], second["isCut"]), (text, "refused", True))
        self.assertEqual(len(second["text"]), query_log.LONGEST_TEXT)
        self.assertLess(len(lines[1]), 256_000)

    def test_another_process_writes_no_record(self) -> None:
        with closing(HTTPConnection("127.0.0.1", self.relay.server_port, timeout=30)) as connection:
            connection.request("POST", "/guess/queries", json.dumps(event("a")).encode())
            self.assertEqual(connection.getresponse().status, 404)
        self.assertEqual((self.home / "log").read_text(), "")

    def test_a_request_for_tokens_gets_the_current_secret(self) -> None:
        ask = self.patch("starburst_node.system.login_server.ask", return_value=(200, b"{}"))
        for secret, sent in [("one", "trino:one"), ("a b+:", "trino:a+b%2B%3A")]:
            (self.home / "login.json").write_text(json.dumps({"client": "trino", "secret": secret, "url": ""}))
            self.assertEqual(self.post("/secret/token", "code"), 200)
            self.assertEqual(
                ask.call_args.args[2]["Authorization"], f"Basic {base64.b64encode(sent.encode()).decode()}"
            )
