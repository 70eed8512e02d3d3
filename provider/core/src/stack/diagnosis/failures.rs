//! Error messages of stack operations: what happened, why, and the command to run next.

use starburst_schema::codes::{bug, observe, refused, stack as codes};

use super::call_failure::from_call_while;
use super::cause::{self, Diagnosis};
use super::hints::{Fields, Topic};
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::path::Path;
use crate::ports::{CallError, Stack, StackEvent, ValidationFinding};
use crate::stack::machine::step::Step;
use crate::stack::operation::{Goal, Operation};
use crate::stack::status::StackStatus;
use crate::stack::table::{self, Decision};

/// A create or update has no request, which is a bug.
pub(crate) fn no_request() -> Failure {
    Failure::new(FailureKind::Bug, &bug::BUG, Message::new("an operation that needs a request came without one"))
}

/// The name is used by an unrelated stack, by a stack in another client state, or by the stack being replaced.
pub(crate) fn name_taken(operation: &Operation, stack: &Stack) -> Failure {
    let own = operation.goal == Goal::Create && stack.tags.get(&operation.owner.key) == Some(&operation.owner.value);
    let whose = if own { "has the same owner as this resource" } else { "is not managed by this resource" };
    let summary = format!("a stack named {} already exists ({}, {}) and {whose}", stack.name, stack.id, stack.status);
    let rename = match operation.fields.find(Topic::StackName, "") {
        Some(path) => Message::new("choose another name in ").path(path),
        None => Message::new("choose another name for the stack"),
    };
    let failure = Failure::new(FailureKind::Conflict, &refused::NAME_TAKEN, Message::new(summary)).hint(rename);
    let is_dead = table::decide(&StackStatus::from(stack.status.as_str()), Goal::Update) == Decision::Dead;
    if own && is_dead {
        let delete = format!("aws cloudformation delete-stack --stack-name {}", stack.id);
        return failure.hint(Message::new("it can only be removed: ").command(Advice::Aws(delete)));
    }
    let (failure, over) = if own {
        let first = Message::new("a replacement must delete the old cluster first: ").command(Advice::DeleteFirst);
        (failure.hint(first), "if an earlier run was interrupted or the state was lost, import the cluster: ")
    } else {
        (failure, "to import the existing stack: ")
    };
    failure.hint(Message::new(over).command(Advice::Import(stack.id.clone())))
}

/// Another operation is in progress.
pub(crate) fn conflict(operation: &Operation, status: &StackStatus) -> Failure {
    let summary = format!("stack {} is in {status}: another operation is in progress", operation.name);
    let failure = Failure::new(FailureKind::Conflict, &refused::OPERATION_IN_PROGRESS, Message::new(summary))
        .hint(again("when it has ended, run ", operation.goal));
    match operation.fields.find(Topic::OnConflict, "") {
        Some(path) => failure.hint(Message::new("or let the resource wait for other operations: ").path(path)),
        None => failure,
    }
}

/// The update that this run waited for failed and was rolled back.
pub(crate) fn rolled_back_meanwhile(operation: &Operation) -> Failure {
    let summary = format!("the update of stack {} that was under way failed and was rolled back", operation.name);
    let id = operation.id.as_deref().unwrap_or(&operation.name);
    let events = format!("aws cloudformation describe-stack-events --stack-name {id}");
    Failure::new(FailureKind::RolledBack, &codes::ROLLED_BACK, Message::new(summary))
        .hint(Message::new("its events show why: ").command(Advice::Aws(events)))
        .hint(Message::new("to try it again, run ").command(Advice::Apply))
}

/// Returns the failure that updating a stack in this status would produce, so that callers can report it early.
#[must_use]
pub fn cannot_be_updated(name: &str, id: &str, status: &StackStatus, fields: Fields) -> Failure {
    let operation = Operation { id: Some(id.to_owned()), fields, ..Operation::new(Goal::Update, name) };
    match status {
        StackStatus::Absent | StackStatus::DeleteComplete => gone(&operation),
        _ => at_rest(&operation, status, id),
    }
}

