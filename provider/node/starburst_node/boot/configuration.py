"""Trino's `etc` folder, with the user's folder and bootstrap script."""

from __future__ import annotations

import json
import tempfile
import zipfile
from functools import partial
from pathlib import Path, PurePosixPath
from secrets import token_hex

from starburst_node import catalog_files, catalog_list
from starburst_node.access_files import AccessFiles
from starburst_node.boot import access as access_settings
from starburst_node.constants import LONGEST_BOOT_SECONDS
from starburst_node.errors import NodeError
from starburst_node.facts import Download, S3Secrets
from starburst_node.node import Cluster, Node, tolerated
from starburst_node.paths import S3_MAPPING, TRINO_DATA, TRINO_ETC, TRINO_UPLOADS
from starburst_node.render import (
    access,
    catalogs,
    folder,
    prestodb_login,
    properties,
    server_properties,
    spooling,
    trino,
    trino_cache,
)
from starburst_node.render.memory import Shares
from starburst_node.render.text import tidy
from starburst_node.settings import CoordinatorSettings, TrinoSettings
from starburst_node.system import files, process, secrets, trust, waiting
from starburst_node.system.downloads import Downloads, shown
from starburst_node.system.log import log

SERVICE_USER = "presto"
# By default, Trino loads one catalog at a time.
MANY_CATALOGS = 20


def write(
    node: Node, settings: TrinoSettings, cluster: Cluster, keys: S3Secrets, shares: Shares, passwords: str
) -> catalog_files.Loaded:
    """Writes all of `etc`. Keeps files from the package or image unless the node generates them."""
    (TRINO_ETC / "catalog").mkdir(parents=True, exist_ok=True)
    present = {str(file.relative_to(TRINO_ETC)): files.read(file) for file in TRINO_ETC.rglob("*.properties")}
    context = catalogs.Context(settings, cluster.engine, cluster.place, cluster.has_keys)
    listed = catalog_list.at_boot(node, settings, cluster.place)
    texts, unreadable = catalog_files.prepare(node.aws, context, listed)
    own = {name: catalogs.file(context, name, lines) for name, lines in catalogs.own(context).items()}
    variables = _variables(node, settings, keys) | json.loads(passwords.strip() or "{}")
    of_cache = {S3_MAPPING.name: catalogs.NO_MAPPING} if settings.has_alluxio else {}
    if settings.has_trino_cache:
        of_cache |= trino_cache.managers(cluster.engine, shares.cache)
        variables |= trino_cache.variables(cluster.engine, shares.cache)
    etc = {
        **present,
        **_of_server(node, settings, cluster, shares.trino),
        **{f"catalog/{name}.properties": text for name, text in (own | texts).items()},
        **of_cache,
        "secrets.sh": catalogs.environment(variables),
    }
    if shares.spill:
        etc["config.properties"] += trino.spill(shares.spill)
    if len(texts) > MANY_CATALOGS and settings.catalog_management == "dynamic":
        etc["config.properties"] += "experimental.concurrent-startup=true\n"
    has_relay = isinstance(settings, CoordinatorSettings) and settings.has_relay
    if settings.catalog_secrets or settings.passwords or has_relay or not cluster.engine.resolves_secrets:
        # Trino would log all properties, including these variables, the relay key and the OAuth state key.
        etc["log.properties"] = etc.get("log.properties", "") + trino.QUIET_START
    of_user, executables = read_folder(node, settings)
    of_user = folder.with_inline_properties(settings, of_user)
    etc = folder.merge(settings, etc, of_user)
    if settings.exchange:
        etc[trino.EXCHANGE_MANAGER] = trino.with_https_endpoint(etc[trino.EXCHANGE_MANAGER])
    if ignored := folder.ignored(settings, of_user):
        log.info("ignored in presto.%sConfiguration: %s", settings.role, ", ".join(ignored))
    if not cluster.engine.resolves_secrets:
        etc |= {name: catalog_files.with_secrets(etc[name], variables) for name in etc if name.startswith("catalog/")}
    taken = None
    if isinstance(settings, CoordinatorSettings):
        shared_secret = server_properties.effective(etc)["internal-communication.shared-secret"].strip()
        taken = AccessFiles(node, settings, cluster.engine, shared_secret) if settings.has_https else None
        if settings.ldap_url:
            etc[access.GROUP_PROVIDER] = access_settings.ldap_group_provider(node, settings)
        if not cluster.engine.has_one_access_control:
            etc = access_settings.etc_files(settings, etc, taken, shared_secret)
        elif settings.login:
            etc |= prestodb_login.files(etc)
    for name, text in etc.items():
        files.write(TRINO_ETC / name, text, reader=SERVICE_USER, executable=name in executables)
    if taken and isinstance(settings, CoordinatorSettings):
        access_settings.take_at_boot(node, settings, cluster.place, taken)
    files.restrict(SERVICE_USER, TRINO_ETC)
    # Trino stores the catalogs that it creates while it runs.
    files.give(SERVICE_USER, TRINO_ETC / "catalog", TRINO_DATA, TRINO_UPLOADS)
    loaded = catalog_files.Loaded(listed, texts, unreadable=unreadable)
    loaded.save(node.home)
    return loaded


