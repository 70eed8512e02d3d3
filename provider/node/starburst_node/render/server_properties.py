"""The server's properties. The launcher turns node.properties and the `-D` lines of jvm.config into system
properties, which the engine prefers to config.properties.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from starburst_node.render import properties

CONFIG, JVM, NODE = "config.properties", "jvm.config", "node.properties"
FILES = (CONFIG, JVM, NODE)


def effective(etc: Mapping[str, str]) -> dict[str, str]:
    """Returns the properties with their escapes. Must agree with the plugin's `server_config.rs`."""
    return properties.read(etc.get(CONFIG, "")) | _of_system(etc)


def without(etc: Mapping[str, str], names: Collection[str]) -> dict[str, str]:
    """Returns all files, without the lines that set these names."""
    changed = {file: properties.without(etc[file], names) for file in (CONFIG, NODE) if file in etc}
    if JVM in etc:
        changed[JVM] = properties.lines(
            line for line in etc[JVM].splitlines() if _option(line).keys().isdisjoint(names)
        )
    return {**etc, **changed}


def moved_to_config(etc: Mapping[str, str], prefixes: tuple[str, ...]) -> dict[str, str]:
    """Returns all files, with the system properties that have these prefixes in config.properties instead."""
    moved = {name: value for name, value in _of_system(etc).items() if name.startswith(prefixes)}
    if not moved:
        return dict(etc)
    rest = without(etc, moved)
    return rest | {CONFIG: properties.write(moved) + rest[CONFIG]}


def _of_system(etc: Mapping[str, str]) -> dict[str, str]:
    options = {name: value for line in etc.get(JVM, "").splitlines() for name, value in _option(line).items()}
    return options | properties.read(etc.get(NODE, ""))


def _option(line: str) -> dict[str, str]:
    """Returns the property that a line of jvm.config sets, if any. That file has no escapes."""
    found = re.match(r"\s*-D([^=\s]+)=?(.*)", line)
    return {found[1]: found[2].replace("\\", "\\\\")} if found else {}
