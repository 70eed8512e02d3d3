//! The port for change sets, CloudFormation's per-resource preview of an operation.

use async_trait::async_trait;

use super::{CallResult, Stack, StackRequest, unsupported};

/// A change set as ListChangeSets shows it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ChangeSetSummary {
    /// Its name, at most 128 characters.
    pub name: String,
    /// `CREATE_PENDING`, `CREATE_IN_PROGRESS`, `CREATE_COMPLETE`, `FAILED`, `DELETE_…`.
    pub status: String,
    /// `UNAVAILABLE`, `AVAILABLE`, `EXECUTE_…`, `OBSOLETE`.
    pub execution: String,
}

/// One page of a change set.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ChangeSetPage {
    /// ARN.
    pub id: String,
    /// ARN of its stack.
    pub stack_id: String,
    /// As in [`ChangeSetSummary::status`].
    pub status: String,
    /// As in [`ChangeSetSummary::execution`].
    pub execution: String,
    /// The status reason from AWS; may be empty.
    pub reason: String,
    /// Whether AWS compared with the live resources. False in regions without drift-aware change sets.
    pub reverts_drift: bool,
    /// Changes of this page.
    pub changes: Vec<ResourceChange>,
    /// Token of the next page.
    pub next: Option<String>,
}

/// The planned change to one resource.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ResourceChange {
    /// Logical id.
    pub logical_id: String,
    /// CloudFormation resource type.
    pub resource_type: String,
    /// `Add`, `Modify`, `Remove`, `Import`, `Dynamic`, `SyncWithActual`.
    pub action: String,
    /// `True`, `False`, `Conditional`; empty for everything but `Modify`.
    pub replacement: String,
    /// Policy action for the old resource, such as `Retain` or `ReplaceAndSnapshot`; empty if AWS reports none.
    pub policy: String,
    /// Reasons for the change.
    pub details: Vec<ChangeDetail>,
    /// Whether a drift-aware change set found the resource deleted.
    pub was_deleted: bool,
    /// Drift that AWS does not revert.
    pub not_reverted: Vec<NotReverted>,
}

/// A property that differs from the template, and that AWS leaves as it is when it reverts drift.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct NotReverted {
    /// As `LogicalId/Property`.
    pub property: String,
    /// `MANAGED_BY_AWS`, `WRITE_ONLY_PROPERTY` or `SENSITIVE_PROPERTY`.
    pub reason: String,
}

impl std::fmt::Display for NotReverted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} ({})", self.property, self.reason)
    }
}

/// One reason for a change of a resource.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct ChangeDetail {
    /// `Properties`, `Metadata`, `Tags`, `UpdatePolicy`, …
    pub attribute: String,
    /// Name of the property; empty for other attributes.
    pub name: String,
    /// JSON pointer into the resource, for example `/Properties/MinSize`; empty unless values were requested.
    pub path: String,
    /// `ParameterReference`, `ResourceReference`, `ResourceAttribute`, `DirectModification`, `Automatic`, …
    pub source: String,
    /// The parameter, resource or resource attribute that causes the change; empty for a direct modification.
    pub entity: String,
    /// `Static` or `Dynamic`.
    pub evaluation: String,
    /// `Always`, `Conditionally`, `Never`.
    pub recreation: String,
    /// The old value. It may contain secrets, so `Debug` omits it.
    pub before: Option<String>,
    /// The new value. `Debug` omits it too.
    pub after: Option<String>,
}

impl std::fmt::Debug for ChangeDetail {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{} by {} {}", self.attribute, self.name, self.source, self.entity)
    }
}

/// A finding of the early validation that CloudFormation runs when it creates a change set.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ValidationFinding {
    /// Logical id; empty if AWS reports none.
    pub logical_id: String,
    /// Name of the check, for example `NAME_CONFLICT_VALIDATION`.
    pub name: String,
    /// The reason given by AWS.
    pub reason: String,
    /// JSON pointer into the template, for example `/Resources/Queue/Properties`; may be empty.
    pub path: String,
    /// Whether it makes the change set fail; otherwise a warning.
    pub fails: bool,
}

/// Change sets.
#[async_trait]
pub trait ChangeSets: Send + Sync {
    /// Returns all change sets of a stack that are not deleted, all pages.
    async fn change_sets(&self, stack_id: &str) -> CallResult<Vec<ChangeSetSummary>>;
    /// CreateChangeSet of type UPDATE. The name is also the client token.
    async fn create_change_set(&self, stack_id: &str, name: &str, request: &StackRequest) -> CallResult<()>;
    /// CreateChangeSet of type CREATE, which creates an empty stack in `REVIEW_IN_PROGRESS`.
    async fn create_first_change_set(&self, _stack: &str, _name: &str, _request: &StackRequest) -> CallResult<()> {
        unsupported("cloudformation:CreateChangeSet")
    }
    /// CreateChangeSet that compares with the live resources (`DeploymentMode=REVERT_DRIFT`). Without a request, it
    /// keeps the stack's template, parameters and tags. The name is also the client token.
    async fn create_revert(&self, _stack: &Stack, _name: &str, _request: Option<&StackRequest>) -> CallResult<()> {
        unsupported("cloudformation:CreateChangeSet")
    }
    /// Returns the template of a change set as CloudFormation read it.
    async fn change_set_template(&self, _stack_id: &str, _name: &str) -> CallResult<String> {
        unsupported("cloudformation:GetTemplate")
    }
    /// Returns one page of DescribeChangeSet, or `None` if the change set does not exist. With `values`, the details
    /// include the old and new values.
    async fn change_set(
        &self,
        stack_id: &str,
        name: &str,
        values: bool,
        next: Option<&str>,
    ) -> CallResult<Option<ChangeSetPage>>;
    /// ExecuteChangeSet. `request` supplies the token and the behavior on failure. A drift revert passes `None`: its
    /// name is the token, and a failure is rolled back.
    async fn execute_change_set(&self, stack_id: &str, name: &str, request: Option<&StackRequest>) -> CallResult<()>;
    /// DeleteChangeSet. Succeeds if the change set does not exist.
    async fn delete_change_set(&self, stack_id: &str, name: &str) -> CallResult<()>;
    /// Returns findings of early validation (DescribeEvents), all pages: of a change set, or of the newest operation of
    /// a stack.
    async fn validation_findings(&self, arn: &str) -> CallResult<Vec<ValidationFinding>>;
}

/// Test double that panics if a change set is used.
#[cfg(test)]
pub struct NoChangeSets;

#[cfg(test)]
#[async_trait]
impl ChangeSets for NoChangeSets {
    async fn change_sets(&self, _: &str) -> CallResult<Vec<ChangeSetSummary>> {
        unreachable!("no change sets here")
    }
    async fn create_change_set(&self, _: &str, _: &str, _: &StackRequest) -> CallResult<()> {
        unreachable!("no change sets here")
    }
    async fn change_set(&self, _: &str, _: &str, _: bool, _: Option<&str>) -> CallResult<Option<ChangeSetPage>> {
        unreachable!("no change sets here")
    }
    async fn execute_change_set(&self, _: &str, _: &str, _: Option<&StackRequest>) -> CallResult<()> {
        unreachable!("no change sets here")
    }
    async fn delete_change_set(&self, _: &str, _: &str) -> CallResult<()> {
        unreachable!("no change sets here")
    }
    async fn validation_findings(&self, _: &str) -> CallResult<Vec<ValidationFinding>> {
        unreachable!("no change sets here")
    }
}
