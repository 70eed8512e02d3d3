//! Why scaling changed the number of workers last, as the group's activities tell it. No operation depends on it: where AWS
//! does not answer, nothing is told.

use starburst_schema::fields::ec2;

use crate::cluster::scaling::{self, SizeChange};
use crate::cluster::stack_groups;
use crate::ports::{Group, Ports};

/// Returns the newest change of a worker group: one call, and another one if instances are missing.
pub async fn of_group(ports: Ports<'_>, group: &Group) -> Option<SizeChange> {
    let causes = ports.auto_scaling.causes(&group.name).await.ok()?;
    let change = scaling::last_change(&causes)?;
    if group.instances.len() >= group.desired as usize {
        return Some(change);
    }
    let failed = ports.auto_scaling.failed_activities(&group.name).await.unwrap_or_default();
    Some(match failed.first() {
        Some(reason) => change.hindered_by(reason),
        None => change,
    })
}

/// Returns the newest change of the worker group of a stack, by its name or ARN: one call, and three more if its
/// workers follow the queries.
pub async fn last_size_change(ports: Ports<'_>, stack: &str) -> Option<SizeChange> {
    let stack = ports.cloud_formation.describe_stack(stack).await.ok()??;
    let bound = ec2::AUTO_SCALING_MAX_WORKERS.parameter?.name;
    stack.parameters.get(bound).filter(|bound| !bound.is_empty())?;
    let workers = stack_groups::workers(ports, &stack).await.ok()??;
    of_group(ports, &workers).await
}
