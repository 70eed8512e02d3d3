//! Codes for the inputs of the cache.

use crate::codes::Code;

/// Something needs Alluxio's servers, and the cache is inside Trino.
pub static NEEDS_ALLUXIO_SERVERS: Code = Code::new(
    1179,
    "an input needs Alluxio's servers",
    "With `alluxio.mode: embedded` no Alluxio server runs. Nothing reads Alluxio's properties, installs its package, \
     or listens on its ports.",
    "Remove the input or the property, or set `alluxio.mode` to `tiered` or `cluster`.",
);

/// The engine has no cache of its own.
pub static ENGINE_WITHOUT_CACHE: Code = Code::new(
    1180,
    "the engine does not support this cache mode",
    "The modes `tiered` and `embedded` use the cache inside Trino or Starburst 464 and later, or inside PrestoDB \
     0.288 and later. In older releases of PrestoDB, that cache keeps serving a file that was overwritten.",
    "Use a later release, or set `alluxio.mode` to `cluster`.",
);

/// A change of `catalogs` loads other catalogs again.
pub static CACHE_SHARES_CHANGE: Code = Code::new(
    1181,
    "other catalogs pause for a few seconds",
    "Before Trino 484, each catalog has an equal share of the cache inside Trino. When the number of shares changes, \
     the coordinator reloads these catalogs. Running queries continue.",
    "Apply the change at a quiet time.",
);

/// A folder of `alluxio.preload` will not be loaded completely.
pub static NOT_PRELOADED: Code = Code::new(
    1195,
    "a folder cannot be preloaded",
    "The folder has no files, has too many, does not fit into Alluxio, or access rules hide its tables from the \
     coordinator. Queries still read it from S3.",
    "Correct the path, list smaller folders, give Alluxio more storage, or add the grant that the warning names.",
);

/// A folder of `alluxio.preload` is inside another one.
pub static PRELOAD_OVERLAPS: Code = Code::new(
    1196,
    "preloaded folders overlap",
    "A folder is loaded with all its subfolders, so its files would count twice.",
    "Remove one of the two entries.",
);

/// Alluxio's share is set for a cache with one tier.
pub static NEEDS_TIERS: Code = Code::new(
    1197,
    "an input needs the tiered cache",
    "Only `alluxio.mode: tiered` divides the workers' storage between Trino and Alluxio.",
    "Remove the input, or set `alluxio.mode` to `tiered`.",
);
