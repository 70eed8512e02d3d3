"""What a master and a worker have in common."""

from __future__ import annotations

from abc import ABC, abstractmethod
from dataclasses import dataclass
from pathlib import Path

from starburst_node import paths
from starburst_node.errors import NodeError
from starburst_node.facts import Place
from starburst_node.render import alluxio as render
from starburst_node.render.log_excerpt import LOG_BYTES
from starburst_node.render.memory import Shares
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio, files, machine

SERVICE, PROXY = "alluxio", "alluxio-proxy"


@dataclass(frozen=True)
class Problem:
    service: str
    # The watch shows this in a tag, so it quotes no log.
    text: str
    # How long a boot waits for it to go away.
    seconds: float
    # Whether it fails no boot, because this node's settings are not the cause.
    is_tolerated: bool = False
    # Empty if the service's log has it.
    cause: str = ""


def is_started(service: str) -> bool:
    return (paths.RUN / f"{service}.started").exists()


def start(service: str, command: list[str]) -> None:
    """Starts or restarts a service, and notes where its log continues."""
    length = _size(paths.LOGS / f"{service}.log")
    # A master that loses its leadership exits with status 0.
    machine.start(service, "presto", command, settings={"Restart": "always"})
    files.write(paths.RUN / f"{service}.started", str(length))


def stop(service: str) -> None:
    """The next step starts it again."""
    machine.stop(service)
    (paths.RUN / f"{service}.started").unlink()


def log_since_start(service: str) -> str:
    log = paths.LOGS / f"{service}.log"
    added = _size(log) - int(files.read(paths.RUN / f"{service}.started") or 0)
    # A large log is emptied.
    return files.tail(log, added if 0 <= added < LOG_BYTES else LOG_BYTES)


def _size(file: Path) -> int:
    return file.stat().st_size if file.exists() else 0


def exit_of(service: str, *, seconds_if_clean: float = 0) -> Problem | None:
    """Returns a problem while systemd waits to restart a service. A crash fails a boot at once."""
    state = machine.state(service)
    if state.is_active:
        return None
    return Problem(service, f"{service} {state.ending}", 0 if state.status else seconds_if_clean)


class Server(ABC):
    def __init__(self, settings: TrinoSettings, place: Place, shares: Shares) -> None:
        self._settings = settings
        self._place = place
        self._shares = shares

    def advance(self) -> Problem | None:
        """Takes the next step, and returns what is still wrong."""
        try:
            return self._advance()
        except (NodeError, OSError) as error:
            return Problem(SERVICE, "Alluxio cannot be started", 0, cause=str(error))

    @abstractmethod
    def _advance(self) -> Problem | None:
        pass

    def has_proven_settings(self) -> bool:
        """Whether an earlier node ran Alluxio with the same settings."""
        return False

    def _start_proxy(self) -> None:
        if not is_started(PROXY):
            options = (*render.ALWAYS_SYNC, *render.FAIL_FAST)
            start(PROXY, alluxio.command(self._shares.proxy, *options, "alluxio.proxy.AlluxioProxy"))

    def _check_proxy(self) -> Problem | None:
        if alluxio.proxy_answers():
            return None
        return exit_of(PROXY) or Problem(PROXY, "the S3 interface of Alluxio does not answer", 300)
