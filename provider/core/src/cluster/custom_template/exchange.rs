//! What becomes of the resources of a stack when another template takes the place of the one that it has. CloudFormation
//! goes by logical ids: what both templates name alike stays and is changed, what only the new one names is made beside it,
//! and what only the old one names is removed once all is there. Calls nothing.
//!
//! Source: AWS CloudFormation user guide, updating stacks and DeletionPolicy attribute; read November 2026.

use std::collections::BTreeMap;

use serde_json::Value as Json;
use starburst_schema::codes::input::RESOURCE_RETYPED;
use starburst_schema::fields::stack as fields;

use super::reading::CustomTemplate;
use super::summary::plain;
use crate::cluster::expected::{self, Expected};
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::{ParameterValue, Stack, StackRequest, StackResource};
use crate::template::VERSION;
use crate::template::document::Tree;

/// Types whose objects hold what no template makes again: data, logs, secrets, addresses that others know.
const HOLDERS: &[&str] = &[
    "AWS::DynamoDB::Table",
    "AWS::EC2::EIP",
    "AWS::EC2::Instance",
    "AWS::EC2::NetworkInterface",
    "AWS::EC2::Volume",
    "AWS::EFS::FileSystem",
    "AWS::ElasticLoadBalancing::LoadBalancer",
    "AWS::ElasticLoadBalancingV2::LoadBalancer",
    "AWS::Logs::LogGroup",
    "AWS::RDS::DBCluster",
    "AWS::RDS::DBInstance",
    "AWS::S3::Bucket",
    "AWS::SecretsManager::Secret",
];
/// Names that one line lists.
const MOST_NAMES: usize = 12;

/// A stack before its template is exchanged.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Before {
    /// As it is described.
    pub stack: Stack,
    /// Its resources.
    pub resources: Vec<StackResource>,
    /// Its template; `None` where it may not be read or is not understood.
    pub tree: Option<Tree>,
}

/// Refuses a template that gives the name of a resource to another type: CloudFormation would, too.
#[must_use]
pub fn retyped(before: &Before, next: &Tree, own: bool) -> Option<Violation> {
    let kind = |one: &StackResource| plain(&next["Resources"][&one.logical_id]["Type"]);
    let other = there(before).filter(|one| !kind(one).is_empty() && kind(one) != one.resource_type);
    let told: Vec<String> = other
        .map(|one| format!("{} is {} there and {} in the stack", one.logical_id, kind(one), one.resource_type))
        .collect();
    let message = Message::new(format!(
        "the template gives names of the stack to resources of another type: {}",
        told.join("; ")
    ));
    let instead = Message::new(if own {
        "give them other names in your template"
    } else {
        "give them other names in the template that the stack has, and apply that first; or make the new cluster beside the old one"
    });
    (!told.is_empty())
        .then(|| Violation::error(&RESOURCE_RETYPED, Path::field(fields::TEMPLATE_PREFIX), message, instead))
}

/// Returns what a preview says of it; nothing where both templates name the same resources.
#[must_use]
pub fn exchanged(
    before: &Before,
    own: Option<&CustomTemplate>,
    version: u32,
    request: &StackRequest,
    region: &str,
) -> Vec<Message> {
    let text = |(name, value): (&String, &ParameterValue)| match value {
        ParameterValue::Text(text) | ParameterValue::Secret(text) => Some((name.clone(), text.clone())),
        ParameterValue::Previous => Some((name.clone(), before.stack.parameters.get(name)?.clone())),
    };
    let parameters = request.parameters.iter().filter_map(text).collect();
    let stack = Stack { parameters, ..before.stack.clone() };
    let next = match own.map(|own| &own.tree) {
        None => Expected::new(version, &stack, region),
        // Macros make resources that the text does not tell.
        Some(Some(tree)) if tree["Transform"].is_null() => Expected::over(tree.clone(), &stack, region),
        Some(_) => return Vec::new(),
    };
    notes(before, &next.resources())
}

/// Returns what the bundled template would do to the resources of another one, from the texts alone: every condition of
/// the old one is taken to hold, and every parameter of the new one to have its default.
#[must_use]
pub fn to_bundled(tree: &Tree) -> Vec<Message> {
    let all = tree["Resources"].as_object().into_iter().flatten();
    let resource = |(id, one): (&String, &Json)| StackResource {
        logical_id: id.clone(),
        resource_type: plain(&one["Type"]),
        ..StackResource::default()
    };
    let before = Before { resources: all.map(resource).collect(), tree: Some(tree.clone()), ..Before::default() };
    let refused = retyped(&before, expected::tree(VERSION), false).map(|found| found.message);
    let lines = notes(&before, &Expected::new(VERSION, &Stack::default(), "").resources());
    refused.into_iter().chain(lines).collect()
}

