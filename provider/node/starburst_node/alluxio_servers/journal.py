"""The files of a master's journal, which Apache Ratis writes. They are on the slot's volume."""

from __future__ import annotations

import re
import shutil
import time
from pathlib import Path

from starburst_node import paths
from starburst_node.constants import ALLUXIO_JOURNAL_PORT
from starburst_node.errors import NodeError
from starburst_node.render.alluxio import JOURNAL
from starburst_node.settings import without_guard
from starburst_node.system import alluxio, files
from starburst_node.system.log import log

FIRST_BACKUP = paths.DATA / "first-backup/backup.gz"
PROGRAM = Path(alluxio.__file__).with_name("FirstBackup.java")
# What Alluxio 2.9.4 logs when it cannot read a segment, Ratis's own state, a checkpoint, or an entry.
UNREADABLE = re.compile(
    r"ServerState\.initRaftLog\(|RaftStorageMetadataFileImpl\.load\(|Journal replay error|Unexpected journal entry"
)
# With one of these, the journal itself may be intact.
OTHER_CAUSES = re.compile("OutOfMemoryError|No space left|Too many open files|Permission denied")
FULL_MIB = 64
ROOM_MIB = 1024
# About 200,000 files.
CHECKPOINT_BYTES = 64 * 2**20


def is_empty() -> bool:
    return not any(JOURNAL.glob("*"))


def members() -> set[str]:
    """Returns the addresses of the masters that the journal expects. It has none before its first leader."""
    texts = (files.read(file) for file in JOURNAL.glob("raft/*/current/raft-meta.conf"))
    return {address for text in texts for address in re.findall(f"([0-9.]+)_{ALLUXIO_JOURNAL_PORT}", text)}


def bytes_since_checkpoint() -> int:
    """A checkpoint deletes the segments that it covers."""
    return sum(segment.stat().st_size for segment in JOURNAL.glob("raft/*/current/log_[0-9]*"))


def is_unreadable(log_of_master: str) -> bool:
    return bool(UNREADABLE.search(log_of_master)) and not OTHER_CAUSES.search(log_of_master)


def lacks_beginning() -> bool:
    """Without the checkpoint before its first segment, a master neither leads nor exits."""
    starts = _numbers("raft/*/current/log_*", r"log_(?:inprogress_)?(\d+)")
    ends = _numbers("raft/*/sm/snapshot.*", r"snapshot\.\d+_(\d+)")
    return min(starts, default=0) > max(ends, default=-1) + 1


def fills_volume() -> bool:
    if is_empty() or files.free_mib(JOURNAL) >= FULL_MIB:
        return False
    return _bytes() > files.used_bytes(JOURNAL) // 2


def set_aside(cause: str) -> None:
    """Keeps the journal on the volume if there is room, and otherwise on this node's disk."""
    parent = JOURNAL.parent if files.free_mib(JOURNAL) >= ROOM_MIB else paths.HOME
    if parent == paths.HOME and files.free_mib(parent) < (_bytes() >> 20) + ROOM_MIB:
        raise NodeError(f"Alluxio's journal {cause}, and does not fit on the root volume; raise ec2.rootVolume.sizeGiB")
    target = parent / time.strftime("journal-%Y%m%dT%H%M%SZ", time.gmtime())
    shutil.move(JOURNAL, target)
    log.info("Alluxio's journal %s, so it was moved to %s", cause, target)


def create(*, has_workers: bool, is_guarded: bool) -> None:
    """Formats an empty journal.

    Workers keep their blocks, and know them only by ID. A new journal would use the same IDs for other files, so its
    first leader restores a backup that starts at a higher one.
    """
    files.remove(FIRST_BACKUP.parent)
    files.give("presto", JOURNAL, FIRST_BACKUP.parent)
    if has_workers and is_guarded:
        try:
            _write_first_backup()
        except NodeError as error:
            raise NodeError(f"the guard block-ids failed; {without_guard('block-ids')}; {error}") from None
    alluxio.tool("alluxio.cli.Format", "MASTER")


def _write_first_backup() -> None:
    if not any(paths.ALLUXIO.glob("lib/alluxio-underfs-local-*.jar")):
        raise NodeError("this package of Alluxio cannot read a local backup")
    # One ID for each millisecond. The ID of a block has 39 bits for it.
    first = 2**32 + int(time.time() * 1000) % 2**38
    alluxio.tool(str(PROGRAM), str(FIRST_BACKUP), str(first))


def _bytes() -> int:
    return sum(file.stat().st_size for file in JOURNAL.rglob("*"))


def _numbers(pattern: str, name: str) -> list[int]:
    return [int(found[1]) for file in JOURNAL.glob(pattern) if (found := re.match(name, file.name))]
