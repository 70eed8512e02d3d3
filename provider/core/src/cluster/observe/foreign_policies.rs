//! Finds the policies that others have given to the roles of a stack with the bundled template.

use futures_util::future::{join_all, try_join};
use starburst_schema::fields::ec2;

use crate::cluster::inputs::parameters::inputs_of;
use crate::failure::Advice;
use crate::old_stacks::versions;
use crate::ports::{CallErrorKind, CallResult, Ports, StackResource};

/// A policy that the template does not have.
pub struct Policy {
    /// The name of its role.
    pub role: String,
    /// The ARN of a managed policy, or the name of an inline one.
    pub name: String,
    is_managed: bool,
}

impl Policy {
    /// Returns the command that takes it from the role.
    pub fn removal(&self) -> Advice {
        let (command, option) =
            if self.is_managed { ("detach-role-policy", "policy-arn") } else { ("delete-role-policy", "policy-name") };
        // The path of a policy can have any printable character.
        let quoted = self.name.replace('\'', r"'\''");
        Advice::Aws(format!("aws iam {command} --role-name {} --{option} '{quoted}'", self.role))
    }
}

/// Reads the roles among these resources of a stack.
pub async fn find(ports: Ports<'_>, stack_id: &str, resources: &[StackResource]) -> CallResult<Vec<Policy>> {
    let roles = resources.iter().filter(|one| one.resource_type == "AWS::IAM::Role");
    let names = Vec::from_iter(roles.map(|role| &role.physical_id).filter(|name| !name.is_empty()));
    let (mut attached, mut found) = (Vec::new(), Vec::new());
    let reads =
        names.iter().map(|name| try_join(ports.lookups.attached_policies(name), ports.lookups.inline_policies(name)));
    for (role, read) in names.iter().zip(join_all(reads).await) {
        let (managed, inline) = match read {
            Err(error) if error.kind == CallErrorKind::NotFound => continue,
            read => read?,
        };
        let foreign = managed.into_iter().filter(|arn| resources.iter().all(|one| one.physical_id != *arn));
        attached.extend(foreign.map(|name| Policy { role: (*role).clone(), name, is_managed: true }));
        let inline = inline.into_iter().filter(|name| !is_in_template(name));
        found.extend(inline.map(|name| Policy { role: (*role).clone(), name, is_managed: false }));
    }
    // After a failed or interrupted update, the state may not list what the stack has.
    if !attached.is_empty()
        && let Some(live) = ports.cloud_formation.describe_stack(stack_id).await?
    {
        let listed = inputs_of(&live).texts(&ec2::MANAGED_POLICY_ARNS);
        found.extend(attached.into_iter().filter(|policy| !listed.contains(&policy.name)));
    }
    Ok(found)
}

/// Returns whether any version of the template has an inline policy of this name.
fn is_in_template(name: &str) -> bool {
    versions::released().iter().chain([versions::current()]).any(|version| version.policies.contains(name))
}
