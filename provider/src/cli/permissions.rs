//! The command `permissions`: the least policies, bound to a permissions boundary, to stacks, buckets, secrets and a role
//! where that is asked for.

use std::process::ExitCode;

use clap::ValueEnum as _;
use serde_json::{Value, json};
use starburst_core::cluster::inputs::passwords::secret_arn;
use starburst_schema::format::Format;
use starburst_schema::permissions::{BUCKETS, UPLOADS};

use super::print;

/// What may only be done to roles that carry the boundary. Source: Service Authorization Reference, actions of IAM with the
/// condition key `iam:PermissionsBoundary`.
const BOUND: &[&str] = &[
    "iam:AttachRolePolicy",
    "iam:CreateRole",
    "iam:DeleteRolePolicy",
    "iam:DetachRolePolicy",
    "iam:PutRolePermissionsBoundary",
    "iam:PutRolePolicy",
];
/// Characters of the name of a stack that surely stand in those of its roles.
const LONGEST_PREFIX: usize = 20;
/// Roles and instance profiles of every name, as the policies have them.
const ROLES: &str = "arn:*:iam::*:role/*";
const PROFILES: &str = "arn:*:iam::*:instance-profile/*";
/// What would take the boundary away.
const NEVER: &str = "iam:DeleteRolePermissionsBoundary";

/// Its arguments.
#[derive(Debug, clap::Args)]
pub struct Permissions {
    /// Which policy to print.
    #[arg(value_enum)]
    of: Whose,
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
    #[arg(long, value_name = "PATH", requires = "stacks", value_parser = |text: &str| of_form(Format::IamPath, text))]
    role_path: Option<String>,
    /// For `caller`: the only role that may be passed to CloudFormation (stack.roleArn).
    #[arg(long, value_name = "ARN", value_parser = arn)]
    role: Option<String>,
    /// For `caller` and `boundary`: allow only these buckets.
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', value_parser = |text: &str| of_form(Format::BucketName, text))]
    buckets: Vec<String>,
    /// For `caller` and `boundary`: the secrets that the inputs name.
    #[arg(long, value_name = "ARN,...", value_delimiter = ',', value_parser = |text: &str| of_form(Format::Arn("secretsmanager"), secret_arn(text)))]
    secrets: Vec<String>,
    /// For `boundary`: the ACM certificates that coordinators export (presto.https.certificateArn).
    #[arg(long, value_name = "ARN,...", value_delimiter = ',', value_parser = |text: &str| of_form(Format::Arn("acm"), text))]
    certificates: Vec<String>,
}

/// Whose policy is printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Whose {
    /// The AWS calls of the provider: for the user who runs pulumi or terraform.
    Caller,
    /// The AWS calls of CloudFormation: for the role in stack.roleArn, or for the user too if there is no role.
    Resources,
    /// A permissions boundary for the roles of the nodes.
    Boundary,
}

fn arn(text: &str) -> Result<String, String> {
    of_form(Format::Arn("iam"), text)
}

fn of_form(form: Format, text: &str) -> Result<String, String> {
    form.check(text).map(|()| text.to_owned()).map_err(|right| format!("this is {right}"))
}

/// Returns the beginning of a stack's name. CloudFormation shortens long names of stacks in those of their roles.
fn prefix(text: &str) -> Result<String, String> {
    let is_right = text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|one| one.is_ascii_alphanumeric() || one == '-')
        && text.len() <= LONGEST_PREFIX;
    let right = || format!("this is up to {LONGEST_PREFIX} letters, digits and dashes, a letter first");
    is_right.then(|| text.to_owned()).ok_or_else(right)
}

/// Prints the policy.
pub fn run(what: &Permissions) -> ExitCode {
    let mut wrong = false;
    for (option, given, of) in [
        ("--boundary", what.boundary.is_some(), &[Whose::Resources][..]),
        ("--buckets", !what.buckets.is_empty(), &[Whose::Caller, Whose::Boundary]),
        ("--secrets", !what.secrets.is_empty(), &[Whose::Caller, Whose::Boundary]),
        ("--catalog-roles", !what.catalog_roles.is_empty(), &[Whose::Boundary]),
        ("--certificates", !what.certificates.is_empty(), &[Whose::Boundary]),
        ("--role", what.role.is_some(), &[Whose::Caller]),
    ] {
        if given && !of.contains(&what.of) {
            let names = of.iter().filter_map(Whose::to_possible_value);
            let names: Vec<_> = names.map(|name| format!("`permissions {}`", name.get_name())).collect();
            eprintln!("{option} belongs to {}", names.join(" and "));
            wrong = true;
        }
    }
    if wrong {
        return ExitCode::FAILURE;
    }
    let text = match what.of {
        Whose::Caller => include_str!("../../../schema/generated/policies/caller.json"),
        Whose::Resources => include_str!("../../../schema/generated/policies/resources.json"),
        Whose::Boundary => include_str!("../../../schema/generated/policies/boundary.json"),
    };
    let mut policy: Value = serde_json::from_str(text).unwrap_or_default();
    if let Some(boundary) = &what.boundary {
        policy = bounded(policy, boundary);
    } else if what.of == Whose::Resources {
        eprintln!("This policy can create a role with any permission. Use --boundary ARN to prevent that.");
    }
    if let Some(role) = &what.role {
        narrow(&mut policy, &|_, resource| {
            if resource == ROLES { vec![role.clone()] } else { vec![resource.to_owned()] }
        });
    } else if what.of == Whose::Caller {
        eprintln!("This policy can pass any role to CloudFormation. Use --role ARN to allow only one.");
    }
    if let Some(stacks) = &what.stacks {
        let path = what.role_path.as_deref().unwrap_or("/");
        narrow(&mut policy, &|sid, resource| of_stacks(sid, resource, stacks, path));
    } else if what.of == Whose::Resources {
        eprintln!(
            "This policy can change every role in the account and pass it to nodes. Use --stacks PREFIX to allow only \
             the roles of your stacks."
        );
    }
    if what.buckets.is_empty() && what.of != Whose::Resources {
        eprintln!("This policy reaches every bucket. Use --buckets NAME,... to allow only yours.");
    }
    if what.secrets.is_empty() && what.of == Whose::Boundary {
        eprintln!("This policy allows no secret that your inputs name. Use --secrets ARN,... to allow them.");
    }
    if what.certificates.is_empty() && what.of == Whose::Boundary {
        eprintln!("If you use presto.https.certificateArn, allow that certificate with --certificates ARN,...");
    }
    name_data(&mut policy, what.of, &what.buckets, &what.secrets);
    allow(&mut policy, "CatalogRoles", "sts:AssumeRole", &what.catalog_roles);
    allow(&mut policy, "Certificates", "acm:ExportCertificate", &what.certificates);
    print(&format!("{policy:#}"))
}

