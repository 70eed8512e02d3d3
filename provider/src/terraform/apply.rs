//! ApplyResourceChange: create, update and delete. The response always contains the current state, even after an error.

use starburst_core::cluster::guard::{PlannedFiles, Successor};
use starburst_core::cluster::{self, Applied, Context, FailedApply, Inputs};
use starburst_core::failure::{Advice, Failure, FailureKind, Message};
use starburst_core::path::Path;
use starburst_core::value::Value;
use starburst_schema::codes::stack::ROLLBACK_FAILED;

use super::duplicates::{record_create, same_name, same_stack};
use super::provider::{Operation, Provider};
use super::values::encode::encode;
use super::values::private::Private;
use super::values::shapes::CLUSTER;
use super::values::{diagnostics, private, tree};
use super::wire::{Diagnostic, apply_resource_change as wire};
use super::{check, identity, planned, request};

/// Summary of the warning for an interrupted create.
const INTERRUPTED: &str = "The create was interrupted and continues in AWS";
/// Summary of the next-step hint. It is sent as a warning, the only provider output that clients print after an apply.
const READY: &str = "The cluster is ready";

type Diagnostics = Vec<Diagnostic>;

/// A decoded create or update request.
struct ApplyRequest {
    planned: Value,
    /// The configuration as the plan saw it.
    config: Value,
    private: Private,
}

/// Applies a planned change. A rejected request leaves the stored state unchanged.
pub async fn apply(provider: &Provider, request: wire::Request) -> wire::Response {
    let unchanged = |diagnostics| wire::Response {
        new_state: request.prior_state.clone(),
        private: without_plan(&request.planned_private),
        new_identity: request.planned_identity.clone(),
        diagnostics,
        ..Default::default()
    };
    let mut response = try_apply(provider, &request).await.unwrap_or_else(unchanged);
    let states = [&request.planned_state, &request.prior_state];
    if !response.diagnostics.is_empty()
        && let Some(state) = states.iter().find_map(|state| diagnostics::decoded(state.as_ref(), &CLUSTER).ok()?)
    {
        let id = state.at(&Path::root().key("id")).as_text();
        diagnostics::name_stack(&mut response.diagnostics, &tree::inputs(&state, &CLUSTER), id);
    }
    response
}

/// Removes the plan-only data from serialized private state. Unreadable bytes are returned unchanged.
fn without_plan(planned: &[u8]) -> Vec<u8> {
    match Private::parse(planned) {
        Ok(private) if private.planned.is_some() => private.without_plan().to_bytes(),
        _ => planned.to_vec(),
    }
}

async fn try_apply(provider: &Provider, request: &wire::Request) -> Result<wire::Response, Diagnostics> {
    let object = |value| diagnostics::decoded(value, &CLUSTER);
    let (stored, planned) = (object(request.prior_state.as_ref())?, object(request.planned_state.as_ref())?);
    let mut private = private::parse(&request.planned_private)?;
    let plan = private.planned.take().unwrap_or_default();
    let config = object(request.config.as_ref())?.unwrap_or_default();
    let Some(planned) = planned else {
        return match stored {
            Some(stored) => delete(provider, &stored, private, &plan.successor).await,
            None => Ok(null_response(Vec::new())),
        };
    };
    let config = tree::as_planned(&config, &planned, &plan.left_out, &CLUSTER);
    check::empty_secrets(&config, stored.as_ref())?;
    let change = ApplyRequest { planned, config, private };
    match stored {
        Some(stored) => update(provider, &stored, &change).await,
        None => create(provider, &change).await,
    }
}

/// Validates the configuration, which is now fully known, and checks that no local file has changed since the plan.
async fn inputs(provider: &Provider, change: &ApplyRequest, prior: Option<&Inputs>) -> Result<Inputs, Diagnostics> {
    let inputs = tree::inputs(&change.config, &CLUSTER);
    let checked = check::checked(provider, inputs, prior).await;
    let errors = checked.errors();
    if !errors.is_empty() {
        return Err(diagnostics::violations(&errors, &CLUSTER));
    }
    let planned = PlannedFiles::of(&tree::prior_inputs(&change.planned, &Private::default(), None, &CLUSTER));
    let changed = planned.changed_in(&PlannedFiles::of(&checked.inputs));
    if changed.is_empty() { Ok(checked.inputs) } else { Err(diagnostics::violations(&changed, &CLUSTER)) }
}

