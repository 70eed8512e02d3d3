"""Starts an Alluxio master or worker, and the S3 proxy that Trino reads through."""

from __future__ import annotations

import json
from pathlib import Path

from starburst_node import paths
from starburst_node.boot.services import wait_for
from starburst_node.errors import NodeError
from starburst_node.facts import Place, S3Secrets
from starburst_node.node import Node, tolerated
from starburst_node.render import alluxio as render
from starburst_node.render import properties
from starburst_node.render.memory import Shares
from starburst_node.settings import TrinoSettings, WorkerSettings
from starburst_node.system import alluxio, files, machine, secrets, waiting
from starburst_node.system.alluxio import SHELL

CONF = paths.ALLUXIO / "conf"


def configure(
    node: Node, settings: TrinoSettings, place: Place, keys: S3Secrets, sizes: dict[Path, int], passwords: str
) -> None:
    text = render.site(settings, place, keys)
    if isinstance(settings, WorkerSettings):
        text += render.storage(settings, place.address, sizes)
    # The user's properties come last, so they win.
    text += render.from_pairs(keys.properties)
    text += properties.write(json.loads(secrets.read(node.aws, settings.properties_secret) or "{}"))
    text += render.from_pairs(settings.properties) + render.from_pairs(passwords)
    files.write(CONF / "alluxio-site.properties", text, reader="presto")
    # The S3 proxy logs every request, thousands per second.
    quiet = "log4j.logger.alluxio.web.ProxyWebServer=WARN\n"
    files.write(CONF / "log4j.properties", files.read(CONF / "log4j.properties") + quiet)
    # Trino's Alluxio client reads this path.
    files.link(Path("/etc/alluxio"), CONF)


def start(settings: TrinoSettings, place: Place, shares: Shares) -> None:
    files.give("presto", render.JOURNAL, *(paths.HOME / name for name in ("logs", "tmp", "work")))
    options = render.ALWAYS_SYNC if settings.is_tiered else ()
    proxy = alluxio.command(shares.proxy, *options, "alluxio.proxy.AlluxioProxy")
    if settings.role == "coordinator":
        _format_journal(settings.root_mount)
        machine.start("alluxio", "presto", alluxio.command(shares.alluxio, "alluxio.master.AlluxioMaster"))
        wait_for(
            "alluxio",
            lambda: alluxio.master_answers(place.address) and alluxio.leader_info(place.coordinators),
            300,
            "the Alluxio masters have no leader, or this one is not among them",
        )
        if settings.is_tiered:
            waiting.retry(alluxio.exempt_proxy_folder_from_sync, 50)
        machine.start("alluxio-proxy", "presto", proxy)
        waiting.retry(lambda: _mount_by_name(settings, place), 50)
    else:
        machine.start("alluxio", "presto", alluxio.command(shares.alluxio, "alluxio.worker.AlluxioWorker"))
        machine.start("alluxio-proxy", "presto", proxy)
        wait_for("alluxio", lambda: alluxio.worker_answers(place.address), 600, "the Alluxio worker does not answer")
    wait_for("alluxio-proxy", alluxio.proxy_answers, 300, "the S3 interface of Alluxio does not answer")


def _format_journal(root_mount: str) -> None:
    """Keeps an existing journal, unless the root mount has changed."""
    mark = paths.DATA / "root_mount"
    if files.read(mark).removesuffix("\n") != root_mount:
        files.remove(render.JOURNAL)
        files.give("presto", render.JOURNAL)
    if not any(render.JOURNAL.iterdir()):
        alluxio.tool("alluxio.cli.Format", "MASTER")
    files.write(mark, f"{root_mount}\n")


def _mount_by_name(settings: TrinoSettings, place: Place) -> None:
    """Mounts the root again at /BUCKET/FOLDER, where the S3 proxy looks for s3://BUCKET/FOLDER.

    Alluxio rejects nested URIs, but treats s3a: and s3: as different.
    """
    path = settings.root.removeprefix("s3:/")
    try:
        if path in alluxio.mount_points(place.coordinators):
            return
        if settings.folder:
            # The parent folder exists only in Alluxio, not in S3. Another coordinator may have created it.
            with tolerated("the folder above the mount was not made"):
                alluxio.tool("-Dalluxio.user.file.writetype.default=MUST_CACHE", SHELL, "mkdir", str(Path(path).parent))
        alluxio.tool(SHELL, "mount", "--shared", path, f"s3a:/{path}/")
    except NodeError as error:
        raise NodeError(f"{settings.root_mount} cannot be mounted in Alluxio a second time: {error}") from None
