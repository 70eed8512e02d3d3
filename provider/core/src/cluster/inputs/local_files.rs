//! Hashes the names and contents of local files and folders, so that a content change is an input change. Pulumi assets
//! come with their own digest, but it also changes with stray files from file managers and editors.

use starburst_schema::codes::input::UNREADABLE_FILE;
use starburst_schema::{FIELDS, Kind};

use super::effective::Inputs;
use super::{marks, uploads};
use crate::failure::{Failure, FailureKind, Message, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, LocalFiles, Ports};
use crate::stack::token;
use crate::value::{FileSource, FileValue, Value};

/// Adds a digest to every local path in a file or folder input, and reports unreadable paths as violations. If the
/// files are unchanged, the digest from `prior`, the inputs of the last run, is kept.
pub async fn digest_local_paths(files: &dyn LocalFiles, prior: Option<&Inputs>, inputs: &mut Value) -> Vec<Violation> {
    let mut violations = Vec::new();
    for field in FIELDS.iter().filter(|field| matches!(field.kind, Kind::File | Kind::Folder)) {
        let path = Path::from(*field);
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
            Ok(hash) => {
                let file = FileValue { archive, hash, source: Some(FileSource::Path(local)) };
                inputs.put(&path, Value::File(file));
            }
            // Unreadable assets are reported by the preview.
            Err(_) if client_digest.is_some() => {}
            Err(why) => violations.push(Violation::error(
                &UNREADABLE_FILE,
                path.clone(),
                Message::default().path(&path).text(format!(" refers to a local file that cannot be read: {why}")),
                Message::new("use an s3:// URI, or a path relative to the program's folder"),
            )),
        }
    }
    marks::hidden(inputs, violations)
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

/// Returns the digest of a file or folder: `known`, if that stands for the same content.
pub(crate) async fn digest(files: &dyn LocalFiles, path: &str, known: Option<&str>) -> Result<String, String> {
    let entries = files.entries(path).await?;
    let parts = entries.iter().flat_map(|entry| [entry.name.as_bytes(), entry.content.as_slice()]);
    let digest = token::digest(&parts.collect::<Vec<_>>());
    let Some(known) = known.filter(|known| *known != digest) else { return Ok(digest) };
    // Earlier provider versions hashed an archive of the files exactly as they were on disk.
    let packed = |entries: &[LocalEntry]| Ok::<_, String>(token::digest(&[&files.pack(entries)?]));
    let is_upload = matches!(&entries[..], [file] if known == token::digest(&[&file.content]));
    let is_known = is_upload || known == packed(&entries)? || known == packed(&files.raw_entries(path).await?)?;
    Ok(if is_known { known.to_owned() } else { digest })
}

/// Reads the local files that a value refers to; `None` for an S3 URI or an unset value.
///
/// # Errors
/// Fails if a file cannot be read.
pub async fn local_entries(ports: Ports<'_>, path: &Path, value: &Value) -> Result<Option<Vec<LocalEntry>>, Failure> {
    let local = match value.peeled() {
        Value::Text(text) if text.starts_with("s3://") || text.is_empty() => return Ok(None),
        Value::Text(text) => text.clone(),
        Value::File(file) => return from_asset(ports, path, file).await,
        _ => return Ok(None),
    };
    ports.files.entries(&local).await.map(Some).map_err(|why| unreadable(path, &why))
}

async fn from_asset(ports: Ports<'_>, path: &Path, file: &FileValue) -> Result<Option<Vec<LocalEntry>>, Failure> {
    match &file.source {
        None => Err(unreadable(path, "the client sent only its digest")),
        Some(FileSource::Uri(uri)) if uri.starts_with("s3://") => Ok(None),
        Some(FileSource::Uri(uri)) => match uri.strip_prefix("file://") {
            Some(local) => ports.files.entries(local).await.map(Some).map_err(|why| unreadable(path, &why)),
            None => Err(unreadable(path, "only s3:// URIs and local files can be used")),
        },
        Some(FileSource::Path(local)) => {
            ports.files.entries(local).await.map(Some).map_err(|why| unreadable(path, &why))
        }
        Some(FileSource::Text(text)) => {
            Ok(Some(vec![LocalEntry { name: "content".to_owned(), content: text.clone().into_bytes() }]))
        }
        Some(FileSource::Assets(assets)) => {
            let mut entries = Vec::new();
            for (name, asset) in assets {
                let Some(inner) = Box::pin(from_asset(ports, path, asset)).await? else { continue };
                for entry in inner {
                    let below = if asset.archive { format!("{name}/{}", entry.name) } else { name.clone() };
                    entries.push(LocalEntry { name: below, content: entry.content });
                }
            }
            entries.sort_by(|a, b| a.name.cmp(&b.name));
            Ok(Some(entries))
        }
    }
}

/// Returns the failure of a file or folder that cannot be read.
pub fn unreadable(path: &Path, why: &str) -> Failure {
    Failure::new(
        FailureKind::Invalid,
        &UNREADABLE_FILE,
        Message::default().path(path).text(format!(" cannot be read: {why}")),
    )
}