/// The resources listed to skip or retain differ from those that failed.
pub(crate) fn recovery_list_mismatch(
    operation: &Operation,
    topic: Topic,
    named: &[String],
    failed: &[String],
) -> Failure {
    let summary = format!(
        "stack {}: the resources to leave out ({}) are not exactly those that failed",
        operation.name,
        named.join(", ")
    );
    let failure = Failure::new(FailureKind::Refused, &refused::NOT_FAILED, Message::new(summary));
    let instead = match operation.fields.find(topic, "") {
        Some(path) => Message::new("in ").path(path).text(", list"),
        None => Message::new("list"),
    };
    failure.hint(instead.text(match failed {
        [] => " nothing, because no resource failed".to_owned(),
        _ => format!(" only what failed: {}; or nothing, if the cause is fixed", failed.join(", ")),
    }))
}

/// The stack changed after the preview.
pub(crate) fn moved(operation: &Operation) -> Failure {
    let summary = format!("stack {} changed after it was previewed; nothing was done", operation.name);
    Failure::new(FailureKind::Conflict, &refused::STACK_CHANGED, Message::new(summary))
        .hint(Message::new("look at the new preview, then run ").command(Advice::Apply))
}

/// A recreated change set does more than the plan showed.
pub(crate) fn exceeds_plan(operation: &Operation, unplanned: &[String]) -> Failure {
    let summary = format!(
        "the change set of stack {} had to be recreated and does more than was shown: it removes or replaces {}; nothing was done",
        operation.name,
        unplanned.join(", ")
    );
    Failure::new(FailureKind::Conflict, &refused::DOES_MORE, Message::new(summary))
        .hint(Message::new("look at the new preview, then run ").command(Advice::Apply))
}

/// The template that CloudFormation read from the bucket is not the expected one.
pub(crate) fn object_changed(url: &str) -> Failure {
    let url = url.split('?').next().unwrap_or(url);
    let summary = format!("somebody changed the template at {url}; it was not deployed");
    Failure::new(FailureKind::Refused, &refused::OBJECT_CHANGED, Message::new(summary))
        .hint(Message::new("find out who wrote the object, delete or restore it, then run ").command(Advice::Apply))
}

/// CloudFormation could not create a change set.
pub(crate) fn no_change_set(operation: &Operation, reason: &str) -> Failure {
    let reason = if reason.is_empty() { "no reason given" } else { reason };
    let summary = format!("CloudFormation could not create a change set for stack {}: {reason}", operation.name);
    let hint = crate::stack::diagnosis::hints::find(reason).map_or("fix the error that AWS reports", |hint| hint.text);
    Failure::new(FailureKind::Refused, &refused::NO_CHANGE_SET, Message::new(summary))
        .hint(Message::new(hint))
        .hint(Message::new("nothing was changed"))
}

/// Early validation refused the change set.
pub(crate) fn invalid(operation: &Operation, reason: &str, findings: &[ValidationFinding]) -> Failure {
    let summary = format!("CloudFormation's early validation refuses the change of stack {}", operation.name);
    let mut failure = Failure::new(FailureKind::Refused, &refused::EARLY_VALIDATION, Message::new(summary));
    for finding in findings.iter().filter(|finding| finding.fails) {
        failure.causes.push(cause::of_finding(finding, &operation.fields));
    }
    if failure.causes.is_empty() {
        failure = failure.hint(Message::new(format!("AWS reports: {reason}")));
    }
    failure.hint(Message::new("nothing was changed"))
}

/// The stack does not exist.
pub(crate) fn gone(operation: &Operation) -> Failure {
    let summary = format!("stack {} does not exist", operation.id.as_deref().unwrap_or(&operation.name));
    Failure::new(FailureKind::Gone, &observe::GONE, Message::new(summary)).hint(
        Message::new("remove it from the state with ")
            .command(Advice::Refresh)
            .text(", then run ")
            .command(Advice::Apply),
    )
}

