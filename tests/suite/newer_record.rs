//! Both front ends reject private state written by a newer plugin in every call, before calling AWS.

use anyhow::{Context, Result, ensure};
use serde_json::{Value as Json, json};
use starburst_core::cluster::STATE_KEY;
use starburst_tests::support::pulumi::{self, Bench, created};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::{terraform, with};

/// The second has a field of a different type, so it cannot be parsed in the current format.
const RECORDS: [&str; 2] = [r#"{"version":2}"#, r#"{"version":2,"derived":[1]}"#];

fn refused(call: &str, answer: impl std::fmt::Debug) -> Result<()> {
    let output = format!("{answer:?}");
    ensure!(output.contains("the state was written in format 2"), "{call}: {output}");
    Ok(())
}

#[tokio::test]
async fn pulumi_refuses_it_in_every_call() -> Result<()> {
    let bench = Bench::instant().await?;
    let mut stored = created(&bench, &pulumi::three_workers()).await?;
    let inputs = with(stored.inputs.clone(), "/ec2/workerCount", json!(4));
    bench.simulator.clear_calls();
    for record in RECORDS {
        stored.outputs[STATE_KEY] = json!(record);
        refused("diff", bench.diff(&stored, &inputs).await)?;
        refused("preview", bench.update_with(&stored, &inputs, true).await)?;
        refused("update", bench.update_with(&stored, &inputs, false).await)?;
        refused("refresh", bench.refresh(&stored).await)?;
        refused("delete", bench.delete(&stored).await)?;
    }
    assert_eq!(bench.simulator.calls().len(), 0);
    Ok(())
}

#[tokio::test]
async fn terraform_refuses_it_in_every_command() -> Result<()> {
    let mut bench = TerraformBench::instant().await?;
    let config = terraform::three_workers();
    bench.apply(&config).await?;
    let mut stored = bench.stored().context("a state")?;
    bench.simulator.clear_calls();
    for record in RECORDS {
        let private: Json = serde_json::from_slice(&stored.private)?;
        stored.private = serde_json::to_vec(&with(private, "/record", json!(record)))?;
        bench.store(Some(stored.clone()));
        refused("plan", bench.try_plan(&config).await?.diagnostics)?;
        refused("apply", bench.try_apply(&config).await?.diagnostics)?;
        refused("refresh", bench.try_refresh().await?.diagnostics)?;
        refused("destroy", bench.try_destroy().await?.diagnostics)?;
    }
    assert_eq!(bench.simulator.calls().len(), 0);
    Ok(())
}
