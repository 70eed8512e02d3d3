//! One short sequence for each way in which a cluster was lost or changed behind a user's back.

use anyhow::{Context as _, Result, ensure};
use fake_aws::Effect;

use super::aws::{Cut, Knob};
use super::client::{Order, Protocol};
use super::ledger::{BESIDE, Command, ELSEWHERE, HERE, Ledger, destroy, killed_up, up};
use super::{broken, told};
use starburst_tests::support::pulumi::{Bench, REGION};
use starburst_tests::support::pulumi::{created, three_workers};

fn replaced(order: Order, dependent_fails: bool) -> Command {
    Command::Replace { at: HERE, order, dependent_fails, cut: None }
}

/// Returns how often a cluster was created.
fn creations(ledger: &Ledger) -> usize {
    let calls = ledger.aws.simulator.calls().into_iter().filter(|call| call.outcome == "ok");
    calls.filter(|call| call.action == "CreateChangeSet" && call.params["ChangeSetType"] == "CREATE").count()
}

/// Runs the commands over both protocols, and fails if they break a rule.
async fn both(commands: &[Command]) -> Result<()> {
    let mut failed = Vec::new();
    for protocol in Protocol::ALL {
        let found = broken(protocol, commands).await?;
        if !found.is_empty() {
            failed.push(format!("{protocol:?}:{}", told(&found)));
        }
    }
    ensure!(failed.is_empty(), "{}", failed.join("\n"));
    Ok(())
}

#[tokio::test]
async fn a_second_state_takes_no_cluster_over_and_destroys_none() -> Result<()> {
    both(&[up(HERE), up(ELSEWHERE), destroy(1)]).await
}

#[tokio::test]
async fn two_resources_of_one_name_are_not_one_cluster() -> Result<()> {
    both(&[up(HERE), up(BESIDE), Command::Remove { at: BESIDE, cut: None }]).await
}

#[tokio::test]
async fn a_forced_replacement_makes_another_cluster_or_is_refused() -> Result<()> {
    both(&[up(HERE), replaced(Order::CreateFirst, false)]).await
}

#[tokio::test]
async fn a_forced_replacement_that_deletes_first_makes_another_cluster() -> Result<()> {
    for protocol in Protocol::ALL {
        let mut ledger = Ledger::new(protocol).await?;
        ledger.run(&up(HERE)).await;
        ledger.run(&replaced(Order::DeleteFirst, false)).await;
        ensure!(ledger.report.errors.is_empty(), "{protocol:?}: {:?}", ledger.report.errors);
        assert_eq!(creations(&ledger), 2, "{protocol:?}");
    }
    Ok(())
}

#[tokio::test]
async fn delayed_delete_keeps_the_new_cluster() -> Result<()> {
    both(&[up(HERE), replaced(Order::CreateFirst, true), up(HERE)]).await
}

#[tokio::test]
async fn an_ignored_worker_count_is_not_applied() -> Result<()> {
    let (turned, ignored) = (vec![Knob::Workers, Knob::Team], vec![Knob::Workers]);
    both(&[up(HERE), Command::Up { at: HERE, turned, ignored, cut: None }]).await
}

#[tokio::test]
async fn workers_that_others_added_stay_where_the_program_ignores_their_number() -> Result<()> {
    for protocol in Protocol::ALL {
        let mut ledger = Ledger::new(protocol).await?;
        ledger.run(&up(HERE)).await;
        ensure!(ledger.aws.simulator.set_group_size(REGION, "Workers", 3, 3, 3), "there is a group of workers");
        ledger.run(&Command::Refresh { state: 0 }).await;
        let (turned, ignored) = (vec![Knob::Team], vec![Knob::Workers]);
        ledger.run(&Command::Up { at: HERE, turned, ignored, cut: None }).await;
        assert_eq!((ledger.report.errors, ledger.aws.workers()), (vec![], Some(3)), "{protocol:?}");
    }
    Ok(())
}

#[tokio::test]
async fn reused_plugin_deletes_a_resumed_cluster() -> Result<()> {
    // The engine was killed, not the plugin: one process sees the create of both runs, then the deletion.
    let (bench, program) = (Bench::new().await?, three_workers());
    bench.simulator.fault("cloudformation", "ExecuteChangeSet", 0, 1, Effect::HoldAfter);
    tokio::select! {
        biased;
        () = bench.simulator.until_held(1) => {}
        made = bench.create(&program) => anyhow::bail!("it ended before: {made:?}"),
    }
    let joined = created(&bench, &program).await?;
    bench.delete(&joined).await.map_err(|status| anyhow::anyhow!("{status}"))?;
    ensure!(bench.refresh(&joined).await?.is_none(), "the destroy went well, and the cluster lives");
    Ok(())
}

#[tokio::test]
async fn a_killed_create_is_joined_while_it_runs() -> Result<()> {
    for protocol in Protocol::ALL {
        let mut ledger = Ledger::new(protocol).await?;
        ledger.run(&killed_up(HERE, Cut::Request)).await;
        ledger.run(&up(HERE)).await;
        ensure!(ledger.report.errors.is_empty(), "{protocol:?}: {:?}", ledger.report.errors);
        ledger.stack(HERE).with_context(|| format!("{protocol:?}: the state has no cluster"))?;
        assert_eq!(creations(&ledger), 1, "{protocol:?}");
        ledger.end().await;
        assert_eq!(ledger.broken, [], "{protocol:?}");
        assert_eq!(ledger.aws.living(), [], "{protocol:?}");
    }
    Ok(())
}

#[tokio::test]
async fn finished_killed_create_is_adopted_or_reported() -> Result<()> {
    both(&[killed_up(HERE, Cut::Request), Command::Pause, up(HERE)]).await
}

#[tokio::test]
async fn a_killed_create_belongs_to_one_state_in_the_end() -> Result<()> {
    both(&[killed_up(HERE, Cut::Request), up(ELSEWHERE), up(HERE)]).await
}

#[tokio::test]
async fn a_killed_update_is_joined_by_the_next_apply() -> Result<()> {
    let turned = vec![Knob::Workers];
    both(&[up(HERE), Command::Up { at: HERE, turned, ignored: vec![], cut: Some(Cut::Request) }, up(HERE)]).await
}

#[tokio::test]
async fn a_renamed_cluster_stays_the_same() -> Result<()> {
    for protocol in Protocol::ALL {
        let mut ledger = Ledger::new(protocol).await?;
        for command in [up(HERE), Command::Rename { at: HERE }, up(HERE)] {
            ledger.run(&command).await;
        }
        ensure!(ledger.report.errors.is_empty(), "{protocol:?}: {:?}", ledger.report.errors);
        assert_eq!(creations(&ledger), 1, "{protocol:?}");
        ledger.end().await;
        assert_eq!(ledger.broken, [], "{protocol:?}");
    }
    Ok(())
}
