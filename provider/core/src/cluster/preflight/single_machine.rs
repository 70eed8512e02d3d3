//! Finds settings copied from a single-machine Trino's `etc` folder that do not suit cluster nodes.

use starburst_schema::Field;
use starburst_schema::codes::input::SET_BY_NODE;
use starburst_schema::fields::presto::{BOOTSTRAP_SCRIPT, COORDINATOR_CONFIGURATION, WORKER_CONFIGURATION};

use super::Case;
use super::server_config::CONFIG;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::validate::Violations;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::template::Feature;
use crate::template::reserved;

/// Properties that all nodes must agree on, with their defaults. The secret's default is unknown.
const SHARED: [(&str, &str); 2] = [("node.environment", "cluster"), ("internal-communication.shared-secret", "")];
/// The files that contain those properties.
const FILES: [&str; 2] = [CONFIG, "etc/node.properties"];

/// Returns the properties that each node computes.
pub fn computed() -> impl Iterator<Item = &'static str> {
    reserved::all().filter(|one| one.when == "always" && !one.name.contains('/')).map(|one| one.name)
}

/// Warns of such settings in each file. `version` is that of the bundled template, or 0 for a custom one.
pub fn rules(version: u32, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    if version == 0 {
        return;
    }
    let outcome = if Feature::IgnoresSingleMachineSettings.is_in(version) {
        "nodes leave that out"
    } else {
        "that can keep nodes from starting"
    };
    let other_role = (*path == Path::from(&WORKER_CONFIGURATION)).to_string();
    for entry in entries {
        let text = String::from_utf8_lossy(&entry.content);
        let mut warn = |what: String, instead: &str| {
            let message = Message::new(format!("`{}` sets {what}", entry.name));
            found.warn_at(&SET_BY_NODE, path.clone(), message, Message::new(instead));
        };
        if FILES.contains(&entry.name.as_str()) {
            let file = PropertyFile::parse(&text);
            let named = file.pairs().filter_map(|(name, value)| match name {
                "coordinator" => (value == other_role).then(|| format!("{name}={value}")),
                _ => (computed().any(|one| one == name) && !value.contains("https:")).then(|| name.to_owned()),
            });
            let names = named.collect::<Vec<_>>().join(", ");
            if !names.is_empty() {
                warn(format!("{names}, which each node computes: {outcome}"), "remove these lines");
            }
        } else if entry.name == "etc/jvm.config" {
            for option in text.lines().filter_map(|line| line.trim().split('=').next()) {
                if option.starts_with("-Xmx") {
                    warn(
                        format!("{option} in place of the heap that suits the instance type"),
                        "remove it unless this is intended",
                    );
                } else if option.starts_with("-agentpath:/") || option.starts_with("-javaagent:/") {
                    warn(format!("{option}: without this file, {outcome}"), "remove it unless the nodes have the file");
                }
            }
        }
    }
}

/// Refuses folders that give coordinators and workers different values of a property that they must share.
pub async fn compare_roles(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    if case.plan.template.is_custom() {
        return;
    }
    let Some(coordinators) = settings(ports, case, &COORDINATOR_CONFIGURATION).await else { return };
    let Some(workers) = settings(ports, case, &WORKER_CONFIGURATION).await else { return };
    // A bootstrap script may still correct the files.
    let make = if !case.inputs.is_written(&BOOTSTRAP_SCRIPT) { Violation::error } else { Violation::warning };
    for (name, usual) in SHARED {
        let [of_coordinators, of_workers] = [&coordinators, &workers].map(|file| file.get(name).unwrap_or(usual));
        if of_coordinators != of_workers {
            let field = if of_workers == usual { &COORDINATOR_CONFIGURATION } else { &WORKER_CONFIGURATION };
            let message = Message::new(format!("coordinators and workers differ in {name}, so no worker can join"));
            let instead = Message::new("remove the property, or set the same value in both folders");
            found.push(make(&SET_BY_NODE, Path::from(field), message, instead));
        }
    }
}

/// Returns the [`shared_settings`] of a folder; `None` for a folder that is not on this machine.
async fn settings(ports: Ports<'_>, case: &Case<'_>, field: &Field) -> Option<PropertyFile> {
    let path = Path::from(field);
    if case.inputs.at(&path).is_null() {
        return Some(shared_settings(&[]));
    }
    Some(shared_settings(&case.folders.local(ports, &path, case.inputs.at(&path)).await.ok()??))
}

/// Returns the properties of a folder's [`FILES`].
pub fn shared_settings(entries: &[LocalEntry]) -> PropertyFile {
    let files = entries.iter().filter(|entry| FILES.contains(&entry.name.as_str()));
    PropertyFile::parse(&Vec::from_iter(files.map(|entry| String::from_utf8_lossy(&entry.content))).join("\n"))
}
