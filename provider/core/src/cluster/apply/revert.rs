//! Brings back what was changed outside of the program and what an update alone leaves as it is: CloudFormation touches
//! no property whose template value is the same (see `docs/contributing/design.md`). Sizes and tags of groups are set at
//! the groups; everything else is brought back by a drift-aware change set.

use std::collections::BTreeSet;

use starburst_schema::fields::ec2;
use starburst_schema::fields::ec2::ROLLING_UPDATE_DRAIN_TIMEOUT;

use super::request::{self};
use super::sizes;
use crate::cluster::api::{Applied, FailedApply, Prior};
use crate::cluster::diagnosis::fields_of;
use crate::cluster::expected::Expected;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::interrupted;
use crate::cluster::observe::drift;
use crate::cluster::ownership::{CLUSTER_TAG, OWNER_TAG};
use crate::cluster::scaling::{self, Range};
use crate::cluster::stack_groups::by_logical_id;
use crate::cluster::state::ClusterState;
use crate::cluster::{schedule, stack_groups};
use crate::failure::{Advice, Client, Failure, FailureKind, Message};
use crate::ports::{CallErrorKind, ChangeSetState, Group, Ports, Progress, Stack, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::stack::{Followed, Follower, PendingOperation};
use crate::template;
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
            Ok(record_template_versions(ports, applied, stack).await)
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
    set_groups(ports, inputs, state.template_version, stack).await?;
    if !state.drifted.is_empty() {
        // Such a change set brings back what the template says of the sizes, too.
        let scaled = if scaling::is_scaled(inputs) { stack_groups::workers(ports, stack).await? } else { None };
        let left = revert(ports, inputs, stack, &state, deadline).await?;
        if let Some(before) = scaled {
            sizes::restore_sizes(ports, &before, &stack.id, true).await;
        }
        if let Some(left) = left {
            state.drifted.clear();
            state.drifted_inputs.clear();
            state.not_reverted = left;
        }
    }
    Ok(state)
}

/// Notes which launch template versions the groups have now, so that a refresh can tell a foreign one. A group that
/// cannot be read is noted by the next refresh.
pub async fn record_template_versions(ports: Ports<'_>, mut applied: Applied, stack: &Stack) -> Applied {
    let Some(Ok(groups)) = until_cancelled(ports, ports.auto_scaling.stack_groups(&stack.id)).await else {
        return applied;
    };
    report_draining(ports, &groups);
    // A group that is still foreign keeps the version that was noted before.
    let ClusterState { versions: kept, drifted, .. } = &applied.record;
    let versions = by_logical_id(&stack.id, groups)
        .into_iter()
        .map(|(id, group)| {
            let foreign = drifted.contains(&id);
            let old = kept.get(&id).filter(|_| foreign).cloned();
            (id, old.unwrap_or(group.launch_template_version))
        })
        .collect();
    applied.change_record(|record| record.versions = versions);
    applied
}

/// Says which nodes still drain: CloudFormation ends an update without waiting for them.
fn report_draining(ports: Ports<'_>, groups: &[Group]) {
    let nodes = groups.iter().flat_map(|group| &group.instances);
    let draining = nodes.filter(|node| matches!(node.lifecycle_state.as_str(), "Terminating" | "Terminating:Wait"));
    let subject = match draining.count() {
        0 => return,
        1 => "1 old node is".to_owned(),
        count => format!("{count} old nodes are"),
    };
    let message =
        Message::new(format!("{subject} still draining; a node ends when its queries are done, at the latest after "));
    ports.progress.report(Progress::Warning(message.field(&ROLLING_UPDATE_DRAIN_TIMEOUT)));
}

