//! What a subnet's routes and its VPC's endpoints do not show about the way to AWS and to the internet.

use futures_util::future::join_all;

use super::facts::{Facts, Nat};
use crate::partition;
use crate::ports::{BlockMode, CallResult, Ports};
use crate::template::ENDPOINT_SERVICES;

/// With more public subnets than this, their modes of Block Public Access are not read.
const MAX_PUBLIC_SUBNETS: usize = 20;

/// A NAT gateway is in a public subnet, which can be excluded from the block while the nodes' subnet is not.
pub async fn nat(ports: Ports<'_>, facts: &Facts) -> Nat {
    let is_blocked = facts.subnet.as_ref().is_some_and(|subnet| subnet.block_mode == BlockMode::Bidirectional);
    if !is_blocked || facts.default_route() != Some("nat") {
        return Nat::Open;
    }
    let public = facts.route_tables.iter().flatten().filter(|table| table.default_route.as_deref() == Some("igw"));
    let ids = Vec::from_iter(public.clone().flat_map(|table| &table.subnet_ids));
    let subnets = join_all(ids.iter().take(MAX_PUBLIC_SUBNETS).map(|id| ports.compute.subnet(id))).await;
    let modes = Vec::from_iter(subnets.into_iter().flatten().flatten().map(|subnet| subnet.block_mode));
    if modes.iter().any(|mode| *mode != BlockMode::Bidirectional) {
        Nat::Open
    } else if ids.is_empty() || modes.len() < ids.len() || public.clone().any(|table| table.main) {
        Nat::MaybeBlocked
    } else {
        Nat::Blocked
    }
}

/// Returns the services that have a private hosted zone in a VPC. A gateway endpoint for S3 works beside such a zone.
pub async fn central_services(ports: Ports<'_>, vpc_id: &str) -> CallResult<Vec<&'static str>> {
    let (zones, region) = (ports.lookups.private_zones(vpc_id).await?, ports.identity.region());
    let has_zone = |service| zones.iter().any(|zone| zone.trim_end_matches('.') == partition::host(service, &region));
    Ok(ENDPOINT_SERVICES.iter().copied().filter(|service| *service != "s3" && has_zone(service)).collect())
}
