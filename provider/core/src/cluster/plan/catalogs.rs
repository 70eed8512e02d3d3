//! Effects of `catalogs` changes on nodes. Within limits, Trino can drop and create catalogs while it runs. Otherwise
//! the effect from the field table applies, and the nodes are replaced.

use starburst_schema::fields::stack::ASSET_BUCKET;
use starburst_schema::fields::{catalogs as fields, presto};
use starburst_schema::{DerivedParameter, Effect, Role};

use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Change, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::long_lists;
use crate::cluster::inputs::{catalogs, passwords};

/// The parameter that selects Trino's catalog management mode.
pub const MANAGEMENT: &str = DerivedParameter::CatalogManagement.name();

/// Returns whether the coordinators apply `catalogs` changes without a restart. A custom coordinator configuration
/// rules this out, because it may require a password or have access rules that forbid the change.
#[must_use]
pub fn are_live(state: &ClusterState, inputs: &Inputs) -> bool {
    is_dynamic(state) && inputs.is_absent(&presto::COORDINATOR_CONFIGURATION)
}

fn is_dynamic(state: &ClusterState) -> bool {
    state.derived.get(MANAGEMENT).is_some_and(|management| management == catalogs::DYNAMIC)
}

/// Sets the effect of each change of `catalogs` to what this cluster needs.
pub fn set_effects(prior: &Prior, inputs: &Inputs, changes: &mut [Change]) {
    // Long lists follow the bucket, and the URI of the catalogs can be in the nodes' user data.
    let moved = long_lists::moved(&prior.inputs, inputs, prior.private_state.template_version);
    let has_moved = moved.iter().any(|list| list.parameter == long_lists::FILES);
    let is_bucket = |change: &Change| change.path.is_within(ASSET_BUCKET.path);
    for change in changes.iter_mut().filter(|change| is_bucket(change) && !moved.is_empty()) {
        change.effect = if has_moved { fields::CATALOGS.effect } else { Effect::InPlace };
    }
    let mut of_catalogs = changes
        .iter_mut()
        .filter(|change| change.path.is_within(fields::CATALOGS.path) || has_moved && is_bucket(change))
        .peekable();
    if of_catalogs.peek().is_none() {
        return;
    }
    let state = &prior.private_state;
    // A running Trino cannot pick up new environment variables.
    let version = state.template_version;
    let variables = |inputs| {
        (catalogs::variables(&catalogs::for_nodes(inputs, version)), passwords::in_input(inputs, &fields::CATALOGS))
    };
    if !is_dynamic(state) || catalogs::has_unknown_variables(inputs) || variables(&prior.inputs) != variables(inputs) {
        return;
    }
    let effect = if are_live(state, inputs) { Effect::InPlace } else { Effect::Roll(&[Role::Coordinator]) };
    of_catalogs.for_each(|change| change.effect = effect);
}
