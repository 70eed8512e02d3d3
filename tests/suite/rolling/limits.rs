//! The effect of `drainTimeout` and `onDrainTimeout` on drains that never finish.

use anyhow::{Context, Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use super::world::{Rolled, instances, loaded, roll};
use super::{rolling, workers};
use starburst_tests::support::pulumi::{Bench, REGION, STACK};

const BIGGER: &str = "r5.4xlarge";

/// Returns a node's status tag.
fn told(bench: &Bench, id: &str) -> Result<String> {
    let answer = bench.simulator.call("ec2", "DescribeInstances", json!({ "InstanceId": [id] }));
    let answer = answer.map_err(|error| anyhow::anyhow!("{error}"))?;
    let tags = &answer["reservationSet"][0]["instancesSet"][0]["tagSet"];
    let tag = tags.as_array().into_iter().flatten().find(|tag| tag["key"] == "starburst:status");
    tag.and_then(|tag| tag["value"].as_str()).map(str::to_owned).context("the node says nothing")
}

/// Replaces three workers, one of which runs an endless query.
async fn stuck(policy: &str, waits: bool, hears: bool) -> Result<(Rolled, String, String)> {
    let settings = json!({ "drainTimeout": "5m", "onDrainTimeout": policy });
    let inputs = rolling(workers(3), settings);
    let (bench, stored) = loaded(&inputs, waits).await?;
    bench.simulator.settings(|settings| settings.failure_of_leaving_nodes = hears);
    let victim = instances(&bench.simulator, "Workers")[0].id.clone();
    ensure!(bench.simulator.endless_query(REGION, STACK, &victim), "{victim} takes no splits");
    let rolled = roll(&bench, &stored, &with(inputs, "/ec2/workerInstanceType", json!(BIGGER))).await?;
    let output = told(&bench, &victim)?;
    Ok((rolled, victim, output))
}

/// Checks that only the endless query was lost, and that its node reported the timeout.
fn only_that_one(rolled: &Rolled, victim: &str, output: &str, floor: usize) -> Result<()> {
    ensure!(rolled.report.failed.is_empty(), "{:?}", rolled.report.failed);
    ensure!(rolled.report.cut_off == [victim.to_owned()], "{:?}, not {victim}", rolled.report.cut_off);
    let order = rolled.report.orders.iter().find(|order| order.id == victim).context("it was never told to go")?;
    ensure!(order.cut_off == 1 && order.own > 0, "{order:?}");
    ensure!(output == "not drained within 300 seconds", "{output}");
    ensure!(rolled.report.workers >= floor, "only {} workers in service", rolled.report.workers);
    Ok(())
}

#[tokio::test]
async fn a_drain_that_cannot_end_is_cut_off_and_the_roll_goes_on() -> Result<()> {
    for waits in [true, false] {
        let (rolled, victim, output) = stuck("terminate", waits, true).await?;
        only_that_one(&rolled, &victim, &output, 3)?;
        ensure!(rolled.result.is_ok() && rolled.status == "UPDATE_COMPLETE", "{}", rolled.status);
        ensure!(
            rolled.after.len() == 3 && rolled.after.iter().all(|worker| worker.kind == BIGGER),
            "{:?}",
            rolled.after
        );
    }
    Ok(())
}

#[tokio::test]
async fn drain_timeout_rolls_back_when_set_to_fail() -> Result<()> {
    for waits in [true, false] {
        let (rolled, victim, output) = stuck("fail", waits, true).await?;
        // The rollback starts while the lost node is being replaced. CloudFormation waits only until the new node is in
        // service, which happens before it joins Trino and Alluxio.
        only_that_one(&rolled, &victim, &output, 2)?;
        let apply_failure = rolled.result.as_ref().err().context("the update goes well")?;
        ensure!(rolled.status == "UPDATE_ROLLBACK_COMPLETE", "{}: {}", rolled.status, apply_failure.text);
        let kind = &rolled.before[0].kind;
        ensure!(rolled.after.len() == 3 && rolled.after.iter().all(|now| now.kind == *kind), "{:?}", rolled.after);
    }
    Ok(())
}

#[tokio::test]
async fn ignored_failure_signal_lets_the_roll_continue() -> Result<()> {
    let (rolled, victim, output) = stuck("fail", true, false).await?;
    only_that_one(&rolled, &victim, &output, 3)?;
    ensure!(rolled.status == "UPDATE_COMPLETE", "{}", rolled.status);
    Ok(())
}

#[tokio::test]
async fn coordinator_ends_queries_at_the_drain_timeout() -> Result<()> {
    for waits in [true, false] {
        let (bench, stored) = loaded(&workers(3), waits).await?;
        let worker = instances(&bench.simulator, "Workers")[0].id.clone();
        let coordinator = instances(&bench.simulator, "Coordinators")[0].id.clone();
        ensure!(bench.simulator.endless_query(REGION, STACK, &worker), "{worker} takes no splits");
        let bigger: Json = with(workers(3), "/ec2/coordinatorInstanceType", json!(BIGGER));
        let rolled = roll(&bench, &stored, &bigger).await?;
        let why = rolled.result.as_ref().err().map(|apply_failure| apply_failure.text.as_str()).unwrap_or_default();
        ensure!(rolled.status == "UPDATE_COMPLETE", "CloudFormation waits: {waits}: {}: {why}", rolled.status);
        ensure!(rolled.report.cut_off == [coordinator.clone()], "{:?}", rolled.report.cut_off);
        ensure!(rolled.report.failed.is_empty(), "{:?}", rolled.report.failed);
        ensure!(rolled.report.refused > 0, "queries are refused from the order on");
        ensure!(told(&bench, &coordinator)? == "not drained within 1800 seconds", "{}", told(&bench, &coordinator)?);
    }
    Ok(())
}
