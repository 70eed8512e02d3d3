//! The resource `starburst:PrestoAlluxioCluster` as free functions over plain data.
//!
//! - [`check`] normalizes and validates inputs (no IO).
//! - [`plan`] computes the effects of a change (no IO).
//! - [`preview`] adds the checks and data that require reading from AWS.
//! - [`guard`] decides whether an operation may start.
//! - [`create`], [`update`] and [`delete`] apply the change.
//! - [`read`] returns the live state.
//!
//! Both front ends call these functions, so they are independent of either client's wire format. The client only
//! affects the spelling of messages.

pub(crate) mod api;
mod apply;
mod cost;
pub mod custom_template;
pub mod guard;
pub mod inputs;
pub mod live;
mod observe;
pub(crate) mod plan;
mod preflight;
pub mod request;
pub mod status;
mod validate;
mod workers;

pub use crate::template::joint_template::{joint_template, node_actions};
pub use api::state::STATE_KEY;
pub use api::*;
pub use apply::first_steps::next_step;
pub use apply::preview::{preview, preview_forced_replacement};
pub use apply::{create, delete, update};
pub use inputs::cache::CacheMode;
pub use inputs::diagnosis::fields_of_resources;
pub use inputs::effective::Inputs;
pub use inputs::equality::same;
pub use inputs::ownership::owner_of;
pub use inputs::properties::{escape as escape_property, parse_alluxio_properties, stack_name_from_arn};
pub use live::outputs::mark_outputs;
pub use observe::coordinator_endpoint::{CoordinatorEndpoint, coordinator_endpoint};
pub use observe::drift::is_wanted_before_updates;
pub use observe::lookup::lookup;
pub use observe::read::{list, read, stack_status};
pub use plan::computed_values::{computed_values, is_computed, may_change};
pub use plan::{plan, plan_with_settings};
pub use preflight::planned_resources::{PlannedResources, planned_resources};
pub use validate::check::{check, normal_form};
pub use validate::settings;
pub use workers::last_change::{SizeChange, last_size_change};
