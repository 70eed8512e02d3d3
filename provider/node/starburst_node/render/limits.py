"""Renders `presto.limits` as properties and resource groups."""

from __future__ import annotations

import json
from typing import Any

from starburst_node.constants import DEFAULT_MAX_QUEUED, NODE_USER, RANDOM_USER_PREFIX
from starburst_node.paths import OWN_ETC, TRINO_ETC
from starburst_node.render import grants, properties
from starburst_node.settings import CoordinatorSettings

# The users of the node's own statements.
OWN_USERS = f"{RANDOM_USER_PREFIX}[0-9a-f]{{32}}|{NODE_USER}"
GROUPS = f"{OWN_ETC}/queues.json"
LIFT_MEMORY = ("resource_overcommit", "retry_policy")
ANY_MEMORY = "100TB"
# Trino's limits without resource groups.
UNLIMITED = {"maxRunning": 1000, "maxQueued": 5000}


def config(settings: CoordinatorSettings) -> dict[str, str]:
    # Trino's default is 20 GB regardless of cluster size. The per-node limit still applies.
    memory = {"query.max-memory": f"{settings.max_gib}GB" if settings.max_gib else ANY_MEMORY}
    return memory | ({"query.max-run-time": f"{settings.max_seconds}s"} if settings.max_seconds else {})


def session_rules(settings: CoordinatorSettings) -> list[grants.Rules]:
    """Denies the session properties with which a user could lift a limit."""
    limits = {"query_max_run_time": settings.max_seconds} | dict.fromkeys(LIFT_MEMORY, settings.max_gib)
    denied = [{"property": name, "allow": False} for name, limit in limits.items() if limit]
    return [*denied, {"allow": True}] if denied else []


def files(settings: CoordinatorSettings) -> dict[str, str]:
    if not settings.queues:
        return {}
    groups, selectors = [_group("default", UNLIMITED)], [{"user": OWN_USERS, "group": "default"}]
    for number, queue in enumerate(json.loads(settings.queues)):
        who = {
            key: grants.literal(queue[own]) for own, key in (("user", "user"), ("group", "userGroup")) if own in queue
        }
        name = f"queue-{number}" if who else "user-${USER}"
        groups.append(_group(name, queue))
        selectors.append({**who, "group": name})
    manager = {"resource-groups.configuration-manager": "file", "resource-groups.config-file": TRINO_ETC / GROUPS}
    document = {"rootGroups": groups, "selectors": [*selectors, {"group": "default"}]}
    return {"resource-groups.properties": properties.write(manager), GROUPS: json.dumps(document)}


def _group(name: str, queue: dict[str, Any]) -> dict[str, object]:
    queued = queue.get("maxQueued", DEFAULT_MAX_QUEUED)
    return {"name": name, "softMemoryLimit": "100%", "hardConcurrencyLimit": queue["maxRunning"], "maxQueued": queued}
