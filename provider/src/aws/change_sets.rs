//! CloudFormation change sets, with one method per API call. The core decides when to create them and interprets them.

use async_trait::async_trait;
use aws_sdk_cloudformation::operation::create_change_set::builders::CreateChangeSetFluentBuilder;
use aws_sdk_cloudformation::types::{self, ChangeSetType, DeploymentMode, EventFilter, Parameter, Tag};
use starburst_core::ports::{
    CallErrorKind, CallResult, ChangeDetail, ChangeSetPage, ChangeSetSummary, ChangeSets, NotReverted, OnFailure,
    ResourceChange, Stack, StackRequest, TemplateSource, ValidationFinding,
};

use super::cloudformation::CloudFormationClient;
use super::stack_request as wire;

/// Page limit for listing change sets and validation findings.
const MAX_PAGES: usize = 100;

fn summary(summary: types::ChangeSetSummary) -> ChangeSetSummary {
    ChangeSetSummary {
        name: summary.change_set_name.unwrap_or_default(),
        status: summary.status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
        execution: summary.execution_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
    }
}

fn not_reverted(logical_id: &str, ignored: types::ResourceDriftIgnoredAttribute) -> NotReverted {
    let path = ignored.path.unwrap_or_default();
    NotReverted {
        property: format!("{logical_id}{}", path.strip_prefix("/Properties").unwrap_or(&path)),
        reason: ignored.reason.map(|reason| reason.as_str().to_owned()).unwrap_or_default(),
    }
}

impl CloudFormationClient {
    /// Builds a CreateChangeSet request. The caller sets the change set type.
    fn change_set_call(&self, stack_id: &str, name: &str, request: &StackRequest) -> CreateChangeSetFluentBuilder {
        wire::register_secrets(request, self.failures.redactor());
        let call = self.client.create_change_set().stack_name(stack_id).change_set_name(name);
        let call = match &request.template {
            TemplateSource::Body(body) => call.template_body(body),
            TemplateSource::Url(url) | TemplateSource::Hosted { url, .. } => call.template_url(url),
            TemplateSource::Previous => call.use_previous_template(true),
        };
        call.set_parameters(Some(wire::parameters(request)))
            .set_tags(Some(wire::tags(request)))
            .set_capabilities(Some(wire::capabilities(request)))
            .set_role_arn(request.role_arn.clone())
            .set_notification_arns(Some(request.notification_arns.clone()))
            .rollback_configuration(wire::rollback(request))
            .set_deployment_config(wire::deployment(request))
    }

    /// Builds a CreateChangeSet request that keeps the stack's template and settings.
    fn unchanged_call(&self, stack: &Stack, name: &str) -> CreateChangeSetFluentBuilder {
        let previous = |key: &String| Parameter::builder().parameter_key(key).use_previous_value(true).build();
        let tags = stack.tags.iter().map(|(key, value)| Tag::builder().key(key).value(value).build()).collect();
        let capabilities = stack.capabilities.iter().map(|name| types::Capability::from(name.as_str())).collect();
        let call = self.client.create_change_set().stack_name(&stack.id).change_set_name(name);
        call.use_previous_template(true)
            .set_parameters(Some(stack.parameters.keys().map(previous).collect()))
            .set_tags(Some(tags))
            .set_capabilities(Some(capabilities))
            .set_role_arn(stack.role_arn.clone())
            .set_notification_arns(Some(stack.notification_arns.clone()))
    }

    fn change(&self, change: types::ResourceChange) -> ResourceChange {
        let logical_id = change.logical_resource_id.unwrap_or_default();
        let ignored = change.resource_drift_ignored_attributes.unwrap_or_default();
        ResourceChange {
            not_reverted: ignored.into_iter().map(|ignored| not_reverted(&logical_id, ignored)).collect(),
            was_deleted: change.resource_drift_status == Some(types::StackResourceDriftStatus::Deleted),
            logical_id,
            resource_type: change.resource_type.unwrap_or_default(),
            action: change.action.map(|action| action.as_str().to_owned()).unwrap_or_default(),
            replacement: change.replacement.map(|replaced| replaced.as_str().to_owned()).unwrap_or_default(),
            policy: change.policy_action.map(|policy| policy.as_str().to_owned()).unwrap_or_default(),
            details: change.details.unwrap_or_default().into_iter().map(|detail| self.detail(detail)).collect(),
        }
    }