fn there(before: &Before) -> impl Iterator<Item = &StackResource> {
    before.resources.iter().filter(|one| one.status != "DELETE_COMPLETE")
}

fn notes(before: &Before, next: &BTreeMap<String, String>) -> Vec<Message> {
    let (stay, go): (Vec<_>, Vec<_>) = there(before).partition(|one| next.contains_key(&one.logical_id));
    let come: Vec<String> = next.keys().filter(|id| !stay.iter().any(|one| one.logical_id == **id)).cloned().collect();
    if come.is_empty() && go.is_empty() {
        return Vec::new();
    }
    let policy = |one: &StackResource| {
        let definition = before.tree.as_ref().map(|tree| &tree["Resources"][&one.logical_id]["DeletionPolicy"]);
        plain(definition.unwrap_or(&Json::Null))
    };
    let (left, removed): (Vec<_>, Vec<_>) = go.into_iter().partition(|one| policy(one).starts_with("Retain"));
    let ids = |all: &[&StackResource]| all.iter().map(|one| one.logical_id.clone()).collect::<Vec<_>>();
    let mut lines: Vec<Message> = [
        ("resources kept, and changed where the templates differ", ids(&stay)),
        ("resources made", come),
        ("resources removed once all others are there", ids(&removed)),
        ("resources that leave the stack and live on, by their DeletionPolicy", ids(&left)),
    ]
    .into_iter()
    .filter(|(_, names)| !names.is_empty())
    .map(|(what, names)| Message::new(format!("{what}: {} ({})", names.len(), listed(&names))))
    .collect();
    let holders = removed.iter().filter(|one| HOLDERS.contains(&one.resource_type.as_str()));
    let lost: Vec<String> = holders
        .map(|one| {
            let after = if policy(one) == "Snapshot" { ", of which a snapshot stays" } else { "" };
            format!("{} ({}{after})", one.logical_id, one.resource_type)
        })
        .collect();
    if !lost.is_empty() {
        lines.push(Message::new(format!("lost with what is removed: {}", listed(&lost))));
    }
    lines
}

fn listed(names: &[String]) -> String {
    let shown = names.iter().take(MOST_NAMES).cloned().collect::<Vec<_>>().join(", ");
    if names.len() > MOST_NAMES { format!("{shown} and {} more", names.len() - MOST_NAMES) } else { shown }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::cluster::custom_template::exchange::{Before, notes, retyped};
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
    fn what_stays_comes_and_goes_is_told_with_what_is_lost() {
        let next = [("Workers", "AWS::AutoScaling::AutoScalingGroup"), ("Slot", "AWS::EC2::NetworkInterface")];
        let next = next.map(|(id, kind)| (id.to_owned(), kind.to_owned())).into();
        let lines: Vec<String> = notes(&before(), &next).iter().map(|line| line.render(Client::Pulumi)).collect();
        assert_eq!(
            lines,
            [
                "resources kept, and changed where the templates differ: 1 (Workers)",
                "resources made: 1 (Slot)",
                "resources removed once all others are there: 3 (Disk, Logs, Rule)",
                "resources that leave the stack and live on, by their DeletionPolicy: 1 (Table)",
                "lost with what is removed: Disk (AWS::EC2::Volume, of which a snapshot stays), Logs \
                 (AWS::Logs::LogGroup)",
            ]
        );
        let same = before().resources.iter().map(|one| (one.logical_id.clone(), one.resource_type.clone())).collect();
        assert!(notes(&before(), &same).is_empty());
    }

    #[test]
    fn a_name_keeps_its_type() {
        let next =
            json!({ "Resources": { "Disk": { "Type": "AWS::EC2::Volume" }, "Rule": { "Type": "AWS::SNS::Topic" } } });
        let violation = retyped(&before(), &next, true).map(|found| found.message.render(Client::Pulumi));
        assert!(violation.is_some_and(|text| {
            text.ends_with("type: Rule is AWS::SNS::Topic there and AWS::Events::Rule in the stack")
        }));
        let next = json!({ "Resources": { "Disk": { "Type": "AWS::EC2::Volume" } } });
        assert_eq!(retyped(&before(), &next, true), None);
    }
}