async fn create(provider: &Provider, change: &ApplyRequest) -> Result<wire::Response, Diagnostics> {
    let inputs = inputs(provider, change, None).await?;
    let operation = start_operation(provider, &inputs).await?;
    let limit = request::timeout(&change.config, "create")?;
    let name = operation.stack_name(&inputs);
    if !provider.run().claim(&name) {
        return Err(vec![same_name(&inputs)]);
    }
    let requester = provider.requester(&inputs);
    let context = Context::new(operation.ports(), &requester, operation.connection.settings()).within(limit);
    let result = cluster::create(context, &inputs).await;
    let warnings = operation.finish();
    let private = Private { apply: provider.next_apply(), ..Private::default() };
    let mut response = match result {
        Ok(applied) => {
            record_create(&applied.id, &inputs)?;
            provider.run().record_apply(&applied.id, &private.apply);
            let next = cluster::next_step(&inputs, &operation.ports().identity.region());
            with_diagnostics(response(change, &inputs, &applied, private), diagnostics::notes(READY, next.as_slice()))
        }
        Err(FailedApply { failure, partial: None }) => {
            provider.run().release(&name);
            null_response(diagnostics::failure(&failure, &CLUSTER))
        }
        Err(FailedApply { failure, partial: Some(partial) }) => {
            record_create(&partial.id, &inputs)?;
            let found = partial_create_diagnostics(failure);
            provider.run().record_apply(&partial.id, &private.apply);
            with_diagnostics(response(change, &inputs, &partial, private), found)
        }
    };
    response.diagnostics.extend(warnings);
    Ok(response)
}

/// Returns the diagnostics for a partially failed create. An error taints the resource, so the next apply would destroy
/// the stack instead of resuming. An interrupt is therefore only a warning, and other failures explain how to untaint.
fn partial_create_diagnostics(mut failure: Failure) -> Vec<Diagnostic> {
    if failure.kind == FailureKind::Interrupted {
        let next = Message::new("The stack is in the state. Run ").command(Advice::Apply);
        let next = next.text(" again: it resumes the operation in progress and completes the outputs.");
        return diagnostics::notes(INTERRUPTED, &[failure.summary.clone(), next]);
    }
    if *failure.code == ROLLBACK_FAILED {
        let next = Message::new("fix the causes and run ").command(Advice::Apply).text(", which replaces the stack");
        return diagnostics::failure(&failure.hint(next), &CLUSTER);
    }
    let keep = Message::new("the client marks the resource as tainted, and its next apply would destroy it: run ")
        .command(Advice::Untaint)
        .text(" first, then ")
        .command(Advice::Apply)
        .text(", which continues with the existing stack");
    // This hint goes first, because the others suggest running an apply.
    failure.hints.insert(0, keep);
    diagnostics::failure(&failure, &CLUSTER)
}

async fn update(provider: &Provider, stored: &Value, change: &ApplyRequest) -> Result<wire::Response, Diagnostics> {
    let prior = request::prior(stored, &change.private, Some(&change.config))?;
    let inputs = inputs(provider, change, Some(&prior.inputs)).await?;
    let operation = start_operation(provider, &inputs).await?;
    operation.hide_secrets_of(&prior.inputs);
    let (requester, limit) = (provider.requester(&inputs), request::timeout(&change.config, "update")?);
    let context = Context::new(operation.ports(), &requester, operation.connection.settings()).within(limit);
    let changed = cluster::update(context, &prior, &inputs).await;
    let warnings = operation.finish();
    let private = Private { refreshed_files: PlannedFiles::default(), ..change.private.clone() };
    let mut response = match changed {
        Ok(applied) => response(change, &inputs, &applied, private),
        Err(FailedApply { failure, partial: Some(partial) }) => {
            with_diagnostics(response(change, &inputs, &partial, private), diagnostics::failure(&failure, &CLUSTER))
        }
        Err(FailedApply { failure, partial: None }) => {
            let mut found = diagnostics::failure(&failure, &CLUSTER);
            found.extend(warnings);
            return Err(found);
        }
    };
    response.diagnostics.extend(warnings);
    Ok(response)
}

