//! Cost estimates in previews, and the getting-started hints for a new cluster.

use anyhow::{Result, ensure};
use fake_aws::{self as fake, Effect, seed};
use serde_json::{Value as Json, json};
use starburst_core::ports::{Prices as _, Product};
use starburst_provider::aws::{self, AwsConfig, StaticKeys};
use starburst_tests::support::with;

use crate::parity::both::{Both, named_cluster};

fn says(output: &str, line: &str) -> Result<()> {
    ensure!(output.contains(line), "`{line}` is not in:\n{output}");
    Ok(())
}

fn price_calls(simulator: &fake::World) -> usize {
    simulator.calls().iter().filter(|call| call.service == "pricing").count()
}

fn with_workers(workers: u32) -> Json {
    with(named_cluster(), "/ec2/workerCount", json!(workers))
}

/// A node costs 1.064 for the instance, 0.005 for its address, and 50 * 0.08 / 730 for its volume: 1.07448 an hour.
#[tokio::test]
async fn plan_shows_total_and_change_cost() -> Result<()> {
    let mut both = Both::instant().await?;
    let whole =
        "4 nodes: about $4.30 an hour, $3,138 a month (On-Demand prices of instances, volumes and public addresses)";
    says(&both.previewed(&with_workers(3)).await?, whole)?;
    both.apply(&with_workers(3)).await?;
    let output = both.previewed(&with_workers(5)).await?;
    says(&output, "+2 workers: about +$2.15 an hour, +$1,569 a month")?;
    says(&output, "6 nodes: about $6.45 an hour, $4,707 a month")?;
    let smaller = with(with_workers(3), "/ec2/workerInstanceType", json!("r5.large"));
    says(&both.previewed(&smaller).await?, "this change: about -$2.81 an hour, -$2,054 a month")?;
    both.apply(&with_workers(5)).await.map(drop)
}

/// Six nodes, 800 GiB in 12 volumes, 2 x 1,000 IOPS, and five interface endpoints: 0.126 * 2 + 1.064 * 2 + 0.096 * 2
/// + 0.05 + (800 * 0.08 + 10) / 730.
#[tokio::test]
async fn every_node_volume_and_endpoint_of_the_stack_counts() -> Result<()> {
    let mut program = with(named_cluster(), "/network/subnetId", json!(seed::PRIVATE_SUBNET));
    program["ec2"] = json!({
        "workerCount": 2, "workerInstanceType": "r5.large", "haCoordinatorCount": 2,
        "workerVolume": { "sizeGiB": 220, "iops": 4000 },
    });
    program["network"]["vpcEndpoints"] = json!("all");
    program["packages"] = json!({ "mirrorUri": format!("s3://{}/packages", seed::BUCKET) });
    program["presto"]["version"] = json!(483);
    program["hiveMetastore"] = json!({ "type": "standalone" });
    program["superset"] = json!({ "enabled": true });
    let output = Both::instant().await?.previewed(&program).await?;
    says(
        &output,
        "6 nodes: about $2.72 an hour, $1,988 a month (On-Demand prices of instances, volumes and VPC endpoints)",
    )
}

#[tokio::test]
async fn a_change_that_costs_nothing_asks_for_no_price() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&named_cluster()).await?;
    let of_tags = "Tags of the nodes (suite-dev-joint, us-east-1, 123456789012)\n\
                   - the nodes' root volumes and interfaces get the new tags at their next rolling update, not before";
    for (program, expected) in
        [(named_cluster(), ""), (with(named_cluster(), "/stack/tags", json!({ "team": "data" })), of_tags)]
    {
        both.terraform.clear_calls();
        assert_eq!(both.previewed(&program).await?, expected);
        assert!(both.terraform.calls().iter().all(|(_, call)| call.service != "pricing"));
    }
    Ok(())
}

#[tokio::test]
async fn missing_prices_fall_back_to_node_hours() -> Result<()> {
    let mut both = Both::instant().await?;
    let unlisted = with(named_cluster(), "/ec2/workerInstanceType", json!("r5.2xlarge"));
    says(&both.previewed(&unlisted).await?, "4 nodes, 96 node-hours a day")?;
    both.terraform.simulator.settings(|settings| settings.denied.push("pricing:GetProducts".to_owned()));
    says(&both.previewed(&named_cluster()).await?, "4 nodes, 96 node-hours a day")
}

#[tokio::test]
async fn a_price_list_that_never_answers_is_given_up() -> Result<()> {
    let simulator = fake::World::new(fake::WorldConfig::simulated(&fake::SimClock::new()));
    let server = fake::serve(simulator.clone()).await?;
    simulator.fault("pricing", "GetProducts", 0, 1, Effect::HoldBefore);
    let keys = StaticKeys { access_key: "AKIAMODELOFAWS000001".into(), secret_key: "a-key".into(), token: None };
    let config = AwsConfig {
        region: Some("eu-west-1".into()),
        endpoint_url: Some(server.endpoint.clone()),
        static_keys: Some(keys),
        ..AwsConfig::default()
    };
    let aws = aws::clients(&config).await.map_err(anyhow::Error::msg)?;
    // The SDK's own limit would end the first attempt, and the second one would get a price.
    assert_eq!(aws.prices.price(&Product::Address).await, Ok(None));
    assert!(price_calls(&simulator) <= 1);
    Ok(())
}

#[tokio::test]
async fn new_cluster_without_catalogs_gets_a_warning() -> Result<()> {
    let mut both = Both::instant().await?;
    says(&both.previewed(&named_cluster()).await?, "no query can read a table: add one in catalogs")?;
    for (place, value) in
        [("/hiveMetastore", json!({ "type": "glue" })), ("/catalogs", json!({ "bench": { "tpch": {} } }))]
    {
        let output = both.previewed(&with(named_cluster(), place, value)).await?;
        ensure!(!output.contains("no catalog"), "{output}");
    }
    Ok(())
}
