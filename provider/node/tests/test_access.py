"""Applying a coordinator's certificate, passwords and rules, and the fallbacks after errors."""

from __future__ import annotations

import json
import os
import subprocess
from dataclasses import asdict, replace
from unittest import mock

from starburst_node import releases
from starburst_node.access_files import AccessFiles
from starburst_node.access_list import AccessList
from starburst_node.constants import MAINTENANCE_USER, NODE_USER
from starburst_node.errors import NodeError
from starburst_node.node import Cluster
from starburst_node.render import grants, login
from starburst_node.render.access import GROUP_PROVIDER
from starburst_node.system import certificates, files, sealed
from starburst_node.system.trino import Counts
from starburst_node.watch.leaving import PATIENCE, Coordinator
from tests.world import COORDINATOR, PLACE, OnNode

NAME = "trino.corp.example"
OWN_USERS = (NODE_USER, MAINTENANCE_USER)
SECURED = replace(COORDINATOR, access_list="list", login=True, rules=True)
USERS = json.dumps({user: {"passwordSecretArn": user} for user in ("ada", "ben")})
LISTED = AccessList(name=NAME, certificate_secret="tls", passwords=USERS)
UNRESTRICTED = replace(LISTED, unrestricted="yes")
SALES = json.dumps([{"user": "ada", "tables": "sales.*.*", "allow": "read"}])
EC = ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")


def certificate(name: str = NAME, kind: tuple[str, ...] = EC) -> str:
    """Returns a key and its certificate, which is valid for 30 days."""
    key = ("-newkey", *kind, "-nodes", "-keyout", "-")
    about = ("-days", "30", "-subj", "/CN=test", "-addext", f"subjectAltName=DNS:{name}")
    return subprocess.run(["openssl", "req", "-x509", *key, *about], capture_output=True, text=True, check=True).stdout


class Certificates(OnNode):
    def test_pem_order_does_not_matter(self) -> None:
        own, (other,) = certificate(), certificates.CERTIFICATE.findall(certificate("authority.example"))
        self.assertEqual(certificates.flaw(certificates.keystore(f"{other}\r\n{own}"), NAME), "")

    def test_missing_or_mismatched_key_is_rejected(self) -> None:
        (alone,), (key,) = certificates.CERTIFICATE.findall(certificate()), certificates.KEY.findall(certificate())
        for pem, reason in [(key, "no certificate"), (alone, "no private key"), (alone + key, "another certificate")]:
            self.assertRaisesRegex(NodeError, reason, certificates.keystore, pem)

    def test_unsupported_key_types_are_rejected(self) -> None:
        for kind in [("rsa:2048",), ("ec", "-pkeyopt", "ec_paramgen_curve:P-384")]:
            self.assertIn("PRIVATE KEY", certificates.keystore(certificate(kind=kind)))
        for kind in [("ed25519",), ("rsa-pss",), ("ec", "-pkeyopt", "ec_paramgen_curve:secp256k1")]:
            self.assertRaisesRegex(NodeError, "Trino cannot use its key", certificates.keystore, certificate(kind=kind))

    def test_wildcard_matches_one_label(self) -> None:
        pem = certificates.keystore(certificate("*.corp.example"))
        names = ["Trino.corp.example.", "a.trino.corp.example", "corp.example"]
        self.assertEqual([not certificates.flaw(pem, name) for name in names], [True, False, False])

    def test_days_until_expiry(self) -> None:
        pem = certificates.keystore(certificate())
        self.assertIn(certificates.days_left(pem), (29, 30))
        self.patch("starburst_node.system.certificates.time.time", return_value=2**33)
        self.assertIn("expired on", certificates.flaw(pem, NAME))


