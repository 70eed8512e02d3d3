//! Checks a configuration folder for forbidden settings and for catalogs that bypass the cache.

use starburst_schema::codes::input::{COMMITS_UNSAFE, CONFIGURATION_NEEDED, NEEDS_ALLUXIO_SERVERS, NOT_CACHED};
use starburst_schema::fields::{alluxio, catalogs::CATALOGS, presto};

use super::alluxio_reads;
use super::server_config::{SERVER_FILES, settings_in};
use crate::cluster::inputs::cache::{CacheMode, SWITCH, is_embedded};
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::{CACHE_PORT, Capability};

/// Connectors that read files in S3, and may do so through the cache.
const FILE_CONNECTORS: &[&str] = &["hive", "hive-hadoop2", "iceberg", "hudi"];
/// The catalog that nodes generate. A file of this name in the folder is merged over it.
const GENERATED_CATALOG: &str = "etc/catalog/hive.properties";
/// Alluxio's S3 interface on each Trino node.
fn cache_address() -> String {
    format!("127.0.0.1:{CACHE_PORT}")
}

/// The security mapping that nodes write if Alluxio runs.
const MAPPING: &str = "/opt/starburst/presto/etc/s3.json";

/// Applies the rules of one folder.
pub fn rules(path: &Path, case: &Case<'_>, entries: &[LocalEntry], found: &mut Violations) {
    let (inputs, is_tiered) = (case.inputs, case.plan.cache_mode == Some(CacheMode::Tiered));
    let worker = *path == Path::from(&presto::WORKER_CONFIGURATION);
    let port = inputs.written(&presto::HTTP_PORT).as_integer().unwrap_or(8080).to_string();
    for entry in entries.iter().filter(|entry| !alluxio_reads::is_refused(case, entry)) {
        let text = entry.text();
        match entry.name.as_str() {
            name if SERVER_FILES.contains(&name) => {
                for (key, value) in settings_in(entries, name).pairs() {
                    let why = match key {
                        "http-server.http.enabled" if value.eq_ignore_ascii_case("false") => {
                            "without HTTP the node cannot monitor Trino"
                        }
                        "http-server.http.port" if value != port => "the port has its own input",
                        "access-control.config-files" if worker => "it replaces the rule that permits draining",
                        _ => continue,
                    };
                    reject_setting(path, &entry.name, &format!("{key}={value}"), why, found);
                }
            }
            "etc/access-control.properties" if worker => {
                reject_setting(
                    path,
                    &entry.name,
                    "access control",
                    "it replaces the rule that permits draining",
                    found,
                );
            }
            "etc/s3.json" if is_tiered && !worker => {
                let message =
                    Message::new("`etc/s3.json` can give users different access to S3, so Trino's cache is off");
                let instead = Message::new("to use the cache, remove the file");
                found.warn_at(&NOT_CACHED, path.clone(), message, instead);
            }
            // Both folders contain the same catalogs, so one warning is enough.
            name if !worker && name.starts_with("etc/catalog/") && is_embedded(inputs) => {
                embedded_cache(path, name, &text, found)
            }
            _ if !is_tiered && routes_all_catalogs(case) && !text.contains(&cache_address()) => {}
            name if !worker && name.starts_with("etc/catalog/") && name != GENERATED_CATALOG => {
                cache_bypass(case, path, name, &text, found)
            }
            _ => {}
        }
    }
}

fn reject_setting(path: &Path, file: &str, what: &str, why: &str, found: &mut Violations) {
    let message = Message::new(format!("`{file}` sets {what}: {why}"));
    let instead = match what.split('=').next() {
        Some("http-server.http.port") => Message::new("set the port in ").field(&presto::HTTP_PORT),
        Some("http-server.http.enabled") => Message::new("remove it; with ")
            .field(&presto::HTTPS_CERTIFICATE_SECRET_ARN)
            .text(" clients can connect only over TLS"),
        _ => Message::new("move it to ").field(&presto::COORDINATOR_CONFIGURATION),
    };
    found.error_at(&CONFIGURATION_NEEDED, path.clone(), message, instead);
}

fn cache_bypass(case: &Case<'_>, path: &Path, name: &str, text: &str, found: &mut Violations) {
    let is_tiered = case.plan.cache_mode == Some(CacheMode::Tiered);
    let file = PropertyFile::parse(text);
    let connector = file.get("connector.name").unwrap_or_default();
    let (reads_files, is_delta) = (FILE_CONNECTORS.contains(&connector), connector.starts_with("delta"));
    // Newer releases of Trino find the interface in a file that the node writes.
    let is_cached = text.contains(&cache_address()) || text.contains("s3.security-mapping.config-file");
    let maps_writes = case.plan.template.is_custom() && text.contains("etc/s3.json");
    if is_delta && (text.contains(&cache_address()) || maps_writes) {
        let message =
            Message::new(format!("`{name}` writes Delta tables through Alluxio, which loses one of two commits"));
        found.warn_at(&COMMITS_UNSAFE, path.clone(), message, Message::new("let the catalog use S3 directly"));
    }
    if is_tiered && (reads_files || is_delta) && file.get(SWITCH).is_none() {
        let message = Message::new(format!("`{name}` does not use Trino's cache, the first tier of this cluster"));
        let instead = Message::new("move the catalog to ").field(&CATALOGS).text(", which gives it the cache");
        found.warn_at(&NOT_CACHED, path.clone(), message, instead);
    } else if !is_tiered && reads_files && !is_cached {
        let message = Message::new(format!("`{name}` reads S3 directly, so its data is not cached"));
        let instead = Message::new("move the catalog to ")
            .field(&CATALOGS)
            .text(", or copy the S3 properties of hive.properties");
        found.warn_at(&NOT_CACHED, path.clone(), message, instead);
    }
}

/// Checks a catalog when the cache is embedded in Trino.
fn embedded_cache(path: &Path, name: &str, text: &str, found: &mut Violations) {
    let instead = || Message::new("move the catalog to ").field(&CATALOGS).text(", which gives it the cache");
    let file = PropertyFile::parse(text);
    let connector = file.get("connector.name").unwrap_or_default();
    let reads_files = FILE_CONNECTORS.contains(&connector) || connector.starts_with("delta");
    if file.pairs().any(|(_, value)| value.contains(&cache_address()) || value == MAPPING) {
        let message = Message::new(format!("`{name}` reads through Alluxio's S3 interface, which does not run when "));
        let message = message.field(&alluxio::MODE).text(" is `embedded`");
        found.error_at(&NEEDS_ALLUXIO_SERVERS, path.clone(), message, instead());
    } else if reads_files && name != GENERATED_CATALOG && file.get(SWITCH).is_none() {
        let message = Message::new(format!("`{name}` reads S3 directly, so its data is not cached"));
        found.warn_at(&NOT_CACHED, path.clone(), message, instead());
    }
}

/// Returns whether nodes route the root mount to Alluxio for all catalogs, including those of a folder.
pub fn routes_all_catalogs(case: &Case<'_>) -> bool {
    let has_one_endpoint = case.engine.is_some_and(|engine| !engine.supports(Capability::NativeS3));
    has_one_endpoint && case.plan.template.is_bundled() && !is_embedded(case.inputs)
}
