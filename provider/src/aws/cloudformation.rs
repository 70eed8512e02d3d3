//! CloudFormation, with one method per API call. The core interprets statuses and events.

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_sdk_cloudformation::Client;
use aws_sdk_cloudformation::primitives::DateTime;
use aws_sdk_cloudformation::types::{self, TemplateStage};
use starburst_core::ports::{
    CallError, CallErrorKind, CallResult, CloudFormation, DeleteRequest, DriftDetection, EventPage, ResourceDrift,
    Stack, StackEvent, StackRequest, StackResource, SummaryOf, TemplateSource, TemplateSummary, Updated,
};
use starburst_core::time::Timestamp;

use super::call_error::Failures;
use super::drift;
use super::redact::Redactor;
use super::retry;
use super::stack_request as wire;
use super::template_summary;

/// UpdateStack's error message when the template, parameters and tags are unchanged.
const NOTHING_TO_DO: &str = "No updates are to be performed";
/// Prefix of the tag keys that AWS reserves.
const AWS_TAG: &str = "aws:";

/// CloudFormation.
pub struct CloudFormationClient {
    pub(super) client: Client,
    pub(super) failures: Failures,
}

impl CloudFormationClient {
    /// Creates the client. `endpoint` overrides the default endpoint.
    #[must_use]
    pub fn new(sdk: &SdkConfig, endpoint: Option<String>, redactor: Redactor) -> Self {
        let mut config = aws_sdk_cloudformation::config::Builder::from(sdk)
            .interceptor(super::call_log::CallLog)
            .retry_partition(retry::quota("cloudformation"));
        if let Some(url) = endpoint {
            config = config.endpoint_url(url);
        }
        Self { client: Client::from_conf(config.build()), failures: Failures::new("cloudformation", redactor) }
    }

    pub(super) fn redact(&self, text: Option<String>) -> String {
        text.map(|text| self.failures.redactor().redact(&text)).unwrap_or_default()
    }

    fn stack(&self, stack: types::Stack) -> Stack {
        let status_reason = self.redact(stack.stack_status_reason);
        let parameters = stack.parameters.unwrap_or_default().into_iter();
        let outputs = stack.outputs.unwrap_or_default().into_iter();
        let tags = stack.tags.unwrap_or_default().into_iter().filter_map(|tag| tag.key.zip(tag.value));
        let capabilities = stack.capabilities.unwrap_or_default();
        Stack {
            id: stack.stack_id.unwrap_or_default(),
            name: stack.stack_name.unwrap_or_default(),
            status: stack.stack_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
            status_reason,
            parameters: parameters.filter_map(|item| item.parameter_key.zip(item.parameter_value)).collect(),
            outputs: outputs.filter_map(|item| item.output_key.zip(item.output_value)).collect(),
            tags: tags.filter(|(key, _)| !key.starts_with(AWS_TAG)).collect(),
            capabilities: capabilities.iter().map(|capability| capability.as_str().to_owned()).collect(),
            role_arn: stack.role_arn.filter(|arn| !arn.is_empty()),
            notification_arns: stack.notification_arns.unwrap_or_default(),
            termination_protection: stack.enable_termination_protection.unwrap_or_default(),
            express: stack
                .deployment_config
                .and_then(|config| config.mode)
                .is_some_and(|mode| mode == types::DeploymentConfigMode::Express),
            created: timestamp(stack.creation_time),
            updated: stack.last_updated_time.map(|time| timestamp(Some(time))),
            parent_id: stack.parent_id.filter(|id| !id.is_empty()),
        }
    }

    /// Returns the message of a failed hook. The resource's own event names only the hook's type.
    fn hook(&self, event: &types::StackEvent) -> String {
        if event.hook_status != Some(types::HookStatus::HookCompleteFailed) {
            return String::new();
        }
        let kind = event.hook_type.as_deref().unwrap_or("a hook");
        format!("{kind}: {}", self.redact(event.hook_status_reason.clone()))
    }

    fn event(&self, event: types::StackEvent) -> StackEvent {
        StackEvent {
            hook: self.hook(&event),
            id: event.event_id.unwrap_or_default(),
            stack_id: event.stack_id.unwrap_or_default(),
            logical_id: event.logical_resource_id.unwrap_or_default(),
            physical_id: event.physical_resource_id.unwrap_or_default(),
            resource_type: event.resource_type.unwrap_or_default(),
            status: event.resource_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
            reason: self.redact(event.resource_status_reason),
            token: event.client_request_token.unwrap_or_default(),
            operation_id: event.operation_id.unwrap_or_default(),
            time: timestamp(event.timestamp),
        }
    }
}

/// Converts an SDK time. A missing or out-of-range time becomes the Unix epoch.
fn timestamp(time: Option<DateTime>) -> Timestamp {
    let millis = time.and_then(|time| time.to_millis().ok());
    Timestamp(millis.and_then(|millis| u64::try_from(millis).ok()).unwrap_or_default())
}

