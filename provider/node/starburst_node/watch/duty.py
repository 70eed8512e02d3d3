"""A duty is a periodic task with its own thread, so a hang or error cannot stop the others."""

from __future__ import annotations

import re
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from starburst_node.errors import NodeError
from starburst_node.system.log import log
from starburst_node.watch import status

PAUSE_AFTER_FAILURE = 5


@dataclass(frozen=True)
class PollResult:
    """The result of one poll. World-readable, so it must not contain secrets."""

    seen: object
    decided: str
    # Seconds until the next poll.
    pause: float


class Duty:
    def __init__(self, name: str, poll: Callable[[], PollResult], status_folder: Path) -> None:
        self._name = name
        self._poll = poll
        self._status_folder = status_folder
        self._logged = ""

    def turn(self) -> float:
        """Polls once and returns the pause. Logs a decision or failure only when it changes."""
        try:
            poll = self._poll()
            kind = poll.decided
        except Exception as error:
            cause = str(error) if isinstance(error, NodeError) else f"{type(error).__name__}: {error}"
            poll = PollResult("nothing", f"poll failed: {cause}", PAUSE_AFTER_FAILURE)
            # Request ids and names of temporary files differ each time.
            kind = re.sub(r"\S*[0-9/]\S*", "", poll.decided)
        if kind != self._logged:
            self._logged = kind
            log.info("%s: %s", self._name, poll.decided)
        status.note(self._status_folder, self._name, poll.seen, poll.decided)
        return poll.pause

    def start(self, stop: threading.Event) -> None:
        def repeat() -> None:
            while not stop.wait(self.turn()):
                pass

        threading.Thread(target=repeat, name=self._name, daemon=True).start()
