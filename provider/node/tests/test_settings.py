"""The settings of each role, against the launch templates of the generated template."""

from __future__ import annotations

import json
import unittest

from starburst_node import settings
from starburst_node.errors import NodeError
from tests.world import PROJECT

TEMPLATE = json.loads((PROJECT / "schema/generated/joint-template.json").read_text())


def text_of(role: str, **values: str) -> str:
    data = TEMPLATE["Resources"][f"{role.title()}Node"]["Properties"]["LaunchTemplateData"]["UserData"]
    written = data["Fn::Base64"]["Fn::Join"][1][1]["Fn::Sub"]
    names = [line.partition("=")[0] for line in (written if isinstance(written, str) else written[0]).splitlines()]
    values["role"] = role
    return "".join(f"{name}={values.get(name, '')}\n" for name in names)


class Settings(unittest.TestCase):
    def test_each_role_has_the_settings_that_the_template_writes(self) -> None:
        for role, kind in settings.ROLES.items():
            parsed = settings.parse(text_of(role, port="80", metastore_port="80", metrics="yes", stack="a=b"))
            port = parsed.metastore_port if role == "metastore" else parsed.port
            self.assertEqual((type(parsed), port, parsed.metrics, parsed.stack), (kind, 80, True, "a=b"))

    def test_line_break_cannot_inject_a_setting(self) -> None:
        for host in ("db\nscript=s3://tenant/x.sh", "db\n", "db\rb=c", "db\tb"):
            text = text_of("worker", stack="analytics", metastore_host=host)
            self.assertRaisesRegex(NodeError, "line break", settings.parse, text)
            self.assertEqual(settings.membership(text).stack, "analytics")
