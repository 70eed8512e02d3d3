//! Installs, caches and runs the real clients and other tools that the tests use.
//!
//! - Toolchains: [`tools`] (`pulumi`, `tofu`, `terraform` and other Go programs), [`conda`], [`python`] and
//!   [`node`]. [`descriptors`] and [`sdk`] produce files with them.
//! - Packages: [`node_packages`] (the mirror that cluster nodes install from), [`debian`], [`haproxy`] and
//!   [`browser`] (Chromium).
//! - Projects: [`program`], [`pulumi`] and [`terraform`]. [`plugin`] builds the plugin under test, and
//!   [`next_template`] its successor.
//! - Third-party checks: [`schema_check`] (the Pulumi schema), [`linters`] (linters), [`cargo_deny`] (dependencies) and
//!   [`ministack`] (an AWS emulator).
//! - Utilities: [`place`], [`command`], [`progress`], [`missing`] and [`memory`].
//!
//! This crate only runs executables and does not depend on the plugin's crates. Versions are pinned in `go/*/go.mod`,
//! `python/*.txt` and `node/package-lock.json`. An unavailable prerequisite is reported as [`missing::Missing`], so
//! that a test can be skipped with a reason.

pub mod browser;
pub mod cargo_deny;
pub mod command;
pub mod conda;
pub mod debian;
pub mod descriptors;
pub mod haproxy;
pub mod linters;
pub mod memory;
pub mod ministack;
pub mod missing;
pub mod next_template;
pub mod node;
pub mod node_packages;
pub mod place;
pub mod plugin;
pub mod port;
pub mod program;
pub mod progress;
pub mod pulumi;
pub mod python;
pub mod schema_check;
pub mod sdk;
pub mod terraform;
pub mod tools;

pub use command::{Line, Run, Running, Stream};
pub use haproxy::HaProxy;
pub use ministack::MiniStack;
pub use missing::{Missing, or_skip, skipped};
pub use program::Program;
pub use pulumi::{Options, PulumiProject};
pub use terraform::{Client, TerraformProject};
pub use tools::Tool;
