//! Finds deleted resources and uploads, and what follows from recreating a resource.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;
use starburst_schema::format::s3_parts;
use starburst_schema::outputs::STACK_OUTPUTS;
use starburst_schema::permissions::CLUSTER_TAG;
use starburst_schema::{NODE_GROUPS, OUTPUTS};

use super::DriftReport;
use super::fields::{Difference, Subject};
use crate::cluster::api::repair::Repair;
use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::generation;
use crate::failure::Message;
use crate::ports::{Group, Ports, Stack};
use crate::template::STACK_TAG;
use crate::template::expected::Expected;

/// The tags of a group that list the interfaces and volumes of its nodes.
const SLOT_TAGS: [&str; 2] = ["starburst:slots", "starburst:green-slots"];

/// Looks for the groups' launch templates, interfaces and volumes. Only their tags can be read in one call.
pub async fn find_resources(
    ports: Ports<'_>,
    expected: &Expected<'_>,
    groups: &BTreeMap<String, Group>,
    report: &mut DriftReport,
) {
    let mut ids = Vec::new();
    for (kind, group) in NODE_GROUPS.iter().filter_map(|kind| Some((kind, groups.get(kind.logical_id)?))) {
        let slots = SLOT_TAGS.iter().filter_map(|key| group.tags.get(*key)).flat_map(|ids| ids.split(','));
        ids.extend(slots.filter(|id| id.starts_with("eni-") || id.starts_with("vol-")).map(str::to_owned));
        let is_tagged = expected.properties(kind.launch_template)["TagSpecifications"].is_array();
        ids.extend(Some(group.launch_template_id.clone()).filter(|id| is_tagged && !id.is_empty()));
    }
    match ports.compute.tags_of(&ids, &[STACK_TAG, CLUSTER_TAG].map(str::to_owned)).await {
        Ok(tagged) => report.unseen.extend(ids.into_iter().filter(|id| !tagged.contains_key(id))),
        Err(error) => report.notes.push(Message::new(format!(
            "drift: launch templates, interfaces and volumes were not checked: {}",
            error.message
        ))),
    }
}

/// Looks for the uploaded files that nodes download. They share a folder, so that takes one call.
pub async fn find_uploads(ports: Ports<'_>, state: &ClusterState, report: &mut DriftReport) {
    let mut folders: BTreeMap<(&str, &str), BTreeSet<&str>> = BTreeMap::new();
    for (bucket, key) in state.uploaded.values().filter_map(|uri| s3_parts(uri)) {
        folders.entry((bucket, key.trim_end_matches(|c| c != '/'))).or_default().insert(key);
    }
    for ((bucket, prefix), uploaded) in folders {
        match ports.objects.keys(bucket, prefix).await {
            Ok(keys) => {
                let missing = uploaded.into_iter().filter(|key| !keys.iter().any(|listed| listed == key));
                report.direct.extend(missing.map(|key| {
                    Difference::described(
                        "",
                        key,
                        format!("the upload s3://{bucket}/{key} was deleted, and new nodes need it"),
                    )
                }));
            }
            Err(error) => report.notes.push(Message::new(format!(
                "drift: the uploads in s3://{bucket}/{prefix} were not checked: {}",
                error.message
            ))),
        }
    }
}

/// Returns the deleted resources whose successors would be empty or different, with their physical IDs.
pub fn lost(stack: &Stack, expected: &Expected<'_>, differences: &[Difference]) -> BTreeMap<String, String> {
    // The next blue/green update starts a new journal on the volumes that the current generation does not use.
    let is_blue = generation::number(&stack.parameters).is_multiple_of(2);
    let unused_journals = if is_blue { "GreenJournal" } else { "Journal" };
    let is_unique = |id: &str| match expected.kind(id).as_str() {
        "AWS::EC2::Volume" => !id.starts_with(unused_journals),
        "AWS::EC2::NetworkInterface" => true,
        _ => expected.properties(id).get("GenerateSecretString").is_some(),
    };
    let deleted = differences.iter().filter(|one| one.subject == Subject::Deleted && !expected.is_custom());
    deleted.filter(|one| is_unique(&one.logical_id)).map(|one| (one.logical_id.clone(), one.expected.clone())).collect()
}

/// A recreated resource has a new ID. That changes the outputs and the launch templates that refer to it.
pub fn add_to_repair(logical_id: &str, expected: &Expected<'_>, repair: &mut Repair) {
    let references = [format!("${{{logical_id}}}"), format!("${{{logical_id}.")];
    let refers = |value: &Json| references.iter().any(|reference| value.to_string().contains(reference));
    repair.deleted.insert(logical_id.to_owned());
    let groups = NODE_GROUPS
        .iter()
        .filter(|group| group.launch_template == logical_id || refers(&expected.properties(group.launch_template)));
    repair.replaced_groups.extend(groups.map(|group| group.logical_id.to_owned()));
    for (key, _) in expected.outputs().iter().filter(|(_, value)| refers(value)) {
        let outputs = OUTPUTS.iter().filter(|output| output.stack_outputs.contains(&key.as_str()));
        repair.outputs.extend(outputs.map(|output| output.name).chain([STACK_OUTPUTS]).map(str::to_owned));
    }
}
