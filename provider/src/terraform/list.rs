//! ListResource: finds importable clusters by the plugin's tag.

use starburst_core::cluster::{self, Listed};
use starburst_core::value::Value;
use starburst_schema::terraform::others::LIST_REGION;

use super::identity;
use super::provider::Provider;
use super::values::encode::encode;
use super::values::shapes::{CLUSTER, LIST};
use super::values::{diagnostics, tree};
use super::wire::{Diagnostic, list_resource as wire, validate_list_resource_config};

/// Accepts any configuration that decodes; the client has already checked it against the schema.
pub fn validate(request: &validate_list_resource_config::Request) -> Vec<Diagnostic> {
    diagnostics::decoded(request.config.as_ref(), &LIST).err().unwrap_or_default()
}

/// Lists the clusters that the plugin created in this account and region, up to the requested limit.
pub async fn list(provider: &Provider, request: &wire::Request) -> Vec<wire::Event> {
    let refused = |diagnostic: Vec<Diagnostic>| vec![wire::Event { diagnostic, ..Default::default() }];
    let config = match diagnostics::decoded(request.config.as_ref(), &LIST) {
        Ok(config) => config.unwrap_or_default(),
        Err(errors) => return refused(errors),
    };
    let region = config.as_map().and_then(|map| map.get(LIST_REGION)).cloned().unwrap_or_default();
    let inputs = Value::Map(std::iter::once((LIST_REGION.to_owned(), region)).collect());
    let operation = match provider.operation(&inputs.into()).await {
        Ok(operation) => operation,
        Err(failure) => return refused(diagnostics::failure(&failure, &LIST)),
    };
    let found = match cluster::list(operation.ports()).await {
        Ok(found) => found,
        Err(failure) => return refused(diagnostics::failure(&failure, &LIST)),
    };
    let max_results = usize::try_from(request.limit).ok().filter(|limit| *limit > 0).unwrap_or(usize::MAX);
    let mut events = Vec::new();
    for listed in found.into_iter().take(max_results) {
        let whole = if request.include_resource_object { Some(object(&operation, &listed).await) } else { None };
        events.push(event(&listed, whole));
    }
    events
}

fn event(listed: &Listed, whole: Option<Result<Value, Vec<Diagnostic>>>) -> wire::Event {
    let (object, diagnostic) = match whole {
        None => (None, Vec::new()),
        Some(Ok(object)) => (Some(encode(Some(&object), &CLUSTER)), Vec::new()),
        Some(Err(diagnostic)) => (None, diagnostic),
    };
    wire::Event {
        identity: identity::from_id(&Value::text(listed.id.as_str())),
        display_name: listed.name.clone(),
        resource_object: object,
        diagnostic,
    }
}

/// Returns the state that importing the cluster would produce.
async fn object(operation: &super::provider::Operation, listed: &Listed) -> Result<Value, Vec<Diagnostic>> {
    let to_diagnostics = |failure| diagnostics::failure(&failure, &CLUSTER);
    let found = cluster::read(operation.ports(), operation.connection.settings(), &listed.id, None)
        .await
        .map_err(to_diagnostics)?;
    let Some(found) = found else {
        let detail = format!("Stack {} was deleted while the clusters were being listed.", listed.name);
        return Err(vec![diagnostics::warning("Cluster no longer exists", detail)]);
    };
    let filled = cluster::computed_values(&found.inputs, &found.private_state);
    Ok(tree::observed(&CLUSTER, &Value::Null, &found.inputs, &found.outputs, &filled))
}
