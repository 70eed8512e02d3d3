"""Starts an Alluxio master, repairs its journal, and mounts the root for the S3 proxy."""

from __future__ import annotations

import hashlib
import time
from pathlib import Path

from starburst_node import paths
from starburst_node.alluxio_servers import journal, server
from starburst_node.alluxio_servers.server import SERVICE, Problem, Server
from starburst_node.constants import LIST_PORT
from starburst_node.decide import health
from starburst_node.errors import NodeError
from starburst_node.facts import Leader, Place
from starburst_node.node import tolerated
from starburst_node.render import alluxio as render
from starburst_node.render import properties
from starburst_node.render.catalogs import CACHE
from starburst_node.render.memory import Shares
from starburst_node.settings import TrinoSettings
from starburst_node.system import alluxio, files, machine, web
from starburst_node.system.log import log

# The root mount of the journal, and the digest of the last settings with which a master worked.
ROOT_MOUNT = paths.DATA / "root_mount"
PROVEN = paths.DATA / "alluxio-settings"
RESTORE = "alluxio.master.journal.init.from.backup"
# A failing volume would otherwise fill up with journals.
REPAIR_SECONDS = 600
# CloudFormation waits an hour at most.
REPLAY_SECONDS = 3600


def publish(home: Path, settings: TrinoSettings, place: Place) -> None:
    """Tells the other coordinators which journal this one's master belongs to."""
    files.update(home / "public/journal", _identity(settings, place), reader="")


def _identity(settings: TrinoSettings, place: Place) -> str:
    return _digest(settings.root_mount, *place.coordinators)


def _digest(*texts: str) -> str:
    return hashlib.sha256("\n".join(texts).encode(errors="surrogateescape")).hexdigest()


