//! The Pulumi front end: implements the resource provider service on top of the core.
//!
//! - [`server`] dispatches the calls; `provider` and `run` contain their shared state.
//! - `handshake`, `config` and `schema` describe and configure the plugin.
//! - `check`, `plan`, `apply`, `read`, `import`, `list` and `functions` handle resource and function calls.
//! - `failed_update` keeps the inputs that the engine drops after a partial failure.
//! - [`decode`] and [`encode`] convert values; `mapping` supports `pulumi convert`.
//! - `progress`, [`views`] and `errors` report to the user.
//!
//! This module must not use the AWS SDK or hard-code the names of cluster fields.
//!
//! Design decisions:
//! - prost's limit of 100 nested messages stays on (32 objects deep; the resource needs five). Without it, a message
//!   of a few megabytes could overflow the stack.
//! - Cancel only affects running calls. The engine also sends it at the end of every command, and an attached plugin
//!   has to serve the next command.
//! - Changing the provider configuration never replaces a cluster.

mod apply;
mod check;
#[cfg(test)]
mod codec_tests;
mod config;
pub mod decode;
pub mod encode;
mod errors;
mod failed_update;
mod functions;
mod handshake;
mod import;
mod list;
mod mapping;
mod plan;
mod progress;
#[cfg(test)]
mod progress_tests;
mod provider;
mod read;
mod replacement;
mod run;
mod schema;
pub mod server;
#[cfg(test)]
mod server_tests;
pub mod views;
#[cfg(test)]
mod views_tests;

/// gRPC messages and services, generated from `proto/pulumi`.
#[allow(clippy::all, clippy::pedantic, missing_docs)]
pub mod wire {
    tonic::include_proto!("pulumirpc");

    /// `google.rpc.Status`, which carries error details.
    pub mod status {
        tonic::include_proto!("google.rpc");
    }
}

/// The compiled descriptors of `proto/pulumi`, as a serialized `FileDescriptorSet`.
pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/pulumi.pb"));

/// The package's name.
pub const PACKAGE: &str = "starburst";

/// Type token of the resource.
pub const CLUSTER: &str = "starburst:index:PrestoAlluxioCluster";
