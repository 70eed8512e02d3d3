//! Finds properties, in folders and in `catalogs`, that the installed Trino no longer accepts.

use starburst_schema::codes::input::PROPERTY_REMOVED;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::presto;

use super::server_config::CONFIG;
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::is_catalog;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::{Capability, Engine, releases};

/// The release that removed the Hadoop file systems for object storage. Before it, they had to be enabled.
const WITHOUT_HADOOP: u32 = 481;

/// Applies the rules to the files of a configuration folder.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let Some(release) = case.release() else { return };
    let is_final = !case.has_script();
    for entry in entries.iter().filter(|entry| entry.name == CONFIG || is_catalog(&entry.name)) {
        let file = PropertyFile::parse(&entry.text());
        let all = Vec::from_iter(file.pairs());
        let switches = Switches::of(&all, entry.name == "etc/catalog/hive.properties");
        for problem in all.iter().filter_map(|property| problem(*property, switches, release)) {
            found.push(violation(case, path, &format!("`{}`", entry.name), problem, is_final));
        }
    }
}

/// Applies the rules to the input `catalogs`.
pub fn of_catalogs(case: &Case<'_>, found: &mut Violations) {
    let Some(release) = case.release() else { return };
    let field = Path::from(&CATALOGS);
    for connector in connectors(case.inputs.at(&field)) {
        let place = connector.path();
        let switches = Switches::of(
            &connector.pairs("properties").map(|(name, value)| (name.as_str(), value)).collect::<Vec<_>>(),
            connector.has_metastore(),
        );
        let named =
            case.inputs.at(&place.key("name")).as_text().map(|name| (place.key("name"), ("connector.name", name)));
        let written = ["properties", "secretProperties"].into_iter().flat_map(|key| {
            let map = place.key(key);
            connector.pairs(key).map(move |(name, value)| (map.key(name), (name.as_str(), value)))
        });
        for (path, property) in named.into_iter().chain(written) {
            if let Some(problem) = problem(property, switches, release) {
                found.push(violation(case, &path, "the catalog", problem, true));
            }
        }
    }
}

/// The rejected setting with the reason, and the suggested fix.
type Problem = (String, String);

/// Properties that determine whether Trino accepts others in the same file.
#[derive(Clone, Copy)]
struct Switches {
    hadoop: bool,
    native_s3: bool,
    old_discovery: bool,
}

impl Switches {
    /// `has_s3`: whether the node enables the S3 file system.
    fn of(all: &[(&str, &str)], has_s3: bool) -> Self {
        let is_on =
            |wanted: &str| all.iter().any(|(name, value)| *name == wanted && value.eq_ignore_ascii_case("true"));
        Self {
            hadoop: is_on("fs.hadoop.enabled"),
            native_s3: has_s3 || is_on("fs.native-s3.enabled") || is_on("fs.s3.enabled"),
            old_discovery: all.iter().any(|(name, _)| *name == "discovery.type"),
        }
    }
}

fn problem((name, value): (&str, &str), switches: Switches, release: u32) -> Option<Problem> {
    let whole = format!("{name}={value}");
    let needs_hadoop = name.starts_with("hive.") && releases::removed(name, WITHOUT_HADOOP) == Some(WITHOUT_HADOOP);
    let why = match releases::removed(&whole, release) {
        Some(_) if name.starts_with("discovery.") && switches.old_discovery => return None,
        Some(since) => format!("removed in release {since}"),
        None if needs_hadoop && !switches.hadoop && Engine::trino(release).supports(Capability::NativeS3) => {
            "accepts only with fs.hadoop.enabled=true".to_owned()
        }
        None => return None,
    };
    // Print a value only if the table of removals lists it; others may be secret.
    let what = if needs_hadoop || releases::removed(name, release).is_some() { name } else { &whole };
    let instead = match releases::successor(&whole) {
        Some(successor) if needs_hadoop && !switches.native_s3 => {
            format!("use {successor}, and fs.native-s3.enabled=true")
        }
        Some(successor) => format!("use {successor}"),
        None => "remove the property".to_owned(),
    };
    Some((format!("{what}, which Trino {why}"), instead))
}

/// Returns an error, or a warning if the setting may still work: with a custom package or template, after a bootstrap
/// script, or because it is already deployed.
fn violation(case: &Case<'_>, path: &Path, subject: &str, (what, instead): Problem, is_final: bool) -> Violation {
    let is_trino = !case.plan.template.is_custom() && !case.inputs.is_written(&presto::PACKAGE_URI);
    let make = if is_final && is_trino && case.is_new(path) { Violation::error } else { Violation::warning };
    make(&PROPERTY_REMOVED, path.clone(), Message::new(format!("{subject} sets {what}")), Message::new(instead))
}
