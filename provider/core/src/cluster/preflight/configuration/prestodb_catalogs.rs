//! Refuses the catalogs with which PrestoDB gives wrong results, or uses another catalog's access to S3.

use std::collections::BTreeMap;

use starburst_schema::codes::input::WRONG_ANSWERS;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{hive_metastore, presto};

use super::presto_settings::CONNECTORS;
use super::s3_settings;
use crate::cluster::inputs::catalogs::Line;
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::catalog_files;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::Engine;

/// The first release that opens Delta Lake tables with deletion vectors, and ignores them (prestodb/presto#27435).
const IGNORES_DELETIONS: u32 = 289;
const CONNECTOR: &str = "connector.name";

/// A catalog as the coordinators get it, without the lines that nodes add.
struct Catalog {
    /// The last input that sets its properties.
    path: Path,
    properties: BTreeMap<String, String>,
}

impl Catalog {
    /// Returns the connector by PrestoDB's name. Nodes translate Trino's.
    fn connector(&self) -> &str {
        let written = self.properties.get(CONNECTOR).map_or("", String::as_str);
        CONNECTORS.iter().find(|(of_trino, _)| *of_trino == written).map_or(written, |(_, own)| own)
    }
}

/// Checks the catalogs of the input and of the coordinators' folder together, if one of them or the nodes change.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    let Some(engine) = case.engine.filter(|engine| engine.is_prestodb()) else { return };
    let folder = Path::from(&presto::COORDINATOR_CONFIGURATION);
    let is_due = case.nodes_differ()
        || case.changes(&folder)
        || case.plan.template.leaves_custom()
        || case.plan.changes_any(&[&CATALOGS, &hive_metastore::TYPE]);
    if !is_due {
        return;
    }
    let is_set = !case.inputs.at(&folder).is_null();
    let files = if is_set { case.read_folder(ports, &folder).await } else { Some(Default::default()) };
    let is_complete = files.is_some() && !case.inputs.written(&CATALOGS).has_unknown();
    let catalogs = all(case, &folder, &files.unwrap_or_default());
    delta(engine, &catalogs, found);
    if is_complete {
        shared_clients(case, &catalogs, found);
    }
}

/// Returns the catalogs by name. A file adds to the node's catalog of the same name.
fn all(case: &Case<'_>, folder: &Path, files: &[LocalEntry]) -> BTreeMap<String, Catalog> {
    let mut all = BTreeMap::new();
    if case.inputs.text(&hive_metastore::TYPE).is_some_and(|kind| kind != "none") {
        let properties = BTreeMap::from([(CONNECTOR.to_owned(), "hive".to_owned())]);
        all.insert("hive".to_owned(), Catalog { path: Path::from(&hive_metastore::TYPE), properties });
    }
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        let properties = connector.lines("").into_iter().filter_map(|line| match line {
            Line::Property(name, value) | Line::Secret(name, value) => Some((name, value)),
            _ => None,
        });
        all.insert(connector.catalog.to_owned(), Catalog { path: connector.path(), properties: properties.collect() });
    }
    for (file, text) in catalog_files(files) {
        let name = file.trim_start_matches("etc/catalog/").trim_end_matches(".properties");
        let mut properties = all.remove(name).map(|catalog| catalog.properties).unwrap_or_default();
        properties.extend(PropertyFile::parse(&text).pairs().map(|(name, value)| (name.to_owned(), value.to_owned())));
        all.insert(name.to_owned(), Catalog { path: folder.clone(), properties });
    }
    all
}

fn delta(engine: Engine, catalogs: &BTreeMap<String, Catalog>, found: &mut Violations) {
    let is_affected = engine.release() >= IGNORES_DELETIONS;
    for (name, catalog) in catalogs.iter().filter(|(_, catalog)| is_affected && catalog.connector() == "delta") {
        let message = Message::new(format!(
            "in {engine}, the Delta Lake catalog `{name}` would return deleted rows (prestodb/presto#27435)"
        ));
        let instead = Message::new("remove the catalog, use Trino, or set ").field(&presto::RELEASE).text(" = `0.288`");
        found.error_at(&WRONG_ANSWERS, catalog.path.clone(), message, instead);
    }
}

/// The catalogs of a connector share an S3 client for each bucket, with the settings of the one that is queried first.
/// Reports each connector once.
fn shared_clients(case: &Case<'_>, catalogs: &BTreeMap<String, Catalog>, found: &mut Violations) {
    for connector in ["hive-hadoop2", "iceberg", "delta", "hudi"] {
        let own = catalogs.iter().filter(|(_, catalog)| catalog.connector() == connector);
        let mut own = Vec::from_iter(
            own.map(|(name, catalog)| (name, catalog, s3_settings::of_prestodb(case, &catalog.properties))),
        );
        // The error belongs to a catalog that has settings.
        own.sort_by_key(|(.., settings)| settings.len());
        let Some(((first, _, usual), others)) = own.split_first() else { continue };
        let Some((name, catalog, settings)) = others.iter().find(|(.., settings)| settings != usual) else { continue };
        let differing = settings.keys().filter(|property| settings.get(*property) != usual.get(*property));
        let message = Message::new(format!(
            "the catalogs `{name}` and `{first}` differ in {}, but PrestoDB reads a bucket for both with the settings \
             of the one that is queried first",
            Vec::from_iter(differing.copied()).join(", ")
        ));
        let instead = Message::new("give all catalogs of this connector the same S3 settings, or use Trino");
        found.error_at(&WRONG_ANSWERS, catalog.path.clone(), message, instead);
    }
}
