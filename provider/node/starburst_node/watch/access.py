"""Applies changed and rotated access settings at runtime, on coordinators with HTTPS."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable

from starburst_node.access_files import OIDC, AccessFiles
from starburst_node.access_list import AccessList
from starburst_node.constants import ACCESS_TAG, EXPIRY_TAG
from starburst_node.errors import NodeError
from starburst_node.node import Node
from starburst_node.paths import KEYSTORE, TRINO_ETC
from starburst_node.proxy import restart
from starburst_node.proxy import service as proxy
from starburst_node.proxy.config import CERTIFICATE
from starburst_node.relay import service as relay
from starburst_node.render import login, properties
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import certificates, files, machine
from starburst_node.system.log import redact
from starburst_node.system.trino import Trino
from starburst_node.watch.duty import PollResult

READ_SECONDS = 15
# CloudFormation updates the role after the list. The wait is short, because the list can also revoke access.
ROLE_SECONDS = 60
# New permissions take seconds to propagate.
PERMISSION_SECONDS = 30
PUBLISH_SECONDS = 300
# An instance allows 50 tags, and the reports that the plugin waits for must still fit.
MOST_GROUP_TAGS = 45
CONFIG = TRINO_ETC / "config.properties"


class Access:
    def __init__(
        self, node: Node, settings: CoordinatorSettings, trino: Trino, is_leaving: Callable[[], bool] = lambda: False
    ) -> None:
        self._is_leaving = is_leaving
        self._node = node
        self._settings = settings
        self._trino = trino
        self._files = AccessFiles(node, settings, trino.engine, trino.shared_secret)
        self._listed: AccessList | None = None
        self._changed_at = 0.0
        self._permissions: set[str] = set()
        self._revision = ""
        self._reported: str | None = None
        self._group = self._tagged_certificate = ""
        # The reason OIDC is not enabled yet. None before the first discovery.
        self._without_oidc: str | None = None if self._awaits_oidc() else ""

    def duties(self) -> dict[str, Callable[[], PollResult]]:
        """Returns the duties besides `take_list`."""
        duties = {"certificate": self.publish_days_left, "expiry": self.tag_expiry}
        if self._settings.internal_tls:
            duties["addresses"] = self.follow_addresses
        if not self._trino.engine.supports("certificate-reload") and not proxy.serves_https():
            duties["new certificate"] = self.restart_for_certificate
        if self._awaits_oidc():
            duties["login"] = self.switch_oidc_on
        return duties

    def take_list(self) -> PollResult:
        listed, problems = None, []
        try:
            listed = self._files.read_list()
        except NodeError as error:
            problems.append(str(error))
        if listed != self._listed or not self._changed_at:
            self._listed, self._changed_at = listed, time.monotonic()
        if listed and self._waits_for_role(listed):
            return PollResult(f"revision {listed.revision}", "wait until the role may read the new secrets", 3)
        if listed:
            self._revision = listed.revision
            problems += self._files.take(listed)
        problems += [self._without_oidc] if self._without_oidc else []
        is_new = time.monotonic() - self._changed_at < PERMISSION_SECONDS
        if is_new and (problems or self._without_oidc is None):
            return PollResult(problems, "retry before reporting a problem", 5)
        summary = ";".join(problem.replace(";", ",") for problem in problems)
        report = f"{self._revision}: {redact(summary)}".removesuffix(": ")
        if report != self._reported and not self._is_leaving():
            # The plugin takes the tag to mean that Trino has read the files.
            time.sleep(login.REFRESH_SECONDS + 1)
            self._node.aws.tag(ACCESS_TAG, report)
            self._reported = report
        return PollResult(
            f"revision {self._revision}", redact(summary) or "Trino has all access settings", READ_SECONDS
        )

    def follow_addresses(self) -> PollResult:
        self._files.write_keystore()
        return PollResult(
            "the addresses of this node", "keep the internal certificate valid for this node's addresses", 1
        )

    def tag_expiry(self) -> PollResult:
        pem = self._files.good.certificate
        if pem != self._tagged_certificate and len(self._node.aws.own_group().tags) <= MOST_GROUP_TAGS:
            self._node.aws.tag(EXPIRY_TAG, certificates.expiry(pem))
        self._tagged_certificate = pem
        return PollResult("the certificate", "show the certificate's expiry date in a tag", READ_SECONDS)

    def publish_days_left(self) -> PollResult:
        if not self._listed or self._listed.publishes != "yes":
            return PollResult("no metrics and no alarms", "publish nothing", READ_SECONDS)
        self._group = self._group or self._node.aws.own_group().name
        served = files.read(CERTIFICATE) or certificates.served(self._settings.https_port, self._listed.name)
        days = certificates.days_left(served)
        self._node.aws.publish_certificate_days(self._group, days)
        return PollResult(f"{days} days left", "publish the days until the certificate expires", PUBLISH_SECONDS)

    def restart_for_certificate(self) -> PollResult:
        served = certificates.served(self._settings.https_port, self._listed.name if self._listed else "")
        if "".join(served.split()) in "".join(files.read(KEYSTORE).split()):
            return PollResult("the current certificate", "keep running", READ_SECONDS)
        if self._trino.counts().running:
            return PollResult("a new certificate", "restart the engine once no query is running", 1)
        machine.restart("presto")
        return PollResult("a new certificate", "restart the engine, which reads it only at startup", PUBLISH_SECONDS)

    def switch_oidc_on(self) -> PollResult:
        """Trino reads the identity provider's URLs only at startup."""
        if not self._awaits_oidc():
            return PollResult("the login server's metadata", "OIDC login is enabled", 3600)
        try:
            self._files.discover()
        except NodeError as error:
            self._without_oidc = f"{OIDC}.issuer: {error}"
            return PollResult(self._without_oidc, "only passwords work", READ_SECONDS)
        if self._trino.counts().running:
            self._without_oidc = f"{OIDC}.issuer: login will be enabled once no query is running"
            return PollResult("running queries", "restart Trino once no query is running", 1)
        self._files.tell_relay()
        of_folder = files.read(TRINO_ETC / login.OF_FOLDER)
        oauth = login.oauth(self._settings, self._trino.shared_secret, self._files.metadata, of_folder, relay.prepare())
        with restart.if_idle(self._trino):
            files.write(CONFIG, login.with_oidc(files.read(CONFIG), oauth), reader="presto")
        self._without_oidc = ""
        return PollResult("the login server answers", "restart Trino to enable OIDC login", 1)

    def _waits_for_role(self, listed: AccessList) -> bool:
        needed = set(filter(None, listed.permissions.split(",")))
        if not needed <= self._permissions:
            # With the user's instance profile, the stack has no role.
            with contextlib.suppress(NodeError):
                metadata = self._node.aws.resource_metadata("Role") or {}
                if metadata.get("Reads") != listed.permissions and time.monotonic() - self._changed_at < ROLE_SECONDS:
                    return True
            self._changed_at = time.monotonic()
        self._permissions = needed
        return False

    def _awaits_oidc(self) -> bool:
        return bool(self._settings.oidc_issuer) and f"{login.OAUTH}.issuer" not in properties.read(files.read(CONFIG))
