//! Trials of what one update of a stack leaves for the next.

use anyhow::{Context, Result, ensure};
use aws_sdk_cloudformation::types::{Parameter, ResourceSignalStatus, Stack};
use serde_json::{Value, json};

use super::account::Account;
use super::assumptions::Observation;
use super::probe::{self, GROUP, Probe, Site};
use super::removal;

fn log_group(revision: &str) -> Value {
    json!({ "Type": "AWS::Logs::LogGroup", "Metadata": { "Options": revision } })
}

async fn describe(account: &Account, stack: &str) -> Result<Stack> {
    account.stacks.describe_stacks().stack_name(stack).send().await?.stacks().first().cloned().context("a stack")
}

pub async fn last_update(Site { account, .. }: &Site<'_>, name: &str) -> Observation {
    let stack = account.create(name, &json!({ "Resources": { "Logs": log_group("first") } }), &[]).await?;
    let second = json!({ "Resources": { "Logs": log_group("second"), "More": log_group("") } });
    account.update(&stack, &second).await?;
    let before = describe(account, &stack).await?.last_updated_time;
    let mut failing = second.clone();
    failing["Resources"]["Unsignaled"] = json!({
        "Type": "AWS::CloudFormation::WaitCondition", "CreationPolicy": { "ResourceSignal": { "Timeout": "PT1M" } },
    });
    account.stacks.update_stack().stack_name(&stack).template_body(failing.to_string()).send().await?;
    let rolled_back = async || Ok((account.status(&stack).await? == "UPDATE_ROLLBACK_COMPLETE").then_some(()));
    account.until("the rollback", rolled_back).await?;
    let has_changed = before.is_some() && describe(account, &stack).await?.last_updated_time != before;
    let body = account.stacks.get_template().stack_name(&stack).send().await?.template_body.unwrap_or_default();
    let is_restored = serde_json::from_str::<Value>(&body).is_ok_and(|live| live == second);
    let time = if has_changed { "changed" } else { "stayed" };
    let template = if is_restored { "restored" } else { "failed" };
    Ok((has_changed && is_restored, format!("the time {time}; GetTemplate returned the {template} template")))
}

pub async fn hidden_value(Site { account, .. }: &Site<'_>, name: &str) -> Observation {
    let mut template = json!({
        "Parameters": { "Hidden": { "Type": "String", "NoEcho": true, "Default": "" } },
        "Resources": { "First": log_group("") },
    });
    let stack = account.create(name, &template, &[("Hidden".to_owned(), "example".to_owned())]).await?;
    template["Resources"] = json!({ "Second": log_group("") });
    template["Conditions"] = json!({ "IsKept": { "Fn::Equals": [{ "Ref": "Hidden" }, "example"] } });
    template["Outputs"] = json!({ "Result": { "Value": { "Fn::If": ["IsKept", "kept", "lost"] } } });
    let previous = Parameter::builder().parameter_key("Hidden").use_previous_value(true).build();
    let call = account.stacks.update_stack().stack_name(&stack).parameters(previous);
    call.template_body(template.to_string()).send().await?;
    account.until_updated(&stack).await?;
    let updated = describe(account, &stack).await?;
    let result = updated.outputs().first().and_then(|output| output.output_value()).context("an output")?;
    Ok((result == "kept", format!("the value was {result}")))
}

pub async fn rollback_policy(site: &Site<'_>, name: &str) -> Observation {
    let (probe, account) = (Probe::new(site, name, 1).await?, site.account);
    // Only this update has a pause of 59 minutes, which the events of a rolling update name.
    let mut template = site.template(probe.shape);
    template["Resources"][GROUP]["UpdatePolicy"]["AutoScalingRollingUpdate"]["PauseTime"] = json!("PT59M");
    template["Resources"]["Logs"] = log_group("");
    let status = account.update(&probe.stack, &template).await?;
    ensure!(status == "UPDATE_COMPLETE", "the update failed: {}", account.first_failure(&probe.stack).await?);
    probe.replace_instances().await?;
    let new = probe.until_new().await?;
    let has_ended = async || {
        let status = account.status(&probe.stack).await?;
        if status == "UPDATE_IN_PROGRESS" {
            probe::signal(account, &probe.stack, &new, ResourceSignalStatus::Failure).await.ok();
        } else {
            probe.signal_new().await?;
        }
        removal::end_drains(account, &probe.group().await?).await;
        Ok((status == "UPDATE_ROLLBACK_COMPLETE").then_some(()))
    };
    account.until("the rollback", has_ended).await?;
    let pages = account.stacks.describe_stack_events().stack_name(&probe.stack).into_paginator();
    let reasons = pages.items().send().try_collect().await?.into_iter().filter_map(|one| one.resource_status_reason);
    let rolls = Vec::from_iter(reasons.filter(|reason| reason.starts_with("Rolling update initiated")));
    ensure!(rolls.len() == 2, "the rollback replaced no instance");
    Ok((rolls[0].contains("PT59M"), format!("the rollback reported: {}", rolls[0])))
}
