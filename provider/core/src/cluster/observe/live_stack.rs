//! The stack that an update is about to change. It is read once, for all checks and for the request.

use std::collections::BTreeMap;

use futures_util::future::join3;

use crate::cluster::live::stack_groups;
use crate::failure::Failure;
use crate::ports::{CallResult, Group, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template::document::{self, Tree};

/// A stack with its template and its groups.
#[derive(Debug, Clone)]
pub struct LiveStack {
    /// The description.
    pub stack: Stack,
    /// The template's text; empty if it cannot be read.
    pub body: String,
    /// The template, or why it cannot be read.
    pub template: Result<Tree, String>,
    /// The Auto Scaling groups of the current generation, by logical ID.
    pub groups: CallResult<BTreeMap<String, Group>>,
}

impl LiveStack {
    /// Reads a stack in three concurrent calls. Returns `None` if it does not exist.
    ///
    /// # Errors
    /// The stack cannot be described, or a call failed for a transient reason.
    pub async fn read(ports: Ports<'_>, id: &str) -> Result<Option<Self>, Failure> {
        let stacks = ports.cloud_formation;
        let (stack, body, groups) =
            join3(stacks.describe_stack(id), stacks.template(id), ports.auto_scaling.stack_groups(id)).await;
        let Some(stack) = stack.map_err(|error| from_call(&error))? else { return Ok(None) };
        let mut errors = body.as_ref().err().into_iter().chain(groups.as_ref().err());
        if let Some(error) = errors.find(|error| error.kind.is_transient()) {
            return Err(from_call(error));
        }
        let body = body.map_err(|error| format!("AWS refused {} ({})", error.action, error.code));
        let groups = groups.map(|groups| stack_groups::by_logical_id(&stack, groups));
        let template = body.as_deref().map_err(String::clone).and_then(document::tree);
        Ok(Some(Self { stack, body: body.unwrap_or_default(), template, groups }))
    }

    /// Returns the stack's status.
    pub fn status(&self) -> StackStatus {
        StackStatus::from(self.stack.status.as_str())
    }

    /// Returns a group, if it exists and could be read.
    pub fn group(&self, logical_id: &str) -> Option<&Group> {
        self.groups.as_ref().ok()?.get(logical_id).filter(|group| !group.is_deleting)
    }

    /// Returns whether a group has nodes, or may have.
    pub fn has_nodes(&self, logical_id: &str) -> bool {
        self.groups.is_err() || self.group(logical_id).is_some_and(|group| group.desired > 0)
    }
}
