"""Runs the duties until the node is terminating, then drains. systemd restarts it if it dies."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable

from starburst_node import paths, settings
from starburst_node.node import Cluster, Node
from starburst_node.preload import routes
from starburst_node.preload.queries import OwnQueries
from starburst_node.system import alluxio, network
from starburst_node.watch import cache, health
from starburst_node.watch.access import Access
from starburst_node.watch.catalogs import Catalogs
from starburst_node.watch.drain import Drain, leave_group
from starburst_node.watch.duty import Duty, PollResult
from starburst_node.watch.failover import Failover
from starburst_node.watch.preload import Preload
from starburst_node.watch.query_log import QueryLog
from starburst_node.watch.scaling import Scaling

LARGEST_LOG = 256 * 2**20
ABANDONED_AFTER = 24 * 3600


def run(node: Node, text: str) -> int:
    # User data runs once, so only the watch can report a boot interrupted by a reboot.
    if not node.is_booted and not paths.RUN.exists():
        paths.RUN.mkdir()
        node.report("boot failed: the machine restarted")
        if not node.signal("FAILURE"):
            node.ask_for_replacement()
    leaving = threading.Event()
    lifecycle = Duty("lifecycle", lambda: _poll_lifecycle(node, leaving), paths.RUN)
    # After a restart during a drain, no other duty may start.
    lifecycle.turn()
    lifecycle.start(leaving)
    Duty("logs", _shorten_logs, paths.RUN).start(leaving)
    while not node.is_booted:
        if leaving.wait(0.5):
            leave_group(node)
            return 0
    own = settings.parse(text)
    query_log = None
    if isinstance(own, settings.CoordinatorSettings) and own.query_log:
        query_log = QueryLog(node, Cluster.load(node.home).trino(own))
    queries = _start_preload(node, own, leaving) if isinstance(own, settings.TrinoSettings) else None
    if not leaving.is_set():
        for name, poll in (_duties(node, own, queries) | ({"query log": query_log.poll} if query_log else {})).items():
            Duty(name, poll, paths.RUN).start(leaving)
    leaving.wait()
    if isinstance(own, settings.TrinoSettings):
        cluster = Cluster.load(node.home)
        Drain(node, own, cluster, cluster.trino(own), paths.RUN).run(query_log)
    else:
        leave_group(node)
    return 0


def _start_preload(node: Node, own: settings.TrinoSettings, leaving: threading.Event) -> OwnQueries:
    """These duties go on during a drain: a coordinator withdraws its folders, and a worker still reads them."""
    cluster = Cluster.load(node.home)
    queries = OwnQueries(cluster.trino(own))

    def is_active() -> bool:
        return not leaving.is_set() and cluster.place.client_address in network.devices()

    duties: dict[str, Callable[[], PollResult]] = {}
    if own.role == "coordinator" and own.has_alluxio:
        duties = Preload(node, own, cluster, queries, is_active).duties()
    elif own.is_tiered:
        duties = {"preload": lambda: routes.follow(own.root, cluster.place)}
    for name, poll in duties.items():
        Duty(name, poll, paths.RUN).start(threading.Event())
    return queries


def _duties(node: Node, own: settings.Settings, queries: OwnQueries | None) -> dict[str, Callable[[], PollResult]]:
    if not isinstance(own, settings.TrinoSettings) or queries is None:
        return {"health": health.Health(node, health.of_service(own.role)).poll}
    cluster = Cluster.load(node.home)
    trino = cluster.trino(own)

    def is_active() -> bool:
        return cluster.place.client_address in network.devices()

    duties: dict[str, Callable[[], PollResult]] = {"health": health.Health(node, health.of_trino(own, trino)).poll}
    if own.has_live_catalogs:
        duties["catalogs"] = Catalogs(node, own, cluster, trino, is_active).poll
    if isinstance(own, settings.CoordinatorSettings):
        if own.has_https:
            duties |= Access(node, own, trino).duties()
        duties["scaling"] = Scaling(node.aws, trino, is_active, queries).poll
        if own.has_alluxio:
            duties["uploads"] = lambda: _abort_uploads(own.bucket, is_active=is_active())
        if cluster.own_slot and cluster.place.client_address != cluster.place.address:
            duties["failover"] = Failover(node, cluster, cluster.own_slot, trino).poll
    elif own.metrics:
        count = (lambda: cache.of_trino(trino)) if own.has_trino_cache else alluxio.cache_counts
        duties["cache"] = cache.CacheMetrics(node.aws, count).poll
    return duties


def _poll_lifecycle(node: Node, leaving: threading.Event) -> PollResult:
    if not node.metadata.is_terminating():
        return PollResult("the group keeps this node", "stay", 1)
    leaving.set()
    return PollResult("the group lets this node go", "drain", 0)


def _shorten_logs() -> PollResult:
    """Truncating is safe: services append, and the agent rereads a shorter file."""
    large = [file for file in paths.LOGS.glob("*.log") if file.stat().st_size > LARGEST_LOG]
    for file in large:
        os.truncate(file, 0)
    return PollResult(f"{len(large)} large logs", "emptied the large logs" if large else "keep the logs", 2)


def _abort_uploads(bucket: str, *, is_active: bool) -> PollResult:
    if not is_active:
        return PollResult("a standby", "the active coordinator aborts abandoned uploads", 60)
    alluxio.abort_uploads(bucket, ABANDONED_AFTER)
    return PollResult("the open uploads", "abort those that are older than a day", 3600)
