//! Builds Trino's property files from the `catalogs` input and encodes them for the nodes. Each node fills in the
//! values that only it knows, such as the metastore address.
//!
//! Source of the properties: Trino's documentation, the page of each connector and "Metastores".

use std::collections::BTreeSet;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use starburst_schema::fields::catalogs::{ANY, CATALOGS};
use starburst_schema::fields::hive_metastore;
use starburst_schema::format::host_and_port;

use super::connectors::loaded_name;
use super::connectors::{Connector, connectors};
use super::effective::Inputs;
use super::passwords;
use super::properties::escape;
use crate::old_stacks::features::Feature;
use crate::partition;
use crate::path::Path;
use crate::stack::token::sha256;
use crate::template::SHORT_DIGEST_LENGTH;
use crate::value::Value;

/// Value of the `CatalogManagement` parameter when Trino applies catalog changes without a restart.
pub const DYNAMIC: &str = "dynamic";
/// Database user and password properties. Trino can be configured to read both from a file.
const LOGIN: [&str; 2] = ["connection-user", "connection-password"];
/// ARN suffix that makes nodes read the `username` key of a JSON secret instead of `password`.
const USERNAME: &str = "#username";
/// Replaces `tls: off` in [`for_nodes`]. Without TLS, MySQL 8 takes a password only if its public key encrypts it.
const OFF_WITH_PUBLIC_KEY: &str = "off, with the public key";
/// The property with which a program chooses its own credential provider.
const PROVIDER: &str = "credential-provider.type";
/// Maximum size of the ARNs of the secrets that become variables, in bytes. They are part of the nodes' user data.
pub const LONGEST_ARNS: usize = 1400;
/// The input of an Iceberg catalog in Amazon S3 Tables.
pub const TABLE_BUCKET: &str = "tableBucketArn";
/// Properties that select a metastore explicitly.
pub const METASTORES: [&str; 3] = ["hive.metastore", "hive.metastore.uri", "iceberg.catalog.type"];

/// A line of a property file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Line {
    /// A property and its value.
    Property(String, String),
    /// A property and the ARN of the secret with its value. Trino gets it as an environment variable at startup.
    Secret(String, String),
    /// A database user and the ARN of the password secret. Trino reads both from a file when it creates the catalog.
    Login(String, String),
    /// S3 access with the cluster's endpoint and keys. Tables under the root mount are read through the cache, except
    /// with Delta Lake.
    S3,
    /// Region and warehouse of AWS Glue.
    Glue,
    /// The address of the cluster's metastore.
    Metastore,
    /// Signed requests to S3 Tables, with the stack's role unless the catalog has its own.
    Tables,
}

impl Line {
    /// Returns the property name; `None` for a directive that the node expands.
    #[must_use]
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Property(name, _) | Self::Secret(name, _) => Some(name),
            _ => None,
        }
    }

    /// Encodes the line for nodes, with `!` before directives. Variable names are derived from the secret's ARN, so
    /// they stay stable when other secrets are added or removed.
    fn text(&self) -> String {
        match self {
            Self::Property(name, value) => format!("{name}={}", escaped(value)),
            Self::Secret(name, arn) => {
                format!("{name}=${{ENV:CATALOG_{}}}", &sha256(arn.as_bytes())[..SHORT_DIGEST_LENGTH])
            }
            Self::Login(user, arn) => format!("!login {arn} {}", escaped(user)),
            Self::S3 => "!s3".to_owned(),
            Self::Glue => "!glue".to_owned(),
            Self::Tables => "!tables".to_owned(),
            Self::Metastore => "!metastore".to_owned(),
        }
    }
}

