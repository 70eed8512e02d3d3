//! Importing existing clusters by name, ARN or identity, moving them from another resource, and generating their
//! configuration. None of these changes anything in AWS.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use starburst_tests::support::pulumi::STACK;
use starburst_tests::support::terraform::bench::{Stored, TerraformBench};
use starburst_tests::support::terraform::client::{Object, errors};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::terraform::value::decode;
use starburst_tests::support::terraform::{AWS, changes, generated, moved, three_workers};

/// Returns a configuration with a few non-default values.
fn written() -> Json {
    let config = with(three_workers(), "/monitoring/log_retention_days", json!(7));
    let config = with(config, "/stack/tags", json!({ "team": "analytics" }));
    with(config, "/stack/on_conflict", json!("wait"))
}

/// Creates a cluster, clears the state, and returns the stack's ARN.
async fn forgotten(bench: &mut TerraformBench) -> Result<String> {
    let made = bench.apply(&written()).await?;
    bench.store(None);
    bench.clear_calls();
    made.state["id"].as_str().map(str::to_owned).context("no id")
}

#[tokio::test]
async fn an_import_by_name_arn_or_identity_is_followed_by_an_empty_plan() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let arn = forgotten(&mut bench).await?;
    let identity = json!({ "stack_id": arn });
    for (id, identity) in [(STACK, &Json::Null), (arn.as_str(), &Json::Null), ("", &identity)] {
        bench.store(None);
        let imported = bench.try_import(id, identity).await?;
        ensure!(errors(&imported.diagnostics).is_empty(), "{:?}", imported.diagnostics);
        assert_eq!(imported.state["id"], arn.as_str(), "{id}");
        let planned = bench.plan(&written()).await?;
        assert_eq!(planned.action, Action::NoOp, "{id}: {:?}", planned.changes);
    }
    assert_eq!(changes(&bench), Vec::<String>::new());
    Ok(())
}

#[tokio::test]
async fn import_of_a_missing_stack_fails() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    for id in ["no-such-stack", ""] {
        let refused = bench.try_import(id, &Json::Null).await?;
        ensure!(!errors(&refused.diagnostics).is_empty(), "{id:?} is imported");
        ensure!(bench.stored().is_none(), "{id:?} is in the state");
    }
    Ok(())
}

#[tokio::test]
async fn a_stack_of_the_official_provider_is_adopted_without_a_call_and_nothing_changes() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let arn = forgotten(&mut bench).await?;
    let fresh = starburst_tests::support::terraform::client::Client::start(
        starburst_tests::support::model_world::start(Default::default()).await?.world,
    )
    .await?;
    let stack = json!({ "id": arn, "name": STACK, "parameters": { "WorkersCount": "3" }, "outputs": {} });
    let answer = moved(&fresh.provider, AWS, "aws_cloudformation_stack", &stack).await?;
    ensure!(answer.diagnostics.is_empty(), "{:?}", answer.diagnostics);
    assert_eq!(bench.simulator.calls().len(), 0);
    let state = decode(answer.target_state.as_ref(), &fresh.cluster)?;
    assert_eq!(state["id"], arn.as_str());
    let unread = Object { value: state.clone(), private: answer.target_private.clone(), identity: Json::Null };
    let refused = bench.client().plan(Some(&unread), &written(), &written()).await?.diagnostics;
    ensure!(refused.iter().any(|one| one.is_error && one.summary.contains("needs a refresh")), "{refused:?}");
    let (attributes, identity) = (state.to_string(), "null".to_owned());
    bench.store(Some(Stored { attributes, version: 0, private: answer.target_private, identity, tainted: false }));
    let planned = bench.plan(&written()).await?;
    assert_eq!(planned.action, Action::NoOp, "{:?}", planned.changes);
    assert_eq!(changes(&bench), Vec::<String>::new());
    Ok(())
}

