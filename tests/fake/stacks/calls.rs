//! CreateStack, UpdateStack and DeleteStack: validates the request and starts the operation.

use super::checks::{self, flag, get, list};
use super::{Config, Kind, Operation, Stack, engine, events, plan};
use crate::early_validation::{self, Finding};
use crate::error::{Answer, ApiError};
use crate::intrinsics::text;
use crate::settings::Opposite;
use crate::state::{AccountRegion, Region, State};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// CreateStack.
pub fn create(w: &mut State, place: &AccountRegion, params: &Value) -> Answer {
    let name = get(params, "StackName");
    checks::name(&name)?;
    if let Some(arn) = checks::find(w.region(place), &name) {
        let review = w.stack(&arn).is_some_and(|s| s.status == "REVIEW_IN_PROGRESS");
        if !review {
            if checks::token(w, &arn, params, "CreateStack")? {
                return Ok(answer(w, &arn));
            }
            return Err(ApiError::new(400, "AlreadyExistsException", format!("Stack [{name}] already exists")));
        }
    }
    let has_choice = params.get("OnFailure").is_some() && params.get("DisableRollback").is_some();
    if has_choice {
        return Err(ApiError::validation("You can specify either DisableRollback or OnFailure, but not both."));
    }
    checks::role(w, &get(params, "RoleARN"))?;
    checks::triggers(params)?;
    let config = checks::config(w, place, params, None)?;
    let arn = match checks::find(w.region(place), &name) {
        Some(arn) => {
            obsolete(w, &arn, "");
            arn
        }
        None => insert(w, place, &name)?,
    };
    let findings = if flag(params, "DisableValidation") { Vec::new() } else { refusals_of_new(w, &arn, &config) };
    start_create(w, &arn, config, params, findings)
}

/// Marks every change set except `but` as obsolete.
pub fn obsolete(w: &mut State, arn: &str, but: &str) {
    let Some(stack) = w.stack(arn) else { return };
    for set in stack.change_sets.values_mut() {
        if set.name != but && set.execution == "AVAILABLE" {
            set.execution = "OBSOLETE".into();
        }
    }
}

/// Adds a stack that has no template or status yet, and returns its ARN.
pub fn insert(w: &mut State, place: &AccountRegion, name: &str) -> Result<String, ApiError> {
    let living = w.region(place).stacks.values().filter(|s| s.status != "DELETE_COMPLETE").count();
    if living >= w.settings.stack_quota {
        let text = format!("Limit for stack has been exceeded: {}", w.settings.stack_quota);
        return Err(ApiError::new(400, "LimitExceededException", text));
    }
    let id = w.ids.uuid();
    let arn = place.arn("cloudformation", &format!("stack/{name}/{id}"));
    let stack = Stack {
        arn: arn.clone(),
        name: name.to_owned(),
        place: place.clone(),
        status: String::new(),
        reason: None,
        created: w.now,
        updated: None,
        deleted: None,
        config: Config::default(),
        role_arn: None,
        notification_arns: Vec::new(),
        rollback: json!({}),
        disable_rollback: false,
        findings: Default::default(),
        on_failure_do_nothing: false,
        timeout: None,
        protected: false,
        express: false,
        stale: None,
        policy: None,
        outputs: Vec::new(),
        resources: BTreeMap::new(),
        events: Vec::new(),
        operation: None,
        last_failed: None,
        operations: Vec::new(),
        change_sets: BTreeMap::new(),
        tokens: Vec::new(),
        drift: None,
        parent: None,
    };
    w.region(place).stacks.insert(arn.clone(), stack);
    Ok(arn)
}

