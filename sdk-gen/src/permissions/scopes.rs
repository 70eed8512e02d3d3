//! What each action of CloudFormation and of the nodes may touch. An action is limited to resources with the clusters'
//! tag unless it is listed here. Source: Service Authorization Reference, read December 2026.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use starburst_schema::permissions::{BUCKETS, CLUSTER_TAG, STACKS};

/// Actions that make a new resource, or that IAM cannot limit to one.
const UNLIMITED: [&str; 11] = [
    "ec2:AllocateAddress",
    "ec2:CreateLaunchTemplate",
    "ec2:CreateManagedPrefixList",
    "ec2:CreateNetworkInterface",
    "ec2:CreateSecurityGroup",
    "ec2:CreateVpcEndpoint",
    "ec2:GetManagedPrefixListEntries",
    "secretsmanager:BatchGetSecretValue",
    "secretsmanager:GetRandomPassword",
    "ssm:UpdateInstanceInformation",
    "ssmmessages:*",
];

/// Beginnings of the ARNs that CloudFormation makes, by type. The logical id and a random part follow.
const NAMES: [(&str, &str); 5] = [
    ("AWS::AutoScaling::AutoScalingGroup", "arn:*:autoscaling:*:*:autoScalingGroup:*:autoScalingGroupName/*-"),
    ("AWS::CloudWatch::Alarm", "arn:*:cloudwatch:*:*:alarm:*-"),
    ("AWS::CloudWatch::Dashboard", "arn:*:cloudwatch::*:dashboard/"),
    ("AWS::Logs::LogGroup", "arn:*:logs:*:*:log-group:*-"),
    ("AWS::SecretsManager::Secret", "arn:*:secretsmanager:*:*:secret:"),
];

/// What an action may touch; the name is the id of its statement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    Any,
    Tagged,
    /// By name, because whoever may tag any resource could add it to the clusters.
    Named,
    Roles,
    Objects,
    Keys,
    Metrics,
    /// Records of type A. Route 53 has no conditions on tags.
    Records,
}

fn scope(action: &str) -> Scope {
    match action.split_once(':').unwrap_or_default() {
        ("iam", _) => Scope::Roles,
        ("s3", _) => Scope::Objects,
        ("kms", _) => Scope::Keys,
        ("cloudwatch", "PutMetricData") => Scope::Metrics,
        ("route53", "ChangeResourceRecordSets") => Scope::Records,
        ("route53", _) => Scope::Any,
        ("cloudformation", _)
        | ("autoscaling", "CreateAutoScalingGroup" | "CreateOrUpdateTags")
        | ("secretsmanager", "CreateSecret" | "DescribeSecret" | "TagResource")
        | ("ec2", "CreateVolume")
        | ("ssm", "GetParameters") => Scope::Named,
        (service, call) if service == "glue" || call.starts_with("Describe") || UNLIMITED.contains(&action) => {
            Scope::Any
        }
        ("cloudwatch" | "logs", _) => Scope::Named,
        _ => Scope::Tagged,
    }
}

/// Returns the condition that a resource belongs to a cluster.
pub fn of_clusters() -> Value {
    json!({ "Null": { format!("aws:ResourceTag/{CLUSTER_TAG}"): "false" } })
}

/// Returns statements that allow these actions, each within its scope.
pub fn statements<'a>(actions: impl Iterator<Item = &'a str>, template: &Value) -> Vec<Value> {
    let mut scopes: BTreeMap<Scope, BTreeSet<&str>> = BTreeMap::new();
    for action in actions {
        scopes.entry(scope(action)).or_default().insert(action);
    }
    let statements = scopes.into_iter().map(|(scope, actions)| {
        let mut statement =
            json!({ "Sid": format!("{scope:?}"), "Effect": "Allow", "Action": actions, "Resource": "*" });
        match scope {
            Scope::Any | Scope::Roles => {}
            Scope::Tagged => statement["Condition"] = of_clusters(),
            Scope::Named => statement["Resource"] = json!(names(&actions, template)),
            Scope::Objects => statement["Resource"] = json!(BUCKETS),
            Scope::Keys => statement["Condition"] = json!({ "Null": { "kms:ViaService": "false" } }),
            Scope::Records => {
                statement["Condition"] =
                    json!({ "ForAllValues:StringEquals": { "route53:ChangeResourceRecordSetsRecordTypes": "A" } })
            }
            Scope::Metrics => {
                statement["Condition"] = json!({ "StringEquals": { "cloudwatch:namespace": "Starburst" } })
            }
        }
        statement
    });
    statements.collect()
}

/// Returns the ARNs of the template's resources, for the services of these actions.
fn names(actions: &BTreeSet<&str>, template: &Value) -> BTreeSet<String> {
    let made = template["Resources"].as_object().into_iter().flatten().filter_map(|(id, resource)| {
        NAMES.iter().find(|(kind, _)| resource["Type"] == *kind).map(|(_, beginning)| format!("{beginning}{id}-*"))
    });
    // A new volume, but from no snapshot; and AWS's own parameters, which name its images.
    let others = [STACKS, "arn:*:ec2:*:*:volume/*", "arn:*:ssm:*::parameter/aws/service/*"].map(str::to_owned);
    let is_used = |arn: &String| actions.iter().any(|action| action.split(':').next() == arn.split(':').nth(2));
    made.chain(others).filter(is_used).collect()
}

/// Returns what EC2 asks for beside a tagged resource: what a call creates, and what it only refers to. The second and
/// third must stay apart, or they would open every security group.
pub fn of_ec2() -> [Value; 3] {
    let on = |actions: &[&str], kinds: &[&str]| {
        let resources: Vec<_> = kinds.iter().map(|kind| format!("arn:*:ec2:*:*:{kind}/*")).collect();
        json!({ "Effect": "Allow", "Action": actions, "Resource": resources })
    };
    [
        json!({ "Effect": "Allow", "Action": ["ec2:CreateTags"], "Resource": "*", "Condition": { "Null": { "ec2:CreateAction": "false" } } }),
        on(&["ec2:AuthorizeSecurityGroup*", "ec2:CreateSnapshot"], &["security-group-rule", "snapshot"]),
        on(&["ec2:ModifyNetworkInterfaceAttribute", "ec2:ModifyVpcEndpoint"], &["route-table", "security-group"]),
    ]
}