class Master(Server):
    def __init__(self, settings: TrinoSettings, place: Place, shares: Shares, *, has_workers: bool = True) -> None:
        super().__init__(settings, place, shares)
        self._has_workers = has_workers
        site = files.read(render.SITE)
        self._site = properties.read(site)
        self._digest = _digest(site, settings.alluxio, settings.alluxio_sha256)
        self._answered_at = self._repair_at = time.monotonic()
        # When a single master last led. None while it starts, which can take long.
        self._led_at: float | None = None
        self._lacks_proxy_folder = False

    def has_proven_settings(self) -> bool:
        return files.read(PROVEN) == self._digest

    def _advance(self) -> Problem | None:
        if not server.is_started(SERVICE):
            if other := self._master_of_other_journal():
                return Problem(SERVICE, f"Alluxio waits for the old master at {other} to leave", 10, is_tolerated=True)
            self._drop_outdated_journal()
            self._start()
        if problem := self._check_process():
            self._led_at = None
            return problem
        leader = alluxio.leader(self._place.coordinators)
        self._end_if_stuck(is_leading=bool(leader))
        if not leader or not alluxio.master_answers(self._place.address):
            return self._missing_leader()
        self._start_proxy()
        try:
            self._prepare_root(leader)
        except NodeError as error:
            return Problem(SERVICE, "the root mount cannot be mounted in Alluxio a second time", 50, cause=str(error))
        if problem := self._check_proxy():
            return problem
        if self._lacks_proxy_folder:
            self._lacks_proxy_folder = False
            with tolerated("the S3 interface of Alluxio was not prepared"):
                alluxio.create_proxy_folder(f"{CACHE}/{self._settings.bucket}")
        with tolerated("Alluxio's settings were not recorded"):
            files.update(PROVEN, self._digest, reader="root")
        return None

    def _missing_leader(self) -> Problem:
        """Older templates take no checkpoints, and a rollback would have to replay the same journal."""
        if journal.bytes_since_checkpoint() < journal.CHECKPOINT_BYTES:
            return Problem(SERVICE, "the Alluxio masters have no leader, or this one is not among them", 300)
        text = "the Alluxio masters have no leader, or this one still reads its long journal"
        return Problem(SERVICE, text, REPLAY_SECONDS, is_tolerated=self._settings.is_tiered)

    def _master_of_other_journal(self) -> str:
        """Returns the address of a master from before a change of the members or the root mount.

        All journals have the same group ID, so it would copy its journal to this master, or the other way round.
        """
        # Older templates publish nothing. Their masters fit only a journal that is kept.
        is_new = self._has_other_members() or (journal.is_empty() and paths.DATA.is_mount())
        for address in sorted({*self._place.coordinators, *journal.members()} - {self._place.address}):
            if alluxio.master_answers(address):
                published = web.answer(f"http://{address}:{LIST_PORT}/journal", 10)
                if published != _identity(self._settings, self._place) if published else is_new:
                    return address
        return ""

    def _has_other_members(self) -> bool:
        is_generated = self._site.get(render.MEMBERS) == render.members(self._place)
        return is_generated and journal.members() not in (set(), set(self._place.coordinators))

    def _drop_outdated_journal(self) -> None:
        if files.read(ROOT_MOUNT).removesuffix("\n") != self._settings.root_mount:
            files.remove(render.JOURNAL)
        elif self._has_other_members():
            journal.set_aside("is for another number of coordinators")
        elif journal.lacks_beginning():
            journal.set_aside("is damaged")
        files.update(ROOT_MOUNT, f"{self._settings.root_mount}\n", reader="")

    def _start(self) -> None:
        if journal.is_empty():
            journal.create(has_workers=self._has_workers, is_guarded=self._settings.has_guard("block-ids"))
        files.give("presto", render.JOURNAL)
        restores = journal.FIRST_BACKUP.exists() and RESTORE not in self._site
        options = [f"-D{RESTORE}=file://{journal.FIRST_BACKUP}"] if restores else []
        server.start(SERVICE, alluxio.command(self._shares.alluxio, *options, "alluxio.master.AlluxioMaster"))

    def _check_process(self) -> Problem | None:
        """A master that is merely slow or without a majority is left alone."""
        exited, now = server.exit_of(SERVICE, seconds_if_clean=300), time.monotonic()
        is_damaged = bool(exited) and journal.is_unreadable(server.log_since_start(SERVICE))
        if (is_damaged or journal.fills_volume()) and now >= self._repair_at:
            self._repair_at = now + REPAIR_SECONDS
            server.stop(SERVICE)
            journal.set_aside("is damaged" if is_damaged else "fills its volume")
            self._start()
            return Problem(SERVICE, "Alluxio starts with a new journal", 300)
        if not alluxio.master_hangs(self._place.address):
            self._answered_at = now
            return exited
        if now - self._answered_at > health.KILL_AFTER:
            log.info("%s hangs: killing it", SERVICE)
            machine.kill(SERVICE)
        return Problem(SERVICE, "the Alluxio master does not answer", 300)

    def _end_if_stuck(self, *, is_leading: bool) -> None:
        """A single master needs no majority, so it stops leading only if a part of it hangs."""
        if is_leading and len(self._place.coordinators) == 1:
            self._led_at = time.monotonic()
        elif self._led_at is not None and time.monotonic() - self._led_at > health.KILL_AFTER:
            log.info("%s is no longer the leader: killing it", SERVICE)
            machine.kill(SERVICE)
            self._led_at = None

    def _prepare_root(self, leader: Leader) -> None:
        """Mounts the root again at /BUCKET/FOLDER, where the S3 proxy looks for s3://BUCKET/FOLDER.

        Alluxio rejects nested URIs, but treats s3a: and s3: as different.
        """
        path, exempted = render.mount_point(self._settings), paths.RUN / "alluxio.exempted"
        if not (exempted.exists() and path in leader.mounts):
            alluxio.exempt_proxy_folder_from_sync()
            exempted.touch()
            self._lacks_proxy_folder = True
        if path in leader.mounts:
            return
        if self._settings.folder:
            # The mount needs its parent folder, and gives it a marker in S3. Another coordinator may have created it.
            with tolerated("the parent folder of the mount was not created"):
                only_in_alluxio = "-Dalluxio.user.file.writetype.default=MUST_CACHE"
                alluxio.tool(only_in_alluxio, alluxio.SHELL, "mkdir", str(Path(path).parent))
        alluxio.tool(alluxio.SHELL, "mount", "--shared", path, f"s3a:/{path}/")