/// Starts the creation of an empty stack. `findings` come from early validation.
pub fn start_create(w: &mut State, arn: &str, config: Config, params: &Value, findings: Vec<Finding>) -> Answer {
    let mut operation = operation(w, Kind::Create, params);
    operation.disable_rollback |= flag(params, "DisableRollback");
    express(&mut operation, params);
    if params.get("OnFailure").is_some() {
        operation.on_failure = get(params, "OnFailure");
    }
    operation.refused = refused(&config);
    operation.findings = findings;
    let Some(stack) = w.stack(arn) else { return Err(ApiError::validation("Stack vanished")) };
    stack.config = config;
    stack.disable_rollback = operation.disable_rollback;
    stack.express = operation.express;
    stack.on_failure_do_nothing = operation.on_failure == "DO_NOTHING";
    stack.timeout = get(params, "TimeoutInMinutes").parse().ok();
    stack.protected = flag(params, "EnableTerminationProtection");
    options(stack, params);
    checks::accept_token(stack, params, "CreateStack");
    let timeout = stack.timeout;
    match engine::apply_nodes(w, arn) {
        Ok(nodes) => operation.nodes = nodes,
        Err(text) => {
            w.region(&AccountRegion::of_arn(arn)).stacks.remove(arn);
            return Err(ApiError::validation(text));
        }
    }
    let id = operation.id.clone();
    engine::begin(w, arn, operation, "CREATE_IN_PROGRESS", "User Initiated");
    if let Some(minutes) = timeout {
        let arn = arn.to_owned();
        w.after(minutes * 60_000, move |w| {
            let on =
                w.stack(&arn).and_then(|s| s.operation.as_ref()).is_some_and(|o| o.id == id && o.kind == Kind::Create);
            if on {
                engine::cancel_running(w, &arn);
                engine::roll_back(w, &arn, Some("Stack creation time exceeded the specified timeout. "));
            }
        });
    }
    Ok(answer(w, arn))
}

/// Settings that create and update share.
pub fn options(stack: &mut Stack, params: &Value) {
    if params.get("RoleARN").is_some() {
        stack.role_arn = Some(get(params, "RoleARN"));
    }
    if params.get("NotificationARNs").is_some() {
        stack.notification_arns = list(params, "NotificationARNs");
    }
    if let Some(new) = params.get("RollbackConfiguration").filter(|v| v.is_object()) {
        let kept = stack.rollback.get("RollbackTriggers").cloned();
        stack.rollback = new.clone();
        if let (None, Some(kept), Some(map)) = (new.get("RollbackTriggers"), kept, stack.rollback.as_object_mut()) {
            map.insert("RollbackTriggers".into(), kept);
        }
    }
    if params.get("StackPolicyBody").is_some() {
        stack.policy = Some(get(params, "StackPolicyBody"));
    }
}

/// Applies express mode, in which rollback is off by default.
fn express(operation: &mut Operation, params: &Value) {
    let deployment = params.get("DeploymentConfig").cloned().unwrap_or_default();
    operation.express = get(&deployment, "Mode") == "EXPRESS";
    if operation.express {
        operation.disable_rollback = get(&deployment, "DisableRollback") != "false";
    }
}

/// Returns a fresh operation with the token of the call.
pub fn operation(w: &mut State, kind: Kind, params: &Value) -> Operation {
    let token = get(params, "ClientRequestToken");
    Operation::new(kind, w.ids.uuid(), (!token.is_empty()).then_some(token))
}

/// StackId and the latest OperationId.
pub fn answer(w: &mut State, arn: &str) -> Value {
    let operation = w.stack(arn).and_then(|s| s.operations.last().map(|o| o.0.clone()));
    json!({ "StackId": arn, "OperationId": operation })
}

/// Refuses an update in a status that does not accept one.
pub fn may_update(stack: &Stack, disable_rollback: bool) -> Result<(), ApiError> {
    let status = stack.status.as_str();
    if status == "CREATE_FAILED" && stack.on_failure_do_nothing {
        return Err(ApiError::validation(
            "This stack cannot be updated from [CREATE_FAILED] state because it contains [on-failure: DO_NOTHING]. Please use disable-rollback option instead during stack creation.",
        ));
    }
    if matches!(status, "UPDATE_FAILED" | "CREATE_FAILED") {
        if disable_rollback {
            return Ok(());
        }
        return Err(ApiError::validation(format!(
            "This stack is currently in a non-terminal [{status}] state. To update the stack from this state, please use the disable-rollback parameter with update-stack API. To rollback to the last known good state, use the rollback-stack API"
        )));
    }
    let good = matches!(
        status,
        "CREATE_COMPLETE"
            | "UPDATE_COMPLETE"
            | "UPDATE_ROLLBACK_COMPLETE"
            | "IMPORT_COMPLETE"
            | "IMPORT_ROLLBACK_COMPLETE"
    );
    if good {
        return Ok(());
    }
    Err(ApiError::validation(format!("Stack:{} is in {status} state and can not be updated.", stack.arn)))
}

