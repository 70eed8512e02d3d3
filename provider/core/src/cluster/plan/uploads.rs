//! Local files follow `stack.assetBucket`. Nodes have their URIs, so a move has the effect of a new content.

use starburst_schema::fields::stack::ASSET_BUCKET;
use starburst_schema::format::s3_parts;
use starburst_schema::{Effect, FIELDS, Field};

use crate::cluster::api::{Change, Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::validate::local_fields;
use crate::failure::Message;
use crate::path::Path;

/// Adds a change for each file that moves. Released plugins stored a new bucket without moving the files; those move
/// with the next update of the stack.
pub fn add_changes(prior: &Prior, inputs: &Inputs, changes: &mut Vec<Change>) {
    if !changes.iter().any(|change| change.effect != Effect::Operational || change.path == Path::from(&ASSET_BUCKET)) {
        return;
    }
    for field in in_other_bucket(prior, inputs) {
        let (path, value) = (Path::from(field), inputs.written(field));
        if changes.iter().all(|change| change.path != path) {
            changes.push(Change { path, before: value.clone(), after: value.clone(), effect: field.effect });
        }
    }
    changes.sort_by_cached_key(|change| FIELDS.iter().position(|field| Path::from(*field) == change.path));
}

/// Explains why files with the same content change.
#[must_use]
pub fn note(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let moved = Vec::from_iter(in_other_bucket(prior, inputs).filter(|field| plan.touches(field)).map(Path::from));
    let verb = if inputs.written(&ASSET_BUCKET).is_unknown() {
        " is unknown, so these may move"
    } else {
        " is new, so these move"
    };
    (!moved.is_empty() && plan.replace.is_empty()).then(|| {
        Message::of(&ASSET_BUCKET).text(verb).text(" there: ").paths(&moved).text("; the old uploads are not deleted")
    })
}

fn in_other_bucket(prior: &Prior, inputs: &Inputs) -> impl Iterator<Item = &'static Field> {
    local_fields(inputs).filter(|field| {
        let uploaded = prior.private_state.uploaded.get(field.path).and_then(|uri| s3_parts(uri));
        uploaded.is_some_and(|(bucket, _)| !inputs.is(&ASSET_BUCKET, bucket))
    })
}
