"""Finds clients that bypass the proxy and still read a result. Only the engine's request log shows them."""

from __future__ import annotations

import os
import re
import time
from datetime import datetime

from starburst_node import paths
from starburst_node.proxy.config import DOWNLOAD_SECONDS, READER_SECONDS

TAIL_BYTES = 8 * 2**20
# Time, client, method, path, user, agent and status. The node's own queries come from 127.0.0.1, and a refused query
# never gets to `executing`.
REQUEST = re.compile(
    r"^(\S{19})[.\d]*(\S+)\t(?!127\.0\.0\.1\t)\S+\t\w+\t/v1/(spooled|statement/executing)/(?:[^\t\n]*\t){3}200\t",
    re.MULTILINE,
)


class DirectReaders:
    """A request counts for as long as it does in the proxy's tables."""

    def __init__(self) -> None:
        self._began = time.time()
        # Outlasts a rotation of the log.
        self._until = 0.0

    def exist(self) -> bool:
        try:
            latest = {kind: second + zone for second, zone, kind in REQUEST.findall(_tail())}
        except OSError:
            # A configuration folder can move the log, or turn it off.
            return time.time() < max(self._until, self._began + DOWNLOAD_SECONDS)
        for kind, written in latest.items():
            at = datetime.strptime(written, "%Y-%m-%dT%H:%M:%S%z").timestamp()
            self._until = max(self._until, at + (DOWNLOAD_SECONDS if kind == "spooled" else READER_SECONDS))
        return time.time() < self._until


def _tail() -> str:
    with (paths.TRINO_DATA / "var/log/http-request.log").open("rb") as log:
        start = log.seek(max(0, log.seek(0, os.SEEK_END) - TAIL_BYTES))
        if start:
            log.readline()
        return log.read().decode(errors="replace")
