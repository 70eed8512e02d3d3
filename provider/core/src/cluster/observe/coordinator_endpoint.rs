//! Finds the endpoint of a cluster's coordinators. Needs no state, and reads only the stack and the coordinator group.

use starburst_schema::codes::observe::GONE;
use starburst_schema::fields::ec2;
use starburst_schema::outputs::{
    COORDINATOR_ADDRESS, COORDINATOR_AUTO_SCALING_GROUP_NAME, COORDINATOR_PUBLIC_ADDRESS, COORDINATOR_URL,
};

use super::lookup::serves;
use super::read::existing_stack;
use crate::cluster::live::outputs::stack_output;
use crate::cluster::live::stack_groups;
use crate::failure::{Failure, FailureKind, Message};
use crate::ports::Ports;
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::COORDINATORS;

/// Connection details of a cluster's coordinators.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CoordinatorEndpoint {
    /// The status of the stack.
    pub status: String,
    /// The URL, with the DNS name or the private address. `None` until the stack has outputs.
    pub url: Option<String>,
    /// The private address, if the template has an output for it.
    pub address: Option<String>,
    /// The Elastic IP address, if the cluster has one.
    pub public_address: Option<String>,
    /// Whether the nodes may use Session Manager. `None` for a template without that parameter.
    pub offers_sessions: Option<bool>,
    /// Instance ids of all coordinators, including those that are booting or draining.
    pub coordinators: Vec<String>,
    /// Instance id of a coordinator that is in service.
    pub serving: Option<String>,
}

/// Returns the connection details of the cluster with this stack name or ARN.
///
/// # Errors
/// Fails if the stack does not exist, the ARN is in another region, or an AWS call fails.
pub async fn coordinator_endpoint(ports: Ports<'_>, id_or_name: &str) -> Result<CoordinatorEndpoint, Failure> {
    let stack = existing_stack(ports, id_or_name).await?.ok_or_else(|| {
        let absent = Message::new(format!("there is no stack {id_or_name} in {}", ports.identity.region()));
        Failure::new(FailureKind::Gone, &GONE, absent)
            .hint(Message::new("pass the name from the cluster's output `stackName`, and its region with --region"))
    })?;
    let mut groups = match stack_output(&stack, COORDINATOR_AUTO_SCALING_GROUP_NAME) {
        Some(name) => ports.auto_scaling.groups(&[name]).await.map_err(|error| from_call(&error))?,
        None => Vec::new(),
    };
    // During a handover, an old coordinator answers at the address.
    let others = stack_groups::of_other_generation(ports, &stack).await.map_err(|error| from_call(&error))?;
    groups.extend(others.into_iter().filter(|(id, _)| id == COORDINATORS).map(|(_, group)| group));
    let nodes = || groups.iter().flat_map(|group| &group.instances);
    let sessions = ec2::SESSION_MANAGER.parameter.and_then(|parameter| stack.parameters.get(parameter.name));
    Ok(CoordinatorEndpoint {
        url: stack_output(&stack, COORDINATOR_URL),
        address: stack_output(&stack, COORDINATOR_ADDRESS),
        public_address: stack_output(&stack, COORDINATOR_PUBLIC_ADDRESS),
        offers_sessions: sessions.map(|value| value == "yes"),
        coordinators: nodes().map(|node| node.id.clone()).collect(),
        serving: nodes().find(|node| serves(node)).map(|node| node.id.clone()),
        status: stack.status,
    })
}
