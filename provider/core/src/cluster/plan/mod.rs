//! Computes the plan of a change: rolling updates, replacement, and the outputs that may change.

pub(crate) mod access;
pub(crate) mod access_lines;
mod access_summary;
pub(crate) mod alarms;
pub(crate) mod blue_green;
mod cache;
mod cache_mode;
pub(crate) mod catalogs;
pub(crate) mod computed_values;
mod coordinator_count;
pub(crate) mod diff;
pub(crate) mod endpoints;
pub(crate) mod engine;
mod glue_databases;
pub(crate) mod images;
pub(crate) mod imported;
pub(crate) mod isolation;
mod limits;
pub(crate) mod losses;
mod maintenance;
pub(crate) mod notes;
pub(crate) mod old_permissions;
pub(crate) mod open_networks;
mod pending;
#[cfg(test)]
pub(crate) mod plan_tests;
mod preload;
pub(crate) mod repair;
pub(crate) mod replacement;
pub(crate) mod rolling_update;
pub(crate) mod rolls;
#[cfg(test)]
mod rolls_tests;
mod secrets;
pub(crate) mod snapshots;
pub(crate) mod stack_policy;
pub(crate) mod tags;
pub(crate) mod tls;
mod unknown;
mod uploads;

use std::collections::BTreeSet;

use starburst_schema::codes::input::EXPRESS_WITH_ROLLS;
use starburst_schema::fields::stack;
use starburst_schema::outputs::STACK_ID;
use starburst_schema::{AffectedBy, Effect, OUTPUTS, Role};

use super::api::{Change, Harm, NoteTopic, Plan, Prior, Settings};
use super::workers::owner::{self, Owner, at_size};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::{dynamic_references, marks};
use crate::failure::{Message, Violation};
use crate::old_stacks::{self, upgrade};
use crate::path::Path;

/// Inputs that change often, and on which no output of the bundled template depends.
const KEEP_STACK_OUTPUTS: [&str; 14] = [
    "catalogs",
    "ec2.autoScaling",
    "ec2.coordinatorInstanceType",
    "ec2.rollingUpdate",
    "ec2.workerCount",
    "ec2.workerInstanceType",
    "presto.accessControl.admins",
    "presto.accessControl.grants",
    "presto.accessControl.groups",
    "presto.checks",
    "presto.coordinatorProperties",
    "presto.limits",
    "presto.properties",
    "presto.workerProperties",
];

/// Returns the plan for applying these inputs. `prior` is `None` for a new cluster. Ignores the provider's default
/// tags.
///
/// [`Plan::violations`] contains violations of both severities. Callers turn those with
/// [`crate::failure::Severity::Error`] into a failure and show the rest.
#[must_use]
pub fn plan(prior: Option<&Prior>, inputs: &Inputs) -> Plan {
    match prior {
        None => creation(inputs),
        Some(prior) => update(|inputs| diff::changes(prior, inputs), prior, inputs, &Live::default()),
    }
}

/// Like [`plan`], but includes the provider's default tags. `settings` is `None` if those are not known yet.
#[must_use]
pub fn plan_with_settings(settings: Option<&Settings>, prior: Option<&Prior>, inputs: &Inputs) -> Plan {
    match prior {
        None => creation(inputs),
        Some(prior) => update(|inputs| changes_under(settings, prior, inputs), prior, inputs, &Live::default()),
    }
}

/// Values from AWS that make the plan of an update exact.
#[derive(Default)]
pub struct Live {
    /// The number of workers, if it is managed outside of the program.
    pub workers: Option<u32>,
    /// The number before the update, if the program's count or bounds change it.
    pub workers_before: Option<u32>,
    /// The images, if the update chooses any.
    pub images: Option<images::ImageChanges>,
}

/// Plans an update with values from AWS.
#[must_use]
pub fn plan_with_live_values(settings: &Settings, prior: &Prior, inputs: &Inputs, live: &Live) -> Plan {
    update(|inputs| changes_under(Some(settings), prior, inputs), prior, inputs, live)
}

