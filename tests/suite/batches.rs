//! The batches of a rolling update, and the vCPUs and addresses that they need. All tests run on both front ends.

use anyhow::Result;
use fake_aws::faults::NodeFate;
use serde_json::json;
use starburst_tests::support::deployment::outcome::apply_and_compare;
use starburst_tests::support::deployment::{Deployment, Output, Program, on_both};
use starburst_tests::support::model_world::set_free_addresses;
use starburst_tests::support::outside::Outside;
use starburst_tests::support::pulumi::{REGION, STACK};

const TYPE: &str = "ec2.workerInstanceType";
const BATCH: &str = "ec2.rollingUpdate.maxBatchSize";

/// Applies a program, and expects this batch size in the preview and in CloudFormation's events.
fn roll(client: &mut dyn Deployment, program: &Program, batch: u32) -> Result<Output> {
    let rolls = |client: &dyn Deployment| {
        let start = format!("Terminating 7 obsolete instance(s) in batches of {batch}, while keeping at least 7");
        client.simulator().events(REGION, STACK).iter().filter(|(.., reason)| reason.contains(&start)).count()
    };
    let before = rolls(client);
    let preview = apply_and_compare(client, program)?.success()?;
    assert_eq!(rolls(client), before + 1, "batches of {batch}");
    preview.shows(&format!("7 nodes in {} batches of {batch},", 7_u32.div_ceil(batch)))
}

#[test]
fn workers_roll_in_four_batches() -> Result<()> {
    on_both(|client| {
        let program = Program::default().with("ec2.workerCount", 7);
        client.apply(&program)?.success()?;
        let program = program.with(TYPE, "r5.4xlarge");
        roll(client, &program, 2)?.shows("needs 32 more vCPUs of your EC2 quota, for 2 extra workers")?;
        // This input alone does not reach the stack.
        let program = program.with(BATCH, "4");
        apply_and_compare(client, &program)?.success()?;
        roll(client, &program.with(TYPE, "r5.xlarge"), 4).map(drop)
    })
}

#[test]
fn a_new_count_or_minimum_starts_from_the_running_workers() -> Result<()> {
    let scaled = |min: u32| {
        let bounds = json!({ "minWorkers": min, "maxWorkers": 12 });
        Program::default().with("ec2", json!({ "autoScaling": bounds }))
    };
    on_both(|client| {
        client.apply(&scaled(2))?.success()?;
        apply_and_compare(client, &scaled(8).with(TYPE, "r5.xlarge"))?.success()?.shows("2 nodes in 1 batch")?;
        client.simulator().set_group_size(REGION, "Workers", 8, 10, 12);
        let fixed = |count: u32| Program::default().with("ec2.workerCount", count);
        client.preview(&fixed(2))?.shows("workers: from 10 to 2; the 8 that leave")?;
        client.preview(&fixed(0))?.shows("from 10 to 0, so no query can run")?;
        client.preview(&fixed(12))?.shows("10 nodes in 4 batches").map(drop)
    })
}

#[test]
fn vcpu_estimate_includes_type_and_count() -> Result<()> {
    on_both(|client| {
        let program = Program::default().with("ec2.workerCount", 8).with(TYPE, "r5.xlarge");
        client.apply(&program)?.success()?;
        let larger = program.with(TYPE, "r5.4xlarge");
        // Eight new workers of 16 and two old ones of 4, in place of eight old ones.
        client.preview(&larger)?.shows("needs 104 more vCPUs")?.shows("2 extra workers and the larger instance")?;
        client.preview(&larger.with("ec2.workerCount", 12))?.shows("needs 184 more vCPUs")?.shows("7 extra workers")?;
        let old_first = larger.with(BATCH, "1").with("ec2.rollingUpdate.minInService", 7);
        client.preview(&old_first)?.shows("needs 96 more vCPUs of your EC2 quota, for the larger").map(drop)
    })
}

#[test]
fn a_rollback_keeps_to_a_smaller_batch() -> Result<()> {
    on_both(|client| {
        let program = Program::default().with("ec2.workerCount", 8);
        client.apply(&program)?.success()?;
        let (simulator, program) = (client.simulator(), program.with(TYPE, "r5.xlarge").with(BATCH, "1"));
        simulator.node_fate("Workers", NodeFate::Healthy, 4);
        simulator.node_fate("Workers", NodeFate::Fails, 1);
        client.apply(&program)?.refused("is back in its former state")?;
        let reasons = simulator.events(REGION, STACK).into_iter().map(|(.., reason)| reason);
        let rolls = Vec::from_iter(reasons.filter(|reason| reason.contains("obsolete instance(s) in batches of")));
        assert!(rolls.len() == 2 && rolls.iter().all(|roll| roll.contains("batches of 1,")), "{rolls:?}");
        Ok(())
    })
}

#[test]
fn a_full_subnet_gets_a_batch_that_fits() -> Result<()> {
    on_both(|client| {
        let program = Program::default().with("ec2.workerScaling", "external");
        client.apply(&program)?.success()?;
        Outside { simulator: &client.simulator() }.group("Workers", json!({ "DesiredCapacity": 20, "MaxSize": 20 }))?;
        let program = program.with(TYPE, "r5.xlarge");
        set_free_addresses(&client.simulator(), 3);
        client.preview(&program)?.refused("needs 5 more")?.shows("ize to `3`")?;
        client.preview(&program.with(BATCH, "3"))?.success()?.lacks("one batch replaces all")?;
        set_free_addresses(&client.simulator(), 0);
        client.preview(&program)?.refused("ize to `1`")?.shows("ervice to 2,")?;
        let one_by_one = program.with(BATCH, "1").with("ec2.rollingUpdate.minInService", 2);
        client.preview(&one_by_one)?.success()?.shows("at least 19 workers")?.lacks("vCPUs").map(drop)
    })
}
