"""The stack's `AccessList` secret: inputs that coordinators apply at runtime. Secrets appear only as ARNs."""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass

from starburst_node.errors import NodeError
from starburst_node.settings import CoordinatorSettings


@dataclass(frozen=True)
class AccessList:
    """One NAME=VALUE per line. Passwords, groups, grants and admins are the inputs as JSON, or long ones' URIs."""

    revision: str = ""
    name: str = ""
    certificate_secret: str = ""
    certificate: str = ""
    passwords: str = ""
    client_secret: str = ""
    superset_secret: str = ""
    groups: str = ""
    groups_file: str = ""
    ldap: str = ""
    grants: str = ""
    admins: str = ""
    rules: str = ""
    rules_sha256: str = ""
    publishes: str = "no"
    # `yes` if the program has neither grants nor rules. Nothing else opens all tables.
    unrestricted: str = "no"
    # Identifies the intended coordinators by folder, script, inline properties, issuer and client. An update changes
    # the list before it replaces them.
    configuration: str = ""
    # Coordinators of template versions 5 and 6 look for the line `client`. Without it they keep their settings, where
    # they would otherwise misread newer grants, and deny all tables.
    oidc_client: str = ""
    # The certificate, secrets and objects that the coordinators' role may read once the same update has reached it.
    permissions: str = ""

    @staticmethod
    def parse(text: str) -> AccessList:
        """Ignores lines from newer templates. Fails if a known line is missing."""
        values = {name: value for name, _, value in (line.partition("=") for line in text.split("\n"))}
        names = [field.name for field in dataclasses.fields(AccessList)]
        if missing := [name for name in names if name not in values]:
            raise NodeError(f"it lacks the line {missing[0]}")
        return AccessList(**{name: values[name] for name in names})

    @property
    def certificate_input(self) -> str:
        return "presto.https.certificateArn" if self.certificate else "presto.https.certificateSecretArn"

    def has_client_of(self, settings: CoordinatorSettings) -> bool:
        return self.oidc_client.split() == f"{settings.oidc_issuer} {settings.oidc_client}".split()

    def is_for(self, settings: CoordinatorSettings) -> bool:
        own = f"{settings.configuration} {settings.configuration_sha256} {settings.script} {settings.script_sha256}"
        own += f" {settings.config} {settings.role_config}"
        return self.configuration.split() == own.split() and self.has_client_of(settings)