/// Restores the sizes of groups. A roll that failed can leave the group larger than it was: CloudFormation raises it
/// for the time of the roll and may not lower it again. What cannot be restored is told, and does not hide why the
/// update failed.
pub async fn restore_sizes(ports: Ports<'_>, prior: &Prior) {
    let sizes = async {
        let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| error.message)?;
        match stack {
            Some(stack) => {
                let version = prior.record.template_version;
                let set = set_groups(ports, &prior.inputs, version, &stack).await;
                set.map_err(|failure| failure.summary.render(Client::Pulumi))
            }
            None => Ok(()),
        }
    };
    if let Err(why) = sizes::given_back(ports, sizes).await {
        let told = format!("the size of the worker group could not be looked at after the rollback: {why}");
        ports.progress.report(Progress::Warning(Message::new(told)));
    }
}

/// Restores the stack policy of the old inputs, which the client's state keeps after a rollback.
pub async fn restore_policy(ports: Ports<'_>, prior: &Prior) {
    let policy = request::policy(&prior.inputs, None).unwrap_or_else(|| request::ALLOW_ALL.to_owned());
    let set = async { ports.cloud_formation.set_stack_policy(&prior.id, &policy).await.map_err(|error| error.message) };
    if let Err(why) = sizes::given_back(ports, set).await {
        let told = format!("the stack keeps the new stack policy, although the update failed: {why}");
        ports.progress.report(Progress::Warning(Message::new(told)));
    }
}

/// Sets sizes and tags of all groups to what program and template say, where they differ.
async fn set_groups(ports: Ports<'_>, inputs: &Inputs, version: u32, stack: &Stack) -> Result<(), Failure> {
    let Ok(drift::StackGroups { groups, .. }) = drift::groups_of(ports, stack).await? else { return Ok(()) };
    let region = ports.identity.region();
    let expected = drift::expected(ports, stack, version, inputs, &region).await?;
    let expected = expected.unwrap_or_else(|| Expected::new(version, stack, &region));
    let fixed = inputs.is(&ec2::WORKER_SCALING, "fixed");
    for (logical_id, group) in &groups {
        let wanted = match (drift::is_workers(&expected, &groups, group), expected.is_own()) {
            (true, _) if !fixed => None,
            (true, false) => worker_sizes(inputs, stack, group, ports.clock.now()),
            _ => drift::sizes(&expected, logical_id),
        };
        if let Some((min, desired, max)) = wanted.filter(|wanted| *wanted != (group.min, group.desired, group.max)) {
            if group.desired != desired {
                ports.progress.report(Progress::Info(Message::new(format!(
                    "setting the desired capacity of group {} from {} to {desired}, as the program says",
                    group.name, group.desired
                ))));
            }
            let set = ports.auto_scaling.set_sizes(&group.name, min, desired, max).await;
            set.map_err(|error| from_call(&error))?;
        }
        set_tags(ports, stack, &expected, logical_id, group).await?;
    }
    Ok(())
}

/// Returns what the program says of the workers' group: of one that scales by itself the bounds alone. A time of the schedule that
/// came during the update may have been left out by EC2 Auto Scaling, or overwritten by CloudFormation.
fn worker_sizes(inputs: &Inputs, stack: &Stack, group: &Group, now: Timestamp) -> Option<(u32, u32, u32)> {
    if let Some(Range { least, most }) = scaling::range(inputs) {
        let least = schedule::in_force(inputs, stack.created, now).unwrap_or(least);
        return Some((least, scaling::within(inputs, group.desired).max(least), most));
    }
    let wanted = inputs.count(&ec2::WORKER_COUNT)?;
    let written = stack.parameters.get(template::WORKER_MAXIMUM).and_then(|text| text.parse().ok());
    Some((wanted, wanted, written.unwrap_or(group.max).max(wanted)))
}

