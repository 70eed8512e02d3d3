"""Trino's settings for passwords and for OpenID Connect."""

from __future__ import annotations

import base64
import hashlib
import hmac
from collections.abc import Mapping

from starburst_node.paths import TRINO_ETC
from starburst_node.render import properties
from starburst_node.settings import CoordinatorSettings

# The user as whom a coordinator changes catalogs, and the one of the stack's Superset.
NODE_USER = "starburst-node"
SUPERSET_USER = "superset"
PASSWORDS = TRINO_ETC / "access/passwords"
GROUPS = TRINO_ETC / "access/groups"
RULES = TRINO_ETC / "access/rules.json"
AUTHENTICATOR = "access/passwords.properties"
# How often Trino looks at these files and at the certificate.
REFRESH_SECONDS = 2
# Trino keeps the result of each check until it reads the file again.
ITERATIONS = 20_000
OAUTH = "http-server.authentication.oauth2"
# Trino's property for each address in a login server's metadata. Tokens come through the relay.
ADDRESSES = {
    "authorization_endpoint": "auth-url",
    "jwks_uri": "jwks-url",
    "userinfo_endpoint": "userinfo-url",
    "end_session_endpoint": "end-session-url",
    "access_token_issuer": "access-token-issuer",
}
SCOPE_OF_CLAIM = {"email": "email", "preferred_username": "profile"}


def key(shared_secret: str, purpose: str) -> str:
    """Returns a secret that is the same on all coordinators, so that a session outlives a failover."""
    return base64.b64encode(hmac.digest(shared_secret.encode(), purpose.encode(), "sha256")).decode()


def password_hash(shared_secret: str, user: str, password: str) -> str:
    """Returns PBKDF2 as Trino reads it. The salt is secret, and is the same each time, so the file does not change."""
    salt = hmac.digest(shared_secret.encode(), f"salt of {user}".encode(), "sha256")[:16]
    return f"{ITERATIONS}:{salt.hex()}:{hashlib.pbkdf2_hmac('sha1', password.encode(), salt, ITERATIONS).hex()}"


def password_file(hashes: Mapping[str, str]) -> str:
    return properties.lines(f"{user}:{hashed}" for user, hashed in hashes.items())


def authenticator() -> str:
    return _of_file("password-authenticator.name", "file.password-file", str(PASSWORDS))


def group_provider() -> str:
    return _of_file("group-provider.name", "file.group-file", str(GROUPS))


def _of_file(kind: str, name: str, path: str) -> str:
    return properties.write({kind: "file", name: path, "file.refresh-period": f"{REFRESH_SECONDS}s"})


def config(
    settings: CoordinatorSettings, shared_secret: str, metadata: Mapping[str, str], relay: str
) -> dict[str, str]:
    """Returns lines of config.properties. Without the login server's metadata, only passwords work."""
    common = {
        "http-server.authentication.allow-insecure-over-http": "false",
        "password-authenticator.config-files": str(TRINO_ETC / AUTHENTICATOR),
    }
    if not metadata:
        return common | {
            "http-server.authentication.type": "PASSWORD",
            "web-ui.shared-secret": key(shared_secret, "web interface"),
        }
    oauth = {f"{OAUTH}.{name}": value for name, value in _oauth(settings, shared_secret, metadata, relay).items()}
    # A password is tried first, so that it never waits for the login server.
    return (
        common | oauth | {"http-server.authentication.type": "PASSWORD,oauth2", "web-ui.authentication.type": "oauth2"}
    )


def _oauth(
    settings: CoordinatorSettings, shared_secret: str, metadata: Mapping[str, str], relay: str
) -> dict[str, str]:
    scopes = settings.oidc_scopes or ",".join(filter(None, ["openid", SCOPE_OF_CLAIM.get(settings.oidc_principal)]))
    texts = {name: metadata[field] for field, name in ADDRESSES.items() if field in metadata}
    if not settings.oidc_userinfo:
        texts.pop("userinfo-url", None)
    texts |= {
        "issuer": settings.oidc_issuer,
        "client-id": settings.oidc_client,
        "principal-field": settings.oidc_principal,
        "scopes": scopes,
    }
    oauth = {name: properties.escape(text) for name, text in texts.items()} | {
        # Trino would not start while the login server is down.
        "oidc.discovery": "false",
        # Trino reads the client secret only once. The relay puts the current one in its place.
        "token-url": f"{relay}/token",
        "client-secret": "unused",
        "state-key": key(shared_secret, "state"),
        "user-mapping.pattern": f"((?!(?:{NODE_USER}|{SUPERSET_USER})$).+)",
    }
    if "offline_access" in scopes.split(","):
        oauth |= {"refresh-tokens": "true", "refresh-tokens.secret-key": key(shared_secret, "refresh tokens")}
    return oauth


def without_login(text: str) -> str:
    """Returns config.properties without what `config` writes for passwords alone."""
    return properties.without(text, ["http-server.authentication.type", "web-ui.shared-secret"])
