//! Finds the root cause of a failed operation in its events. The caller fetches any further [`Evidence`].
//!
//! Source of the rules: CloudFormation's event streams as seen in public logs, and the way the CDK toolkit reads them.

use std::collections::BTreeMap;

use super::hints::{self, Fields, Topic};
use crate::failure::{Cause, Message};
use crate::ports::{StackEvent, ValidationFinding};
use crate::stack::events::{failed_attempt, newest_attempt};
use crate::stack::status::StackStatus;
use crate::template::{COORDINATORS, FAILED_COORDINATOR, WORKERS};

/// Prefix of the event reason for a node that is ready.
pub const SUCCEEDED: &str = "Received SUCCESS signal with UniqueId ";
const GROUP: &str = "AWS::AutoScaling::AutoScalingGroup";
const LOG_GROUP: &str = "AWS::Logs::LogGroup";
/// Appears in the reason of a stack that failed early validation. Source: aws/aws-emulator-evaluation-suite.
const SEE_FINDINGS: &str = "Call DescribeEvents";
/// Maximum number of causes reported.
const MAX_CAUSES: usize = 5;
/// Maximum depth to which nested stacks are followed.
const DEPTH: usize = 4;

/// Information collected in addition to the stack's events.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Evidence {
    /// Events of nested stacks by ARN, oldest first.
    pub nested: BTreeMap<String, Vec<StackEvent>>,
    /// Failed scaling activities by name of the group, newest first.
    pub activities: BTreeMap<String, Vec<String>>,
    /// Status tags of the nodes that signaled failure, by instance ID.
    pub nodes: BTreeMap<String, String>,
    /// The last lines of the logs of these nodes.
    pub logs: BTreeMap<String, Vec<String>>,
    /// Early validation findings; `None` until they are read.
    pub findings: Option<Vec<ValidationFinding>>,
}

/// The explanation of a failed operation.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Diagnosis {
    /// The root cause, followed by other independent failures.
    pub causes: Vec<Cause>,
    /// Advice for the causes that match a known error.
    pub hints: Vec<Message>,
    /// ARNs of nested stacks whose events still need to be read.
    pub missing: Vec<String>,
    /// Whether early validation findings still need to be read.
    pub wants_findings: bool,
}

/// Converts an early validation finding into a cause.
#[must_use]
pub fn of_finding(finding: &ValidationFinding, fields: &Fields) -> Cause {
    let named = finding.path.split('/').skip_while(|part| *part != "Resources").nth(1).unwrap_or_default();
    let logical_id = if finding.logical_id.is_empty() { named } else { &finding.logical_id };
    let by_words = hints::find(&finding.reason).and_then(|hint| hint.topic);
    let by_words = by_words.and_then(|topic| fields.find(topic, logical_id));
    Cause {
        logical_id: logical_id.to_owned(),
        resource_type: finding.name.clone(),
        reason: if finding.path.is_empty() {
            finding.reason.clone()
        } else {
            format!("{} (at {})", finding.reason, finding.path)
        },
        field: fields
            .by_value_in(&finding.reason)
            .or_else(|| by_words.or_else(|| fields.of_resource(logical_id)).cloned()),
        ..Cause::default()
    }
}

