//! The vCPUs that a rolling update of the workers needs beyond those in use.

use std::collections::BTreeSet;

use starburst_schema::Role;

use crate::cluster::api::{Plan, Roll};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::observe::facts::Facts;
use crate::cluster::workers::capacity;
use crate::failure::Message;
use crate::ports::Ports;
use crate::template::WORKERS;
use crate::text::counted;

/// Returns the preview's note, unless the update needs none or the instance types cannot be read.
pub async fn note(ports: Ports<'_>, before: &Inputs, inputs: &Inputs, plan: &Plan, facts: &Facts) -> Option<Message> {
    let roll = plan.rolls.iter().find(|roll| roll.role == Role::Worker)?;
    let running = facts.live.as_ref().and_then(|live| live.group(WORKERS)).map_or(roll.nodes, |group| group.desired);
    let extra_workers = roll.largest.saturating_sub(running);
    if extra_workers == 0 && type_names(before) == type_names(inputs) {
        return None;
    }
    let mut known = facts.instance_types.clone();
    let all = type_names(before).into_iter().chain(type_names(inputs));
    let missing = Vec::from_iter(BTreeSet::from_iter(all.filter(|name| !known.contains_key(name))));
    if !missing.is_empty() {
        let read = ports.compute.instance_types(&missing).await.ok()?;
        known.extend(read.into_iter().map(|kind| (kind.name.clone(), kind)));
    }
    let largest = |inputs| capacity::types(inputs, &known).map(|(_, kind)| kind.vcpus).max().filter(|count| *count > 0);
    let (old, new) = (largest(before)?, largest(inputs)?);
    let needed = peak(roll, plan.workers, old, new).saturating_sub(running * old);
    let causes = [
        (extra_workers > 0).then(|| counted(extra_workers, "extra worker", "extra workers")),
        (new > old).then(|| "the larger instance type".to_owned()),
    ];
    let causes = Vec::from_iter(causes.into_iter().flatten()).join(" and ");
    (needed > 0).then(|| Message::new(format!("the update needs {needed} more vCPUs of your EC2 quota, for {causes}")))
}

fn type_names(inputs: &Inputs) -> Vec<String> {
    capacity::type_names(inputs).map(|(_, name)| name).collect()
}

/// Returns the most vCPUs in use, given those of an old and a new worker. The peak is before the first batch leaves,
/// before the last one does, or at the end.
fn peak(roll: &Roll, workers: u32, old: u32, new: u32) -> u32 {
    let last_batch = roll.nodes.saturating_sub(roll.batches.saturating_sub(1) * roll.batch_size);
    let with_old = |count: u32| count * old + roll.largest.saturating_sub(count) * new;
    with_old(roll.nodes).max(with_old(last_batch)).max(workers * new)
}
