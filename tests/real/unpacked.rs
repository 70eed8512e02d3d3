//! Gives a node its engine and Alluxio already unpacked, as a custom image can. That saves a download on each boot.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::Result;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use real_clients::node_packages::{self, ALLUXIO_ARCHIVE};
use real_clients::{command, place};
use starburst_core::template::{prestodb, releases};

const UNPACK_LIMIT: Duration = Duration::from_secs(600);
/// The module that changes Alluxio's jars. A new version must unpack them again.
const JAR_CHANGES: &str = include_str!("../../provider/node/starburst_node/boot/alluxio_jars.py");

/// The folder of each unpacked archive, by the archive's name.
#[derive(Debug, Clone, Default)]
pub struct Unpacked(BTreeMap<String, PathBuf>);

impl Unpacked {
    /// Unpacks the mirror's archives, once for all tests.
    pub fn of_mirror() -> Result<Self> {
        let mut folders = BTreeMap::new();
        for archive in fs::read_dir(node_packages::mirror()?)?.flatten() {
            let name = archive.file_name().to_string_lossy().into_owned();
            if name.contains("-server-") || name == ALLUXIO_ARCHIVE {
                let folder = place::tool_folder(&format!("unpacked-{}", name.trim_end_matches(".tar.gz")));
                let changes = if name == ALLUXIO_ARCHIVE { JAR_CHANGES.trim_end() } else { "" };
                let digest = node_packages::sha256_of(&name)? + changes;
                place::fill_once(&folder, &digest, |empty| {
                    let mut tar = Command::new("tar");
                    tar.args(["--strip-components=1", "--no-same-owner", "-xf"]).arg(archive.path());
                    command::run(tar.current_dir(empty), UNPACK_LIMIT)?.success()?;
                    separate_rest_resources(empty)
                })?;
                folders.insert(name, folder);
            }
        }
        Ok(Self(folders))
    }

    /// Returns the folder of an archive.
    #[must_use]
    pub fn folder(&self, archive: &str) -> Option<&Path> {
        self.0.get(archive).map(PathBuf::as_path)
    }

    /// Puts the packages that the user data selects into the node's `/opt/starburst`. The node downloads any other.
    pub fn install(&self, user_data: &str, home: &Path) -> Result<()> {
        for (target, uri) in selected(&String::from_utf8_lossy(&STANDARD.decode(user_data)?)) {
            if let Some(folder) = uri.rsplit('/').next().and_then(|name| self.0.get(name)) {
                copy(folder, &home.join(target))?;
                fs::write(home.join(target).join(".package"), format!("{uri}\n"))?;
            }
        }
        Ok(())
    }
}

/// Changes Alluxio's jars as a node does after a download. Other packages have no such jars.
fn separate_rest_resources(package: &Path) -> Result<()> {
    let call = "import pathlib, sys
from starburst_node.boot import alluxio_jars
alluxio_jars.separate_rest_resources(pathlib.Path(sys.argv[1]))";
    let mut python = Command::new("python3");
    python.args(["-B", "-c", call]).arg(package).current_dir(place::workspace().join("provider/node"));
    command::run(&mut python, UNPACK_LIMIT)?.success().map(drop)
}

/// Returns the folder and the URI of each package in the settings at the end of the user data.
fn selected(user_data: &str) -> Vec<(&'static str, String)> {
    let settings: BTreeMap<&str, &str> = user_data.lines().filter_map(|line| line.split_once('=')).collect();
    let setting = |name| settings.get(name).copied().filter(|value| !value.is_empty());
    let engine = match (setting("presto"), setting("distribution")) {
        _ if !matches!(setting("role"), Some("coordinator" | "worker")) => return Vec::new(),
        (Some(uri), _) => Some(uri.to_owned()),
        (None, Some("prestodb")) => Some(prestodb::uri(setting("release").unwrap_or(prestodb::DEFAULT))),
        (None, _) => setting("version").and_then(|number| number.parse().ok()).map(releases::uri),
    };
    let packages = [("presto", engine), ("alluxio", setting("alluxio").map(str::to_owned))];
    packages.into_iter().filter_map(|(folder, uri)| Some((folder, uri?))).collect()
}

/// Links the jars, which no node writes to, and copies the rest.
fn copy(from: &Path, to: &Path) -> Result<()> {
    for entry in walkdir::WalkDir::new(from) {
        let source = entry?.into_path();
        let target = to.join(source.strip_prefix(from)?);
        if source.is_dir() {
            fs::create_dir_all(target)?;
        } else if source.extension().is_none_or(|end| end != "jar") || fs::hard_link(&source, &target).is_err() {
            fs::copy(source, target)?;
        }
    }
    Ok(())
}
