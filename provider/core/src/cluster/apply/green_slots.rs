//! Adds the second set of slots before a cluster's first blue/green update. That takes its own stack update, because a
//! rollback could not delete slots that the retained new coordinators have attached.

use std::collections::BTreeMap;

use starburst_schema::fields::ec2::ROLLING_UPDATE_STRATEGY;

use crate::cluster::api::Prior;
use crate::cluster::inputs::generation::BLUE_GREEN;
use crate::cluster::inputs::parameters::NO_ECHO;
use crate::cluster::request::assets::{self, Upload};
use crate::cluster::{Inputs, request};
use crate::failure::{Failure, Message};
use crate::ports::{ParameterValue, Ports, Progress, Stack, StackRequest, TemplateSource};
use crate::stack::{self, ChangeSetUse, OnConflict, Operation};
use crate::template;
use crate::template::additions::Additions;

/// Updates only the strategy. All other values come from the stack, because the prior inputs can contain drift.
///
/// # Errors
/// The update failed or was interrupted. The client's state needs no record of it.
pub async fn add(
    ports: Ports<'_>,
    prior: &Prior,
    inputs: &Inputs,
    stack: &Stack,
    main: &Operation,
) -> Result<(), Failure> {
    let Some((version, sent)) = template::version(prior.private_state.template_version).zip(main.request.clone())
    else {
        return Ok(());
    };
    ports.progress.report(Progress::Info(Message::new("adding interfaces and volumes for the new coordinators")));
    let declared = version.parameters();
    let kept = stack.parameters.iter().filter(|(name, _)| declared.contains(name.as_str()));
    let value =
        |text: &str| if text == NO_ECHO { ParameterValue::Previous } else { ParameterValue::Text(text.to_owned()) };
    let mut parameters: BTreeMap<_, _> = kept.map(|(name, text)| (name.clone(), value(text))).collect();
    parameters.extend(ROLLING_UPDATE_STRATEGY.parameter.map(|strategy| (strategy.name.to_owned(), value(BLUE_GREEN))));
    let mut request = StackRequest {
        template: TemplateSource::Previous,
        parameters,
        tags: stack.tags.clone(),
        monitoring_minutes: sent.monitoring_minutes.map(|_| 0),
        ..sent
    };
    // An inline template lacks the resources that the cluster did not need.
    if stack.parameters.keys().any(|name| name.starts_with(&version.script_parameter_prefix())) {
        let settings = request::operational(&prior.inputs);
        request.template = TemplateSource::Text(version.for_request(&request.parameters, &settings));
        assets::host_bundled(ports, inputs, &mut request, version.number, Additions::default(), false, Upload::Yes)
            .await?;
    }
    // After waiting for another operation, the copied values could be outdated.
    let operation = Operation {
        request: Some(request),
        change_set: ChangeSetUse::No,
        on_conflict: OnConflict::Fail,
        counters: [].into(),
        ..main.clone()
    };
    stack::run(ports, operation).await.failure().cloned().map_or(Ok(()), Err)
}
