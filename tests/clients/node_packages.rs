//! Builds the package mirror that cluster nodes install from: a flat folder with `SHA256SUMS` and the packages, each
//! named after the last segment of its URI.

mod alluxio;
mod download;
mod pins;
mod presto;
mod release;
mod superset;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::{Context, Result};

use super::command::run;
use super::missing::Missing;
use super::place;
use super::progress::Progress;
pub use pins::Package;
pub use presto::Presto;
pub use release::release;
pub use superset::superset;

/// Packing 180 MB of jars takes half a minute on two idle cores.
const PACK_LIMIT: Duration = Duration::from_secs(10 * 60);
/// File name of the assembled Alluxio archive, the same as upstream's.
pub const ALLUXIO_ARCHIVE: &str = "alluxio-2.9.4-bin.tar.gz";

/// A Trino archive with few plugins, used as a custom package. The published archive takes ten times as long to unpack.
pub const SMALL_ENGINE: &str = "trino-server-476-few-plugins.tar.gz";
/// The Trino release of a cluster that chooses none. See [`release()`].
pub const DEFAULT_RELEASE: u32 = 483;
/// The plugins in [`SMALL_ENGINE`].
const PLUGINS: [&str; 7] =
    ["blackhole", "exchange-filesystem", "hive", "jmx", "memory", "password-authenticators", "tpch"];
const ENGINE: &str = "trino-server-476";

/// Returns the mirror's folder. The first call downloads about 1.4 GB.
///
/// # Errors
/// [`Missing`] without `curl` or `tar`, or if the repository is unreachable. A checksum mismatch is an ordinary error.
pub fn mirror() -> Result<PathBuf> {
    static FOUND: OnceLock<PathBuf> = OnceLock::new();
    if let Some(found) = FOUND.get() {
        return Ok(found.clone());
    }
    let digest = format!("{} {} {:?}", place::digest_of(&pins::files())?, PLUGINS.join(" "), alluxio::FILES);
    let folder = place::tool_folder(&format!("node-packages-{}", &digest[..12]));
    place::fill_once(&folder, &digest, fill)?;
    Ok(FOUND.get_or_init(|| folder).clone())
}

/// Returns Trino's JDBC driver, downloaded now if this is the first time.
///
/// # Errors
/// Those of [`mirror`].
pub fn jdbc_driver() -> Result<PathBuf> {
    let driver = Package {
        uri: "https://repo1.maven.org/maven2/io/trino/trino-jdbc/476/trino-jdbc-476.jar".to_owned(),
        sha256: "a3736d21609a5a317d2ce88b3835e312e9b6f41393c1d4b09f2ad6e7aeb3bb90".to_owned(),
    };
    let kept = place::tool_folder("downloads");
    download::all(std::slice::from_ref(&driver), &kept)?;
    Ok(kept.join(driver.sha256))
}

/// Returns the packages of the mirror that are downloaded as they are: engine, metastore and its jars.
///
/// # Errors
/// A pin file is unreadable or malformed.
pub fn published() -> Result<Vec<Package>> {
    pins::published()
}

fn fill(folder: &Path) -> Result<()> {
    let (published, jars) = (pins::published()?, alluxio::parts()?);
    let kept = place::tool_folder("downloads");
    {
        let all: Vec<_> = published.iter().chain(&jars).cloned().collect();
        download::all(&all, &kept)?;
    }
    for package in &published {
        link(&kept.join(&package.sha256), &folder.join(package.file()))?;
    }
    let _progress = Progress::start("packing Alluxio and a small Trino (once, about 2 minutes)".to_owned());
    alluxio::pack(&kept, folder)?;
    let mut sums = String::new();
    for package in &published {
        sums.push_str(&format!("{}  {}\n", package.sha256, package.file()));
    }
    shrink(folder)?;
    for made in [ALLUXIO_ARCHIVE, SMALL_ENGINE] {
        sums.push_str(&format!("{}  {made}\n", place::sha256(&folder.join(made))?));
    }
    fs::write(folder.join("SHA256SUMS"), sums).context("writing SHA256SUMS")
}

/// Builds [`SMALL_ENGINE`]. Plugins share jars through hard links, so the whole archive must be unpacked first.
fn shrink(folder: &Path) -> Result<()> {
    let tar = place::on_path("tar").ok_or_else(|| Missing::new("tar", "it packs Trino for the nodes"))?;
    let staging = tempfile::tempdir_in(folder).context("creating a folder for Trino")?;
    let mut unpack = Command::new(&tar);
    unpack.arg("-C").arg(staging.path()).arg("-xzf").arg(folder.join(format!("{ENGINE}.tar.gz")));
    run(&mut unpack, PACK_LIMIT)?.success().context("unpacking Trino")?;
    for plugin in fs::read_dir(staging.path().join(ENGINE).join("plugin")).context("listing the plugins of Trino")? {
        let plugin = plugin?;
        if !PLUGINS.iter().any(|kept| plugin.file_name() == *kept) {
            fs::remove_dir_all(plugin.path()).with_context(|| format!("removing {}", plugin.path().display()))?;
        }
    }
    let mut pack = Command::new(tar);
    pack.arg("-C").arg(staging.path()).args(["--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"]);
    run(pack.arg("-czf").arg(folder.join(SMALL_ENGINE)).arg(ENGINE), PACK_LIMIT)?.success().context("packing Trino")?;
    Ok(())
}

/// Returns the checksum of a file of the mirror, lower-case hex.
///
/// # Errors
/// Those of [`mirror`], and a file that is not in it.
pub fn sha256_of(file: &str) -> Result<String> {
    let sums = fs::read_to_string(mirror()?.join("SHA256SUMS")).context("reading SHA256SUMS")?;
    let line = sums.lines().find_map(|line| line.strip_suffix(&format!("  {file}")));
    Ok(line.with_context(|| format!("the mirror has no {file}"))?.to_owned())
}

fn link(from: &Path, to: &Path) -> Result<()> {
    fs::hard_link(from, to).with_context(|| format!("linking {} to {}", from.display(), to.display()))
}