#[tokio::test]
async fn other_resources_and_states_without_an_arn_are_not_adopted() -> Result<()> {
    let bench = TerraformBench::new().await?;
    let arn = json!({ "id": "arn:aws:cloudformation:us-east-1:123456789012:stack/a/b" });
    for (address, kind, state) in [
        (AWS, "aws_vpc", &arn),
        ("registry.terraform.io/somebody/other", "aws_cloudformation_stack", &arn),
        (AWS, "aws_cloudformation_stack", &json!({ "id": "analytics" })),
        (AWS, "aws_cloudformation_stack", &json!([1])),
    ] {
        let answer = moved(bench.provider(), address, kind, state).await?;
        let told = bench.client().diagnostics(&answer.diagnostics, &bench.client().cluster)?;
        ensure!(errors(&told).len() == 1 && answer.target_state.is_none(), "{address} {kind} {state}: {told:?}");
        ensure!(told.iter().all(|told| told.detail.contains("mport")), "what to do instead: {told:?}");
    }
    Ok(())
}

#[tokio::test]
async fn a_configuration_that_is_written_for_an_import_is_valid_and_changes_nothing() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    forgotten(&mut bench).await?;
    let imported = bench.import(STACK).await?;
    let config = generated(&bench, &imported.state).await?;
    bench.validate(&config).await?;
    ensure!(config["presto"].is_null(), "what a program need not write is left out: {config}");
    assert_eq!(config["monitoring"]["log_retention_days"], 7);
    let planned = bench.plan(&config).await?;
    assert_eq!(planned.action, Action::NoOp, "{:?}", planned.changes);
    Ok(())
}

#[tokio::test]
async fn a_generated_configuration_keeps_the_cache_mode() -> Result<()> {
    for mode in ["tiered", "cluster", "embedded"] {
        let (mut bench, mut program) = (TerraformBench::instant().await?, three_workers());
        program["alluxio"]["mode"] = json!(mode);
        bench.apply(&program).await?;
        bench.store(None);
        let imported = bench.import(STACK).await?;
        let planned = bench.plan(&generated(&bench, &imported.state).await?).await?;
        assert_eq!(planned.action, Action::NoOp, "{mode}: {:?}", planned.changes);
    }
    Ok(())
}

#[tokio::test]
async fn state_with_an_older_schema_is_readable() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&three_workers()).await?;
    let stored = bench.stored().context("it is stored")?;
    let mut attributes: Json = serde_json::from_str(&stored.attributes)?;
    attributes["an_attribute_that_is_gone"] = json!({ "deep": [1, 2] });
    if let Some(map) = attributes.as_object_mut() {
        map.remove("superset");
        map.remove("dashboard_url");
    }
    bench.store(Some(Stored { attributes: attributes.to_string(), ..stored.clone() }));
    let planned = bench.plan(&three_workers()).await?;
    assert_eq!(planned.action, Action::NoOp, "{:?}", planned.changes);
    bench.store(Some(Stored { attributes: "[]".to_owned(), ..stored }));
    ensure!(!errors(&bench.try_plan(&three_workers()).await?.diagnostics).is_empty(), "a list is no state");
    Ok(())
}

#[tokio::test]
async fn an_imported_cluster_with_the_tag_of_another_owner_is_replaced() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let made = bench.apply(&with(three_workers(), "/stack/owner", json!("another-team"))).await?;
    bench.store(None);
    bench.import(STACK).await?;
    let network = json!({
        "vpc_id": seed::OTHER_VPC, "subnet_id": seed::OTHER_SUBNET, "security_group_ids": [seed::OTHER_SECURITY_GROUP],
    });
    let elsewhere = with(three_workers(), "/network", network);
    assert_eq!(bench.plan(&elsewhere).await?.action, Action::Replace);
    let next = bench.apply(&elsewhere).await?;
    ensure!(next.state["id"].is_string() && next.state["id"] != made.state["id"], "it is the same stack");
    Ok(())
}
