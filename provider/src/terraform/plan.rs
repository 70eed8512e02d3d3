//! PlanResourceChange: what a change does, as the state that it promises. The same request gives the same answer, so
//! that the plan which an apply makes again is the one that was shown.

use std::collections::BTreeSet;

use starburst_core::cluster::{self, Context, Inputs, Plan, PreviewUse, Previewed, Prior, Replaces, Requester};
use starburst_core::failure::{Failure, Severity};
use starburst_core::path::Path;
use starburst_core::time::Millis;
use starburst_core::value::Value;
use starburst_schema::Effect;
use starburst_schema::fields::ec2::WORKER_COUNT;

use super::planned::From;
use super::provider::Provider;
use super::values::encode::encode;
use super::values::private::{Planned, Private};
use super::values::shapes::CLUSTER;
use super::values::{diagnostics, private, tree};
use super::wire::Diagnostic;
use super::wire::plan_resource_change as wire;
use super::{asked, check, identity};

/// Headline of the one warning that a plan gives.
const WARNING: &str = "This plan takes nodes of the cluster out of service";
/// The same where no node goes, as far as that is known.
const TEMPLATE: &str = "What the template makes of this plan";
/// Headline over what a stack that is not ready means for the apply.
const STANDING: &str = "The stack is not ready";
/// Headline of what no attribute shows.
const TAGS: &str = "Default tags of the provider";
const LAUNCH_TAGS: &str = "Tags of the nodes";
/// Headline over prices or node-hours.
const COST: &str = "What the cluster costs";
/// Title of the lines about login and grants.
const ACCESS: &str = "Who gains and loses access";
/// Headline over the advice to add a catalog.
const NO_CATALOG: &str = "The cluster has no catalog";
/// Headline over what a change set does.
const CHANGE_SET: &str = "What CloudFormation will do";
/// Headline over what early validation, or the stack itself, says against it.
const CHANGE_SET_WARNING: &str = "About the change set";

/// Why a plan ends early: what the user reads.
type Refused = Vec<Diagnostic>;

/// Answers a request; whatever goes wrong is a diagnostic.
pub async fn plan(provider: &Provider, request: wire::Request) -> wire::Response {
    match planned(provider, &request).await {
        Ok(answer) => answer,
        Err(diagnostics) => {
            // A client that reads an error looks at nothing else, but wants an object all the same.
            let planned_state = request.prior_state.clone();
            wire::Response { planned_state, planned_private: request.prior_private, diagnostics, ..Default::default() }
        }
    }
}

async fn planned(provider: &Provider, request: &wire::Request) -> Result<wire::Response, Refused> {
    let object = |value| diagnostics::decoded(value, &CLUSTER);
    let stored = object(request.prior_state.as_ref())?;
    if object(request.proposed_new_state.as_ref())?.is_none() {
        // A newer record is refused now, and not only by the apply.
        if let (Some(stored), Ok(private)) = (&stored, Private::parse(&request.prior_private)) {
            asked::prior(stored, &private, None)?;
        }
        return Ok(destruction(provider, stored.as_ref(), request));
    }
    let config = object(request.config.as_ref())?.unwrap_or_default();
    let private = private::parse(&request.prior_private)?;
    let prior = stored.as_ref().map(|stored| asked::prior(stored, &private, Some(&config))).transpose()?;
    let inputs = tree::inputs(&config, &CLUSTER);
    let checked = check::checked(provider, inputs, prior.as_ref().map(|prior| &prior.inputs)).await;
    let errors = checked.errors();
    if !errors.is_empty() {
        return Err(diagnostics::violations(&errors, &CLUSTER));
    }
    let change = provider.session.plan(prior.as_ref(), &checked.inputs);
    if let Some(prior) = &prior {
        provider.run().made(&prior.id, &private.apply);
    }
    let resumes = prior.as_ref().is_some_and(Prior::is_under_way);
    let timeout = asked::timeout(&config, if prior.is_some() { "update" } else { "create" })?;
    // A client plans once more on its way to the apply. With create_before_destroy an error would then leave the old cluster
    // to be destroyed by the next run, while one of the apply itself gives it back.
    let handed_on = private.planned.as_ref().and_then(|planned| planned.stack.clone());
    let replaces = handed_on.map_or(Replaces::Unknown, |stack| Replaces::Only(BTreeSet::from([stack])));
    let looked = look(provider, prior.as_ref(), &checked.inputs, &change, (timeout, replaces)).await?;
    let from = From {
        config: &config,
        prior: stored.as_ref(),
        inputs: &checked.inputs,
        plan: &change,
        foreseen: looked.as_ref().map(|looked| &looked.outputs),
        resumes,
    };
    let state = from.state(&CLUSTER);
    let planned = Planned {
        stack: prior.as_ref().map(|prior| prior.id.clone()),
        left_out: tree::left_out(&config, &state, &CLUSTER),
    };
    // Where the size of the group is the operators', only AWS knows the numbers of a roll.
    let of_template = is_of_template(&change, prior.is_some());
    let mut found = warnings(looked.as_ref().map_or(&change, |looked| &looked.plan), of_template);
    if let Some(looked) = &looked {
        found.extend(diagnostics::notes(STANDING, looked.status_notice.as_slice()));
        found.extend(diagnostics::violations(&looked.warnings, &CLUSTER));
        found.extend(diagnostics::notes(CHANGE_SET, &looked.change_set.lines));
        found.extend(diagnostics::notes(CHANGE_SET_WARNING, &looked.change_set.warnings));
        found.extend(diagnostics::notes(NO_CATALOG, looked.no_catalog.as_slice()));
        found.extend(diagnostics::notes(COST, &looked.cost));
    }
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
        planned_identity: identity::of(state.at(&Path::root().key("id"))),
        deferred: asked::deferred(provider, request.client_capabilities.as_ref()),
        ..Default::default()
    })
}

