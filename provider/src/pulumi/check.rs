//! Check: normalizes the inputs and reports failures per property. Does not call AWS.

use starburst_core::cluster::inputs::marks;
use starburst_core::cluster::{self, Inputs, StackNaming};
use starburst_core::failure::{Client, Severity, Violation};
use starburst_core::value::Value;
use tonic::Status;

use super::decode::decode;
use super::encode::{Unknowns, encode};
use super::provider::{Provider, known_type, requester};
use super::wire::check_request::AutonamingOptions;
use super::wire::check_request::autonaming_options::Mode;
use super::wire::{CheckFailure, CheckRequest, CheckResponse};

/// Validates the inputs. Invalid inputs are reported as check failures, not as a gRPC error.
pub async fn check(provider: &Provider, request: CheckRequest) -> Result<CheckResponse, Status> {
    known_type(&request.r#type, &request.urn)?;
    let prior = request.olds.as_ref().filter(|olds| !olds.fields.is_empty());
    let prior = prior.map(|olds| decode(Some(olds)).map(Inputs::from)).transpose()?;
    let mut inputs = without_hidden(decode(request.news.as_ref())?);
    let mut violations =
        cluster::inputs::local_files::digest_local_paths(provider.environment().files(), prior.as_ref(), &mut inputs)
            .await;
    let naming = naming(&request.urn, request.autonaming.as_ref());
    let mut checked = cluster::check(&cluster::CheckRequest {
        requester: &requester(&request.urn),
        inputs: &inputs,
        prior: prior.as_ref(),
        naming: &naming,
    });
    marks::mark(&inputs, &mut checked.inputs);
    provider.run().checked(&request.urn, prior.is_some(), checked.inputs.clone());
    violations.extend(checked.violations);
    let progress = provider.progress(&request.urn);
    let (errors, warnings): (Vec<_>, Vec<_>) =
        violations.into_iter().partition(|violation| violation.severity == Severity::Error);
    for warning in &warnings {
        progress.warning(render_violation(warning));
    }
    progress.finish().await;
    Ok(CheckResponse {
        inputs: Some(encode(&checked.inputs, Unknowns::Kept)),
        failures: errors.iter().map(failure).collect(),
    })
}

/// Converts a violation to a check failure. The engine prints the value of the named property, but only resolves
/// top-level properties and prints `{<nil>}` for the rest, so a nested path goes into the reason instead.
pub(super) fn failure(violation: &Violation) -> CheckFailure {
    if violation.path.steps().len() > 1 {
        return CheckFailure { property: String::new(), reason: render_violation(violation) };
    }
    CheckFailure { property: violation.path.render(Client::Pulumi.casing()), reason: violation.render(Client::Pulumi) }
}

/// Renders a violation, prefixed with its path.
pub fn render_violation(violation: &Violation) -> String {
    let path = violation.path.render(Client::Pulumi.casing());
    let reason = violation.render(Client::Pulumi);
    if path.is_empty() { reason } else { format!("{path}: {reason}") }
}

/// Removes the keys that start with two underscores, which are internal to the engine and the Terraform bridge.
fn without_hidden(inputs: Value) -> Value {
    match inputs {
        Value::Map(map) => Value::Map(map.into_iter().filter(|(key, _)| !key.starts_with("__")).collect()),
        other => other,
    }
}

/// Chooses the default stack name: from the user's auto-naming options if there are any, otherwise from the URN.
fn naming(urn: &str, options: Option<&AutonamingOptions>) -> StackNaming {
    let Some(options) = options else { return StackNaming::Propose(proposal(urn)) };
    match options.mode() {
        Mode::Propose => StackNaming::Propose(sanitized(&options.proposed_name)),
        Mode::Enforce => StackNaming::Enforce(options.proposed_name.clone()),
        Mode::Disable => StackNaming::Required,
    }
}

/// Derives `project-stack-name` from `urn:pulumi:STACK::PROJECT::TYPE::NAME`. There is no random suffix: a replacement
/// deletes the old cluster first, and a killed run has to find its stack again.
fn proposal(urn: &str) -> String {
    let mut parts = urn.trim_start_matches("urn:pulumi:").splitn(4, "::");
    let stack = parts.next().unwrap_or_default();
    let project = parts.next().unwrap_or_default();
    let name = parts.nth(1).unwrap_or_default();
    sanitized(&format!("{project}-{stack}-{name}"))
}

/// Returns the closest valid CloudFormation stack name: letters, digits and hyphens, starting with a letter.
fn sanitized(name: &str) -> String {
    let mut sanitized = String::with_capacity(name.len());
    for c in name.chars() {
        let c = if c.is_ascii_alphanumeric() { c } else { '-' };
        if c != '-' || !sanitized.ends_with('-') {
            sanitized.push(c);
        }
    }
    let sanitized = sanitized.trim_matches('-');
    if sanitized.starts_with(|c: char| c.is_ascii_alphabetic()) {
        sanitized.to_owned()
    } else {
        format!("s-{sanitized}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_made_of_project_stack_and_resource() {
        let urn = "urn:pulumi:dev::shop::starburst:index:PrestoAlluxioCluster::joint";
        assert_eq!(proposal(urn), "shop-dev-joint");
        let nested = "urn:pulumi:org_1/dev::3rd.shop::my:Own$starburst:index:PrestoAlluxioCluster::joint::x_";
        assert_eq!(proposal(nested), "s-3rd-shop-org-1-dev-joint-x");
    }

    #[test]
    fn autonaming_options_take_precedence() {
        let with = |mode: Mode| {
            let options = AutonamingOptions { proposed_name: "an_y".to_owned(), mode: mode.into() };
            naming("urn:pulumi:dev::shop::t::joint", Some(&options))
        };
        assert_eq!(with(Mode::Propose), StackNaming::Propose("an-y".to_owned()));
        assert_eq!(with(Mode::Enforce), StackNaming::Enforce("an_y".to_owned()));
        assert_eq!(with(Mode::Disable), StackNaming::Required);
        assert_eq!(naming("urn:pulumi:dev::shop::t::joint", None), StackNaming::Propose("shop-dev-joint".to_owned()));
    }
}
