//! `cargo sandbox`: starts the environment of real nodes, and runs a shell or a command in it.
//!
//! The outer process installs the tools and starts itself again in private namespaces, which have no network. The inner
//! process runs the simulator and the nodes. `shell` sets up the clients, and `web_ui` connects the host's browser.

mod shell;
mod web_ui;

use std::ffi::OsString;
use std::os::unix::process::ExitStatusExt as _;
use std::path::Path;
use std::process::{ExitCode, ExitStatus};

use anyhow::{Context, Result};
use clap::Parser;
use fake_aws::seed;
use real_clients::node_packages::ALLUXIO_ARCHIVE;
use real_clients::python::Environment;
use real_clients::{node, node_packages, place};

use crate::real::inside::{self, Folder};
use crate::real::world::REGION;
use crate::real::{self, Options, RealWorld};

/// Opens a shell in which your own Pulumi or Terraform program creates a cluster of real Trino and Alluxio nodes on
/// this machine. AWS is simulated, so it costs nothing. The cluster and its data end with the shell.
///
/// Needs Linux, root, Java 17 and 25, and 16 GiB of memory for four nodes.
#[derive(Debug, Parser)]
#[command(name = "cargo sandbox", bin_name = "cargo sandbox", version)]
pub struct Arguments {
    /// Port of Trino's web interface on this machine's loopback address [default: 8080, or else a free one].
    #[arg(long)]
    port: Option<u16>,
    /// Memory that the sandbox may use, as a number of GiB. A node that would exceed it fails to launch [default: what is free].
    #[arg(long, value_name = "GIB", value_parser = clap::value_parser!(u64).range(1..=4096))]
    memory: Option<u64>,
    /// Add Apache Superset to the package mirror. Downloads 330 MB once.
    #[arg(long)]
    superset: bool,
    /// Run this command instead of a shell, and exit with its status.
    #[arg(last = true)]
    command: Vec<OsString>,
}

/// Runs the sandbox, and returns the status of its shell or command.
///
/// # Errors
/// The machine lacks something that nodes need, or the command cannot be started.
pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let status = match inside::folder() {
        Some(folder) => run_inside(arguments, &folder)?,
        None => run_outside(arguments)?,
    };
    let code = status.code().or(status.signal().map(|signal| 128 + signal));
    Ok(code.and_then(|code| u8::try_from(code).ok()).map_or(ExitCode::FAILURE, ExitCode::from))
}

/// Installs what the sandbox needs, and returns the checksum of its Trino.
///
/// # Errors
/// [`real_clients::Missing`] if the machine lacks something that nodes need.
pub fn prepare() -> Result<String> {
    inside::needs()?;
    real::image::find()?;
    Environment::Moto.bin()?;
    node::modules()?;
    shell::prepare()?;
    let trino = node_packages::release(node_packages::DEFAULT_RELEASE)?;
    real::disk::ensure_free(&place::target(), real::disk::CLUSTER_GIB)?;
    Ok(trino)
}

fn run_outside(arguments: &Arguments) -> Result<ExitStatus> {
    let folder = Folder::new()?;
    let web_ui = web_ui::listen(arguments.port, folder.path())?;
    let trino = prepare()?;
    if arguments.superset {
        node_packages::superset()?;
    }
    let url = format!("http://127.0.0.1:{}/ui/", web_ui.port);
    shell::install(folder.path(), &url)?;
    eprintln!("{}", instructions(&trino, &node_packages::sha256_of(ALLUXIO_ARCHIVE)?, &url));
    folder.command(std::env::args_os().skip(1))?.status().context("starting the sandbox")
}

fn run_inside(arguments: &Arguments, folder: &Path) -> Result<ExitStatus> {
    let memory = arguments.memory.map_or_else(real::memory::available, |gib| gib * 1024);
    let world =
        RealWorld::start(folder, &Options { glue: true, memory: Some(memory), ..Options::without_shortcuts() })?;
    if arguments.superset {
        world.add_superset()?;
    }
    let _web_ui = web_ui::forward(folder, world.simulator.clone())?;
    let mut command = shell::command(folder, world.env(), &arguments.command)?;
    let status = command.status().with_context(|| format!("starting {}", command.get_program().display()))?;
    drop(world);
    for call in real::iam::refused_of_nodes(folder)? {
        eprintln!("warning: IAM would deny a node's call, by its role or the printed permissions boundary: {call}");
    }
    Ok(status)
}

fn instructions(trino: &str, alluxio: &str, web_ui: &str) -> String {
    let (subnet, bucket, mirror) = (seed::PUBLIC_SUBNET, seed::BUCKET, RealWorld::mirror());
    let release = node_packages::DEFAULT_RELEASE;
    format!(
        "This is a sandbox with a simulated AWS in {REGION}. Give a copy of your program that region, and these inputs:

    network.subnetId: {subnet}
    alluxio.s3RootMount: s3://{bucket}/warehouse
    packages.mirrorUri: {mirror}
    presto.version: {release}
    presto.packageSha256: {trino}
    alluxio.packageUri: {mirror}/{ALLUXIO_ARCHIVE}
    alluxio.packageSha256: {alluxio}

Terraform spells them in snake case. Trino 476 is there too, and needs no checksum.
Commands: pulumi, tofu, aws, pulumi-resource-starburst, and node-shell for a shell on a node.
Trino's web interface, from outside this shell: {web_ui}
The cluster, its data and Pulumi's state end with the sandbox.
"
    )
}
