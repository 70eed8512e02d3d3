"""The relay's token validation and query log records."""

from __future__ import annotations

import base64
import json
import subprocess
import threading
import time
import unittest
from contextlib import closing
from dataclasses import asdict, replace
from http.client import HTTPConnection
from typing import Any
from urllib.parse import parse_qs

from jwt.algorithms import has_crypto

from starburst_node.decide.query_log import State, decide
from starburst_node.relay import records
from starburst_node.relay.server import Relay
from starburst_node.render import login, query_log
from tests.test_login import METADATA, OIDC
from tests.world import OnNode

ISSUER = OIDC.oidc_issuer
KEYS = f"{ISSUER}/keys"


def event(query: str, text: str = "SELECT 1", **more: object) -> dict[str, Any]:
    numbers = ("queuedTime", "cpuTime", "physicalInputBytes", "outputBytes", "writtenBytes")
    return {
        "metadata": {"queryId": f"{query}_trino", "query": text, "queryState": "FINISHED"},
        "context": {"user": "ada"},
        "statistics": dict.fromkeys(numbers, 0),
        "ioMetadata": {},
        "createTime": "",
        "endTime": "",
        **more,
    }


def encoded(value: bytes | dict[str, Any]) -> str:
    raw = value if isinstance(value, bytes) else json.dumps(value).encode()
    return base64.urlsafe_b64encode(raw).decode().strip("=")


def openssl(*arguments: str, stdin: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=stdin, capture_output=True, check=True).stdout


class WithRelay(OnNode):
    def setUp(self) -> None:
        super().setUp()
        (self.home / "key").write_text("key")
        self.patch("http.server.BaseHTTPRequestHandler.log_message")
        self.relay = Relay(0, self.home, records.Records(self.home / "log", self.home / "count"))
        threading.Thread(target=self.relay.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.relay.server_close)
        self.addCleanup(self.relay.shutdown)

    def ask(self, path: str, headers: dict[str, str], body: object = None) -> int:
        """Sends a body in chunks, as Trino does. Returns the status."""
        with closing(HTTPConnection("127.0.0.1", self.relay.server_port, timeout=30)) as connection:
            chunks = iter([json.dumps(body).encode()]) if body else None
            connection.request("POST" if body else "GET", path, chunks, headers)
            answer = connection.getresponse()
            answer.read()
            return answer.status


class QueryLog(WithRelay):
    def post(self, body: object) -> int:
        return self.ask("/queries", {query_log.KEY_HEADER: "key"}, body)

    def test_each_query_has_one_line_whatever_its_text(self) -> None:
        text = 'SELECT 1\n{"user":"ben"} %s \U0001f600'
        refusal = {"errorCode": {"name": "PERMISSION_DENIED"}}
        for one in [event("a", text), event("a", text), event("b", "\0" * 10**6, failureInfo=refusal)]:
            self.assertEqual(self.post(one), 200)
        lines = (self.home / "log").read_bytes().splitlines()
        first, second = map(json.loads, lines)
        self.assertEqual((first["text"], second["result"], second["isCut"]), (text, "refused", True))
        self.assertEqual(len(second["text"]), query_log.LONGEST_TEXT)
        self.assertLess(len(lines[1]), 256_000)

    def test_record_without_the_key_is_rejected(self) -> None:
        for headers in ({}, {query_log.KEY_HEADER: "guess"}):
            with closing(HTTPConnection("127.0.0.1", self.relay.server_port, timeout=30)) as connection:
                connection.request("POST", "/queries", json.dumps(event("a")).encode(), headers)
                self.assertEqual(connection.getresponse().status, 404)
        self.assertFalse((self.home / "log").exists())

    def test_full_disk_makes_trino_resend_the_record(self) -> None:
        (self.home / "log").symlink_to("/dev/full")
        self.assertEqual((self.post(event("a")), records.count(self.home / "count")), (503, ("trino", 0)))
        (self.home / "log").unlink()
        self.assertEqual((self.post(event("a")), records.count(self.home / "count")), (200, ("trino", 1)))
        self.assertEqual(json.loads((self.home / "log").read_text())["text"], "SELECT 1")


class LostRecords(OnNode):
    def lost(self, looks: list[tuple[float, int, int]]) -> list[int]:
        """Each poll is a time, the completed queries and the written records."""
        state, lost = State(), []
        for now, completed, written in looks:
            state, newly = decide(state, completed, written, now)
            lost.append(newly)
        return lost

    def test_abandoned_record_counts_as_lost_once(self) -> None:
        late = query_log.GIVEN_UP_AFTER + 10
        looks = [(0, 0, 0), (10, 5, 2), (20, 5, 3), (late, 9, 7), (late * 3, 9, 7)]
        self.assertEqual(self.lost(looks), [0, 0, 0, 2, 0])

    def test_a_record_that_comes_late_is_not_lost(self) -> None:
        self.assertEqual(self.lost([(0, 5, 0), (60, 5, 5), (9000, 6, 5), (9010, 6, 6)]), [0] * 4)

    def test_a_restart_of_trino_loses_the_records_that_it_held(self) -> None:
        self.assertEqual(self.lost([(0, 5, 2), (10, 5, 2), (20, 0, 0)]), [0, 0, 3])


