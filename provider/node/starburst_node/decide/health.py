"""Decides how to handle unresponsive services."""

from __future__ import annotations

from dataclasses import dataclass

# GC pauses on a large heap can last many seconds, and startup takes minutes on a small node.
KILL_AFTER = 180
# Alluxio's S3 proxy and HAProxy have no state and no long pauses, and queries depend on them.
PROXIES = {"alluxio-proxy", "client-proxy"}
KILL_PROXY_AFTER = 60
REPLACE_AFTER = 300


@dataclass(frozen=True)
class State:
    """Start times of the waits: the last healthy poll, or the last such action."""

    kill_wait: float
    replace_wait: float


@dataclass(frozen=True)
class Decision:
    state: State
    reason: str
    # systemd restarts killed services.
    kill: tuple[str, ...] = ()
    replace_node: bool = False


def decide(state: State, role: str, silent: list[str], now: float) -> Decision:
    if not silent:
        return Decision(State(now, now), "all services answer")
    kill = now - state.kill_wait > (KILL_PROXY_AFTER if PROXIES.issuperset(silent) else KILL_AFTER)
    replace = now - state.replace_wait > REPLACE_AFTER
    return Decision(
        State(now if kill else state.kill_wait, now if replace else state.replace_wait),
        f"no answer from {', '.join(silent)}",
        tuple(service for service in silent if kill and _may_kill(role, service)),
        replace,
    )


def _may_kill(role: str, service: str) -> bool:
    # Superset restarts its own workers, and an Alluxio master may be reading its journal.
    return (role, service) not in {("superset", "superset"), ("coordinator", "alluxio")}
