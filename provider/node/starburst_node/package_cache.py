"""Keeps the archives of the engine and of Alluxio in the root mount, so that a cluster downloads each only once.

Anybody who can write there could change them. So a node uses only an archive with the checksum from its own settings,
and downloads it from its origin whenever the cache fails.
"""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable
from enum import Enum, auto
from pathlib import Path

from starburst_node.constants import LONGEST_BOOT_SECONDS
from starburst_node.errors import NodeError
from starburst_node.facts import Download, S3Secrets
from starburst_node.node import tolerated
from starburst_node.render import encryption
from starburst_node.settings import Settings, StorageSettings
from starburst_node.system import downloads, files, s3, secrets
from starburst_node.system.aws import Aws, age
from starburst_node.system.log import log

FOLDER = ".starburst-packages"
# The objects in the folder of a checksum. The node that creates the claim downloads the archive for all others.
ARCHIVE, CLAIM = "archive", "claim"
# How long the others wait for it. After twice that time, they take its node for lost.
CLAIM_SECONDS = 240
POLL_SECONDS = 3
REQUEST_SECONDS = 30
# Source: Amazon S3 user guide, conditional writes.
TAKEN = ("PreconditionFailed", "ConditionalRequestConflict")


class Step(Enum):
    """What a node does after it has looked into the bucket."""

    UNPACK = auto()
    # It has the claim, so it reads several ranges at once and stores the archive.
    DOWNLOAD_FOR_ALL = auto()
    # Many nodes may do these at the same time.
    DOWNLOAD_AND_REPAIR = auto()
    DOWNLOAD = auto()


class PackageCache:
    def __init__(self, aws: Aws, settings: StorageSettings, keys: Callable[[], S3Secrets]) -> None:
        self._aws = aws
        self._settings = settings
        self._keys = keys
        self._folder = f"{FOLDER}/{settings.stack}"
        # The folders whose archives this node has claimed, and has not yet stored.
        self._claimed: set[str] = set()
        self._may_claim = True

    def fetch(self, wanted: Download, archive: Path) -> None:
        """Puts a verified archive there."""
        origin = downloads.Downloads(self._aws, self._settings.mirror)
        if not self._keeps(wanted):
            origin.fetch(wanted, archive)
            return
        folder = f"{self._folder}/{wanted.sha256.lower()}"
        next_step = self._take(wanted, folder, archive)
        if next_step is not Step.UNPACK:
            try:
                origin.fetch(wanted, archive, in_ranges=next_step is Step.DOWNLOAD_FOR_ALL)
            except NodeError:
                self._release(folder)
                raise
            if next_step is not Step.DOWNLOAD:
                self._store_in_background(wanted, folder, archive)

    def release_claims(self) -> None:
        """Lets other nodes download what this one will not finish, because its boot has failed."""
        self._may_claim = False
        for folder in list(self._claimed):
            self._release(folder)

    def remove(self) -> None:
        self._run("s3", "rm", "--recursive", self._uri(f"{self._folder}/"))

    def _keeps(self, wanted: Download) -> bool:
        """A URI with a password or a token leads to a file that readers of the bucket may not be meant to see."""
        is_public = downloads.shown(wanted.uri) == wanted.uri
        return bool(wanted.sha256) and is_public and not (self._settings.mirror or wanted.uri.startswith("s3://"))

    def _take(self, wanted: Download, folder: str, archive: Path) -> Step:
        """Copies the archive from the bucket. Waits while another node downloads it."""
        deadline = time.monotonic() + CLAIM_SECONDS
        with tolerated(f"{wanted.name} is not taken from the root mount"):
            while ARCHIVE not in (found := self._objects(folder)):
                if CLAIM not in found and self._claim(folder):
                    return Step.DOWNLOAD_FOR_ALL
                if CLAIM in found and age(found[CLAIM].modified) >= 2 * CLAIM_SECONDS:
                    return Step.DOWNLOAD_AND_REPAIR
                if time.monotonic() >= deadline or (CLAIM in found and age(found[CLAIM].modified) >= CLAIM_SECONDS):
                    raise NodeError("no other node has stored it in time")
                time.sleep(POLL_SECONDS)
            # It is unpacked beside the download.
            if found[ARCHIVE].size // 2**20 > files.free_mib(archive.parent) // 2:
                return Step.DOWNLOAD_AND_REPAIR
            log.info("fetching %s from the root mount", wanted.name)
            self._copy(self._uri(f"{folder}/{ARCHIVE}"), str(archive))
            with tolerated("the archive in the root mount was changed"):
                downloads.verify(wanted, archive)
                return Step.UNPACK
            archive.unlink()
            return Step.DOWNLOAD_AND_REPAIR
        return Step.DOWNLOAD

    def _objects(self, folder: str) -> dict[str, s3.S3File]:
        listed = s3.list_folder(self._aws, self._settings, self._keys(), folder, 10, REQUEST_SECONDS)
        return {file.key.rpartition(f"{folder}/")[2]: file for file in listed}

    def _claim(self, folder: str) -> bool:
        if not self._may_claim:
            raise NodeError("the boot has failed")
        key = f"{self._settings.folder}/{folder}/{CLAIM}".removeprefix("/")
        options = (f"--bucket={self._settings.bucket}", f"--key={key}", *encryption.of_cli(self._settings))
        try:
            self._run("s3api", "put-object", "--if-none-match=*", *options)
        except NodeError as error:
            if any(code in str(error) for code in TAKEN):
                return False
            raise
        self._claimed.add(folder)
        return True

    def _store_in_background(self, wanted: Download, folder: str, archive: Path) -> None:
        """The claim stays. Otherwise a node that has just missed the archive could claim it again."""
        upload = archive.with_suffix(".upload")
        upload.unlink(missing_ok=True)
        os.link(archive, upload)

        def store() -> None:
            try:
                self._copy(str(upload), self._uri(f"{folder}/{ARCHIVE}"), *encryption.of_transfer(self._settings))
                self._claimed.discard(folder)
            except NodeError as error:
                log.info("%s was not stored in the root mount: %s", wanted.name, error)
                self._release(folder)
            upload.unlink()

        # The boot's process outlives its signal until this ends.
        threading.Thread(target=store, daemon=False).start()

    def _release(self, folder: str) -> None:
        """Leaves the claim of another node alone."""
        if folder not in self._claimed:
            return
        self._claimed.discard(folder)
        with tolerated("other nodes may wait for this one's download"):
            self._run("s3", "rm", self._uri(f"{folder}/{CLAIM}"))

    def _uri(self, path: str) -> str:
        return f"{self._settings.root}/{path}"

    def _copy(self, *arguments: str) -> None:
        self._run("s3", "cp", "--only-show-errors", *arguments, timeout=LONGEST_BOOT_SECONDS)

    def _run(self, *arguments: str, timeout: float = REQUEST_SECONDS) -> None:
        s3.run(self._aws, self._settings, self._keys(), timeout, *arguments)


def remove_with_stack(aws: Aws, settings: Settings) -> None:
    """Deletes the archives if the stack is being deleted. The plugin may have no access to the root mount."""
    is_deleted = aws.resource(settings.resource)["ResourceStatus"] == "DELETE_IN_PROGRESS"
    if is_deleted and isinstance(settings, StorageSettings):
        PackageCache(aws, settings, lambda: secrets.of_s3(aws, settings)).remove()
