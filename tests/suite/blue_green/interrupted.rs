//! A blue/green update under load is killed, canceled or rolled back at each of its steps.

use anyhow::{Context, Result, ensure};
use fake_aws::World;
use serde_json::{Value as Json, json};
use starburst_tests::support::model_world::run_until;
use starburst_tests::support::pulumi::{Bench, REGION, STACK, Stored, created, failed, updated};
use starburst_tests::support::with;

use super::{MINUTE, generations, no_query_was_lost, old, start_load, upgraded};
use crate::kill_matrix::points::settled;
use crate::rolling::world::pass;

/// A step of the update, and a test for the simulator's state once it has begun.
type Step = (&'static str, fn(&World) -> bool);

const BOOT: Step = ("workers boot", |simulator| generations(simulator).len() == 4);
const HANDOVER: Step =
    ("handover", |simulator| simulator.with(|state| state.clusters.values().any(|one| one.serving == 1)));
const STEPS: [Step; 5] = [
    ("slots", |simulator| simulator.stack_status(REGION, STACK).as_deref() == Some("UPDATE_IN_PROGRESS")),
    ("coordinators boot", |simulator| generations(simulator).len() == 3),
    BOOT,
    HANDOVER,
    ("deletion", |simulator| {
        simulator
            .with(|state| state.places.values().flat_map(|region| region.groups.values()).any(|group| group.deleting))
    }),
];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Interruption {
    Kill,
    CtrlC,
    /// Ctrl-C with `stack.onInterrupt: cancelUpdate`.
    Cancel,
    /// A kill, and then CancelUpdateStack in the console.
    Rollback,
}

fn program(how: Interruption) -> Json {
    let policy = if how == Interruption::Cancel { "cancelUpdate" } else { "detach" };
    with(upgraded(&old(), 483), "/stack/onInterrupt", json!(policy))
}

/// Returns a cluster whose update was interrupted, and the state that the client has.
async fn interrupted((_, has_begun): Step, how: Interruption, hooks_hold: bool) -> Result<(Bench, Stored)> {
    let mut bench = Bench::new().await?;
    let mut stored = created(&bench, &old()).await?;
    let (simulator, program, before) = (bench.simulator.clone(), program(how), stored.clone());
    settled(&simulator)?;
    simulator.settings(|settings| settings.deletion_waits_for_hook = hooks_hold);
    start_load(&simulator);
    let mut update = Box::pin(bench.update(&before, &program));
    run_until(&simulator, &mut update, || has_begun(&simulator)).await?;
    if matches!(how, Interruption::CtrlC | Interruption::Cancel) {
        bench.provider().cancel();
        stored = failed((&mut update).await?)?.partial.unwrap_or(stored);
    }
    drop(update);
    bench.restart().await?;
    if how == Interruption::Rollback {
        // AWS refuses this once the update is final.
        simulator.call("cloudformation", "CancelUpdateStack", json!({ "StackName": STACK })).ok();
        pass(&simulator, 5_000);
    }
    Ok((bench, stored))
}

async fn at_each_step(how: Interruption) -> Result<()> {
    for (step, waits) in STEPS.into_iter().flat_map(|step| [(step, true), (step, false)]) {
        let run = async {
            let (bench, stored) = interrupted(step, how, waits).await?;
            if waits {
                pass(&bench.simulator, 30 * MINUTE);
                ensure!(generations(&bench.simulator).len() == 2, "the nodes did not finish by themselves");
            }
            updated(&bench, &stored, &program(how)).await?;
            ensure!(generations(&bench.simulator) == [1, 1], "{:?}", generations(&bench.simulator));
            no_query_was_lost(&bench.simulator)
        };
        run.await.with_context(|| format!("at {}, the next run waits: {waits}", step.0))?;
    }
    Ok(())
}

#[tokio::test]
async fn a_kill_fails_no_query() -> Result<()> {
    at_each_step(Interruption::Kill).await
}

#[tokio::test]
async fn ctrl_c_fails_no_query() -> Result<()> {
    at_each_step(Interruption::CtrlC).await?;
    at_each_step(Interruption::Cancel).await
}

#[tokio::test]
async fn a_rollback_fails_no_query() -> Result<()> {
    at_each_step(Interruption::Rollback).await
}

#[tokio::test]
async fn another_program_after_a_kill_needs_a_refresh() -> Result<()> {
    let (bench, stored) = interrupted(HANDOVER, Interruption::Kill, false).await?;
    let new_secrets = with(upgraded(&old(), 483), "/stack/secretsRefresh", json!("again"));
    for other in [with(old(), "/ec2/workerCount", json!(4)), upgraded(&old(), 478), new_secrets] {
        let error = failed(bench.update(&stored, &other).await?)?.text;
        ensure!(error.contains("SB3017"), "{error}");
    }
    let refreshed = bench.refresh(&stored).await?.context("a cluster")?;
    updated(&bench, &refreshed, &upgraded(&old(), 478)).await?;
    assert_eq!(generations(&bench.simulator), [2, 2]);
    no_query_was_lost(&bench.simulator)
}

#[tokio::test]
async fn another_release_after_ctrl_c_gets_free_slots() -> Result<()> {
    for (how, generation) in [(Interruption::CtrlC, 2), (Interruption::Cancel, 1)] {
        let (bench, stored) = interrupted(BOOT, how, false).await?;
        let stored = bench.refresh(&stored).await?.context("a cluster")?;
        updated(&bench, &stored, &upgraded(&old(), 478)).await?;
        assert_eq!(generations(&bench.simulator), [generation; 2]);
        no_query_was_lost(&bench.simulator)?;
    }
    Ok(())
}

#[tokio::test]
async fn the_old_program_after_a_kill_does_not_restart_the_new_nodes() -> Result<()> {
    let (bench, stored) = interrupted(BOOT, Interruption::Kill, false).await?;
    pass(&bench.simulator, 30 * MINUTE);
    let program = with(old(), "/monitoring/logRetentionDays", json!(7));
    ensure!(failed(bench.update(&stored, &program).await?)?.text.contains("SB3017"));
    no_query_was_lost(&bench.simulator)
}

#[tokio::test]
async fn the_old_release_after_ctrl_c_is_previewed_and_fails_no_query() -> Result<()> {
    for (step, how, generation) in
        [(BOOT, Interruption::CtrlC, 2), (HANDOVER, Interruption::CtrlC, 2), (BOOT, Interruption::Cancel, 0)]
    {
        let (bench, stored) = interrupted(step, how, false).await?;
        ensure!(bench.diff(&stored, &stored.inputs).await?.detailed_diff.contains_key("presto.version"));
        updated(&bench, &stored, &upgraded(&old(), 476)).await?;
        assert_eq!(generations(&bench.simulator), [generation; 2]);
        no_query_was_lost(&bench.simulator)?;
    }
    Ok(())
}

#[tokio::test]
async fn a_state_that_missed_the_rollback_needs_a_refresh() -> Result<()> {
    let (bench, stored) = interrupted(BOOT, Interruption::Kill, false).await?;
    let ahead = bench.refresh(&stored).await?.context("a cluster")?;
    ensure!(bench.simulator.call("cloudformation", "CancelUpdateStack", json!({ "StackName": STACK })).is_ok());
    pass(&bench.simulator, 10 * MINUTE);
    ensure!(failed(bench.update(&ahead, &upgraded(&old(), 483)).await?)?.text.contains("SB3017"));
    no_query_was_lost(&bench.simulator)
}

#[tokio::test]
async fn a_destroy_after_a_kill_leaves_no_group() -> Result<()> {
    for step in [BOOT, HANDOVER] {
        let (bench, stored) = interrupted(step, Interruption::Kill, true).await?;
        bench.delete(&stored).await?;
        assert_eq!(generations(&bench.simulator), [0; 0]);
    }
    Ok(())
}
