"""Passwords in PrestoDB. By itself it checks none over HTTP, and lets a user claim any other name."""

from __future__ import annotations

import json
from collections.abc import Mapping

from starburst_node.errors import NodeError
from starburst_node.paths import TRINO_ETC
from starburst_node.render import access, login, properties

AUTHENTICATOR = "password-authenticator.properties"


def files(etc: Mapping[str, str]) -> dict[str, str]:
    """PrestoDB has one authenticator and one access control, so the user's folder can have neither."""
    if taken := [name for name in (AUTHENTICATOR, access.ACCESS_CONTROL) if name in etc and not _is_own(etc[name])]:
        raise NodeError(f"presto.authentication needs etc/{taken[0]}: remove it from presto.coordinatorConfiguration")
    return {
        "config.properties": properties.replaced(
            etc["config.properties"], {"http-server.authentication.type": "PASSWORD"}
        ),
        AUTHENTICATOR: login.authenticator(),
        access.ACCESS_CONTROL: _access_control(),
        access.NODE_RULES: rules(takes_queries=True),
    }


def rules(*, takes_queries: bool) -> str:
    """A query needs a principal, which only a password gives, and runs under that name."""
    own_name = {"principal": "(.+)", "principal_to_user": "$1", "allow": takes_queries}
    return json.dumps({"catalogs": [{"allow": "all"}], "principals": [own_name]}) + "\n"


def _access_control() -> str:
    return access.file_rules(str(TRINO_ETC / access.NODE_RULES), 1)


def _is_own(text: str) -> bool:
    """An image that was taken from a coordinator has these files."""
    return text in (login.authenticator(), _access_control())
