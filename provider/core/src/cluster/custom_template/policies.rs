//! Describes the effect of a change on a custom template's Auto Scaling groups, based on their update policies. Covers
//! only groups that depend on a changed parameter.
//!
//! Source: AWS CloudFormation user guide, UpdatePolicy attribute.

use std::collections::BTreeSet;

use serde_json::Value as Json;

use super::summary::plain;
use crate::failure::Message;
use crate::template::document::{Tree, mentioned};
use crate::template::resource_types::{GROUP, LAUNCH_PROPERTIES};

/// Returns a line for each group whose nodes depend on the `changed` parameters. `None` means that the template itself
/// changes, which may affect every group.
#[must_use]
pub fn on_change(tree: &Tree, changed: Option<&BTreeSet<String>>) -> Vec<Message> {
    let condition = if changed.is_none() { "if its nodes change, " } else { "" };
    reached(tree, changed)
        .map(|(id, group)| Message::new(format!("group {id}: {condition}{}", describe_policy(group))))
        .collect()
}

/// Returns the logical IDs of those of these groups whose update policy replaces nodes.
#[must_use]
pub fn replaced_groups<'a>(tree: &'a Tree, changed: Option<&BTreeSet<String>>) -> Vec<&'a str> {
    let replaces = |policy: &Json| {
        !policy["AutoScalingRollingUpdate"].is_null()
            || plain(&policy["AutoScalingReplacingUpdate"]["WillReplace"]) == "true"
    };
    reached(tree, changed).filter(|(_, group)| replaces(&group["UpdatePolicy"])).map(|(id, _)| id.as_str()).collect()
}

fn reached<'a>(tree: &'a Tree, changed: Option<&BTreeSet<String>>) -> impl Iterator<Item = (&'a String, &'a Json)> {
    let groups = resources(tree).filter(|(_, one)| one["Type"] == GROUP);
    groups.filter(move |(_, group)| changed.is_none_or(|changed| reaches(tree, group, changed)))
}

/// Resource types that resize a group without a stack update.
pub const SCALING: &[&str] = &["AWS::AutoScaling::ScalingPolicy", "AWS::AutoScaling::ScheduledAction"];

/// Returns logical ids of the groups that the template scales by itself.
#[must_use]
pub fn scaled(tree: &Tree) -> BTreeSet<String> {
    let groups: BTreeSet<&String> = resources(tree).filter(|(_, one)| one["Type"] == GROUP).map(|(id, _)| id).collect();
    let scaling = resources(tree).filter(|(_, one)| SCALING.contains(&plain(&one["Type"]).as_str()));
    scaling.flat_map(|(_, one)| mentioned(one)).filter(|name| groups.contains(name)).collect()
}

fn resources(tree: &Tree) -> impl Iterator<Item = (&String, &Json)> {
    tree["Resources"].as_object().into_iter().flatten()
}

/// Describes how the group's update policy applies a change to its nodes.
fn describe_policy(group: &Json) -> String {
    let policy = &group["UpdatePolicy"];
    let replacing = &policy["AutoScalingReplacingUpdate"];
    if plain(&replacing["WillReplace"]) == "true" {
        return "this template replaces the whole group; you need double capacity meanwhile, and CloudFormation \
                terminates the old nodes without draining them"
            .to_owned();
    }
    let rolling = &policy["AutoScalingRollingUpdate"];
    if rolling.is_null() {
        return "this template has no update policy for it: nodes stay as they are, and a change affects only those \
                launched later"
            .to_owned();
    }
    let text = |key: &str, default: &str| match &rolling[key] {
        Json::Null => default.to_owned(),
        Json::Object(_) => "(set by parameters)".to_owned(),
        value => plain(value),
    };
    let waits = match plain(&rolling["WaitOnResourceSignals"]).as_str() {
        "true" => format!("each new node has {} to signal", text("PauseTime", "5 minutes")),
        _ => format!("without waiting for signals, with a pause of {}", text("PauseTime", "PT0S")),
    };
    format!(
        "rolled in batches of {}, at least {} in service, {waits}",
        text("MaxBatchSize", "1"),
        text("MinInstancesInService", "0")
    )
}

/// Returns whether the group's nodes depend on a changed parameter, directly or indirectly.
fn reaches(tree: &Tree, group: &Json, changed: &BTreeSet<String>) -> bool {
    let mut open: Vec<String> =
        LAUNCH_PROPERTIES.iter().flat_map(|property| mentioned(&group["Properties"][*property])).collect();
    let mut seen = BTreeSet::new();
    while let Some(name) = open.pop() {
        if changed.contains(&name) {
            return true;
        }
        if !seen.insert(name.clone()) {
            continue;
        }
        for section in ["Resources", "Conditions"] {
            let found = &tree[section][&name];
            // Do not follow references into another group.
            if !found.is_null() && found["Type"] != GROUP {
                open.extend(mentioned(found));
            }
        }
    }
    false
}
