"""Renders grants as Trino's rules.

The first rule that matches decides. Source: Trino, "File-based access control".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from starburst_node.constants import NODE_USER
from starburst_node.errors import NodeError

Rules = dict[str, Any]

WRITE = ["SELECT", "INSERT", "UPDATE", "DELETE", "OWNERSHIP", "GRANT_SELECT"]
PART = r'("(?:[^"]|"")+"|[^."]+)'
ANY = ".*"
# A name such as orders$snapshots belongs to its table. Source: Trino's connectors Hive, Iceberg, Delta Lake and Hudi.
METADATA_TABLES = (
    *("all_entries", "all_manifests", "data", "entries", "files", "history", "manifests", "materialized_view_storage"),
    *("metadata_log_entries", "partitions", "properties", "refs", "snapshots", "timeline", "transactions"),
)
# Trino's defaults without rules.
OPEN: Rules = {
    "system_information": [{"allow": ["read"]}],
    "functions": [{"privileges": ["OWNERSHIP", "EXECUTE", "GRANT_EXECUTE"]}],
    "procedures": [{"privileges": ["EXECUTE", "GRANT_EXECUTE"]}],
}
# Clients browse metadata through these. Trino filters the rows by user.
FOR_EVERYBODY: Rules = {
    "tables": [
        {"catalog": "system", "schema": "jdbc|metadata", "privileges": ["SELECT"]},
        {"catalog": "system", "schema": "runtime", "table": "queries", "privileges": ["SELECT"]},
    ],
    "procedures": [
        {"catalog": "system", "schema": "builtin", "privileges": ["EXECUTE", "GRANT_EXECUTE"]},
        {"catalog": "system", "schema": "runtime", "procedure": "kill_query", "privileges": ["EXECUTE"]},
    ],
}


def literal(text: str) -> str:
    """Returns the pattern that matches only this text, in Java as in Python."""
    return re.sub(r"[!-/:-@\[-^`{-~ ]", r"\\\g<0>", text)


def patterns(tables: str) -> list[str]:
    """Returns the patterns for catalog, schema and table. Trino has all these names in lower case."""
    found = re.fullmatch(rf"{PART}\.{PART}\.{PART}", tables.lower())
    if not found:
        raise NodeError(f"{tables} is not CATALOG.SCHEMA.TABLE")
    return [
        literal(part[1:-1].replace('""', '"')) if part[0] == '"' else ANY.join(map(literal, re.split(r"\*+", part)))
        for part in found.groups()
    ]


def check(grants: object) -> None:
    """Rejects what the provider would. In a stack that was launched without it, the JSON is written by hand."""
    if not isinstance(grants, list):
        raise NodeError("the value is not a list")
    for number, grant in enumerate(grants, 1):
        if not isinstance(grant, dict) or set(grant) not in ({"user", "tables", "allow"}, {"group", "tables", "allow"}):
            raise NodeError(f"grant {number} must have only the keys tables, allow, and either user or group")
        if not all(isinstance(value, str) for value in grant.values()):
            raise NodeError(f"grant {number} has a value that is not a string")
        if grant["allow"] not in ("read", "write"):
            raise NodeError(f"grant {number} must allow read or write")


def rules(grants: Iterable[Mapping[str, str]]) -> Rules:
    """Denies all that the grants do not allow."""
    made: Rules = {"catalogs": [], "schemas": [], "tables": [], "procedures": [], "queries": [{"allow": ["execute"]}]}
    # Write grants come first, so that read grants cannot shadow them.
    for grant in sorted(grants, key=lambda grant: grant["allow"] != "write"):
        _add(made, grant)
    for section, more in FOR_EVERYBODY.items():
        made[section] += more
    # Trino allows this catalog last. A grant to read it would otherwise come first.
    made["catalogs"].insert(0, {"catalog": "system", "allow": "all"})
    return made


def _add(made: Rules, grant: Mapping[str, str]) -> None:
    catalog, schema, table = patterns(grant["tables"])
    kind = "group" if "group" in grant else "user"
    who = {kind: ANY if grant.get("user") == "*" else literal(grant[kind]), "catalog": catalog}
    tables = {**who, "schema": schema, "table": rf"{table}(\$({'|'.join(METADATA_TABLES)}))?"}
    if grant["allow"] != "write":
        made["catalogs"].append({**who, "allow": "read-only"})
        # These rules let every reader run ALTER TABLE EXECUTE, which can roll a table back. A row filter forbids it.
        made["tables"].append({**tables, "privileges": ["SELECT"], "filter": "true"})
        return
    made["catalogs"].append({**who, "allow": "all"})
    made["tables"].append({**tables, "privileges": WRITE})
    if table == ANY:
        made["schemas"].append({**who, "schema": schema, "owner": True})
    if table == schema == ANY:
        made["procedures"].append({**who, "privileges": ["EXECUTE"]})


def with_node_user(of_users: Rules) -> Rules:
    """Puts the node's rules first. A missing section allows all, except the management of catalogs."""
    sections = of_users | ({"catalogs": [{"allow": "all"}]} if of_users.get("catalogs") is None else {})
    return sections | {
        name: [rule, *sections[name]] for name, rule in _of_node().items() if sections.get(name) is not None
    }


def without_node_user(sections: Rules) -> Rules:
    """Removes the rules that `with_node_user` has added."""
    return sections | {
        name: sections[name][1:] for name, rule in _of_node().items() if rule in (sections.get(name) or [])[:1]
    }


def denying(sections: Rules, users: Iterable[str]) -> Rules:
    """Denies these users all catalogs, in the result of `with_node_user`."""
    of_node, *others = sections["catalogs"]
    return sections | {"catalogs": [of_node, {"user": "|".join(map(literal, sorted(users))), "allow": "none"}, *others]}


def _of_node() -> Rules:
    """Lets the node manage catalogs and warm up a standby, and bars impersonating it."""
    node = {"user": literal(NODE_USER)}
    return {
        "catalogs": {**node, "allow": "owner"},
        "queries": {**node, "allow": ["execute"]},
        "tables": {**node, "catalog": "system", "schema": "runtime", "privileges": ["SELECT"]},
        "impersonation": {"new_user": NODE_USER, "allow": False},
    }
