//! The notes of a preview on `presto.maintenance`.

use starburst_schema::fields::maintenance::MAINTENANCE;

use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::maintenance::{Entry, entries};
use crate::cluster::inputs::metastores;
use crate::failure::Message;

type Days = fn(&Entry<'_>) -> Option<i64>;

const DELETIONS: [(Days, &str); 2] = [
    (|entry| entry.expire_days, "snapshots, which ends time travel to them,"),
    (|entry| entry.orphan_days, "files that no snapshot uses"),
];

/// Returns a note for each entry that deletes snapshots or files which the cluster has kept so far. That includes those
/// of tables which came under another entry, and of a new catalog.
#[must_use]
pub fn deletions(prior: &Prior, inputs: &Inputs) -> Vec<Message> {
    let (old, new) = (Vec::from_iter(entries(&prior.inputs)), Vec::from_iter(entries(inputs)));
    let (had, mut added) = (metastores::of_catalogs(&prior.inputs), metastores::of_catalogs(inputs));
    added.retain(|name, storage| storage.connector == "iceberg" && had.get(name) != Some(storage));
    let mut notes = Vec::new();
    for (at, entry) in new.iter().enumerate() {
        let place = old.iter().position(|before| before.tables == entry.tables);
        let has_new_catalog = added.keys().any(|name| entry.names[0].covers(name));
        let no_longer_first = |before: &&Entry<'_>| {
            before.overlaps(entry)
                && (before.tables == entry.tables || new[..at].iter().all(|one| one.tables != before.tables))
        };
        for (days_of, what) in DELETIONS {
            let Some(days) = days_of(entry) else { continue };
            let kept_more = |before: &Entry<'_>| days_of(before).is_none_or(|old| days < old);
            if has_new_catalog || place.is_none_or(|place| old[..=place].iter().filter(no_longer_first).any(kept_more))
            {
                let text = format!(" deletes {what} after {days} days: see ");
                notes.push(Message::of(&MAINTENANCE).text(text).path(&entry.path));
            }
        }
    }
    notes
}
