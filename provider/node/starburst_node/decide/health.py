"""Decides how to handle unresponsive services."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

# A restart or an election takes less.
REPORT_AFTER = 30
# GC pauses on a large heap can last many seconds, and startup takes minutes on a small node.
KILL_AFTER = 180
# Alluxio's S3 proxy and HAProxy have no state and no long pauses, and queries depend on them.
PROXIES = {"alluxio-proxy", "client-proxy"}
KILL_PROXY_AFTER = 60
REPLACE_AFTER = 300


@dataclass(frozen=True)
class State:
    polled_at: float
    # For each silent service, the time of its last answer and of its last kill.
    answered_at: Mapping[str, float] = field(default_factory=dict)
    killed_at: Mapping[str, float] = field(default_factory=dict)
    # The last poll at which all services answered, or the replacement was requested. None if that was the last poll.
    replace_wait: float | None = None


@dataclass(frozen=True)
class Decision:
    state: State
    reason: str
    # For the node's status.
    problem: str = ""
    # systemd restarts killed services.
    kill: tuple[str, ...] = ()
    replace_node: bool = False


def decide(state: State, role: str, silent: list[str], now: float) -> Decision:
    if not silent:
        return Decision(State(now), "all services answer")
    answered_at = {service: state.answered_at.get(service, state.polled_at) for service in silent}
    killed_at = {service: at for service, at in state.killed_at.items() if service in silent}
    kill = tuple(
        service
        for service, since in (answered_at | killed_at).items()
        if now - since > (KILL_PROXY_AFTER if PROXIES.issuperset(silent) else KILL_AFTER) and _may_kill(role, service)
    )
    replace_wait = state.polled_at if state.replace_wait is None else state.replace_wait
    replace = now - replace_wait > REPLACE_AFTER
    return Decision(
        State(now, answered_at, killed_at | dict.fromkeys(kill, now), now if replace else replace_wait),
        f"no answer from {', '.join(silent)}",
        "; ".join(f"{service} does not answer" for service in silent if now - answered_at[service] >= REPORT_AFTER),
        kill,
        replace,
    )


def _may_kill(role: str, service: str) -> bool:
    # Superset restarts its own workers, and an Alluxio master may be reading its journal.
    return (role, service) not in {("superset", "superset"), ("coordinator", "alluxio")}
