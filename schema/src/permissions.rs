//! IAM actions needed to deploy a cluster: those that the plugin calls, and those that CloudFormation calls for each
//! resource type, as the caller or as `stack.roleArn`. The policies and their documentation are generated from this.
//!
//! The plugin's actions come from its code, and tests compare them with the calls that the AWS simulator records.
//! CloudFormation's actions come from `handlers.permissions` in each type's registry schema and from the Service
//! Authorization Reference. Tests compare the types with the template, but CloudFormation's calls
//! have not been observed on real AWS.

/// A policy statement: IAM actions that serve one purpose.
#[derive(Debug, Clone, Copy)]
pub struct Permission {
    /// Statement id of the policy: letters and digits.
    pub id: &'static str,
    /// The purpose, as a short phrase.
    pub why: &'static str,
    /// IAM actions, `service:Action`, sorted.
    pub actions: &'static [&'static str],
    /// Resource of the policy's statement.
    pub resource: &'static str,
    /// For `iam:PassRole`, the services that the role may be passed to.
    pub passed_to: &'static [&'static str],
    /// Whether the statement is limited to resources tagged with [`CLUSTER_TAG`].
    pub of_clusters: bool,
}

/// Tag on every cluster's stack. CloudFormation propagates it to the resources.
pub const CLUSTER_TAG: &str = "starburst:cluster";

/// The actions that CloudFormation calls for one resource type.
#[derive(Debug, Clone, Copy)]
pub struct TypePermissions {
    /// CloudFormation type.
    pub kind: &'static str,
    /// IAM actions to create, read, change, tag and delete one, sorted.
    pub actions: &'static [&'static str],
}

const fn need(id: &'static str, why: &'static str, actions: &'static [&'static str]) -> Permission {
    Permission { id, why, actions, resource: "*", passed_to: &[], of_clusters: false }
}

/// The one resource type that the plugin adds to the bundled template, for long lists.
pub const MANAGED_POLICY: &str = "AWS::IAM::ManagedPolicy";
/// Prefix of the logical IDs of these policies.
pub const MANAGED_POLICY_PREFIX: &str = "NodeLists";

/// All stacks.
pub const STACKS: &str = "arn:*:cloudformation:*:*:stack/*";
/// All buckets and their objects.
pub const BUCKETS: &str = "arn:*:s3:::*";
/// The plugin's uploads, in any bucket.
pub const UPLOADS: &str = "arn:*:s3:::*/starburst/*";

