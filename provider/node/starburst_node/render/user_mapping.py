"""Trino's pattern that makes a user name from a claim: the user's own, with the reserved names closed."""

from __future__ import annotations

from collections.abc import Iterable

END = r"(?![\s\S])"
# What Java trims from a name after the mapping.
BLANK = r"[\x00-\x20]"


def pattern(of_folder: str, reserved: Iterable[str]) -> str:
    """Returns a value for a property file. `of_folder` is one too, and its first group is the name.

    A pattern cannot compare a group with a text. But the group is a part of the claim, so it is a reserved name if it
    can be found where one begins and ends. A name with a blank at either end is refused in the same way.
    """
    refused = [rf"(?={name})\1(?<={name})" for name in reserved] + [rf"(?={BLANK})\1", rf"\1(?<={BLANK})"]
    after = rf"){END})(?![\s\S]*?(?:{'|'.join(refused)}))[\s\S]+"
    return "(?=(?:" + (of_folder.strip() or "(.+)") + after.replace("\\", "\\\\")
