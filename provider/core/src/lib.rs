//! Domain logic of `starburst:PrestoAlluxioCluster`, without I/O.
//!
//! - [`value`], [`path`], [`text`], [`time`], [`nearest`], [`partition`] and [`failure`] are basic types and utilities.
//! - [`ports`] defines the traits for all I/O.
//! - [`stack`] drives one CloudFormation stack as a state machine. It must not depend on `cluster` or `template`.
//! - [`template`] contains the bundled template.
//! - [`cluster`] implements the resource: check, plan, apply and read.
//! - [`old_stacks`] has what it needs for stacks with earlier versions of the template.
//!
//! This crate does not use the AWS SDK, tonic, prost or tokio. It never reads the clock, the environment, files or the
//! network, generates no random numbers and prints nothing. Time is passed as an argument or through [`ports::Clock`].
//! Messages never contain a [`value::Value`] or a field name as a string literal.
#![deny(missing_docs)]

pub mod cluster;
pub mod failure;
pub mod nearest;
pub mod old_stacks;
pub mod partition;
pub mod path;
pub mod ports;
mod redact;
pub mod stack;
pub mod template;
pub mod text;
pub mod time;
pub mod value;