/// UpdateStack.
pub fn update(w: &mut State, place: &AccountRegion, params: &Value) -> Answer {
    let name = get(params, "StackName");
    let missing = || ApiError::validation(format!("Stack [{name}] does not exist"));
    let arn = checks::find(w.region(place), &name).ok_or_else(missing)?;
    if checks::token(w, &arn, params, "UpdateStack")? {
        return Ok(answer(w, &arn));
    }
    let mut stack = w.stack(&arn).ok_or_else(missing)?.clone_without_history();
    if w.settings.does(Opposite::HiddenValuesAreLost) {
        stack.config.parameters.values_mut().filter(|one| one.no_echo).for_each(|one| one.given.clear());
    }
    may_update(&stack, flag(params, "DisableRollback"))?;
    checks::role(w, &get(params, "RoleARN"))?;
    checks::triggers(params)?;
    let config = checks::config(w, place, params, Some(&stack))?;
    if let Some(text) = checks::retyped(&stack, &config) {
        return Err(ApiError::validation(text));
    }
    let changes = plan::changes(w, &stack, &config).map_err(ApiError::validation)?;
    let is_metadata = |change: &plan::Change| change.properties.iter().all(|(name, ..)| name == "Metadata");
    let is_ignored = w.settings.does(Opposite::MetadataIsNoChange) && changes.iter().all(is_metadata);
    if is_ignored || has_nothing_to_do(w, &stack, &config, &changes) {
        return Err(ApiError::validation("No updates are to be performed."));
    }
    let findings = match flag(params, "DisableValidation") {
        true => Vec::new(),
        false => early_validation::refusals(w, place, &config, &changes),
    };
    start_update(w, &arn, config, params, "UpdateStack", findings)
}

/// Starts an accepted update. `findings` come from early validation.
pub fn start_update(
    w: &mut State,
    arn: &str,
    config: Config,
    params: &Value,
    call: &str,
    findings: Vec<Finding>,
) -> Answer {
    let mut operation = operation(w, Kind::Update, params);
    operation.disable_rollback = flag(params, "DisableRollback");
    express(&mut operation, params);
    operation.refused = refused(&config);
    operation.findings = findings;
    let during = get(params, "StackPolicyDuringUpdateBody");
    let (now, keeps_time) = (w.now, w.settings.does(Opposite::UpdateTimeStays));
    let Some(stack) = w.stack(arn) else { return Err(ApiError::validation("Stack vanished")) };
    // A policy sent with the update applies only to later updates.
    operation.policy = if during.is_empty() { stack.policy.clone() } else { Some(during) };
    if let Some(policy) = &operation.policy {
        let goes = |one: &&super::Resource| !config.template.section("Resources").contains_key(&one.logical);
        let denied = stack.resources.values().filter(goes).find_map(|one| checks::denied(policy, "Update:Delete", one));
        operation.refused = operation.refused.or(denied);
    }
    operation.previous = Some(std::mem::replace(&mut stack.config, config));
    stack.updated = stack.updated.filter(|_| keeps_time).or(Some(now));
    stack.disable_rollback = operation.disable_rollback;
    stack.express = operation.express;
    options(stack, params);
    checks::accept_token(stack, params, call);
    match engine::apply_nodes(w, arn) {
        Ok(nodes) => operation.nodes = nodes,
        Err(text) => {
            if let (Some(stack), Some(previous)) = (w.stack(arn), operation.previous) {
                stack.config = previous;
            }
            return Err(ApiError::validation(text));
        }
    }
    obsolete(w, arn, "");
    engine::begin(w, arn, operation, "UPDATE_IN_PROGRESS", "User Initiated");
    Ok(answer(w, arn))
}

