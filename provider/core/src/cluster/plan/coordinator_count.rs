//! What a change of `ec2.haCoordinatorCount` does to queries and to Alluxio's journal.

use starburst_schema::Effect;
use starburst_schema::codes::input::QUORUM_LOST;
use starburst_schema::fields::ec2::HA_COORDINATOR_COUNT as COUNT;
use starburst_schema::fields::{alluxio, stack};

use super::{cache_mode, template_version};
use crate::cluster::api::{Change, Harm, NoteTopic, Notes, Plan, Prior};
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::template::Feature;

const FEATURE: Feature = Feature::CoordinatorCountChanges;

/// In the mode `cluster`, no table can be read until all nodes know the new masters.
pub fn set_effect(prior: &Prior, inputs: &Inputs, changes: &mut [Change]) {
    let Some(change) = changes.iter_mut().find(|change| change.path.is_within(COUNT.path)) else { return };
    let template = template_version::template_change(Some(prior), inputs);
    if cache_mode::current(prior) == CacheMode::Cluster && template.supports(FEATURE) {
        change.effect = Effect::Restart;
    }
}

/// Returns whether the only old coordinator cannot find the added ones, and so refuses new queries while it drains.
pub fn lacks_successor(prior: &Prior, plan: &Plan) -> bool {
    let knows_added = plan.template.supports(FEATURE) && !plan.template.adds(FEATURE);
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
    if changes_members(prior, plan) && plan.template.supports(FEATURE) {
        add(Harm::LostData.into(), ": Alluxio starts a new journal, and loses its mounts, pins, TTLs and cached data");
        if plan.restart.is_empty() {
            add(
                NoteTopic::Effects,
                ": until the update ends, preloaded folders are read from S3, and tables at alluxio:// are unavailable",
            );
        }
    } else if changes_members(prior, plan) {
        add(
            Harm::Outage.into(),
            ": this template cannot change the members of Alluxio's journal, so the masters can lose their quorum; the \
             cluster is then down until the update or its rollback ends",
        );
    }
    notes
}

/// Refuses a number that is no majority of the members that an older template leaves in the journal.
pub fn lost_quorum(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let (before, after) = (prior.inputs.count(&COUNT)?, inputs.count(&COUNT)?);
    let is_kept = changes_members(prior, plan) && !plan.template.supports(FEATURE);
    let is_certain = plan.cache_mode.is_some()
        && [&stack::TEMPLATE_VERSION, &alluxio::MODE].iter().all(|field| !inputs.written(field).is_unknown());
    (is_kept && is_certain && 2 * after <= before).then(|| {
        let message = Message::new(format!(
            "with version {} of the bundled template, Alluxio's journal keeps its {before} members, and {after} of them \
             cannot elect a leader",
            plan.template.next_version()
        ));
        let instead =
            Message::new("first upgrade with ").field(&stack::TEMPLATE_VERSION).text(format!(" = `{}`", FEATURE.since()));
        Violation::error(&QUORUM_LOST, Path::from(&COUNT), message, instead)
    })
}
