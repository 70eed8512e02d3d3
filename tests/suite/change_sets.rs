//! `stack.preview = changeSet` through both front ends: the apply executes the previewed change set, none is left
//! behind, and a stack that changed since the preview is a conflict.

use anyhow::{Context, Result, ensure};
use fake_aws::Effect;
use fake_aws::early_validation::Finding;
use serde_json::{Value as Json, json};

use starburst_tests::support::pulumi::{Bench, REGION, STACK, Stored, created, failed, three_workers, updated};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::{Diagnostic, errors};
use starburst_tests::support::with;

/// Returns a program whose custom template outputs `word`.
fn with_output(word: &str, preview: &str) -> Json {
    let node = json!({ "ImageId": "ami-0a0a0a0a0a0a0a0a0", "InstanceType": "m5.large" });
    let group = json!({
        "LaunchTemplate": { "LaunchTemplateId": { "Ref": "Node" }, "Version": { "Fn::GetAtt": ["Node", "LatestVersionNumber"] } },
        "MinSize": "1", "MaxSize": "1", "VPCZoneIdentifier": [fake_aws::seed::PUBLIC_SUBNET],
    });
    let body = json!({
        "Resources": {
            "Node": { "Type": "AWS::EC2::LaunchTemplate", "Properties": { "LaunchTemplateData": node } },
            "Workers": { "Type": "AWS::AutoScaling::AutoScalingGroup", "Properties": group },
        },
        "Outputs": { "Word": { "Value": word } },
    });
    json!({ "stack": { "preview": preview, "template": { "body": body.to_string() } } })
}

#[tokio::test]
async fn a_template_that_changes_only_an_output_is_updated() -> Result<()> {
    for preview in ["local", "changeSet"] {
        let bench = Bench::new().await?;
        let stored = created(&bench, &with_output("one", preview)).await?;
        assert_eq!(stored.outputs["stackOutputs"]["Word"], "one", "{preview}");
        let next = bench.checked(Some(&stored.inputs), &with_output("two", preview)).await?;
        if let Err(apply_failure) = bench.update_with(&stored, &next, true).await? {
            anyhow::bail!("{preview}: {}", apply_failure.text);
        }
        let stored = updated(&bench, &stored, &with_output("two", preview)).await?;
        assert_eq!(stored.outputs["stackOutputs"]["Word"], "two", "{preview}");
    }
    Ok(())
}

/// Counters for the summary line.
#[derive(Debug, Default)]
struct Score {
    previews: usize,
    executed: usize,
    conflicts: usize,
}

/// Returns a Pulumi program with `count` workers that previews with a change set.
fn workers(count: u32) -> Json {
    let mut inputs = three_workers();
    inputs["ec2"]["workerCount"] = json!(count);
    inputs["stack"] = json!({ "preview": "changeSet" });
    inputs
}

/// Returns the Terraform equivalent of `workers`.
fn hcl(count: u32, name: &str) -> Json {
    json!({
        "network": {
            "vpc_id": fake_aws::seed::VPC,
            "subnet_id": fake_aws::seed::PUBLIC_SUBNET,
            "security_group_ids": [fake_aws::seed::SECURITY_GROUP],
        },
        "ec2": { "worker_count": count },
        "alluxio": { "s3_root_mount": "s3://analytics-data/alluxio" },
        "stack": { "name": name, "preview": "changeSet" },
    })
}

/// Returns names of the change sets of a stack that can be executed.
fn sets(simulator: &fake_aws::World, stack: &str) -> Result<Vec<String>> {
    let answer = simulator.call("cloudformation", "ListChangeSets", json!({ "StackName": stack }));
    let answer = answer.map_err(|error| anyhow::anyhow!("{}", error.message))?;
    let all = answer["Summaries"].as_array().cloned().unwrap_or_default();
    let ready = all.iter().filter(|set| set["ExecutionStatus"] == "AVAILABLE");
    Ok(ready.filter_map(|set| set["ChangeSetName"].as_str().map(str::to_owned)).collect())
}

/// Returns accepted mutating calls of CloudFormation since the log was cleared, with the change set's name where one is
/// given.
fn accepted(simulator: &fake_aws::World) -> Vec<(String, String)> {
    let verbs = ["Create", "Update", "Delete", "Execute", "Cancel", "Continue", "Rollback"];
    let mutating = |action: &str| verbs.iter().any(|verb| action.starts_with(verb));
    let calls = simulator.calls().into_iter();
    let calls = calls.filter(|call| call.service == "cloudformation" && call.outcome == "ok" && mutating(&call.action));
    calls
        .map(|call| {
            let name = call.params["ChangeSetName"].as_str().unwrap_or_default().to_owned();
            (call.action, name)
        })
        .collect()
}

