//! The demo: up, scale, roll, drift, revert, destroy, with a real client against a stand-in for AWS.
//!
//! `story` holds the steps, `real_nodes` those on real servers, `on_aws` the run in a real account, `driver` the clients, `stand_in` the worlds, `screen` what
//! is printed. Checks are real: a step that did not do
//! what it says ends the demo with an error.

pub mod driver;
mod excerpt;
pub mod on_aws;
mod real_nodes;
mod screen;
pub mod stand_in;
mod story;

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{Parser, ValueEnum};

/// Creates, scales, rolls, repairs and destroys a cluster with the real `pulumi` or `tofu`, on a stand-in for AWS: nothing
/// is charged, and nothing but loopback is reached once the tools are there. Only `--aws real` uses your account.
#[derive(Debug, Clone, Parser)]
#[command(name = "cargo demo", version)]
pub struct Arguments {
    /// Language of the Pulumi program [default: typescript; yaml with --aws real].
    #[arg(long, value_enum)]
    pub language: Option<Language>,
    /// Tell the story with the real `tofu` and the quick start in HCL instead.
    #[arg(long, conflicts_with = "language")]
    pub terraform: bool,
    /// Boot the nodes for real: Trino, Alluxio and a Hive metastore from the template's own user data, as network
    /// namespaces of this machine. Needs Linux, root, `ip`, Java 17 and 25, and 11 GiB of memory; takes about ten minutes.
    #[arg(long, conflicts_with_all = ["terraform", "language", "aws", "keep", "speed"])]
    pub real_nodes: bool,
    /// Where the cluster is made.
    #[arg(long, value_enum, default_value_t = Aws::Model)]
    pub aws: Aws,
    /// With --aws real: a subnet with internet access [default: a default subnet of the region].
    #[arg(long, value_name = "ID")]
    pub subnet: Option<String>,
    /// With --aws real: where the report is written [default: aws-report.md].
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    /// Leave the cluster as it is after the last change instead of destroying it, and wait for Enter before the
    /// stand-in goes.
    #[arg(long)]
    pub keep: bool,
    /// Show every line of the client, not only changes, prices, nodes and results.
    #[arg(long)]
    pub verbose: bool,
    /// Virtual seconds of the model of AWS in one real second [default: 60].
    #[arg(long, value_parser = speed)]
    pub speed: Option<f64>,
}

fn speed(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(speed) if (1.0..=1000.0).contains(&speed) => Ok(speed),
        _ => Err("a number from 1 to 1000".to_owned()),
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

/// AWS, or a stand-in for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Aws {
    /// The project's model of AWS, in this process.
    Model,
    /// MiniStack, which nobody here wrote.
    Ministack,
    /// Your own account. It costs money: the demo names the cost and asks first. It also tries ten assumptions about AWS.
    Real,
}

/// Runs the demo.
///
/// # Errors
/// The step that did not do what it says, with what the client printed.
pub fn run(arguments: &Arguments) -> Result<()> {
    let is_real = arguments.aws == Aws::Real;
    ensure!(
        is_real || arguments.subnet.is_none() && arguments.report.is_none(),
        "--subnet and --report belong to --aws real"
    );
    ensure!(!is_real || !arguments.keep, "--aws real keeps nothing: leave --keep out");
    match arguments.real_nodes {
        true => real_nodes::tell(arguments.verbose),
        false if is_real => on_aws::tell(arguments),
        false => story::tell(arguments),
    }
}