/// Diagnoses an operation from its events, oldest first, and the additional evidence.
#[must_use]
pub fn diagnose(events: &[StackEvent], evidence: &Evidence, fields: &Fields) -> Diagnosis {
    let mut diagnosis = Diagnosis::default();
    let mut causes = causes_of(events);
    if causes.iter().any(|cause| cause.reason.contains(SEE_FINDINGS)) {
        let findings = evidence.findings.iter().flatten().filter(|finding| finding.fails);
        diagnosis.causes = findings.map(|finding| of_finding(finding, fields)).collect();
        diagnosis.wants_findings = evidence.findings.is_none();
        if !diagnosis.causes.is_empty() {
            return diagnosis;
        }
    }
    for cause in &mut causes {
        unfold(cause, &evidence.nested, &mut diagnosis.missing, DEPTH);
        explain_group(cause, &evidence.activities);
    }
    for mut cause in causes {
        let hint = hints::find(&cause.reason);
        let signaled = instance_of(&cause.reason).and_then(|id| evidence.nodes.get_key_value(id));
        let behind = signaled.and_then(|(_, words)| evidence.nodes.get_key_value(failed_coordinator(words)?));
        if behind.is_some() {
            COORDINATORS.clone_into(&mut cause.logical_id);
            cause.physical_id.clear();
        }
        let node_status = behind.or(signaled);
        cause.field = match node_status {
            // A node names the input if one is at fault.
            Some((_, words)) => fields.named_in(words),
            None => fields.by_value_in(&cause.reason).or_else(|| {
                hint.and_then(|hint| hint.topic)
                    .and_then(|topic| fields.find(topic, &cause.logical_id))
                    .or_else(|| fields.of_resource(&cause.logical_id))
                    .cloned()
            }),
        };
        if let Some((id, lines)) = node_status.and_then(|(id, _)| evidence.logs.get_key_value(id))
            && !lines.is_empty()
        {
            diagnosis
                .add_hint(Message::new(format!("node {id}, the last lines of its log:\n    {}", lines.join("\n    "))));
        }
        if let Some(hint) = hint {
            diagnosis.add_hint(Message::new(hint.text));
            if matches!(hint.topic, Some(Topic::BootScript | Topic::BootTimeout)) {
                for message in boot_log(&cause, node_status.map(|(id, _)| id.as_str()), events, fields) {
                    diagnosis.add_hint(message);
                }
            }
        }
        cause.reason = match node_status {
            Some((id, words)) if behind.is_some() => format!("node {id} reports: {words}"),
            Some((id, words)) => format!("node {id} reports: {words} ({})", cause.reason.trim()),
            None => unwrap_reason(&cause.reason),
        };
        diagnosis.causes.push(cause);
    }
    diagnosis
}

impl Diagnosis {
    fn add_hint(&mut self, message: Message) {
        if !self.hints.contains(&message) {
            self.hints.push(message);
        }
    }
}

/// Returns where the boot log of a group's nodes is. The rollback of a create removes it together with the nodes.
fn boot_log(cause: &Cause, node: Option<&str>, events: &[StackEvent], fields: &Fields) -> Vec<Message> {
    let Some(role) = fields.role_of(&cause.logical_id) else { return Vec::new() };
    let known = node.or_else(|| instance_of(&cause.reason));
    let instance = known.unwrap_or("INSTANCE");
    let group = events
        .iter()
        .find(|event| event.resource_type == LOG_GROUP && !event.physical_id.is_empty())
        .map_or_else(|| "the stack's log group".to_owned(), |event| format!("log group {}", event.physical_id));
    let mut messages = vec![Message::new(format!("the boot log is stream node-{role}-{instance} of {group}"))];
    if known.is_none() && waited_for_coordinators(cause, events) {
        messages.push(Message::new(format!(
            "the first workers report only after all coordinators have booted, so also read stream \
             node-coordinator-{instance}"
        )));
    }
    let gone = events.iter().any(|event| event.is_of_stack() && event.status == "ROLLBACK_IN_PROGRESS");
    if let Some(path) = fields.find(Topic::OnFailure, "").filter(|_| gone) {
        let text = "the rollback of a create removes the nodes and their log; to inspect them, keep failed resources: ";
        messages.push(Message::new(text).path(path));
    }
    messages
}

/// Returns whether a create has failed on the workers, without any signal from the coordinators.
fn waited_for_coordinators(cause: &Cause, events: &[StackEvent]) -> bool {
    let is_signal = |event: &StackEvent| event.logical_id == COORDINATORS && event.reason.starts_with(SUCCEEDED);
    cause.logical_id == WORKERS && cause.status == "CREATE_FAILED" && !events.iter().any(is_signal)
}

