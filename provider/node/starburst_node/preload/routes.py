"""Switches a worker's reads between S3 and Alluxio, folder by folder.

Both return the same content (see `ALWAYS_SYNC`), so the workers need not switch together. Coordinators always use S3.
In the mode `cluster`, the only folder is the root mount.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from starburst_node import paths
from starburst_node.constants import LIST_PORT
from starburst_node.facts import Place
from starburst_node.node import Cluster
from starburst_node.render import catalogs, properties, s3_settings
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio, files, web
from starburst_node.system.log import log
from starburst_node.watch.duty import PollResult

POLL_SECONDS = 2
# From the end of a load until every worker reads the folder through Alluxio. The engine rereads its list each second.
DELAY = 2 * POLL_SECONDS + 1


def offer(home: Path, place: Place, folders: Iterable[str]) -> None:
    """Publishes the loaded folders on a coordinator."""
    files.update(home / "public" / _page(place), ",".join(folders), reader="")


def follow(settings: TrinoSettings, place: Place) -> PollResult:
    """Routes the active coordinator's loaded folders to Alluxio. Without an answer, everything is read from S3."""
    offered = web.answer(f"http://{place.client_address}:{LIST_PORT}/{_page(place)}", 3)
    folders = offered.split(",") if offered and is_generated() and alluxio.proxy_answers() else []
    read_through_alluxio(f"{settings.root}/{folder}" for folder in folders)
    return PollResult(folders, f"read {len(folders)} folders through Alluxio", POLL_SECONDS)


def read_through_alluxio(locations: Iterable[str]) -> None:
    files.update(paths.PRELOADED, properties.lines(f"{location}/" for location in locations), reader="")


def _page(place: Place) -> str:
    """A worker that knows fewer masters may not find the leader, so it must not find the folders either."""
    return f"preloaded-{len(place.coordinators)}"


def of_catalog(name: str, text: str, settings: TrinoSettings, cluster: Cluster) -> str:
    """Returns a catalog's text, with a route to Alluxio only if that ignores none of its settings."""
    text = s3_settings.without_preloading(text)
    if not is_generated():
        return text
    if setting := s3_settings.own_setting(text, settings):
        log.info("the catalog %s sets %s, so it bypasses Alluxio", name, setting)
        return s3_settings.without_alluxio(text)
    is_routed = settings.has_alluxio and cluster.engine.supports("s3-application-id")
    return s3_settings.with_preloading(text) if is_routed else text


def is_generated() -> bool:
    """A mapping from the user's folder or script can restrict access, so nothing may bypass it."""
    return files.read(paths.S3_MAPPING) == catalogs.NO_MAPPING
