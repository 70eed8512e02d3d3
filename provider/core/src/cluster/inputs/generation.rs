//! Generations of nodes. A blue/green update replaces the coordinator and worker groups with the next generation.

use std::collections::BTreeMap;

use starburst_schema::DerivedParameter;
use starburst_schema::fields::ec2::ROLLING_UPDATE_STRATEGY;

use crate::cluster::Inputs;
use crate::ports::Group;
use crate::template::GENERATION_SUFFIX;

/// The value of `ec2.rollingUpdate.strategy`.
pub const BLUE_GREEN: &str = "blueGreen";

/// Returns whether the program asks for blue/green updates.
#[must_use]
pub fn is_enabled(inputs: &Inputs) -> bool {
    inputs.is(&ROLLING_UPDATE_STRATEGY, BLUE_GREEN)
}

/// Returns the generation in a stack's parameters, or in the derived ones.
#[must_use]
pub fn number(parameters: &BTreeMap<String, String>) -> u32 {
    parameters.get(DerivedParameter::NodeGeneration.name()).and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// Returns the generation in a group's name. CloudFormation names the groups of generation 0.
#[must_use]
pub fn of_group(group: &Group) -> u32 {
    group.name.rsplit_once(GENERATION_SUFFIX).and_then(|(_, number)| number.parse().ok()).unwrap_or(0)
}

/// Returns the set of slots that a generation's coordinators use.
#[must_use]
pub const fn slots(generation: u32) -> &'static str {
    if generation.is_multiple_of(2) { "blue" } else { "green" }
}

/// Returns whether a stack with these parameters has both sets of slots.
#[must_use]
pub fn has_green_slots(parameters: &BTreeMap<String, String>) -> bool {
    let strategy = ROLLING_UPDATE_STRATEGY.parameter.and_then(|parameter| parameters.get(parameter.name));
    number(parameters) > 0 || strategy.is_some_and(|strategy| strategy == BLUE_GREEN)
}
