//! Resolves the query engine that nodes install, and describes a change of it.

use starburst_schema::codes::input::ONE_ENDPOINT;
use starburst_schema::fields::catalogs::{ANY, CATALOGS};
use starburst_schema::fields::{alluxio, hive_metastore, packages, presto, stack};

use super::computed_values::{computed_values, stored_text};
use super::template_version::template_change;
use crate::cluster::api::{Harm, NoteTopic, Notes, Plan, Prior, TemplateChange};
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::{installs_trino, selected};
use crate::cluster::mirror::Mirror;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::template::{Capability, Engine, Feature, releases};

/// Returns the Trino release of a new cluster whose program sets none, or `None` for the one that the template pins. A
/// mirror that cannot be read may contain only the pinned release.
#[must_use]
pub fn default_release(inputs: &Inputs, mirror: Option<&Mirror>) -> Option<u32> {
    if inputs.is_written(&packages::MIRROR_URI) { mirror?.best_release() } else { Some(releases::CURRENT) }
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
    if !installs_trino(inputs) {
        return selected(inputs);
    }
    let version = |inputs: &Inputs| u32::try_from(inputs.written(&presto::VERSION).as_integer()?).ok();
    let release = if !template.supports(Feature::ReleaseChoice) && !template.is_custom() {
        None
    } else if inputs.is_written(&presto::VERSION) {
        Some(version(inputs)?)
    } else if let Some(prior) = prior.filter(|prior| installs_trino(&prior.inputs)) {
        let kept = version(&prior.inputs).or_else(|| version(&computed_values(inputs, &prior.private_state).into()));
        let is_chosen = template.leaves_custom() && stored_text(&presto::VERSION, &prior.private_state).is_none();
        kept.or_else(|| default_release(inputs, mirror).filter(|_| is_chosen))
    } else {
        default_release(inputs, mirror)
    };
    Some(Engine::trino(release.unwrap_or(releases::DEFAULT)))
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
        let by_name = "Hive catalogs now find the columns of Parquet files by name, so a column that was renamed is NULL in \
                       older files; to read by position as before, set hive.parquet.use-column-names to false";
        let reads_by_name = after.trino_release().is_none() && plan.template.adds(Feature::ParquetColumnNames);
        notes.add(NoteTopic::Defaults, reads_by_name.then(|| Message::new(by_name)));
        let no_buckets = "Hive catalogs now ignore buckets when they read, because PrestoDB misreads those of Hive 3; \
                          queries of the column $bucket fail unless you set hive.ignore-table-bucketing to false";
        let ignores_buckets = after.is_prestodb() && plan.template.adds(Feature::IgnoresBuckets);
        notes.add(NoteTopic::Defaults, ignores_buckets.then(|| Message::new(no_buckets)));
        return notes;
    }
    let drivers = format!(
        "the engine changes from {before} to {after}: clients need its driver, and views may have to be created again"
    );
    notes.add(Harm::LostAccess, [Message::new(drivers)]);
    let hive_tables = "on PrestoDB, transactional (ACID) Hive tables cannot be read, and an insert into a table with \
                       bucketing_version=2 writes rows to the wrong buckets";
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

/// Warns that an older template hides tables from an engine with one S3 endpoint for each catalog.
#[must_use]
pub fn hidden_tables(inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let engine = plan.engine.filter(|engine| !engine.supports(Capability::NativeS3))?;
    let is_old = !plan.template.is_custom() && !plan.template.supports(Feature::Presto);
    (is_old && !inputs.is(&hive_metastore::TYPE, "none")).then(|| {
        let message = Message::new(format!("with {engine} and this template version, tables outside of "))
            .field(&alluxio::S3_ROOT_MOUNT)
            .text(" appear empty, without an error");
        let instead =
            Message::new("set ").field(&stack::TEMPLATE_VERSION).text(format!(" = `{}`", Feature::Presto.since()));
        Violation::warning(&ONE_ENDPOINT, Path::from(&presto::PACKAGE_URI), message, instead)
    })
}