fn changes_under(settings: Option<&Settings>, prior: &Prior, inputs: &Inputs) -> Vec<Change> {
    let mut changes = diff::changes(prior, inputs);
    tags::add_change(settings, prior, inputs, &mut changes);
    changes
}

/// Plans with the stack's own template first, so that an unchanged program shows no change.
fn update(changes: impl Fn(&Inputs) -> Vec<Change>, prior: &Prior, inputs: &Inputs, live: &Live) -> Plan {
    let plan_for = |inputs: &Inputs| change(prior, inputs, changes(inputs), live);
    let mut plan = plan_for(inputs);
    let cause = upgrade::cause(prior, inputs, &plan);
    if cause.is_some() {
        plan = plan_for(&upgrade::raised(inputs));
    }
    if plan.replace.is_empty() {
        plan.violations.extend(upgrade::other_pin(inputs, &plan.template, cause.as_ref()));
        plan.upgrade_cause = cause;
        plan.violations.extend(open_networks::violations(inputs, &plan));
        plan.violations.extend(Vec::from_iter(old_stacks::notes::missing_inputs(prior, inputs, &plan)));
        plan.notes.append(old_stacks::notes::of_upgrade(prior, inputs, &plan));
    }
    hide_secrets(Some(prior), inputs, &mut plan);
    plan
}

fn creation(inputs: &Inputs) -> Plan {
    let changes = diff::additions(inputs);
    let (stable_outputs, unknown_outputs) = outputs(|reach| !matches!(reach, AffectedBy::Never));
    let mut plan = Plan { changes, unknown_outputs, stable_outputs, ..Plan::default() };
    plan.template = upgrade::template_change(None, inputs);
    plan.engine = engine::resolve(None, inputs, &plan.template, None);
    plan.cache_mode = cache_mode::resolve(None, inputs);
    plan.workers = rolls::nodes(Role::Worker, inputs);
    plan.violations.extend(upgrade::other_pin(inputs, &plan.template, None));
    plan.violations.extend(cache::share_without_tiers(inputs, &plan));
    plan.violations.extend(cache::writes_without_key(inputs, &plan));
    plan.violations.extend(secrets::violations(None, inputs, &plan.template));
    plan.violations.extend(Vec::from_iter(snapshots::violations(None, inputs, &plan)));
    plan.violations.extend(cache_mode::unnamed(None, inputs, &plan));
    plan.violations.extend(engine::violations(None, inputs, &plan));
    plan.violations.extend(engine::disabled_guards(None, inputs));
    plan.violations.extend(isolation::warning(inputs, &plan));
    plan.violations.extend(open_networks::violations(inputs, &plan));
    plan.violations.extend(tls::violations(None, inputs, &plan));
    if plan.template.is_bundled() {
        plan.violations.extend(dynamic_references::violations(inputs));
    }
    plan.notes.add(NoteTopic::Effects, notes::of_creation(&plan.template));
    plan.notes.add(NoteTopic::Alarms, alarms::note(None, inputs, &plan.template));
    plan.notes.add(NoteTopic::Cache, preload::notes(None, inputs, &plan));
    plan.notes.add(NoteTopic::Limits, limits::lines(inputs, &plan));
    plan.notes.append(access_lines::notes(None, inputs));
    plan.notes.add(NoteTopic::Access, glue_databases::note(None, inputs, &plan));
    hide_secrets(None, inputs, &mut plan);
    plan
}

/// Assumes one worker instead of zero if something other than the program may have started workers.
fn maybe_scaled(inputs: &Inputs) -> Inputs {
    let is_open = owner::written(inputs) == Some(0) && Owner::of(inputs) != Owner::Program;
    if is_open { at_size(inputs, 1) } else { inputs.clone() }
}

