"""Renders grants as Trino's rules.

The first rule that matches decides. Source: Trino, "File-based access control".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from starburst_node.constants import INTERNAL_USER, MAINTENANCE_USER, NODE_USER
from starburst_node.errors import NodeError

Rules = dict[str, Any]
Grant = Mapping[str, Any]

WRITE = ["SELECT", "INSERT", "UPDATE", "DELETE", "OWNERSHIP", "GRANT_SELECT"]
# In this order, so that no grant shadows one that allows more.
ALLOWED = ("write", "share", "read")
# The procedures for one table, which `GrantedLocations.java` confines to the caller's tables.
TABLE_PROCEDURES = (
    *("create_empty_partition", "drop_extended_stats", "drop_stats", "flush_metadata_cache", "migrate"),
    *("register_partition", "register_table", "rollback_to_snapshot", "sync_partition_metadata"),
    *("unregister_partition", "unregister_table", "vacuum"),
)
# The guards' file if the program has no grants.
NO_GRANTS = "none\n"
PART = r'("(?:[^"]|"")+"|[^."]+)'
ANY = ".*"
# A name such as orders$snapshots belongs to its table. Source: Trino's connectors Hive, Iceberg, Delta Lake and Hudi.
METADATA_TABLES = (
    *("all_entries", "all_manifests", "data", "entries", "files", "history", "manifests", "materialized_view_storage"),
    *("metadata_log_entries", "partitions", "properties", "refs", "snapshots", "timeline", "transactions"),
)
# dbt builds a table as `orders__dbt_tmp`, and keeps the old one as `orders__dbt_backup`.
COPY = "__dbt_"
# Skips the quoted text, escapes and character classes of a Java pattern, and captures its end anchors.
ANCHOR = re.compile(r"\\Q.*?(?:\\E|$)|(\\[zZ]|\$(?=$|[|)]))|\\.|\[(?:\\.|[^\]])*\]")
# Trino's defaults without rules.
OPEN: Rules = {
    "system_information": [{"allow": ["read"]}],
    "functions": [{"privileges": ["OWNERSHIP", "EXECUTE", "GRANT_EXECUTE"]}],
    "procedures": [{"privileges": ["EXECUTE", "GRANT_EXECUTE"]}],
}
# Clients browse metadata through these. Trino filters the rows by user.
FOR_EVERYBODY: Rules = {
    "queries": [{"allow": ["execute"]}],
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
    catalog, schema, table = found.groups()
    return [_pattern(catalog, ANY), _pattern(schema, ANY), _table_pattern(table)]


def _table_pattern(part: str) -> str:
    """Keeps a wildcard within a table's own name.

    Otherwise `*files` would match every table's `$files`, and `orders_*` would match `orders__dbt_tmp`.
    """
    if part[0] == '"' or "*" not in part or not part.strip("*"):
        return _pattern(part, ANY)
    if COPY.rstrip("_") in part:
        return _pattern(part, "[^$]*")
    in_name = _pattern(part, "*").replace("_", f"(?!{COPY})_").replace("*", f"(?:(?!{COPY})[^$])*")
    return f"{in_name}(?:{COPY}[^$]*)?"


def _pattern(part: str, wildcard: str) -> str:
    if part[0] == '"':
        return literal(part[1:-1].replace('""', '"'))
    return wildcard.join(map(literal, re.split(r"\*+", part)))


def check(grants: object) -> None:
    """Rejects what the provider would. In a stack that was launched without it, the JSON is written by hand."""
    _check(grants, "grant", ("tables", "allow"), ("locations",))


def check_admins(admins: object) -> None:
    _check(admins, "admin", (), ())


def _check(entries: object, kind: str, required: Sequence[str], lists: Sequence[str]) -> None:
    if not isinstance(entries, list):
        raise NodeError("the value is not a list")
    for number, entry in enumerate(entries, 1):
        if not isinstance(entry, dict) or set(entry) - set(lists) not in ({"user", *required}, {"group", *required}):
            keys = "".join(f"{key}, " for key in (*required, *lists))
            raise NodeError(f"{kind} {number} must have only the keys {keys}either user or group")
        if not all(isinstance(entry.get(key, []), list) for key in lists):
            raise NodeError(f"{kind} {number} has locations that are not a list")
        texts = [text for key, value in entry.items() for text in (value if key in lists else [value])]
        if not all(isinstance(text, str) and text and not re.search("[\t\r\n]", text) for text in texts):
            raise NodeError(f"{kind} {number} has a value that is not a string of one line")
        if entry.get("allow", "read") not in ALLOWED:
            raise NodeError(f"{kind} {number} must allow read, share or write")


def rules(grants: Iterable[Grant], admins: Iterable[Grant] = (), *, has_guard: bool = False) -> Rules:
    """Denies all that the grants do not allow."""
    made: Rules = {name: [] for name in ("catalogs", "schemas", "tables", "procedures", "queries")}
    for grant in sorted(grants, key=lambda grant: ALLOWED.index(grant["allow"])):
        _add(made, grant, has_guard=has_guard)
    for who in map(_who, admins):
        made["queries"].append({**who, "allow": ["execute", "view", "kill"]})
        made["tables"].append({**who, "catalog": "system", "schema": "runtime", "privileges": ["SELECT"]})
        if "user" in who:
            made.setdefault("system_information", []).append({**who, "allow": ["read"]})
    for section, more in FOR_EVERYBODY.items():
        made[section] += more
    # Trino allows this catalog last. A grant to read it would otherwise come first.
    made["catalogs"].insert(0, {"catalog": "system", "allow": "all"})
    return made


def _who(grant: Grant) -> dict[str, str]:
    kind = "group" if "group" in grant else "user"
    return {kind: ANY if grant.get("user") == "*" else literal(grant[kind])}


def _add(made: Rules, grant: Grant, *, has_guard: bool) -> None:
    catalog, schema, table = patterns(grant["tables"])
    who = {**_who(grant), "catalog": catalog}
    tables = {**who, "schema": schema, "table": rf"{table}(\$({'|'.join(METADATA_TABLES)}))?"}
    # Trino checks this for a view's owner too. On its own it allows no change.
    made["catalogs"].append({**who, "allow": "read-only" if grant["allow"] == "read" else "all"})
    if grant["allow"] != "write":
        privileges = ["SELECT", "GRANT_SELECT"] if grant["allow"] == "share" else ["SELECT"]
        # Even without the guard, a row filter forbids ALTER TABLE EXECUTE, which can roll a table back.
        made["tables"].append({**tables, "privileges": privileges, "filter": "true"})
        return
    made["tables"].append({**tables, "privileges": WRITE})
    if table == ANY:
        made["schemas"].append({**who, "schema": schema, "owner": True})
    if table == schema == ANY:
        made["procedures"].append({**who, "privileges": ["EXECUTE"]})
    elif has_guard:
        names = "|".join(TABLE_PROCEDURES)
        made["procedures"].append({**who, "schema": "system", "procedure": names, "privileges": ["EXECUTE"]})


def for_guards(grants: Iterable[Grant], admins: Iterable[Grant]) -> str:
    """Returns the file that `Grants.java` reads."""
    rows = [
        ("location", *_who(grant).popitem(), *patterns(grant["tables"]), location)
        for grant in grants
        for location in grant.get("locations", [])
        if grant["allow"] == "write"
    ]
    rows += [("admins", admin["group"]) for admin in admins if "group" in admin]
    return "".join("\t".join(row) + "\n" for row in rows)


def covering_copies(sections: Rules) -> Rules:
    """Lets a table's own name choose the rule for its metadata tables, and for dbt's copies of it.

    Metadata tables such as `orders$files` have the values at the bounds of each column, and the copies have all rows.
    Every other name gets the same rule as before.
    """
    if not sections.get("tables"):
        return sections
    return sections | {"tables": [one for rule in sections["tables"] for one in _for_all_names(_hiding_paths(rule))]}


def _for_all_names(rule: Rules) -> list[Rules]:
    written, metadata = rule.get("table") or ANY, rf"\$(?:{'|'.join(METADATA_TABLES)})"
    may_select = "SELECT" in [str(one).upper() for one in rule.get("privileges") or ()]
    shows_all = may_select and not (rule.get("filter") or rule.get("columns"))
    where = {key: rule[key] for key in ("user", "role", "group", "catalog", "schema") if key in rule}
    of_metadata = rule if shows_all else {**where, "privileges": []}
    if written == ANY:
        return [rule] if shows_all else [{**of_metadata, "table": ANY + metadata}, rule]
    # A table's own name also ends where a suffix starts.
    own = ANCHOR.sub(lambda found: rf"(?=$|{COPY}|\$)" if found[1] else found[0], written)
    # A rule that denies, or that names a suffix, also keeps what it matches as it is written.
    keeps_matches = not may_select or any(part in written for part in (COPY.rstrip("_"), r"\$", "[$]"))
    return [
        {**of_metadata, "table": f"(?!.*{COPY})(?:{own}){metadata}"},
        {**of_metadata, "table": f"(?:{own}){COPY}.*{metadata}"},
        {**rule, "table": f"(?:{own}){COPY}.*"},
        rule if keeps_matches else {**rule, "table": f"(?!.*{COPY}|.*{metadata}$)(?:{written})"},
    ]


def _hiding_paths(rule: Rules) -> Rules:
    """These hidden columns show the values of partition columns, whatever their masks."""
    columns = rule.get("columns") or []
    named = {column.get("name") for column in columns}
    hidden = [{"name": name, "allow": False} for name in ("$path", "$partition") if name not in named]
    return {**rule, "columns": columns + hidden} if columns else rule


def needing_groups(sections: Rules) -> Rules:
    """Keeps a user whose groups are unknown from getting past a rule that restricts one of them."""

    def of_section(section: list[Rules], key: str) -> list[Rules]:
        first = next((at for at, rule in enumerate(section) if rule.get(key) is not None), len(section))
        return [
            rule if at < first or rule.get(key) is not None else {**rule, key: ANY} for at, rule in enumerate(section)
        ]

    return {
        name: section and of_section(section, "original_group" if name == "authorization" else "group")
        for name, section in sections.items()
    }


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


def with_maintenance_user(sections: Rules) -> Rules:
    """Lets that user rewrite every table and see the queries that it must give way to. Nobody can impersonate it."""
    user = {"user": literal(MAINTENANCE_USER)}
    own = {
        "catalogs": {**user, "allow": "all"},
        "tables": {**user, "privileges": ["SELECT", "INSERT", "UPDATE", "DELETE", "OWNERSHIP"]},
        "queries": {**user, "allow": ["execute", "view"]},
        "impersonation": {"new_user": user["user"], "allow": False},
    }
    return sections | {name: [rule, *sections[name]] for name, rule in own.items() if sections.get(name) is not None}


def denying(sections: Rules, users: Iterable[str]) -> Rules:
    """Denies these users all catalogs, in the result of `with_node_user`."""
    of_node, *others = sections["catalogs"]
    return sections | {"catalogs": [of_node, {"user": "|".join(map(literal, sorted(users))), "allow": "none"}, *others]}


def _of_node() -> Rules:
    """Lets the nodes manage catalogs, warm up a standby and see what a drain waits for, and bars impersonating them."""
    node, both = {"user": literal(NODE_USER)}, f"{literal(NODE_USER)}|{literal(INTERNAL_USER)}"
    return {
        "catalogs": {**node, "allow": "owner"},
        "queries": {"user": both, "allow": ["execute", "view"]},
        "tables": {**node, "catalog": "system", "schema": "runtime", "privileges": ["SELECT"]},
        "impersonation": {"new_user": both, "allow": False},
    }
