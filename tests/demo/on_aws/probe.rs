//! A stack with one Auto Scaling group configured like the worker group. Its instances run nothing. This program sends
//! their signals and completes their lifecycle actions, so it controls the timing.

use anyhow::{Context, Result, anyhow};
use aws_sdk_autoscaling::types::{AutoScalingGroup, Filter};
use aws_sdk_cloudformation::types::{ResourceSignalStatus, Tag};
use serde_json::{Value, json};
use starburst_core::ports::Compute as _;
use starburst_core::template;

use super::account::{Account, Network};

pub const INSTANCE_TYPE: &str = "t3.micro";
/// Logical id of the group.
pub const GROUP: &str = "Probe";
/// Lifecycle states of an instance in service and of one waiting in its termination hook.
pub const IN_SERVICE: &str = "InService";
pub const DRAINING: &str = "Terminating:Wait";

/// The account, network and image that probes use.
pub struct Site<'a> {
    pub account: &'a Account,
    pub subnet: String,
    security_group: String,
    image: String,
}

impl<'a> Site<'a> {
    /// Looks up the image that nodes would get.
    pub async fn of(account: &'a Account, network: &Network, security_group: &str) -> Result<Self> {
        let image = account.provider.compute.newest_image("x86_64").await.map_err(|error| anyhow!(error.message))?;
        let image = image.context("the region has no image of Amazon Linux 2023")?.id;
        Ok(Self { account, subnet: network.subnet.clone(), security_group: security_group.to_owned(), image })
    }

    /// Returns the template of a probe.
    pub(super) fn template(&self, shape: Shape) -> Value {
        let workers = &template::tree()["Resources"][template::WORKERS]["UpdatePolicy"];
        let mut probe = json!({ "Resources": {
            "Launch": { "Type": "AWS::EC2::LaunchTemplate", "Properties": { "LaunchTemplateData": {
                "ImageId": self.image,
                "InstanceType": INSTANCE_TYPE,
                "SecurityGroupIds": [self.security_group],
                "MetadataOptions": { "HttpTokens": "required" },
                "UserData": { "Fn::Base64": format!("#!/bin/sh\n# revision {}\n", shape.revision) },
            } } },
            GROUP: {
                "Type": "AWS::AutoScaling::AutoScalingGroup",
                "UpdatePolicy": {
                    "AutoScalingScheduledAction": workers["AutoScalingScheduledAction"],
                    "AutoScalingRollingUpdate": {
                        "MaxBatchSize": 1,
                        "MinInstancesInService": shape.size,
                        "PauseTime": "PT1H",
                        "WaitOnResourceSignals": true,
                        "SuspendProcesses": workers["AutoScalingRollingUpdate"]["SuspendProcesses"],
                    },
                },
                "Properties": {
                    "MinSize": "0",
                    "DesiredCapacity": shape.size.to_string(),
                    "MaxSize": shape.max_size.to_string(),
                    "VPCZoneIdentifier": [self.subnet],
                    "LaunchTemplate": {
                        "LaunchTemplateId": { "Ref": "Launch" },
                        "Version": { "Fn::GetAtt": ["Launch", "LatestVersionNumber"] },
                    },
                    "LifecycleHookSpecificationList": [{
                        "LifecycleHookName": template::DRAIN_HOOK,
                        "LifecycleTransition": "autoscaling:EC2_INSTANCE_TERMINATING",
                        "HeartbeatTimeout": 3600,
                    }],
                },
            },
            "OneMore": { "Type": "AWS::AutoScaling::ScalingPolicy", "Properties": {
                "AutoScalingGroupName": { "Ref": GROUP },
                "PolicyType": "StepScaling",
                "AdjustmentType": "ChangeInCapacity",
                "EstimatedInstanceWarmup": 1,
                "StepAdjustments": [{ "MetricIntervalLowerBound": 0, "ScalingAdjustment": 1 }],
            } },
        } });
        probe["Outputs"] = json!({ "Group": { "Value": { "Ref": GROUP } } });
        let group = &mut probe["Resources"][GROUP];
        group["UpdateReplacePolicy"] = json!("Retain");
        if shape.is_renamed {
            group["CreationPolicy"] = json!({ "ResourceSignal": { "Count": shape.size, "Timeout": "PT1H" } });
            group["Properties"]["AutoScalingGroupName"] = json!({ "Fn::Sub": "${AWS::StackName}-renamed" });
        }
        probe
    }
}

/// The variable parts of a probe's template.
#[derive(Debug, Clone, Copy)]
pub struct Shape {
    /// Desired capacity.
    pub size: i32,
    /// Maximum size.
    pub max_size: i32,
    /// Changing it replaces the instances.
    pub revision: u32,
    /// Setting it replaces the group, as in a blue/green update.
    pub is_renamed: bool,
}

/// A deployed probe stack.
pub struct Probe<'a> {
    site: &'a Site<'a>,
    /// ARN of its stack.
    pub stack: String,
    /// Name of its group.
    pub name: String,
    /// The initial settings.
    pub shape: Shape,
    /// IDs of the initial instances.
    pub first: Vec<String>,
}

impl<'a> Probe<'a> {
    /// Creates a probe with `size` instances and waits until they are in service.
    pub async fn new(site: &'a Site<'a>, name: &str, size: i32) -> Result<Self> {
        let shape = Shape { size, max_size: size + 2, revision: 1, is_renamed: false };
        let stack = site.account.create(name, &site.template(shape), &[]).await?;
        let name = site.account.resource(&stack, GROUP).await?;
        let probe = Self { site, stack, name, shape, first: Vec::new() };
        Ok(Self { first: probe.until_serving(size).await?, ..probe })
    }

