//! Finds settings copied from a single-machine Trino's `etc` folder that do not suit cluster nodes.

use starburst_schema::codes::input::SET_BY_NODE;
use starburst_schema::fields::presto::WORKER_CONFIGURATION;

use super::server_config::{JVM_CONFIG, SERVER_FILES, settings_in};
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::LocalEntry;
use crate::template::reserved;

/// Returns the properties that each node computes.
pub fn computed() -> impl Iterator<Item = &'static str> {
    reserved::all().filter(|one| one.when == "always" && !one.name.contains('/')).map(|one| one.name)
}

/// Warns of such settings in each file.
pub fn rules(path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let other_role = (*path == Path::from(&WORKER_CONFIGURATION)).to_string();
    for entry in entries {
        let text = entry.text();
        let mut warn = |what: String, instead: &str| {
            let message = Message::new(format!("`{}` sets {what}", entry.name));
            found.warn_at(&SET_BY_NODE, path.clone(), message, Message::new(instead));
        };
        if SERVER_FILES.contains(&entry.name.as_str()) {
            let file = settings_in(entries, &entry.name);
            let named = file.pairs().filter_map(|(name, value)| match name {
                "coordinator" => (value == other_role).then(|| format!("{name}={value}")),
                _ => (computed().any(|one| one == name) && !value.contains("https:")).then(|| name.to_owned()),
            });
            let names = named.collect::<Vec<_>>().join(", ");
            if !names.is_empty() {
                warn(format!("{names}, which each node computes: nodes leave that out"), "remove these lines");
            }
        }
        if entry.name == JVM_CONFIG {
            for option in text.lines().filter_map(|line| line.trim().split('=').next()) {
                if option.starts_with("-Xmx") {
                    warn(
                        format!("{option} in place of the heap that suits the instance type"),
                        "remove it unless this is intended",
                    );
                } else if option.starts_with("-agentpath:/") || option.starts_with("-javaagent:/") {
                    warn(
                        format!("{option}: without this file, nodes leave that out"),
                        "remove it unless the nodes have the file",
                    );
                }
            }
        }
    }
}