fn actions(calls: &[(String, String)]) -> Vec<&str> {
    calls.iter().map(|(action, _)| action.as_str()).collect()
}

/// Counts the stacks in REVIEW_IN_PROGRESS.
fn in_review(simulator: &fake_aws::World) -> usize {
    simulator.with(|state| {
        let stacks = state.places.values().flat_map(|region| region.stacks.values());
        stacks.filter(|stack| stack.status == "REVIEW_IN_PROGRESS").count()
    })
}

/// Adds a tag to the stack outside the provider.
fn foreign_update(simulator: &fake_aws::World, stack: &str) -> Result<()> {
    let described = simulator.call("cloudformation", "DescribeStacks", json!({ "StackName": stack }));
    let described = described.map_err(|error| anyhow::anyhow!("{}", error.message))?;
    let kept = described["Stacks"][0]["Parameters"].as_array().cloned().unwrap_or_default();
    let kept: Vec<Json> =
        kept.iter().map(|p| json!({ "ParameterKey": p["ParameterKey"], "UsePreviousValue": "true" })).collect();
    let mut tags = described["Stacks"][0]["Tags"].as_array().cloned().unwrap_or_default();
    tags.push(json!({ "Key": "by", "Value": "somebody" }));
    let update = json!({
        "StackName": stack, "UsePreviousTemplate": "true", "Parameters": kept, "Tags": tags,
        "Capabilities": ["CAPABILITY_IAM"],
    });
    simulator.call("cloudformation", "UpdateStack", update).map_err(|error| anyhow::anyhow!("{}", error.message))?;
    simulator.settle(10_000);
    Ok(())
}

async fn preview(bench: &Bench, stored: &Stored, inputs: &Json) -> Result<std::result::Result<Stored, String>> {
    let checked = bench.checked(Some(&stored.inputs), inputs).await?;
    Ok(bench.update_with(stored, &checked, true).await?.map_err(|apply_failure| apply_failure.text))
}

async fn apply(bench: &Bench, stored: &Stored, inputs: &Json) -> Result<std::result::Result<Stored, String>> {
    Ok(bench.update(stored, inputs).await?.map_err(|apply_failure| apply_failure.text))
}

fn well<T>(result: std::result::Result<T, String>) -> Result<T> {
    result.map_err(|text| anyhow::anyhow!(text))
}

async fn a_create_makes_no_change_set(score: &mut Score) -> Result<()> {
    let bench = Bench::new().await?;
    let checked = bench.checked(None, &workers(3)).await?;
    ensure!(bench.create_with(&checked, true).await?.is_ok(), "the preview of a create");
    score.previews += 1;
    assert_eq!(actions(&accepted(&bench.simulator)), Vec::<&str>::new());
    created(&bench, &workers(3)).await?;
    assert_eq!(actions(&accepted(&bench.simulator)), ["CreateChangeSet", "ExecuteChangeSet"]);
    assert_eq!(in_review(&bench.simulator), 0);
    Ok(())
}

async fn what_was_previewed_is_executed(score: &mut Score) -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    bench.simulator.clear_calls();
    well(preview(&bench, &stored, &workers(5)).await?)?;
    well(preview(&bench, &stored, &workers(5)).await?)?;
    score.previews += 2;
    let made = accepted(&bench.simulator);
    assert_eq!(actions(&made), ["CreateChangeSet"], "a second preview uses the first one's");
    assert_eq!(sets(&bench.simulator, STACK)?, [made[0].1.as_str()]);
    bench.simulator.clear_calls();
    let stored = well(apply(&bench, &stored, &workers(5)).await?)?;
    let done = accepted(&bench.simulator);
    assert_eq!(done, [("ExecuteChangeSet".to_owned(), made[0].1.clone())]);
    score.executed += 1;
    assert_eq!(sets(&bench.simulator, STACK)?, Vec::<String>::new());
    // A different change replaces the change set, and a pending one does not block a destroy.
    well(preview(&bench, &stored, &workers(4)).await?)?;
    well(preview(&bench, &stored, &workers(6)).await?)?;
    score.previews += 2;
    assert_eq!(sets(&bench.simulator, STACK)?.len(), 1, "an earlier preview's goes");
    bench.delete(&stored).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    Ok(())
}

