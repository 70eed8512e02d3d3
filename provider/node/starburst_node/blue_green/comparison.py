"""Checks that the new nodes answer a query, and serve each catalog that works on the old ones."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from starburst_node import paths
from starburst_node.catalog_statements import Execute, error_of, list_schemas
from starburst_node.constants import LIST_PORT, NODE_USER
from starburst_node.render import catalogs, properties
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, launcher, waiting, web
from starburst_node.system.log import log
from starburst_node.system.trino import TIMED_OUT, Trino
from starburst_node.watch.successor import WARM_UP


def publish_custom_catalogs(home: Path, settings: TrinoSettings, listed: Iterable[str]) -> None:
    """Tells the next generation which catalogs are not from the input `catalogs`."""
    files.update(home / "public" / _page(settings), properties.lines(_own_catalogs() - {*listed}), reader="")


def _page(settings: TrinoSettings) -> str:
    """Another script or folder may remove a catalog on purpose, so its nodes must not find the page."""
    sources = (settings.script, settings.script_sha256, settings.configuration, settings.configuration_sha256)
    return f"custom-catalogs-{catalogs.digest(' '.join(sources))}"


def _own_catalogs() -> set[str]:
    return {file.stem for file in paths.TRINO_ETC.glob("catalog/*.properties")}


def first_failure(trino: Trino, settings: TrinoSettings, old_coordinators: Sequence[str]) -> str:
    """Returns "" if the new nodes are no worse. Each statement gets two attempts, because a cold engine is slow."""
    config = launcher.effective_properties()
    error = _query_error(trino.execute) and _query_error(trino.execute)
    if error and not trino.has_login and "http-server.authentication.type" in config:
        log.info("skipping the comparison with the old nodes: this node cannot pass the custom login")
        return ""
    # Custom access rules and resource groups can refuse the node's user on both sets.
    if error and not _old_engine(trino, old_coordinators, error):
        return f"the new nodes do not answer a query as {NODE_USER}: {error}"
    pages = (web.answer(f"http://{host}:{LIST_PORT}/{_page(settings)}") for host in old_coordinators)
    failing = _catalog_errors(trino.execute, _own_catalogs().union(*map(str.splitlines, pages)))
    if failing and (old := _old_engine(trino, old_coordinators, error)):
        for name, trial in list_schemas(old, NODE_USER, failing).items():
            of_old = "" if trial.exception() else trial.result()
            # The old nodes may only be busy.
            if of_old and (of_old != TIMED_OUT or failing[name] == TIMED_OUT):
                log.info("catalogs.%s fails on the old nodes too", name)
                del failing[name]
    return next((f"catalogs.{name}: {cause}" for name, cause in _catalog_errors(trino.execute, failing).items()), "")


def _query_error(execute: Execute) -> str:
    return error_of(waiting.in_background(partial(execute, NODE_USER, WARM_UP)))


def _catalog_errors(execute: Execute, names: Iterable[str]) -> dict[str, str]:
    errors = {name: error_of(trial) for name, trial in list_schemas(execute, NODE_USER, names).items()}
    return {name: error for name, error in errors.items() if error}


def _old_engine(trino: Trino, hosts: Sequence[str], error: str) -> Execute | None:
    """Finds an old coordinator that answers a query as the new one did: with this error, or with success."""
    # The update may switch the login on or off.
    clients = (trino, replace(trino, has_login=not trino.has_login))
    engines = [partial(client.execute, host=host) for client in clients for host in hosts]
    for engine, trial in [(one, waiting.in_background(partial(one, NODE_USER, WARM_UP))) for one in engines]:
        if not trial.exception() and error_of(trial) == error != TIMED_OUT:
            return engine
    return None
