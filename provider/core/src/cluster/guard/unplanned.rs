//! Finds the effects of a request that its plan does not announce. They stop the update, unless a refresh has seen the
//! outside change that causes them: then the preview announces them.

use std::collections::BTreeSet;

use starburst_schema::codes::refused::UNPLANNED;
use starburst_schema::fields::{ec2, stack};
use starburst_schema::{Effect, FIELDS, Field, NODE_GROUPS, Role};

use super::comparison::{Comparison, Findings};
use crate::cluster::api::{Harm, NoteTopic};
use crate::cluster::custom_template::{self, Source};
use crate::cluster::inputs::generation;
use crate::cluster::plan::{blue_green, notes, rolls};
use crate::cluster::request::inline_policies::predicted_stack;
use crate::cluster::workers::owner::{self, Owner};
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::old_stacks::versions;
use crate::path::Path;
use crate::template::WORKERS;
use crate::template::expected::{self, Expected};
use crate::template::impact::{self, Impact, NO_ECHO};
use crate::template::resource_types::{GROUP, VPC_ENDPOINT, is_stateful};

/// Refuses or announces the unplanned effects. `secrets` are hidden in the messages.
pub fn check(comparison: &Comparison<'_>, secrets: &[String], findings: &mut Findings) -> Result<(), Failure> {
    let Comparison { prior, inputs, plan, live, .. } = *comparison;
    let mut rest = comparison.impact.clone();
    rest.resized.retain(|id, (old, new)| new < old && live.group(id).is_some_and(|group| *new < group.desired));
    if custom_template::gets_other_template(inputs, plan) {
        // The preview of a switch lists the live stack's groups and deleted resources, but not the replaced ones.
        let remaining = Expected::over_ref(comparison.template, &comparison.sent, &comparison.region).resources();
        rest.lost.retain(|id, kind| is_stateful(kind) && remaining.contains_key(id));
        findings.notes.add(Harm::LostData, lost(&rest).map(announcement));
        return Ok(());
    }
    if plan.template.is_custom() {
        remove_planned_of_custom(comparison, &mut rest, findings);
    } else {
        remove_planned_of_bundled(comparison, &mut rest);
        findings
            .notes
            .add(NoteTopic::Drift, added_workers(comparison).into_iter().chain(reverted_versions(comparison)));
    }
    let mut effects = Vec::from_iter(reverted_inputs(comparison).into_iter().chain(of_nodes(&rest)).chain(lost(&rest)));
    effects.iter_mut().for_each(|effect| effect.hide(secrets));
    let state = &prior.private_state;
    if effects.is_empty() {
        Ok(())
    } else if state.changed_outside && state.last_update == live.stack.updated {
        announce(comparison, &rest, effects, findings);
        Ok(())
    } else {
        Err(refusal(comparison, effects))
    }
}

fn remove_planned_of_bundled(comparison: &Comparison<'_>, rest: &mut Impact) {
    let Comparison { prior, inputs, plan, live, .. } = *comparison;
    for group in NODE_GROUPS {
        let role = group.role;
        let is_planned = plan.replaces(role)
            || plan.repair_rolls.iter().any(|roll| roll.role == role)
            || role == Role::Worker && (plan.workers == 0 || blue_green::is_undecided(prior, inputs, plan));
        rest.replaced.retain(|id, _| id != group.logical_id || !is_planned);
        let has_known_size = role != Role::Worker
            || [&prior.inputs, inputs]
                .iter()
                .all(|one| Owner::of(one) == Owner::Program && owner::written(one).is_some());
        let may_shrink = !has_known_size || rolls::nodes(role, inputs) < rolls::nodes(role, &prior.inputs);
        rest.resized.retain(|id, _| id != group.logical_id || !may_shrink);
    }
    let version = versions::find(prior.private_state.template_version).unwrap_or_else(versions::current);
    // An update that was rolled back can leave the second set of slots, which no node has used.
    let is_unused = |id: &str| id.starts_with("Green") && generation::number(&live.stack.parameters) == 0;
    rest.lost.retain(|id, kind| !version.can_create(id) || (is_stateful(kind) || kind == GROUP) && !is_unused(id));
    if rest.lost.is_empty() {
        return;
    }
    let stored = predicted_stack(&prior.inputs, prior.private_state.derived.clone(), "", &comparison.region);
    let in_state = Expected::new(&stored, &comparison.region).resources();
    let switched = BTreeSet::from_iter(expected::switched_by(&plan.changed_parameters()));
    rest.lost.retain(|id, _| !(in_state.contains_key(id) && switched.contains(id)));
}

