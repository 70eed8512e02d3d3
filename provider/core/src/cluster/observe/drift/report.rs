//! Collects differences, and decides for each whether it appears on an input, as a pending change or as a warning.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::network;

use super::access::put_network;
use super::deleted;
use super::fields::{self, Difference, Subject, field_and_value, put_tag};
use crate::cluster::api::repair::Repair;
use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::marks;
use crate::failure::{Advice, Client, Message};
use crate::old_stacks::features::Feature;
use crate::ports::Stack;
use crate::stack::status::StackStatus;
use crate::template::expected::Expected;
use crate::value::Value;

/// The drift found so far.
#[derive(Debug, Default)]
pub struct DriftReport {
    /// Whether the stack uses a custom template.
    pub is_custom: bool,
    /// Whether the list of groups is complete, so that a missing group must have been deleted.
    pub all_groups: bool,
    /// The differences that CloudFormation must revert.
    pub differences: Vec<Difference>,
    /// Those that need no drift-aware change set: sizes and tags of groups, uploads, separate policies and DNS records.
    pub direct: Vec<Difference>,
    /// Whether one of those is reverted by writing the stack's separate policies and its DNS record again.
    pub needs_rewrite: bool,
    /// Stack tags that differ on a group, with the live value.
    pub tags: Vec<(String, Option<String>)>,
    /// Physical IDs of resources that may have been deleted.
    pub unseen: BTreeSet<String>,
    pub notes: Vec<Message>,
    /// Launch template versions by the logical id of the group.
    pub versions: BTreeMap<String, String>,
}

impl DriftReport {
    pub fn found(&mut self, difference: Difference) {
        self.differences.push(difference);
    }

    /// Returns whether only CloudFormation's detection can complete the report. A drift-aware change set reverts all
    /// drift, so the preview has to know all of it.
    pub fn needs_detection(&self, state: &ClusterState) -> bool {
        let causes_update = |one: &Difference| !is_declined(one, state) && !is_tolerated(one, state);
        let may_lack_resources = !self.unseen.is_empty() || !state.repair.lost.is_empty();
        !self.is_custom && (may_lack_resources || self.differences.iter().any(causes_update))
    }

    /// Writes live values into `inputs`, and the repair into `state`. Returns notes for what no input shows.
    pub fn apply(
        mut self,
        stack: &Stack,
        expected: &Expected<'_>,
        state: &mut ClusterState,
        inputs: &mut Inputs,
    ) -> Vec<Message> {
        let is_repairable = !self.is_custom && is_complete(stack);
        let secrets = marks::secret_texts(inputs);
        let differences = std::mem::take(&mut self.differences);
        let lost = deleted::lost(stack, expected, &differences);
        let mut repair = Repair { lost, needs_rewrite: self.needs_rewrite, ..Repair::default() };
        state.not_reverted.retain(|key| differences.iter().any(|one| one.key() == *key));
        state.drifted.clear();
        state.drifted_inputs.clear();
        let mut shown = std::mem::take(&mut self.direct);
        for difference in differences {
            if !repair.lost.is_empty() {
                self.notes.push(stopped_note(&difference, expected, &repair));
                continue;
            }
            if !state.not_reverted.contains(&difference.key()) {
                state.drifted.insert(difference.logical_id.clone());
                add_to_repair(&difference, expected, &mut repair);
            }
            if is_declined(&difference, state) {
                repair.declined.insert(difference.key());
                self.notes.push(declined_note(&difference, expected, stack));
            } else {
                shown.push(difference);
            }
        }
        for (key, live) in self.tags.iter().filter(|(key, live)| !put_tag(inputs, key, live.as_deref())) {
            let text = format!("tag {key} of a group is {}", live.as_deref().unwrap_or("absent"));
            shown.push(Difference::described("", "/Tags", text));
        }
        for difference in &shown {
            if put_on_input(difference, expected, state, inputs) {
                continue;
            }
            let is_pending = is_repairable && !is_tolerated(difference, state);
            repair.pending.extend(is_pending.then(|| {
                let mut line = Message::new(difference.line(expected));
                line.hide(&secrets);
                line.render(Client::Pulumi)
            }));
            let when = if is_pending { "the next apply" } else { "the next update that touches the stack" };
            let note = difference.note(expected).text(format!("; {when} repairs it"));
            self.notes.push(if is_pending { note } else { with_command(note, difference) });
        }
        let on_nodes = shown.iter().filter(|difference| !difference.spares_nodes(expected));
        for (field, _) in on_nodes.filter_map(|difference| field_and_value(expected, difference)) {
            state.drifted_inputs.remove(field.path);
        }
        repair.replaced_groups.retain(|id| !repair.deleted.contains(id));
        state.repair = if is_repairable { repair } else { Repair::default() };
        state.versions.extend(self.versions);
        self.notes.iter_mut().for_each(|note| note.hide(&secrets));
        let mut reported = BTreeSet::new();
        self.notes.retain(|note| reported.insert(note.render(Client::Pulumi)));
        self.notes
    }
}

