"""systemd service units."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence

from starburst_node.paths import LOGS
from starburst_node.render.properties import lines


def service(
    name: str, user: str, command: Sequence[str], environment: Mapping[str, str], settings: Mapping[str, str]
) -> str:
    return lines(
        [
            "[Unit]",
            "After=network-online.target",
            "[Service]",
            f"User={user}",
            *(f"{setting}={value}" for setting, value in {"Restart": "on-failure", **settings}.items()),
            f"ExecStart={shlex.join(command)}",
            # The agent cannot read journald.
            f"StandardOutput=append:{LOGS}/{name}.log",
            *(f"Environment={variable}={value}" for variable, value in environment.items()),
            "RestartSec=10",
            "LimitNOFILE=131072",
            "[Install]",
            "WantedBy=multi-user.target",
        ]
    )