impl Connector<'_> {
    /// Returns one of its inputs.
    #[must_use]
    pub fn value(&self, key: &str) -> &Value {
        self.fields.at(&Path::root().key(key))
    }

    fn text(&self, key: &str) -> String {
        self.value(key).as_text().unwrap_or_default().to_owned()
    }

    /// Returns names and known values of `properties` or `secretProperties`.
    pub fn pairs(&self, key: &str) -> impl Iterator<Item = (&String, &str)> {
        self.value(key).as_map().into_iter().flatten().filter_map(|(name, value)| Some((name, value.as_text()?)))
    }

    /// Returns whether the connector stores tables in S3 and tracks them in a metastore.
    #[must_use]
    pub fn has_metastore(&self) -> bool {
        matches!(self.form, "hive" | "iceberg" | "delta")
    }

    /// Returns whether the catalog has the input `tls`, and no URL of its own that overrides it.
    #[must_use]
    pub fn is_database(&self) -> bool {
        matches!(self.form, "postgresql" | "mysql") && !self.sets("connection-url")
    }

    /// Returns whether the catalog is in Amazon S3 Tables.
    #[must_use]
    pub fn has_table_bucket(&self) -> bool {
        !self.value(TABLE_BUCKET).is_null()
    }

    /// Returns whether `properties` or `secretProperties` has this property.
    #[must_use]
    pub fn sets(&self, name: &str) -> bool {
        ["properties", "secretProperties"].iter().any(|key| !self.value(key).at(&Path::root().key(name)).is_null())
    }

    /// Returns whether the catalog defaults to the cluster's metastore.
    #[must_use]
    pub fn takes_clusters_metastore(&self) -> bool {
        let own = || self.pairs("properties").any(|(name, _)| METASTORES.contains(&name.as_str()));
        self.has_metastore() && self.value("metastore").is_null() && !self.has_table_bucket() && !own()
    }

    /// Returns the lines generated from the typed inputs, excluding `properties` and `secretProperties`.
    #[must_use]
    pub fn generated_lines(&self, metastore: &str) -> Vec<Line> {
        let property = |name: &str, value: String| Line::Property(name.to_owned(), value);
        let name = match self.form {
            "delta" => "delta_lake".to_owned(),
            ANY => loaded_name(&self.text("name")).to_owned(),
            other => other.to_owned(),
        };
        let mut lines = vec![property("connector.name", name)];
        if self.has_metastore() {
            lines.push(Line::S3);
            lines.extend(self.metastore_lines(metastore));
        }
        let endpoint = self.text("host");
        let (host, port) = host_and_port(&endpoint);
        let port = |default_port| port.map(i64::from).or(self.value("port").as_integer()).unwrap_or(default_port);
        let place = match self.form {
            "postgresql" => Some(format!("{host}:{}/{}", port(5432), percent_encoded(&self.text("database")))),
            "mysql" => Some(format!("{host}:{}", port(3306))),
            _ => None,
        };
        if let Some(place) = place {
            lines.push(property("connection-url", format!("jdbc:{}://{place}{}", self.form, self.tls())));
            lines.push(property("connection-user", self.text("userName")));
            let password = self.value("passwordSecretArn").as_text();
            lines.extend(password.map(|arn| Line::Secret("connection-password".to_owned(), arn.to_owned())));
        }
        lines
    }

    /// Returns the TLS query string of the JDBC URL. With `verify`, both drivers use Java's trust store.
    fn tls(&self) -> &'static str {
        match (self.form, self.value("tls").as_text()) {
            ("postgresql", Some("verify")) => {
                "?sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory"
            }
            ("postgresql", Some("require")) => "?sslmode=require",
            ("postgresql", Some("off")) => "?sslmode=disable",
            ("mysql", Some("verify")) => "?sslMode=VERIFY_IDENTITY",
            ("mysql", Some("require")) => "?sslMode=REQUIRED",
            ("mysql", Some("off")) => "?sslMode=DISABLED",
            ("mysql", Some(OFF_WITH_PUBLIC_KEY)) => "?sslMode=DISABLED&allowPublicKeyRetrieval=true",
            _ => "",
        }
    }

    /// Returns the metastore lines. Iceberg uses different property names, and also supports REST catalogs.
    fn metastore_lines(&self, cluster_metastore: &str) -> Vec<Line> {
        let property = |name: &str, value: &str| Line::Property(name.to_owned(), value.to_owned());
        let iceberg = self.form == "iceberg";
        let chosen = self.value("metastore").as_text();
        if let Some(arn) = self.value(TABLE_BUCKET).as_text() {
            let region = arn.split(':').nth(3).unwrap_or_default();
            let endpoint = format!("https://{}/iceberg", partition::host("s3tables", region));
            return vec![
                property("iceberg.catalog.type", "rest"),
                property("iceberg.rest-catalog.uri", chosen.unwrap_or(&endpoint)),
                property("iceberg.rest-catalog.warehouse", arn),
                property("s3.region", region),
                Line::Tables,
            ];
        }
        match chosen {
            None if !self.takes_clusters_metastore() => Vec::new(),
            None if cluster_metastore != "glue" => vec![Line::Metastore],
            None | Some("glue") => {
                vec![property(if iceberg { "iceberg.catalog.type" } else { "hive.metastore" }, "glue"), Line::Glue]
            }
            Some(uri) if iceberg && uri.starts_with("http") => {
                vec![property("iceberg.catalog.type", "rest"), property("iceberg.rest-catalog.uri", uri)]
            }
            Some(uri) => vec![property("hive.metastore.uri", uri)],
        }
    }

    /// Returns the whole file. User properties come last, because Trino uses the last value of a property.
    #[must_use]
    pub fn lines(&self, metastore: &str) -> Vec<Line> {
        let mut lines = self.generated_lines(metastore);
        lines.extend(self.pairs("properties").map(|(name, value)| Line::Property(name.clone(), value.to_owned())));
        lines.extend(self.pairs("secretProperties").map(|(name, arn)| Line::Secret(name.clone(), arn.to_owned())));
        with_login(lines)
    }
}

