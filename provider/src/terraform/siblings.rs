//! Shares facts among the plugin processes of one client. Each provider alias or instance has its own process, and one
//! can end before the next starts. So each fact is an empty file in the client's data directory.
//!
//! If that directory cannot be written, or on Windows, a process knows only its own resources.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::LazyLock;
use std::time::Duration;

use super::transport::handshake::COOKIE;
use crate::state_location::Machine;

/// Longer than any run.
const LIFETIME: Duration = Duration::from_secs(2 * 24 * 3600);

/// What a resource of this run does with a stack.
#[derive(Debug, Clone, Copy)]
pub enum Fact {
    Created,
    Kept,
    Destroyed,
}

static FOLDER: LazyLock<Option<PathBuf>> = LazyLock::new(folder);

/// Records a fact about the stack with this ARN, for an object of this origin. Returns `false` if it was already
/// recorded in this run.
pub fn record(fact: Fact, stack: &str, origin: &str) -> bool {
    let Some(run) = FOLDER.as_ref() else { return true };
    !File::create_new(run.join(file_name(fact, stack, origin)))
        .is_err_and(|error| error.kind() == ErrorKind::AlreadyExists)
}

/// Returns whether a process of this run has recorded a fact for an object of another origin.
pub fn is_recorded_for_other(fact: Fact, stack: &str, origin: &str) -> bool {
    let Some(run) = FOLDER.as_ref() else { return false };
    let (prefix, own) = (file_name(fact, stack, ""), file_name(fact, stack, origin));
    let mut files = fs::read_dir(run).into_iter().flatten().flatten();
    files.any(|file| file.file_name().to_str().is_some_and(|name| name.starts_with(&prefix) && name != own))
}

fn file_name(fact: Fact, stack: &str, origin: &str) -> String {
    let plain = |text: &str| text.replace(|character: char| !character.is_ascii_alphanumeric(), "");
    // The ARN ends in a UUID.
    format!("{fact:?}-{}-{}", plain(stack.rsplit('/').next().unwrap_or_default()), plain(origin))
}

/// Creates the folder of this run, and removes those of old runs.
fn folder() -> Option<PathBuf> {
    std::env::var_os(COOKIE)?;
    let data = Some(Machine::here().terraform_data()).filter(|data| data.is_dir())?;
    let runs = data.join("starburst-runs");
    for run in fs::read_dir(&runs).into_iter().flatten().flatten() {
        let age = run.metadata().and_then(|about| about.modified()).ok().and_then(|time| time.elapsed().ok());
        if age.is_some_and(|age| age > LIFETIME) {
            let _ = fs::remove_dir_all(run.path());
        }
    }
    let own = runs.join(client_process()?);
    fs::create_dir_all(&own).ok().map(|()| own)
}

/// In a container, the client has the same ID in every run, so Linux adds its start time. Source: proc_pid_stat(5).
#[cfg(unix)]
fn client_process() -> Option<String> {
    let id = std::os::unix::process::parent_id();
    let status = fs::read_to_string(format!("/proc/{id}/stat")).unwrap_or_default();
    let started = status.rsplit(')').next()?.split_whitespace().nth(19).unwrap_or_default();
    Some(format!("{id}-{started}"))
}

#[cfg(not(unix))]
fn client_process() -> Option<String> {
    None
}
