//! The EC2 Auto Scaling adapter on a busy group: order and pagination of activities, and transient errors.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{ApiError, Effect};
use serde_json::{Value as Json, json};
use starburst_core::ports::{AutoScaling as _, Sizes};
use starburst_provider::aws::{self, Aws, AwsConfig, StaticKeys};
use starburst_tests::support::model_world;
use starburst_tests::support::pulumi::{Bench, REGION, created, three_workers};

/// Returns a cluster, the name of its workers' group, and the adapter.
async fn cluster() -> Result<(Bench, String, Aws)> {
    let started = model_world::start(fake_aws::durations::Durations::default()).await?;
    let keys = StaticKeys { access_key: "AKIAMODELOFAWS000001".into(), secret_key: "made-up".into(), token: None };
    let config = AwsConfig {
        region: Some(REGION.to_owned()),
        endpoint_url: Some(started.server.endpoint.clone()),
        static_keys: Some(keys),
        ..AwsConfig::default()
    };
    let adapter = aws::clients(&config).await.map_err(|why| anyhow!(why))?;
    let bench = Bench::on(json!({}), started).await?;
    let stored = created(&bench, &three_workers()).await?;
    let group = stored.outputs["workerAutoScalingGroupName"].as_str().context("no group")?.to_owned();
    Ok((bench, group, adapter))
}

#[tokio::test]
async fn a_worker_that_still_drains_does_not_hide_a_later_activity() -> Result<()> {
    let (bench, group, adapter) = cluster().await?;
    let call =
        |action, params: Json| bench.simulator.call("autoscaling", action, params).map_err(|error| anyhow!("{error}"));
    for desired in [2, 3] {
        call(
            "UpdateAutoScalingGroup",
            json!({ "AutoScalingGroupName": group, "MinSize": 1, "DesiredCapacity": desired }),
        )?;
        bench.simulator.advance_to(bench.simulator.now().plus_ms(15_000));
    }
    bench.simulator.settings(|settings| settings.page_size = 1);
    let listed = call("DescribeScalingActivities", json!({ "AutoScalingGroupName": group, "MaxRecords": 100 }))?;
    assert_eq!(listed["Activities"].as_array().map(Vec::len), Some(1));
    assert_eq!(listed["Activities"][0]["StatusCode"], "InProgress");

    let causes = adapter.auto_scaling.causes(&group).await.map_err(|error| anyhow!("{error:?}"))?;
    assert_eq!(causes.len(), 5, "three launches, a termination and a launch: {causes:#?}");
    ensure!(causes[1] == listed["Activities"][0]["Cause"], "the termination is not the second newest: {causes:#?}");
    Ok(())
}

#[tokio::test]
async fn a_change_that_a_busy_group_refuses_is_sent_again() -> Result<()> {
    let (bench, group, adapter) = cluster().await?;
    for (action, code) in
        [("UpdateAutoScalingGroup", "ScalingActivityInProgress"), ("CreateOrUpdateTags", "ResourceInUse")]
    {
        bench.simulator.fault(
            "autoscaling",
            action,
            0,
            1,
            Effect::Error(ApiError::new(400, code, "The group is busy.")),
        );
    }
    let groups = &adapter.auto_scaling;
    groups.set_sizes(&group, Sizes { min: 1, desired: 2, max: 4 }).await.map_err(|error| anyhow!("{error:?}"))?;
    groups.set_tags(&group, &[("team".into(), "data".into(), false)]).await.map_err(|error| anyhow!("{error:?}"))?;
    ensure!(
        bench.simulator.with(|state| state.faults.calls.iter().all(|fault| fault.times == 0)),
        "a refusal was not met"
    );
    Ok(())
}
