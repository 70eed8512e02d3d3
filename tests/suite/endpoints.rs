//! Two clusters in an isolated subnet share the VPC endpoints of the first one.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::pulumi::{Bench, REGION, created, failed};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};

fn isolated(name: &str) -> Json {
    let mut program = with(named_cluster(), "/network/subnetId", json!(seed::ISOLATED_SUBNET));
    program["ec2"] =
        json!({ "workerCount": 1, "workerInstanceType": "r5.4xlarge", "coordinatorInstanceType": "r5.4xlarge" });
    program["packages"] = json!({ "mirrorUri": "s3://analytics-data/packages" });
    program["presto"]["version"] = json!(483);
    program["monitoring"] = json!({ "cloudWatchMetrics": true });
    with(program, "/stack/name", json!(name))
}

fn begin_deletion(simulator: &fake::World, name: &str) -> Result<()> {
    simulator
        .call("cloudformation", "DeleteStack", json!({ "StackName": name }))
        .map_err(|error| anyhow!("{error}"))?;
    assert_eq!(simulator.stack_status(REGION, name).as_deref(), Some("DELETE_IN_PROGRESS"));
    Ok(())
}

fn own_endpoints(bench: &Bench, name: &str) -> Result<String> {
    let stacks = bench
        .simulator
        .call("cloudformation", "DescribeStacks", json!({ "StackName": name }))
        .map_err(|error| anyhow!("{error}"))?;
    let mut parameters = stacks["Stacks"][0]["Parameters"].as_array().into_iter().flatten();
    Ok(parameters.find(|one| one["ParameterKey"] == "VpcEndpoints").context("the parameter")?["ParameterValue"]
        .to_string())
}

#[tokio::test]
async fn endpoints_stay_for_as_long_as_another_cluster_needs_them() -> Result<()> {
    let mut both = Both::new().await?;
    assert_eq!(both.apply(&isolated("first")).await?, Outcome::Done(Action::Create));
    created(&both.pulumi, &isolated("second")).await?;
    let (first, second) = (both.terraform.stored(), both.config(&isolated("second")));
    both.terraform.store(None);
    both.terraform.apply(&second).await?;
    both.terraform.store(first);

    assert_eq!(both.try_destroy().await?, Outcome::failed("SB1176"));
    let fewer = with(isolated("first"), "/monitoring/cloudWatchMetrics", json!(false));
    ensure!(both.previewed(&fewer).await?.contains("the nodes of second cannot reach AWS"), "the other one is named");
    assert_eq!(both.apply(&fewer).await?, Outcome::failed("SB1176"));
    // A client destroys both at once.
    both.simulators().iter().try_for_each(|simulator| begin_deletion(simulator, "second"))?;
    both.destroy().await
}

#[tokio::test]
async fn public_cluster_does_not_block_endpoint_deletion() -> Result<()> {
    let bench = Bench::new().await?;
    let first = created(&bench, &isolated("first")).await?;
    created(&bench, &named_cluster()).await?;
    Ok(bench.delete(&first).await?)
}

#[tokio::test]
async fn endpoints_of_a_stack_that_is_being_deleted_do_not_count() -> Result<()> {
    let bench = Bench::new().await?;
    created(&bench, &isolated("first")).await?;
    begin_deletion(&bench.simulator, "first")?;
    // Reads of CloudFormation lag behind a change.
    bench.simulator.advance_to(bench.simulator.now().plus_ms(5000));
    let output = failed(bench.create(&isolated("second")).await?)?.text;
    ensure!(output.contains("SB1175"), "{output}");
    bench.simulator.settle(100_000);
    created(&bench, &isolated("second")).await?;
    ensure!(own_endpoints(&bench, "second")?.contains("yes,yes,yes"), "it has its own");
    Ok(())
}

#[test]
fn only_endpoints_that_work_count() -> Result<()> {
    let mut first = Tool::PulumiBench.start()?;
    first.apply(&Program { inputs: isolated("first"), ..Program::default() })?.success()?;
    let mut second = Tool::PulumiBench.start_on(first.simulator())?;
    let program = Program { inputs: isolated("second"), ..Program::default() }.with("network.vpcEndpoints", "none");
    for (state, counts) in [
        ("pending", true),
        ("Partial", true),
        ("deleting", false),
        ("failed", false),
        ("Rejected", false),
        ("expired", false),
        ("pendingAcceptance", false),
    ] {
        first.simulator().with(|world| {
            let endpoints = world.places.values_mut().flat_map(|region| region.kind("vpc-endpoint").values_mut());
            endpoints.for_each(|endpoint| endpoint["state"] = json!(state));
        });
        let output = second.preview(&program)?.success()?.text;
        assert_eq!(output.contains("has no endpoints for"), !counts, "{state}: {output}");
    }
    Ok(())
}
