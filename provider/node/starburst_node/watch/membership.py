"""A worker's membership in the engine's cluster and in Alluxio's, which both start before its boot ends."""

from __future__ import annotations

from starburst_node import paths
from starburst_node.alluxio_servers import server
from starburst_node.blue_green import stage
from starburst_node.errors import NodeError
from starburst_node.facts import Place
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.settings import TrinoSettings
from starburst_node.system import machine, waiting
from starburst_node.system.trino import Trino
from starburst_node.watch.drain import Drain, leave_group
from starburst_node.watch.duty import PollResult
from starburst_node.watch.leaving import leave_alluxio

# The response lists all workers, so they ask rarely.
POLL_SECONDS = 60
# No coordinator answers while the client address moves.
MOVE_SECONDS = 5


class Registration:
    """Only reports: the cause may be on the coordinator, and then all workers would restart."""

    def __init__(self, node: Node, place: Place, trino: Trino) -> None:
        self._node = node
        self._place = place
        self._trino = trino
        self._was_missing = False

    def poll(self) -> PollResult:
        is_missing = self._trino.answers() and _is_listed(self._place, self._trino) is False
        # A coordinator that has just started knows no worker yet.
        problem = "the coordinator does not know this worker" if is_missing and self._was_missing else ""
        self._was_missing = is_missing
        self._node.report_problem("registration", problem)
        return PollResult("the coordinator's workers", problem or "nothing to report", POLL_SECONDS)


def leave_during_boot(node: Node, settings: TrinoSettings, cluster: Cluster) -> None:
    """Drains the services that queries may already use, and keeps the others from joining."""
    place, trino = cluster.place, cluster.trino(settings)
    has_clients = not place.awaits_handover or stage.of(place.coordinators[0]) in (stage.SERVING, stage.COMPLETE)
    if has_clients:
        if _is_listed(place, trino, MOVE_SECONDS if trino.answers() else 0):
            Drain(node, settings, cluster, trino, paths.RUN).run()
            return
        _stop("presto")
        if settings.has_alluxio:
            leave_alluxio(place)
            _stop(server.SERVICE)
    leave_group(node)


def _is_listed(place: Place, trino: Trino, retry_seconds: float = 0) -> bool | None:
    """Returns None if the coordinator does not answer."""
    try:
        return place.address in waiting.retry(lambda: trino.workers(place.client_address), retry_seconds)
    except NodeError:
        return None


def _stop(service: str) -> None:
    """A service that shuts down in order could still join meanwhile."""
    with tolerated(f"{service} was not killed"):
        machine.kill(service)
    with tolerated(f"{service} was not stopped"):
        machine.stop(service)
