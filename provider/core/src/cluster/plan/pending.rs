//! Pending work recorded in the private state, which an update must do even if the program has not changed.

use std::collections::BTreeSet;

use starburst_schema::codes::input::LIST_EDITED;
use starburst_schema::codes::stack::{ACCESS_NOT_APPLIED, CATALOG_REFUSED, GROUPS_LEFT};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::{Code, Effect};

use super::{isolation, repair};
use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Change, Pending, Prior};
use crate::cluster::inputs::diagnosis::with_path;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::long_lists;
use crate::failure::{Message, Violation};
use crate::old_stacks::features::Feature;
use crate::path::Path;
use crate::template::{ACCESS_LIST, CATALOG_LIST};

/// Returns the pending work of an update with these changes.
pub fn reasons(state: &ClusterState, inputs: &Inputs, changes: &[Change]) -> BTreeSet<Pending> {
    // The ports are closed in a separate update, after any other changes.
    let is_alone = changes.iter().all(|change| change.effect == Effect::Operational);
    let rewrites = Feature::Rewrites.is_in(state.template_version) && state.repair.lost.is_empty();
    let all = [
        (
            Pending::AccessList,
            !state.refused_access.is_empty()
                || [ACCESS_LIST, long_lists::EDITED].iter().any(|id| state.edited.contains(*id)),
        ),
        (Pending::CatalogList, state.edited.contains(CATALOG_LIST)),
        (Pending::RefusedCatalog, !state.refused_catalogs.is_empty()),
        (Pending::OtherGeneration, state.has_other_generation),
        (Pending::Isolation, isolation::is_pending(state) && is_alone),
        (Pending::Rewrite, state.repair.needs_rewrite && rewrites && repair::is_enabled(inputs)),
        (Pending::Drift, !state.repair.pending.is_empty() && repair::is_enabled(inputs)),
        (Pending::Loss, !state.repair.lost.is_empty() && repair::is_enabled(inputs)),
    ];
    all.into_iter().filter_map(|(pending, is_due)| is_due.then_some(pending)).collect()
}

/// Returns a warning for each rejected setting and each edited list, except for catalogs that the update changes.
pub fn warnings(prior: &Prior, inputs: &Inputs) -> Vec<Violation> {
    let state = &prior.private_state;
    let is_unchanged = |line: &&String| {
        let name = line.strip_prefix("catalogs.").and_then(|rest| rest.split(' ').next());
        name.map(|name| Path::from(&CATALOGS).key(name)).is_none_or(|path| prior.inputs.at(&path) == inputs.at(&path))
    };
    let refusal = |code: &'static Code, pending: Pending, line: &str| {
        let message = Message::new("the coordinators refused a setting: ").then(with_path(line));
        Violation::warning(
            code,
            Path::field(pending.section()),
            message,
            Message::new("correct it: updates fail until then"),
        )
    };
    let edited = state.edited.iter().map(|id| {
        let what = if id == long_lists::EDITED {
            "a list in the bucket".to_owned()
        } else {
            format!("the stack's secret {id}")
        };
        let message = Message::new(format!("{what} was edited outside of this program"));
        let section = if id == CATALOG_LIST { Pending::CatalogList } else { Pending::AccessList }.section();
        Violation::warning(&LIST_EDITED, Path::field(section), message, Message::new("this update restores it"))
    });
    let access = state.refused_access.iter().map(|line| refusal(&ACCESS_NOT_APPLIED, Pending::AccessList, line));
    let catalogs = state
        .refused_catalogs
        .iter()
        .filter(is_unchanged)
        .map(|line| refusal(&CATALOG_REFUSED, Pending::RefusedCatalog, line));
    let groups = state.has_other_generation.then(|| {
        let message = Message::new("two sets of nodes are running since the last blue/green update");
        let path = Path::field(Pending::OtherGeneration.section());
        Violation::warning(&GROUPS_LEFT, path, message, Message::new("this update deletes one when no query needs it"))
    });
    edited.chain(access).chain(catalogs).chain(groups).collect()
}
