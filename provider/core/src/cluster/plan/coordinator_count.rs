//! What a change of `ec2.haCoordinatorCount` does to queries and to Alluxio's journal.

use starburst_schema::Effect;
use starburst_schema::fields::alluxio;
use starburst_schema::fields::ec2::HA_COORDINATOR_COUNT as COUNT;

use super::cache_mode;
use crate::cluster::api::{Change, Harm, NoteTopic, Notes, Plan, Prior};
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;
use crate::old_stacks::features::Feature;

/// In the mode `cluster`, no table can be read until all nodes know the new masters.
pub fn set_effect(prior: &Prior, inputs: &Inputs, changes: &mut [Change]) {
    let Some(change) = changes.iter_mut().find(|change| change.path.is_within(COUNT.path)) else { return };
    if cache_mode::current(prior) == CacheMode::Cluster && !inputs.uses_custom_template() {
        change.effect = Effect::Restart;
    }
}

/// Returns whether the only old coordinator cannot find the added ones, and so refuses new queries while it drains.
pub fn lacks_successor(prior: &Prior, plan: &Plan) -> bool {
    let knows_added = !plan.template.adds(Feature::CoordinatorCountChanges);
    plan.touches(&COUNT) && prior.inputs.count(&COUNT) == Some(1) && !knows_added
}

/// Returns whether the masters' number changes, and nothing else empties their journal.
fn changes_members(prior: &Prior, plan: &Plan) -> bool {
    let has_masters = cache_mode::current(prior) != CacheMode::Embedded && plan.cache_mode != Some(CacheMode::Embedded);
    plan.touches(&COUNT) && has_masters && !plan.touches(&alluxio::S3_ROOT_MOUNT) && !plan.template.involves_custom()
}

/// Returns what the change costs besides the replaced nodes.
pub fn notes(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Notes {
    let mut notes = Notes::default();
    let mut add = |topic: NoteTopic, text: &str| notes.add(topic, [Message::of(&COUNT).text(text)]);
    // The replacement of a single coordinator has its own note.
    let is_lowered = inputs.count(&COUNT).is_none_or(|count| count > 1 && Some(count) < prior.inputs.count(&COUNT));
    if plan.touches(&COUNT) && is_lowered && prior.inputs.count(&COUNT) > Some(1) && plan.restart.is_empty() {
        add(
            Harm::Outage.into(),
            ": if the active coordinator is removed, new queries can fail until another takes over",
        );
    }
    if changes_members(prior, plan) {
        add(Harm::LostData.into(), ": Alluxio starts a new journal, and loses its mounts, pins, TTLs and cached data");
        if plan.restart.is_empty() {
            add(
                NoteTopic::Effects,
                ": until the update ends, preloaded folders are read from S3, and tables at alluxio:// are unavailable",
            );
        }
    }
    notes
}
