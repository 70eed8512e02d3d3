"""Restarts a coordinator's engine without failing a query."""

import contextlib
import threading
import time
from collections.abc import Iterator

from starburst_node.errors import NodeError
from starburst_node.proxy import service as proxy
from starburst_node.system import machine
from starburst_node.system.trino import Trino

# Clients ask for their first or last result within this time.
QUIET_SECONDS = 2
_restarting = threading.Lock()


@contextlib.contextmanager
def if_idle(trino: Trino) -> Iterator[None]:
    """Restarts the engine after the block, while new queries wait. Raises before the block if a query is running."""
    with _restarting:
        try:
            proxy.hold_new_queries(hold=True)
            time.sleep(QUIET_SECONDS)
            if trino.counts().running:
                raise NodeError("a query has started, so the restart is postponed")
            yield
            machine.restart("presto")
        finally:
            # From here, the proxy's health check holds them.
            proxy.hold_new_queries(hold=False)
