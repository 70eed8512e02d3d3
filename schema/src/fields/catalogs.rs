//! The field `catalogs`: what Trino reads beside the catalog `hive`. Each connector has its own form; the core makes property
//! files of them.

use crate::field::{Constraint, Effect, Field, Form, Kind, Parameter, ParameterEncoding, QUERY_NODES};
use crate::format::Format;

/// The form for connectors that have none of their own.
pub const ANY: &str = "connector";

/// Properties that the other inputs do not cover.
const PROPERTIES: Field = Field::new("properties", Kind::Map)
    .constraints(&[Constraint::Keys(Format::PropertyName)])
    .doc("Further properties of the connector by name, as in Trino's documentation. Absent: none.")
    .example("{\"case-insensitive-name-matching\": \"true\"}");
/// The same for values that nobody may read.
const SECRET_PROPERTIES: Field = Field::new("secretProperties", Kind::Map)
    .constraints(&[Constraint::Keys(Format::PropertyName), Constraint::Values(Format::Arn("secretsmanager"))])
    .doc(
        "Properties whose values are secret: the ARN of a Secrets Manager secret for each name. The text of the secret is \
         the value; `ARN:key::` takes one key of a JSON secret. Absent: none.",
    )
    .example("{\"connection-password\": \"arn:aws:secretsmanager:eu-central-1:123456789012:secret:crm-AbCdEf\"}");

/// What the connectors for tables in S3 have in common.
const METASTORE: Field = Field::new("metastore", Kind::Text)
    .constraints(&[Constraint::Form(Format::Metastore)])
    .doc(
        "`glue` for AWS Glue, or the URI of another Hive metastore, such as `thrift://metastore.example.com:9083`. Absent: \
         the cluster's metastore.",
    )
    .example("\"glue\"");
const LAKE: &[Field] = &[METASTORE, PROPERTIES, SECRET_PROPERTIES];

const ICEBERG: &[Field] = &[
    METASTORE.doc(
        "`glue` for AWS Glue, the URI of another Hive metastore, such as `thrift://metastore.example.com:9083`, or the \
         `https://` URI of an Iceberg REST catalog. Absent: the cluster's metastore.",
    ),
    PROPERTIES,
    SECRET_PROPERTIES,
];

/// What the connectors for databases have in common.
const HOST: Field = Field::new("host", Kind::Text)
    .required()
    .constraints(&[Constraint::Form(Format::Host)])
    .doc("Host of the database, or `HOST:PORT`.")
    .example("\"db.example.com\"");
const PORT: Field = Field::new("port", Kind::Integer).constraints(&[Constraint::Range(1, 65535)]).example("5432");
const USER_NAME: Field = Field::new("userName", Kind::Text)
    .required()
    .constraints(&[Constraint::Length(1, 128)])
    .doc("User of the database.")
    .example("\"trino\"");
const PASSWORD_SECRET_ARN: Field = Field::new("passwordSecretArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .doc(
        "ARN of a Secrets Manager secret with the password: its text, the key `password` of a JSON secret as Amazon RDS \
         keeps it, or the key in `ARN:key::`. Absent: no password.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:crm-AbCdEf\"");

/// How a database is reached, also that of the metastore.
pub(super) const TLS_MODES: &[&str] = &["verify", "require", "off"];
pub(super) const TLS_DOC: &str = "TLS to the database. `verify` demands it and checks the certificate and the host name; see \
    `network.trustedCertificatesSecretArn`. `require` demands it and checks nothing. `off` uses none. Absent: TLS without \
    checks, if the server offers it.";
const TLS: Field = Field::new("tls", Kind::Choice(TLS_MODES)).doc(TLS_DOC).example("\"verify\"");

const POSTGRESQL: &[Field] = &[
    HOST,
    PORT.doc("Port of the database. Absent: 5432."),
    Field::new("database", Kind::Text)
        .required()
        .constraints(&[Constraint::Length(1, 63), Constraint::Form(Format::DatabaseName)])
        .doc("Name of the database. A catalog reads one database.")
        .example("\"crm\""),
    USER_NAME,
    PASSWORD_SECRET_ARN,
    TLS,
    PROPERTIES,
    SECRET_PROPERTIES,
];
const MYSQL: &[Field] = &[
    HOST,
    PORT.doc("Port of the server. Absent: 3306.").example("3306"),
    USER_NAME,
    PASSWORD_SECRET_ARN,
    TLS,
    PROPERTIES,
    SECRET_PROPERTIES,
];

/// Connectors that need nothing but their name.
const PLAIN: &[Field] = &[PROPERTIES, SECRET_PROPERTIES];

/// The connectors, in the order in which documentation lists them.
pub static CONNECTORS: &[Form] = &[
    Form {
        name: "hive",
        doc: "Hive tables in S3, from another metastore than those of the catalog `hive`.",
        fields: LAKE,
    },
    Form { name: "iceberg", doc: "Iceberg tables in S3.", fields: ICEBERG },
    Form { name: "delta", doc: "Delta Lake tables in S3.", fields: LAKE },
    Form { name: "postgresql", doc: "A PostgreSQL database.", fields: POSTGRESQL },
    Form { name: "mysql", doc: "All databases of a MySQL or MariaDB server.", fields: MYSQL },
    Form { name: "memory", doc: "Tables in the memory of the workers, which are lost with them.", fields: PLAIN },
    Form { name: "tpch", doc: "Generated tables of the TPC-H benchmark.", fields: PLAIN },
    Form {
        name: ANY,
        doc: "Any other connector of Trino, by its name and properties.",
        fields: &[
            Field::new("name", Kind::Text)
                .required()
                .constraints(&[Constraint::Form(Format::PropertyName)])
                .doc("Value of `connector.name` in Trino's documentation.")
                .example("\"clickhouse\""),
            PROPERTIES,
            SECRET_PROPERTIES,
        ],
    },
];

/// `catalogs`.
pub static CATALOGS: Field = Field::new("catalogs", Kind::Named(CONNECTORS))
    .effect(Effect::Roll(QUERY_NODES))
    .parameter(Parameter::text("Catalogs").encoding(ParameterEncoding::Json))
    .doc(
        "Catalogs of Trino by name, beside the cluster's own catalog `hive`. Each has exactly one connector. A name has \
         lower-case letters, digits, hyphens and underscores. Absent: none.",
    )
    .example("{\"lake\": {\"iceberg\": {\"metastore\": \"glue\"}}, \"bench\": {\"tpch\": {}}}");

/// All fields of this section, in order.
pub static FIELDS: &[&Field] = &[&CATALOGS];
