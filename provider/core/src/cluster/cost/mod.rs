//! Cost estimates for previews. Missing prices are never an error: the preview reports node-hours instead.
//!
//! `usage` and `monitoring` count the billable resources, and `format` formats the estimate.

mod format;
mod monitoring;
#[cfg(test)]
mod tests;
mod usage;

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::join_all;

use self::format::PriceList;
use self::usage::{Network, Usage};
use super::api::{Plan, Prior};
use super::inputs::effective::Inputs;
use super::plan::rolls;
use super::request::derive;
use super::request::derive_context::DeriveContext;
use super::workers::live::Scaled;
use super::workers::owner::{self, Owner};
use crate::cluster::observe::facts::Facts;
use crate::failure::Message;
use crate::ports::{Group, Ports, Price, Product, Stack};
use crate::template::VERSION;

/// A previewed create or update.
#[derive(Clone, Copy)]
pub struct Change<'a> {
    /// `None` for a create.
    pub prior: Option<&'a Prior>,
    /// Checked inputs.
    pub inputs: &'a Inputs,
    /// The planned changes.
    pub plan: &'a Plan,
    /// Data that the preview has read from AWS.
    pub facts: &'a Facts,
    /// The worker group, if auto scaling or operators control its size.
    pub scaled: Option<&'a Scaled>,
}

/// Returns the cost of a new cluster, or the cost difference of an update. Prices are not fetched if the usage is
/// unchanged.
pub async fn notes(ports: Ports<'_>, change: Change<'_>) -> Vec<Message> {
    if change.plan.template.involves_custom() {
        return Vec::new();
    }
    let Some((before, after)) = usages(ports, change) else { return Vec::new() };
    let is_same = before.as_ref() == Some(&after);
    if is_same && !change.plan.is_blue_green() {
        return Vec::new();
    }
    let products: BTreeSet<&Product> = before.iter().chain([&after]).flat_map(Usage::products).collect();
    let prices = if after.is_complete { prices(ports, products).await } else { None };
    let mut lines = if is_same { Vec::new() } else { format::lines(before.as_ref(), &after, prices.as_ref()) };
    if change.plan.is_blue_green() {
        let extra = after.of_generation(change.inputs, change.plan.workers);
        lines.push(format::of_extra_nodes(&extra, rolls::blue_green_duration(change.inputs), prices.as_ref()));
    }
    lines
}

/// Returns the hourly cost of a cluster with this number of workers, including a blue/green update's other nodes.
pub async fn per_hour(
    ports: Ports<'_>,
    inputs: &Inputs,
    stack: &Stack,
    workers: u32,
    other_generation: &[(String, Group)],
) -> Option<Price> {
    // Older templates have fewer metrics, which makes about a cent.
    let usage = Usage::of(inputs, VERSION, &stack.parameters, Network::of(inputs, &stack.parameters))
        .filter(|usage| usage.is_complete)?;
    let usage = Usage { workers: owner::Range { least: workers, most: workers }, ..usage }
        .with_groups(inputs, other_generation);
    let prices = prices(ports, usage.products().collect()).await?;
    Some(Price { amount: prices.hourly(&usage)[0], currency: prices.currency })
}

/// Returns the usage before and after, once the number of nodes is known.
fn usages(ports: Ports<'_>, change: Change<'_>) -> Option<(Option<Usage>, Usage)> {
    let Change { prior, inputs, plan, facts, scaled } = change;
    let (region, partition) = (ports.identity.region(), ports.identity.partition());
    let context = DeriveContext::new(prior, inputs, plan, facts, &region, &partition);
    let (stored, derived) = (context.stored, derive::derive(&context));
    // Both sides count endpoints and addresses, or neither does.
    let counts_network = match prior {
        Some(prior) => Network::of(&prior.inputs, stored).is_some() && Network::of(inputs, &derived).is_some(),
        None => facts.has_internet_access(inputs).is_some(),
    };
    // The program's worker count has no effect on a group that is scaled externally.
    let kept = scaled.map(|scaled| scaled.group.desired).or_else(|| owner::written(&prior?.inputs));
    let usage = |inputs: &Inputs, version: u32, derived: &BTreeMap<String, String>| {
        let sized = kept.filter(|_| Owner::of(inputs) == Owner::Operators).map(|size| owner::at_size(inputs, size));
        let network = Network::of(inputs, derived).filter(|_| counts_network);
        Usage::of(sized.as_ref().unwrap_or(inputs), version, derived, network)
    };
    let before = match prior {
        Some(prior) => Some(usage(&prior.inputs, prior.private_state.template_version, stored)?),
        None => None,
    };
    Some((before, usage(inputs, plan.template.next_version(), &derived)?))
}

/// Returns the prices of all products, or `None` if any is missing, because a partial sum would be misleading.
async fn prices(ports: Ports<'_>, products: BTreeSet<&Product>) -> Option<PriceList> {
    let responses = join_all(products.iter().map(|product| ports.prices.price(product))).await;
    let priced = products.into_iter().zip(responses).map(|(product, price)| Some((product.clone(), price.ok()??)));
    PriceList::new(priced.collect::<Option<_>>()?)
}
