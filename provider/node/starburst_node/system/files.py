"""File system helpers."""

from __future__ import annotations

import os
import pwd
import shutil
import tempfile
from pathlib import Path

from starburst_node.system import process


def read(path: Path) -> str:
    """Returns the text, or "" for a missing file. Invalid UTF-8 survives a `write`."""
    try:
        return path.read_bytes().decode(errors="surrogateescape")
    except FileNotFoundError:
        return ""


def tail(path: Path, length: int) -> str:
    """Returns the last bytes as text, or "" for a missing file."""
    return last_bytes(path, length)[1].decode(errors="replace")


def last_bytes(path: Path, length: int) -> tuple[int, bytes]:
    """Returns their offset too."""
    try:
        with path.open("rb") as file:
            return file.seek(max(0, file.seek(0, os.SEEK_END) - length)), file.read(length)
    except FileNotFoundError:
        return 0, b""


def write(path: Path, text: str, *, reader: str = "", executable: bool = False) -> None:
    """Replaces a file atomically, so a full disk leaves the old one. Does not follow a symlink.

    With a `reader`, only root and that user's group may read it.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    descriptor, name = tempfile.mkstemp(dir=path.parent, prefix=".")
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(text.encode(errors="surrogateescape"))
            if reader:
                os.fchown(descriptor, -1, pwd.getpwnam(reader).pw_gid)
            os.fchmod(descriptor, (0o755 if executable else 0o644) & (0o770 if reader else 0o777))
        Path(name).replace(path)
    finally:
        Path(name).unlink(missing_ok=True)


def update(path: Path, text: str, *, reader: str) -> None:
    """Writes a file unless it has this text."""
    if not path.exists() or read(path) != text:
        write(path, text, reader=reader)


def read_as(user: str, path: Path) -> str:
    return process.run("cat", path, user=user)


def write_as(user: str, path: Path, text: str) -> None:
    """Writes as a service user. Root must not write where that user could have placed a symlink."""
    process.run("install", "-T", "-m", "600", "/dev/null", path, user=user)
    process.run("tee", path, stdin=text, user=user)


def remove_as(user: str, path: Path) -> None:
    process.run("rm", "-rf", path, user=user)


def remove(folder: Path) -> None:
    if folder.is_symlink():
        folder.unlink()
    elif folder.exists():
        shutil.rmtree(folder)


def link(path: Path, target: Path) -> None:
    process.run("ln", "-sfn", target, path)


def give(user: str, *folders: Path) -> None:
    """Creates folders owned by a service user."""
    for folder in folders:
        folder.mkdir(parents=True, exist_ok=True)
    process.run("chown", "-R", user, *folders)


def restrict(reader: str, folder: Path) -> None:
    """Lets only root and one user read a folder, which stays root's."""
    process.run("chown", "-R", f"root:{pwd.getpwnam(reader).pw_gid}", folder)
    process.run("chmod", "-R", "g=rX,o=", folder)


def free_mib(folder: Path) -> int:
    return shutil.disk_usage(folder).free // 2**20


def used_bytes(folder: Path) -> int:
    return shutil.disk_usage(folder).used