/// The stack is idle in a status that does not allow the operation.
pub(crate) fn at_rest(operation: &Operation, status: &StackStatus, id: &str) -> Failure {
    let summary =
        Message::new(format!("stack {} is in {status} and cannot be {}", operation.name, operation.goal.past()));
    let delete = format!("aws cloudformation delete-stack --stack-name {id}");
    match status {
        StackStatus::CreateFailed | StackStatus::UpdateFailed => {
            let failure = Failure::new(FailureKind::Stuck, &codes::PAUSED, summary).hint(
                Message::new("to start over, replace the resource, or remove the stack: ").command(Advice::Aws(delete)),
            );
            match operation.fields.find(Topic::OnFailure, "") {
                Some(path) => failure.hint(Message::new("to continue from here, keep failed operations: ").path(path)),
                None => failure,
            }
        }
        StackStatus::UpdateRollbackFailed => {
            continue_hint(operation, Failure::new(FailureKind::Stuck, &codes::ROLLBACK_FAILED, summary), id, &[])
        }
        StackStatus::RollbackComplete
        | StackStatus::RollbackFailed
        | StackStatus::DeleteFailed
        | StackStatus::ReviewInProgress => Failure::new(FailureKind::Stuck, &codes::DEAD, summary)
            .hint(Message::new("replace the resource, or remove the stack: ").command(Advice::Aws(delete))),
        _ => Failure::new(FailureKind::Stuck, &codes::STUCK, summary).hint(
            Message::new("check its events: ")
                .command(Advice::Aws(format!("aws cloudformation describe-stack-events --stack-name {id}"))),
        ),
    }
}

/// CloudFormation cannot roll back a failed update that ran in express mode. Source: aws/aws-cdk-cli#1973.
pub(crate) fn express_cannot_roll_back(operation: &Operation, status: &StackStatus) -> Failure {
    let summary = format!(
        "stack {} is in {status} after an update in express mode, which CloudFormation cannot roll back",
        operation.name
    );
    let failure = Failure::new(FailureKind::Stuck, &codes::PAUSED, Message::new(summary));
    let hint = match operation.fields.find(Topic::OnFailure, "") {
        Some(path) => Message::new("set ").path(path).text(" to `keep` and run "),
        None => Message::new("keep failed operations and run "),
    };
    failure.hint(hint.command(Advice::Apply).text(" once: an update can continue from here"))
}

/// The stack has termination protection. `input` switches it off.
pub(crate) fn protected(name: &str, stack: Option<&Stack>, input: Option<&Path>) -> Failure {
    let failure = Failure::new(
        FailureKind::Refused,
        &refused::PROTECTED,
        Message::new(format!("stack {name} is protected against deletion")),
    );
    let status = stack.map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()));
    if !matches!(table::decide(&status, Goal::Update), Decision::Update) {
        // The stack cannot be updated, so an apply cannot turn the protection off.
        let id = stack.map_or(name, |stack| stack.id.as_str());
        let command = format!(
            "aws cloudformation update-termination-protection --no-enable-termination-protection --stack-name {id}"
        );
        return failure.hint(Message::new("switch the protection off: ").command(Advice::Aws(command)));
    }
    match input {
        Some(path) => {
            failure.hint(Message::new("switch ").path(path).text(" off with ").command(Advice::Apply).text(" first"))
        }
        None => failure.hint(Message::new("switch the protection off first")),
    }
}

/// AWS refused a mutating call.
pub(crate) fn refused(operation: &Operation, step: &Step, error: &CallError, stack: Option<&Stack>) -> Failure {
    let what = format!("stack {} could not be {}", operation.name, operation.goal.past());
    if error.message.contains("TerminationProtection") {
        return protected(&operation.name, stack, operation.fields.find(Topic::TerminationProtection, ""));
    }
    let mut failure = from_call_while(error, &what);
    if let Some(hint) = crate::stack::diagnosis::hints::find(&error.message) {
        let mut message = Message::new(hint.text);
        if let Some(path) = hint.topic.and_then(|topic| operation.fields.find(topic, "")) {
            message = message.text(": ").path(path);
        }
        failure.hints.insert(0, message);
    }
    let id = stack.map_or(operation.name.as_str(), |stack| stack.id.as_str());
    match step {
        Step::Continue(..) => continue_hint(operation, stuck(failure, &codes::ROLLBACK_FAILED), id, &[]),
        Step::Rollback(..) => {
            let command = format!("aws cloudformation rollback-stack --stack-name {id}");
            stuck(failure, &codes::PAUSED).hint(Message::new("roll back by hand: ").command(Advice::Aws(command)))
        }
        _ => failure,
    }
}

fn stuck(mut failure: Failure, code: &'static starburst_schema::Code) -> Failure {
    failure.kind = FailureKind::Stuck;
    failure.code = code;
    failure
}

