//! A plugin with the next template version, which changes only the node program. It is built from a copy of the
//! checkout, with the steps of `CONTRIBUTING.md`.

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::Result;

use super::command::run;
use super::place;
use super::plugin::{self, PULUMI_PLUGIN};
use super::progress::Progress;

/// The file of the node program that gets another line, and that line.
pub const CHANGE: (&str, &str) = ("starburst_node/paths.py", "IS_NEXT_VERSION = True");
const LIMIT: Duration = Duration::from_secs(60 * 60);

/// Returns the plugin's folder. It is built again whenever the plugin under test has changed.
pub fn plugin_folder() -> Result<PathBuf> {
    let folder = place::tool_folder("next-template");
    place::fill_once(&folder, &place::sha256(&plugin::pulumi()?)?, build)?;
    Ok(folder)
}

fn build(folder: &Path) -> Result<()> {
    let _progress = Progress::start("building a plugin with the next template version");
    let copy = folder.join("checkout");
    fs::create_dir(&copy)?;
    let entries = fs::read_dir(place::workspace())?.flatten();
    let sources = entries.filter(|entry| !["target", ".git", "bin"].map(Into::into).contains(&entry.file_name()));
    run(Command::new("cp").arg("-rt").arg(&copy).args(sources.map(|entry| entry.path())), LIMIT)?.success()?;
    let generate = |what: &str| run(Command::new(compile(&copy, "sdk-gen")?).arg(what), LIMIT)?.success();
    generate("freeze")?;
    writeln!(OpenOptions::new().append(true).open(copy.join("provider/node").join(CHANGE.0))?, "{}", CHANGE.1)?;
    generate("template")?;
    fs::copy(compile(&copy, PULUMI_PLUGIN)?, folder.join(PULUMI_PLUGIN))?;
    Ok(fs::remove_dir_all(copy)?)
}

/// Builds an executable of the copy, with the dependencies that the tests' own build has compiled.
fn compile(copy: &Path, name: &str) -> Result<PathBuf> {
    let mut cargo = Command::new("cargo");
    cargo.current_dir(copy).args(["build", "--quiet", "--locked", "--workspace", "--target-dir=target", "--bin", name]);
    cargo.env("CARGO_BUILD_BUILD_DIR", place::target()).env("CARGO_INCREMENTAL", "0").env_remove("RUSTC_BOOTSTRAP");
    // Cargo keeps the results of each wrapper apart. Without one, the copy's crates would overwrite the checkout's.
    cargo.env("RUSTC_WORKSPACE_WRAPPER", "/usr/bin/env");
    run(&mut cargo, LIMIT)?.success()?;
    Ok(copy.join("target/debug").join(name))
}
