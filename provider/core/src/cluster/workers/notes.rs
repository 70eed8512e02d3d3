//! Messages about the worker count in previews and updates.

use starburst_schema::fields::ec2;
use starburst_schema::{Effect, Role};

use super::last_change;
use super::live::Scaled;
use super::owner::{self, Owner, Range};
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;
use crate::ports::Ports;

/// Returns the plan's note about the worker count.
#[must_use]
pub fn of_change(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let (was, range) = (Owner::of(&prior.inputs).range(), Owner::of(inputs).range());
    if was != range {
        return Some(match range {
            Some(Range { least, most }) => {
                Message::new(format!("workers: from now on {least} to {most}, scaled by query load"))
            }
            None => Message::new("workers: no longer scaled by query load, but set by ").field(&ec2::WORKER_COUNT),
        });
    }
    if !plan.touches(&ec2::WORKER_COUNT) {
        return None;
    }
    if range.is_some() {
        let why = " has no effect on an existing cluster while auto scaling is enabled";
        return Some(Message::of(&ec2::WORKER_COUNT).text(why));
    }
    if Owner::of(inputs) == Owner::Operators {
        return Some(
            Message::of(&ec2::WORKER_COUNT)
                .text(" has no effect on an existing cluster while ")
                .field(&ec2::WORKER_SCALING)
                .text(" is `external`: the size of the group is kept"),
        );
    }
    if Owner::of(&prior.inputs) == Owner::Operators {
        return Some(Message::new("workers: no longer set by operators, but by ").field(&ec2::WORKER_COUNT));
    }
    of_resize(owner::written(&prior.inputs)?, inputs)
}

fn of_resize(before: u32, inputs: &Inputs) -> Option<Message> {
    let after = owner::written(inputs)?;
    let counts = format!("workers: from {before} to {after}");
    let counts = if after == 0 { format!("{counts}, so no query can run") } else { counts };
    Some(if after < before {
        let leaving = match before - after {
            1 => "the one that leaves finishes its".to_owned(),
            count => format!("the {count} that leave finish their"),
        };
        Message::new(format!("{counts}; {leaving} queries first, for at most "))
            .span(inputs.duration(&ec2::ROLLING_UPDATE_DRAIN_TIMEOUT).unwrap_or_default())
    } else {
        Message::new(counts)
    })
}

/// Returns the note that no worker boots during an update that changes the workers.
#[must_use]
pub fn untested(inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let is_of_workers = |effect| matches!(effect, Effect::Roll(roles) if roles.contains(&Role::Worker));
    let has_changes = plan.changes.iter().any(|change| is_of_workers(change.effect));
    (has_changes && owner::written(inputs) == Some(0) && !plan.is_blue_green())
        .then(|| Message::new("workers: none runs, so this update cannot show whether a worker boots with the changes"))
}

/// Returns the note about a worker count that differs from the program's. Calls AWS to find out why scaling chose it.
pub async fn kept(ports: Ports<'_>, prior: &Prior, inputs: &Inputs, scaled: &Scaled) -> Option<Message> {
    let Scaled { group, wanted, stored, .. } = scaled;
    let Some(wanted) = wanted else {
        return of_resize(group.desired, inputs).filter(|_| owner::written(inputs) != Some(group.desired));
    };
    if scaled.owner == Owner::Program
        || owner::written(&prior.inputs) == Some(group.desired) && *wanted == group.desired
    {
        return None;
    }
    if scaled.owner == Owner::Operators {
        let note = format!("workers: {} now, set by operators or external scaling, and ", group.desired);
        return Some(Message::new(note).field(&ec2::WORKER_SCALING).text(" keeps that number"));
    }
    let change = last_change::of_group(ports, group).await;
    let why = change.map(|change| format!(" ({change})")).unwrap_or_default();
    let then = if *wanted == group.desired {
        "keeps that number".to_owned()
    } else if scaled.is_replaced && group.desired == 0 {
        let new = if *wanted == 1 { "one new worker".to_owned() } else { format!("{wanted} new workers") };
        format!("starts one old and {new}; it first waits for the old one to boot")
    } else if stored.is_none() || *wanted == scaled.owner.within(group.desired) {
        format!("changes that to {wanted}")
    } else {
        format!("changes that to {wanted}, which the schedule requires before the update finishes")
    };
    Some(Message::new(format!("workers: {} now{why}, and the update {then}", group.desired)))
}

/// Returns the note about a group that a custom template scales by itself.
///
/// CloudFormation resets the capacity to the template's value whenever it changes a group. Source: AWS CloudFormation
/// user guide, UpdatePolicy attribute, AutoScalingScheduledAction.
pub fn of_reset(group: &str, inputs: &Inputs) -> Option<Message> {
    let fixed = Owner::of(inputs) != Owner::Operators;
    let text =
        format!("group {group} is scaled by your template itself, and an update that changes it resets its capacity; ");
    fixed.then(|| Message::new(text).field(&ec2::WORKER_SCALING).text(" = `external` keeps the number of workers"))
}
