"""Counts the nodes of a group that should serve and do not."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Observation:
    desired: int
    healthy: int
    booting: int
    # Whether a node has become healthy since the last count.
    has_new_node: bool = False
    # Whether CloudFormation creates or updates the group.
    is_updating: bool = False


def unavailable(seen: Observation) -> int:
    # An update removes nodes on purpose, and fails by itself if their successors do not boot.
    if seen.is_updating and seen.healthy:
        return 0
    # A large group that scales or uses Spot always has booting nodes. That is fine while some boots succeed.
    expected = seen.booting if seen.has_new_node else 0
    return max(0, seen.desired - seen.healthy - expected)
