"""Trino's settings for passwords and for OpenID Connect."""

from __future__ import annotations

import base64
import hashlib
import hmac
import re
from collections.abc import Mapping
from functools import lru_cache

from starburst_node.constants import INTERNAL_USER, MAINTENANCE_USER, NODE_USER, SUPERSET_USER
from starburst_node.errors import NodeError
from starburst_node.facts import Provider
from starburst_node.paths import OWN_ETC, TRINO_ETC
from starburst_node.render import properties, user_mapping
from starburst_node.settings import CoordinatorSettings

PASSWORDS = TRINO_ETC / OWN_ETC / "passwords"
GROUPS = TRINO_ETC / OWN_ETC / "groups"
RULES = TRINO_ETC / OWN_ETC / "rules.json"
# For `Grants.java`.
GRANTS = TRINO_ETC / OWN_ETC / "grants"
AUTHENTICATOR = f"{OWN_ETC}/passwords.properties"
# OAuth properties from the user's folder. Trino rejects them until OAuth is enabled.
OF_FOLDER = f"{OWN_ETC}/oauth2.properties"
RELAY_PORT = 39997
SECRET_KEY = "passwordSecretArn"
RELAY = f"http://127.0.0.1:{RELAY_PORT}"
# Trino's reload interval for these files and the certificate.
REFRESH_SECONDS = 2
# Trino keeps the result of each check until it reads the file again.
ITERATIONS = 20_000
OAUTH = "http-server.authentication.oauth2"
# Trino's property for each address in an identity provider's metadata.
ADDRESSES = {
    "authorization_endpoint": "auth-url",
    "token_endpoint": "token-url",
    "jwks_uri": "jwks-url",
    "userinfo_endpoint": "userinfo-url",
    "end_session_endpoint": "end-session-url",
    "access_token_issuer": "access-token-issuer",
}
# Google's substitute for RFC 7662 introspection. Source: Google Identity, token types.
TOKEN_INFO = {"https://accounts.google.com": "https://oauth2.googleapis.com/tokeninfo"}
SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}
SCOPE_OF_CLAIM = {"email": "email", "preferred_username": "profile"}


def key(shared_secret: str, purpose: str) -> str:
    """Returns a secret that is the same on all coordinators, so that a session outlives a failover."""
    return base64.b64encode(hmac.digest(shared_secret.encode(), purpose.encode(), "sha256")).decode()


@lru_cache(maxsize=2048)
def password_hash(shared_secret: str, user: str, password: str) -> str:
    """Returns PBKDF2 in Trino's format. The salt is secret and deterministic, so the file is stable."""
    salt = hmac.digest(shared_secret.encode(), f"salt of {user}".encode(), "sha256")[:16]
    return f"{ITERATIONS}:{salt.hex()}:{hashlib.pbkdf2_hmac('sha1', password.encode(), salt, ITERATIONS).hex()}"


def password_secrets(users: object) -> dict[str, str]:
    """Returns each user's secret from the input's JSON, and rejects any other content."""
    if not isinstance(users, dict):
        raise NodeError("the value is not an object")
    for number, (name, user) in enumerate(users.items(), 1):
        if not isinstance(user, dict) or [*user] != [SECRET_KEY] or not isinstance(user[SECRET_KEY], str):
            raise NodeError(f"user {number} must have only the key {SECRET_KEY}, with a string")
        if re.search("[:\r\n]", name):
            raise NodeError(f"the name of user {number} has a colon or a line break")
    return {name: user[SECRET_KEY] for name, user in users.items()}


def password_file(hashes: Mapping[str, str]) -> str:
    return properties.lines(f"{user}:{hashed}" for user, hashed in hashes.items())


def authenticator() -> str:
    return _of_file("password-authenticator.name", "file.password-file", str(PASSWORDS))


def group_provider() -> str:
    return _of_file("group-provider.name", "file.group-file", str(GROUPS))


def ldap_group_provider(settings: CoordinatorSettings, password: str) -> str:
    config = {
        "url": settings.ldap_url,
        "allow-insecure": str(settings.ldap_url.startswith("ldap://")).lower(),
        "admin-user": settings.ldap_user,
        "admin-password": password,
        "user-base-dn": settings.ldap_users,
        "user-search-filter": settings.ldap_filter,
        "use-group-filter": settings.ldap_groups and "true",
        "group-base-dn": settings.ldap_groups,
        # By default, Trino 476 waits forever.
        "timeout.connect": "5s",
        "timeout.read": "10s",
    }
    lines = {f"ldap.{name}": properties.escape(value) for name, value in config.items() if value}
    return properties.write({"group-provider.name": "ldap", **lines})


def _of_file(kind: str, name: str, path: str) -> str:
    return properties.write({kind: "file", name: path, "file.refresh-period": f"{REFRESH_SECONDS}s"})


