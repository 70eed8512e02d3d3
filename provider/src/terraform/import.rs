//! ImportResourceState and MoveResourceState. Both return a state with only the ID, which the next read completes.
//! Neither calls AWS.

use serde_json::Value as Json;
use starburst_core::value::Value;
use starburst_schema::terraform::CLUSTER as TYPE;

use super::provider::Provider;
use super::values::diagnostics;
use super::values::encode::encode;
use super::values::private::Private;
use super::values::shapes::CLUSTER;
use super::wire::import_resource_state::{self as import_wire, ImportedResource};
use super::wire::{Diagnostic, DynamicValue, move_resource_state as move_wire};
use super::{identity, request};

/// Resource type of the official AWS provider that can be moved to a cluster.
const SOURCE_TYPE: &str = "aws_cloudformation_stack";
/// Suffix of that provider's address in any registry.
const SOURCE_PROVIDER: &str = "/hashicorp/aws";

/// Imports a cluster by stack name, stack ARN or resource identity.
pub fn import(provider: &Provider, request: &import_wire::Request) -> import_wire::Response {
    let refused = |diagnostic| import_wire::Response { diagnostics: vec![diagnostic], ..Default::default() };
    let id = match identity::id_in(request.identity.as_ref()) {
        Ok(found) => found.unwrap_or_else(|| request.id.clone()),
        Err(malformed) => return refused(diagnostics::malformed(&malformed)),
    };
    if id.is_empty() {
        let detail = format!("Set id to the name or the ARN of the stack, or use an identity with {}.", identity::NAME);
        return refused(diagnostics::error("Missing import ID", detail));
    }
    let (state, private) = id_only_state(provider, &id);
    let imported = ImportedResource {
        type_name: TYPE.to_owned(),
        state: Some(state),
        private,
        // An import by name gets its identity when the stack is read.
        identity: id.starts_with("arn:").then(|| identity::from_id(&Value::text(id.as_str()))).flatten(),
    };
    import_wire::Response {
        imported_resources: vec![imported],
        deferred: request::deferred(provider, request.client_capabilities.as_ref()),
        ..Default::default()
    }
}

/// Moves an `aws_cloudformation_stack` in the same state to a cluster. Ignores the source's private state.
pub fn move_state(provider: &Provider, request: &move_wire::Request) -> move_wire::Response {
    match source_id(request) {
        Ok(id) => {
            let (state, private) = id_only_state(provider, &id);
            move_wire::Response {
                target_state: Some(state),
                target_private: private,
                target_identity: identity::from_id(&Value::text(id)),
                diagnostics: Vec::new(),
            }
        }
        Err(diagnostic) => move_wire::Response { diagnostics: vec![diagnostic], ..Default::default() },
    }
}

fn source_id(request: &move_wire::Request) -> Result<String, Diagnostic> {
    let summary = "This object cannot be moved to a cluster";
    let from = &request.source_provider_address;
    if request.source_type_name != SOURCE_TYPE || !from.ends_with(SOURCE_PROVIDER) {
        let found = format!("{} of {from}", request.source_type_name);
        let detail = format!(
            "Only an {SOURCE_TYPE} of hashicorp/aws can be moved to a cluster, but this is {found}. Import the stack \
             by its name or ARN instead."
        );
        return Err(diagnostics::error(summary, detail));
    }
    let stored = request.source_state.as_ref().map(|raw| raw.json.as_slice()).unwrap_or_default();
    let id = serde_json::from_slice::<Json>(stored).ok().and_then(|state| state["id"].as_str().map(str::to_owned));
    id.filter(|id| id.starts_with("arn:")).ok_or_else(|| {
        let detail = "Its state contains no stack ARN. Run `terraform apply -refresh-only` with the old resource \
                      first, or import the stack by its name or ARN.";
        diagnostics::error(summary, detail)
    })
}

/// Returns a state with only the ID, and a private state without a record, which makes the next read fill in the rest.
fn id_only_state(provider: &Provider, id: &str) -> (DynamicValue, Vec<u8>) {
    let state = Value::Map(std::iter::once(("id".to_owned(), Value::text(id))).collect());
    (encode(Some(&state), &CLUSTER), Private { import: provider.next_apply(), ..Private::default() }.to_bytes())
}