/// Terraform asks for a plan of a destruction too; there is nothing to promise, but something to say where the stack
/// stays.
fn destruction(provider: &Provider, stored: Option<&Value>, request: &wire::Request) -> wire::Response {
    let id = stored.and_then(|stored| stored.at(&Path::root().key("id")).as_text()).unwrap_or_default();
    let mut planned_private = request.prior_private.clone();
    let mut superseded = false;
    if let Ok(private) = Private::parse(&request.prior_private) {
        provider.run().made(id, &private.apply);
        superseded = private.superseded || provider.run().is_superseded(id, &private.apply);
        if superseded && !private.superseded {
            planned_private = Private { superseded, ..private }.to_bytes();
        }
    }
    let stays = "The stack goes on as the object that took this one's place; the state forgets this one.";
    let told = superseded.then(|| diagnostics::warning("Nothing of the stack is deleted", stays));
    wire::Response {
        planned_state: Some(encode(None, &CLUSTER)),
        planned_private,
        diagnostics: told.into_iter().collect(),
        ..Default::default()
    }
}

/// Returns the rules and facts that need AWS, where something changes and AWS can be reached already. Their answers are
/// diagnostics; nothing of them but what follows from the inputs stands in the planned state.
async fn look(
    provider: &Provider,
    prior: Option<&Prior>,
    inputs: &Inputs,
    change: &Plan,
    (timeout, replaces): (Option<Millis>, Replaces),
) -> Result<Option<Previewed>, Refused> {
    let told = |failure: Failure| diagnostics::failure(&failure, &CLUSTER);
    cluster::refuse_errors(change).map_err(told)?;
    if prior.is_some() && change.is_empty() || provider.session.is_unknown() {
        return Ok(None);
    }
    let operation = provider.operation(inputs).await.map_err(told)?;
    operation.hide_secrets_of(inputs);
    let ports = operation.ports();
    let requester = Requester { replaces, ..provider.requester(inputs) };
    let usage = provider.preview_use(prior.map_or("", |prior| prior.id.as_str()));
    let context = Context::new(ports, &requester, operation.connection.settings()).within(timeout);
    let previewed = cluster::preview(context, prior, inputs, usage).await;
    let mut previewed = previewed.map_err(told)?;
    if usage == PreviewUse::Again && prior.is_some() {
        // What the apply will do was shown by the plan before.
        previewed.change_set.lines.clear();
        previewed.status_notice = None;
    }
    Ok(Some(previewed))
}

/// Returns whether what a plan does depends on a template: another version of the bundled one, or one of the user's.
fn is_of_template(change: &Plan, updates: bool) -> bool {
    let previewed = change.changes.iter().any(|change| change.effect == Effect::AsPreviewed);
    updates && previewed || change.template.is_custom()
}

/// Returns one warning, only when nodes roll, are replaced or go out of service, or when a template decides what
/// happens; and what the change itself is warned of.
fn warnings(change: &Plan, of_template: bool) -> Vec<Diagnostic> {
    let parks =
        change.changes.iter().any(|one| one.path == Path::from(&WORKER_COUNT) && one.after.as_integer() == Some(0));
    let disturbs = parks || !change.rolls.is_empty() || !change.restart.is_empty() || !change.replace.is_empty();
    let mut found = match (disturbs, of_template) {
        (true, _) => diagnostics::notes(WARNING, &change.notes),
        (false, true) => diagnostics::notes(TEMPLATE, &change.notes),
        (false, false) => Vec::new(),
    };
    found.extend(diagnostics::notes(ACCESS, &change.access));
    found.extend(diagnostics::notes(TAGS, change.default_tags.as_slice()));
    found.extend(diagnostics::notes(LAUNCH_TAGS, change.launch_tags.as_slice()));
    let warnings = change.warnings.iter().filter(|found| found.severity == Severity::Warning);
    found.extend(warnings.map(|warning| diagnostics::violation(warning, &CLUSTER)));
    found
}