/// DeleteStack.
pub fn delete(w: &mut State, place: &AccountRegion, params: &Value) -> Answer {
    let name = get(params, "StackName");
    let Some(arn) = checks::find(w.region(place), &name) else { return Ok(json!({})) };
    if checks::token(w, &arn, params, "DeleteStack")? {
        return Ok(json!({}));
    }
    let Some(stack) = w.stack(&arn) else { return Ok(json!({})) };
    let status = stack.status.clone();
    if matches!(status.as_str(), "DELETE_COMPLETE" | "DELETE_IN_PROGRESS") {
        return Ok(json!({}));
    }
    if stack.protected {
        return Err(ApiError::validation(format!(
            "Stack [{}] cannot be deleted while TerminationProtection is enabled",
            stack.name
        )));
    }
    let creating = status == "CREATE_IN_PROGRESS";
    if stack.is_in_progress() && !creating {
        return Err(ApiError::validation(format!("Stack [{arn}] cannot be deleted while in status {status}")));
    }
    let retain = list(params, "RetainResources");
    if !retain.is_empty() {
        let failed = |id: &String| stack.resources.get(id).is_some_and(|r| r.status == "DELETE_FAILED");
        if status != "DELETE_FAILED" {
            return Err(ApiError::validation(format!(
                "Invalid operation on stack [{}]. RetainResources can be specified only for stacks in the DELETE_FAILED state.",
                stack.arn
            )));
        }
        if !retain.iter().all(failed) {
            return Err(ApiError::validation(
                "The specified resources to retain must be in a valid state. Do not specify resources that are in the DELETE_COMPLETE state.",
            ));
        }
    }
    checks::accept_token(stack, params, "DeleteStack");
    if let Some((export, other)) = export_in_use(w.region(place), &arn) {
        let mut operation = operation(w, Kind::Delete, params);
        let reason = format!("Delete canceled. Cannot delete export {export} as it is in use by {other}.");
        operation.canceled_delete = Some((status, reason));
        engine::begin(w, &arn, operation, "DELETE_IN_PROGRESS", "User Initiated");
        return Ok(json!({}));
    }
    if creating {
        engine::cancel_running(w, &arn);
    }
    let mut operation = operation(w, Kind::Delete, params);
    operation.retain = retain;
    operation.force = get(params, "DeletionMode") == "FORCE_DELETE_STACK";
    let Some(stack) = w.stack(&arn) else { return Ok(json!({})) };
    let victims = engine::existing(stack.resources.values());
    operation.nodes = engine::remove_nodes(victims, &dependencies(stack));
    obsolete(w, &arn, "");
    engine::begin(w, &arn, operation, "DELETE_IN_PROGRESS", "User Initiated");
    Ok(json!({}))
}

/// Returns the early validation errors for a new stack.
pub fn refusals_of_new(w: &mut State, arn: &str, config: &Config) -> Vec<Finding> {
    let Some(stack) = w.stack(arn).map(|stack| stack.clone_without_history()) else { return Vec::new() };
    let changes = plan::changes(w, &stack, config).unwrap_or_default();
    early_validation::refusals(w, &stack.place, config, &changes)
}

/// Returns an error that CloudFormation detects only after the operation has started.
fn refused(config: &Config) -> Option<String> {
    config.parameters.values().find_map(|parameter| parameter.gone.clone()).or_else(|| checks::output_attribute(config))
}

/// Returns whether an update to this configuration would do nothing; one that follows a failure always does something.
pub fn has_nothing_to_do(w: &mut State, stack: &Stack, config: &Config, changes: &[plan::Change]) -> bool {
    let retried = matches!(stack.status.as_str(), "UPDATE_FAILED" | "CREATE_FAILED");
    changes.is_empty() && !retried && !changes_outputs_or_policies(w, stack, config)
}

/// Returns whether an update changes outputs or the retention policies of resources.
pub fn changes_outputs_or_policies(w: &mut State, stack: &Stack, config: &Config) -> bool {
    let policies = |config: &Config| {
        let resources = config.template.section("Resources").iter();
        let policy = |one: &Value, name: &str| one.get(name).map(text).unwrap_or_else(|| "Delete".to_owned());
        resources
            .map(|(id, one)| (id.clone(), policy(one, "DeletionPolicy"), policy(one, "UpdateReplacePolicy")))
            .collect::<Vec<_>>()
    };
    let outputs = engine::outputs_of(config, stack, w.region(&stack.place));
    outputs.is_ok_and(|outputs| outputs != stack.outputs) || policies(config) != policies(&stack.config)
}

