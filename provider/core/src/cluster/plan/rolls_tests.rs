//! Tests of planned rolling updates: batches, minimum in service, order, estimates and notes.

use serde_json::{Value as Json, json};
use starburst_schema::Role;

use super::plan_tests::{base, between, lines, prior, with};
use super::{Live, plan_with_live_values, rolls};
use crate::cluster::api::{Settings, StackTemplate, TemplateChange};
use crate::path::Path;
use crate::template::VERSION;
use crate::time::Millis;
use crate::value::Value;

fn running(workers: u32) -> Live {
    Live { workers: Some(workers), ..Live::default() }
}

#[test]
fn worker_roll_reports_batches_and_duration() {
    let plan = between(base(), &with(&[("ec2.workerInstanceType", json!("r5.4xlarge"))]));
    let roll = plan.rolls.first().expect("a roll");
    assert_eq!((roll.nodes, roll.batch_size, roll.batches, roll.floor, roll.largest), (3, 1, 3, 3, 4));
    assert_eq!(roll.duration.likely, Millis::from_seconds(3 * 3 * 60 + 3 * 80));
    assert_eq!(roll.duration.cautious, Millis::from_seconds(3 * 3 * 60 + 3 * 5 * 60));
    assert_eq!(roll.duration.at_most, Millis::from_seconds(3 * 15 * 60 + 3 * 37 * 60));
    assert_eq!(roll.because, [Path::field("ec2.workerInstanceType")]);
    assert_eq!(
        lines(&plan),
        [
            "workers are replaced: 3 nodes in 3 batches of 1, at least 3 workers keep serving, about 13 min with short queries, at most 2 h 36 min (because of ec2.workerInstanceType)"
        ]
    );
}