/// The operation ran and failed.
pub(crate) fn failed(
    operation: &Operation,
    stack: Option<&Stack>,
    events: &[StackEvent],
    diagnosis: Diagnosis,
) -> Failure {
    let status = stack.map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()));
    let id = stack.map_or(operation.name.as_str(), |stack| stack.id.as_str());
    let name = &operation.name;
    let goal = operation.goal;
    let (kind, code, summary) = match status {
        StackStatus::UpdateRollbackFailed | StackStatus::RollbackFailed | StackStatus::ImportRollbackFailed => (
            FailureKind::Stuck,
            &codes::ROLLBACK_FAILED,
            format!("stack {name} could not be {}, and its rollback failed: it is in {status}", goal.past()),
        ),
        StackStatus::CreateFailed | StackStatus::UpdateFailed => (
            FailureKind::Stuck,
            &codes::PAUSED,
            format!("stack {name} could not be {} and was left as it is: it is in {status}", goal.past()),
        ),
        StackStatus::DeleteFailed => {
            (FailureKind::Stuck, &codes::DELETE_FAILED, format!("stack {name} could not be deleted: it is in {status}"))
        }
        StackStatus::RollbackComplete | StackStatus::Absent | StackStatus::DeleteComplete if goal == Goal::Create => (
            FailureKind::RolledBack,
            &codes::ROLLED_BACK,
            format!("stack {name} could not be created, and its resources were removed"),
        ),
        StackStatus::Absent | StackStatus::DeleteComplete => {
            (FailureKind::Gone, &observe::GONE, format!("stack {name} was deleted while it was being {}", goal.past()))
        }
        ref ready if ready.is_ready() => (
            FailureKind::RolledBack,
            &codes::ROLLED_BACK,
            format!("stack {name} could not be {} and is back in its former state", goal.past()),
        ),
        _ => {
            (FailureKind::Stuck, &codes::STUCK, format!("stack {name} could not be {}: it is in {status}", goal.past()))
        }
    };
    let mut failure = Failure::new(kind, code, Message::new(summary));
    failure.causes = diagnosis.causes;
    failure.hints = diagnosis.hints;
    with_next_step(operation, failure, &status, (id, stack.is_some_and(|stack| stack.express)), events)
}

/// Adds the command or input that recovers the stack from this status.
fn with_next_step(
    operation: &Operation,
    failure: Failure,
    status: &StackStatus,
    (id, express): (&str, bool),
    events: &[StackEvent],
) -> Failure {
    match status {
        StackStatus::UpdateRollbackFailed => continue_hint(operation, failure, id, &cause::not_rolled_back(events)),
        StackStatus::DeleteFailed | StackStatus::RollbackFailed => {
            let ids = cause::not_deleted(events);
            let command = if *status == StackStatus::DeleteFailed && !ids.is_empty() {
                format!("aws cloudformation delete-stack --stack-name {id} --retain-resources {}", ids.join(" "))
            } else {
                format!("aws cloudformation delete-stack --stack-name {id}")
            };
            let failure = if ids.is_empty() {
                failure
            } else {
                failure.hint(Message::new(format!("not deleted: {}", ids.join(", "))))
            };
            let failure = match operation.fields.find(Topic::Retain, "") {
                Some(path) if *status == StackStatus::DeleteFailed => failure.hint(
                    Message::new("to retain them, list them in ")
                        .path(path)
                        .text(", run ")
                        .command(Advice::Apply)
                        .text(", then delete the cluster again"),
                ),
                _ => failure,
            };
            failure.hint(Message::new("by hand: ").command(Advice::Aws(command)))
        }
        StackStatus::CreateFailed => failure.hint(
            Message::new("to delete the stack: ")
                .command(Advice::Aws(format!("aws cloudformation delete-stack --stack-name {id}"))),
        ),
        // CloudFormation cannot roll back a failed update that ran in express mode.
        StackStatus::UpdateFailed if express => failure
            .hint(Message::new("an update can continue from here: fix the cause and run ").command(Advice::Apply)),
        StackStatus::UpdateFailed => failure.hint(
            Message::new("to go back to the last good state: ")
                .command(Advice::Aws(format!("aws cloudformation rollback-stack --stack-name {id}"))),
        ),
        StackStatus::RollbackComplete => failure.hint(empty_stack_hint(id)),
        _ => failure,
    }
}

