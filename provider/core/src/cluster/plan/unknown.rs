//! The notes on inputs that are unknown until the apply.

use starburst_schema::Effect;
use starburst_schema::fields::{ec2, stack};

use super::blue_green;
use crate::cluster::api::{Change, Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;

/// Names the unknown inputs on which the plan's effects depend, and what may follow.
#[must_use]
pub fn notes(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Vec<Message> {
    // Uploads follow the bucket.
    let has_effect =
        |change: &&Change| change.effect != Effect::Operational || change.path.is_within(stack::ASSET_BUCKET.path);
    let unknown = plan.changes.iter().filter(has_effect).filter(|change| change.after.has_unknown());
    let paths = Vec::from_iter(unknown.map(|change| &change.path));
    let names = Message::new("unknown until the apply: ").paths(paths.iter().copied());
    if !plan.replace.is_empty() {
        let risk = "; the new cluster may fail on such a value after the old one is deleted";
        return Vec::from_iter((!paths.is_empty()).then(|| names.text(risk)));
    }
    let mut notes = Vec::new();
    if !paths.is_empty() && (plan.replaces_nodes() || plan.notes.has_harm()) {
        notes.push(names.text("; the preview shows what may follow, and the apply may do less"));
    }
    if inputs.has_unknown_template() && !plan.template.switches_kind() {
        let switch = "if your template turns out to be unset, the bundled template replaces yours: queries fail, the cache is lost, \
                      and addresses change";
        notes.push(Message::new(switch));
    }
    if blue_green::is_undecided(prior, inputs, plan) {
        let note = "the update may turn out to be blue/green, which replaces all coordinators and workers; then ";
        notes.push(Message::new(note).then(blue_green::lost(prior)));
    }
    let minimum = plan.replaces_workers().then_some(&ec2::ROLLING_UPDATE_MIN_IN_SERVICE);
    for field in minimum.into_iter().chain([&ec2::WORKER_COUNT]).filter(|field| inputs.written(field).is_unknown()) {
        notes.push(Message::of(field).text(" is unknown: with 0, there may be no worker to run queries"));
    }
    notes
}
