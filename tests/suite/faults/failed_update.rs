//! The run after an interrupted update. Pulumi has kept the old inputs, and AWS has finished or rolled back the update.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use fake_aws::{NodeFate, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::model_world::{nodes, parameter, run_until};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, Stored, created, failed, three_workers, updated};
use starburst_tests::support::with;
use tempfile::TempDir;

use super::started;
use crate::kill_matrix::points::settled;
use crate::parity::over;

/// The inputs in which the programs differ: a plain one, one behind a derived parameter, a file and a secret.
const CHANGED: [&str; 4] =
    ["ec2.rollingUpdate.drainTimeout", "ec2.workerCount", "presto.bootstrapScript", "s3.secretKey"];

fn program(folder: &TempDir, number: u32) -> Result<Json> {
    let script = folder.path().join(format!("{number}.sh"));
    std::fs::write(&script, format!("#!/bin/bash\necho {number}\n"))?;
    let inputs = json!({
        "ec2": { "workerCount": number + 1, "rollingUpdate": { "drainTimeout": format!("{number}0m") } },
        "presto": { "bootstrapScript": script },
        "s3": { "accessKey": "access-key", "secretKey": format!("secret-key-{number}") },
        "stack": { "assetBucket": seed::BUCKET },
    });
    Ok(over(&three_workers(), &inputs))
}

/// Returns the stack's parameters for [`CHANGED`].
fn deployed(bench: &Bench) -> BTreeMap<&'static str, Json> {
    let fields = starburst_schema::FIELDS.iter().filter(|field| CHANGED.contains(&field.path));
    let names = fields.map(|field| field.parameter.map_or("Drain", |parameter| parameter.name));
    let values: BTreeMap<_, _> = names.map(|name| (name, parameter(&bench.simulator, name))).collect();
    assert!(!values.values().any(Json::is_null), "the stack lacks a parameter: {values:?}");
    values
}

/// Cancels the run once its update has begun, and returns the client's state.
async fn cancel(bench: &Bench, stored: &Stored, program: &Json) -> Result<Stored> {
    let before = started(bench, "UPDATE");
    let mut update = Box::pin(bench.update(stored, program));
    run_until(&bench.simulator, &mut update, || started(bench, "UPDATE") != before).await?;
    bench.provider().cancel();
    failed(update.await?)?.partial.context("a partial result")
}

/// Interrupts an update, lets AWS finish it or roll it back, and returns the client's state.
async fn interrupt(bench: &Bench, stored: &Stored, program: &Json, rolls_back: bool) -> Result<Stored> {
    let partial = cancel(bench, stored, program).await?;
    if rolls_back {
        ensure!(bench.simulator.call("cloudformation", "CancelUpdateStack", json!({ "StackName": STACK })).is_ok());
    }
    settled(&bench.simulator)?;
    assert_eq!(
        bench.simulator.stack_status(REGION, STACK).is_some_and(|status| status.contains("ROLLBACK")),
        rolls_back
    );
    Ok(partial)
}

async fn previewed(bench: &Bench, stored: &Stored, program: &Json) -> Result<Vec<String>> {
    let inputs = bench.checked(Some(&stored.inputs), program).await?;
    Ok(bench.diff(stored, &inputs).await?.detailed_diff.into_keys().collect())
}

#[tokio::test]
async fn the_next_program_is_previewed_and_deployed() -> Result<()> {
    let folder = TempDir::new()?;
    let (old, new) = (program(&folder, 1)?, program(&folder, 2)?);
    let partly_reverted = with(new.clone(), "/presto", old["presto"].clone());
    for (name, next) in [("old", &old), ("new", &new), ("partly reverted", &partly_reverted)] {
        let expected = Bench::instant().await?;
        created(&expected, next).await?;
        for (rolls_back, refreshes) in [(false, false), (true, false), (false, true), (true, true)] {
            let case = format!("{name}, rolls back: {rolls_back}, refreshes: {refreshes}");
            let bench = Bench::new().await?;
            let mut stored = interrupt(&bench, &created(&bench, &old).await?, &new, rolls_back).await?;
            if refreshes {
                stored = bench.refresh(&stored).await?.context("a cluster")?;
            }
            let (live, changes) = (if rolls_back { &old } else { &new }, previewed(&bench, &stored, next).await?);
            // Without a refresh, the stack can have either value.
            let may_differ = |path: &&str| {
                let pointer = format!("/{}", path.replace('.', "/"));
                !refreshes || live.pointer(&pointer) != next.pointer(&pointer)
            };
            assert_eq!(changes, Vec::from_iter(CHANGED.into_iter().filter(may_differ)), "{case}");
            let stored = updated(&bench, &stored, next).await.context(case.clone())?;
            assert_eq!(deployed(&bench), deployed(&expected), "{case}");
            ensure!(previewed(&bench, &stored, next).await?.is_empty(), "{case}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn no_node_is_replaced_for_values_that_the_stack_has() -> Result<()> {
    let folder = TempDir::new()?;
    // The cluster keeps its release when the program no longer names one.
    let (old, unpinned) = (program(&folder, 1)?, program(&folder, 2)?);
    let new = with(unpinned.clone(), "/presto/version", json!(483));
    for (rolls_back, next) in [(false, &new), (false, &unpinned), (true, &old)] {
        let bench = Bench::new().await?;
        let stored = interrupt(&bench, &created(&bench, &old).await?, &new, rolls_back).await?;
        let before = nodes(&bench.simulator);
        updated(&bench, &stored, next).await?;
        assert_eq!(nodes(&bench.simulator), before, "{next}");
    }
    Ok(())
}

#[tokio::test]
async fn a_rollback_during_the_next_run_loses_no_change() -> Result<()> {
    let (folder, bench, expected) = (TempDir::new()?, Bench::new().await?, Bench::instant().await?);
    let (old, new) = (program(&folder, 1)?, program(&folder, 2)?);
    let stored = created(&bench, &old).await?;
    bench.simulator.node_fate("Workers", NodeFate::Fails, 1);
    let stored = cancel(&bench, &stored, &new).await?;
    let corrected = with(new, "/presto", old["presto"].clone());
    updated(&bench, &stored, &corrected).await?;
    assert_eq!(started(&bench, "UPDATE_ROLLBACK"), 1);
    created(&expected, &corrected).await?;
    assert_eq!(deployed(&bench), deployed(&expected));
    Ok(())
}

#[tokio::test]
async fn the_old_program_returns_after_several_interruptions() -> Result<()> {
    let (folder, bench) = (TempDir::new()?, Bench::new().await?);
    let mut stored = created(&bench, &program(&folder, 1)?).await?;
    let expected = deployed(&bench);
    for (number, rolls_back) in [(2, false), (3, false), (1, true)] {
        stored = interrupt(&bench, &stored, &program(&folder, number)?, rolls_back).await?;
        assert_eq!(stored.outputs.to_string().matches("__failedUpdate").count(), 1, "the state must not grow");
    }
    let stored = updated(&bench, &stored, &program(&folder, 1)?).await?;
    assert_eq!(deployed(&bench), expected);
    ensure!(stored.outputs["__failedUpdate"].is_null());
    Ok(())
}
