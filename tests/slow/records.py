"""The record of each slow test's last pass."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import NamedTuple

MISSING = "-"
# The estimate for a test whose duration is not recorded.
DEFAULT_SECONDS = 15 * 60


class Record(NamedTuple):
    """The columns after the test's name."""

    digest: str = MISSING
    seconds: str = MISSING
    time: str = MISSING
    commit: str = MISSING

    def expected_seconds(self) -> int:
        return DEFAULT_SECONDS if self.seconds == MISSING else int(self.seconds)


def read(file: Path) -> dict[str, Record]:
    return {name: Record(*columns) for name, *columns in map(str.split, file.read_text().splitlines())}


def write(file: Path, test: str, record: Record) -> None:
    records = read(file) | {test: record}
    file.write_text("".join(f"{name} {' '.join(records[name])}\n" for name in sorted(records)))


def current_commit(root: Path) -> str:
    """Returns the checkout's commit, with `-dirty` if anything but these records differs from it."""
    commit = subprocess.check_output(["git", "rev-parse", "--short", "HEAD"], cwd=root, text=True).strip()
    changes = subprocess.check_output(["git", "status", "--porcelain", "--", ":!*passed.txt"], cwd=root)
    return f"{commit}-dirty" if changes else commit