    fn detail(&self, detail: types::ResourceChangeDetail) -> ChangeDetail {
        let mut converted = ChangeDetail {
            source: detail.change_source.map(|source| source.as_str().to_owned()).unwrap_or_default(),
            entity: detail.causing_entity.unwrap_or_default(),
            evaluation: detail.evaluation.map(|evaluation| evaluation.as_str().to_owned()).unwrap_or_default(),
            ..ChangeDetail::default()
        };
        let Some(target) = detail.target else { return converted };
        converted.attribute = target.attribute.map(|attribute| attribute.as_str().to_owned()).unwrap_or_default();
        converted.name = target.name.unwrap_or_default();
        converted.path = target.path.unwrap_or_default();
        converted.recreation = target.requires_recreation.map(|needs| needs.as_str().to_owned()).unwrap_or_default();
        converted.before = target.before_value.map(|text| self.redact(Some(text)));
        converted.after = target.after_value.map(|text| self.redact(Some(text)));
        converted
    }

    fn finding(&self, event: types::OperationEvent) -> Option<ValidationFinding> {
        let name = event.validation_name?;
        // Checks that passed or were skipped are listed as well.
        event.validation_status.filter(|status| status.as_str() == "FAILED")?;
        Some(ValidationFinding {
            logical_id: event.logical_resource_id.unwrap_or_default(),
            name,
            reason: self.redact(event.validation_status_reason),
            path: event.validation_path.unwrap_or_default(),
            fails: event.validation_failure_mode.is_none_or(|mode| mode.as_str() == "FAIL"),
        })
    }
}

#[async_trait]
impl ChangeSets for CloudFormationClient {
    async fn change_sets(&self, stack_id: &str) -> CallResult<Vec<ChangeSetSummary>> {
        let mut all = Vec::new();
        let mut pages = self.client.list_change_sets().stack_name(stack_id).into_paginator().send();
        for _ in 0..MAX_PAGES {
            let Some(page) = pages.next().await else { break };
            let page = page.map_err(|error| self.failures.call("ListChangeSets", &error))?;
            all.extend(page.summaries.unwrap_or_default().into_iter().map(summary));
        }
        Ok(all)
    }

    async fn create_change_set(&self, stack_id: &str, name: &str, request: &StackRequest) -> CallResult<()> {
        let call = self.change_set_call(stack_id, name, request).change_set_type(ChangeSetType::Update);
        let response = call.client_token(name).send().await;
        response.map(drop).map_err(|error| self.failures.call("CreateChangeSet", &error))
    }

    async fn create_first_change_set(&self, stack: &str, name: &str, request: &StackRequest) -> CallResult<()> {
        let call = self.change_set_call(stack, name, request).change_set_type(ChangeSetType::Create);
        let deletes = wire::on_failure(request) == Some(types::OnFailure::Delete);
        let response = call.set_on_stack_failure(deletes.then_some(types::OnStackFailure::Delete)).send().await;
        response.map(drop).map_err(|error| self.failures.call("CreateChangeSet", &error))
    }

    async fn create_revert(&self, stack: &Stack, name: &str, request: Option<&StackRequest>) -> CallResult<()> {
        let call = match request {
            Some(request) => self.change_set_call(&stack.id, name, request),
            None => self.unchanged_call(stack, name),
        };
        let call = call.client_token(name).change_set_type(ChangeSetType::Update);
        let response = call.deployment_mode(DeploymentMode::RevertDrift).send().await;
        response.map(drop).map_err(|error| self.failures.call("CreateChangeSet", &error))
    }

