"""The tables in `packages`. The plugin reads the same files."""

from __future__ import annotations

from pathlib import Path


def rows(name: str) -> list[list[str]]:
    lines = (Path(__file__).parent / "packages" / f"{name}.txt").read_text().splitlines()
    return [line.split() for line in lines if line and not line.startswith("#")]
