"""The node's log. The CloudWatch agent sends it to the stream `node`."""

import contextlib
import logging
import sys
import time
from pathlib import Path

from starburst_node.render.log_excerpt import without_credentials

log = logging.getLogger("starburst")
# Shorter values would hide ordinary words.
SHORTEST_SECRET = 5
_secrets: set[str] = set()


def keep_secret(value: str) -> None:
    """Makes `redact` hide a value."""
    if len(value) >= SHORTEST_SECRET:
        _secrets.add(value)


def redact(text: str) -> str:
    """Returns the output of another program without the secrets that this one has read."""
    for value in sorted(_secrets.copy(), key=len, reverse=True):
        text = text.replace(value, "***")
    return without_credentials(text)


def start(file: Path) -> None:
    # A full disk must not end the program.
    logging.raiseExceptions = False
    log.addHandler(logging.StreamHandler(sys.stdout))
    with contextlib.suppress(OSError):
        log.addHandler(logging.FileHandler(file, errors="replace"))
    form = logging.Formatter("%(asctime)s %(message)s", "%Y-%m-%dT%H:%M:%SZ")
    form.converter = time.gmtime
    for handler in log.handlers:
        handler.setFormatter(form)
    log.setLevel(logging.INFO)
