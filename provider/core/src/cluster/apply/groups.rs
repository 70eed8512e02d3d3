//! Reconciles the Auto Scaling groups after an operation. Sizes and tags are set directly, because CloudFormation skips
//! properties whose template value is unchanged, and may leave a group at the size of a failed rolling update.

use starburst_schema::fields::ec2::ROLLING_UPDATE_DRAIN_TIMEOUT;

use crate::cluster::api::Applied;
use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::is_plugin_tag;
use crate::cluster::live::interruption::or_warn;
use crate::cluster::live::stack_groups;
use crate::cluster::live::stack_groups::by_logical_id;
use crate::cluster::observe::drift;
use crate::cluster::plan::isolation;
use crate::cluster::workers::after_update::{self, SizesToRestore};
use crate::cluster::workers::owner::Owner;
use crate::failure::{Failure, Message};
use crate::ports::{CallErrorKind, Group, Ports, Progress, Sizes, Stack, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::expected::Expected;

/// Sets the sizes and tags of all groups to match the program and the template. The same call restores the sizes in
/// `to_restore` to the worker group that it names.
///
/// # Errors
/// An AWS call failed.
pub async fn set(
    ports: Ports<'_>,
    inputs: &Inputs,
    version: u32,
    stack: &Stack,
    to_restore: Option<(&str, SizesToRestore)>,
) -> Result<(), Failure> {
    let groups = drift::groups_of(ports, stack).await?.unwrap_or_default().groups;
    // A custom template may have top-level groups and still keep its workers in a nested stack.
    if let Some((name, to_restore)) = to_restore.filter(|(name, _)| groups.values().all(|group| group.name != *name)) {
        restore_sizes(ports, &stack.id, name, to_restore).await;
    }
    if groups.is_empty() {
        return Ok(());
    }
    let region = ports.identity.region();
    let expected = drift::expected(ports, stack, version, inputs, &region).await?;
    let expected = expected.unwrap_or_else(|| Expected::new(stack, &region));
    for (logical_id, group) in &groups {
        let to_restore = to_restore.filter(|(name, _)| *name == group.name);
        let kept = to_restore.map_or(group.sizes(), |(_, to_restore)| to_restore.resolve(stack, group.sizes()));
        let wanted = match (drift::is_workers(&expected, &groups, group), expected.is_custom()) {
            (true, false) => after_update::of_program(inputs, stack, kept, ports.clock.now()),
            (true, true) if Owner::of(inputs) == Owner::Operators => kept,
            _ => drift::sizes(&expected, logical_id).unwrap_or(kept),
        };
        if kept.desired != wanted.desired {
            ports.progress.report(Progress::Info(Message::new(format!(
                "setting the desired capacity of group {} from {} to {} to match the program",
                group.name, kept.desired, wanted.desired
            ))));
        }
        resize(ports, group, wanted).await?;
    }
    for (logical_id, group) in &groups {
        set_tags(ports, stack, &expected, logical_id, group).await?;
    }
    Ok(())
}

/// Restores the worker group's sizes and changes nothing else. A failure is a warning.
pub async fn restore_sizes(ports: Ports<'_>, stack_id: &str, name: &str, to_restore: SizesToRestore) {
    let restore = async {
        let stack = ports.cloud_formation.describe_stack(stack_id).await.map_err(|error| from_call(&error))?;
        let Some(stack) = stack else { return Ok(()) };
        let Some(group) = stack_groups::workers(ports, &stack).await? else { return Ok(()) };
        resize(ports, &group, to_restore.resolve(&stack, group.sizes())).await
    };
    or_warn(ports, &format!("group {name} had {to_restore}, and these sizes could not be restored"), restore).await;
}

/// Sets the sizes of a group if they differ.
///
/// # Errors
/// The AWS call failed.
pub async fn resize(ports: Ports<'_>, group: &Group, wanted: Sizes) -> Result<(), Failure> {
    if group.sizes() == wanted {
        return Ok(());
    }
    ports.auto_scaling.set_sizes(&group.name, wanted).await.map_err(|error| from_call(&error))
}

/// Restores a group's stack and template tags. Running instances get the tags that propagate at launch.
async fn set_tags(
    ports: Ports<'_>,
    stack: &Stack,
    expected: &Expected<'_>,
    logical_id: &str,
    group: &Group,
) -> Result<(), Failure> {
    let spread =
        stack.tags.iter().filter(|(key, _)| !is_plugin_tag(key)).map(|(key, tag)| (key.clone(), tag.clone(), true));
    let wanted = drift::written_tags(expected, logical_id).into_iter().chain(spread);
    let missing: Vec<(String, String, bool)> =
        wanted.filter(|(key, value, _)| group.tags.get(key) != Some(value)).collect();
    if missing.is_empty() || group.tags.is_empty() {
        return Ok(());
    }
    ports.progress.report(Progress::Info(Message::new(format!("restoring the tags of group {}", group.name))));
    ports.auto_scaling.set_tags(&group.name, &missing).await.map_err(|error| from_call(&error))?;
    let on_nodes = missing.into_iter().filter(|tag| tag.2).map(|(key, value, _)| (key, value)).collect();
    let nodes: Vec<String> = group.instances.iter().map(|instance| instance.id.clone()).collect();
    // A node that was just terminated cannot be tagged, and does not need to be.
    if let Err(error) = ports.compute.tag(&nodes, &on_nodes).await
        && error.kind != CallErrorKind::NotFound
    {
        let warning = format!("could not tag the running nodes of group {}: {}", group.name, error.message);
        ports.progress.report(Progress::Warning(Message::new(warning)));
    }
    Ok(())
}

/// Records the groups' launch template versions, so that a refresh can detect an external change. If the groups cannot
/// be read, the next refresh records them.
pub async fn record_template_versions(ports: Ports<'_>, mut applied: Applied, stack: &Stack) -> Applied {
    let Some(Ok(groups)) = until_cancelled(ports, ports.auto_scaling.stack_groups(&stack.id)).await else {
        return applied;
    };
    // While isolation is pending, the second stack update waits for the draining nodes.
    if !isolation::is_pending(&applied.private_state) {
        report_draining(ports, &groups);
    }
    // A group that still has drift keeps its previously recorded version, even if it was deleted.
    let ClusterState { versions: kept, drifted, .. } = &applied.private_state;
    let live = by_logical_id(stack, groups).into_iter().map(|(id, group)| (id, group.launch_template_version));
    let versions = live.chain(kept.clone().into_iter().filter(|(id, _)| drifted.contains(id))).collect();
    applied.change_private_state(|record| record.versions = versions);
    applied
}

/// Warns about nodes that are still draining. CloudFormation finishes an update without waiting for them.
fn report_draining(ports: Ports<'_>, groups: &[Group]) {
    let nodes = groups.iter().flat_map(|group| &group.instances);
    let draining = nodes.filter(|node| matches!(node.lifecycle_state.as_str(), "Terminating" | "Terminating:Wait"));
    let subject = match draining.count() {
        0 => return,
        1 => "1 old node is".to_owned(),
        count => format!("{count} old nodes are"),
    };
    let message = Message::new(format!(
        "{subject} still draining; a node terminates when its queries finish, at the latest after "
    ));
    ports.progress.report(Progress::Warning(message.field(&ROLLING_UPDATE_DRAIN_TIMEOUT)));
}
