//! Checks the caller's IAM policy against the plugin's actual calls: a full lifecycle succeeds with it, each used
//! permission is removed once, and each unused one is accounted for. CloudFormation's own calls are not recorded,
//! because the simulator does that work internally.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use fake_aws as fake;
use fake_aws::handlers::HANDLERS;
use serde_json::{Value as Json, json};
use starburst_schema::permissions::{CLOUD_FORMATION, PLUGIN, TYPES, action_of};

use starburst_tests::support::pulumi::{Bench, REGION, STACK, Stored};
use starburst_tests::support::with;

/// Permissions whose absence causes only a message: the create is not marked as finished, or something unused is left.
const ANOTHER_WAY: &[&str] = &["cloudformation:SetStackPolicy", "cloudformation:DeleteChangeSet", "s3:DeleteObject"];

/// Permissions that `life` does not use, each with the test or feature that needs it.
const ELSEWHERE: &[(&str, &str)] = &[
    ("acm:DescribeCertificate", "first_cluster"),
    ("autoscaling:CreateOrUpdateTags", "parity::tags: tags of groups"),
    ("autoscaling:DescribeScalingActivities", "diagnosis: launches that fail"),
    ("cloudformation:BatchDescribeTypeConfigurations", "CloudFormation asks for it behind DetectStackDrift"),
    ("cloudformation:CancelUpdateStack", "faults: an update that is interrupted with cancelUpdate"),
    ("cloudformation:ContinueUpdateRollback", "status_table::recoveries"),
    ("cloudformation:CreateStack", "existing_stacks: a small template of the user's"),
    ("cloudformation:DescribeStackDriftDetectionStatus", "drift: full detection"),
    ("cloudformation:DescribeStackResourceDrifts", "drift: full detection"),
    ("cloudformation:DetectStackDrift", "drift: full detection"),
    ("cloudformation:DetectStackResourceDrift", "CloudFormation asks for it behind DetectStackDrift"),
    ("cloudformation:GetTemplateSummary", "existing_stacks: a template of the user's"),
    ("cloudformation:ListStacks", "DescribeStacks without a name needs it too: lists of clusters"),
    ("cloudformation:RollbackStack", "status_table::recoveries"),
    ("cloudformation:TagResource", "CloudFormation asks for it behind CreateStack and UpdateStack with tags"),
    ("cloudformation:UntagResource", "CloudFormation asks for it behind UpdateStack with fewer tags"),
    ("ec2:CreateTags", "parity::tags: tags of running nodes"),
    ("ec2:DeleteLaunchTemplateVersions", "drift: an update that replaces nodes and fails"),
    ("ec2:DescribeAddresses", "drift: a cluster with a public address"),
    ("ec2:DescribeInstances", "the command status"),
    ("ec2:DescribeNetworkInterfaces", "public_address"),
    ("iam:GetPolicy", "company"),
    ("iam:PassRole", "stack.roleArn: no call of its own"),
    ("logs:FilterLogEvents", "the commands logs and queries"),
    ("route53:GetHostedZone", "first_cluster"),
    ("route53:ListHostedZonesByVPC", "company"),
    ("route53:ListResourceRecordSets", "replacement"),
    ("s3:GetObject", "template_delivery: a template from a bucket"),
];

fn policy() -> Vec<String> {
    PLUGIN.iter().flat_map(|need| need.actions).map(|action| (*action).to_owned()).collect()
}

fn inputs() -> Json {
    json!({
        "network": {
            "vpcId": fake::seed::VPC, "subnetId": fake::seed::PUBLIC_SUBNET,
            "securityGroupIds": [fake::seed::SECURITY_GROUP],
        },
        "ec2": { "workerCount": 2, "keyName": fake::seed::KEY_PAIR },
        "alluxio": { "s3RootMount": "s3://analytics-data/alluxio" },
        "superset": { "enabled": true },
    })
}

/// Create, preview by change set, roll, drift, refresh, revert, blue/green, import, destroy. A failure ends it.
async fn life(bench: &Bench) -> Result<()> {
    let stored = done(bench.create(&inputs()).await?)?;
    let mut next = with(inputs(), "/ec2/workerCount", json!(3));
    next["ec2"]["workerInstanceType"] = json!("r5.4xlarge");
    next["stack"] = json!({ "preview": "changeSet", "terminationProtection": true });
    let checked = bench.checked(Some(&stored.inputs), &next).await?;
    done(bench.update_with(&stored, &checked, true).await?)?;
    let stored = done(bench.update(&stored, &next).await?)?;
    let group = stored.outputs["workerAutoScalingGroupName"].as_str().context("the group's name")?.to_owned();
    ensure!(bench.simulator.set_group_size(REGION, &group, 1, 5, 9), "there is no group {group}");
    let drifted = bench.refresh(&stored).await?.context("a cluster")?;
    next["stack"] = json!({ "terminationProtection": false });
    let stored = done(bench.update(&drifted, &next).await?)?;
    bench.simulator.settings(|settings| settings.nodes_delete_groups = false);
    next["ec2"]["rollingUpdate"] = json!({ "strategy": "blueGreen" });
    next["ec2"]["coordinatorInstanceType"] = json!("r5.4xlarge");
    let stored = done(bench.update(&stored, &next).await?)?;
    bench.import(STACK).await?.context("a cluster to import")?;
    bench.delete(&stored).await.map_err(|status| anyhow::anyhow!("{}", status.message()))
}

