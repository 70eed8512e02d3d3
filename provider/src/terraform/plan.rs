//! PlanResourceChange. Planning is deterministic, so the plan that the client repeats during an apply matches the one
//! that the user reviewed.

use std::collections::BTreeSet;

use starburst_core::cluster::guard::{self, PlannedFiles, Successor};
use starburst_core::cluster::{
    self, Context, Inputs, Pending, Plan, PreviewUse, Previewed, Prior, Replaces, Requester,
};
use starburst_core::failure::{Failure, Message, Violation};
use starburst_core::path::Path;
use starburst_core::time::Millis;
use starburst_core::value::Value;
use starburst_schema::codes::input::UNREADABLE_FILE;

use super::planned::StatePlanner;
use super::provider::{Operation, Provider};
use super::values::encode::encode;
use super::values::private::{Planned, Private};
use super::values::shapes::CLUSTER;
use super::values::{diagnostics, private, tree};
use super::wire::diagnostic::Severity;
use super::wire::{Diagnostic, plan_resource_change as wire};
use super::{check, duplicates, identity, request, warnings};

type Diagnostics = Vec<Diagnostic>;

/// Plans a change. All failures are reported as diagnostics.
pub async fn plan(provider: &Provider, request: wire::Request) -> wire::Response {
    match try_plan(provider, &request).await {
        Ok(response) => response,
        Err(diagnostics) => {
            // The client ignores the planned state after an error, but still requires one.
            let planned_state = request.prior_state.clone();
            wire::Response { planned_state, planned_private: request.prior_private, diagnostics, ..Default::default() }
        }
    }
}

