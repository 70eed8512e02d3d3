//! A template that keeps its nodes in a nested stack.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::{Phase, seed};
use serde_json::{Value as Json, json};

use super::launched::{VENDOR_BEFORE, store, template};
use starburst_tests::support::pulumi::Bench;
use starburst_tests::support::pulumi::{created, failed, updated};

/// Returns a parent template that passes its parameters to the vendor-style template in the bucket.
fn outer() -> Json {
    let names = [
        ("VPC", "AWS::EC2::VPC::Id"),
        ("Subnet", "AWS::EC2::Subnet::Id"),
        ("SecurityGroups", "List<AWS::EC2::SecurityGroup::Id>"),
        ("KeyName", "AWS::EC2::KeyPair::KeyName"),
        ("WorkersCount", "Number"),
        ("WorkersInstanceType", "String"),
        ("AlluxioS3RootMount", "String"),
    ];
    let declared: serde_json::Map<String, Json> =
        names.iter().map(|(name, kind)| ((*name).to_owned(), json!({ "Type": kind }))).collect();
    let mut handed: serde_json::Map<String, Json> =
        names.iter().map(|(name, _)| ((*name).to_owned(), json!({ "Ref": name }))).collect();
    handed.insert("SelectedSubnetAutoAssignsPublicIp".into(), json!("yes"));
    handed.insert("SecurityGroups".into(), json!({ "Fn::Join": [",", { "Ref": "SecurityGroups" }] }));
    json!({
        "Parameters": declared,
        "Resources": { "Presto": { "Type": "AWS::CloudFormation::Stack", "Properties": {
            "TemplateURL": "https://analytics-data.s3.amazonaws.com/inner.yaml", "Parameters": handed,
        } } },
        "Outputs": { "PrestoCoordinatorURL": { "Value": { "Fn::GetAtt": ["Presto", "Outputs.PrestoCoordinatorURL"] } } },
    })
}

fn wanted() -> Json {
    json!({
        "network": {
            "vpcId": seed::VPC, "subnetId": seed::PUBLIC_SUBNET, "securityGroupIds": [seed::SECURITY_GROUP],
        },
        "ec2": { "workerCount": 2, "keyName": seed::KEY_PAIR, "workerInstanceType": "r5.4xlarge" },
        "alluxio": { "s3RootMount": "s3://analytics-data/alluxio" },
        "stack": { "template": { "body": outer().to_string(), "capabilities": ["CAPABILITY_IAM"] } },
    })
}

async fn bench() -> Result<Bench> {
    let bench = Bench::new().await?;
    store(&bench.simulator, "inner.yaml", &template(VENDOR_BEFORE));
    Ok(bench)
}

#[test]
async fn nested_stack_lifecycle() -> Result<()> {
    let bench = bench().await?;
    let stored = created(&bench, &wanted()).await?;
    let url = stored.outputs["coordinatorUrl"].as_str().unwrap_or_default();
    ensure!(url.starts_with("http://coordinator.suite-dev-joint-Presto-"), "{url}");
    let group = stored.outputs["workerAutoScalingGroupName"].as_str().context("the nested group is found")?.to_owned();
    let mut larger = wanted();
    larger["ec2"]["workerCount"] = json!(4);
    let stored = updated(&bench, &stored, &larger).await?;
    let named = json!({ "AutoScalingGroupNames": [group] });
    let found =
        bench.simulator.call("autoscaling", "DescribeAutoScalingGroups", named).map_err(|error| anyhow!("{error}"))?;
    assert_eq!(found["AutoScalingGroups"][0]["DesiredCapacity"], 4);
    let refreshed = bench.refresh(&stored).await?.context("it is there")?;
    assert_eq!(refreshed.inputs, stored.inputs);
    bench.delete(&stored).await.map_err(|status| anyhow!("{status}"))
}

#[test]
async fn nested_failure_reports_cause_and_input() -> Result<()> {
    let bench = bench().await?;
    let mut wrong = wanted();
    wrong["ec2"]["workerInstanceType"] = json!("r9.enormous");
    let told = failed(bench.create(&wrong).await?)?.text;
    for part in ["Workers", "r9.enormous", "ec2.workerInstanceType"] {
        ensure!(told.contains(part), "no {part:?} in {told}");
    }
    bench.simulator.fail_resource("Nodes", Phase::Create, "The maximum number of security groups has been reached.", 1);
    let told = failed(bench.create(&wanted()).await?)?.text;
    ensure!(told.contains("maximum number of security groups"), "{told}");
    Ok(())
}

/// Nested stacks inherit the acknowledged capabilities. CloudFormation reports a missing one only when it reaches them.
#[test]
async fn a_capability_that_only_the_nested_stack_needs_is_named_with_its_input() -> Result<()> {
    let bench = bench().await?;
    let mut without = wanted();
    without["stack"]["template"]["capabilities"] = json!([]);
    let told = failed(bench.create(&without).await?)?.text;
    for part in ["CAPABILITY_IAM", "stack.template.capabilities"] {
        ensure!(told.contains(part), "no {part:?} in {told}");
    }
    Ok(())
}
