"""Renders the Hive metastore's files, and interprets database output."""

from __future__ import annotations

import re
from dataclasses import dataclass
from xml.sax.saxutils import escape

from starburst_node import partitions, paths
from starburst_node.facts import S3Secrets
from starburst_node.render import encryption, properties
from starburst_node.settings import MetastoreSettings

SCHEMA = "3.1.0"
# Hive's default. Trino does not renew a lock while it commits, so a shorter time could let two commits overlap.
LOCK_SECONDS = 300
# The second one expires locks. A client that dies in an Iceberg commit would otherwise lock its table forever.
TASKS = ("events.EventCleanerTask", "txn.AcidHouseKeeperService")
# The formats whose columns are in the database: Hive's default list, and Avro. Only Hive itself reads schema files.
SERDES = (
    "ql.io.orc.OrcSerde",
    "ql.io.parquet.serde.ParquetHiveSerDe",
    "serde2.MetadataTypedColumnsetSerDe",
    "serde2.avro.AvroSerDe",
    "serde2.columnar.ColumnarSerDe",
    "serde2.columnar.LazyBinaryColumnarSerDe",
    "serde2.dynamic_type.DynamicSerDe",
    "serde2.lazy.LazySimpleSerDe",
    "serde2.lazybinary.LazyBinarySerDe",
)
# Hive's schema for MySQL is in Latin-1, and has no place for other characters. These statements convert the
# tables with users' text. An index holds at most 3,072 bytes, so four keys get shorter.
UTF8 = "CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
UTF8_TABLES = (
    *("BUCKETING_COLS", "COLUMNS_V2", "PARTITIONS", "PARTITION_KEYS", "PARTITION_KEY_VALS", "PARTITION_PARAMS"),
    *("PART_COL_STATS", "SDS", "SERDE_PARAMS", "SORT_COLS", "TABLE_PARAMS", "TAB_COL_STATS", "TBLS"),
)
MYSQL_TO_UTF8 = (
    f"ALTER TABLE COLUMNS_V2 MODIFY COLUMN_NAME varchar(766) {UTF8} NOT NULL,",
    # A comment or a partition value could have only 256 characters.
    f"  MODIFY COMMENT text {UTF8};",
    "ALTER TABLE PARTITION_KEY_VALS MODIFY PART_KEY_VAL varchar(767);",
    "ALTER TABLE PARTITIONS DROP KEY UNIQUEPARTITION, ADD UNIQUE UNIQUEPARTITION (PART_NAME(766), TBL_ID);",
    "ALTER TABLE TAB_COL_STATS DROP KEY TAB_COL_STATS_IDX,",
    "  ADD KEY TAB_COL_STATS_IDX (CAT_NAME(32), DB_NAME, TABLE_NAME, COLUMN_NAME(96));",
    "ALTER TABLE PART_COL_STATS DROP KEY PCS_STATS_IDX,",
    "  ADD KEY PCS_STATS_IDX (CAT_NAME(32), DB_NAME, TABLE_NAME, COLUMN_NAME(96), PARTITION_NAME(256));",
    f"ALTER TABLE DBS MODIFY DB_LOCATION_URI varchar(4000) {UTF8} NOT NULL,",
    f"  MODIFY OWNER_NAME varchar(128) {UTF8};",
    *(f"ALTER TABLE {table} CONVERT TO {UTF8};" for table in UTF8_TABLES),
)
# Derby and PostgreSQL refuse a long comment or partition value without a reason. A partition's name has up to 767
# characters, and Derby's `varchar` up to 32,672.
WIDER_COLUMNS = (
    'ALTER TABLE "COLUMNS_V2" ALTER COLUMN "COMMENT" SET DATA TYPE varchar(32672);',
    'ALTER TABLE "PARTITION_KEY_VALS" ALTER COLUMN "PART_KEY_VAL" SET DATA TYPE varchar(767);',
)


@dataclass(frozen=True)
class Dialect:
    # As in the names of Hive's scripts.
    name: str
    driver: str
    default_port: int
    user_tables: str
    quote: str = ""


DIALECTS = {
    "standalone": Dialect("derby", "org.apache.derby.jdbc.EmbeddedDriver", 0, "sys.systables where tabletype='T'"),
    "postgresql": Dialect(
        "postgres",
        "org.postgresql.Driver",
        5432,
        "pg_tables where schemaname not in ('pg_catalog','information_schema')",
        quote='"',
    ),
    "mysql": Dialect(
        "mysql", "com.mysql.cj.jdbc.Driver", 3306, "information_schema.tables where table_schema=database()"
    ),
}

DEFAULT_TLS = "verify"
# Parameters of the URL for each value of `hiveMetastore.tls`. With `verify`, both drivers use Java's trust store.
TLS = {
    "postgresql": {
        "verify": "sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory",
        "require": "sslmode=require",
        "off": "sslmode=disable",
    },
    "mysql": {
        "verify": "sslMode=VERIFY_IDENTITY",
        "require": "sslMode=REQUIRED",
        # Without TLS, MySQL 8 takes a password only if it is encrypted with the server's public key.
        "off": "sslMode=DISABLED&allowPublicKeyRetrieval=true",
    },
}


def port(settings: MetastoreSettings) -> int:
    return settings.metastore_port or DIALECTS[settings.metastore].default_port