fn updated(error: CallError) -> CallResult<Updated> {
    let refused = error.kind == CallErrorKind::Refused;
    if refused && error.message.starts_with(NOTHING_TO_DO) { Ok(Updated::NothingToDo) } else { Err(error) }
}

fn resource(resource: types::StackResourceSummary) -> StackResource {
    StackResource {
        logical_id: resource.logical_resource_id.unwrap_or_default(),
        physical_id: resource.physical_resource_id.unwrap_or_default(),
        resource_type: resource.resource_type.unwrap_or_default(),
        status: resource.resource_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
    }
}

#[async_trait]
impl CloudFormation for CloudFormationClient {
    async fn describe_stack(&self, stack: &str) -> CallResult<Option<Stack>> {
        match self.client.describe_stacks().stack_name(stack).send().await {
            Ok(response) => Ok(response.stacks.unwrap_or_default().into_iter().next().map(|stack| self.stack(stack))),
            Err(error) => match self.failures.call("DescribeStacks", &error) {
                absent if absent.kind == CallErrorKind::NotFound => Ok(None),
                other => Err(other),
            },
        }
    }

    async fn list_stacks(&self, next: Option<&str>) -> CallResult<(Vec<Stack>, Option<String>)> {
        let response = self.client.describe_stacks().set_next_token(next.map(str::to_owned)).send().await;
        let response = response.map_err(|error| self.failures.call("DescribeStacks", &error))?;
        let stacks = response.stacks.unwrap_or_default().into_iter().map(|stack| self.stack(stack)).collect();
        Ok((stacks, response.next_token.filter(|token| !token.is_empty())))
    }

    async fn create_stack(
        &self,
        name: &str,
        termination_protection: bool,
        request: &StackRequest,
    ) -> CallResult<String> {
        let action = "CreateStack";
        wire::register_secrets(request, self.failures.redactor());
        let call = self.client.create_stack().stack_name(name);
        let call = match &request.template {
            TemplateSource::Body(body) => call.template_body(body),
            TemplateSource::Url(url) | TemplateSource::Hosted { url, .. } => call.template_url(url),
            TemplateSource::Previous => call,
        };
        let rollback = wire::has_rollback(request).then(|| wire::rollback(request));
        let response = call
            .set_parameters(Some(wire::parameters(request)))
            .set_tags(Some(wire::tags(request)))
            .set_capabilities(Some(wire::capabilities(request)))
            .set_role_arn(request.role_arn.clone())
            .set_notification_arns(Some(request.notification_arns.clone()))
            .set_stack_policy_body(request.policy_body.clone())
            .set_rollback_configuration(rollback)
            .set_on_failure(wire::on_failure(request))
            .set_disable_rollback(wire::disable_rollback(request).filter(|disabled| *disabled))
            .set_deployment_config(wire::deployment(request))
            .set_retain_except_on_create(wire::retain_except_on_create(request))
            .enable_termination_protection(termination_protection)
            .client_request_token(&request.token)
            .send()
            .await;
        let response = response.map_err(|error| self.failures.call(action, &error))?;
        response.stack_id.ok_or_else(|| self.failures.incomplete(action, "stack id"))
    }

    async fn update_stack(&self, stack_id: &str, request: &StackRequest) -> CallResult<Updated> {
        wire::register_secrets(request, self.failures.redactor());
        let call = self.client.update_stack().stack_name(stack_id);
        let call = match &request.template {
            TemplateSource::Body(body) => call.template_body(body),
            TemplateSource::Url(url) | TemplateSource::Hosted { url, .. } => call.template_url(url),
            TemplateSource::Previous => call.use_previous_template(true),
        };
        let response = call
            .set_parameters(Some(wire::parameters(request)))
            .set_tags(Some(wire::tags(request)))
            .set_capabilities(Some(wire::capabilities(request)))
            .set_role_arn(request.role_arn.clone())
            .set_notification_arns(Some(request.notification_arns.clone()))
            .set_stack_policy_body(request.policy_body.clone())
            .rollback_configuration(wire::rollback(request))
            .set_disable_rollback(wire::disable_rollback(request))
            .set_deployment_config(wire::deployment(request))
            .set_retain_except_on_create(wire::retain_except_on_create(request))
            .client_request_token(&request.token)
            .send()
            .await;
        response.map_or_else(|error| updated(self.failures.call("UpdateStack", &error)), |_| Ok(Updated::Started))
    }

    async fn delete_stack(&self, request: &DeleteRequest) -> CallResult<()> {
        let retain = (!request.retain.is_empty()).then(|| request.retain.clone());
        let response = self
            .client
            .delete_stack()
            .stack_name(&request.stack_id)
            .set_retain_resources(retain)
            .set_role_arn(request.role_arn.clone())
            .client_request_token(&request.token)
            .send()
            .await;
        response.map(drop).map_err(|error| self.failures.call("DeleteStack", &error))
    }

