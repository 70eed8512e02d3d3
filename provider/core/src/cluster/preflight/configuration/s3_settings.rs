//! Finds a catalog's own settings for S3, which Alluxio ignores. Must match `render/s3_settings.py`.

use std::collections::BTreeMap;

use starburst_schema::codes::input::NOT_CACHED;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::s3;

use super::forbidden::routes_all_catalogs;
use crate::cluster::inputs::cache::{CacheMode, preloads};
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::catalog_files;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::partition;
use crate::path::Path;
use crate::ports::{Encryption, LocalEntry};
use crate::template::CACHE_PORT;

/// Prefixes of these properties.
const OWN: [&str; 16] = [
    "s3.aws-access-key",
    "s3.canned-acl",
    "s3.endpoint",
    "s3.iam-role",
    "s3.sse.type",
    "s3.storage-class",
    "hive.aws.security-mapping",
    "hive.s3.aws-access-key",
    "hive.s3.encryption-materials-provider",
    "hive.s3.endpoint",
    "hive.s3.iam-role",
    "hive.s3.kms-key-id",
    "hive.s3.security-mapping",
    "hive.s3.sse.enabled",
    "hive.s3.storage-class",
    "hive.s3.upload-acl-type",
];
/// Values that change nothing.
const NEUTRAL: [&str; 6] = ["", "none", "false", "standard", "presto", "${ENV:S3_ACCESS}"];

/// Checks the input `catalogs`.
pub fn of_catalogs(case: &Case<'_>, found: &mut Violations) {
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        for key in ["properties", "secretProperties"].into_iter().filter(|_| is_routed(case, connector.form)) {
            for (name, value) in
                without_clusters_encryption(case, connector.pairs(key).map(|(name, value)| (name.as_str(), value)))
            {
                check(case, &connector.path().key(key).key(name), "the catalog", (name, value), found);
            }
        }
    }
}

/// Checks the catalogs of a folder. A file adds to the node's catalog of the same name.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let of_inputs = connectors(case.inputs.written(&CATALOGS));
    for (file, text) in catalog_files(entries) {
        let name = file.trim_start_matches("etc/catalog/").trim_end_matches(".properties");
        let of_cluster = if name == "hive" { name } else { "" };
        if is_routed(case, of_inputs.iter().find(|one| one.catalog == name).map_or(of_cluster, |one| one.form)) {
            for property in without_clusters_encryption(case, PropertyFile::parse(&text).pairs()) {
                check(case, path, &format!("`{file}`"), property, found);
            }
        }
    }
}

/// Returns the properties that give a catalog of PrestoDB other access to S3 than the cluster's.
pub fn of_prestodb<'a>(case: &Case<'_>, properties: &'a BTreeMap<String, String>) -> BTreeMap<&'a str, &'a str> {
    const RELATED: [&str; 3] = ["hive.s3.aws-secret-key", "hive.s3.sse.kms-key-id", "hive.s3.sse.type"];
    let all = properties.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let mut own = BTreeMap::from_iter(without_clusters_encryption(case, all));
    let is_own = |name: &str| name.starts_with("hive.") && OWN.iter().any(|prefix| name.starts_with(prefix));
    own.retain(|name, value| (is_own(name) || RELATED.contains(name)) && !is_neutral(case, value));
    // These count only together with a key or encryption.
    if !own.keys().any(|name| is_own(name)) {
        own.clear();
    }
    own
}

/// Removes the encryption from a catalog's properties if it is exactly that of `s3.serverSideEncryption`.
fn without_clusters_encryption<'a>(
    case: &Case<'_>,
    all: impl Iterator<Item = (&'a str, &'a str)>,
) -> Vec<(&'a str, &'a str)> {
    let (mut all, encryption) = (Vec::from_iter(all), case.inputs.encryption());
    let mut of_cluster = match &encryption {
        Encryption::BucketDefault => return all,
        Encryption::Aes256 => BTreeMap::from([("type", "S3")]),
        Encryption::Kms(key) => BTreeMap::from([("type", "KMS"), ("kms-key-id", key)]),
    };
    let prefix = if routes_all_catalogs(case) { "hive.s3.sse." } else { "s3.sse." };
    of_cluster.extend(routes_all_catalogs(case).then_some(("enabled", "true")));
    if of_cluster == all.iter().filter_map(|(name, value)| Some((name.strip_prefix(prefix)?, *value))).collect() {
        all.retain(|(name, _)| !name.starts_with(prefix));
    }
    all
}

/// Returns whether the node's catalogs of this connector use Alluxio.
fn is_routed(case: &Case<'_>, connector: &str) -> bool {
    let uses_alluxio = case.plan.cache_mode == Some(CacheMode::Cluster) || preloads(case.inputs);
    routes_all_catalogs(case)
        || uses_alluxio && !case.plan.template.is_custom() && ["hive", "iceberg"].contains(&connector)
}

fn check(case: &Case<'_>, path: &Path, subject: &str, (name, value): (&str, &str), found: &mut Violations) {
    let is_own = OWN.iter().any(|prefix| name.starts_with(prefix));
    if !is_own || name.starts_with("hive.") != routes_all_catalogs(case) || is_neutral(case, value) {
        return;
    }
    let who = if routes_all_catalogs(case) { "all catalogs bypass" } else { "it bypasses" };
    let instead = Message::new("to use Alluxio, rely on the nodes' role and the bucket's defaults");
    found.warn_at(
        &NOT_CACHED,
        path.clone(),
        Message::new(format!("{subject} sets {name}, which Alluxio would ignore, so {who} Alluxio")),
        instead,
    );
}

fn is_neutral(case: &Case<'_>, value: &str) -> bool {
    let host = value.trim_start_matches("https://");
    ["s3.amazonaws.com", "s3.amazonaws.com.cn"].contains(&host)
        || host.split('.').nth(1).is_some_and(|region| host == partition::host("s3", region))
        || NEUTRAL.iter().any(|neutral| neutral.eq_ignore_ascii_case(value))
        || value == format!("http://127.0.0.1:{CACHE_PORT}/api/v1/s3")
        || case.inputs.text(&s3::ENDPOINT).as_deref() == Some(value)
}
