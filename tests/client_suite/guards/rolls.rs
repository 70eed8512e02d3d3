//! A rolling update starts only if it can finish, and its rollback keeps as many nodes in service.

use anyhow::{Result, ensure};
use fake_aws::faults::NodeFate;
use fake_aws::seed;
use serde_json::json;
use starburst_tests::support::deployment::{Program, Tool};
use starburst_tests::support::model_world::publish_image;
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{REGION, STACK};

use super::{Cluster, with_cluster};
use crate::adoption::{OWN_TEMPLATE, with_audit_log};

fn larger(program: &Program) -> Program {
    program.with("ec2.workerInstanceType", "r5.8xlarge").with("ec2.coordinatorInstanceType", "r5.8xlarge")
}

#[test]
fn a_suspended_process() -> Result<()> {
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        let (outside, next) = (Outside { simulator: &cluster.client.simulator() }, larger(&cluster.program));
        let suspended = [("Coordinators", "Launch"), ("Workers", "Terminate")];
        suspended.iter().try_for_each(|(group, process)| outside.processes("SuspendProcesses", group, process))?;
        cluster
            .stops(&next, "Launch of group Coordinators")?
            .shows("Terminate of group Workers")?
            .shows("resume-processes")?;
        suspended.iter().try_for_each(|(group, process)| outside.processes("ResumeProcesses", group, process))?;
        cluster.apply(&next).map(drop)
    })
}

#[test]
fn roll_for_a_secret_parameter_is_guarded() -> Result<()> {
    let user_data = "{ UserData: { 'Fn::Base64': !Ref ExternalRdbmsMetastorePassword }, ImageId";
    let program = Program::default().with("stack.template.body", OWN_TEMPLATE.replace("{ ImageId", user_data));
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        Outside { simulator: &cluster.client.simulator() }.processes("SuspendProcesses", "Workers", "Launch")?;
        let next = program.with("stack.template.secretParameters.ExternalRdbmsMetastorePassword", "made-up");
        cluster.stops(&next, "SB3020")?.lacks("invalid inputs").map(drop)
    })
}

#[test]
fn a_deregistered_image() -> Result<()> {
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        let (simulator, next) = (cluster.client.simulator(), larger(&cluster.program));
        publish_image(&simulator, "ami-0c0c0c0c0c0c0c0c0");
        simulator.remove_ec2(REGION, "image", seed::IMAGE_X86);
        cluster.stops(&next, "cannot launch nodes")?.shows(seed::IMAGE_X86)?;
        cluster.apply(&next.with("ec2.imageRefresh", "2"))?.shows("its rollback fails too").map(drop)
    })
}

#[test]
fn missing_arm_image_blocks_a_roll() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default(), |cluster| {
        cluster.client.simulator().with(|state| {
            let regions = state.places.values_mut();
            regions.for_each(|region| region.kind("image").retain(|_, image| image["architecture"] != "arm64"));
        });
        cluster.stops(&cluster.program.with("ec2.workerInstanceType", "r6g.4xlarge"), "for arm64 was found").map(drop)
    })
}

#[test]
fn another_architecture_in_a_custom_template() -> Result<()> {
    let program = Program::default().with("stack.template.body", OWN_TEMPLATE);
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let next = program.with("ec2.workerInstanceType", "r6g.4xlarge");
        cluster.stops(&next, "Workers cannot launch r6g")?;
        cluster.client.simulator().settings(|settings| settings.denied.push("ec2:DescribeInstanceTypes".into()));
        cluster.client.preview(&next)?.shows("the architecture of r6g.4xlarge was not checked").map(drop)
    })
}

