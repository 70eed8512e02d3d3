//! Chooses the VPC endpoints that the stack creates.

use starburst_schema::fields::network;

use super::derive_context::DeriveContext;
use crate::cluster::observe::shared_endpoints::{self, STACK_TAG};
use crate::cluster::plan::alarms;
use crate::cluster::plan::endpoints::{PARAMETER, UNKNOWN, created_services, is_called};
use crate::template::ENDPOINT_SERVICES;

/// Returns `yes` or `no` for each service, in the template's order.
pub fn parameter(from: &DeriveContext<'_>) -> String {
    let DeriveContext { inputs, facts, .. } = *from;
    let (version, own) = (from.plan.template.next_version(), created_services(from.stored.get(PARAMETER)));
    // If the routes are unknown, a cluster goes on as before.
    let needs_endpoints = facts.has_internet_access(inputs).map_or(!own.is_empty(), |has_access| !has_access);
    let is_missing = |service| {
        let is_elsewhere = facts.network.is_shared || facts.network.central_services.contains(&service);
        !has_other_endpoint(from, service) && (own.contains(&service) || !is_elsewhere)
    };
    let is_wanted = |service| match inputs.text(&network::VPC_ENDPOINTS).as_deref() {
        Some("all") => true,
        Some("auto") => needs_endpoints && is_missing(service),
        _ => false,
    };
    let items = ENDPOINT_SERVICES.iter().map(|service| match *service {
        "monitoring" if alarms::may_lack_endpoint(inputs, version) => UNKNOWN,
        service if is_called(inputs, version, service) && is_wanted(service) => "yes",
        _ => "no",
    });
    Vec::from_iter(items).join(",")
}

/// Returns whether the VPC has an endpoint of a service that is not this stack's own.
fn has_other_endpoint(from: &DeriveContext<'_>, service: &str) -> bool {
    // A killed create may have created endpoints already. The run that resumes it must request the same ones.
    let stack = from.stack_id.or(from.facts.leftover_stack_id.as_deref());
    from.facts.endpoints.iter().flatten().any(|endpoint| {
        shared_endpoints::service(endpoint) == service
            && from.facts.is_served_by(endpoint, from.inputs)
            && endpoint.tags.get(STACK_TAG).is_none_or(|owner| Some(owner.as_str()) != stack)
    })
}
