//! The effect on a stack's resources of switching to another template. CloudFormation matches by logical ID: resources
//! in both templates are updated, those only in the new one are created, and those only in the old one are deleted
//! last.
//!
//! Source: AWS CloudFormation user guide, updating stacks and DeletionPolicy attribute.

use std::collections::BTreeMap;

use serde_json::Value as Json;
use starburst_schema::codes::input::RESOURCE_RETYPED;
use starburst_schema::fields::stack as fields;

use super::reading::CustomTemplate;
use super::summary::plain;
use crate::cluster::api::{Harm, NoteTopic, Notes};
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::{ParameterValue, Stack, StackRequest, StackResource};
use crate::template::document::Tree;
use crate::template::expected::Expected;
use crate::template::resource_types::is_stateful;

/// Maximum number of names listed in one line.
const MAX_NAMES: usize = 12;

/// A stack before it switches templates.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Before {
    /// The stack's description.
    pub stack: Stack,
    /// Its resources.
    pub resources: Vec<StackResource>,
    /// Its template, or `None` if it cannot be read or parsed.
    pub tree: Option<Tree>,
}

/// Rejects a template that reuses a logical ID for another resource type, as CloudFormation would.
#[must_use]
pub fn retyped(before: &Before, next: &Tree, custom: bool) -> Option<Violation> {
    let kind = |one: &StackResource| plain(&next["Resources"][&one.logical_id]["Type"]);
    let other = live_resources(before).filter(|one| !kind(one).is_empty() && kind(one) != one.resource_type);
    let conflicts: Vec<String> = other
        .map(|one| {
            format!("{} is {} in the template and {} in the stack", one.logical_id, kind(one), one.resource_type)
        })
        .collect();
    let message = Message::new(format!(
        "the template reuses logical IDs of the stack for resources of another type: {}",
        conflicts.join("; ")
    ));
    let instead = Message::new(if custom {
        "rename them in your template"
    } else {
        "rename them in the stack's current template and apply that first, or create a separate cluster"
    });
    (!conflicts.is_empty())
        .then(|| Violation::error(&RESOURCE_RETYPED, Path::field(fields::TEMPLATE_PREFIX), message, instead))
}

/// Returns the preview notes for a template switch; none if both templates have the same resources.
#[must_use]
pub fn switch_notes(before: &Before, custom: Option<&CustomTemplate>, request: &StackRequest, region: &str) -> Notes {
    let text = |(name, value): (&String, &ParameterValue)| match value {
        ParameterValue::Text(text) | ParameterValue::Secret(text) => Some((name.clone(), text.clone())),
        ParameterValue::Previous => Some((name.clone(), before.stack.parameters.get(name)?.clone())),
    };
    let parameters = request.parameters.iter().filter_map(text).collect();
    let stack = Stack { parameters, ..before.stack.clone() };
    let next = match custom.map(|custom| &custom.tree) {
        None => Expected::new(&stack, region),
        // Macros create resources that the template body does not show.
        Some(Some(tree)) if tree["Transform"].is_null() => Expected::over_ref(tree, &stack, region),
        Some(_) => return unknown_switch_notes(before),
    };
    notes(before, &next.resources())
}

/// Returns the harms of a switch to a template whose resources are not known before the apply.
#[must_use]
pub fn unknown_switch_notes(before: &Before) -> Notes {
    let stateful = live_resources(before).filter(|one| is_stateful(&one.resource_type));
    let names = Vec::from_iter(stateful.map(|one| one.logical_id.as_str())).join(", ");
    let outage = "the new template's resources are unknown, so queries may fail while your template replaces nodes";
    let lost = format!("stateful resources that may be lost: {names}");
    let mut notes = Notes::default();
    notes.add(Harm::Outage, [Message::new(outage)]);
    notes.add(Harm::LostData, (!names.is_empty()).then(|| Message::new(lost)));
    notes
}

/// Describes a switch to the bundled template from the templates alone. Assumes that every condition of the old one
/// is true and that every parameter of the new one has its default.
#[must_use]
pub fn to_bundled(tree: &Tree) -> Vec<Message> {
    let all = tree["Resources"].as_object().into_iter().flatten();
    let resource = |(id, one): (&String, &Json)| StackResource {
        logical_id: id.clone(),
        resource_type: plain(&one["Type"]),
        ..StackResource::default()
    };
    let before = Before { resources: all.map(resource).collect(), tree: Some(tree.clone()), ..Before::default() };
    let refused = retyped(&before, crate::template::tree(), false).map(|found| found.message);
    let lines = notes(&before, &Expected::new(&Stack::default(), "").resources());
    refused.into_iter().chain(lines.effects().cloned()).collect()
}

fn live_resources(before: &Before) -> impl Iterator<Item = &StackResource> {
    before.resources.iter().filter(|one| one.status != "DELETE_COMPLETE")
}

