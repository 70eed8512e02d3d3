//! Takes away what a run has made. It asks AWS what there is, so it needs no memory of how far the run came.

use std::time::{Duration, Instant};

use anyhow::Result;
use aws_sdk_autoscaling::types::AutoScalingGroup;
use aws_sdk_cloudformation::types::{ResourceSignalStatus, StackStatus, StackSummary};
use aws_sdk_ec2::types::Filter;
use starburst_core::template::DRAIN_HOOK;

use super::account::Account;
use super::probe::{self, DRAINING, IN_SERVICE};

/// End of the name of the stack that all others need.
pub const BASE: &str = "base";
/// Logical id of its bucket.
pub const BUCKET: &str = "Bucket";
/// A rolling update is rolled back first, and then nodes drain.
const LIMIT: Duration = Duration::from_secs(90 * 60);
/// Errors in a row after which AWS counts as out of reach.
const ATTEMPTS: u32 = 12;

/// Removes stacks, snapshots and objects. Returns a line for each thing that is left, or may be.
pub async fn everything(account: &Account) -> Vec<String> {
    let mut left = Vec::new();
    let mut note = |what: &str, result: Result<Vec<String>>| {
        left.extend(result.unwrap_or_else(|error| vec![format!("{what}, which could not be listed: {error:#}")]));
    };
    let names = format!("stacks with {} in their names", account.run);
    note(&names, stacks(account, |name| !name.ends_with(BASE)).await);
    note("snapshots of the cluster's volumes", snapshots(account).await);
    note("objects in the bucket", empty_bucket(account).await);
    note(&names, stacks(account, |name| name.ends_with(BASE)).await);
    left.dedup();
    left
}

/// Deletes those stacks of the run whose names are chosen. Returns a line for each that stays.
pub async fn stacks(account: &Account, is_chosen: impl Fn(&str) -> bool) -> Result<Vec<String>> {
    let deadline = Instant::now() + account.by_the_clock(LIMIT);
    let (mut asked, mut errors) = (Vec::new(), 0);
    loop {
        let mut all = match of_run(account).await {
            Ok(all) => all,
            Err(error) if errors >= ATTEMPTS => return Err(error),
            Err(_) => {
                errors += 1;
                account.pause().await;
                continue;
            }
        };
        errors = 0;
        all.retain(|stack| is_chosen(name(stack)) && stack.stack_status != Some(StackStatus::DeleteComplete));
        // A deletion that failed is tried twice more: what kept it may have gone meanwhile.
        let is_stuck = |stack: &StackSummary| {
            stack.stack_status == Some(StackStatus::DeleteFailed)
                && asked.iter().filter(|id| **id == stack.stack_id).count() >= 3
        };
        if all.iter().all(is_stuck) || Instant::now() > deadline {
            return Ok(all.iter().map(in_words).collect());
        }
        let open: Vec<&StackSummary> = all.iter().filter(|stack| !is_stuck(stack)).collect();
        for stack in open {
            if push(account, stack).await {
                asked.push(stack.stack_id.clone());
            }
        }
        account.pause().await;
    }
}

/// Brings a stack nearer to its end, and returns whether its deletion began. What AWS refuses is tried again.
async fn push(account: &Account, stack: &StackSummary) -> bool {
    let id = stack.stack_id().unwrap_or_default();
    if let Ok(group) = account.resource(id, probe::GROUP).await
        && let Ok(found) = account.groups.describe_auto_scaling_groups().auto_scaling_group_names(group).send().await
    {
        for group in found.auto_scaling_groups() {
            end_drains(account, group).await;
            for instance in probe::instances(group, IN_SERVICE) {
                probe::signal(account, id, &instance, ResourceSignalStatus::Success).await.ok();
            }
        }
    }
    match stack.stack_status {
        Some(StackStatus::DeleteInProgress) => false,
        Some(StackStatus::UpdateInProgress) => {
            account.stacks.cancel_update_stack().stack_name(id).send().await.ok();
            false
        }
        _ => account.stacks.delete_stack().stack_name(id).send().await.is_ok(),
    }
}

/// Lets the instances of a probe go that its hook holds.
pub async fn end_drains(account: &Account, group: &AutoScalingGroup) {
    for instance in probe::instances(group, DRAINING) {
        let call = account.groups.complete_lifecycle_action().lifecycle_hook_name(DRAIN_HOOK).instance_id(instance);
        let call = call.set_auto_scaling_group_name(group.auto_scaling_group_name.clone());
        call.lifecycle_action_result("CONTINUE").send().await.ok();
    }
}

/// Deletes the snapshots that CloudFormation made of the run's volumes. The events of a deleted stack still name those.
async fn snapshots(account: &Account) -> Result<Vec<String>> {
    let mut volumes = Vec::new();
    for stack in of_run(account).await? {
        let events = account.stacks.describe_stack_events().set_stack_name(stack.stack_id).into_paginator().items();
        let ids = events.send().try_collect().await?.into_iter().filter_map(|event| event.physical_resource_id);
        volumes.extend(ids.filter(|id| id.starts_with("vol-")));
    }
    volumes.sort();
    volumes.dedup();
    // A filter without values might choose every snapshot.
    if volumes.is_empty() {
        return Ok(Vec::new());
    }
    let filter = Filter::builder().name("volume-id").set_values(Some(volumes)).build();
    let found = account.ec2.describe_snapshots().owner_ids(&account.id).filters(filter).send().await?;
    let mut left = Vec::new();
    for id in found.snapshots().iter().filter_map(|snapshot| snapshot.snapshot_id()) {
        if let Err(error) = account.ec2.delete_snapshot().snapshot_id(id).send().await {
            left.push(format!("snapshot {id}: {:#}", anyhow::Error::from(error)));
        }
    }
    Ok(left)
}

/// Deletes the objects in the run's bucket, without which CloudFormation cannot delete it.
async fn empty_bucket(account: &Account) -> Result<Vec<String>> {
    let is_base =
        |stack: &StackSummary| name(stack).ends_with(BASE) && stack.stack_status == Some(StackStatus::CreateComplete);
    let Some(base) = of_run(account).await?.into_iter().find(is_base) else { return Ok(Vec::new()) };
    let bucket = account.resource(base.stack_id().unwrap_or_default(), BUCKET).await?;
    let mut left = Vec::new();
    for page in account.s3.list_objects_v2().bucket(&bucket).into_paginator().send().try_collect().await? {
        for key in page.contents().iter().filter_map(|object| object.key()) {
            if account.s3.delete_object().bucket(&bucket).key(key).send().await.is_err() {
                left.push(format!("object s3://{bucket}/{key}"));
            }
        }
    }
    Ok(left)
}

/// Returns the stacks of this run, also the deleted ones.
async fn of_run(account: &Account) -> Result<Vec<StackSummary>> {
    let mut all = account.stacks.list_stacks().into_paginator().items().send().try_collect().await?;
    all.retain(|stack| name(stack).split('-').any(|word| word == account.run));
    Ok(all)
}

fn name(stack: &StackSummary) -> &str {
    stack.stack_name().unwrap_or_default()
}

fn in_words(stack: &StackSummary) -> String {
    let status = stack.stack_status().map_or("", StackStatus::as_str);
    format!("stack {}, in {status}: {}", name(stack), stack.stack_status_reason().unwrap_or("no reason is given"))
}
