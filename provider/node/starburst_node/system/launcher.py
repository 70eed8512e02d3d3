"""The query engine's launcher."""

from __future__ import annotations

import sys
from pathlib import Path

from starburst_node import paths
from starburst_node.engines.base import Engine
from starburst_node.render import server_properties
from starburst_node.system import files, machine


def command(home: Path | None = None) -> list[str]:
    """Returns the command that runs the engine in the foreground. A second engine has `etc` and `data` in `home`."""
    data = home / "data" if home else paths.TRINO_DATA
    options = f" --etc-dir={home}/etc --data-dir={data}" if home else ""
    steps = (
        # After a crash, this PID may belong to another process.
        f"rm -f {data}/var/run/launcher.pid",
        f". {paths.TRINO_ETC}/secrets.sh",
        f"exec {paths.TRINO}/bin/launcher run{options}",
    )
    return ["/bin/bash", "-c", "; ".join(steps)]


def environment(engine: Engine) -> dict[str, str]:
    java = machine.java_home(engine.java)
    # Older launchers run `python`, and Amazon Linux has only `python3`.
    commands = paths.HOME / "bin"
    commands.mkdir(exist_ok=True)
    files.link(commands / "python", Path(sys.executable))
    return {"JAVA_HOME": str(java), "PATH": f"{java}/bin:{commands}:/usr/bin:/bin", "LANG": "C.UTF-8"}


def server_files() -> dict[str, str]:
    """Returns the files with the server's properties, as the user's folder and script have left them."""
    return {name: files.read(paths.TRINO_ETC / name) for name in server_properties.FILES}


def effective_properties() -> dict[str, str]:
    return server_properties.effective(server_files())
