"""Logs the versions of the programs that a node depends on. They change with the image."""

from __future__ import annotations

import platform
import re
from pathlib import Path

from starburst_node.errors import NodeError
from starburst_node.render import properties
from starburst_node.system import files, process, waiting
from starburst_node.system.log import log

# Programs and the option that prints their version. A custom image can have them from anywhere.
PROGRAMS = {
    "aws": "--version",
    "haproxy": "-v",
    "curl": "--version",
    "openssl": "version",
    "iptables": "--version",
    "ip": "-V",
    "tar": "--version",
}
PACKAGES = (
    *("systemd", "cloud-init", "dnf", "xfsprogs", "util-linux", "python3.11"),
    *("amazon-ec2-net-utils", "amazon-cloudwatch-agent", "amazon-ssm-agent"),
)


def log_in_background() -> None:
    waiting.in_background(lambda: log.info("versions: %s", ", ".join(installed())))


def installed() -> list[str]:
    """Returns names with versions, without the programs that this node lacks."""
    found = [f"kernel {platform.release()}", " ".join(platform.libc_ver()), f"python {platform.python_version()}"]
    for file in sorted(Path("/usr/lib/jvm").glob("java-*-amazon-corretto*/release")):
        release = properties.read(files.read(file)).get("JAVA_VERSION", "")
        found.append("java " + release.strip('"'))
    for program, option in PROGRAMS.items():
        if version := re.search(r"[0-9]+(\.[0-9]+)+", _output(program, option)):
            found.append(f"{program} {version[0]}")
    found += _output("rpm", "-qa", "--qf", r"%{NAME} %{VERSION}\n", *PACKAGES).splitlines()
    # Several folders can belong to one Java.
    return list(dict.fromkeys(found))


def _output(*command: str) -> str:
    try:
        return process.run(*command)
    except (NodeError, OSError):
        return ""
