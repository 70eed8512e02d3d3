//! The cache modes, the sizes of the tiers, and the catalogs that use Trino's cache.

use std::collections::BTreeSet;

use starburst_schema::fields::{alluxio, catalogs::CATALOGS, hive_metastore};

use super::connectors::connectors;
use super::effective::Inputs;
use crate::template::{IDLE_ALLUXIO_PERCENT, PRELOAD_ALLUXIO_PERCENT};
use crate::value::Value;

/// The catalog property that explicitly enables or disables Trino's cache.
pub const SWITCH: &str = "fs.cache.enabled";

/// Prefix of the properties that give users different access to S3. Nodes do not cache such a catalog.
pub const SECURITY_MAPPING: &str = "s3.security-mapping.";

/// A value of `alluxio.mode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CacheMode {
    /// Trino's cache, with the Alluxio cluster behind it for preloaded folders.
    Tiered,
    /// Only the Alluxio cluster.
    Cluster,
    /// Only Trino's cache. The plugin never chooses this mode by itself.
    Embedded,
}

impl CacheMode {
    /// Returns the value of the input and of its parameter.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Tiered => "tiered",
            Self::Cluster => "cluster",
            Self::Embedded => "embedded",
        }
    }

    pub(crate) fn parse(value: &Value) -> Option<Self> {
        [Self::Tiered, Self::Cluster, Self::Embedded].into_iter().find(|mode| value.as_text() == Some(mode.name()))
    }

    pub(crate) fn uses_trino(self) -> bool {
        self != Self::Cluster
    }

    /// Returns Alluxio's share of a worker's cache. Must match `settings.py`.
    pub(crate) fn alluxio_percent(self, inputs: &Inputs) -> u64 {
        let default = if preloads(inputs) { PRELOAD_ALLUXIO_PERCENT } else { IDLE_ALLUXIO_PERCENT };
        match self {
            Self::Tiered => inputs.count(&alluxio::WORKER_STORAGE_ALLUXIO_PERCENT).map_or(default, u64::from),
            Self::Cluster => 100,
            Self::Embedded => 0,
        }
    }
}

/// Returns whether the program lists folders to preload. An unknown list may.
#[must_use]
pub fn preloads(inputs: &Inputs) -> bool {
    let folders = inputs.written(&alluxio::PRELOAD);
    folders.is_unknown() || folders.as_list().is_some_and(|folders| !folders.is_empty())
}

/// Returns whether the cache is known to be embedded in Trino, in which case no Alluxio servers run.
#[must_use]
pub fn is_embedded(inputs: &Inputs) -> bool {
    inputs.is(&alluxio::MODE, "embedded")
}

/// Returns the catalogs for which nodes enable Trino's cache. Must match `render/trino_cache.py`.
#[must_use]
pub fn cached_catalogs(inputs: &Inputs) -> BTreeSet<String> {
    let own = (!inputs.is(&hive_metastore::TYPE, "none")).then(|| "hive".to_owned());
    let catalogs = inputs.value(&CATALOGS);
    let of_files = connectors(&catalogs).into_iter().filter(|one| one.has_metastore());
    let cached = of_files.filter(|one| {
        one.pairs("properties")
            .chain(one.pairs("secretProperties"))
            .all(|(name, _)| name != SWITCH && !name.starts_with(SECURITY_MAPPING))
    });
    cached.map(|one| one.catalog.to_owned()).chain(own).collect()
}