class OnCoordinator(OnNode):
    def setUp(self) -> None:
        super().setUp()
        self.secrets: dict[str, str | NodeError] = {"tls": certificate(), "ada": "one", "ben": "two"}
        self.patch("starburst_node.system.secrets.read_list", side_effect=self.read)
        self.patch("pwd.getpwnam").return_value.pw_gid = os.getgid()
        self.patch("starburst_node.access_files.AccessFiles._has_rules_of_folder", return_value=False)
        places = ["access_files.KEYSTORE", "access_files.SAVED"]
        for name in [*places, *(f"render.login.{file}" for file in ("PASSWORDS", "GROUPS", "GRANTS", "RULES"))]:
            self.patch(f"starburst_node.{name}", new=self.home / name.rpartition(".")[2])
        self.files = self.start()
        self.assertEqual(self.files.take(LISTED), [])

    def read(self, _aws: object, reference: str) -> str:
        value = self.secrets[reference.partition(":")[0]]
        if isinstance(value, NodeError):
            raise value
        return value

    def start(self) -> AccessFiles:
        return AccessFiles(self.node, SECURED, releases.trino(483), "shared")

    def users(self) -> list[str]:
        return [line.partition(":")[0] for line in login.PASSWORDS.read_text().splitlines()]

    def table_rules(self) -> list[dict]:
        """Returns the rules for people, without that of the maintenance user."""
        rules = json.loads(login.RULES.read_text())
        return [rule for rule in rules.get("tables", [{}]) if rule.get("user") != grants.literal(MAINTENANCE_USER)]

    def open_catalogs(self) -> set[str]:
        """Returns the catalogs in which somebody may read tables. `*` stands for all."""
        return {rule.get("catalog", "*") for rule in self.table_rules()} - {"system"}


class LastGoodValues(OnCoordinator):
    def test_invalid_certificate_keeps_the_last_good_one(self) -> None:
        served = (self.home / "KEYSTORE").read_text()
        (self.home / "KEYSTORE").unlink()
        self.secrets["tls"] = certificate("other.example")
        problems = self.start().take(replace(LISTED, passwords=json.dumps({"ada": {"passwordSecretArn": "ada"}})))
        self.assertEqual(problems, [f"presto.https.certificateSecretArn: the certificate is not for {NAME}"])
        self.assertEqual(((self.home / "KEYSTORE").read_text(), self.users()), (served, ["ada", *OWN_USERS]))

    def test_a_first_certificate_is_served_even_for_another_name(self) -> None:
        (self.home / "SAVED").unlink()
        self.secrets["tls"] = wrong = certificate("other.example")
        self.assertEqual(len(self.start().take(LISTED)), 1)
        self.assertEqual((self.home / "KEYSTORE").read_text(), certificates.keystore(wrong))

    def test_password_survives_throttling_but_not_secret_deletion(self) -> None:
        self.secrets["ada"] = NodeError("An error occurred (ThrottlingException) when calling")
        self.secrets["ben"] = NodeError("An error occurred (ResourceNotFoundException) when calling")
        problems = [problem.removeprefix("presto.authentication.passwords.") for problem in self.files.take(LISTED)]
        self.assertEqual(
            problems, ["ada: its secret cannot be read: ThrottlingException", "ben: its secret does not exist"]
        )
        self.assertEqual(self.users(), ["ada", *OWN_USERS])

    def test_rules_that_trino_refuses_are_checked_once(self) -> None:
        before = login.RULES.read_text()
        self.patch("starburst_node.access_files.Downloads").return_value.text.return_value = "{}"
        check = self.patch("starburst_node.system.rules_check.refusal", return_value="no")
        for _ in range(2):
            problems = self.files.take(replace(LISTED, rules="s3://bucket/rules.json"))
            self.assertEqual(problems, ["presto.accessControl.rules: Trino refuses the rules: no"])
        self.assertEqual((check.call_count, login.RULES.read_text()), (1, before))

    def test_a_first_boot_with_wrong_grants_allows_no_table(self) -> None:
        (self.home / "SAVED").unlink()
        self.assertEqual(len(self.start().take(replace(LISTED, grants="[{}]"))), 1)
        self.assertEqual({rule["catalog"] for rule in self.table_rules()}, {"system"})

    def test_the_saved_values_need_the_key_of_the_stack(self) -> None:
        self.assertIn("PRIVATE KEY", sealed.read(self.home / "SAVED", "shared"))
        self.assertEqual(sealed.read(self.home / "SAVED", "another"), "")
        self.assertNotIn("PRIVATE KEY", (self.home / "SAVED").read_text())


