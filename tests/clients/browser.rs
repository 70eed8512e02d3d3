//! The distribution's headless Chromium, driven by Playwright. Used for Superset, Trino's login and the docs site.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::command::run;
use super::python::Environment;
use super::{debian, place};

/// Timeout for checking the docs site.
const LIMIT: Duration = Duration::from_secs(180);
/// Timeout for a Trino session of up to a thousand statements.
const LIMIT_OF_TRINO: Duration = Duration::from_secs(600);
/// The Debian package, and the relative path of its executable.
const PACKAGE: &str = "chromium-headless-shell";
const PROGRAM: &str = "usr/lib/chromium/chromium-headless-shell";

#[derive(Debug, Clone)]
pub struct Browser {
    root: PathBuf,
    python: PathBuf,
}

/// Finds the browser, or fetches it; needs the network the first time.
///
/// # Errors
/// [`super::Missing`] if it is not installed and `apt-get` cannot download it.
pub fn find() -> Result<Browser> {
    let python = Environment::Browser.bin()?.join("python");
    if Path::new("/").join(PROGRAM).is_file() {
        return Ok(Browser { root: PathBuf::from("/"), python });
    }
    let root = place::tool_folder("chromium");
    place::fill_once(&root, "1", |folder| debian::fetch("Chromium", &[PACKAGE], folder))?;
    ensure!(root.join(PROGRAM).is_file(), "the Chromium packages do not contain {PROGRAM}");
    Ok(Browser { root, python })
}

impl Browser {
    /// Logs in to Superset as `admin`, runs a query in SQL Lab and waits for `expected` in the result. Saves a
    /// screenshot, even on failure.
    ///
    /// # Errors
    /// The browser's error for the step that failed.
    pub fn superset_query(&self, url: &str, password: &str, query: &str, expected: &str, picture: &Path) -> Result<()> {
        self.superset(url, password, &["query", query, expected], picture)
    }

    /// Like [`Self::superset_query`], for any task of `superset_user.py` with its arguments.
    ///
    /// # Errors
    /// The browser's error for the step that failed.
    pub fn superset(&self, url: &str, password: &str, task: &[&str], picture: &Path) -> Result<()> {
        let mut script = Command::new(&self.python)
            .arg(place::pins().join("python/superset_user.py"))
            .arg(self.root.join(PROGRAM))
            .arg(url)
            .arg(picture)
            .args(task)
            .env("LD_LIBRARY_PATH", self.libraries())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("starting the browser's script")?;
        // Use stdin to keep the password out of the process list.
        script.stdin.take().context("the script reads its input")?.write_all(password.as_bytes())?;
        let done = script.wait_with_output()?;
        let printed = String::from_utf8_lossy(&done.stdout);
        println!("{}", printed.trim());
        ensure!(done.status.success(), "{}\n{}", String::from_utf8_lossy(&done.stderr), picture.display());
        Ok(())
    }

    /// Opens the docs site from a folder, searches for a word and saves a screenshot of the front page.
    ///
    /// # Errors
    /// The browser's error for the step that failed.
    pub fn look_at_site(&self, site: &Path, word: &str, picture: &Path) -> Result<()> {
        let mut script = Command::new(&self.python);
        script.arg(place::pins().join("python/look_at_site.py")).arg(self.root.join(PROGRAM)).arg(site).arg(word);
        script.arg(picture).env("LD_LIBRARY_PATH", self.libraries());
        run(&mut script, LIMIT)?.success().map(drop)
    }

    /// Returns what `trino_user.py` prints for an action of a user with this name and password.
    ///
    /// # Errors
    /// The error from the browser or the Trino client.
    pub fn trino_user(
        &self,
        url: &str,
        folder: &Path,
        (user, password): (&str, &str),
        action: &[&str],
    ) -> Result<Value> {
        let mut script = Command::new(&self.python);
        script.arg(place::pins().join("python/trino_user.py")).arg(self.root.join(PROGRAM)).arg(url).arg(folder);
        script.arg(user).args(action).env("PASSWORD", password).env("LD_LIBRARY_PATH", self.libraries());
        Ok(serde_json::from_str(&run(&mut script, LIMIT_OF_TRINO)?.success()?.stdout)?)
    }

    /// Returns the library path for a Chromium that is unpacked but not installed.
    fn libraries(&self) -> String {
        let folders = ["usr/lib/x86_64-linux-gnu", "usr/lib/x86_64-linux-gnu/pulseaudio", "usr/lib/aarch64-linux-gnu"];
        folders.map(|at| self.root.join(at).display().to_string()).join(":")
    }
}
