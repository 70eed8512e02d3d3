//! Whether the two clusters of a replacement can exist together.

use starburst_schema::fields::{network, presto, stack};

use super::computed_values::vpc_of;
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::endpoints;
use crate::path::Path;

/// Returns why the old cluster must be deleted before the new one is created; `None` if both can exist together.
#[must_use]
pub fn conflict(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<&'static str> {
    // An unknown value may turn out to be unchanged.
    let differs = |field| inputs.text(field).is_some_and(|text| Some(text) != prior.inputs.text(field));
    let has_record = |inputs: &Inputs| inputs.is_written(&presto::DNS_HOSTED_ZONE_ID);
    let has_endpoints = !endpoints::created_services(prior.private_state.derived.get(endpoints::PARAMETER)).is_empty();
    if !plan.replace.contains(&Path::from(&stack::NAME)) || inputs.stack_name().is_none() {
        Some("both stacks have the same name")
    } else if plan.template.involves_custom() {
        Some("your template may give its resources fixed names")
    } else if has_endpoints && inputs.text(&network::VPC_ID).is_none_or(|vpc| Some(vpc) == vpc_of(prior)) {
        Some("the new one would rely on its VPC endpoints")
    } else if has_record(&prior.inputs) && has_record(inputs) && !differs(&presto::DNS_NAME) {
        Some("both have the same DNS record")
    } else {
        None
    }
}
