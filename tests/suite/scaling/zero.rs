//! Clusters with zero workers, or with a Spot percentage of zero.

use anyhow::{Result, ensure};
use serde_json::json;
use starburst_tests::support::pulumi::{REGION, STACK, updated};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use super::{ask, created, desired, elastic, pass, reclaim, until, workers};
use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;

#[tokio::test]
async fn a_cluster_begins_without_workers_and_is_parked_again() -> Result<()> {
    let of = |count: usize| with(named_cluster(), "/ec2/workerCount", json!(count));
    let mut both = Both::new().await?;
    assert_eq!(both.apply(&of(0)).await?, Outcome::Done(Action::Create));
    both.apply(&of(2)).await?;
    assert_eq!(desired(&both.pulumi.simulator)?, 2);
    says(&both.previewed(&of(0)).await?, &["from 2 to 0, so no query can run"])?;
    both.apply(&of(0)).await?;
    for (pointer, value) in [("/ec2/workerInstanceType", json!("r5.4xlarge")), ("/presto", json!({ "httpPort": 8090 }))]
    {
        let changed = with(of(0), pointer, value);
        assert_eq!(both.apply(&changed).await?, Outcome::Done(Action::Update));
        both.refresh().await?;
        assert_eq!((both.apply(&changed).await?, desired(&both.pulumi.simulator)?), (Outcome::Done(Action::NoOp), 0));
    }
    Ok(())
}

#[tokio::test]
async fn with_a_minimum_of_zero_the_workers_leave_and_a_query_starts_one() -> Result<()> {
    let program = with(elastic(), "/ec2/autoScaling/minWorkers", json!(0));
    let (bench, stored) = created(&program).await?;
    pass(&bench.simulator, 900);
    assert_eq!(workers(&bench.simulator)?.0, (0, 0, 8));
    updated(&bench, &stored, &with(program, "/ec2/workerInstanceType", json!("r5.4xlarge"))).await?;
    assert_eq!(desired(&bench.simulator)?, 0);
    bench.simulator.observe(REGION, STACK);
    ask(&bench.simulator, 1)?;
    pass(&bench.simulator, 600);
    let report = bench.simulator.observed(REGION, STACK);
    ensure!(report.finished > 0 && report.failed.is_empty(), "{report:?}");
    Ok(())
}

#[tokio::test]
async fn preview_warns_of_replacing_workers_scaled_from_zero() -> Result<()> {
    let ec2 = json!({ "workerCount": 0, "autoScaling": { "minWorkers": 0, "maxWorkers": 8 } });
    let mut both = Both::instant().await?;
    both.apply(&with(named_cluster(), "/ec2", ec2)).await?;
    ensure!(both.terraform.simulator.set_group_size(REGION, "Workers", 0, 3, 8), "there is a group");
    let fixed = with(named_cluster(), "/ec2/workerInstanceType", json!("r5.4xlarge"));
    says(&both.previewed(&fixed).await?, &["workers are replaced"])
}

#[tokio::test]
async fn a_schedule_has_no_workers_at_night_and_no_update_brings_them_back() -> Result<()> {
    let schedule =
        json!([{ "recurrence": "0 7 * * *", "minWorkers": 2 }, { "recurrence": "0 20 * * *", "minWorkers": 0 }]);
    let mut program = with(elastic(), "/ec2/autoScaling/schedule", schedule);
    let (bench, stored) = created(&program).await?;
    pass(&bench.simulator, until(&bench.simulator, 21, 0));
    assert_eq!(workers(&bench.simulator)?.0, (0, 0, 8));
    let mut stored = bench.refresh(&stored).await?.unwrap_or(stored);
    for (pointer, value) in [
        ("/stack", json!({ "tags": { "team": "analytics" } })),
        ("/ec2/workerInstanceType", json!("r5.4xlarge")),
        ("/ec2/autoScaling/maxWorkers", json!(9)),
    ] {
        program = with(program, pointer, value);
        stored = updated(&bench, &stored, &program).await?;
        let ((least, now, _), _) = workers(&bench.simulator)?;
        assert_eq!((least, now), (0, 0), "{pointer}");
    }
    pass(&bench.simulator, until(&bench.simulator, 8, 0));
    assert_eq!(workers(&bench.simulator)?.0, (2, 2, 9));
    Ok(())
}

#[tokio::test]
async fn a_spot_share_of_zero_has_no_spot_instance_and_no_warning() -> Result<()> {
    let program = with(named_cluster(), "/ec2/spot", json!({ "percentage": 0, "instanceTypes": ["r5.4xlarge"] }));
    let mut both = Both::instant().await?;
    let output = both.previewed(&program).await?;
    ensure!(!output.contains("Spot") && !output.contains("exchange_uri"), "{output}");
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    ensure!(!reclaim(&both.pulumi.simulator)?, "EC2 takes a worker back");
    Ok(())
}
