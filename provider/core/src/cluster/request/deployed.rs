//! Requests for the steps before an update. They repeat the stack's own values, because the prior inputs can contain
//! drift.

use std::collections::BTreeMap;

use crate::cluster::api::Prior;
use crate::failure::Failure;
use crate::old_stacks::{resize, versions};
use crate::ports::{ParameterValue, Ports, Stack, StackRequest, TemplateSource};
use crate::stack::diagnosis::call_failure::from_call;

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

/// Returns a request that changes only these parameters of the bundled template.
///
/// # Errors
/// An old template, which can have their values built in, could not be read.
pub async fn with_parameters(
    ports: Ports<'_>,
    prior: &Prior,
    stack: &Stack,
    main: StackRequest,
    changed: BTreeMap<String, String>,
) -> Result<StackRequest, Failure> {
    let (mut request, version) = (unchanged(stack, main), prior.private_state.template_version);
    let body = match version {
        0 => return Ok(request),
        _ if versions::is_old(version) => {
            ports.cloud_formation.template(&stack.id).await.map_err(|error| from_call(&error))?
        }
        _ => String::new(),
    };
    resize::keep_all_but(changed, stack, &body, &mut request);
    Ok(request)
}
