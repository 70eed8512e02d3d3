//! Reads local files and folders, and packs them into reproducible archives: the same content always produces the same
//! bytes.

pub mod home;
mod shell;
mod tidy;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{Cursor, Read, Seek, Write as _};
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use starburst_core::ports::{LocalEntry, LocalFiles};
use starburst_core::text;
use walkdir::WalkDir;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, System, ZipArchive, ZipWriter};

/// Maximum total size of one folder, archive or file.
pub const MAX_BYTES: u64 = 256 << 20;
/// Maximum number of files in one folder or archive.
pub const MAX_FILES: usize = 10_000;
/// Pinned, because the archive's bytes depend on it.
const COMPRESSION_LEVEL: i64 = 6;
const FILE_MODE: u32 = 0o644;
/// Mode of a file that starts with `#!`. Only the content decides, so that modes in a checkout do not matter.
const SCRIPT_MODE: u32 = 0o755;

/// Local files, by absolute path or relative to the program's folder.
#[derive(Debug, Clone)]
pub struct ProgramFiles {
    root: PathBuf,
}

impl ProgramFiles {
    /// Resolves relative paths against `root`.
    #[must_use]
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self { root: root.into() }
    }

    /// Resolves relative paths against the working directory, which is the program's folder.
    #[must_use]
    pub fn here() -> Self {
        Self::new(".")
    }

    async fn load(&self, path: &str, unpacks: bool) -> Result<Vec<LocalEntry>, String> {
        let (location, shown) = (self.root.join(home::expanded(path)), path.to_owned());
        let read = tokio::task::spawn_blocking(move || read(&location, &shown, unpacks)).await;
        read.unwrap_or_else(|_| Err(format!("{path} cannot be read")))
    }
}

#[async_trait]
impl LocalFiles for ProgramFiles {
    async fn entries(&self, path: &str) -> Result<Vec<LocalEntry>, String> {
        Ok(normalize(self.raw_entries(path).await?))
    }

    async fn raw_entries(&self, path: &str) -> Result<Vec<LocalEntry>, String> {
        self.load(path, true).await
    }

    async fn entries_without_unpacking(&self, path: &str) -> Result<Vec<LocalEntry>, String> {
        Ok(normalize(self.load(path, false).await?))
    }

    async fn is_plain_file(&self, path: &str) -> bool {
        let location = self.root.join(home::expanded(path));
        location.is_file() && !has_extension(&location, "zip")
    }

    async fn script_syntax_error(&self, script: &[u8]) -> Option<String> {
        shell::syntax_error(script).await
    }

    fn unpack(&self, name: &str, archive: &[u8]) -> Result<Vec<LocalEntry>, String> {
        let mut collected = Collected::new(name);
        read_archive(Cursor::new(archive), &mut collected)?;
        Ok(normalize(collected.sorted()))
    }

    fn pack(&self, entries: &[LocalEntry]) -> Result<Vec<u8>, String> {
        pack(entries)
    }
}

/// Reads a text file.
///
/// # Errors
/// The file cannot be read.
pub fn read_text(path: &Path) -> std::io::Result<String> {
    Ok(text::decode(&std::fs::read(path)?).into_owned())
}

fn normalize(entries: Vec<LocalEntry>) -> Vec<LocalEntry> {
    entries.into_iter().filter(|entry| !tidy::is_clutter(&entry.name)).map(tidied).collect()
}

fn tidied(entry: LocalEntry) -> LocalEntry {
    let content = tidy::text(entry.content);
    let content = if entry.name.ends_with(".properties") { tidy::properties(content) } else { content };
    LocalEntry { content, ..entry }
}

/// Entries by name, bounded in number and size.
struct Collected<'a> {
    shown: &'a str,
    left: u64,
    entries: BTreeMap<String, Vec<u8>>,
}

impl<'a> Collected<'a> {
    fn new(shown: &'a str) -> Self {
        Self { shown, left: MAX_BYTES, entries: BTreeMap::new() }
    }

    /// Adds a file. Stops reading at the size limit, regardless of the size that the source declares.
    fn add(&mut self, name: String, source: impl Read) -> Result<(), String> {
        let shown = self.shown;
        let mut content = Vec::new();
        let read = source.take(self.left.saturating_add(1)).read_to_end(&mut content);
        let read = read.map_err(|error| format!("{name} in {shown} cannot be read: {error}"))? as u64;
        if read > self.left {
            return Err(format!(
                "{shown} contains more than {} MiB; remove files that nodes do not need",
                MAX_BYTES >> 20
            ));
        }
        self.left -= read;
        if self.entries.len() >= MAX_FILES {
            return Err(format!("{shown} contains more than {MAX_FILES} files; remove files that nodes do not need"));
        }
        if self.entries.insert(name.clone(), content).is_some() {
            return Err(format!("{shown} contains {name} twice"));
        }
        Ok(())
    }

    fn sorted(self) -> Vec<LocalEntry> {
        self.entries.into_iter().map(|(name, content)| LocalEntry { name, content }).collect()
    }
}

