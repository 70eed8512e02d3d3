//! Previews: a plan plus the checks and data that require reading from AWS.

use super::{change_set, first_steps, group_members, live_plan, vcpus};
use crate::cluster::api::{Context, Harm, NoteTopic, Notes, Plan, PreviewUse, Previewed, Prior};
use crate::cluster::guard::comparison::Findings;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::live::interruption::unless_cancelled;
use crate::cluster::live::outputs;
use crate::cluster::observe::facts::Facts;
use crate::cluster::observe::{self, shared_endpoints, status_notice};
use crate::cluster::plan::{endpoints, hide_secrets, losses, notes, plan_with_settings, replacement};
use crate::cluster::request::assets::Upload;
use crate::cluster::request::builder::RequestBuilder;
use crate::cluster::request::pending;
use crate::cluster::request::rollback::Rollback;
use crate::cluster::{cost, custom_template, guard, workers};
use crate::failure::{Failure, Message};
use crate::ports::until_cancelled;

/// Previews a create (no `prior`), an update or a replacement. Makes read-only calls, and none if only operational
/// settings change. If requested, an update preview also creates a change set.
///
/// # Errors
/// The plan or a preflight rule is violated, or the checks could not be run.
pub async fn preview(
    context: Context<'_>,
    prior: Option<&Prior>,
    inputs: &Inputs,
    usage: PreviewUse,
) -> Result<Previewed, Failure> {
    let Context { ports, settings, .. } = context;
    let mut plan = plan_with_settings(Some(settings), prior, inputs);
    // Values from AWS can change the plan, but the apply checks this one first.
    let offline = plan.clone();
    let read = match prior {
        None => unless_cancelled(ports, of_create(context, inputs, &mut plan)).await,
        Some(prior) if !plan.replace.is_empty() => {
            unless_cancelled(ports, of_replacement(context, prior, inputs, &mut plan)).await
        }
        Some(prior) if plan.touches_stack() => of_update(context, prior, inputs, usage, &mut plan).await,
        Some(_) => Ok(Facts::default()),
    };
    let facts = guard::with_plan(inputs, &offline, read)?;
    plan.notes.add(NoteTopic::Effects, notes::of_older_types(inputs, &facts.newer_types));
    plan.notes.append(custom_template::preview_notes(facts.custom_template.as_ref(), prior, inputs, &plan));
    plan.notes.add(NoteTopic::Restore, facts.restores);
    plan.violations.extend(facts.warnings);
    hide_secrets(prior, inputs, &mut plan);
    let name = inputs.stack_name().unwrap_or_default();
    let known = observe::known(&name, &ports.identity.region());
    let outputs = outputs::planned_outputs(inputs, prior.map(|prior| &prior.outputs), &plan, &known);
    Ok(Previewed { outputs, plan })
}

/// Checks a replacement that the client forces by a flag or an option, and returns its harms.
///
/// # Errors
/// The old cluster may not be deleted, or the new one cannot be created.
pub async fn preview_forced_replacement(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
) -> Result<Notes, Failure> {
    let why = Message::new("a flag or a resource option replaces the cluster with a new stack");
    let mut plan = Plan { notes: replacement::harms(&prior.inputs, inputs, why), ..Plan::default() };
    unless_cancelled(context.ports, of_replacement(context, prior, inputs, &mut plan)).await?;
    Ok(plan.notes)
}

async fn of_replacement(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &mut Plan,
) -> Result<Facts, Failure> {
    let facts = guard::replacement(context, prior, inputs, plan).await?;
    let services = endpoints::created_services(prior.private_state.derived.get(endpoints::PARAMETER));
    plan.notes.add(Harm::LostAccess, losses::of_endpoints(&prior.inputs, &services));
    // The other clusters may be replaced in the same run, so only the delete refuses.
    let in_use = shared_endpoints::of_change(context.prior_ports, prior, &[]).await?;
    let note = in_use.map(|found| found.message.text(format!(" ({}); ", found.code)).then(found.instead));
    plan.notes.add(Harm::LostAccess, note);
    let blockers = guard::blockers(context.prior_ports, prior).await.into_iter();
    plan.notes
        .add(Harm::LostAccess, blockers.map(|one| Message::new("the old stack cannot be deleted while ").then(one)));
    Ok(facts)
}

