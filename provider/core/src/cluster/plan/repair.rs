//! What the preview says about the repair of drift, and about deleted resources that stop it.

use starburst_schema::codes::stack::RESOURCE_LOST;
use starburst_schema::fields::{ec2, network, presto, settings, stack};
use starburst_schema::{Effect, Field, NODE_GROUPS};

use super::{notes, rolls};
use crate::cluster::api::repair::Repair;
use crate::cluster::api::{Change, Harm, NoteTopic, Notes, Plan, Prior, Roll, TemplateChange};
use crate::cluster::inputs::data_volumes::DATA_VOLUMES;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Advice, Message, Severity, Violation};
use crate::path::Path;
use crate::template::{COORDINATORS, WORKERS};

/// Returns whether an update repairs the drift that the last refresh found.
#[must_use]
pub fn is_enabled(inputs: &Inputs) -> bool {
    !inputs.is(&stack::DRIFT_DETECTION, "off")
}

/// Returns the repair that is part of this update.
#[must_use]
pub fn planned<'a>(prior: &'a Prior, inputs: &Inputs, plan: &Plan) -> Option<&'a Repair> {
    let is_update = plan.touches_stack() && plan.replace.is_empty() && !plan.template.involves_custom();
    (is_update && is_enabled(inputs)).then_some(&prior.private_state.repair)
}

/// Without either group, the cluster answers no query.
pub const QUERY_GROUPS: [&str; 2] = [COORDINATORS, WORKERS];

/// The inputs that a deleted group of coordinators or workers gets at once. The old ones may be why it was deleted.
pub static CONFIGURATION: [&Field; 9] = [
    &presto::BOOTSTRAP_SCRIPT,
    &presto::BOOTSTRAP_SCRIPT_SHA256,
    &presto::COORDINATOR_CONFIGURATION,
    &presto::COORDINATOR_CONFIGURATION_SHA256,
    &presto::WORKER_CONFIGURATION,
    &presto::WORKER_CONFIGURATION_SHA256,
    &settings::PROPERTIES,
    &settings::COORDINATOR_PROPERTIES,
    &settings::WORKER_PROPERTIES,
];

/// Returns whether deleted coordinators or workers come back with a new [`CONFIGURATION`]. The stack's template and
/// release must be able to take it.
#[must_use]
pub fn brings_configuration(repair: &Repair, plan: &Plan) -> bool {
    let is_down = QUERY_GROUPS.iter().any(|id| repair.deleted.contains(*id));
    is_down && plan.changes_any(&CONFIGURATION) && !plan.changes_engine && plan.template.other_version().is_none()
}

/// Adds the repair's rolling updates, notes and unknown outputs to a plan.
pub fn add_effects(prior: &Prior, inputs: &Inputs, plan: &mut Plan) {
    let Some(repair) = planned(prior, inputs, plan) else { return };
    plan.stable_outputs.retain(|name| !repair.outputs.contains(name));
    plan.unknown_outputs.extend(repair.outputs.iter().cloned());
    plan.repair_rolls = rolls_of(repair, prior, inputs, plan);
    let mut added = Notes::default();
    added.add(NoteTopic::Drift, repair.pending.iter().map(|line| Message::new(format!("repairs drift: {line}"))));
    added.append(notes::of_rolls(prior, inputs, plan, &plan.repair_rolls));
    let recreated = NODE_GROUPS.iter().filter(|group| repair.deleted.contains(group.logical_id));
    if recreated.map(|group| group.role).any(|role| plan.replaces(role)) {
        let note = if brings_configuration(repair, plan) {
            "a deleted group comes back with the new script, folders and properties, and gets other changes afterwards"
        } else {
            "a deleted group first comes back with its old release and settings, and gets the changes afterwards"
        };
        added.add(NoteTopic::Drift, [Message::new(note)]);
    }
    if repair.removes_rules {
        let note = Message::new(
            "rules that were added to the stack's security groups are removed, even if another resource manages them: \
             put such rules in a group of your own, and add it to ",
        );
        added.add(Harm::LostAccess, [note.field(&network::SECURITY_GROUP_IDS)]);
    }
    plan.notes.append(added);
}