async fn try_plan(provider: &Provider, request: &wire::Request) -> Result<wire::Response, Diagnostics> {
    let object = |value| diagnostics::decoded(value, &CLUSTER);
    let stored = object(request.prior_state.as_ref())?;
    if object(request.proposed_new_state.as_ref())?.is_none() {
        // Reject private state from a newer plugin now rather than during the apply.
        if let (Some(stored), Ok(private)) = (&stored, Private::parse(&request.prior_private)) {
            request::prior(stored, &private, None)?;
        }
        return Ok(plan_destroy(provider, stored.as_ref(), request));
    }
    let config = object(request.config.as_ref())?.unwrap_or_default();
    let private = private::parse(&request.prior_private)?;
    let prior = stored.as_ref().map(|stored| request::prior(stored, &private, Some(&config))).transpose()?;
    let deferred = request::deferred(provider, request.client_capabilities.as_ref());
    if deferred.is_none()
        && prior.as_ref().is_some_and(|prior| private.record.is_none() && prior.inputs.stack_name().is_none())
    {
        let detail = "After a move or an import, the state has only the stack's ID, so this plan would replace the cluster. \
                      Plan once without `-refresh=false`, and with known provider settings.";
        return Err(vec![diagnostics::error("The cluster needs a refresh", detail)]);
    }
    check::empty_secrets(&config, stored.as_ref())?;
    let inputs = tree::inputs(&config, &CLUSTER);
    let checked = check::checked(provider, inputs, prior.as_ref().map(|prior| &prior.inputs)).await;
    let errors = checked.errors();
    if !errors.is_empty() {
        return Err(diagnostics::violations(&errors, &CLUSTER));
    }
    let change = provider.session.plan(prior.as_ref(), &checked.inputs);
    if let Some(prior) = &prior {
        provider.run().record_apply(&prior.id, &private.apply);
    }
    let resumes = prior.as_ref().is_some_and(Prior::has_pending_operation);
    let timeout = request::timeout(&config, if prior.is_some() { "update" } else { "create" })?;
    // The client plans again during the apply. With create_before_destroy, an error in that plan would leave the old
    // cluster to be destroyed by the next run, whereas an error in the apply itself restores it.
    let replaced_stack = private.planned.as_ref().and_then(|planned| planned.stack.clone());
    let forced = replaced_stack.as_ref().filter(|_| prior.is_none()).and_then(|id| provider.run().kept.remove(id));
    let replaced_stack = replaced_stack.or(duplicates::record(
        &mut provider.run(),
        prior.as_ref(),
        &private.origin(),
        &checked.inputs,
        &change,
    )?);
    if provider.session.is_unknown() && deferred.is_none() && (forced.is_some() || !change.replace.is_empty()) {
        return Err(vec![diagnostics::violation(&guard::unchecked_replacement(), &CLUSTER)]);
    }
    let usage = provider.preview_use(prior.as_ref().map_or("", |prior| prior.id.as_str()));
    let replaces = replaced_stack.map_or(Replaces::Unknown, |stack| Replaces::Only(BTreeSet::from([stack])));
    let options = PreviewOptions { timeout, replaces, forced, usage };
    let only_warns = change.upgrades_for_repair() || change.pending.contains(&Pending::Loss);
    let (previewed, refusals) = match preview(provider, prior.as_ref(), &checked.inputs, &change, options).await {
        // A destroy starts with this plan, and needs neither an upgrade nor a recovery. An apply is still refused.
        Err(errors) if only_warns && usage != PreviewUse::Again => (None, errors),
        Err(mut found) => {
            diagnostics::name_stack(&mut found, &checked.inputs, prior.as_ref().map(|prior| prior.id.as_str()));
            return Err(found);
        }
        Ok(previewed) => (previewed, Vec::new()),
    };
    let planner = StatePlanner {
        config: &config,
        prior: stored.as_ref(),
        inputs: &checked.inputs,
        plan: &change,
        predicted: previewed.as_ref().map(|previewed| &previewed.outputs),
        resumes,
    };
    let state = planner.state(&CLUSTER);
    let planned = Planned {
        stack: prior.as_ref().map(|prior| prior.id.clone()),
        left_out: tree::left_out(&config, &state, &CLUSTER),
        successor: Successor::of(&checked.inputs),
    };
    // Prefer the preview's plan: if operators manage the group's size, only AWS has the counts for a rolling update.
    let mut found =
        warnings::diagnostics(previewed.as_ref().map_or(&change, |previewed| &previewed.plan), prior.is_some());
    found.extend(refusals.into_iter().filter(|one| one.severity() == Severity::Error).map(|error| Diagnostic {
        severity: Severity::Warning.into(),
        summary: format!("An apply would be refused: {}", error.summary),
        ..error
    }));
    let mut of_files = Vec::from_iter(checked.violations.iter().filter(|one| *one.code == UNREADABLE_FILE).cloned());
    if usage == PreviewUse::Again && prior.is_some() && of_files.is_empty() {
        let changed = private.refreshed_files.changed_in(&PlannedFiles::of(&checked.inputs));
        of_files.extend(changed.into_iter().map(changed_since_refresh));
    }
    found.extend(diagnostics::violations(&of_files, &CLUSTER));
    found.extend(check::half_of_key_pair(&config, stored.as_ref()).filter(|_| change.replace.is_empty()));
    diagnostics::name_stack(&mut found, &checked.inputs, prior.as_ref().map(|prior| prior.id.as_str()));
    Ok(wire::Response {
        planned_state: Some(encode(Some(&state), &CLUSTER)),
        requires_replace: change
            .replace
            .iter()
            .filter(|_| stored.is_some())
            .map(|path| diagnostics::attribute_path(path, &CLUSTER))
            .collect(),
        planned_private: Private { planned: Some(planned), ..private.clone() }.to_bytes(),
        diagnostics: found,
        planned_identity: identity::from_id(state.at(&Path::root().key("id"))),
        deferred,
        ..Default::default()
    })
}

