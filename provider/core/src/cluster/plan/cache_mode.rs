//! Resolves `alluxio.mode` for programs that do not set it.

use starburst_schema::fields::{alluxio, presto, stack};

use super::computed_values::computed_values;
use super::template_version::template_change;
use crate::cluster::api::{Prior, TemplateChange};
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::{installs_trino, selected};
use crate::cluster::inputs::equality::same;
use crate::path::Path;
use crate::template::{Capability, Feature};

/// Returns the mode in which a cluster runs.
#[must_use]
pub fn current(prior: &Prior) -> CacheMode {
    let stored =
        || CacheMode::parse(computed_values(&prior.inputs, &prior.private_state).at(&Path::from(&alluxio::MODE)));
    CacheMode::parse(prior.inputs.written(&alluxio::MODE)).or_else(stored).unwrap_or(CacheMode::Cluster)
}

/// Returns the mode after an operation. Without the input, a new cluster is `tiered` and stays so while its template
/// and engine allow it. Every other cluster gets `cluster`, the default of released programs.
#[must_use]
pub fn resolve(prior: Option<&Prior>, inputs: &Inputs) -> Option<CacheMode> {
    let template = template_change(prior, inputs);
    if inputs.is_written(&alluxio::MODE) || template.is_custom() {
        return CacheMode::parse(inputs.written(&alluxio::MODE));
    }
    let is_tiered =
        prior.is_none_or(|prior| current(prior) == CacheMode::Tiered) && allows_tiers(prior, inputs, &template)?;
    Some(if is_tiered { CacheMode::Tiered } else { CacheMode::Cluster })
}

fn allows_tiers(prior: Option<&Prior>, inputs: &Inputs, template: &TemplateChange) -> Option<bool> {
    let sources = [&presto::DISTRIBUTION, &presto::RELEASE, &presto::PACKAGE_URI, &stack::TEMPLATE_VERSION];
    if sources.iter().any(|field| inputs.written(field).has_unknown()) {
        return None;
    }
    let field = &presto::PACKAGE_URI;
    let keeps_package = prior.is_some_and(|prior| same(field, prior.inputs.written(field), inputs.written(field)));
    // Every release that `presto.version` accepts has the cache. A renamed archive has it if it already runs with it.
    let named = selected(inputs).filter(|engine| engine.release_name().is_some());
    let has_cache =
        installs_trino(inputs) || named.map_or(keeps_package, |engine| engine.supports(Capability::FileCache));
    Some(has_cache && template.supports(Feature::TieredCache))
}
