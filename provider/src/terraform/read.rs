//! ReadResource: refreshes a cluster, or completes an import or move. Starts from the stored state and overwrites the
//! values that differ in AWS.

use starburst_core::cluster::guard::{self, PlannedFiles};
use starburst_core::cluster::{self, Inputs, Prior, ReadCluster};
use starburst_core::path::Path;
use starburst_core::value::Value;

use super::provider::Provider;
use super::values::encode::encode;
use super::values::private::Private;
use super::values::shapes::CLUSTER;
use super::values::{diagnostics, private, tree};
use super::wire::{Diagnostic, read_resource as wire};
use super::{identity, request};
use crate::session::take_region;

/// Summary of the warning that carries the notes from a read.
const WARNING: &str = "About the cluster";

/// Reads the live cluster. The new state is null if it no longer exists.
pub async fn read(provider: &Provider, request: wire::Request) -> wire::Response {
    let unchanged = |diagnostics, deferred| wire::Response {
        new_state: request.current_state.clone(),
        private: request.private.clone(),
        new_identity: request.current_identity.clone(),
        diagnostics,
        deferred,
    };
    if provider.session.is_unknown() {
        // AWS cannot be reached until the provider configuration is known, so keep the stored state.
        return unchanged(Vec::new(), request::deferred(provider, request.client_capabilities.as_ref()));
    }
    match observed(provider, &request).await {
        Ok(response) => response,
        Err(diagnostics) => unchanged(diagnostics, None),
    }
}

async fn observed(provider: &Provider, request: &wire::Request) -> Result<wire::Response, Vec<Diagnostic>> {
    let Some(stored) = diagnostics::decoded(request.current_state.as_ref(), &CLUSTER)? else {
        return Ok(gone(Vec::new()));
    };
    let mut known = private::parse(&request.private)?;
    // If the plugin dies, the client stores the previous attributes without the private state.
    let name = stored.at(&Path::root().key(starburst_schema::outputs::STACK_NAME));
    let was_killed = request.private.is_empty() && !name.is_null();
    if was_killed {
        known = tree::with_input_sources(known, &Inputs::default(), None, &CLUSTER);
    }
    let mut prior = request::prior(&stored, &known, None)?;
    // After an import or move, the private state has no record and only the ID is known.
    let is_import = known.record.is_none() && !was_killed;
    if is_import {
        take_region(&mut prior.inputs, &provider.session.inputs_of_id(&prior.id).await);
    }
    let operation =
        provider.operation(&prior.inputs).await.map_err(|failure| diagnostics::failure(&failure, &CLUSTER))?;
    operation.hide_secrets_of(&prior.inputs);
    if is_import {
        let admitted = guard::import(operation.ports(), operation.connection.settings()).await;
        admitted.map_err(|failure| diagnostics::failure(&failure, &CLUSTER))?;
    }
    known.refreshed_files = PlannedFiles::of(&prior.inputs).read_again(provider.environment().files()).await;
    let before: Option<&Prior> = (!is_import).then_some(&prior);
    let found = cluster::read(operation.ports(), operation.connection.settings(), &prior.id, before).await;
    let warnings = operation.finish();
    let found = found.map_err(|failure| diagnostics::failure(&failure, &CLUSTER))?;
    let Some(mut found) = found else { return Ok(gone(warnings)) };
    take_region(&mut found.inputs, &prior.inputs);
    provider.run().read(&found.id);
    provider.run().record_apply(&found.id, &known.apply);
    let mut notices = diagnostics::notes(WARNING, &found.notes);
    notices.extend(warnings);
    diagnostics::name_stack(&mut notices, &found.inputs, Some(&found.id));
    Ok(response(&found, &stored, &known, notices))
}

fn response(found: &ReadCluster, stored: &Value, known: &Private, diagnostics: Vec<Diagnostic>) -> wire::Response {
    let filled = cluster::computed_values(&found.inputs, &found.private_state);
    let state = tree::observed(&CLUSTER, stored, &found.inputs, &found.outputs, &filled);
    let private = tree::with_input_sources(known.clone().recording(&found.outputs), &found.inputs, None, &CLUSTER);
    wire::Response {
        new_state: Some(encode(Some(&state), &CLUSTER)),
        private: private.to_bytes(),
        new_identity: identity::from_id(state.at(&Path::root().key("id"))),
        diagnostics,
        deferred: None,
    }
}

fn gone(diagnostics: Vec<Diagnostic>) -> wire::Response {
    wire::Response { new_state: Some(encode(None, &CLUSTER)), diagnostics, ..Default::default() }
}
