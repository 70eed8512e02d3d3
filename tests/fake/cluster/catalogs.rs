//! The catalog list, which coordinators reload at runtime and acknowledge in an instance tag.

use sha2::{Digest as _, Sha256};

use super::Stage;
use crate::resources::compute;
use crate::state::{AccountRegion, State};

/// Logical id of the secret with the list.
const LIST: &str = "CatalogList";
/// Milliseconds until a coordinator has applied a change: it polls every 10 seconds, and gives the workers 10 more.
const APPLY_DELAY: i64 = 20_000;

/// Schedules the coordinators' reports after a secret of the stack has changed.
pub fn changed(w: &mut State, place: &AccountRegion, stack: &str) {
    let (place, stack) = (place.clone(), stack.to_owned());
    w.after(APPLY_DELAY, move |w| report_all(w, &place, &stack));
}

/// Has every coordinator report its current catalog list and access list.
pub fn report_all(w: &mut State, place: &AccountRegion, stack: &str) {
    for id in &coordinators(w, place, stack) {
        take(w, place, stack, id);
        super::access::take(w, place, stack, id);
    }
}

/// Returns the instance IDs of a stack's coordinators.
pub(super) fn coordinators(w: &mut State, place: &AccountRegion, stack: &str) -> Vec<String> {
    let groups = w.region(place).groups.values().filter(|g| g.stack == stack && g.logical == "Coordinators");
    groups.flat_map(|g| g.instances.iter().map(|one| one.id.clone())).collect()
}

/// Returns the short digest by which a coordinator's tag names a list.
pub(super) fn digest(list: &str) -> String {
    hex::encode(&Sha256::digest(list.as_bytes())[..4])
}

/// Returns a stack's catalog list. Without the secret, the list is in the user data, and only nodes of template version
/// 5 and later report it.
fn list(w: &mut State, place: &AccountRegion, stack: &str) -> Option<String> {
    let stack = w.stack(stack)?;
    let Some(secret) = stack.resources.get(LIST).map(|r| r.physical.clone()) else {
        let files = stack.config.parameters.get("CatalogFiles")?.value.as_str()?;
        return (stack.resources.contains_key("WorkerPorts") && !files.is_empty()).then(|| format!("{files}|"));
    };
    Some(w.region(place).secrets.get(&secret)?.versions.last()?.1.clone())
}

/// Tags an active coordinator with the digest of the catalog list, if the stack has one.
pub fn take(w: &mut State, place: &AccountRegion, stack: &str, id: &str) {
    if super::of_stack(w, stack).nodes.get(id).is_none_or(|node| node.stage != Stage::Active) {
        return;
    }
    let Some(list) = list(w, place, stack) else { return };
    let digest = digest(&list);
    // Trino starts no statement without a worker, so retry until there is one.
    let workers = |group: &&crate::groups::Group| group.stack == stack && group.logical == "Workers";
    if w.region(place).groups.values().find(workers).is_some_and(|group| group.desired == 0) {
        let (place, stack, id) = (place.clone(), stack.to_owned(), id.to_owned());
        w.after(APPLY_DELAY, move |w| take(w, &place, &stack, &id));
        return;
    }
    let problem = w.settings.catalog_problem.clone();
    let problem = if problem.is_empty() { problem } else { format!(": {problem}") };
    compute::set_tag(w, place, id, "starburst:catalogs", &format!("{digest}{problem}"));
}
