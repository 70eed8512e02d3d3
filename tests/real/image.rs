//! The additions that turn the host system into a node image: the fakes in `image/`, the JDKs and the AWS CLI.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use super::firewall::Nft;
use super::options::Options;
use super::unpacked::Unpacked;
use real_clients::python::Environment;
use real_clients::{HaProxy, Missing, conda, debian, place};

/// Host paths of the image's components.
#[derive(Debug, Clone)]
pub struct Image {
    /// The folder with the fake system tools.
    pub folder: PathBuf,
    /// Java 11, for PrestoDB. It exists after [`add_java_11`].
    pub java_11: PathBuf,
    /// Java 17, for Alluxio.
    pub java_17: PathBuf,
    /// Java 25, for Trino.
    pub java_25: PathBuf,
    /// The `aws` command.
    pub aws: PathBuf,
    /// The system's Python.
    pub python: PathBuf,
    /// A Python with botocore, for the fake CloudWatch agent.
    pub agent_python: PathBuf,
    /// Root of the unpacked `iptables` package, used if the host has none.
    pub iptables: PathBuf,
    /// The folders of HAProxy and iproute2, from [`debian::of_release`].
    pub haproxy: PathBuf,
    pub iproute: PathBuf,
    /// The environment with `curl` and `openssl`. Without it, nodes have the host's.
    pub curl: Option<PathBuf>,
    /// The packages that nodes need not download.
    pub unpacked: Unpacked,
    /// What the test has chosen.
    pub options: Options,
    /// The unpacked packages of the real systemd, if nodes run it.
    pub systemd: Option<PathBuf>,
    /// Enforces security groups from outside the nodes.
    pub nft: Nft,
    /// Folders of this machine that nodes must see under the same path.
    pub binds: Vec<PathBuf>,
}

/// Disables Java's optimizing JIT compiler. It used half the CPU time of Trino's startup, and tests are too short to
/// benefit from it.
pub const BRIEF: &str = "-XX:TieredStopAtLevel=1";

/// Locates all components, or reports the one that is missing.
pub fn find() -> Result<Image> {
    let folder = place::workspace().join("tests/real/image");
    let of_pypi = Environment::Aws.bin()?;
    // Without micromamba, nodes have this machine's Python and version 1 of the `aws` command.
    let optional = |environment| match conda::environment(environment) {
        Err(error) if error.is::<Missing>() => Ok(None),
        found => found.map(Some),
    };
    let program = |environment, name| optional(environment).map(|bin| bin.as_ref().unwrap_or(&of_pypi).join(name));
    let (aws, python) = (program("node-aws", "aws")?, program("node-python", "python3")?);
    let agent_python = of_pypi.join("python");
    let mut binds = vec![place::target().join("tools")];
    // A virtual environment depends on the Python installation that created it.
    let base = std::fs::canonicalize(&agent_python).ok();
    binds.extend(base.as_deref().and_then(Path::parent).and_then(Path::parent).map(Path::to_path_buf));
    binds.retain(|folder| folder.is_dir() && folder != Path::new("/usr"));
    Ok(Image {
        folder,
        java_11: java(11).unwrap_or_else(|_| place::tool_folder("conda-java-11").join("root/lib/jvm")),
        java_17: java(17)?,
        java_25: java(25)?,
        aws,
        python,
        agent_python,
        iptables: iptables()?,
        haproxy: HaProxy::Current.folder()?,
        iproute: debian::of_release("trixie", "iproute2", &["usr/bin/ip", "usr/bin/ss"])?,
        curl: optional("node-curl")?.and_then(|bin| bin.parent().map(Path::to_path_buf)),
        unpacked: Unpacked::default(),
        options: Options::default(),
        systemd: None,
        nft: Nft::find()?,
        binds,
    })
}

/// Returns the folder with the distribution's `iptables`. It is not downloaded if this machine has the program.
pub fn iptables() -> Result<PathBuf> {
    let folder = place::tool_folder("iptables");
    if !Path::new("/usr/sbin/iptables").exists() {
        place::fill_once(&folder, "1", |folder| debian::fetch("iptables", &["iptables"], folder))?;
    }
    Ok(folder)
}

/// Installs Java 11 from conda-forge, unless this machine has it.
pub fn add_java_11() -> Result<()> {
    java(11).or_else(|_| conda::environment("java-11")).map(drop)
}

/// Finds a JDK of this feature release through variables such as `JAVA_HOME_17_X64`, or in `/usr/lib/jvm`.
fn java(release: u32) -> Result<PathBuf> {
    let named = ["X64", "ARM64"].iter().filter_map(|kind| std::env::var_os(format!("JAVA_HOME_{release}_{kind}")));
    let mut all: Vec<PathBuf> = named.map(PathBuf::from).collect();
    all.extend(std::fs::read_dir("/usr/lib/jvm").into_iter().flatten().flatten().map(|entry| entry.path()));
    let found = all.into_iter().find(|home| feature(home) == Some(release));
    let home = found.and_then(|home| std::fs::canonicalize(home).ok());
    let why = format!("nodes run on it; install it in /usr/lib/jvm or set JAVA_HOME_{release}_X64");
    Ok(home.ok_or_else(|| Missing::new(format!("Java {release}"), why))?)
}

fn feature(home: &Path) -> Option<u32> {
    let text = std::fs::read_to_string(home.join("release")).ok().or_else(|| {
        let printed = Command::new(home.join("bin/java")).arg("-version").output().ok()?;
        Some(String::from_utf8_lossy(&printed.stderr).replace("version", "JAVA_VERSION="))
    })?;
    let line = text.lines().find(|line| line.contains("JAVA_VERSION="))?;
    line.split('"').nth(1)?.split('.').next()?.parse().ok()
}
