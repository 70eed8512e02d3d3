//! Recovery from failed stack operations: automatic where that is safe, and otherwise with the exact command to run.

use anyhow::{Context, Result, ensure};
use fake_aws::{NodeFate, Phase};
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use super::{put, status, tried, workers};
use starburst_tests::support::pulumi::{Bench, Stored, created, failed, updated};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::Diagnostic;
use starburst_tests::support::terraform::three_workers;

fn with_stack(count: u32, stack: Json) -> Json {
    let mut inputs = workers(count);
    inputs["stack"] = stack;
    inputs
}

fn typed(count: u32, stack: Json) -> Json {
    let mut inputs = with_stack(count, stack);
    inputs["ec2"]["workerInstanceType"] = json!("r5.4xlarge");
    inputs
}

async fn a_dead_create_makes_way() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.fail_resource("LogGroup", Phase::Create, "X already exists", 1);
    bench.simulator.fault("cloudformation", "DeleteStack", 0, 1, fake_aws::Effect::denied());
    failed(bench.create(&workers(3)).await?)?;
    assert_eq!(status(&bench)?, "ROLLBACK_COMPLETE");
    bench.simulator.clear_calls();
    created(&bench, &workers(3)).await?;
    assert_eq!(tried(&bench), ["DeleteStack", "CreateChangeSet", "ExecuteChangeSet"]);
    Ok(())
}

async fn a_leftover_of_a_change_set_makes_way() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    bench.delete(&stored).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    // A CREATE change set with this resource's owner tag, as an interrupted tool leaves behind.
    let owner = json!([{ "Key": "starburst:owner", "Value": starburst_tests::support::pulumi::URN }]);
    let body = r#"{"Resources":{"T":{"Type":"AWS::SNS::Topic"}}}"#;
    let made = json!({
        "StackName": starburst_tests::support::pulumi::STACK, "ChangeSetName": "left", "ChangeSetType": "CREATE", "TemplateBody": body,
        "Tags": owner,
    });
    bench
        .simulator
        .call("cloudformation", "CreateChangeSet", made)
        .map_err(|error| anyhow::anyhow!("{}", error.message))?;
    assert_eq!(status(&bench)?, "REVIEW_IN_PROGRESS");
    bench.simulator.clear_calls();
    // The stack gets a change set's tags only on execution, so its owner is unknown and it is left alone.
    let apply_failure = bench.create(&workers(3)).await?;
    match apply_failure {
        Ok(_) => assert_eq!(tried(&bench), ["DeleteStack", "CreateChangeSet", "ExecuteChangeSet"]),
        Err(apply_failure) => {
            ensure!(apply_failure.text.contains("SB3002"), "{}", apply_failure.text);
            assert_eq!(tried(&bench), Vec::<String>::new());
        }
    }
    Ok(())
}

async fn a_paused_create_goes_on_where_failures_are_kept() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.fail_resource("LogGroup", Phase::Create, "X already exists", 1);
    let keeping = with_stack(3, json!({ "onFailure": "keep" }));
    let apply_failure = failed(bench.create(&keeping).await?)?;
    assert_eq!(status(&bench)?, "CREATE_FAILED");
    let kept = apply_failure.partial.context("what was made is kept in the state")?;
    bench.simulator.clear_calls();
    let mut again = keeping.clone();
    again["ec2"]["workerCount"] = json!(4);
    updated(&bench, &kept, &again).await?;
    assert_eq!(tried(&bench), ["DeleteChangeSet", "CreateChangeSet", "ExecuteChangeSet"]);
    assert_eq!(status(&bench)?, "UPDATE_COMPLETE");
    Ok(())
}

async fn a_paused_update_is_rolled_back_first() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &with_stack(3, json!({ "onFailure": "keep" }))).await?;
    bench.simulator.fail_resource("Workers", Phase::Update, "Group did not stabilize.", 1);
    let apply_failure = failed(bench.update(&stored, &typed(3, json!({ "onFailure": "keep" }))).await?)?;
    assert_eq!(status(&bench)?, "UPDATE_FAILED");
    let kept = apply_failure.partial.unwrap_or(stored);
    bench.simulator.clear_calls();
    updated(&bench, &kept, &typed(4, json!({}))).await?;
    assert_eq!(tried(&bench), ["RollbackStack", "DeleteChangeSet", "CreateChangeSet", "ExecuteChangeSet"]);
    Ok(())
}

