//! The `permissions` command: prints least-privilege IAM policies, optionally restricted to a permissions boundary,
//! stacks, buckets, secrets and a role.

use std::process::ExitCode;

use clap::ValueEnum as _;
use serde_json::{Value, json};
use starburst_core::cluster::inputs::passwords::secret_arn;
use starburst_schema::format::Format;
use starburst_schema::permissions::{BUCKETS, UPLOADS};

use super::{check_format, print};

/// Actions allowed only on roles that have the boundary. Source: Service Authorization Reference, IAM actions with the
/// condition key `iam:PermissionsBoundary`.
const BOUND: &[&str] = &[
    "iam:AttachRolePolicy",
    "iam:CreateRole",
    "iam:DeleteRolePolicy",
    "iam:DetachRolePolicy",
    "iam:PutRolePermissionsBoundary",
    "iam:PutRolePolicy",
    // Not in that list, so IAM may deny it. Without the condition, the caller could take over a role that has no boundary.
    "iam:UpdateAssumeRolePolicy",
];
/// The actions on a customer managed key that uploads need, and those that volumes need.
const S3_KEY: &[&str] = &["kms:Decrypt", "kms:GenerateDataKey"];
const EBS_KEY: &[&str] =
    &["kms:CreateGrant", "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKey*", "kms:ReEncrypt*"];
/// Number of leading characters of a stack name that always appear in its role names.
const MAX_PREFIX_LENGTH: usize = 20;
/// Wildcard ARNs for roles and instance profiles, as written in the policies.
const ROLES: &str = "arn:*:iam::*:role/*";
const PROFILES: &str = "arn:*:iam::*:instance-profile/*";
/// Never allowed with a boundary, because it would remove the boundary.
const REMOVE_BOUNDARY: &str = "iam:DeleteRolePermissionsBoundary";

/// Arguments of `permissions`.
#[derive(Debug, clap::Args)]
pub struct Permissions {
    /// Which policy to print.
    #[arg(value_enum)]
    of: PolicyKind,
    /// For `resources`: the permissions boundary that every role of the nodes must have (ec2.permissionsBoundaryArn).
    #[arg(long, value_name = "ARN", value_parser = arn)]
    boundary: Option<String>,
    /// For `boundary`: the roles that catalogs assume.
    #[arg(long, value_name = "ARN,...", value_delimiter = ',', value_parser = arn)]
    catalog_roles: Vec<String>,
    /// Allow only stacks whose names begin with this prefix, and their roles.
    #[arg(long, value_name = "PREFIX", value_parser = prefix)]
    stacks: Option<String>,
    /// With --stacks: the path of the stacks' roles (ec2.rolePath).
    #[arg(long, value_name = "PATH", requires = "stacks", value_parser = |text: &str| check_format(Format::IamPath, text))]
    role_path: Option<String>,
    /// For `caller`: the only role that may be passed to CloudFormation (stack.roleArn).
    #[arg(long, value_name = "ARN", value_parser = arn)]
    role: Option<String>,
    /// For `caller` and `boundary`: allow only these buckets.
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', value_parser = |text: &str| check_format(Format::BucketPattern, text))]
    buckets: Vec<String>,
    /// For `caller` and `boundary`: the secrets that the inputs refer to.
    #[arg(long, value_name = "ARN,...", value_delimiter = ',', value_parser = |text: &str| check_format(Format::Arn("secretsmanager"), secret_arn(text)))]
    secrets: Vec<String>,
    /// For `boundary`: the ACM certificates that coordinators export (presto.https.certificateArn).
    #[arg(long, value_name = "ARN,...", value_delimiter = ',', value_parser = |text: &str| check_format(Format::Arn("acm"), text))]
    certificates: Vec<String>,
    /// For `caller`: the KMS key of s3.serverSideEncryption. For `resources`: that of ec2.kmsKeyId.
    #[arg(long, value_name = "ARN,...", value_delimiter = ',', value_parser = key_arn)]
    keys: Vec<String>,
}

/// The policy to print.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum PolicyKind {
    /// The AWS calls of the provider: for the user who runs pulumi or terraform.
    Caller,
    /// The AWS calls of CloudFormation: for the role in stack.roleArn, or for the user too if there is no role.
    Resources,
    /// A permissions boundary for the roles of the nodes.
    Boundary,
}