fn change(prior: &Prior, inputs: &Inputs, mut changes: Vec<Change>, live: &Live) -> Plan {
    uploads::add_changes(prior, inputs, &mut changes);
    images::set_effect_of_architecture(&mut changes);
    live.images.iter().for_each(|images| images.set_effects(&mut changes));
    catalogs::set_effects(prior, inputs, &mut changes);
    access::set_effects(prior, inputs, &mut changes);
    glue_databases::set_effect(&prior.inputs, inputs, &mut changes);
    preload::set_effect(prior, inputs, &mut changes);
    coordinator_count::set_effect(prior, inputs, &mut changes);
    let paths = |wanted: &dyn Fn(Effect) -> bool| -> Vec<Path> {
        changes.iter().filter(|change| wanted(change.effect)).map(|change| change.path.clone()).collect()
    };
    let replace = paths(&|effect| effect == Effect::Replace);
    let restart = if replace.is_empty() { paths(&|effect| effect == Effect::Restart) } else { Vec::new() };
    let sized = live.workers.map(|workers| {
        let prior = Prior { inputs: at_size(&prior.inputs, workers), ..prior.clone() };
        (prior, at_size(inputs, workers))
    });
    let (from, to) = sized.as_ref().map_or((prior, inputs), |(prior, inputs)| (prior, inputs));
    let template = upgrade::template_change(Some(prior), inputs);
    let custom = template.involves_custom();
    let restart = if custom { Vec::new() } else { restart };
    let rolls = if replace.is_empty() && !custom {
        let [had, gets] =
            [&from.inputs, to].map(|inputs| if sized.is_some() { inputs.clone() } else { maybe_scaled(inputs) });
        // Scaling may start a worker before the update reaches an empty group.
        let had = live.workers_before.map_or(had, |workers| at_size(&from.inputs, workers.max(1)));
        rolls::caused(&template, &Prior { inputs: had, ..from.clone() }, &gets, &changes, !restart.is_empty())
    } else {
        Vec::new()
    };
    // A different template may have different outputs.
    let of_template =
        |change: &Change| change.path.is_within(stack::TEMPLATE_PREFIX) && change.effect != Effect::Operational;
    let resets_outputs = !replace.is_empty() || changes.iter().any(of_template);
    let keeps_stack = replace.is_empty() && !template.is_custom();
    let pending = if keeps_stack { pending::reasons(&prior.private_state, inputs, &changes) } else { BTreeSet::new() };
    let (mut stable_outputs, mut unknown_outputs) = outputs(|reach| {
        reaches(reach, &changes, resets_outputs, template.involves_custom())
            || matches!(reach, AffectedBy::AnyUpdate) && !pending.is_empty()
    });
    if replace.is_empty() && unknown_outputs.remove(STACK_ID) {
        stable_outputs.insert(STACK_ID.to_owned());
    }
    let mut plan = Plan {
        changes,
        pending,
        replace,
        rolls,
        restart,
        unknown_outputs,
        stable_outputs,
        template,
        ..Plan::default()
    };
    plan.engine = engine::resolve(Some(prior), inputs, &template, None);
    plan.changes_engine = plan.engine != engine::current(prior);
    plan.cache_mode = cache_mode::resolve(plan.replace.is_empty().then_some(prior), inputs);
    plan.replacement_conflict = replacement::conflict(prior, inputs, &plan);
    plan.workers = rolls::nodes(Role::Worker, to);
    blue_green::choose(prior, inputs, &mut plan);
    plan.violations =
        if plan.replace.is_empty() { violations(prior, inputs, &plan) } else { creation(inputs).violations };
    let of_images = live.images.as_ref().map(|images| images.notes(prior, inputs, &plan));
    plan.notes.add(NoteTopic::Effects, of_images.unwrap_or_default());
    plan.notes.add(NoteTopic::Effects, uploads::note(prior, inputs, &plan));
    repair::add_effects(from, to, &mut plan);
    plan.notes.append(notes::of_change(from, to, &plan));
    plan.notes.add(NoteTopic::Cache, preload::notes(Some(prior), inputs, &plan));
    plan.notes.add(NoteTopic::Limits, limits::lines(inputs, &plan));
    plan.notes.append(access_lines::notes(Some(&prior.inputs), inputs));
    plan.notes.add(NoteTopic::Access, glue_databases::note(Some(&prior.inputs), inputs, &plan));
    plan.notes.add(Harm::LostAccess, cache::lost_writes(prior, inputs, &plan));
    plan.notes.add(NoteTopic::DefaultTags, tags::of_settings(prior, inputs, &plan.changes));
    plan.notes.add(NoteTopic::LaunchTags, tags::launch_tags_note(inputs, &plan));
    plan.notes.add(NoteTopic::StackPolicy, stack_policy::note(inputs, &plan));
    plan.notes.add(NoteTopic::Unknown, unknown::notes(prior, inputs, &plan));
    plan
}

