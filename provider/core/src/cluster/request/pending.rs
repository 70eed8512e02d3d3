//! Distinguishes a killed create from one whose result the client has stored.
//!
//! A create carries [`PENDING`] in its token, and its last step sets the stack's final policy. A stack with that token
//! and without that policy is unconfirmed. The policy is a suitable marker because it can be set without an update,
//! works with any template and cannot be removed.

use std::collections::BTreeMap;

use serde_json::Value as Json;
use starburst_schema::codes::refused::NAME_TAKEN;
use starburst_schema::node_groups;

use crate::cluster::api::{Applied, Requester};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::ownership::{OWNER_TAG, owner_tag};
use crate::cluster::request::{self, ALLOW_ALL};
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::ports::{CallErrorKind, Ports, Progress, Stack, until_cancelled};
use crate::stack::PendingOperation;
use crate::stack::status::StackStatus;
use crate::stack::token::{self, Call, PENDING};

/// Maximum length of a stack policy. Source: CloudFormation API, `StackPolicyBody`.
const LONGEST_POLICY: usize = 16_384;

/// Returns the initial stack policy: the program's policy with its last statement repeated, which is equivalent.
pub fn policy(inputs: &Inputs) -> Option<String> {
    let written = request::policy(inputs, None)?;
    Some(marked(&written).map_or(written, |policy| policy.to_string()))
}

fn marked(policy: &str) -> Option<Json> {
    let mut policy: Json = serde_json::from_str(policy).ok()?;
    let statements = policy.get_mut("Statement")?.as_array_mut()?;
    let mut last = statements.last()?.clone();
    last.as_object_mut()?.remove("Sid");
    statements.push(last);
    (policy.to_string().len() <= LONGEST_POLICY).then_some(policy)
}

/// Returns whether the stack was created successfully.
pub fn has_ended(stack: &Stack) -> bool {
    matches!(StackStatus::from(stack.status.as_str()), StackStatus::CreateComplete | StackStatus::UpdateComplete)
}

/// Returns whether this owner started creating the stack and did not confirm it; `false` if an AWS call fails.
pub async fn is_unconfirmed(ports: Ports<'_>, inputs: &Inputs, requester: &Requester, stack: &Stack) -> bool {
    let owner = &owner_tag(&requester.owner);
    let status = StackStatus::from(stack.status.as_str());
    if status == StackStatus::ReviewInProgress {
        let sets = ports.change_sets.change_sets(&stack.name).await.unwrap_or_default();
        let own = token::first_change_set(&stack.name, owner, &requester.state_location);
        return matches!(&sets[..], [only] if token::is_for(&only.name, &own));
    }
    let is_own = stack.tags.get(OWNER_TAG).is_some_and(|tag| tag == owner);
    if !is_own || !has_ended(stack) || !lacks_final_policy(ports, inputs, &stack.id).await {
        return false;
    }
    let newest = ports.cloud_formation.stack_events(&stack.id, None).await.unwrap_or_default().events;
    newest.iter().find(|event| event.is_of_stack()).is_some_and(|event| token::is_marked(&event.token, PENDING))
}

async fn lacks_final_policy(ports: Ports<'_>, inputs: &Inputs, stack_id: &str) -> bool {
    let first = request::policy(inputs, None).and_then(|written| marked(&written));
    let is_first = |live: String| first.is_some() && serde_json::from_str(&live).ok() == first;
    ports.cloud_formation.stack_policy(stack_id).await.is_ok_and(|live| live.is_none_or(is_first))
}

/// Reuses the images of an unconfirmed stack. A newer image would produce a different request from the same inputs.
pub fn keep_images(unconfirmed: Option<&Stack>, derived: &mut BTreeMap<String, String>) {
    let Some(stack) = unconfirmed.filter(|stack| has_ended(stack)) else { return };
    for name in node_groups::with_own_image().map(|group| group.image_parameter) {
        if let (Some(chosen), Some(live)) = (derived.get_mut(name), stack.parameters.get(name)) {
            chosen.clone_from(live);
        }
    }
}

/// Sets the final policy. The error contains the reason and whether access was denied.
async fn set_final_policy(ports: Ports<'_>, inputs: &Inputs, stack_id: &str) -> Result<(), (String, bool)> {
    let policy = request::policy(inputs, None).unwrap_or_else(|| ALLOW_ALL.to_owned());
    match until_cancelled(ports, ports.cloud_formation.set_stack_policy(stack_id, &policy)).await {
        Some(set) => set.map_err(|error| (error.message, error.kind == CallErrorKind::Denied)),
        None => Err(("the run was cancelled".to_owned(), false)),
    }
}

/// Confirms a create that finished during this run. The cluster works regardless, so a failure is a warning. The
/// private state then marks the create as unfinished, and the next update confirms it.
pub async fn confirm(ports: Ports<'_>, inputs: &Inputs, stack: &Stack, applied: &mut Applied) {
    let Err((why, is_denied)) = set_final_policy(ports, inputs, &stack.id).await else { return };
    let warning = format!("the stack policy was not set, so the create is not marked as finished: {why}");
    ports.progress.report(Progress::Warning(Message::new(warning)));
    let is_owed = !is_denied || request::policy(inputs, None).is_some();
    if is_owed {
        let token = token::token(&(token::content(Call::Create, &stack.name, &[], "") + PENDING), "");
        applied.change_private_state(|record| {
            record.operation = Some(PendingOperation { token, ..PendingOperation::unknown_update(stack) })
        });
    }
}

/// Confirms a create that finished before this run.
///
/// # Errors
/// The policy cannot be set. The earlier run may have failed the same way, so a state may already manage the cluster.
pub async fn claim(ports: Ports<'_>, inputs: &Inputs, stack_id: &str) -> Result<(), Failure> {
    set_final_policy(ports, inputs, stack_id).await.map_err(|(why, _)| {
        let summary = format!("the stack of an earlier run was not taken over, because its policy was not set: {why}");
        let import = Advice::Import(stack_id.to_owned());
        Failure::new(FailureKind::Refused, &NAME_TAKEN, Message::new(summary))
            .hint(Message::new("allow cloudformation:SetStackPolicy and run again, or run ").command(import))
    })
}

/// Returns whether an update has completed an interrupted create, which it then has to confirm.
pub async fn was_resumed(
    ports: Ports<'_>,
    inputs: &Inputs,
    interrupted: Option<&PendingOperation>,
    stack_id: &str,
) -> bool {
    interrupted.is_some_and(|operation| token::is_marked(&operation.token, PENDING))
        && until_cancelled(ports, lacks_final_policy(ports, inputs, stack_id)).await != Some(false)
}
