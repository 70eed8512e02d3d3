//! Installs prebuilt programs from conda-forge if `micromamba` is available, which saves minutes of compiling.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::command::run;
use super::progress::Progress;
use super::{Missing, place};

const LIMIT: Duration = Duration::from_secs(300);

/// A build of a program for Linux on x86_64.
#[derive(Debug, Clone, Copy)]
pub struct Build {
    /// The executable, which has the package's name.
    pub name: &'static str,
    /// Version and build, as `1.5.7=ha8f183a_1`.
    pub version: &'static str,
    /// The SHA-256 of the executable.
    pub sha256: &'static str,
}

impl Build {
    /// Installs the executable into the folder. Returns `false` if it is not available this way.
    ///
    /// # Errors
    /// The downloaded executable has the wrong checksum.
    pub fn put_into(self, folder: &Path) -> Result<bool> {
        let Some(micromamba) = place::on_path("micromamba") else { return Ok(false) };
        if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
            return Ok(false);
        }
        let work = tempfile::tempdir_in(folder).context("creating a folder for the package")?;
        let environment = work.path().join("environment");
        let mut install = create(&micromamba, &environment, work.path());
        install.arg("--no-deps").arg(format!("{}={}", self.name, self.version));
        if !run(&mut install, LIMIT)?.status.success() {
            return Ok(false);
        }
        let executable = environment.join("bin").join(self.name);
        let found = place::sha256(&executable)?;
        ensure!(found == self.sha256, "conda-forge's {} has the SHA-256 {found}, not {}", self.name, self.sha256);
        fs::rename(&executable, folder.join(self.name)).with_context(|| format!("keeping {}", self.name))?;
        Ok(true)
    }
}

/// Returns the `bin` folder of a package in `conda/pins.txt`, installing it and its dependencies on first use.
///
/// # Errors
/// [`Missing`] without `micromamba`.
pub fn environment(name: &str) -> Result<PathBuf> {
    let pins = fs::read_to_string(place::pins().join("conda/pins.txt"))?;
    let pinned = pins.lines().find_map(|line| line.strip_prefix(&format!("{name} "))).context("no such pin")?;
    let folder = place::tool_folder(&format!("conda-{name}"));
    // The cache key includes the folder, because scripts contain the interpreter's absolute path.
    place::fill_once(&folder, &format!("{pinned} {}", folder.display()), |empty| {
        let missing = || Missing::new("micromamba", format!("it installs {pinned} from conda-forge"));
        let micromamba = place::on_path("micromamba").ok_or_else(missing)?;
        let _progress = Progress::start(format!("installing {pinned} (once)"));
        let work = tempfile::tempdir_in(empty)?;
        run(create(&micromamba, &empty.join("root"), work.path()).args(pinned.split(' ')), LIMIT)?.success().map(drop)
    })?;
    Ok(folder.join("root/bin"))
}

fn create(micromamba: &Path, environment: &Path, work: &Path) -> Command {
    let mut create = Command::new(micromamba);
    create.args(["create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge", "--prefix"]);
    // Leave the user's own packages untouched.
    create.arg(environment).env("MAMBA_ROOT_PREFIX", work.join("packages"));
    create
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unavailable_build_installs_nothing() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let nobodys = Build { name: "terraform", version: "0.0.1=none_0", sha256: "" };
        assert!(!nobodys.put_into(folder.path())?);
        assert_eq!(fs::read_dir(folder.path())?.count(), 0);
        Ok(())
    }
}