fn done(answer: std::result::Result<Stored, starburst_tests::support::pulumi::ApplyFailure>) -> Result<Stored> {
    answer.map_err(|apply_failure| anyhow::anyhow!("{}", apply_failure.text))
}

/// Returns the actions in the published policy for CloudFormation's service role.
fn of_role() -> Vec<String> {
    let actions =
        TYPES.iter().flat_map(|need| need.actions).chain(CLOUD_FORMATION.iter().flat_map(|need| need.actions));
    actions.map(|action| (*action).to_owned()).collect()
}

/// Creates a cluster with the optional components, using a service role with these permissions.
async fn made_by_a_role(rights: Vec<String>) -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| settings.role_allowed = Some(rights));
    let mut wanted = inputs();
    wanted["stack"] =
        json!({ "roleArn": "arn:aws:iam::123456789012:role/deployer", "assetBucket": fake_aws::seed::OTHER_BUCKET });
    wanted["hiveMetastore"] = json!({ "type": "standalone" });
    wanted["presto"] = json!({ "allowExternalAccessOnHttp": true, "externalAccessCidrs": ["203.0.113.0/24"] });
    wanted["monitoring"] =
        json!({ "cloudWatchMetrics": true, "alarmTopicArn": "arn:aws:sns:us-east-1:123456789012:alarms" });
    wanted["s3"]["dataBuckets"] = (0..150).map(|n| format!("so-many-that-they-need-policies-{n}*")).collect();
    wanted["network"]["vpcEndpoints"] = json!("all");
    let mornings = json!([{ "recurrence": "30 7 * * MON-FRI", "minWorkers": 2 }]);
    wanted["ec2"]["autoScaling"] = json!({ "minWorkers": 1, "maxWorkers": 8, "schedule": mornings });
    done(bench.create(&wanted).await?).map(drop)
}

#[tokio::test]
async fn role_policy_suffices_and_missing_actions_are_reported() -> Result<()> {
    made_by_a_role(of_role()).await.context("the published policy")?;
    for kind in TYPES {
        // Find the permission that is required to create this resource type.
        let makes = |action: &&&str| {
            ["Create", "Put", "Allocate", "Authorize", "Associate"].iter().any(|verb| action.contains(verb))
        };
        let called = HANDLERS.get(kind.kind).and_then(|operations| operations.get("create")).context("a handler")?;
        let Some(action) = kind.actions.iter().filter(makes).find(|action| called.iter().any(|one| one == **action))
        else {
            continue;
        };
        let rights = of_role().into_iter().filter(|right| right != action).collect();
        let error = made_by_a_role(rights).await.err().with_context(|| format!("{action} was not missed"))?;
        let text = format!("{error:#}");
        ensure!(text.contains(action), "{action} is not named: {text}");
    }
    Ok(())
}

/// Returns the IAM actions of the recorded calls.
fn used(bench: &Bench) -> BTreeSet<String> {
    bench.simulator.calls().iter().map(|call| action_of(&call.service, &call.action)).collect()
}

#[tokio::test]
async fn caller_policy_matches_the_calls() -> Result<()> {
    let bench = Bench::new().await?;
    bench.simulator.settings(|settings| settings.allowed = Some(policy()));
    life(&bench).await.context("a life under the policy")?;
    let (used, policy) = (used(&bench), policy());
    let missing: Vec<_> = used.iter().filter(|action| !policy.contains(action)).collect();
    ensure!(missing.is_empty(), "called and not in the policy: {missing:?}");
    let idle: BTreeSet<&str> = policy.iter().map(String::as_str).filter(|action| !used.contains(*action)).collect();
    let elsewhere: BTreeSet<&str> = ELSEWHERE.iter().map(|(action, _)| *action).collect();
    assert_eq!(idle, elsewhere, "rights that this life does not use (left), and those that are known for it");
    Ok(())
}

#[tokio::test]
async fn each_missing_permission_is_reported_or_optional() -> Result<()> {
    let bench = Bench::new().await?;
    life(&bench).await?;
    let (mut named, mut without) = (Vec::new(), Vec::new());
    for action in used(&bench) {
        if action == "sts:GetCallerIdentity" {
            continue;
        }
        let bench = Bench::new().await?;
        bench.simulator.settings(|settings| {
            settings.allowed = Some(policy().into_iter().filter(|allowed| *allowed != action).collect());
        });
        match life(&bench).await {
            // An optional read: the plugin reports the denial and continues.
            Ok(()) => without.push(action),
            Err(error) => {
                let text = format!("{error:#}");
                ensure!(text.contains(&action), "{action} is taken away, and the error does not name it: {text}");
                named.push(action);
            }
        }
    }
    for needed in ["cloudformation:CreateChangeSet", "cloudformation:ExecuteChangeSet", "cloudformation:DeleteStack"] {
        ensure!(named.iter().any(|action| action == needed), "{needed} is not needed: {named:?}");
    }
    let reads = |action: &String| {
        let call = action.split(':').nth(1).unwrap_or_default();
        ["Describe", "Get", "List"].iter().any(|read| call.starts_with(read)) || ANOTHER_WAY.contains(&action.as_str())
    };
    ensure!(without.iter().all(reads), "a change that is left out in silence: {without:?}");
    Ok(())
}
