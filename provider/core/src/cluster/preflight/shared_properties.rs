//! Checks the properties that all nodes must agree on: between the roles, and between old and new nodes.

use starburst_schema::Role;
use starburst_schema::codes::input::SET_BY_NODE;
use starburst_schema::fields::{presto, settings};

use super::server_config::{NODE_PROPERTIES, effective_settings, fields_of, settings_in};
use super::{Case, files};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::validate::Violations;
use crate::cluster::workers::capacity::inline_property;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};

const ENVIRONMENT: &str = "node.environment";
const SECRET: &str = "internal-communication.shared-secret";
/// With `NONE`, a node sends pages without a checksum, and refuses those with one. Source: Trino, `HttpPageBufferClient`.
const CHECKSUMS: &str = "exchange.data-integrity-verification";

/// What one role's nodes use.
struct Shared {
    environment: String,
    /// Empty for the secret that the stack generates.
    secret: String,
    has_checksums: bool,
}

impl Shared {
    fn of(inputs: &Inputs, role: Role, folder: &[LocalEntry]) -> Self {
        let file = effective_settings(folder);
        let checksums = inline_property(inputs, fields_of(role).0, CHECKSUMS).or(file.get(CHECKSUMS));
        Self {
            // The node's own line in that file overrides the other files.
            environment: settings_in(folder, NODE_PROPERTIES).get(ENVIRONMENT).unwrap_or("cluster").to_owned(),
            secret: file.get(SECRET).unwrap_or_default().to_owned(),
            has_checksums: !checksums.is_some_and(|value| value.trim().eq_ignore_ascii_case("none")),
        }
    }

    fn differences(&self, other: &Self) -> impl Iterator<Item = &'static str> + use<> {
        let all = [
            (ENVIRONMENT, self.environment != other.environment),
            (SECRET, self.secret != other.secret),
            (CHECKSUMS, self.has_checksums != other.has_checksums),
        ];
        all.into_iter().filter_map(|(name, differs)| differs.then_some(name))
    }
}

/// Refuses a difference between the roles, and warns of one that lasts for a rolling update.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    if case.plan.template.is_custom() {
        return;
    }
    let Some(coordinators) = wanted(ports, case, Role::Coordinator).await else { return };
    let Some(workers) = wanted(ports, case, Role::Worker).await else { return };
    // A bootstrap script may still correct the files.
    let make = if case.inputs.is_written(&presto::BOOTSTRAP_SCRIPT) { Violation::warning } else { Violation::error };
    let differences = Vec::from_iter(coordinators.differences(&workers));
    for name in &differences {
        let outcome = if *name == CHECKSUMS { "every query fails" } else { "no worker can join" };
        let message = Message::new(format!("coordinators and workers differ in {name}, so {outcome}"));
        let instead = Message::new("remove the property, or set the same value for both");
        let is_of_workers =
            workers.differences(&Shared::of(&Inputs::default(), Role::Worker, &[])).any(|one| one == *name);
        let role = if is_of_workers { Role::Worker } else { Role::Coordinator };
        found.push(make(&SET_BY_NODE, origin(case.inputs, role, name), message, instead));
    }
    if differences.is_empty() {
        for name in running(ports, case).await.into_iter().flat_map(|running| running.differences(&workers)) {
            let message = format!("old and new nodes differ in {name}, so queries fail until all nodes are replaced");
            let instead = Message::new("apply this change in a maintenance window");
            found.warn_at(&SET_BY_NODE, origin(case.inputs, Role::Worker, name), Message::new(message), instead);
        }
    }
}

/// Returns `None` if a value is unknown, or the folder cannot be read.
async fn wanted(ports: Ports<'_>, case: &Case<'_>, role: Role) -> Option<Shared> {
    let (inputs, (own, folder)) = (case.inputs, fields_of(role));
    if [own, &settings::PROPERTIES].iter().any(|field| inputs.written(field).has_unknown()) {
        return None;
    }
    let files =
        if inputs.is_absent(folder) { Vec::new() } else { files::read_folder(ports, case, &folder.into()).await? };
    Some(Shared::of(inputs, role, &files))
}

/// Returns what the old workers use, if they serve beside new ones. The old content of a local folder is in its upload.
async fn running(ports: Ports<'_>, case: &Case<'_>) -> Option<Shared> {
    let (own, folder) = fields_of(Role::Worker);
    let has_changes =
        case.plan.changes_any(&[own, folder, &settings::PROPERTIES, &presto::WORKER_CONFIGURATION_SHA256]);
    let prior = case.prior.filter(|_| has_changes && case.plan.rolls.iter().any(|roll| roll.role == Role::Worker))?;
    let files = if prior.inputs.is_absent(folder) {
        Vec::new()
    } else {
        let uri = prior.private_state.uploaded.get(folder.path).cloned().or_else(|| prior.inputs.text(folder))?;
        case.folders.archive(ports, &uri, None).await?.ok()?
    };
    Some(Shared::of(&prior.inputs, Role::Worker, &files))
}

/// Returns the input that sets a property for a role, or else the role's folder.
fn origin(inputs: &Inputs, role: Role, name: &str) -> Path {
    let (own, folder) = fields_of(role);
    let inline = [own, &settings::PROPERTIES].map(|field| Path::from(field).key(name));
    inline.into_iter().find(|path| !inputs.at(path).is_null()).unwrap_or_else(|| folder.into())
}
