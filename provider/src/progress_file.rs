//! Appends progress to a file, for clients that cannot display it. File errors never fail the operation.

use std::fs::{File, OpenOptions};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use chrono::{DateTime, SecondsFormat};
use starburst_core::failure::Client;
use starburst_core::ports::{Clock as _, Progress, ProgressSink};
use starburst_core::time::Timestamp;

use crate::clock::SystemClock;

/// Environment variable that names the file; unset or empty means none.
pub const PROGRESS_FILE: &str = "STARBURST_PROGRESS_FILE";

/// Writes one operation's progress as lines of the form `2026-11-30T09:15:02Z STACK MESSAGE`. Several processes can
/// share the file. Warnings get the prefix `warning: `, and are also collected for the caller, even without a file.
/// Messages contain no secrets, so neither does the file.
#[derive(Debug)]
pub struct ProgressFile {
    stack: String,
    client: Client,
    path: Option<PathBuf>,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    /// `None` if no file is configured, or after an I/O error.
    file: Option<File>,
    warnings: Vec<String>,
}

impl ProgressFile {
    /// Opens the file named by [`PROGRESS_FILE`] for an operation on `stack`. Messages are rendered for `client`.
    #[must_use]
    pub fn from_env(stack: &str, client: Client) -> Self {
        let path = std::env::var_os(PROGRESS_FILE).filter(|path| !path.is_empty());
        Self::at(path.map(PathBuf::from), stack, client)
    }

    /// Opens the file at `path`. Without a path, only collects warnings.
    #[must_use]
    pub fn at(path: Option<PathBuf>, stack: &str, client: Client) -> Self {
        let file = path.as_deref().and_then(|path| open(path).map_err(|why| unwritable(path, &why)).ok());
        let state = Mutex::new(State { file, warnings: Vec::new() });
        Self { stack: stack.to_owned(), client, path, state }
    }

    /// Removes and returns the warnings collected so far, oldest first.
    #[must_use]
    pub fn take_warnings(&self) -> Vec<String> {
        std::mem::take(&mut self.state.lock().unwrap_or_else(PoisonError::into_inner).warnings)
    }
}

impl ProgressSink for ProgressFile {
    fn report(&self, progress: Progress) {
        if progress.repeats() {
            return;
        }
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let text = match progress {
            Progress::Warning(message) => {
                let text = message.render(self.client);
                state.warnings.push(text.clone());
                format!("warning: {text}")
            }
            other => other.text().render(self.client),
        };
        let Some(file) = &mut state.file else { return };
        let line = line(SystemClock.now(), &self.stack, &text);
        // One write, so that lines of several processes do not mix.
        if let Err(error) = file.write_all(line.as_bytes()) {
            unwritable(self.path.as_deref().unwrap_or(Path::new(PROGRESS_FILE)), &error.to_string());
            state.file = None;
        }
    }
}

fn open(path: &Path) -> Result<File, String> {
    if is_pipe(path) {
        return Err("it is a pipe, which would hold up the operation until somebody reads it".to_owned());
    }
    OpenOptions::new().append(true).create(true).open(path).map_err(|error| error.to_string())
}

#[cfg(unix)]
fn is_pipe(path: &Path) -> bool {
    use std::os::unix::fs::FileTypeExt as _;
    std::fs::metadata(path).is_ok_and(|found| found.file_type().is_fifo())
}

#[cfg(not(unix))]
fn is_pipe(_: &Path) -> bool {
    false
}

/// Warns that the file cannot be written. Called at most once per operation, because writing then stops.
fn unwritable(path: &Path, why: &str) {
    tracing::warn!("cannot write progress to {}: {why}; set {PROGRESS_FILE} to a writable file", path.display());
}

/// Formats one line. Newlines and other control characters in the message become spaces.
fn line(time: Timestamp, stack: &str, text: &str) -> String {
    let text = text.replace(char::is_control, " ");
    format!("{} {stack} {text}\n", rfc3339(time))
}