#[test]
fn external_group_rolls_at_its_maximum() -> Result<()> {
    let program = Program::default().with("ec2.workerScaling", "external");
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let simulator = cluster.client.simulator();
        ensure!(simulator.set_group_size(REGION, "Workers", 1, 2, 2));
        cluster.apply(&larger(&program))?.shows("workers are replaced")?;
        let bounds = simulator.with(|state| {
            let mut groups = state.places.values().flat_map(|region| region.groups.values());
            groups.find(|group| group.logical == "Workers").map(|group| (group.min, group.max))
        });
        assert_eq!(bounds, Some((1, 2)));
        cluster.apply(&Program::default())?.shows("workers are replaced").map(drop)
    })
}

#[test]
fn a_removed_input_updates_derived_parameters() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default().with("ec2.haCoordinatorCount", 3), |cluster| {
        let url = cluster.client.simulator().host_template(REGION, &with_audit_log(starburst_core::template::BODY));
        let copy = json!({ "url": url, "capabilities": ["CAPABILITY_IAM"] });
        cluster.apply(&cluster.program.with("stack.template", copy.clone()))?;
        cluster.apply(&Program::default().with("stack.template", copy))?;
        assert_eq!(cluster.inventory().nodes["Coordinators"].len(), 1);
        Ok(())
    })
}

/// Fails the fourth new worker. Returns the fewest coordinators and workers that served until the rollback ended.
fn fewest_in_rollback(cluster: &mut Cluster, program: &Program) -> Result<(usize, usize)> {
    let simulator = cluster.client.simulator();
    cluster.client.preview(program)?.success()?.shows("a rollback would be as gentle")?;
    simulator.node_fate("Workers", NodeFate::Healthy, 3);
    simulator.node_fate("Workers", NodeFate::Fails, 1);
    simulator.observe(REGION, STACK);
    cluster.client.apply(program)?.refused("is back in its former state")?;
    let fewest = simulator.observed(REGION, STACK);
    cluster.apply(program)?;
    Ok((fewest.coordinators, fewest.workers))
}

#[test]
fn rollback_after_a_restart_keeps_nodes_serving() -> Result<()> {
    let program = Program::default().with("ec2", json!({ "workerCount": 4, "haCoordinatorCount": 3 }));
    with_cluster(Tool::selected(), &program.with("presto.version", 476), |cluster| {
        let restarted = program.with("presto.version", 483);
        cluster.apply(&restarted)?.shows("the whole cluster restarts")?;
        assert_eq!(fewest_in_rollback(cluster, &larger(&restarted))?, (2, 4));
        Ok(())
    })
}

#[test]
fn rollback_after_scaling_keeps_workers_serving() -> Result<()> {
    let program = Program::default().with("ec2.autoScaling", json!({ "minWorkers": 1, "maxWorkers": 9 }));
    with_cluster(&Tool::BENCHES, &program, |cluster| {
        let simulator = cluster.client.simulator();
        ensure!(simulator.set_group_size(REGION, "Workers", 1, 6, 9));
        simulator.advance_to(simulator.now().plus_ms(1000));
        assert_eq!(fewest_in_rollback(cluster, &program.with("ec2.workerInstanceType", "r5.8xlarge"))?, (1, 6));
        Ok(())
    })
}

#[test]
fn conflict_after_a_prepared_rollback_fails_immediately() -> Result<()> {
    with_cluster(&Tool::BENCHES, &Program::default().with("presto.version", 476), |cluster| {
        let (simulator, restarted) = (cluster.client.simulator(), Program::default().with("presto.version", 483));
        cluster.apply(&restarted)?;
        cluster.client.preview(&larger(&restarted))?.shows("a rollback would be as gentle")?;
        simulator.node_fate("Workers", NodeFate::Fails, 1);
        cluster.client.apply(&larger(&restarted))?.refused("is back in its former state")?;
        cluster.client.preview(&larger(&restarted))?.success()?;
        Outside { simulator: &simulator }.start_update(&[("WorkerInstanceType", "r5.xlarge")], json!({}))?;
        cluster.client.apply(&larger(&restarted))?.refused("UPDATE_IN_PROGRESS")?.lacks("waiting until").map(drop)
    })
}
