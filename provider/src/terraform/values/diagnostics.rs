//! Converts violations and failures to Terraform diagnostics with attribute paths.

use std::collections::BTreeMap;

use starburst_core::cluster::Inputs;
use starburst_core::failure::{Client, Failure, FailureKind, Message, Severity, Violation};
use starburst_core::path::{Path, Step};
use starburst_core::stack::arn;
use starburst_core::text::shortened;
use starburst_core::value::Value;
use starburst_schema::naming::snake_case;
use starburst_schema::terraform::{Attribute, Shape};

use super::decode::{Malformed, decode};
use crate::terraform::wire::attribute_path::Step as WireStep;
use crate::terraform::wire::attribute_path::step::Selector;
use crate::terraform::wire::diagnostic::Severity as WireSeverity;
use crate::terraform::wire::{AttributePath, Diagnostic, DynamicValue};

/// Returns an error without an attribute path.
pub fn error(summary: impl Into<String>, detail: impl Into<String>) -> Diagnostic {
    Diagnostic { severity: WireSeverity::Error.into(), summary: summary.into(), detail: detail.into(), attribute: None }
}

/// Returns a warning without an attribute path.
pub fn warning(summary: impl Into<String>, detail: impl Into<String>) -> Diagnostic {
    Diagnostic { severity: WireSeverity::Warning.into(), ..error(summary, detail) }
}

/// Attaches an attribute path to a diagnostic, unless the path is empty.
pub fn at(mut diagnostic: Diagnostic, path: &Path, attributes: &[Attribute]) -> Diagnostic {
    let path = attribute_path(path, attributes);
    diagnostic.attribute = (!path.steps.is_empty()).then_some(path);
    diagnostic
}

/// Converts a violation to a diagnostic on its attribute.
pub fn violation(violation: &Violation, attributes: &[Attribute]) -> Diagnostic {
    let summary = format!("{}: {}", violation.code, violation.code.title);
    let place = violation.path.render(Client::Terraform.casing());
    let words = violation.render(Client::Terraform);
    // The summary already contains the code.
    let words = words.strip_prefix(&format!("{}: ", violation.code)).unwrap_or(&words).to_owned();
    let detail = if place.is_empty() { words } else { format!("{place}: {words}") };
    let diagnostic = match violation.severity {
        Severity::Error => error(summary, detail),
        Severity::Warning => warning(summary, detail),
    };
    at(diagnostic, &violation.path, attributes)
}

/// Converts violations to diagnostics, preserving their order.
pub fn violations(found: &[Violation], attributes: &[Attribute]) -> Vec<Diagnostic> {
    found.iter().map(|found| violation(found, attributes)).collect()
}

/// Converts a failure to one diagnostic per violation, or else to a single diagnostic with its causes and hints,
/// attached to the input that fixes it.
pub fn failure(failure: &Failure, attributes: &[Attribute]) -> Vec<Diagnostic> {
    if failure.kind == FailureKind::Invalid && !failure.violations.is_empty() {
        return violations(&failure.violations, attributes);
    }
    let text = failure.render(Client::Terraform);
    let (summary, detail) = text.split_once('\n').unwrap_or((&text, ""));
    // An empty detail would leave the user without a next step.
    let detail = if detail.is_empty() { failure.code.fix.to_owned() } else { unindented(detail) };
    let path = failure.causes.iter().find_map(|cause| cause.field.clone()).unwrap_or_default();
    vec![at(error(summary, detail), &path, attributes)]
}

/// Combines notes into one warning with a bulleted list. Returns no warning if there are no notes.
pub fn notes(summary: &str, notes: &[Message]) -> Vec<Diagnostic> {
    if notes.is_empty() {
        return Vec::new();
    }
    let lines: Vec<String> = notes.iter().map(|note| format!("- {}", note.render(Client::Terraform))).collect();
    vec![warning(summary, lines.join("\n"))]
}

/// Converts the warnings logged during an operation to diagnostics.
pub fn warnings(lines: Vec<String>) -> Vec<Diagnostic> {
    let split = |line: String| match line.split_once('\n') {
        Some((first, rest)) => warning(first, rest),
        None => warning("Trino and Alluxio cluster", line),
    };
    lines.into_iter().map(split).collect()
}

