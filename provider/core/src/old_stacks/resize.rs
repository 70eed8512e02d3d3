//! The update of a stack that keeps its old template. Only its number of workers changes.

use std::collections::BTreeMap;

use starburst_schema::DerivedParameter::{WorkersBatchSize, WorkersMaximum, WorkersMinInService};
use starburst_schema::fields::{ec2, stack};
use starburst_schema::{Effect, Field};

use super::features::Feature;
use super::inline;
use crate::cluster::api::{Change, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::path::Path;
use crate::ports::{ParameterValue, Stack, StackRequest, TemplateSource};

static SIZES: [&Field; 3] = [&ec2::WORKER_COUNT, &ec2::AUTO_SCALING_MIN_WORKERS, &ec2::AUTO_SCALING_MAX_WORKERS];

/// Returns whether the old template can take a change.
pub fn is_possible(prior: &Prior, inputs: &Inputs, change: &Change) -> bool {
    let is = |field: &Field| change.path == Path::from(field);
    let keeps_scaling = [&prior.inputs, inputs].iter().all(|one| one.count(&ec2::AUTO_SCALING_MAX_WORKERS).is_some());
    if is(&ec2::WORKER_COUNT) {
        Feature::ZeroWorkers.is_in(prior.private_state.template_version) || inputs.count(&ec2::WORKER_COUNT) > Some(0)
    } else if is(&ec2::AUTO_SCALING_MIN_WORKERS) {
        // These also have the minimum, and can have it built in.
        keeps_scaling
            && [&ec2::AUTO_SCALING_SCHEDULE, &ec2::AUTO_SCALING_IDLE_STOP].iter().all(|one| inputs.is_absent(one))
    } else if is(&ec2::AUTO_SCALING_MAX_WORKERS) {
        keeps_scaling
    } else {
        // A destroy needs the protection off.
        change.effect == Effect::Operational || is(&stack::TERMINATION_PROTECTION)
    }
}

/// Returns whether a parameter follows the number of workers.
pub fn is_size(parameter: &str) -> bool {
    SIZES.iter().any(|field| field.parameter.is_some_and(|own| own.name == parameter))
        || [WorkersMaximum, WorkersBatchSize, WorkersMinInService].iter().any(|own| own.name() == parameter)
}

/// Makes a request keep the stack's template, and all parameters except the `changed` ones. `body` is that template.
pub fn keep_all_but(changed: BTreeMap<String, String>, stack: &Stack, body: &str, request: &mut StackRequest) {
    let value = |name: &String| changed.get(name).cloned().map_or(ParameterValue::Previous, ParameterValue::Text);
    request.parameters = stack.parameters.keys().map(|name| (name.clone(), value(name))).collect();
    let mut after = stack.clone();
    after.parameters.extend(changed);
    request.template = inline::with_sizes(body, stack, &after).map_or(TemplateSource::Previous, TemplateSource::Body);
}
