//! IAM: instance profiles, and the policies of roles.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::company::SSM_POLICY;
use crate::error::{Answer, ApiError};
use crate::resources::Request;
use crate::stacks::Resource;
use crate::stacks::checks::{get, list};
use crate::state::{AccountRegion, State};

const ROLE: &str = "AWS::IAM::Role";
/// The managed policies that exist without a stack.
pub const POLICIES: [&str; 2] = [SSM_POLICY, "arn:aws:iam::aws:policy/CloudWatchAgentServerPolicy"];

/// Handles an IAM call.
pub fn call(w: &mut State, place: &AccountRegion, action: &str, p: &Value) -> Answer {
    let (role, policy) = (get(p, "RoleName"), get(p, "PolicyArn") + &get(p, "PolicyName"));
    match action {
        "GetInstanceProfile" => instance_profile(w, place, p),
        "GetPolicy" if POLICIES.contains(&policy.as_str()) => Ok(json!({ "Policy": { "Arn": policy } })),
        "GetPolicy" => Err(ApiError::new(404, "NoSuchEntity", format!("Policy {policy} was not found."))),
        "ListAttachedRolePolicies" => {
            let arns = policies(w, place, &role)?.into_iter().filter(|one| one.starts_with("arn:"));
            Ok(json!({ "AttachedPolicies": Vec::from_iter(arns.map(|arn| json!({ "PolicyArn": arn }))) }))
        }
        "ListRolePolicies" => {
            let names = policies(w, place, &role)?.into_iter().filter(|one| !one.starts_with("arn:"));
            Ok(json!({ "PolicyNames": Vec::from_iter(names) }))
        }
        "AttachRolePolicy" | "PutRolePolicy" => {
            w.region(place).outside_policies.entry(role).or_default().insert(policy);
            Ok(json!({}))
        }
        "DetachRolePolicy" | "DeleteRolePolicy" => {
            remove_own_policy(w, place, &role, &policy);
            w.region(place).outside_policies.entry(role).or_default().remove(&policy);
            Ok(json!({}))
        }
        _ => Err(ApiError::new(
            400,
            "InvalidAction",
            format!("Could not find operation {action} for version 2010-05-08"),
        )),
    }
}

/// Takes an inline policy of its stack from a role.
fn remove_own_policy(w: &mut State, place: &AccountRegion, role: &str, name: &str) {
    for ((kind, physical), object) in &mut w.region(place).objects {
        if kind == ROLE && physical == role {
            let policies = object.properties.get_mut("Policies").and_then(Value::as_array_mut);
            policies.into_iter().for_each(|all| all.retain(|policy| policy["PolicyName"] != name));
        } else if kind == "AWS::IAM::Policy" && object.properties["PolicyName"] == name {
            object.properties["Roles"].as_array_mut().into_iter().for_each(|all| all.retain(|one| one != role));
        }
    }
}

/// Returns the ARNs of a role's managed policies, and the names of its inline ones.
fn policies(w: &mut State, place: &AccountRegion, name: &str) -> Result<BTreeSet<String>, ApiError> {
    let region = w.region(place);
    let missing = || ApiError::new(404, "NoSuchEntity", format!("The role with name {name} cannot be found."));
    let role = &region.objects.get(&(ROLE.to_owned(), name.to_owned())).ok_or_else(missing)?.properties;
    let shared = region.objects.iter().filter(|((kind, _), one)| {
        kind == "AWS::IAM::Policy" && list(&one.properties, "Roles").iter().any(|role| role == name)
    });
    let inline = role["Policies"].as_array().into_iter().flatten().chain(shared.map(|(_, one)| &one.properties));
    let outside = region.outside_policies.get(name).cloned().unwrap_or_default();
    Ok(inline.map(|policy| get(policy, "PolicyName")).chain(list(role, "ManagedPolicyArns")).chain(outside).collect())
}

/// Does what an account's automation does to a new role of instances.
pub fn attach_automatic(w: &mut State, r: &Request, name: &str) {
    if r.kind == ROLE && r.properties["AssumeRolePolicyDocument"].to_string().contains("ec2.amazonaws.com") {
        let policies = w.settings.automatic_policies.iter().cloned().collect();
        w.region(&r.place).outside_policies.insert(name.to_owned(), policies);
    }
}

/// Returns IAM's error if a role still has policies once CloudFormation has removed those of its template.
pub fn delete_conflict(w: &mut State, place: &AccountRegion, role: &Resource) -> Option<&'static str> {
    let mut outside = w.region(place).outside_policies.get(&role.physical)?.iter();
    let left = outside.find(|policy| !list(&role.properties, "ManagedPolicyArns").contains(policy))?;
    Some(if left.starts_with("arn:") {
        "Cannot delete entity, must detach all policies first."
    } else {
        "Cannot delete entity, must delete policies first."
    })
}

fn instance_profile(w: &mut State, place: &AccountRegion, p: &Value) -> Answer {
    let name = get(p, "InstanceProfileName");
    let made = w.region(place).objects.contains_key(&("AWS::IAM::InstanceProfile".to_owned(), name.clone()));
    if !made && !w.settings.instance_profiles.contains(&name) {
        return Err(ApiError::new(404, "NoSuchEntity", format!("Instance Profile {name} cannot be found.")));
    }
    let arn = place.arn("iam", &format!("instance-profile/{name}"));
    Ok(json!({ "InstanceProfile": {
        "InstanceProfileName": name, "InstanceProfileId": "AIPAMODEL", "Arn": arn, "Path": "/", "Roles": [],
        "CreateDate": "2026-01-05T08:00:00Z",
    } }))
}
