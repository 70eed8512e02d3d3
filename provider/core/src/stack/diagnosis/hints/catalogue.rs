//! Known AWS error messages and the advice for each. Entries refer to inputs by [`Topic`].
//!
//! Source: AWS's documentation, and its messages in public logs and issues.

use super::{Hint, Topic};

const fn hint(
    id: &'static str,
    words: &'static [&'static [&'static str]],
    topic: Option<Topic>,
    text: &'static str,
) -> Hint {
    Hint { id, words, topic, text }
}

/// All hints. The first match wins, so specific entries come before general ones.
pub const CATALOGUE: &[Hint] = &[
    hint(
        "F1",
        &[&["do not have sufficient", "capacity"], &["insufficientinstancecapacity"]],
        Some(Topic::InstanceType),
        "the zone has no capacity for this instance type now: choose another type or a subnet in another zone, or try again later",
    ),
    hint(
        "F2",
        &[
            &["more vcpu capacity than your current vcpu limit"],
            &["vcpulimitexceeded"],
            &["more instances", "than your current instance limit"],
            &["instancelimitexceeded"],
        ],
        Some(Topic::InstanceType),
        "the account's quota of vCPUs is used up: on the Service Quotas page of Amazon EC2 raise Running On-Demand Standard (A, C, D, H, I, M, R, T, Z) instances (`aws service-quotas request-service-quota-increase --service-code ec2 --quota-code L-1216C47A --desired-value VCPUS`), or use fewer or smaller nodes",
    ),
    hint(
        "F3",
        &[&["requested instance type", "not supported in your requested availability zone"]],
        Some(Topic::InstanceType),
        "the zone of the subnet does not offer this instance type: choose another type, or a subnet in a zone that offers it",
    ),
    hint(
        "type",
        &[&["invalid instance type"], &["instance type", "does not exist"], &["invalid value", "for instancetype"]],
        Some(Topic::InstanceType),
        "there is no such instance type in this region: choose one that `aws ec2 describe-instance-type-offerings` shows",
    ),
    hint(
        "F11",
        &[&["placement groups may not be used"]],
        Some(Topic::Placement),
        "instances of this type cannot be placed in the placement group: choose another type or leave the group out",
    ),
    hint(
        "F5",
        &[&["architecture", "does not match the architecture"]],
        Some(Topic::Image),
        "image and instance type have different processor architectures: choose an image for the architecture of the type",
    ),
    hint(
        "F4",
        &[
            &["image id", "does not exist"],
            &["ami id", "does not exist"],
            &["invalidamiid"],
            &["not authorized for images"],
            &["ami cannot be described"],
        ],
        Some(Topic::Image),
        "the image does not exist in this region or is not shared with this account: choose one that `aws ec2 describe-images` shows",
    ),
    hint(
        "F6",
        &[&["invalid iam instance profile"], &["instance profile", "cannot be found"]],
        Some(Topic::InstanceProfile),
        "the instance profile is not known to EC2: check its name, or try again if it was created seconds ago",
    ),
    hint(
        "F7",
        &[&["key pair", "does not exist"], &["invalidkeypair.notfound"]],
        Some(Topic::KeyPair),
        "the key pair does not exist in this region: create or import it, or use another",
    ),
    hint(
        "subnet",
        &[&["not enough free addresses"], &["insufficientfreeaddressesinsubnet"], &["insufficient", "free addresses"]],
        Some(Topic::Subnet),
        "the subnet has no free address left: choose a larger or emptier subnet, or use fewer nodes (`aws ec2 describe-subnets` shows AvailableIpAddressCount)",
    ),
    hint(
        "subnet",
        &[&["subnet id", "does not exist"], &["invalidsubnetid"]],
        Some(Topic::Subnet),
        "the subnet does not exist in this region: choose one that `aws ec2 describe-subnets` shows",
    ),
    hint(
        "vpc",
        &[&["vpc id", "does not exist"], &["invalidvpcid"]],
        Some(Topic::Vpc),
        "the VPC does not exist in this region: choose one that `aws ec2 describe-vpcs` shows",
    ),
    hint(
        "volume",
        &[&["volume of size", "smaller than snapshot"]],
        Some(Topic::RootVolume),
        "the image is larger than the volume: choose a larger volume",
    ),
    hint(
        "F8",
        &[
            &["security group", "does not exist"],
            &["invalidgroup.notfound"],
            &["security group", "belong to different networks"],
        ],
        Some(Topic::SecurityGroup),
        "a security group was deleted or belongs to another VPC: use one that exists in the cluster's VPC; a rollback can continue once a group with that ID exists again or the resource is skipped",
    ),
    hint(
        "F6",
        &[&["valid fully-formed launch template"]],
        None,
        "Auto Scaling does not accept the launch template: see the AWS error for the invalid value",
    ),
    hint(
        "organization",
        &[&["service control policy"]],
        None,
        "your organization forbids this request, whatever IAM allows: check its rules for tags, keys, images and instance types, and try your inputs with `pulumi-resource-starburst doctor --inputs FILE`",
    ),
    hint(
        "F10",
        &[
            &["permissions error performing a tagging operation"],
            &["not authorized to perform: ec2:createtags"],
            &["iam permissions to process tags"],
        ],
        Some(Topic::Tags),
        "the caller or the role may not tag: allow the tagging actions of the service, such as ec2:CreateTags",
    ),
    hint(
        "hook",
        &[&["the following hook(s) failed"], &["the following hook(s)/validation failed"], &["hook_complete_failed"]],
        None,
        "a CloudFormation hook in the account rejects this resource: ask its owner for the requirements; `aws cloudformation list-type-registrations` and the Hooks page of the console show it",
    ),
    hint(
        "F9",
        &[&["is not authorized to perform"], &["accessdenied"], &["unauthorizedoperation"]],
        Some(Topic::Role),
        "allow the action that AWS names for the identity that CloudFormation acts as: the caller, or the stack's own role",
    ),
    hint(
        "F12",
        &[&["private-dns-enabled cannot be set"], &["conflicting dns domain"]],
        Some(Topic::VpcEndpoints),
        "the VPC already has an endpoint with this private DNS name: reuse it instead of creating another; if you just deleted it, wait a few minutes",
    ),
    hint(
        "F16",
        &[&["launchconfiguration", "not found"]],
        None,
        "the rollback needs an object that somebody deleted: recreate it, or skip the resource when the rollback is continued",
    ),
    hint(
        "F17",
        &[&["has a dependent object"], &["has dependencies and cannot be deleted"], &["dependencyviolation"]],
        Some(Topic::Retain),
        "something outside the stack uses the resource, most often a network interface (`aws ec2 describe-network-interfaces`): remove it and delete again, or retain the resource",
    ),
    hint(
        "role-policy",
        &[&["must detach all policies first"], &["must delete policies first"]],
        Some(Topic::Retain),
        "something outside the stack gave the role a policy (`aws iam list-attached-role-policies`, `aws iam list-role-policies`): remove it and delete again, or retain the role; if automation attaches it, see Company accounts in the manual",
    ),
    hint(
        "F18",
        &[&["bucket you tried to delete is not empty"]],
        Some(Topic::Retain),
        "empty the bucket and delete again, or retain it",
    ),
    hint(
        "F20",
        &[&["role", "cannot be assumed"], &["is not a valid rolearn"]],
        Some(Topic::Role),
        "CloudFormation cannot assume the role: check that it exists and trusts cloudformation.amazonaws.com",
    ),
    hint(
        "F21",
        &[&["cannot be deleted as it is in use by"], &["cannot delete export", "in use by"]],
        None,
        "another stack imports a value that this stack exports: change that stack first",
    ),
    hint(
        "kept",
        &[&["on-failure: do_nothing"]],
        None,
        "a stack whose failed creation was kept in this way cannot be updated: destroy the cluster, then create it again",
    ),
    hint(
        "F22",
        &[&["terminationprotection is enabled"]],
        Some(Topic::TerminationProtection),
        "switch termination protection off with an update first, then delete",
    ),
    hint(
        "F23",
        &[
            &["rate exceeded"],
            &["requestlimitexceeded"],
            &["request limit exceeded"],
            &["handlererrorcode: throttling"],
        ],
        None,
        "AWS throttled CloudFormation itself: run the same command again with lower parallelism",
    ),
    hint(
        "F25",
        &[&["security token included in the request is"], &["expiredtoken"]],
        Some(Topic::Role),
        "the credentials expired during the stack operation: run the same command again with fresh ones, which also continues a rollback that stopped for this reason, or give the stack a role of its own",
    ),
    hint(
        "F26",
        &[&["creation time exceeded the specified timeout"]],
        None,
        "the creation ran into the stack's own time limit: find the resource that was still in progress",
    ),
    hint(
        "F29",
        &[&["denied by stack policy"]],
        Some(Topic::StackPolicy),
        "the stack policy forbids this change: relax it first",
    ),
    hint(
        "F30",
        &[&["replacement type updates not supported on stack with disable-rollback"]],
        Some(Topic::OnFailure),
        "this change replaces a resource, which needs rollback: let failed operations roll back",
    ),
    hint(
        "F31",
        &[
            &["mininstancesinservice must be less than"],
            &["desired capacity", "must be"],
            &["desiredcapacity", "maxsize"],
        ],
        Some(Topic::Sizes),
        "the sizes of the group contradict each other: the number kept in service must be below the maximum size",
    ),
    hint(
        "F35",
        &[&["client.invalidkmskey"], &["client.internalerror"]],
        Some(Topic::Encryption),
        "EC2 could not use the key of the volumes: Auto Scaling's service role needs a grant on it, and the key must be enabled",
    ),
    hint(
        "schedule",
        &[&["scheduled action with this scheduled start time"]],
        None,
        "two scheduled actions of the group would next run at the same time: use a different minute for each schedule entry",
    ),
    hint(
        "F28",
        &[&["already exists"], &["name already in use"]],
        None,
        "something of that name exists outside the stack: remove or rename it, or choose another name",
    ),
    hint(
        "custom",
        &[&["custom-named resource requires replacing"]],
        None,
        "the resource has a fixed name and has to be replaced: rename it",
    ),
    hint(
        "trigger",
        &[&["rollback trigger's arn"]],
        Some(Topic::RollbackTriggers),
        "an ARN is not an alarm ARN: copy it from `aws cloudwatch describe-alarms`",
    ),
    hint(
        "F32",
        &[&["rollback trigger"], &["alarm", "went to alarm"]],
        Some(Topic::RollbackTriggers),
        "an alarm that guards the stack went off: look at the alarm's history",
    ),
    hint(
        "capability",
        &[&["requires capabilities"]],
        Some(Topic::Capabilities),
        "a nested stack creates IAM resources or uses macros: review its template, then acknowledge the capability that AWS names",
    ),
    hint(
        "tags",
        &[&["tag quota"], &["tag limit"], &["toomanytags"], &["taglimitexceeded"]],
        Some(Topic::Tags),
        "a resource has 50 tags at most, and CloudFormation adds three of its own: use fewer tags",
    ),
    hint(
        "entries",
        &[&["maximum number of entries for the prefix list"]],
        None,
        "the prefix list is full: list fewer networks, or combine them into larger ranges",
    ),
    hint(
        "limit",
        &[&["vpcendpointlimitexceeded"], &["maximum number of vpc endpoints"]],
        Some(Topic::VpcEndpoints),
        "the VPC has as many interface endpoints as its quota allows: on the Service Quotas page of Amazon VPC raise Interface VPC endpoints per VPC, or let nodes with internet access do without endpoints",
    ),
    hint(
        "limit",
        &[&["servicelimitexceeded"], &["limitexceeded"], &["maximum number of"], &["quota"]],
        None,
        "a quota of the account is used up: ask for a higher one, or remove what is not needed",
    ),
    // These only report missing nodes, so they come last: a match on a scaling activity's error takes precedence.
    hint(
        "F14",
        &[&["failure signal"]],
        Some(Topic::BootScript),
        "a node reported that its boot failed: see its boot log for the failed step, its tag starburst:status for a summary, or its console output (`aws ec2 get-console-output`) if there is no log",
    ),
    hint(
        "F13",
        &[&["failed to receive", "resource signal"], &["success signal(s) out of"], &["waitcondition timed out"]],
        Some(Topic::BootTimeout),
        "the signal was never sent: a node did not report in time that it is ready. Look at its boot log, and check that the subnet can reach the services that the boot needs; a slow boot needs a longer timeout",
    ),
    hint(
        "F19",
        &[&["did not stabilize"], &["notstabilized"], &["exceeded attempts to wait"]],
        None,
        "the resource did not stabilize: the last scaling activity (`aws autoscaling describe-scaling-activities`) shows why",
    ),
];
