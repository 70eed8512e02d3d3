//! Rolling updates that fail in AWS or on the new nodes. They must roll back, restore the old capacity and report the
//! cause, without failing a query.

use anyhow::{Result, ensure};
use fake_aws::cluster::Load;
use fake_aws::settings::Opposite;
use fake_aws::{NodeFate, World, seed};
use serde_json::{Value as Json, json};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, updated};
use starburst_tests::support::released::Scenario;
use starburst_tests::support::with;

use super::workers;
use super::world::{self, Rolled, instances, loaded, pass, put_under_load, roll};

/// Checks the state after a failed rolling update of three workers, and returns the error message.
fn rolled_back(rolled: &Rolled, simulator: &World) -> Result<String> {
    let Err(apply_failure) = &rolled.result else { anyhow::bail!("the update goes well") };
    ensure!(rolled.status == "UPDATE_ROLLBACK_COMPLETE", "{}: {}", rolled.status, apply_failure.text);
    ensure!(apply_failure.partial.is_none(), "the state stays as it is");
    let was = &rolled.before[0];
    let same = rolled.after.iter().filter(|now| now.kind == was.kind && now.template == was.template);
    ensure!(same.count() == 3 && rolled.after.len() == 3, "the old capacity is not there: {:?}", rolled.after);
    ensure!(rolled.report.failed.is_empty(), "{:?}", rolled.report.failed);
    let of_roll = simulator.calls().into_iter().filter(|call| call.params["ChangeSetType"] == "UPDATE").count();
    ensure!(of_roll == 1, "one update is asked for, not {of_roll}");
    Ok(apply_failure.text.clone())
}

/// `floor` is the minimum number of workers in service.
async fn broken(pointer: &str, value: Json, named: &str, floor: usize, prime: impl Fn(&World)) -> Result<()> {
    for (waits, opposite) in [(true, None), (false, None), (true, Some(Opposite::RollbackInReverse))] {
        let (bench, stored) = loaded(&workers(3), waits).await?;
        bench.simulator.settings(|settings| settings.opposites.extend(opposite));
        prime(&bench.simulator);
        let rolled = roll(&bench, &stored, &with(workers(3), pointer, value.clone())).await?;
        let text = rolled_back(&rolled, &bench.simulator)?;
        ensure!(rolled.report.cut_off.is_empty(), "{:?}", rolled.report.cut_off);
        ensure!(rolled.report.workers >= floor, "only {} workers in service", rolled.report.workers);
        ensure!(text.contains(named), "{named} is not named: {text}");
    }
    Ok(())
}

#[tokio::test]
async fn a_type_without_capacity_rolls_back_and_costs_no_query() -> Result<()> {
    let kind = json!("r5.4xlarge");
    broken("/ec2/workerInstanceType", kind, "ec2.workerInstanceType", 3, |simulator| {
        simulator.no_capacity("r5.4xlarge")
    })
    .await
}

#[tokio::test]
async fn an_image_that_is_gone_rolls_back_and_costs_no_query() -> Result<()> {
    let text = format!("The image id '[{}]' does not exist", seed::OLD_X86);
    broken("/ec2/workerImageId", json!(seed::OLD_X86), "ec2.workerImageId", 3, |simulator| {
        simulator.fail_launches("Workers", &text, 6)
    })
    .await
}

#[tokio::test]
async fn a_configuration_with_which_a_node_does_not_boot_rolls_back_and_costs_no_query() -> Result<()> {
    let uri = json!("s3://analytics-data/worker.zip");
    let named = "the last lines of its log:\n    step: starting Presto\n";
    // The rollback sets the size back first, which must remove the failed worker and no healthy one.
    broken("/presto/workerConfiguration", uri, named, 3, |simulator| simulator.node_fate("Workers", NodeFate::Fails, 1))
        .await
}

/// The rollback of an upgrade restores the termination policy of the old version, which removes the oldest worker.
#[tokio::test]
async fn a_failed_upgrade_removes_the_failed_worker_and_keeps_the_healthy_ones() -> Result<()> {
    for (count, waits) in [(1, true), (1, false), (3, true)] {
        let bench = Bench::new().await?;
        let (stored, program) = bench.replay(4, Scenario::Plain)?;
        let program = with(program, "/ec2/workerCount", json!(count));
        let stored = updated(&bench, &stored, &program).await?;
        put_under_load(&bench, waits)?;
        bench.simulator.node_fate("Workers", NodeFate::Fails, 1);
        let rolled = roll(&bench, &stored, &with(program, "/stack/templateVersion", json!("latest"))).await?;
        ensure!(rolled.status == "UPDATE_ROLLBACK_COMPLETE", "{}", rolled.status);
        let [before, after] =
            [&rolled.before, &rolled.after].map(|all| all.iter().map(|one| &one.id).collect::<Vec<_>>());
        ensure!(before == after, "the workers were {before:?}, and are {after:?}");
    }
    Ok(())
}

/// Control for the other tests: shows that the simulator does detect failed queries.
#[tokio::test]
async fn a_worker_that_is_killed_costs_queries_and_is_replaced() -> Result<()> {
    let (bench, _) = loaded(&workers(3), true).await?;
    let simulator = &bench.simulator;
    simulator.observe(REGION, STACK);
    let victim = instances(simulator, "Workers")[0].id.clone();
    let killed = simulator.call("ec2", "TerminateInstances", json!({ "InstanceId": [victim] }));
    killed.map_err(|error| anyhow::anyhow!("{error}"))?;
    pass(simulator, 900_000);
    let report = simulator.observed(REGION, STACK);
    ensure!(!report.failed.is_empty(), "a killed worker costs no query");
    ensure!(report.workers == 2, "{} in service at least", report.workers);
    let now = instances(simulator, "Workers");
    ensure!(now.len() == 3 && now.iter().all(|instance| instance.id != victim), "{now:?}");
    Ok(())
}

#[tokio::test]
async fn operations_tolerate_stale_reads() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| settings.lag = 20_000);
    let stored = created(&bench, &workers(3)).await?;
    bench.simulator.load(REGION, STACK, Some(Load::default()));
    let stored = updated(&bench, &stored, &workers(5)).await?;
    let stored = updated(&bench, &stored, &with(workers(5), "/ec2/workerInstanceType", json!("r5.4xlarge"))).await?;
    world::pass(&bench.simulator, 60_000);
    let fresh = bench.refresh(&stored).await?;
    ensure!(fresh.is_some_and(|fresh| fresh.inputs == stored.inputs), "a refresh finds something else");
    bench.delete(&stored).await?;
    Ok(())
}
