//! What a configuration folder may not hold, and what its catalogs do past the cache. Knows property files; reads nothing.

use starburst_schema::codes::input::{COMMITS_UNSAFE, CONFIGURATION_NEEDED, NEEDS_ALLUXIO_SERVERS, NOT_CACHED};
use starburst_schema::fields::{alluxio, catalogs::CATALOGS, presto};

use crate::cluster::inputs::cache::{SWITCH, is_embedded};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::LocalEntry;

/// Connectors that read files in S3, and may do so through the cache.
const OF_FILES: &[&str] = &["hive", "hive-hadoop2", "iceberg", "hudi"];
/// The catalog that the node writes; one of the folder is laid over it.
const OURS: &str = "etc/catalog/hive.properties";
/// Alluxio's S3 interface on each node of Presto.
const CACHE: &str = "127.0.0.1:39999";
/// The file in which a node sends the root mount to that interface.
const MAPPING: &str = "/opt/starburst/presto/etc/s3.json";

/// Applies the rules of one folder.
pub fn rules(path: &Path, inputs: &Inputs, entries: &[LocalEntry], found: &mut Violations) {
    let worker = *path == Path::from(&presto::WORKER_CONFIGURATION);
    let port = inputs.written(&presto::HTTP_PORT).as_integer().unwrap_or(8080).to_string();
    for entry in entries {
        let text = String::from_utf8_lossy(&entry.content);
        match entry.name.as_str() {
            "etc/config.properties" => {
                for (key, value) in properties(&text) {
                    let why = match key {
                        "http-server.http.enabled" if value == "false" => "without HTTP the node cannot watch Presto",
                        "http-server.http.port" if value != port => "the port is another input",
                        "access-control.config-files" if worker => "it replaces the rule that permits draining",
                        _ => continue,
                    };
                    taken_away(path, &entry.name, &format!("{key}={value}"), why, found);
                }
            }
            "etc/access-control.properties" if worker => {
                taken_away(path, &entry.name, "access control", "it replaces the rule that permits draining", found);
            }
            // Both folders hold the same catalogs: one warning is enough.
            name if !worker && name.starts_with("etc/catalog/") && is_embedded(inputs) => {
                without_servers(path, name, &text, found)
            }
            name if !worker && name.starts_with("etc/catalog/") && name != OURS => {
                past_the_cache(path, name, &text, found)
            }
            _ => {}
        }
    }
}

fn taken_away(path: &Path, file: &str, what: &str, why: &str, found: &mut Violations) {
    let message = Message::new(format!("`{file}` sets {what}: {why}"));
    let instead = match what.split('=').next() {
        Some("http-server.http.port") => Message::new("write the port in ").field(&presto::HTTP_PORT),
        Some("http-server.http.enabled") => Message::new("remove it; with ")
            .field(&presto::HTTPS_CERTIFICATE_SECRET_ARN)
            .text(" clients get in by TLS alone"),
        _ => Message::new("move it to ").field(&presto::COORDINATOR_CONFIGURATION),
    };
    found.error_at(&CONFIGURATION_NEEDED, path.clone(), message, instead);
}

fn past_the_cache(path: &Path, name: &str, text: &str, found: &mut Violations) {
    let of_files = properties(text).any(|(key, value)| key == "connector.name" && OF_FILES.contains(&value));
    // Newer releases of Trino find the interface in a file that the node writes.
    let is_cached = text.contains(CACHE) || text.contains("s3.security-mapping.config-file");
    let is_delta = properties(text).any(|(key, value)| key == "connector.name" && value.starts_with("delta"));
    if is_delta && (text.contains(CACHE) || text.contains("etc/s3.json")) {
        let message =
            Message::new(format!("`{name}` writes Delta tables through Alluxio, which loses one of two commits"));
        found.warn_at(&COMMITS_UNSAFE, path.clone(), message, Message::new("let the catalog use S3 directly"));
    }
    if of_files && !is_cached {
        let message = Message::new(format!("`{name}` reads S3 itself: nothing of it is cached"));
        let instead = Message::new(format!("give it the endpoint http://{CACHE}/api/v1/s3 to read through Alluxio"));
        found.warn_at(&NOT_CACHED, path.clone(), message, instead);
    }
}

/// Applies the rules of a catalog where the cache is inside Trino.
fn without_servers(path: &Path, name: &str, text: &str, found: &mut Violations) {
    let instead = || Message::new("move the catalog to ").field(&CATALOGS).text(", which gives it the cache");
    let is_of_files = |value: &str| OF_FILES.contains(&value) || value.starts_with("delta");
    let is_of_files = properties(text).any(|(key, value)| key == "connector.name" && is_of_files(value));
    if properties(text).any(|(_, value)| value.contains(CACHE) || value == MAPPING) {
        let message = Message::new(format!("`{name}` reads through Alluxio's S3 interface, and none runs while "));
        let message = message.field(&alluxio::MODE).text(" is `embedded`");
        found.error_at(&NEEDS_ALLUXIO_SERVERS, path.clone(), message, instead());
    } else if is_of_files && name != OURS && properties(text).all(|(key, _)| key != SWITCH) {
        let message = Message::new(format!("`{name}` reads S3 itself: nothing of it is cached"));
        found.warn_at(&NOT_CACHED, path.clone(), message, instead());
    }
}

/// Returns keys and values of a property file.
pub fn properties(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let lines = text.lines().map(str::trim).filter(|line| !line.starts_with(['#', '!']));
    lines.filter_map(|line| line.split_once(['=', ':'])).map(|(key, value)| (key.trim(), value.trim()))
}

/// Returns the names of a folder's files, and of the properties of Trino's server that it sets.
pub fn names(entries: &[LocalEntry]) -> Vec<String> {
    let settings = super::single_machine::shared_settings(entries);
    // A discovery URI with HTTPS is part of TLS between nodes, and takes effect.
    let set = properties(&settings).filter(|(name, value)| *name != "discovery.uri" || !value.contains("https:"));
    entries.iter().map(|entry| entry.name.clone()).chain(set.map(|(name, _)| name.to_owned())).collect()
}
