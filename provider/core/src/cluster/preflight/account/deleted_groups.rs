//! Refuses an update that CloudFormation would try on a deleted group, and then fail to roll back. Pulumi does not
//! refresh by default, so the plan may not know of it.

use starburst_schema::codes::stack::NOT_REPAIRED;
use starburst_schema::fields::stack::DRIFT_DETECTION;
use starburst_schema::{NODE_GROUPS, Role};

use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::observe::drift::is_complete;
use crate::cluster::plan::{repair, rolls};
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::cluster::workers::owner::{self, Owner};
use crate::failure::{Advice, Message};
use crate::path::Path;

/// Checks the groups that the last run saw and that the update keeps. If they cannot be read, the update goes on.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let Case { inputs, plan, .. } = *case;
    let Some(prior) = case.prior.filter(|_| plan.changes_stack_inputs() && !plan.template.involves_custom()) else {
        return;
    };
    let repair = repair::planned(prior, inputs, plan);
    let mut missing = Vec::from_iter(NODE_GROUPS.iter().filter(|group| {
        let is_kept =
            group.role == Role::Worker || [&prior.inputs, inputs].iter().all(|one| rolls::nodes(group.role, one) > 0);
        let is_recreated = repair.is_some_and(|repair| repair.deleted.contains(group.logical_id));
        is_kept && !is_recreated && prior.private_state.versions.contains_key(group.logical_id)
    }));
    // The update itself reports a stack that is gone or half deleted.
    let Some(live) = case.read.facts.live.as_ref().filter(|live| live.groups.is_ok() && is_complete(&live.stack))
    else {
        return;
    };
    missing.retain(|group| live.group(group.logical_id).is_none());
    let refresh = Message::new("run ").command(Advice::Refresh).text(" and apply again to recreate it");
    let instead = match repair {
        None => Message::new("first apply only ").field(&DRIFT_DETECTION).text(" = `quick`, then ").then(refresh),
        Some(repair) if repair.lost.is_empty() => refresh,
        Some(_) => {
            // No group comes back until the lost resource has left the stack, so allow an update that does only that.
            let has_same_size = Owner::of(inputs) != Owner::Program
                || owner::written(inputs) == owner::written(&inputs_of(&live.stack));
            missing
                .retain(|group| plan.replaces(group.role) || !has_same_size || !repair::only_removes_lost(prior, plan));
            Message::new(
                "undo all changes but the one that removes the lost resource, or else destroy the cluster and restore it",
            )
        }
    };
    for group in missing {
        let message =
            format!("the Auto Scaling group {} was deleted, and this update would fail on it", group.logical_id);
        found.error_at(&NOT_REPAIRED, Path::root(), Message::new(message), instead.clone());
    }
}
