//! The cluster lifecycle over the Pulumi protocol, on the simulator: create, update, refresh, import and delete,
//! including failures in AWS.

use anyhow::{Context, Result, ensure};
use fake_aws::{self as fake};
use serde_json::json;
use starburst_provider::pulumi::wire;
use starburst_provider::pulumi::wire::diff_response::DiffChanges;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider as _;
use tonic::{Code, Request};

use starburst_tests::support::call_budget::ensure_cheap_refresh;
use starburst_tests::support::pulumi::{
    Bench, REGION, STACK, TYPE, URN, created, failed, three_workers, to_struct, updated,
};
use starburst_tests::support::with;

fn stack_status(bench: &Bench) -> Option<String> {
    let answer = bench.simulator.call("cloudformation", "DescribeStacks", json!({ "StackName": STACK })).ok()?;
    let text = answer.to_string();
    text.split("StackStatus\":\"").nth(1)?.split('"').next().map(str::to_owned)
}

/// Returns mutating calls of CloudFormation and Auto Scaling that were accepted so far.
fn accepted(bench: &Bench) -> Vec<String> {
    let mutating = |action: &str| {
        ["Create", "Update", "Delete", "Execute", "Cancel", "Continue", "Rollback", "Set", "Put"]
            .iter()
            .any(|verb| action.starts_with(verb))
    };
    let calls = bench.simulator.calls();
    calls
        .into_iter()
        .filter(|call| call.outcome == "ok" && call.service != "s3" && mutating(&call.action))
        .map(|call| call.action)
        .collect()
}

#[tokio::test]
async fn a_cluster_is_made_scaled_and_removed() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    ensure!(stored.id.contains(&format!("stack/{STACK}/")), "the id is the stack's ARN: {}", stored.id);
    ensure!(stored.outputs["coordinatorUrl"].as_str().is_some_and(|url| url.starts_with("http")), "{}", stored.outputs);
    assert_eq!(stored.outputs["stackName"], STACK);

    let five = with(three_workers(), "/ec2/workerCount", json!(5));
    let checked = bench.checked(Some(&stored.inputs), &five).await?;
    let diff = bench.diff(&stored, &checked).await?;
    assert_eq!(diff.changes, DiffChanges::DiffSome as i32);
    ensure!(diff.replaces.is_empty(), "scaling replaces nothing");
    assert_eq!(diff.detailed_diff.keys().map(String::as_str).collect::<Vec<_>>(), ["ec2.workerCount"]);
    let stored = updated(&bench, &stored, &five).await?;

    bench.delete(&stored).await?;
    assert_eq!(stack_status(&bench), None);
    assert_eq!(
        accepted(&bench),
        [
            "CreateChangeSet",
            "ExecuteChangeSet",
            "SetStackPolicy",
            "DeleteChangeSet",
            "CreateChangeSet",
            "ExecuteChangeSet",
            "DeleteStack"
        ]
    );
    Ok(())
}

#[tokio::test]
async fn nothing_changes_after_a_create_and_a_refresh() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.clear_calls();
    let fresh = bench.refresh(&stored).await?.context("it is gone")?;
    ensure_cheap_refresh(&bench.simulator, 0)?;
    assert_eq!(fresh.inputs, stored.inputs);
    let checked = bench.checked(Some(&fresh.inputs), &three_workers()).await?;
    let diff = bench.diff(&fresh, &checked).await?;
    assert_eq!(diff.changes, DiffChanges::DiffNone as i32, "{:?}", diff.detailed_diff);
    Ok(())
}

#[tokio::test]
async fn another_instance_type_rolls_the_workers() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    let bigger = with(three_workers(), "/ec2/workerInstanceType", json!("r5.4xlarge"));
    let stored = updated(&bench, &stored, &bigger).await?;
    let group = stored.outputs["workerAutoScalingGroupName"].as_str().context("no group")?.to_owned();
    let types = bench.simulator.with(|state| {
        let groups = state.places.values().flat_map(|region| region.groups.values());
        let workers = groups.filter(|found| found.name == group).flat_map(|found| found.instances.clone());
        // Exclude draining instances.
        workers.filter(fake::groups::Instance::counts).map(|instance| instance.kind).collect::<Vec<_>>()
    });
    assert_eq!(types, ["r5.4xlarge"; 3]);
    Ok(())
}

#[tokio::test]
async fn changed_tags_reach_the_stack_and_replace_no_node() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    let tagged = with(three_workers(), "/stack", json!({ "tags": { "team": "analytics" } }));
    let stored = updated(&bench, &stored, &tagged).await?;
    let fresh = bench.refresh(&stored).await?.context("it is gone")?;
    assert_eq!(fresh.inputs["stack"]["tags"], json!({ "team": "analytics" }));
    Ok(())
}

