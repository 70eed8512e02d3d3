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
    Kept(Origin),
    Destroyed(Origin),
}

/// How a stack came into an object of the state.
#[derive(Debug, Clone, Copy)]
pub enum Origin {
    Create,
    Import,
}

impl Origin {
    /// `apply` is the ID in the object's private state, which only a create sets.
    pub fn of(apply: &str) -> Self {
        if apply.is_empty() { Self::Import } else { Self::Create }
    }

    pub fn other(self) -> Self {
        match self {
            Self::Create => Self::Import,
            Self::Import => Self::Create,
        }
    }
}

/// Records a fact about the stack with this ARN. Returns `false` if it was already recorded in this run.
pub fn record(fact: Fact, stack: &str) -> bool {
    file(fact, stack)
        .is_none_or(|file| !File::create_new(file).is_err_and(|error| error.kind() == ErrorKind::AlreadyExists))
}

/// Returns whether a process of this run has recorded a fact.
pub fn is_recorded(fact: Fact, stack: &str) -> bool {
    file(fact, stack).is_some_and(|file| file.exists())
}

fn file(fact: Fact, stack: &str) -> Option<PathBuf> {
    static FOLDER: LazyLock<Option<PathBuf>> = LazyLock::new(folder);
    let kind = match fact {
        Fact::Created => "created",
        Fact::Kept(Origin::Create) => "kept",
        Fact::Kept(Origin::Import) => "kept-import",
        Fact::Destroyed(Origin::Create) => "destroyed",
        Fact::Destroyed(Origin::Import) => "destroyed-import",
    };
    // The ARN ends in a UUID.
    let id = stack.rsplit('/').next()?.replace(|character: char| !character.is_ascii_alphanumeric(), "");
    Some(FOLDER.as_ref()?.join(format!("{kind}-{id}")))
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