/// Returns an export of this stack that a live stack imports, and the importer's name.
fn export_in_use(region: &Region, arn: &str) -> Option<(String, String)> {
    let own: Vec<&String> =
        region.stacks.get(arn)?.outputs.iter().filter_map(|output| output.export.as_ref()).collect();
    imported_elsewhere(region, arn, &own)
}

/// Returns one of these exports that a live stack imports, and the importer's name.
pub fn imported_elsewhere(region: &Region, arn: &str, own: &[&String]) -> Option<(String, String)> {
    let others = region.stacks.values().filter(|stack| stack.arn != arn && stack.status != "DELETE_COMPLETE");
    let mut imports = others.filter(|_| !own.is_empty()).flat_map(|stack| {
        let evaluation = plan::Evaluation::new(&stack.config, stack, region);
        let mut names = Vec::new();
        imported(&stack.config.template.tree, &mut names);
        let names = names.into_iter().filter_map(move |name| evaluation.eval(name).ok()).map(|name| text(&name));
        names.map(|name| (name, stack.name.clone())).collect::<Vec<_>>()
    });
    imports.find(|(name, _)| own.contains(&name))
}

/// The arguments of every `Fn::ImportValue`.
fn imported<'a>(tree: &'a Value, names: &mut Vec<&'a Value>) {
    match tree {
        Value::Array(items) => items.iter().for_each(|item| imported(item, names)),
        Value::Object(map) => {
            names.extend(map.get("Fn::ImportValue"));
            map.values().for_each(|value| imported(value, names));
        }
        _ => {}
    }
}

/// Returns the dependencies according to the definitions that the resources were deployed with.
fn dependencies(stack: &Stack) -> BTreeMap<String, std::collections::BTreeSet<String>> {
    let mut all = stack.config.template.dependencies();
    for resource in stack.resources.values() {
        if !all.contains_key(&resource.logical) {
            let mut names = std::collections::BTreeSet::new();
            crate::template::references(&resource.definition, &mut names);
            all.insert(resource.logical.clone(), names);
        }
    }
    all
}

/// UpdateTerminationProtection.
pub fn protect(w: &mut State, place: &AccountRegion, params: &Value) -> Answer {
    let name = get(params, "StackName");
    let missing = || ApiError::validation(format!("Stack [{name}] does not exist"));
    let arn = checks::find(w.region(place), &name).ok_or_else(missing)?;
    let stack = w.stack(&arn).ok_or_else(missing)?;
    if stack.status.starts_with("DELETE_") && stack.status != "DELETE_FAILED" {
        let status = stack.status.clone();
        return Err(ApiError::validation(format!(
            "Termination protection cannot be changed for stack {arn} in status {status}"
        )));
    }
    stack.protected = flag(params, "EnableTerminationProtection");
    Ok(json!({ "StackId": arn }))
}

/// SetStackPolicy and GetStackPolicy.
pub fn policy(w: &mut State, place: &AccountRegion, params: &Value, set: bool) -> Answer {
    let name = get(params, "StackName");
    let missing = || ApiError::validation(format!("Stack: {name} does not exist"));
    let arn = checks::find(w.region(place), &name).ok_or_else(missing)?;
    let stack = w.stack(&arn).ok_or_else(missing)?;
    if !set {
        return Ok(json!({ "StackPolicyBody": stack.policy }));
    }
    if params.get("StackPolicyURL").is_some() && params.get("StackPolicyBody").is_some() {
        return Err(ApiError::validation("You cannot specify both StackPolicyURL and StackPolicyBody"));
    }
    let body = params.get("StackPolicyBody").map(text).unwrap_or_default();
    let everybody = |statement: &Value| statement.get("Principal").is_none_or(|principal| principal == "*");
    let is_policy = |policy: Value| {
        let statements = policy.get("Statement").and_then(Value::as_array);
        policy == json!({}) || statements.is_some_and(|statements| statements.iter().all(everybody))
    };
    if !serde_json::from_str::<Value>(&body).is_ok_and(is_policy) {
        return Err(ApiError::validation("Error validating stack policy: Invalid stack policy"));
    }
    stack.policy = Some(body);
    Ok(json!({}))
}

/// Puts a stack into REVIEW_IN_PROGRESS, as a CREATE change set does.
pub fn review(w: &mut State, arn: &str) {
    events::stack(w, arn, "REVIEW_IN_PROGRESS", "User Initiated");
}
