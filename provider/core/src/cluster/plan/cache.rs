//! Notes and warnings about the effect of a change on the cache.

use starburst_schema::Effect;
use starburst_schema::codes::input::{CACHE_SHARES_CHANGE, KMS_KEY_WITH_ALLUXIO, NEEDS_TIERS};
use starburst_schema::fields::{alluxio, catalogs::CATALOGS, s3};

use super::cache_mode;
use crate::cluster::api::{Harm, NoteTopic, Notes, Plan, Prior};
use crate::cluster::inputs::cache::CacheMode::{self, Cluster, Embedded, Tiered};
use crate::cluster::inputs::cache::cached_catalogs;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::template::Capability;

/// Returns notes on what a change of the cache mode or root mount replaces and loses.
#[must_use]
pub fn notes(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Notes {
    const EFFECT: NoteTopic = NoteTopic::Effects;
    const DATA: NoteTopic = NoteTopic::Harm(Harm::LostData);
    const ACCESS: NoteTopic = NoteTopic::Harm(Harm::LostAccess);
    let lines: &[(NoteTopic, &str)] = match (cache_mode::current(prior), plan.cache_mode) {
        (Cluster | Tiered, Some(Embedded)) => &[
            (
                EFFECT,
                "the cache moves into Trino: coordinators and workers are replaced by nodes without Alluxio's servers",
            ),
            (DATA, "lost: the cached data, and Alluxio's mounts, pins and TTLs; data in S3 stays"),
            (ACCESS, "tables at alluxio:// can no longer be read, and other clients of Alluxio find no server"),
        ],
        (Embedded, Some(Cluster)) => &[
            (
                EFFECT,
                "the cache moves to an Alluxio cluster: coordinators and workers are replaced by nodes with its servers",
            ),
            (DATA, "lost: the cached data; data in S3 stays"),
            (
                EFFECT,
                "Trino gets less memory; Delta Lake tables and tables outside the root mount are no longer cached",
            ),
        ],
        (Embedded, Some(Tiered)) => &[
            (
                EFFECT,
                "an Alluxio cluster joins Trino's cache: coordinators and workers are replaced by nodes with its servers",
            ),
            (DATA, "lost: the cached data; data in S3 stays"),
        ],
        (Cluster, Some(Tiered)) => &[
            (EFFECT, "Trino gets its own cache, and reads only preloaded folders through Alluxio"),
            (DATA, "lost: the cached data; Alluxio's other clients have only its share of the storage"),
        ],
        (Tiered, Some(Cluster)) => &[
            (EFFECT, "Trino's own cache is turned off, and everything below the root mount is read through Alluxio"),
            (DATA, "lost: the cached data; Delta Lake tables and tables outside the root mount are no longer cached"),
        ],
        (Cluster | Tiered, None) if inputs.written(&alluxio::MODE).is_unknown() => &[
            (DATA, "the cached data, and Alluxio's journal with its mounts, pins and TTLs, may be lost"),
            (ACCESS, "tables at alluxio:// may no longer be readable, and other clients of Alluxio may find no server"),
        ],
        (_, None) => &[(DATA, "the cached data may be lost")],
        _ => &[],
    };
    let keeps_masters = cache_mode::current(prior) != Embedded && plan.cache_mode != Some(Embedded);
    let journal = (keeps_masters && plan.touches(&alluxio::S3_ROOT_MOUNT))
        .then_some("the Alluxio journal is formatted: mounts, pins, TTLs and the cache are lost; data in S3 stays");
    let mut notes = Notes::default();
    lines.iter().for_each(|(topic, line)| notes.add(*topic, [Message::new(*line)]));
    notes.add(DATA, journal.map(Message::new));
    notes
}

/// Rejects a share for Alluxio if Alluxio has the whole cache.
#[must_use]
pub fn share_without_tiers(inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let field = &alluxio::WORKER_STORAGE_ALLUXIO_PERCENT;
    let is_single = plan.cache_mode == Some(Cluster) && plan.template.is_bundled();
    (is_single && inputs.integer(field).is_some()).then(|| {
        let message = Message::new("Alluxio has the whole cache, because the mode of this cluster is `cluster`");
        let instead = Message::new("remove the input, or use `tiered` for ").field(&alluxio::MODE);
        Violation::error(&NEEDS_TIERS, Path::from(field), message, instead)
    })
}

/// Warns about catalogs that the coordinators reload because their share of the cache changes.
#[must_use]
pub fn new_shares(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    if !plan.cache_mode.is_some_and(CacheMode::uses_trino) || !plan.restart.is_empty() {
        return None;
    }
    let is_live = plan.changes.iter().any(|one| one.path.is_within(CATALOGS.path) && one.effect == Effect::InPlace);
    let is_divided = plan.engine.is_some_and(|engine| !engine.supports(Capability::SharedFileCache));
    let (before, after) = (cached_catalogs(&prior.inputs), cached_catalogs(inputs));
    let staying: Vec<&str> = before.intersection(&after).map(String::as_str).collect();
    (is_live && is_divided && before.len() != after.len() && !staying.is_empty()).then(|| {
        let message = Message::new(format!(
            "each catalog's share of the cache changes from 1/{} to 1/{}: for a few seconds, new queries cannot use {}",
            before.len(),
            after.len(),
            staying.join(", ")
        ));
        let instead = Message::new("apply this at a quiet time");
        Violation::warning(&CACHE_SHARES_CHANGE, Path::from(&CATALOGS), message, instead)
    })
}

/// Refuses a KMS key in the mode `cluster`.
#[must_use]
pub fn writes_without_key(inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    (inputs.encryption().key().is_some() && plan.cache_mode == Some(Cluster) && !plan.template.is_custom()).then(|| {
        let message = Message::new("the cache mode `cluster` relies on Alluxio, which cannot write with a KMS key");
        let instead = Message::new("use `AES256`, or set ")
            .field(&alluxio::MODE)
            .text(" to `tiered` or `embedded`, which need at least Trino 464 or PrestoDB 0.288");
        Violation::error(&KMS_KEY_WITH_ALLUXIO, Path::from(&s3::SERVER_SIDE_ENCRYPTION), message, instead)
    })
}

/// Announces that Alluxio stops writing, also if an unknown input may cause that.
#[must_use]
pub fn lost_writes(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let may_have_key = inputs.encryption().key().is_some() || inputs.written(&s3::SERVER_SIDE_ENCRYPTION).is_unknown();
    let may_be_tiered = plan.cache_mode == Some(Tiered) || inputs.written(&alluxio::MODE).is_unknown();
    (may_have_key && may_be_tiered && prior.inputs.encryption().key().is_none()).then(|| {
        Message::new(
            "with a KMS key, Alluxio writes no files to S3: its daily backups stop, and writes to alluxio:// fail",
        )
    })
}
