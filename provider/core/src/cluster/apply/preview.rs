//! Previews: a plan plus the checks and data that require reading from AWS.

use starburst_schema::fields::ec2::ROLLING_UPDATE_STRATEGY;

use super::{change_set, live_size};
use crate::cluster::api::{Context, NoteTopic, PreviewUse, Previewed, Prior};
use crate::cluster::apply::first_steps;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::unless_cancelled;
use crate::cluster::observe::{self, status_notice};
use crate::cluster::outputs;
use crate::cluster::plan::{blue_green, notes, plan_with_settings, refuse_errors};
use crate::cluster::request::assets::Upload;
use crate::cluster::request::builder::RequestBuilder;
use crate::cluster::request::pending;
use crate::cluster::{cost, custom_template, preflight, workers};
use crate::failure::{Failure, Message};
use crate::ports::until_cancelled;

/// Previews a create (no `prior`) or an update. Makes read-only calls, and none if only operational settings change.
/// If requested, an update preview also creates a change set, which does not modify the stack.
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
    refuse_errors(&plan)?;
    let mut scaled = None;
    if let Some(prior) = prior.filter(|_| plan.touches_stack() && plan.replace.is_empty())
        && let Some(found) = unless_cancelled(ports, live_size::replan(context, prior, inputs, &mut plan)).await?
    {
        plan.notes.add(
            NoteTopic::Effects,
            until_cancelled(ports, workers::notes::kept(ports, prior, &found)).await.flatten(),
        );
        scaled = Some(found);
    }
    if prior.is_none() || plan.touches_stack() {
        let facts = unless_cancelled(ports, preflight::preflight(context, prior, inputs, &plan)).await?;
        plan.notes.add(NoteTopic::Effects, notes::of_older_types(inputs, &facts.newer_types));
        plan.notes.add(
            NoteTopic::Effects,
            custom_template::preview_notes(facts.custom_template.as_ref(), prior, inputs, &plan),
        );
        let status = match prior {
            Some(prior) if plan.replace.is_empty() => {
                unless_cancelled(ports, status_notice::of_update(ports, prior, inputs)).await?
            }
            Some(_) => None,
            None if facts.unconfirmed.as_ref().is_some_and(pending::has_ended) => Some(Message::new(
                "an earlier run created this stack and was interrupted: the apply takes the stack over if that run had the same \
                 inputs and state, and changes nothing otherwise",
            )),
            None => status_notice::of_leftover(facts.leftover_status.as_deref(), inputs),
        };
        plan.notes.add(NoteTopic::StackStatus, status);
        let mut by_change_set = plan.replace.is_empty() && change_set::is_wanted(inputs);
        if by_change_set && prior.is_some_and(|prior| blue_green::adds_slots(prior, &plan)) {
            let why =
                "no change set was created, because this takes two updates of the stack; to see one, first apply only ";
            plan.notes.add(NoteTopic::ChangeSet, [Message::new(why).field(&ROLLING_UPDATE_STRATEGY)]);
            by_change_set = false;
        }
        if let Some(prior) = prior.filter(|_| by_change_set || facts.before.is_some()) {
            let builder = RequestBuilder {
                context,
                prior: Some(prior),
                inputs,
                plan: &plan,
                facts: &facts,
                scaled: scaled.as_ref(),
            };
            let upload = if by_change_set { Upload::Template } else { Upload::No };
            let (request, state) = unless_cancelled(ports, builder.build(upload)).await?;
            let (own, region) = (facts.custom_template.as_ref(), ports.identity.region());
            let switch_notes = facts
                .before
                .as_ref()
                .map(|before| custom_template::switch_notes(before, own, state.template_version, &request, &region));
            if by_change_set {
                change_set::preview(ports, prior, inputs, request, usage == PreviewUse::Shown, &mut plan.notes).await?;
            }
            plan.notes.add(NoteTopic::Effects, switch_notes.unwrap_or_default());
        }
        // When the client repeats an update's plan, the cost has already been shown.
        if prior.is_none() || usage == PreviewUse::Shown {
            let change = cost::Change { prior, inputs, plan: &plan, facts: &facts, scaled: scaled.as_ref() };
            let cost = until_cancelled(ports, cost::of(ports, change)).await.unwrap_or_default();
            plan.notes.add(NoteTopic::Cost, cost);
        }
        plan.violations.extend(facts.warnings);
    }
    let name = inputs.stack_name().unwrap_or_default();
    let known = observe::known(&name, &ports.identity.region());
    let outputs = outputs::planned_outputs(inputs, prior.map(|prior| &prior.outputs), &plan, &known);
    plan.notes.add(NoteTopic::NoCatalog, first_steps::no_catalog(inputs).filter(|_| prior.is_none()));
    Ok(Previewed { outputs, plan })
}
