//! Recreates deleted resources. That comes before the update, which would fail on them.

use std::collections::BTreeMap;

use starburst_schema::fields::ec2;
use starburst_schema::node_groups::NodeGroup;
use starburst_schema::{DerivedParameter as Parameter, Effect, FIELDS, NODE_GROUPS};

use super::drift_change_set::DriftChangeSet;
use super::undo_log::{End, UndoLog};
use super::{Checked, DEFAULT_TIMEOUT, checked, live_values, operation, roll_parameters, stack_is_gone};
use crate::cluster::api::{Context, Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::interruption::{interrupted, unless_cancelled};
use crate::cluster::observe::read::existing_stack;
use crate::cluster::plan::repair::QUERY_GROUPS;
use crate::cluster::plan::{plan, repair, rolls};
use crate::cluster::request::builder::{self, RequestBuilder};
use crate::cluster::request::deployed;
use crate::failure::Failure;
use crate::ports::{OnFailure, ParameterValue, Ports, Stack, StackRequest, until_cancelled};
use crate::stack::status::StackStatus;
use crate::stack::{self, ChangeSetUse, Goal, OnConflict, Operation, StopWhenReady};
use crate::time::Timestamp;

/// Returns the repaired cluster with its new outputs, if the last refresh found deleted resources.
///
/// # Errors
/// The repair failed or was interrupted. The client's state needs no record of that: the next run repeats these steps.
pub async fn run(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &Plan,
    deadline: Option<Timestamp>,
) -> Result<Option<Prior>, Failure> {
    if repair::planned(prior, inputs, plan).is_none_or(|repair| repair.deleted.is_empty()) {
        return Ok(None);
    }
    let Context { ports, requester, timeout, .. } = context;
    let Checked { request, versions, facts, .. } =
        unless_cancelled(ports, checked(context, prior, inputs, plan.clone())).await?;
    let builder = RequestBuilder { context, prior: Some(prior), inputs, plan, facts: &facts, scaled: None };
    let configuration = unless_cancelled(ports, new_configuration(builder, prior)).await?;
    let main =
        operation(requester, inputs, Goal::Update, Some(prior), Some(request), timeout.unwrap_or(DEFAULT_TIMEOUT));
    // The old stack policy may forbid the repair.
    let undo_log = UndoLog::prepare(ports, prior, inputs, None, versions).await?;
    let repaired = until_cancelled(ports, revert_all(ports, prior, inputs, &main, configuration, deadline)).await;
    undo_log.undo(End::NotStarted).await;
    repaired
        .ok_or_else(|| interrupted("the run was cancelled while drift was repaired; the next run continues"))?
        .map(Some)
}

/// Returns the parameters of an update that changes only the script, folders and properties, if coordinators or workers
/// were deleted. The cluster is down then, so the other group may as well be replaced at once.
async fn new_configuration(update: RequestBuilder<'_>, prior: &Prior) -> Result<BTreeMap<String, String>, Failure> {
    if !repair::brings_configuration(&prior.private_state.repair, update.plan) {
        return Ok(BTreeMap::new());
    }
    let mut inputs = prior.inputs.clone();
    for field in repair::CONFIGURATION {
        inputs.set(field, update.inputs.written(field).clone());
    }
    let plan = plan(Some(prior), &inputs);
    let (request, _) = RequestBuilder { inputs: &inputs, plan: &plan, ..update }.draft().await?;
    let own = repair::CONFIGURATION.iter().filter_map(|field| Some(field.parameter?.name));
    let names = own.chain([Parameter::CoordinatorReads.name(), Parameter::WorkerReads.name()]);
    Ok(texts(&request, names))
}

/// Returns the values of these parameters. A request leaves out the empty ones.
fn texts<'a>(request: &StackRequest, names: impl Iterator<Item = &'a str>) -> BTreeMap<String, String> {
    let text = |name: &str| match request.parameters.get(name) {
        Some(ParameterValue::Text(text)) => Some((name.to_owned(), text.clone())),
        Some(_) => None,
        None => Some((name.to_owned(), String::new())),
    };
    names.filter_map(text).collect()
}

