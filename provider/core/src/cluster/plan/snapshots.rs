//! A snapshot fills a volume only when that is created, and CloudFormation cannot change or remove it later.

use starburst_schema::codes::input::SNAPSHOT_NOT_USED;

use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::data_volumes::{DATA_VOLUMES, DataVolume};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::path::Path;

/// Checks a create, or an update that keeps the stack.
pub fn violations(prior: Option<&Prior>, inputs: &Inputs, plan: &Plan) -> impl Iterator<Item = Violation> {
    DATA_VOLUMES.iter().filter_map(move |volume| violation(volume, prior, inputs, plan))
}

fn violation(volume: &DataVolume, prior: Option<&Prior>, inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let (path, name, wanted) = (Path::from(volume.snapshot), volume.name, inputs.text(volume.snapshot));
    if plan.template.is_custom() {
        let message = Message::new("only the bundled template restores snapshots");
        return wanted.map(|_| Violation::error(&SNAPSHOT_NOT_USED, path, message, Message::new("remove it")));
    }
    if !volume.exists(inputs) {
        let message = Message::new(format!("this has no effect without {name}"));
        let instead = Message::new("remove it, or change ").field(volume.switch);
        let is_unused = wanted.is_some() && !inputs.written(volume.switch).is_unknown();
        return is_unused.then(|| Violation::warning(&SNAPSHOT_NOT_USED, path, message, instead));
    }
    let existing = prior.filter(|prior| volume.exists(&prior.inputs));
    let source = existing.and_then(|prior| volume.source(&prior.private_state.derived));
    (existing.is_some() && wanted.is_some() && wanted.as_deref() != source).then(|| volume_exists(volume))
}

/// Returns the error of a snapshot for a volume that was created without it.
pub fn volume_exists(volume: &DataVolume) -> Violation {
    let message = format!("the volume of {} exists already, and a snapshot only fills a new one", volume.name);
    let instead = Message::new("remove it; to go back to that snapshot, first apply ")
        .field(volume.switch)
        .text(format!(" = `{}`, which deletes the volume", volume.off));
    Violation::error(&SNAPSHOT_NOT_USED, Path::from(volume.snapshot), Message::new(message), instead)
}

/// Says what a cluster that replaces one with the inputs `old` starts with, and how to keep the current data.
pub fn of_replacement(old: &Inputs, new: &Inputs) -> impl Iterator<Item = Message> {
    DATA_VOLUMES.iter().filter(|volume| volume.exists(old) && volume.exists(new)).map(|volume| {
        let start = match new.text(volume.snapshot) {
            _ if new.is_absent(volume.snapshot) => "empty",
            id if id.is_some() && id == old.text(volume.snapshot) => {
                "from the same old snapshot as the current one did"
            }
            _ => "from a snapshot, which lacks later changes",
        };
        Message::new(format!(
            "in the new cluster, {} starts {start}; to keep the current data, destroy the cluster first, and set ",
            volume.name
        ))
        .field(volume.snapshot)
        .text(" to the ID that the destroy prints")
    })
}
