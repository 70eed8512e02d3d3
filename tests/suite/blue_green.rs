//! Blue/green updates on the simulator, with both clients and under load.

mod interrupted;
pub mod preview;

use anyhow::{Result, ensure};
use fake_aws::cluster::Load;
use fake_aws::settings::Opposite;
use fake_aws::{NodeFate, World};
use serde_json::{Value as Json, json};
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;
use crate::rolling::world::{instances, pass};

const MINUTE: i64 = 60_000;

fn old() -> Json {
    with(named_cluster(), "/presto/version", json!(476))
}

/// Returns the program with the strategy, a check and this release.
fn upgraded(program: &Json, release: u32) -> Json {
    let program = with(program.clone(), "/ec2/rollingUpdate/strategy", json!("blueGreen"));
    with(with(program, "/presto/version", json!(release)), "/presto/checks", json!(["SELECT 1"]))
}

/// Returns the generations of all groups.
fn generations(simulator: &World) -> Vec<u32> {
    let generation = |name: &String| fake_aws::cluster::blue_green::generation(name);
    simulator.with(|state| state.places.values().flat_map(|region| region.groups.keys()).map(generation).collect())
}

fn start_load(simulator: &World) {
    simulator.load(REGION, STACK, Some(Load::default()));
    pass(simulator, 2 * MINUTE);
    simulator.observe(REGION, STACK);
}

fn no_query_was_lost(simulator: &World) -> Result<()> {
    pass(simulator, 5 * MINUTE);
    let seen = simulator.observed(REGION, STACK);
    ensure!(seen.finished > 20 && seen.refused == 0 && seen.failed.is_empty() && seen.cut_off.is_empty(), "{seen:?}");
    Ok(())
}

async fn succeeds(both: &mut Both, program: &Json) -> Result<()> {
    let outcome = both.apply(program).await?;
    ensure!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    Ok(())
}

/// Only the plugin deletes groups here. Otherwise timing would decide who does, and the clients' calls would differ.
async fn created(program: &Json) -> Result<Both> {
    let mut both = Both::new().await?;
    both.simulators().iter().for_each(|simulator| simulator.settings(|settings| settings.nodes_delete_groups = false));
    succeeds(&mut both, program).await?;
    Ok(both)
}

