"""What grants give beyond Trino's rules, and rules while LDAP is down."""

import re
from unittest import TestCase

from starburst_node.errors import NodeError
from starburst_node.render import grants


def first_match(rules, user, groups):
    """Decides as Trino does: a rule with a group needs one of the user's to match."""
    for rule in rules:
        has_group = "group" not in rule or any(re.fullmatch(rule["group"], group) for group in groups)
        if has_group and re.fullmatch(rule.get("user", ".*"), user):
            return rule["allow"]
    return "none"


class WithoutGroups(TestCase):
    RULES = ({"user": "root", "allow": "all"}, {"group": "interns", "allow": "none"}, {"allow": "read-only"})

    def test_an_outage_lifts_no_restriction(self):
        self.assertEqual(first_match(self.RULES, "eve", []), "read-only")
        rules = grants.needing_groups({"catalogs": list(self.RULES)})["catalogs"]
        for user, groups, expected in [
            ("eve", ["interns"], "none"),
            ("eve", [], "none"),
            ("ada", ["staff"], "read-only"),
            ("root", [], "all"),
        ]:
            self.assertEqual(first_match(rules, user, groups), expected, (user, groups))

    def test_sections_without_groups_stay(self):
        sections = {"catalogs": [{"allow": "all"}], "tables": [], "schemas": None}
        self.assertEqual(grants.needing_groups(sections), sections)


def first(rules, table):
    return next(rule for rule in rules if re.fullmatch(rule.get("table", ".*"), table))


class OtherNames(TestCase):
    def test_a_mask_also_covers_metadata_and_the_copies_of_dbt(self):
        masked = {"table": "^customers$", "privileges": ["SELECT"], "columns": [{"name": "ssn", "mask": "''"}]}
        rules = grants.covering_copies({"tables": [masked, {"privileges": ["SELECT"]}]})["tables"]
        for table, privileges, is_masked in [
            ("customers", ["SELECT"], True),
            ("customers__dbt_tmp", ["SELECT"], True),
            ("customers$files", [], False),
            ("customers__dbt_backup$partitions", [], False),
            ("customers_2020", ["SELECT"], False),
            ("orders$files", ["SELECT"], False),
        ]:
            rule = first(rules, table)
            self.assertEqual((rule["privileges"], "columns" in rule), (privileges, is_masked), table)

    def test_other_tables_keep_their_rule(self):
        names = ("orders", "orders_pii", "products", "sales", "sales_eu", "salesforce", "a", "ab")
        for table in ("^(?!(orders|products)$).*", "sales(_|$).*", r"orders\Z|[a$|]", "(?!sales$).*"):
            for privileges in ([], ["SELECT"]):
                own = [{"table": table, "privileges": privileges}, {"privileges": ["SELECT", "INSERT"]}]
                covering = grants.covering_copies({"tables": own})["tables"]
                for name in names:
                    self.assertEqual(first(covering, name)["privileges"], first(own, name)["privileges"], (table, name))

    def test_an_earlier_rule_for_all_other_tables_does_not_show_the_copies(self):
        masked = {"table": "customers", "privileges": ["SELECT"], "columns": [{"name": "ssn", "mask": "''"}]}
        for earlier in ("(?!customers$).*", ".*(?<!customers)", "customers_.*|orders"):
            rules = grants.covering_copies({"tables": [{"table": earlier, "privileges": ["SELECT"]}, masked]})["tables"]
            hidden = [column["name"] for column in first(rules, "customers__dbt_tmp")["columns"]]
            self.assertEqual(hidden, ["ssn", "$path", "$partition"])
            names = ("customers$files", "customers__dbt_tmp$files", "orders$files")
            self.assertEqual([first(rules, name)["privileges"] for name in names], [[], [], ["SELECT"]], earlier)

    def test_a_wildcard_matches_no_copy_of_another_table(self):
        rule = grants.rules([{"user": "ada", "tables": "lake.sales.orders_*", "allow": "write"}])["tables"][0]
        names = ("orders_eu", "orders__old", "orders_eu__dbt_tmp", "orders", "orders__dbt_tmp")
        self.assertEqual([bool(re.fullmatch(rule["table"], name)) for name in names], [True, True, True, False, False])

    def test_a_wildcard_matches_no_metadata_of_other_tables(self):
        rule = grants.rules([{"user": "ada", "tables": "lake.sales.*files", "allow": "read"}])["tables"][0]
        names = ("profiles", "profiles$files", "salaries$files")
        self.assertEqual([bool(re.fullmatch(rule["table"], name)) for name in names], [True, True, False])


class Locations(TestCase):
    def test_only_write_grants_have_them(self):
        granted = [
            {"group": "etl", "tables": "lake.raw.*", "allow": allow, "locations": [f"s3://b/{allow}"]}
            for allow in grants.ALLOWED
        ]
        lines = grants.for_guards(granted, [{"user": "ada"}, {"group": "ops"}]).splitlines()
        self.assertEqual(lines, ["location\tgroup\tetl\tlake\traw\t.*\ts3://b/write", "admins\tops"])

    def test_one_cannot_add_a_line(self):
        for locations in (["s3://b/a\nadmins\teve"], "*", [1]):
            with self.assertRaises(NodeError):
                grants.check([{"user": "eve", "tables": "*.*.*", "allow": "write", "locations": locations}])
