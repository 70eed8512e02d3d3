//! SB1100…: local files and the stack's own inputs.

use super::Code;

/// An upload has no bucket to go to.
pub static BUCKET_FOR_ASSETS: Code = Code::new(
    1100,
    "an upload needs a bucket",
    "CloudFormation reads the template from S3, and nodes read local files and long lists there. The bucket must be in \
     Amazon S3, in the cluster's region.",
    "Set a bucket in `stack.assetBucket`. For a local file, an s3:// URI works too.",
);

/// The configuration does not have `etc/` at its top.
pub static FOLDER_WITHOUT_ETC: Code = Code::new(
    1101,
    "the configuration has no top-level folder `etc/`",
    "Trino reads its configuration from `etc/`. With another top-level folder, the update would fail.",
    "Move the files into `etc/`. In an archive, pack `etc/` itself, without a folder around it.",
);

/// The bootstrap script is empty.
pub static EMPTY_SCRIPT: Code = Code::new(
    1102,
    "the bootstrap script is empty",
    "An empty script has no effect on the nodes.",
    "Write the script, or remove the input.",
);

/// A local file has invalid content.
pub static CONTENT_NOT_READ: Code = Code::new(
    1103,
    "a local file contains something that nodes cannot read",
    "The provider checks files before it uploads them. With a script that bash cannot parse, a size without a unit, \
     or a JSON file that Trino refuses, new nodes would not start.",
    "Correct the line that the message names.",
);

/// A template has a key twice.
pub static KEY_TWICE: Code = Code::new(
    1165,
    "a template contains the same key twice",
    "CloudFormation uses the last one and reports no error.",
    "Remove one of the two.",
);

/// YAML 1.1 parses a number in a template as octal or base 60.
pub static OTHER_NUMBER: Code = Code::new(
    1166,
    "CloudFormation reads a different number",
    "CloudFormation reads templates as YAML 1.1. There a leading zero makes a number octal, and a colon makes it a \
     number with base 60.",
    "Put the digits in quotes.",
);

/// More than one template.
pub static TEMPLATE_SOURCES: Code = Code::new(
    1110,
    "more than one template",
    "A custom template must have exactly one source.",
    "Keep one of the inputs that the message names.",
);

/// Custom template settings are set without a custom template.
pub static TEMPLATE_WITHOUT_SOURCE: Code = Code::new(
    1111,
    "settings for a custom template, but no custom template",
    "The bundled template takes no extra parameters, aliases, capabilities or SHA-256.",
    "Set a custom template, or remove the settings.",
);

/// The template version does not exist.
pub static TEMPLATE_VERSION: Code = Code::new(
    1112,
    "the template version does not exist",
    "The versions of the bundled template are numbered from 1.",
    "Use `latest` or a version that the message names.",
);

/// A capability does not exist.
pub static UNKNOWN_CAPABILITY: Code = Code::new(
    1114,
    "a capability does not exist",
    "CloudFormation has three capabilities.",
    "Use one that the message lists.",
);

/// A monitoring time without triggers.
pub static MONITORING_UNUSED: Code = Code::new(
    1115,
    "a monitoring time without alarms",
    "CloudFormation monitors only the alarms in `stack.rollback.triggers`.",
    "Add alarms, or remove the time.",
);

/// The express mode cannot replace nodes.
pub static EXPRESS_WITH_ROLLS: Code = Code::new(
    1116,
    "express mode cannot replace nodes",
    "In express mode an operation ends before new nodes are ready, so a rolling update would lose queries.",
    "Use the standard mode for this change.",
);

/// The change would replace the stack.
pub static REPLACEMENT_PREVENTED: Code = Code::new(
    1117,
    "the change would replace the stack",
    "The change needs a new stack or another template, and `stack.preventReplacement` forbids that.",
    "Undo the change, or allow the replacement.",
);

/// The stack policy is invalid.
pub static BAD_POLICY: Code = Code::new(
    1118,
    "the stack policy is invalid",
    "A stack policy is a JSON object with a list `Statement`.",
    "Write the policy as the CloudFormation documentation describes it.",
);

/// `stack.onFailure: delete` applies only to creation.
pub static DELETE_ON_CREATE_ONLY: Code = Code::new(
    1119,
    "a failed update cannot delete the stack",
    "`delete` applies only to a stack whose creation fails. A failed update is rolled back.",
    "Use `rollback` or `keep`.",
);

/// Not a logical id.
pub static BAD_LOGICAL_ID: Code = Code::new(
    1120,
    "a logical ID is invalid",
    "A logical ID contains only letters and digits. For a resource in a nested stack, use the ID of the nested stack, \
     a dot and the ID of the resource.",
    "Copy the ID from the error of the failed operation.",
);

/// The update may exceed its timeout.
pub static LONGER_THAN_TIMEOUT: Code = Code::new(
    1127,
    "the update may take longer than its timeout",
    "The estimate depends on the number of batches and on the boot and drain timeouts. If the timeout expires, the \
     run fails, but CloudFormation continues.",
    "Set a longer timeout for the resource, a larger batch, or shorter boot and drain timeouts.",
);

