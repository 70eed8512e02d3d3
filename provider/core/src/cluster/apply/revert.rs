//! Brings back what was changed outside of the program and what an update alone leaves as it is: CloudFormation touches
//! no property whose template value is the same (see `docs/contributing/design.md`). Sizes and tags of groups are set at
//! the groups; everything else is brought back by a drift-aware change set.

use std::collections::BTreeSet;

use super::groups;
use crate::cluster::api::{Applied, FailedApply};
use crate::cluster::diagnosis::fields_of;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::interrupted;
use crate::cluster::observe::drift;
use crate::cluster::stack_groups;
use crate::cluster::state::ClusterState;
use crate::cluster::workers::after_update::Lost;
use crate::cluster::workers::owner::Owner;
use crate::failure::{Advice, Client, Failure, FailureKind, Message};
use crate::ports::{ChangeSetPage, Ports, Progress, Stack, until_cancelled};
use crate::stack::change_set::Readiness;
use crate::stack::change_set_wait::Wait;
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::stack::{Followed, Follower, PendingOperation};
use crate::time::{Millis, Timestamp};

/// Names of drift-aware change sets begin so. Each has a name of its own: that of a deleted or executed one is not free.
const NAME: &str = "starburst-revert";
/// How long a drift-aware change set may take to be made.
const MAKING: Millis = Millis::from_seconds(5 * 60);
/// How long its execution may take where the user says nothing: a roll of every group of the largest cluster.
const EXECUTING: Millis = Millis::from_seconds(12 * 60 * 60);

/// Sets sizes and tags of groups, and reverts what the last refresh found, after an update of the stack went well. `deadline`: the
/// end of the time that the user gives the whole update.
///
/// # Errors
/// A call that was refused, or a cancellation or the deadline, after which the next run goes on; the stack itself is as asked.
pub async fn finish_update(
    ports: Ports<'_>,
    inputs: &Inputs,
    mut applied: Applied,
    stack: &Stack,
    deadline: Option<Timestamp>,
) -> Result<Applied, FailedApply> {
    let finished = until_cancelled(ports, finish(ports, inputs, applied.record.clone(), stack, deadline))
        .await
        .unwrap_or_else(|| {
            Err(interrupted(
                "the run was cancelled while sizes and tags of the groups were compared; the next one goes on",
            ))
        });
    match finished {
        Ok(state) => {
            applied.change_record(|record| *record = state);
            Ok(groups::record_template_versions(ports, applied, stack).await)
        }
        Err(failure) => {
            if matches!(failure.kind, FailureKind::Interrupted | FailureKind::TimedOut) {
                applied.change_record(|record| record.operation = Some(PendingOperation::left(stack)));
            }
            Err(FailedApply { failure, partial: Some(applied) })
        }
    }
}

/// Returns the new record.
async fn finish(
    ports: Ports<'_>,
    inputs: &Inputs,
    mut state: ClusterState,
    stack: &Stack,
    deadline: Option<Timestamp>,
) -> Result<ClusterState, Failure> {
    groups::set(ports, inputs, state.template_version, stack, None).await?;
    if !state.drifted.is_empty() {
        // Such a change set brings back what the template says of the sizes, too.
        let scaled =
            if Owner::of(inputs) == Owner::Program { None } else { stack_groups::workers(ports, stack).await? };
        let left = revert(ports, inputs, stack, &state, deadline).await?;
        if let Some(before) = scaled {
            groups::give_back(ports, &stack.id, &before.name, Lost::All(before.sizes())).await;
        }
        if let Some(left) = left {
            state.drifted.clear();
            state.drifted_inputs.clear();
            state.not_reverted = left;
        }
    }
    Ok(state)
}

