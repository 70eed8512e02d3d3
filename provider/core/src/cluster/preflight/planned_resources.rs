//! The resources that a create would request, for dry runs.

use std::collections::BTreeMap;

use serde_json::Value as Json;
use starburst_schema::fields::ec2;
use starburst_schema::{NODE_GROUPS, Role};

use super::reads;
use super::scope::Scope;
use crate::cluster::api::Context;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::plan;
use crate::cluster::request::derive::derive;
use crate::cluster::request::derive_context::DeriveContext;
use crate::cluster::request::inline_policies::predicted_stack;
use crate::cluster::request::{self, metastore_type};
use crate::failure::Failure;
use crate::ports::ParameterValue;
use crate::template::expected::Expected;
use crate::template::launch_tags;
use crate::value::Value;

/// The resources of a new cluster. A custom template has none here.
pub struct PlannedResources {
    /// Each resource's type and properties. A reference to another resource is `${LogicalId}`.
    pub resources: Vec<(String, Json)>,
    /// The properties of the workers' launch template, once with each further instance type for Spot.
    pub overrides: Vec<Json>,
    /// The stack's tags.
    pub tags: BTreeMap<String, String>,
    /// The ID of the subnet, if it exists.
    pub subnet: Option<String>,
}

/// Evaluates the bundled template, whether or not a preview passes. Unknown instance types become a small one that the
/// zone offers.
///
/// # Errors
/// An AWS call failed.
pub async fn planned_resources(context: Context<'_>, inputs: &Inputs) -> Result<PlannedResources, Failure> {
    let Context { ports, requester, settings, .. } = context;
    let mut of_zone = reads::read(ports, inputs, Scope { subnet: true, ..Scope::default() }).await?.facts;
    reads::small_types(ports, &mut of_zone).await?;
    let mut known = inputs.clone();
    for group in NODE_GROUPS.iter().filter(|group| inputs.written(group.instance_type).is_unknown()) {
        known.set(group.instance_type, Value::text(metastore_type::choose(None, inputs, &of_zone)));
    }
    let scope = Scope { network: true, types: true, small_types: true, images: true, ..Scope::default() };
    let (facts, plan) = (reads::read(ports, &known, scope).await?.facts, plan(None, &known));
    let (region, partition) = (ports.identity.region(), ports.identity.partition());
    let derived = derive(&DeriveContext {
        tags: &request::users_tags(settings, &known),
        ..DeriveContext::new(None, &known, &plan, &facts, &region, &partition)
    });
    let mut template = crate::template::tree().clone();
    let parameters = derived.iter().map(|(name, text)| (name.clone(), ParameterValue::Text(text.clone())));
    launch_tags::write_into(&mut template, &parameters.collect());
    let stack = predicted_stack(&known, derived, &partition, &region);
    let expected = Expected::over(template, &stack, &region);
    let with_type = |name: String| {
        let workers = NODE_GROUPS.iter().find(|group| group.role == Role::Worker)?;
        let mut properties = expected.properties(workers.launch_template);
        *properties.pointer_mut("/LaunchTemplateData/InstanceType")? = name.into();
        Some(properties)
    };
    Ok(PlannedResources {
        overrides: known.texts(&ec2::SPOT_INSTANCE_TYPES).into_iter().filter_map(with_type).collect(),
        resources: expected.resources().into_iter().map(|(id, kind)| (kind, expected.properties(&id))).collect(),
        tags: request::tags(requester, settings, &known),
        subnet: facts.subnet.map(|subnet| subnet.id),
    })
}
