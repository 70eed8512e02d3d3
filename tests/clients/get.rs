//! Installs the clients and linters in advance, so that no test waits for one. `.ci/run` runs it during the build.

use std::process::ExitCode;

use anyhow::Result;
use real_clients::python::Environment;
use real_clients::{Tool, cargo_deny, conda, node, node_packages, skipped, tools};

fn main() -> ExitCode {
    // Downloads are network-bound and builds are CPU-bound, so they run in parallel.
    let downloads = std::thread::spawn(|| {
        for environment in [Environment::Clients, Environment::Linters, Environment::Types] {
            allow_missing(environment.bin())?;
        }
        for name in ["node-python", "node-aws", "node-curl", "newest-python"] {
            allow_missing(conda::environment(name))?;
        }
        allow_missing(node::modules())?;
        allow_missing(tools::recent_terraform())?;
        allow_missing(Environment::Moto.bin())?;
        allow_missing(node_packages::release(node_packages::DEFAULT_RELEASE))
    });
    let builds = || {
        allow_missing(tools::pulumi())?;
        allow_missing(tools::tofu())?;
        allow_missing(tools::terraform())?;
        allow_missing(tools::sdk_generator())?;
        allow_missing(Tool::TfPluginDocs.build())?;
        allow_missing(cargo_deny::program())
    };
    let results = [builds(), downloads.join().unwrap_or_else(|_| Err(anyhow::anyhow!("a download panicked")))];
    for error in results.iter().filter_map(|result| result.as_ref().err()) {
        eprintln!("error: {error:#}");
    }
    if results.iter().all(Result::is_ok) { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Reports a missing prerequisite without failing. Tests that need it are skipped.
fn allow_missing<T>(outcome: Result<T>) -> Result<()> {
    let Err(error) = outcome else { return Ok(()) };
    let Some(line) = skipped("clients", &error) else { return Err(error) };
    eprintln!("{line}");
    Ok(())
}
