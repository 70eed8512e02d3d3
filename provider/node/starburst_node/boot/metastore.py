"""Boots the standalone Hive metastore, backed by Derby on the slot's volume or by the user's database."""

from __future__ import annotations

import contextlib
import tempfile
from functools import partial
from pathlib import Path

from starburst_node import paths, releases
from starburst_node.boot import storage
from starburst_node.boot.services import Services
from starburst_node.constants import METASTORE_PORT
from starburst_node.errors import NodeError
from starburst_node.facts import Download
from starburst_node.node import Node, tolerated
from starburst_node.paths import METASTORE
from starburst_node.render import java, metastore, properties
from starburst_node.settings import MetastoreSettings
from starburst_node.system import files, machine, probes, process, secrets, trust, versions, waiting, web
from starburst_node.system.downloads import Downloads
from starburst_node.system.java import add_to_jar, read_entry
from starburst_node.system.log import log

USER = "metastore"
JAVA = 17
# Each download from a mirror is a process of the AWS CLI.
PARALLEL_DOWNLOADS = 6
# Last on the class path, because it contains its own logging classes.
ALLUXIO_CLIENT = METASTORE / "alluxio-client.jar"
OPTIONS = METASTORE / "conf/java-options"
SQL_MODE = b"SET @@session.sql_mode=ANSI_QUOTES"
STRICT_SQL_MODE = b"SET @@session.sql_mode='ANSI_QUOTES,STRICT_TRANS_TABLES'"
SETS_SQL_MODE = [f"org/apache/hadoop/hive/metastore/{name}.class" for name in ("MetaStoreDirectSql", "ObjectStore")]


def boot(node: Node, settings: MetastoreSettings) -> None:
    node.begin("installing packages")
    installed = waiting.in_background(lambda: _install(Downloads(node.aws, settings.mirror), settings))
    machine.install(machine.java_package(JAVA))
    versions.log_in_background()
    machine.add_user(USER, METASTORE)
    installed.result()
    storage.take_only_slot(node)
    node.begin("preparing the database")
    password = secrets.read(node.aws, settings.password_secret, "password")
    site = metastore.site(settings, node.aws.region, password, secrets.of_s3(node.aws, settings))
    files.write(METASTORE / "conf/metastore-site.xml", site, reader=USER)
    files.write(METASTORE / "conf/sql", metastore.sqlline_login(settings, password), reader=USER)
    files.write(OPTIONS, properties.lines(trust.java_options(node.aws, settings, JAVA)))
    _prepare_database(settings)
    node.begin("starting the metastore")
    server = ("org.apache.hadoop.hive.metastore.HiveMetaStore", "-p", str(METASTORE_PORT))
    machine.start("metastore", USER, _java(f"-Xmx{machine.memory_mib() // 2}m", *server))
    Services().wait_for("metastore", probes.metastore_answers, 180, "the metastore does not answer")


def _install(downloads: Downloads, settings: MetastoreSettings) -> None:
    if not METASTORE.is_dir():
        new = METASTORE.with_suffix(".new")
        archive, *jars = releases.pinned("metastore", "packages.mirrorUri")
        with tempfile.TemporaryDirectory(dir=paths.HOME) as folder:
            fetches = [partial(downloads.fetch, jar, Path(folder, jar.name)) for jar in jars]
            waiting.in_parallel([partial(downloads.unpack, archive, new), *fetches], PARALLEL_DOWNLOADS)
            for old in (*new.glob("lib/guava-19*"), *new.glob("lib/derby-10.10*")):
                old.unlink()
            for jar in jars:
                Path(folder, jar.name).rename(new / "lib" / jar.name)
        new.rename(METASTORE)
    if not ALLUXIO_CLIENT.exists():
        [client] = releases.pinned("alluxio-client", "packages.mirrorUri")
        # Mirrors and images from older plugins lack it.
        with tolerated("tables at alluxio:// cannot be created"):
            downloads.ensure_listed(client, METASTORE)
            downloads.fetch(client, ALLUXIO_CLIENT)
    if settings.metastore == "mysql":
        _keep_strict_mode()
    if settings.metastore == "mysql" and settings.driver:
        for old in METASTORE.glob("lib/mysql*"):
            old.unlink()
        driver = Download("hiveMetastore.mysqlDriverUri", settings.driver, settings.driver_sha256)
        downloads.fetch(driver, METASTORE / "lib/mysql.jar")


def _keep_strict_mode() -> None:
    """Hive's statement ends MySQL's strict mode. Text that does not fit its column would then be cut or altered."""
    # In a class file, a string follows its length.
    old, new = (len(text).to_bytes(2, "big") + text for text in (SQL_MODE, STRICT_SQL_MODE))
    for jar in METASTORE.glob("lib/hive-standalone-metastore-*.jar"):
        add_to_jar(jar, {name: (read_entry(jar, name) or b"").replace(old, new) for name in SETS_SQL_MODE})


def _java(*arguments: str) -> list[str]:
    return [
        f"{machine.java_home(JAVA)}/bin/java",
        f"@{OPTIONS}",
        "-XX:+ExitOnOutOfMemoryError",
        "-Dlog4j2.level=WARN",
        # For Hive's own logging configuration. Its default is a file in /tmp, which is in memory.
        "-Dmetastore.root.logger=console",
        "-Dmetastore.log.level=WARN",
        "-Dderby.stream.error.field=java.lang.System.err",
        "-cp",
        f"{METASTORE}/conf:{METASTORE}/lib/*:{ALLUXIO_CLIENT}",
        *java.OPENS,
        *java.opens("java.net"),
        *arguments,
    ]


def _prepare_database(settings: MetastoreSettings) -> None:
    """Creates the schema in an empty database. Never modifies an existing schema."""
    if settings.metastore == "standalone":
        files.give(USER, paths.DATA)
    else:
        host, port = settings.metastore_host, metastore.port(settings)
        waiting.until(lambda: web.listens(host, port), 60, f"hiveMetastore.host {host}:{port} cannot be reached")
    dialect = metastore.DIALECTS[settings.metastore]
    answer = _sql(metastore.schema_queries(dialect))
    if "'tables','0'" in answer:
        log.info("creating the schema")
        errors = [line for line in _sql(metastore.schema_creation(dialect)).splitlines() if line.startswith("Error")]
        for error in errors:
            log.info("%s", error)
        answer = properties.lines(errors) + _sql(metastore.schema_queries(dialect))
    if problem := metastore.schema_problem(settings, answer):
        raise NodeError(problem)


def _sql(statements: list[str]) -> str:
    """Runs SQL through the metastore's driver. Returns the output and errors."""
    script = METASTORE / "statements"
    files.write(script, properties.lines(["!set outputformat csv", f"!properties {METASTORE}/conf/sql", *statements]))
    command = _java("sqlline.SqlLine", "--silent=true", f"--run={script}")
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        with contextlib.suppress(process.ProcessError):
            process.run(*command, user=USER, timeout=900, output=output)
        output.seek(0)
        return output.read()
