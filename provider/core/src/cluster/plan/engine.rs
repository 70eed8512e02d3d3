//! Resolves the query engine that nodes install, and describes a change of it.

use starburst_schema::codes::input::GUARD_DISABLED;
use starburst_schema::fields::catalogs::{ANY, CATALOGS};
use starburst_schema::fields::{packages, presto};

use super::computed_values::{computed_values, stored_text};
use crate::cluster::api::{Harm, NoteTopic, Notes, Plan, Prior, TemplateChange};
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::{disables, installs_prestodb, installs_trino, prestodb_release, selected};
use crate::cluster::inputs::mirror::Mirror;
use crate::cluster::validate::{self, Violations};
use crate::failure::{Message, Violation};
use crate::old_stacks::upgrade::template_change;
use crate::path::Path;
use crate::template::{Capability, Engine, prestodb, releases};

/// Returns the Trino release of a new cluster whose program sets none, or `None` for that of an empty parameter.
#[must_use]
pub fn default_release(inputs: &Inputs, template: &TemplateChange, mirror: Option<&Mirror>) -> Option<u32> {
    if !inputs.is_written(&packages::MIRROR_URI) {
        return Some(releases::CURRENT);
    }
    let best = mirror.and_then(Mirror::best_release);
    if template.is_bundled() { best.max(Some(releases::CURRENT)) } else { best }
}

