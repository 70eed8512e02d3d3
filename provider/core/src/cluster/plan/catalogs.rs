//! What a change of `catalogs` does to nodes. Trino can drop and create catalogs while it runs, within limits; otherwise the
//! nodes are replaced, as the table of fields says.

use starburst_schema::fields::{catalogs as fields, presto};
use starburst_schema::{Effect, Role};

use crate::cluster::api::{Change, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::{catalogs, passwords};
use crate::cluster::state::ClusterState;
use crate::template::HIDES_PASSWORDS;

/// Name of the parameter that says how Trino manages its catalogs.
pub const MANAGEMENT: &str = "CatalogManagement";

/// Returns whether the coordinators take changes of `catalogs` while they run. With a configuration of the user's they
/// may ask for a password, or have access rules that forbid it.
#[must_use]
pub fn are_live(state: &ClusterState, inputs: &Inputs) -> bool {
    is_dynamic(state) && inputs.is_absent(&presto::COORDINATOR_CONFIGURATION)
}

fn is_dynamic(state: &ClusterState) -> bool {
    state.derived.get(MANAGEMENT).is_some_and(|management| management == catalogs::DYNAMIC)
}

/// Sets the effect of each change of `catalogs` to what this cluster needs.
pub fn set_effects(prior: &Prior, inputs: &Inputs, changes: &mut [Change]) {
    let mut of_catalogs = changes.iter_mut().filter(|change| change.path.is_within(fields::CATALOGS.path)).peekable();
    if of_catalogs.peek().is_none() {
        return;
    }
    let state = &prior.record;
    // A running Trino takes no new variables.
    let version = state.template_version;
    let variables = |inputs| {
        let passwords = (version >= HIDES_PASSWORDS).then(|| passwords::of(inputs, &fields::CATALOGS));
        (catalogs::variables(&catalogs::for_nodes(inputs, version)), passwords)
    };
    if !is_dynamic(state) || variables(&prior.inputs) != variables(inputs) {
        return;
    }
    let effect = if are_live(state, inputs) { Effect::InPlace } else { Effect::Roll(&[Role::Coordinator]) };
    of_catalogs.for_each(|change| change.effect = effect);
}
