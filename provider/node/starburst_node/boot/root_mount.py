"""The bucket of `alluxio.s3RootMount`: its region, and whether the node may write to it."""

from __future__ import annotations

import json

from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets
from starburst_node.node import tolerated
from starburst_node.render import encryption
from starburst_node.settings import TrinoSettings
from starburst_node.system import s3
from starburst_node.system.aws import Aws


def region(aws: Aws, settings: TrinoSettings, keys: S3Secrets) -> str:
    """Returns "" if unknown or for a custom endpoint. An older `aws` needs the second call."""
    if settings.s3_endpoint:
        return ""
    for call, name in (("head-bucket", "BucketRegion"), ("get-bucket-location", "LocationConstraint")):
        with tolerated(f"{call} did not return the region of the root mount"):
            printed = s3.run(aws, settings, keys, 60, "s3api", call, f"--bucket={settings.bucket}", "--output=json")
            if name in (answer := json.loads(printed or "{}")):
                # Source: Amazon S3, GetBucketLocation.
                return str({None: "us-east-1", "EU": "eu-west-1"}.get(answer[name], answer[name]))
    return ""


def prepare(aws: Aws, settings: TrinoSettings, keys: S3Secrets) -> None:
    """Tests write access. Alluxio would start without it, then fail on the first table."""
    probe = f"{settings.folder}/.starburst-{aws.instance}".removeprefix("/")
    calls = [("put-object", "key", probe), ("list-objects-v2", "prefix", probe), ("delete-object", "key", probe)]
    if settings.folder:
        # Alluxio cannot mount an empty folder twice, so create a folder marker as the S3 console does.
        calls.append(("put-object", "key", f"{settings.folder}/"))
    try:
        for call, option, key in calls:
            options = [f"--{option}={key}", *(encryption.of_cli(settings) if call == "put-object" else ())]
            s3.run(aws, settings, keys, 300, "s3api", call, f"--bucket={settings.bucket}", *options)
    except NodeError as error:
        cause = str(error).rpartition(": ")[2]
        if "explicit deny" in cause:
            cause = "a policy denies it; if that demands encryption, check s3.serverSideEncryption"
        raise NodeError(f"alluxio.s3RootMount {settings.root_mount} cannot be written: {cause}") from None
