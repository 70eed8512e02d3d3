//! Refuses catalogs that send their requests to Alluxio's S3 interface themselves. Nodes use it only to read a file whose
//! version they know from S3. Its listings and sizes can be outdated.

use starburst_schema::codes::input::WRONG_ANSWERS;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::presto::DISABLED_GUARDS;

use crate::cluster::inputs::cache::is_embedded;
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::engine::disables;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::is_catalog;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::CACHE_PORT;

const GUARD: &str = "alluxio-reads";

/// Checks the input `catalogs`.
pub fn of_catalogs(case: &Case<'_>, found: &mut Violations) {
    for connector in connectors(case.inputs.written(&CATALOGS)).iter().filter(|_| is_guarded(case)) {
        for (name, _) in connector.pairs("properties").filter(|(_, value)| names_interface(value)) {
            refuse(connector.path().key("properties").key(name), "the catalog", "remove the property", found);
        }
    }
}

/// Checks the catalogs and the security mapping of a folder.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    for entry in entries.iter().filter(|entry| is_refused(case, entry)) {
        let instead = if is_catalog(&entry.name) {
            "move the catalog to `catalogs` or copy the S3 properties of a node's hive.properties"
        } else {
            "remove that endpoint"
        };
        refuse(path.clone(), &format!("`{}`", entry.name), instead, found);
    }
}

/// Returns whether [`of_folder`] refuses a file.
pub fn is_refused(case: &Case<'_>, entry: &LocalEntry) -> bool {
    let text = || entry.text();
    is_guarded(case)
        && match entry.name.as_str() {
            "etc/s3.json" => names_interface(&text()),
            name => is_catalog(name) && PropertyFile::parse(&text()).pairs().any(|(_, value)| names_interface(value)),
        }
}

/// Without Alluxio's servers, such a catalog reads nothing, which other rules report.
fn is_guarded(case: &Case<'_>) -> bool {
    let may_be_disabled = disables(case.inputs, GUARD) || case.inputs.written(&DISABLED_GUARDS).has_unknown();
    case.plan.template.is_bundled() && !may_be_disabled && !is_embedded(case.inputs)
}

fn names_interface(text: &str) -> bool {
    ["127.0.0.1", "localhost"].iter().any(|host| text.contains(&format!("{host}:{CACHE_PORT}")))
}

fn refuse(path: Path, subject: &str, instead: &str, found: &mut Violations) {
    let message =
        format!("{subject} sends requests to Alluxio's S3 interface, so queries can read outdated or mixed data");
    let instead = Message::new(format!("{instead}; to accept the risk, add `{GUARD}` to ")).field(&DISABLED_GUARDS);
    found.error_at(&WRONG_ANSWERS, path, Message::new(message), instead);
}
