//! Plans rolling updates: node counts, batches and durations. The preview and the template's derived parameters both
//! use [`batches_of`], and [`RollSchedule`] predicts the resulting schedule.

use starburst_schema::codes::input::LONG_COORDINATOR_DRAIN;
use starburst_schema::fields::{ec2, hive_metastore as hive, stack, superset};
use starburst_schema::{Effect, FIELDS, NODE_GROUPS, Role};

use super::rolling_update::{Group, RollSchedule};
use super::template_version;
use crate::cluster::api::{Change, Plan, Prior, Roll, TemplateChange};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::node_times::{
    DECOMMISSION, LONGEST_PAUSE, SHORTEST_DRAIN, SLOW_TERMINATION, TYPICAL_BOOT, TYPICAL_TERMINATION,
};
use crate::cluster::plan::blue_green;
use crate::cluster::workers::batches::{self, Batches};
use crate::cluster::workers::owner;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::time::Millis;
use crate::value::Value;

/// Returns the batch settings for a role's group of `nodes` nodes. A restart replaces as many as possible at once,
/// because old and new nodes cannot work together.
#[must_use]
pub fn batches_of(role: Role, inputs: &Inputs, nodes: u32, restarts: bool) -> Batches {
    match role {
        Role::Worker => batches::of(inputs, nodes, restarts),
        Role::Coordinator if restarts => Batches { max: nodes, in_service: 0, batch: nodes },
        Role::Coordinator => Batches { max: nodes, in_service: nodes.saturating_sub(1), batch: 1 },
        Role::Metastore | Role::Superset => Batches { max: 1, in_service: 0, batch: 1 },
    }
}

/// Returns the rolling updates that the changes cause, in execution order. A restart of the whole cluster supersedes
/// those of coordinators and workers.
#[must_use]
pub fn of(template: &TemplateChange, prior: &Prior, inputs: &Inputs, changes: &[Change], restarts: bool) -> Vec<Roll> {
    let rolls = NODE_GROUPS
        .iter()
        .map(|group| group.role)
        .filter(|role| !(restarts && matches!(role, Role::Worker | Role::Coordinator)));
    let template = template_version::rolled(template, prior, inputs);
    rolls.filter_map(|role| roll(role, prior, inputs, changes, &template)).collect()
}

/// `template` lists the roles whose nodes are replaced by a change of the bundled template's version.
fn roll(role: Role, prior: &Prior, inputs: &Inputs, changes: &[Change], template: &[Role]) -> Option<Roll> {
    let version = Path::from(&stack::TEMPLATE_VERSION);
    let rolls = |change: &&Change| match change.effect {
        Effect::Roll(roles) => roles.contains(&role),
        // Superset's connection has the engine's port and driver.
        Effect::Restart => FIELDS.iter().any(|field| {
            change.path.is_within(field.path) && field.node_setting.is_some_and(|setting| setting.roles.contains(&role))
        }),
        _ => change.path == version && template.contains(&role),
    };
    let because: Vec<_> = changes.iter().filter(rolls).map(|change| change.path.clone()).collect();
    if because.is_empty() { None } else { of_role(role, &prior.inputs, inputs, because) }
}

/// Returns the rolling update of a role, if it has nodes before and after.
#[must_use]
pub fn of_role(role: Role, before: &Inputs, inputs: &Inputs, because: Vec<Path>) -> Option<Roll> {
    let (current, size) = (nodes(role, before), nodes(role, inputs));
    if size == 0 || current == 0 {
        return None;
    }
    let (schedule, grows) = schedule(role, inputs, current, size, false);
    let (likely, at_most) = duration(role, inputs, schedule, grows);
    Some(Roll {
        role,
        nodes: current.min(size),
        batch_size: schedule.batch,
        batches: schedule.rounds,
        floor: schedule.lowest.min(current),
        largest: schedule.largest,
        likely,
        at_most,
        because,
    })
}

/// Returns the schedule of a rolling update, and whether nodes are added first. A resize in the same update happens
/// before the rolling update and already uses the new launch data.
fn schedule(role: Role, inputs: &Inputs, current: u32, size: u32, restarts: bool) -> (RollSchedule, bool) {
    let Batches { max, in_service, batch } = batches_of(role, inputs, size, restarts);
    let group = Group { obsolete: current.min(size), desired: size, max, in_service, batch };
    (RollSchedule::of(group), size > current)
}

/// Returns the typical and maximum duration of a schedule. Typical assumes short queries and usual boot and stop times.
fn duration(role: Role, inputs: &Inputs, schedule: RollSchedule, grows: bool) -> (Millis, Millis) {
    let boots = u64::from(schedule.boots) + u64::from(grows);
    let rounds = u64::from(schedule.rounds);
    let limit = boot_timeout(inputs);
    let (leaves, left) = termination_time(role, inputs);
    let usual = limit.0.min(TYPICAL_BOOT.0);
    (Millis(boots * usual + rounds * leaves.0), Millis(boots * limit.0 + rounds * left.0))
}

/// Returns the typical and maximum time for a batch to drain and terminate.
fn termination_time(role: Role, inputs: &Inputs) -> (Millis, Millis) {
    let drain = drain_timeout(inputs);
    let usual = drain.0.min(SHORTEST_DRAIN.0) + TYPICAL_TERMINATION.0;
    match role {
        Role::Worker => (Millis(usual), Millis(drain.0 + DECOMMISSION.0 + SLOW_TERMINATION.0)),
        Role::Coordinator => (Millis(usual), Millis(drain.0 + SLOW_TERMINATION.0)),
        Role::Metastore | Role::Superset => (TYPICAL_TERMINATION, SLOW_TERMINATION),
    }
}

