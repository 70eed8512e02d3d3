//! Resolves `alluxio.mode` for programs that do not set it.

use starburst_schema::codes::input::CHOICE_NEEDED;
use starburst_schema::fields::{alluxio, presto};

use super::computed_values::computed_values;
use super::engine;
use crate::cluster::api::{Plan, Prior, TemplateChange};
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::installs_trino;
use crate::cluster::inputs::equality::same;
use crate::failure::{Message, Violation};
use crate::old_stacks::upgrade::template_change;
use crate::path::Path;
use crate::template::Capability;

/// Returns the mode in which a cluster runs.
#[must_use]
pub fn current(prior: &Prior) -> CacheMode {
    let stored =
        || CacheMode::parse(computed_values(&prior.inputs, &prior.private_state).at(&Path::from(&alluxio::MODE)));
    CacheMode::parse(prior.inputs.written(&alluxio::MODE)).or_else(stored).unwrap_or(CacheMode::Cluster)
}

/// Returns the mode after an operation. Without the input, a cluster in the mode `cluster` stays so, and every other
/// one is `tiered`. If that is not possible, [`unnamed`] refuses.
#[must_use]
pub fn resolve(prior: Option<&Prior>, inputs: &Inputs) -> Option<CacheMode> {
    let template = template_change(prior, inputs);
    if inputs.is_written(&alluxio::MODE) || template.is_custom() {
        return CacheMode::parse(inputs.written(&alluxio::MODE));
    }
    if prior.is_some_and(|prior| current(prior) == CacheMode::Cluster) {
        return Some(CacheMode::Cluster);
    }
    allows_tiers(prior, inputs, &template)?.then_some(CacheMode::Tiered)
}

/// Refuses a program without the input if its engine is not known to support `tiered`.
#[must_use]
pub fn unnamed(prior: Option<&Prior>, inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let is_open = plan.cache_mode.is_none() && !inputs.is_written(&alluxio::MODE) && !plan.template.is_custom();
    if !is_open || allows_tiers(prior, inputs, &plan.template)? {
        return None;
    }
    let (message, instead) = match plan.engine.filter(|engine| engine.lacks(Capability::FileCache)) {
        Some(engine) => (
            Message::new(format!("{engine} does not support the default, `tiered`")),
            "set it to `cluster`, or use Trino 464 or PrestoDB 0.288 or later",
        ),
        None => (
            Message::new("the name of the archive in ")
                .field(&presto::PACKAGE_URI)
                .text(" does not show whether the engine supports the default, `tiered`"),
            "set it to `tiered` for Trino 464 or PrestoDB 0.288 or later, and otherwise to `cluster`",
        ),
    };
    Some(Violation::error(&CHOICE_NEEDED, Path::from(&alluxio::MODE), message, Message::new(instead)))
}

fn allows_tiers(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> Option<bool> {
    let sources = [&presto::DISTRIBUTION, &presto::RELEASE, &presto::PACKAGE_URI];
    if sources.iter().any(|field| inputs.written(field).has_unknown()) {
        return None;
    }
    let field = &presto::PACKAGE_URI;
    let keeps_package = prior.is_some_and(|prior| same(field, prior.inputs.written(field), inputs.written(field)));
    // Every release that `presto.version` accepts has the cache. A renamed archive has it if it already runs with it.
    let named = engine::resolve(prior, inputs, template, None).filter(|engine| engine.release_name().is_some());
    Some(installs_trino(inputs) || named.map_or(keeps_package, |engine| engine.supports(Capability::FileCache)))
}
