//! The active coordinator's reports on `alluxio.preload`. No data is loaded.

use super::Stage;
use super::catalogs::{coordinators, digest};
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
    let digest = digest(list);
    let all = list.split(',').count() as i64;
    for done in 1..=all {
        let report = format!("{digest}: {done}/{all} {}{}", 100 * done / all, w.settings.preload_problems);
        let (place, stack) = (place.clone(), stack.to_owned());
        w.after(done * w.settings.preload_millis, move |w| {
            let nodes = coordinators(w, &place, &stack);
            let is_active =
                |id: &String| super::of_stack(w, &stack).nodes.get(id).is_some_and(|node| node.stage == Stage::Active);
            if let Some(id) = nodes.into_iter().find(is_active) {
                compute::set_tag(w, &place, &id, "starburst:preload", &report);
            }
        });
    }
}
