//! The CloudFormation port, with its request and response types.

use std::collections::BTreeMap;

use async_trait::async_trait;

use super::{CallResult, DriftDetection, ResourceDrift, SummaryOf, TemplateSummary, unsupported};
use crate::time::Timestamp;

/// The value of a parameter in a request.
#[derive(Clone, PartialEq, Eq)]
pub enum ParameterValue {
    /// A plain value.
    Text(String),
    /// A value that must not be shown.
    Secret(String),
    /// Keep the stack's current value.
    Previous,
}

impl std::fmt::Debug for ParameterValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Text(text) => write!(f, "{text:?}"),
            Self::Secret(_) => f.write_str("[secret]"),
            Self::Previous => f.write_str("previous"),
        }
    }
}

/// The template of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TemplateSource {
    /// An inline template of at most 51,200 bytes.
    Body(String),
    /// The URL of a template.
    Url(String),
    /// A template URL with its expected content. Others may be able to write to the bucket, so it is deployed through
    /// a change set whose template is verified before execution.
    Hosted {
        /// URL of the S3 object.
        url: String,
        /// The expected template.
        text: String,
    },
    /// Keep the stack's current template.
    Previous,
}

/// Arguments common to CreateStack and UpdateStack.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StackRequest {
    /// The template.
    pub template: TemplateSource,
    /// All parameters, by name. An absent one takes the template's default.
    pub parameters: BTreeMap<String, ParameterValue>,
    /// Tags of the stack and its resources, by key.
    pub tags: BTreeMap<String, String>,
    /// `CAPABILITY_IAM` and the like.
    pub capabilities: Vec<String>,
    /// The service role that CloudFormation assumes.
    pub role_arn: Option<String>,
    /// Topics that get the stack's events.
    pub notification_arns: Vec<String>,
    /// The stack policy, JSON.
    pub policy_body: Option<String>,
    /// Alarms that roll an operation back.
    pub rollback_triggers: Vec<RollbackTrigger>,
    /// Minutes for which the alarms are watched after everything is deployed, 0 to 180.
    pub monitoring_minutes: Option<u16>,
    /// Behavior on failure.
    pub on_failure: OnFailure,
    /// Complete once configuration is applied, without waiting for readiness.
    pub express: bool,
    /// Number of secret changes so far. Not sent; it distinguishes requests that differ only in a secret.
    pub secrets_revision: u64,
    /// Client request token, 1 to 128 characters.
    pub token: String,
}

impl StackRequest {
    /// Returns a request for this template, with no parameters, options or token.
    #[must_use]
    pub fn new(template: TemplateSource) -> Self {
        Self {
            template,
            parameters: BTreeMap::new(),
            tags: BTreeMap::new(),
            capabilities: Vec::new(),
            role_arn: None,
            notification_arns: Vec::new(),
            policy_body: None,
            rollback_triggers: Vec::new(),
            monitoring_minutes: None,
            on_failure: OnFailure::Rollback,
            express: false,
            secrets_revision: 0,
            token: String::new(),
        }
    }
}

/// Behavior when a stack operation fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum OnFailure {
    /// Roll back to the previous state.
    #[default]
    Rollback,
    /// Keep all resources for inspection.
    Keep,
    /// Delete the stack (create only).
    Delete,
}

/// An alarm that rolls an operation back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RollbackTrigger {
    /// ARN of the alarm.
    pub arn: String,
    /// `AWS::CloudWatch::Alarm` or `AWS::CloudWatch::CompositeAlarm`.
    pub kind: String,
}

/// Result of UpdateStack.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Updated {
    /// An update started.
    Started,
    /// "No updates are to be performed."
    NothingToDo,
}

/// A stack as DescribeStacks shows it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Stack {
    /// ARN.
    pub id: String,
    /// Name.
    pub name: String,
    /// Status, as returned by AWS.
    pub status: String,
    /// The status reason from AWS.
    pub status_reason: String,
    /// Parameters by name; NoEcho ones read `****`.
    pub parameters: BTreeMap<String, String>,
    /// Outputs by key.
    pub outputs: BTreeMap<String, String>,
    /// Tags by key, without AWS's own.
    pub tags: BTreeMap<String, String>,
    /// Acknowledged capabilities.
    pub capabilities: Vec<String>,
    /// The service role that CloudFormation assumes.
    pub role_arn: Option<String>,
    /// Topics that get the stack's events.
    pub notification_arns: Vec<String>,
    /// Whether deletion is refused.
    pub termination_protection: bool,
    /// Whether its last operation ran in express mode.
    pub express: bool,
    /// Creation time.
    pub created: Timestamp,
    /// Start of the last update, if there was one.
    pub updated: Option<Timestamp>,
    /// ARN of the stack in which this one is nested.
    pub parent_id: Option<String>,
}