/// Returns whether a stack should have all its resources. After a failed create or delete, missing ones are no drift.
#[must_use]
pub fn is_complete(stack: &Stack) -> bool {
    let status = StackStatus::from(stack.status.as_str());
    status.is_ready() || status == StackStatus::UpdateRollbackFailed
}

fn is_declined(difference: &Difference, state: &ClusterState) -> bool {
    state.not_reverted.contains(&difference.key()) || state.repair.declined.contains(&difference.key())
}

/// Programs for older templates may manage rules on `securityGroupId`, which look like rules added by hand.
fn is_tolerated(difference: &Difference, state: &ClusterState) -> bool {
    difference.subject == Subject::AddedRule && !Feature::ExclusiveRules.is_in(state.template_version)
}

fn add_to_repair(difference: &Difference, expected: &Expected<'_>, repair: &mut Repair) {
    repair.properties.insert(difference.key());
    match difference.subject {
        Subject::Deleted => deleted::add_to_repair(&difference.logical_id, expected, repair),
        Subject::AddedRule => repair.removes_rules = true,
        _ if difference.replaces_nodes() => drop(repair.replaced_groups.insert(difference.logical_id.clone())),
        _ => {}
    }
}

/// Writes the live value into the input that controls it. Returns false if there is none.
fn put_on_input(
    difference: &Difference,
    expected: &Expected<'_>,
    state: &mut ClusterState,
    inputs: &mut Inputs,
) -> bool {
    if difference.subject == Subject::Network {
        return put_network(difference, inputs);
    }
    if difference.property == "/LaunchTemplateData/SecurityGroupIds" {
        let live = difference.actual.split(',').filter(|id| !id.is_empty()).map(Value::text).collect();
        inputs.set_live(&network::SECURITY_GROUP_IDS, Value::List(live));
        return true;
    }
    let Some((field, live)) = field_and_value(expected, difference) else {
        return fields::put_custom_capacity(expected, difference, inputs);
    };
    inputs.set_live(field, live);
    if let Some((name, deployed)) = expected.deployed(field).filter(|_| difference.spares_nodes(expected)) {
        state.drifted_inputs.insert(name.to_owned(), deployed.to_owned());
    }
    true
}

fn with_command(note: Message, difference: &Difference) -> Message {
    match &difference.command {
        Some(command) => note.text("; to repair it now, run ").command(Advice::Aws(command.clone())),
        None => note,
    }
}

fn stopped_note(difference: &Difference, expected: &Expected<'_>, repair: &Repair) -> Message {
    if repair.lost.contains_key(&difference.logical_id) {
        return difference.note(expected).text("; it is not recreated, and the preview has the steps to recover");
    }
    let lost = Vec::from_iter(repair.lost.keys().map(String::as_str)).join(", ");
    with_command(difference.note(expected).text(format!("; the loss of {lost} stops its repair")), difference)
}

fn declined_note(difference: &Difference, expected: &Expected<'_>, stack: &Stack) -> Message {
    let note = difference.note(expected).text("; CloudFormation does not revert it");
    if difference.command.is_some() {
        return with_command(note, difference);
    }
    let action = if difference.subject == Subject::Deleted { "create it again" } else { "change it" };
    note.text(format!(": {action} by hand, with the expected values from ")).command(Advice::Aws(format!(
        "aws cloudformation detect-stack-resource-drift --stack-name {} --logical-resource-id {}",
        stack.name, difference.logical_id
    )))
}
