"""Trino's HTTP interface.

The user's access rules can hide queries from Trino's list, but not from its counters or the workers' lists of tasks.
"""

from __future__ import annotations

import base64
import contextlib
import hmac
import json
import re
import time
import uuid
from collections import Counter
from collections.abc import Generator, Mapping
from dataclasses import asdict, dataclass, field
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

from starburst_node import engines
from starburst_node.constants import MAINTENANCE_USER, NODE_USER
from starburst_node.decide.scaling import Work
from starburst_node.engines.base import Engine
from starburst_node.errors import NodeError
from starburst_node.facts import tls_host
from starburst_node.render import login
from starburst_node.system import files, waiting, web

LOCAL = "127.0.0.1"
ENDED = ("FINISHED", "FAILED", "CANCELED", "ABORTED")
READS = ("SELECT", "DESCRIBE", "EXPLAIN")
OPEN_STATES = ("QUEUED", "WAITING_FOR_RESOURCES", "DISPATCHING", "PLANNING", "STARTING", "RUNNING", "FINISHING")
COUNTER = "trino_execution_name_QueryManager_{}Queries"
WAITING_TASKS = (
    "trino_execution_scheduler_faulttolerant_name_BinPackingNodeAllocatorService"
    "_Stats_PendingStandardNotEnoughResources"
)
SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600, "d": 86400}
OPENMETRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8"
SAMPLED_WORKERS = 5
STATEMENT_SECONDS = 60
TIMED_OUT = "no answer within a minute"
# Trino's response is missing or malformed.
NO_ANSWER = (NodeError, ValueError, LookupError, TypeError, AttributeError)


@dataclass(frozen=True)
class Counts:
    submitted: int
    running: int


@dataclass(frozen=True)
class Backlog:
    # Held back by a resource group.
    queries: int
    # Fault-tolerant tasks for which no worker has enough memory.
    tasks: int = 0


