//! Refuses an update that CloudFormation would try on a deleted group, and then fail to roll back. Pulumi does not
//! refresh by default, so the plan may not know of it.

use starburst_schema::codes::stack::NOT_REPAIRED;
use starburst_schema::fields::stack::DRIFT_DETECTION;
use starburst_schema::{NODE_GROUPS, Role};

use super::Case;
use crate::cluster::observe::read::existing_stack;
use crate::cluster::plan::{repair, rolls};
use crate::cluster::stack_groups;
use crate::cluster::validate::Violations;
use crate::failure::{Advice, Message};
use crate::path::Path;
use crate::ports::Ports;

/// Checks the groups that the last run saw and that the update keeps. If they cannot be read, the update goes on.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    let is_update = case.plan.changes_stack_inputs() && !case.plan.template.involves_custom();
    let Some(prior) = case.prior.filter(|_| is_update) else { return };
    let repair = repair::of(prior, case.inputs, case.plan);
    // While a lost resource stops the repair, the plan allows only the update that removes it.
    if repair.is_some_and(|repair| !repair.lost.is_empty()) {
        return;
    }
    let Ok(mut groups) = ports.auto_scaling.stack_groups(&prior.id).await else { return };
    groups.retain(|group| !group.is_deleting);
    let live = stack_groups::at_generation(&prior.id, prior.generation(), groups);
    let is_kept =
        |role| role == Role::Worker || [&prior.inputs, case.inputs].iter().all(|one| rolls::nodes(role, one) > 0);
    for id in NODE_GROUPS.iter().filter(|group| is_kept(group.role)).map(|group| group.logical_id) {
        let is_recreated = repair.is_some_and(|repair| repair.deleted.contains(id));
        if prior.private_state.versions.contains_key(id) && !live.contains_key(id) && !is_recreated {
            // The update reports a stack that is gone.
            if !matches!(existing_stack(ports, &prior.id).await, Ok(Some(_))) {
                return;
            }
            let message = format!("the Auto Scaling group {id} was deleted, and an update would fail on it");
            let first = repair
                .is_none()
                .then(|| Message::new("first apply only ").field(&DRIFT_DETECTION).text(" = `quick`, then "));
            let instead =
                first.unwrap_or_default().text("run ").command(Advice::Refresh).text(" and apply again to recreate it");
            found.error_at(&NOT_REPAIRED, Path::root(), Message::new(message), instead);
        }
    }
}