/// Limits a policy to the buckets and secrets that are named, and lets it read them as far as it has to.
fn name_data(policy: &mut Value, of: Whose, buckets: &[String], secrets: &[String]) {
    let in_buckets = |ending: &str| buckets.iter().map(|name| format!("arn:*:s3:::{name}{ending}")).collect::<Vec<_>>();
    narrow(policy, &|sid, resource| match resource {
        BUCKETS if !buckets.is_empty() => [in_buckets(""), in_buckets("/*")].concat(),
        UPLOADS if !buckets.is_empty() => in_buckets("/starburst/*"),
        _ if sid == "Secrets" && !secrets.is_empty() => secrets.to_vec(),
        other => vec![other.to_owned()],
    });
    let (action, read) = match of {
        Whose::Caller => ("s3:GetObject", in_buckets("/*")),
        _ => ("secretsmanager:GetSecretValue", secrets.to_vec()),
    };
    allow(policy, "Inputs", action, &read);
}

/// Adds a statement, if there are resources for it.
fn allow(policy: &mut Value, sid: &str, action: &str, resources: &[String]) {
    if let Some(statements) = policy["Statement"].as_array_mut().filter(|_| !resources.is_empty()) {
        statements.push(json!({ "Sid": sid, "Effect": "Allow", "Action": [action], "Resource": resources }));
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

/// Returns what a statement may touch where it is for stacks whose names begin so. Their roles, groups, alarms and log
/// groups carry the same beginning.
fn of_stacks(sid: &str, resource: &str, prefix: &str, role_path: &str) -> Vec<String> {
    let named = |all: &str| format!("{}{prefix}*", all.trim_end_matches('*'));
    let in_path = |all: &str| named(&all.replace("/*", role_path));
    match (sid, resource) {
        ("Roles" | "BoundRoles", "*") => vec![in_path(ROLES), in_path(PROFILES)],
        ("NodeRole", ROLES) => vec![in_path(ROLES)],
        (_, stacks) if stacks.ends_with(":stack/*") => vec![named(stacks)],
        (_, other) => vec![other.split_once("*-").map_or(other.to_owned(), |(beginning, _)| named(beginning))],
    }
}

/// Returns the policy with a condition on whatever gives rights to a role.
fn bounded(mut policy: Value, boundary: &str) -> Value {
    let statements = policy["Statement"].as_array_mut();
    for statement in statements.into_iter().flatten() {
        if let Some(actions) = statement["Action"].as_array_mut() {
            actions.retain(|action| action != NEVER && !BOUND.iter().any(|bound| action == bound));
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

    use super::{BOUND, NEVER, Whose, bounded, name_data, narrow, of_stacks};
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
        assert_eq!(lost, [NEVER]);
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
            (Whose::Caller, include_str!("../../../schema/generated/policies/caller.json")),
            (Whose::Boundary, include_str!("../../../schema/generated/policies/boundary.json")),
        ] {
            let mut policy: Value = serde_json::from_str(text).unwrap_or_default();
            name_data(&mut policy, of, &["lake".to_owned()], std::slice::from_ref(&secret));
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
    fn for_ones_own_stacks_nothing_touches_roles_of_others() {
        for text in [
            include_str!("../../../schema/generated/policies/caller.json"),
            include_str!("../../../schema/generated/policies/resources.json"),
        ] {
            let whole: Value = serde_json::from_str(text).unwrap_or_default();
            let mut narrowed = bounded(whole, "arn:aws:iam::123456789012:policy/nodes");
            narrow(&mut narrowed, &|sid, resource| of_stacks(sid, resource, "analytics-", "/"));
            for statement in narrowed["Statement"].as_array().into_iter().flatten() {
                let (actions, resource) = (statement["Action"].to_string(), statement["Resource"].to_string());
                let roles = actions.contains("\"iam:") && !actions.contains("ServiceLinkedRole");
                let own = resource.contains("/analytics-*") || statement["Sid"] == "ServiceRole";
                assert!(own || !(roles || actions.contains(":CreateStack")), "{statement}");
            }
            assert!(narrowed.to_string().len() <= MANAGED, "{}", narrowed.to_string().len());
        }
    }
}