/// Adds the stack to the summary of each warning, because clients show only one of those with the same summary. Two
/// clusters can have one name, so an existing cluster's region and account follow.
pub fn name_stack(diagnostics: &mut [Diagnostic], inputs: &Inputs, id: Option<&str>) {
    let existing = id.and_then(arn::parse).map(|arn| format!("{}, {}, {}", arn.name, arn.region, arn.account));
    let Some(stack) = existing.or_else(|| inputs.stack_name().map(|name| shortened(&name))) else { return };
    for warning in diagnostics.iter_mut().filter(|one| one.severity() == WireSeverity::Warning) {
        warning.summary.extend([" (", &stack, ")"]);
    }
}

/// Merges warnings with the same summary. Clients would print only the first and count the rest.
pub fn join_similar(diagnostics: &mut Vec<Diagnostic>) {
    let mut first_of: BTreeMap<String, usize> = BTreeMap::new();
    for diagnostic in std::mem::take(diagnostics) {
        let end = diagnostics.len();
        let is_warning = diagnostic.severity() == WireSeverity::Warning;
        let place = if is_warning { *first_of.entry(diagnostic.summary.clone()).or_insert(end) } else { end };
        match diagnostics.get_mut(place) {
            Some(first) => first.detail.extend(["\n\n", &diagnostic.detail]),
            None => diagnostics.push(diagnostic),
        }
    }
}

/// Decodes an object sent by the client.
///
/// # Errors
/// Returns one diagnostic if the object is malformed.
pub fn decoded(value: Option<&DynamicValue>, attributes: &[Attribute]) -> Result<Option<Value>, Vec<Diagnostic>> {
    decode(value, attributes).map_err(|found| vec![malformed(&found)])
}

/// Converts a decoding error to a diagnostic.
pub fn malformed(malformed: &Malformed) -> Diagnostic {
    let bug = &starburst_schema::codes::bug::BUG;
    error(format!("{bug}: a value sent by the client cannot be read"), format!("{malformed}. {}", bug.fix))
}

/// Returns the diagnostic for a panic. Omits the panic message, which could contain a secret value.
pub fn after_panic() -> Diagnostic {
    let bug = &starburst_schema::codes::bug::BUG;
    error(format!("{bug}: {}", bug.title), bug.fix)
}

/// Converts a path to an attribute path, as far as it matches the schema. Set elements cannot be addressed, so the path
/// stops at the set.
pub fn attribute_path(path: &Path, attributes: &[Attribute]) -> AttributePath {
    let mut level = attributes;
    let mut shape: Option<&Shape> = None;
    let mut steps = Vec::new();
    for step in path.steps() {
        let selector = match (step, shape) {
            (_, Some(Shape::Set)) => break,
            (Step::Index(at), _) => Selector::ElementKeyInt(i64::try_from(*at).unwrap_or(i64::MAX)),
            (Step::Key(key), Some(Shape::Map)) => Selector::ElementKeyString(key.clone()),
            (Step::Key(key), Some(Shape::Sets)) => {
                steps.push(WireStep { selector: Some(Selector::ElementKeyString(key.clone())) });
                break;
            }
            (Step::Key(key), Some(Shape::Named(_))) => {
                steps.push(WireStep { selector: Some(Selector::ElementKeyString(key.clone())) });
                // The next step is an attribute of the object under this key.
                shape = None;
                continue;
            }
            (Step::Key(key), _) => match level.iter().find(|attribute| attribute.key == *key) {
                Some(attribute) => {
                    level = attribute.children();
                    shape = Some(&attribute.shape);
                    steps.push(WireStep { selector: Some(Selector::AttributeName(snake_case(key))) });
                    continue;
                }
                None => break,
            },
        };
        steps.push(WireStep { selector: Some(selector) });
        if !matches!(shape, Some(Shape::Objects(_))) {
            break;
        }
    }
    AttributePath { steps }
}

fn unindented(text: &str) -> String {
    text.lines().map(|line| line.strip_prefix("  ").unwrap_or(line)).collect::<Vec<_>>().join("\n")
}
