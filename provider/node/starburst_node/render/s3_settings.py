"""A catalog's own settings for S3. Alluxio ignores them, because it calls S3 with the node's."""

from __future__ import annotations

import re

from starburst_node import partitions
from starburst_node.paths import S3_MAPPING
from starburst_node.render import encryption, properties
from starburst_node.render.catalogs import CACHE
from starburst_node.render.trino_cache import SECURITY_MAPPING
from starburst_node.settings import StorageSettings

# The names of Trino's S3 file system, and of the older one. Must match the plugin's `s3_settings.rs`.
OWN = re.compile(
    r"(hive\.)?s3\.(aws-access-key|endpoint|iam-role|storage-class)|s3\.(canned-acl|sse\.type)"
    r"|hive\.s3\.(encryption-materials-provider|kms-key-id|security-mapping.*|sse\.enabled|upload-acl-type)"
    r"|hive\.aws\.security-mapping.*"
)
# Values that change nothing. Alluxio takes the access key as its user's name.
NEUTRAL = re.compile(
    r"(?i)|none|false|standard|presto|\$\{ENV:S3_ACCESS\}|(https://)?s3(\.[a-z0-9-]+)?\."
    f"({'|'.join(map(re.escape, partitions.suffixes()))})"
)

# `Redirect.java` recognizes a catalog by this ID.
APPLICATION, PRELOADING = "s3.application-id", "starburst-preload"


def own_setting(text: str, settings: StorageSettings, access_key: str = "") -> str:
    """Returns the name of one, or "". The cluster's own endpoint, key and encryption do not count."""
    of_cluster = (CACHE, settings.s3_endpoint, access_key)
    for name, value in _values(encryption.without_clusters(settings, text)).items():
        if OWN.fullmatch(name) and not NEUTRAL.fullmatch(value) and value not in of_cluster:
            return name
    return ""


def without_alluxio(text: str) -> str:
    """Removes the node's security mapping from a catalog. Another mapping stays."""
    values = _values(text)
    if not _has_nodes_mapping(values):
        return text
    return properties.without(text, (name for name in values if name.startswith(SECURITY_MAPPING)))


def with_preloading(text: str) -> str:
    """Lets a catalog read through Alluxio, unless it has another mapping or application ID."""
    values = _values(text)
    if not _has_nodes_mapping(values) or APPLICATION in values:
        return text
    return properties.replaced(text, {APPLICATION: PRELOADING})


def without_preloading(text: str) -> str:
    return properties.without(text, [APPLICATION]) if _values(text).get(APPLICATION) == PRELOADING else text


def _has_nodes_mapping(values: dict[str, str]) -> bool:
    return values.get(f"{SECURITY_MAPPING}config-file") == str(S3_MAPPING)


def _values(text: str) -> dict[str, str]:
    values = properties.read(text).items()
    return {name: properties.unescape(value).strip() for name, value in values if "s3." in name or "aws." in name}
