//! What derived parameters are computed from, and the form of those that are lists.

use std::collections::BTreeMap;

use starburst_schema::DerivedParameter as Parameter;

use super::metastore_type;
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::generation;
use crate::cluster::inputs::parameters::Uploaded;
use crate::cluster::observe::facts::Facts;
use crate::cluster::plan::engine;
use crate::cluster::request::next_generation;

/// Placeholder for an empty list, which CloudFormation cannot represent.
const NONE: &str = "none";

/// The data from which derived parameters are computed.
pub struct DeriveContext<'a> {
    /// Checked inputs.
    pub inputs: &'a Inputs,
    /// The inputs of the last run.
    pub prior: Option<&'a Inputs>,
    /// Results of the preflight reads.
    pub facts: &'a Facts,
    /// The derived parameters of the last run.
    pub stored: &'a BTreeMap<String, String>,
    /// The planned changes.
    pub plan: &'a Plan,
    /// ARN of the stack, if there is one: its own endpoints count as absent.
    pub stack_id: Option<&'a str>,
    /// The worker count, if scaling or operators control it.
    pub workers: Option<u32>,
    /// URIs of uploaded files.
    pub uploaded: &'a Uploaded,
    /// The provider's default tags, and the cluster's own.
    pub tags: &'a BTreeMap<String, String>,
    /// The cluster's region.
    pub region: &'a str,
    /// Partition of the region, for ARNs.
    pub partition: &'a str,
    /// Whether the endpoint is an AWS emulator without network interfaces, volumes and prefix lists.
    pub basic_resources: bool,
    /// The address at which clients reach the existing stack's coordinators.
    pub client_address: Option<String>,
    /// The instance type of the existing metastore.
    pub metastore_type: Option<String>,
    /// The release of PrestoDB that the stack names. It is stored, so that a program without the input keeps it.
    pub prestodb_release: Option<String>,
    /// The generation of the nodes after the operation.
    pub generation: u32,
}

impl<'a> DeriveContext<'a> {
    /// Returns a context for checks and estimates: without uploads, tags or live values, which only a request needs.
    #[must_use]
    pub fn new(
        prior: Option<&'a Prior>,
        inputs: &'a Inputs,
        plan: &'a Plan,
        facts: &'a Facts,
        region: &'a str,
        partition: &'a str,
    ) -> Self {
        static EMPTY: BTreeMap<String, String> = BTreeMap::new();
        static NO_UPLOADS: Uploaded = Uploaded::new();
        Self {
            inputs,
            facts,
            prior: prior.map(|prior| &prior.inputs),
            stored: prior.map_or(&EMPTY, |prior| &prior.private_state.derived),
            plan,
            stack_id: prior.map(|prior| prior.id.as_str()),
            workers: None,
            uploaded: &NO_UPLOADS,
            tags: &EMPTY,
            region,
            partition,
            basic_resources: false,
            client_address: None,
            metastore_type: prior.and_then(|prior| metastore_type::current(prior, inputs)),
            prestodb_release: engine::named_prestodb(prior, inputs, &plan.template)
                .filter(|_| !plan.template.is_custom()),
            generation: match (prior, &facts.stack) {
                (Some(prior), Some(stack)) => next_generation::choose(prior, plan, stack),
                (Some(prior), None) if !plan.template.involves_custom() => prior.generation(),
                _ => facts.before.as_ref().map_or(0, |before| generation::number(&before.stack.parameters)),
            },
        }
    }
}

/// Changes the items of a list parameter.
pub fn edit_list(derived: &mut BTreeMap<String, String>, parameter: Parameter, edit: impl FnOnce(&mut Vec<String>)) {
    if let Some(text) = derived.get_mut(parameter.name()) {
        let mut items = text.split(',').filter(|item| *item != NONE).map(str::to_owned).collect();
        edit(&mut items);
        *text = list_or_none(items);
    }
}

/// Returns the value of a list parameter, which cannot be empty.
pub fn list_or_none(items: impl IntoIterator<Item = String>) -> String {
    let items: Vec<String> = items.into_iter().collect();
    if items.is_empty() { NONE.to_owned() } else { items.join(",") }
}
