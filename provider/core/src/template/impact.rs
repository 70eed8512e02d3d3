//! Predicts what an update does to nodes and resources, from two templates and their parameters.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;

use super::document::mentioned;
use super::expected::{Expected, text};
use super::resource_types::{GROUP, LAUNCH_CONFIGURATION, LAUNCH_PROPERTIES, LAUNCH_TEMPLATE, replacing_properties};
use crate::ports::Stack;

/// The mask that CloudFormation returns for a NoEcho parameter, even an empty one. It is never sent back.
pub const NO_ECHO: &str = "****";
/// The number of hidden parameters that are tried both empty and set, in all combinations.
const MAX_HIDDEN: usize = 6;
/// The launch data whose values a message may show. User data can contain passwords.
const SHOWN: [&str; 2] = ["ImageId", "InstanceType"];

/// A template, and a stack with the values of its parameters.
pub type Deployment<'a> = (&'a Json, &'a Stack);

/// The effects of an update, each by logical ID.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Impact {
    /// Groups whose nodes are replaced.
    pub replaced: BTreeMap<String, Replacement>,
    /// Groups whose capacity in the template changes, with the old and the new one. A new group starts from 0.
    pub resized: BTreeMap<String, (u32, u32)>,
    /// Resources that are deleted or replaced, and not retained, with their types.
    pub lost: BTreeMap<String, String>,
    /// The old and the new image of each group; empty if the template does not show it.
    pub images: BTreeMap<String, (String, String)>,
    /// The new instance type of each group; empty if the template does not show it.
    pub instance_types: BTreeMap<String, String>,
}

/// Why and how a group gets new nodes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Replacement {
    /// The properties that differ.
    pub causes: Vec<String>,
    /// Whether a new group takes the place of a rolling update.
    pub has_new_group: bool,
}

/// Compares two deployments. An effect counts only if it occurs whether or not the hidden parameters are empty.
pub fn between(before: Deployment<'_>, after: Deployment<'_>, region: &str) -> Impact {
    let mut hidden = BTreeSet::from_iter([before.0, after.0].iter().flat_map(|tree| mentioned(&tree["Conditions"])));
    hidden.retain(|name| before.1.parameters.get(name).is_some_and(|value| value == NO_ECHO));
    // Each bit of `empty` stands for one hidden parameter.
    let assuming = |empty: usize| {
        let [old, new] = [before.1, after.1].map(|stack| {
            let mut stack = stack.clone();
            for (_, name) in hidden.iter().take(MAX_HIDDEN).enumerate().filter(|(bit, _)| empty >> bit & 1 == 1) {
                stack.parameters.get_mut(name).filter(|value| *value == NO_ECHO).map(std::mem::take);
            }
            stack
        });
        compare(&Expected::over_ref(before.0, &old, region), &Expected::over_ref(after.0, &new, region))
    };
    let mut impact = assuming(0);
    for empty in (1..1 << hidden.len().min(MAX_HIDDEN)).rev() {
        if impact.replaced.is_empty() && impact.lost.is_empty() {
            break;
        }
        let other = assuming(empty);
        impact.replaced.retain(|id, _| other.replaced.contains_key(id));
        impact.lost.retain(|id, _| other.lost.contains_key(id));
    }
    impact
}

/// Compares two evaluated templates.
pub fn compare(before: &Expected<'_>, after: &Expected<'_>) -> Impact {
    let (had, has) = (before.resources(), after.resources());
    let replaced = replaced_resources(before, after, had.iter().filter(|(id, _)| has.contains_key(*id)));
    let retains =
        |side: &Expected<'_>, id: &str, policy: &str| text(&side.definition(id)[policy]).starts_with("Retain");
    let mut lost = had.clone();
    lost.retain(|id, kind| match has.get(id) {
        None => !retains(before, id, "DeletionPolicy"),
        Some(_) => kind != GROUP && replaced.contains(id) && !retains(after, id, "UpdateReplacePolicy"),
    });
    let mut impact = Impact { lost, ..Impact::default() };
    for (id, _) in has.iter().filter(|(_, kind)| *kind == GROUP) {
        let (old, new) =
            (had.contains_key(id).then(|| NodeGroup::new(before, &had, id)), NodeGroup::new(after, &has, id));
        let sizes = old.as_ref().map_or(Some(0), |old| old.size).zip(new.size).filter(|(old, new)| old != new);
        impact.resized.extend(sizes.map(|sizes| (id.clone(), sizes)));
        impact.images.insert(id.clone(), (old.as_ref().map(NodeGroup::image).unwrap_or_default(), new.image()));
        impact.instance_types.insert(id.clone(), text(new.get("InstanceType")));
        let replacement = old.and_then(|old| new.replacement(&old, replaced.contains(id), &replaced));
        impact.replaced.extend(replacement.map(|replacement| (id.clone(), replacement)));
    }
    impact
}

