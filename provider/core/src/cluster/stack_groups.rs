//! The Auto Scaling groups of a stack: found by the tags that CloudFormation gives them, the workers' among them. Compares
//! nothing and changes nothing.

use std::collections::BTreeMap;

use starburst_schema::outputs::WORKER_AUTO_SCALING_GROUP_NAME;

use super::outputs::stack_output;
use crate::failure::Failure;
use crate::ports::{CallErrorKind, CallResult, Group, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;

/// Tag by which CloudFormation says which resource an object is.
const LOGICAL_ID_TAG: &str = "aws:cloudformation:logical-id";
/// Tag by which CloudFormation says which stack an object belongs to.
const STACK_TAG: &str = "aws:cloudformation:stack-id";
/// Type of a nested stack.
const NESTED: &str = "AWS::CloudFormation::Stack";

/// Returns the groups of a stack by logical id. A stand-in of AWS may not know the filter and answer those of others
/// too.
pub fn by_logical_id(stack_id: &str, groups: Vec<Group>) -> BTreeMap<String, Group> {
    let own = groups.into_iter().filter(|group| group.tags.get(STACK_TAG).is_some_and(|id| id == stack_id));
    own.filter_map(|group| Some((group.tags.get(LOGICAL_ID_TAG)?.clone(), group))).collect()
}

/// Returns the worker group, which DescribeStacks does not answer: one call. `None` when the stack has none or it may
/// not be read.
///
/// # Errors
/// Passing failures of AWS; a refusal to read is no error, the fact is absent then.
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

/// Returns the groups of a stack by logical id; where it has none of its own, those of the stacks nested in it.
pub async fn all(ports: Ports<'_>, stack: &Stack) -> CallResult<BTreeMap<String, Group>> {
    /// Nested stacks that are looked into.
    const MOST: usize = 5;
    let mut groups = by_logical_id(&stack.id, ports.auto_scaling.stack_groups(&stack.id).await?);
    if groups.is_empty() {
        let resources = ports.cloud_formation.stack_resources(&stack.id).await?;
        for inner in resources.into_iter().filter(|one| one.resource_type == NESTED).take(MOST) {
            groups
                .extend(by_logical_id(&inner.physical_id, ports.auto_scaling.stack_groups(&inner.physical_id).await?));
        }
    }
    Ok(groups)
}

/// Returns the group whose logical id has this word; a single one is the workers'.
#[must_use]
pub fn named<'a>(groups: &'a BTreeMap<String, Group>, word: &str) -> Option<&'a Group> {
    let named = groups.iter().find(|(id, _)| id.to_lowercase().contains(word)).map(|(_, group)| group);
    named.or_else(|| groups.values().next().filter(|_| groups.len() == 1 && word == "worker"))
}