/// Returns the coordinator that a worker's status names. The first workers signal the failure of the first coordinators.
#[must_use]
pub fn failed_coordinator(status: &str) -> Option<&str> {
    Some(status.split_once(FAILED_COORDINATOR)?.1).filter(|id| id.starts_with("i-"))
}

/// Returns the instance whose signal AWS names.
fn instance_of(reason: &str) -> Option<&str> {
    let id = reason.split_once("UniqueId ")?.1.split_whitespace().next()?;
    Some(id.trim_end_matches(['.', ','])).filter(|id| id.starts_with("i-"))
}

/// Returns ids of resources whose deletion failed and did not succeed later, in the order of their first failure.
#[must_use]
pub fn not_deleted(events: &[StackEvent]) -> Vec<String> {
    let mut ids: Vec<String> = Vec::new();
    for event in events.iter().filter(|event| !event.is_of_stack()) {
        match event.status.as_str() {
            "DELETE_FAILED" if !ids.contains(&event.logical_id) => ids.push(event.logical_id.clone()),
            "DELETE_COMPLETE" | "DELETE_SKIPPED" => ids.retain(|id| *id != event.logical_id),
            _ => {}
        }
    }
    ids
}

/// Returns ids of resources that failed to update after a rollback began: those that a continued rollback may skip.
#[must_use]
pub fn not_rolled_back(events: &[StackEvent]) -> Vec<String> {
    let mut ids: Vec<String> = Vec::new();
    for event in rollback_part(events).iter().filter(|event| !event.is_of_stack()) {
        match event.status.as_str() {
            "UPDATE_FAILED" if !ids.contains(&event.logical_id) => ids.push(event.logical_id.clone()),
            "UPDATE_COMPLETE" => ids.retain(|id| *id != event.logical_id),
            _ => {}
        }
    }
    ids
}

fn causes_of(events: &[StackEvent]) -> Vec<Cause> {
    let split = rollback_start(events).unwrap_or(events.len());
    let (forward, back) = events.split_at(split);
    let ended =
        events.iter().rev().find(|event| event.is_of_stack()).map(|event| StackStatus::from(event.status.as_str()));
    let mut first = failures(forward, events);
    let second = failures(back, events);
    // A timeout or an alarm stops an operation without a failed resource. Later failures are not the root cause.
    if let Some((_, own)) = stack_reason(events, true).filter(|(at, _)| failures(&events[..*at], events).is_empty()) {
        first.insert(0, own);
    }
    if first.is_empty() && second.is_empty() {
        first.extend(stack_reason(events, false).map(|(_, cause)| cause));
    }
    let mut causes = match ended {
        // The stack is stuck on the rollback, so that failure comes first.
        Some(StackStatus::UpdateRollbackFailed) => [second, first].concat(),
        Some(StackStatus::RollbackFailed) => [first, second].concat(),
        _ if first.is_empty() => second,
        _ => first,
    };
    causes.truncate(MAX_CAUSES);
    let named = causes.len();
    let failed = events.iter().filter(|event| !event.is_of_stack() && event.status.ends_with("_FAILED")).count();
    if let Some(cause) = causes.first_mut() {
        cause.follows = failed.saturating_sub(named);
    }
    causes
}

/// Returns where a rollback begins, if one does.
fn rollback_start(events: &[StackEvent]) -> Option<usize> {
    events.iter().position(|event| {
        event.is_of_stack()
            && (StackStatus::from(event.status.as_str()).is_rollback()
                || event.status == "DELETE_IN_PROGRESS" && event.reason.contains("failed to"))
    })
}

fn rollback_part(events: &[StackEvent]) -> &[StackEvent] {
    events.get(rollback_start(events).unwrap_or(events.len())..).unwrap_or_default()
}

