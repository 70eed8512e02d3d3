//! Installs prebuilt programs from conda-forge with `micromamba`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};

use super::command::{Run, run};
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
        let Ok(micromamba) = self.installer() else { return Ok(false) };
        Ok(self.install(&micromamba, folder)?.status.success())
    }

    /// Returns the executable of a program that has no other source, installing it on first use.
    ///
    /// # Errors
    /// [`Missing`] on another platform, or without `micromamba` outside CI. A failed download is an ordinary error.
    pub fn program(self) -> Result<PathBuf> {
        let folder = place::tool_folder(&format!("conda-{}", self.name));
        place::fill_once(&folder, self.sha256, |empty| {
            let micromamba = self.installer()?;
            let _progress = Progress::start(format!("installing {} (once)", self.pinned()));
            self.install(&micromamba, empty)?.success().map(drop)
        })?;
        Ok(folder.join(self.name))
    }

    fn pinned(self) -> String {
        format!("{}={}", self.name, self.version)
    }

    /// Returns `micromamba`, if this machine can run the build.
    fn installer(self) -> Result<PathBuf> {
        if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
            return Err(Missing::new("Linux on x86_64", format!("{} is a build for it", self.pinned())).into());
        }
        let is_ci = std::env::var_os("CI").is_some_and(|value| value == "true");
        find_micromamba(&self.pinned()).map_err(|missing| skip_or_fail(missing, is_ci))
    }

    /// Runs `micromamba`. If that succeeds, checks the executable and moves it into the folder.
    fn install(self, micromamba: &Path, folder: &Path) -> Result<Run> {
        let work = tempfile::tempdir_in(folder).context("creating a folder for the package")?;
        let environment = work.path().join("environment");
        let installed = run(create(micromamba, &environment, work.path()).arg("--no-deps").arg(self.pinned()), LIMIT)?;
        if installed.status.success() {
            let executable = environment.join("bin").join(self.name);
            let found = place::sha256(&executable)?;
            ensure!(found == self.sha256, "conda-forge's {} has the SHA-256 {found}, not {}", self.name, self.sha256);
            fs::rename(&executable, folder.join(self.name)).with_context(|| format!("keeping {}", self.name))?;
        }
        Ok(installed)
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
        let micromamba = find_micromamba(pinned)?;
        let _progress = Progress::start(format!("installing {pinned} (once)"));
        let work = tempfile::tempdir_in(empty)?;
        run(create(&micromamba, &empty.join("root"), work.path()).args(pinned.split(' ')), LIMIT)?.success().map(drop)
    })?;
    Ok(folder.join("root/bin"))
}

fn find_micromamba(pinned: &str) -> Result<PathBuf, Missing> {
    let missing = || Missing::new("micromamba", format!("it installs {pinned} from conda-forge"));
    place::on_path("micromamba").ok_or_else(missing)
}

/// Returns an error that skips a test, or in CI one that fails it. Nobody reads the skipped tests of a passed run.
fn skip_or_fail(missing: Missing, is_ci: bool) -> anyhow::Error {
    if is_ci { anyhow!("{missing}; with CI=true this test is not skipped") } else { missing.into() }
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
    fn a_missing_micromamba_fails_a_test_only_in_ci() {
        let is_skipped = |is_ci| crate::skipped("test", &skip_or_fail(Missing::because("none"), is_ci)).is_some();
        assert!(is_skipped(false));
        assert!(!is_skipped(true));
    }

    #[test]
    fn unavailable_build_installs_nothing() -> Result<()> {
        let folder = tempfile::tempdir()?;
        let nobodys = Build { name: "terraform", version: "0.0.1=none_0", sha256: "" };
        assert!(!nobodys.put_into(folder.path())?);
        assert_eq!(fs::read_dir(folder.path())?.count(), 0);
        Ok(())
    }
}
