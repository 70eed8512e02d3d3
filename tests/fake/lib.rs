//! AWS simulator: the parts of CloudFormation, EC2 Auto Scaling, EC2, STS, S3, Secrets Manager and Systems Manager that
//! a stack and its clients need. It runs over HTTP or in process, in virtual or real time, and is independent of the
//! plugin. `SPEC.md` lists its behavior and the evidence for it.

pub mod authorization;
pub mod catalogue;
pub mod changesets;
pub mod cluster;
pub mod company;
pub mod controls;
pub mod durations;
pub mod early_validation;
pub mod error;
pub mod faults;
pub mod groups;
pub mod handlers;
pub mod ids;
pub mod ingress;
pub mod intrinsics;
pub mod lag;
pub mod machines;
mod memo;
pub mod paging;
pub mod parameters;
pub mod reach;
pub mod resources;
pub mod rules;
pub mod seed;
pub mod services;
pub mod settings;
pub mod stacks;
pub mod state;
pub mod template;
pub mod time;
pub mod wire;
pub mod world;
mod yaml;

#[cfg(test)]
mod tests;

pub use error::ApiError;
pub use faults::{Effect, NodeFate, Phase};
pub use settings::{RepeatedTokens, Settings, WorldConfig};
pub use time::{Clock, SimClock, Timestamp};
pub use wire::{Server, serve, serve_on};
pub use world::{ACCOUNT, CallRecord, World};

/// With the system's allocator, scenarios spend a seventh of their time in it. Every allocation runs code of the crate
/// that names the allocator, and this is the only optimized crate of the tests.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