/// Returns the typical and maximum duration of an update. Both are zero if no node is launched or terminated.
#[must_use]
pub fn estimate(prior: &Prior, inputs: &Inputs, plan: &Plan) -> (Millis, Millis) {
    if !plan.replace.is_empty() {
        return (Millis(0), Millis(0));
    }
    let mut parts: Vec<(Millis, Millis)> = plan.rolls.iter().map(|roll| (roll.likely, roll.at_most)).collect();
    if plan.is_blue_green() {
        parts.push(blue_green::duration(inputs));
    } else if plan.restart.is_empty() {
        let rolled = plan.replaces_workers();
        let (current, size) = (nodes(Role::Worker, &prior.inputs), nodes(Role::Worker, inputs));
        // A rolling update's estimate already includes added nodes.
        if size < current {
            parts.push(termination_time(Role::Worker, inputs));
        } else if size > current && !rolled {
            let boot = boot_timeout(inputs);
            parts.push((Millis(boot.0.min(TYPICAL_BOOT.0)), boot));
        }
    } else {
        parts.extend([Role::Coordinator, Role::Worker].map(|role| of_restart(role, prior, inputs)));
    }
    let sum = |all: &mut dyn Iterator<Item = Millis>| Millis(all.map(|part| part.0).sum());
    (sum(&mut parts.iter().map(|part| part.0)), sum(&mut parts.iter().map(|part| part.1)))
}

/// Returns the typical and maximum time to restart one group.
#[must_use]
pub fn of_restart(role: Role, prior: &Prior, inputs: &Inputs) -> (Millis, Millis) {
    let (schedule, grows) = schedule(role, inputs, nodes(role, &prior.inputs), nodes(role, inputs), true);
    duration(role, inputs, schedule, grows)
}

/// Returns the maximum time until an update reaches the workers, which come after all other nodes.
#[must_use]
pub fn time_before_workers(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Millis {
    /// Allowance for everything except the rolling updates of other groups.
    const OVERHEAD: Millis = Millis::from_seconds(5 * 60);
    let others = plan.rolls.iter().filter(|roll| roll.role != Role::Worker).map(|roll| roll.at_most);
    let restart = (!plan.restart.is_empty()).then(|| of_restart(Role::Coordinator, prior, inputs).1);
    Millis(
        others.chain(restart).chain(plan.is_blue_green().then(|| boot_timeout(inputs))).map(|part| part.0).sum::<u64>()
            + OVERHEAD.0,
    )
}

/// Returns the maximum downtime of a restart, from when the coordinators stop until all workers are back.
#[must_use]
pub fn outage_of_restart(inputs: &Inputs) -> Millis {
    let (boot, (_, workers)) = (boot_timeout(inputs), termination_time(Role::Worker, inputs));
    Millis(SLOW_TERMINATION.0 + boot.0 + workers.0 + boot.0)
}

/// Warns if a replaced coordinator may drain for so long that its successor cannot signal in time.
#[must_use]
pub fn long_drain_of_coordinators(inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let is_replaced = !plan.restart.is_empty() || plan.rolls.iter().any(|roll| roll.role == Role::Coordinator);
    let max_drain = Millis(LONGEST_PAUSE.0 - SLOW_TERMINATION.0 - TYPICAL_BOOT.0);
    if !is_replaced || drain_timeout(inputs).0 <= max_drain.0 {
        return None;
    }
    let message =
        Message::new("this update replaces a coordinator, and can fail if a query keeps it busy for more than ")
            .span(max_drain)
            .text(": CloudFormation waits for the new one for ")
            .span(LONGEST_PAUSE);
    let instead = format!("update while no long query runs, or use `{}m` for this update", max_drain.seconds() / 60);
    let path = Path::from(&ec2::ROLLING_UPDATE_DRAIN_TIMEOUT);
    Some(Violation::warning(&LONG_COORDINATOR_DRAIN, path, message, Message::new(instead)))
}

/// Returns the number of nodes of a role. An unknown number is treated as 1.
#[must_use]
pub fn nodes(role: Role, inputs: &Inputs) -> u32 {
    match role {
        Role::Worker => owner::written(inputs).unwrap_or(1),
        Role::Coordinator => inputs.count(&ec2::HA_COORDINATOR_COUNT).unwrap_or(1),
        Role::Metastore => u32::from(has_metastore_node(&inputs.value(&hive::TYPE))),
        Role::Superset => {
            u32::from(inputs.is_on(&superset::ENABLED) || inputs.written(&superset::ENABLED).is_unknown())
        }
    }
}

/// Returns whether a metastore of this type has a node, or may have one.
#[must_use]
pub fn has_metastore_node(kind: &Value) -> bool {
    kind.is_unknown() || matches!(kind.as_text(), Some("standalone" | "mysql" | "postgresql"))
}

/// Returns how long a node may take to boot.
#[must_use]
pub fn boot_timeout(inputs: &Inputs) -> Millis {
    inputs.duration(&ec2::ROLLING_UPDATE_BOOT_TIMEOUT).unwrap_or_default()
}

/// Returns how long a node may take to drain.
#[must_use]
pub fn drain_timeout(inputs: &Inputs) -> Millis {
    inputs.duration(&ec2::ROLLING_UPDATE_DRAIN_TIMEOUT).unwrap_or_default()
}
