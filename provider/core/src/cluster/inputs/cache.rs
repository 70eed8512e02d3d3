//! Where the cache is, and which catalogs use the one inside Trino.

use std::collections::BTreeSet;

use starburst_schema::fields::{alluxio, catalogs::CATALOGS, hive_metastore};

use super::connectors::connectors;
use super::effective::Inputs;

/// The property by which a catalog switches Trino's cache on or off itself.
pub const SWITCH: &str = "fs.cache.enabled";

/// Returns whether the cache is known to be inside Trino, so that no server of Alluxio runs.
#[must_use]
pub fn is_embedded(inputs: &Inputs) -> bool {
    inputs.is(&alluxio::MODE, "embedded")
}

/// Returns the catalogs to which the nodes give Trino's cache. `render/trino_cache.py` counts the same ones.
#[must_use]
pub fn cached_catalogs(inputs: &Inputs) -> BTreeSet<String> {
    let own = (!inputs.is(&hive_metastore::TYPE, "none")).then(|| "hive".to_owned());
    let catalogs = inputs.value(&CATALOGS);
    let of_files = connectors(&catalogs).into_iter().filter(|one| one.has_metastore());
    let cached = of_files
        .filter(|one| one.pairs("properties").chain(one.pairs("secretProperties")).all(|(name, _)| name != SWITCH));
    cached.map(|one| one.catalog.to_owned()).chain(own).collect()
}
