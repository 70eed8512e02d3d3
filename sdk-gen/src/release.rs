//! Builds the release files reproducibly. It does not publish them.
//!
//! `platform` lists the targets, `compile` builds the plugin, `archives` packs it for both clients, `sbom` lists its
//! dependencies, and `notes` assembles the changelog entry.

mod archives;
mod compile;
mod notes;
mod platform;
mod sbom;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use clap::builder::PossibleValuesParser;
use sha2::{Digest as _, Sha256};

use self::platform::Platform;
use crate::artifact::root;
use crate::sdks::{self, Tools};
use crate::tool;

/// The workspace version, used for all release files.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The checksum file that covers all other files.
const SUMS: &str = "SHA256SUMS";
/// 1980-01-02. Zip archives cannot store dates before 1980.
const EARLIEST: u64 = 315_619_200;

/// Options for building a release.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// Output folder. Its existing contents are deleted [default: target/release-files].
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Use this prebuilt plugin for the host platform instead of building one.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["platform", "profile"])]
    plugin: Option<PathBuf>,
    /// Cross-compile for these platforms with Zig; requires Linux [default: the host, with its own linker].
    #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = PossibleValuesParser::new(platform::names()))]
    platform: Vec<String>,
    /// Cargo profile. `release` compiles faster but produces a larger plugin.
    #[arg(long, value_name = "NAME", default_value = "dist", value_parser = ["dist", "release"])]
    profile: String,
}

impl Options {
    fn platforms(&self) -> Result<Vec<Platform>> {
        if self.platform.is_empty() {
            return Ok(vec![Platform::here().context("this machine's platform is not a release platform")?]);
        }
        Ok(platform::named(&self.platform))
    }
}

/// The plugin for one platform.
struct Built {
    platform: Platform,
    /// The Rust target triple.
    target: String,
    file: PathBuf,
}

/// Returns the names of all release files.
pub fn names(options: &Options) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for platform in options.platforms()? {
        names.extend([archives::pulumi(platform), archives::terraform(platform), sbom::file(platform)]);
    }
    names.extend([archives::manifest(), archives::sums()]);
    names.extend(sdks::artifacts().iter().filter_map(|path| {
        let file = path.rsplit('/').next()?;
        file.contains(VERSION).then(|| file.to_owned())
    }));
    names.extend([notes::file(), SUMS.to_owned()]);
    Ok(names)
}

/// Builds all release files.
pub fn make(options: &Options, tools: &Tools) -> Result<()> {
    let out = options.out.clone().unwrap_or_else(|| root().join("target/release-files"));
    let (epoch, names) = (epoch()?, names(options)?);
    sdks::need(tools, &["cargo", "rustc"])?;
    let plugins = plugins(options)?;
    tool::empty(&out)?;
    for plugin in &plugins {
        archives::pack(&plugin.file, plugin.platform, &out, epoch)?;
        fs::write(out.join(sbom::file(plugin.platform)), sbom::bill(&plugin.target, epoch)?)?;
    }
    archives::list_for_registries(&options.platforms()?, &out)?;
    for package in sdks::build(tools, epoch)? {
        let name = package.file_name().context("a package has no file name")?;
        fs::copy(&package, out.join(name)).with_context(|| format!("copying {}", package.display()))?;
    }
    fs::write(out.join(notes::file()), notes::notes()?)?;
    let all: Vec<String> = names.iter().filter(|name| *name != SUMS).cloned().collect();
    fs::write(out.join(SUMS), sums_of(&out, &all)?)?;
    for name in &names {
        let bytes = fs::metadata(out.join(name)).with_context(|| format!("{name} was not created"))?.len();
        println!("{bytes:>10} bytes  {}", out.join(name).display());
    }
    println!("To sign: gpg --detach-sign {}", out.join(archives::sums()).display());
    Ok(())
}

/// Builds the plugin for each platform, unless `--plugin` supplies it.
fn plugins(options: &Options) -> Result<Vec<Built>> {
    let platforms = options.platforms()?;
    let zig = if options.platform.is_empty() { None } else { Some(compile::Zig::for_platforms(&platforms)?) };
    let build = |platform: Platform| {
        let (target, file) = match (&zig, &options.plugin) {
            (Some(zig), _) => (platform.target.to_owned(), zig.build(platform, &options.profile)?),
            (None, Some(given)) => (compile::host()?, given.clone()),
            (None, None) => (compile::host()?, compile::for_this_machine(platform, &options.profile)?),
        };
        Ok(Built { platform, target, file })
    };
    platforms.into_iter().map(build).collect()
}

/// Returns checksums in `sha256sum` format, sorted by file name.
fn sums_of(folder: &Path, names: &[String]) -> Result<String> {
    let mut sorted = names.to_vec();
    sorted.sort_unstable();
    let mut text = String::new();
    for name in sorted {
        let content = fs::read(folder.join(&name)).with_context(|| format!("reading {name}"))?;
        text.push_str(&format!("{}  {name}\n", hex::encode(Sha256::digest(&content))));
    }
    Ok(text)
}

/// Returns the timestamp for archived files: SOURCE_DATE_EPOCH
/// (<https://reproducible-builds.org/specs/source-date-epoch>) if set, or else the time of the last commit.
pub fn epoch() -> Result<u64> {
    let text = match std::env::var("SOURCE_DATE_EPOCH") {
        Ok(text) => text,
        Err(_) => {
            let git = Command::new("git").args(["log", "-1", "--format=%ct"]).current_dir(root()).output();
            git.ok().map(|done| String::from_utf8_lossy(&done.stdout).into_owned()).unwrap_or_default()
        }
    };
    match text.trim() {
        "" => Ok(EARLIEST),
        text => text
            .parse()
            .map(|seconds: u64| seconds.max(EARLIEST))
            .context("SOURCE_DATE_EPOCH must be a number of seconds"),
    }
}