/// Returns the resources that get a new physical ID, directly or because they refer to one that does.
fn replaced_resources<'a>(
    before: &Expected<'_>,
    after: &Expected<'_>,
    kept: impl Iterator<Item = (&'a String, &'a String)>,
) -> BTreeSet<String> {
    let mut properties = Vec::new();
    for (id, kind) in kept {
        let values = |name| (id, before.property(id, name), after.property(id, name));
        properties.extend(replacing_properties(kind).into_iter().map(values));
    }
    let mut replaced = BTreeSet::new();
    while let Some((id, ..)) =
        properties.iter().find(|(id, old, new)| !replaced.contains(*id) && differs(old, new, &replaced))
    {
        replaced.insert((*id).clone());
    }
    replaced
}

/// An Auto Scaling group, together with its launch template or launch configuration.
struct NodeGroup {
    /// The properties that define a node.
    launch: BTreeMap<String, Json>,
    size: Option<u32>,
    policy: Json,
}

impl NodeGroup {
    fn new(template: &Expected<'_>, resources: &BTreeMap<String, String>, id: &str) -> Self {
        let mut definition = template.definition(id);
        let properties = definition["Properties"].take();
        let mut launch = BTreeMap::from(LAUNCH_PROPERTIES.map(|name| (name.to_owned(), properties[name].clone())));
        let references: String = launch.values().map(Json::to_string).collect();
        for (source, kind) in resources {
            // A group with a fixed version ignores changes of its launch template.
            let data = match kind.as_str() {
                LAUNCH_TEMPLATE if references.contains(&format!("${{{source}.LatestVersionNumber}}")) => {
                    template.property(source, "LaunchTemplateData")
                }
                LAUNCH_CONFIGURATION if references.contains(&format!("${{{source}}}")) => template.properties(source),
                _ => continue,
            };
            launch.extend(data.as_object().cloned().unwrap_or_default());
        }
        let size = ["DesiredCapacity", "MinSize"].into_iter().find_map(|name| text(&properties[name]).parse().ok());
        Self { launch, size, policy: definition["UpdatePolicy"].take() }
    }

    fn get(&self, name: &str) -> &Json {
        self.launch.get(name).unwrap_or(&Json::Null)
    }

    fn image(&self) -> String {
        text(self.get("ImageId"))
    }

    fn replacement(&self, old: &Self, is_renamed: bool, replaced: &BTreeSet<String>) -> Option<Replacement> {
        let names = BTreeSet::from_iter(old.launch.keys().chain(self.launch.keys())).into_iter();
        let causes = names.filter(|name| differs(old.get(name), self.get(name), replaced)).map(|name| {
            if SHOWN.contains(&name.as_str()) {
                format!("{name} {} → {}", text(old.get(name)), text(self.get(name)))
            } else {
                name.clone()
            }
        });
        let causes = Vec::from_iter(causes.chain(is_renamed.then(|| "AutoScalingGroupName".to_owned())));
        let has_new_group = is_renamed || text(&self.policy["AutoScalingReplacingUpdate"]["WillReplace"]) == "true";
        let has_policy = has_new_group || !self.policy["AutoScalingRollingUpdate"].is_null();
        (has_policy && !causes.is_empty()).then_some(Replacement { causes, has_new_group })
    }
}

