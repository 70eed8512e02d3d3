//! Fields of section `presto`: the query engine.

use super::access;
use crate::field::{
    COORDINATORS, Constraint, Effect, Field, Kind, Parameter, ParameterEncoding, ParameterType, QUERY_NODES, Role,
    WORKERS,
};
use crate::format::Format;

/// `presto.httpPort`.
pub static HTTP_PORT: Field = Field::new("presto.httpPort", Kind::Integer)
    .default_integer(8080)
    .constraints(&[Constraint::Range(1, 65535)])
    .node_setting("port", &[Role::Worker, Role::Coordinator, Role::Superset])
    .effect(Effect::Restart)
    .parameter(Parameter::number("PrestoHttpPort").aliases(&["StarburstHttpPort"]))
    .doc("HTTP port of coordinators and workers, 1 to 65535: web interface, JDBC and REST.")
    .example("8080");

/// `presto.https.port`.
pub static HTTPS_PORT: Field = Field::new("presto.https.port", Kind::Integer)
    .default_integer(8443)
    .constraints(&[Constraint::Range(1, 65535)])
    .node_setting("https_port", COORDINATORS)
    .parameter(Parameter::number("PrestoHttpsPort"))
    .doc(
        "HTTPS port of the coordinators, 1 to 65535. Has no effect without a certificate. With `presto.internalTls`, \
         workers use it too, and changing it restarts the cluster.",
    )
    .example("8443");

