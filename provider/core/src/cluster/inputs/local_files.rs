//! Hashes the names and contents of local files and folders, so that a content change is an input change. Pulumi assets
//! come with their own digest, but it also changes with stray files from file managers and editors.

use std::collections::BTreeMap;

use starburst_schema::codes::input::{UNREADABLE_FILE, WRONG_KIND};
use starburst_schema::{FIELDS, Kind};

use super::effective::Inputs;
use super::{marks, uploads};
use crate::failure::{Failure, FailureKind, Message, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, LocalFiles, Ports};
use crate::stack::token;
use crate::value::{FileSource, FileValue, Value};

/// The directory on nodes that contains a configuration folder's `etc`.
pub const ENGINE_HOME: &str = "/opt/starburst/presto/";

/// Adds a digest to every local path in a file or folder input, and reports unreadable paths as violations. If the
/// files are unchanged, the digest from `prior`, the inputs of the last run, is kept.
pub async fn digest_local_paths(files: &dyn LocalFiles, prior: Option<&Inputs>, inputs: &mut Value) -> Vec<Violation> {
    let mut violations = Vec::new();
    for field in FIELDS.iter().filter(|field| matches!(field.kind, Kind::File | Kind::Folder)) {
        let path = Path::from(*field);
        let before = prior.map_or(&Value::Null, |prior| prior.at(&path));
        if let Some(file) = archive_with_own_digest(files, &path, before, inputs.at(&path)).await {
            put_file(inputs, &path, file);
        }
        let (local, client_digest) = match inputs.at(&path).peeled() {
            Value::Text(text) if is_local(text) => (text.clone(), None),
            Value::File(FileValue { hash, source: Some(FileSource::Path(local)), .. }) => {
                (local.clone(), Some(hash.clone()))
            }
            _ => continue,
        };
        let archive = matches!(field.kind, Kind::Folder);
        let known = prior.and_then(|prior| match prior.at(&path).peeled() {
            Value::File(file) => Some(file.hash.as_str()),
            _ => None,
        });
        if known.is_some() && known == client_digest.as_deref() {
            continue;
        }
        let uploaded = prior.and_then(|prior| prior.at(&path).as_text());
        let hash = match digest_of_upload(files, &local, archive, uploaded).await {
            Some(hash) => Ok(hash),
            None => digest(files, &local, known).await,
        };
        match hash {
            Ok(hash) => put_file(inputs, &path, FileValue { archive, hash, source: Some(FileSource::Path(local)) }),
            // Unreadable assets are reported by the preview.
            Err(_) if client_digest.is_some() => {}
            Err(why) => violations.push(Violation::error(
                &UNREADABLE_FILE,
                path.clone(),
                Message::default().path(&path).text(format!(" refers to a local file that cannot be read: {why}")),
                Message::new(
                    "use an s3:// URI, or a path relative to the program's folder; if another resource writes the \
                     file in the same apply, use a path that is unknown until then, such as an output of that resource",
                ),
            )),
        }
    }
    marks::hidden(inputs, violations)
}

/// Replaces a value, and keeps its secret mark.
fn put_file(inputs: &mut Value, path: &Path, file: FileValue) {
    let value = if inputs.at(path).is_secret() { Value::File(file).secret() } else { Value::File(file) };
    inputs.put(path, value);
}

/// Returns an archive of assets with another digest than Pulumi's, unless `before` has that one.
///
/// After an import, it is the digest of the upload with the same content. Otherwise an archive that contains others gets
/// that of its files, because Pulumi's skips linked folders.
async fn archive_with_own_digest(
    files: &dyn LocalFiles,
    path: &Path,
    before: &Value,
    value: &Value,
) -> Option<FileValue> {
    let Value::File(file @ FileValue { source: Some(FileSource::Assets(members)), .. }) = value.peeled() else {
        return None;
    };
    let known = match before.peeled() {
        Value::File(stored) if stored.hash == file.hash => return None,
        Value::File(stored) => Some(stored.hash.as_str()),
        other => other.as_text(),
    };
    let entries = from_asset(files, path, file, false).await.ok()??;
    let own = members.values().any(|member| member.archive).then(|| digest_of_entries(&entries));
    let of_upload = known.filter(|_| known != own.as_deref()).and_then(|known| {
        let content = files.pack(&entries).ok()?;
        known.contains(&uploads::content_digest(&content)).then(|| token::digest(&[&content]))
    });
    Some(FileValue { hash: of_upload.or(own)?, ..file.clone() })
}

/// Returns the digest that the name of an upload starts with, if the local content is the same. An import has only that
/// name.
async fn digest_of_upload(files: &dyn LocalFiles, path: &str, is_folder: bool, uri: Option<&str>) -> Option<String> {
    let (uri, entries) = (uri?, files.entries(path).await.ok()?);
    let content = if is_folder { files.pack(&entries).ok()? } else { entries.into_iter().next()?.content };
    uri.contains(&uploads::content_digest(&content)).then(|| token::digest(&[&content]))
}

/// Returns whether a string is a local path rather than a URI.
#[must_use]
pub fn is_local(text: &str) -> bool {
    !text.is_empty() && !text.contains("://")
}

/// Returns the file of a configuration folder that a property's value names.
#[must_use]
pub fn named_file<'a>(entries: &'a [LocalEntry], value: &str) -> Option<&'a LocalEntry> {
    let name = value.strip_prefix(ENGINE_HOME).unwrap_or(value).trim_start_matches("./");
    entries.iter().find(|entry| entry.name == name)
}