/// Deleted resources are recreated before the update, so nodes can be replaced twice. Other drift is reverted after it.
fn rolls_of(repair: &Repair, prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Roll> {
    let comes_first = !repair.deleted.is_empty();
    // The other group gets the new configuration with the deleted one, also if the update is blue/green.
    let is_early = brings_configuration(repair, plan) && !plan.blue_green.is_empty();
    let is_reconfigured = |id: &str| is_early && QUERY_GROUPS.contains(&id) && !repair.deleted.contains(id);
    let is_replaced = |id: &str| repair.replaced_groups.contains(id) || is_reconfigured(id);
    let groups = NODE_GROUPS.iter().filter(|group| is_replaced(group.logical_id));
    let roles = groups.map(|group| group.role).filter(|role| comes_first || !plan.replaces(*role));
    let inputs = if comes_first { &prior.inputs } else { inputs };
    let after = plan.template.before.filter(|_| comes_first).unwrap_or(plan.template.after);
    let template = TemplateChange { after, ..plan.template };
    roles.filter_map(|role| rolls::of_role(role, &template, inputs, inputs, Vec::new())).collect()
}

/// Reports each resource that stops the repair. An update would fail on it, or replace nodes with ones that cannot
/// boot. So the only allowed updates remove such a resource from the stack, or change no more than how the provider
/// operates, as a destroy may need.
#[must_use]
pub fn violations(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Violation> {
    let lost = prior.private_state.repair.lost.iter().filter(|_| is_enabled(inputs));
    let removes = |id: &str| switch(prior, id).is_some_and(|(field, _)| plan.touches(field));
    let recovers_another = lost.clone().any(|(id, _)| removes(id)) && !plan.replaces_nodes();
    let is_for_destroy = |change: &Change| {
        change.effect == Effect::Operational || change.path == Path::from(&stack::TERMINATION_PROTECTION)
    };
    // This input changes by itself in the state of an older plugin.
    let mut changes = plan.changes.iter().filter(|one| one.path != Path::from(&stack::PREVENT_REPLACEMENT)).peekable();
    let prepares_destroy = changes.peek().is_some() && changes.all(is_for_destroy);
    let each = lost.map(|(id, physical)| {
        let is_allowed = removes(id) || recovers_another || prepares_destroy;
        Violation {
            severity: if is_allowed { Severity::Warning } else { Severity::Error },
            ..loss(prior, id, physical)
        }
    });
    each.collect()
}

/// Returns the error for a deleted resource that cannot be recreated.
#[must_use]
pub fn loss(prior: &Prior, logical_id: &str, physical_id: &str) -> Violation {
    let message = format!(
        "{logical_id} ({physical_id}) was deleted, and a new one would be empty or different, so the stack cannot be \
         repaired or updated"
    );
    Violation::error(
        &RESOURCE_LOST,
        Path::root(),
        Message::new(message),
        recovery_steps(prior, logical_id, physical_id),
    )
}

/// Returns whether an update changes the stack only to remove lost resources.
#[must_use]
pub fn only_removes_lost(prior: &Prior, plan: &Plan) -> bool {
    let switches =
        Vec::from_iter(prior.private_state.repair.lost.keys().filter_map(|id| Some(Path::from(switch(prior, id)?.0))));
    plan.changes.iter().all(|change| change.effect == Effect::Operational || switches.contains(&change.path))
}

/// Returns the input and the value that remove a resource from the stack.
fn switch(prior: &Prior, logical_id: &str) -> Option<(&'static Field, &'static str)> {
    match logical_id {
        id if id.starts_with("Green") && prior.generation() == 0 => Some((&ec2::ROLLING_UPDATE_STRATEGY, "rolling")),
        id => DATA_VOLUMES.iter().find(|one| id.to_lowercase().starts_with(one.slot)).map(|one| (one.switch, one.off)),
    }
}

fn recovery_steps(prior: &Prior, logical_id: &str, physical_id: &str) -> Message {
    let mut steps = Message::default();
    if physical_id.contains(":secretsmanager:") {
        let restore = Advice::Aws(format!("aws secretsmanager restore-secret --secret-id {physical_id}"));
        steps = steps.text("run ").command(restore).text(" and refresh; if the secret is gone for good, ");
    }
    let Some((field, off)) = switch(prior, logical_id) else {
        return steps.text("destroy the cluster, and create it again with any snapshot IDs that the destroy prints");
    };
    steps = steps.text("set ").field(field).text(format!(" to `{off}`, apply, and set it back"));
    match DATA_VOLUMES.iter().find(|volume| volume.switch.path == field.path && volume.exists(&prior.inputs)) {
        Some(volume) => steps.text(", with the ").field(volume.snapshot).text(" that the first apply prints"),
        None => steps,
    }
}
