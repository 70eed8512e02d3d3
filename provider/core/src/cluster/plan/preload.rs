//! The effect of `alluxio.preload` on the workers, and its notes in a preview.

use starburst_schema::Effect;
use starburst_schema::field::WORKERS;
use starburst_schema::fields::alluxio::{MODE, PRELOAD, PROPERTIES, WORKER_STORAGE_ALLUXIO_PERCENT as SHARE};

use super::cache_mode;
use crate::cluster::api::{Change, Plan, Prior};
use crate::cluster::inputs::cache::{CacheMode, preloads};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;

/// Replaces the workers if the list changes Alluxio's default share. Must match the condition `PreloadSetsShare`.
pub fn set_effect(prior: &Prior, inputs: &Inputs, changes: &mut [Change]) {
    let Some(change) = changes.iter_mut().find(|change| change.path.is_within(PRELOAD.path)) else { return };
    let has_default = !prior.inputs.is_written(&SHARE) && !inputs.is_written(&SHARE);
    let switches = preloads(&prior.inputs) != preloads(inputs) || change.after.is_unknown();
    if has_default && switches && cache_mode::current(prior) == CacheMode::Tiered {
        change.effect = Effect::Roll(WORKERS);
    }
}

/// Returns notes on Alluxio's share and on what preloading changes for queries.
#[must_use]
pub fn notes(prior: Option<&Prior>, inputs: &Inputs, plan: &Plan) -> Vec<Message> {
    let Some(mode) = plan.cache_mode.filter(|_| !plan.template.involves_custom()) else { return Vec::new() };
    let mut notes = Vec::new();
    let is_known = !inputs.written(&SHARE).has_unknown() && !inputs.written(&PRELOAD).is_unknown();
    if let Some(prior) = prior.filter(|_| is_known && mode == CacheMode::Tiered) {
        let (before, after) = (cache_mode::current(prior).alluxio_percent(&prior.inputs), mode.alluxio_percent(inputs));
        if before != after {
            let note = Message::new(format!("Alluxio's share of the cache goes from {before}% to {after}% ("));
            notes.push(note.field(&SHARE).text(")"));
        }
    }
    let is_minimal = mode == CacheMode::Tiered && !preloads(inputs) && !inputs.is_written(&SHARE);
    if prior.is_none() && is_minimal && !inputs.is_written(&MODE) && inputs.is_written(&PROPERTIES) {
        let share = mode.alluxio_percent(inputs);
        let note =
            format!(": a new cluster caches in Trino, and gives Alluxio {share}% of the storage; for more, set ");
        notes.push(Message::of(&PROPERTIES).text(note).field(&SHARE).text(" or ").field(&MODE));
    }
    if preloads(inputs) && plan.touches(&PRELOAD) {
        notes.push(Message::of(&PRELOAD).text(
            ": the folders load in the background, and files from other programs are visible at once but loaded about a \
             minute later",
        ));
    } else if preloads(inputs) && plan.replaces_workers() {
        notes.push(Message::of(&PRELOAD).text(": the new workers load the folders again"));
    }
    notes
}