/// UTC with whole seconds: `2026-11-30T09:15:02Z`.
pub(crate) fn rfc3339(time: Timestamp) -> String {
    let time = DateTime::from_timestamp_millis(time.0.cast_signed()).unwrap_or_default();
    time.to_rfc3339_opts(SecondsFormat::Secs, true)
}

#[cfg(test)]
mod tests {
    use starburst_core::failure::{Advice, Message};

    use super::*;

    fn status(text: &str) -> Progress {
        Progress::Status(Message::new(text))
    }

    #[test]
    fn formats_timestamps_as_rfc3339() {
        for (seconds, text) in [
            (0, "1970-01-01T00:00:00Z"),
            (951_782_399, "2000-02-28T23:59:59Z"),
            (951_782_400, "2000-02-29T00:00:00Z"),
            (1_009_843_199, "2001-12-31T23:59:59Z"),
            (1_709_251_199, "2024-02-29T23:59:59Z"),
            (1_709_251_200, "2024-03-01T00:00:00Z"),
            (4_107_542_400, "2100-03-01T00:00:00Z"),
        ] {
            assert_eq!(rfc3339(Timestamp(seconds * 1000 + 999)), text);
        }
    }

    #[test]
    fn each_report_appends_one_line() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("progress.log");
        std::fs::write(&path, "before\n").expect("a file");
        let file = ProgressFile::at(Some(path.clone()), "analytics", Client::Terraform);
        file.report(status("one\r\nline\u{1b}[31m"));
        ProgressFile::at(Some(path.clone()), "other", Client::Terraform).report(status("between"));
        file.report(Progress::Warning(Message::new("run ").command(Advice::Refresh)));
        let written = std::fs::read_to_string(&path).expect("text");
        let lines: Vec<&str> = written.lines().collect();
        let [before, one, between, warning] = lines.as_slice() else { panic!("{written}") };
        assert_eq!(*before, "before");
        let (time, rest) = one.split_at("2026-11-30T09:15:02Z".len());
        assert!(time.ends_with('Z') && time.as_bytes().get(10) == Some(&b'T'), "{one}");
        assert_eq!(rest, " analytics one  line [31m");
        assert!(between.ends_with("Z other between"), "{between}");
        assert!(warning.ends_with("Z analytics warning: run `terraform apply -refresh-only`"), "{warning}");
    }

    #[test]
    fn warnings_are_kept_with_and_without_a_file_and_taken_once() {
        let folder = tempfile::tempdir().expect("a folder");
        for path in [None, Some(folder.path().join("progress.log")), Some(folder.path().to_owned())] {
            let file = ProgressFile::at(path, "analytics", Client::Pulumi);
            file.report(status("nothing"));
            file.report(Progress::Info(Message::new("nothing")));
            file.report(Progress::Warning(Message::new("run ").command(Advice::Refresh)));
            assert_eq!(file.take_warnings(), ["run `pulumi refresh`"]);
            assert_eq!(file.take_warnings(), Vec::<String>::new());
        }
    }

    #[test]
    fn a_file_that_cannot_be_opened_or_written_fails_nothing() {
        let folder = tempfile::tempdir().expect("a folder");
        let missing = folder.path().join("no").join("such").join("folder");
        for path in [folder.path().to_owned(), missing, PathBuf::from("/dev/full")] {
            let file = ProgressFile::at(Some(path), "analytics", Client::Pulumi);
            file.report(status("one"));
            file.report(status("two"));
            assert!(file.state.lock().expect("a lock").file.is_none());
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_pipe_is_not_waited_for() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("pipe");
        let made = std::process::Command::new("mkfifo").arg(&path).status().expect("mkfifo");
        assert!(made.success());
        ProgressFile::at(Some(path), "analytics", Client::Pulumi).report(status("nobody reads"));
    }
}