/// Redacts secret input values in the notes and violations of a plan.
pub(crate) fn hide_secrets(prior: Option<&Prior>, inputs: &Inputs, plan: &mut Plan) {
    let mut secrets = marks::secret_texts(inputs);
    secrets.extend(prior.into_iter().flat_map(|prior| marks::secret_texts(&prior.inputs)));
    plan.notes.hide(&secrets);
    plan.violations = marks::without(&secrets, std::mem::take(&mut plan.violations));
}

/// Returns the names of the stable outputs and of those that may change.
fn outputs(altered: impl Fn(AffectedBy) -> bool) -> (BTreeSet<String>, BTreeSet<String>) {
    let names = |unknown: bool| {
        let chosen = OUTPUTS.iter().filter(|output| altered(output.reach) == unknown);
        chosen.map(|output| output.name.to_owned()).collect()
    };
    (names(false), names(true))
}

fn reaches(reach: AffectedBy, changes: &[Change], replaced: bool, is_custom: bool) -> bool {
    match reach {
        AffectedBy::Never => false,
        _ if replaced => true,
        AffectedBy::Replacement => false,
        AffectedBy::Fields(paths) => changes
            .iter()
            .filter(|change| change.effect != Effect::Operational)
            .any(|change| paths.iter().any(|path| change.path.is_within(path))),
        AffectedBy::AnyUpdate => changes
            .iter()
            .filter(|change| change.effect != Effect::Operational)
            .any(|change| is_custom || !KEEP_STACK_OUTPUTS.iter().any(|path| change.path.is_within(path))),
    }
}

/// Checks the rules that apply to an update, rather than to the inputs alone.
fn violations(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Violation> {
    let mut violations = if plan.template.is_custom() { Vec::new() } else { pending::warnings(prior, inputs) };
    violations.extend(repair::violations(prior, inputs, plan));
    if plan.template.stays_old() {
        violations.extend(old_stacks::bugs::warning(prior, inputs, plan));
        return violations;
    }
    violations.extend(cache::share_without_tiers(inputs, plan));
    violations.extend(cache::writes_without_key(inputs, plan));
    violations.extend(rolls::long_drain_of_coordinators(inputs, plan));
    if plan.replaces_nodes() && inputs.is(&stack::DEPLOYMENT_MODE, "express") {
        let because: BTreeSet<_> =
            plan.rolls.iter().flat_map(|roll| &roll.because).chain(&plan.restart).chain(&plan.blue_green).collect();
        let message =
            Message::new("express mode does not wait until nodes are ready, and these changes replace nodes: ")
                .paths(because);
        let path = Path::from(&stack::DEPLOYMENT_MODE);
        let instead = Message::new("use `standard` for this change");
        violations.push(Violation::error(&EXPRESS_WITH_ROLLS, path, message, instead));
    }
    violations.extend(blue_green::violations(prior, inputs, plan));
    violations.extend(snapshots::violations(Some(prior), inputs, plan));
    if plan.touches_stack() {
        violations.extend(secrets::violations(Some(prior), inputs, &plan.template));
    }
    if plan.touches_stack() && plan.template.is_bundled() {
        violations.extend(dynamic_references::violations(inputs));
    }
    violations.extend(cache_mode::unnamed(Some(prior), inputs, plan));
    violations.extend(engine::violations(Some(prior), inputs, plan));
    violations.extend(engine::disabled_guards(Some(prior), inputs));
    violations.extend(cache::new_shares(prior, inputs, plan));
    violations.extend(isolation::warning(inputs, plan));
    violations.extend(tls::violations(Some(&prior.inputs), inputs, plan));
    violations
}
