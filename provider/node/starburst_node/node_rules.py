"""The node's own access rules at runtime. A catalog change and a drain can write them concurrently."""

import json
import threading

from starburst_node import paths
from starburst_node.engines.base import Engine
from starburst_node.render import access, prestodb_login
from starburst_node.system import files

FILE = paths.TRINO_ETC / access.NODE_RULES
# Survives a restart of the watch.
REFUSING = paths.RUN / "refuses-queries"
# Trino reads these rules every second.
DELAY = 2
_writing = threading.Lock()


def let_manage_catalogs(user: str) -> None:
    with _writing:
        of_limits = json.loads(files.read(FILE) or "{}").get(access.SESSION_RULES, ())
        files.write(FILE, access.catalog_rules(user, of_limits, takes_queries=not REFUSING.exists()), reader="presto")


def refuse_queries(engine: Engine) -> None:
    """Trino checks this only when a query starts, so running queries continue."""
    files.write(REFUSING, "")
    if engine.has_one_access_control:
        files.write(FILE, prestodb_login.rules(takes_queries=False), reader="presto")
    else:
        let_manage_catalogs(access.NOBODY)