/// Describes each resource that the cleanup of an update could not delete. CloudFormation still reports success.
pub(crate) fn left_behind(events: &[StackEvent]) -> Vec<Message> {
    let describe = |id: &String| {
        let StackEvent { resource_type, physical_id, reason, .. } =
            events.iter().rfind(|event| event.logical_id == *id && event.status == "DELETE_FAILED")?;
        Some(Message::new(format!(
            "CloudFormation could not delete {resource_type} {physical_id} and no longer manages it, so delete it by hand: {reason}"
        )))
    };
    cause::not_deleted(events).iter().filter_map(describe).collect()
}

/// Returns the hint about the stack that a failed create leaves.
#[must_use]
pub fn empty_stack_hint(id: &str) -> Message {
    Message::new(format!("the empty stack {id} stays for inspection; the next attempt removes it: "))
        .command(Advice::Apply)
}

fn continue_hint(operation: &Operation, failure: Failure, id: &str, skip: &[String]) -> Failure {
    let skipped = if skip.is_empty() { String::new() } else { format!(" --resources-to-skip {}", skip.join(" ")) };
    let command = format!("aws cloudformation continue-update-rollback --stack-name {id}{skipped}");
    let failure =
        failure.hint(Message::new("fix the cause, then ").command(Advice::Apply).text(" continues the rollback first"));
    let failure = match operation.fields.find(Topic::Skip, "") {
        Some(path) => failure.hint(Message::new("to skip a resource that cannot be fixed, list it in ").path(path)),
        None => failure,
    };
    failure.hint(Message::new("by hand: ").command(Advice::Aws(command)))
}

/// Appends the client command that resumes an operation.
fn again(advice: &str, goal: Goal) -> Message {
    let advice = Message::new(advice);
    match goal {
        Goal::Create | Goal::Update => advice.command(Advice::Apply),
        // A cluster is deleted by a destroy, and by an apply of a program without it.
        Goal::Delete | Goal::Observe => advice.text("the same command again"),
    }
}

/// The client canceled the run.
pub(crate) fn interrupted(operation: &Operation, touched: bool, cancelling: bool) -> Failure {
    let what = format!("the run was cancelled while stack {} was being {}", operation.name, operation.goal.past());
    let rest = match (touched, cancelling) {
        (false, _) => "; nothing was changed",
        (true, true) => "; the update is being cancelled, and CloudFormation rolls it back",
        (true, false) => "; CloudFormation continues",
    };
    let failure = Failure::new(FailureKind::Interrupted, &observe::INTERRUPTED, Message::new(format!("{what}{rest}")));
    match (touched, cancelling) {
        (false, _) => failure,
        (true, true) => {
            failure.hint(Message::new("remove the change from the program, or the next run applies it again"))
        }
        (true, false) => failure.hint(again("to join it, run ", operation.goal)),
    }
}

/// The deadline passed.
pub(crate) fn timed_out(operation: &Operation, touched: bool) -> Failure {
    let summary = Message::new(format!("stack {} was not {} within ", operation.name, operation.goal.past()))
        .span(operation.timeout)
        .text(if touched { "; CloudFormation continues" } else { "; nothing was changed" });
    let failure = Failure::new(FailureKind::TimedOut, &observe::TIMED_OUT, summary);
    let failure = if touched { failure.hint(again("to join it, run ", operation.goal)) } else { failure };
    match operation.fields.find(Topic::Timeout, "") {
        Some(path) => failure.hint(Message::new("set a longer timeout in ").path(path)),
        None => failure,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failure::Client;

    /// Returns the hints of a failure as users of Terraform read them.
    fn hints(failure: &Failure) -> Vec<String> {
        failure.hints.iter().map(|hint| hint.render(Client::Terraform)).collect()
    }

    #[test]
    fn resume_hint_names_the_original_command() {
        let [update, delete] = [Goal::Update, Goal::Delete].map(|goal| Operation::new(goal, "analytics"));
        assert_eq!(hints(&interrupted(&update, true, false)), ["to join it, run `terraform apply`"]);
        assert_eq!(hints(&interrupted(&delete, true, false)), ["to join it, run the same command again"]);
        assert_eq!(hints(&timed_out(&delete, true)), ["to join it, run the same command again"]);
        assert!(hints(&interrupted(&update, false, false)).is_empty() && hints(&timed_out(&update, false)).is_empty());
        let cancelled = hints(&interrupted(&update, true, true));
        assert_eq!(cancelled, ["remove the change from the program, or the next run applies it again"]);
    }
}
