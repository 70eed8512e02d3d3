//! The property files that Trino reads for the input `catalogs`, and the text in which they travel to the nodes. Knows
//! the connectors; what only a node knows, such as the address of the metastore, the node fills in.
//!
//! Source of the properties: Trino's documentation, the page of each connector and "Metastores"; read December 2026.

use std::collections::BTreeSet;

use starburst_schema::fields::catalogs::{ANY, CATALOGS};
use starburst_schema::fields::hive_metastore;
use starburst_schema::format::host_and_port;

use super::connectors::{Connector, connectors};
use super::effective::Inputs;
use super::passwords;
use super::properties::escape;
use crate::path::Path;
use crate::stack::token::sha256;
use crate::template::HIDES_PASSWORDS;
use crate::value::Value;

/// Value of the parameter `CatalogManagement` where Trino takes changes while it runs.
pub const DYNAMIC: &str = "dynamic";
/// Properties of the user and the password of a database. Trino reads both from a file if it is told to.
const LOGIN: [&str; 2] = ["connection-user", "connection-password"];
/// Behind an ARN: of a JSON secret, nodes take the key `username` instead of `password`.
const USERNAME: &str = "#username";
/// The property by which a program says so itself.
const PROVIDER: &str = "credential-provider.type";
/// Bytes of the text of all files. It stands in the user data of nodes, which is bounded too.
pub const LONGEST: usize = 4096;
/// Bytes of the ARNs of all secrets. They stand in a parameter with everything else that nodes read.
pub const LONGEST_ARNS: usize = 1400;
/// Properties by which a program chooses a metastore itself.
const METASTORES: [&str; 3] = ["hive.metastore", "hive.metastore.uri", "iceberg.catalog.type"];

/// A line of a property file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Line {
    /// A property and its value.
    Property(String, String),
    /// A property whose value is the text of this secret. Trino gets it as a variable when it starts.
    Secret(String, String),
    /// User of a database, and the secret with the password. Trino reads them from a file when the catalog is made.
    Login(String, String),
    /// How tables in S3 are read: through the cache below the root mount, but for Delta Lake, with the cluster's endpoint and keys.
    S3,
    /// Region and warehouse of AWS Glue.
    Glue,
    /// The address of the cluster's metastore.
    Metastore,
}

impl Line {
    /// Returns the property that the line sets; `None` where it is the node that sets some.
    #[must_use]
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Property(name, _) | Self::Secret(name, _) => Some(name),
            _ => None,
        }
    }

    /// Returns the line as nodes read it: `!` stands before what they fill in. The name of a variable comes from its secret,
    /// so that it stays when others come and go.
    fn text(&self) -> String {
        match self {
            Self::Property(name, value) => format!("{name}={}", escaped(value)),
            Self::Secret(name, arn) => format!("{name}=${{ENV:CATALOG_{}}}", &sha256(arn.as_bytes())[..8]),
            Self::Login(user, arn) => format!("!login {arn} {}", escaped(user)),
            Self::S3 => "!s3".to_owned(),
            Self::Glue => "!glue".to_owned(),
            Self::Metastore => "!metastore".to_owned(),
        }
    }
}

