//! Revision counters for secret parameters, and resending of secrets when the last run left their deployed values
//! uncertain. Secrets are never displayed or hashed.

use std::collections::BTreeSet;

use starburst_schema::{DERIVED, Derived, FIELDS};

use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::passwords;
use crate::path::Path;
use crate::ports::{ParameterValue, Stack, StackRequest};
use crate::template::VERSION;
use crate::value::Value;

/// Returns the derived parameters that count changes to secret inputs, each with the secret parameters that it tracks.
fn revision_parameters() -> impl Iterator<Item = (&'static Derived, Vec<&'static str>)> {
    DERIVED.iter().filter(|derived| derived.name.ends_with("Revision")).filter_map(|derived| {
        let tracked = FIELDS.iter().filter(|field| field.is_secret() && derived.is_from(field.path));
        let mut names: Vec<_> = tracked.filter_map(|field| field.parameter).map(|parameter| parameter.name).collect();
        if derived.name == passwords::REVISION {
            names.extend(passwords::PASSWORD_PARAMETERS.map(|(_, parameter)| parameter));
        }
        (!names.is_empty()).then_some((derived, names))
    })
}

fn sends(request: &StackRequest, name: &str) -> bool {
    matches!(request.parameters.get(name), Some(ParameterValue::Secret(_)))
}

/// Returns the parameters of a request that count changes of the secrets in it.
#[must_use]
pub fn counters(request: &StackRequest) -> BTreeSet<String> {
    let of_sent = revision_parameters().filter(|(_, tracked)| tracked.iter().any(|name| sends(request, name)));
    let names = of_sent.map(|(derived, _)| derived.name.to_owned());
    names.filter(|name| request.parameters.contains_key(name)).collect()
}

/// Increments the revision if the update sends a secret, so that its request differs from the previous one. A rerun
/// starts from the same private state, gets the same revision and recognizes its own operation.
pub fn count(request: &mut StackRequest, state: &mut ClusterState) {
    if request.parameters.values().any(|value| matches!(value, ParameterValue::Secret(_))) {
        state.secrets_revision = state.secrets_revision.saturating_add(1);
    }
    request.secrets_revision = state.secrets_revision;
}

/// Copies the counters from the stack, because a resumed operation may have incremented them again.
pub fn note_counters(state: &mut ClusterState, stack: &Stack) {
    for (derived, _) in revision_parameters() {
        if let (Some(known), Some(live)) = (state.derived.get_mut(derived.name), stack.parameters.get(derived.name)) {
            known.clone_from(live);
        }
    }
}

/// Returns the inputs without their secrets, so that a request sends them instead of keeping what the stack has.
#[must_use]
pub fn without_secrets(inputs: &Inputs) -> Inputs {
    let mut rest = passwords::with_placeholders(inputs, VERSION).into_owned();
    for field in FIELDS.iter().filter(|field| field.is_secret()) {
        rest.put(&Path::from(*field), Value::Null);
    }
    rest
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};
    use starburst_schema::Kind;

    use super::*;
    use crate::cluster::inputs::parameters;
    use crate::ports::TemplateSource;
    use crate::stack::token::request_bytes;

    /// Returns a create request with one secret and all counters.
    fn request(path: &str, secret: &Json) -> StackRequest {
        let mut inputs = Inputs::default();
        inputs.put(&Path::field(path), Value::from(secret).secret());
        let mut parameters = parameters::from_inputs(&inputs, None, &parameters::Uploaded::new());
        parameters.extend(DERIVED.iter().map(|derived| (derived.name.to_owned(), ParameterValue::Text("1".into()))));
        StackRequest { parameters, ..StackRequest::new(TemplateSource::Body("{}".into())) }
    }

    #[test]
    fn tokens_depend_on_counters_not_secrets() {
        let secret = FIELDS.iter().filter(|field| field.is_secret() && field.parameter.is_some());
        let mut seen = 0;
        for field in secret {
            let value = |text: &str| if matches!(field.kind, Kind::Map) { json!({ "a.b": text }) } else { json!(text) };
            let (one, other) = (request(field.path, &value("Summer2026")), request(field.path, &value("Winter2027")));
            assert_ne!(one.parameters, other.parameters, "{}", field.path);
            assert_eq!(request_bytes(&one), request_bytes(&other), "{}", field.path);
            assert_eq!(counters(&one).len(), 1, "{}: nothing counts its changes", field.path);
            seen += 1;
        }
        assert_eq!(seen, 4);
    }

    #[test]
    fn secret_updates_produce_distinct_requests() {
        let mut state = ClusterState::default();
        let (mut first, mut second) = (request("s3.secretKey", &json!("a")), request("s3.secretKey", &json!("b")));
        count(&mut first, &mut state);
        // A rerun starts from the same private state as the killed run.
        let mut again = request("s3.secretKey", &json!("b"));
        count(&mut again, &mut ClusterState::default());
        assert_eq!(request_bytes(&first), request_bytes(&again));
        count(&mut second, &mut state);
        assert_ne!(request_bytes(&first), request_bytes(&second));
        let mut without = StackRequest { parameters: [].into(), ..second.clone() };
        count(&mut without, &mut state);
        assert_eq!(without.secrets_revision, second.secrets_revision);
    }
}
