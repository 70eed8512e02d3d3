"""Applies catalog changes while Trino runs."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from concurrent.futures import Future, wait
from itertools import product
from secrets import token_hex

from starburst_node import catalog_files, catalog_list, catalog_statements
from starburst_node.constants import CATALOGS_TAG, LIST_PORT, NODE_USER, RANDOM_USER_PREFIX
from starburst_node.decide.catalogs import Action, Failure, Observation, changed, decide
from starburst_node.errors import NodeError
from starburst_node.node import Cluster, Node
from starburst_node.own_queries import OwnQueries
from starburst_node.preload import routes
from starburst_node.proxy import restart
from starburst_node.render import catalogs
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, secrets, web
from starburst_node.system.log import log
from starburst_node.watch.duty import PollResult

# Workers must have the logins before a coordinator sends them a catalog.
WORKERS_HEAD_START = 10
# Interval for reading the list. The first worker is polled more often, because the plugin waits for it.
READ_SECONDS = 10
# The pause before failed statements are repeated. A blue/green handover needs 30 seconds without a query.
RETRY_SECONDS = 45


class Catalogs:
    def __init__(
        self, node: Node, settings: TrinoSettings, cluster: Cluster, queries: OwnQueries, is_active: Callable[[], bool]
    ) -> None:
        self._node = node
        self._settings = settings
        self._cluster = cluster
        self._context = catalogs.Context(settings, cluster.engine, cluster.place, cluster.has_keys)
        self._trino = queries.trino
        self._execute = queries.execute
        self._is_active = is_active
        self._loaded = catalog_files.Loaded.load(node.home)
        self._listed = self._loaded.listed
        self._read_at = self._secrets_at = self._retry_at = 0.0
        self._trials: dict[str, Future[str]] = {}

    def poll(self) -> PollResult:
        is_worker = self._settings.role == "worker"
        if self._is_other_list_offered() if is_worker else time.monotonic() >= self._read_at:
            self._listed = secrets.read_list(self._node.aws, self._settings.catalogs)
            self._read_at = time.monotonic() + READ_SECONDS
        listed = self._listed
        if listed != self._loaded.listed:
            self._download(listed)
        self._retry_secrets(listed)
        if not is_worker:
            catalog_files.offer(self._node.home, listed)
        loaded = self._loaded
        is_due = not self._trials and time.monotonic() >= self._retry_at
        is_changed = listed != loaded.listed or (is_due and bool(loaded.unfinished))
        needs_trial = is_due and (bool(loaded.silent) or loaded.is_untried)
        # A standby has queries while a leaving coordinator forwards them.
        is_active = not is_worker and (self._is_active() or (is_changed and self._trino.counts().running > 0))
        has_work = is_changed or needs_trial or not loaded.has_reported
        lacks_workers = is_active and has_work and not self._trino.has_active_worker(self._trino.address)
        seen = Observation(
            is_changed, loaded.has_reported and (is_active or not loaded.silent), is_active, not lacks_workers
        )
        decision = decide(self._settings.role, seen)
        if decision.action is not Action.NOTHING:
            self._take(listed, decision.action)
        elif needs_trial and is_active and not lacks_workers:
            self._start_trials(())
        elif self._collect_trials() or (needs_trial and lacks_workers and self._forget_trials()):
            self._report()
        if self._loaded.unsent_report:
            self._node.aws.tag(CATALOGS_TAG, self._loaded.unsent_report)
            self._loaded.unsent_report = ""
            self._loaded.save(self._node.home)
        is_waiting = loaded.unfinished and not lacks_workers
        reason = f"retry {len(loaded.unfinished)} catalogs" if is_waiting else decision.reason
        return PollResult(seen, reason, 3 if is_worker else 1)

    def _download(self, listed: str) -> None:
        """If the object of a long list is unusable, Trino keeps its catalogs, and the update fails."""
        try:
            catalog_list.text_of(self._node.aws, listed)
        except NodeError as error:
            if self._settings.role == "coordinator":
                self._loaded.has_reported = False
                self._node.aws.tag(CATALOGS_TAG, f"{catalogs.digest(listed)}: the list is left out: {error}")
            time.sleep(READ_SECONDS)
            raise

    def _retry_secrets(self, listed: str) -> None:
        """Reapplies the list once an unreadable secret becomes readable."""
        if self._loaded.unreadable and listed == self._loaded.listed and time.monotonic() >= self._secrets_at:
            _, unreadable = catalog_files.prepare(self._node.aws, self._context, listed, 0)
            self._secrets_at = time.monotonic() + READ_SECONDS
            if unreadable.keys() != self._loaded.unreadable.keys():
                self._loaded.listed = ""

    def _is_other_list_offered(self) -> bool:
        hosts = self._context.place.coordinators
        offered = (web.answer(f"http://{host}:{LIST_PORT}/list", 3).strip() for host in hosts)
        return any(digest not in ("", catalogs.digest(self._loaded.listed)) for digest in offered)

    def _take(self, listed: str, action: Action) -> None:
        loaded = self._loaded
        is_retry = listed == loaded.listed and loaded.has_reported
        wanted, loaded.unreadable = catalog_files.prepare(self._node.aws, self._context, listed, 0 if is_retry else 30)
        names = [] if action is Action.WRITE_LOGINS else changed(loaded.texts, wanted)
        edited = {name: loaded.with_edits(name, wanted.get(name, "")) for name in names}
        edited = {name: routes.of_catalog(name, edited[name], self._settings, self._cluster) for name in edited}
        for problems, name in product((loaded.refused, loaded.silent, loaded.pending), edited):
            problems.pop(name, None)
        for trial in self._trials.values():
            trial.cancel()
        self._trials = {}
        if listed != loaded.listed and action is not Action.WRITE_LOGINS:
            catalog_list.save(self._node, self._settings, listed)
        if action is Action.RUN_STATEMENTS:
            if not is_retry and any(".login" in text for text in edited.values()):
                time.sleep(WORKERS_HEAD_START)
            self._change(wanted, edited)
            self._start_trials(edited if loaded.has_reported else wanted)
            # The plugin shows the first report of a list. A pending catalog must reach it before its timeout.
            if not is_retry and not loaded.pending:
                wait(self._trials.values())
                self._collect_trials()
        else:
            loaded.silent, loaded.is_untried = {}, True
        if action is Action.RESTART:
            self._restart_with(wanted, edited)
        if self._context.divides_cache:
            catalog_files.remove_caches_of_others([*wanted, *loaded.pending])
        loaded.listed, loaded.has_reported = listed, True
        self._report()

    def _report(self) -> None:
        if self._settings.role == "coordinator":
            self._loaded.unsent_report = self._loaded.report(self._node.aws, self._loaded.listed)
            log.info("catalogs: %s", self._loaded.unsent_report.partition(": ")[2] or "no problems")
        self._loaded.save(self._node.home)

    def _change(self, wanted: dict[str, str], edited: dict[str, str]) -> None:
        if not edited:
            return
        loaded = self._loaded
        # The next poll retries a partial change, even if the old list is restored.
        loaded.listed = ""
        loaded.texts |= dict.fromkeys(edited, "")
        loaded.unfinished = {name: [wanted.get(name, ""), text] for name, text in edited.items()}
        loaded.save(self._node.home)
        problems = {
            Failure.REJECTED: loaded.refused,
            Failure.UNREACHABLE: loaded.silent,
            Failure.PENDING: loaded.pending,
        }
        for name, (failure, error) in catalog_statements.change(self._execute, self._hidden_user(), edited).items():
            problems[failure][name] = catalogs.short_cause(error)
        for name in edited.keys() - loaded.silent.keys() - loaded.pending.keys():
            del loaded.unfinished[name]
        loaded.texts = wanted | dict.fromkeys(loaded.unfinished, "")

    def _start_trials(self, names: Iterable[str]) -> None:
        """Lists the schemas of these catalogs, and of all that have not answered yet."""
        loaded = self._loaded
        usable = loaded.texts.keys() - loaded.refused.keys() - loaded.unfinished.keys()
        chosen = usable if loaded.is_untried else usable & {*names, *loaded.silent}
        self._trials = catalog_statements.list_schemas(self._execute, self._hidden_user(), chosen)
        loaded.is_untried, self._retry_at = False, time.monotonic() + RETRY_SECONDS

    def _collect_trials(self) -> bool:
        """Records the results so far, and returns whether a problem has changed."""
        silent, before = self._loaded.silent, dict(self._loaded.silent)
        for name in [name for name, trial in self._trials.items() if trial.done()]:
            silent.pop(name, None)
            if error := catalog_statements.error_of(self._trials.pop(name)):
                silent[name] = error
            self._retry_at = time.monotonic() + RETRY_SECONDS
        return silent != before

    def _forget_trials(self) -> bool:
        """Without a worker, no trial could show that a server is back. Returns whether a problem was removed."""
        loaded = self._loaded
        before, loaded.is_untried = loaded.silent, True
        loaded.silent = {name: error for name, error in before.items() if name in loaded.unfinished}
        return loaded.silent != before

    def _restart_with(self, wanted: dict[str, str], edited: dict[str, str]) -> None:
        if not edited:
            return
        with restart.if_idle(self._trino):
            for name, text in edited.items():
                if text:
                    files.write_as("presto", catalog_files.path(name), text)
                else:
                    files.remove_as("presto", catalog_files.path(name))
        self._loaded.texts, self._loaded.unfinished = wanted, {}

    def _hidden_user(self) -> str:
        """Returns a name whose queries the rules hide. Without a login anybody could use it, so it is random."""
        return NODE_USER if self._trino.has_login else RANDOM_USER_PREFIX + token_hex(16)
