//! IAM does not delete a role that has policies, and CloudFormation removes only those of its template.

use futures_util::future::join_all;
use starburst_schema::codes::refused::POLICY_ATTACHED;
use starburst_schema::fields::{ec2, stack};

use crate::cluster::api::Prior;
use crate::cluster::inputs::parameters::inputs_of;
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::old_stacks::versions;
use crate::ports::{CallErrorKind, CallResult, Ports};

/// Returns the failure for these policies.
pub fn refusal(policies: Vec<Message>) -> Failure {
    let summary =
        Message::new("the cluster was not deleted, because policies that others gave to its roles would block that");
    let advice = Message::new("if automation attaches a managed policy, add it to ")
        .field(&ec2::MANAGED_POLICY_ARNS)
        .text(", and first apply only that change");
    Failure { hints: policies, ..Failure::new(FailureKind::Refused, &POLICY_ATTACHED, summary) }.hint(advice)
}

/// Describes each policy, with the command that removes it. Only the policies of a bundled template are known.
pub async fn blocking_policies(ports: Ports<'_>, prior: &Prior) -> CallResult<Vec<Message>> {
    if prior.inputs.uses_custom_template() || versions::find(prior.private_state.template_version).is_none() {
        return Ok(Vec::new());
    }
    let resources = ports.cloud_formation.stack_resources(&prior.id).await?;
    let retained = prior.inputs.texts(&stack::RECOVERY_RETAIN_RESOURCES);
    let roles =
        resources.iter().filter(|one| one.resource_type == "AWS::IAM::Role" && !retained.contains(&one.logical_id));
    let names = Vec::from_iter(roles.map(|role| &role.physical_id).filter(|name| !name.is_empty()));
    let (mut attached, mut found) = (Vec::new(), Vec::new());
    for (role, read) in names.iter().zip(join_all(names.iter().map(|name| ports.lookups.role_policies(name))).await) {
        let policies = match read {
            Err(error) if error.kind == CallErrorKind::NotFound => continue,
            read => read?,
        };
        let foreign = policies.attached.into_iter().filter(|arn| resources.iter().all(|one| one.physical_id != *arn));
        attached.extend(foreign.map(|arn| (role, arn)));
        let inline = policies.inline.iter().filter(|name| !is_in_template(name));
        found.extend(inline.map(|name| describe(role, name, "delete-role-policy", "policy-name")));
    }
    // After a failed or interrupted update, the state may not list what the stack has.
    if !attached.is_empty()
        && let Some(live) = ports.cloud_formation.describe_stack(&prior.id).await?
    {
        let listed = inputs_of(&live).texts(&ec2::MANAGED_POLICY_ARNS);
        attached.retain(|(_, arn)| !listed.contains(arn));
        found.extend(attached.iter().map(|(role, arn)| describe(role, arn, "detach-role-policy", "policy-arn")));
    }
    Ok(found)
}

/// Returns whether any version of the template has an inline policy of this name.
fn is_in_template(name: &str) -> bool {
    versions::released().iter().chain([versions::current()]).any(|version| version.policies.contains(name))
}

fn describe(role: &str, policy: &str, command: &str, option: &str) -> Message {
    // The path of a policy can have any printable character.
    let quoted = policy.replace('\'', r"'\''");
    Message::new(format!("the cluster's role {role} has the policy {policy}; remove it, for example with "))
        .command(Advice::Aws(format!("aws iam {command} --role-name {role} --{option} '{quoted}'")))
}
