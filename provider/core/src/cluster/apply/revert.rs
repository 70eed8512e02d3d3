//! Reverts drift that a normal update leaves in place, because CloudFormation skips properties whose template value is
//! unchanged (see `docs/contributing/design.md`). Group sizes and tags are set directly; a drift-aware change set
//! reverts everything else.

use std::collections::BTreeSet;

use super::groups;
use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Applied, FailedApply};
use crate::cluster::inputs::diagnosis::fields_of;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::interrupted;
use crate::cluster::observe::drift;
use crate::cluster::stack_groups;
use crate::cluster::workers::after_update::SizesToRestore;
use crate::cluster::workers::owner::Owner;
use crate::failure::{Advice, Client, Failure, FailureKind, Message};
use crate::ports::{ChangeSetPage, Ports, Progress, Stack, until_cancelled};
use crate::stack::change_set::Readiness;
use crate::stack::change_set_wait::Wait;
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::stack::{Followed, Follower, PendingOperation};
use crate::time::{Millis, Timestamp};

/// Name prefix of drift-aware change sets. Names are unique, because deleted or executed ones cannot be reused.
const NAME_PREFIX: &str = "starburst-revert";
/// Timeout for creating a drift-aware change set.
const CREATE_TIMEOUT: Millis = Millis::from_seconds(5 * 60);
/// Default timeout for executing it: enough for a rolling update of every group in the largest cluster.
const EXECUTE_TIMEOUT: Millis = Millis::from_seconds(12 * 60 * 60);

/// After a successful stack update, sets group sizes and tags and reverts the drift that the last refresh found.
/// `deadline` is the end of the user's timeout for the whole update.
///
/// # Errors
/// An AWS call failed, or the run was canceled or timed out, in which case the next run resumes. The stack itself is
/// already updated.
pub async fn finish_update(
    ports: Ports<'_>,
    inputs: &Inputs,
    mut applied: Applied,
    stack: &Stack,
    deadline: Option<Timestamp>,
) -> Result<Applied, FailedApply> {
    let finished = until_cancelled(ports, finish(ports, inputs, applied.private_state.clone(), stack, deadline))
        .await
        .unwrap_or_else(|| {
            Err(interrupted(
                "the run was cancelled while checking the sizes and tags of the groups; the next run continues",
            ))
        });
    match finished {
        Ok(state) => {
            applied.change_private_state(|record| *record = state);
            Ok(groups::record_template_versions(ports, applied, stack).await)
        }
        Err(failure) => {
            if matches!(failure.kind, FailureKind::Interrupted | FailureKind::TimedOut) {
                applied.change_private_state(|record| record.operation = Some(PendingOperation::unknown_update(stack)));
            }
            Err(FailedApply { failure, partial: Some(applied) })
        }
    }
}

/// Returns the new private state.
async fn finish(
    ports: Ports<'_>,
    inputs: &Inputs,
    mut state: ClusterState,
    stack: &Stack,
    deadline: Option<Timestamp>,
) -> Result<ClusterState, Failure> {
    groups::set(ports, inputs, state.template_version, stack, None).await?;
    if !state.drifted.is_empty() {
        // A drift-aware change set also resets the sizes to the template's values.
        let scaled =
            if Owner::of(inputs) == Owner::Program { None } else { stack_groups::workers(ports, stack).await? };
        let left = revert(ports, inputs, stack, &state, deadline).await?;
        if let Some(before) = scaled {
            groups::restore_sizes(ports, &stack.id, &before.name, SizesToRestore::All(before.sizes())).await;
        }
        if let Some(left) = left {
            state.drifted.clear();
            state.drifted_inputs.clear();
            state.not_reverted = left;
        }
    }
    Ok(state)
}

/// Reverts the drift that the last refresh found, using a drift-aware change set. Returns the properties that
/// CloudFormation does not revert, or `None` if the drift remains. Warns about both.
async fn revert(
    ports: Ports<'_>,
    inputs: &Inputs,
    stack: &Stack,
    state: &ClusterState,
    deadline: Option<Timestamp>,
) -> Result<Option<BTreeSet<String>>, Failure> {
    let which = state.drifted.iter().cloned().collect::<Vec<_>>().join(", ");
    let warn = |text: String| ports.progress.report(Progress::Warning(Message::new(text)));
    if deadline.is_some_and(|deadline| deadline <= ports.clock.now()) {
        warn(format!("drift of {which} is not reverted: the update ran out of time; the next update reverts it"));
        return Ok(None);
    }
    ports.progress.report(Progress::Info(Message::new(format!("reverting drift of {which} by a change set"))));
    let name = &format!("{NAME_PREFIX}-{}", ports.clock.now().0);
    remove_leftovers(ports, stack).await;
    if let Err(error) = ports.change_sets.create_revert(stack, name).await {
        if error.kind.is_transient() {
            return Err(from_call(&error));
        }
        warn(format!("drift of {which} is not reverted: CloudFormation rejected the change set: {}", error.message));
        return Ok(None);
    }
    let left: BTreeSet<String> = match Wait::run(ports, &stack.id, name, CREATE_TIMEOUT).await {
        Ok(set) if set.readiness == Readiness::Ready && set.page.reverts_drift => {
            let left: Vec<_> = set.changes.into_iter().flat_map(|change| change.not_reverted).collect();
            if !left.is_empty() {
                let left: Vec<String> = left.iter().map(ToString::to_string).collect();
                warn(format!("CloudFormation does not revert {}: change it by hand", left.join(", ")));
            }
            left.into_iter().map(|left| left.property).collect()
        }
        other => {
            let deleted = ports.change_sets.delete_change_set(&stack.id, name).await;
            if let Err(error) = deleted {
                warn(format!("change set {name} was not deleted: {}", error.message));
            }
            let set = other.map_err(|error| from_call(&error))?;
            if set.readiness != Readiness::Nothing || !set.page.reverts_drift {
                warn(format!("drift of {which} is not reverted: {}", failure_reason(&set.page)));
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
    let limit = deadline.map_or(EXECUTE_TIMEOUT, |deadline| deadline - now);
    let followed = Follower::new(&stack.id, fields_of(inputs), now, Some(limit)).follow(ports).await;
    let again = |failure: Failure| failure.hint(Message::new("to continue, run ").command(Advice::Apply));
    let why = match followed.map_err(again)? {
        Followed::Succeeded(_) | Followed::Idle(StackStatus::UpdateComplete) => return Ok(Some(left)),
        Followed::Failed(failure) => {
            let causes = failure.causes.iter().map(|cause| format!("; {}: {}", cause.logical_id, cause.reason));
            failure.summary.render(Client::Pulumi) + &causes.collect::<String>()
        }
        Followed::Idle(status) => format!("the stack ended in {status}"),
        Followed::Absent => "the stack is gone".to_owned(),
    };
    warn(format!("drift of {which} is not reverted: {why}"));
    Ok(None)
}

/// Deletes stale change sets left by killed runs. Failures are ignored, because a leftover is harmless.
async fn remove_leftovers(ports: Ports<'_>, stack: &Stack) {
    let all = ports.change_sets.change_sets(&stack.id).await.unwrap_or_default();
    for set in all.iter().filter(|set| set.name.starts_with(NAME_PREFIX) && set.execution == "AVAILABLE") {
        let _ = ports.change_sets.delete_change_set(&stack.id, &set.name).await;
    }
}

fn failure_reason(set: &ChangeSetPage) -> String {
    if !set.reverts_drift {
        return "this region does not support drift-aware change sets".to_owned();
    }
    format!("the change set is {} {}", set.status, set.reason)
}
