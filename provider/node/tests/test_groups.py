"""When a change of groups reaches Trino."""

import json
from dataclasses import replace

from starburst_node.errors import NodeError
from starburst_node.render import access, login
from starburst_node.system import files
from tests.test_access import LISTED, OWN_USERS, SALES, OnCoordinator


class Members(OnCoordinator):
    def setUp(self):
        super().setUp()
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home)
        files.write(self.home / access.GROUP_PROVIDER, str(login.GROUPS))
        self.download = self.patch("starburst_node.access_files.Downloads").return_value.text
        self.patch(
            "starburst_node.system.rules_check.refusal", side_effect=lambda _, text, __: "" if text[0] == "{" else text
        )
        self.assertEqual(self.take({"bi": ["ada", "ben", "eve"]}), "bi:ada,ben,eve\n")

    def take(self, groups, rules="", grants=""):
        """Returns the group file after a restart of the watch."""
        self.download.return_value = rules
        self.start().take(replace(LISTED, groups=json.dumps(groups), rules=rules and "s3://b/r", grants=grants))
        return login.GROUPS.read_text()

    def test_new_ones_wait_for_rejected_rules(self):
        groups = {"bi": ["ada", "partner"], "ops": ["eve"]}
        for _ in range(2):
            self.assertEqual(self.take(groups, "rejected"), "bi:ada\n")
        self.start().write_last_good()
        self.assertEqual(login.GROUPS.read_text(), "bi:ada\n")
        self.assertEqual(self.take(groups, "{}"), "bi:ada,partner\nops:eve\n")

    def test_new_ones_wait_until_trino_has_read_new_grants(self):
        meanwhile = []
        self.patch("starburst_node.access_files.time").sleep = lambda _: meanwhile.append(login.GROUPS.read_text())
        self.assertEqual(self.take({"bi": ["ada", "partner"]}, grants=SALES), "bi:ada,partner\n")
        self.assertEqual(meanwhile, ["bi:ada\n"])

    def test_a_move_alone_leaves_no_gap(self):
        update = self.patch("starburst_node.system.files.update", wraps=files.update)
        self.take({"ops": ["eve"]})
        written = [call.args[1] for call in update.call_args_list if call.args[0] == login.GROUPS]
        self.assertEqual((written[-1], all("eve" in text for text in written)), ("ops:eve\n", True))

    def is_denied(self, user):
        """Only the rules of the cluster's own users may come first."""
        rules = json.loads(login.RULES.read_text())["catalogs"]
        return rules[len(OWN_USERS) :][:1] == [{"user": user, "allow": "none"}]

    def test_new_ones_are_denied_until_trino_has_read_rules_and_groups(self):
        meanwhile, clock = [], self.patch("starburst_node.access_files.time")
        clock.sleep = lambda _: meanwhile.append((self.is_denied("ben"), "masked" in login.GROUPS.read_text()))
        self.take({"bi": ["ada"], "masked": ["ben"]}, "{}")
        # The first wait is for the end of the grants.
        self.assertEqual((meanwhile, self.is_denied("ben")), ([(True, False), (True, False), (True, True)], False))
        self.take({"masked": ["ada", "ben"]}, "{}")
        self.assertEqual(len(meanwhile), 3)

    def test_new_ones_are_denied_while_custom_rules_are_unreadable(self):
        self.take({}, "{}")
        for self.download.side_effect, expected in [(NodeError("403"), ("", True)), (None, ("masked:ben\n", False))]:
            self.assertEqual((self.take({"masked": ["ben"]}, "{}"), self.is_denied("ben")), expected)

    def test_a_move_does_not_escape_custom_rules(self):
        self.take({"masked": ["ben", "eve"]}, "{}")
        self.assertEqual(self.take({"filtered": ["eve"]}, "rejected"), "masked:eve\n")

    def test_an_invalid_or_unreadable_file_keeps_the_last_good_one(self) -> None:
        listed = replace(LISTED, groups_file="s3://b/groups")
        for answer, problems in [("ops:ada\n", 0), ("ops:ben\nno colon", 1), (NodeError("403"), 1)]:
            self.download.side_effect = [answer]
            self.assertEqual((len(self.start().take(listed)), login.GROUPS.read_text()), (problems, "ops:ada\n"))

    def test_rules_of_a_folder_get_members_despite_an_invalid_file(self):
        self.download.return_value = "no colon"
        listed = replace(LISTED, unrestricted="yes", groups='{"masked": ["eve"]}', groups_file="s3://b/groups")
        self.assertEqual((len(self.start().take(listed)), login.GROUPS.read_text()), (1, "masked:eve\n"))
