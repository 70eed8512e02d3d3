//! The services that nodes call, and those for which a stack has VPC endpoints.

use starburst_schema::fields::{ec2, monitoring};
use starburst_schema::{DERIVED, DerivedParameter};

use super::alarms;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::{access, catalogs};
use crate::cluster::workers::owner::Owner;
use crate::old_stacks::features::Feature;
use crate::ports::Stack;
use crate::template::{self, ENDPOINT_SERVICES};

/// The bundled template's parameter that selects the endpoints to create.
pub const PARAMETER: &str = DerivedParameter::VpcEndpoints.name();
/// The item of [`PARAMETER`] for CloudWatch if nodes may be unable to reach it.
pub const UNKNOWN: &str = "unknown";

/// Returns the services for which a value of [`PARAMETER`] creates endpoints.
pub fn created_services(places: Option<&String>) -> Vec<&'static str> {
    let places = places.into_iter().flat_map(|places| places.split(','));
    places.zip(ENDPOINT_SERVICES).filter(|(place, _)| *place == "yes").map(|(_, service)| *service).collect()
}

/// Returns whether the nodes of these inputs call a service.
pub fn is_called(inputs: &Inputs, template_version: u32, service: &str) -> bool {
    let on = |field| inputs.is_on(field);
    match service {
        "monitoring" => {
            on(&monitoring::CLOUD_WATCH_METRICS)
                || Owner::of(inputs).range().is_some()
                || alarms::follow_health(inputs, template_version)
                || access::watches_certificate(inputs)
                || alarms::watch_query_log(inputs, template_version)
        }
        "glue" => catalogs::nodes_use_glue(inputs),
        "ssm" | "ssmmessages" => on(&ec2::SESSION_MANAGER),
        _ => true,
    }
}

/// Returns whether the nodes of another cluster call a service. Its template is not read: only versions with health
/// alarms have the role as an output.
pub fn is_called_by(stack: &Stack, inputs: &Inputs, service: &str) -> bool {
    let may_publish_health = stack.outputs.contains_key("CoordinatorRoleArn")
        && stack.parameters.get(PARAMETER).is_none_or(|items| !items.contains(UNKNOWN));
    is_called(inputs, if may_publish_health { template::VERSION } else { Feature::FailsClosed.since() }, service)
}

/// Returns whether [`PARAMETER`] has another value for these inputs in another version of the template.
#[must_use]
pub fn differ_by_version(inputs: &Inputs) -> bool {
    is_called(inputs, 1, "monitoring") != is_called(inputs, template::VERSION, "monitoring")
        || alarms::may_lack_endpoint(inputs, template::VERSION)
}

/// Returns whether all inputs that select the endpoints are known.
#[must_use]
pub fn are_known(inputs: &Inputs) -> bool {
    let mut sources = DERIVED.iter().filter(|row| row.name == PARAMETER).flat_map(|row| row.from);
    sources.all(|field| !inputs.written(field).has_unknown())
}
