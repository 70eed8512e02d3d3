//! Alarms that invoke scaling policies, and the resulting group sizes.

use super::*;
use crate::state::AccountRegion;

/// Returns the group with a policy, and an alarm on a metric of the test.
fn scaled() -> Value {
    let mut template = template(&policy(0, 1));
    template["Resources"]["Group"]["Properties"]["MinSize"] = json!(1);
    template["Resources"]["Policy"] = json!({ "Type": "AWS::AutoScaling::ScalingPolicy", "Properties": {
        "AutoScalingGroupName": { "Ref": "Group" }, "PolicyType": "StepScaling", "AdjustmentType": "ChangeInCapacity",
        "EstimatedInstanceWarmup": 60, "StepAdjustments": [
            { "MetricIntervalUpperBound": 0, "ScalingAdjustment": -1 },
            { "MetricIntervalLowerBound": 0, "MetricIntervalUpperBound": 10, "ScalingAdjustment": 1 },
            { "MetricIntervalLowerBound": 10, "ScalingAdjustment": 4 }] } });
    for (name, comparison) in [("High", "GreaterThanThreshold"), ("Low", "LessThanThreshold")] {
        template["Resources"][name] = json!({ "Type": "AWS::CloudWatch::Alarm", "Properties": {
            "AlarmActions": [{ "Ref": "Policy" }], "Namespace": "Test", "MetricName": "Load", "Statistic": "Average",
            "Period": 10, "EvaluationPeriods": 3, "DatapointsToAlarm": 2, "Threshold": 50,
            "ComparisonOperator": comparison, "TreatMissingData": "notBreaching" } });
    }
    template
}

/// Publishes a value every ten seconds.
fn publish(w: &World, value: f64, seconds: i64) {
    for _ in 0..seconds / 10 {
        let datum = json!({ "MetricName": "Load", "Value": value });
        w.call("monitoring", "PutMetricData", json!({ "Namespace": "Test", "MetricData": [datum] })).unwrap();
        w.advance_to(w.now().plus_ms(10_000));
    }
}

fn size(w: &World) -> usize {
    group(w).1
}

#[test]
fn an_alarm_calls_its_policy_at_once_and_every_minute_while_it_is_on() {
    let w = created(&scaled(), &[]);
    publish(&w, 55.0, 30);
    assert_eq!(size(&w), 4, "the step from 50 to 60");
    // The new instance is still warming up, so the same step gives the same size.
    publish(&w, 55.0, 60);
    assert_eq!(size(&w), 4);
    publish(&w, 55.0, 60);
    assert_eq!(size(&w), 5);
    publish(&w, 95.0, 180);
    assert_eq!(size(&w), 9, "no more than the largest size");
}

#[test]
fn a_missing_metric_ends_an_alarm_and_the_group_keeps_its_size() {
    let w = created(&scaled(), &[]);
    publish(&w, 55.0, 30);
    w.advance_to(w.now().plus_ms(3_600_000));
    assert_eq!(size(&w), 4);
}

#[test]
fn warm_up_and_suspension_block_scale_in() {
    let w = created(&scaled(), &[]);
    publish(&w, 55.0, 30);
    publish(&w, 10.0, 30);
    assert_eq!(size(&w), 4, "one is not warm");
    publish(&w, 10.0, 90);
    assert_eq!(size(&w), 3);
    let place = AccountRegion { account: super::super::ACCOUNT.into(), region: "us-east-1".into() };
    let name = w.with(|s| s.region(&place).groups.keys().next().cloned().unwrap());
    let process = json!({ "AutoScalingGroupName": name, "ScalingProcesses": ["AlarmNotification"] });
    w.call("autoscaling", "SuspendProcesses", process).unwrap();
    publish(&w, 10.0, 600);
    assert_eq!(size(&w), 3);
}

#[test]
fn an_activity_names_the_alarm_that_caused_it() {
    let w = created(&scaled(), &[]);
    publish(&w, 55.0, 30);
    let place = AccountRegion { account: super::super::ACCOUNT.into(), region: "us-east-1".into() };
    let cause = w.with(|s| s.region(&place).activities.last().unwrap()["Cause"].as_str().unwrap().to_owned());
    assert!(
        cause.contains("a monitor alarm s-High-") && cause.contains(" in state ALARM triggered policy "),
        "{cause}"
    );
    assert!(cause.contains(" changing the desired capacity from 3 to 4.  At "), "{cause}");
}

#[test]
fn a_policy_that_tracks_a_target_gets_its_alarms_and_scales_in_proportion() {
    let w = created(&template(&policy(0, 1)), &[]);
    let place = AccountRegion { account: super::super::ACCOUNT.into(), region: "us-east-1".into() };
    let name = w.with(|s| s.region(&place).groups.keys().next().cloned().unwrap());
    let policy = json!({
        "AutoScalingGroupName": name, "PolicyName": "cpu", "PolicyType": "TargetTrackingScaling",
        "TargetTrackingConfiguration": { "TargetValue": 50.0 } });
    w.call("autoscaling", "PutScalingPolicy", policy).unwrap();
    let metric =
        crate::services::metrics::Metric::new("AWS/EC2", "CPUUtilization", vec![("AutoScalingGroupName".into(), name)]);
    for _ in 0..40 {
        w.with(|s| {
            let now = s.now;
            crate::services::metrics::keep(s.region(&place), metric.clone(), now, 90.0, "Percent");
        });
        w.advance_to(w.now().plus_ms(10_000));
    }
    assert_eq!(size(&w), 6, "three instances at 90 % are six at 50 %");
}

#[test]
fn a_removal_waits_for_the_instances_that_still_terminate() {
    let w = created(&scaled(), &[]);
    w.with(|state| state.durations.instance_termination = 600_000);
    publish(&w, 10.0, 500);
    assert_eq!(size(&w), 2, "the one that leaves still counts");
    publish(&w, 10.0, 600);
    assert_eq!(size(&w), 1);
}
