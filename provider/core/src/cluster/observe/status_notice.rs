//! What the stack's present status means for the next apply: said by previews and refreshes, so that nobody learns it
//! from a failing run. Words the engine's table, and decides nothing.

use starburst_schema::fields::stack as stack_fields;

use crate::cluster::api::Prior;
use crate::cluster::diagnosis;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Failure, Message};
use crate::ports::{CallErrorKind, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::stack::table::{Decision, decide};
use crate::stack::{self, Goal};

/// Returns what the next operation does about a stack that is not ready; `None` where there is nothing to say.
#[must_use]
pub fn ahead(stack: &Stack, goal: Goal, inputs: &Inputs) -> Option<Message> {
    let (name, status) = (&stack.name, &StackStatus::from(stack.status.as_str()));
    let is = |what: &str| Message::new(format!("stack {name} is in {status} ({}): {what}", status.meaning()));
    let keeps = inputs.is(&stack_fields::ON_FAILURE, "keep");
    let waits = inputs.is(&stack_fields::ON_CONFLICT, "wait");
    Some(match decide(status, goal) {
        Decision::DeleteThenCreate => is("the next apply removes what is left and creates the cluster anew"),
        Decision::RollBackThenUpdate | Decision::UpdateIfKeeping if keeps => {
            is("the next apply goes on from here, because failed operations are kept")
        }
        Decision::RollBackThenUpdate if stack.express => {
            is("CloudFormation cannot roll back an update in express mode; the next apply goes on from here if ")
                .field(&stack_fields::ON_FAILURE)
                .text(" is `keep`")
        }
        Decision::RollBackThenUpdate => is("the next apply rolls it back to its last good state first"),
        Decision::UpdateIfKeeping => is("the next apply will be refused unless ")
            .field(&stack_fields::ON_FAILURE)
            .text(" is `keep`; destroying and creating it anew is the other way"),
        Decision::ContinueThenUpdate => {
            is("the next apply continues the rollback first; what cannot be cured is named in ")
                .field(&stack_fields::RECOVERY_SKIP_RESOURCES)
        }
        Decision::DeleteRetaining => is("the next destroy deletes it again; what shall stay is named in ")
            .field(&stack_fields::RECOVERY_RETAIN_RESOURCES),
        Decision::JoinOrConflict if waits => is("the next apply waits until it is at rest"),
        Decision::JoinOrConflict => {
            is("the next apply joins it if it is its own operation, and is refused otherwise; ")
                .field(&stack_fields::ON_CONFLICT)
                .text(" = `wait` waits")
        }
        Decision::AwaitThenDecide | Decision::AwaitDeletion => is("the next apply waits until it is at rest"),
        Decision::Dead | Decision::Stuck => is("it cannot be updated"),
        _ => return None,
    })
}

/// Returns what a preview of an update says: one read. A status that no update leads out of is a failure already.
///
/// # Errors
/// The stack cannot be updated as it is, or is not there; whatever kept AWS from answering.
pub async fn of_update(ports: Ports<'_>, prior: &Prior, inputs: &Inputs) -> Result<Option<Message>, Failure> {
    let name = inputs.stack_name().unwrap_or_default();
    let found = match ports.cloud_formation.describe_stack(&prior.id).await {
        Ok(found) => found,
        // What may not be read is not spoken of; the apply will say.
        Err(error) if error.kind == CallErrorKind::Denied => return Ok(None),
        Err(error) => return Err(from_call(&error)),
    };
    let status = found.as_ref().map_or(StackStatus::Absent, |stack| StackStatus::from(stack.status.as_str()));
    if is_dead_end(&status) {
        return Err(stack::cannot_be_updated(&name, &prior.id, &status, diagnosis::fields_of(inputs)));
    }
    Ok(found.and_then(|stack| ahead(&stack, Goal::Update, inputs)))
}

/// Returns what a preview of a create says of a stack that an earlier create of this very resource left.
#[must_use]
pub fn of_leftover(status: Option<&str>, inputs: &Inputs) -> Option<Message> {
    let (name, status) = (inputs.stack_name().unwrap_or_default(), status?.to_owned());
    ahead(&Stack { name, status, ..Stack::default() }, Goal::Create, inputs)
}

/// Returns whether an update of a stack in this status is certain to be refused: only deletion or a person leads on.
#[must_use]
fn is_dead_end(status: &StackStatus) -> bool {
    matches!(decide(status, Goal::Update), Decision::Dead | Decision::Stuck | Decision::Gone)
}

#[cfg(test)]
mod tests {
    use crate::cluster::observe::status_notice::*;
    use crate::failure::Client;
    use crate::stack::status::KNOWN;

    fn said(status: &str, json: &str) -> Option<String> {
        let inputs =
            serde_json::from_str::<serde_json::Value>(json).map(|json| Inputs::from(&json)).unwrap_or_default();
        let express = status == "UPDATE_FAILED" && json.contains("express");
        let stack = Stack { name: "analytics".to_owned(), status: status.to_owned(), express, ..Stack::default() };
        let message = ahead(&stack, Goal::Update, &inputs);
        message.map(|message| message.render(Client::Terraform))
    }

    #[test]
    fn every_status_that_is_not_ready_is_spoken_of() {
        for (status, text) in KNOWN {
            let quiet = status.is_ready() || status == StackStatus::DeleteComplete;
            assert_eq!(said(text, "{}").is_none(), quiet, "{text}");
        }
    }

    #[test]
    fn inputs_decide_what_is_said() {
        let has =
            |status, json, words: &str| assert!(said(status, json).is_some_and(|text| text.contains(words)), "{words}");
        has("UPDATE_ROLLBACK_FAILED", "{}", "continues the rollback first");
        has("UPDATE_ROLLBACK_FAILED", "{}", "stack.recovery.skip_resources");
        has("UPDATE_FAILED", "{}", "rolls it back");
        has("UPDATE_FAILED", r#"{"stack":{"onFailure":"keep"}}"#, "goes on from here");
        has("UPDATE_FAILED", r#"{"stack":{"deploymentMode":"express"}}"#, "cannot roll back an update in express mode");
        has("UPDATE_IN_PROGRESS", "{}", "is refused otherwise");
        has("UPDATE_IN_PROGRESS", r#"{"stack":{"onConflict":"wait"}}"#, "waits until it is at rest");
        has("ROLLBACK_FAILED", "{}", "cannot be updated");
    }
}