impl Connector<'_> {
    fn value(&self, key: &str) -> &Value {
        self.fields.at(&Path::root().key(key))
    }

    fn text(&self, key: &str) -> String {
        self.value(key).as_text().unwrap_or_default().to_owned()
    }

    /// Returns names and known values of `properties` or `secretProperties`.
    pub fn pairs(&self, key: &str) -> impl Iterator<Item = (&String, &str)> {
        self.value(key).as_map().into_iter().flatten().filter_map(|(name, value)| Some((name, value.as_text()?)))
    }

    /// Returns whether the tables are in S3, and a metastore knows them.
    #[must_use]
    pub fn has_metastore(&self) -> bool {
        matches!(self.form, "hive" | "iceberg" | "delta")
    }

    /// Returns whether the program leaves the metastore to the cluster.
    #[must_use]
    pub fn takes_clusters_metastore(&self) -> bool {
        let own = || self.pairs("properties").any(|(name, _)| METASTORES.contains(&name.as_str()));
        self.has_metastore() && self.value("metastore").is_null() && !own()
    }

    /// Returns what follows from the inputs with names of their own.
    #[must_use]
    pub fn own_lines(&self, metastore: &str) -> Vec<Line> {
        let property = |name: &str, value: String| Line::Property(name.to_owned(), value);
        let name = match self.form {
            "delta" => "delta_lake".to_owned(),
            ANY => self.text("name"),
            other => other.to_owned(),
        };
        let mut lines = vec![property("connector.name", name)];
        if self.has_metastore() {
            lines.push(Line::S3);
            lines.extend(self.of_metastore(metastore));
        }
        let endpoint = self.text("host");
        let (host, port) = host_and_port(&endpoint);
        let port = |usual| port.map(i64::from).or(self.value("port").as_integer()).unwrap_or(usual);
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

    /// Returns the query of the URL. With `verify`, both drivers use Java's trust store.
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
            _ => "",
        }
    }

    /// Iceberg calls its metastores otherwise than the other connectors, and has one more.
    fn of_metastore(&self, clusters: &str) -> Vec<Line> {
        let property = |name: &str, value: &str| Line::Property(name.to_owned(), value.to_owned());
        let iceberg = self.form == "iceberg";
        let chosen = self.value("metastore").as_text();
        match chosen {
            None if !self.takes_clusters_metastore() => Vec::new(),
            None if clusters != "glue" => vec![Line::Metastore],
            None | Some("glue") => {
                vec![property(if iceberg { "iceberg.catalog.type" } else { "hive.metastore" }, "glue"), Line::Glue]
            }
            Some(uri) if iceberg && uri.starts_with("http") => {
                vec![property("iceberg.catalog.type", "rest"), property("iceberg.rest-catalog.uri", uri)]
            }
            Some(uri) => vec![property("hive.metastore.uri", uri)],
        }
    }

    /// Returns the whole file. Properties of the program come last: Trino takes the last value of a property.
    #[must_use]
    pub fn lines(&self, metastore: &str) -> Vec<Line> {
        let mut lines = self.own_lines(metastore);
        lines.extend(self.pairs("properties").map(|(name, value)| Line::Property(name.clone(), value.to_owned())));
        lines.extend(self.pairs("secretProperties").map(|(name, arn)| Line::Secret(name.clone(), arn.to_owned())));
        with_login(lines)
    }
}

/// Puts a user and a secret password into one line. A running Trino takes no new variable, but it reads a new file.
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

/// Returns the inputs from which [`text`] and [`variables`] are made for the nodes of a template version.
#[must_use]
pub fn for_nodes(inputs: &Inputs, version: u32) -> Inputs {
    let mut open = passwords::open_inputs(inputs, version).into_owned();
    let path = Path::from(&CATALOGS);
    for one in connectors(inputs.at(&path)).iter().filter(|_| version >= HIDES_PASSWORDS) {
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
fn files(inputs: &Inputs) -> Vec<(String, Vec<Line>)> {
    let catalogs = inputs.value(&CATALOGS);
    let metastore = inputs.value(&hive_metastore::TYPE);
    let metastore = metastore.as_text().unwrap_or_default();
    connectors(&catalogs).iter().map(|one| (one.catalog.to_owned(), one.lines(metastore))).collect()
}

/// Returns all files as nodes read them: `[NAME]` begins one, and `|` ends each line.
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

/// Returns a value as property files have it, in ASCII and without the sign that ends a line here.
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

/// Returns a name as it stands in a URL.
fn percent_encoded(name: &str) -> String {
    let byte = |byte: u8| {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    name.bytes().map(byte).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::{escaped, secrets, text, use_glue, variables};
    use crate::cluster::Inputs;
    use crate::cluster::inputs::properties::parse_alluxio_properties;
    use crate::stack::token::sha256;

    const ARN: &str = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:crm-AbCdEf";

    fn inputs(metastore: &str, catalog: &Json) -> Inputs {
        Inputs::from(&json!({ "hiveMetastore": { "type": metastore }, "catalogs": { "a": catalog } }))
    }

    #[test]
    fn each_connector_has_the_properties_of_its_page() {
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
    fn nodes_are_told_of_secrets_and_of_glue() {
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