/// A required parameter of the custom template has no value.
pub static PARAMETER_WITHOUT_VALUE: Code = Code::new(
    1153,
    "a parameter of your template has no value",
    "The parameter has no default, no input sets it, and the stack has no value for it.",
    "Set the input that the message names, or the parameter in `stack.template.parameters`.",
);

/// The custom template does not allow a value.
pub static VALUE_NOT_TAKEN: Code = Code::new(
    1154,
    "your template does not accept this value",
    "The template lists the values that the parameter accepts, or expects the name of a Systems Manager parameter. \
     A copy of the shortened bundled template can also have the old value built in.",
    "Use a value that the message lists, or set the parameter in `stack.template.parameters`.",
);

/// A parameter or alias does not exist in the custom template.
pub static UNKNOWN_PARAMETER: Code = Code::new(
    1155,
    "your template has no such parameter",
    "`stack.template.parameters`, `secretParameters` and `parameterAliases` use the parameter names of the template. \
     They are case-sensitive.",
    "Use a name that the message suggests, or remove the entry.",
);

/// A parameter of the custom template is set twice.
pub static PARAMETER_TWICE: Code = Code::new(
    1156,
    "a parameter of your template has two values",
    "Two inputs set the same parameter.",
    "Keep one of the two.",
);

/// A capability is not acknowledged.
pub static CAPABILITY_MISSING: Code = Code::new(
    1157,
    "a capability is not acknowledged",
    "The custom template creates IAM resources or uses macros. CloudFormation requires you to acknowledge that.",
    "Read what the template creates, then add the capability to `stack.template.capabilities`.",
);

/// The custom template cannot be read.
pub static TEMPLATE_UNREADABLE: Code = Code::new(
    1158,
    "your template cannot be used",
    "CloudFormation rejects the template. It can be malformed, larger than 1 MB, not in S3 or in a bucket of another \
     region, or you lack permission to read it.",
    "Fix the error in the message. `aws cloudformation validate-template` shows the same errors.",
);

/// An input has no parameter in the custom template.
pub static NO_PARAMETER: Code = Code::new(
    1159,
    "an input has no parameter in your template",
    "An input reaches a custom template through a parameter. The provider looks for the name in \
     `stack.template.parameterAliases`, then for the names in the bundled template and in Starburst's templates. Your \
     template has none of them.",
    "Remove the input, name the parameter in `stack.template.parameterAliases`, or add it to the template.",
);

/// The template is too large to send inline.
pub static TEMPLATE_TOO_LARGE: Code = Code::new(
    1160,
    "the custom template is too large for a request",
    "CloudFormation accepts 51,200 bytes in a request, and 1 MB from S3.",
    "Set a bucket in `stack.assetBucket`, or upload the template to S3 and set `stack.template.url`.",
);

/// The program names a version of the bundled template that the stack cannot have.
pub static VERSION_PINNED: Code = Code::new(
    1161,
    "the program pins an old version of the bundled template",
    "The provider writes only the current version. A stack with an older one can keep it while only its number of \
     workers changes. A new cluster cannot get an old version, and no stack can go back.",
    "Write the version that the message names in `stack.templateVersion`, or remove the input.",
);

/// An upgrade would lock out clients.
pub static UPGRADE_NEEDS_INPUT: Code = Code::new(
    1229,
    "the upgrade needs an input to keep today's access",
    "The stack's old template admits clients that the current one admits only if an input lists them.",
    "Set the input that the message names.",
);

/// The new template uses an existing logical ID for a different resource type.
pub static RESOURCE_RETYPED: Code = Code::new(
    1162,
    "a resource would change its type",
    "CloudFormation identifies resources by their logical IDs, and cannot change the type of a resource.",
    "Rename the resource in one of the two templates, or create a new cluster alongside the old one.",
);

/// The template at the URL does not match its digest.
pub static TEMPLATE_CHANGED: Code = Code::new(
    1163,
    "the template at the URL has a different SHA-256",
    "The object in S3 does not match `stack.template.sha256`, or you lack permission to read it.",
    "Check the new template, then set its SHA-256. `sha256sum FILE` prints it.",
);

/// The stack uses a template version with known bugs.
pub static TEMPLATE_BUGS: Code = Code::new(
    1173,
    "this version of the bundled template has known bugs",
    "A stack keeps its template version while only its number of workers changes. Version 7 fixes bugs that can give \
     wrong results, lose data, expose secrets and tables, or prevent nodes from booting.",
    "Set `stack.templateVersion` to `7`. The preview shows which nodes the upgrade replaces.",
);

/// A replacement is planned while the provider cannot call AWS.
pub static REPLACEMENT_UNCHECKED: Code = Code::new(
    1211,
    "the replacement cannot be checked",
    "A setting of the provider is unknown, so the plan cannot check the new cluster. Terraform would delete the old one \
     before any later check.",
    "First apply the resources that the setting comes from, with `-target`.",
);
