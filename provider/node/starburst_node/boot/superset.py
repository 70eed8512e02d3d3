"""Boots Apache Superset, with its database on the slot's volume."""

from __future__ import annotations

import contextlib
import hashlib
import json
from functools import partial
from pathlib import Path
from secrets import token_urlsafe

from starburst_node import engines, releases, tables
from starburst_node.boot import storage, topology
from starburst_node.boot.services import Services
from starburst_node.constants import SUPERSET_ARCHIVE
from starburst_node.errors import NodeError
from starburst_node.facts import Download
from starburst_node.node import Node
from starburst_node.paths import DATA, HOME, SUPERSET, SUPERSET_CERTIFICATE
from starburst_node.render import log_excerpt, properties, superset
from starburst_node.settings import SupersetSettings
from starburst_node.superset_certificate import SupersetCertificate
from starburst_node.system import files, machine, probes, process, secrets, trust, versions, waiting
from starburst_node.system.downloads import Downloads
from starburst_node.system.log import log, redact

USER = "superset"
WANTED = ("apache-superset==6.1.0", "trino[sqlalchemy]==0.337.0", "rich", "cachetools")
# The day of the last check for advisories. Newer files are ignored, also of the tools that build packages.
DAY = "2026-12-29"
# Checksum of `packages/superset.txt` with the hashes of its files, which are too long for the template.
LIST_SHA256 = "215cdb77ca342affa864e58e27cd4adbd061c7be00353a3ea974063c75a08bd6"
# With the hashes of its wheels for both architectures.
RESOLVER = (
    "uv==0.13.9"
    " --hash=sha256:d7f459fe4fd247d830351c75686d3996ace3c6f3f728eb0e85a30b7ada0cef19"
    " --hash=sha256:5435c5ce14a56431208ca0996416d310f1598e8c2c8ba707688985a16bb82dbe"
)
ENVIRONMENT = {"SUPERSET_CONFIG_PATH": f"{SUPERSET}/config.py"}

_pip_install = partial(process.run, SUPERSET / "bin/pip", "install", "-q", timeout=1800)
_uv = partial(process.run, SUPERSET / "bin/uv", "-q", "pip", timeout=1800)


def boot(node: Node, settings: SupersetSettings) -> None:
    node.begin("installing packages")
    machine.install("python3.11")
    versions.log_in_background()
    machine.add_user(USER, DATA)
    tls = _tls_options(node, settings)
    try:
        _install(Downloads(node.aws, settings.mirror), settings)
    except process.ProcessError as error:
        raise _failed("the packages of Superset cannot be installed", error) from None
    if engines.class_of(settings.distribution).needs_pyhive:
        _install_presto_driver(Downloads(node.aws, settings.mirror))
    storage.take_only_slot(node)
    node.begin("preparing Superset")
    try:
        _prepare(node, settings)
    except process.ProcessError as error:
        raise _failed("the database of Superset cannot be prepared", error) from None
    node.begin("starting Superset")
    # Each waiting query keeps a thread, even after its browser has given up.
    options = ("-k", "gthread", "-w", "2", "--threads", "64", "-t", "120", "-b", f"0.0.0.0:{probes.SUPERSET_PORT}")
    command = [f"{SUPERSET}/bin/gunicorn", *options, *tls, "superset.app:create_app()"]
    machine.start("superset", USER, command, ENVIRONMENT | _trust(node, settings))
    Services().wait_for("superset", probes.superset_answers, 180, "Superset does not answer")


def _tls_options(node: Node, settings: SupersetSettings) -> tuple[str, ...]:
    # An image that was made from another node can have one.
    SUPERSET_CERTIFICATE.unlink(missing_ok=True)
    if not settings.has_certificate:
        return ()
    try:
        # New IAM permissions take time to propagate.
        waiting.retry(SupersetCertificate(node.aws, settings).take, 60)
    except NodeError as error:
        raise NodeError(f"presto.https: Superset cannot use the certificate: {secrets.reason(error)}") from None
    return ("--certfile", str(SUPERSET_CERTIFICATE), "--keyfile", str(SUPERSET_CERTIFICATE))


