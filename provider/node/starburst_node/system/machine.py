"""The operating system: packages, users, services and memory."""

from __future__ import annotations

import os
import threading
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from starburst_node.errors import NodeError
from starburst_node.render import properties, unit
from starburst_node.system import files, process, waiting

# The services that this process has started.
started: list[str] = []
# One dnf deletes the packages that another has downloaded.
_INSTALLING = threading.Lock()


def install(*packages: str) -> None:
    try:
        with _INSTALLING:
            waiting.retry(lambda: process.run("dnf", "-y", "-q", "install", *packages, timeout=1800), 150)
    except NodeError as error:
        raise NodeError(f"the system packages {' '.join(packages)} cannot be installed: {error}") from None


def java_package(release: int) -> str:
    return f"java-{release}-amazon-corretto-headless"


def java_home(release: int) -> Path:
    for java in sorted(Path("/usr/lib/jvm").glob(f"java-{release}-amazon-corretto*/bin/java")):
        return java.parent.parent
    raise NodeError(f"Java {release} was not found in /usr/lib/jvm")


def add_user(name: str, home: Path) -> None:
    if not process.succeeds("id", name):
        process.run("useradd", "--system", "--home-dir", home, name)


def processors() -> int:
    return len(os.sched_getaffinity(0))


def memory_mib() -> int:
    return int(Path("/proc/meminfo").read_text().partition("MemTotal:")[2].split()[0]) // 1024


def start(
    service: str,
    user: str,
    command: Sequence[str],
    environment: Mapping[str, str] | None = None,
    settings: Mapping[str, str] | None = None,
) -> None:
    """Starts a service without enabling it: a machine that restarts lacks its volumes, and is replaced."""
    start_unchecked(service, user, command, environment or {}, settings or {})
    started.append(service)


def start_unchecked(
    service: str, user: str, command: Sequence[str], environment: Mapping[str, str], settings: Mapping[str, str]
) -> None:
    """Starts a service whose exit does not fail the boot."""
    files.write(_unit_file(service), unit.service(service, user, command, environment, settings))
    process.run("systemctl", "daemon-reload")
    restart(service)


def remove(service: str) -> None:
    """Kills a service, and deletes its unit."""
    if runs(service):
        kill(service)
    process.succeeds("systemctl", "stop", service)
    process.succeeds("systemctl", "reset-failed", service)
    _unit_file(service).unlink(missing_ok=True)


def _unit_file(service: str) -> Path:
    return Path(f"/etc/systemd/system/{service}.service")


def enable(service: str) -> None:
    process.run("systemctl", "enable", service)


def restart(service: str) -> None:
    process.run("systemctl", "restart", service, timeout=300)


def stop(service: str) -> None:
    process.run("systemctl", "stop", service, timeout=300)


def kill(service: str, signal: str = "KILL") -> None:
    process.run("systemctl", "kill", "-s", signal, service)


def runs(service: str) -> bool:
    return process.succeeds("systemctl", "is-active", "-q", service)


@dataclass(frozen=True)
class ServiceState:
    is_active: bool
    restarts: int = 0
    # The exit status of an inactive service, or the negative number of the signal that ended it.
    status: int = 0
    # Whether it has failed, and systemd is about to start it again.
    awaits_restart: bool = False
    # Whether Linux has killed it for lack of memory.
    is_oom_killed: bool = False

    @property
    def ending(self) -> str:
        """Describes how the service exited, or is "" if it has not. systemd may have restarted it."""
        if self.is_active:
            return "exited" if self.restarts else ""
        return f"exited with status {self.status}" if self.status >= 0 else f"was killed by signal {-self.status}"


def state(service: str) -> ServiceState:
    names = "--property=ActiveState,NRestarts,ExecMainCode,ExecMainStatus,Result"
    shown = properties.read(process.run("systemctl", "show", names, service))
    # The code is that of waitid(2).
    sign = 1 if shown["ExecMainCode"] == "1" else -1
    active, status = shown["ActiveState"], sign * int(shown["ExecMainStatus"])
    awaits_restart = active == "activating" and status != 0
    return ServiceState(
        active == "active", int(shown["NRestarts"]), status, awaits_restart, shown["Result"] == "oom-kill"
    )