class Tokens(WithRelay):
    """The userinfo endpoint accepts tokens of any client, as real ones do."""

    def setUp(self) -> None:
        super().setUp()
        self.sent = self.patch("starburst_node.system.login_server.ask", side_effect=self.answer)
        self.configure()
        self.keys: list[dict[str, str]] = []

    def configure(self, secret: str = "secret", metadata: dict[str, str] = METADATA, **inputs: Any) -> None:
        settings = replace(OIDC, **{"oidc_userinfo": True, **inputs})
        provider = login.provider(settings, {**metadata, "jwks_uri": KEYS}, "", secret)
        (self.home / "provider.json").write_text(json.dumps(asdict(provider)))

    def answer(self, url: str, form: bytes | None = None, _headers: object = None) -> tuple[int, bytes]:
        token = "".join(parse_qs((form or b"").decode()).get("token", []))
        answers = {
            "token": {"access_token": "fetched"},
            "userinfo": {"sub": "ada"},
            "introspect": {"active": token != "revoked-trino", "client_id": token.rpartition("-")[2]},
            "keys": {"keys": self.keys},
        }
        return 200, json.dumps(answers[url.rpartition("/")[2]]).encode()

    def accepted(self, *tokens: str) -> list[bool]:
        statuses = [self.ask("/userinfo", {"Authorization": f"Bearer {token}"}) for token in tokens]
        self.assertLessEqual({*statuses}, {200, 401})
        return [status == 200 for status in statuses]

    def fetch(self) -> int:
        return self.ask("/token", {"Authorization": f"Basic {base64.b64encode(b'trino:key').decode()}"}, "code")

    def add_key(self, name: str, *, is_published: bool = True) -> None:
        """Names that start with E get an elliptic curve key."""
        file, is_curve = str(self.home / name), name.startswith("E")
        kind = ("EC", "-pkeyopt", "ec_paramgen_curve:P-256") if is_curve else ("RSA",)
        openssl("genpkey", "-out", file, "-algorithm", *kind)
        if is_curve:
            point = openssl("pkey", "-in", file, "-pubout", "-outform", "DER")[-64:]
            key = {"kty": "EC", "crv": "P-256", "x": encoded(point[:32]), "y": encoded(point[32:])}
        else:
            modulus = openssl("rsa", "-in", file, "-noout", "-modulus").decode().partition("=")[2]
            key = {"kty": "RSA", "n": encoded(bytes.fromhex(modulus)), "e": "AQAB"}
        self.keys += [key] if is_published else []

    def jwt(self, key: str = "", algorithm: str = "RS256", **claims: object) -> str:
        signed = f"{encoded({'alg': algorithm})}.{encoded({'iss': ISSUER, 'exp': time.time() + 600, **claims})}"
        if not key:
            return f"{signed}.{encoded(b'unchecked')}"
        padding = ("-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest") * algorithm.startswith("PS")
        options = (f"-sha{algorithm[2:]}", "-sign", str(self.home / key), *padding)
        signature = openssl("dgst", *options, stdin=signed.encode())
        if algorithm.startswith("ES"):
            lines = openssl("asn1parse", "-inform", "DER", stdin=signature).decode().splitlines()[1:]
            signature = b"".join(int(line.rpartition(":")[2], 16).to_bytes(32, "big") for line in lines)
        return f"{signed}.{encoded(signature)}"

    def test_a_request_for_tokens_gets_the_current_secret(self) -> None:
        for secret, sent in [("one", b"trino:one"), ("a b+:", b"trino:a+b%2B%3A")]:
            self.configure(secret)
            self.assertEqual(self.fetch(), 200)
            self.assertEqual(self.sent.call_args.args[2]["Authorization"], f"Basic {base64.b64encode(sent).decode()}")

    def test_an_opaque_token_must_have_come_through_the_relay(self) -> None:
        self.assertEqual(self.accepted("fetched", "other"), [False, False])
        self.fetch()
        self.assertEqual(self.accepted("fetched", "other"), [True, False])

    def test_introspection_names_the_client_of_an_opaque_token(self) -> None:
        self.configure(metadata={**METADATA, "introspection_endpoint": f"{ISSUER}/introspect"})
        self.assertEqual(self.accepted("for-trino", "for-wiki", "revoked-trino"), [True, False, False])

    def test_a_jwt_must_name_this_client_or_an_additional_audience(self) -> None:
        self.configure(oidc_audiences="api://trino,batch")
        own = [{"aud": "trino"}, {"aud": ["a", "api://trino"]}, {"aud": "account", "azp": "trino"}, {"cid": "batch"}]
        others = [{"aud": "wiki"}, {"aud": "account", "azp": "wiki"}, {}]
        self.assertEqual(self.accepted(*(self.jwt(**claims) for claims in own + others)), [True] * 4 + [False] * 3)

    @unittest.skipUnless(has_crypto, "conda-forge has no cryptography for this Python")
    def test_jwt_signature_is_checked_without_userinfo(self) -> None:
        self.configure(oidc_userinfo=False)
        for name in ("R", "E"):
            self.add_key(name)
        self.add_key("Rother", is_published=False)
        good = [("R", "RS256"), ("R", "PS384"), ("E", "ES256")]
        bad = [("Rother", "RS256"), ("", "RS256"), ("", "none"), ("", "HS256")]
        tokens = [self.jwt(key, algorithm, aud="trino") for key, algorithm in good + bad]
        self.assertEqual(self.accepted(*tokens), [True] * 3 + [False] * 4)

    @unittest.skipUnless(has_crypto, "conda-forge has no cryptography for this Python")
    def test_without_userinfo_the_claims_of_a_jwt_are_checked(self) -> None:
        self.configure(oidc_userinfo=False)
        self.add_key("R")
        others = [
            {"aud": "wiki", "azp": "trino"},
            {"client_id": "wiki"},
            {},
            {"aud": "trino", "exp": time.time() - 600},
            {"aud": "trino", "nbf": time.time() + 600},
            {"aud": "trino", "iss": "https://other.example"},
        ]
        tokens = [self.jwt("R", **claims) for claims in [{"client_id": "trino"}, *others]]
        self.assertEqual(self.accepted(*tokens), [True] + [False] * len(others))