/// Reverts all drift with the stack's own values, except for `configuration`. `main` is the update that follows.
async fn revert_all(
    ports: Ports<'_>,
    prior: &Prior,
    inputs: &Inputs,
    main: &Operation,
    configuration: BTreeMap<String, String>,
    deadline: Option<Timestamp>,
) -> Result<Prior, Failure> {
    let Some(sent) = main.request.clone() else { return Ok(prior.clone()) };
    let options = options_of_repair(sent);
    let stack = ready_stack(ports, &prior.id, main, &options).await?;
    let early =
        Vec::from_iter(early_parameters(prior, inputs).filter_map(|name| match options.parameters.get(name)? {
            ParameterValue::Text(text) => Some((name.to_owned(), text.clone())),
            _ => None,
        }));
    let mut with_early = stack.clone();
    with_early.parameters.extend(early.clone());
    let mut changed = roll_parameters::current(ports, prior, &with_early).await?;
    changed.extend(builder::client_address(prior).map(|address| (Parameter::ClientAddress.name().to_owned(), address)));
    changed.extend(early);
    changed.extend(live_values::parameters(ports, prior, &stack).await?);
    let mut state = prior.private_state.clone();
    if !configuration.is_empty() {
        state.repair.replaced_groups.extend(QUERY_GROUPS.map(str::to_owned));
    }
    changed.extend(configuration);
    // In the oldest templates, the launch templates share the volumes' key. The upgrade has announced new nodes.
    if ec2::KMS_KEY_ID.parameter.is_some_and(|key| changed.contains_key(key.name)) {
        state.repair.replaced_groups.extend(NODE_GROUPS.iter().map(|group| group.logical_id.to_owned()));
    }
    let request = deployed::with_parameters(ports, prior, &stack, options, changed).await?;
    DriftChangeSet { ports, inputs: &prior.inputs, stack: &stack, request: Some(&request), deadline }
        .run(&mut state)
        .await?;
    let stack = current_stack(ports, &prior.id).await?;
    roll_parameters::record(&mut state, &stack);
    let outputs = super::applied(ports, &prior.inputs, &state, &stack).await.outputs;
    Ok(Prior { outputs, private_state: state, ..prior.clone() })
}

/// Returns the options of an update's request for its repair. Express mode would not wait for new nodes.
pub fn options_of_repair(update: StackRequest) -> StackRequest {
    StackRequest { express: false, on_failure: OnFailure::Rollback, ..update }
}

pub async fn current_stack(ports: Ports<'_>, id: &str) -> Result<Stack, Failure> {
    existing_stack(ports, id).await?.ok_or_else(stack_is_gone)
}

/// Waits for a running operation, such as the repair of a killed run, and completes a failed rollback.
async fn ready_stack(ports: Ports<'_>, id: &str, main: &Operation, options: &StackRequest) -> Result<Stack, Failure> {
    let stack = current_stack(ports, id).await?;
    if StackStatus::from(stack.status.as_str()).is_ready() {
        return Ok(stack);
    }
    let operation = Operation {
        request: Some(deployed::unchanged(&stack, options.clone())),
        stops_when_ready: StopWhenReady::Always,
        on_conflict: OnConflict::Wait,
        change_set: ChangeSetUse::No,
        counters: [].into(),
        ..main.clone()
    };
    stack::run(ports, operation).await.failure().cloned().map_or(Ok(()), Err)?;
    current_stack(ports, id).await
}

/// Returns the parameters that get the update's value already. A drifted value that the program has adopted must not be
/// reverted in between. And the old instance type or image of a deleted group may no longer launch.
fn early_parameters(prior: &Prior, inputs: &Inputs) -> impl Iterator<Item = &'static str> {
    let state = &prior.private_state;
    let adopted = FIELDS.iter().filter(|field| {
        field.effect == Effect::InPlace
            && state.drifted_inputs.contains_key(field.path)
            && prior.inputs.value(field) == inputs.value(field)
    });
    let is_gone = |group: &NodeGroup| {
        state.repair.deleted.contains(group.logical_id) || !state.versions.contains_key(group.logical_id)
    };
    let has_own_image = move |group: &NodeGroup| {
        NODE_GROUPS.iter().filter(|other| other.image_parameter == group.image_parameter).all(is_gone)
    };
    let deleted = NODE_GROUPS.iter().filter(move |group| {
        state.repair.deleted.contains(group.logical_id) && has_own_image(group) && rolls::nodes(group.role, inputs) > 0
    });
    let of_groups = deleted.flat_map(|group| {
        let instance_type = group.instance_type.parameter.map(|parameter| parameter.name);
        instance_type.into_iter().chain([group.image_parameter])
    });
    adopted.filter_map(|field| Some(field.parameter?.name)).chain(of_groups)
}
