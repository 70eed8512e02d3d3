"""Compiles the Java classes of this folder and of `guards`, and puts them into a server's jars."""

from __future__ import annotations

import tempfile
import zipfile
from collections.abc import Iterable, Mapping
from pathlib import Path

from starburst_node.system import files, machine, process

# The files in which versions 1 and 2 of the AWS SDK look for classes that see every request.
HANDLERS = "com/amazonaws/global/handlers/request.handler2s"
INTERCEPTORS = "software/amazon/awssdk/global/handlers/execution.interceptors"
FOLDERS = (Path(__file__).parent, Path(__file__).parent.with_name("guards"))


def source(name: str) -> str:
    return "".join(files.read(folder / f"{name}.java") for folder in FOLDERS)


def compile_classes(version: int, libraries: Iterable[Path], sources: Mapping[str, str]) -> dict[str, bytes]:
    """Takes sources by class name. Returns the class files by their path in a jar, with the others that they use."""
    javac = (machine.java_home(version) / "bin/java", "-XX:TieredStopAtLevel=1", "com.sun.tools.javac.Main")
    search = ("-cp", ":".join(map(str, libraries)), "-sourcepath", ":".join(map(str, FOLDERS)))
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for main, text in sources.items():
            (folder / f"{main}.java").write_text(text)
        process.run(*javac, "-proc:none", *search, "-d", folder, *sorted(folder.iterdir()), timeout=300)
        return {str(file.relative_to(folder)): file.read_bytes() for file in folder.rglob("*.class")}


def read_entry(jar: Path, name: str) -> bytes | None:
    with zipfile.ZipFile(jar) as archive:
        return archive.read(name) if name in archive.NameToInfo else None


def add_to_jar(jar: Path, entries: Mapping[str, bytes | str]) -> None:
    """Creates the jar if it does not exist, and replaces entries that do."""
    with zipfile.ZipFile(jar, "a") as archive:
        archive.filelist[:] = [entry for entry in archive.filelist if entry.filename not in entries]
        for name, content in entries.items():
            archive.NameToInfo.pop(name, None)
            archive.writestr(name, content)
