//! Change set previews. Renders CloudFormation's own list of changes for the user, and lists the changes that the
//! plan accounts for. Never executes a change set.

use std::collections::BTreeSet;

use starburst_schema::FIELDS;
use starburst_schema::fields::{alluxio, ec2, of_parameter, stack as stack_fields};

use crate::cluster::api::{NoteTopic, Notes, Pending, Plan, Prior};
use crate::cluster::inputs::diagnosis;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::blue_green;
use crate::failure::{Advice, Failure, Message};
use crate::old_stacks::versions;
use crate::path::Path;
use crate::ports::{ChangeDetail, Ports, ResourceChange, StackRequest};
use crate::stack::{self, ChangeSetUse, Fields, Goal, Operation, Outcome, PlannedChanges, Prepared};
use crate::template;
use crate::template::{NODE_SCRIPT, PACKED, expected};
use crate::time::Millis;

/// Timeout for creating a change set, which usually takes seconds.
const TIMEOUT: Millis = Millis::from_seconds(10 * 60);
/// Maximum length of a value shown in a line.
const MAX_VALUE_LENGTH: usize = 40;
/// Maximum number of details shown per resource.
const MAX_DETAILS: usize = 6;

/// Returns whether the inputs request a change set preview.
#[must_use]
pub fn is_wanted(inputs: &Inputs) -> bool {
    inputs.is(&stack_fields::PREVIEW, "changeSet")
}

/// Returns why a preview cannot create the change set that the apply would execute.
#[must_use]
pub fn obstacle(prior: &Prior, inputs: &Inputs, plan: &Plan, prepares_rollback: bool) -> Option<Message> {
    let message = Message::new("no change set was created, because ");
    if blue_green::adds_slots(prior, plan) {
        let why = "this takes two updates of the stack; to see one, first apply only ";
        return Some(message.text(why).field(&ec2::ROLLING_UPDATE_STRATEGY));
    }
    if prepares_rollback {
        return Some(message.text("the first update of the stack would discard it; the apply creates one"));
    }
    inputs.has_unknown().then(|| message.text("a value is unknown; to see one, ").command(Advice::ApplyDependencies))
}

/// Creates or finds the update's change set and describes it in `notes`. `renew` allows creating a new one.
///
/// # Errors
/// Early validation failed, or CloudFormation could not create or describe the change set.
pub async fn preview(
    ports: Ports<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &Plan,
    request: StackRequest,
    renew: bool,
    notes: &mut Notes,
) -> Result<(), Failure> {
    let fields = diagnosis::fields_of(inputs);
    let operation = Operation {
        id: Some(prior.id.clone()),
        request: Some(request),
        timeout: TIMEOUT,
        fields: fields.clone(),
        change_set: ChangeSetUse::Preview { renew },
        ..Operation::new(Goal::Update, inputs.stack_name().unwrap_or_default())
    };
    match stack::run(ports, operation).await {
        Outcome::Previewed { prepared, .. } => describe(&prepared, &fields, plan, notes),
        Outcome::Failed { failure, .. } => return Err(failure),
        // A preview has no other outcome.
        _ => {}
    }
    Ok(())
}

/// Returns the changes that the plan accounts for. The engine checks a change set that was not previewed against them.
#[must_use]
pub fn shown(plan: &Plan) -> PlannedChanges {
    let changed: BTreeSet<&str> = FIELDS.iter().filter(|field| plan.touches(field)).map(|field| field.path).collect();
    let parameters = FIELDS.iter().filter(|field| changed.contains(field.path)).filter_map(|field| field.parameter);
    // A derived parameter changes with an input, and only then.
    let derived = starburst_schema::DERIVED.iter().map(|derived| derived.name.to_owned());
    let sections: BTreeSet<&str> = changed.iter().map(|path| path.split('.').next().unwrap_or(path)).collect();
    let of_changed = |path: &str| sections.contains(path.split('.').next().unwrap_or(path));
    // The node script uses different resources in each version, and if it is packed.
    let pieces =
        (1..=template::VERSION).flat_map(|version| ('A'..='Z').map(move |letter| format!("{version}{letter}")));
    let scripts = pieces.flat_map(|piece| ["", PACKED].map(|form| format!("{form}{NODE_SCRIPT}{piece}")));
    let passwords = changed.contains(alluxio::PROPERTIES.path).then(|| "PropertyPasswords".to_owned());
    let open_ports = plan.pending.contains(&Pending::Isolation).then(|| template::NODE_TO_NODE.to_owned());
    // The scaling policy and the scheduled actions are replaced with their group.
    let is_renamed = |id: &str| {
        plan.is_blue_green()
            && ([template::COORDINATORS, template::WORKERS, "Scaling"].contains(&id) || id.starts_with("Schedule"))
    };
    let former = plan.template.other_version().and_then(|(from, _)| versions::find(from));
    let removed = former.into_iter().flat_map(|former| &former.resources - &versions::current().resources);
    PlannedChanges {
        parameters: parameters.map(|parameter| parameter.name.to_owned()).chain(derived).collect(),
        resources: template::FIELDS_OF_RESOURCES
            .iter()
            .filter(|(id, path)| of_changed(path) || is_renamed(id))
            .map(|(id, _)| (*id).to_owned())
            .chain(scripts)
            .chain(passwords)
            .chain(open_ports)
            .chain(removed)
            .chain(expected::switched_by(&plan.changed_parameters()))
            .collect(),
    }
}