/// Returns whether the operation gives the cluster a default release, because it has none to keep.
#[must_use]
pub fn takes_default(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> bool {
    if installs_prestodb(inputs) {
        return !inputs.is_written(&presto::RELEASE) && prior.is_none_or(|prior| !installs_prestodb(&prior.inputs));
    }
    let has_none = |prior: &Prior| {
        let is_named =
            prior.inputs.is_written(&presto::VERSION) || stored_text(&presto::VERSION, &prior.private_state).is_some();
        !installs_trino(&prior.inputs) || template.leaves_custom() && !is_named
    };
    installs_trino(inputs) && !inputs.is_written(&presto::VERSION) && prior.is_none_or(has_none)
}

/// Returns the release of PrestoDB that the stack names after an operation; `None` leaves the parameter empty.
#[must_use]
pub fn named_prestodb(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> Option<String> {
    if inputs.is_written(&presto::RELEASE) || !installs_prestodb(inputs) {
        return prestodb_release(inputs);
    }
    if takes_default(prior, inputs, template) {
        return template.is_bundled().then(|| prestodb::CURRENT.to_owned());
    }
    stored_text(&presto::RELEASE, &prior?.private_state).filter(|text| !text.is_empty()).map(str::to_owned)
}

/// Returns the published release of PrestoDB that nodes install after an operation, if it is known.
#[must_use]
pub fn installed_prestodb(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> Option<String> {
    let is_unnamed = installs_prestodb(inputs) && !inputs.is_written(&presto::RELEASE);
    named_prestodb(prior, inputs, template).or_else(|| is_unnamed.then(|| prestodb::DEFAULT.to_owned()))
}

/// Returns the engine after an operation, or `None` if an input is unknown or the archive was renamed. `mirror` matters
/// only for a cluster that is new to Trino.
#[must_use]
pub fn resolve(
    prior: Option<&Prior>,
    inputs: &Inputs,
    template: &TemplateChange,
    mirror: Option<&Mirror>,
) -> Option<Engine> {
    if let Some(release) = installed_prestodb(prior, inputs, template) {
        return Engine::of_package(&prestodb::file(&release));
    }
    if !installs_trino(inputs) {
        return selected(inputs);
    }
    let version = |inputs: &Inputs| u32::try_from(inputs.written(&presto::VERSION).as_integer()?).ok();
    let release = if inputs.is_written(&presto::VERSION) {
        Some(version(inputs)?)
    } else if let Some(prior) = prior.filter(|_| !takes_default(prior, inputs, template)) {
        version(&prior.inputs).or_else(|| version(&computed_values(inputs, &prior.private_state).into()))
    } else {
        default_release(inputs, template, mirror)
    };
    Some(Engine::trino(release.unwrap_or(releases::DEFAULT)))
}

/// Applies the rules that validation cannot, because the release of PrestoDB depends on the state.
#[must_use]
pub fn violations(prior: Option<&Prior>, inputs: &Inputs, plan: &Plan) -> Vec<Violation> {
    let mut found = Violations::default();
    let is_kept = installed_prestodb(prior, inputs, &plan.template).is_some() && !inputs.is_written(&presto::RELEASE);
    if let Some(engine) = plan.engine.filter(|_| is_kept) {
        validate::of_release(inputs, engine, &mut found);
    }
    found.into_found()
}

/// Warns of each guard that is newly disabled, and says what can then go wrong.
#[must_use]
pub fn disabled_guards(prior: Option<&Prior>, inputs: &Inputs) -> Option<Violation> {
    let is_new = |guard: &str| disables(inputs, guard) && prior.is_none_or(|prior| !disables(&prior.inputs, guard));
    let new = presto::GUARD_RISKS.iter().filter(|(guard, _)| is_new(guard));
    let risks = Vec::from_iter(new.map(|(guard, risk)| format!("without `{guard}`, {risk}")));
    (!risks.is_empty()).then(|| {
        let instead = Message::new("disable only the guards that nodes cannot add to your engine");
        Violation::warning(
            &GUARD_DISABLED,
            Path::from(&presto::DISABLED_GUARDS),
            Message::new(risks.join("; ")),
            instead,
        )
    })
}

/// Returns the engine that a cluster runs.
#[must_use]
pub fn current(prior: &Prior) -> Option<Engine> {
    resolve(Some(prior), &prior.inputs, &template_change(Some(prior), &prior.inputs), None)
}

/// Returns notes on a change of the distribution, or on why a change of catalogs replaces nodes.
#[must_use]
pub fn notes(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Notes {
    let mut notes = Notes::default();
    if let Some(field) =
        [&presto::DISTRIBUTION, &presto::PACKAGE_URI].iter().find(|field| inputs.written(field).is_unknown())
    {
        notes.add(
            Harm::LostAccess,
            [Message::of(field).text(" is unknown: with another engine, clients need its driver")],
        );
    }
    let Some((before, after)) = current(prior).zip(plan.engine) else { return notes };
    if before.distribution() == after.distribution() {
        notes.append(of_static_catalogs(after, plan));
        return notes;
    }
    let drivers = format!(
        "the engine changes from {before} to {after}: clients need its driver, and views may have to be created again"
    );
    notes.add(Harm::LostAccess, [Message::new(drivers)]);
    let refuses_inserts = !disables(inputs, "hive-buckets");
    let hive_tables = format!(
        "on PrestoDB, transactional (ACID) Hive tables cannot be read, and an insert into a table with \
         bucketing_version=2 {}",
        if refuses_inserts { "is refused" } else { "writes rows to the wrong buckets" }
    );
    notes.add(NoteTopic::Effects, after.is_prestodb().then(|| Message::new(hive_tables)));
    let files = [&presto::COORDINATOR_CONFIGURATION, &presto::WORKER_CONFIGURATION, &presto::BOOTSTRAP_SCRIPT];
    let kept = files.into_iter().filter(|field| inputs.is_written(field) && !plan.touches(field)).map(Path::from);
    let catalogs = inputs.value(&CATALOGS);
    let custom = connectors(&catalogs).into_iter().filter(|one| one.form == ANY || one.pairs("properties").count() > 0);
    let paths: Vec<Path> = kept.chain(custom.map(|one| one.path())).collect();
    if !paths.is_empty() {
        let check = Message::new(format!("check that {after} accepts the settings in ")).paths(&paths);
        notes.add(NoteTopic::Effects, [check]);
    }
    notes
}

/// Each node uses its own catalog files, and the coordinators are replaced before the workers.
fn of_static_catalogs(engine: Engine, plan: &Plan) -> Notes {
    let mut notes = Notes::default();
    if !plan.touches(&CATALOGS) || !engine.lacks(Capability::LiveCatalogs) {
        return notes;
    }
    let note = format!(": {engine} reads catalogs only when it starts, so a change replaces the nodes");
    notes.add(NoteTopic::Effects, [Message::of(&CATALOGS).text(note)]);
    if plan.restart.is_empty() && !plan.is_blue_green() && plan.replaces_workers() {
        let mixed = "until all workers are replaced, queries of a new or changed catalog can fail, or use its old settings, \
                     such as the old database";
        notes.add(Harm::Outage, [Message::new(mixed)]);
    }
    notes
}