/// Explains the error with which the client refuses the apply. It is a warning, because `plan -refresh=false` sends the
/// same request.
fn changed_since_refresh(changed: Violation) -> Violation {
    let message = Message::new("the content has changed since the last refresh");
    let instead = Message::new("if the apply stops with \"inconsistent final plan\", this is the cause: ");
    Violation::warning(changed.code, changed.path, message, instead.then(changed.instead))
}

/// Plans a destroy. The planned state is null; a warning is added if the stack will be kept.
fn plan_destroy(provider: &Provider, stored: Option<&Value>, request: &wire::Request) -> wire::Response {
    let id = stored.and_then(|stored| stored.at(&Path::root().key("id")).as_text()).unwrap_or_default();
    let mut planned_private = request.prior_private.clone();
    let (mut superseded, mut origin) = (false, Private::default().origin());
    if let Ok(private) = Private::parse(&request.prior_private) {
        provider.run().record_apply(id, &private.apply);
        origin = private.origin();
        superseded = private.superseded || provider.run().is_superseded(id, &private.apply);
        // A crash in an apply leaves its plan in the state.
        if superseded != private.superseded || private.planned.is_some() {
            planned_private = Private { superseded, ..private.without_plan() }.to_bytes();
        }
    }
    let detail = "The stack now belongs to the replacement object; this object is only removed from the state.";
    let found = if superseded {
        Some(diagnostics::warning("The stack will not be deleted", detail))
    } else {
        duplicates::record_destroy(&mut provider.run(), id, &origin)
    };
    wire::Response {
        planned_state: Some(encode(None, &CLUSTER)),
        planned_private,
        diagnostics: found.into_iter().collect(),
        ..Default::default()
    }
}

struct PreviewOptions {
    timeout: Option<Millis>,
    replaces: Replaces,
    /// The cluster that this create replaces because of `-replace` or `replace_triggered_by`.
    forced: Option<Prior>,
    usage: PreviewUse,
}

/// Runs the checks that need AWS, unless nothing changes or the provider configuration is still unknown. The results
/// become diagnostics; only values derived from the inputs go into the planned state.
async fn preview(
    provider: &Provider,
    prior: Option<&Prior>,
    inputs: &Inputs,
    change: &Plan,
    PreviewOptions { timeout, replaces, forced, usage }: PreviewOptions,
) -> Result<Option<Previewed>, Diagnostics> {
    let to_diagnostics = |failure: Failure| diagnostics::failure(&failure, &CLUSTER);
    let offline = guard::offline(inputs, change);
    if prior.is_some() && change.is_empty() || provider.session.is_unknown() {
        return offline.map(|()| None).map_err(to_diagnostics);
    }
    let operation =
        provider.operation(inputs).await.map_err(|failure| to_diagnostics(offline.err().unwrap_or(failure)))?;
    operation.hide_secrets_of(inputs);
    let ports = operation.ports();
    let requester = Requester { replaces, ..provider.requester(inputs) };
    let replaced = forced.as_ref().or(prior.filter(|_| !change.replace.is_empty()));
    let old = match replaced {
        Some(prior) => Some(provider.operation(&prior.inputs).await.map_err(to_diagnostics)?),
        None => None,
    };
    let context = Context::new(ports, &requester, operation.connection.settings()).within(timeout);
    let new_clusters = &match prior {
        None => provider.session.add_new_cluster(&operation.stack_name(inputs), inputs).await,
        Some(_) => Vec::new(),
    };
    let context = Context { prior_ports: old.as_ref().map_or(ports, Operation::ports), new_clusters, ..context };
    if let Some(prior) = &forced {
        // Of this second plan, the client shows only errors.
        cluster::preview_forced_replacement(context, prior, inputs).await.map_err(to_diagnostics)?;
    }
    let previewed = cluster::preview(context, prior, inputs, usage).await;
    let mut previewed = previewed.map_err(to_diagnostics)?;
    if usage == PreviewUse::Again && prior.is_some() {
        previewed.plan.notes.remove_repeated();
    }
    Ok(Some(previewed))
}
