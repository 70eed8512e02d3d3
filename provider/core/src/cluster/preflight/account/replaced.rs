//! Adjusts the reads for a new cluster to the time when the one that it replaces is gone.

use starburst_schema::fields::network::SUBNET_ID;

use super::network::addresses_needed;
use crate::cluster::api::{Replaces, Requester};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::live::{account, stack_groups};
use crate::cluster::observe::shared_endpoints::STACK_TAG;
use crate::cluster::preflight::reads::Readings;
use crate::cluster::workers::owner::at_size;
use crate::failure::Failure;
use crate::ports::Ports;
use crate::stack::diagnosis::call_failure::from_call;

/// Counts the old cluster's addresses as free, and its VPC endpoints as deleted.
///
/// # Errors
/// An AWS call failed.
pub async fn release(
    ports: Ports<'_>,
    requester: &Requester,
    inputs: &Inputs,
    read: &mut Readings,
) -> Result<(), Failure> {
    let replaced: Vec<&String> = match &requester.replaces {
        Replaces::Only(ids) => ids.iter().collect(),
        // The create succeeds only if the stack with its name is deleted first.
        Replaces::Unknown => read.existing_stack.iter().map(|stack| &stack.id).collect(),
    };
    for id in replaced.into_iter().filter(|id| account::same_region(ports, id).is_ok()) {
        if let Some(endpoints) = &mut read.facts.endpoints {
            endpoints.retain(|endpoint| endpoint.tags.get(STACK_TAG) != Some(id));
        }
        if let Some(subnet) =
            read.facts.subnet.as_mut().filter(|subnet| subnet.free_addresses < addresses_needed(inputs))
        {
            subnet.free_addresses += addresses_in(ports, id, &subnet.id).await?;
        }
    }
    Ok(())
}

async fn addresses_in(ports: Ports<'_>, stack_id: &str, subnet_id: &str) -> Result<u32, Failure> {
    let stack = ports.cloud_formation.describe_stack(stack_id).await.map_err(|error| from_call(&error))?;
    let Some(stack) = stack.filter(|stack| inputs_of(stack).is(&SUBNET_ID, subnet_id)) else { return Ok(0) };
    let workers = stack_groups::workers(ports, &stack).await?.and_then(|group| group.instances.len().try_into().ok());
    Ok(workers.map_or(0, |workers| addresses_needed(&at_size(&inputs_of(&stack), workers))))
}