fn read(location: &Path, shown: &str, unpacks: bool) -> Result<Vec<LocalEntry>, String> {
    let metadata = std::fs::metadata(location).map_err(|error| match error.kind() {
        std::io::ErrorKind::NotFound => format!("{shown} does not exist"),
        _ => format!("{shown} cannot be read: {error}"),
    })?;
    let mut collected = Collected::new(shown);
    if metadata.is_dir() {
        read_folder(location, &mut collected)?;
    } else if !metadata.is_file() {
        return Err(format!("{shown} is neither a file nor a folder"));
    } else if unpacks && has_extension(location, "zip") {
        read_archive(open(location, shown)?, &mut collected)?;
    } else {
        let name = location.file_name().and_then(|name| name.to_str());
        let name = name.ok_or_else(|| format!("{shown} has a name that is not UTF-8"))?;
        collected.add(name.to_owned(), open(location, shown)?)?;
    }
    Ok(collected.sorted())
}

fn has_extension(location: &Path, ending: &str) -> bool {
    location.extension().is_some_and(|found| found.eq_ignore_ascii_case(ending))
}

fn open(location: &Path, shown: &str) -> Result<File, String> {
    File::open(location).map_err(|error| format!("{shown} cannot be read: {error}"))
}

fn read_folder(location: &Path, collected: &mut Collected<'_>) -> Result<(), String> {
    let shown = collected.shown;
    let inside = location.canonicalize().map_err(|error| format!("{shown} cannot be read: {error}"))?;
    for entry in WalkDir::new(location).follow_links(true).min_depth(1).sort_by_file_name() {
        let entry = entry.map_err(|error| walk_error(&error, shown))?;
        let name = entry_name(location, entry.path(), shown)?;
        // The walker yields a link before it descends into the target.
        if entry.path_is_symlink() {
            let target = entry.path().canonicalize().map_err(|error| format!("{name} in {shown}: {error}"))?;
            if !target.starts_with(&inside) {
                return Err(format!("{name} in {shown} is a link that leads out of the folder; copy the file instead"));
            }
        }
        let kind = entry.file_type();
        if kind.is_file() {
            let file = open(entry.path(), &name)?;
            collected.add(name, file)?;
        } else if !kind.is_dir() {
            return Err(format!("{name} in {shown} is neither a file nor a folder"));
        }
    }
    Ok(())
}

/// Returns the walker's error without the absolute path in it.
fn walk_error(error: &walkdir::Error, shown: &str) -> String {
    if error.loop_ancestor().is_some() {
        return format!("a link in {shown} leads back to one of its parent folders");
    }
    let name = error.path().and_then(Path::file_name).map_or_else(String::new, |name| name.display().to_string());
    match error.io_error() {
        Some(cause) if cause.kind() == std::io::ErrorKind::NotFound => {
            format!("{name} in {shown} is a link to something that does not exist")
        }
        Some(cause) => format!("{name} in {shown} cannot be read: {cause}"),
        None => format!("{name} in {shown} cannot be read"),
    }
}

/// Returns the path relative to the folder, with `/` as the separator on every platform.
fn entry_name(folder: &Path, path: &Path, shown: &str) -> Result<String, String> {
    let below = path.strip_prefix(folder).unwrap_or(path);
    slashed(below).ok_or_else(|| format!("{} in {shown} has a name that is not UTF-8", below.display()))
}

fn slashed(path: &Path) -> Option<String> {
    let parts: Option<Vec<&str>> = path.iter().map(|part| part.to_str()).collect();
    parts.map(|parts| parts.join("/"))
}

fn read_archive(source: impl Read + Seek, collected: &mut Collected<'_>) -> Result<(), String> {
    let shown = collected.shown;
    let broken = |error: zip::result::ZipError| format!("{shown} is not an archive that can be read: {error}");
    let mut archive = ZipArchive::new(source).map_err(broken)?;
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(broken)?;
        if entry.is_dir() {
            continue;
        }
        let inside = entry.enclosed_name().as_deref().and_then(slashed);
        let Some(name) = inside.filter(|_| entry.is_file()) else {
            let name = entry.name().map_err(broken)?;
            return Err(format!("{name} in {shown} is a link or has a path outside the archive"));
        };
        collected.add(name, entry)?;
    }
    Ok(())
}

/// See [`LocalFiles::pack`].
fn pack(entries: &[LocalEntry]) -> Result<Vec<u8>, String> {
    let mut sorted: Vec<&LocalEntry> = entries.iter().collect();
    sorted.sort_by(|a, b| a.name.cmp(&b.name));
    let broken = |error: &dyn std::fmt::Display| format!("the files cannot be packed: {error}");
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for entry in sorted {
        let mode = if entry.content.starts_with(b"#!") { SCRIPT_MODE } else { FILE_MODE };
        let options = SimpleFileOptions::default()
            .system(System::Unix)
            .compression_method(CompressionMethod::Deflated)
            .compression_level(Some(COMPRESSION_LEVEL))
            .last_modified_time(DateTime::default())
            .unix_permissions(mode);
        archive.start_file(&entry.name, options).map_err(|error| broken(&error))?;
        archive.write_all(&entry.content).map_err(|error| broken(&error))?;
    }
    Ok(archive.finish().map_err(|error| broken(&error))?.into_inner())
}

#[cfg(test)]
#[path = "files_tests.rs"]
mod tests;