fn describe(prepared: &Prepared, fields: &Fields, plan: &Plan, notes: &mut Notes) {
    let (mut lines, mut warnings) = (Vec::new(), Vec::new());
    match prepared {
        Prepared::Created(set) if set.name.is_empty() => {
            lines.push(Message::new("CloudFormation has nothing to change for this update"));
        }
        Prepared::Created(set) => {
            let heading = format!(
                "the apply will execute change set {}; it is kept until then, and the next operation removes it",
                set.name
            );
            lines.push(Message::new(heading));
            if set.changes.is_empty() {
                lines.push(Message::new(
                    "no resource changes: only outputs or deletion policies of the template change",
                ));
            }
            lines.extend(set.changes.iter().map(|change| line(change, fields, plan)));
            for finding in set.findings.iter().filter(|finding| !finding.fails) {
                let cause = stack::diagnosis::cause::of_finding(finding, fields);
                let text = Message::new(format!("early validation ({}): {}", cause.resource_type, cause.reason));
                warnings.push(match &cause.field {
                    Some(path) => text.text("; see ").path(path),
                    None => text,
                });
            }
        }
        Prepared::NotReady(status) => lines.push(Message::new(format!(
            "no change set was created, because the stack is in {status} and cannot be updated"
        ))),
        Prepared::Absent => lines.push(Message::new(
            "no change set was created, because this run did not read the cluster first; the apply creates one",
        )),
        Prepared::StackChanged => warnings.push(Message::new(
            "the stack changed after its change set was created: the apply will refuse; preview again",
        )),
    }
    notes.add(NoteTopic::ChangeSet, lines);
    notes.add(NoteTopic::ChangeSetProblem, warnings);
}

/// Renders one resource change: the action, the changed properties and the inputs that cause it.
fn line(change: &ResourceChange, fields: &Fields, plan: &Plan) -> Message {
    let what = match (change.action.as_str(), change.replacement.as_str()) {
        ("Add", _) => "is added",
        ("Remove", _) => "is removed",
        ("Import", _) => "is imported",
        ("Modify", "True") => "is replaced",
        ("Modify", "Conditional") => "changes in place, or is replaced if a value that is not known yet changes",
        ("Modify", _) => "changes in place",
        _ => "may change",
    };
    let policy = match change.policy.as_str() {
        "Retain" | "ReplaceAndRetain" => " (the old one is kept)",
        "Snapshot" | "ReplaceAndSnapshot" => " (a snapshot of the old one is kept)",
        _ => "",
    };
    let mut message = Message::new(format!("{} ({}) {what}{policy}", change.logical_id, change.resource_type));
    let properties = properties(&change.details);
    if !properties.is_empty() {
        message = message.text(format!(": {}", properties.join(", ")));
    }
    let mut causes = causes(change, fields);
    // In an upgrade, AWS also names the parameters that the old template did not declare.
    causes.retain(|path| plan.template.other_version().is_none() || plan.changes.iter().any(|one| one.path == *path));
    if causes.is_empty() { message } else { message.text(", because of ").paths(&causes) }
}

/// Returns the names of changed properties, with their values if AWS reports short scalar ones.
fn properties(details: &[ChangeDetail]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    let mut left = 0;
    for detail in details {
        let name = if detail.name.is_empty() { &detail.attribute } else { &detail.name };
        let known =
            names.iter().any(|text| text == name || text.strip_prefix(name).is_some_and(|rest| rest.starts_with(' ')));
        if name.is_empty() || known {
            continue;
        }
        if names.len() == MAX_DETAILS {
            left += 1;
            continue;
        }
        names.push(match (&detail.before, &detail.after) {
            (Some(before), Some(after)) if is_plain(before) && is_plain(after) => format!("{name} {before} → {after}"),
            _ => name.clone(),
        });
    }
    if left > 0 {
        names.push(format!("{left} more"));
    }
    names
}

/// Returns whether a value can be shown in a line: short, no structure, known.
fn is_plain(value: &str) -> bool {
    let shown = value.len() <= MAX_VALUE_LENGTH && !value.contains(['\n', '{', '[', '*']);
    shown && !value.contains("KNOWN_AFTER_APPLY") && !value.is_empty()
}

/// Returns the inputs that cause a change: those of the parameters that AWS names, or else the resource's input.
fn causes(change: &ResourceChange, fields: &Fields) -> Vec<Path> {
    let mut paths: Vec<Path> = Vec::new();
    for detail in change.details.iter().filter(|detail| detail.source == "ParameterReference") {
        if let Some(path) = of_parameter(&detail.entity).map(Path::from).filter(|path| !paths.contains(path)) {
            paths.push(path);
        }
    }
    if paths.is_empty() && matches!(change.action.as_str(), "Add" | "Remove") {
        paths.extend(fields.of_resource(&change.logical_id).cloned());
    }
    paths
}
