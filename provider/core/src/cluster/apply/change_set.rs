//! The preview by change set: what CloudFormation itself says that an update would do, in lines for people, and what of
//! it the plan explains. Asks the engine, and never executes anything.

use std::collections::BTreeSet;

use starburst_schema::FIELDS;
use starburst_schema::fields::{alluxio, of_parameter, stack as stack_fields};

use super::update_request::Update;
use crate::cluster::api::{ChangeSetPreview, Pending, Plan};
use crate::cluster::diagnosis;
use crate::cluster::expected;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Failure, Message};
use crate::path::Path;
use crate::ports::{ChangeDetail, ResourceChange, StackRequest};
use crate::stack::{self, ChangeSetUse, Fields, Goal, Operation, Outcome, Prepared, Shown};
use crate::template;
use crate::time::Millis;

/// How long the making of a change set may take: seconds as a rule.
const TIMEOUT: Millis = Millis::from_seconds(10 * 60);
/// Characters of a value that a line shows at most.
const LONGEST_VALUE: usize = 40;
/// Details of a resource that a line shows at most.
const MOST_DETAILS: usize = 6;

/// Returns whether these inputs ask for it.
#[must_use]
pub fn is_wanted(inputs: &Inputs) -> bool {
    inputs.is(&stack_fields::PREVIEW, "changeSet")
}

/// Makes or finds the change set of an update, and words it. `renew`: whether it may be made anew.
///
/// # Errors
/// What early validation refuses, and whatever kept CloudFormation from making or showing it.
pub async fn preview(update: Update<'_>, request: StackRequest, renew: bool) -> Result<ChangeSetPreview, Failure> {
    let ports = update.context.ports;
    let fields = diagnosis::fields_of(update.inputs);
    let operation = Operation {
        id: Some(update.prior.id.clone()),
        request: Some(request),
        timeout: TIMEOUT,
        fields: fields.clone(),
        change_set: ChangeSetUse::Preview { renew },
        ..Operation::new(Goal::Update, update.inputs.stack_name().unwrap_or_default())
    };
    match stack::run(ports, operation).await {
        Outcome::Previewed { prepared, .. } => Ok(preview_of(&prepared, &fields)),
        Outcome::Failed { failure, .. } => Err(failure),
        // A preview has no other end; nothing is claimed about it.
        _ => Ok(ChangeSetPreview::default()),
    }
}

/// Returns what the plan explains, for the engine to compare a change set with that nobody saw.
#[must_use]
pub fn shown(plan: &Plan) -> Shown {
    let changed: BTreeSet<&str> = FIELDS.iter().filter(|field| plan.touches(field)).map(|field| field.path).collect();
    let parameters = FIELDS.iter().filter(|field| changed.contains(field.path)).filter_map(|field| field.parameter);
    // A derived parameter changes with an input, and only then.
    let derived = starburst_schema::DERIVED.iter().map(|derived| derived.name.to_owned());
    let sections: BTreeSet<&str> = changed.iter().map(|path| path.split('.').next().unwrap_or(path)).collect();
    let of_changed = |path: &str| sections.contains(path.split('.').next().unwrap_or(path));
    // The node script has other resources in each version, and in each of the template's two forms.
    let scripts = (1..=template::VERSION).filter_map(template::version).flat_map(|version| version.script_pieces());
    let scripts = scripts.flat_map(|id| [format!("{}{id}", template::PACKED), id]);
    let passwords = changed.contains(alluxio::PROPERTIES.path).then(|| "PropertyPasswords".to_owned());
    let open_ports = plan.pending.contains(&Pending::Isolation).then(|| template::NODE_TO_NODE.to_owned());
    let (from, to) = plan.template.other_version().unwrap_or_default();
    let of_former = expected::tree(from)["Resources"].as_object().into_iter().flatten().map(|(id, _)| id.clone());
    let removed = of_former.filter(|id| expected::tree(to)["Resources"][id].is_null());
    Shown {
        parameters: parameters.map(|parameter| parameter.name.to_owned()).chain(derived).collect(),
        resources: template::FIELDS_OF_RESOURCES
            .iter()
            .filter(|(_, path)| of_changed(path))
            .map(|(id, _)| (*id).to_owned())
            .chain(scripts)
            .chain(passwords)
            .chain(open_ports)
            .chain(removed)
            .collect(),
    }
}

fn preview_of(prepared: &Prepared, fields: &Fields) -> ChangeSetPreview {
    let mut preview = ChangeSetPreview::default();
    match prepared {
        Prepared::Made(set) if set.name.is_empty() => {
            preview.lines.push(Message::new("CloudFormation has nothing to change for this update"));
        }
        Prepared::Made(set) => {
            let heading = format!(
                "change set {} is what the apply executes; it stays until then, and the next operation removes it",
                set.name
            );
            preview.lines.push(Message::new(heading));
            if set.changes.is_empty() {
                preview
                    .lines
                    .push(Message::new("no resource changes: only outputs or deletion policies of the template do"));
            }
            preview.lines.extend(set.changes.iter().map(|change| line(change, fields)));
            for finding in set.findings.iter().filter(|finding| !finding.fails) {
                let cause = stack::diagnosis::cause::of_finding(finding, fields);
                let text = Message::new(format!("early validation ({}): {}", cause.resource_type, cause.reason));
                preview.warnings.push(match &cause.field {
                    Some(path) => text.text("; see ").path(path),
                    None => text,
                });
            }
            preview.name = Some(set.name.clone());
        }
        Prepared::NotReady(status) => preview.lines.push(Message::new(format!(
            "no change set was made, because the stack is in {status} and cannot be updated"
        ))),
        Prepared::Absent => preview.lines.push(Message::new(
            "no change set was made, because this run did not read the cluster first; the apply makes one",
        )),
        Prepared::Moved => preview.warnings.push(Message::new(
            "the stack changed after its change set was made: the apply will refuse; preview again",
        )),
    }
    preview
}

/// Returns one resource: what happens, which properties change, because of which inputs.
fn line(change: &ResourceChange, fields: &Fields) -> Message {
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
    let causes = causes(change, fields);
    if causes.is_empty() { message } else { message.text(", because of ").paths(&causes) }
}

/// Returns names of what changes, with short plain values where AWS gives them.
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
        if names.len() == MOST_DETAILS {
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
    let shown = value.len() <= LONGEST_VALUE && !value.contains(['\n', '{', '[', '*']);
    shown && !value.contains("KNOWN_AFTER_APPLY") && !value.is_empty()
}

/// Returns the inputs behind a change: of the parameters that AWS names, else of the resource.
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
