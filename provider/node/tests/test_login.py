"""Trino's files for logins and grants."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from unittest import mock

from starburst_node import releases
from starburst_node.boot import access
from starburst_node.constants import NODE_USER
from starburst_node.errors import NodeError
from starburst_node.render import folder, grants, login, properties, trino
from starburst_node.render.access import NOBODY, catalog_rules
from tests.world import COORDINATOR, PLACE, OnNode

OIDC = replace(
    COORDINATOR, access_list="list", login=True, rules=True, oidc_issuer="https://login.example", oidc_client="trino"
)
METADATA = {f"{name}_endpoint": f"https://login.example/{name}" for name in ("authorization", "token", "userinfo")}
PATTERN = f"{login.OAUTH}.user-mapping.pattern"
IS_OF_ACCESS = re.compile("authenticat|access-control")


class Grants(OnNode):
    def test_only_a_star_outside_of_quotes_is_a_pattern(self) -> None:
        for tables, covered, other in [
            ("Lake.a+b.o*s", ("lake", "a+b", "orders"), ("lake", "aab", "orders")),
            ('lake."a.b".*', ("lake", "a.b", "t"), ("lake", "axb", "t")),
            ('lake.s."t*""x"', ("lake", "s", 't*"x'), ("lake", "s", 'tt"x')),
        ]:
            matches = [all(map(re.fullmatch, grants.patterns(tables), names)) for names in (covered, other)]
            self.assertEqual(matches, [True, False], tables)

    def test_read_grant_does_not_shadow_a_write_grant(self) -> None:
        both = [{"user": "a.b", "tables": "lake.*.*", "allow": allow} for allow in ("read", "write")]
        first = grants.rules(both)["tables"][0]
        self.assertEqual((first["user"], first["privileges"]), (r"a\.b", grants.WRITE))

    def test_node_user_rules_keep_omitted_sections_open(self) -> None:
        rules = grants.with_node_user({"tables": []})
        self.assertEqual((sorted(rules), rules["catalogs"][-1]), (["catalogs", "tables"], {"allow": "all"}))

    def test_the_nodes_user_writes_only_while_it_changes_catalogs(self) -> None:
        for owner, expected in [(NOBODY, "read-only"), (NODE_USER, "owner")]:
            rules = json.loads(catalog_rules(owner))["catalogs"]
            first = next(rule for rule in rules if re.fullmatch(rule.get("user", ".*"), NODE_USER))
            self.assertEqual(first["allow"], expected)

    def test_grant_covers_only_its_table_and_metadata_tables(self) -> None:
        pattern = grants.rules([{"user": "ada", "tables": "pg.public.orders", "allow": "read"}])["tables"][0]["table"]
        names = ["orders", "orders$snapshots", "orders$archive"]
        self.assertEqual([bool(re.fullmatch(pattern, name)) for name in names], [True, True, False])


class Logins(OnNode):
    def etc(self, of_folder: dict[str, str], metadata: dict[str, str] = METADATA) -> dict[str, str]:
        """Returns the files of a coordinator with this folder."""
        self.patch("starburst_node.relay.service.prepare", return_value="key")
        own = {"config.properties": trino.config_properties(OIDC, releases.trino(483), PLACE, "shared")}
        return access.etc_files(OIDC, folder.merge(OIDC, own, of_folder), mock.Mock(metadata=metadata), "shared")

    def config(self, lines: str = "", metadata: dict[str, str] = METADATA) -> dict[str, str]:
        return properties.read(self.etc({"config.properties": lines}, metadata)["config.properties"])

    def users(self, lines: str, claims: list[str]) -> list[str | None]:
        """Maps claims as Trino does. Python's patterns and Java's agree on these."""
        pattern = properties.unescape(self.config(lines)[PATTERN])
        return [found and found[1].strip() for found in (re.fullmatch(pattern, claim) for claim in claims)]

    def test_without_the_identity_provider_passwords_work(self) -> None:
        config = self.config(f"{PATTERN}=(.*)", metadata={})
        self.assertEqual((config["http-server.authentication.type"], PATTERN in config), ("PASSWORD", False))

    def test_oidc_cannot_claim_internal_users(self) -> None:
        claims = [NODE_USER, "superset", "superset ", "\tstarburst-node", "superset@corp.example", "supersets"]
        self.assertEqual(self.users("", claims), [None] * 4 + claims[4:])

    def test_custom_user_mapping_cannot_claim_internal_users(self) -> None:
        claims = ["ada@corp.example", "eve@other.example", "superset@corp.example", "superset @corp.example"]
        self.assertEqual(self.users(f"{PATTERN}=(.*)@corp\\\\.example", claims), ["ada", None, None, None])

    def test_user_mapping_file_fails_the_boot(self) -> None:
        self.assertRaisesRegex(NodeError, "user-mapping.file", self.config, f"{login.OAUTH}.user-mapping.file=etc/a")

    def test_each_line_of_a_folder_takes_effect_or_is_reserved(self) -> None:
        own = self.config()
        read_by_relay = [f"{login.OAUTH}.{name}" for name in ("token-url", "userinfo-url")]
        extended = [PATTERN, "access-control.config-files"]
        # Another port fails the boot.
        for name in own.keys() - {"http-server.http.port"}:
            line = f"{name}=mine\n"
            if folder.ignored(OIDC, {"config.properties": line}):
                self.assertEqual(self.config(line)[name], own[name], name)
            elif name in read_by_relay:
                provider = login.provider(OIDC, METADATA, self.etc({"config.properties": line})[login.OF_FOLDER], "")
                self.assertIn("mine", (provider.token_url, provider.userinfo_url), name)
            else:
                value = self.config(line)[name]
                self.assertTrue("mine" in value if name in extended else value == "mine", name)

    def test_a_system_property_counts_like_a_line_of_config_properties(self) -> None:
        """Trino prefers system properties, which the launcher takes from these files."""
        for name in filter(IS_OF_ACCESS.search, self.config()):
            expected = self.config(f"{name}=mi\\\\ne\n")[name]
            for file, line in [("node.properties", f"{name}=mi\\\\ne\n"), ("jvm.config", f" -D{name}=mi\\ne\n")]:
                etc = self.etc({file: line})
                self.assertNotIn(name, etc[file])
                self.assertEqual(properties.read(etc["config.properties"])[name], expected, name)

    def test_node_properties_win_and_other_java_options_stay(self) -> None:
        name, others = "access-control.config-files", "-Xss2M\n-Dother=1\n"
        etc = self.etc({"node.properties": f"{name}=first\n", "jvm.config": f"-D{name}=second\n{others}"})
        self.assertEqual(etc["jvm.config"], others)
        self.assertRegex(properties.read(etc["config.properties"])[name], "^first,.*/node-rules.properties$")

    def test_a_listener_in_a_system_property_keeps_the_query_log(self) -> None:
        name = "event-listener.config-files"
        self.patch("starburst_node.relay.service.prepare", return_value="key")
        of_folder = {"config.properties": "", "jvm.config": f"-D{name}=mine\n"}
        etc = access.etc_files(replace(COORDINATOR, query_log="group"), of_folder, None, "shared")
        self.assertNotIn(name, etc["jvm.config"])
        self.assertRegex(properties.read(etc["config.properties"])[name], "^mine,.*/query-log.properties$")

    def test_each_file_of_a_folder_takes_effect_or_is_reserved(self) -> None:
        for name in {*self.etc({}), "rules.json", "passwords", "groups"} - {"config.properties"}:
            of_folder = {name: json.dumps("mine")}
            self.assertNotEqual("mine" in self.etc(of_folder)[name], bool(folder.ignored(OIDC, of_folder)), name)
