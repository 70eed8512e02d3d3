//! Checks that the coordinators know the threads and memory of the workers.

use starburst_schema::Role;
use starburst_schema::codes::input::{NOT_CHECKED, TASK_MEMORY_OUTDATED, UNEQUAL_WORKERS};
use starburst_schema::fields::{ec2, presto, settings};

use super::server_config::effective_settings;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::cluster::workers::capacity::{self, TASK_MEMORY, THREADS, inline_property};
use crate::failure::Message;
use crate::path::Path;
use crate::ports::Ports;

/// Applies the rules. Returns the value of [`THREADS`] in the workers' folder, if scaling needs it.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) -> Option<String> {
    if !capacity::may_change(case.inputs, case.plan) {
        return None;
    }
    outdated_task_memory(ports, case, found).await;
    if !capacity::needs_threads(case.inputs) {
        return None;
    }
    let of_folder = threads_of_folder(ports, case, found).await;
    if let Some((fewest, most)) = capacity::threads(case.inputs, &case.read.facts.instance_types, of_folder.as_deref())
        && fewest < most
    {
        let message = format!(
            "workers have {fewest} to {most} threads; scaling assumes {fewest}, so it can add more workers than needed"
        );
        let instead = Message::new("use types with as many vCPUs as ").field(&ec2::WORKER_INSTANCE_TYPE);
        found.warn(&UNEQUAL_WORKERS, &ec2::SPOT_INSTANCE_TYPES, Message::new(message), instead);
    }
    of_folder
}

async fn threads_of_folder(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) -> Option<String> {
    let field = &presto::WORKER_CONFIGURATION;
    let is_inline = inline_property(case.inputs, &settings::WORKER_PROPERTIES, THREADS).is_some();
    if is_inline || case.inputs.is_absent(field) || case.inputs.written(field).is_unknown() {
        return None;
    }
    let Some(entries) = case.read_folder(ports, &Path::from(field)).await else {
        let message = Message::new("the folder was not read, so scaling assumes two threads for each vCPU");
        let instead =
            Message::new(format!("if it sets `{THREADS}`, move that to ")).field(&settings::WORKER_PROPERTIES);
        found.warn(&NOT_CHECKED, field, message, instead);
        return None;
    };
    effective_settings(&entries).get(THREADS).map(str::to_owned)
}

/// Coordinators read the task memory at their boot, and smaller workers do not replace them.
async fn outdated_task_memory(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    let Case { prior, inputs, plan, .. } = *case;
    let before = prior.map(|prior| capacity::stored_task_memory(&prior.private_state.derived));
    let needed = capacity::task_memory(inputs, plan, &case.read.facts.instance_types);
    let Some(needed) = needed.filter(|needed| Some(*needed) < before) else { return };
    let is_used = inputs.is_written(&presto::EXCHANGE_URI) && plan.template.is_bundled();
    let is_inline = inline_property(inputs, &settings::COORDINATOR_PROPERTIES, TASK_MEMORY).is_some();
    if !is_used || is_inline || plan.replaces(Role::Coordinator) {
        return;
    }
    let folder = case.read_folder(ports, &Path::from(&presto::COORDINATOR_CONFIGURATION)).await;
    if effective_settings(&folder.unwrap_or_default()).get(TASK_MEMORY).is_none() {
        let message =
            "the workers get less memory, and can run fewer tasks at once until the coordinators are replaced";
        let instead = Message::new(format!("to replace them now, set `{TASK_MEMORY}` to `{needed}MB` in "))
            .field(&settings::COORDINATOR_PROPERTIES);
        found.warn(&TASK_MEMORY_OUTDATED, &presto::EXCHANGE_URI, Message::new(message), instead);
    }
}
