//! Advice that helps the user run a first query on a new cluster.

use starburst_schema::fields::{catalogs, hive_metastore as hive, presto};

use crate::cluster::api::Plan;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::mirror::Mirror;
use crate::cluster::plan::engine;
use crate::failure::{Advice, Message};
use crate::template::releases::FIXED;

const TABLE_OF_BUGS: &str =
    concat!(env!("CARGO_PKG_REPOSITORY"), "/blob/main/docs/answers.md#bugs-that-only-trino-484-fixes");

/// Returns advice if the cluster would have no catalog. A folder, a script or a custom template may define catalogs.
#[must_use]
pub fn no_catalog(inputs: &Inputs) -> Option<Message> {
    let sources =
        [&catalogs::CATALOGS, &presto::COORDINATOR_CONFIGURATION, &presto::BOOTSTRAP_SCRIPT, &presto::PACKAGE_URI];
    let has_none = sources.iter().all(|field| inputs.is_absent(field)) && inputs.is(&hive::TYPE, "none");
    (has_none && !inputs.uses_custom_template()).then(|| {
        Message::new("the cluster has no catalog, so no query can read a table: add one in ")
            .field(&catalogs::CATALOGS)
            .text(", now or later")
    })
}

/// Points to the manual's table of the wrong results that nodes cannot avoid, if the release has them.
#[must_use]
pub fn engine_bugs(inputs: &Inputs, plan: &Plan, mirror: Option<&Mirror>) -> Option<Message> {
    let engine = engine::resolve(None, inputs, &plan.template, mirror).filter(|_| !plan.template.is_custom())?;
    (engine.trino_release()? < FIXED)
        .then(|| Message::new(format!("{engine} has a few bugs that only Trino {FIXED} fixes: see {TABLE_OF_BUGS}")))
}

/// Returns how to reach a cluster that was just created.
#[must_use]
pub fn next_step(inputs: &Inputs, region: &str) -> Option<Message> {
    let connect = Advice::Connect { stack: inputs.stack_name()?, region: region.to_owned() };
    (!inputs.uses_custom_template())
        .then(|| Message::new("to reach the cluster from this machine, run ").command(connect))
}