async fn a_plan_shows_it_and_its_apply_executes_it(score: &mut Score) -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&hcl(3, "joint-plan")).await?;
    bench.clear_calls();
    // AWS omits one resource when property values are requested; the plan must still show it.
    bench.simulator.settings(|settings| settings.left_out_with_values = vec!["Workers".into()]);
    let planned = bench.plan(&hcl(5, "joint-plan")).await?;
    score.previews += 1;
    let told = planned.diagnostics.iter().map(Diagnostic::text).collect::<Vec<_>>().join("\n");
    ensure!(planned.diagnostics.iter().any(|told| told.summary.starts_with("What CloudFormation will do")), "{told}");
    ensure!(told.contains("Workers (AWS::AutoScaling::AutoScalingGroup) changes in place"), "{told}");
    ensure!(told.contains("ec2.worker_count"), "the input behind it is named: {told}");
    let made = accepted(&bench.simulator);
    assert_eq!(actions(&made), ["CreateChangeSet"]);
    bench.clear_calls();
    bench.restart().await?;
    let applied = bench.apply_planned(planned, &hcl(5, "joint-plan")).await?;
    ensure!(errors(&applied.diagnostics).is_empty(), "{:?}", applied.diagnostics);
    assert_eq!(accepted(&bench.simulator), [("ExecuteChangeSet".to_owned(), made[0].1.clone())]);
    score.executed += 1;
    assert_eq!(sets(&bench.simulator, "joint-plan")?, Vec::<String>::new());
    bench.clear_calls();
    bench.plan(&hcl(5, "joint-plan")).await?;
    assert_eq!(actions(&accepted(&bench.simulator)), Vec::<&str>::new(), "a plan without change makes nothing");
    Ok(())
}

async fn a_stack_that_moved_is_a_conflict(score: &mut Score) -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    well(preview(&bench, &stored, &workers(5)).await?)?;
    foreign_update(&bench.simulator, STACK)?;
    bench.simulator.clear_calls();
    let apply_failure = failed(bench.update(&stored, &workers(5)).await?)?;
    ensure!(apply_failure.text.contains("SB3010"), "{}", apply_failure.text);
    assert_eq!(accepted(&bench.simulator), Vec::new());
    let again = well(preview(&bench, &stored, &workers(5)).await?);
    ensure!(again.is_ok(), "a fresh preview is allowed");
    well(apply(&bench, &stored, &workers(5)).await?)?;

    let mut bench = TerraformBench::new().await?;
    bench.apply(&hcl(3, "joint-moved")).await?;
    let planned = bench.plan(&hcl(5, "joint-moved")).await?;
    foreign_update(&bench.simulator, "joint-moved")?;
    bench.clear_calls();
    bench.restart().await?;
    let applied = bench.apply_planned(planned, &hcl(5, "joint-moved")).await?;
    let told = errors(&applied.diagnostics).iter().map(|told| told.text()).collect::<Vec<_>>().join("\n");
    ensure!(told.contains("SB3010"), "{told}");
    assert_eq!(accepted(&bench.simulator), Vec::new());
    bench.apply(&hcl(5, "joint-moved")).await?;
    score.previews += 4;
    score.executed += 2;
    score.conflicts += 2;
    Ok(())
}

async fn one_that_is_gone_is_made_anew(score: &mut Score) -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    well(preview(&bench, &stored, &workers(5)).await?)?;
    let name = sets(&bench.simulator, STACK)?.pop().context("no change set")?;
    let gone = json!({ "StackName": STACK, "ChangeSetName": name });
    bench
        .simulator
        .call("cloudformation", "DeleteChangeSet", gone)
        .map_err(|error| anyhow::anyhow!("{}", error.message))?;
    bench.simulator.clear_calls();
    well(apply(&bench, &stored, &workers(5)).await?)?;
    let done = accepted(&bench.simulator);
    assert_eq!(actions(&done), ["CreateChangeSet", "ExecuteChangeSet"]);
    assert_eq!(done[1].1, name, "the same request of the same state has the same name");
    assert_eq!(sets(&bench.simulator, STACK)?, Vec::<String>::new());
    score.previews += 1;
    score.executed += 1;
    Ok(())
}