    async fn cancel_update(&self, stack_id: &str, token: &str) -> CallResult<()> {
        let call = self.client.cancel_update_stack().stack_name(stack_id).client_request_token(token);
        call.send().await.map(drop).map_err(|error| self.failures.call("CancelUpdateStack", &error))
    }

    async fn continue_update_rollback(&self, stack_id: &str, skip: &[String], token: &str) -> CallResult<()> {
        let skip = (!skip.is_empty()).then(|| skip.to_vec());
        let call = self.client.continue_update_rollback().stack_name(stack_id).client_request_token(token);
        let response = call.set_resources_to_skip(skip).send().await;
        response.map(drop).map_err(|error| self.failures.call("ContinueUpdateRollback", &error))
    }

    async fn rollback_stack(&self, stack_id: &str, token: &str) -> CallResult<()> {
        let call = self.client.rollback_stack().stack_name(stack_id).client_request_token(token);
        let response = call.retain_except_on_create(true).send().await;
        response.map(drop).map_err(|error| self.failures.call("RollbackStack", &error))
    }

    async fn set_termination_protection(&self, stack_id: &str, on: bool) -> CallResult<()> {
        let call = self.client.update_termination_protection().stack_name(stack_id);
        let response = call.enable_termination_protection(on).send().await;
        response.map(drop).map_err(|error| self.failures.call("UpdateTerminationProtection", &error))
    }

    async fn set_stack_policy(&self, stack_id: &str, body: &str) -> CallResult<()> {
        let response = self.client.set_stack_policy().stack_name(stack_id).stack_policy_body(body).send().await;
        response.map(drop).map_err(|error| self.failures.call("SetStackPolicy", &error))
    }

    async fn stack_policy(&self, stack_id: &str) -> CallResult<Option<String>> {
        let response = self.client.get_stack_policy().stack_name(stack_id).send().await;
        let response = response.map_err(|error| self.failures.call("GetStackPolicy", &error))?;
        Ok(response.stack_policy_body.filter(|body| !body.is_empty()))
    }

    async fn stack_events(&self, stack_id: &str, next: Option<&str>) -> CallResult<EventPage> {
        let call = self.client.describe_stack_events().stack_name(stack_id);
        let response = call.set_next_token(next.map(str::to_owned)).send().await;
        let response = response.map_err(|error| self.failures.call("DescribeStackEvents", &error))?;
        let events = response.stack_events.unwrap_or_default().into_iter().map(|event| self.event(event)).collect();
        Ok(EventPage { events, next: response.next_token.filter(|token| !token.is_empty()) })
    }

    async fn stack_resources(&self, stack_id: &str) -> CallResult<Vec<StackResource>> {
        let mut pages = self.client.list_stack_resources().stack_name(stack_id).into_paginator().send();
        let mut resources = Vec::new();
        while let Some(page) = pages.next().await {
            let page = page.map_err(|error| self.failures.call("ListStackResources", &error))?;
            resources.extend(page.stack_resource_summaries.unwrap_or_default().into_iter().map(resource));
        }
        Ok(resources)
    }

    async fn template(&self, stack_id: &str) -> CallResult<String> {
        let call = self.client.get_template().stack_name(stack_id).template_stage(TemplateStage::Original);
        let response = call.send().await.map_err(|error| self.failures.call("GetTemplate", &error))?;
        response.template_body.ok_or_else(|| self.failures.incomplete("GetTemplate", "template"))
    }

    async fn template_summary(&self, of: SummaryOf<'_>) -> CallResult<TemplateSummary> {
        template_summary::read(&self.client, &self.failures, of).await
    }

    async fn detect_drift(&self, stack_id: &str) -> CallResult<String> {
        drift::detect(&self.client, &self.failures, stack_id).await
    }

    async fn drift_detection(&self, detection: &str) -> CallResult<DriftDetection> {
        drift::detection(&self.client, &self.failures, detection).await
    }

    async fn resource_drifts(&self, stack_id: &str) -> CallResult<Vec<ResourceDrift>> {
        drift::resources(&self.client, &self.failures, stack_id).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(kind: CallErrorKind, message: &str) -> CallError {
        CallError { kind, action: String::new(), code: "ValidationError".into(), message: message.into() }
    }

    #[test]
    fn an_update_without_change_is_no_error() {
        let nothing = error(CallErrorKind::Refused, "No updates are to be performed.");
        assert_eq!(updated(nothing), Ok(Updated::NothingToDo));
        assert!(updated(error(CallErrorKind::Refused, "Template format error: YAML not well-formed.")).is_err());
    }

    #[test]
    fn times_are_kept_to_the_millisecond() {
        assert_eq!(timestamp(Some(DateTime::from_millis(1_700_000_000_123))), Timestamp(1_700_000_000_123));
        assert_eq!(timestamp(None), Timestamp(0));
        assert_eq!(timestamp(Some(DateTime::from_secs(-5))), Timestamp(0));
    }
}
