"""Certificate, passwords, groups and rules on a coordinator's disk, for the boot and for the watch.

Each part is taken by itself. Where one is wrong, its last good value stays, and the others go on.
"""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, field

from starburst_node import paths, relay
from starburst_node.access_list import AccessList
from starburst_node.errors import NodeError
from starburst_node.facts import Download, Engine
from starburst_node.node import Node, tolerated
from starburst_node.render import access, grants, login
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import certificates, files, login_server, network, rules_check, sealed, secrets
from starburst_node.system.downloads import Downloads

KEYSTORE = paths.TRINO_ETC / "tls.pem"
# On the slot's volume, so that the next coordinator boots although an input is wrong or the login server is down.
SAVED = paths.DATA / "access"
OIDC = "presto.authentication.oidc"


@dataclass
class Good:
    """The last good value of each part. A source says what a value was made from."""

    certificate: str = field(default="", repr=False)
    certificate_source: str = ""
    # The secret's ARN and the hash, by user.
    passwords: dict[str, list[str]] = field(default_factory=dict, repr=False)
    client_secret: str = field(default="", repr=False)
    metadata: dict[str, str] = field(default_factory=dict)
    rules: str = ""
    rules_source: str = ""


class AccessFiles:
    def __init__(self, node: Node, settings: CoordinatorSettings, engine: Engine, shared_secret: str) -> None:
        self._node = node
        self._settings = settings
        self._engine = engine
        self._shared_secret = shared_secret
        self._saved = sealed.read(SAVED, shared_secret)
        known = json.loads(self._saved or "{}")
        self.good = Good(**{name: known[name] for name in vars(Good()) if name in known})
        self._refused_rules = ("", "")
        self._writing_keystore = threading.Lock()

    def read_list(self) -> AccessList:
        return AccessList.parse(secrets.read(self._node.aws, self._settings.access_list))

    def take(self, listed: AccessList) -> list[str]:
        """Writes what has changed. Returns a line for each problem, which begins with its input."""
        problems: list[str] = []

        def part(name: str, take: Callable[[], None]) -> None:
            try:
                take()
            except NodeError as error:
                problems.append(str(error) if str(error).startswith(name) else f"{name}: {error}")
            except (ValueError, LookupError, TypeError, AttributeError):
                problems.append(f"{name}: the value has another form than this input")

        users: dict[str, str] = {}
        part("presto.authentication.passwords", lambda: users.update(_password_secrets(listed)))
        values = secrets.Batch(self._node.aws, [listed.certificate_secret, listed.client_secret, *users.values()])
        if self._settings.login:
            problems += self._take_passwords(users, values)
        part(listed.certificate_input, lambda: self._take_certificate(listed, values))
        self.write_keystore()
        if self._settings.oidc_issuer:
            part(f"{OIDC}.clientSecretArn", lambda: self._take_client_secret(listed, values))
            relay.set_login_server(self._settings.oidc_client, self.good.client_secret, self.metadata)
        if self._settings.rules:
            part("presto.accessControl.groups", lambda: _take_groups(listed))
            part("presto.accessControl." + ("rules" if listed.rules else "grants"), lambda: self._take_rules(listed))
            files.update(login.RULES, self.good.rules or _text(grants.rules([])), reader="presto")
        self._save()
        return problems

    @property
    def metadata(self) -> Mapping[str, str]:
        """What the login server last said of itself. Empty if it never answered."""
        is_current = self._settings.oidc_issuer and self.good.metadata.get("issuer") == self._settings.oidc_issuer
        return self.good.metadata if is_current else {}

    def discover(self) -> None:
        self.good.metadata = login_server.metadata(self._settings.oidc_issuer)
        relay.set_login_server(self._settings.oidc_client, self.good.client_secret, self.metadata)

    def write_keystore(self) -> None:
        """When this file changes, Trino makes its certificate for other nodes again, for the current addresses."""
        with self._writing_keystore:
            addresses = f"{' '.join(sorted(network.devices()))}\n" if self._settings.internal_tls else ""
            if self.good.certificate:
                files.update(KEYSTORE, self.good.certificate + addresses, reader="presto")

    def _take_passwords(self, users: Mapping[str, str], values: secrets.Batch) -> list[str]:
        problems, taken = [], {}
        for user, reference in users.items():
            try:
                if not (password := values.read(reference, "password")):
                    raise secrets.GoneError("its secret is empty")
                taken[user] = [reference, login.password_hash(self._shared_secret, user, password)]
            except NodeError as error:
                problems.append(f"presto.authentication.passwords.{user}: {error}")
                # Whoever deletes a secret means to end its password.
                if user in self.good.passwords and not isinstance(error, secrets.GoneError):
                    taken[user] = self.good.passwords[user]
        self.good.passwords = taken
        own = login.password_hash(self._shared_secret, login.NODE_USER, login.key(self._shared_secret, login.NODE_USER))
        hashes = {user: hashed for user, (_, hashed) in taken.items()} | {login.NODE_USER: own}
        files.update(login.PASSWORDS, login.password_file(hashes), reader="presto")
        return problems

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
        # A first certificate is better than none: clients can choose to accept it.
        if not flaw or not good.certificate:
            good.certificate, good.certificate_source = pem, source
        if flaw:
            raise NodeError(flaw)

    def _take_client_secret(self, listed: AccessList, values: secrets.Batch) -> None:
        if not (secret := values.read(listed.client_secret, "client_secret")):
            raise NodeError("its secret is empty")
        self.good.client_secret = secret

    def _take_rules(self, listed: AccessList) -> None:
        if (listed.rules or listed.grants) and self._has_rules_of_folder():
            raise NodeError("presto.coordinatorConfiguration has an access control too")
        source = f"{listed.rules} {listed.rules_sha256}" if listed.rules else ""
        if not source:
            self.good.rules = _text(grants.rules(json.loads(listed.grants)) if listed.grants else grants.OPEN)
        elif source == self._refused_rules[0]:
            raise NodeError(self._refused_rules[1])
        elif source != self.good.rules_source:
            wanted = Download("presto.accessControl.rules", listed.rules, listed.rules_sha256)
            text = Downloads(self._node.aws, "").text(wanted, self._node.home)
            if refusal := rules_check.refusal(self._engine, text, self._node.home):
                self._refused_rules = (source, f"Trino refuses the rules: {refusal}")
                raise NodeError(self._refused_rules[1])
            self.good.rules = _text(json.loads(text))
        self.good.rules_source = source

    @staticmethod
    def _has_rules_of_folder() -> bool:
        return not (paths.TRINO_ETC / access.OF_INPUTS).exists()

    def _save(self) -> None:
        text = json.dumps(asdict(self.good))
        if text != self._saved:
            with tolerated("the last good access settings were not saved"):
                sealed.write(SAVED, text, self._shared_secret)
                self._saved = text


def _password_secrets(listed: AccessList) -> dict[str, str]:
    users = {user: one["passwordSecretArn"] for user, one in json.loads(listed.passwords or "{}").items()}
    return users | ({login.SUPERSET_USER: listed.superset_secret} if listed.superset_secret else {})


def _take_groups(listed: AccessList) -> None:
    try:
        text = grants.group_file(json.loads(listed.groups or "{}"))
    except (ValueError, TypeError, AttributeError):
        # Trino does not start without the file.
        files.update(login.GROUPS, files.read(login.GROUPS), reader="presto")
        raise
    files.update(login.GROUPS, text, reader="presto")
    if text and str(login.GROUPS) not in files.read(paths.TRINO_ETC / access.GROUP_PROVIDER):
        raise NodeError("presto.coordinatorConfiguration has a group provider too")


def _text(rules: grants.Rules) -> str:
    return json.dumps(grants.with_node_user(rules)) + "\n"