async fn of_create(context: Context<'_>, inputs: &Inputs, plan: &mut Plan) -> Result<Facts, Failure> {
    let facts = guard::create(context, inputs, plan).await?;
    let status = if facts.unconfirmed.as_ref().is_some_and(pending::has_ended) {
        Some(Message::new(
            "an earlier run created this stack and was interrupted: the apply takes the stack over if that run had the same \
             inputs and state, and changes nothing otherwise",
        ))
    } else {
        status_notice::of_leftover(facts.leftover_status.as_deref(), inputs)
    };
    plan.notes.add(NoteTopic::StackStatus, status);
    if let Some(stack) = &facts.maybe_replaced {
        let outage = format!(
            "if this replaces the existing stack {}, the cluster is down until the new one is ready",
            stack.name
        );
        plan.notes.append(replacement::harms(&inputs_of(stack), inputs, Message::new(outage)));
    }
    let cost =
        cost::notes(context.ports, cost::Change { prior: None, inputs, plan, facts: &facts, scaled: None }).await;
    plan.notes.add(NoteTopic::Cost, cost);
    plan.notes.add(NoteTopic::NoCatalog, first_steps::no_catalog(inputs));
    plan.notes.add(NoteTopic::EngineBugs, first_steps::engine_bugs(inputs, plan, facts.mirror.as_ref()));
    Ok(facts)
}

async fn of_update(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
    usage: PreviewUse,
    plan: &mut Plan,
) -> Result<Facts, Failure> {
    let ports = context.ports;
    unless_cancelled(ports, guard::may_update(context, prior)).await?;
    // What AWS reports now must not make an output known: it can differ in the apply.
    let unknown_outputs = plan.unknown_outputs.clone();
    let scaled = unless_cancelled(ports, live_plan::replan(context, prior, inputs, plan)).await?;
    plan.unknown_outputs.extend(unknown_outputs);
    let scaled = scaled.as_ref();
    if let Some(scaled) = scaled {
        plan.notes.add(
            NoteTopic::Effects,
            until_cancelled(ports, workers::notes::kept(ports, prior, inputs, scaled)).await.flatten(),
        );
    }
    let facts = unless_cancelled(ports, guard::update(context, prior, inputs, plan)).await?;
    plan.notes.add(Harm::LostAccess, losses::of_endpoints(inputs, &facts.deleted_endpoints));
    let stack = facts.live.as_ref().map(|live| &live.stack);
    plan.notes.add(NoteTopic::StackStatus, status_notice::of_update(stack, prior, inputs)?);
    let builder = RequestBuilder { context, prior: Some(prior), inputs, plan, facts: &facts, scaled };
    let findings = Box::pin(of_request(builder, prior, usage)).await;
    findings.map_err(|failure| failure.with_findings(facts.warnings.iter().cloned()))?.add_to(plan);
    // When the client repeats the plan, the cost has already been shown.
    if usage == PreviewUse::Shown {
        let members = until_cancelled(ports, group_members::notes(ports, prior, inputs, plan)).await;
        plan.notes.add(Harm::LostAccess, members.unwrap_or_default());
        let vcpus = vcpus::note(ports, &prior.inputs, inputs, plan, &facts);
        let vcpus = until_cancelled(ports, vcpus).await.flatten();
        plan.notes.add(NoteTopic::Effects, vcpus);
        let change = cost::Change { prior: Some(prior), inputs, plan, facts: &facts, scaled };
        let cost = until_cancelled(ports, cost::notes(ports, change)).await.unwrap_or_default();
        plan.notes.add(NoteTopic::Cost, cost);
    }
    Ok(facts)
}

/// Builds the request that the apply would send, and compares it with the live stack.
async fn of_request(builder: RequestBuilder<'_>, prior: &Prior, usage: PreviewUse) -> Result<Findings, Failure> {
    let RequestBuilder { context: Context { ports, .. }, inputs, plan, facts, .. } = builder;
    let draft = builder.draft().await;
    let known = if inputs.has_unknown() { builder.draft_of_known_inputs().await } else { Some(draft.clone()?.0) };
    let (mut findings, mut prepares_rollback) = (Findings::default(), false);
    if let Some((live, request)) = facts.live.as_ref().zip(known) {
        findings = unless_cancelled(ports, guard::request::admit(builder, live, &request)).await?;
        let rollback = Rollback::of(prior, inputs, plan, live, &request);
        prepares_rollback = !rollback.parameters.is_empty();
        findings.notes.append(rollback.notes);
    }
    let notes = &mut findings.notes;
    if let Some(before) = &facts.before {
        let own = facts.custom_template.as_ref();
        notes.append(match &draft {
            Ok((request, _)) if own.is_some() || !plan.template.is_custom() => {
                custom_template::switch_notes(before, own, request, &ports.identity.region())
            }
            _ => custom_template::unknown_switch_notes(before),
        });
        if plan.template.leaves_custom() {
            notes.add(NoteTopic::Defaults, custom_template::changed_defaults(before, prior, inputs));
        }
    }
    if change_set::is_wanted(inputs) {
        if let Some(why) = change_set::obstacle(prior, inputs, plan, prepares_rollback) {
            notes.add(NoteTopic::ChangeSet, [why]);
        } else {
            let (request, _) = unless_cancelled(ports, builder.upload(draft?, Upload::Template)).await?;
            change_set::preview(ports, prior, inputs, plan, request, usage == PreviewUse::Shown, notes).await?;
        }
    }
    Ok(findings)
}
