"""Waits for services at boot, failing fast if one exits."""

from __future__ import annotations

import time
from collections.abc import Callable

from starburst_node import paths
from starburst_node.alluxio_servers import server
from starburst_node.errors import ServiceError
from starburst_node.render import log_excerpt
from starburst_node.system import files, machine

WATCH = "starburst-watch"
CHECK_SECONDS = 2
PAUSE = 0.25


def log_of(service: str) -> str:
    """Returns the end of a service's log."""
    return files.tail(paths.LOGS / f"{service}.log", log_excerpt.LOG_BYTES)


def wait_for(service: str, poll: Callable[[], object], seconds: float, otherwise: str) -> None:
    """Polls until true. On timeout, the error quotes the last problem in the service's log."""
    deadline = time.monotonic() + seconds
    while not poll():
        if time.monotonic() >= deadline:
            raise ServiceError(service, f"{otherwise}; its log: {log_excerpt.cause(log_of(service))}")
        time.sleep(PAUSE)


class Services:
    """Checks all started services while the main thread waits."""

    def __init__(self, repair: Callable[[str], bool] = lambda _: False) -> None:
        """`repair` receives a service that exited, and returns whether to restart it."""
        self._repair = repair
        self._check_at = 0.0

    def wait_for(self, service: str, poll: Callable[[], object], seconds: float, otherwise: str) -> None:
        def checked() -> object:
            answer = poll()
            if answer or time.monotonic() >= self._check_at:
                self.check()
            return answer

        wait_for(service, checked, seconds, otherwise)

    def check_crashes(self) -> None:
        """Ignores a service that is stopping or stopped. Once the node serves, the watch may restart one on purpose."""
        self.check(lambda state: bool(state.restarts) or state.awaits_restart)

    def check(self, counts: Callable[[machine.ServiceState], bool] = lambda _: True) -> None:
        self._check_at = time.monotonic() + CHECK_SECONDS
        # The watch exits normally when the node is terminating. Alluxio's servers have their own checks.
        for service in [one for one in machine.started if one not in (WATCH, server.SERVICE, server.PROXY)]:
            state = machine.state(service)
            if not (state.ending and counts(state)):
                continue
            if not self._repair(service):
                raise ServiceError(service, f"{service} {state.ending}: {log_excerpt.cause(log_of(service))}")
            machine.restart(service)