/// Returns one cause per failed resource, ignoring resources that were only canceled.
fn failures(part: &[StackEvent], all: &[StackEvent]) -> Vec<Cause> {
    let mut causes: Vec<Cause> = Vec::new();
    for event in part.iter().filter(|event| !event.is_of_stack() && event.status.ends_with("_FAILED")) {
        if is_cancelled(&event.reason) || causes.iter().any(|cause| cause.logical_id == event.logical_id) {
            continue;
        }
        causes.push(Cause {
            logical_id: event.logical_id.clone(),
            resource_type: event.resource_type.clone(),
            physical_id: event.physical_id.clone(),
            status: event.status.clone(),
            reason: with_precursor(event, all),
            field: None,
            follows: 0,
        });
    }
    causes
}

/// Returns whether a resource was canceled because another one failed.
fn is_cancelled(reason: &str) -> bool {
    let reason = reason.to_lowercase();
    let noise = ["creation", "update", "deletion", "import"].map(|what| format!("resource {what} cancelled"));
    noise.iter().any(|noise| reason.contains(noise))
}

/// Prefixes the failure reason with that of an earlier event, in which a group reports missing signals or a hook
/// reports its objection.
fn with_precursor(event: &StackEvent, all: &[StackEvent]) -> String {
    let before = all.iter().take_while(|other| other.id != event.id);
    let of_resource: Vec<&StackEvent> =
        before.filter(|other| other.logical_id == event.logical_id && !other.is_of_stack()).collect();
    let precursor = if is_of_hook(&event.reason) {
        of_resource.iter().rev().find(|other| !other.hook.is_empty()).map(|other| other.hook.as_str())
    } else if is_about_signals(&event.reason) {
        let reports_signals = |other: &&StackEvent| {
            other.status.ends_with("_IN_PROGRESS")
                && (other.reason.starts_with("Failed to receive")
                    || other.reason.starts_with("Received FAILURE signal"))
        };
        of_resource.iter().rev().copied().find(reports_signals).map(|other| other.reason.as_str())
    } else {
        None
    };
    match precursor.map(str::trim) {
        Some(precursor) if !event.reason.contains(precursor) => format!("{precursor} {}", event.reason.trim()),
        _ => event.reason.clone(),
    }
}

fn is_of_hook(reason: &str) -> bool {
    reason.contains("hook(s) failed") || reason.contains("hook(s)/validation failed")
}

fn is_about_signals(reason: &str) -> bool {
    is_vague(reason) || reason.contains("FAILURE signal")
}

/// Returns a stack-level cause, such as a timeout, an alarm or a canceled update, with the index of its event. If `own`
/// is set, reasons that only list the failed resources are ignored.
fn stack_reason(events: &[StackEvent], own: bool) -> Option<(usize, Cause)> {
    let (at, event) = events.iter().enumerate().find(|(_, event)| {
        event.is_of_stack()
            && !event.reason.is_empty()
            && event.reason != "User Initiated"
            && !event.reason.starts_with("Stack operation completed")
            && !(own && is_summary(&event.reason))
            && (event.reason.starts_with("Delete canceled")
                || event.status.contains("ROLLBACK")
                || event.status.ends_with("_FAILED")
                || event.status == "DELETE_IN_PROGRESS")
    })?;
    let cause = Cause {
        logical_id: event.logical_id.clone(),
        resource_type: event.resource_type.clone(),
        physical_id: event.physical_id.clone(),
        status: event.status.clone(),
        reason: event.reason.clone(),
        field: None,
        follows: 0,
    };
    Some((at, cause))
}

/// Returns whether a reason only lists the failed resources. That list includes canceled ones.
fn is_summary(reason: &str) -> bool {
    reason.contains("The following resource(s) failed")
}

