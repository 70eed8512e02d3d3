"""Trino's group file, with one GROUP:USER,USER per line."""

from __future__ import annotations

import re
from collections.abc import Mapping

from starburst_node.constants import MAX_LIST_BYTES
from starburst_node.errors import NodeError
from starburst_node.render import properties

# Other separators, quotation marks, and bytes that are not UTF-8.
NOT_IN_NAMES = re.compile('[;\t"\u201c-\u201e\ud800-\udfff]')


def checked(text: str) -> str:
    """With one wrong line, Trino would fail every query or leave users out. Must agree with `groups_file.rs`."""
    if len(text) > MAX_LIST_BYTES:
        raise NodeError(f"the file has more than {MAX_LIST_BYTES} bytes")
    lines = [line.strip() for line in re.split("\r\n?|\n", text)]
    for number, line in enumerate(lines, 1):
        if line[:1] not in "#" and not _is_group(line):
            raise NodeError(f"line {number} is not GROUP:USER,USER in UTF-8")
    return properties.lines(line for line in lines if line[:1] not in "#")


def _is_group(line: str) -> bool:
    group, colon, users = line.partition(":")
    names = "".join(name.strip() for name in [group, *users.split(",")])
    return bool(colon and group.strip()) and not re.search("[ \t,]#", line) and not NOT_IN_NAMES.search(names)


def checked_input(groups: object) -> dict[str, list[str]]:
    """Rejects JSON that would give other groups or members than it names."""
    if not isinstance(groups, dict):
        raise NodeError("the value is not an object")
    for number, (name, members) in enumerate(groups.items(), 1):
        if not isinstance(members, list) or not all(isinstance(member, str) for member in members):
            raise NodeError(f"group {number} is not a list of user names")
        if ":" in name or re.search("[,\r\n]", "".join([name, *members])):
            raise NodeError(f"group {number} has a colon in its name, or a comma or line break in any name")
    return groups


def file(groups: Mapping[str, list[str]]) -> str:
    return properties.lines(f"{name}:{','.join(members)}" for name, members in groups.items() if members)


def after_removals(current: str, wanted: str, *, except_moves: bool) -> str:
    """Returns `current` without the members that `wanted` lacks. A move is a removal of a user who joins a group."""
    if current == wanted:
        return current
    before, after = _members(current), _members(wanted)
    moving = joining(current, wanted) if except_moves else set()
    kept: dict[str, list[str]] = {}
    for group, user in sorted(before):
        if (group, user) in after or user in moving:
            kept.setdefault(group, []).append(user)
    return file(kept)


def joining(current: str, wanted: str) -> set[str]:
    """Returns the users who join a group."""
    return set() if current == wanted else {user for _, user in _members(wanted) - _members(current)}


def _members(text: str) -> set[tuple[str, str]]:
    lines = (line.partition(":") for line in text.split("\n"))
    return {(group.strip(), user.strip()) for group, _, users in lines for user in users.split(",") if user.strip()}