fn notes(before: &Before, next: &BTreeMap<String, String>) -> Notes {
    let (kept, dropped): (Vec<_>, Vec<_>) = live_resources(before).partition(|one| next.contains_key(&one.logical_id));
    let created: Vec<String> =
        next.keys().filter(|id| !kept.iter().any(|one| one.logical_id == **id)).cloned().collect();
    if created.is_empty() && dropped.is_empty() {
        return Notes::default();
    }
    let policy = |one: &StackResource| {
        let definition = before.tree.as_ref().map(|tree| &tree["Resources"][&one.logical_id]["DeletionPolicy"]);
        plain(definition.unwrap_or(&Json::Null))
    };
    let (retained, removed): (Vec<_>, Vec<_>) = dropped.into_iter().partition(|one| policy(one).starts_with("Retain"));
    let ids = |all: &[&StackResource]| all.iter().map(|one| one.logical_id.clone()).collect::<Vec<_>>();
    let lines: Vec<Message> = [
        ("resources kept, and changed where the templates differ", ids(&kept)),
        ("resources created", created),
        ("resources deleted after all others are ready", ids(&removed)),
        ("resources removed from the stack but retained by their DeletionPolicy", ids(&retained)),
    ]
    .into_iter()
    .filter(|(_, names)| !names.is_empty())
    .map(|(what, names)| Message::new(format!("{what}: {} ({})", names.len(), listed(&names))))
    .collect();
    let stateful = removed.iter().filter(|one| is_stateful(&one.resource_type));
    let lost: Vec<String> = stateful
        .map(|one| {
            let after = if policy(one) == "Snapshot" { ", a snapshot is kept" } else { "" };
            format!("{} ({}{after})", one.logical_id, one.resource_type)
        })
        .collect();
    let mut notes = Notes::default();
    if !lost.is_empty() {
        notes.add(Harm::LostData, [Message::new(format!("stateful resources that are lost: {}", lost.join(", ")))]);
    }
    notes.add(NoteTopic::Effects, lines);
    notes
}

fn listed(names: &[String]) -> String {
    let shown = names.iter().take(MAX_NAMES).cloned().collect::<Vec<_>>().join(", ");
    if names.len() > MAX_NAMES { format!("{shown} and {} more", names.len() - MAX_NAMES) } else { shown }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::cluster::custom_template::switch::{Before, notes, retyped};
    use crate::failure::Client;
    use crate::ports::StackResource;

    fn before() -> Before {
        let one = |id: &str, kind: &str| StackResource {
            logical_id: id.to_owned(),
            physical_id: format!("the-{id}"),
            resource_type: kind.to_owned(),
            status: "CREATE_COMPLETE".to_owned(),
        };
        let resources = vec![
            one("Workers", "AWS::AutoScaling::AutoScalingGroup"),
            one("Disk", "AWS::EC2::Volume"),
            one("Logs", "AWS::Logs::LogGroup"),
            one("Table", "AWS::DynamoDB::Table"),
            one("Rule", "AWS::Events::Rule"),
        ];
        let tree = json!({ "Resources": {
            "Disk": { "DeletionPolicy": "Snapshot" }, "Table": { "DeletionPolicy": "Retain" },
        } });
        Before { resources, tree: Some(tree), ..Before::default() }
    }

    #[test]
    fn lists_kept_created_and_deleted_resources() {
        let next = [("Workers", "AWS::AutoScaling::AutoScalingGroup"), ("Slot", "AWS::EC2::NetworkInterface")];
        let next = next.map(|(id, kind)| (id.to_owned(), kind.to_owned())).into();
        let lines: Vec<String> = notes(&before(), &next).effects().map(|line| line.render(Client::Pulumi)).collect();
        assert_eq!(
            lines,
            [
                "stateful resources that are lost: Disk (AWS::EC2::Volume, a snapshot is kept), Logs \
                 (AWS::Logs::LogGroup)",
                "resources kept, and changed where the templates differ: 1 (Workers)",
                "resources created: 1 (Slot)",
                "resources deleted after all others are ready: 3 (Disk, Logs, Rule)",
                "resources removed from the stack but retained by their DeletionPolicy: 1 (Table)",
            ]
        );
        let same = before().resources.iter().map(|one| (one.logical_id.clone(), one.resource_type.clone())).collect();
        assert_eq!(notes(&before(), &same).effects().count(), 0);
    }

    #[test]
    fn changing_a_resource_type_is_refused() {
        let next =
            json!({ "Resources": { "Disk": { "Type": "AWS::EC2::Volume" }, "Rule": { "Type": "AWS::SNS::Topic" } } });
        let violation = retyped(&before(), &next, true).map(|found| found.message.render(Client::Pulumi));
        assert!(violation.is_some_and(|text| {
            text.ends_with("type: Rule is AWS::SNS::Topic in the template and AWS::Events::Rule in the stack")
        }));
        let next = json!({ "Resources": { "Disk": { "Type": "AWS::EC2::Volume" } } });
        assert_eq!(retyped(&before(), &next, true), None);
    }
}
