"""Inline properties, limits, S3 Tables, and the forms of PEM in a secret."""

import base64
import json
import unittest
from dataclasses import replace

from starburst_node import releases
from starburst_node.render import access, catalogs, folder, limits, pem, properties
from tests.world import COORDINATOR, PLACE

PARTS = [
    f"-----BEGIN {label}-----\n{'Ab+/' * 16}\nQQ==\n-----END {label}-----\n" for label in ("CERTIFICATE", "PRIVATE KEY")
]


class Inputs(unittest.TestCase):
    def test_pem_is_found_in_every_form(self):
        plain, as_json = "".join(PARTS), json.dumps(dict(enumerate(PARTS)))
        members = json.dumps([base64.b64encode(part.encode()).decode() for part in PARTS])
        forms = [plain.replace("\n", other) for other in ("\n", "\r\n", " ", "", "\\n")]
        forms += [as_json, json.dumps(as_json), as_json.replace("/", "\\/").replace("+", "\\u002B"), members, plain * 2]
        forms += [base64.encodebytes(text.encode()).decode() for text in (plain, as_json, members)]
        for end in ("", " ", "  "):
            forms.append("".join(f"tls.pem: {base64.b64encode((part + end).encode()).decode()}\n" for part in PARTS))
        for form in forms:
            self.assertEqual(pem.normalized(form), plain, form)
        self.assertEqual(pem.normalized("A" * 60_000), "")

    def test_role_properties_take_precedence_and_are_escaped(self):
        settings = replace(COORDINATOR, config='{"a": "1", "b": "2"}', role_config=json.dumps({"b": " \u00fc\\"}))
        text = folder.with_inline_properties(settings, {"config.properties": "c=3\n"})["config.properties"]
        read = {name: properties.unescape(value) for name, value in properties.read(text).items()}
        self.assertEqual(read, {"a": "1", "b": " \u00fc\\", "c": "3"})

    def test_a_session_cannot_lift_a_limit(self):
        settings = replace(COORDINATOR, max_gib=5)
        self.assertEqual(limits.config(settings), {"query.max-memory": "5GB"})
        rules = json.loads(access.of_coordinator(settings, {"config.properties": ""})[access.NODE_RULES])
        self.assertEqual(
            rules[access.SESSION_RULES],
            [
                {"property": "resource_overcommit", "allow": False},
                {"property": "retry_policy", "allow": False},
                {"allow": True},
            ],
        )

    def test_the_default_memory_limit_stays_within_the_users_total(self):
        own = {"config.properties": "http-server.http.port=8080\n" + properties.write(limits.config(COORDINATOR))}
        merged = folder.merge(COORDINATOR, own, {"config.properties": "query.max-total-memory=9GB"})
        self.assertEqual(properties.read(merged["config.properties"])["query.max-memory"], "9GB")

    def test_s3_tables_signing_by_release(self):
        for release, line in ((476, ".sigv4-enabled=true"), (483, ".security=SIGV4")):
            context = catalogs.Context(COORDINATOR, releases.trino(release), PLACE, has_keys=False)
            self.assertIn(line, catalogs.file(context, "a", ["!s3", "!tables", "s3.iam-role=a"]))