#[tokio::test]
async fn a_create_that_fails_leaves_no_resource_and_names_the_cause() -> Result<()> {
    let bench = Bench::new().await?;
    let reason = "The AMI ID ami-0a0a0a0a0a0a0a0a0 does not exist. Launching EC2 instance failed.";
    bench.simulator.fail_launches("Workers", reason, 100);
    let apply_failure = failed(bench.create(&three_workers()).await?)?;
    ensure!(apply_failure.partial.is_none(), "nothing is left for the state");
    assert_eq!(apply_failure.code, Code::Aborted, "{}", apply_failure.text);
    ensure!(apply_failure.text.contains("SB4001") && apply_failure.text.contains("Workers"), "{}", apply_failure.text);
    ensure!(!apply_failure.text.contains("cancelled"), "a cancelled sibling is no cause: {}", apply_failure.text);
    ensure!(apply_failure.text.contains("does not exist"), "{}", apply_failure.text);
    Ok(())
}

#[tokio::test]
async fn a_failed_create_is_followed_by_a_good_one_of_the_same_name() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.fail_resource("AWS::Logs::LogGroup", fake::Phase::Create, "quota", 1);
    failed(bench.create(&three_workers()).await?)?;
    let stored = created(&bench, &three_workers()).await?;
    ensure!(bench.refresh(&stored).await?.is_some(), "the second create made it");
    assert_eq!(stack_status(&bench).as_deref(), Some("CREATE_COMPLETE"));
    Ok(())
}

#[tokio::test]
async fn an_update_that_fails_is_rolled_back_and_keeps_the_old_values() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.no_capacity("r5.4xlarge");
    let bigger = with(three_workers(), "/ec2/workerInstanceType", json!("r5.4xlarge"));
    let apply_failure = failed(bench.update(&stored, &bigger).await?)?;
    assert_eq!(apply_failure.code, Code::Aborted, "{}", apply_failure.text);
    ensure!(apply_failure.partial.is_none(), "the old state stays as it is");
    ensure!(apply_failure.text.contains("ec2.workerInstanceType"), "the input is named: {}", apply_failure.text);
    assert_eq!(stack_status(&bench).as_deref(), Some("UPDATE_ROLLBACK_COMPLETE"));
    let fresh = bench.refresh(&stored).await?.context("it is gone")?;
    assert_eq!(fresh.inputs, stored.inputs);
    Ok(())
}

#[tokio::test]
async fn a_count_changed_outside_is_shown_and_reverted() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    ensure!(bench.simulator.set_group_size(REGION, "Workers", 3, 4, 4), "there is a group of workers");
    let fresh = bench.refresh(&stored).await?.context("it is gone")?;
    assert_eq!(fresh.inputs["ec2"]["workerCount"], 4);
    let checked = bench.checked(Some(&fresh.inputs), &three_workers()).await?;
    let diff = bench.diff(&fresh, &checked).await?;
    assert_eq!(diff.detailed_diff.keys().map(String::as_str).collect::<Vec<_>>(), ["ec2.workerCount"]);
    let reverted = updated(&bench, &fresh, &three_workers()).await?;
    let again = bench.refresh(&reverted).await?.context("it is gone")?;
    assert_eq!(again.inputs["ec2"]["workerCount"], 3);
    Ok(())
}

#[tokio::test]
async fn a_stack_removed_outside_is_gone() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    ensure!(bench.simulator.remove_stack(REGION, STACK), "there is a stack");
    ensure!(bench.refresh(&stored).await?.is_none(), "a refresh answers that it is gone");
    bench.delete(&stored).await?;
    Ok(())
}

#[tokio::test]
async fn an_import_by_name_or_arn_is_followed_by_no_change() -> Result<()> {
    let bench = Bench::new().await?;
    let written = with(three_workers(), "/monitoring", json!({ "logRetentionDays": 7 }));
    let written = with(written, "/stack", json!({ "tags": { "team": "analytics" }, "onConflict": "wait" }));
    let stored = created(&bench, &written).await?;
    for id in [STACK, stored.id.as_str()] {
        let imported = bench.import(id).await?.context("nothing to import")?;
        assert_eq!(imported.id, stored.id);
        let checked = bench.checked(Some(&imported.inputs), &written).await?;
        let diff = bench.diff(&imported, &checked).await?;
        assert_eq!(diff.changes, DiffChanges::DiffNone as i32, "import of {id}: {:?}", diff.detailed_diff);
    }
    ensure!(bench.import("no-such-stack").await?.is_none(), "an unknown name is nothing");
    Ok(())
}

#[tokio::test]
async fn operational_settings_call_nothing() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.clear_calls();
    let other = with(three_workers(), "/stack", json!({ "onConflict": "wait", "onInterrupt": "cancelUpdate" }));
    updated(&bench, &stored, &other).await?;
    assert_eq!(bench.simulator.calls().len(), 0);
    Ok(())
}

