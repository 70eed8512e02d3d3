//! The resource `starburst:PrestoAlluxioCluster` as free functions over plain data.
//!
//! [`check`] (no IO) turns what a user wrote into normal form and violations · [`plan`] (no IO) says what a change
//! does · [`preview`] adds the rules and facts that need reads of AWS · [`create`], [`update`], [`delete`] carry it
//! out · [`read`] answers what is there. Both front ends call these. Knows neither client's wire
//! form; the client is named only where a message must be spelled.

mod api;
mod apply;
mod check;
mod cost;
pub mod custom_template;
mod diagnosis;
pub(crate) mod expected;
mod facts;
mod first_steps;
pub mod inputs;
mod interruption;
mod joint_template;
pub mod mirror;
mod node_times;
mod observe;
mod outputs;
mod ownership;
mod plan;
mod preflight;
pub mod request;
mod shared_endpoints;
mod stack_groups;
pub mod state;
mod validate;
mod workers;

pub use api::*;
pub use apply::preview::preview;
pub use apply::{create, delete, update};
pub use check::check;
pub use diagnosis::fields_of_resources;
pub use first_steps::next_step;
pub use inputs::effective::Inputs;
pub use inputs::equality::same;
pub use inputs::properties::{escape as escape_property, parse_alluxio_properties, stack_name_from_arn};
pub use joint_template::{joint_template, node_actions};
pub use observe::drift::is_wanted_before_updates;
pub use observe::entrance::{Entrance, entrance};
pub use observe::guard;
pub use observe::lookup::lookup;
pub use observe::read::{list, read};
pub use ownership::owner_of;
pub use plan::computed_values::{computed_values, may_change};
pub use plan::{plan, plan_under, refuse_errors};
pub use state::STATE_KEY;
pub use validate::settings;
pub use workers::last_change::{SizeChange, last_size_change};