/// `presto.https.certificateSecretArn`.
pub static HTTPS_CERTIFICATE_SECRET_ARN: Field = Field::new("presto.https.certificateSecretArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .parameter(Parameter::text("PrestoHttpsCertificateSecretArn"))
    .doc(
        "ARN of a Secrets Manager secret with the certificate chain and private key in PEM format. Turning HTTPS on \
         or off replaces the coordinators. Default: no HTTPS, unless `presto.https.certificateArn` is set.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:presto-tls-AbCdEf\"");

/// `presto.https.certificateArn`.
pub static HTTPS_CERTIFICATE_ARN: Field = Field::new("presto.https.certificateArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("acm"))])
    .parameter(Parameter::text("CertificateArn"))
    .doc(
        "ARN of an exportable AWS Certificate Manager certificate to use instead of a secret. Renewals are applied \
         automatically. Turning HTTPS on or off replaces the coordinators. Default: none.",
    )
    .example("\"arn:aws:acm:eu-central-1:123456789012:certificate/12345678-1234-1234-1234-123456789012\"");

/// `presto.dns.name`.
pub static DNS_NAME: Field = Field::new("presto.dns.name", Kind::Text)
    .constraints(&[Constraint::Form(Format::DnsName)])
    .parameter(Parameter::text("DnsName"))
    .doc(
        "DNS name of the cluster, used in `coordinatorUrl`. The certificate must be valid for it. With authentication \
         enabled, changing it replaces the Superset node. If unset, clients use the IP address.",
    )
    .example("\"trino.corp.example\"");

/// `presto.dns.hostedZoneId`.
pub static DNS_HOSTED_ZONE_ID: Field = Field::new("presto.dns.hostedZoneId", Kind::Text)
    .constraints(&[Constraint::Form(Format::HostedZone)])
    .parameter(Parameter::text("HostedZoneId"))
    .doc(
        "Route 53 hosted zone in which the stack creates a record that points the DNS name at `coordinatorAddress`. \
         If unset, create the record yourself.",
    )
    .example("\"Z0123456789ABCDEFGHIJ\"");

/// `presto.internalTls`.
pub static INTERNAL_TLS: Field = Field::new("presto.internalTls", Kind::Bool)
    .default_bool(false)
    .node_setting("internal_tls", QUERY_NODES)
    .effect(Effect::Restart)
    .parameter(Parameter::yes_no("InternalTls"))
    .doc("Whether Trino encrypts the traffic between its nodes. It needs a certificate and `presto.dns.name`.")
    .example("true");

/// `presto.allowExternalAccessOnHttp`.
pub static ALLOW_EXTERNAL_ACCESS_ON_HTTP: Field = Field::new("presto.allowExternalAccessOnHttp", Kind::Bool)
    .default_bool(false)
    .parameter(Parameter::yes_no("AllowExternalAccessOnHttp"))
    .doc(
        "Whether the networks in `presto.externalAccessCidrs` can reach Trino's port (the HTTPS port if a certificate \
         is set). Otherwise only the subnet can.",
    )
    .example("true");

/// `presto.externalAccessCidrs`.
pub static EXTERNAL_ACCESS_CIDRS: Field = Field::new("presto.externalAccessCidrs", Kind::Set)
    .constraints(&[Constraint::Items(1, 200), Constraint::Form(Format::Cidr)])
    .parameter(
        Parameter::text("ExternalAccessCidrs")
            .kind(ParameterType::CommaDelimitedList)
            .encoding(ParameterEncoding::CommaList),
    )
    .doc(
        "Up to 200 networks in CIDR notation that can reach Trino from outside the subnet. Required with \
         `presto.allowExternalAccessOnHttp`. Alluxio and Superset have separate inputs. Default: none.",
    )
    .example("[\"203.0.113.0/24\"]");

/// `presto.loadBalancerCidrs`.
pub static LOAD_BALANCER_CIDRS: Field = Field::new("presto.loadBalancerCidrs", Kind::Set)
    .constraints(&[Constraint::Items(0, 10), Constraint::Form(Format::Cidr)])
    .node_setting("load_balancers", COORDINATORS)
    .parameter(Parameter::text("LoadBalancerCidrs").encoding(ParameterEncoding::CommaList))
    .doc(
        "Up to ten networks of HTTP load balancers, in CIDR notation. They can reach Trino, which takes each \
         client's address from their header `X-Forwarded-For`. Default: none.",
    )
    .example("[\"10.0.8.0/27\", \"10.0.8.32/27\"]");

/// `presto.coordinatorConfiguration`.
pub static COORDINATOR_CONFIGURATION: Field = Field::new("presto.coordinatorConfiguration", Kind::Folder)
    .constraints(&[Constraint::Form(Format::S3UriOrPath)])
    .node_setting("configuration", COORDINATORS)
    .parameter(
        Parameter::text("AdditionalCoordinatorConfigurationURI")
            .aliases(&["AdditionalConfigurationURI", "AdditionalConfigsUri"])
            .encoding(ParameterEncoding::UploadedUri),
    )
    .doc(
        "Configuration files of the coordinators, with `etc/` as the top-level folder: the `s3://` URI of a zip \
         archive, or a local folder or archive, which the provider uploads. Default: only the preconfigured files.",
    )
    .example("\"s3://my-bucket/coordinator.zip\"");

/// `presto.coordinatorConfigurationSha256`.
pub static COORDINATOR_CONFIGURATION_SHA256: Field = Field::new("presto.coordinatorConfigurationSha256", Kind::Text)
    .constraints(&[Constraint::Form(Format::Sha256)])
    .node_setting("configuration_sha256", COORDINATORS)
    .parameter(Parameter::text("CoordinatorConfigurationSha256"))
    .doc(
        "SHA-256 of the archive at the `s3://` URI in `presto.coordinatorConfiguration`, in hexadecimal. \
         Nodes reject a file that does not match. If unset, nodes check only files that the provider uploads.",
    )
    .example("\"0000000000000000000000000000000000000000000000000000000000000000\"");

/// `presto.workerConfiguration`.
pub static WORKER_CONFIGURATION: Field = Field::new("presto.workerConfiguration", Kind::Folder)
    .constraints(&[Constraint::Form(Format::S3UriOrPath)])
    .node_setting("configuration", WORKERS)
    .parameter(Parameter::text("AdditionalWorkersConfigurationURI").encoding(ParameterEncoding::UploadedUri))
    .doc(
        "Configuration files of the workers, with `etc/` as the top-level folder: the `s3://` URI of a zip archive, or \
         a local folder or archive, which the provider uploads. Default: only the preconfigured files.",
    )
    .example("\"s3://my-bucket/worker.zip\"");

/// `presto.workerConfigurationSha256`.
pub static WORKER_CONFIGURATION_SHA256: Field = Field::new("presto.workerConfigurationSha256", Kind::Text)
    .constraints(&[Constraint::Form(Format::Sha256)])
    .node_setting("configuration_sha256", WORKERS)
    .parameter(Parameter::text("WorkerConfigurationSha256"))
    .doc(
        "SHA-256 of the archive at the `s3://` URI in `presto.workerConfiguration`, in hexadecimal. \
         Nodes reject a file that does not match. If unset, nodes check only files that the provider uploads.",
    )
    .example("\"0000000000000000000000000000000000000000000000000000000000000000\"");

/// `presto.bootstrapScript`.
pub static BOOTSTRAP_SCRIPT: Field = Field::new("presto.bootstrapScript", Kind::File)
    .constraints(&[Constraint::Form(Format::S3UriOrPath)])
    .node_setting("script", QUERY_NODES)
    .parameter(Parameter::text("BootstrapScriptURI").encoding(ParameterEncoding::UploadedUri))
    .doc(
        "Bash script that coordinators and workers run before Trino starts: an `s3://` URI, or a local file, which \
         the provider uploads. Its argument is `coordinator` or `worker`. Default: none.",
    )
    .example("\"s3://my-bucket/bootstrap.sh\"");

/// `presto.bootstrapScriptSha256`.
pub static BOOTSTRAP_SCRIPT_SHA256: Field = Field::new("presto.bootstrapScriptSha256", Kind::Text)
    .constraints(&[Constraint::Form(Format::Sha256)])
    .node_setting("script_sha256", QUERY_NODES)
    .parameter(Parameter::text("BootstrapScriptSha256"))
    .doc(
        "SHA-256 of the script at the `s3://` URI in `presto.bootstrapScript`, in hexadecimal. \
         Nodes reject a file that does not match. If unset, nodes check only files that the provider uploads.",
    )
    .example("\"0000000000000000000000000000000000000000000000000000000000000000\"");

/// `presto.licenseUri`.
pub static LICENSE_URI: Field = Field::new("presto.licenseUri", Kind::Text)
    .constraints(&[Constraint::Form(Format::S3Uri)])
    .node_setting("license", QUERY_NODES)
    .parameter(Parameter::text("LicenseURI"))
    .doc("`s3://` URI of a Starburst license file, for distributions that need one. Default: none.")
    .example("\"s3://my-bucket/starburstdata.license\"");

/// `presto.licenseSha256`.
pub static LICENSE_SHA256: Field = Field::new("presto.licenseSha256", Kind::Text)
    .constraints(&[Constraint::Form(Format::Sha256)])
    .node_setting("license_sha256", QUERY_NODES)
    .parameter(Parameter::text("LicenseSha256"))
    .doc(
        "SHA-256 of the file in `presto.licenseUri`, in hexadecimal. \
         Nodes reject a file that does not match. If unset, nodes do not check it.",
    )
    .example("\"0000000000000000000000000000000000000000000000000000000000000000\"");

/// `presto.exchangeUri`.
pub static EXCHANGE_URI: Field = Field::new("presto.exchangeUri", Kind::Text)
    .constraints(&[Constraint::Form(Format::S3Mount)])
    .node_setting("exchange", QUERY_NODES)
    // A worker fails the tasks of a coordinator whose exchange it lacks.
    .effect(Effect::Restart)
    .parameter(Parameter::text("ExchangeURI"))
    .doc(
        "S3 folder for the data that workers exchange. Enables fault-tolerant execution: if a worker is lost, Trino \
         retries its tasks and queries continue. If unset, those queries fail.",
    )
    .example("\"s3://my-bucket/exchange\"");

/// `presto.spill`.
pub static SPILL: Field = Field::new("presto.spill", Kind::Bool)
    .default_bool(false)
    .node_setting("spill", QUERY_NODES)
    // A worker that spills fails the joins of a coordinator that does not.
    .effect(Effect::Restart)
    .parameter(Parameter::yes_no("Spill"))
    .doc(
        "Whether joins, aggregations, sorts and windows that exceed a worker's memory go on with its disk. Needs \
         `ec2.workerVolume`, or a cache on the instance store.",
    )
    .example("true");

/// `presto.spoolingUri`.
pub static SPOOLING_URI: Field = Field::new("presto.spoolingUri", Kind::Text)
    .constraints(&[Constraint::Form(Format::S3Mount)])
    .node_setting("spooling", QUERY_NODES)
    // A worker that cannot spool fails the queries of a coordinator that does.
    .effect(Effect::Restart)
    .parameter(Parameter::text("SpoolingURI"))
    .doc(
        "S3 folder for large results, which clients then fetch faster. It must be outside the root mount and the data \
         buckets. If unset, results pass through the coordinator as plain JSON.",
    )
    .example("\"s3://my-bucket/spooling\"");

/// `presto.spoolingMode`.
pub static SPOOLING_MODE: Field = Field::new("presto.spoolingMode", Kind::Choice(&["coordinator", "storage"]))
    .default_text("coordinator")
    .node_setting("spooling_mode", QUERY_NODES)
    .effect(Effect::Restart)
    .parameter(Parameter::text("SpoolingMode"))
    .doc(
        "Where clients fetch the results of `presto.spoolingUri`: from the `coordinator`, or with `storage` from S3, \
         which they must then reach.",
    )
    .example("\"storage\"");

/// `presto.distribution`.
pub static DISTRIBUTION: Field = Field::new("presto.distribution", Kind::Choice(&["trino", "prestodb", "prestosql"]))
    .node_setting("distribution", &[Role::Worker, Role::Coordinator, Role::Superset])
    .effect(Effect::Restart)
    .parameter(Parameter::text("PrestoDistribution"))
    .doc(
        "The query engine: `trino`, `prestodb`, or `prestosql`, which needs `presto.packageUri`. A node fails its \
         boot if the package contains another one. If unset, nodes run Trino, or whatever that package contains.",
    )
    .example("\"prestodb\"");

/// `presto.release`.
pub static RELEASE: Field = Field::new("presto.release", Kind::Text)
    .constraints(&[Constraint::Form(Format::PrestoDbRelease)])
    .node_setting("release", QUERY_NODES)
    .effect(Effect::Restart)
    .parameter(Parameter::text("PrestoRelease"))
    .doc(
        "PrestoDB release to install, if `presto.distribution` is `prestodb`. If unset, a new cluster gets 0.296, and \
         then keeps that release.",
    )
    .example("\"0.296\"");

/// `presto.version`.
pub static VERSION: Field = Field::new("presto.version", Kind::Integer)
    .constraints(&[Constraint::Range(476, 999)])
    .node_setting("version", QUERY_NODES)
    .effect(Effect::Restart)
    .parameter(Parameter::text("PrestoVersion"))
    .computed()
    .doc(
        "Trino release to install. For other engines, see `presto.distribution` and `presto.packageUri`. If unset, a \
         new cluster gets 483, or a later release if `packages.mirrorUri` has only that, and then keeps its release. \
         To upgrade without an outage, see `ec2.rollingUpdate.strategy`.",
    )
    .example("483");

/// `presto.packageUri`.
pub static PACKAGE_URI: Field = Field::new("presto.packageUri", Kind::Text)
    .constraints(&[Constraint::Form(Format::Uri)])
    .node_setting("presto", QUERY_NODES)
    .effect(Effect::Restart)
    .parameter(Parameter::text("PrestoPackageURI"))
    .doc(
        "URI of the distribution to install, a `.tar.gz` archive with `bin/launcher` (Trino, Starburst, \
         PrestoSQL, PrestoDB). Default: the distribution that the template pins.",
    )
    .example("\"s3://my-bucket/trino-server-476.tar.gz\"");

/// `presto.packageSha256`.
pub static PACKAGE_SHA256: Field = Field::new("presto.packageSha256", Kind::Text)
    .constraints(&[Constraint::Form(Format::Sha256)])
    .node_setting("presto_sha256", QUERY_NODES)
    .effect(Effect::Restart)
    .parameter(Parameter::text("PrestoPackageSha256"))
    .doc(
        "SHA-256 of the engine's archive, in hexadecimal. Nodes check it before they install the archive. If unset, \
         nodes check only Trino 476, 483 and 484, and PrestoDB 0.287 and 0.296.",
    )
    .example("\"0000000000000000000000000000000000000000000000000000000000000000\"");

/// The guards that nodes add to the engine, each with what can go wrong without it.
pub const GUARD_RISKS: [(&str, &str); 18] = [
    (
        "cache-keys",
        "caches confuse different files with equal paths or times, so a query can read or delete the wrong ones",
    ),
    ("optimizer-rules", "IN and CASE can match NULL, and FULL JOIN can lose a row"),
    (
        "hive-columns",
        "a Hive table can show NULL or another column's values after DROP COLUMN or RENAME COLUMN, and change values \
         that its format cannot store",
    ),
    ("table-folders", "two tables can share a folder, so that dropping one deletes the other's files"),
    ("repeated-commits", "with task retries, a write to an Iceberg table can add its rows twice"),
    ("deletion-vectors", "a Delta Lake table with deletion vectors can lose rows, keep deleted ones or double them"),
    ("iceberg-commits", "PrestoDB and PrestoSQL can lose one of two concurrent commits to an Iceberg table"),
    ("transactional-tables", "PrestoDB shows transactional (ACID) Hive tables as empty"),
    ("hive-buckets", "other engines miss rows that PrestoDB inserts into a table with bucketing_version=2"),
    ("partition-projection", "PrestoDB shows tables with Athena's partition projection as empty"),
    (
        "parquet-types",
        "PrestoDB misreads Parquet's nanoseconds and UUIDs, and decimals of another scale than the column's",
    ),
    ("iceberg-evolution", "PrestoDB misreads an Iceberg table after some renames, and after a new partition field"),
    ("iceberg-updates", "PrestoDB's UPDATE cuts the microseconds of other columns in an Iceberg table"),
    ("text-filters", "PrestoDB lets MySQL and PostgreSQL compare text by their own collation, which loses rows"),
    ("alluxio-reads", "a catalog that sends its requests to Alluxio's S3 interface can read outdated or mixed data"),
    ("block-ids", "Alluxio's master can use a block's ID again, so a file can show another file's data"),
    ("read-only-glue", "statements can change the files of tables in AWS Glue, although the program lists no database"),
    (
        "grants",
        "a writer can use any location, and so read and delete all tables, and under `rules`, a reader can roll one back",
    ),
];

/// The names of [`GUARD_RISKS`].
const GUARDS: &[&str] = &{
    let (mut names, mut at) = ([""; GUARD_RISKS.len()], 0);
    while at < names.len() {
        names[at] = GUARD_RISKS[at].0;
        at += 1;
    }
    names
};

/// `presto.disabledGuards`.
pub static DISABLED_GUARDS: Field = Field::new("presto.disabledGuards", Kind::Set)
    .constraints(&[Constraint::Items(0, GUARDS.len()), Constraint::Form(Format::OneOf(GUARDS))])
    .node_setting("disabled_guards", QUERY_NODES)
    .parameter(Parameter::text("DisabledGuards").encoding(ParameterEncoding::CommaList))
    .doc(
        "Guards against wrong results and lost data that nodes do without. A node fails its boot if it cannot add a \
         guard to the engine, as can happen with `presto.packageUri` or an untested release. Default: none.",
    )
    .example("[\"optimizer-rules\"]");

/// `presto.checks`.
pub static CHECKS: Field = Field::new("presto.checks", Kind::List)
    .constraints(&[Constraint::Items(0, 50), Constraint::Lines])
    .parameter(Parameter::text("Checks").encoding(ParameterEncoding::Json))
    .doc(
        "Read-only queries that must pass on the new nodes of a blue/green update before clients reach them. A check \
         fails with an error, or with the single value `false` or `NULL`. See `ec2.rollingUpdate.strategy`. \
         Default: none.",
    )
    .example("[\"SELECT count(*) > 0 FROM lake.sales.orders\"]");

/// All fields of this section, in order.
pub static FIELDS: &[&Field] = &[
    &HTTP_PORT,
    &HTTPS_PORT,
    &HTTPS_CERTIFICATE_SECRET_ARN,
    &HTTPS_CERTIFICATE_ARN,
    &DNS_NAME,
    &DNS_HOSTED_ZONE_ID,
    &access::OIDC_ISSUER,
    &access::OIDC_CLIENT_ID,
    &access::OIDC_CLIENT_SECRET_ARN,
    &access::OIDC_PRINCIPAL_FIELD,
    &access::OIDC_SCOPES,
    &access::OIDC_USE_USERINFO_ENDPOINT,
    &access::OIDC_ADDITIONAL_AUDIENCES,
    &access::PASSWORDS,
    &access::GROUPS,
    &access::GROUPS_FILE,
    &access::GRANTS,
    &access::ADMINS,
    &access::RULES,
    &access::RULES_SHA256,
    &access::LDAP_URL,
    &access::LDAP_BIND_DN,
    &access::LDAP_PASSWORD_SECRET_ARN,
    &access::LDAP_USER_BASE_DN,
    &access::LDAP_USER_FILTER,
    &access::LDAP_GROUP_BASE_DN,
    &INTERNAL_TLS,
    &ALLOW_EXTERNAL_ACCESS_ON_HTTP,
    &EXTERNAL_ACCESS_CIDRS,
    &LOAD_BALANCER_CIDRS,
    &COORDINATOR_CONFIGURATION,
    &COORDINATOR_CONFIGURATION_SHA256,
    &WORKER_CONFIGURATION,
    &WORKER_CONFIGURATION_SHA256,
    &BOOTSTRAP_SCRIPT,
    &BOOTSTRAP_SCRIPT_SHA256,
    &LICENSE_URI,
    &LICENSE_SHA256,
    &EXCHANGE_URI,
    &SPILL,
    &SPOOLING_URI,
    &SPOOLING_MODE,
    &DISTRIBUTION,
    &RELEASE,
    &VERSION,
    &PACKAGE_URI,
    &PACKAGE_SHA256,
    &DISABLED_GUARDS,
    &CHECKS,
];
