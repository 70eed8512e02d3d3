//! The workers of a new cluster boot beside its coordinators, in both clients. Other operations keep their order.

use anyhow::{Result, ensure};
use fake_aws::NodeFate;
use serde_json::json;
use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;

/// Returns whether CloudFormation has received a coordinator's signal, in the create or since.
fn has_waited_for_coordinators(both: &Both) -> [bool; 2] {
    both.simulators().map(|simulator| {
        let events = simulator.events(REGION, STACK);
        events.iter().any(|(resource, _, reason)| resource == "Coordinators" && reason.starts_with("Received SUCCESS"))
    })
}

#[tokio::test]
async fn a_create_is_shorter_by_one_boot_and_an_update_waits_for_the_coordinators() -> Result<()> {
    let (mut parallel, mut in_turn) = (Both::new().await?, Both::new().await?);
    let mut times = Vec::new();
    for (both, on_failure) in [(&mut parallel, "rollback"), (&mut in_turn, "keep")] {
        let [simulator, _] = both.simulators();
        let begun = simulator.now();
        both.apply(&with(named_cluster(), "/stack/onFailure", json!(on_failure))).await?;
        times.push(simulator.now().0 - begun.0);
    }
    let boot = parallel.simulators()[0].with(|state| state.durations.instance_boot - state.durations.instance_running);
    ensure!(times[1] - times[0] > boot * 3 / 4, "{times:?}");
    assert_eq!([&parallel, &in_turn].map(has_waited_for_coordinators), [[false; 2], [true; 2]]);
    parallel.apply(&with(named_cluster(), "/ec2/coordinatorInstanceType", json!("r5.4xlarge"))).await?;
    assert_eq!(has_waited_for_coordinators(&parallel), [true; 2]);
    Ok(())
}

#[tokio::test]
async fn cloudformation_waits_for_the_coordinators_if_no_worker_can() -> Result<()> {
    for (input, value) in [("/ec2/workerCount", json!(0)), ("/ec2/instanceProfile", json!("analytics-nodes"))] {
        let mut both = Both::new().await?;
        both.apply(&with(named_cluster(), input, value)).await?;
        assert_eq!(has_waited_for_coordinators(&both), [true; 2], "{input}");
    }
    Ok(())
}

#[tokio::test]
async fn one_failed_coordinator_fails_the_create_with_its_own_cause() -> Result<()> {
    for coordinators in [1, 3] {
        let program = with(named_cluster(), "/ec2/haCoordinatorCount", json!(coordinators));
        let mut both = Both::new().await?;
        both.simulators().iter().for_each(|simulator| simulator.node_fate("Coordinators", NodeFate::Fails, 1));
        assert_eq!(both.apply(&program).await?, Outcome::failed("SB4001"));
        // The error advises this for a look at the nodes.
        both.apply(&with(program.clone(), "/stack/onFailure", json!("keep"))).await?;
        assert_eq!(has_waited_for_coordinators(&both), [true; 2]);

        let mut both = Both::new().await?;
        both.terraform.simulator.node_fate("Coordinators", NodeFate::Fails, 1);
        let applied = both.terraform.failing_apply(&both.config(&program)).await?;
        let errors: String = applied.diagnostics.iter().filter(|one| one.is_error).map(|one| one.text()).collect();
        says(&errors, &["Coordinators", "Presto does not answer", "the last lines of its log"])?;
        ensure!(!errors.contains("Workers") && !errors.contains("node-worker"), "{errors}");
    }
    Ok(())
}

#[tokio::test]
async fn a_timeout_of_the_first_workers_names_the_log_of_the_coordinators() -> Result<()> {
    for (silent, on_failure, is_named) in [("Coordinators", "rollback", true), ("Workers", "keep", false)] {
        let program = with(named_cluster(), "/stack/onFailure", json!(on_failure));
        let mut both = Both::new().await?;
        both.terraform.simulator.node_fate(silent, NodeFate::Silent, 1);
        let applied = both.terraform.failing_apply(&both.config(&program)).await?;
        let errors: String = applied.diagnostics.iter().filter(|one| one.is_error).map(|one| one.text()).collect();
        says(&errors, &["node-worker-INSTANCE"])?;
        assert_eq!(errors.contains("node-coordinator-INSTANCE"), is_named, "{errors}");
    }
    Ok(())
}
