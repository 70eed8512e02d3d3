//! The Terraform and OpenTofu front end: implements plugin protocol 6 on top of the core.
//!
//! - [`server`] dispatches the calls; `provider` and `run` contain their shared state, and `request` their shared code.
//! - [`transport`] handles the handshake, connections and shutdown.
//! - [`values`] converts attributes, wire values and diagnostics.
//! - `config`, `check`, `plan`, `apply`, `read`, `import`, `list`, `data`, `ephemeral`, `functions` and `generate`
//!   handle the calls.
//! - `planned` computes the planned state; `upgrade` reads states from other plugin versions.
//! - `identity` defines the stack owner and the resource identity.
//! - `duplicates` finds resources that refer to one stack, also through `siblings` in other provider instances.
//! - `program` finds misspelled arguments that the client silently drops.
//!
//! This module must not use the AWS SDK or hard-code the names of cluster fields. A plan depends only on the request
//! and on the data that the core's rules read.
//!
//! Design decisions:
//! - The state contains effective values, including defaults. The private state lists the fields that the plugin
//!   filled in.
//! - Errors caused by the configuration or by AWS are diagnostics, never gRPC errors.

mod apply;
mod check;
#[cfg(test)]
mod codec_tests;
mod config;
mod data;
mod duplicates;
mod ephemeral;
mod functions;
mod generate;
mod identity;
mod import;
mod list;
mod plan;
mod planned;
mod program;
mod provider;
mod read;
mod request;
mod run;
pub mod server;
mod siblings;
pub mod transport;
mod upgrade;
pub mod values;
mod warnings;

/// Messages and service of plugin protocol 6, generated from `proto/terraform`.
#[allow(clippy::all, clippy::pedantic, missing_docs)]
pub mod wire {
    tonic::include_proto!("tfplugin6");
}

/// Standard go-plugin services, generated from `proto/terraform`.
#[allow(clippy::all, clippy::pedantic, missing_docs)]
pub mod go_plugin {
    tonic::include_proto!("plugin");
}

/// The compiled descriptors of `proto/terraform`, as a serialized `FileDescriptorSet`.
pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/terraform.pb"));
