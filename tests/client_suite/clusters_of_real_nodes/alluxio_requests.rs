//! The classes that nodes add to the engines' AWS SDKs, with those SDKs and stub servers for S3 and Alluxio.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use real_clients::{command, or_skip, place};
use starburst_core::template::releases;
use starburst_tests::real::image;
use starburst_tests::real::unpacked::Unpacked;

const LIMIT: Duration = Duration::from_secs(600);

/// Compiles and runs a test class with the jars in a folder of a Trino release.
fn passes(class: &str, release: u32, folder: &str) -> Result<()> {
    let image = image::find()?;
    let unpacked = Unpacked::of_mirror()?;
    let trino = unpacked.folder(&releases::file(release)).context("the release is not unpacked")?;
    let classes = tempfile::tempdir()?;
    let libraries = format!("{}:{trino}/{folder}/*:{trino}/lib/*", classes.path().display(), trino = trino.display());
    let tests = place::workspace().join("tests/client_suite/clusters_of_real_nodes/alluxio_requests");
    let sources = place::workspace().join("provider/node/starburst_node/system");
    let mut javac = Command::new(image.java_25.join("bin/javac"));
    // The warnings that are left out are about the engines' jars.
    javac.args(["-Xlint:all,-path,-classfile", "-Werror", "-proc:none", "-cp", &libraries, "-d"]).arg(classes.path());
    javac.arg("-sourcepath").arg(format!("{}:{}", sources.display(), tests.display()));
    command::run(javac.arg(format!("-J{}", image::BRIEF)).arg(tests.join(format!("{class}.java"))), LIMIT)?
        .success()?;
    let mut java = Command::new(image.java_25.join("bin/java"));
    java.env_clear().envs([("S3_ACCESS", "node"), ("S3_SECRET", "secret"), ("AWS_EC2_METADATA_DISABLED", "true")]);
    java.args([image::BRIEF, "-ea", "-cp", &libraries, class]).current_dir(classes.path());
    command::run(&mut java, LIMIT)?.success().map(drop)
}

fn passes_with_trino(class: &str, folder: &str) -> Result<()> {
    real_clients::node_packages::release(483)?;
    [476, 483].into_iter().try_for_each(|release| passes(class, release, folder))
}

#[test]
fn trino_falls_back_to_s3() -> Result<()> {
    or_skip(passes_with_trino("SecondSdk", "plugin/hive"))
}

#[test]
fn trino_remembers_lengths() -> Result<()> {
    or_skip(passes_with_trino("Lengths", "plugin/iceberg"))
}

/// Trino 476 still has version 1 of the SDK, for Hadoop.
#[test]
fn presto_falls_back_to_s3() -> Result<()> {
    or_skip(passes("FirstSdk", 476, "plugin/hive/hdfs"))
}
