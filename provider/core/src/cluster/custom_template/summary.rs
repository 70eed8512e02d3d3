//! Summarizes a template from its body alone, without calling AWS.

use serde_json::Value as Json;

use crate::old_stacks::inline;
use crate::old_stacks::versions::{self, Version};
use crate::ports::{TemplateParameter, TemplateSummary};
use crate::template::document::Tree;

/// Returns the newest version of the bundled template that this can be an inline copy of.
pub fn shortened_version(summary: &TemplateSummary) -> Option<&'static Version> {
    let has_script = |number: &u32| summary.parameter(&inline::first_script_parameter(*number)).is_some();
    (3..=6).rev().find(has_script).and_then(versions::find)
}

/// Returns the summary that CloudFormation would return. Capabilities are inferred from resource types and names;
/// anything that macros add is missed.
#[must_use]
pub fn summary_of(tree: &Tree) -> TemplateSummary {
    let declared = tree["Parameters"].as_object().into_iter().flatten();
    let resources = || tree["Resources"].as_object().into_iter().flatten();
    let mut types: Vec<String> = resources().map(|(_, one)| plain(&one["Type"])).collect();
    types.sort_unstable();
    types.dedup();
    let transforms = match &tree["Transform"] {
        Json::Null => Vec::new(),
        Json::Array(all) => all.iter().map(plain).collect(),
        one => vec![plain(one)],
    };
    let identity = |kind: &str| IDENTITIES.iter().any(|(known, _)| *known == kind);
    let named = resources().any(|(_, one)| {
        let kind = plain(&one["Type"]);
        let name = IDENTITIES.iter().find(|(known, _)| *known == kind).map(|(_, name)| *name);
        name.is_some_and(|name| !name.is_empty() && !one["Properties"][name].is_null())
    });
    let mut capabilities = Vec::new();
    if named {
        capabilities.push("CAPABILITY_NAMED_IAM".to_owned());
    } else if types.iter().any(|kind| identity(kind)) {
        capabilities.push("CAPABILITY_IAM".to_owned());
    }
    let identities: Vec<&str> = types.iter().map(String::as_str).filter(|kind| identity(kind)).collect();
    let reason = if identities.is_empty() { String::new() } else { format!("[{}]", identities.join(", ")) };
    TemplateSummary {
        parameters: declared.map(|(name, row)| parameter(name, row)).collect(),
        capabilities,
        capabilities_reason: reason,
        resource_types: types,
        transforms,
    }
}

/// Resource types that need an IAM capability, each with the property that sets a custom name. Source: AWS
/// CloudFormation API reference, CreateStack, Capabilities.
const IDENTITIES: &[(&str, &str)] = &[
    ("AWS::IAM::AccessKey", ""),
    ("AWS::IAM::Group", "GroupName"),
    ("AWS::IAM::InstanceProfile", "InstanceProfileName"),
    ("AWS::IAM::ManagedPolicy", "ManagedPolicyName"),
    ("AWS::IAM::Policy", ""),
    ("AWS::IAM::Role", "RoleName"),
    ("AWS::IAM::User", "UserName"),
    ("AWS::IAM::UserToGroupAddition", ""),
];

fn parameter(name: &str, row: &Json) -> TemplateParameter {
    TemplateParameter {
        name: name.to_owned(),
        kind: plain(&row["Type"]),
        default: (!row["Default"].is_null()).then(|| plain(&row["Default"])),
        allowed: row["AllowedValues"].as_array().into_iter().flatten().map(plain).collect(),
        // Any value other than a literal `false` is treated as secret.
        no_echo: !matches!(plain(&row["NoEcho"]).to_lowercase().as_str(), "" | "false"),
        description: plain(&row["Description"]),
    }
}

/// Returns a scalar as CloudFormation writes it.
pub(crate) fn plain(value: &Json) -> String {
    match value {
        Json::Null => String::new(),
        Json::String(text) => text.clone(),
        other => other.to_string(),
    }
}