/// Compares as CloudFormation does: a number equals its text, and a reference changes with its resource.
fn differs(old: &Json, new: &Json, replaced: &BTreeSet<String>) -> bool {
    match (old, new) {
        (Json::Object(old), Json::Object(new)) => {
            old.len() != new.len()
                || old.iter().any(|(key, old)| new.get(key).is_none_or(|new| differs(old, new, replaced)))
        }
        (Json::Array(old), Json::Array(new)) => {
            old.len() != new.len() || old.iter().zip(new).any(|(old, new)| differs(old, new, replaced))
        }
        _ => {
            let (old, new) = (text(old), text(new));
            // CloudFormation returns `?` for characters outside ASCII.
            let is_returned = |character: &char| character.is_ascii() && *character != '?';
            let mut references = new.split("${").skip(1).filter_map(|rest| rest.split(['}', '.']).next());
            old != new && old.chars().filter(is_returned).ne(new.chars().filter(is_returned))
                || references.any(|id| replaced.contains(id))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::template::document;

    const TEMPLATE: &str = "
Parameters:
  Size: {Type: String, Default: small}
  Path: {Type: String, Default: /}
  Logs: {Type: String, Default: first}
  Password: {Type: String, NoEcho: true, Default: ''}
Mappings: {Types: {small: {Name: r5.large}, big: {Name: r5.8xlarge}}}
Conditions: {HasPassword: !Not [!Equals [!Ref Password, '']]}
Resources:
  Secret: {Type: AWS::SecretsManager::Secret, Condition: HasPassword}
  Log: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: !Ref Logs}}
  Profile: {Type: AWS::IAM::InstanceProfile, Properties: {Path: !Ref Path}}
  Node:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        InstanceType: !FindInMap [Types, !Ref Size, Name]
        IamInstanceProfile: {Name: !Ref Profile}
        CpuOptions: {CoreCount: 2}
        UserData: !If [HasPassword, !Ref Secret, café]
  Workers:
    Type: AWS::AutoScaling::AutoScalingGroup
    UpdatePolicy: {AutoScalingRollingUpdate: {}}
    Properties: {MinSize: 1, LaunchTemplate: {Version: !GetAtt Node.LatestVersionNumber}}
";

    /// Returns the causes of replaced nodes, and the lost resources.
    fn effects(templates: [&str; 2], change: (&str, &str)) -> Vec<String> {
        let [old, new] = templates.map(|text| document::tree(text).expect("a template"));
        let live = Stack { parameters: [("Password".into(), NO_ECHO.into())].into(), ..Stack::default() };
        let mut sent = live.clone();
        sent.parameters.insert(change.0.into(), change.1.into());
        let Impact { replaced, lost, .. } = between((&old, &live), (&new, &sent), "");
        replaced.into_values().flat_map(|group| group.causes).chain(lost.into_keys()).collect()
    }

    #[test]
    fn follows_mappings_and_replaced_resources() {
        assert_eq!(effects([TEMPLATE; 2], ("Size", "big")), ["InstanceType r5.large → r5.8xlarge"]);
        assert_eq!(effects([TEMPLATE; 2], ("Path", "/a/")), ["IamInstanceProfile", "Profile"]);
        assert_eq!(effects([TEMPLATE; 2], ("Logs", "second")), ["Log"]);
    }

    #[test]
    fn update_policies_can_prevent_replacement() {
        for (old, new, change) in [
            ("AutoScalingRollingUpdate", "AutoScalingScheduledAction", ("Size", "big")),
            ("!GetAtt Node.LatestVersionNumber", "1", ("Size", "big")),
            ("Logs::LogGroup,", "Logs::LogGroup, UpdateReplacePolicy: Retain,", ("Logs", "second")),
        ] {
            assert_eq!(effects([&TEMPLATE.replace(old, new); 2], change), [""; 0], "{new}");
        }
    }

    #[test]
    fn spellings_and_hidden_values_are_no_change() {
        let live = TEMPLATE.replace("!If [HasPassword, !Ref Secret, café]", "caf?").replace("Count: 2", "Count: '2'");
        assert_eq!(effects([&live, TEMPLATE], ("Size", "small")), [""; 0]);
    }
}