/// Merges a user and a secret password into a `Login` line. A running Trino can read a new file, but cannot get a new
/// environment variable.
fn with_login(mut lines: Vec<Line>) -> Vec<Line> {
    let last = |lines: &[Line], name: &str| {
        let value = |line: &Line| match line {
            Line::Property(own, value) | Line::Secret(own, value) if own == name => Some(value.clone()),
            _ => None,
        };
        lines.iter().rev().find_map(value)
    };
    let is_secret = lines.iter().any(|line| matches!(line, Line::Secret(name, _) if name == LOGIN[1]));
    let is_user_secret =
        |line: &Line| matches!(line, Line::Secret(name, arn) if name == LOGIN[0] && arn.ends_with(USERNAME));
    let own_provider = last(&lines, PROVIDER).is_some() || lines.iter().any(is_user_secret);
    if let Some((user, arn)) = last(&lines, LOGIN[0]).zip(last(&lines, LOGIN[1])).filter(|_| is_secret && !own_provider)
    {
        lines.retain(|line| line.name().is_none_or(|name| !LOGIN.contains(&name)));
        lines.push(Line::Login(user, arn));
    }
    lines
}

/// Returns the inputs to pass to [`text`] and [`variables`] for the nodes of this template version.
#[must_use]
pub fn for_nodes(inputs: &Inputs, version: u32) -> Inputs {
    let mut sent = with_secret_references(inputs, version);
    for one in connectors(inputs.written(&CATALOGS)).iter().filter(|_| version > 0) {
        if one.form == "mysql" && one.value("tls").as_text() == Some("off") {
            sent.put(&one.path().key("tls"), Value::text(OFF_WITH_PUBLIC_KEY));
        } else if one.is_database() && one.value("tls").is_null() && Feature::ClosedDefaults.is_in(version) {
            sent.put(&one.path().key("tls"), Value::text("verify"));
        }
    }
    sent
}

/// Returns the inputs with passwords and secret users as the nodes of this template version look them up.
#[must_use]
pub fn with_secret_references(inputs: &Inputs, version: u32) -> Inputs {
    let mut open = passwords::with_placeholders(inputs, version).into_owned();
    let path = Path::from(&CATALOGS);
    for one in connectors(inputs.at(&path)).iter().filter(|_| Feature::HiddenPasswords.is_in(version)) {
        for (name, arn) in
            one.pairs("secretProperties").filter(|(name, _)| name.ends_with("user") || name.ends_with("username"))
        {
            let place = one.path().key("secretProperties").key(name);
            open.put(&place, Value::text(format!("{arn}{USERNAME}")));
        }
    }
    open
}

