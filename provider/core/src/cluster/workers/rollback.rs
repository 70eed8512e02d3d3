//! Keeps the healthy workers when an upgrade of the template fails. Its rollback restores the default termination
//! policy together with the size, so Auto Scaling would terminate an old worker and keep the one that failed.

use super::live::Scaled;
use super::owner;
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::old_stacks::features::Feature;
use crate::stack::EarlyScaleIn;
use crate::template::{COORDINATORS, WORKERS};

/// Returns how the worker group is scaled in ahead of the rollback, if this update needs that.
#[must_use]
pub fn early_scale_in(prior: &Prior, inputs: &Inputs, plan: &Plan, scaled: Option<&Scaled>) -> Option<EarlyScaleIn> {
    if !plan.template.adds(Feature::TerminatesNewest) {
        return None;
    }
    let old = scaled.map(|scaled| scaled.group.desired).or_else(|| owner::written(&prior.inputs))?;
    let new = scaled.and_then(|scaled| scaled.wanted).or_else(|| owner::written(inputs))?;
    // Before the rollback reaches the coordinators it restores the IAM policies, and a worker cannot complete its hook.
    Some(EarlyScaleIn { logical_id: WORKERS.to_owned(), after: COORDINATORS.to_owned(), desired: old.min(new) })
}