class HandWrittenLists(OnCoordinator):
    """A stack that is launched without the provider has unchecked parameters."""

    def assert_rejected(self, line: str, name: str, values: list[object]) -> None:
        self.patch("starburst_node.paths.TRINO_ETC", new=self.home)
        files.write(self.home / GROUP_PROVIDER, str(login.GROUPS))
        listed = replace(LISTED, grants=SALES, groups=json.dumps({"g": ["ben"]}))
        self.assertEqual(self.files.take(listed), [])
        written = (login.RULES, login.GROUPS, login.PASSWORDS)
        before = [file.read_text() for file in written]
        for value in values:
            problems = self.files.take(replace(listed, **{line: json.dumps(value)}))
            self.assertEqual([problem.partition(":")[0] for problem in problems], [name], value)
            self.assertEqual([file.read_text() for file in written], before, value)

    def test_grants(self) -> None:
        grant = {"user": "ada", "tables": "hr.*.*", "allow": "read"}
        changes = [{"allow": "none"}, {"allow": "WRITE"}, {"group": "g"}, {"columns": "id"}, {"user": 1}]
        self.assert_rejected("grants", "presto.accessControl.grants", [{}, *([grant | one] for one in changes)])

    def test_only_a_user_can_be_a_wildcard(self) -> None:
        listed = [{kind: "*", "tables": "hr.*.*", "allow": "read"} for kind in ("user", "group")]
        self.files.take(replace(LISTED, grants=json.dumps(listed)))
        rules = [rule for rule in self.table_rules() if rule["catalog"] == "hr"]
        self.assertEqual([(rule.get("user"), rule.get("group")) for rule in rules], [(".*", None), (None, r"\*")])

    def test_groups(self) -> None:
        members = ["ada", {"ada": False}, ["ada,eve"], ["ada\nadmins:eve"], [1], None]
        self.assert_rejected(
            "groups", "presto.accessControl.groups", [[], {"g:a": ["b"]}, *({"g": m} for m in members)]
        )

    def test_passwords(self) -> None:
        users = ["ada", {"passwordSecretArn": "ada", "disabled": True}, {"passwordSecretArn": ["ada"]}]
        values = [[], {"a:b": {"passwordSecretArn": "ada"}}, *({"ada": user} for user in users)]
        self.assert_rejected("passwords", "presto.authentication.passwords", values)


class Revocations(OnCoordinator):
    def test_removing_a_json_key_revokes_the_password(self) -> None:
        users = {user: {"passwordSecretArn": f"all:::::::{user}::"} for user in ("ada", "ben")}
        listed = replace(LISTED, passwords=json.dumps(users))
        for without_ben in ({"ada": "one"}, {"ada": "one", "ben": None}, {"ada": "one", "ben": ""}):
            self.secrets["all"] = json.dumps({"ada": "one", "ben": "two"})
            self.assertEqual(self.files.take(listed), [])
            self.secrets["all"] = json.dumps(without_ben)
            self.assertRegex("".join(self.files.take(listed)), "^presto.authentication.passwords.ben: ")
            self.assertEqual(self.users(), ["ada", *OWN_USERS])

    def test_the_rest_of_a_json_secret_does_not_become_the_password(self) -> None:
        self.secrets["ben"] = json.dumps({"username": "ben"})
        self.assertEqual(len(self.files.take(LISTED)), 1)
        self.assertEqual(self.users(), ["ada", *OWN_USERS])

    def test_changed_rules_object_is_reloaded(self) -> None:
        download = self.patch("starburst_node.access_files.Downloads").return_value.text
        self.patch("starburst_node.system.rules_check.refusal", return_value="")
        listed = replace(LISTED, rules="s3://bucket/rules.json")
        for coordinator, catalog in [(lambda: self.files, "a"), (lambda: self.files, "b"), (self.start, "c")]:
            download.return_value = json.dumps({"tables": [{"catalog": catalog}]})
            self.assertEqual((coordinator().take(listed), self.open_catalogs()), ([], {catalog}))
        download.side_effect = NodeError("no answer")
        self.assertEqual((len(self.start().take(listed)), self.open_catalogs()), (1, {"c"}))


