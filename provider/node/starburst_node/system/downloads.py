"""Downloads files and verifies them before use."""

from __future__ import annotations

import hashlib
import re
import shlex
import sys
import tempfile
from dataclasses import dataclass, replace
from functools import lru_cache, partial
from pathlib import Path

from starburst_node import paths
from starburst_node.constants import LONGEST_BOOT_SECONDS, UPLOAD_DIGEST_LENGTH
from starburst_node.errors import NodeError
from starburst_node.facts import Download
from starburst_node.render.text import tidy
from starburst_node.system import files, process, ranges, waiting
from starburst_node.system.aws import Aws
from starburst_node.system.log import log

# A new IAM role takes time to propagate.
ROLE_SECONDS = 150
# The plugin names an upload by the first half of the SHA-256 of its length, in eight bytes, and its content.
UPLOAD = re.compile(rf"s3://[^/]+/starburst/[^/]+/[A-Za-z]+-([0-9a-f]{{{UPLOAD_DIGEST_LENGTH}}})\.(?:zip|sh|json|txt)")
GZIP = b"\x1f\x8b"
GUNZIP = shlex.join([sys.executable, "-I", str(Path(__file__).with_name("gunzip.py"))])
# Six retries take a minute.
CURL = (*ranges.CURL, "--retry", "6", "--retry-all-errors")
# curl's statuses for a host that is unknown, refuses the connection, or does not answer.
UNREACHABLE = (6, 7, 28)


def shown(uri: str) -> str:
    """Returns a URI without user, password and query."""
    return re.sub("://[^/]*@", "://", uri).partition("?")[0]


def sha256(file: Path, before: bytes = b"") -> str:
    digest = hashlib.sha256(before)
    with file.open("rb") as stream:
        while block := stream.read(2**20):
            digest.update(block)
    return digest.hexdigest()


@dataclass(frozen=True)
class Downloads:
    aws: Aws
    mirror: str
    # For polled files: skips logging and reports errors sooner.
    is_repeated: bool = False

    def fetch(self, wanted: Download, target: Path, *, in_ranges: bool = False) -> None:
        """Puts a file at `target` once it has passed all checks. A mirror has public files under their names."""
        # Next to the target: /tmp is in memory.
        with tempfile.TemporaryDirectory(dir=target.parent) as folder:
            file = Path(folder, "download")
            if self.mirror and not wanted.uri.startswith("s3://"):
                wanted = self._in_mirror(wanted, Path(folder, "sums"))
            self._copy(wanted, file, in_ranges=in_ranges)
            verify(wanted, file)
            file.replace(target)

    def text(self, wanted: Download, parent: Path) -> str:
        """Returns a small file that only root may see."""
        with tempfile.TemporaryDirectory(dir=parent) as folder:
            self.fetch(wanted, Path(folder, "file"))
            return tidy(Path(folder, "file").read_bytes())

    def unpack(self, wanted: Download, target: Path, top_folders: int = 1) -> None:
        archive = archive_of(target)
        self.fetch(wanted, archive)
        extract(wanted, archive, target, top_folders)

    def ensure_listed(self, wanted: Download, parent: Path) -> None:
        """Fails at once if the mirror lacks a file. A download would be retried for minutes."""
        if self.mirror:
            with tempfile.TemporaryDirectory(dir=parent) as folder:
                self._in_mirror(replace(wanted, sha256=""), Path(folder, "sums"))

    def _in_mirror(self, wanted: Download, sums: Path) -> Download:
        """Uses the mirror's checksum only if the node has none."""
        mirror = self.mirror.removesuffix("/")
        mirrored = replace(wanted, uri=f"{mirror}/{wanted.name}")
        if wanted.sha256:
            return mirrored
        self._copy(Download("packages.mirrorUri", f"{mirror}/SHA256SUMS"), sums)
        for words in map(str.split, files.read(sums).splitlines()):
            if words[1:] == [wanted.name]:
                return replace(mirrored, sha256=words[0])
        raise NodeError(f"the mirror has no checksum of {wanted.name}")

    def _copy(self, wanted: Download, file: Path, *, in_ranges: bool = False) -> None:
        if not self.is_repeated:
            log.info("fetching %s", shown(wanted.uri))
        try:
            if wanted.uri.startswith("s3://"):
                command = ("aws", "s3", "cp", "--only-show-errors", wanted.uri, file)
                copy = partial(process.run, *command, timeout=LONGEST_BOOT_SECONDS, environment=self.aws.environment)
                waiting.retry(copy, 15 if self.is_repeated else ROLE_SECONDS)
            elif not (in_ranges and ranges.copy(wanted.uri, file, LONGEST_BOOT_SECONDS)):
                process.run(*CURL, "-o", file, "--url", wanted.uri, timeout=LONGEST_BOOT_SECONDS)
        except NodeError as error:
            raise _unreadable(wanted, file.parent, error) from None


