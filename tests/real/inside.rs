//! Runs a test, the demo or the sandbox in private network, mount and PID namespaces. When it exits or is killed, the kernel removes
//! all its processes, mounts, interfaces and namespaces.

use std::ffi::OsStr;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tempfile::TempDir;

use real_clients::{Missing, Run, Running, place};

/// Runs `body` in private namespaces with a working folder. `name` is the calling test's full name, used to run the
/// test binary again for that test only. Fails with [`Missing`] if the machine does not support this.
pub fn inside(name: &str, limit: Duration, body: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    if let Some(folder) = folder() {
        return body(&folder);
    }
    let run = again(&["--exact", name, "--nocapture", "--include-ignored"], limit)?;
    ensure!(run.status.success(), "{name} ended with {} inside its namespaces", run.status);
    ensure!(run.stdout.contains("1 passed"), "no test of the name {name} ran inside");
    Ok(())
}

/// Returns the working folder if this is the inner process.
#[must_use]
pub fn folder() -> Option<PathBuf> {
    std::env::var_os(place::INNER_FOLDER).map(PathBuf::from)
}

/// Runs this program again in private namespaces and prints its output. Fails with [`Missing`] if the machine does not
/// support this.
pub fn again(arguments: &[&str], limit: Duration) -> Result<Run> {
    let folder = Folder::new()?;
    Running::spawn(&mut folder.command(arguments)?, limit)?.wait(&mut |line| crate::output::say(line.text.clone()))
}

/// The working folder of an inner process. It is deleted on drop, and also if this process is killed.
pub struct Folder {
    path: PathBuf,
    /// Deletes the folder once its input is closed.
    cleaner: Child,
}

impl Folder {
    /// Fails with [`Missing`] if the machine does not support private namespaces.
    pub fn new() -> Result<Self> {
        // After a kill, nodes can still write for a moment.
        const CLEAN: &str = r#"read -r _; for _ in 1 2 3 4 5; do rm -rf --one-file-system "$0" && exit; sleep 1; done"#;
        needs()?;
        let base = place::target().join("tmp");
        std::fs::create_dir_all(&base)?;
        let path = TempDir::with_prefix_in("real-nodes-", &base).context("creating a folder for the nodes")?.keep();
        let mut cleaner = Command::new("sh");
        // In its own process group, it gets no signal from the terminal.
        cleaner.args(["-c", CLEAN]).arg(&path).process_group(0);
        let cleaner = cleaner.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        Ok(Self { path, cleaner })
    }

    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns a command that runs this program in private namespaces, and ends with the calling thread.
    pub fn command(&self, arguments: impl IntoIterator<Item: AsRef<OsStr>>) -> Result<Command> {
        let mut command = Command::new("setpriv");
        command
            .args(["--pdeathsig", "KILL", "--", "unshare", "--net", "--mount", "--pid", "--uts", "--ipc"])
            .args(["--fork", "--kill-child", "--mount-proc", "--"])
            .arg(std::env::current_exe().context("finding this program")?)
            .args(arguments)
            .env(place::INNER_FOLDER, &self.path);
        Ok(command)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        // This closes its input first.
        let _ = self.cleaner.wait();
    }
}

/// Checks for root, the required tools and permission to create namespaces.
pub fn needs() -> Result<(), Missing> {
    let why = "nodes run in namespaces of their own";
    let root = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let root = root.lines().any(|line| line.starts_with("Uid:") && line.split_whitespace().nth(2) == Some("0"));
    if !root {
        return Err(Missing::new("root", format!("{why}; run it as root, with `sudo -E env PATH=\"$PATH\"`")));
    }
    for tool in ["ip", "unshare", "nsenter", "setpriv", "chroot", "mount", "useradd", "curl", "unzip"] {
        if place::on_path(tool).is_none() {
            return Err(Missing::new(tool, format!("{why}; install iproute2, util-linux, passwd, curl and unzip")));
        }
    }
    let tried = Command::new("unshare")
        .args(["--net", "--mount", "--pid", "--fork", "--mount-proc", "sh", "-c"])
        .arg("mount -t tmpfs t /mnt && cd /mnt && mkdir u w m && mount -t overlay o -o lowerdir=/,upperdir=u,workdir=w m")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status();
    match tried {
        Ok(status) if status.success() => Ok(()),
        _ => Err(Missing::new(
            "permission to create namespaces and overlays",
            format!("{why}; a container may forbid it"),
        )),
    }
}