class AllowAll(OnCoordinator):
    def test_only_the_line_unrestricted_opens_all_tables(self) -> None:
        self.assertEqual(self.open_catalogs(), set())
        self.assertEqual((self.files.take(UNRESTRICTED), self.open_catalogs()), ([], {"*"}))

    def test_a_list_that_lacks_a_line_is_refused(self) -> None:
        lines = [f"{name}={value}" for name, value in asdict(UNRESTRICTED).items()]
        self.assertEqual(AccessList.parse("\n".join([*lines, "later=1"])), UNRESTRICTED)
        for text in ['{"password": "rotated"}', "\n".join(line for line in lines if line != "grants=")]:
            self.assertRaisesRegex(NodeError, "it lacks the line", AccessList.parse, text)

    def test_invalid_first_rules_deny_tables_and_new_users(self) -> None:
        self.files.take(UNRESTRICTED)
        self.patch("starburst_node.access_files.Downloads").return_value.text.return_value = "{}"
        self.patch("starburst_node.system.rules_check.refusal", return_value="no")
        self.secrets["partner"] = "three"
        users = json.dumps({user: {"passwordSecretArn": user} for user in ("ada", "partner")})
        for coordinator in (lambda: self.files, self.start):
            self.assertEqual(len(coordinator().take(replace(LISTED, passwords=users, rules="s3://bucket/r"))), 1)
            self.assertEqual((self.open_catalogs(), self.users()), (set(), ["ada", *OWN_USERS]))

    def test_boot_without_an_access_list_denies_all_tables(self) -> None:
        self.files.take(UNRESTRICTED)
        self.start().write_last_good()
        self.assertEqual(self.open_catalogs(), set())

    def test_successors_access_list_does_not_lift_restrictions(self) -> None:
        self.files.take(replace(LISTED, grants=SALES))
        for successors in ({"configuration": "s3://bucket/etc.zip"}, {"oidc_client": "https://login.example trino"}):
            self.assertEqual(len(self.files.take(replace(UNRESTRICTED, **successors))), 1)
            self.assertEqual(self.open_catalogs(), {"sales"})

    def test_inline_properties_identify_the_successor_too(self) -> None:
        mapping = '{"http-server.authentication.password.user-mapping.pattern":"(.*)@corp"}'
        self.files.take(replace(LISTED, grants=SALES))
        for own, listed, catalogs in [("", mapping, {"sales"}), (mapping, "", {"sales"}), (mapping, mapping, {"*"})]:
            coordinator = AccessFiles(self.node, replace(SECURED, role_config=own), releases.trino(483), "shared")
            coordinator.take(replace(UNRESTRICTED, configuration=listed))
            self.assertEqual(self.open_catalogs(), catalogs)


class CustomLogin(OnCoordinator):
    def test_the_nodes_user_gets_no_access(self) -> None:
        self.files.take(replace(LISTED, grants=SALES))
        self.assertIn("starburst", login.RULES.read_text())
        coordinator = AccessFiles(self.node, replace(SECURED, login=False), releases.trino(483), "shared")
        for write in (coordinator.write_last_good, lambda: coordinator.take(replace(LISTED, grants=SALES))):
            write()
            self.assertEqual((self.open_catalogs(), "starburst" in login.RULES.read_text()), ({"sales"}, False))


class ClientSecret(OnCoordinator):
    def test_one_identity_provider_never_gets_the_secret_of_another(self) -> None:
        told = self.patch("starburst_node.relay.service.set_provider")
        self.secrets |= {"old": "for the old one", "new": "for the new one"}

        def secret_after(issuer_of_node: str, issuer_of_list: str) -> str:
            settings = replace(SECURED, oidc_issuer=issuer_of_node, oidc_client="trino")
            listed = replace(LISTED, oidc_client=f"{issuer_of_list} trino", client_secret=issuer_of_list)
            AccessFiles(self.node, settings, releases.trino(483), "shared").take(listed)
            return told.call_args.args[0].secret

        self.assertEqual([secret_after("old", "old"), secret_after("old", "new")], ["for the old one"] * 2)
        self.secrets["new"] = NodeError("no answer")
        self.assertEqual(secret_after("new", "new"), "")


class DrainOverHttps(OnNode):
    def test_queries_are_refused_only_if_never_idle(self) -> None:
        clock = self.patch("starburst_node.watch.leaving.time").monotonic
        refuse = self.patch("starburst_node.node_rules.refuse_queries")
        clock.return_value, trino, seen = 0, mock.Mock(), []
        cluster = Cluster(PLACE, releases.trino(483), [], has_keys=False)
        coordinator = Coordinator(self.node, SECURED, cluster, trino, self.home)
        coordinator.successor.is_pending = False
        for now, submitted in [(1, 1), (4, 1), (5, 2), (PATIENCE, 3), (PATIENCE + 5, 4)]:
            clock.return_value, trino.counts.return_value = now, Counts(submitted, 0)
            seen.append((coordinator.observe().unused_for, refuse.call_count))
        self.assertEqual(seen, [(0, 0), (3, 0), (0, 0), (0, 1), (3, 1)])
