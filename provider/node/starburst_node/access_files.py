"""Writes a coordinator's certificate, passwords, groups and rules, at boot and at runtime.

Each part is applied independently, and an invalid one keeps its last good value. "Allow all" is never a fallback, and
new users and group members are added only after the rules apply.
"""

from __future__ import annotations

import hashlib
import json
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field

from starburst_node import paths
from starburst_node.access_list import AccessList
from starburst_node.constants import MAINTENANCE_USER, NODE_USER, SUPERSET_USER
from starburst_node.engines.base import Engine
from starburst_node.errors import NodeError
from starburst_node.facts import Download
from starburst_node.node import Node, tolerated
from starburst_node.paths import KEYSTORE
from starburst_node.proxy import service as proxy
from starburst_node.relay import service as relay
from starburst_node.render import access, grants, groups, login, properties
from starburst_node.settings import GRANTS_GUARD, CoordinatorSettings
from starburst_node.system import certificates, files, login_server, network, rules_check, sealed, secrets
from starburst_node.system.downloads import UPLOAD, Downloads, long_list

# On the slot's volume, so the next coordinator boots even if an input is invalid or the identity provider is down.
SAVED = paths.DATA / "access"
OIDC = "presto.authentication.oidc"
PASSWORDS = "presto.authentication.passwords"
CONTROL = "presto.accessControl"
# The page with the served certificates, for coordinators that join. Security groups can close the HTTPS port to them.
CHAIN_PAGE = "chain"


@dataclass
class Good:
    """The last good value of each part, and its source."""

    certificate: str = field(default="", repr=False)
    certificate_source: str = ""
    # The secret's ARN and the hash, by user.
    passwords: dict[str, list[str]] = field(default_factory=dict, repr=False)
    client_secret: str = field(default="", repr=False)
    client_secret_source: str = ""
    metadata: dict[str, str] = field(default_factory=dict)
    groups: str = ""
    groups_of_file: str = ""
    # The group file while new members wait for the rules.
    interim_groups: str | None = None
    grants: list[str] = field(default_factory=list)
    # The part of the grants that the guards enforce.
    for_guards: str = ""
    rules: str = ""
    rules_source: str = ""
    rules_sha256: str = ""
    # Template versions before 7 saved a user's rules without the additions of `grants.covering_copies`.
    covers_copies: bool = False

    @property
    def wanted_groups(self) -> str:
        return self.groups + self.groups_of_file

    @property
    def groups_in_effect(self) -> str:
        return self.wanted_groups if self.interim_groups is None else self.interim_groups


