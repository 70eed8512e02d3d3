//! Plans an update again with what only AWS knows: the number of running workers, and the newest images.

use crate::cluster::api::{Context, Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::images::{self, ImageChanges};
use crate::cluster::plan::{Live, plan_with_live_values, rolls};
use crate::cluster::preflight::read_images;
use crate::cluster::request::derive::derive;
use crate::cluster::request::derive_context::DeriveContext;
use crate::cluster::request::users_tags;
use crate::cluster::workers::live::Scaled;
use crate::failure::Failure;

/// Recomputes the plan. Returns the worker group, if scaling or operators control its size.
///
/// # Errors
/// An AWS call failed.
pub async fn replan(
    context: Context<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &mut Plan,
) -> Result<Option<Scaled>, Failure> {
    let Context { ports, settings, .. } = context;
    let mut live = Live::default();
    if images::are_looked_up(inputs, plan) {
        let facts = read_images(ports, inputs).await?;
        let (region, partition) = (ports.identity.region(), ports.identity.partition());
        let derived = derive(&DeriveContext {
            tags: &users_tags(settings, inputs),
            ..DeriveContext::new(Some(prior), inputs, plan, &facts, &region, &partition)
        });
        live.images = Some(ImageChanges::new(prior, inputs, &derived));
        *plan = plan_with_live_values(settings, prior, inputs, &live);
    }
    let turn = rolls::time_before_workers(prior, inputs, plan);
    let scaled = Scaled::read(ports, prior, inputs, plan, turn).await?;
    live.workers = scaled.as_ref().and_then(|scaled| scaled.wanted);
    live.workers_before = scaled.as_ref().and_then(Scaled::size_before_change);
    if live.workers.or(live.workers_before).is_some() {
        *plan = plan_with_live_values(settings, prior, inputs, &live);
    }
    Ok(scaled)
}
