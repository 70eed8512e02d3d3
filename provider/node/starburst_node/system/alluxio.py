"""Alluxio's commands and HTTP interfaces."""

from __future__ import annotations

import json
from collections.abc import Iterable
from pathlib import Path

from starburst_node import paths
from starburst_node.constants import ALLUXIO_JOURNAL_PORT, CACHE_PORT
from starburst_node.errors import NodeError
from starburst_node.facts import CacheCounts, Leader
from starburst_node.render import alluxio, log_excerpt
from starburst_node.system import files, machine, process, web

JAVA = 17
SHELL = "alluxio.cli.fs.FileSystemShell"
ADMIN_SHELL = "alluxio.cli.fsadmin.FileSystemAdminShell"
FETCHED = "Worker.BytesReadPerUfs"
# Alluxio 2.9.4 worker log lines.
NO_CONNECTION = b"Timeout waiting for connection from pool\n"
WORKER_STARTED = b"Alluxio worker started"


def command(heap: int, *arguments: str) -> list[str]:
    return alluxio.command(machine.java_home(JAVA), paths.ALLUXIO.glob("assembly/*.jar"), heap, *arguments)


def tool(*arguments: str, timeout: float = 300) -> str:
    try:
        # These tools exit before the optimizing JIT pays off.
        return process.run(*command(256, "-XX:TieredStopAtLevel=1", *arguments), user="presto", timeout=timeout)
    except process.ProcessError as error:
        # Alluxio's shells print errors to stdout.
        raise NodeError(log_excerpt.cause(error.output + error.printed) or str(error)) from None


def leader(masters: Iterable[str]) -> Leader | None:
    """Asks the leading master. Standby masters do not serve HTTP."""
    answers = (web.answer(f"http://{master}:19999/api/v1/master/info") for master in masters)
    if not (info := json.loads(next(filter(None, answers), "{}"))):
        return None
    workers = {one["address"]["host"]: one["capacityBytes"] for one in info["workers"]}
    return Leader(info["startTimeMs"], workers, list(info["mountPoints"]))


def take_checkpoint() -> None:
    """Blocks changes of metadata while it runs."""
    tool(ADMIN_SHELL, "journal", "checkpoint", timeout=1800)


def exempt_proxy_folder_from_sync() -> None:
    """The S3 proxy looks up its own folder on each request. With `ALWAYS_SYNC`, all reads would queue for that."""
    interval = "alluxio.user.file.metadata.sync.interval=1min"
    tool(ADMIN_SHELL, "pathConf", "add", "--property", interval, "/.alluxio_s3_api_metadata")


def create_proxy_folder(bucket_url: str) -> None:
    """The first request to any S3 proxy creates that folder. If several arrive at once, all but one fail."""
    user = {"Authorization": "AWS4-HMAC-SHA256 Credential=presto/"}
    web.request(bucket_url, "HEAD", headers=user, timeout=30)


def start_load(path: str) -> None:
    """Starts or resumes a job that fetches the missing blocks of a folder."""
    tool(SHELL, "loadMetadata", "-R", "-F", path, timeout=1800)
    tool(SHELL, "load", path, "--submit", "--verify")


def load_progress(path: str) -> int | None:
    """Returns the bytes that the job has fetched so far, or None once it has succeeded."""
    printed = tool(SHELL, "load", path, "--progress", "--format", "JSON")
    report = json.loads(next(line for line in printed.splitlines() if line.startswith("{")))
    if report["mJobState"] in ("FAILED", "STOPPED"):
        raise NodeError(f"Alluxio's load job ended as {report['mJobState']}; see the master's log")
    return None if report["mJobState"] == "SUCCEEDED" else int(report.get("mLoadedByteCount", 0))


def stop_load(path: str) -> None:
    tool(SHELL, "load", path, "--stop")


def proxy_answers(port: int = CACHE_PORT) -> bool:
    """Requests a missing page, which needs a proxy thread but no master, and is not logged."""
    return web.exchange("127.0.0.1", port, b"GET /alive HTTP/1.0\r\n\r\n", 5) == b"HTTP/"


def master_answers(address: str) -> bool:
    return web.listens(address, ALLUXIO_JOURNAL_PORT)


def master_hangs(address: str) -> bool:
    """The kernel accepts connections for a frozen process, but only a running one sends its HTTP/2 settings."""
    return master_answers(address) and web.exchange(address, ALLUXIO_JOURNAL_PORT, length=1) is None


def worker_answers(address: str) -> bool:
    return bool(web.answer(f"http://{address}:30000/api/v1/worker/info"))


class S3Connections:
    """The worker's pool. Only the log shows that it is empty, and only a later read that it has recovered."""

    def __init__(self, log_file: Path = paths.LOGS / "alluxio.log") -> None:
        self._log_file = log_file
        # The offset of the last timeout in the log, and the bytes that the worker had read from S3 by then.
        self._timeout = self._fetched = -1

    def are_available(self) -> bool:
        offset, end = files.last_bytes(self._log_file, 2**20)
        found = end.rfind(NO_CONNECTION)
        if found <= end.rfind(WORKER_STARTED):
            return True
        try:
            fetched = sum(_named(_counters(30000), FETCHED).values())
        except NodeError:
            return False
        if offset + found != self._timeout:
            self._timeout, self._fetched = offset + found, fetched
        return fetched > self._fetched


def cache_counts() -> CacheCounts:
    """The worker counts remote hits. The local S3 proxy reads cached files directly."""
    worker, proxy = (_counters(port) for port in (30000, CACHE_PORT))
    # The metric of the used size can be ten minutes old.
    info = json.loads(web.request("http://127.0.0.1:30000/api/v1/worker/info", timeout=30))
    return CacheCounts(
        _named(worker, "Worker.BytesReadCache") | _named(proxy, "Proxy.Client.BytesReadLocal"),
        _named(worker, FETCHED),
        info["capacity"]["used"],
    )


def _counters(port: int) -> dict[str, int]:
    answer = json.loads(web.request(f"http://127.0.0.1:{port}/metrics/json/", timeout=30))
    return {name: counter["count"] for name, counter in answer["counters"].items()}


def _named(counters: dict[str, int], name: str) -> dict[str, int]:
    """A counter's name ends with its node or its under-store."""
    return {whole: value for whole, value in counters.items() if whole.startswith(f"{name}.")}


def decommission(address: str) -> None:
    tool(ADMIN_SHELL, "decommissionWorker", "-a", address, "-w", "5min", timeout=420)
