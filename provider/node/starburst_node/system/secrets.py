"""Secrets Manager. No value is logged, or is an argument of a process."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterable

from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets
from starburst_node.settings import StorageSettings
from starburst_node.system.aws import Aws

# Parts of a secret's ARN, between colons.
ARN_PARTS = 7
# Source: Secrets Manager, BatchGetSecretValue.
LARGEST_BATCH = 20


class GoneError(NodeError):
    """A secret does not exist, is being deleted, or is empty."""


def read(aws: Aws, reference: str, usual_key: str = "") -> str:
    """Returns a secret, or nothing for an empty reference.

    A reference is an ARN, or ARN:KEY:STAGE:VERSION as in Amazon ECS. Without a key, `usual_key` is taken from a secret
    that is a JSON object and has it, as those of Amazon RDS do.
    """
    if not reference:
        return ""
    parts = reference.split(":")
    key, stage, version, *_ = [*parts[ARN_PARTS:], "", "", ""]
    request = {"SecretId": ":".join(parts[:ARN_PARTS]), "VersionStage": stage, "VersionId": version}
    answer = aws.call(
        "secretsmanager", "get-secret-value", 300, **{name: text for name, text in request.items() if text}
    )
    return _value(answer.get("SecretString", ""), key, usual_key)


class Batch:
    """Secrets that are read again and again. One call reads many, because each call starts a Python."""

    def __init__(self, aws: Aws, references: Iterable[str]) -> None:
        self._aws = aws
        self._texts: dict[str, str] = {}
        arns = sorted({":".join(reference.split(":")[:ARN_PARTS]) for reference in references if reference})
        for at in range(0, len(arns) if len(arns) > 1 else 0, LARGEST_BATCH):
            with contextlib.suppress(NodeError):
                wanted = arns[at : at + LARGEST_BATCH]
                answer = aws.call("secretsmanager", "batch-get-secret-value", 60, SecretIdList=wanted)
                self._texts |= {one["ARN"]: one.get("SecretString", "") for one in answer.get("SecretValues", [])}

    def read(self, reference: str, usual_key: str = "") -> str:
        """Reads by itself what the batch lacks, and versions other than the current one."""
        parts = reference.split(":")
        arn, (key, *version) = ":".join(parts[:ARN_PARTS]), parts[ARN_PARTS:] or [""]
        if arn in self._texts and not any(version):
            return _value(self._texts[arn], key, usual_key)
        try:
            return read(self._aws, reference, usual_key)
        except NodeError as error:
            if re.search("ResourceNotFoundException|marked for deletion", str(error)):
                raise GoneError("its secret does not exist") from None
            code = re.search(r"\((\w+)\) when calling", str(error))
            raise NodeError(f"its secret cannot be read: {code[1] if code else error}") from None


def _value(text: str, key: str, usual_key: str) -> str:
    text = text.rstrip("\n")
    try:
        value = json.loads(text)[key or usual_key]
    except (ValueError, KeyError, TypeError):
        if key:
            raise NodeError(f"the secret has no key {key}") from None
        return text
    return value if isinstance(value, str) else json.dumps(value)


def of_s3(aws: Aws, settings: StorageSettings) -> S3Secrets:
    """The stack's own secret has three lines. Secrets that the user names replace its keys."""
    access_key, secret_key, properties, *_ = [*read(aws, settings.node_secrets).split("\n"), "", ""]
    return S3Secrets(
        read(aws, settings.s3_access_key_secret) or access_key.strip(),
        read(aws, settings.s3_secret_key_secret) or secret_key.strip(),
        properties.strip(),
    )
