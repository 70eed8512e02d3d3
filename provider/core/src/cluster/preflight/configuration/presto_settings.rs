//! Finds settings, in folders and in `catalogs`, that belong to another distribution.

use starburst_schema::codes::input::{CATALOG_INCOMPLETE, UNSUPPORTED_BY_ENGINE};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::presto;

use super::server_config::CONFIG;
use crate::cluster::inputs::access::has_login;
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::connectors::{Connector, connectors};
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::is_catalog;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::{Engine, OWN_S3_ACCESS};
use crate::text::decode;

/// Prefixes of properties that only Trino has, and what to do instead. The first match counts.
const OF_TRINO: [(&str, &str); 7] = [
    ("iceberg.rest-catalog.", "use the property that starts with iceberg.rest."),
    ("fs.cache.enabled", "remove it; to exclude a catalog from PrestoDB's cache, set cache.enabled to false"),
    ("fs.", "remove it"),
    ("s3.", "use the property that starts with hive.s3."),
    ("catalog.management", "remove it"),
    ("retry-policy", "remove it"),
    ("fault-tolerant-execution", "remove it"),
];
/// Prefixes of properties that only PrestoDB has, and what to do instead.
const OF_PRESTODB: [(&str, &str); 4] = [
    ("cache.enabled", "use fs.cache.enabled"),
    ("cache.alluxio.", "remove it"),
    ("hive.node-selection-strategy", "remove it"),
    ("iceberg.rest.", "use the property that starts with iceberg.rest-catalog."),
];
/// Trino's names of connectors, and Presto's. Nodes translate those of `catalogs`.
pub const CONNECTORS: [(&str, &str); 2] = [("hive", "hive-hadoop2"), ("delta_lake", "delta")];
/// PrestoDB reads only one of each, and passwords need both.
const LOGIN_FILES: [&str; 2] = ["etc/password-authenticator.properties", "etc/access-control.properties"];

/// Returns whether these rules report a property because only Trino has it.
pub fn is_only_in_trino(engine: Engine, name: &str) -> bool {
    engine.trino_release().is_none() && OF_TRINO.iter().any(|(prefix, _)| name.starts_with(prefix))
}

/// Applies the rules to the files of a configuration folder.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let is_final = !case.has_script();
    let needs_login_files = case.engine.is_some_and(|engine| engine.is_prestodb())
        && has_login(case.inputs)
        && *path == Path::from(&presto::COORDINATOR_CONFIGURATION);
    for LocalEntry { name, content, .. } in entries {
        if name == CONFIG || is_catalog(name) {
            for property in PropertyFile::parse(&decode(content)).pairs() {
                check(case, path, &format!("`{name}`"), property, is_final, found);
            }
        } else if needs_login_files && LOGIN_FILES.contains(&name.as_str()) {
            let message =
                Message::new(format!("PrestoDB has only one `{name}`, and passwords from the inputs need it"));
            let instead = Message::new("remove the file, or set up the authentication in this folder too");
            found.error_at(&UNSUPPORTED_BY_ENGINE, path.clone(), message, instead);
        }
    }
}

/// Applies the rules to the input `catalogs`.
pub fn of_catalogs(case: &Case<'_>, found: &mut Violations) {
    for connector in connectors(case.inputs.at(&Path::from(&CATALOGS))) {
        for key in ["properties", "secretProperties"] {
            // Nodes translate this one.
            for (name, value) in connector.pairs(key).filter(|(name, _)| *name != "iceberg.rest-catalog.uri") {
                check(case, &connector.path().key(key).key(name), "the catalog", (name, value), true, found);
            }
        }
        cache_without_type(case, &connector, found);
    }
}

/// Warns of a catalog that enables PrestoDB's cache where nodes set up none.
fn cache_without_type(case: &Case<'_>, connector: &Connector<'_>, found: &mut Violations) {
    let is_enabled = connector
        .pairs("properties")
        .any(|(name, value)| name == "cache.enabled" && value.eq_ignore_ascii_case("true"));
    let has_own_access = connector
        .pairs("properties")
        .chain(connector.pairs("secretProperties"))
        .any(|(name, _)| OWN_S3_ACCESS.split(' ').any(|prefix| name.starts_with(prefix)));
    let gets_none = has_own_access || case.plan.cache_mode == Some(CacheMode::Cluster);
    if case.engine.is_some_and(Engine::is_prestodb) && is_enabled && gets_none && !connector.sets("cache.type") {
        let message =
            Message::new("nodes give this catalog no cache inside PrestoDB, so with cache.enabled its reads fail");
        let path = connector.path().key("properties").key("cache.enabled");
        found.warn_at(&CATALOG_INCOMPLETE, path, message, Message::new("remove this property"));
    }
}

fn check(
    case: &Case<'_>,
    path: &Path,
    subject: &str,
    (name, value): (&str, &str),
    is_final: bool,
    found: &mut Violations,
) {
    let Some(engine) = case.engine.filter(|_| case.plan.template.is_bundled()) else { return };
    let (foreign, connectors): (&[_], &[_]) = match engine.trino_release() {
        None => (&OF_TRINO, &CONNECTORS),
        // `removed.rs` reports `hive-hadoop2`, which early releases of Trino had.
        Some(_) if case.plan.touches(&presto::DISTRIBUTION) => (&OF_PRESTODB, &[("delta", "delta_lake")]),
        Some(_) => return,
    };
    let renamed = connectors.iter().find(|(wrong, _)| name == "connector.name" && value == *wrong);
    let (what, instead) = match (renamed, foreign.iter().find(|(prefix, _)| name.starts_with(prefix))) {
        (Some((_, right)), _) => (format!("{name}={value}"), format!("use {right}")),
        (None, Some((_, instead))) => (name.to_owned(), (*instead).to_owned()),
        (None, None) => return,
    };
    let make = if is_final { Violation::error } else { Violation::warning };
    let message = Message::new(format!("{subject} sets {what}, which {engine} does not have"));
    found.push(make(&UNSUPPORTED_BY_ENGINE, path.clone(), message, Message::new(instead)));
}