#[test]
fn batches_and_floor_follow_the_settings() {
    // Count, batch, floor; then batch, batches, floor, largest size.
    type Row<'a> = (i64, Option<&'a str>, Option<i64>, (u32, u32, u32, u32));
    let rows: &[Row<'_>] = &[
        (25, None, None, (7, 4, 25, 32)),
        (25, None, Some(23), (2, 13, 23, 25)),
        (9, None, None, (3, 3, 9, 12)),
        (1000, None, None, (100, 10, 1000, 1100)),
        (10, Some("30%"), None, (3, 4, 10, 13)),
        (10, Some("4"), Some(6), (4, 3, 6, 10)),
        (10, Some("2"), Some(5), (2, 5, 8, 10)),
        (10, Some("4"), Some(9), (4, 3, 9, 13)),
        (2, Some("5"), Some(0), (2, 1, 0, 2)),
        (3, Some("1%"), None, (1, 3, 3, 4)),
        (1, None, None, (1, 1, 1, 2)),
        (300, Some("150"), None, (100, 3, 300, 400)),
        (300, Some("50%"), None, (100, 3, 300, 400)),
    ];
    for (count, batch, floor, expected) in rows {
        let mut inputs = with(&[("ec2.workerCount", json!(count))]);
        inputs.put(&Path::field("ec2.rollingUpdate.maxBatchSize"), batch.map_or(Value::Null, Value::text));
        inputs.put(&Path::field("ec2.rollingUpdate.minInService"), floor.map_or(Value::Null, Value::integer));
        let mut after = inputs.clone();
        after.put(&Path::field("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
        let plan = between(inputs, &after);
        let roll = plan.rolls.first().expect("a roll");
        let actual = (roll.batch_size, roll.batches, roll.floor, roll.largest);
        assert_eq!(actual, *expected, "{count} {batch:?} {floor:?}");
    }
}

#[test]
fn a_restart_asks_for_no_larger_batch_than_cloudformation_takes() {
    let inputs = base();
    let batches = [3, 100, 101, 1000].map(|nodes| rolls::batches_of(Role::Worker, &inputs, nodes, true).batch);
    assert_eq!(batches, [3, 100, 100, 100]);
}

#[test]
fn roll_with_resize_counts_only_existing_nodes() {
    for (before, after, expected) in [(3, 5, (3, 2, 3, 7)), (5, 3, (3, 3, 3, 4))] {
        let plan = between(
            with(&[("ec2.workerCount", json!(before))]),
            &with(&[("ec2.workerCount", json!(after)), ("ec2.workerInstanceType", json!("r5.4xlarge"))]),
        );
        let roll = plan.rolls.first().expect("a roll");
        assert_eq!((roll.nodes, roll.batches, roll.floor, roll.largest), expected, "{before} to {after}");
    }
}

#[test]
fn external_scaling_rolls_the_live_worker_count() {
    let external = [("ec2.workerScaling", json!("external"))];
    let mut after = with(&external);
    after.put(&Path::field("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
    after.put(&Path::field("ec2.workerCount"), Value::integer(4));
    let plan = plan_with_live_values(&Settings::default(), &prior(with(&external)), &after, &running(20));
    let roll = plan.rolls.first().expect("a roll");
    assert_eq!((roll.nodes, roll.batch_size, roll.batches, roll.floor, roll.largest), (20, 5, 4, 20, 25));
    let lines = lines(&plan);
    assert!(
        lines.iter().any(|line| line.starts_with("ec2.workerCount has no effect on an existing cluster")),
        "{lines:?}"
    );
}

fn scaled(min: u32, max: u32) -> [(&'static str, Json); 2] {
    [("ec2.autoScaling.minWorkers", json!(min)), ("ec2.autoScaling.maxWorkers", json!(max))]
}

#[test]
fn a_cluster_that_scales_never_exceeds_its_largest_size() {
    let before = with(&scaled(1, 20));
    let mut after = before.clone();
    after.put(&Path::field("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
    // Current workers; then the minimum in service and the peak size.
    for (workers, expected) in [(6, (6, 8)), (16, (16, 20)), (17, (17, 18)), (19, (19, 20)), (20, (18, 20))] {
        let plan = plan_with_live_values(&Settings::default(), &prior(before.clone()), &after, &running(workers));
        let roll = plan.rolls.first().expect("a roll");
        assert_eq!((roll.floor, roll.largest), expected, "{workers} workers");
    }
}

#[test]
fn a_preview_names_the_range_of_the_workers() {
    let changed = lines(&between(base(), &with(&scaled(1, 8))));
    assert_eq!(changed, ["workers: from now on 1 to 8, scaled by query load"]);
    let ended = lines(&between(with(&scaled(1, 8)), &base()));
    assert_eq!(
        ended.first().map(String::as_str),
        Some("workers: no longer scaled by query load, but set by ec2.workerCount")
    );
}

#[test]
fn one_coordinator_is_an_outage_and_several_are_not() {
    let one = between(base(), &with(&[("ec2.coordinatorInstanceType", json!("r5.4xlarge"))]));
    assert_eq!(
        lines(&one),
        ["the coordinator is replaced: new queries are refused, running ones have up to 30 min to finish, and the \
             cluster is down until the new coordinator starts, at most 15 min; about 5 min with short queries, at most \
             47 min (because of ec2.coordinatorInstanceType)"]
    );
    let three = with(&[("ec2.haCoordinatorCount", json!(3))]);
    let mut after = three.clone();
    after.put(&Path::field("ec2.coordinatorInstanceType"), Value::text("r5.4xlarge"));
    let plan = between(three, &after);
    assert_eq!(plan.rolls.first().map(|roll| (roll.batches, roll.floor, roll.largest)), Some((3, 2, 3)));
    assert!(
        lines(&plan)
            .iter()
            .any(|line| line.starts_with("coordinators are replaced: 3 nodes one by one, at least 2 of 3")),
        "{:?}",
        lines(&plan)
    );
}

#[test]
fn coordinators_roll_before_workers() {
    let plan = between(base(), &with(&[("ec2.keyName", json!("k"))]));
    assert_eq!(plan.rolls.iter().map(|roll| roll.role).collect::<Vec<_>>(), [Role::Coordinator, Role::Worker]);
    assert!(lines(&plan).iter().any(|line| line.starts_with("coordinators are replaced first")), "{:?}", lines(&plan));
}

#[test]
fn scale_in_reports_the_drain_time() {
    let plan = between(base(), &with(&[("ec2.workerCount", json!(1))]));
    assert!(plan.rolls.is_empty());
    assert_eq!(lines(&plan), ["workers: from 3 to 1; the 2 that leave finish their queries first, for at most 30 min"]);
}

#[test]
fn estimate_includes_boot_and_drain_times() {
    let minutes = |before: &[(&str, Json)], after: &[(&str, Json)]| {
        let (before, after) = (prior(with(before)), with(after));
        let plan = crate::cluster::plan(Some(&before), &after);
        let estimate = rolls::estimate(&before, &after, &plan);
        [estimate.likely, estimate.cautious, estimate.at_most].map(|part| part.seconds() / 60)
    };
    type Row<'a> = (&'static str, &'a [(&'static str, Json)], [u64; 3]);
    let rows: [Row<'_>; 6] = [
        ("tags move no node", &[("stack.tags", json!({ "a": "b" }))], [0, 0, 0]),
        ("more workers boot", &[("ec2.workerCount", json!(5))], [3, 3, 15]),
        ("fewer workers drain together", &[("ec2.workerCount", json!(1))], [1, 5, 37]),
        (
            "the coordinator goes before its successor comes",
            &[("ec2.coordinatorInstanceType", json!("r5.xlarge"))],
            [5, 8, 47],
        ),
        ("a restart is one round of each group", &[("alluxio.s3RootMount", json!("s3://my-bucket/b"))], [16, 16, 99]),
        ("a replacement is another operation", &[("network.subnetId", json!("subnet-00000002"))], [0, 0, 0]),
    ];
    for (name, after, expected) in rows {
        assert_eq!(minutes(&[], after), expected, "{name}");
    }
    let faster = ("ec2.rollingUpdate.maxBatchSize", json!("3"));
    let roll = [faster.clone(), ("ec2.workerInstanceType", json!("r5.xlarge"))];
    assert_eq!(minutes(&[faster], &roll), [4, 8, 52], "one batch beside the old nodes, and none after it");
}

#[test]
fn only_old_versions_drain_longer() {
    let minutes = |before: u32, more: &[(&str, Json)]| {
        let template = TemplateChange { before: Some(StackTemplate::Bundled(before)), ..TemplateChange::default() };
        let roll = rolls::of_role(Role::Worker, &template, &base(), &with(more), Vec::new()).expect("a roll");
        roll.duration.likely.seconds() / 60
    };
    let rules = [("presto.accessControl.rules", json!("rules.json"))];
    assert_eq!([minutes(3, &[]), minutes(4, &[]), minutes(VERSION, &rules)], [24, 13, 13]);
}