def _trust(node: Node, settings: SupersetSettings) -> dict[str, str]:
    """Returns the environment that adds the user's CAs to the Trino client."""
    if not (own := trust.fetch(node.aws, settings)):
        return {}
    public = process.run(SUPERSET / "bin/python", "-m", "certifi", "--contents")
    files.write(SUPERSET / "trusted.pem", public + properties.lines(own))
    return {"REQUESTS_CA_BUNDLE": f"{SUPERSET}/trusted.pem"}


def _failed(reason: str, error: process.ProcessError) -> NodeError:
    output = redact(error.output)
    log.info("%s", properties.lines(output.splitlines()[-20:]))
    return NodeError(f"{reason}: {log_excerpt.cause(output)}")


def _install(downloads: Downloads, settings: SupersetSettings) -> None:
    if (SUPERSET / ".package").exists():
        return
    process.run("python3.11", "-m", "venv", "--clear", SUPERSET, timeout=600)
    if settings.mirror:
        archive = Download("packages.mirrorUri", SUPERSET_ARCHIVE, settings.superset_sha256)
        downloads.unpack(archive, HOME / "wheels", top_folders=0)
        _pip_install("--no-index", "--find-links", HOME / "wheels", *WANTED)
        files.remove(HOME / "wheels")
    else:
        waiting.retry(_install_from_pypi, 30)
    files.write(SUPERSET / ".package", "")


def _install_presto_driver(downloads: Downloads) -> None:
    """PyHive has no wheel, and building one needs PyPI. It is pure Python, so its source goes on the path."""
    source, wheel = releases.pinned("pyhive", "packages.mirrorUri")
    downloads.unpack(source, SUPERSET / "pyhive")
    downloads.fetch(wheel, SUPERSET / wheel.name)
    _pip_install("--no-index", "--no-deps", SUPERSET / wheel.name)
    files.write(SUPERSET / "lib/python3.11/site-packages/pyhive.pth", f"{SUPERSET}/pyhive\n")


def _install_from_pypi() -> None:
    file = SUPERSET / "list"
    files.write(file, RESOLVER)
    _pip_install("--require-hashes", "-r", file)
    options = ("--no-deps", "--python-version", "3.11", "--generate-hashes", "--no-header", "--no-annotate")
    pins = properties.lines(pin for [pin] in tables.rows("superset"))
    listed = _uv("compile", "--exclude-newer", DAY, *options, "-", stdin=pins)
    if hashlib.sha256(listed.encode()).hexdigest() != LIST_SHA256:
        raise NodeError("the packages of Superset cannot be installed: those on PyPI differ from the tested ones")
    files.write(file, listed)
    _uv("install", "--exclude-newer", DAY, "--require-hashes", "-r", file, environment={"VIRTUAL_ENV": str(SUPERSET)})


def _prepare(node: Node, settings: SupersetSettings) -> None:
    groups = node.aws.groups()
    address = topology.client_address(groups, node.aws.slots(groups, "Coordinators"))
    uri = superset.connection(settings, address)
    if name := settings.https.partition(":")[0]:
        # The user's DNS record may not exist yet, or may point to the public address.
        with Path("/etc/hosts").open("a") as hosts:
            hosts.write(f"{address} {name}\n")
    files.give(USER, DATA)
    if not _read(DATA / "key"):
        files.write_as(USER, DATA / "key", token_urlsafe(42))
    shared = "".join(files.read(Path(__file__).with_name(name)) for name in ("superset_config.py", "superset_sql.py"))
    files.write(SUPERSET / "config.py", shared + superset.config(settings))
    run = partial(process.run, "env", f"HOME={DATA}", user=USER, environment=ENVIRONMENT, timeout=1800)
    run(SUPERSET / "bin/superset", "db", "upgrade")
    run(SUPERSET / "bin/superset", "init")
    passwords = json.dumps([secrets.read(node.aws, one) for one in (settings.password_secret, settings.login_secret)])
    # -P keeps this file from shadowing the `superset` package.
    script = ("-P", Path(__file__).with_name("superset_admin.py"))
    run(SUPERSET / "bin/python", *script, uri, _read(DATA / "connection"), stdin=passwords)
    files.write_as(USER, DATA / "connection", f"{uri}\n")


def _read(file: Path) -> str:
    """Reads as Superset's user, who could have put a link there."""
    with contextlib.suppress(process.ProcessError):
        return process.run("cat", file, user=USER).strip()
    return ""