#[tokio::test]
async fn no_query_fails_whether_or_not_hooks_hold_in_a_deletion() -> Result<()> {
    for hooks_hold in [true, false] {
        let mut both = created(&old()).await?;
        let url = both.state()?["coordinator_url"].take();
        for simulator in both.simulators() {
            simulator.settings(|settings| settings.deletion_waits_for_hook = hooks_hold);
            start_load(&simulator);
        }
        let release = upgraded(&old(), 483);
        let larger = with(release.clone(), "/ec2/coordinatorInstanceType", json!("r5.4xlarge"));
        // Without the strategy the groups keep their names.
        let plain = with(larger.clone(), "/ec2/rollingUpdate/strategy", json!("rolling"));
        for (program, generation) in [(&release, 1), (&larger, 2), (&plain, 2)] {
            succeeds(&mut both, program).await?;
            for simulator in both.simulators() {
                assert_eq!(generations(&simulator), [generation; 2]);
                no_query_was_lost(&simulator)?;
            }
            both.refresh().await?;
            succeeds(&mut both, program).await?;
            assert_eq!((both.changes(), &both.state()?["coordinator_url"]), (vec![], &url));
        }
        both.destroy().await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_failure_leaves_the_old_nodes_and_the_next_attempt_succeeds() -> Result<()> {
    for (rollback_retains, hooks_hold) in [(true, true), (false, true), (false, false)] {
        let (mut both, program) = (created(&old()).await?, upgraded(&old(), 483));
        for simulator in both.simulators() {
            simulator
                .settings(|all| (all.rollback_retains, all.deletion_waits_for_hook) = (rollback_retains, hooks_hold));
            start_load(&simulator);
        }
        let before = both.simulators().map(|simulator| nodes(&simulator));
        for group in ["Coordinators", "Workers"] {
            both.simulators().iter().for_each(|simulator| simulator.node_fate(group, NodeFate::Fails, 1));
            assert_eq!(both.apply(&program).await?, Outcome::failed("SB4001"));
            assert_eq!(both.simulators().map(|simulator| nodes(&simulator)), before);
            both.refresh().await?;
        }
        succeeds(&mut both, &program).await?;
        both.simulators().iter().try_for_each(|simulator| no_query_was_lost(simulator))?;
    }
    Ok(())
}

#[tokio::test]
async fn a_failed_check_is_named_with_its_error() -> Result<()> {
    let mut both = created(&old()).await?;
    both.terraform.simulator.settings(|settings| settings.check_problem = "Table 'a.b.c' does not exist".into());
    let applied = both.terraform.failing_apply(&both.config(&upgraded(&old(), 483))).await?;
    let errors: String = applied.diagnostics.iter().filter(|one| one.is_error).map(|one| one.text()).collect();
    says(&errors, &["presto.checks[0]: Table 'a.b.c' does not exist"])
}

#[tokio::test]
async fn unchecked_nodes_get_no_query_even_if_cloudformation_does_not_wait_for_them() -> Result<()> {
    let mut both = created(&old()).await?;
    for simulator in both.simulators() {
        simulator.settings(|all| {
            (all.opposites, all.check_problem) = (vec![Opposite::ReplacementSkipsSignals], "no".into())
        });
        start_load(&simulator);
    }
    let program = upgraded(&old(), 483);
    assert_eq!(both.apply(&program).await?, Outcome::failed("SB4009"));
    both.simulators().iter().try_for_each(|simulator| no_query_was_lost(simulator))?;
    says(&both.previewed(&program).await?, &["two sets of nodes are running"])?;
    both.destroy().await?;
    assert_eq!(generations(&both.pulumi.simulator), [0; 0]);
    Ok(())
}

#[tokio::test]
async fn the_new_group_keeps_the_size_that_scaling_or_operators_chose() -> Result<()> {
    let scaling = json!({ "minWorkers": 1, "maxWorkers": 9, "idleStop": "30m" });
    let elastic = with(with(old(), "/ec2/autoScaling", scaling), "/ec2/spot/percentage", json!(50));
    let external = with(old(), "/ec2/workerScaling", json!("external"));
    let empty = with(old(), "/ec2/workerCount", json!(0));
    for (program, live, after) in
        [(&elastic, 7, 7), (&elastic, 0, 1), (&external, 7, 7), (&external, 0, 0), (&empty, 0, 0)]
    {
        let mut both = created(&upgraded(program, 476)).await?;
        for simulator in both.simulators().iter().filter(|_| program != &empty) {
            simulator.set_group_size(REGION, "Workers", 0, live, 9);
            // After five minutes, scaling would remove the idle workers.
            pass(simulator, 3 * MINUTE);
        }
        succeeds(&mut both, &upgraded(program, 483)).await?;
        let workers = instances(&both.pulumi.simulator, "Workers").iter().filter(|node| node.counts()).count();
        assert_eq!((generations(&both.pulumi.simulator), workers), (vec![1, 1], after), "{live} of {program}");
    }
    Ok(())
}

/// The update takes the old worker's permission to read its script.
#[tokio::test]
async fn an_idle_cluster_boots_its_old_worker_before_the_update() -> Result<()> {
    let program = with(old(), "/ec2/autoScaling", json!({ "minWorkers": 1, "maxWorkers": 9, "idleStop": "30m" }));
    let mut both = created(&upgraded(&program, 476)).await?;
    for simulator in both.simulators() {
        simulator.set_group_size(REGION, "Workers", 0, 0, 9);
        pass(&simulator, 3 * MINUTE);
    }
    succeeds(&mut both, &upgraded(&program, 483)).await?;
    let calls = both.terraform.calls();
    let time_of =
        |action| calls.iter().rfind(|(_, call)| call.action == action).map(|(_, call)| call.at.0).expect(action);
    let waited = time_of("ExecuteChangeSet") - time_of("UpdateAutoScalingGroup");
    ensure!((100_000..4 * MINUTE).contains(&waited), "the update waited {waited} ms for a boot of 100 s");
    Ok(())
}

#[tokio::test]
async fn change_sets_hosted_templates_secrets_and_standbys_work_too() -> Result<()> {
    for (pointer, value) in [
        ("/stack/preview", json!("changeSet")),
        ("/stack/assetBucket", json!(fake_aws::seed::BUCKET)),
        ("/alluxio/secretProperties", json!({ "a.key": "canary" })),
        ("/ec2/haCoordinatorCount", json!(5)),
        ("/stack/onFailure", json!("keep")),
    ] {
        let program = with(old(), pointer, value);
        let mut both = created(&program).await?;
        both.simulators().iter().for_each(|simulator| start_load(simulator));
        for release in [483, 476] {
            succeeds(&mut both, &upgraded(&program, release)).await.map_err(|error| error.context(pointer))?;
        }
        assert_eq!(generations(&both.pulumi.simulator), [2, 2]);
        both.simulators().iter().try_for_each(|simulator| no_query_was_lost(simulator))?;
    }
    Ok(())
}

#[tokio::test]
async fn an_imported_cluster_continues_with_the_next_generation() -> Result<()> {
    let mut both = created(&old()).await?;
    succeeds(&mut both, &upgraded(&old(), 483)).await?;
    both.import(STACK).await?;
    succeeds(&mut both, &upgraded(&old(), 476)).await?;
    assert_eq!(generations(&both.pulumi.simulator), [2, 2]);
    Ok(())
}

#[tokio::test]
async fn the_drain_timeout_ends_the_handover() -> Result<()> {
    let mut both = created(&old()).await?;
    for simulator in both.simulators() {
        simulator.observe(REGION, STACK);
        ensure!(simulator.endless_query(REGION, STACK, &instances(&simulator, "Workers")[0].id));
    }
    let began = both.pulumi.simulator.now();
    succeeds(&mut both, &upgraded(&old(), 483)).await?;
    ensure!(both.pulumi.simulator.now().0 - began.0 > 30 * MINUTE, "the query got less than the drain timeout");
    assert_eq!(both.pulumi.simulator.observed(REGION, STACK).running, 0);
    Ok(())
}

#[tokio::test]
async fn a_public_address_starts_at_the_serving_slot_and_is_never_associated_again() -> Result<()> {
    let open = with(old(), "/presto/allowExternalAccessOnHttp", json!(true));
    let open = with(open, "/presto/externalAccessCidrs", json!(["203.0.113.0/24"]));
    let mut both = created(&old()).await?;
    succeeds(&mut both, &upgraded(&old(), 483)).await?;
    for release in [483, 476] {
        succeeds(&mut both, &upgraded(&open, release)).await?;
        both.pulumi.simulator.with(|state| {
            let stack = state.places.values().flat_map(|region| region.stacks.values()).next().expect("a stack");
            let association = &stack.resources["PublicAddressAssociation"];
            assert_eq!(association.properties["NetworkInterfaceId"], stack.resources["GreenSlot1"].physical);
            assert_eq!(association.status, "CREATE_COMPLETE");
        });
    }
    Ok(())
}
