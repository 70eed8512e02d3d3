//! The sizes and batches of the groups, which are valid for one update only.

use std::collections::BTreeMap;

use starburst_schema::fields::ec2;
use starburst_schema::{DerivedParameter as Parameter, Role};

use crate::cluster::api::Prior;
use crate::cluster::api::state::ClusterState;
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::plan::rolls;
use crate::cluster::stack_groups;
use crate::cluster::workers::owner::Owner;
use crate::failure::Failure;
use crate::ports::{Ports, Stack};

/// Returns them for a repair. After a restart, the stack's would replace all nodes at once, and after a resize they
/// would remove workers.
pub async fn current(ports: Ports<'_>, prior: &Prior, stack: &Stack) -> Result<BTreeMap<String, String>, Failure> {
    let (owner, deployed) = (Owner::of(&prior.inputs), inputs_of(stack));
    let count = match stack_groups::workers(ports, stack).await? {
        Some(group) if group.desired > 0 || owner != Owner::Program => owner.within(group.desired.max(1)),
        _ => rolls::nodes(Role::Worker, &deployed),
    };
    let version = prior.private_state.template_version;
    let workers = rolls::batches_of(Role::Worker, &prior.inputs, version, count, false);
    let coordinators =
        rolls::batches_of(Role::Coordinator, &prior.inputs, version, rolls::nodes(Role::Coordinator, &deployed), false);
    let maximum = stack.parameters.get(Parameter::WorkersMaximum.name()).and_then(|text| text.parse().ok());
    let numbers = [
        (Parameter::WorkersMaximum, workers.max.max(maximum.unwrap_or(0))),
        (Parameter::WorkersBatchSize, workers.batch),
        (Parameter::WorkersMinInService, workers.in_service),
        (Parameter::CoordinatorsBatchSize, coordinators.batch),
        (Parameter::CoordinatorsMinInService, coordinators.in_service),
    ];
    let mut changed =
        BTreeMap::from(numbers.map(|(parameter, number)| (parameter.name().to_owned(), number.to_string())));
    changed.extend(ec2::WORKER_COUNT.parameter.map(|parameter| (parameter.name.to_owned(), count.to_string())));
    Ok(changed)
}

/// Records the update that stored them, so that neither it nor the new maximum counts as drift.
pub fn record(state: &mut ClusterState, repaired: &Stack) {
    state.last_update = repaired.updated;
    let maximum = repaired.parameters.get_key_value(Parameter::WorkersMaximum.name());
    state.derived.extend(maximum.map(|(name, value)| (name.clone(), value.clone())));
}