fn arn(text: &str) -> Result<String, String> {
    check_format(Format::Arn("iam"), text)
}

/// IAM does not take an alias for its key.
fn key_arn(text: &str) -> Result<String, String> {
    check_format(Format::Arn("kms"), text)
        .ok()
        .filter(|arn| arn.contains(":key/"))
        .ok_or_else(|| "must be the ARN of a KMS key, and not of an alias".to_owned())
}

/// Validates a stack name prefix. Its length is limited because CloudFormation truncates stack names in role names.
fn prefix(text: &str) -> Result<String, String> {
    let is_valid = text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|one| one.is_ascii_alphanumeric() || one == '-')
        && text.len() <= MAX_PREFIX_LENGTH;
    let error = || format!("must be up to {MAX_PREFIX_LENGTH} letters, digits and dashes, starting with a letter");
    is_valid.then(|| text.to_owned()).ok_or_else(error)
}

/// Prints the policy.
pub fn run(arguments: &Permissions) -> ExitCode {
    let mut wrong = false;
    for (option, given, of) in [
        ("--boundary", arguments.boundary.is_some(), &[PolicyKind::Resources][..]),
        ("--buckets", !arguments.buckets.is_empty(), &[PolicyKind::Caller, PolicyKind::Boundary]),
        ("--secrets", !arguments.secrets.is_empty(), &[PolicyKind::Caller, PolicyKind::Boundary]),
        ("--catalog-roles", !arguments.catalog_roles.is_empty(), &[PolicyKind::Boundary]),
        ("--certificates", !arguments.certificates.is_empty(), &[PolicyKind::Boundary]),
        ("--keys", !arguments.keys.is_empty(), &[PolicyKind::Caller, PolicyKind::Resources]),
        ("--role", arguments.role.is_some(), &[PolicyKind::Caller]),
    ] {
        if given && !of.contains(&arguments.of) {
            let names = of.iter().filter_map(PolicyKind::to_possible_value);
            let names: Vec<_> = names.map(|name| format!("`permissions {}`", name.get_name())).collect();
            eprintln!("{option} applies only to {}", names.join(" and "));
            wrong = true;
        }
    }
    if wrong {
        return ExitCode::FAILURE;
    }
    let text = match arguments.of {
        PolicyKind::Caller => include_str!("../../../schema/generated/policies/caller.json"),
        PolicyKind::Resources => include_str!("../../../schema/generated/policies/resources.json"),
        PolicyKind::Boundary => include_str!("../../../schema/generated/policies/boundary.json"),
    };
    let mut policy: Value = serde_json::from_str(text).unwrap_or_default();
    if let Some(boundary) = &arguments.boundary {
        policy = bounded(policy, boundary);
    } else if arguments.of == PolicyKind::Resources {
        eprintln!("This policy can create a role with any permission. Use --boundary ARN to prevent that.");
    }
    if let Some(role) = &arguments.role {
        narrow(&mut policy, &|_, resource| {
            if resource == ROLES { vec![role.clone()] } else { vec![resource.to_owned()] }
        });
    } else if arguments.of == PolicyKind::Caller {
        eprintln!("This policy can pass any role to CloudFormation. Use --role ARN to allow only one.");
    }
    if let Some(stacks) = &arguments.stacks {
        let path = arguments.role_path.as_deref().unwrap_or("/");
        narrow(&mut policy, &|sid, resource| of_stacks(sid, resource, stacks, path));
    } else if arguments.of == PolicyKind::Resources {
        eprintln!(
            "This policy can change every role in the account and pass it to nodes. Use --stacks PREFIX to allow only \
             the roles of your stacks."
        );
    }
    if arguments.buckets.is_empty() && arguments.of != PolicyKind::Resources {
        eprintln!("This policy allows access to every bucket. Use --buckets NAME,... to allow only yours.");
    }
    if arguments.secrets.is_empty() && arguments.of == PolicyKind::Boundary {
        eprintln!("This policy does not allow the secrets in your inputs. Use --secrets ARN,... to allow them.");
    }
    if arguments.certificates.is_empty() && arguments.of == PolicyKind::Boundary {
        eprintln!("If you use presto.https.certificateArn, allow that certificate with --certificates ARN,...");
    }
    restrict_data_access(&mut policy, arguments.of, &arguments.buckets, &arguments.secrets);
    allow(&mut policy, "CatalogRoles", &["sts:AssumeRole"], &arguments.catalog_roles);
    allow(&mut policy, "Certificates", &["acm:ExportCertificate"], &arguments.certificates);
    allow(&mut policy, "Keys", if arguments.of == PolicyKind::Caller { S3_KEY } else { EBS_KEY }, &arguments.keys);
    print(&format!("{policy:#}"))
}

