//! Compares Auto Scaling groups and their launch template versions with what the stack deployed.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::DriftReport;
use super::fields::{Difference, Subject};
use crate::cluster::api::state::ClusterState;
use crate::cluster::custom_template::SCALING;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::is_plugin_tag;
use crate::cluster::live::stack_groups::named;
use crate::cluster::workers::drift::allowed;
use crate::cluster::workers::owner::Owner;
use crate::failure::{Failure, Message};
use crate::ports::{Group, LaunchData, Ports, Sizes, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template;
use crate::template::expected::{Expected, launch_template, text};
use crate::template::resource_types::GROUP;

/// Returns the sizes that the template sets for a group; `None` if a custom template leaves the capacity to scaling.
#[must_use]
pub fn sizes(expected: &Expected<'_>, logical_id: &str) -> Option<Sizes> {
    let properties = expected.properties(logical_id);
    let size = |name: &str| text(&properties[name]).parse::<u32>().ok();
    let min = size("MinSize")?;
    let desired = size("DesiredCapacity");
    if expected.is_custom() && (desired.is_none() || expected.refers(SCALING, logical_id)) {
        return None;
    }
    Some(Sizes { min, desired: desired.unwrap_or(min), max: size("MaxSize")? })
}

/// Returns whether this is the worker group. Its logical id is fixed in the bundled template; in a custom template it
/// is found by [`named`].
#[must_use]
pub fn is_workers(expected: &Expected<'_>, groups: &BTreeMap<String, Group>, group: &Group) -> bool {
    let workers = if expected.is_custom() { named(groups, "worker") } else { groups.get(template::WORKERS) };
    workers.is_some_and(|workers| workers.name == group.name)
}

/// Compares all groups.
///
/// # Errors
/// Transient errors when reading a launch template.
pub async fn compare(
    ports: Ports<'_>,
    stack: &Stack,
    inputs: &Inputs,
    state: &ClusterState,
    expected: &Expected<'_>,
    groups: &BTreeMap<String, Group>,
    report: &mut DriftReport,
) -> Result<(), Failure> {
    for logical_id in expected.resources().into_iter().filter(|(_, kind)| kind == GROUP).map(|(id, _)| id) {
        let Some(group) = groups.get(&logical_id) else {
            if report.all_groups {
                report.found(Difference::gone(&logical_id));
            }
            continue;
        };
        if group.is_deleting {
            let note =
                format!("drift: group {} ({logical_id}) is being deleted; refresh again when it is gone", group.name);
            report.notes.push(Message::new(note));
            continue;
        }
        compare_sizes(expected, &logical_id, group, is_workers(expected, groups, group).then_some(inputs), report);
        compare_tags(stack, expected, &logical_id, group, report);
        for process in &group.suspended {
            let then = if ["Launch", "Terminate"].contains(&process.as_str()) {
                ", and no rolling update can replace the group's nodes until it is resumed"
            } else {
                ""
            };
            report.notes.push(Message::new(format!(
                "drift: process {process} of group {} ({logical_id}) is suspended; no update resumes it{then}. To \
                 resume it, run: \
                 aws autoscaling resume-processes --auto-scaling-group-name {} --scaling-processes {process}",
                group.name, group.name
            )));
        }
        if !expected.is_custom() {
            compare_version(ports, state, expected, &logical_id, group, report).await?;
        }
    }
    Ok(())
}

/// Compares the sizes of a group. The desired capacity maps to an input; the bounds do so only if the workers scale
/// with the queries. `workers` is the cluster's inputs for the worker group, and `None` for other groups.
fn compare_sizes(
    expected: &Expected<'_>,
    logical_id: &str,
    group: &Group,
    workers: Option<&Inputs>,
    report: &mut DriftReport,
) {
    let Some(template) = sizes(expected, logical_id) else { return };
    let Sizes { min, desired, max } = workers.map_or(template, |inputs| allowed(inputs, template, group.sizes()));
    let size = |name: &str, wanted: u32, live: u32| {
        (wanted != live).then(|| Difference::new(logical_id, name, wanted.to_string(), live.to_string()))
    };
    if let Some(difference) = size("/DesiredCapacity", desired, group.desired) {
        report.direct.push(difference);
        return;
    }
    for difference in [size("/MinSize", min, group.min), size("/MaxSize", max, group.max)].into_iter().flatten() {
        let has_input = matches!(workers.map(Owner::of), Some(Owner::Queries(_)));
        report.direct.push(if has_input { difference } else { Difference { subject: Subject::Other, ..difference } });
    }
}

/// Finds stack tags and template tags that are missing or changed on a group. Ignores tags that others added.
fn compare_tags(stack: &Stack, expected: &Expected<'_>, logical_id: &str, group: &Group, report: &mut DriftReport) {
    for (key, wanted) in stack.tags.iter().filter(|(key, _)| !is_plugin_tag(key)) {
        let live = group.tags.get(key);
        if live != Some(wanted) && !report.tags.iter().any(|tag| tag.0 == *key) {
            report.tags.push((key.clone(), live.cloned()));
        }
    }
    for (key, wanted, _) in written_tags(expected, logical_id) {
        let live = group.tags.get(&key).cloned().unwrap_or_default();
        if live != wanted {
            let difference = Difference::new(logical_id, &format!("/Tags/{key}"), wanted, live);
            report.direct.push(Difference { subject: Subject::Other, ..difference });
        }
    }
}

/// Returns the key, value and `PropagateAtLaunch` of each template tag of a group whose value the parameters determine.
#[must_use]
pub fn written_tags(expected: &Expected<'_>, logical_id: &str) -> Vec<(String, String, bool)> {
    let properties = expected.properties(logical_id);
    let tags = properties["Tags"].as_array().cloned().unwrap_or_default();
    let tag = |tag: &Json| (text(&tag["Key"]), text(&tag["Value"]), text(&tag["PropagateAtLaunch"]) == "true");
    tags.iter().map(tag).filter(|(_, value, _)| !value.contains("${")).collect()
}

/// Compares a group's launch template version with the one from the last apply. A different version with the same
/// content is not drift.
async fn compare_version(
    ports: Ports<'_>,
    state: &ClusterState,
    expected: &Expected<'_>,
    logical_id: &str,
    group: &Group,
    report: &mut DriftReport,
) -> Result<(), Failure> {
    let version = group.launch_template_version.clone();
    if group.launch_template_id.is_empty() || state.versions.get(logical_id) == Some(&version) {
        report.versions.insert(logical_id.to_owned(), version);
        return Ok(());
    }
    let known = state.versions.get(logical_id);
    let other_version = |text: String| Difference {
        command: Some(format!(
            "aws autoscaling update-auto-scaling-group --auto-scaling-group-name {} \
             --launch-template 'LaunchTemplateId={},Version={}'",
            group.name,
            group.launch_template_id,
            known.map_or("$Default", String::as_str)
        )),
        ..Difference::described(logical_id, "/LaunchTemplate/Version", text)
    };
    let data = match ports.compute.launch_data(&group.launch_template_id, &version).await {
        Ok(Some(data)) => data,
        Ok(None) => {
            report.found(other_version(format!(
                "version {version} of the launch template of {logical_id} was deleted, and no node can start"
            )));
            return Ok(());
        }
        Err(error) if error.kind.is_transient() => return Err(from_call(&error)),
        Err(error) => {
            report.notes.push(Message::new(format!(
                "drift: version {version} of the launch template of {logical_id} was not compared: {}",
                error.message
            )));
            return Ok(());
        }
    };
    let node = text(&launch_template(&expected.properties(logical_id))["LaunchTemplateId"]);
    let node = node.trim_start_matches("${").trim_end_matches('}').to_owned();
    let differences = compare_data(expected, &node, &data);
    if differences.is_empty() {
        // Same content: a stack update outside of this program created the version, or it is not recorded yet.
        report.versions.insert(logical_id.to_owned(), version);
    } else {
        let own = known.map_or("the stack's", String::as_str);
        report.found(other_version(format!("{logical_id} uses version {version} of its launch template, not {own}")));
        report.differences.extend(differences);
    }
    Ok(())
}

/// Compares the launch data that inputs control with the template. Skips values that only AWS knows.
fn compare_data(expected: &Expected<'_>, node: &str, data: &LaunchData) -> Vec<Difference> {
    let written = &expected.properties(node)["LaunchTemplateData"];
    let mut live = vec![
        ("/ImageId".to_owned(), data.image_id.clone()),
        ("/InstanceType".to_owned(), data.instance_type.clone()),
        ("/KeyName".to_owned(), data.key_name.clone()),
        ("/IamInstanceProfile/Name".to_owned(), data.instance_profile.clone()),
    ];
    for (at, volume) in data.volumes.iter().enumerate() {
        let ebs = |name: &str| format!("/BlockDeviceMappings/{at}/Ebs/{name}");
        live.push((ebs("VolumeSize"), volume.size.clone()));
        live.push((ebs("VolumeType"), volume.kind.clone()));
        live.push((ebs("KmsKeyId"), volume.kms_key_id.clone()));
        live.push((ebs("Iops"), volume.iops.clone()));
    }
    let groups = written["SecurityGroupIds"].as_array().cloned().unwrap_or_default();
    // The stack's own group comes first, under an id that only AWS knows.
    let wanted: Vec<String> = groups.iter().map(text).filter(|id| !id.contains("${")).collect();
    let own: Vec<String> = data.security_group_ids.iter().skip(groups.len() - wanted.len()).cloned().collect();
    let mut found = Vec::new();
    if wanted != own {
        found.push(Difference::new(node, "/LaunchTemplateData/SecurityGroupIds", wanted.join(","), own.join(",")));
    }
    if !matches_template(&text(&written["UserData"]), &data.user_data) {
        found.push(Difference::new(node, "/LaunchTemplateData/UserData", "the template's", "another script"));
    }
    for (property, live) in live {
        let wanted = text(written.pointer(&property).unwrap_or(&Json::Null));
        // CloudFormation names an instance profile of the stack after its logical id.
        let logical_id = wanted.strip_prefix("${").and_then(|wanted| wanted.strip_suffix('}'));
        let generated = logical_id.is_some_and(|logical_id| live.contains(logical_id));
        // AWS resolves a public SSM parameter to an image id, so any live image matches.
        let resolved = wanted.starts_with("resolve:");
        if wanted != live && !generated && !resolved {
            found.push(Difference::new(node, &format!("/LaunchTemplateData{property}"), wanted, live));
        }
    }
    found
}

/// Returns whether a live string matches the template's, treating each `${…}` as a wildcard.
fn matches_template(wanted: &str, live: &str) -> bool {
    let mut parts = wanted.split("${");
    let Some(mut rest) = live.strip_prefix(parts.next().unwrap_or_default()) else { return false };
    let mut ends = rest.is_empty();
    for part in parts {
        let literal = part.split_once('}').map_or(part, |(_, after)| after);
        let Some(at) = rest.find(literal) else { return false };
        ends = literal.is_empty() || rest.ends_with(literal);
        rest = &rest[at + literal.len()..];
    }
    ends
}

#[cfg(test)]
mod tests {
    use crate::cluster::observe::drift::groups::matches_template;

    #[test]
    fn script_placeholders_match_any_value() {
        for (wanted, live, same) in [
            ("a", "a", true),
            ("a", "ab", false),
            ("id=${LogGroup}\nx=1\n", "id=logs-1\nx=1\n", true),
            ("id=${LogGroup}\nx=1\n", "id=logs-1\nx=1\ncurl\n", false),
            ("id=${LogGroup}\nx=1\n", "curl\nid=logs-1\nx=1\n", false),
            ("id=${LogGroup}", "id=logs-1", true),
            ("", "", true),
        ] {
            assert_eq!(matches_template(wanted, live), same, "{wanted:?} and {live:?}");
        }
    }
}
