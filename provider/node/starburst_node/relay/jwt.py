"""Access tokens that are JSON Web Tokens. Source: RFC 7515, 7518 and 7519."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import jwt

# The algorithms that Trino accepts.
ALGORITHM = re.compile("(RS|PS|ES)(256|384|512)")


@dataclass(frozen=True)
class Jwt:
    """A parsed but unverified token."""

    text: str
    header: dict[str, Any]
    claims: dict[str, Any]

    @staticmethod
    def parse(token: str) -> Jwt | None:
        """Returns None for a malformed or unsigned token."""
        try:
            header, claims = jwt.get_unverified_header(token), jwt.decode(token, options={"verify_signature": False})
        except (jwt.PyJWTError, ValueError, RecursionError):
            return None
        is_signed = str(header.get("alg", "none")).lower() != "none" and not token.endswith(".")
        return Jwt(token, header, claims) if is_signed else None

    def fits(self, key: Mapping[str, Any]) -> bool:
        """Returns whether a JSON Web Key matches the header."""
        algorithm = str(self.header["alg"])
        return (
            bool(ALGORITHM.fullmatch(algorithm))
            and "crit" not in self.header
            and key.get("kty") == ("EC" if algorithm.startswith("ES") else "RSA")
            and (key.get("use", "sig"), key.get("alg", algorithm)) == ("sig", algorithm)
            and self.header.get("kid", key.get("kid")) == key.get("kid")
        )

    def is_signed_by(self, key: Mapping[str, Any]) -> bool:
        if not self.fits(key):
            return False
        try:
            jwt.PyJWS().decode(self.text, jwt.PyJWK(dict(key), self.header["alg"]).key, [self.header["alg"]])
        except (jwt.PyJWTError, ValueError):
            return False
        return True
