//! The Auto Scaling groups after an operation. Sizes and tags are set at the groups, because CloudFormation touches no
//! property whose template value is the same, and may leave a group at the size of a rolling update that failed.

use starburst_schema::fields::ec2::ROLLING_UPDATE_DRAIN_TIMEOUT;

use crate::cluster::api::Applied;
use crate::cluster::expected::Expected;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::or_warn;
use crate::cluster::observe::drift;
use crate::cluster::ownership::is_plugin_tag;
use crate::cluster::plan::isolation;
use crate::cluster::stack_groups;
use crate::cluster::stack_groups::by_logical_id;
use crate::cluster::state::ClusterState;
use crate::cluster::workers::after_update::{self, Lost};
use crate::cluster::workers::owner::Owner;
use crate::failure::{Failure, Message};
use crate::ports::{CallErrorKind, Group, Ports, Progress, Sizes, Stack, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;

/// Sets sizes and tags of all groups to what program and template say, where they differ. The worker group also gets back
/// what it `lost`, in the same call.
///
/// # Errors
/// Whatever kept AWS from it.
pub async fn set(
    ports: Ports<'_>,
    inputs: &Inputs,
    version: u32,
    stack: &Stack,
    lost: Option<(&str, Lost)>,
) -> Result<(), Failure> {
    let groups = drift::groups_of(ports, stack).await?.unwrap_or_default().groups;
    // A custom template may have its workers in a nested stack, beside groups of its own.
    if let Some((name, lost)) = lost.filter(|(name, _)| groups.values().all(|group| group.name != *name)) {
        give_back(ports, &stack.id, name, lost).await;
    }
    if groups.is_empty() {
        return Ok(());
    }
    let region = ports.identity.region();
    let expected = drift::expected(ports, stack, version, inputs, &region).await?;
    let expected = expected.unwrap_or_else(|| Expected::new(version, stack, &region));
    for (logical_id, group) in &groups {
        let lost = lost.filter(|(name, _)| *name == group.name);
        let kept = lost.map_or(group.sizes(), |(_, lost)| lost.given_back(stack, group.sizes()));
        let wanted = match (drift::is_workers(&expected, &groups, group), expected.is_own()) {
            (true, false) => after_update::of_program(inputs, stack, kept, ports.clock.now()),
            (true, true) if Owner::of(inputs) == Owner::Operators => kept,
            _ => drift::sizes(&expected, logical_id).unwrap_or(kept),
        };
        if kept.desired != wanted.desired {
            ports.progress.report(Progress::Info(Message::new(format!(
                "setting the desired capacity of group {} from {} to {}, as the program says",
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

/// Gives the worker group back what it lost, and changes nothing else. A failure is a warning.
pub async fn give_back(ports: Ports<'_>, stack_id: &str, name: &str, lost: Lost) {
    let given = async {
        let stack = ports.cloud_formation.describe_stack(stack_id).await.map_err(|error| from_call(&error))?;
        let Some(stack) = stack else { return Ok(()) };
        let Some(group) = stack_groups::workers(ports, &stack).await? else { return Ok(()) };
        resize(ports, &group, lost.given_back(&stack, group.sizes())).await
    };
    or_warn(ports, &format!("group {name} had {lost}, and this could not be given back"), given).await;
}

/// Sets the sizes of a group if it has others.
///
/// # Errors
/// Whatever kept AWS from it.
pub async fn resize(ports: Ports<'_>, group: &Group, wanted: Sizes) -> Result<(), Failure> {
    if group.sizes() == wanted {
        return Ok(());
    }
    ports.auto_scaling.set_sizes(&group.name, wanted).await.map_err(|error| from_call(&error))
}

/// Puts back tags of the stack and of the template; running instances get those that new ones would get.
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

/// Notes which launch template versions the groups have now, so that a refresh can tell a foreign one. A group that
/// cannot be read is noted by the next refresh.
pub async fn record_template_versions(ports: Ports<'_>, mut applied: Applied, stack: &Stack) -> Applied {
    let Some(Ok(groups)) = until_cancelled(ports, ports.auto_scaling.stack_groups(&stack.id)).await else {
        return applied;
    };
    // The second step of such an update waits for them.
    if !isolation::is_pending(&applied.record) {
        report_draining(ports, &groups);
    }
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
