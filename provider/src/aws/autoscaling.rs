//! EC2 Auto Scaling: groups, their instances, their sizes, their failed activities.

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_sdk_autoscaling::Client;
use aws_sdk_autoscaling::operation::create_or_update_tags::CreateOrUpdateTagsError;
use aws_sdk_autoscaling::operation::update_auto_scaling_group::UpdateAutoScalingGroupError;
use aws_sdk_autoscaling::types::{self, ScalingActivityStatusCode};
use aws_smithy_runtime_api::client::interceptors::context::InterceptorContext;
use aws_smithy_runtime_api::client::retries::classifiers::{ClassifyRetry, RetryAction};
use starburst_core::ports::{AutoScaling, CallResult, Group, GroupInstance, Sizes};

use super::call_error::Failures;
use super::ec2::STACK_FILTER;
use super::redact::Redactor;
use super::retry;

/// Maximum number of names in one DescribeAutoScalingGroups call.
const NAMES_PER_CALL: usize = 100;
/// Maximum page size. The default is half of it.
const GROUPS_PER_PAGE: i32 = 100;
/// Number of activities to inspect, which is also the maximum page size.
const ACTIVITIES: u32 = 100;
const MAX_ACTIVITY_PAGES: usize = 12;
/// Maximum number of failed activities to return.
const MAX_FAILED: usize = 10;

/// EC2 Auto Scaling.
pub struct AutoScalingClient {
    client: Client,
    failures: Failures,
}

impl AutoScalingClient {
    /// Creates the client. `endpoint` overrides the default endpoint.
    #[must_use]
    pub fn new(sdk: &SdkConfig, endpoint: Option<String>, redactor: Redactor) -> Self {
        let mut config = aws_sdk_autoscaling::config::Builder::from(sdk)
            .interceptor(super::call_log::CallLog)
            .retry_classifier(BusyGroup)
            .retry_partition(retry::quota("autoscaling"));
        if let Some(url) = endpoint {
            config = config.endpoint_url(url);
        }
        Self { client: Client::from_conf(config.build()), failures: Failures::new("autoscaling", redactor) }
    }

    /// Returns the latest activities of a group, newest first. AWS lists those in progress first, and a page may be
    /// short even if more follow. Source: API reference, DescribeScalingActivities.
    async fn activities(&self, name: &str) -> CallResult<Vec<types::Activity>> {
        // The rollback of a create can delete the group before the next poll.
        let request =
            self.client.describe_scaling_activities().auto_scaling_group_name(name).include_deleted_groups(true);
        let mut pages = request.max_records(size_out(ACTIVITIES)).into_paginator().send();
        let mut activities = Vec::new();
        for _ in 0..MAX_ACTIVITY_PAGES {
            let Some(page) = pages.next().await else { break };
            let page = page.map_err(|error| self.failures.call("DescribeScalingActivities", &error))?;
            activities.extend(page.activities.unwrap_or_default());
            // Count only finished activities, so that a hundred draining workers do not hide later events.
            if activities.iter().filter(|activity| activity.end_time.is_some()).count() >= ACTIVITIES as usize {
                break;
            }
        }
        activities.sort_by_key(|activity| std::cmp::Reverse(activity.start_time));
        Ok(activities)
    }
}

/// Lets the SDK repeat a change that AWS refuses only while the group is busy. Source: API reference, errors of
/// UpdateAutoScalingGroup and CreateOrUpdateTags.
#[derive(Debug)]
struct BusyGroup;

impl ClassifyRetry for BusyGroup {
    fn classify_retry(&self, context: &InterceptorContext) -> RetryAction {
        let error = context.output_or_error().and_then(Result::err).and_then(|error| error.as_operation_error());
        let is_busy = error.is_some_and(|error| {
            matches!(error.downcast_ref(), Some(UpdateAutoScalingGroupError::ScalingActivityInProgressFault(_)))
                || matches!(error.downcast_ref(), Some(CreateOrUpdateTagsError::ResourceInUseFault(_)))
        });
        if is_busy { RetryAction::transient_error() } else { RetryAction::NoActionIndicated }
    }

    fn name(&self) -> &'static str {
        "busy group"
    }
}

#[async_trait]
impl AutoScaling for AutoScalingClient {
    async fn groups(&self, names: &[String]) -> CallResult<Vec<Group>> {
        let mut groups = Vec::new();
        for names in names.chunks(NAMES_PER_CALL) {
            let request = self.client.describe_auto_scaling_groups();
            let request = request.set_auto_scaling_group_names(Some(names.to_vec())).max_records(GROUPS_PER_PAGE);
            let mut pages = request.into_paginator().send();
            while let Some(page) = pages.next().await {
                let page = page.map_err(|error| self.failures.call("DescribeAutoScalingGroups", &error))?;
                groups.extend(page.auto_scaling_groups.unwrap_or_default().into_iter().map(group));
            }
        }
        Ok(groups)
    }

    async fn stack_groups(&self, stack_id: &str) -> CallResult<Vec<Group>> {
        let filter = types::Filter::builder().name(STACK_FILTER).values(stack_id).build();
        let mut pages = self.client.describe_auto_scaling_groups().filters(filter).into_paginator().send();
        let mut groups = Vec::new();
        while let Some(page) = pages.next().await {
            let page = page.map_err(|error| self.failures.call("DescribeAutoScalingGroups", &error))?;
            groups.extend(page.auto_scaling_groups.unwrap_or_default().into_iter().map(group));
        }
        Ok(groups)
    }