def _connection(settings: MetastoreSettings) -> dict[str, str]:
    driver = DIALECTS[settings.metastore].driver
    if settings.metastore == "standalone":
        return {"url": f"jdbc:derby:{paths.DATA}/metastore;create=true", "driver": driver, "user": "APP"}
    url = f"jdbc:{settings.metastore}://{settings.metastore_host}:{port(settings)}/{settings.database}"
    url += f"?{TLS[settings.metastore][settings.tls or DEFAULT_TLS]}"
    return {"url": url, "driver": driver, "user": settings.user}


def site(settings: MetastoreSettings, region: str, password: str, secrets: S3Secrets) -> str:
    connection = _connection(settings)
    config = {
        "javax.jdo.option.ConnectionURL": connection["url"],
        "javax.jdo.option.ConnectionDriverName": connection["driver"],
        "javax.jdo.option.ConnectionUserName": connection["user"],
        "javax.jdo.option.ConnectionPassword": password,
        "metastore.warehouse.dir": f"{settings.root}/warehouse",
        # The defaults are classes of Hive itself, which is not installed.
        "metastore.expression.proxy": "org.apache.hadoop.hive.metastore.DefaultPartitionExpressionProxy",
        "metastore.task.threads.always": ",".join(f"org.apache.hadoop.hive.metastore.{task}" for task in TASKS),
        "metastore.txn.timeout": f"{LOCK_SECONDS}s",
        "metastore.timedout.txn.reaper.interval": "15s",
        # This check compares columns by position, so Iceberg could not drop or move one.
        "metastore.disallow.incompatible.col.type.changes": "false",
        "metastore.serdes.using.metastore.for.schema": ",".join(f"org.apache.hadoop.hive.{name}" for name in SERDES),
        # By default, a client waits ten seconds for an answer, and the metastore retries an error for twenty.
        "metastore.hmshandler.retry.attempts": "3",
        "metastore.hmshandler.retry.interval": "1s",
        # Hive forces this value, and otherwise logs a warning for each connection.
        "datanucleus.autoStartMechanismMode": "ignored",
        "fs.s3.impl": "org.apache.hadoop.fs.s3a.S3AFileSystem",
        "fs.s3a.endpoint.region": region,
        **encryption.of_hadoop(settings),
        "fs.alluxio.impl": "alluxio.hadoop.FileSystem",
        "alluxio.security.login.impersonation.username": "_NONE_",
    }
    if settings.s3_endpoint:
        config["fs.s3a.endpoint"] = settings.s3_endpoint
        if not partitions.is_of_aws(settings.s3_endpoint):
            config["fs.s3a.path.style.access"] = "true"
    if secrets.access_key:
        config |= {"fs.s3a.access.key": secrets.access_key, "fs.s3a.secret.key": secrets.secret_key}
    entries = (
        f"<property><name>{name}</name><value>{escape(text)}</value></property>" for name, text in config.items()
    )
    return properties.lines(["<configuration>", *entries, "</configuration>"])


def sqlline_login(settings: MetastoreSettings, password: str) -> str:
    return properties.write(_connection(settings) | {"password": properties.escape(password)})


def schema_queries(dialect: Dialect) -> list[str]:
    quote = dialect.quote
    of_mysql = (
        "select 'latin' a, count(*) b from information_schema.columns where table_schema=database()"
        f" and upper(table_name) in {UTF8_TABLES} and character_set_name not like 'utf8%';"
    )
    return [
        *([of_mysql] if dialect.name == "mysql" else []),
        f"select 'tables' a, count(*) b from {dialect.user_tables};",
        f"select 'version' a, {quote}SCHEMA_VERSION{quote} b from {quote}VERSION{quote};",
    ]


def schema_creation(dialect: Dialect) -> list[str]:
    """Uses one transaction, so a database with transactional DDL never keeps a partial schema."""
    script = paths.METASTORE / f"scripts/metastore/upgrade/{dialect.name}/hive-schema-{SCHEMA}.{dialect.name}.sql"
    changes = MYSQL_TO_UTF8 if dialect.name == "mysql" else WIDER_COLUMNS
    return ["!autocommit off", f"!run {script}", *changes, "!commit"]


def schema_problem(settings: MetastoreSettings, answer: str) -> str | None:
    """Returns why the database is unusable, given the output of `schema_queries`."""
    host = f"hiveMetastore.host {settings.metastore_host}:{port(settings)}"
    database = f"hiveMetastore.databaseName {settings.database}"
    if settings.metastore == "standalone":
        host = database = "the metastore's volume"
    if version := re.search("'version','(.*)'", answer):
        if version[1] != SCHEMA:
            return f"{database} has a schema of version {version[1]}, not {SCHEMA}"
        is_latin = re.search("'latin','[1-9]", answer)
        steps = "docs/reference/metastores.md#utf-8-in-mysql"
        return f"{database} cannot store all text: convert it as in {steps}" if is_latin else None
    if re.search("'tables','[1-9]", answer):
        return f"{database} has tables, but no schema of a metastore: name an empty database"
    if re.search('to database|Unknown database|database ".*does not exist', answer):
        return f"{database} does not exist, or hiveMetastore.userName may not use it"
    if re.search("authentication failed|Access denied", answer):
        return f"{host} refuses hiveMetastore.userName {settings.user} or its password"
    if settings.tls != "off" and re.search("SSL|PKIX|certificate|Communications link failure", answer):
        return (
            f"{host} does not meet hiveMetastore.tls {settings.tls or DEFAULT_TLS}: add its CA to "
            "network.trustedCertificatesSecretArn, or set tls to require or off"
        )
    error = next((line for line in answer.splitlines() if "Error" in line), "no answer")
    return f"{host}: {error[:120]}"
