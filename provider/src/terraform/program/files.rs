//! Finds the configuration files of a program and its modules.
//!
//! Sources: Terraform, "Files and configuration structure"; OpenTofu, "Files and directories"; `internal/modsdir` of
//! both for the list of modules.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::written::PROVIDER;
use crate::state_location::Machine;

/// Larger files are skipped. A file with a thousand clusters is less than a quarter of this size.
const LARGEST_FILE: u64 = 4 * 1024 * 1024;

/// A file that mentions the provider.
pub struct File {
    /// Path relative to the program's folder, as the clients print it.
    pub name: String,
    pub text: String,
    pub is_json: bool,
}

/// Returns the folders of the root module and of the modules that `init` has found, relative to the program's folder.
pub fn modules(machine: &Machine) -> BTreeSet<PathBuf> {
    let list = read(&machine.terraform_data().join("modules/modules.json")).unwrap_or_default();
    let list: serde_json::Value = serde_json::from_str(&list).unwrap_or_default();
    let folders = list["Modules"].as_array().into_iter().flatten().filter_map(|module| module["Dir"].as_str());
    folders.filter(|folder| *folder != ".").chain([""]).map(PathBuf::from).collect()
}

/// Returns the files of one module that mention the provider, in the order of their names, override files last.
pub fn of_module(program: &Path, module: &Path) -> Vec<File> {
    let entries = fs::read_dir(program.join(module)).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.retain(|name| !name.starts_with('.') && stem(name).is_some());
    names.sort_by_cached_key(|name| (is_override(name), name.clone()));
    let file = |name: String| {
        let path = module.join(&name);
        let text = read(&program.join(&path)).filter(|text| text.contains(PROVIDER))?;
        Some(File { name: path.display().to_string(), text, is_json: name.ends_with(".json") })
    };
    names.into_iter().filter_map(file).collect()
}

/// Returns the name without its extension, or `None` if it is not a configuration file.
fn stem(name: &str) -> Option<&str> {
    [".tf", ".tofu", ".tf.json", ".tofu.json"].iter().find_map(|ending| name.strip_suffix(ending))
}

fn is_override(name: &str) -> bool {
    stem(name).is_some_and(|stem| stem == "override" || stem.ends_with("_override"))
}

/// Reads a file, but only a regular one: reading a pipe could block forever.
fn read(file: &Path) -> Option<String> {
    fs::metadata(file).ok().filter(|found| found.is_file() && found.len() <= LARGEST_FILE)?;
    crate::files::read_text(file).ok()
}
