//! Plans rolling updates: node counts, batches and durations. The preview and the template's derived parameters both
//! use [`batches_of`], and [`RollSchedule`] predicts the resulting schedule.

use starburst_schema::codes::input::LONG_COORDINATOR_DRAIN;
use starburst_schema::fields::{ec2, hive_metastore as hive, stack, superset};
use starburst_schema::{Effect, FIELDS, NODE_GROUPS, Role};

use super::rolling_update::{Group, RollSchedule};
use crate::cluster::api::node_times::{
    COORDINATOR_DRAIN, DECOMMISSION, Estimate, GRACE_PERIODS, LONGEST_PAUSE, SLOW_HANDOVER, SLOW_TERMINATION,
    TYPICAL_BOOT, TYPICAL_HANDOVER, TYPICAL_TERMINATION, WORKER_DRAIN,
};
use crate::cluster::api::{Change, Plan, Prior, Roll, TemplateChange};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::workers::batches::{self, Batches};
use crate::cluster::workers::owner;
use crate::failure::{Message, Violation};
use crate::old_stacks::features::Feature;
use crate::path::Path;
use crate::time::Millis;
use crate::value::Value;

/// Returns the batch settings for a role's group of `nodes` nodes. A restart replaces as many as possible at once,
/// because old and new nodes cannot work together.
#[must_use]
pub fn batches_of(role: Role, inputs: &Inputs, nodes: u32, restarts: bool) -> Batches {
    match role {
        Role::Worker => batches::sizes(inputs, nodes, restarts),
        Role::Coordinator if restarts => Batches { max: nodes, in_service: 0, batch: nodes },
        Role::Coordinator => Batches { max: nodes, in_service: nodes.saturating_sub(1), batch: 1 },
        Role::Metastore | Role::Superset => Batches { max: 1, in_service: 0, batch: 1 },
    }
}

/// Returns the rolling updates that the changes cause, in execution order. A restart of the whole cluster supersedes
/// those of coordinators and workers.
#[must_use]
pub fn caused(
    template: &TemplateChange,
    prior: &Prior,
    inputs: &Inputs,
    changes: &[Change],
    restarts: bool,
) -> Vec<Roll> {
    let rolls = NODE_GROUPS
        .iter()
        .map(|group| group.role)
        .filter(|role| !(restarts && matches!(role, Role::Worker | Role::Coordinator)));
    let rolled = rolls.map(|role| (role, causes(role, changes))).filter(|(_, because)| !because.is_empty());
    rolled.filter_map(|(role, because)| of_role(role, template, &prior.inputs, inputs, because)).collect()
}

/// Returns the changes that replace a role's nodes.
fn causes(role: Role, changes: &[Change]) -> Vec<Path> {
    let version = Path::from(&stack::TEMPLATE_VERSION);
    let rolls = |change: &&Change| match change.effect {
        Effect::Roll(roles) => roles.contains(&role),
        // Superset's connection has the engine's port and driver.
        Effect::Restart => FIELDS.iter().any(|field| {
            change.path.is_within(field.path) && field.node_setting.is_some_and(|setting| setting.roles.contains(&role))
        }),
        Effect::Operational => false,
        _ => change.path == version,
    };
    changes.iter().filter(rolls).map(|change| change.path.clone()).collect()
}

/// Returns the rolling update of a role, if it has nodes before and after.
#[must_use]
pub fn of_role(
    role: Role,
    template: &TemplateChange,
    before: &Inputs,
    inputs: &Inputs,
    because: Vec<Path>,
) -> Option<Roll> {
    let (current, size) = (nodes(role, before), nodes(role, inputs));
    if size == 0 || current == 0 {
        return None;
    }
    let (schedule, duration) = schedule(role, template, inputs, current, false);
    Some(Roll {
        role,
        nodes: current.min(size),
        batch_size: schedule.batch,
        batches: schedule.rounds,
        floor: schedule.lowest.min(current),
        largest: schedule.largest,
        duration,
        because,
    })
}

/// Returns the schedule and duration of a rolling update. A resize in the same update happens first, and already uses the
/// new launch data.
fn schedule(
    role: Role,
    template: &TemplateChange,
    inputs: &Inputs,
    current: u32,
    restarts: bool,
) -> (RollSchedule, Estimate) {
    let size = nodes(role, inputs);
    let Batches { max, in_service, batch } = batches_of(role, inputs, size, restarts);
    let schedule = RollSchedule::of(Group { obsolete: current.min(size), desired: size, max, in_service, batch });
    let boots = schedule.boots + u32::from(size > current);
    // In a restart, the old workers cannot ask the new coordinator for its queries.
    let drain = if restarts { GRACE_PERIODS } else { typical_drain(role, template) };
    (schedule, boot_time(inputs) * boots + termination_time(role, inputs, drain) * schedule.rounds)
}