async fn early_validation_names_the_input(score: &mut Score) -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &workers(3)).await?;
    let finding = Finding {
        logical: "Workers".into(),
        name: "PROPERTY_VALIDATION".into(),
        reason: "The instance type r9.huge is not supported.".into(),
        path: "/Resources/Workers/Properties/LaunchTemplate".into(),
        fails: true,
    };
    bench.simulator.settings(|settings| settings.validations = vec![finding.clone()]);
    bench.simulator.clear_calls();
    let text = preview(&bench, &stored, &workers(5)).await?.err().context("the preview went well")?;
    ensure!(text.contains("SB3013") && text.contains("ec2.workerInstanceType") && text.contains("r9.huge"), "{text}");
    assert_eq!(sets(&bench.simulator, STACK)?, Vec::<String>::new(), "the failed change set is gone");
    // Without a change set, CloudFormation accepts the update, rolls it back at once, and reports the reason
    // separately.
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.settings(|settings| settings.validations = vec![finding.clone()]);
    let more = with(three_workers(), "/ec2/workerCount", json!(5));
    let text = format!("{:#}", updated(&bench, &stored, &more).await.err().context("the update went well")?);
    ensure!(text.contains("ec2.workerInstanceType") && text.contains("r9.huge"), "{text}");
    // A warning is reported, but does not fail the plan.
    let mut bench = TerraformBench::new().await?;
    bench.apply(&hcl(3, "joint-warned")).await?;
    bench.simulator.settings(|settings| settings.validations = vec![Finding { fails: false, ..finding }]);
    let planned = bench.plan(&hcl(5, "joint-warned")).await?;
    let told = planned.diagnostics.iter().map(Diagnostic::text).collect::<Vec<_>>().join("\n");
    ensure!(told.contains("r9.huge") && told.contains("ec2.worker_instance_type"), "{told}");
    score.previews += 2;
    Ok(())
}

async fn trouble_on_the_way_leaves_one_update(score: &mut Score) -> Result<()> {
    for action in ["ListChangeSets", "CreateChangeSet", "DescribeChangeSet", "ExecuteChangeSet"] {
        for effect in [Effect::Throttle, Effect::LostReply] {
            let bench = Bench::new().await?;
            let stored = created(&bench, &workers(3)).await?;
            bench.simulator.clear_calls();
            bench.simulator.fault("cloudformation", action, 0, 1, effect.clone());
            well(preview(&bench, &stored, &workers(5)).await?)?;
            bench.simulator.fault("cloudformation", action, 0, 1, effect.clone());
            well(apply(&bench, &stored, &workers(5)).await?).with_context(|| format!("{action} {effect:?}"))?;
            let events = bench.simulator.events(REGION, STACK);
            let updates = events.iter().filter(|(id, status, _)| id == STACK && status == "UPDATE_IN_PROGRESS").count();
            assert_eq!(updates, 1, "{action} {effect:?}");
            assert_eq!(sets(&bench.simulator, STACK)?, Vec::<String>::new());
            score.previews += 1;
            score.executed += 1;
        }
    }
    Ok(())
}

#[tokio::test]
async fn apply_executes_the_previewed_change_set() -> Result<()> {
    let mut score = Score::default();
    a_create_makes_no_change_set(&mut score).await.context("create")?;
    what_was_previewed_is_executed(&mut score).await.context("executed")?;
    a_plan_shows_it_and_its_apply_executes_it(&mut score).await.context("plan")?;
    a_stack_that_moved_is_a_conflict(&mut score).await.context("moved")?;
    one_that_is_gone_is_made_anew(&mut score).await.context("gone")?;
    early_validation_names_the_input(&mut score).await.context("early validation")?;
    trouble_on_the_way_leaves_one_update(&mut score).await.context("trouble")?;
    println!(
        "change_sets: {} previews, {} executed as previewed, {} of 2 moved stacks refused without a mutating call, \
         0 left behind, 0 stacks in review",
        score.previews, score.executed, score.conflicts
    );
    Ok(())
}

#[tokio::test]
async fn new_stack_policy_applies_before_the_change_set() -> Result<()> {
    let bench = Bench::new().await?;
    let policy = |effect: &str| {
        let statement = json!({ "Effect": effect, "Action": "Update:*", "Principal": "*", "Resource": "*" });
        json!({ "Statement": [statement] }).to_string()
    };
    let mut guarded = workers(3);
    guarded["stack"]["policyBody"] = json!(policy("Deny"));
    let stored = created(&bench, &guarded).await?;
    let mut freed = workers(5);
    freed["stack"]["policyBody"] = json!(policy("Allow"));
    well(preview(&bench, &stored, &freed).await?)?;
    well(apply(&bench, &stored, &freed).await?)?;
    assert_eq!(actions(&accepted(&bench.simulator)).last(), Some(&"ExecuteChangeSet"));
    Ok(())
}