def take_oauth(text: str) -> tuple[str, str]:
    """Splits config.properties into OAuth lines, for `OF_FOLDER`, and the rest."""
    oauth = {name: value for name, value in properties.read(text).items() if name.startswith(f"{OAUTH}.")}
    if f"{OAUTH}.user-mapping.file" in oauth:
        raise NodeError(f"presto.coordinatorConfiguration sets {OAUTH}.user-mapping.file: use user-mapping.pattern")
    return properties.write(oauth), properties.without(text, oauth)


def with_passwords(text: str, shared_secret: str) -> str:
    """Adds password authentication to config.properties. It works even if the identity provider is down."""
    config = {
        "http-server.authentication.type": "PASSWORD",
        "http-server.authentication.allow-insecure-over-http": "false",
        "password-authenticator.config-files": str(TRINO_ETC / AUTHENTICATOR),
    }
    if "web-ui.shared-secret" not in properties.read(text):
        config["web-ui.shared-secret"] = key(shared_secret, "web interface")
    return properties.replaced(text, config)


def with_oidc(text: str, oauth: Mapping[str, str]) -> str:
    """Adds OpenID Connect to the result of `with_passwords`."""
    # A password is tried first, so that it never waits for the identity provider.
    types = {"http-server.authentication.type": "PASSWORD,oauth2", "web-ui.authentication.type": "oauth2"}
    # With OAuth, Trino rejects the key for the web UI's login form.
    rest = properties.without(text, ["web-ui.shared-secret"])
    return properties.replaced(rest, types | {f"{OAUTH}.{name}": value for name, value in oauth.items()})


def oauth(
    settings: CoordinatorSettings, shared_secret: str, metadata: Mapping[str, str], of_folder: str, relay_key: str
) -> dict[str, str]:
    """Returns Trino's OAuth properties, without their prefix."""
    scopes = settings.oidc_scopes or ",".join(filter(None, ["openid", SCOPE_OF_CLAIM.get(settings.oidc_principal)]))
    defaults = {"state-key": key(shared_secret, "state")}
    if "offline_access" in scopes.split(","):
        defaults["refresh-tokens"] = "true"
    chosen = defaults | _chosen(metadata, of_folder)
    if chosen.get("refresh-tokens", "").strip().lower() == "true":
        chosen.setdefault("refresh-tokens.secret-key", key(shared_secret, "refresh tokens"))
    of_inputs = {
        "issuer": settings.oidc_issuer,
        "client-id": settings.oidc_client,
        "principal-field": settings.oidc_principal,
        "scopes": scopes,
    }
    reserved = (NODE_USER, MAINTENANCE_USER, SUPERSET_USER, INTERNAL_USER)
    mapping = user_mapping.pattern(chosen.get("user-mapping.pattern", ""), reserved)
    return {
        **chosen,
        **{name: properties.escape(text) for name, text in of_inputs.items()},
        # Trino would not start while the identity provider is down.
        "oidc.discovery": "false",
        # Trino reads the client secret only once, so the relay swaps its key for the current secret.
        "token-url": f"{RELAY}/token",
        "client-secret": relay_key,
        # Trino by itself accepts the tokens of other applications: all with userinfo, else those without an audience.
        "userinfo-url": f"{RELAY}/userinfo",
        "user-mapping.pattern": mapping,
    }


def provider(settings: CoordinatorSettings, metadata: Mapping[str, str], of_folder: str, secret: str) -> Provider:
    """Returns the relay's identity provider settings."""
    chosen = {name: properties.unescape(value).strip() for name, value in _chosen(metadata, of_folder).items()}
    audiences = f"{settings.oidc_client},{settings.oidc_audiences},{chosen.get('additional-audiences', '')}"
    has_userinfo = settings.oidc_userinfo or f"{OAUTH}.userinfo-url" in properties.read(of_folder)
    skew = re.fullmatch(r"([0-9.]+) *(ms|s|m|h|d)", chosen.get("max-clock-skew", "1m"))
    return Provider(
        client=settings.oidc_client,
        secret=secret,
        audiences=[audience.strip() for audience in audiences.split(",") if audience.strip()],
        issuer=chosen.get("access-token-issuer", settings.oidc_issuer),
        token_url=chosen.get("token-url", ""),
        userinfo_url=chosen.get("userinfo-url", "") if has_userinfo else "",
        jwks_url=chosen.get("jwks-url", ""),
        introspection_url=metadata.get("introspection_endpoint", ""),
        token_info_url=TOKEN_INFO.get(settings.oidc_issuer, ""),
        jwt_type=chosen.get("jwt-type", ""),
        clock_skew=float(skew[1]) * SECONDS[skew[2]] if skew else 0,
    )


def _chosen(metadata: Mapping[str, str], of_folder: str) -> dict[str, str]:
    """Returns the identity provider's URLs, overridden by the user's folder."""
    addresses = {name: properties.escape(metadata[field]) for field, name in ADDRESSES.items() if field in metadata}
    return addresses | {name.removeprefix(f"{OAUTH}."): value for name, value in properties.read(of_folder).items()}