def archive_of(target: Path) -> Path:
    """Returns the place of an archive until it is unpacked to a folder."""
    return target.with_name(f"{target.name}.download")


def extract(wanted: Download, archive: Path, target: Path, top_folders: int = 1) -> None:
    """Unpacks an archive with root as owner, so services cannot modify it, and deletes it."""
    files.remove(target)
    target.mkdir()
    options = [f"--strip-components={top_folders}", "--no-same-owner"]
    with archive.open("rb") as stream:
        if stream.read(len(GZIP)) == GZIP:
            options.append(f"--use-compress-program={GUNZIP}")
    try:
        process.run("tar", "-xf", archive, "-C", target, *options, timeout=LONGEST_BOOT_SECONDS)
    except NodeError as error:
        raise _unreadable(wanted, target, error) from None
    archive.unlink()


def long_list(aws: Aws, name: str, value: str) -> str:
    """Returns a list from the stack. One that is too long for a parameter is the URI of an upload."""
    return _upload(aws, name, value.rstrip("|")) if value.startswith("s3://") else value


def is_content_of(value: str, text: str) -> bool:
    """Returns whether a text has the checksum in a long list's URI."""
    upload, content = UPLOAD.fullmatch(value.rstrip("|")), text.encode(errors="replace")
    return bool(upload and hashlib.sha256(len(content).to_bytes(8, "big") + content).hexdigest().startswith(upload[1]))


@lru_cache(maxsize=16)
def _upload(aws: Aws, name: str, uri: str) -> str:
    if not UPLOAD.fullmatch(uri):
        raise NodeError(f"{name}: the name of its object has no checksum")
    # Catalogs can wait for IAM. An access list must not delay the revocations in the others.
    return Downloads(aws, "", is_repeated=name != "catalogs").text(Download(name, uri, ""), paths.HOME)


def verify(wanted: Download, file: Path) -> None:
    if wanted.sha256 and sha256(file) != wanted.sha256.lower():
        raise NodeError(f"{wanted.input}: {wanted.name} has another checksum than {wanted.sha256[:12]}...")
    upload = UPLOAD.fullmatch(wanted.uri)
    if upload and not sha256(file, file.stat().st_size.to_bytes(8, "big")).startswith(upload[1]):
        raise NodeError(f"{wanted.input}: {wanted.name} was changed in the bucket after its upload")


def _unreadable(wanted: Download, folder: Path, cause: NodeError) -> NodeError:
    if files.free_mib(folder) < 64:
        return NodeError(f"the disk is full: {wanted.name} does not fit; raise ec2.rootVolume.sizeGiB")
    is_offline = isinstance(cause, process.ProcessError) and cause.status in UNREACHABLE
    advice = "; without internet access, set packages.mirrorUri" if is_offline else ""
    return NodeError(f"{wanted.input}: {shown(wanted.uri)} cannot be read: {shown(str(cause))}{advice}")