/// Returns each catalog with the lines of its file.
#[must_use]
pub fn files(inputs: &Inputs) -> Vec<(String, Vec<Line>)> {
    let catalogs = inputs.value(&CATALOGS);
    let metastore = inputs.value(&hive_metastore::TYPE);
    let metastore = metastore.as_text().unwrap_or_default();
    connectors(&catalogs).iter().map(|one| (one.catalog.to_owned(), one.lines(metastore))).collect()
}

/// Encodes all files for nodes: `[NAME]` starts a file, and `|` ends each line.
#[must_use]
pub fn text(inputs: &Inputs) -> String {
    let mut text = String::new();
    for (catalog, lines) in files(inputs) {
        text.push_str(&format!("[{catalog}]|"));
        lines.iter().for_each(|line| text.push_str(&format!("{}|", line.text())));
    }
    text
}

/// Returns ARNs of the secrets that Trino gets as variables when it starts.
#[must_use]
pub fn variables(inputs: &Inputs) -> BTreeSet<String> {
    let lines = files(inputs).into_iter().flat_map(|(_, lines)| lines);
    lines.filter_map(|line| if let Line::Secret(_, arn) = line { Some(arn) } else { None }).collect()
}

/// Returns whether an unknown value may turn out to be a secret that needs an environment variable.
#[must_use]
pub fn has_unknown_variables(inputs: &Inputs) -> bool {
    let catalogs = inputs.written(&CATALOGS);
    let has_unknown_property =
        |one: &Connector<'_>| ["properties", "secretProperties"].iter().any(|key| one.value(key).has_unknown());
    let has_unknown_entry = |map: &Value| map.as_map().is_some_and(|map| map.values().any(Value::is_unknown));
    catalogs.is_unknown()
        || has_unknown_entry(catalogs)
        || catalogs.as_map().is_some_and(|catalogs| catalogs.values().any(has_unknown_entry))
        || connectors(catalogs).iter().any(has_unknown_property)
}

/// ARNs of the secrets that the nodes read for catalogs.
#[must_use]
pub fn secrets(inputs: &Inputs) -> BTreeSet<String> {
    let lines = files(inputs).into_iter().flat_map(|(_, lines)| lines);
    let arn = |line| match line {
        Line::Secret(_, arn) | Line::Login(_, arn) => Some(passwords::secret_arn(&arn).to_owned()),
        _ => None,
    };
    lines.filter_map(arn).collect()
}

/// Returns whether a catalog has its tables in AWS Glue.
#[must_use]
pub fn use_glue(inputs: &Inputs) -> bool {
    files(inputs).iter().any(|(_, lines)| lines.contains(&Line::Glue))
}

/// Returns whether the nodes call AWS Glue, for the metastore or for a catalog.
#[must_use]
pub fn nodes_use_glue(inputs: &Inputs) -> bool {
    inputs.is(&hive_metastore::TYPE, "glue") || use_glue(inputs)
}

/// Escapes a value for a property file. The result is ASCII and does not contain the line separator `|`.
/// Source: Java Platform API, `java.util.Properties`, method `load(InputStream)`.
fn escaped(value: &str) -> String {
    let mut text = String::with_capacity(value.len());
    for c in value.chars() {
        match c {
            '\\' => text.push_str("\\\\"),
            ' ' if text.is_empty() => text.push_str("\\ "),
            '|' => text.push_str("\\u007c"),
            ' '..='~' => text.push(c),
            other => text.push_str(&escape(other)),
        }
    }
    text
}

