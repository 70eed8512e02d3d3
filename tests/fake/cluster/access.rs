//! The list of access settings, which coordinators read while they run: they say in a tag that they took it.

use super::Stage;
use crate::resources::compute;
use crate::state::{Place, State};

/// Logical id of the secret with the list.
const LIST: &str = "AccessList";

/// A coordinator that serves says which revision it has, if the stack has a list.
pub fn take(w: &mut State, place: &Place, stack: &str, id: &str) {
    if super::of(w, stack).nodes.get(id).is_none_or(|node| node.stage != Stage::Active) {
        return;
    }
    let Some(secret) = w.stack(stack).and_then(|s| s.resources.get(LIST)).map(|r| r.physical.clone()) else { return };
    let current = w.region(place).secrets.get(&secret).and_then(|secret| secret.versions.last().cloned());
    let Some((_, list, _)) = current else { return };
    let revision = list.lines().find_map(|line| line.strip_prefix("revision=")).unwrap_or_default();
    let said = format!("{revision}: {}", w.settings.access_says);
    compute::set_tag(w, place, id, "starburst:access", said.trim_end_matches(": "));
}
