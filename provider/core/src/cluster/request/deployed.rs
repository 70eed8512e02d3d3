//! Requests for the steps before an update. They repeat the stack's own values, because the prior inputs can contain
//! drift.

use std::collections::BTreeMap;

use super::assets::{self, Upload};
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::NO_ECHO;
use crate::cluster::inputs::recorded;
use crate::failure::Failure;
use crate::ports::{ParameterValue, Ports, Stack, StackRequest, TemplateSource};
use crate::template::additions::Additions;
use crate::template::{self, Version};

/// Returns a request that changes nothing, with the options of the update's request `main`.
#[must_use]
pub fn unchanged(stack: &Stack, main: StackRequest) -> StackRequest {
    StackRequest {
        template: TemplateSource::Previous,
        parameters: stack.parameters.keys().map(|name| (name.clone(), ParameterValue::Previous)).collect(),
        tags: stack.tags.clone(),
        notification_arns: stack.notification_arns.clone(),
        monitoring_minutes: main.monitoring_minutes.map(|_| 0),
        ..main
    }
}

/// Returns all parameters of a stack with the bundled template, with some values changed.
pub fn parameters(
    version: Version,
    stack: &Stack,
    changed: BTreeMap<String, String>,
) -> BTreeMap<String, ParameterValue> {
    let (declared, mut values) = (version.parameters(), stack.parameters.clone());
    version.add_left_out(&mut values);
    values.extend(changed);
    values.retain(|name, _| declared.contains(name.as_str()));
    let value = |text: String| if text == NO_ECHO { ParameterValue::Previous } else { ParameterValue::Text(text) };
    values.into_iter().map(|(name, text)| (name, value(text))).collect()
}

/// Returns a request that changes only these parameters.
///
/// # Errors
/// The template needs a bucket, and could not be uploaded.
pub async fn with_parameters(
    ports: Ports<'_>,
    prior: &Prior,
    inputs: &Inputs,
    stack: &Stack,
    main: StackRequest,
    changed: BTreeMap<String, String>,
) -> Result<StackRequest, Failure> {
    let mut request = unchanged(stack, main);
    let Some(version) = template::version(prior.private_state.template_version) else { return Ok(request) };
    request.parameters = parameters(version, stack, changed);
    // An inline template lacks the resources that the cluster did not need, and can have values built in.
    if stack.parameters.keys().any(|name| name.starts_with(&version.script_parameter_prefix())) {
        let settings = recorded::settings(&prior.inputs, version.number);
        request.template = TemplateSource::Text(version.for_request(&request.parameters, &settings));
        assets::host_bundled(ports, inputs, &mut request, version.number, Additions::default(), false, Upload::Yes)
            .await?;
    }
    Ok(request)
}
