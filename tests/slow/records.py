"""The record of each slow test's last pass."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

MISSING = "-"
# The estimate for a test whose duration is not recorded.
DEFAULT_SECONDS = 15 * 60
LINE = re.compile(r"[\w:]+ \S+ (\d+|-) \S+ \S+")


class Record(NamedTuple):
    """The columns after the test's name. A failure removes the digest."""

    digest: str = MISSING
    seconds: str = MISSING
    time: str = MISSING
    commit: str = MISSING

    def expected_seconds(self) -> int:
        return DEFAULT_SECONDS if self.seconds == MISSING else int(self.seconds)


def read(file: Path) -> dict[str, Record]:
    """Returns the newest record of each test. After a merge, the file has those of both branches."""
    records: dict[str, list[Record]] = {}
    for number, line in enumerate(file.read_text().splitlines(), 1):
        if LINE.fullmatch(line.strip()):
            name, *columns = line.split()
            records.setdefault(name, []).append(Record(*columns))
        elif line.strip():
            sys.exit(f"error: {file}:{number} is not a record; delete that line")
    return {name: max(own, key=lambda one: (one.time, one.digest == MISSING)) for name, own in records.items()}


def write(file: Path, test: str, record: Record) -> None:
    records = read(file) | {test: record}
    file.write_text("".join(f"{name} {' '.join(records[name])}\n" for name in sorted(records)))


def current_commit(root: Path) -> str:
    """Returns the checkout's commit, with `-dirty` if anything but these records differs from it."""
    commit = subprocess.check_output(["git", "rev-parse", "--short", "HEAD"], cwd=root, text=True).strip()
    changes = subprocess.check_output(["git", "status", "--porcelain", "--", ":!*passed.txt"], cwd=root)
    return f"{commit}-dirty" if changes else commit