    async fn set_sizes(&self, name: &str, Sizes { min, desired, max }: Sizes) -> CallResult<()> {
        let response = self
            .client
            .update_auto_scaling_group()
            .auto_scaling_group_name(name)
            .min_size(size_out(min))
            .desired_capacity(size_out(desired))
            .max_size(size_out(max))
            .send()
            .await;
        response.map(drop).map_err(|error| self.failures.call("UpdateAutoScalingGroup", &error))
    }

    async fn delete_group(&self, name: &str) -> CallResult<()> {
        let call = self.client.delete_auto_scaling_group().auto_scaling_group_name(name).force_delete(true);
        call.send().await.map(drop).map_err(|error| self.failures.call("DeleteAutoScalingGroup", &error))
    }

    async fn set_tags(&self, name: &str, tags: &[(String, String, bool)]) -> CallResult<()> {
        let mut call = self.client.create_or_update_tags();
        for (key, value, propagate) in tags {
            let tag = types::Tag::builder().resource_id(name).resource_type("auto-scaling-group");
            call = call.tags(tag.key(key).value(value).propagate_at_launch(*propagate).build());
        }
        call.send().await.map(drop).map_err(|error| self.failures.call("CreateOrUpdateTags", &error))
    }

    async fn causes(&self, name: &str) -> CallResult<Vec<String>> {
        let causes = self.activities(name).await?.into_iter().filter_map(|activity| activity.cause);
        Ok(causes.map(|text| self.failures.redactor().redact(&text)).collect())
    }

    async fn last_launch_error(&self, name: &str) -> CallResult<Option<String>> {
        let is_launch =
            |activity: &types::Activity| activity.description().is_some_and(|text| text.starts_with("Launching"));
        let newest = self.activities(name).await?.into_iter().find(is_launch);
        Ok(newest.and_then(error_of).map(|text| self.failures.redactor().redact(&text)))
    }

    async fn failed_activities(&self, name: &str) -> CallResult<Vec<String>> {
        let texts = self.activities(name).await?.into_iter().filter_map(error_of);
        Ok(texts.take(MAX_FAILED).map(|text| self.failures.redactor().redact(&text)).collect())
    }
}

fn error_of(activity: types::Activity) -> Option<String> {
    let has_failed =
        matches!(activity.status_code, Some(ScalingActivityStatusCode::Failed | ScalingActivityStatusCode::Cancelled));
    activity.status_message.or(activity.description).filter(|_| has_failed)
}

fn group(group: types::AutoScalingGroup) -> Group {
    let mixed = group.mixed_instances_policy.and_then(|policy| policy.launch_template);
    let mixed = mixed.and_then(|template| template.launch_template_specification);
    let template = group.launch_template.or(mixed);
    let (launch_template_id, launch_template_version) =
        template.map(|template| (template.launch_template_id, template.version)).unwrap_or_default();
    let tags = group.tags.unwrap_or_default().into_iter().filter_map(|tag| tag.key.zip(tag.value)).collect();
    Group {
        is_deleting: group.status.is_some(),
        name: group.auto_scaling_group_name.unwrap_or_default(),
        min: size_in(group.min_size),
        max: size_in(group.max_size),
        desired: size_in(group.desired_capacity),
        launch_template_version: launch_template_version.unwrap_or_default(),
        instances: group.instances.unwrap_or_default().into_iter().map(instance).collect(),
        suspended: group
            .suspended_processes
            .unwrap_or_default()
            .into_iter()
            .filter_map(|process| process.process_name)
            .collect(),
        launch_template_id: launch_template_id.unwrap_or_default(),
        tags,
    }
}

fn instance(instance: types::Instance) -> GroupInstance {
    GroupInstance {
        id: instance.instance_id.unwrap_or_default(),
        instance_type: instance.instance_type.unwrap_or_default(),
        lifecycle_state: instance.lifecycle_state.map(|state| state.as_str().to_owned()).unwrap_or_default(),
        health: instance.health_status.unwrap_or_default(),
        launch_template_version: instance.launch_template.and_then(|template| template.version).unwrap_or_default(),
    }
}

fn size_in(size: Option<i32>) -> u32 {
    size.and_then(|size| u32::try_from(size).ok()).unwrap_or_default()
}

/// Converts a size to the API's integer type. No real group is large enough to saturate it.
fn size_out(size: u32) -> i32 {
    i32::try_from(size).unwrap_or(i32::MAX)
}

#[cfg(test)]
mod tests {
    use aws_sdk_autoscaling::types::{AutoScalingGroup, Instance, LaunchTemplateSpecification, LifecycleState};

    use super::*;

    #[test]
    fn a_group_keeps_sizes_versions_and_states() {
        let version = |version: &str| LaunchTemplateSpecification::builder().version(version).build();
        let member = Instance::builder()
            .instance_id("i-1")
            .lifecycle_state(LifecycleState::TerminatingWait)
            .launch_template(version("3"))
            .build();
        let wire = AutoScalingGroup::builder()
            .auto_scaling_group_name("workers")
            .min_size(1)
            .desired_capacity(2)
            .max_size(3)
            .launch_template(version("4"))
            .instances(member)
            .build();
        let group = group(wire);
        assert_eq!((group.min, group.desired, group.max), (1, 2, 3));
        assert_eq!(group.launch_template_version, "4");
        assert_eq!(group.instances[0].lifecycle_state, "Terminating:Wait");
        assert_eq!(group.instances[0].launch_template_version, "3");
    }
}
