//! Sizes of the worker group that scaling or operators chose: read before an update, kept through it.

use starburst_schema::Role;
use starburst_schema::fields::ec2;

use crate::cluster::api::{FailedApply, Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::observe::size_change;
use crate::cluster::plan::rolls;
use crate::cluster::scaling::{self, is_external};
use crate::cluster::{schedule, stack_groups};
use crate::failure::{Client, Failure, Message};
use crate::ports::{Group, Ports, Progress, Stack, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template;
use crate::time::{Millis, Timestamp};

/// A worker group whose size scaling or operators set, before an update or after it.
pub struct Scaled {
    /// The group as it is, or as it was before an operation that an earlier run left under way.
    pub group: Group,
    /// How many workers an update asks for. `None` where the program says it from now on.
    pub wanted: Option<u32>,
    /// The number that the stack has, if the bounds allow it. A rollback sets the group to the stack's number.
    pub stored: Option<u32>,
    /// Whether an operation on the stack is under way.
    pub busy: bool,
}

/// Returns the worker group where scaling or operators set its size, or did so far: two calls. `None` where the program owns the
/// size, and where the group may not be read.
///
/// # Errors
/// Whatever kept AWS from answering.
pub async fn scaled(ports: Ports<'_>, prior: &Prior, inputs: &Inputs, plan: &Plan) -> Result<Option<Scaled>, Failure> {
    if !scaling::is_scaled(inputs) && !scaling::is_scaled(&prior.inputs) {
        return Ok(None);
    }
    let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
    let Some(stack) = stack else { return Ok(None) };
    let Some(group) = stack_groups::workers(ports, &stack).await? else { return Ok(None) };
    let busy = StackStatus::from(stack.status.as_str()).is_busy();
    let known = stored(&stack);
    let state = &prior.record;
    let group = match state.workers_before.filter(|_| state.operation.is_some()) {
        Some(sizes) if busy => as_before(group, sizes, !plan.replaces_workers(), known.filter(|_| is_external(inputs))),
        // Bounds that the template did not leave are newer ones of the operators.
        Some((min, _, max)) if is_external(inputs) && known == Some(group.min) => Group { min, max, ..group },
        _ => group,
    };
    let stored = known.filter(|workers| scaling::within(inputs, *workers) == *workers);
    let is_sent = plan.replaces_workers() || stored != known;
    let wanted = scaling::is_scaled(inputs).then(|| {
        let workers = scaling::within(inputs, group.desired);
        let scheduled = is_sent.then(|| scheduled(prior, inputs, plan, ports.clock.now())).flatten();
        // No parameter says that there is no worker.
        workers.max(scheduled.unwrap_or_default()).max(u32::from(stored != known))
    });
    Ok(Some(Scaled { group, wanted, stored, busy }))
}

/// Returns the group with the sizes from before an operation that is under way. For the time of a rolling update CloudFormation
/// raises the size and suspends alarms. `joins`: this run may ask for the same as the one that began the operation, which is
/// recognised by the number that it sent. `left`: the least size that the template leaves, where the bounds are the operators'.
fn as_before(group: Group, (min, desired, max): (u32, u32, u32), joins: bool, left: Option<u32>) -> Group {
    let rolling = group.suspended.iter().any(|process| process == "AlarmNotification");
    let desired = if rolling || joins { desired } else { group.desired };
    match left {
        Some(left) if rolling || left == group.min => Group { min, desired, max, ..group },
        _ => Group { desired, ..group },
    }
}

/// Returns the number of workers that the bundled template has from the stack.
fn stored(stack: &Stack) -> Option<u32> {
    stack.parameters.get(ec2::WORKER_COUNT.parameter?.name)?.parse().ok()
}

/// Notes the sizes from before an operation that goes on without this run: the next one gives them back.
#[must_use]
pub fn remembered(failed: FailedApply, before: Option<&Scaled>) -> FailedApply {
    let Some(Scaled { group, .. }) = before else { return failed };
    let partial = failed.partial.map(|mut applied| {
        applied.change_record(|record| record.workers_before = Some((group.min, group.desired, group.max)));
        applied
    });
    FailedApply { partial, ..failed }
}

/// What an update does before it changes the workers, beside the rolls of other groups.
const BEGINNING: Millis = Millis::from_seconds(5 * 60);

/// Returns how many workers the schedule wants until it is their turn. CloudFormation gets the number at the beginning of an update,
/// and changes the workers after all other nodes: by then the schedule may have raised the least size, and EC2 Auto Scaling refuses
/// a smaller number.
fn scheduled(prior: &Prior, inputs: &Inputs, plan: &Plan, now: Timestamp) -> Option<u32> {
    let others = plan.rolls.iter().filter(|roll| roll.role != Role::Worker).map(|roll| roll.at_most);
    let restart = (!plan.restart.is_empty()).then(|| rolls::of_restart(Role::Coordinator, prior, inputs).1);
    let before = others.chain(restart).map(|part| part.0).sum::<u64>() + BEGINNING.0;
    schedule::coming(inputs, now, Millis(before)).map(|least| scaling::within(inputs, least))
}

/// Returns what a preview and an update say of a size that is not the program's. Why scaling chose it is one call.
pub async fn kept(ports: Ports<'_>, prior: &Prior, inputs: &Inputs, scaled: &Scaled) -> Option<Message> {
    let Scaled { group, wanted: Some(wanted), stored, .. } = scaled else { return None };
    let written = prior.inputs.integer(&ec2::WORKER_COUNT);
    if written == Some(i64::from(group.desired)) && *wanted == group.desired {
        return None;
    }
    if is_external(inputs) {
        let told = format!("workers: {} now, as operators or their scaling set it, and ", group.desired);
        return Some(Message::new(told).field(&ec2::WORKER_SCALING).text(" keeps that number"));
    }
    let change = size_change::of_group(ports, group).await;
    let why = change.map(|change| format!(" ({change})")).unwrap_or_default();
    let then = if *wanted == group.desired {
        "keeps that number".to_owned()
    } else if stored.is_none() || *wanted == scaling::within(inputs, group.desired) {
        format!("makes them {wanted}")
    } else {
        format!("makes them {wanted}, which the schedule wants before it ends")
    };
    Some(Message::new(format!("workers: {} now{why}, and the update {then}", group.desired)))
}

/// Makes room for the number of workers and for the new largest size between the bounds that the schedule or operators set, and
/// returns whether it had to: CloudFormation sends what changed alone, and EC2 Auto Scaling refuses sizes that contradict each other.
///
/// # Errors
/// Whatever kept AWS from it.
pub async fn make_room(ports: Ports<'_>, inputs: &Inputs, scaled: &Scaled) -> Result<bool, Failure> {
    let Scaled { group, wanted, busy, .. } = scaled;
    let workers = wanted.unwrap_or_else(|| rolls::nodes(Role::Worker, inputs));
    let most = rolls::sizes(Role::Worker, inputs, workers, false).max;
    let (min, max) = (group.min.min(most).min(workers), group.max.max(workers));
    // Of operators' groups an update sends the size that they have.
    if *busy || is_external(inputs) || (min, max) == (group.min, group.max) {
        return Ok(false);
    }
    let set = ports.auto_scaling.set_sizes(&group.name, min, group.desired, max).await;
    set.map(|()| true).map_err(|error| from_call(&error))
}

/// Gives a group back what operators or scaling had set. The template sets the smallest size to the size itself when it sends a
/// number; a rollback sets the size of the update before (`undone`), as does an update that sends none. After a rollback the group
/// also keeps the workers that scaling added meanwhile. What cannot be given back is told.
pub async fn restore_sizes(ports: Ports<'_>, before: &Group, id: &str, undone: bool) {
    let given = async {
        let stack = ports.cloud_formation.describe_stack(id).await.map_err(|error| error.message)?;
        let Some(stack) = stack else { return Ok(()) };
        let now =
            stack_groups::workers(ports, &stack).await.map_err(|failure| failure.summary.render(Client::Pulumi))?;
        let Some(now) = now else { return Ok(()) };
        // Only the bundled template is known to set the size in a rollback.
        let is_bundled = stack.parameters.contains_key(template::WORKER_MAXIMUM);
        let desired = match stored(&stack).filter(|_| is_bundled) {
            _ if !undone => now.desired,
            // Somebody changed it after the rollback, or the rollback did not touch it.
            Some(workers) if workers != now.desired => before.desired.max(now.desired),
            _ => before.desired,
        };
        let (min, max) = (before.min.min(desired), before.max.max(desired));
        if (now.min, now.desired, now.max) == (min, desired, max) {
            return Ok(());
        }
        ports.auto_scaling.set_sizes(&now.name, min, desired, max).await.map_err(|error| error.message)
    };
    if let Err(why) = given_back(ports, given).await {
        let text = format!(
            "group {} had {} workers, between {} and {}, and this could not be given back: {why}",
            before.name, before.desired, before.min, before.max
        );
        ports.progress.report(Progress::Warning(Message::new(text)));
    }
}

/// Returns what came of giving something back after an update; the client's cancellation ends it.
pub async fn given_back(
    ports: Ports<'_>,
    given: impl Future<Output = Result<(), String>> + Send,
) -> Result<(), String> {
    until_cancelled(ports, given).await.unwrap_or_else(|| Err("the run was cancelled".to_owned()))
}