/// Returns a stack in UPDATE_ROLLBACK_FAILED: the update failed, and so did the rollback of one resource.
async fn stuck() -> Result<(Bench, Stored)> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    bench.simulator.node_fate("Workers", NodeFate::Silent, 1);
    bench.simulator.fail_resource("WorkerNode", Phase::Restore, "The security group 'sg-1' does not exist", 1);
    let apply_failure = failed(bench.update(&stored, &typed(3, json!({}))).await?)?;
    assert_eq!(status(&bench)?, "UPDATE_ROLLBACK_FAILED", "{}", apply_failure.text);
    let command = "aws cloudformation continue-update-rollback --stack-name arn:";
    ensure!(
        apply_failure.text.contains(command) && apply_failure.text.contains("--resources-to-skip WorkerNode"),
        "{}",
        apply_failure.text
    );
    bench.simulator.clear_calls();
    let kept = apply_failure.partial.unwrap_or(stored);
    Ok((bench, kept))
}

async fn a_failed_rollback_is_continued_once_its_cause_is_cured() -> Result<()> {
    let (bench, stored) = stuck().await?;
    updated(&bench, &stored, &workers(4)).await?;
    assert_eq!(tried(&bench), ["ContinueUpdateRollback", "DeleteChangeSet", "CreateChangeSet", "ExecuteChangeSet"]);
    Ok(())
}

async fn the_same_inputs_again_go_on_from_a_paused_update() -> Result<()> {
    let bench = Bench::new().await?;
    let keeping = json!({ "onFailure": "keep" });
    let stored = created(&bench, &with_stack(3, keeping.clone())).await?;
    bench.simulator.fail_resource("Workers", Phase::Update, "Group did not stabilize.", 1);
    let apply_failure = failed(bench.update(&stored, &typed(3, keeping.clone())).await?)?;
    let kept = apply_failure.partial.context("what changed is kept in the state")?;
    bench.simulator.clear_calls();
    updated(&bench, &kept, &typed(3, keeping)).await?;
    assert_eq!(
        tried(&bench),
        ["DeleteChangeSet", "CreateChangeSet", "DeleteChangeSet", "UpdateStack"],
        "the state has the new values already, and the stack has not"
    );
    assert_eq!(status(&bench)?, "UPDATE_COMPLETE");
    Ok(())
}

async fn a_failed_rollback_skips_exactly_what_failed() -> Result<()> {
    let (bench, stored) = stuck().await?;
    let wrong = with_stack(4, json!({ "recovery": { "skipResources": ["LogGroup"] } }));
    let apply_failure = failed(bench.update(&stored, &wrong).await?)?;
    ensure!(
        apply_failure.text.contains("SB3014") && apply_failure.text.contains("only what failed: WorkerNode"),
        "{}",
        apply_failure.text
    );
    assert_eq!(tried(&bench), Vec::<String>::new());
    let right = with_stack(4, json!({ "recovery": { "skipResources": ["WorkerNode"] } }));
    updated(&bench, &stored, &right).await?;
    assert_eq!(tried(&bench), ["ContinueUpdateRollback", "DeleteChangeSet", "CreateChangeSet", "ExecuteChangeSet"]);
    Ok(())
}

