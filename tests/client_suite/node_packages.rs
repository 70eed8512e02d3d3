//! Checks that the node package mirror matches its pins, and has the layout that the node script expects.

use std::fs;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use real_clients::missing::or_skip;
use real_clients::node_packages::{ALLUXIO_ARCHIVE, mirror, published};
use real_clients::{command, place};

const LIMIT: Duration = Duration::from_secs(900);

#[test]
fn the_mirror_holds_every_package_with_its_checksum() -> Result<()> {
    or_skip(holds_every_package())
}

fn holds_every_package() -> Result<()> {
    let folder = mirror()?;
    let sums = fs::read_to_string(folder.join("SHA256SUMS")).context("reading SHA256SUMS")?;
    for package in published()? {
        assert!(sums.contains(&format!("{}  {}\n", package.sha256, package.file())), "{}", package.file());
    }
    assert!(sums.contains(&format!("  {ALLUXIO_ARCHIVE}\n")));
    for line in sums.lines() {
        let (sum, file) = line.split_once("  ").with_context(|| format!("no checksum and file: {line}"))?;
        assert_eq!(place::sha256(&folder.join(file))?, sum, "{file}");
    }
    Ok(())
}

#[test]
fn the_archive_of_alluxio_has_the_layout_of_the_published_one() -> Result<()> {
    or_skip(has_the_layout())
}

fn has_the_layout() -> Result<()> {
    let folder = mirror()?;
    let listed = command::run(Command::new("tar").arg("-tzf").arg(folder.join(ALLUXIO_ARCHIVE)), LIMIT)?.success()?;
    let names: Vec<_> = listed.stdout.lines().collect();
    let jars: Vec<_> = names.iter().filter_map(|name| name.strip_suffix("-2.9.4.jar")?.split_once('/')).collect();
    let published =
        ["assembly/alluxio-client", "assembly/alluxio-server", "lib/alluxio-underfs-local", "lib/alluxio-underfs-s3a"];
    assert_eq!(jars, published.map(|jar| ("alluxio-2.9.4", jar)));
    assert!(names.contains(&"alluxio-2.9.4/conf/"));
    assert!(names.iter().all(|name| name.starts_with("alluxio-2.9.4/")));
    // The mirror has no leftover locks or other unlisted files.
    let sums = fs::read_to_string(folder.join("SHA256SUMS"))?;
    for entry in fs::read_dir(&folder)? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        let own = name == "SHA256SUMS" || name == place::COMPLETE;
        assert!(own || sums.contains(&format!("  {name}\n")), "{name}");
    }
    Ok(())
}