/// Replaces the failure of a nested stack by the first cause inside it.
fn unfold(cause: &mut Cause, nested: &BTreeMap<String, Vec<StackEvent>>, missing: &mut Vec<String>, depth: usize) {
    let is_nested = cause.resource_type == "AWS::CloudFormation::Stack" && cause.reason.contains("Embedded stack arn");
    let Some(arn) = is_nested.then(|| nested_arn(&cause.reason)).flatten() else { return };
    if depth == 0 {
        return;
    }
    let Some(events) = nested.get(&arn) else {
        missing.push(arn);
        return;
    };
    let attempt =
        if cause.reason.contains("successfully deleted") { newest_attempt(events) } else { failed_attempt(events) };
    if let Some(mut inner) = causes_of(attempt).into_iter().next() {
        unfold(&mut inner, nested, missing, depth - 1);
        inner.follows += cause.follows;
        inner.logical_id = format!("{}.{}", cause.logical_id, inner.logical_id);
        *cause = inner;
    }
}

/// Returns whether an event reports a group's failure without its cause.
#[must_use]
pub fn wants_activities(event: &StackEvent) -> bool {
    event.resource_type == GROUP && !event.physical_id.is_empty() && is_vague(&event.reason)
}

fn is_vague(reason: &str) -> bool {
    ["Failed to receive", "SUCCESS signal(s) out of", "did not stabilize", "NotStabilized"]
        .iter()
        .any(|words| reason.contains(words))
}

/// Prefixes a group's vague reason with the newest failed activity, preferring one that matches a hint.
fn explain_group(cause: &mut Cause, activities: &BTreeMap<String, Vec<String>>) {
    if cause.resource_type != GROUP || !is_vague(&cause.reason) {
        return;
    }
    let Some(all) = activities.get(&cause.physical_id) else { return };
    let best = all.iter().find(|text| hints::find(text).is_some()).or_else(|| all.first());
    if let Some(activity) = best.filter(|activity| !cause.reason.contains(activity.as_str())) {
        cause.reason = format!("{} {}", activity.trim(), cause.reason);
    }
}

fn nested_arn(reason: &str) -> Option<String> {
    let start = reason.find("arn:")?;
    let arn: String = reason[start..].chars().take_while(|c| !c.is_whitespace()).collect();
    Some(arn.trim_end_matches(['.', ',', ':']).to_owned())
}

/// Strips the resource handler's wrapping from a reason, leaving the message and the error code.
#[must_use]
pub fn unwrap_reason(reason: &str) -> String {
    let Some(start) = reason.find("Resource handler returned message: \"") else {
        return without_request(reason);
    };
    let inner = &reason[start + "Resource handler returned message: \"".len()..];
    let text = inner.rfind("\" (RequestToken").map_or(inner, |end| &inner[..end]);
    let code = inner.rsplit_once("HandlerErrorCode: ").map(|(_, code)| code.trim_end_matches([')', '.', ' ']));
    let text = without_request(text);
    match code {
        Some(code) if !code.is_empty() => format!("{text} [{code}]"),
        _ => text,
    }
}

/// Cuts `(Service: Ec2, Status Code: 400, Request ID: …)` and `(SDK Attempt Count: 1)`, and keeps the error code.
fn without_request(text: &str) -> String {
    let Some(start) = text.find(" (Service: ") else { return text.trim().to_owned() };
    let Some(length) = text[start..].find(')') else { return text.trim().to_owned() };
    let bracket = &text[start..=start + length];
    let code = bracket.split(['(', ';', ',', ')']).find_map(|part| part.trim().strip_prefix("Error Code: "));
    let rest = text[start + length + 1..].trim();
    let attempts = rest.strip_prefix("(SDK Attempt Count: ").and_then(|rest| rest.split_once(')'));
    let rest = attempts.map_or(rest, |(_, rest)| rest.trim());
    let mut clean = text[..start].trim().to_owned();
    if let Some(code) = code {
        clean.push_str(&format!(" [{code}]"));
    }
    if !rest.is_empty() {
        clean.push(' ');
        clean.push_str(rest);
    }
    clean
}

#[cfg(test)]
#[path = "cause_tests.rs"]
mod tests;