class AccessFiles:
    def __init__(self, node: Node, settings: CoordinatorSettings, engine: Engine, shared_secret: str) -> None:
        self._node = node
        self._settings = settings
        self._engine = engine
        self._shared_secret = shared_secret
        self._saved = sealed.read(SAVED, shared_secret)
        known = json.loads(self._saved or "{}")
        self.good = Good(**{name: known[name] for name in vars(Good()) if name in known})
        # Template version 4 saved "allow all".
        if self.good.rules == _text(grants.OPEN):
            self.good.rules = self.good.rules_source = ""
        # During a boot, the chain of the coordinator that serves the clients.
        self.serving_chain = ""
        self._refused_rules = ("", "")
        # Users who wait to join a group under custom rules. Either order of the two changes could widen their access.
        self._denied: set[str] = set()
        self._secrets = secrets.Batch(node.aws)
        self._writing_keystore = threading.Lock()

    def read_list(self) -> AccessList:
        try:
            text = secrets.read_list(self._node.aws, self._settings.access_list)
        except NodeError as error:
            raise NodeError(f"{CONTROL}: the access list: {secrets.reason(error)}") from None
        try:
            return AccessList.parse(text)
        except NodeError as error:
            raise NodeError(f"{CONTROL}: the stack's secret AccessList was edited: {error}") from None

    def take(self, listed: AccessList) -> list[str]:
        """Applies changes. Returns one line per problem, prefixed with the input's name."""
        problems: list[str] = []

        def part(name: str, take: Callable[[], None]) -> bool:
            try:
                take()
                return True
            except NodeError as error:
                problems.append(str(error) if str(error).startswith(name) else f"{name}: {error}")
            except (ValueError, LookupError, TypeError, AttributeError):
                problems.append(f"{name}: the value has the wrong format")
            return False

        users: dict[str, str] = {}
        part(PASSWORDS, lambda: self._find_users(listed, users))
        has_client = bool(self._settings.oidc_issuer) and listed.has_client_of(self._settings)
        client_secret = listed.client_secret if has_client else ""
        values = self._secrets
        values.refresh([listed.certificate_secret, client_secret, *users.values()])
        passwords = self._read_passwords(users, values, problems) if self._settings.login else {}
        has_rules = self._settings.rules and self._engine.supports("access-control")
        if not has_rules and self._settings.login and listed.unrestricted != "yes":
            problems.append(f"{CONTROL}: {self._engine.title} cannot enforce it, so nobody can log in")
            passwords = {}
        # Revocations come before the rules, whose download and check take a while.
        self._write_passwords({user: hashed for user, hashed in passwords.items() if user in self.good.passwords})
        part(listed.certificate_input, lambda: self._take_certificate(listed, values))
        self.write_keystore()
        if has_client:
            part(f"{OIDC}.clientSecretArn", lambda: self._take_client_secret(listed, values))
        self.tell_relay()
        rules_before, rules_hold, has_groups = files.read(login.RULES), True, True
        if has_rules:
            self.good.interim_groups = self.good.groups_in_effect
            has_groups = part(f"{CONTROL}.groupsFile", lambda: self._take_groups_file(listed))
            has_groups &= part(f"{CONTROL}.groups", lambda: self._take_groups(listed))
            self._remove_members(except_moves=True)
            name = f"{CONTROL}.{'rules' if listed.rules else 'grants'}"
            rules_hold = part(name, lambda: self._take_rules(listed, has_groups))
            rules_hold &= has_groups or not (listed.rules or listed.grants)
        has_new_rules = rules_before not in ("", files.read(login.RULES))
        # Custom rules can restrict a group, so a user without one could have more access.
        is_safe_to_remove = has_rules and not (self._denied or self.good.rules_sha256 or self._has_rules_of_folder())
        if is_safe_to_remove and (has_new_rules or not rules_hold):
            self._remove_members(except_moves=False)
        if rules_hold:
            self._add_users(passwords if has_groups else self.good.passwords, has_new_rules)
        self._save()
        return problems

    def write_last_good(self) -> None:
        """For a boot without a usable list. No table is open unless grants or rules were saved."""
        self._write_passwords(self.good.passwords if self._engine.supports("access-control") else {})
        self.write_keystore()
        self.tell_relay()
        if self._settings.rules:
            self._write_groups()
            self._write_rules(self.good.rules)

    @property
    def metadata(self) -> Mapping[str, str]:
        """The identity provider's latest metadata. Empty if it never responded."""
        is_current = self._settings.oidc_issuer and self.good.metadata.get("issuer") == self._settings.oidc_issuer
        return self.good.metadata if is_current else {}

    def discover(self) -> None:
        self.good.metadata = login_server.metadata(self._settings.oidc_issuer)

    def tell_relay(self) -> None:
        if self._settings.oidc_issuer:
            # Never send the old identity provider's secret to a new one.
            secret = self.good.client_secret if self.good.client_secret_source == self._client() else ""
            of_folder = files.read(paths.TRINO_ETC / login.OF_FOLDER)
            relay.set_provider(login.provider(self._settings, self.metadata, of_folder, secret))

    def write_keystore(self) -> None:
        """When this file changes, Trino regenerates its internal certificate for the current addresses."""
        with self._writing_keystore:
            addresses = f"{' '.join(sorted(network.devices()))}\n" if self._settings.internal_tls else ""
            if self.good.certificate:
                files.update(KEYSTORE, self.good.certificate + addresses, reader="presto")
                chain = properties.lines(certificates.CERTIFICATE.findall(self.good.certificate))
                files.update(self._node.home / "public" / CHAIN_PAGE, chain, reader="")

    def _find_users(self, listed: AccessList, users: dict[str, str]) -> None:
        """Adds each user's secret to `users`. The last good users stay if the list or its object is rejected."""
        try:
            text = long_list(self._node.aws, PASSWORDS, listed.passwords)
            users |= login.password_secrets(json.loads(text or "{}"))
        except NodeError:
            users |= {user: secret for user, (secret, _) in self.good.passwords.items()}
            raise
        users |= {SUPERSET_USER: listed.superset_secret} if listed.superset_secret else {}

    def _take_groups_file(self, listed: AccessList) -> None:
        aws, name, uri = self._node.aws, f"{CONTROL}.groupsFile", listed.groups_file
        if listed.ldap:
            return
        if uri and not UPLOAD.fullmatch(uri):
            text = Downloads(aws, "", is_repeated=True).text(Download(name, uri, ""), self._node.home)
        else:
            text = long_list(aws, name, uri)
        self.good.groups_of_file = groups.checked(text)

    def _take_groups(self, listed: AccessList) -> None:
        good = self.good
        if listed.ldap != self._settings.ldap_url:
            raise NodeError("this coordinator keeps its groups until it is replaced")
        if listed.ldap:
            good.groups_of_file = ""
        text = long_list(self._node.aws, f"{CONTROL}.groups", listed.groups)
        good.groups = groups.file(groups.checked_input(json.loads(text or "{}")))
        is_used = str(login.GROUPS) in files.read(paths.TRINO_ETC / access.GROUP_PROVIDER)
        if good.wanted_groups and not is_used:
            raise NodeError("presto.coordinatorConfiguration also configures a group provider")

    def _remove_members(self, *, except_moves: bool) -> None:
        good = self.good
        good.interim_groups = groups.after_removals(
            good.groups_in_effect, good.wanted_groups, except_moves=except_moves
        )
        self._write_groups()

    def _add_users(self, passwords: dict[str, list[str]], has_new_rules: bool) -> None:
        """Adds passwords and group members, once Trino has read the rules."""
        good = self.good
        if has_new_rules and (passwords != good.passwords or good.groups_in_effect != good.wanted_groups):
            time.sleep(login.REFRESH_SECONDS + 1)
        if good.interim_groups is not None:
            good.interim_groups = None
            self._write_groups()
        if self._denied:
            time.sleep(login.REFRESH_SECONDS + 1)
            self._denied = set()
            self._write_rules(good.rules)
        if passwords != good.passwords:
            self._write_passwords(passwords)

    def _write_groups(self) -> None:
        """Also writes an empty file, without which Trino does not start."""
        files.update(login.GROUPS, self.good.groups_in_effect, reader="presto")

    def _read_passwords(
        self, users: Mapping[str, str], values: secrets.Batch, problems: list[str]
    ) -> dict[str, list[str]]:
        read = {}
        for user, reference in users.items():
            try:
                password = values.read(reference, "password")
                read[user] = [reference, login.password_hash(self._shared_secret, user, password)]
            except NodeError as error:
                problems.append(f"{PASSWORDS}.{user}: {error}")
                # Deleting a secret or its key revokes the password.
                if user in self.good.passwords and not isinstance(error, secrets.GoneError):
                    read[user] = self.good.passwords[user]
        return read

    def _write_passwords(self, passwords: dict[str, list[str]]) -> None:
        self.good.passwords = passwords
        if self._settings.login:
            hashes = {user: hashed for user, (_, hashed) in passwords.items()}
            for own in (NODE_USER, MAINTENANCE_USER) if self._engine.supports("maintenance") else (NODE_USER,):
                hashes[own] = login.password_hash(self._shared_secret, own, login.key(self._shared_secret, own))
            files.update(login.PASSWORDS, login.password_file(hashes), reader="presto")

    def _take_certificate(self, listed: AccessList, values: secrets.Batch) -> None:
        aws, good = self._node.aws, self.good
        source = certificates.version_in_acm(aws, listed.certificate) if listed.certificate else ""
        if source and source == good.certificate_source:
            pem = good.certificate
        elif source:
            pem = certificates.export(aws, listed.certificate)
        else:
            pem = certificates.keystore(values.read(listed.certificate_secret))
        flaw = certificates.flaw(pem, listed.name)
        current = self.serving_chain or good.certificate
        if not flaw and current not in ("", pem):
            flaw = certificates.regression(pem, current)
        # A flawed certificate is better than none: clients can choose to accept it.
        if not flaw or not good.certificate:
            proxy.set_certificate(pem)
            good.certificate, good.certificate_source = pem, source
        if flaw:
            raise NodeError(flaw)

    def _client(self) -> str:
        return f"{self._settings.oidc_issuer} {self._settings.oidc_client}"

    def _take_client_secret(self, listed: AccessList, values: secrets.Batch) -> None:
        try:
            self.good.client_secret = values.read(listed.client_secret, "client_secret")
        except secrets.GoneError:
            self.good.client_secret = ""
            raise
        self.good.client_secret_source = self._client()

    def _take_rules(self, listed: AccessList, has_groups: bool) -> None:
        """With outdated groups, new rules could reach former members, so only revoked grants apply."""
        good, self._denied = self.good, set()
        custom_before, is_unchanged = good.rules_sha256, False
        if listed.unrestricted == "yes" and not (listed.rules or listed.grants):
            return self._open(listed)
        try:
            if (listed.rules or listed.grants) and self._has_rules_of_folder():
                raise NodeError("presto.coordinatorConfiguration also configures access control")
            if not listed.rules:
                self._take_grants(listed, has_groups)
            elif has_groups:
                self._take_file_of_rules(Download(f"{CONTROL}.rules", listed.rules, listed.rules_sha256))
                good.grants, good.for_guards, is_unchanged = [], "", good.rules_sha256 == custom_before
        finally:
            if (custom_before or good.rules_sha256) and not is_unchanged:
                self._denied = groups.joining(good.groups_in_effect, good.wanted_groups)
            self._write_rules(good.rules)
        return None

    def _take_grants(self, listed: AccessList, has_groups: bool) -> None:
        good, known = self.good, set(self.good.grants)
        granted = json.loads(long_list(self._node.aws, f"{CONTROL}.grants", listed.grants) or "[]")
        admins = json.loads(listed.admins or "[]")
        grants.check(granted)
        grants.check_admins(admins)
        granted, admins = (
            [one for one in wanted if has_groups or "user" in one or str(one) in known] for wanted in (granted, admins)
        )
        good.rules = _text(grants.rules(granted, admins, has_guard=self._settings.has_guard(GRANTS_GUARD)))
        good.grants, good.for_guards = [str(one) for one in granted + admins], grants.for_guards(granted, admins)
        good.rules_source = good.rules_sha256 = ""

    def _open(self, listed: AccessList) -> None:
        if not listed.is_for(self._settings):
            # The new coordinators may have rules in their folder, or other authentication.
            if not login.RULES.exists():
                self._write_rules(self.good.rules)
            raise NodeError("this coordinator keeps its rules and users until it is replaced")
        self.good.rules = self.good.rules_source = self.good.rules_sha256 = self.good.for_guards = ""
        self.good.grants = []
        self._write_rules(_text(grants.OPEN))

    def _take_file_of_rules(self, wanted: Download) -> None:
        """Downloads the rules on every poll, unless a checksum pins them."""
        source = f"{wanted.uri} {wanted.sha256}" if wanted.sha256 or UPLOAD.fullmatch(wanted.uri) else ""
        if source and source == self.good.rules_source and self.good.covers_copies:
            return
        text = Downloads(self._node.aws, "", is_repeated=True).text(wanted, self._node.home)
        digest = hashlib.sha256(text.encode(errors="replace")).hexdigest()
        is_current = digest == self.good.rules_sha256 and self.good.covers_copies
        if not is_current and digest != self._refused_rules[0]:
            refusal = rules_check.refusal(self._engine, text, self._node.home)
            extended = "" if refusal else _text(grants.covering_copies(json.loads(text)))
            # A pattern with an unclosed quotation or a comment is valid only on its own.
            if refusal := refusal or rules_check.refusal(self._engine, extended, self._node.home):
                self._refused_rules = (digest, refusal)
            else:
                self.good.rules, self.good.rules_sha256, self.good.covers_copies = extended, digest, True
        if digest != self.good.rules_sha256:
            raise NodeError(f"Trino refuses the rules: {self._refused_rules[1]}")
        self.good.rules_source = source

    def _write_rules(self, text: str) -> None:
        has_grants = not self.good.rules_sha256 and text != _text(grants.OPEN) and not self._has_rules_of_folder()
        text = text or _text(grants.rules([]))
        if self._settings.ldap_url and not has_grants:
            # Trino gives a user no groups while the server is down.
            text = json.dumps(grants.needing_groups(json.loads(text))) + "\n"
        if self._denied:
            text = json.dumps(grants.denying(json.loads(text), self._denied)) + "\n"
        if not self._settings.login:
            # Only the built-in login reserves the node's name.
            text = json.dumps(grants.without_node_user(json.loads(text))) + "\n"
        elif self._engine.supports("maintenance"):
            text = json.dumps(grants.with_maintenance_user(json.loads(text))) + "\n"
        # Trino reads its rules later than the guards do, so the grants' limits end only after the grants have.
        if not has_grants and files.read(login.GRANTS) != grants.NO_GRANTS and login.RULES.exists():
            files.update(login.RULES, text, reader="presto")
            time.sleep(login.REFRESH_SECONDS + 1)
        files.update(login.GRANTS, self.good.for_guards if has_grants else grants.NO_GRANTS, reader="presto")
        files.update(login.RULES, text, reader="presto")

    @staticmethod
    def _has_rules_of_folder() -> bool:
        return not (paths.TRINO_ETC / access.OF_INPUTS).exists()

    def forget(self) -> None:
        """Leaves the slot without last good values, for a boot that fails."""
        SAVED.unlink(missing_ok=True)

    def _save(self) -> None:
        text = json.dumps(asdict(self.good))
        if text != self._saved:
            with tolerated("the last good access settings were not saved"):
                sealed.write(SAVED, text, self._shared_secret)
                self._saved = text


def _text(rules: grants.Rules) -> str:
    return json.dumps(grants.with_node_user(rules)) + "\n"
