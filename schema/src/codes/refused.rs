//! SB2… and SB3…: AWS or one of the plugin's safety checks rejected the request before anything changed.

use super::Code;

/// AWS denied a call.
pub static DENIED: Code = Code::new(
    2001,
    "AWS denied a call",
    "The credentials do not allow the action that the message names.",
    "Allow the action for the caller, or use other credentials.",
);

/// No usable credentials.
pub static CREDENTIALS: Code = Code::new(
    2002,
    "the AWS credentials are missing, wrong or expired",
    "AWS rejected the credentials, or the provider found no credentials or no region.",
    "Renew the credentials, or set a profile, a role or a region for the provider. Then run the same command again.",
);

/// The credentials are for an account that is not allowed.
pub static ACCOUNT_NOT_ALLOWED: Code = Code::new(
    2003,
    "this AWS account is not allowed",
    "The credentials belong to a different account than the cluster, or to one that the provider settings exclude.",
    "Use credentials for the right account, or correct the provider's list of accounts.",
);

/// The stack is in another region.
pub static OTHER_REGION: Code = Code::new(
    2004,
    "the cluster is in another region",
    "The provider is configured for another region or partition than the one in the ARN of the stack.",
    "Configure the provider for the region of the stack. A cluster cannot move between regions.",
);

/// AWS refused the request.
pub static REFUSED: Code = Code::new(
    3001,
    "AWS refused the request",
    "CloudFormation or another service found an error in the request. Nothing was started.",
    "Fix the error that AWS reports, and run the same command again.",
);

/// The stack's name is in use.
pub static NAME_TAKEN: Code = Code::new(
    3002,
    "a stack with this name exists",
    "The existing stack is not managed by this resource, or it is the cluster that this resource will replace, or its \
     state was lost.",
    "Choose another name for the stack, destroy the old cluster first, or import the existing stack.",
);

/// Another operation is in progress.
pub static OPERATION_IN_PROGRESS: Code = Code::new(
    3003,
    "another operation on the stack is in progress",
    "Someone else, or another run, is changing the same CloudFormation stack.",
    "Run the same command again when that operation has ended, or set `stack.onConflict` to `wait`.",
);

/// Termination protection is on.
pub static PROTECTED: Code = Code::new(
    3004,
    "the stack is protected against deletion",
    "Termination protection is on, so CloudFormation refuses to delete the stack.",
    "Set `stack.terminationProtection` to false and apply that. Then delete the cluster.",
);

/// A quota is used up.
pub static LIMIT: Code = Code::new(
    3005,
    "an AWS quota is used up",
    "The request would exceed a quota of the account or region.",
    "Remove what you do not need, or ask AWS for a higher quota.",
);

/// A capability is missing.
pub static CAPABILITIES: Code = Code::new(
    3006,
    "the template needs a capability",
    "The template creates IAM resources or uses macros, and the request did not acknowledge that.",
    "Add the capability that the message names to `stack.template.capabilities`.",
);

/// The state was written by a newer plugin.
pub static NEWER_STATE: Code = Code::new(
    3007,
    "the state was written by a newer version of the provider",
    "This version of the provider does not know the format of the state.",
    "Install the version of the provider that wrote the state, or a newer one.",
);

/// The stack's template does not describe a cluster.
pub static FOREIGN_TEMPLATE: Code = Code::new(
    3008,
    "the stack contains no cluster",
    "The template of the stack is not the bundled one, has none of the parameters that describe a cluster, and creates \
     no Auto Scaling group.",
    "Import the stack that contains the nodes. For a stack with a network or with buckets, use the AWS provider.",
);

/// A file of the program changed between plan and apply.
pub static FILE_CHANGED: Code = Code::new(
    3009,
    "a local file changed after the plan",
    "A local file or folder changed after the plan was created, so the apply would not match the plan.",
    "Plan again and apply that plan. Do not change the file in between.",
);

/// The stack changed between preview and apply.
pub static STACK_CHANGED: Code = Code::new(
    3010,
    "the stack changed after the preview",
    "The change set of the preview is for an earlier state of the stack.",
    "Run the preview again, review the changes, and apply them.",
);

/// A recreated change set contains changes that the preview did not show.
pub static DOES_MORE: Code = Code::new(
    3011,
    "the change set does more than the preview showed",
    "The change set of the preview no longer exists. The new one removes or replaces resources, and no changed input \
     explains that.",
    "Run the preview again, review the changes, and apply them.",
);

/// CloudFormation could not create a change set.
pub static NO_CHANGE_SET: Code = Code::new(
    3012,
    "CloudFormation could not create a change set",
    "The change set failed, or became obsolete while CloudFormation created it.",
    "Fix the error that AWS reports, or set `stack.preview` to `local`.",
);