/// Returns the time for a batch to boot.
#[must_use]
pub fn boot_time(inputs: &Inputs) -> Estimate {
    Estimate::between(boot_timeout(inputs).min(TYPICAL_BOOT), boot_timeout(inputs))
}

/// Returns how long an old node drains with short queries.
fn typical_drain(role: Role, template: &TemplateChange) -> Millis {
    let version = template.versions().map_or(template.next_version(), |(before, _)| before);
    match role {
        Role::Coordinator if Feature::Proxy.is_in(version) => COORDINATOR_DRAIN,
        Role::Worker if Feature::ShortDrain.is_in(version) => WORKER_DRAIN,
        _ => GRACE_PERIODS,
    }
}

/// Returns the time for a batch to drain and terminate.
fn termination_time(role: Role, inputs: &Inputs, typical_drain: Millis) -> Estimate {
    let limit = drain_timeout(inputs);
    let drain = Estimate { likely: limit.min(typical_drain), cautious: limit.min(GRACE_PERIODS), at_most: limit };
    let termination = Estimate::between(TYPICAL_TERMINATION, SLOW_TERMINATION);
    match role {
        Role::Worker => drain + Estimate::between(Millis(0), DECOMMISSION) + termination,
        Role::Coordinator => drain + termination,
        Role::Metastore | Role::Superset => termination,
    }
}

/// Returns the duration of an update, which is zero if no node is launched or terminated.
#[must_use]
pub fn estimate(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Estimate {
    if !plan.replace.is_empty() {
        return Estimate::default();
    }
    let (current, size) = (nodes(Role::Worker, &prior.inputs), nodes(Role::Worker, inputs));
    let rest = if plan.is_blue_green() {
        blue_green_duration(inputs)
    } else if !plan.restart.is_empty() {
        of_restart(Role::Coordinator, prior, inputs, plan) + of_restart(Role::Worker, prior, inputs, plan)
    } else if size < current {
        termination_time(Role::Worker, inputs, typical_drain(Role::Worker, &plan.template))
    } else if size > current && !plan.replaces_workers() {
        // A rolling update's estimate already includes added nodes.
        boot_time(inputs)
    } else {
        Estimate::default()
    };
    plan.rolls.iter().fold(rest, |sum, roll| sum + roll.duration)
}

/// Returns the time to restart one group.
fn of_restart(role: Role, prior: &Prior, inputs: &Inputs, plan: &Plan) -> Estimate {
    schedule(role, &plan.template, inputs, nodes(role, &prior.inputs), true).1
}

/// Returns the maximum time until an update reaches the workers, which come after all other nodes.
#[must_use]
pub fn time_before_workers(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Millis {
    /// Allowance for everything except the rolling updates of other groups.
    const OVERHEAD: Millis = Millis::from_seconds(5 * 60);
    let others = plan.rolls.iter().filter(|roll| roll.role != Role::Worker).map(|roll| roll.duration.at_most);
    let restart = (!plan.restart.is_empty()).then(|| of_restart(Role::Coordinator, prior, inputs, plan).at_most);
    Millis(
        others.chain(restart).chain(plan.is_blue_green().then(|| boot_timeout(inputs))).map(|part| part.0).sum::<u64>()
            + OVERHEAD.0,
    )
}

/// Returns the maximum downtime of a restart, from when the coordinators stop until all workers are back.
#[must_use]
pub fn outage_of_restart(inputs: &Inputs) -> Millis {
    let (boot, workers) = (boot_timeout(inputs), termination_time(Role::Worker, inputs, GRACE_PERIODS).at_most);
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

/// Returns how many workers a rolling update runs beyond their usual number.
#[must_use]
pub fn extra_workers(plan: &Plan) -> u32 {
    let roll = plan.rolls.iter().find(|roll| roll.role == Role::Worker);
    roll.map_or(0, |roll| roll.largest.saturating_sub(plan.workers))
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

/// Returns the typical and maximum duration of a blue/green update. The workers boot after the coordinators,
/// and wait for the checks.
pub fn blue_green_duration(inputs: &Inputs) -> Estimate {
    let handover = Estimate::between(TYPICAL_HANDOVER, Millis(drain_timeout(inputs).0 + SLOW_HANDOVER.0));
    boot_time(inputs) * 2 + handover
}