/// What follows from the program's own changes is planned. Only the template shows it, so it is announced here.
fn remove_planned_of_custom(comparison: &Comparison<'_>, rest: &mut Impact, findings: &mut Findings) {
    let Comparison { prior, inputs, plan, live, template, custom: Some(custom), .. } = *comparison else { return };
    if inputs.has_unknown() {
        let note = "depending on the unknown values, your template may also delete or replace resources";
        findings.notes.add(NoteTopic::Unknown, [Message::new(note)]);
    }
    let stored = custom_template::stack_in_state(prior, &custom.summary, &live.stack, &comparison.sent);
    let mut planned = impact::between((template, &stored), (template, &comparison.sent), &comparison.region);
    let announced = custom_template::announced_groups(custom, inputs, plan);
    rest.replaced.retain(|id, _| !announced.contains(&id.as_str()));
    rest.lost.retain(|id, kind| {
        is_stateful(kind) || kind == GROUP || kind == VPC_ENDPOINT || template["Resources"].get(id).is_none()
    });
    rest.resized.retain(|id, _| planned.resized.get(id).is_none_or(|(old, new)| new >= old));
    planned.replaced.retain(|id, _| rest.replaced.remove(id).is_some());
    let emptied = planned.resized.iter().filter(|(_, (_, size))| *size == 0);
    findings.notes.add(Harm::Outage, emptied.map(|(id, _)| Message::new(format!("group {id} is left without nodes"))));
    planned.lost.retain(|id, _| rest.lost.remove(id).is_some());
    findings.notes.add(Harm::Outage, custom_template::outage_of(planned.replaced.keys().map(String::as_str)));
    findings.notes.add(Harm::LostData, lost(&planned).map(announcement));
}

/// Finds the outside changes that new nodes would revert. That their group is replaced anyway does not announce it.
fn reverted_inputs(comparison: &Comparison<'_>) -> Vec<Message> {
    let Comparison { prior, plan, live, .. } = *comparison;
    if plan.template.is_custom() || prior.private_state.last_update == live.stack.updated {
        return Vec::new();
    }
    let stored = predicted_stack(&prior.inputs, prior.private_state.derived.clone(), "", &comparison.region);
    let is_changed = |name| stored.parameters.get(name).is_some_and(|old| live.stack.parameters.get(name) != Some(old));
    let mut fields = outdated_inputs(comparison);
    fields.retain(|field| field.parameter.is_some_and(|parameter| is_changed(parameter.name)));
    let effect = |text: &str, has_it: &dyn Fn(&Field) -> bool| {
        let paths = Vec::from_iter(fields.iter().copied().filter(|field| has_it(field)).map(Path::from));
        (!paths.is_empty()).then(|| Message::new(text).paths(&paths))
    };
    let needs_restart = |field: &Field| field.effect == Effect::Restart || field.path == ec2::HA_COORDINATOR_COUNT.path;
    let is_on_new_nodes = |field: &Field| match field.effect {
        Effect::Roll(roles) => !needs_restart(field) && roles.iter().any(|role| plan.replaces(*role)),
        _ => false,
    };
    let restart = effect("start nodes that do not match the running ones in ", &needs_restart);
    restart.into_iter().chain(effect("revert an outside change of ", &is_on_new_nodes)).collect()
}

/// Announces that new nodes do not keep a launch template version which was given to their group since the last refresh.
fn reverted_versions<'a>(comparison: &'a Comparison<'_>) -> impl Iterator<Item = Message> + 'a {
    let Comparison { prior, live, .. } = *comparison;
    let state = &prior.private_state;
    comparison.impact.replaced.keys().filter_map(move |id| {
        let (own, version) = (state.versions.get(id)?, &live.group(id)?.launch_template_version);
        let is_new = own != version && state.last_update == live.stack.updated && !state.drifted.contains(id);
        is_new.then(|| {
            let note =
                format!("{id} was given version {version} of its launch template, which the new nodes do not use");
            Message::new(note + "; to see what it changes, run ").command(Advice::Refresh)
        })
    })
}

/// Announces the removal of workers that were added to the group itself since the last refresh.
fn added_workers(Comparison { prior, inputs, live, .. }: &Comparison<'_>) -> Option<Message> {
    let fixed = |inputs| owner::written(inputs).filter(|_| Owner::of(inputs) == Owner::Program);
    let (running, wanted) = (live.group(WORKERS)?.desired, fixed(inputs)?);
    (running > wanted.max(fixed(&prior.inputs)?) && !inputs.is(&stack::DRIFT_DETECTION, "off")).then(|| {
        let note = format!("workers: from {running} to {wanted}, which reverts an outside change; to keep them, set ");
        Message::new(note).field(&ec2::WORKER_COUNT)
    })
}

