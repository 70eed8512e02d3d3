//! Skips checks whose inputs have not changed since they last passed. A passing check writes the digest of its inputs
//! to a file that is checked in.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result};
use real_clients::{Missing, place};
use starburst_tests::support::selection::{CHECKS, wants_all};

/// The input digests with which a group of checks last passed. Paths are relative to the workspace.
pub struct Record {
    /// The file with a line for each check.
    pub file: &'static str,
    /// The files and folders that the checks depend on.
    pub tested: &'static [&'static str],
}

impl Record {
    /// Runs a check if it is due.
    ///
    /// # Errors
    /// Those of the check, and [`Missing`] where nothing has changed.
    pub fn check(&self, name: &str, check: impl FnOnce() -> Result<()>) -> Result<()> {
        if !wants_all() && !self.is_due(name)? {
            let why = format!("nothing that it checks has changed since it passed; {CHECKS}=all runs it anyway");
            return Err(Missing::because(why).into());
        }
        check()?;
        self.note(name)
    }

    /// Returns whether something that a check tests has changed since it passed.
    fn is_due(&self, name: &str) -> Result<bool> {
        Ok(self.read()?.get(name) != Some(&self.digest()?))
    }

    /// Records that a check passed.
    fn note(&self, name: &str) -> Result<()> {
        static WRITING: Mutex<()> = Mutex::new(());
        let _guard = WRITING.lock().unwrap_or_else(PoisonError::into_inner);
        let mut passed = self.read()?;
        passed.insert(name.to_owned(), self.digest()?);
        let lines: String = passed.iter().map(|(name, digest)| format!("{name} {digest}\n")).collect();
        fs::write(self.path(), lines).with_context(|| format!("writing {}", self.file))
    }

    fn path(&self) -> PathBuf {
        place::workspace().join(self.file)
    }

    fn read(&self) -> Result<BTreeMap<String, String>> {
        let text = fs::read_to_string(self.path()).with_context(|| format!("reading {}", self.file))?;
        let lines = text.lines().filter_map(|line| line.split_once(' '));
        Ok(lines.map(|(name, digest)| (name.to_owned(), digest.to_owned())).collect())
    }

    fn digest(&self) -> Result<String> {
        let mut files = Vec::new();
        for path in self.tested {
            let all = walkdir::WalkDir::new(place::workspace().join(path)).sort_by_file_name().into_iter();
            for entry in all.filter_entry(|entry| entry.file_name() != "node_modules") {
                let entry = entry.with_context(|| format!("reading {path}"))?;
                if entry.file_type().is_file() {
                    files.push(entry.into_path());
                }
            }
        }
        place::digest_of(&files)
    }
}
