//! Finds catalogs that Trino cannot load: without a connector, with a quoted value, or with a property that stops the
//! nodes from adding related ones.

use starburst_schema::codes::input::{CATALOG_INCOMPLETE, CONTENT_NOT_READ};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::hive_metastore;

use super::contents;
use crate::cluster::inputs::catalogs::Line;
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::catalog_files;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::Capability;

const CACHE: &str = "fs.cache.enabled";
/// A property and value, and the properties of which the catalog must then set one itself.
const NEEDS: [(&str, &str, &[&str]); 10] = [
    (CACHE, "true", &["fs.cache.directories"]),
    (CACHE, "true", &["fs.cache.max-sizes", "fs.cache.max-disk-usage-percentages"]),
    ("hive.metastore", "thrift", &["hive.metastore.uri"]),
    ("hive.metastore", "glue", &["hive.metastore.glue.default-warehouse-dir"]),
    ("iceberg.catalog.type", "glue", &["hive.metastore.glue.default-warehouse-dir"]),
    ("iceberg.catalog.type", "hive_metastore", &["hive.metastore.uri"]),
    ("iceberg.catalog.type", "rest", &["iceberg.rest-catalog.uri", "iceberg.rest.uri"]),
    ("iceberg.catalog.type", "jdbc", &["iceberg.jdbc-catalog.connection-url"]),
    ("credential-provider.type", "file", &["connection-credential-file"]),
    ("credential-provider.type", "keystore", &["keystore-file-path"]),
];

/// Checks the input `catalogs`.
pub fn of_inputs(case: &Case<'_>, found: &mut Violations) {
    let shares_cache = case.engine.is_some_and(|engine| engine.supports(Capability::SharedFileCache));
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        let generated = connector.generated_lines("");
        let is_set = |name: &&str| connector.sets(name) || generated.iter().any(|line| Line::name(line) == Some(name));
        for (name, value) in connector.pairs("properties").filter(|(name, _)| *name != CACHE || !shares_cache) {
            let path = connector.path().key("properties").key(name);
            let rows = NEEDS.iter().filter(|(own, wanted, _)| own == name && value.eq_ignore_ascii_case(wanted));
            let missing: Vec<&str> =
                rows.filter(|(.., needs)| !needs.iter().any(is_set)).map(|(.., needs)| needs[0]).collect();
            if !missing.is_empty() {
                let message = format!("with {name}={value}, nodes do not add {}", missing.join(" and "));
                found.warn_at(
                    &CATALOG_INCOMPLETE,
                    path,
                    Message::new(message),
                    Message::new("set that too, or remove this property"),
                );
            } else if contents::is_in_quotes(value) {
                let message = Message::new("Trino treats the quotation marks as part of the value");
                found.warn_at(&CONTENT_NOT_READ, path, message, Message::new("remove them"));
            }
        }
    }
}

/// Checks the catalogs of a folder. A file that is merged into a generated catalog needs no connector.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    for (file, text) in catalog_files(entries) {
        let name = file.trim_start_matches("etc/catalog/").trim_end_matches(".properties");
        let is_generated = name == "hive" && !case.inputs.is(&hive_metastore::TYPE, "none")
            || !case.inputs.at(&Path::from(&CATALOGS).key(name)).is_null();
        if PropertyFile::parse(&text).get("connector.name").map_or(!is_generated, str::is_empty) {
            let message = Message::new(format!("`{file}` has no connector.name, so the engine cannot load it"));
            found.warn_at(
                &CATALOG_INCOMPLETE,
                path.clone(),
                message,
                Message::new("add that line, or remove the file"),
            );
        }
    }
}
