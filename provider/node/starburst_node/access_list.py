"""The stack's secret `AccessList`: the inputs that a coordinator takes while Trino runs. It only names secrets."""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass


@dataclass(frozen=True)
class AccessList:
    """One NAME=VALUE a line. Passwords, groups and grants are JSON, as the inputs have them."""

    revision: str = ""
    name: str = ""
    certificate_secret: str = ""
    certificate: str = ""
    passwords: str = ""
    client_secret: str = ""
    superset_secret: str = ""
    groups: str = ""
    grants: str = ""
    rules: str = ""
    rules_sha256: str = ""
    publishes: str = "no"

    @staticmethod
    def parse(text: str) -> AccessList:
        """Passes over lines of a later template, whose list reaches the old coordinators before they are replaced."""
        names = {field.name for field in dataclasses.fields(AccessList)}
        lines = (line.partition("=") for line in text.split("\n"))
        return AccessList(**{name: value for name, _, value in lines if name in names})

    @property
    def certificate_input(self) -> str:
        return "presto.https.certificateArn" if self.certificate else "presto.https.certificateSecretArn"