/// Restricts a policy to the given buckets and secrets, and adds the read access that it needs.
fn restrict_data_access(policy: &mut Value, of: PolicyKind, buckets: &[String], secrets: &[String]) {
    let in_buckets = |ending: &str| buckets.iter().map(|name| format!("arn:*:s3:::{name}{ending}")).collect::<Vec<_>>();
    narrow(policy, &|sid, resource| match resource {
        BUCKETS if !buckets.is_empty() => [in_buckets(""), in_buckets("/*")].concat(),
        UPLOADS if !buckets.is_empty() => in_buckets("/starburst/*"),
        _ if sid == "Secrets" && !secrets.is_empty() => secrets.to_vec(),
        other => vec![other.to_owned()],
    });
    let (action, read) = match of {
        PolicyKind::Caller => ("s3:GetObject", in_buckets("/*")),
        _ => ("secretsmanager:GetSecretValue", secrets.to_vec()),
    };
    allow(policy, "Inputs", &[action], &read);
}

/// Adds a statement, if there are resources for it.
fn allow(policy: &mut Value, sid: &str, actions: &[&str], resources: &[String]) {
    if let Some(statements) = policy["Statement"].as_array_mut().filter(|_| !resources.is_empty()) {
        statements.push(json!({ "Sid": sid, "Effect": "Allow", "Action": actions, "Resource": resources }));
    }
}

/// Replaces each resource of each statement.
fn narrow(policy: &mut Value, by: &dyn Fn(&str, &str) -> Vec<String>) {
    for statement in policy["Statement"].as_array_mut().into_iter().flatten() {
        let sid = statement["Sid"].as_str().unwrap_or_default().to_owned();
        let before =
            statement["Resource"].as_array().map_or(std::slice::from_ref(&statement["Resource"]), Vec::as_slice);
        let mut after: Vec<String> = before.iter().filter_map(Value::as_str).flat_map(|one| by(&sid, one)).collect();
        after.dedup();
        statement["Resource"] = if let [one] = after.as_slice() { json!(one) } else { json!(after) };
    }
}

/// Restricts a statement's resource to stacks with this name prefix. Their roles, groups, alarms and log groups share
/// the prefix.
fn of_stacks(sid: &str, resource: &str, prefix: &str, role_path: &str) -> Vec<String> {
    let named = |all: &str| format!("{}{prefix}*", all.trim_end_matches('*'));
    let in_path = |all: &str| named(&all.replace("/*", role_path));
    match (sid, resource) {
        ("Roles" | "BoundRoles", "*") => vec![in_path(ROLES), in_path(PROFILES)],
        ("NodeRole", ROLES) => vec![in_path(ROLES)],
        (_, policies) if policies.contains(":policy/") => {
            vec![policies.replace("/*", &format!("{role_path}{prefix}*"))]
        }
        (_, stacks) if stacks.ends_with(":stack/*") => vec![named(stacks)],
        (_, other) => vec![other.split_once("*-").map_or(other.to_owned(), |(beginning, _)| named(beginning))],
    }
}

