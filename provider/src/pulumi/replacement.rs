//! Asks the guard about a replacement. The protocol has no call for one, so Diff, Create and Delete each ask when they
//! recognize one.

use starburst_core::cluster::{self, Context, Inputs, Notes, PreviewUse, Prior};
use starburst_core::failure::Failure;
use starburst_core::value::{FileValue, Value};
use starburst_schema::FIELDS;
use starburst_schema::fields::network::SUBNET_ID;
use tonic::Status;

use super::check::render_violation;
use super::errors;
use super::provider::Provider;

/// Why a cluster is replaced.
#[derive(Clone, Copy)]
pub enum Cause {
    /// An input needs a new stack.
    Input,
    /// A flag or a resource option.
    Forced,
}

/// Fails unless the old cluster may be deleted and the new one passes its checks. Returns the plan's notes.
pub async fn admit(
    provider: &Provider,
    urn: &str,
    prior: &Prior,
    inputs: &Inputs,
    cause: Cause,
) -> Result<Notes, Status> {
    let status = |failure: Failure| errors::status(&failure);
    let new = provider.operation_in(urn, inputs).await.map_err(status)?;
    let old = provider.session.connection(&prior.inputs).await.map_err(status)?;
    new.hide_secrets_of(inputs);
    let context = Context {
        prior_ports: old.ports(&new.cancelled, &new.progress),
        ..Context::new(new.connection.ports(&new.cancelled, &new.progress), &new.requester, new.connection.settings())
    };
    let notes = match cause {
        Cause::Input => {
            cluster::preview(context, Some(prior), inputs, PreviewUse::Shown).await.map(|one| one.plan.notes)
        }
        Cause::Forced => cluster::preview_forced_replacement(context, prior, inputs).await,
    };
    for warning in notes.as_ref().err().into_iter().flat_map(Failure::warnings) {
        new.progress.warning(render_violation(warning));
    }
    new.progress.finish().await;
    notes.map_err(status)
}

/// Returns whether the old cluster takes the place of the new one, because it still exists and has the same inputs.
///
/// With `retainOnDelete`, the engine skips the delete of a replacement. If the create then fails, it asks for a create
/// in every later run, even after the change is undone (pulumi/pulumi#13428).
pub async fn keeps_old(provider: &Provider, urn: &str, prior: &Prior, inputs: &Inputs) -> Result<bool, Status> {
    if !provider.session.plan(Some(prior), inputs).changes.is_empty() {
        return Ok(false);
    }
    let operation = provider.operation_in(urn, inputs).await.map_err(|failure| errors::status(&failure))?;
    let ports = operation.connection.ports(&operation.cancelled, &operation.progress);
    // The checks of the replacement report a stack that cannot be read.
    let is_kept = cluster::stack_status(ports, &prior.id).await.ok().flatten().is_some_and(|status| status.is_ready());
    if is_kept {
        provider.run().updated(&prior.id);
        operation.progress.warning(format!(
            "the cluster is not replaced: stack {} still exists with these inputs, and this resource manages it again; a \
             replacement needs another name, or `deleteBeforeReplace: true` without `retainOnDelete`",
            prior.id
        ));
    }
    operation.progress.finish().await;
    Ok(is_kept)
}

/// Diff gets only the digests of assets and archives, so their content comes from Check. Without one, it is unknown.
pub fn with_files(inputs: &Inputs, checked: Option<&Inputs>) -> Inputs {
    let mut complete = inputs.clone();
    for field in FIELDS
        .iter()
        .filter(|field| matches!(inputs.written(field).peeled(), Value::File(FileValue { source: None, .. })))
    {
        complete.set(field, checked.map_or(Value::Unknown, |checked| checked.written(field).clone()));
    }
    complete
}

/// Logs the harms. The preview of the create that follows has the other notes.
pub async fn report(provider: &Provider, urn: &str, notes: &Notes) {
    let progress = provider.progress(urn);
    progress.notes(notes.by_topic().filter(|(topic, _)| topic.is_warning()));
    progress.finish().await;
}

/// Returns the inputs to plan with when the engine is about to delete a dependency and asks whether the cluster must go
/// first. It sends the old inputs, with each section that uses the dependency unknown as a whole.
///
/// Only the network cannot be deleted while the cluster exists. A key pair or a bucket can, and the usual Diff follows
/// with the real values.
pub fn inputs_without_dependency(prior: &Prior, sent: &Inputs) -> Inputs {
    let mut inputs = prior.inputs.clone();
    // Only the new inputs have the contents of assets.
    for field in FIELDS.iter().filter(|field| matches!(prior.inputs.written(field).peeled(), Value::File(_))) {
        inputs.set(field, sent.written(field).clone());
    }
    if sent.written(&SUBNET_ID).is_unknown() {
        inputs.set(&SUBNET_ID, Value::Unknown);
    }
    inputs
}
