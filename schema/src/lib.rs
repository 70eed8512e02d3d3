//! The schema of `starburst:PrestoAlluxioCluster`: the single definition of every input, derived parameter, output,
//! provider setting and error code. The Pulumi and Terraform schemas, template parameters, validation, reference pages
//! and SDKs are all derived from it.
//!
//! This crate depends on no other crate in the workspace. Start with [`field::Field`], then [`fields::FIELDS`].
#![deny(missing_docs)]

pub mod codes;
pub mod derived;
pub mod field;
pub mod fields;
pub mod format;
mod limits;
pub mod naming;
pub mod node_groups;
pub mod outputs;
pub mod permissions;
pub mod provider_config;
pub mod terraform;

pub use codes::Code;
pub use derived::{DERIVED, Derived, DerivedParameter};
pub use field::{
    Clients, Constraint, DefaultValue, Effect, Exposure, Field, Form, Kind, NodeSetting, Nulls, Parameter,
    ParameterEncoding, ParameterType, Role, padded_list,
};
pub use fields::{FIELDS, SECTIONS, Section};
pub use format::Format;
pub use limits::MAX_PARAMETER_BYTES;
pub use node_groups::{NODE_GROUPS, NodeGroup};
pub use outputs::{AffectedBy, FunctionOutput, JOINT_TEMPLATE_OUTPUTS, LOOKUP_OUTPUTS, OUTPUTS, Output, OutputKind};
pub use provider_config::PROVIDER_CONFIG;
