"""Compiles the Java classes of this folder, which extend the AWS SDK of a server."""

from __future__ import annotations

import tempfile
import zipfile
from collections.abc import Iterable, Mapping
from pathlib import Path

from starburst_node.system import machine, process

# The files in which versions 1 and 2 of the AWS SDK look for classes that see every request.
HANDLERS = "com/amazonaws/global/handlers/request.handler2s"
INTERCEPTORS = "software/amazon/awssdk/global/handlers/execution.interceptors"


def compile_classes(version: int, libraries: Iterable[Path], *names: str) -> dict[str, bytes]:
    """Returns the class files by name, with those of the other classes that they use."""
    javac = (machine.java_home(version) / "bin/java", "-XX:TieredStopAtLevel=1", "com.sun.tools.javac.Main")
    folder = Path(__file__).parent
    search = ("-cp", ":".join(map(str, libraries)), "-sourcepath", folder)
    sources = [folder / f"{name}.java" for name in names]
    with tempfile.TemporaryDirectory() as classes:
        process.run(*javac, "-proc:none", *search, "-d", classes, *sources, timeout=300)
        return {file.name: file.read_bytes() for file in Path(classes).iterdir()}


def add_to_jar(jar: Path, entries: Mapping[str, bytes | str]) -> None:
    """Creates the jar if it does not exist."""
    with zipfile.ZipFile(jar, "a") as archive:
        for name, content in entries.items():
            archive.writestr(name, content)


def add_handler(version: int, jar: Path, name: str) -> None:
    """Compiles a handler for version 1 of the AWS SDK into a jar, against the other jars of that plugin."""
    add_to_jar(jar, {**compile_classes(version, jar.parent.glob("*.jar"), name), HANDLERS: name})
