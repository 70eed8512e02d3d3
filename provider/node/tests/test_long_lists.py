"""Many secrets, many refused catalogs, and files of groups."""

import json
import unittest
from dataclasses import replace

from starburst_node.errors import NodeError
from starburst_node.render import catalogs, groups, login
from starburst_node.system import secrets
from tests.test_access import LISTED, OnCoordinator
from tests.world import PROJECT

ARNS = [f"arn:aws:secretsmanager:us-east-1:1:secret:jobs/{number}-AbCdEf" for number in range(300)]


class ManySecrets(unittest.TestCase):
    def setUp(self):
        self.values, self.calls, self.may_list = dict.fromkeys(ARNS, "canary-old"), [], True
        self.batch = secrets.Batch(self, ARNS)

    def call(self, _service, action, *_options, **request):
        self.calls.append(request.get("SecretIdList", action))
        if action == "list-secrets":
            if not self.may_list:
                raise NodeError("denied")
            stages = {arn: {value: ["AWSCURRENT"]} for arn, value in self.values.items()}
            return {"SecretList": [{"ARN": arn, "SecretVersionsToStages": stages[arn]} for arn in stages]}
        values = {arn: self.values.get(arn) for arn in request["SecretIdList"]}
        return {
            "SecretValues": [{"ARN": arn, "SecretString": one, "VersionId": one} for arn, one in values.items() if one],
            "Errors": [
                {"SecretId": arn, "ErrorCode": "ResourceNotFoundException"} for arn in values if not values[arn]
            ],
        }

    def poll(self):
        self.calls.clear()
        self.batch.refresh(ARNS)
        return self.calls

    def test_only_changed_and_deleted_secrets_are_read_again(self):
        self.assertEqual(len(self.calls), 15)
        self.assertEqual(self.poll(), ["list-secrets"])
        self.values[ARNS[7]] = "canary-new"
        del self.values[ARNS[8]]
        self.assertEqual(self.poll(), ["list-secrets", ARNS[7:9]])
        self.assertEqual([self.batch.read(arn) for arn in ARNS[6:8]], ["canary-old", "canary-new"])
        self.assertRaises(secrets.GoneError, self.batch.read, ARNS[8])

    def test_secrets_are_read_in_turns_without_list_permission(self):
        self.values, self.may_list = dict.fromkeys(ARNS, "canary-new"), False
        self.assertEqual([len(self.poll()) for _ in range(5)], [4] * 5)
        self.assertEqual({self.batch.read(arn) for arn in ARNS}, {"canary-new"})


class Lists(unittest.TestCase):
    def test_each_refused_catalog_is_in_the_tag(self):
        names = [f"db{number}" for number in range(1000)]
        for refused in (names, names[::7], names[:9]):
            tag = catalogs.report("list", names, dict.fromkeys(refused, "x" * 90), {}, {})
            named, _, digits = tag.partition("#")
            bits = int(digits[::-1], 32)
            self.assertLessEqual(len(tag), 256)
            self.assertEqual([one for at, one in enumerate(names) if bits >> at & 1 or f".{one} " in named], refused)

    def test_three_problems_with_long_causes_are_all_named(self):
        tag = catalogs.report("list", ["a", "b", "c"], {"a": "x" * 90}, dict.fromkeys("bc", "x" * 90), {})
        self.assertEqual(tag.count("x" * 50), 3)

    def test_a_file_of_groups_with_a_wrong_line_is_refused(self):
        self.assertEqual(groups.checked("# teams\r\n\r\nbi:ada,ben\r\n"), "bi:ada,ben\n")
        self.assertRaisesRegex(NodeError, "line 2", groups.checked, "bi:ada\nben")

    def test_nodes_refuse_the_same_group_lines_as_the_plugin(self):
        samples = json.loads((PROJECT / "tests/corpus/groups.json").read_text())
        self.assertEqual(groups.checked("\n".join(samples["accepted"])).count("\n"), len(samples["accepted"]))
        for line in samples["refused"]:
            self.assertRaisesRegex(NodeError, "line 2", groups.checked, f"ops:eve\n{line}")


class OutdatedGroups(OnCoordinator):
    def take(self, schemas, **changes):
        wanted = [{"group": "ops", "allow": "read", "tables": f"lake.{schema}.*"} for schema in schemas]
        return self.files.take(replace(LISTED, grants=json.dumps(wanted), **changes))

    def test_grants_are_revoked_but_not_added(self):
        for change in ({"groups": "s3://bucket/no-checksum"}, {"ldap": "ldaps://next"}):
            self.assertEqual(self.take(["kept", "revoked"]), [])
            self.assertEqual(len(self.take(["kept", "added"], **change)), 1)
            self.assertEqual(
                [name for name in ("kept", "revoked", "added") if name in login.RULES.read_text()], ["kept"]
            )
