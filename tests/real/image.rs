//! What the image of the nodes holds beside this machine's own system: the stand-ins of the folder `image/`, two Java
//! runtimes, the `aws` command. Must not know how a node is started, nor what it fetches.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use super::firewall::Nft;
use real_clients::python::Environment;
use real_clients::{Missing, conda, debian, place};

/// The image.
#[derive(Debug, Clone)]
pub struct Image {
    /// The folder with the stand-ins.
    pub folder: PathBuf,
    /// Java 17, for Alluxio.
    pub java_17: PathBuf,
    /// Java 25, for Trino.
    pub java_25: PathBuf,
    /// What every Java process is started with.
    pub java_options: &'static str,
    /// The `aws` command.
    pub aws: PathBuf,
    /// The system's Python.
    pub python: PathBuf,
    /// A Python with botocore, for the stand-in of the CloudWatch agent.
    pub agent_python: PathBuf,
    /// The root of the unpacked `iptables`, where this machine has none of its own.
    pub iptables: PathBuf,
    /// The unpacked packages of the real systemd, if nodes run it.
    pub systemd: Option<PathBuf>,
    /// What enforces security groups. Nodes do not see it.
    pub nft: Nft,
    /// Folders of this machine that nodes must see under the same path.
    pub binds: Vec<PathBuf>,
}

/// Leaves out the slower one of Java's two compilers. It took half of the processor time of a booting Trino, whose code no test
/// runs for long enough to gain from it.
pub const BRIEF: &str = "-XX:TieredStopAtLevel=1";

const IPTABLES: &str = "iptables";

/// Finds all of it, or says what is missing.
pub fn find() -> Result<Image> {
    let folder = place::workspace().join("tests/real/image");
    let of_pypi = Environment::Aws.bin()?;
    // Without micromamba, nodes have this machine's Python and version 1 of the `aws` command.
    let program = |environment, name| match conda::environment(environment) {
        Err(error) if error.is::<Missing>() => Ok(of_pypi.join(name)),
        found => found.map(|bin| bin.join(name)),
    };
    let (aws, python) = (program("node-aws", "aws")?, program("node-python", "python3")?);
    let agent_python = of_pypi.join("python");
    let mut binds = vec![place::target().join("tools")];
    // A virtual environment leans on the Python that it was made with.
    let base = std::fs::canonicalize(&agent_python).ok();
    binds.extend(base.as_deref().and_then(Path::parent).and_then(Path::parent).map(Path::to_path_buf));
    binds.retain(|folder| folder.is_dir() && folder != Path::new("/usr"));
    Ok(Image {
        folder,
        java_17: java(17)?,
        java_25: java(25)?,
        java_options: BRIEF,
        aws,
        python,
        agent_python,
        iptables: place::tool_folder(IPTABLES),
        systemd: None,
        nft: Nft::find()?,
        binds,
    })
}

/// Gets `iptables` for the nodes. Without it, a coordinator that drains cannot refuse queries.
pub fn add_iptables() -> Result<()> {
    if place::on_path(IPTABLES).is_some() {
        return Ok(());
    }
    place::fill_once(&place::tool_folder(IPTABLES), "1", |folder| debian::fetch(IPTABLES, &[IPTABLES], folder))
}

/// A Java of this feature release: by `JAVA_HOME_17_X64` and the like, or in `/usr/lib/jvm`.
fn java(release: u32) -> Result<PathBuf> {
    let named = ["X64", "ARM64"].iter().filter_map(|kind| std::env::var_os(format!("JAVA_HOME_{release}_{kind}")));
    let mut all: Vec<PathBuf> = named.map(PathBuf::from).collect();
    all.extend(std::fs::read_dir("/usr/lib/jvm").into_iter().flatten().flatten().map(|entry| entry.path()));
    let found = all.into_iter().find(|home| feature(home) == Some(release));
    let home = found.and_then(|home| std::fs::canonicalize(home).ok());
    let why = format!("nodes run on it; install it below /usr/lib/jvm or name it in JAVA_HOME_{release}_X64");
    Ok(home.ok_or_else(|| Missing::new(format!("Java {release}"), why))?)
}

fn feature(home: &Path) -> Option<u32> {
    let text = std::fs::read_to_string(home.join("release")).ok().or_else(|| {
        let said = Command::new(home.join("bin/java")).arg("-version").output().ok()?;
        Some(String::from_utf8_lossy(&said.stderr).replace("version", "JAVA_VERSION="))
    })?;
    let line = text.lines().find(|line| line.contains("JAVA_VERSION="))?;
    line.split('"').nth(1)?.split('.').next()?.parse().ok()
}
