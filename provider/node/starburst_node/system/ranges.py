"""Downloads a large file over several connections, because servers limit the speed of each."""

from __future__ import annotations

import os
from functools import partial
from pathlib import Path

from starburst_node.errors import NodeError
from starburst_node.system import process, waiting

CONNECTIONS = 4
SMALLEST_FILE = 64 * 2**20
# A download that stalls for a minute fails.
# No retries: after a refusal, the caller asks for the whole file over one connection.
CURL = ("curl", "-sSfL", "--connect-timeout", "20", "--speed-time", "60")


def copy(uri: str, file: Path, timeout: float) -> bool:
    """Returns False if the file is small, or if the server does not deliver all ranges."""
    try:
        length = process.run(*CURL, "-I", "-o", os.devnull, "-w", "%header{content-length}", "--url", uri)
        if not length.isdecimal() or int(length) < SMALLEST_FILE:
            return False
        file.touch()
        ends = [int(length) * number // CONNECTIONS for number in range(CONNECTIONS + 1)]
        parts = [partial(_copy_range, uri, file, start, end, timeout) for start, end in zip(ends, ends[1:])]
        waiting.in_parallel(parts, CONNECTIONS)
    except NodeError:
        return False
    return True


def _copy_range(uri: str, file: Path, start: int, end: int, timeout: float) -> None:
    with file.open("r+") as output:
        os.lseek(output.fileno(), start, os.SEEK_SET)
        # A server without ranges would send the whole file.
        limits = (f"-r{start}-{end - 1}", "--max-filesize", str(end - start))
        process.run(*CURL, *limits, "--url", uri, timeout=timeout, output=output)
