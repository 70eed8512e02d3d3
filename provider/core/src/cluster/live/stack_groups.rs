//! Finds a stack's Auto Scaling groups, including the worker group, by their CloudFormation tags.

use std::collections::BTreeMap;

use starburst_schema::outputs::WORKER_AUTO_SCALING_GROUP_NAME;

use crate::cluster::inputs::generation;
use crate::cluster::live::outputs::stack_output;
use crate::failure::Failure;
use crate::ports::{CallErrorKind, CallResult, Group, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::resource_types::NESTED_STACK;
use crate::template::{COORDINATORS, WORKERS};

/// CloudFormation's tag with a resource's logical ID.
const LOGICAL_ID_TAG: &str = "aws:cloudformation:logical-id";
/// CloudFormation's tag with the ARN of the stack that owns a resource.
const STACK_TAG: &str = "aws:cloudformation:stack-id";

/// Returns a stack's groups by logical ID. Retained groups keep their tags, so the stack's generation decides between
/// two with the same ID. Filters again because an AWS emulator may ignore the request's filter.
pub fn by_logical_id(stack: &Stack, groups: Vec<Group>) -> BTreeMap<String, Group> {
    at_generation(&stack.id, generation::number(&stack.parameters), groups)
}

/// Like [`by_logical_id`], for a stack that has not been read.
pub fn at_generation(stack_id: &str, current: u32, mut groups: Vec<Group>) -> BTreeMap<String, Group> {
    groups.sort_by_key(|group| generation::of_group(group) == current);
    groups.into_iter().filter_map(|group| Some((logical_id(stack_id, &group)?.to_owned(), group))).collect()
}

/// Returns a group's logical ID, if this stack created it.
pub fn logical_id<'a>(stack_id: &str, group: &'a Group) -> Option<&'a str> {
    group.tags.get(STACK_TAG).filter(|id| *id == stack_id).and(group.tags.get(LOGICAL_ID_TAG)).map(String::as_str)
}

/// Returns the groups that a blue/green update or its rollback has retained.
pub fn retained<'a>(stack: &Stack, groups: &'a [Group]) -> Vec<&'a Group> {
    let is_retained = |group: &&Group| {
        is_of_other_generation(stack, group) && !stack.outputs.values().any(|name| *name == group.name)
    };
    groups.iter().filter(is_retained).collect()
}

/// Reads the coordinator and worker groups of another generation, each with its logical ID.
pub async fn of_other_generation(ports: Ports<'_>, stack: &Stack) -> CallResult<Vec<(String, Group)>> {
    if !generation::has_green_slots(&stack.parameters) {
        return Ok(Vec::new());
    }
    let groups = ports.auto_scaling.stack_groups(&stack.id).await?;
    let others = groups.into_iter().filter(|group| is_of_other_generation(stack, group));
    Ok(others.filter_map(|group| Some((logical_id(&stack.id, &group)?.to_owned(), group))).collect())
}

fn is_of_other_generation(stack: &Stack, group: &Group) -> bool {
    matches!(logical_id(&stack.id, group), Some(COORDINATORS | WORKERS))
        && generation::of_group(group) != generation::number(&stack.parameters)
}

/// Reads the worker group, which DescribeStacks does not include. Takes one call if a stack output names the group.
/// Returns `None` if the stack has no worker group or access is denied.
///
/// # Errors
/// An AWS call failed for a reason other than denied access.
pub async fn workers(ports: Ports<'_>, stack: &Stack) -> Result<Option<Group>, Failure> {
    let found = match stack_output(stack, WORKER_AUTO_SCALING_GROUP_NAME) {
        Some(name) => ports.auto_scaling.groups(&[name]).await.map(|groups| groups.into_iter().next()),
        None => all(ports, stack).await.map(|groups| named(&groups, "worker").cloned()),
    };
    match found {
        Ok(group) => Ok(group),
        Err(error) if error.kind == CallErrorKind::Denied => Ok(None),
        Err(error) => Err(from_call(&error)),
    }
}

/// Returns a stack's groups by logical ID, or those of its nested stacks if it has none.
pub async fn all(ports: Ports<'_>, stack: &Stack) -> CallResult<BTreeMap<String, Group>> {
    /// Maximum number of nested stacks to search.
    const MAX_NESTED: usize = 5;
    let mut groups = by_logical_id(stack, ports.auto_scaling.stack_groups(&stack.id).await?);
    if groups.is_empty() {
        let resources = ports.cloud_formation.stack_resources(&stack.id).await?;
        for inner in resources.into_iter().filter(|one| one.resource_type == NESTED_STACK).take(MAX_NESTED) {
            groups.extend(at_generation(
                &inner.physical_id,
                0,
                ports.auto_scaling.stack_groups(&inner.physical_id).await?,
            ));
        }
    }
    Ok(groups)
}

/// Returns the group whose logical ID contains `word`. A stack's only group counts as the worker group.
#[must_use]
pub fn named<'a>(groups: &'a BTreeMap<String, Group>, word: &str) -> Option<&'a Group> {
    let named = groups.iter().find(|(id, _)| id.to_lowercase().contains(word)).map(|(_, group)| group);
    named.or_else(|| groups.values().next().filter(|_| groups.len() == 1 && word == "worker"))
}