/// Adds the boundary as a condition to every action that grants permissions to a role.
fn bounded(mut policy: Value, boundary: &str) -> Value {
    let statements = policy["Statement"].as_array_mut();
    for statement in statements.into_iter().flatten() {
        if let Some(actions) = statement["Action"].as_array_mut() {
            actions.retain(|action| action != REMOVE_BOUNDARY && !BOUND.iter().any(|bound| action == bound));
        }
    }
    if let Some(statements) = policy["Statement"].as_array_mut() {
        statements.push(json!({
            "Sid": "BoundRoles",
            "Effect": "Allow",
            "Action": BOUND,
            "Resource": "*",
            "Condition": { "StringEquals": { "iam:PermissionsBoundary": boundary } },
        }));
    }
    policy
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::{BOUND, PolicyKind, REMOVE_BOUNDARY, bounded, narrow, of_stacks, restrict_data_access};
    use serde_json::Value;

    /// IAM's limit of a managed policy without white space. Source: IAM quotas.
    const MANAGED: usize = 6_144;

    fn actions(policy: &Value) -> BTreeSet<&str> {
        let statements = policy["Statement"].as_array().into_iter().flatten();
        statements.flat_map(|statement| statement["Action"].as_array()).flatten().filter_map(Value::as_str).collect()
    }

    #[test]
    fn a_bounded_policy_gives_rights_only_to_roles_with_the_boundary() {
        let text = include_str!("../../../schema/generated/policies/resources.json");
        let whole: Value = serde_json::from_str(text).unwrap_or_default();
        let bounded = bounded(whole.clone(), "arn:aws:iam::123456789012:policy/nodes");
        let lost: Vec<&str> = actions(&whole).difference(&actions(&bounded)).copied().collect();
        assert_eq!(lost, [REMOVE_BOUNDARY]);
        for statement in bounded["Statement"].as_array().into_iter().flatten() {
            let gives = BOUND.iter().any(|action| statement["Action"].to_string().contains(&format!("\"{action}\"")));
            assert_eq!(gives, statement["Condition"]["StringEquals"]["iam:PermissionsBoundary"].is_string());
        }
        assert!(bounded.to_string().len() <= MANAGED, "{}", bounded.to_string().len());
    }

    #[test]
    fn named_buckets_and_secrets_are_the_only_ones() {
        let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:crm-AbCdEf".to_owned();
        for (of, text) in [
            (PolicyKind::Caller, include_str!("../../../schema/generated/policies/caller.json")),
            (PolicyKind::Boundary, include_str!("../../../schema/generated/policies/boundary.json")),
        ] {
            let mut policy: Value = serde_json::from_str(text).unwrap_or_default();
            restrict_data_access(&mut policy, of, &["lake".to_owned()], std::slice::from_ref(&secret));
            let text = policy.to_string();
            assert!(!text.contains("s3:::*") && text.contains("s3:::lake/*") && text.contains(&secret), "{text}");
        }
    }

    #[test]
    fn roles_are_allowed_under_their_path() {
        assert_eq!(
            of_stacks("Roles", "*", "analytics-", "/data/"),
            ["arn:*:iam::*:role/data/analytics-*", "arn:*:iam::*:instance-profile/data/analytics-*"]
        );
    }

    #[test]
    fn narrowed_policy_excludes_foreign_roles() {
        for text in [
            include_str!("../../../schema/generated/policies/caller.json"),
            include_str!("../../../schema/generated/policies/resources.json"),
        ] {
            let whole: Value = serde_json::from_str(text).unwrap_or_default();
            let mut narrowed = bounded(whole, "arn:aws:iam::123456789012:policy/nodes");
            narrow(&mut narrowed, &|sid, resource| of_stacks(sid, resource, "analytics-", "/"));
            for statement in narrowed["Statement"].as_array().into_iter().flatten() {
                let (actions, resource) = (statement["Action"].to_string(), statement["Resource"].to_string());
                // The preview asks whether a managed policy exists, which concerns no role.
                let actions = actions.replace("\"iam:GetPolicy\"", "");
                let roles = actions.contains("\"iam:") && !actions.contains("ServiceLinkedRole");
                let own = resource.contains("/analytics-*") || statement["Sid"] == "ServiceRole";
                assert!(own || !(roles || actions.contains(":CreateStack")), "{statement}");
            }
            let key = "arn:aws:kms:eu-central-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab";
            super::allow(&mut narrowed, "Keys", super::EBS_KEY, &[key.to_owned()]);
            assert!(narrowed.to_string().len() <= MANAGED, "{}", narrowed.to_string().len());
        }
    }
}
