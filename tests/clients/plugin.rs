//! The plugin under test, built once for a test process.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::command::run;
use super::missing::Missing;
use super::place;
use super::progress::Progress;

/// The plugin's executable under Pulumi.
pub const PULUMI_PLUGIN: &str = "pulumi-resource-starburst";

/// The same executable under Terraform and OpenTofu.
pub const TERRAFORM_PLUGIN: &str = "terraform-provider-starburst";
/// The executable that generates the checked-in files and packages releases.
const GENERATOR: &str = "sdk-gen";
/// The demo's executable.
const STORY: &str = "demo-story";
/// The clients' default registries, used when a source address has no host.
pub const HOSTS: [&str; 2] = ["registry.terraform.io", "registry.opentofu.org"];
/// Namespace and name of the provider on a registry.
pub const SOURCE: &str = "presto-alluxio/starburst";
/// The plugin's version: that of the workspace.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
/// Environment variable that names a filesystem mirror with the official provider of AWS.
const AWS_PROVIDER_MIRROR: &str = "STARBURST_AWS_PROVIDER_MIRROR";
/// This platform in Go's `os_arch` notation.
pub const PLATFORM: &str = match (cfg!(target_os = "macos"), cfg!(target_arch = "aarch64")) {
    (false, false) => "linux_amd64",
    (false, true) => "linux_arm64",
    (true, false) => "darwin_amd64",
    (true, true) => "darwin_arm64",
};

/// A cold build compiles the AWS SDK.
const BUILD_LIMIT: Duration = Duration::from_secs(60 * 60);

/// Builds [`PULUMI_PLUGIN`] from the current sources and returns its folder.
///
/// `cargo test` does not build other crates' executables, so an existing one may be stale. This build resolves the same
/// features as `cargo test --workspace`, so no dependency is compiled twice. That requires that no crate is only a
/// dev-dependency, because `cargo build` ignores those. A test below checks this.
pub fn folder() -> Result<&'static Path> {
    static BUILT: OnceLock<PathBuf> = OnceLock::new();
    build_once(&BUILT, &[PULUMI_PLUGIN])
}