/// Returns the digest of a file or folder: `known`, if that stands for the same content.
pub(crate) async fn digest(files: &dyn LocalFiles, path: &str, known: Option<&str>) -> Result<String, String> {
    let entries = files.entries(path).await?;
    let digest = digest_of_entries(&entries);
    let Some(known) = known.filter(|known| *known != digest) else { return Ok(digest) };
    // Earlier provider versions hashed an archive of the files exactly as they were on disk.
    let packed = |entries: &[LocalEntry]| Ok::<_, String>(token::digest(&[&files.pack(entries)?]));
    let is_upload = matches!(&entries[..], [file] if known == token::digest(&[&file.content]));
    let is_known = is_upload || known == packed(&entries)? || known == packed(&files.raw_entries(path).await?)?;
    Ok(if is_known { known.to_owned() } else { digest })
}

fn digest_of_entries(entries: &[LocalEntry]) -> String {
    token::digest(&Vec::from_iter(entries.iter().flat_map(|entry| [entry.name.as_bytes(), entry.content.as_slice()])))
}

/// Reads the local files that a value refers to; `None` for an S3 URI or an unset value.
///
/// # Errors
/// Fails if a file cannot be read, or with [`WRONG_KIND`] if the upload would lose or misplace a file.
pub async fn local_entries(ports: Ports<'_>, path: &Path, value: &Value) -> Result<Option<Vec<LocalEntry>>, Failure> {
    let file = match value.peeled() {
        Value::Text(text) if text.starts_with("s3://") || text.is_empty() => return Ok(None),
        Value::Text(text) => {
            let archive = FIELDS.iter().any(|field| matches!(field.kind, Kind::Folder) && Path::from(*field) == *path);
            FileValue { archive, hash: String::new(), source: Some(FileSource::Path(text.clone())) }
        }
        Value::File(file) => file.clone(),
        _ => return Ok(None),
    };
    let Some(entries) = from_asset(ports.files, path, &file, false).await? else { return Ok(None) };
    // A folder or zip archive with one file stands for that file.
    if !file.archive && entries.len() != 1 {
        let why = format!("must be one file, but its path has {} files", entries.len());
        return Err(wrong_kind(path, &why, "use the path of the file itself"));
    }
    Ok(Some(entries))
}

/// Reads an asset or archive. `is_member`: it is inside another archive.
async fn from_asset(
    files: &dyn LocalFiles,
    path: &Path,
    file: &FileValue,
    is_member: bool,
) -> Result<Option<Vec<LocalEntry>>, Failure> {
    let local = match &file.source {
        None => return Err(unreadable(path, "the client sent only its digest")),
        Some(FileSource::Uri(uri)) if uri.starts_with("s3://") => return Ok(None),
        Some(FileSource::Uri(uri)) => match uri.strip_prefix("file://") {
            Some(local) => local,
            None => return Err(unreadable(path, "only s3:// URIs and local files can be used")),
        },
        Some(FileSource::Path(local)) => local.as_str(),
        Some(FileSource::Text(text)) => {
            return Ok(Some(vec![LocalEntry { name: "content".to_owned(), content: text.clone().into_bytes() }]));
        }
        Some(FileSource::Assets(assets)) => {
            let mut contents = BTreeMap::new();
            for (key, asset) in assets {
                let Some(inner) = Box::pin(from_asset(files, path, asset, true)).await? else {
                    return Err(wrong_kind(path, &format!("has an s3:// URI at `{key}`"), "use a local file there"));
                };
                for entry in inner {
                    let name = if asset.archive { format!("{key}/{}", entry.name) } else { key.clone() };
                    let name = member_name(path, &name)?;
                    if contents.insert(name.clone(), entry.content).is_some() {
                        return Err(wrong_kind(path, &format!("contains `{name}` twice"), "keep one of them"));
                    }
                }
            }
            return Ok(Some(contents.into_iter().map(|(name, content)| LocalEntry { name, content }).collect()));
        }
    };
    if file.archive && files.is_plain_file(local).await {
        let why = format!("names {local}, which is neither a folder nor a .zip archive");
        return Err(wrong_kind(path, &why, "use a folder or a .zip archive with its contents"));
    }
    let entries = if is_member && !file.archive {
        files.entries_without_unpacking(local).await
    } else {
        files.entries(local).await
    };
    entries.map(Some).map_err(|why| unreadable(path, &why))
}

/// Normalizes a name in an archive as nodes do, so that the preview checks the files that they use.
fn member_name(path: &Path, name: &str) -> Result<String, Failure> {
    let parts: Vec<&str> = name.split(['/', '\\']).filter(|part| !matches!(*part, "" | ".")).collect();
    if parts.is_empty() || parts.contains(&"..") {
        let why = format!("contains a file named `{name}`");
        return Err(wrong_kind(path, &why, "use a path without `..`, such as `etc/config.properties`"));
    }
    Ok(parts.join("/"))
}

fn wrong_kind(path: &Path, why: &str, instead: &str) -> Failure {
    let summary = Message::default().path(path).text(format!(" {why}; {instead}"));
    Failure::new(FailureKind::Invalid, &WRONG_KIND, summary)
}

/// Returns the failure of a file or folder that cannot be read.
pub fn unreadable(path: &Path, why: &str) -> Failure {
    Failure::new(
        FailureKind::Invalid,
        &UNREADABLE_FILE,
        Message::default().path(path).text(format!(" cannot be read: {why}")),
    )
}
