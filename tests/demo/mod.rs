//! The demo: create, scale, rolling update, drift, revert and destroy, with a real client against simulated AWS.
//!
//! `story` has the steps, `real_nodes` the variant with real servers, and `on_aws` the variant for a real account.
//! `driver` runs the clients, `backend` starts the AWS backend, and `screen` prints. Every step verifies its result,
//! and the demo fails if a check does.

pub mod backend;
pub mod driver;
mod excerpt;
pub mod iceberg;
pub mod on_aws;
mod real_nodes;
mod screen;
mod story;

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{Parser, ValueEnum};

/// Creates, scales, updates, repairs and destroys a cluster with the real `pulumi` or `tofu` against simulated AWS. It
/// costs nothing, and uses only loopback once the tools are installed. Only `--aws real` uses your account.
#[derive(Debug, Clone, Parser)]
#[command(name = "cargo demo", version)]
pub struct Arguments {
    /// Language of the Pulumi program [default: typescript; yaml with --aws real].
    #[arg(long, value_enum)]
    pub language: Option<Language>,
    /// Use `tofu` and the HCL quick start instead of Pulumi.
    #[arg(long, conflicts_with = "language")]
    pub terraform: bool,
    /// Boot real nodes in network namespaces on this machine. They run Trino, Alluxio and a Hive metastore from the
    /// template's user data. Needs Linux, root, `ip`, Java 17 and 25, and 11 GiB of memory. Takes about ten minutes.
    #[arg(long, conflicts_with_all = ["terraform", "language", "aws", "keep", "speed"])]
    pub real_nodes: bool,
    /// With --real-nodes: the query engine [default: trino].
    #[arg(long, value_enum, requires = "real_nodes")]
    pub engine: Option<Engine>,
    /// AWS backend to create the cluster in.
    #[arg(long, value_enum, default_value_t = Aws::Model)]
    pub aws: Aws,
    /// With --aws real: a subnet with internet access [default: a default subnet of the region].
    #[arg(long, value_name = "ID")]
    pub subnet: Option<String>,
    /// With --aws real: where the report is written [default: aws-report.md].
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    /// Keep the cluster after the last change, and wait for Enter before stopping the simulator or emulator.
    #[arg(long)]
    pub keep: bool,
    /// Show the client's full output, not only changes, prices, nodes and results.
    #[arg(long)]
    pub verbose: bool,
    /// Simulated seconds per real second [default: 60].
    #[arg(long, value_parser = speed)]
    pub speed: Option<f64>,
}

fn speed(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(speed) if (1.0..=1000.0).contains(&speed) => Ok(speed),
        _ => Err("must be a number from 1 to 1000".to_owned()),
    }
}

/// Languages of the demo's program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Language {
    /// `examples/typescript`, typed by the generated SDK.
    Typescript,
    /// `examples/python`, typed by the generated SDK.
    Python,
    /// `examples/yaml`, which needs no SDK.
    Yaml,
}

/// Query engines of the demo on real nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Engine {
    /// Trino 476.
    Trino,
    /// PrestoDB 0.287. Downloads 2.1 GB more, and needs Java 11 or `micromamba`.
    Prestodb,
}

/// The AWS backend of the demo.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Aws {
    /// The project's AWS simulator, in this process.
    Model,
    /// MiniStack, a third-party AWS emulator.
    Ministack,
    /// Your AWS account. This costs money, so the demo shows an estimate and asks for confirmation. It also tests
    /// assumptions about AWS.
    Real,
}

/// Runs the demo.
///
/// # Errors
/// A step failed. The error includes the client's output.
pub fn run(arguments: &Arguments) -> Result<()> {
    let is_real = arguments.aws == Aws::Real;
    ensure!(
        is_real || arguments.subnet.is_none() && arguments.report.is_none(),
        "--subnet and --report require --aws real"
    );
    ensure!(!is_real || !arguments.keep, "--keep cannot be used with --aws real, which always deletes its resources");
    match arguments.real_nodes {
        true => real_nodes::run_demo(arguments.engine.unwrap_or(Engine::Trino), arguments.verbose),
        false if is_real => on_aws::run_demo(arguments),
        false => story::run_demo(arguments),
    }
}