#[tokio::test]
async fn a_name_taken_by_a_foreign_stack_is_refused_before_anything_is_made() -> Result<()> {
    let bench = Bench::new().await?;
    let body = json!({ "Resources": { "Topic": { "Type": "AWS::SNS::Topic" } } }).to_string();
    let made =
        bench.simulator.call("cloudformation", "CreateStack", json!({ "StackName": STACK, "TemplateBody": body }));
    made.map_err(|error| anyhow::anyhow!("{error}"))?;
    bench.simulator.settle(100);
    bench.simulator.clear_calls();
    let apply_failure = failed(bench.create(&three_workers()).await?)?;
    ensure!(apply_failure.text.contains(STACK), "{}", apply_failure.text);
    assert_eq!(accepted(&bench), Vec::<String>::new());
    Ok(())
}

#[tokio::test]
async fn a_protected_stack_is_not_dropped_from_the_state() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &with(three_workers(), "/stack", json!({ "terminationProtection": true }))).await?;
    let status = bench.delete(&stored).await.err().context("the deletion must be refused")?;
    ensure!(status.message().contains("terminationProtection"), "{}", status.message());
    ensure!(bench.refresh(&stored).await?.is_some(), "the stack lives on");
    Ok(())
}

#[tokio::test]
async fn a_provider_of_another_region_or_account_touches_nothing() -> Result<()> {
    let bench = Bench::new().await?;
    let mut stored = created(&bench, &three_workers()).await?;
    bench.simulator.clear_calls();
    let there = stored.id.replace("us-east-1", "eu-west-1");
    let ours = std::mem::replace(&mut stored.id, there);
    let status = bench.delete(&stored).await.err().context("another region must be refused")?;
    ensure!(status.message().contains("eu-west-1"), "{}", status.message());
    stored.id = ours.replace(fake::ACCOUNT, "999999999999");
    let status = bench.delete(&stored).await.err().context("another account must be refused")?;
    ensure!(status.message().contains("999999999999"), "{}", status.message());
    assert_eq!(accepted(&bench), Vec::<String>::new());
    Ok(())
}

#[tokio::test]
async fn a_forced_replacement_is_refused_while_the_old_cluster_is_there() -> Result<()> {
    // For `pulumi up --replace URN`, the engine calls Create as for a new resource, and then Delete with the old ID.
    let bench = Bench::new().await?;
    let old = created(&bench, &three_workers()).await?;
    let apply_failure = failed(bench.create(&three_workers()).await?)?;
    ensure!(
        apply_failure.text.contains("deleteBeforeReplace: true") && apply_failure.partial.is_none(),
        "{}",
        apply_failure.text
    );
    assert_eq!(accepted(&bench), ["CreateChangeSet", "ExecuteChangeSet", "SetStackPolicy"]);
    bench.delete(&old).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    assert_eq!(stack_status(&bench), None, "a deletion that is meant deletes");
    let anew = created(&bench, &three_workers()).await?;
    assert_ne!(anew.id, old.id, "with the option, the old one goes first");
    Ok(())
}

#[tokio::test]
async fn deleting_a_duplicate_entry_keeps_the_cluster() -> Result<()> {
    // Version 0.1.0 left such a state when a resource failed in the run of a forced replacement: the next `pulumi up` finds
    // the program's cluster unchanged, then deletes the "old" one.
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    let inputs = bench.checked(Some(&stored.inputs), &three_workers()).await?;
    bench.diff(&stored, &inputs).await?;
    bench.delete_in_run(&stored).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    assert_eq!(stack_status(&bench).as_deref(), Some("CREATE_COMPLETE"), "the cluster is alive");
    bench.delete(&stored).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    assert_eq!(stack_status(&bench), None, "a plugin that outlives a run forgets what it said");
    Ok(())
}

#[tokio::test]
async fn a_refresh_leaves_ignored_drift_alone() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    ensure!(bench.simulator.set_group_size(REGION, "Workers", 5, 5, 6), "there is a group of workers");
    let fresh = bench.refresh(&stored).await?.context("it is gone")?;
    // The engine diffs the refreshed state against the old inputs, and passes the paths that the program ignores.
    let ignored = |paths: &[&str]| wire::DiffRequest {
        id: fresh.id.clone(),
        urn: URN.to_owned(),
        olds: Some(to_struct(&fresh.outputs)),
        old_inputs: Some(to_struct(&fresh.inputs)),
        news: Some(to_struct(&stored.inputs)),
        r#type: TYPE.to_owned(),
        ignore_changes: paths.iter().map(|path| (*path).to_owned()).collect(),
        ..Default::default()
    };
    for (paths, changes) in [
        (&[][..], DiffChanges::DiffSome),
        (&["ec2.workerCount"], DiffChanges::DiffNone),
        (&["ec2[\"workerCount\"]"], DiffChanges::DiffNone),
    ] {
        let answer = bench.provider().diff(Request::new(ignored(paths))).await?.into_inner();
        assert_eq!(answer.changes, changes as i32, "{paths:?}: {:?}", answer.detailed_diff);
    }
    Ok(())
}
