"""Finds the queries whose clients are gone. The engine keeps them for five minutes, but a drain need not wait."""

from __future__ import annotations

import contextlib
import time

from starburst_node.constants import PROXY_FIRST_PORT
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import launcher, network
from starburst_node.system.trino import NO_ANSWER, Counts, Trino

SILENT_SECONDS = 30
POLL_SECONDS = 5


class AbandonedQueries:
    """A client that only pauses keeps its connection. A write can still commit without its client, so it counts on."""

    def __init__(self, settings: CoordinatorSettings, trino: Trino) -> None:
        self._trino = trino
        self._ports = (settings.port, settings.https_port, *range(PROXY_FIRST_PORT, PROXY_FIRST_PORT + 4))
        is_forwarded = launcher.effective_properties().get("http-server.process-forwarded", "").strip().lower()
        # Behind a load balancer, no client has a connection to this node.
        self._sees_clients = not settings.load_balancers and is_forwarded != "true"
        # The last heartbeat of each query without a connection, and when it was first seen.
        self._silent_since: dict[tuple[str, str], float] = {}
        self._poll_at = 0.0
        self._found: dict[Counts, int] = {}

    def among(self, counts: Counts) -> int:
        """Returns their number. It is 0 from a change of the engine's counts until the next poll."""
        if self._sees_clients and counts.running and (now := time.monotonic()) >= self._poll_at:
            self._poll_at, self._found = now + POLL_SECONDS, {}
            with contextlib.suppress(*NO_ANSWER):
                self._found = {counts: min(self._poll(now), counts.running)}
        return self._found.get(counts, 0)

    def _poll(self, now: float) -> int:
        connected = network.peers(self._ports)
        queries = [query for query, client in self._trino.readers().items() if client and client not in connected]
        heartbeats = [(query, self._trino.last_heartbeat(query)) for query in queries]
        self._silent_since = {heartbeat: self._silent_since.get(heartbeat, now) for heartbeat in heartbeats}
        return sum(now - since >= SILENT_SECONDS for since in self._silent_since.values())
