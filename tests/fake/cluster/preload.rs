//! The active coordinator's reports on `alluxio.preload`. No data is loaded.

use sha2::{Digest as _, Sha256};

use super::Stage;
use crate::resources::compute;
use crate::state::{AccountRegion, State};

/// Logical id of the resource whose metadata has the list.
pub const LIST: &str = "LogGroup";

/// Schedules one report for each folder of the stack's list.
pub fn start(w: &mut State, place: &AccountRegion, stack: &str) {
    let text = w.stack(stack).and_then(|stack| stack.resources.get(LIST)?.metadata["Preload"].as_str());
    let Some((_, list)) = text.and_then(|text| text.split_once('/')).filter(|(_, list)| !list.is_empty()) else {
        return;
    };
    let digest: String = Sha256::digest(list.as_bytes()).iter().take(4).map(|byte| format!("{byte:02x}")).collect();
    let all = list.split(',').count() as i64;
    for done in 1..=all {
        let report = format!("{digest}: {done}/{all} {}{}", 100 * done / all, w.settings.preload_problems);
        let (place, stack) = (place.clone(), stack.to_owned());
        w.after(done * w.settings.preload_millis, move |w| {
            let groups = w.region(&place).groups.values().filter(|g| g.stack == stack && g.logical == "Coordinators");
            let nodes: Vec<String> = groups.flat_map(|g| g.instances.iter().map(|one| one.id.clone())).collect();
            let is_active =
                |id: &String| super::of(w, &stack).nodes.get(id).is_some_and(|node| node.stage == Stage::Active);
            if let Some(id) = nodes.into_iter().find(is_active) {
                compute::set_tag(w, &place, &id, "starburst:preload", &report);
            }
        });
    }
}