/// An event of a stack.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StackEvent {
    /// Opaque id.
    pub id: String,
    /// ARN of the stack.
    pub stack_id: String,
    /// Logical id; the stack's name for the stack's own events.
    pub logical_id: String,
    /// Physical id; the stack's ARN for the stack's own events.
    pub physical_id: String,
    /// Resource type; `AWS::CloudFormation::Stack` for the stack's own events and for nested stacks.
    pub resource_type: String,
    /// Resource status, as returned by AWS.
    pub status: String,
    /// The status reason from AWS.
    pub reason: String,
    /// Client token of the call that caused the event; empty if the call had none.
    pub token: String,
    /// Operation id; empty if AWS reports none. A rollback has a different id than the operation it undoes.
    pub operation_id: String,
    /// Type and reason of the CloudFormation hook that failed the resource. Empty for other events.
    pub hook: String,
    /// Time of the event, to the millisecond. Events can share a timestamp, so order them by position.
    pub time: Timestamp,
}

impl StackEvent {
    /// Returns whether the event is about the stack itself.
    #[must_use]
    pub fn is_of_stack(&self) -> bool {
        self.physical_id == self.stack_id
    }
}

/// A page of events, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct EventPage {
    /// Newest first.
    pub events: Vec<StackEvent>,
    /// Token of the next, older page.
    pub next: Option<String>,
}

/// A resource of a stack.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct StackResource {
    /// Logical id.
    pub logical_id: String,
    /// Physical id.
    pub physical_id: String,
    /// CloudFormation resource type.
    pub resource_type: String,
    /// Resource status, as returned by AWS.
    pub status: String,
}

/// Arguments of DeleteStack.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DeleteRequest {
    /// ARN of the stack.
    pub stack_id: String,
    /// Logical ids of resources to retain; only valid in `DELETE_FAILED`.
    pub retain: Vec<String>,
    /// The service role that CloudFormation assumes.
    pub role_arn: Option<String>,
    /// Client request token.
    pub token: String,
}

/// CloudFormation.
#[async_trait]
pub trait CloudFormation: Send + Sync {
    /// Returns a stack by name or ARN, or `None` if not found. A deleted stack is still found by ARN for 90 days.
    async fn describe_stack(&self, stack: &str) -> CallResult<Option<Stack>>;
    /// Returns one page of all stacks that are not deleted.
    async fn list_stacks(&self, next: Option<&str>) -> CallResult<(Vec<Stack>, Option<String>)>;
    /// CreateStack; returns the ARN.
    async fn create_stack(
        &self,
        name: &str,
        termination_protection: bool,
        request: &StackRequest,
    ) -> CallResult<String>;
    /// UpdateStack.
    async fn update_stack(&self, stack_id: &str, request: &StackRequest) -> CallResult<Updated>;
    /// DeleteStack.
    async fn delete_stack(&self, request: &DeleteRequest) -> CallResult<()>;
    /// CancelUpdateStack.
    async fn cancel_update(&self, stack_id: &str, token: &str) -> CallResult<()>;
    /// ContinueUpdateRollback.
    async fn continue_update_rollback(&self, stack_id: &str, skip: &[String], token: &str) -> CallResult<()>;
    /// RollbackStack.
    async fn rollback_stack(&self, stack_id: &str, token: &str) -> CallResult<()>;
    /// UpdateTerminationProtection.
    async fn set_termination_protection(&self, stack_id: &str, on: bool) -> CallResult<()>;
    /// SetStackPolicy.
    async fn set_stack_policy(&self, stack_id: &str, body: &str) -> CallResult<()>;
    /// GetStackPolicy; `None` for a stack that never had one.
    async fn stack_policy(&self, _stack_id: &str) -> CallResult<Option<String>> {
        unsupported("cloudformation:GetStackPolicy")
    }
    /// Returns one page of events, newest first.
    async fn stack_events(&self, stack_id: &str, next: Option<&str>) -> CallResult<EventPage>;
    /// Returns all resources, all pages.
    async fn stack_resources(&self, stack_id: &str) -> CallResult<Vec<StackResource>>;
    /// Returns the template as it was submitted.
    async fn template(&self, stack_id: &str) -> CallResult<String>;
    /// GetTemplateSummary.
    async fn template_summary(&self, _of: SummaryOf<'_>) -> CallResult<TemplateSummary> {
        unsupported("cloudformation:GetTemplateSummary")
    }
    /// DetectStackDrift; returns the detection id.
    async fn detect_drift(&self, _stack_id: &str) -> CallResult<String> {
        unsupported("cloudformation:DetectStackDrift")
    }
    /// DescribeStackDriftDetectionStatus.
    async fn drift_detection(&self, _detection: &str) -> CallResult<DriftDetection> {
        unsupported("cloudformation:DescribeStackDriftDetectionStatus")
    }
    /// Returns the results of the latest drift detection, all pages.
    async fn resource_drifts(&self, _stack_id: &str) -> CallResult<Vec<ResourceDrift>> {
        unsupported("cloudformation:DescribeStackResourceDrifts")
    }
}
