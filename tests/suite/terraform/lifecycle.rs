//! The cluster lifecycle under Terraform: each plan describes its apply, and the next plan is empty.

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_tests::support::terraform::{changes, three_workers};
use starburst_tests::support::with;

use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::errors;
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::terraform::value::is_unknown;

#[tokio::test]
async fn a_cluster_is_made_scaled_and_removed() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let planned = bench.plan(&three_workers()).await?;
    assert_eq!(planned.action, Action::Create);
    let summaries: Vec<&str> = planned.diagnostics.iter().map(|told| told.summary.as_str()).collect();
    let expected = ["What the cluster costs", "The cluster has no catalog", "Known bugs of this release of Trino"];
    assert_eq!(summaries, expected.map(|summary| format!("{summary} (suite-dev-joint)")));
    assert_eq!(planned.state["stack_name"], STACK);
    ensure!(is_unknown(&planned.state["coordinator_url"]), "{}", planned.state);
    let made = bench.apply(&three_workers()).await?;
    assert_eq!(made.action, Action::Create);
    let next = format!("`terraform-provider-starburst connect {STACK} --region us-east-1`");
    ensure!(made.diagnostics.last().is_some_and(|told| told.text().contains(&next)), "{:?}", made.diagnostics);
    ensure!(made.state["coordinator_url"].as_str().is_some_and(|url| url.starts_with("http")), "{}", made.state);
    assert_eq!(made.state["presto"]["http_port"], 8080);
    assert_eq!(bench.plan(&three_workers()).await?.action, Action::NoOp);

    let five = with(three_workers(), "/ec2/worker_count", json!(5));
    let planned = bench.plan(&five).await?;
    assert_eq!(planned.action, Action::Update);
    assert_eq!(planned.state["coordinator_url"], made.state["coordinator_url"]);
    assert_eq!(bench.apply(&five).await?.state["ec2"]["worker_count"], 5);
    assert_eq!(bench.plan(&five).await?.action, Action::NoOp);

    assert_eq!(bench.destroy().await?.state, Json::Null);
    assert_eq!(
        changes(&bench),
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
async fn a_plan_warns_once_of_nodes_that_are_replaced_and_not_without_a_change() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&three_workers()).await?;
    assert_eq!(bench.plan(&three_workers()).await?.diagnostics, []);
    let bigger = with(three_workers(), "/ec2/worker_instance_type", json!("r5.4xlarge"));
    let mut told = bench.plan(&bigger).await?.diagnostics;
    told.retain(|told| !told.summary.starts_with("What the cluster costs"));
    assert_eq!(told.len(), 1, "{told:?}");
    ensure!(told.iter().all(|told| told.text().contains("ec2.worker_instance_type")), "{told:?}");
    Ok(())
}

#[tokio::test]
async fn another_network_replaces_the_cluster_and_names_the_attributes() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let made = bench.apply(&three_workers()).await?;
    let elsewhere = json!({
        "vpc_id": seed::OTHER_VPC, "subnet_id": seed::OTHER_SUBNET,
        "security_group_ids": [seed::OTHER_SECURITY_GROUP],
    });
    let moved = with(three_workers(), "/network", elsewhere);
    let planned = bench.plan(&moved).await?;
    assert_eq!(planned.action, Action::Replace);
    assert_eq!(planned.replace, ["network.vpc_id", "network.subnet_id"]);
    ensure!(is_unknown(&planned.state["id"]), "{}", planned.state);
    let done = bench.apply(&moved).await?;
    ensure!(done.state["id"] != made.state["id"], "{}", done.state);
    assert_eq!(
        changes(&bench),
        [
            "CreateChangeSet",
            "ExecuteChangeSet",
            "SetStackPolicy",
            "DeleteStack",
            "CreateChangeSet",
            "ExecuteChangeSet",
            "SetStackPolicy"
        ]
    );
    Ok(())
}

#[tokio::test]
async fn drift_is_shown_by_refresh_and_reverted_by_apply() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&three_workers()).await?;
    ensure!(bench.simulator.set_group_size(REGION, "Workers", 3, 4, 4), "there is a group of workers");
    let planned = bench.plan(&three_workers()).await?;
    assert_eq!(planned.action, Action::Update);
    assert_eq!(planned.changes.first().map(String::as_str), Some("ec2.worker_count: 4 → 3"));
    assert_eq!(bench.refresh().await?.state["ec2"]["worker_count"], 4);
    assert_eq!(bench.apply(&three_workers()).await?.state["ec2"]["worker_count"], 3);
    Ok(())
}

#[tokio::test]
async fn a_cluster_that_was_taken_away_is_made_again() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&three_workers()).await?;
    ensure!(bench.simulator.remove_stack(REGION, STACK), "there is a stack");
    assert_eq!(bench.plan(&three_workers()).await?.action, Action::Create);
    assert_eq!(bench.refresh().await?.state, Json::Null);
    Ok(())
}

#[tokio::test]
async fn a_plan_changes_nothing_in_aws() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.plan(&three_workers()).await?;
    assert_eq!(changes(&bench), Vec::<String>::new());
    ensure!(!bench.simulator.calls().is_empty(), "it looks");
    Ok(())
}

#[tokio::test]
async fn validate_reports_every_invalid_attribute() -> Result<()> {
    let bench = TerraformBench::new().await?;
    let config = with(three_workers(), "/ec2/worker_count", json!(-1));
    let config = with(config, "/presto/http_port", json!(99_999));
    let config = with(config, "/network/vpc_id", json!("my-vpc"));
    let told = bench.try_validate(&config).await?;
    let paths: Vec<&str> = errors(&told).iter().map(|told| told.path.as_str()).collect();
    assert_eq!(paths, ["network.vpc_id", "ec2.worker_count", "presto.http_port"]);
    assert_eq!(bench.simulator.calls().len(), 0);
    Ok(())
}
