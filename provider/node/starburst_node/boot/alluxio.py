"""Configures Alluxio, and decides how long the boot waits for it."""

from __future__ import annotations

import json
import time
from functools import cache
from pathlib import Path

from starburst_node import paths
from starburst_node.alluxio_servers.server import Problem, Server, log_since_start
from starburst_node.boot import encryption
from starburst_node.errors import NodeError, ServiceError
from starburst_node.facts import Place, S3Secrets
from starburst_node.node import Node
from starburst_node.render import alluxio as render
from starburst_node.render import log_excerpt, properties
from starburst_node.settings import TrinoSettings, WorkerSettings
from starburst_node.system import files, secrets, waiting
from starburst_node.system.log import log, redact

CONF = render.SITE.parent
# A node that can do without Alluxio waits this long for it.
PATIENCE = 45


def configure(
    node: Node, settings: TrinoSettings, place: Place, keys: S3Secrets, sizes: dict[Path, int], passwords: str
) -> None:
    encryption.configure_alluxio(settings)
    text = render.site(settings, place, keys)
    if isinstance(settings, WorkerSettings):
        text += render.storage(settings, place.address, sizes)
    # The user's properties come last, so they win.
    text += render.from_pairs(keys.properties)
    text += properties.write(json.loads(secrets.read(node.aws, settings.properties_secret) or "{}"))
    text += render.from_pairs(settings.properties) + render.from_pairs(passwords)
    files.write(render.SITE, text, reader="presto")
    # The S3 proxy logs every request, thousands per second.
    quiet = "log4j.logger.alluxio.web.ProxyWebServer=WARN\n"
    files.write(CONF / "log4j.properties", files.read(CONF / "log4j.properties") + quiet)
    # Trino's Alluxio client reads this path.
    files.link(Path("/etc/alluxio"), CONF)
    files.give("presto", *(paths.HOME / name for name in ("logs", "tmp", "work")))


def start(node: Node, settings: TrinoSettings, server: Server, *, is_first: bool) -> None:
    """Waits for Alluxio. A tiered cache works without it, so there only untried settings can fail the boot."""

    @cache
    def is_required() -> bool:
        return not settings.is_tiered or (not server.has_proven_settings() and (is_first or _is_awaited(node)))

    began: dict[tuple[str, float], float] = {}
    while problem := server.advance():
        waited = time.monotonic() - began.setdefault((problem.service, problem.seconds), time.monotonic())
        if waited >= min(problem.seconds, PATIENCE) and (problem.is_tolerated or not is_required()):
            log.info("continuing without Alluxio: %s", redact(_with_cause(problem)))
            return
        if waited >= problem.seconds:
            raise ServiceError(problem.service, _with_cause(problem))
        time.sleep(0.5)


def _with_cause(problem: Problem) -> str:
    cause = problem.cause or log_excerpt.cause(log_since_start(problem.service))
    return f"{problem.text}{': ' if problem.cause or not problem.seconds else '; its log: '}{cause}"


def _is_awaited(node: Node) -> bool:
    """Whether CloudFormation waits for this node. If that is unknown, the cluster comes first."""
    try:
        return waiting.retry(lambda: node.aws.resource_metadata(node.aws.member.resource), 30) is None
    except NodeError as error:
        log.info("the status of the group is unknown: %s", error)
        return False