async fn delete(
    provider: &Provider,
    stored: &Value,
    private: Private,
    successor: &Successor,
) -> Result<wire::Response, Diagnostics> {
    let prior = request::prior(stored, &private, None)?;
    if private.superseded {
        let detail = format!("Stack {} now belongs to the replacement object; nothing was deleted.", prior.id);
        return Ok(null_response(vec![diagnostics::warning("The replaced object was removed from the state", detail)]));
    }
    if provider.run().is_superseded(&prior.id, &private.apply) {
        return Ok(state_response(stored, &Private { superseded: true, ..private }, vec![same_stack(&prior.id)]));
    }
    let prior = match successor.admit(prior, provider.environment().files()).await {
        Ok(prior) => prior,
        Err(failure) => return Ok(not_deleted(stored, &private, diagnostics::failure(&failure, &CLUSTER))),
    };
    let operation = start_operation(provider, &prior.inputs).await?;
    let (requester, limit) = (provider.requester(&prior.inputs), request::timeout(stored, "delete")?);
    let context = Context::new(operation.ports(), &requester, operation.connection.settings()).within(limit);
    let removed = cluster::delete(context, &prior).await;
    let warnings = operation.finish();
    match removed {
        Ok(()) | Err(Failure { kind: FailureKind::Gone, .. }) => {
            provider.run().release(&operation.stack_name(&prior.inputs));
            Ok(null_response(warnings))
        }
        Err(failure) => {
            let mut found = diagnostics::failure(&failure, &CLUSTER);
            found.extend(warnings);
            Ok(not_deleted(stored, &private, found))
        }
    }
}

/// Keeps the state after an error. The plan of a tainted cluster lacks the private state; without a new state, the
/// client keeps all of its own.
fn not_deleted(stored: &Value, private: &Private, errors: Vec<Diagnostic>) -> wire::Response {
    if private.record.is_some() { state_response(stored, private, errors) } else { null_response(errors) }
}

async fn start_operation(provider: &Provider, inputs: &Inputs) -> Result<Operation, Diagnostics> {
    let operation = provider.operation(inputs).await.map_err(|failure| diagnostics::failure(&failure, &CLUSTER))?;
    operation.hide_secrets_of(inputs);
    Ok(operation)
}

/// Builds the response to a create or update: the planned state with its unknown values resolved.
fn response(change: &ApplyRequest, inputs: &Inputs, applied: &Applied, private: Private) -> wire::Response {
    let filled = cluster::computed_values(inputs, &applied.private_state);
    let state = planned::applied_state(&CLUSTER, &change.planned, &applied.id, &applied.outputs, &filled);
    let private = tree::with_input_sources(private.recording(&applied.outputs), inputs, Some(&change.config), &CLUSTER);
    state_response(&state, &private, Vec::new())
}

fn state_response(state: &Value, private: &Private, diagnostics: Vec<Diagnostic>) -> wire::Response {
    wire::Response {
        new_state: Some(encode(Some(state), &CLUSTER)),
        private: private.to_bytes(),
        new_identity: identity::from_id(state.at(&Path::root().key("id"))),
        diagnostics,
        ..Default::default()
    }
}

fn with_diagnostics(mut response: wire::Response, diagnostics: Vec<Diagnostic>) -> wire::Response {
    response.diagnostics.extend(diagnostics);
    response
}

/// Builds a response for a resource that does not exist.
fn null_response(diagnostics: Vec<Diagnostic>) -> wire::Response {
    wire::Response { new_state: Some(encode(None, &CLUSTER)), diagnostics, ..Default::default() }
}