    pub fn account(&self) -> &'a Account {
        self.site.account
    }

    /// Starts an update, and waits until the stack's status shows it.
    pub async fn update(&self, shape: Shape, tag: Option<(&str, &str)>) -> Result<()> {
        let tags = tag.map(|(key, value)| vec![Tag::builder().key(key).value(value).build()]);
        let call = self.account().stacks.update_stack().stack_name(&self.stack).set_tags(tags);
        call.template_body(self.site.template(shape).to_string()).send().await?;
        let started = async || Ok(self.account().status(&self.stack).await?.starts_with("UPDATE").then_some(()));
        self.account().until("an update to begin", started).await
    }

    /// Starts a rolling update.
    pub async fn replace_instances(&self) -> Result<()> {
        self.update(Shape { revision: 2, ..self.shape }, None).await
    }

    /// Starts an update that replaces the group, and sends this signal for the new instance until the stack is idle.
    /// Returns the stack's status.
    pub async fn replace_group(&self, result: ResourceSignalStatus) -> Result<String> {
        self.update(Shape { revision: 2, is_renamed: true, ..self.shape }, None).await?;
        let account = self.account();
        let has_ended = async || {
            for group in groups_of(account, &self.stack).await? {
                for id in instances(&group, IN_SERVICE).iter().filter(|id| !self.first.contains(id)) {
                    // A new instance of the old group must not hold up the rollback.
                    let is_old = group.auto_scaling_group_name() == Some(&self.name);
                    let status = if is_old { ResourceSignalStatus::Success } else { result.clone() };
                    signal(account, &self.stack, id, status).await.ok();
                }
                super::removal::end_drains(account, &group).await;
            }
            Ok(Some(account.status(&self.stack).await?).filter(|status| !status.ends_with("IN_PROGRESS")))
        };
        account.until("the end of the update", has_ended).await
    }

    /// Returns whether the update succeeded; `None` while it is in progress.
    pub async fn outcome(&self) -> Result<Option<bool>> {
        let status = self.account().status(&self.stack).await?;
        Ok((status != "UPDATE_IN_PROGRESS").then(|| status.starts_with("UPDATE_COMPLETE")))
    }

    /// Returns the group as it is now.
    pub async fn group(&self) -> Result<AutoScalingGroup> {
        let found =
            self.account().groups.describe_auto_scaling_groups().auto_scaling_group_names(&self.name).send().await?;
        found.auto_scaling_groups().first().cloned().context("the group is gone")
    }

    /// Returns the ids of the instances in a lifecycle state.
    pub async fn instances(&self, state: &str) -> Result<Vec<String>> {
        Ok(instances(&self.group().await?, state))
    }

    /// Waits until `count` instances are in service, and returns them.
    pub async fn until_serving(&self, count: i32) -> Result<Vec<String>> {
        let all =
            async || Ok(Some(self.instances(IN_SERVICE).await?).filter(|ids| i32::try_from(ids.len()) == Ok(count)));
        self.account().until("instances in service", all).await
    }

    /// Waits until a replacement instance is in service.
    pub async fn until_new(&self) -> Result<String> {
        let new = async || Ok(self.instances(IN_SERVICE).await?.into_iter().find(|id| !self.first.contains(id)));
        self.account().until("a new instance", new).await
    }

    /// Waits until an instance is in the termination hook.
    pub async fn until_draining(&self) -> Result<String> {
        self.account().until("an instance in its hook", async || Ok(self.instances(DRAINING).await?.pop())).await
    }

    /// Sets the desired capacity, as scaling does.
    pub async fn resize(&self, size: i32) -> Result<()> {
        let call = self.account().groups.set_desired_capacity().auto_scaling_group_name(&self.name);
        Ok(call.desired_capacity(size).send().await.map(drop)?)
    }

    /// Signals success for each new instance that is in service.
    pub async fn signal_new(&self) -> Result<()> {
        for id in self.instances(IN_SERVICE).await?.iter().filter(|id| !self.first.contains(id)) {
            // CloudFormation rejects signals that it is not waiting for.
            signal(self.account(), &self.stack, id, ResourceSignalStatus::Success).await.ok();
        }
        Ok(())
    }
}

/// Returns the groups that have a stack's tag.
pub async fn groups_of(account: &Account, stack: &str) -> Result<Vec<AutoScalingGroup>> {
    let filter = Filter::builder().name("tag:aws:cloudformation:stack-id").values(stack).build();
    Ok(account
        .groups
        .describe_auto_scaling_groups()
        .filters(filter)
        .send()
        .await?
        .auto_scaling_groups
        .unwrap_or_default())
}

/// Returns the ids of a group's instances in a lifecycle state.
pub fn instances(group: &AutoScalingGroup, state: &str) -> Vec<String> {
    let found = group.instances().iter().filter(|one| one.lifecycle_state().is_some_and(|own| own.as_str() == state));
    found.filter_map(|one| one.instance_id.clone()).collect()
}

/// Sends a signal on behalf of an instance.
pub async fn signal(account: &Account, stack: &str, instance: &str, status: ResourceSignalStatus) -> Result<()> {
    let call = account.stacks.signal_resource().stack_name(stack).logical_resource_id(GROUP);
    Ok(call.unique_id(instance).status(status).send().await.map(drop)?)
}
