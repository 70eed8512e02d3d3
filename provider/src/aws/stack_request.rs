//! Converts the fields shared by CreateStack and UpdateStack to SDK types. In an update, an omitted list means
//! "unchanged" and an empty one means "none", so updates always send lists.

use aws_sdk_cloudformation::types::{
    Capability, DeploymentConfig, DeploymentConfigMode, OnFailure as WireOnFailure, Parameter, RollbackConfiguration,
    RollbackTrigger, Tag,
};
use starburst_core::ports::{OnFailure, ParameterValue, StackRequest};

use super::redact::Redactor;

/// Returns the request's parameters, in the order of their names.
pub fn parameters(request: &StackRequest) -> Vec<Parameter> {
    let parameter = |(name, value): (&String, &ParameterValue)| {
        let parameter = Parameter::builder().parameter_key(name);
        match value {
            ParameterValue::Text(text) | ParameterValue::Secret(text) => parameter.parameter_value(text),
            ParameterValue::Previous => parameter.use_previous_value(true),
        }
        .build()
    };
    request.parameters.iter().map(parameter).collect()
}

/// Registers the request's secrets for redaction from responses.
pub fn register_secrets(request: &StackRequest, redactor: &Redactor) {
    for value in request.parameters.values() {
        if let ParameterValue::Secret(secret) = value {
            redactor.register(secret);
        }
    }
}

/// Returns the request's tags.
pub fn tags(request: &StackRequest) -> Vec<Tag> {
    request.tags.iter().map(|(key, value)| Tag::builder().key(key).value(value).build()).collect()
}

/// Returns the request's capabilities.
pub fn capabilities(request: &StackRequest) -> Vec<Capability> {
    request.capabilities.iter().map(|name| Capability::from(name.as_str())).collect()
}

/// Returns the alarms that roll the operation back.
pub fn rollback(request: &StackRequest) -> RollbackConfiguration {
    let triggers = request
        .rollback_triggers
        .iter()
        .map(|trigger| RollbackTrigger::builder().arn(&trigger.arn).r#type(&trigger.kind).build())
        .collect();
    RollbackConfiguration::builder()
        .set_rollback_triggers(Some(triggers))
        .set_monitoring_time_in_minutes(request.monitoring_minutes.map(i32::from))
        .build()
}

/// Returns whether a new stack needs [`rollback`] at all.
pub fn has_rollback(request: &StackRequest) -> bool {
    !request.rollback_triggers.is_empty() || request.monitoring_minutes.is_some()
}

/// Returns CreateStack's `OnFailure`. Express mode uses [`deployment`] instead. Failed resources are kept with
/// [`disable_rollback`], because a stack created with `DO_NOTHING` cannot be updated after its creation fails.
pub fn on_failure(request: &StackRequest) -> Option<WireOnFailure> {
    match request.on_failure {
        _ if request.express => None,
        OnFailure::Rollback => Some(WireOnFailure::Rollback),
        OnFailure::Keep => None,
        OnFailure::Delete => Some(WireOnFailure::Delete),
    }
}

/// Returns `DisableRollback`, UpdateStack's counterpart of [`on_failure`]. Rollback is always set explicitly, here or
/// in [`deployment`], because express mode has a different default.
pub fn disable_rollback(request: &StackRequest) -> Option<bool> {
    (!request.express).then_some(request.on_failure == OnFailure::Keep)
}

/// Returns the configuration for express mode, where rollback is off by default.
pub fn deployment(request: &StackRequest) -> Option<DeploymentConfig> {
    request.express.then(|| {
        DeploymentConfig::builder()
            .mode(DeploymentConfigMode::Express)
            .disable_rollback(request.on_failure == OnFailure::Keep)
            .build()
    })
}

/// Returns whether a rollback deletes newly created resources even if the template retains or snapshots them. They
/// contain no data yet, and their names would conflict with the next attempt.
pub fn retain_except_on_create(request: &StackRequest) -> Option<bool> {
    (request.on_failure != OnFailure::Keep).then_some(true)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use starburst_core::ports::TemplateSource;

    use super::*;

    fn request(on_failure: OnFailure, express: bool) -> StackRequest {
        StackRequest {
            parameters: BTreeMap::from([
                ("Count".to_owned(), ParameterValue::Text("3".to_owned())),
                ("Password".to_owned(), ParameterValue::Secret("correct horse".to_owned())),
                ("Token".to_owned(), ParameterValue::Previous),
            ]),
            capabilities: vec!["CAPABILITY_IAM".to_owned()],
            on_failure,
            express,
            token: "t".to_owned(),
            ..StackRequest::new(TemplateSource::Previous)
        }
    }

    #[test]
    fn unchanged_secrets_are_not_sent_again() {
        let parameters = parameters(&request(OnFailure::Rollback, false));
        let sent: Vec<_> =
            parameters.iter().map(|parameter| (parameter.parameter_value(), parameter.use_previous_value())).collect();
        assert_eq!(sent, [(Some("3"), None), (Some("correct horse"), None), (None, Some(true))]);
    }

    #[test]
    fn secrets_of_a_request_are_redacted_from_then_on() {
        let redactor = Redactor::default();
        register_secrets(&request(OnFailure::Rollback, false), &redactor);
        assert_eq!(redactor.redact("got correct horse"), "got [secret]");
    }

    #[test]
    fn express_mode_sets_rollback_in_deployment_config() {
        let standard = request(OnFailure::Keep, false);
        assert_eq!(on_failure(&standard), None, "with DO_NOTHING it could not be updated");
        assert_eq!(disable_rollback(&standard), Some(true));
        assert_eq!(deployment(&standard), None);
        let express = request(OnFailure::Rollback, true);
        assert_eq!(on_failure(&express), None);
        assert_eq!(disable_rollback(&express), None);
        assert_eq!(deployment(&express).and_then(|config| config.disable_rollback()), Some(false));
    }

    #[test]
    fn lists_are_given_even_when_empty() {
        assert_eq!(rollback(&request(OnFailure::Rollback, false)).rollback_triggers, Some(Vec::new()));
        assert!(!has_rollback(&request(OnFailure::Rollback, false)));
    }
}
