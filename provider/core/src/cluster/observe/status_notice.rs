//! Explains what the stack's status means for the next apply, so that users learn it from a preview or refresh instead
//! of a failed run. The decisions themselves come from `stack::table`.

use starburst_schema::fields::stack as stack_fields;

use crate::cluster::api::Prior;
use crate::cluster::inputs::diagnosis;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Failure, Message};
use crate::ports::Stack;
use crate::stack::status::StackStatus;
use crate::stack::table::{Decision, decide};
use crate::stack::{self, Goal};

/// Describes how the next operation handles a stack that is not ready; `None` if there is nothing to report.
#[must_use]
pub fn next_step(stack: &Stack, goal: Goal, inputs: &Inputs) -> Option<Message> {
    let (name, status) = (&stack.name, &StackStatus::from(stack.status.as_str()));
    let is = |what: &str| Message::new(format!("stack {name} is in {status} ({}): {what}", status.meaning()));
    let keeps = inputs.is(&stack_fields::ON_FAILURE, "keep");
    let waits = inputs.is(&stack_fields::ON_CONFLICT, "wait");
    Some(match decide(status, goal) {
        Decision::DeleteThenCreate => is("the next apply removes what is left and recreates the cluster"),
        Decision::RollBackThenUpdate | Decision::UpdateIfKeeping if keeps => {
            is("the next apply continues from here, because failed operations are kept")
        }
        Decision::RollBackThenUpdate if stack.express => {
            is("CloudFormation cannot roll back an update in express mode; the next apply continues from here if ")
                .field(&stack_fields::ON_FAILURE)
                .text(" is `keep`")
        }
        Decision::RollBackThenUpdate => is("the next apply rolls it back to its last good state first"),
        Decision::UpdateIfKeeping => is("the next apply will be refused unless ")
            .field(&stack_fields::ON_FAILURE)
            .text(" is `keep`; alternatively, destroy and recreate it"),
        Decision::ContinueThenUpdate => {
            is("the next apply continues the rollback first; list resources that cannot be rolled back in ")
                .field(&stack_fields::RECOVERY_SKIP_RESOURCES)
        }
        Decision::DeleteRetaining => is("the next destroy deletes it again; list resources to keep in ")
            .field(&stack_fields::RECOVERY_RETAIN_RESOURCES),
        Decision::JoinOrConflict if waits => is("the next apply waits for the operation to finish"),
        Decision::JoinOrConflict => {
            is("the next apply joins the operation if this resource started it, and is refused otherwise; set ")
                .field(&stack_fields::ON_CONFLICT)
                .text(" = `wait` to wait instead")
        }
        Decision::AwaitThenDecide | Decision::AwaitDeletion => is("the next apply waits for the operation to finish"),
        Decision::Dead | Decision::Stuck => is("it cannot be updated"),
        _ => return None,
    })
}

/// Returns the status note for an update preview.
///
/// # Errors
/// Fails if the stack does not exist or cannot be updated in its current status.
pub fn of_update(found: Option<&Stack>, prior: &Prior, inputs: &Inputs) -> Result<Option<Message>, Failure> {
    let name = inputs.stack_name().unwrap_or_default();
    let status = found.map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()));
    if is_dead_end(&status) {
        return Err(stack::cannot_be_updated(&name, &prior.id, &status, diagnosis::fields_of(inputs)));
    }
    Ok(found.and_then(|stack| next_step(stack, Goal::Update, inputs)))
}

/// Returns the note for a create preview about a stack left by an earlier create of the same resource.
#[must_use]
pub fn of_leftover(status: Option<&str>, inputs: &Inputs) -> Option<Message> {
    let (name, status) = (inputs.stack_name().unwrap_or_default(), status?.to_owned());
    next_step(&Stack { name, status, ..Stack::default() }, Goal::Create, inputs)
}

/// Returns whether an update is certain to be rejected, because the stack needs deletion or manual repair.
#[must_use]
pub fn is_dead_end(status: &StackStatus) -> bool {
    matches!(decide(status, Goal::Update), Decision::Dead | Decision::Stuck | Decision::Gone)
}

#[cfg(test)]
mod tests {
    use crate::cluster::observe::status_notice::*;
    use crate::failure::Client;
    use crate::stack::status::KNOWN;

    fn notice(status: &str, json: &str) -> Option<String> {
        let inputs =
            serde_json::from_str::<serde_json::Value>(json).map(|json| Inputs::from(&json)).unwrap_or_default();
        let express = status == "UPDATE_FAILED" && json.contains("express");
        let stack = Stack { name: "analytics".to_owned(), status: status.to_owned(), express, ..Stack::default() };
        let message = next_step(&stack, Goal::Update, &inputs);
        message.map(|message| message.render(Client::Terraform))
    }

    #[test]
    fn every_unready_status_has_a_notice() {
        for (status, text) in KNOWN {
            let quiet = status.is_ready() || status == StackStatus::DeleteComplete;
            assert_eq!(notice(text, "{}").is_none(), quiet, "{text}");
        }
    }

    #[test]
    fn notice_depends_on_inputs() {
        let has = |status, json, words: &str| {
            assert!(notice(status, json).is_some_and(|text| text.contains(words)), "{words}")
        };
        has("UPDATE_ROLLBACK_FAILED", "{}", "continues the rollback first");
        has("UPDATE_ROLLBACK_FAILED", "{}", "stack.recovery.skip_resources");
        has("UPDATE_FAILED", "{}", "rolls it back");
        has("UPDATE_FAILED", r#"{"stack":{"onFailure":"keep"}}"#, "continues from here");
        has("UPDATE_FAILED", r#"{"stack":{"deploymentMode":"express"}}"#, "cannot roll back an update in express mode");
        has("UPDATE_IN_PROGRESS", "{}", "is refused otherwise");
        has("UPDATE_IN_PROGRESS", r#"{"stack":{"onConflict":"wait"}}"#, "waits for the operation to finish");
        has("ROLLBACK_FAILED", "{}", "cannot be updated");
    }
}