/// Actions that the plugin calls directly.
pub static PLUGIN: &[Permission] = &[
    need("Caller", "identifying the account and caller (no policy can deny this)", &["sts:GetCallerIdentity"]),
    need(
        "Look",
        "preview checks, node progress during a rolling update, and refresh",
        &[
            "autoscaling:DescribeAutoScalingGroups",
            "autoscaling:DescribeScalingActivities",
            "cloudformation:BatchDescribeTypeConfigurations",
            "cloudformation:DescribeEvents",
            "cloudformation:DescribeStackDriftDetectionStatus",
            "cloudformation:DescribeStacks",
            "cloudformation:GetTemplateSummary",
            "cloudformation:ListStacks",
            "ec2:DescribeAddresses",
            "ec2:DescribeImages",
            "ec2:DescribeInstanceTypeOfferings",
            "ec2:DescribeInstanceTypes",
            "ec2:DescribeKeyPairs",
            "ec2:DescribeLaunchTemplateVersions",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DescribeRouteTables",
            "ec2:DescribeSecurityGroups",
            "ec2:DescribeSnapshots",
            "ec2:DescribeSubnets",
            "ec2:DescribeTags",
            "ec2:DescribeVpcAttribute",
            "ec2:DescribeVpcEndpoints",
            "ec2:DescribeVpcs",
            "ec2:GetEbsDefaultKmsKeyId",
            "ec2:GetManagedPrefixListEntries",
            "route53:ListHostedZonesByVPC",
        ],
    ),
    Permission {
        resource: STACKS,
        ..need(
            "Stack",
            "managing the cluster's stack",
            &[
                "cloudformation:CancelUpdateStack",
                "cloudformation:ContinueUpdateRollback",
                "cloudformation:CreateChangeSet",
                "cloudformation:CreateStack",
                "cloudformation:DeleteChangeSet",
                "cloudformation:DeleteStack",
                "cloudformation:DescribeChangeSet",
                "cloudformation:DescribeStackEvents",
                "cloudformation:DescribeStackResourceDrifts",
                "cloudformation:DetectStackDrift",
                "cloudformation:DetectStackResourceDrift",
                "cloudformation:ExecuteChangeSet",
                "cloudformation:GetStackPolicy",
                "cloudformation:GetTemplate",
                "cloudformation:ListChangeSets",
                "cloudformation:ListStackResources",
                "cloudformation:RollbackStack",
                "cloudformation:SetStackPolicy",
                "cloudformation:TagResource",
                "cloudformation:UntagResource",
                "cloudformation:UpdateStack",
                "cloudformation:UpdateTerminationProtection",
            ],
        )
    },
    Permission {
        of_clusters: true,
        ..need(
            "Sizes",
            "resetting a drifted worker count, tagging running nodes, and deleting the groups and launch template \
             versions that an update leaves behind",
            &[
                "autoscaling:CreateOrUpdateTags",
                "autoscaling:DeleteAutoScalingGroup",
                "autoscaling:UpdateAutoScalingGroup",
                "ec2:CreateTags",
                "ec2:DeleteLaunchTemplateVersions",
            ],
        )
    },
    need(
        "References",
        "checking that the configured certificate, hosted zone, KMS keys and managed policies can be used",
        &[
            "acm:DescribeCertificate",
            "iam:GetPolicy",
            "kms:DescribeKey",
            "route53:GetHostedZone",
            "route53:ListResourceRecordSets",
        ],
    ),
    need(
        "Roles",
        "finding policies that others gave to the nodes' roles, or took from them",
        &["iam:ListAttachedRolePolicies", "iam:ListRolePolicies"],
    ),
    need("Status", "the commands `list` and `status`", &["ec2:DescribeInstances"]),
    Permission {
        resource: "arn:*:logs:*:*:log-group:*-LogGroup-*",
        ..need("Logs", "the command `logs`, and maintained tables in `status`", &["logs:FilterLogEvents"])
    },
    Permission {
        resource: "arn:*:logs:*:*:log-group:*-QueryLog-*",
        ..need("Queries", "the command `queries`", &["logs:FilterLogEvents"])
    },
    need("Prices", "prices in a preview; without it the preview shows node-hours", &["pricing:GetProducts"]),
    Permission {
        resource: BUCKETS,
        ..need(
            "Buckets",
            "checking that the configured buckets and preloaded folders exist, and which encryption they demand",
            &["s3:GetBucketPolicy", "s3:ListBucket"],
        )
    },
    Permission {
        resource: UPLOADS,
        ..need(
            "Files",
            "the template, local files and long lists",
            &["s3:DeleteObject", "s3:GetObject", "s3:PutObject"],
        )
    },
    Permission {
        resource: "arn:*:secretsmanager:*:*:secret:*",
        ..need("Secrets", "detecting missing and rotated secrets", &["secretsmanager:DescribeSecret"])
    },
    Permission {
        resource: "arn:*:secretsmanager:*:*:secret:*",
        of_clusters: true,
        ..need(
            "Password",
            "Superset's password for the output, drift of the stack's lists of users and catalogs, and the secrets \
             that a replacement would lose",
            &["secretsmanager:GetSecretValue"],
        )
    },
    Permission {
        passed_to: &["cloudformation.amazonaws.com"],
        resource: "arn:*:iam::*:role/*",
        ..need("ServiceRole", "only needed with `stack.roleArn`", &["iam:PassRole"])
    },
];

/// Actions that CloudFormation needs in addition to [`TYPES`], such as passing roles and creating service-linked ones.
pub static CLOUD_FORMATION: &[Permission] = &[
    Permission {
        passed_to: &["dlm.amazonaws.com", "ec2.amazonaws.com"],
        resource: "arn:*:iam::*:role/*",
        ..need(
            "NodeRole",
            "passing the role for snapshots, and the nodes' role from the stack or from `ec2.instanceProfile`",
            &["iam:PassRole"],
        )
    },
    Permission {
        resource: "arn:*:iam::*:role/aws-service-role/autoscaling.amazonaws.com/*",
        ..need(
            "AutoScalingRole",
            "Auto Scaling's service-linked role, once per account",
            &["iam:CreateServiceLinkedRole"],
        )
    },
    Permission {
        resource: "arn:*:iam::*:role/aws-service-role/spot.amazonaws.com/*",
        ..need(
            "SpotRole",
            "EC2's service-linked role for Spot Instances, once per account; only needed with `ec2.spot`",
            &["iam:CreateServiceLinkedRole"],
        )
    },
    need(
        "Launch",
        "EC2 Auto Scaling checks that the creator of a group may use its launch template",
        &["ec2:RunInstances"],
    ),
];

