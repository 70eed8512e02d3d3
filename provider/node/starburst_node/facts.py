"""Plain data that a node collects at boot."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field


def tls_host(address: str) -> str:
    """Returns the name that Trino's own certificate has for an address, such as 10-0-0-5.ip."""
    return f"{address.replace('.', '-')}.ip"


@dataclass(frozen=True)
class Slot:
    """A network interface of the stack, with a volume where the stack has one. Both outlive a node."""

    number: int
    interface: str
    volume: str
    address: str
    # The client address, if assigned to this slot.
    second_address: str = ""


@dataclass(frozen=True)
class Place:
    """The cluster topology as one node sees it."""

    instance: str
    region: str
    address: str
    coordinators: tuple[str, ...]
    client_address: str
    metastore_address: str = ""
    # The region of the root mount's bucket, if it is known.
    root_region: str = ""
    # The number of blue/green updates before this node's group was created.
    generation: int = 0
    # The slot addresses of the generation before, and whether it had the client address when this node booted.
    old_coordinators: tuple[str, ...] = ()
    awaits_handover: bool = False


@dataclass(frozen=True)
class Leader:
    """The leading Alluxio master."""

    started: int
    # The capacity of each worker in bytes, by address.
    workers: Mapping[str, int]
    mounts: list[str]


@dataclass(frozen=True)
class CacheCounts:
    """Cache statistics of one worker, in bytes. Hits and S3 fetches are keyed by counter."""

    hit: Mapping[str, int]
    fetched: Mapping[str, int]
    used: int


@dataclass(frozen=True)
class S3Secrets:
    """Keys for S3, empty for the instance's own credentials, and Alluxio's secret properties."""

    access_key: str = field(default="", repr=False)
    secret_key: str = field(default="", repr=False)
    properties: str = field(default="", repr=False)


@dataclass(frozen=True)
class Provider:
    """The identity provider, and this cluster's client there. A URL is empty if it is not known or not used."""

    client: str
    secret: str = field(repr=False)
    # The client, and other applications whose tokens are accepted.
    audiences: list[str]
    issuer: str = ""
    token_url: str = ""
    userinfo_url: str = ""
    jwks_url: str = ""
    introspection_url: str = ""
    token_info_url: str = ""
    jwt_type: str = ""
    clock_skew: float = 60


@dataclass(frozen=True)
class Download:
    """A file to fetch, and the input to name in errors."""

    input: str
    uri: str
    sha256: str = ""

    @property
    def name(self) -> str:
        """The file name, without the query string, which may contain a token."""
        return self.uri.partition("?")[0].rpartition("/")[2]