/// Percent-encodes a name for use in a URL.
fn percent_encoded(name: &str) -> String {
    // Source: RFC 3986, unreserved characters.
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(name, ENCODED).to_string()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::{escaped, for_nodes, secrets, text, use_glue, variables};
    use crate::cluster::Inputs;
    use crate::cluster::inputs::properties::parse_alluxio_properties;
    use crate::stack::token::sha256;

    const ARN: &str = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:crm-AbCdEf";

    fn inputs(metastore: &str, catalog: &Json) -> Inputs {
        Inputs::from(&json!({ "hiveMetastore": { "type": metastore }, "catalogs": { "a": catalog } }))
    }

    #[test]
    fn mysql_without_tls_gets_the_public_key() {
        let inputs = inputs("none", &json!({ "mysql": { "host": "db", "userName": "trino", "tls": "off" } }));
        assert!(
            text(&for_nodes(&inputs, crate::template::VERSION))
                .contains("//db:3306?sslMode=DISABLED&allowPublicKeyRetrieval=true|")
        );
    }

    #[test]
    fn each_connector_gets_its_properties() {
        let s3 = "connector.name=iceberg|!s3|";
        for (metastore, catalog, lines) in [
            ("glue", json!({ "iceberg": {} }), format!("{s3}iceberg.catalog.type=glue|!glue|")),
            ("none", json!({ "iceberg": { "metastore": "glue" } }), format!("{s3}iceberg.catalog.type=glue|!glue|")),
            ("standalone", json!({ "iceberg": {} }), format!("{s3}!metastore|")),
            (
                "glue",
                json!({ "iceberg": { "metastore": "https://rest.example.com" } }),
                format!("{s3}iceberg.catalog.type=rest|iceberg.rest-catalog.uri=https://rest.example.com|"),
            ),
            (
                "glue",
                json!({ "iceberg": { "properties": { "iceberg.catalog.type": "nessie" } } }),
                format!("{s3}iceberg.catalog.type=nessie|"),
            ),
            (
                "none",
                json!({ "delta": { "metastore": "thrift://m:9083" } }),
                "connector.name=delta_lake|!s3|hive.metastore.uri=thrift://m:9083|".to_owned(),
            ),
            ("glue", json!({ "hive": {} }), "connector.name=hive|!s3|hive.metastore=glue|!glue|".to_owned()),
            ("none", json!({ "tpch": {} }), "connector.name=tpch|".to_owned()),
            (
                "none",
                json!({ "postgresql": { "host": "db", "database": "a b", "userName": "u", "passwordSecretArn": ARN } }),
                format!("connector.name=postgresql|connection-url=jdbc:postgresql://db:5432/a%20b|!login {ARN} u|"),
            ),
            (
                "none",
                json!({ "mysql": { "host": "db", "port": 3307, "userName": "u", "properties": { "x": "1" } } }),
                "connector.name=mysql|connection-url=jdbc:mysql://db:3307|connection-user=u|x=1|".to_owned(),
            ),
            (
                "none",
                json!({ "connector": {
                    "name": "clickhouse", "properties": { "connection-user": "a b" },
                    "secretProperties": { "connection-password": ARN },
                } }),
                format!("connector.name=clickhouse|!login {ARN} a b|"),
            ),
            (
                "none",
                json!({ "connector": { "name": "redis", "secretProperties": { "redis.password": ARN } } }),
                "connector.name=redis|redis.password=${ENV:CATALOG_DIGEST}|"
                    .replace("DIGEST", &sha256(ARN.as_bytes())[..8]),
            ),
        ] {
            assert_eq!(text(&inputs(metastore, &catalog)), format!("[a]|{lines}"), "{catalog}");
        }
    }

    #[test]
    fn detects_secrets_and_glue_in_catalogs() {
        let database = json!({ "mysql": { "host": "db", "userName": "u", "passwordSecretArn": ARN } });
        assert_eq!(secrets(&inputs("none", &database)), [ARN.to_owned()].into());
        assert!(!use_glue(&inputs("glue", &database)));
        assert!(use_glue(&inputs("glue", &json!({ "delta": {} }))));
        assert_eq!(text(&Inputs::default()), "");
        let two = json!({ "catalogs": { "a": database, "b": database } });
        assert_eq!(text(&Inputs::from(&two)).matches("!login").count(), 2);
        assert!(variables(&Inputs::from(&two)).is_empty(), "a login is no variable");
    }

    #[test]
    fn java_reads_back_what_was_written() {
        for value in [" a", "a|b", r"a\b", "ä€😀", "a=b:c#d!", "${ENV:X}"] {
            let line = format!("key={}", escaped(value));
            assert!(line.is_ascii() && !line.contains('|'), "{line}");
            assert_eq!(parse_alluxio_properties(&line).expect("a line")["key"], value);
        }
    }
}
