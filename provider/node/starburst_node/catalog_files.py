"""Writes the files for the `catalogs` input, at boot and at runtime."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from starburst_node import catalog_list
from starburst_node.constants import LIST_PORT
from starburst_node.errors import NodeError
from starburst_node.paths import CACHE, TRINO_ETC
from starburst_node.render import catalogs, properties
from starburst_node.system import files, secrets, waiting
from starburst_node.system.aws import Aws
from starburst_node.system.log import log, redact


@dataclass
class Loaded:
    """The files that Trino has, by catalog, and the list that they came from."""

    listed: str
    texts: dict[str, str]
    has_reported: bool = False
    # The tag value that the plugin waits for, kept until EC2 accepts it.
    unsent_report: str = ""
    # Reasons for skipped catalogs, by name: Trino rejects the file, or the secret is unreadable.
    refused: dict[str, str] = field(default_factory=dict)
    unreadable: dict[str, str] = field(default_factory=dict)
    # The errors of catalogs whose server did not answer.
    silent: dict[str, str] = field(default_factory=dict)
    # The errors of statements that are retried. `texts` has "" for these catalogs.
    pending: dict[str, str] = field(default_factory=dict)
    # The generated and the edited text of each unfinished change. Trino deletes the file of a dropped catalog.
    unfinished: dict[str, list[str]] = field(default_factory=dict)
    # A standby cannot try its catalogs.
    is_untried: bool = False

    @property
    def left_out(self) -> dict[str, str]:
        return self.refused | self.unreadable

    def report(self, aws: Aws, listed: str) -> str:
        """Logs each problem, and returns the tag for the plugin."""
        problems = [{name: redact(one[name]) for name in one} for one in (self.left_out, self.silent, self.pending)]
        for causes in problems:
            for name, cause in causes.items():
                log.info("catalogs.%s: %s", name, cause)
        return catalogs.report(listed, list(catalog_list.parsed(aws, listed)), *problems)

    def with_edits(self, name: str, wanted: str) -> str:
        """Returns the text to load. If only the share of the cache changes, a bootstrap script's edits stay."""
        size = "fs.cache.max-sizes"
        generated, edited = self.unfinished.get(name, (self.texts.get(name, ""), ""))
        before, after = properties.read(generated), properties.read(wanted)
        is_new_share = size in before and size in after and before | {size: after[size]} == after
        if not is_new_share or not (edited or path(name).exists()):
            return wanted
        current = properties.read(edited or files.read_as("presto", path(name)))
        has_generated_size = properties.unescape(current.get(size, "")) == before[size]
        return properties.write(current | {size: after[size]} if has_generated_size else current)

    def save(self, home: Path) -> None:
        files.write(home / "catalogs.json", json.dumps(asdict(self)), reader="root")

    @staticmethod
    def load(home: Path) -> Loaded:
        return Loaded(**json.loads(files.read(home / "catalogs.json")))


def path(name: str) -> Path:
    return TRINO_ETC / "catalog" / f"{name}.properties"


def offer(home: Path, listed: str) -> None:
    files.update(home / "public/list", catalogs.digest(listed) + "\n", reader="")


class _QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        """Logs no requests: each worker polls every three seconds."""


def serve(home: Path) -> None:
    with ThreadingHTTPServer(("", LIST_PORT), partial(_QuietHandler, directory=str(home / "public"))) as server:
        server.serve_forever()


def prepare(
    aws: Aws, context: catalogs.Context, listed: str, seconds: int = 30
) -> tuple[dict[str, str], dict[str, str]]:
    """Writes the logins. Returns the text of each catalog, and the reason for each one that is left out.

    New IAM permissions take time to propagate, so all that fail are retried together for `seconds`.
    """
    wanted = (catalogs.own(context) if context.divides_cache else {}) | catalog_list.parsed(aws, listed)
    unreadable: dict[str, str] = {}

    def complete_all() -> None:
        unreadable.clear()
        unreadable.update(_complete(aws, wanted))
        if any("NotFound" not in cause for cause in unreadable.values()):
            raise NodeError(f"{len(unreadable)} catalogs are incomplete")

    with contextlib.suppress(NodeError):
        waiting.retry(complete_all, seconds)
    shares = len(set(context.engine.caches(wanted).values()))
    return {
        name: catalogs.file(context, name, wanted[name], shares) for name in wanted if name not in unreadable
    }, unreadable


def _complete(aws: Aws, wanted: Mapping[str, list[str]]) -> dict[str, str]:
    """Writes the missing logins, and adds the role for S3 Tables. Returns the failures."""
    logins = {name: catalogs.login(name, lines) for name, lines in wanted.items()}
    missing = {name: login for name, login in logins.items() if login and not (TRINO_ETC / login.file).exists()}
    values, failures, role = secrets.Batch(aws, (login.secret for login in missing.values())), {}, ""
    for name, lines in wanted.items():
        try:
            if login := missing.get(name):
                files.write(TRINO_ETC / login.file, login.text(values.database_password(login.secret)), reader="presto")
            if "!tables" in lines and not any(line.startswith("s3.iam-role=") for line in lines):
                role = role or _tables_role(aws)
                lines.append(f"s3.iam-role={role}")
        except NodeError as error:
            failures[name] = catalogs.short_cause(secrets.reason(error))
    return failures


def with_secrets(text: str, variables: Mapping[str, str]) -> str:
    """Puts the variables and the login into a catalog, for an engine that reads neither."""
    login = Path(properties.read(text).get("connection-credential-file", ""))
    if login.parent == TRINO_ETC and login.suffix == ".login":
        text = files.read(login) + properties.without(text, ["credential-provider.type", "connection-credential-file"])
    return catalogs.with_values(text, variables)


def remove_caches_of_others(catalogs_in_use: Iterable[str]) -> None:
    """Deletes the caches of dropped catalogs, which Trino leaves behind."""
    for name in {folder.name for folder in CACHE.iterdir()}.difference(catalogs_in_use):
        files.remove_as("presto", CACHE / name)


def _tables_role(aws: Aws) -> str:
    if role := (aws.resource_metadata("CatalogList") or {}).get("Tables"):
        return role
    raise NodeError("the stack has no role for S3 Tables")
