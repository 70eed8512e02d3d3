//! The list of catalogs, which coordinators read while they run: they say in a tag that they took it.

use sha2::{Digest as _, Sha256};

use super::Stage;
use crate::resources::compute;
use crate::state::{Place, State};

/// Logical id of the secret with the list.
const LIST: &str = "CatalogList";
/// Milliseconds until every coordinator has taken a change: it looks every 10 seconds, and gives the workers 10 more.
const TAKES: i64 = 20_000;

/// A secret of the stack has another text.
pub fn changed(w: &mut State, place: &Place, stack: &str) {
    let (place, stack) = (place.clone(), stack.to_owned());
    w.after(TAKES, move |w| report_all(w, &place, &stack));
}

/// Each coordinator says which lists it has now.
pub fn report_all(w: &mut State, place: &Place, stack: &str) {
    let groups = w.region(place).groups.values().filter(|g| g.stack == stack && g.logical == "Coordinators");
    let nodes: Vec<String> = groups.flat_map(|g| g.instances.iter().map(|one| one.id.clone())).collect();
    for id in &nodes {
        take(w, place, stack, id);
        super::access::take(w, place, stack, id);
    }
}

/// Returns the list of a stack. Without the secret, only the nodes of version 5 and later report the one in their user data.
fn list(w: &mut State, place: &Place, stack: &str) -> Option<String> {
    let stack = w.stack(stack)?;
    let Some(secret) = stack.resources.get(LIST).map(|r| r.physical.clone()) else {
        let files = stack.config.parameters.get("CatalogFiles")?.value.as_str()?;
        return (stack.resources.contains_key("WorkerPorts") && !files.is_empty()).then(|| format!("{files}|"));
    };
    Some(w.region(place).secrets.get(&secret)?.versions.last()?.1.clone())
}

/// A coordinator that serves says which list it has, if the stack has one.
pub fn take(w: &mut State, place: &Place, stack: &str, id: &str) {
    if super::of(w, stack).nodes.get(id).is_none_or(|node| node.stage != Stage::Active) {
        return;
    }
    let Some(list) = list(w, place, stack) else { return };
    let digest: String = Sha256::digest(list.as_bytes()).iter().take(4).map(|byte| format!("{byte:02x}")).collect();
    // Trino begins no statement without a worker. The next worker that serves has the coordinator look again.
    let workers = |group: &&crate::groups::Group| group.stack == stack && group.logical == "Workers";
    if w.region(place).groups.values().find(workers).is_some_and(|group| group.desired == 0) {
        let (place, stack, id) = (place.clone(), stack.to_owned(), id.to_owned());
        w.after(TAKES, move |w| take(w, &place, &stack, &id));
        return;
    }
    let said = w.settings.catalogs_say.clone();
    let said = if said.is_empty() { said } else { format!(": {said}") };
    compute::set_tag(w, place, id, "starburst:catalogs", &format!("{digest}{said}"));
}
