//! Manual changes to the groups of a custom template show as drift on the matching input, and are reverted if the
//! program controls the size.

use anyhow::{Context, Result, anyhow, ensure};
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::diff_response::DiffChanges;

use super::launched::{PLAIN, SHAPES, VENDOR_BEFORE, launch, launch_text, template};
use super::{parameter, vendor};
use starburst_tests::support::pulumi::{Bench, STACK, Stored, created, updated};

/// Minimum size, desired capacity and maximum size.
type Sizes = (i64, i64, i64);

fn call(bench: &Bench, service: &str, action: &str, request: Json) -> Result<Json> {
    bench.simulator.call(service, action, request).map_err(|error| anyhow!("{action}: {error}"))
}

fn group(stored: &Stored) -> Result<String> {
    Ok(stored.outputs["workerAutoScalingGroupName"].as_str().context("a group")?.to_owned())
}

fn sizes(bench: &Bench, group: &str) -> Result<Sizes> {
    let all = call(bench, "autoscaling", "DescribeAutoScalingGroups", json!({ "AutoScalingGroupNames": [group] }))?;
    let size = |name: &str| all["AutoScalingGroups"][0][name].as_i64().context("a size");
    Ok((size("MinSize")?, size("DesiredCapacity")?, size("MaxSize")?))
}

fn scale(bench: &Bench, group: &str, desired: i64) -> Result<()> {
    let set = json!({ "AutoScalingGroupName": group, "DesiredCapacity": desired });
    call(bench, "autoscaling", "UpdateAutoScalingGroup", set)?;
    bench.simulator.settle(100_000);
    Ok(())
}

#[test]
async fn a_group_that_was_scaled_by_hand_is_shown_on_its_input_and_taken_back() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &vendor()).await?;
    let group = group(&stored)?;
    assert_eq!(sizes(&bench, &group)?, (0, 2, 100), "as the template has it");
    scale(&bench, &group, 5)?;
    bench.simulator.clear_calls();
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    let calls = bench.simulator.calls().len();
    ensure!(calls <= 5, "{calls} calls for a refresh");
    assert_eq!(refreshed.inputs["ec2"]["workerCount"], 5);
    updated(&bench, &refreshed, &vendor()).await?;
    assert_eq!(sizes(&bench, &group)?, (0, 2, 100), "taken back, with the template's own bounds");
    Ok(())
}

#[test]
async fn custom_size_parameter_drift_is_reverted() -> Result<()> {
    let bench = Bench::new().await?;
    let parameters = SHAPES.iter().find(|(shape, _)| *shape == PLAIN).context("the shape")?.1;
    launch(&bench.simulator, PLAIN, parameters)?;
    let imported = bench.import(super::NAME).await?.context("it is there")?;
    let group = group(&imported)?;
    scale(&bench, &group, 6)?;
    let refreshed = bench.refresh(&imported).await?.context("it is there")?;
    assert_eq!(refreshed.inputs["stack"]["template"]["parameters"]["NodeCount"], "6");
    updated(&bench, &refreshed, &imported.inputs).await?;
    assert_eq!(sizes(&bench, &group)?, (0, 3, 100));
    Ok(())
}

#[test]
async fn external_size_survives_an_update() -> Result<()> {
    let bench = Bench::new().await?;
    let mut wanted = vendor();
    wanted["ec2"]["workerScaling"] = json!("external");
    let stored = created(&bench, &wanted).await?;
    let group = group(&stored)?;
    scale(&bench, &group, 5)?;
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs["ec2"]["workerCount"], 2, "no drift");
    wanted["stack"]["template"]["parameters"] = json!({ "KeepCoordinatorNode": "yes" });
    updated(&bench, &refreshed, &wanted).await?;
    assert_eq!((sizes(&bench, &group)?.1, parameter(&bench, STACK, "WorkersCount")?), (5, "5".to_owned()));
    Ok(())
}

/// Many of these templates have their own scaling policies. Their size changes are not drift.
#[test]
async fn template_scaling_policy_causes_no_drift() -> Result<()> {
    let bench = Bench::new().await?;
    let policy = "  More:\n    Type: AWS::AutoScaling::ScalingPolicy\n    Properties: { AutoScalingGroupName: !Ref Workers, AdjustmentType: ChangeInCapacity, ScalingAdjustment: 1 }\nOutputs:";
    let mut wanted = vendor();
    wanted["stack"]["template"]["body"] = json!(template(VENDOR_BEFORE).replace("Outputs:", policy));
    let stored = created(&bench, &wanted).await?;
    let group = group(&stored)?;
    scale(&bench, &group, 5)?;
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs, stored.inputs);
    wanted["stack"]["tags"] = json!({ "team": "analytics" });
    let inputs = bench.checked(Some(&refreshed.inputs), &wanted).await?;
    let previewed = bench.update_with(&refreshed, &inputs, true).await?;
    previewed.map_err(|apply_failure| anyhow!("{}", apply_failure.text))?;
    // An update of the group sets its capacity, unless the program leaves it to the scaling.
    wanted["ec2"]["workerScaling"] = json!("external");
    updated(&bench, &refreshed, &wanted).await?;
    assert_eq!(sizes(&bench, &group)?.1, 5);
    Ok(())
}

/// CloudFormation's drift detection works with any template.
#[test]
async fn full_detection_works_with_custom_templates() -> Result<()> {
    let bench = Bench::new().await?;
    let mut wanted = vendor();
    wanted["stack"]["driftDetection"] = json!("full");
    let stored = created(&bench, &wanted).await?;
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    let inputs = bench.checked(Some(&refreshed.inputs), &wanted).await?;
    let diff = bench.diff(&refreshed, &inputs).await?;
    assert_eq!(diff.changes(), DiffChanges::DiffNone, "{:?}: {}", diff.diffs, refreshed.inputs);
    let asked = bench.simulator.calls().iter().filter(|call| call.action == "DetectStackDrift").count();
    assert_eq!(asked, 1);
    Ok(())
}

/// If a template has only one group, that is the worker group, whatever its name.
#[test]
async fn external_size_survives_with_any_group_name() -> Result<()> {
    let bench = Bench::new().await?;
    let parameters = SHAPES.iter().find(|(shape, _)| *shape == PLAIN).context("the shape")?.1;
    launch_text(&bench.simulator, super::NAME, &template(PLAIN).replace("WorkerNodes", "Fleet"), parameters)?;
    let imported = bench.import(super::NAME).await?.context("it is there")?;
    let mut wanted = imported.inputs.clone();
    wanted["ec2"]["workerScaling"] = json!("external");
    let stored = updated(&bench, &imported, &wanted).await?;
    let group = group(&stored)?;
    scale(&bench, &group, 6)?;
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs, stored.inputs, "no drift");
    wanted["stack"]["tags"] = json!({ "team": "analytics" });
    updated(&bench, &refreshed, &wanted).await?;
    assert_eq!(sizes(&bench, &group)?.1, 6);
    Ok(())
}