/// Brings back what the last refresh found, by a change set that compares with what exists. Returns the properties that
/// CloudFormation leaves as they are, or `None` if the drift is still there. Both are told.
async fn revert(
    ports: Ports<'_>,
    inputs: &Inputs,
    stack: &Stack,
    state: &ClusterState,
    deadline: Option<Timestamp>,
) -> Result<Option<BTreeSet<String>>, Failure> {
    let which = state.drifted.iter().cloned().collect::<Vec<_>>().join(", ");
    let told = |text: String| ports.progress.report(Progress::Warning(Message::new(text)));
    if deadline.is_some_and(|deadline| deadline <= ports.clock.now()) {
        told(format!("drift of {which} is not reverted: the time of the update is over, and the next one reverts it"));
        return Ok(None);
    }
    ports.progress.report(Progress::Info(Message::new(format!("reverting drift of {which} by a change set"))));
    let name = &format!("{NAME}-{}", ports.clock.now().0);
    remove_leftovers(ports, stack).await;
    if let Err(error) = ports.change_sets.create_revert(stack, name).await {
        if error.kind.is_passing() {
            return Err(from_call(&error));
        }
        told(format!("drift of {which} is not reverted: CloudFormation makes no such change set: {}", error.message));
        return Ok(None);
    }
    let left: BTreeSet<String> = match Wait::run(ports, &stack.id, name, MAKING).await {
        Ok(set) if set.readiness == Readiness::Ready && set.page.reverts_drift => {
            let left: Vec<_> = set.changes.into_iter().flat_map(|change| change.not_reverted).collect();
            if !left.is_empty() {
                let left: Vec<String> = left.iter().map(ToString::to_string).collect();
                told(format!("CloudFormation does not bring back {}: change it by hand", left.join(", ")));
            }
            left.into_iter().map(|left| left.property).collect()
        }
        other => {
            let deleted = ports.change_sets.delete_change_set(&stack.id, name).await;
            if let Err(error) = deleted {
                told(format!("change set {name} stays: {}", error.message));
            }
            let set = other.map_err(|error| from_call(&error))?;
            if set.readiness != Readiness::Nothing || !set.page.reverts_drift {
                told(format!("drift of {which} is not reverted: {}", words(&set.page)));
                return Ok(None);
            }
            let back = format!("drift of {which} is gone: CloudFormation found nothing to revert");
            ports.progress.report(Progress::Info(Message::new(back)));
            return Ok(Some(state.not_reverted.clone()));
        }
    };
    let executed = ports.change_sets.execute_change_set(&stack.id, name, None).await;
    executed.map_err(|error| from_call(&error))?;
    drift::pause(ports).await?;
    let now = ports.clock.now();
    let limit = deadline.map_or(EXECUTING, |deadline| deadline - now);
    let followed = Follower::new(&stack.id, fields_of(inputs), now, Some(limit)).follow(ports).await;
    let again = |failure: Failure| failure.hint(Message::new("to go on with it, run ").command(Advice::Apply));
    let why = match followed.map_err(again)? {
        Followed::Well(_) | Followed::AtRest(StackStatus::UpdateComplete) => return Ok(Some(left)),
        Followed::Failed(failure) => {
            let causes = failure.causes.iter().map(|cause| format!("; {}: {}", cause.logical_id, cause.reason));
            failure.summary.render(Client::Pulumi) + &causes.collect::<String>()
        }
        Followed::AtRest(status) => format!("the stack ended in {status}"),
        Followed::Absent => "the stack is gone".to_owned(),
    };
    told(format!("drift of {which} is not reverted: {why}"));
    Ok(None)
}

/// Runs that were killed leave change sets whose comparison is out of date. One that stays is in nobody's way.
async fn remove_leftovers(ports: Ports<'_>, stack: &Stack) {
    let all = ports.change_sets.change_sets(&stack.id).await.unwrap_or_default();
    for set in all.iter().filter(|set| set.name.starts_with(NAME) && set.execution == "AVAILABLE") {
        let _ = ports.change_sets.delete_change_set(&stack.id, &set.name).await;
    }
}

fn words(set: &ChangeSetPage) -> String {
    if !set.reverts_drift {
        return "this region does not know change sets that compare with what exists".to_owned();
    }
    format!("the change set is {} {}", set.status, set.reason)
}