def _of_server(node: Node, settings: TrinoSettings, cluster: Cluster, heap: int) -> dict[str, str]:
    place, engine = cluster.place, cluster.engine
    shared_secret = secrets.read(node.aws, settings.shared_secret)
    of_trust = properties.lines(trust.java_options(node.aws, settings, engine.java))
    etc = {
        "node.properties": trino.node_properties(settings, place),
        "jvm.config": trino.jvm_config(engine, heap) + of_trust,
        "config.properties": trino.config_properties(settings, engine, place, shared_secret),
    }
    if settings.role == "worker" and engine.supports("percent-of-heap"):
        etc["config.properties"] += trino.worker_memory(heap)
    if settings.role == "worker" and engine.authorizes_shutdown:
        user = f"drain-{token_hex(16)}"
        files.write(node.home / "drain-user", user, reader="root")
        etc |= access.of_worker(user)
    if settings.exchange:
        etc[trino.EXCHANGE_MANAGER] = trino.exchange_manager(settings, place.region, has_keys=cluster.has_keys)
    if settings.exchange and settings.role == "coordinator":
        with tolerated("tasks get Trino's default memory"):
            etc["config.properties"] += trino.task_memory(waiting.retry(lambda: _task_memory(node), 30))
    if settings.spooling:
        etc[spooling.MANAGER] = spooling.manager(settings, place.region, has_keys=cluster.has_keys)
    if settings.license:
        wanted = Download("presto.licenseUri", settings.license, settings.license_sha256)
        etc["starburstdata.license"] = Downloads(node.aws, settings.mirror).text(wanted, node.home)
    return etc


def _task_memory(node: Node) -> int:
    mib = str((node.aws.resource_metadata("LogGroup") or {}).get("TaskMemory"))
    if not mib.isdecimal():
        raise NodeError("the stack's metadata has no task memory")
    return int(mib)


def _variables(node: Node, settings: TrinoSettings, keys: S3Secrets) -> dict[str, str]:
    variables = {"S3_ACCESS": keys.access_key, "S3_SECRET": keys.secret_key}
    for reference in filter(None, settings.catalog_secrets.split(",")):
        name = f"CATALOG_{catalogs.digest(reference)}"
        key = "username" if reference.endswith("#username") else "password"
        try:
            variables[name] = waiting.retry(
                partial(secrets.read, node.aws, reference.removesuffix("#username"), key), 15
            )
        except NodeError as error:
            variables[name] = ""
            node.report(f"catalogs: {reference}: {secrets.reason(error)}")
    return variables


def read_folder(node: Node, settings: TrinoSettings) -> tuple[dict[str, str], set[str]]:
    """Returns the files below `etc` of the user's archive, and the names of the executable ones."""
    if not settings.configuration:
        return {}, set()
    wanted = Download(f"presto.{settings.role}Configuration", settings.configuration, settings.configuration_sha256)
    with tempfile.TemporaryDirectory(dir=node.home) as private:
        file = Path(private, "folder.zip")
        Downloads(node.aws, settings.mirror).fetch(wanted, file)
        if not zipfile.is_zipfile(file):
            raise NodeError(f"{wanted.input}: {shown(wanted.uri)} is not a zip archive")
        with zipfile.ZipFile(file) as archive:
            entries = _below_etc(archive, wanted)
            texts = {name: tidy(archive.read(entry)) for name, entry in entries.items()}
    # The upper half of the attributes is the file's mode.
    return texts, {name for name, entry in entries.items() if entry.external_attr >> 16 & 0o100}


def _below_etc(archive: zipfile.ZipFile, wanted: Download) -> dict[str, zipfile.ZipInfo]:
    # Some programs on Windows write backslashes.
    names = {entry.filename.replace("\\", "/"): entry for entry in archive.infolist()}
    parts = {name: PurePosixPath(name).parts for name in names}
    inside = [name for name in names if parts[name][:1] == ("etc",) and ".." not in parts[name]]
    if not inside:
        raise NodeError(f"{wanted.input}: {shown(wanted.uri)} has no top-level etc/ folder")
    return {"/".join(parts[name][1:]): names[name] for name in inside if not name.endswith("/")}


def run_script(node: Node, settings: TrinoSettings) -> None:
    """Runs the bootstrap script. It may contain passwords, so it is root-only and deleted afterward."""
    if not settings.script:
        return
    wanted = Download("presto.bootstrapScript", settings.script, settings.script_sha256)
    script = node.home / "user-script.sh"
    files.write(script, Downloads(node.aws, settings.mirror).text(wanted, node.home), reader="root")
    try:
        with process.pipe_to(node.home / "node.log") as output:
            process.run(
                "bash",
                script,
                settings.role,
                timeout=LONGEST_BOOT_SECONDS,
                environment=node.aws.environment,
                output=output,
            )
    except process.ProcessError as error:
        raise NodeError(f"{wanted.input} ended with status {error.status}") from None
    finally:
        script.unlink(missing_ok=True)


def leave_out_missing_agents() -> None:
    """Java fails to start if an agent is missing. The bootstrap script may have installed it."""
    kept = []
    for option in files.read(TRINO_ETC / "jvm.config").splitlines():
        agent = folder.agent(option)
        if agent and not Path(agent).exists():
            log.info("jvm.config: the agent %s does not exist and is left out", agent)
        else:
            kept.append(option)
    files.write(TRINO_ETC / "jvm.config", properties.lines(kept), reader=SERVICE_USER)