    async fn change_set_template(&self, stack_id: &str, name: &str) -> CallResult<String> {
        let call = self.client.get_template().stack_name(stack_id).change_set_name(name);
        let response = call.template_stage(types::TemplateStage::Original).send().await;
        let response = response.map_err(|error| self.failures.call("GetTemplate", &error))?;
        response.template_body.ok_or_else(|| self.failures.incomplete("GetTemplate", "template"))
    }

    async fn change_set(
        &self,
        stack_id: &str,
        name: &str,
        values: bool,
        next: Option<&str>,
    ) -> CallResult<Option<ChangeSetPage>> {
        let call = self.client.describe_change_set().stack_name(stack_id).change_set_name(name);
        let call = call.set_next_token(next.map(str::to_owned)).set_include_property_values(values.then_some(true));
        let response = match call.send().await {
            Ok(response) => response,
            Err(error) => {
                return match self.failures.call("DescribeChangeSet", &error) {
                    absent if absent.kind == CallErrorKind::NotFound => Ok(None),
                    other => Err(other),
                };
            }
        };
        let changes = response.changes.unwrap_or_default().into_iter().filter_map(|change| change.resource_change);
        Ok(Some(ChangeSetPage {
            id: response.change_set_id.unwrap_or_default(),
            stack_id: response.stack_id.unwrap_or_default(),
            status: response.status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
            execution: response.execution_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
            reason: self.redact(response.status_reason),
            reverts_drift: response.deployment_mode == Some(DeploymentMode::RevertDrift),
            changes: changes.map(|change| self.change(change)).collect(),
            next: response.next_token.filter(|token| !token.is_empty()),
        }))
    }

    async fn execute_change_set(&self, stack_id: &str, name: &str, request: Option<&StackRequest>) -> CallResult<()> {
        let call = self.client.execute_change_set().stack_name(stack_id).change_set_name(name);
        let call = match request {
            Some(request) => call
                .client_request_token(&request.token)
                // AWS rejects DisableRollback if the change set was created with `OnStackFailure`.
                .set_disable_rollback(
                    wire::disable_rollback(request).filter(|_| request.on_failure != OnFailure::Delete),
                )
                .set_retain_except_on_create(wire::retain_except_on_create(request)),
            // DisableRollback reportedly defaults to true here, which would leave the stack partly updated.
            None => call.client_request_token(name).disable_rollback(false),
        };
        call.send().await.map(drop).map_err(|error| self.failures.call("ExecuteChangeSet", &error))
    }

    async fn delete_change_set(&self, stack_id: &str, name: &str) -> CallResult<()> {
        let call = self.client.delete_change_set().stack_name(stack_id).change_set_name(name);
        match call.send().await.map_err(|error| self.failures.call("DeleteChangeSet", &error)) {
            Err(error) if error.kind == CallErrorKind::NotFound => Ok(()),
            other => other.map(drop),
        }
    }

    async fn validation_findings(&self, arn: &str) -> CallResult<Vec<ValidationFinding>> {
        let filter = EventFilter::builder().failed_events(true).build();
        let call = self.client.describe_events().filters(filter);
        let call = if arn.contains(":stack/") { call.stack_name(arn) } else { call.change_set_name(arn) };
        let mut newest = None;
        let mut pages = call.into_paginator().send();
        let mut found = Vec::new();
        for _ in 0..MAX_PAGES {
            let Some(page) = pages.next().await else { break };
            let page = page.map_err(|error| self.failures.call("DescribeEvents", &error))?;
            for event in page.operation_events.unwrap_or_default() {
                // Events of earlier operations follow those of the newest. Skip them.
                let operation = event.operation_id.clone();
                if *newest.get_or_insert_with(|| operation.clone()) == operation {
                    found.extend(self.finding(event));
                }
            }
        }
        Ok(found)
    }
}