/// Early validation refused the change.
pub static EARLY_VALIDATION: Code = Code::new(
    3013,
    "CloudFormation's early validation rejects the change",
    "CloudFormation checks names, required properties, quotas and more before it changes anything.",
    "Correct the input that the message names.",
);

/// The resources to skip or retain differ from those that failed.
pub static NOT_FAILED: Code = Code::new(
    3014,
    "the resources to skip or to keep are not those that failed",
    "You can only skip resources that failed in the rollback, and only keep resources whose deletion failed. You must \
     name all of them.",
    "Name exactly the resources that the error lists.",
);

/// Service Catalog manages the stack.
pub static PROVISIONED_PRODUCT: Code = Code::new(
    3015,
    "the stack belongs to a provisioned product",
    "Service Catalog launched the stack. It would undo changes that are made outside Service Catalog, or fail because \
     of them.",
    "Change or terminate the provisioned product with the command in the message. Reading and importing the cluster \
     still work here.",
);

/// The template that CloudFormation read from S3 differs from the expected one.
pub static OBJECT_CHANGED: Code = Code::new(
    3016,
    "the template in the bucket was changed",
    "The provider verifies a template in S3 after CloudFormation has read it. This one did not match, so it was not \
     deployed.",
    "Find out who wrote the object. Delete or restore it, then run again.",
);

/// The stack has another generation of nodes than the client's state.
pub static UNKNOWN_GENERATION: Code = Code::new(
    3017,
    "the state does not know how a blue/green update ended",
    "A run was interrupted during a blue/green update. The preview compared the program with nodes that the \
     stack no longer has, so it does not show what would happen.",
    "Refresh the state, and read the preview again.",
);

/// A rule of another security group would block the deletion.
pub static GROUP_REFERENCED: Code = Code::new(
    3018,
    "another security group refers to the cluster's",
    "EC2 does not delete a security group while a rule of another group names it. The deletion would remove all nodes \
     and then fail, so it was not started.",
    "Remove the rule and run the command again. Let databases admit a group of your own in `network.securityGroupIds`.",
);

/// The request differs from the live stack in more than the plan announces.
pub static UNPLANNED: Code = Code::new(
    3019,
    "the update would do more than the plan shows",
    "The plan comes from the state. Compared with the live stack, the update would also replace or remove nodes, or \
     delete a resource. Usually someone has changed the stack since the last refresh.",
    "Refresh and preview again. Then copy the outside change into your program, or apply to revert it.",
);

/// A group cannot launch or terminate the nodes of an update.
pub static PROCESS_SUSPENDED: Code = Code::new(
    3020,
    "a group cannot launch or terminate nodes",
    "The update needs the process `Launch` or `Terminate` of an Auto Scaling group, and it is suspended. The update \
     would wait until it times out, and so might its rollback.",
    "Resume the process with the command in the message.",
);

/// A role of the cluster has a policy that its stack does not know.
pub static POLICY_ATTACHED: Code = Code::new(
    3021,
    "a role of the cluster has a policy from elsewhere",
    "IAM does not delete a role that has policies, and CloudFormation removes only those of the stack. The deletion \
     would remove all nodes and then fail, so it was not started.",
    "Remove the policy and run the command again. If automation attaches it, add it to `ec2.managedPolicyArns` and \
     apply that first.",
);

/// A replacement would lose a secret or a file.
pub static LOST_IN_REPLACEMENT: Code = Code::new(
    3022,
    "the new cluster would lack a secret or a file of the old one",
    "An import cannot read secrets, so they can exist only in the old stack. They are deleted with it, and so are the \
     uploads of local files. The replacement was not started.",
    "Set the secret or the local file in the program. To do without the secret, destroy the cluster and create it again.",
);

/// All codes of this file, ascending.
pub static CODES: &[&Code] = &[
    &DENIED,
    &CREDENTIALS,
    &ACCOUNT_NOT_ALLOWED,
    &OTHER_REGION,
    &REFUSED,
    &NAME_TAKEN,
    &OPERATION_IN_PROGRESS,
    &PROTECTED,
    &LIMIT,
    &CAPABILITIES,
    &NEWER_STATE,
    &FOREIGN_TEMPLATE,
    &FILE_CHANGED,
    &STACK_CHANGED,
    &DOES_MORE,
    &NO_CHANGE_SET,
    &EARLY_VALIDATION,
    &NOT_FAILED,
    &PROVISIONED_PRODUCT,
    &OBJECT_CHANGED,
    &UNKNOWN_GENERATION,
    &GROUP_REFERENCED,
    &UNPLANNED,
    &PROCESS_SUSPENDED,
    &POLICY_ATTACHED,
    &LOST_IN_REPLACEMENT,
];