async fn a_failed_delete_retains_exactly_what_failed() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    let reason =
        "resource sg-1 has a dependent object (Service: AmazonEC2; Status Code: 400; Error Code: DependencyViolation)";
    bench.simulator.fail_resource("SecurityGroup", Phase::Delete, reason, 10);
    let error = bench.delete(&stored).await.err().context("the delete went well")?.message().to_owned();
    assert_eq!(status(&bench)?, "DELETE_FAILED");
    let command = "aws cloudformation delete-stack --stack-name arn:";
    ensure!(error.contains(command) && error.contains("--retain-resources SecurityGroup"), "{error}");
    let naming = |id: &str| {
        let mut naming = stored.clone();
        naming.inputs["stack"]["recovery"] = json!({ "retainResources": [id] });
        naming
    };
    bench.simulator.clear_calls();
    let error = bench.delete(&naming("LogGroup")).await.err().context("it took a wrong id")?.message().to_owned();
    ensure!(error.contains("SB3014") && error.contains("only what failed: SecurityGroup"), "{error}");
    assert_eq!(tried(&bench), Vec::<String>::new(), "no blind retry");
    // A user's steps: refresh, apply to store the input in the state, and destroy.
    let fresh = bench.refresh(&stored).await?.context("it is there")?;
    let retaining = with_stack(3, json!({ "recovery": { "retainResources": ["SecurityGroup"] } }));
    let written = updated(&bench, &fresh, &retaining).await?;
    assert_eq!(tried(&bench), Vec::<String>::new(), "the state alone changes");
    let again = failed(bench.update(&written, &retaining).await?)?.text;
    ensure!(again.contains("SB4005"), "a broken stack passes for unchanged: {again}");
    // The rules of the retained group name the stack's other groups, so the manual says to remove them.
    let id = written.outputs["securityGroupId"].as_str().context("the group")?;
    bench.simulator.with(|state| {
        let groups = state.places.values_mut().filter_map(|region| region.kind("security-group").get_mut(id));
        groups.for_each(|group| group["ipPermissions"] = json!([]));
    });
    bench.delete(&written).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    assert_eq!(tried(&bench), ["DeleteStack"]);
    Ok(())
}

#[tokio::test]
async fn plan_explains_recovery_of_a_stuck_stack() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&three_workers()).await?;
    let arn = bench.attributes()?["id"].as_str().context("no id")?.to_owned();
    let four = with(three_workers(), "/ec2/worker_count", json!(4));
    let cases = [
        ("UPDATE_ROLLBACK_FAILED", "the next apply continues the rollback first"),
        ("UPDATE_FAILED", "the next apply rolls it back to its last good state first"),
        ("UPDATE_IN_PROGRESS", "stack.on_conflict"),
        ("ROLLBACK_FAILED", "aws cloudformation delete-stack --stack-name arn:"),
        ("IMPORT_ROLLBACK_FAILED", "aws cloudformation describe-stack-events --stack-name arn:"),
    ];
    for (status, words) in cases {
        bench.simulator.with(|state| put(state, &arn, status));
        bench.clear_calls();
        let planned = bench.try_plan(&four).await?;
        let told = planned.diagnostics.iter().map(Diagnostic::text).collect::<Vec<_>>().join("\n");
        ensure!(told.contains(status) && told.contains(words), "{status}: {told}");
        let dead = status.ends_with("ROLLBACK_FAILED") && !status.starts_with("UPDATE");
        assert_eq!(planned.diagnostics.iter().any(|told| told.is_error), dead, "{status}: {told}");
        assert_eq!(starburst_tests::support::terraform::changes(&bench), Vec::<String>::new());
    }
    Ok(())
}

#[tokio::test]
async fn stuck_stacks_recover() -> Result<()> {
    a_dead_create_makes_way().await.context("ROLLBACK_COMPLETE")?;
    a_leftover_of_a_change_set_makes_way().await.context("REVIEW_IN_PROGRESS")?;
    a_paused_create_goes_on_where_failures_are_kept().await.context("CREATE_FAILED")?;
    a_paused_update_is_rolled_back_first().await.context("UPDATE_FAILED")?;
    the_same_inputs_again_go_on_from_a_paused_update().await.context("UPDATE_FAILED, run again unchanged")?;
    a_failed_rollback_is_continued_once_its_cause_is_cured().await.context("UPDATE_ROLLBACK_FAILED, cured")?;
    a_failed_rollback_skips_exactly_what_failed().await.context("UPDATE_ROLLBACK_FAILED, skipped")?;
    a_failed_delete_retains_exactly_what_failed().await.context("DELETE_FAILED")?;
    println!("status_table: 8 recoveries led on, each with the calls that the table says");
    Ok(())
}
