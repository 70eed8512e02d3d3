//! A killed run is repeated with a different secret. Both runs have the same token, but the new secret must still reach
//! the stack.

use anyhow::{Context, Result, ensure};
use fake_aws::{Effect, World};
use serde_json::json;
use starburst_provider::pulumi::wire::diff_response::DiffChanges;

use super::{canary, with_secrets};
use starburst_tests::support::pulumi::REGION;
use starburst_tests::support::pulumi::{Bench, STACK};
use starburst_tests::support::pulumi::{created, updated};

/// Reads a parameter from the simulator's state, because the API hides secret values.
fn parameter(simulator: &World, name: &str) -> String {
    simulator.with(|state| {
        let stacks = state.places.values().flat_map(|region| region.stacks.values());
        let found = stacks.filter(|stack| stack.name == STACK && stack.deleted.is_none());
        found.filter_map(|stack| stack.config.parameters.get(name)).map(|value| format!("{value:?}")).collect()
    })
}

fn updates(simulator: &World) -> usize {
    let starts = simulator.events(REGION, STACK).into_iter().filter(|(id, ..)| id == STACK);
    starts.filter(|(_, status, _)| status == "UPDATE_IN_PROGRESS").count()
}

#[tokio::test]
async fn a_create_that_was_killed_ends_with_the_secret_of_its_rerun() -> Result<()> {
    for (word, changes) in [("summer", 0), ("winter", 2)] {
        let mut bench = Bench::new().await?;
        bench.simulator.fault("cloudformation", "ExecuteChangeSet", 0, 1, Effect::HoldAfter);
        let first = with_secrets("summer", 1);
        tokio::select! {
            biased;
            () = bench.simulator.until_held(1) => {}
            ended = created(&bench, &first) => anyhow::bail!("it ended: {ended:?}"),
        }
        bench.restart().await?;
        let program = with_secrets(word, 1);
        let stored = created(&bench, &program).await?;
        assert_eq!(updates(&bench.simulator), changes, "{word}");
        let sent = parameter(&bench.simulator, "ExternalRdbmsMetastorePassword");
        ensure!(sent.contains(&canary(word, 2)), "{word}: {sent}");
        let inputs = bench.checked(Some(&stored.inputs), &program).await?;
        let fresh = bench.refresh(&stored).await?.context("it is there")?;
        assert_eq!(fresh.inputs, stored.inputs, "{word}");
        let diff = bench.diff(&fresh, &inputs).await?;
        assert_eq!(diff.changes(), DiffChanges::DiffNone, "{word}: {:?}", diff.diffs);
        // The stored secrets revision matches the stack's, so an unrelated change does not bump it and replace nodes.
        let counted = parameter(&bench.simulator, "MetastoreSecretsRevision");
        let mut tagged = program.clone();
        tagged["stack"] = json!({ "tags": { "team": "data" } });
        updated(&bench, &fresh, &tagged).await?;
        assert_eq!(parameter(&bench.simulator, "MetastoreSecretsRevision"), counted, "{word}");
    }
    Ok(())
}

#[tokio::test]
async fn an_update_that_was_killed_ends_with_the_secret_of_its_rerun() -> Result<()> {
    let mut bench = Bench::new().await?;
    let stored = created(&bench, &with_secrets("summer", 1)).await?;
    bench.simulator.fault("cloudformation", "ExecuteChangeSet", 0, 1, Effect::HoldAfter);
    let first = with_secrets("autumn", 1);
    tokio::select! {
        biased;
        () = bench.simulator.until_held(1) => {}
        ended = updated(&bench, &stored, &first) => anyhow::bail!("it ended: {ended:?}"),
    }
    bench.restart().await?;
    updated(&bench, &stored, &with_secrets("winter", 1)).await?;
    let sent = parameter(&bench.simulator, "ExternalRdbmsMetastorePassword");
    ensure!(sent.contains(&canary("winter", 2)), "{sent}");
    Ok(())
}