@dataclass(frozen=True)
class Trino:
    engine: Engine
    instance: str
    address: str
    port: int
    shared_secret: str = field(repr=False)
    https_port: int = 0
    internal_tls: bool = False
    has_login: bool = False

    def save(self, file: Path, reader: str) -> None:
        """Passes the shared secret to a service that cannot read Trino's files."""
        files.write(file, json.dumps(asdict(self)), reader=reader)

    @staticmethod
    def load(file: Path) -> Trino:
        saved = json.loads(files.read(file))
        return Trino(**{**saved, "engine": engines.create(**saved["engine"])})

    def answers(self, host: str = LOCAL, timeout: float = 5) -> bool:
        return '"starting":false' in web.answer(f"http://{host}:{self.port}/v1/info", timeout)

    def is_ready(self) -> bool:
        if self.has_login and self.engine.loads_passwords_late:
            url, headers = self._client(NODE_USER, LOCAL)
            try:
                web.request(f"{url}/v1/info", headers=headers)
            except NodeError:
                return False
        return self.answers()

    def workers(self, coordinator: str) -> list[str]:
        """Returns the addresses that announced themselves to a coordinator."""
        listed = self._internal(coordinator, self.engine.workers_path())
        return sorted(set(_addresses(listed)) - {coordinator})

    def is_accepted_by(self, coordinator: str) -> bool:
        return self.address in self.accepted_workers(coordinator)

    def accepted_workers(self, coordinator: str) -> set[str]:
        """Returns the addresses that a coordinator knows, and does not count as failed.

        The failure detector of older engines counts a new worker as failed for five seconds. It also keeps the entries
        of earlier servers at the same address.
        """
        if self.engine.supports("announce"):
            return set(self.workers(coordinator))
        listed, failed = (
            Counter(address for node in self._list(coordinator, resource) for address in _addresses(node["uri"]))
            for resource in ("node", "node/failed")
        )
        return set(listed - failed)

    def has_active_worker(self, coordinator: str) -> bool:
        """A draining worker still announces itself, but Trino starts no statement for it."""
        for worker in self.workers(coordinator):
            with contextlib.suppress(*NO_ANSWER):
                if self._list(worker, "info/state") == "ACTIVE":
                    return True
        return False

    def counts(self, coordinator: str = "") -> Counts:
        host = coordinator or self.address
        if self.engine.hides_queries:
            with contextlib.suppress(NodeError, KeyError):
                return self._counters(host)
        # Engines without the counters have only the list. An id is DATE_TIME_NUMBER_COORDINATOR.
        queries = self._list(host, "query")
        submitted = int(max(query["queryId"] for query in queries).split("_")[2]) + 1 if queries else 0
        return Counts(submitted, len(_running(queries)))

    def backlog(self, coordinator: str) -> Backlog:
        """Presto's counter of queued queries includes those that wait for a first worker, so its list is used."""
        if self.engine.supports("openmetrics"):
            with contextlib.suppress(NodeError, KeyError):
                values = self._metrics(coordinator, COUNTER.format("Queued"), WAITING_TASKS)
                return Backlog(values[COUNTER.format("Queued")], values.get(WAITING_TASKS, 0))
        return Backlog(sum(query["state"] == "QUEUED" for query in self._list(coordinator, "query?state=QUEUED")))

    def oldest_query(self, coordinator: str) -> float | None:
        """Returns the age of the oldest query that can start tasks: 0 without one, None if the list may hide one."""
        before = self._counters(coordinator) if self.engine.hides_queries else None
        queries = _running(self._list(coordinator, "query"))
        at_most = before.running + self._counters(coordinator).submitted - before.submitted if before else 0
        ages = [_seconds(query["queryStats"]["elapsedTime"]) for query in queries if query["state"] != "FINISHING"]
        return max(ages, default=0) if len(queries) >= at_most else None

    def readers(self) -> dict[str, str]:
        """Returns the client's address of each unfinished query on this coordinator that changes nothing."""
        queries = [query for query in _running(self._list(self.address, "query")) if query.get("queryType") in READS]
        return {query["queryId"]: query["session"].get("remoteUserAddress", "") for query in queries}

    def last_heartbeat(self, query: str) -> str:
        """Returns when a query's client last asked for it."""
        return str(self._list(self.address, f"query/{query}?pruned=true")["queryStats"]["lastHeartbeat"])

    def open_queries(self, user: str) -> list[Any]:
        """Returns the unfinished queries that this user may see."""
        url, headers = self._client(user, LOCAL)
        states = urlencode({"state": OPEN_STATES}, doseq=True)
        return list(json.loads(web.request(f"{url}/v1/query?{states}", headers=headers, timeout=10)))

    def queries_of_tasks(self) -> tuple[set[str], set[str]]:
        """Returns the queries with a running task on this worker, and all that had one in the last minutes."""
        tasks = self._list(self.address, "task?summarize")
        return _queries_of(_running(tasks)), _queries_of(tasks)

    def introduce_workers(self, standby: str) -> None:
        """Announces this coordinator's workers to another one, as they would themselves."""
        if not self.engine.supports("announce"):
            return self._copy_announcements(standby)
        for worker in self._list(self.address, "announce"):
            if _addresses(worker) != [self.address]:
                self._announce(standby, worker)
        return None

    def add_worker(self, worker: Trino) -> None:
        """Announces a worker to this coordinator, as the worker would itself."""
        uri = f"http://{worker.address}:{worker.port}"
        if worker.internal_tls:
            uri = f"https://{tls_host(worker.address)}:{worker.https_port}"
        if self.engine.supports("announce"):
            return self._announce(self.address, uri)
        info = self._list(self.address, "info")
        about = {"node_version": info["nodeVersion"]["version"], "coordinator": "false", uri.partition(":")[0]: uri}
        service = {"id": str(uuid.uuid5(uuid.NAMESPACE_URL, uri)), "type": "trino", "properties": about}
        service |= {"nodeId": worker.instance, "pool": "general", "location": f"/{worker.instance}"}
        return self._announce_service(self.address, info["environment"], service)

    def _announce(self, coordinator: str, uri: str) -> None:
        headers = {**self._member(), "Content-Type": "text/plain"}
        web.request(f"{self._url(coordinator)}/v1/announce", "POST", uri, headers)

    def _copy_announcements(self, standby: str) -> None:
        known = self._list(self.address, "service")
        for service in known["services"]:
            if service["properties"].get("coordinator") == "false":
                self._announce_service(standby, known["environment"], service)

    def _announce_service(self, coordinator: str, environment: str, service: Mapping[str, Any]) -> None:
        """Uses the API of Airlift's discovery server."""
        body = {"environment": environment, "pool": service["pool"], "location": service["location"]}
        body["services"] = [{name: service[name] for name in ("id", "type", "properties")}]
        url = f"{self._url(coordinator)}/v1/announcement/{quote(service['nodeId'], safe='')}"
        web.request(url, "PUT", json.dumps(body), {**self._member(), "Content-Type": "application/json"})

    def work(self, running: Mapping[str, int]) -> tuple[dict[str, Work], float]:
        """Returns the running work and a scale factor, given the number of queries on each coordinator.

        If the lists hide queries, samples a few workers.
        """
        queries = [query for host in running for query in _running(self._list(host, "query"))]
        if len(queries) >= sum(running.values()) or not self.engine.hides_queries:
            return {query["queryId"]: _work(query["queryStats"]) for query in queries}, 1
        workers = self.workers(self.address)
        calls = [
            waiting.in_background(partial(self._list, worker, "task?summarize")) for worker in workers[:SAMPLED_WORKERS]
        ]
        lists = [tasks.result() for tasks in calls if not tasks.exception()]
        work = {_task_id(task): _work(task["stats"]) for tasks in lists for task in _running(tasks)}
        return work, len(workers) / max(1, len(lists))

    def metrics(self, *names: str, host: str = "") -> str:
        """Returns the metrics with these names, or all."""
        return self._internal(host or self.address, "/metrics?" + urlencode({"name[]": names}, doseq=True))

    def cache_bytes(self, source: str) -> dict[str, int]:
        """Returns for each catalog how much its file system cache has read from `Cache` or `External`."""
        if self.engine.cache_bean:
            # The bean appears with the first read.
            with contextlib.suppress(NodeError):
                return {source: self.mbean(self.engine.cache_bean.format(source))["Count"]}
            return {}
        pattern = rf"^(\w*AlluxioCacheStats\w*_{source}Reads_AllTime_Total\S*) (\S+)$"
        found = re.findall(pattern, self.metrics(), re.MULTILINE)
        return {name: int(float(value)) for name, value in found}

    def shut_down(self, user: str) -> None:
        headers = {"Content-Type": "application/json", f"{self.engine.header}-User": user}
        web.request(f"http://{LOCAL}:{self.port}/v1/info/state", "PUT", '"SHUTTING_DOWN"', headers, 10)

    def execute(self, user: str, statement: str, host: str = LOCAL) -> str:
        """Returns Trino's error, or "" on success."""
        deadline = time.monotonic() + STATEMENT_SECONDS
        with contextlib.closing(self.responses(user, statement, host)) as responses:
            for response in responses:
                if "error" in response:
                    return "\n".join([str(response["error"].get("message", "failed")), *_tls_causes(response["error"])])
                if "nextUri" in response and time.monotonic() > deadline:
                    return TIMED_OUT
        return ""

    def responses(self, user: str, statement: str, host: str = LOCAL) -> Generator[Any, None, None]:
        """Yields the responses to a statement. Closing cancels it. With a login, only the node's users work."""
        url, headers = self._client(user, host)
        ask = partial(web.request, headers=headers, timeout=99)
        began = time.monotonic()
        response = json.loads(ask(f"{url}/v1/statement", "POST", statement))
        while "nextUri" in response and "error" not in response:
            try:
                yield response
            except GeneratorExit:
                ask(response["nextUri"], "DELETE")
                raise
            time.sleep(min(1, (time.monotonic() - began) / 20))
            response = json.loads(ask(response["nextUri"]))
        yield response

    def mbean(self, name: str, host: str = LOCAL) -> dict[str, Any]:
        """Returns the attributes of a JMX bean."""
        return {one["name"]: one.get("value") for one in self._list(host, f"jmx/mbean/{name}")["attributes"]}

    def _client(self, user: str, host: str) -> tuple[str, dict[str, str]]:
        """Returns the URL and the headers for statements."""
        if not self.has_login:
            return self._url(host), {f"{self.engine.header}-User": user}
        user = user if user == MAINTENANCE_USER else NODE_USER
        pair = base64.b64encode(f"{user}:{login.key(self.shared_secret, user)}".encode()).decode()
        headers = {"Authorization": f"Basic {pair}"}
        if self.engine.needs_user_header:
            headers[f"{self.engine.header}-User"] = user
        return f"https://{host}:{self.https_port}", headers

    def _counters(self, host: str) -> Counts:
        if not self.engine.supports("openmetrics"):
            bean = self.mbean(self.engine.queries_bean, host)
            submitted, completed = bean["SubmittedQueries.TotalCount"], bean["CompletedQueries.TotalCount"]
            return Counts(submitted, max(0, submitted - completed))
        names = [COUNTER.format(kind) for kind in ("Submitted", "Completed")]
        values = self._metrics(host, *names)
        submitted, completed = (values[name] for name in names)
        return Counts(submitted, max(0, submitted - completed))

    def _metrics(self, host: str, *names: str) -> dict[str, int]:
        """Leaves out those that this release lacks."""
        text = self.metrics(*names, host=host)
        found = re.findall(rf"^({'|'.join(names)}).* (\S+)$", text, re.MULTILINE)
        return {name: int(float(value)) for name, value in found}

    def _list(self, host: str, resource: str) -> Any:
        return json.loads(self._internal(host, f"/v1/{resource}"))

    def _internal(self, host: str, path: str) -> str:
        return web.request(f"{self._url(host)}{path}", headers=self._member(), timeout=10)

    def _url(self, host: str) -> str:
        is_encrypted = self.internal_tls and host not in (LOCAL, self.address)
        return f"https://{host}:{self.https_port}" if is_encrypted else f"http://{host}:{self.port}"

    def _member(self) -> dict[str, str]:
        """Returns the internal authentication header. Adding a user would be rejected as impersonation."""
        return {f"{self.engine.header}-Internal-Bearer": self._token()}

    def _token(self) -> str:
        key = self.engine.token_key(self.shared_secret.encode())
        claims = {"sub": self.instance, "exp": int(time.time()) + 60}
        signed = ".".join(_base64(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
        return f"{signed}.{_base64(hmac.digest(key, signed.encode(), 'sha256'))}"


def _addresses(uris: str) -> list[str]:
    """Also reads the hosts of `tls_host`."""
    return [host.replace("-", ".") for host in re.findall(r"//(\d+(?:[.-]\d+){3})", uris)]


def _base64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def _running(queries_or_tasks: Any) -> list[Any]:
    return [one for one in queries_or_tasks if one.get("taskStatus", one)["state"] not in ENDED]


def _task_id(task: Any) -> str:
    """PrestoDB has the ID beside the status."""
    return str(task.get("taskId") or task["taskStatus"]["taskId"])


def _queries_of(tasks: list[Any]) -> set[str]:
    return {_task_id(task).partition(".")[0] for task in tasks}


def _work(statistics: Any) -> Work:
    age = statistics.get("executionTime") or statistics["elapsedTime"]
    waits = "WAITING_FOR_MEMORY" in statistics.get("blockedReasons", ())
    return Work(_seconds(statistics["totalScheduledTime"]), _seconds(age), waits)


def _seconds(duration: str) -> float:
    unit = duration.lstrip(".0123456789")
    return float(duration.removesuffix(unit)) * SECONDS[unit]


def _tls_causes(error: Any) -> list[str]:
    """MySQL's driver reports a rejected certificate only as "Communications link failure"."""
    causes, failure = [], error.get("failureInfo")
    while failure:
        if failure.get("type", "").startswith(("javax.net.ssl.", "java.security.cert.")):
            causes.append(f"SSL error: {failure.get('message')}")
        failure = failure.get("cause")
    return causes[:1]
