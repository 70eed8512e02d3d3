//! Finds the metastore of each catalog, in whichever way its properties name it.
//!
//! Sources: Trino's page "Metastores", and "Connecting to the Data Catalog using AWS Glue Iceberg REST endpoint".

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::hive_metastore;
use starburst_schema::format::host_and_port;

use super::catalog_permissions::{GLUE_KEY, GLUE_REGION, GLUE_ROLE};
use super::catalogs::{self, Line};
use super::connectors::connectors;
use super::effective::Inputs;
use crate::path::Path;

const THRIFT_PORT: i64 = 9083;
const GLUE_ID: &str = "hive.metastore.glue.catalogid";
const REST_URI: &str = "iceberg.rest-catalog.uri";
const REST_WAREHOUSE: &str = "iceberg.rest-catalog.warehouse";
/// Properties with the addresses of a metastore other than AWS Glue.
const ADDRESSES: [&str; 4] =
    ["hive.metastore.uri", REST_URI, "iceberg.nessie-catalog.uri", "iceberg.jdbc-catalog.connection-url"];
/// Properties that select a part of such a metastore.
const PARTS: [&str; 4] = [
    "hive.metastore.thrift.catalog-name",
    REST_WAREHOUSE,
    "iceberg.rest-catalog.prefix",
    "iceberg.jdbc-catalog.catalog-name",
];

/// Where a catalog keeps its schemas, tables and views.
#[derive(Debug, PartialEq, Eq)]
pub struct Storage {
    /// The connector, which decides the format of the tables.
    pub connector: String,
    /// Its metastore.
    pub metastore: Metastore,
}

/// The metastore of a catalog.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Metastore {
    /// The cluster's metastore node.
    Node,
    /// AWS Glue, in this region or else the cluster's.
    Glue(Option<String>, Account),
    /// Another server: all its addresses, and the part that the catalog uses.
    Server(BTreeSet<String>, Vec<String>),
    /// One whose properties are not known yet.
    Unknown,
}

/// The account of a Glue catalog.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Account {
    /// The cluster's.
    Own,
    /// The one that a property names.
    Named(String),
    /// That of the catalog's own credentials, which can be any.
    Any,
}

impl Metastore {
    /// Returns whether both can be the same for a cluster in this region and account.
    #[must_use]
    pub fn may_be(&self, other: &Self, region: &str, account: &str) -> bool {
        match (self, other) {
            (Self::Node, Self::Node) => true,
            (Self::Glue(own_region, own), Self::Glue(other_region, other)) => {
                own_region.as_deref().unwrap_or(region) == other_region.as_deref().unwrap_or(region)
                    && own.id(account).zip(other.id(account)).is_none_or(|(own, other)| own == other)
            }
            (Self::Server(addresses, part), Self::Server(others, other_part)) => {
                part == other_part && !addresses.is_disjoint(others)
            }
            _ => false,
        }
    }
}

impl Account {
    fn id<'a>(&'a self, of_cluster: &'a str) -> Option<&'a str> {
        match self {
            Self::Own => Some(of_cluster),
            Self::Named(id) => Some(id),
            Self::Any => None,
        }
    }
}

/// Returns the catalogs that have a metastore, including the cluster's own `hive`.
#[must_use]
pub fn of_catalogs(inputs: &Inputs) -> BTreeMap<String, Storage> {
    let of_cluster = of_cluster(inputs);
    let hive = of_cluster.clone().map(|metastore| Storage { connector: "hive".to_owned(), metastore });
    let mut all = BTreeMap::from_iter(hive.map(|storage| ("hive".to_owned(), storage)));
    let kind = inputs.text(&hive_metastore::TYPE).unwrap_or_default();
    for one in connectors(inputs.written(&CATALOGS)) {
        let lines = one.lines(&kind);
        let properties = one.value("properties");
        let mut places = [GLUE_REGION, GLUE_ID, GLUE_ROLE].into_iter().chain(ADDRESSES).chain(PARTS);
        let metastore =
            if properties.is_unknown() || places.any(|name| properties.at(&Path::root().key(name)).is_unknown()) {
                Some(Metastore::Unknown)
            } else if lines.contains(&Line::Metastore) {
                of_cluster.clone()
            } else {
                named_in(&lines)
            };
        if let Some((connector, metastore)) = last(&lines, "connector.name").zip(metastore) {
            all.insert(one.catalog.to_owned(), Storage { connector, metastore });
        }
    }
    all
}

/// Returns whether the nodes use AWS Glue, also for a catalog whose own properties select it.
#[must_use]
pub fn has_any_in_glue(inputs: &Inputs) -> bool {
    catalogs::nodes_use_glue(inputs) || catalogs::files(inputs).iter().any(|(_, lines)| selects_glue(lines))
}

fn of_cluster(inputs: &Inputs) -> Option<Metastore> {
    let Some(kind) = inputs.text(&hive_metastore::TYPE) else { return Some(Metastore::Unknown) };
    match (kind.as_str(), inputs.text(&hive_metastore::HOST)) {
        ("none", _) => None,
        ("glue", _) => Some(Metastore::Glue(None, Account::Own)),
        ("external", None) => Some(Metastore::Unknown),
        ("external", Some(endpoint)) => {
            let (host, port) = host_and_port(&endpoint);
            let port = port.map(i64::from).or(inputs.integer(&hive_metastore::PORT)).filter(|port| *port != 0);
            let address = format!("thrift://{}:{}", host.to_lowercase(), port.unwrap_or(THRIFT_PORT));
            Some(Metastore::Server([address].into(), Vec::new()))
        }
        _ => Some(Metastore::Node),
    }
}

fn named_in(lines: &[Line]) -> Option<Metastore> {
    let last = |name| last(lines, name);
    if selects_glue(lines) {
        let of_role = last(GLUE_ROLE).and_then(|arn| Some(arn.split(':').nth(4)?.to_owned()));
        let otherwise =
            if lines.iter().any(|line| line.name() == Some(GLUE_KEY)) { Account::Any } else { Account::Own };
        return Some(Metastore::Glue(last(GLUE_REGION), last(GLUE_ID).or(of_role).map_or(otherwise, Account::Named)));
    }
    let glue_endpoint = last(REST_URI)
        .and_then(|uri| Some(uri.strip_prefix("https://glue.")?.split_once(".amazonaws.com")?.0.to_owned()));
    if glue_endpoint.is_some() {
        // A colon stands for the default catalog of the caller's account.
        let named = last(REST_WAREHOUSE).filter(|warehouse| !matches!(warehouse.as_str(), "" | ":"));
        return Some(Metastore::Glue(glue_endpoint, named.map_or(Account::Any, Account::Named)));
    }
    let list = ADDRESSES.into_iter().find_map(last)?;
    let addresses = list.split(',').map(|address| address.trim().trim_end_matches('/').to_owned());
    Some(Metastore::Server(addresses.collect(), PARTS.into_iter().filter_map(last).collect()))
}

fn selects_glue(lines: &[Line]) -> bool {
    catalogs::METASTORES.into_iter().filter_map(|name| last(lines, name)).any(|value| value.starts_with("glue"))
}

/// Returns the value that Trino uses, in lowercase.
fn last(lines: &[Line], wanted: &str) -> Option<String> {
    lines.iter().rev().find_map(|line| match line {
        Line::Property(name, value) if name == wanted => Some(value.trim().to_lowercase()),
        _ => None,
    })
}
