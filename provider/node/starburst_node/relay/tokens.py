"""Trino's requests to the identity provider. Only tokens that were issued for this cluster's client get an identity."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import threading
import time
from collections.abc import Mapping
from typing import Any, Generic, TypeVar
from urllib.parse import quote_plus, urlencode

from starburst_node.errors import NodeError
from starburst_node.facts import Provider
from starburst_node.relay.jwt import Jwt
from starburst_node.system import login_server

Value = TypeVar("Value")
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
# Claims that name the client of a token: by RFC 9068 and Cognito, OpenID Connect, Okta, and Entra ID.
CLIENT_CLAIMS = ("client_id", "azp", "cid", "appid")
REMEMBERED_TOKENS = 50_000
# Cache lifetime: Trino checks every client request. A revoked token works this much longer.
IDENTITY_SECONDS = 10
KEYS_SECONDS = 300
# Tokens with unknown keys must not make the relay flood the identity provider.
NEW_KEYS_SECONDS = 10


class RefusedError(NodeError):
    """A token was rejected."""


class _Memory(Generic[Value]):
    """A cache keyed by token hash. Evicts the oldest entry."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._values: dict[bytes, Value] = {}

    def get(self, token: str) -> Value | None:
        return self._values.get(hashlib.sha256(token.encode()).digest())

    def set(self, token: str, value: Value) -> None:
        with self._lock:
            self._values[hashlib.sha256(token.encode()).digest()] = value
            if len(self._values) > REMEMBERED_TOKENS:
                del self._values[next(iter(self._values))]


class Tokens:
    def __init__(self) -> None:
        self._own: _Memory[bool] = _Memory()
        self._identities: _Memory[tuple[float, bytes]] = _Memory()
        self._keys: tuple[float, list[Any]] = (-KEYS_SECONDS, [])

    def fetch(self, provider: Provider, form: bytes) -> tuple[int, bytes]:
        """Sends a request for tokens with the current client secret."""
        status, body = login_server.ask(provider.token_url, form, _as_client(provider))
        if isinstance(token := _members(status, body).get("access_token"), str):
            self._own.set(token, True)
        return status, body

    def identity(self, provider: Provider, token: str) -> bytes:
        """Returns a token's claims as a userinfo response."""
        until, claims = self._identities.get(token) or (0, b"")
        if time.monotonic() >= until:
            claims = self._userinfo(provider, token) if provider.userinfo_url else self._claims(provider, token)
            self._identities.set(token, (time.monotonic() + IDENTITY_SECONDS, claims))
        return claims

    def _userinfo(self, provider: Provider, token: str) -> bytes:
        """The userinfo endpoint validates a token, but accepts those of any client."""
        jwt = Jwt.parse(token)
        if not (self._own.get(token) or (jwt and _is_for(provider, jwt.claims)) or _introspect(provider, token)):
            raise RefusedError("it was not issued for this cluster's client")
        status, body = login_server.ask(provider.userinfo_url, None, {"Authorization": f"Bearer {token}"})
        if status != 200:
            raise RefusedError(f"the userinfo endpoint answers with status {status}")
        self._own.set(token, True)
        return body

    def _claims(self, provider: Provider, token: str) -> bytes:
        """Runs Trino's checks. A token without an audience must also belong to this client."""
        jwt = Jwt.parse(token)
        if not jwt or not any(map(jwt.is_signed_by, self._keys_for(provider, jwt))):
            raise RefusedError("it is not a JWT signed by the identity provider")
        claims, now = jwt.claims, time.time()
        types = [provider.jwt_type.lower()] if provider.jwt_type else ["jwt", "at+jwt"]
        if claims.get("iss") != provider.issuer or str(jwt.header.get("typ", "jwt")).lower() not in types:
            raise RefusedError("it has another issuer or type")
        if not claims.get("nbf", now) - provider.clock_skew <= now < claims.get("exp", now + 1) + provider.clock_skew:
            raise RefusedError("it has expired, or is not valid yet")
        is_own = self._own.get(token) or _is_for(provider, claims)
        if not (_is_for(provider, {"aud": claims["aud"]}) if claims.get("aud") else is_own):
            raise RefusedError("it was not issued for this cluster's client")
        # Trino requires a subject, even if another claim names the user.
        return json.dumps({"sub": "unknown", **claims}).encode()

    def _keys_for(self, provider: Provider, jwt: Jwt) -> list[Any]:
        fetched_at, keys = self._keys
        if time.monotonic() - fetched_at >= (KEYS_SECONDS if any(map(jwt.fits, keys)) else NEW_KEYS_SECONDS):
            keys = _members(*login_server.ask(provider.jwks_url)).get("keys", keys)
            self._keys = (time.monotonic(), keys)
        return keys


def _is_for(provider: Provider, claims: Mapping[str, Any]) -> bool:
    audiences = claims["aud"] if isinstance(claims.get("aud"), list) else [claims.get("aud")]
    return any(name in provider.audiences for name in (*audiences, *map(claims.get, CLIENT_CLAIMS)))


def _introspect(provider: Provider, token: str) -> bool:
    """Asks the identity provider whose token it is. Source: RFC 7662."""
    if provider.introspection_url:
        form = urlencode({"token": token, "token_type_hint": "access_token"}).encode()
        about = _members(*login_server.ask(provider.introspection_url, form, _as_client(provider)))
        return about.get("active") is True and _is_for(provider, about)
    if provider.token_info_url:
        form = urlencode({"access_token": token}).encode()
        return _is_for(provider, _members(*login_server.ask(provider.token_info_url, form, FORM)))
    return False


def _as_client(provider: Provider) -> dict[str, str]:
    """Source: RFC 6749, section 2.3.1."""
    pair = base64.b64encode(f"{quote_plus(provider.client)}:{quote_plus(provider.secret)}".encode()).decode()
    return {"Authorization": f"Basic {pair}", **FORM}


def _members(status: int, body: bytes) -> dict[str, Any]:
    """Returns the JSON object of a successful response, or else {}."""
    with contextlib.suppress(ValueError):
        if status == 200 and isinstance(members := json.loads(body), dict):
            return members
    return {}