/// Actions that CloudFormation calls, by resource type.
pub static TYPES: &[TypePermissions] = &[
    TypePermissions {
        kind: "AWS::AutoScaling::AutoScalingGroup",
        actions: &[
            "autoscaling:CreateAutoScalingGroup",
            "autoscaling:CreateOrUpdateTags",
            "autoscaling:DeleteAutoScalingGroup",
            "autoscaling:DeleteLifecycleHook",
            "autoscaling:DeleteTags",
            "autoscaling:DescribeAutoScalingGroups",
            "autoscaling:DescribeLifecycleHooks",
            "autoscaling:DescribeScalingActivities",
            "autoscaling:DisableMetricsCollection",
            "autoscaling:EnableMetricsCollection",
            "autoscaling:PutLifecycleHook",
            "autoscaling:ResumeProcesses",
            "autoscaling:SuspendProcesses",
            "autoscaling:TerminateInstanceInAutoScalingGroup",
            "autoscaling:UpdateAutoScalingGroup",
        ],
    },
    TypePermissions {
        kind: "AWS::AutoScaling::ScalingPolicy",
        actions: &["autoscaling:DeletePolicy", "autoscaling:DescribePolicies", "autoscaling:PutScalingPolicy"],
    },
    TypePermissions {
        kind: "AWS::AutoScaling::ScheduledAction",
        actions: &[
            "autoscaling:DeleteScheduledAction",
            "autoscaling:DescribeScheduledActions",
            "autoscaling:PutScheduledUpdateGroupAction",
        ],
    },
    TypePermissions {
        kind: "AWS::CloudWatch::Alarm",
        actions: &[
            "cloudwatch:DeleteAlarms",
            "cloudwatch:DescribeAlarms",
            "cloudwatch:ListTagsForResource",
            "cloudwatch:PutMetricAlarm",
            "cloudwatch:TagResource",
            "cloudwatch:UntagResource",
        ],
    },
    TypePermissions {
        kind: "AWS::CloudWatch::Dashboard",
        actions: &["cloudwatch:DeleteDashboards", "cloudwatch:GetDashboard", "cloudwatch:PutDashboard"],
    },
    TypePermissions {
        kind: "AWS::DLM::LifecyclePolicy",
        actions: &[
            "dlm:CreateLifecyclePolicy",
            "dlm:DeleteLifecyclePolicy",
            "dlm:GetLifecyclePolicy",
            "dlm:TagResource",
            "dlm:UntagResource",
            "dlm:UpdateLifecyclePolicy",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::EIP",
        actions: &[
            "ec2:AllocateAddress",
            "ec2:CreateTags",
            "ec2:DeleteTags",
            "ec2:DescribeAddresses",
            "ec2:ReleaseAddress",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::EIPAssociation",
        actions: &["ec2:AssociateAddress", "ec2:DescribeAddresses", "ec2:DisassociateAddress"],
    },
    TypePermissions {
        kind: "AWS::EC2::LaunchTemplate",
        actions: &[
            "ec2:CreateLaunchTemplate",
            "ec2:CreateLaunchTemplateVersion",
            "ec2:CreateTags",
            "ec2:DeleteLaunchTemplate",
            "ec2:DeleteTags",
            "ec2:DescribeLaunchTemplateVersions",
            "ec2:DescribeLaunchTemplates",
            "ssm:GetParameters",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::NetworkInterface",
        actions: &[
            "ec2:AssignPrivateIpAddresses",
            "ec2:CreateNetworkInterface",
            "ec2:CreateTags",
            "ec2:DeleteNetworkInterface",
            "ec2:DeleteTags",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DetachNetworkInterface",
            "ec2:ModifyNetworkInterfaceAttribute",
            "ec2:UnassignPrivateIpAddresses",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::PrefixList",
        actions: &[
            "ec2:CreateManagedPrefixList",
            "ec2:CreateTags",
            "ec2:DeleteManagedPrefixList",
            "ec2:DeleteTags",
            "ec2:DescribeManagedPrefixLists",
            "ec2:GetManagedPrefixListEntries",
            "ec2:ModifyManagedPrefixList",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::SecurityGroup",
        actions: &[
            "ec2:AuthorizeSecurityGroupEgress",
            "ec2:AuthorizeSecurityGroupIngress",
            "ec2:CreateSecurityGroup",
            "ec2:CreateTags",
            "ec2:DeleteSecurityGroup",
            "ec2:DeleteTags",
            "ec2:DescribeInstances",
            "ec2:DescribeSecurityGroups",
            "ec2:RevokeSecurityGroupEgress",
            "ec2:RevokeSecurityGroupIngress",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::SecurityGroupIngress",
        actions: &[
            "ec2:AuthorizeSecurityGroupIngress",
            "ec2:DescribeSecurityGroupRules",
            "ec2:RevokeSecurityGroupIngress",
            "ec2:UpdateSecurityGroupRuleDescriptionsIngress",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::VPCEndpoint",
        actions: &[
            "ec2:CreateTags",
            "ec2:CreateVpcEndpoint",
            "ec2:DeleteTags",
            "ec2:DeleteVpcEndpoints",
            "ec2:DescribeSubnets",
            "ec2:DescribeVpcEndpoints",
            "ec2:DescribeVpcs",
            "ec2:ModifyVpcEndpoint",
            "route53:AssociateVPCWithHostedZone",
        ],
    },
    TypePermissions {
        kind: "AWS::EC2::Volume",
        actions: &[
            "ec2:CreateSnapshot",
            "ec2:CreateTags",
            "ec2:CreateVolume",
            "ec2:DeleteTags",
            "ec2:DeleteVolume",
            "ec2:DescribeSnapshots",
            "ec2:DescribeTags",
            "ec2:DescribeVolumeAttribute",
            "ec2:DescribeVolumes",
            "ec2:DescribeVolumesModifications",
            "ec2:DetachVolume",
            "ec2:ModifyVolume",
        ],
    },
    TypePermissions {
        kind: "AWS::IAM::InstanceProfile",
        actions: &[
            "iam:AddRoleToInstanceProfile",
            "iam:CreateInstanceProfile",
            "iam:DeleteInstanceProfile",
            "iam:GetInstanceProfile",
            "iam:RemoveRoleFromInstanceProfile",
        ],
    },
    TypePermissions {
        kind: MANAGED_POLICY,
        actions: &[
            "iam:CreatePolicy",
            "iam:CreatePolicyVersion",
            "iam:DeletePolicy",
            "iam:DeletePolicyVersion",
            "iam:GetPolicy",
            "iam:GetPolicyVersion",
            "iam:ListEntitiesForPolicy",
            "iam:ListPolicyVersions",
        ],
    },
    TypePermissions {
        kind: "AWS::IAM::Policy",
        actions: &["iam:DeleteRolePolicy", "iam:GetRolePolicy", "iam:PutRolePolicy"],
    },
    TypePermissions {
        kind: "AWS::IAM::Role",
        actions: &[
            "iam:AttachRolePolicy",
            "iam:CreateRole",
            "iam:DeleteRole",
            "iam:DeleteRolePermissionsBoundary",
            "iam:DeleteRolePolicy",
            "iam:DetachRolePolicy",
            "iam:GetRole",
            "iam:GetRolePolicy",
            "iam:ListAttachedRolePolicies",
            "iam:ListRolePolicies",
            "iam:PutRolePermissionsBoundary",
            "iam:PutRolePolicy",
            "iam:TagRole",
            "iam:UntagRole",
            "iam:UpdateAssumeRolePolicy",
        ],
    },
    TypePermissions {
        kind: "AWS::Logs::LogGroup",
        actions: &[
            "logs:CreateLogGroup",
            "logs:DeleteLogGroup",
            "logs:DescribeIndexPolicies",
            "logs:DescribeLogGroups",
            "logs:DescribeResourcePolicies",
            "logs:GetDataProtectionPolicy",
            "logs:ListTagsForResource",
            "logs:PutRetentionPolicy",
            "logs:TagResource",
            "logs:UntagResource",
        ],
    },
    TypePermissions {
        kind: "AWS::Route53::RecordSet",
        actions: &[
            "route53:ChangeResourceRecordSets",
            "route53:GetChange",
            "route53:GetHostedZone",
            "route53:ListHostedZones",
            "route53:ListResourceRecordSets",
        ],
    },
    TypePermissions {
        kind: "AWS::SecretsManager::Secret",
        actions: &[
            "secretsmanager:CreateSecret",
            "secretsmanager:DeleteSecret",
            "secretsmanager:DescribeSecret",
            "secretsmanager:GetRandomPassword",
            "secretsmanager:GetSecretValue",
            "secretsmanager:TagResource",
            "secretsmanager:UntagResource",
            "secretsmanager:UpdateSecret",
        ],
    },
];

/// Returns the IAM action that authorizes an API call. The names differ for some S3 calls.
#[must_use]
pub fn action_of(service: &str, call: &str) -> String {
    let action = match (service, call) {
        ("s3", "HeadBucket" | "ListObjectsV2") => "ListBucket",
        ("s3", "HeadObject") => "GetObject",
        (_, call) => call,
    };
    format!("{service}:{action}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actions_are_sorted_and_stand_once() {
        let lists = PLUGIN.iter().chain(CLOUD_FORMATION).map(|need| (need.id, need.actions));
        for (name, actions) in lists.chain(TYPES.iter().map(|need| (need.kind, need.actions))) {
            assert!(actions.is_sorted_by(|a, b| a < b), "{name}");
            assert!(actions.iter().all(|action| action.split_once(':').is_some()), "{name}");
        }
        assert!(TYPES.is_sorted_by(|a, b| a.kind < b.kind));
    }
}
