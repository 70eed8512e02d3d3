//! Batch size and minimum in-service count for rolling updates of workers.

use starburst_schema::fields::ec2;
use starburst_schema::format::{BatchSize, parse_batch_size};

use super::owner::Owner;
use crate::cluster::inputs::effective::Inputs;

/// CloudFormation's maximum batch size. Source: UpdatePolicy attribute, MaxBatchSize.
const LARGEST_BATCH: u32 = 100;

/// A group's rolling update settings, passed to the template as derived parameters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Batches {
    /// MaxSize.
    pub max: u32,
    /// MinInstancesInService.
    pub in_service: u32,
    /// MaxBatchSize.
    pub batch: u32,
}

/// Returns the settings for `nodes` workers. A restart replaces as many as possible at once.
#[must_use]
pub fn sizes(inputs: &Inputs, nodes: u32, restarts: bool) -> Batches {
    let batch = batch_size(inputs, nodes);
    // An auto scaling maximum also applies during rolling updates. At that size, a batch terminates before its
    // replacement boots.
    let max = Owner::of(inputs).range().map_or(nodes.saturating_add(batch), |range| range.most.max(nodes));
    if restarts {
        Batches { max, in_service: 0, batch: nodes.clamp(1, LARGEST_BATCH) }
    } else {
        Batches { max, in_service: worker_floor(inputs, nodes).min(max.saturating_sub(batch)), batch }
    }
}

/// Returns the number of workers replaced at once, at least 1.
fn batch_size(inputs: &Inputs, nodes: u32) -> u32 {
    let written = inputs.value(&ec2::ROLLING_UPDATE_MAX_BATCH_SIZE);
    let size = match written.as_text().and_then(parse_batch_size) {
        Some(BatchSize::Nodes(size)) => size,
        Some(BatchSize::Percent(share)) => nodes.saturating_mul(share) / 100,
        None => default_batch_size(inputs, nodes),
    };
    size.clamp(1, nodes.clamp(1, LARGEST_BATCH))
}

/// Returns a quarter of the workers, or a tenth if the cluster would have to do without them.
fn default_batch_size(inputs: &Inputs, nodes: u32) -> u32 {
    let quarter = nodes.div_ceil(4).min(LARGEST_BATCH);
    let has_room = Owner::of(inputs).range().is_none_or(|range| nodes.saturating_add(quarter) <= range.most);
    let boots_first = has_room && worker_floor(inputs, nodes) == nodes;
    if boots_first { quarter } else { nodes / 10 }
}

/// Returns the number of workers kept in service during a rolling update. Defaults to all of them.
fn worker_floor(inputs: &Inputs, nodes: u32) -> u32 {
    inputs.count(&ec2::ROLLING_UPDATE_MIN_IN_SERVICE).map_or(nodes, |floor| floor.min(nodes))
}