fn of_nodes(impact: &Impact) -> impl Iterator<Item = Message> {
    let replaced =
        impact.replaced.iter().map(|(id, why)| format!("replace the nodes of {id} ({})", why.causes.join(", ")));
    let resized = impact.resized.iter().map(|(id, (old, new))| format!("shrink {id} from {old} to {new} nodes"));
    replaced.chain(resized).map(Message::new)
}

fn lost(impact: &Impact) -> Option<Message> {
    let names = Vec::from_iter(impact.lost.iter().map(|(id, kind)| format!("{id} ({kind})")));
    (!names.is_empty()).then(|| Message::new(format!("delete or replace {}", names.join(", "))))
}

fn announcement(effect: Message) -> Message {
    Message::new("the update will ").then(effect)
}

fn announce(comparison: &Comparison<'_>, rest: &Impact, mut effects: Vec<Message>, findings: &mut Findings) {
    let Comparison { prior, inputs, plan, .. } = *comparison;
    let note = |effect| Message::new("the stack differs from this program, so ").then(announcement(effect));
    findings.notes.add(Harm::LostData, effects.pop_if(|_| !rest.lost.is_empty()).map(note));
    findings.notes.add(NoteTopic::Drift, effects.into_iter().map(note));
    if plan.template.is_custom() {
        findings.notes.add(Harm::Outage, custom_template::outage_of(rest.replaced.keys().map(String::as_str)));
        return;
    }
    let keep = Message::new("to keep a template that was edited by hand, set ").field(&stack::TEMPLATE_CURRENT);
    findings.notes.add(NoteTopic::Drift, [keep.text(" and ").field(&stack::TEMPLATE_CAPABILITIES)]);
    let sized = owner::at_size(inputs, plan.workers);
    let groups = NODE_GROUPS.iter().filter(|group| rest.replaced.contains_key(group.logical_id));
    findings.rolls =
        groups.filter_map(|group| rolls::of_role(group.role, &plan.template, &sized, &sized, Vec::new())).collect();
    findings.notes.append(notes::of_rolls(prior, inputs, plan, &findings.rolls));
}

fn refusal(comparison: &Comparison<'_>, effects: Vec<Message>) -> Failure {
    let Comparison { prior, live, custom, .. } = *comparison;
    let effects = effects.into_iter().reduce(|all, next| all.text(", and ").then(next)).unwrap_or_default();
    let summary = Message::new("the update would do more than the plan shows: it would ").then(effects);
    let mut failure = Failure::new(FailureKind::Conflict, &UNPLANNED, summary);
    let paths = Vec::from_iter(outdated_inputs(comparison).into_iter().map(Path::from));
    failure.hints.extend((!paths.is_empty()).then(|| Message::new("the stack has another value for ").paths(&paths)));
    let refresh = Message::new("nothing was changed; run ").command(Advice::Refresh).text(", and preview again");
    failure.hint(if prior.private_state.last_update != live.stack.updated {
        refresh.text(": the stack was updated since the state last saw it")
    } else if custom.is_some_and(|custom| matches!(custom.source, Source::Url(_))) {
        Message::new("the template at the URL has changed; to apply it, set ").field(&stack::TEMPLATE_SHA256)
    } else {
        refresh
            .text("; if that does not help, please report a bug. To apply these effects anyway, run ")
            .command(Advice::Forget)
            .text(" and import the cluster again")
    })
}

/// Returns the inputs that the request changes and the plan does not.
fn outdated_inputs(comparison: &Comparison<'_>) -> Vec<&'static Field> {
    let Comparison { inputs, plan, live, ref sent, .. } = *comparison;
    let differs = |name: &str| {
        live.stack
            .parameters
            .get(name)
            .zip(sent.parameters.get(name))
            .is_some_and(|(old, new)| old != new && old != NO_ECHO)
    };
    let outdated = FIELDS.iter().filter(|field| {
        let is_scaled = field.path == ec2::WORKER_COUNT.path && Owner::of(inputs) != Owner::Program;
        field.parameter.is_some_and(|parameter| differs(parameter.name)) && !plan.touches(field) && !is_scaled
    });
    outdated.copied().collect()
}