fn build_once(built: &'static OnceLock<PathBuf>, executables: &[&str]) -> Result<&'static Path> {
    static BUILDING: Mutex<()> = Mutex::new(());
    let _guard = BUILDING.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(folder) = built.get() {
        return Ok(folder);
    }
    let folder = build(executables)?;
    Ok(built.get_or_init(|| folder))
}

/// Returns the plugin's executable under Pulumi, built from the current sources.
pub fn pulumi() -> Result<PathBuf> {
    Ok(folder()?.join(PULUMI_PLUGIN))
}

/// Returns a new folder that has this executable as the plugin.
pub fn installed(executable: &Path) -> Result<tempfile::TempDir> {
    let folder = tempfile::tempdir()?;
    std::os::unix::fs::symlink(executable, folder.path().join(PULUMI_PLUGIN))?;
    Ok(folder)
}

/// Builds the demo and the plugin, and returns the demo's executable.
pub fn story() -> Result<PathBuf> {
    Ok(build(&[PULUMI_PLUGIN, STORY])?.join(STORY))
}

/// Builds `sdk-gen` and returns its executable.
pub fn generator() -> Result<PathBuf> {
    static BUILT: OnceLock<PathBuf> = OnceLock::new();
    Ok(build_once(&BUILT, &[PULUMI_PLUGIN, GENERATOR])?.join(GENERATOR))
}

/// Creates a Terraform filesystem mirror for both registries. The plugin's file name there selects the Terraform
/// protocol.
pub fn mirror(executable: &Path, folder: &Path) -> Result<()> {
    for host in HOSTS {
        let place = folder.join(host).join(SOURCE).join(VERSION).join(PLATFORM);
        fs::create_dir_all(&place).with_context(|| format!("creating {}", place.display()))?;
        link(executable, &place.join(format!("{TERRAFORM_PLUGIN}_v{VERSION}")))?;
    }
    Ok(())
}

/// Writes a script that becomes the test build under Terraform's name. Each command of Terraform computes the checksum
/// of what it has installed, which for that build takes ten times as long as a small plan.
pub fn launcher(folder: &Path) -> Result<PathBuf> {
    let (executable, script) = (folder.join(TERRAFORM_PLUGIN), folder.join("launcher"));
    link(&pulumi()?, &executable)?;
    let quoted = executable.display().to_string().replace('\'', r"'\''");
    fs::write(&script, format!("#!/bin/sh\nexec '{quoted}' \"$@\"\n")).context("writing the plugin's launcher")?;
    place::make_executable(&script)?;
    Ok(script)
}

/// Copies the file if the new name is on another file system, as a temporary folder may be.
fn link(file: &Path, name: &Path) -> Result<()> {
    let copy = |_| fs::copy(file, name).map(drop);
    fs::hard_link(file, name).or_else(copy).with_context(|| format!("copying {}", name.display()))
}

/// Returns the filesystem mirror with the official AWS provider, as set in the environment.
pub fn aws_provider_mirror() -> Result<PathBuf> {
    let why = format!("it takes 1.3 GB; set {AWS_PROVIDER_MIRROR} to a filesystem mirror that contains it");
    let folder = std::env::var_os(AWS_PROVIDER_MIRROR).map(PathBuf::from);
    Ok(folder.ok_or_else(|| Missing::new("the AWS provider of Terraform", why))?)
}

fn build(executables: &[&str]) -> Result<PathBuf> {
    if let Some(copy) = place::built_copy() {
        return Ok(copy.join("bin"));
    }
    let target = place::target();
    let (profile, folder) = if cfg!(debug_assertions) { ("dev", "debug") } else { ("release", "release") };
    let folder = target.join(folder);
    if std::env::var_os(place::INNER_FOLDER).is_some() {
        return Ok(folder);
    }
    let _progress = Progress::start(format!("building {PULUMI_PLUGIN}"));
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    // The test runner sets this to report timings. Inheriting it would make cargo rebuild many crates.
    command.env_remove("RUSTC_BOOTSTRAP");
    command
        .current_dir(place::workspace())
        .args(["build", "--quiet", "--locked", "--workspace", "--profile", profile, "--target-dir"])
        .arg(&target)
        .args(executables.iter().flat_map(|name| ["--bin", name]));
    run(&mut command, BUILD_LIMIT)?.success().with_context(|| format!("building {PULUMI_PLUGIN}"))?;
    ensure!(
        folder.join(PULUMI_PLUGIN).is_file(),
        "the build of {PULUMI_PLUGIN} left no executable in {}",
        folder.display()
    );
    Ok(folder)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Returns names of the packages in `table` of every member.
    fn dependencies(table: &str) -> Result<BTreeSet<String>> {
        let read = |folder: &Path| -> Result<toml::Table> {
            let file = folder.join("Cargo.toml");
            fs::read_to_string(&file)?.parse().with_context(|| format!("reading {}", file.display()))
        };
        let root = read(&place::workspace())?;
        let members = root["workspace"]["members"].as_array().context("the workspace has no members")?;
        let mut names = BTreeSet::new();
        for member in members {
            let manifest = read(&place::workspace().join(member.as_str().context("a member is a string")?))?;
            let table = manifest.get(table).and_then(toml::Value::as_table);
            names.extend(table.into_iter().flat_map(|table| table.keys().cloned()));
        }
        Ok(names)
    }

    #[test]
    fn no_package_is_a_dependency_of_tests_alone() -> Result<()> {
        let (all, tests) = (dependencies("dependencies")?, dependencies("dev-dependencies")?);
        let alone: Vec<_> = tests.difference(&all).collect();
        assert!(
            alone.is_empty(),
            "cargo test would compile the AWS SDK a second time; add to [dependencies] of tests/Cargo.toml: {alone:?}"
        );
        Ok(())
    }
}
