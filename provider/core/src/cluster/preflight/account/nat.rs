//! Warns if table data would pass through a NAT gateway, which AWS charges for by the gigabyte.

use starburst_schema::codes::input::DATA_THROUGH_NAT;
use starburst_schema::fields::{network, s3};

use crate::cluster::observe::shared_endpoints::service;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::ports::{Ports, Product, VpcEndpoint, currency_prefix};

const GB_PER_TB: f64 = 1024.0;

/// Applies the rule if the routes and endpoints were read.
pub async fn rules(ports: Ports<'_>, case: &Case<'_>, found: &mut Violations) {
    let (facts, inputs) = (&case.read.facts, case.inputs);
    let (Some(table), Some(endpoints)) = (facts.subnet_route_table(), &facts.endpoints) else { return };
    let serves = |endpoint: &VpcEndpoint| {
        service(endpoint) == "s3"
            && endpoint.route_tables.as_ref().map_or(endpoint.private_dns, |tables| tables.contains(&table.id))
    };
    let has_endpoint = endpoints.iter().any(serves)
        || facts.network.is_shared && table.has_gateway_endpoint
        || inputs.is(&network::VPC_ENDPOINTS, "all");
    if table.default_route.as_deref() != Some("nat")
        || facts.is_route_blocked()
        || has_endpoint
        || inputs.is_written(&s3::ENDPOINT)
    {
        return;
    }
    let cost = match ports.prices.price(&Product::NatData).await {
        Ok(Some(price)) => format!("{}{:.0} per TB", currency_prefix(&price.currency), price.amount * GB_PER_TB),
        // Source: Amazon VPC pricing.
        _ => "$46 per TB in us-east-1".to_owned(),
    };
    let message =
        format!("the subnet has no S3 endpoint, so all table data passes through its NAT gateway, at about {cost}");
    let instead = format!("add a gateway endpoint for S3 to {}, which is free", table.id);
    found.warn(&DATA_THROUGH_NAT, &network::SUBNET_ID, Message::new(message), Message::new(instead));
}
