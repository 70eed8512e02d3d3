//! The handler that makes PrestoDB's commits to AWS Glue conditional, with the engine's own classes and a fake Glue.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use real_clients::node_packages::Presto;
use real_clients::{command, or_skip, place};
use starburst_tests::real::image;
use starburst_tests::real::unpacked::Unpacked;

const LIMIT: Duration = Duration::from_secs(600);
/// PrestoDB 0.287 needs these on Java 17.
const OPENS: [&str; 2] =
    ["--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED"];

/// Only this release has an Iceberg connector on Maven Central.
fn passes() -> Result<()> {
    let bin = image::find()?.java_17.join("bin");
    Presto::Pinned.add_to_mirror()?;
    let (unpacked, classes) = (Unpacked::of_mirror()?, tempfile::tempdir()?);
    let home = unpacked.folder(&Presto::Pinned.archive()).context("the release is not unpacked")?;
    let libraries = format!("{}:{home}/plugin/iceberg/*:{home}/lib/*", classes.path().display(), home = home.display());
    let mut javac = Command::new(bin.join("javac"));
    // The warnings that are left out are about the engine's jars.
    javac.args(["-Xlint:all,-path,-classfile", "-Werror", "-proc:none", "--release", "11", "-cp", &libraries, "-d"]);
    javac.arg(classes.path()).arg("provider/node/starburst_node/guards/GlueCommits.java");
    let tests = "tests/client_suite/clusters_of_real_nodes/glue_commits";
    javac.arg(format!("{tests}/FakeGlue.java")).arg(format!("{tests}/Commits.java"));
    command::run(javac.current_dir(place::workspace()), LIMIT)?.success()?;
    let mut java = Command::new(bin.join("java"));
    java.env_clear().env("AWS_EC2_METADATA_DISABLED", "true").args(OPENS);
    java.args([image::BRIEF, "-ea", "-cp", &libraries, "Commits"]).current_dir(classes.path());
    command::run(&mut java, LIMIT)?.success().map(drop)
}

#[test(slow)]
fn prestodb_loses_no_commit() -> Result<()> {
    or_skip(passes())
}