/// Puts back tags of the stack and of the template; running instances get those that new ones would get.
async fn set_tags(
    ports: Ports<'_>,
    stack: &Stack,
    expected: &Expected<'_>,
    logical_id: &str,
    group: &Group,
) -> Result<(), Failure> {
    let own = |key: &&String| *key == OWNER_TAG || *key == CLUSTER_TAG;
    let spread = stack.tags.iter().filter(|(key, _)| !own(key)).map(|(key, tag)| (key.clone(), tag.clone(), true));
    let wanted = drift::written_tags(expected, logical_id).into_iter().chain(spread);
    let missing: Vec<(String, String, bool)> =
        wanted.filter(|(key, value, _)| group.tags.get(key) != Some(value)).collect();
    if missing.is_empty() || group.tags.is_empty() {
        return Ok(());
    }
    ports.progress.report(Progress::Info(Message::new(format!("putting back the tags of group {}", group.name))));
    ports.auto_scaling.set_tags(&group.name, &missing).await.map_err(|error| from_call(&error))?;
    let on_nodes = missing.into_iter().filter(|tag| tag.2).map(|(key, value, _)| (key, value)).collect();
    let nodes: Vec<String> = group.instances.iter().map(|instance| instance.id.clone()).collect();
    // A node that just went cannot be tagged, and need not be.
    if let Err(error) = ports.compute.tag(&nodes, &on_nodes).await
        && error.kind != CallErrorKind::NotFound
    {
        let told = format!("running nodes of group {} keep their tags: {}", group.name, error.message);
        ports.progress.report(Progress::Warning(Message::new(told)));
    }
    Ok(())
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
    let token = format!("{NAME}-{}", ports.clock.now().0);
    let name = token.as_str();
    remove_leftovers(ports, stack).await;
    if let Err(error) = ports.cloud_formation.create_revert(stack, name, &token).await {
        if error.kind.is_passing() {
            return Err(from_call(&error));
        }
        told(format!("drift of {which} is not reverted: CloudFormation makes no such change set: {}", error.message));
        return Ok(None);
    }
    let left: BTreeSet<String> = match made(ports, stack, name).await {
        Ok(set) if set.execution == "AVAILABLE" && set.reverts_drift => {
            if !set.left.is_empty() {
                let left: Vec<String> = set.left.iter().map(ToString::to_string).collect();
                told(format!("CloudFormation does not bring back {}: change it by hand", left.join(", ")));
            }
            set.left.into_iter().map(|left| left.property).collect()
        }
        other => {
            let deleted = ports.cloud_formation.delete_change_set(&stack.id, name).await;
            if let Err(error) = deleted {
                told(format!("change set {name} stays: {}", error.message));
            }
            let set = other?;
            let nothing = set.reason.contains("didn't contain changes") || set.reason.contains("No updates are to be");
            if !(nothing && set.reverts_drift) {
                told(format!("drift of {which} is not reverted: {}", words(&set)));
                return Ok(None);
            }
            let back = format!("drift of {which} is gone: CloudFormation found nothing to revert");
            ports.progress.report(Progress::Info(Message::new(back)));
            return Ok(Some(state.not_reverted.clone()));
        }
    };
    let executed = ports.cloud_formation.execute_change_set(&stack.id, name, &token).await;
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
        let _ = ports.cloud_formation.delete_change_set(&stack.id, &set.name).await;
    }
}

fn words(set: &ChangeSetState) -> String {
    if !set.reverts_drift {
        return "this region does not know change sets that compare with what exists".to_owned();
    }
    format!("the change set is {} {}", set.status, set.reason)
}

/// Waits until a change set is made, or cannot be.
async fn made(ports: Ports<'_>, stack: &Stack, name: &str) -> Result<ChangeSetState, Failure> {
    let until = Timestamp(ports.clock.now().0 + MAKING.0);
    loop {
        match ports.cloud_formation.change_set(&stack.id, name).await {
            Ok(Some(set)) if !set.status.ends_with("_PENDING") && !set.status.ends_with("_IN_PROGRESS") => {
                return Ok(set);
            }
            Ok(set) if ports.clock.now() >= until => return Ok(set.unwrap_or_default()),
            Err(error) if !error.kind.is_passing() || ports.clock.now() >= until => return Err(from_call(&error)),
            Ok(_) | Err(_) => {}
        }
        drift::pause(ports).await?;
    }
}
