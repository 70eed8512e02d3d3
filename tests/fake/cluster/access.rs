//! Access settings, which coordinators reload at runtime and acknowledge in an instance tag.

use super::Stage;
use crate::resources::compute;
use crate::state::{AccountRegion, State};

/// Logical id of the secret with the list.
const LIST: &str = "AccessList";

/// Tags an active coordinator with the current revision, if the stack has an access list.
pub fn take(w: &mut State, place: &AccountRegion, stack: &str, id: &str) {
    if super::of_stack(w, stack).nodes.get(id).is_none_or(|node| node.stage != Stage::Active) {
        return;
    }
    let Some(secret) = w.stack(stack).and_then(|s| s.resources.get(LIST)).map(|r| r.physical.clone()) else { return };
    let current = w.region(place).secrets.get(&secret).and_then(|secret| secret.versions.last().cloned());
    let Some((_, list, _)) = current else { return };
    let revision = list.lines().find_map(|line| line.strip_prefix("revision=")).unwrap_or_default();
    let report = format!("{revision}: {}", w.settings.access_problem);
    compute::set_tag(w, place, id, "starburst:access", report.trim_end_matches(": "));
}
