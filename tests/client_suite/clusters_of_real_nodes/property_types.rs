//! Compares the preview's check of property values with the engines' own configuration classes.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::node_packages::{self, Presto};
use real_clients::{command, or_skip, place};
use starburst_core::template::Engine;
use starburst_core::template::property_types::{Scope, check};
use starburst_tests::real::image;
use starburst_tests::real::unpacked::Unpacked;

const LIMIT: Duration = Duration::from_secs(1200);
/// The preview must report each of these that the engine refuses, if it knows the property's type.
const MISTAKES: [&str; 14] = [
    "",
    "many",
    "500 # was 100",
    "1,000",
    "4G",
    "4gb",
    "5min",
    "AUTOMATIC.",
    "\"true\"",
    "true ",
    "4 ",
    "1e3",
    "yes",
    "0x10",
];
/// The preview must refuse none of these that the engine takes.
const OTHERS: [&str; 22] = [
    "TRUE",
    "0",
    "-1",
    "+4",
    "3",
    "0.5",
    "1d",
    "2147483647",
    "99999999999",
    "0B",
    "1kB",
    "1.5 GB",
    "900PB",
    "0s",
    "1ms",
    ".5m",
    "30%",
    "2C",
    "0.5C",
    "none",
    "total-reservation",
    "eliminate_cross_joins",
];

/// Returns the differences for the jars in one folder of a release.
fn differences(engine: Engine, home: &Path, folder: &str) -> Result<Vec<String>> {
    let (java, classes) = (image::find()?.java_25.join("bin"), tempfile::tempdir()?);
    let mut javac = Command::new(java.join("javac"));
    javac.args(["-Xlint:all", "-Werror", "-d"]).arg(classes.path()).current_dir(place::workspace());
    javac.args(["sdk-gen/engines/ConfigClasses.java", "sdk-gen/engines/PropertyTypes.java"]);
    command::run(javac.arg("tests/client_suite/clusters_of_real_nodes/property_types/Verdicts.java"), LIMIT)?
        .success()?;
    let mut verdicts = Command::new(java.join("java"));
    verdicts.arg("-cp").arg(format!(".:{home}/{folder}/*:{home}/lib/*", home = home.display()));
    verdicts.arg("Verdicts").arg(home.join(folder)).args(MISTAKES).args(OTHERS).current_dir(classes.path());
    let output = command::run(&mut verdicts, LIMIT)?.success()?.stdout;

    let scope = if folder == "lib" { Scope::Server } else { Scope::Catalog };
    let (mut typed, mut differences) = (0, Vec::new());
    for (name, verdicts) in output.lines().filter_map(|line| line.split_once(' ')) {
        let is_typed = check(engine, scope, name, "many").is_some();
        typed += usize::from(is_typed);
        for (value, verdict) in MISTAKES.iter().chain(&OTHERS).zip(verdicts.chars()) {
            match (check(engine, scope, name, value), verdict == '1') {
                (Some(wrong), true) if wrong.is_refused => differences.push(format!("{engine} takes {name}={value}")),
                (None, false) if is_typed && MISTAKES.contains(value) => {
                    differences.push(format!("{engine} refuses {name}={value}"));
                }
                _ => {}
            }
        }
    }
    let all = output.lines().count();
    println!("{engine}, {folder}: {typed} of {all} properties have a type");
    ensure!(all > 0 && 2 * typed > all, "{engine}, {folder}: only {typed} of {all} properties have a type");
    Ok(differences)
}

fn compare(engines: &[(Engine, String)], folders: &[&str]) -> Result<()> {
    let (unpacked, mut all) = (Unpacked::of_mirror()?, Vec::new());
    for (engine, archive) in engines {
        let home = unpacked.folder(archive).context("the release is not unpacked")?;
        for folder in folders {
            all.extend(differences(*engine, home, folder)?);
        }
    }
    ensure!(all.is_empty(), "{} differences:\n{}", all.len(), all.join("\n"));
    Ok(())
}

#[test(slow)]
fn trino_agrees() -> Result<()> {
    let engines = [476, 483].map(|release| (Engine::trino(release), starburst_core::template::releases::file(release)));
    or_skip(node_packages::release(483).and_then(|_| compare(&engines, &["lib", "plugin/iceberg"])))
}

#[test(slow)]
fn prestodb_agrees() -> Result<()> {
    let releases = [(287, Presto::Pinned), (296, Presto::Assembled)];
    let engines = releases.map(|(number, release)| (Engine::prestodb(number), release.archive()));
    let added = releases.iter().try_for_each(|(_, release)| release.add_to_mirror());
    or_skip(added.and_then(|()| compare(&engines, &["lib", "plugin/hive-hadoop2"])))
}
