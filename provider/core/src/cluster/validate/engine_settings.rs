//! Validates the engine's inline properties and the limits of queries. Preflight also checks the properties like those
//! of a configuration folder.

use std::collections::BTreeMap;

use starburst_schema::Field;
use starburst_schema::codes::input::{OUT_OF_BOUNDS, SECRET_IN_PROPERTIES, SETTING_NOT_USABLE};
use starburst_schema::fields::presto;
use starburst_schema::fields::settings::{
    ALL_PROPERTIES, COORDINATOR_PROPERTIES, MAX_MEMORY_GIB, MAX_RUN_TIME, QUEUES,
};

use super::catalogs::SECRET_SUFFIXES;
use super::{Rule, View, Violations};
use crate::cluster::inputs::limits::queues;
use crate::cluster::inputs::passwords::has_password;
use crate::failure::Message;
use crate::path::Path;

pub static RULES: &[Rule] = &[properties, run_time, memory, queue_owners];

/// The property or file that each limit sets.
pub static SET_BY_LIMITS: [(&Field, &str); 3] = [
    (&MAX_RUN_TIME, "query.max-run-time"),
    (&MAX_MEMORY_GIB, "query.max-memory"),
    (&QUEUES, "etc/resource-groups.properties"),
];
/// Prefixes of properties that change how nodes and the plugin reach Trino. Both expect that only with a folder.
const NEED_FOLDER: [&str; 8] = [
    "access-control.",
    "catalog.",
    "discovery.uri",
    "http-server.authentication.type",
    "http-server.https.",
    "internal-communication.https.",
    "internal-communication.shared-secret",
    "node.",
];
/// Prefixes of properties with which a worker does not start.
const OF_COORDINATORS: [&str; 2] = ["web-ui.", "http-server.authentication.oauth2."];

fn properties(view: &View<'_>, found: &mut Violations) {
    let to_folder = || Message::new("use a configuration folder, such as ").field(&presto::COORDINATOR_CONFIGURATION);
    for field in ALL_PROPERTIES {
        for (name, value) in view.pairs(field).unwrap_or_default() {
            let (value, starts_with) = (value.unwrap_or_default(), |prefix: &&str| name.starts_with(prefix));
            let is_secret = SECRET_SUFFIXES.iter().chain(&["state-key"]).any(|suffix| name.ends_with(suffix));
            let (code, why, instead) =
                if is_secret && !value.starts_with("${") || has_password(&value) || value.contains("PRIVATE KEY") {
                    (
                        &SECRET_IN_PROPERTIES,
                        "this property contains a secret, but these properties are shown in plain text",
                        to_folder(),
                    )
                } else if NEED_FOLDER.iter().any(starts_with) {
                    (&SETTING_NOT_USABLE, "this property cannot be set inline", to_folder())
                } else if OF_COORDINATORS.iter().any(starts_with) && field.path != COORDINATOR_PROPERTIES.path {
                    (
                        &SETTING_NOT_USABLE,
                        "workers do not start with this property",
                        Message::new("move it to ").field(&COORDINATOR_PROPERTIES),
                    )
                } else {
                    continue;
                };
            found.error_at(code, Path::from(field).key(&name), Message::new(why), instead);
        }
    }
}

fn run_time(view: &View<'_>, found: &mut Violations) {
    if view.seconds(&MAX_RUN_TIME) == Some(0) {
        found.error(
            &OUT_OF_BOUNDS,
            &MAX_RUN_TIME,
            Message::new("no query could run"),
            Message::new("use a longer time, or remove the input"),
        );
    }
}

/// Source: Trino, `ClusterMemoryManager.process`.
fn memory(view: &View<'_>, found: &mut Violations) {
    if view.is_given(&MAX_MEMORY_GIB) && view.is_given(&presto::EXCHANGE_URI) {
        let message =
            Message::new("Trino does not enforce this limit with the task retries of ").field(&presto::EXCHANGE_URI);
        found.error(&SETTING_NOT_USABLE, &MAX_MEMORY_GIB, message, Message::new("remove one of the two"));
    }
}

fn queue_owners(view: &View<'_>, found: &mut Violations) {
    let mut earlier = BTreeMap::new();
    for queue in queues(view) {
        if ["user", "group"].iter().all(|key| !view.at(&queue.path.key(key)).is_null()) {
            found.error_at(
                &SETTING_NOT_USABLE,
                queue.path,
                Message::new("the queue has a user and a group"),
                Message::new("remove one of the two"),
            );
        } else if let Some(first) = earlier.get(&queue.owner).or_else(|| earlier.get(&None)) {
            let message = Message::new("this queue never applies, because ").path(first).text(" matches first");
            found.error_at(&SETTING_NOT_USABLE, queue.path, message, Message::new("change their order, or remove one"));
        } else {
            earlier.insert(queue.owner, queue.path);
        }
    }
}
