//! Local files and folders of the program: the plugin takes the digest of their names and contents, so that a change of
//! their content is a change of the input. Pulumi's assets bring a digest of their own, which also changes with what file
//! managers and editors leave.

use starburst_schema::codes::input::UNREADABLE_FILE;
use starburst_schema::{FIELDS, Kind};

use super::effective::Inputs;
use crate::failure::{Failure, FailureKind, Message, Violation};
use crate::path::Path;
use crate::ports::{LocalEntry, LocalFiles, Ports};
use crate::stack::token;
use crate::value::{FileSource, FileValue, Value};

/// Gives every local path in a field for files or folders its digest; what cannot be read is a violation. `prior`: the
/// inputs of the last run, whose digest stays where the files are the same.
pub async fn digest_local_paths(files: &dyn LocalFiles, prior: Option<&Inputs>, inputs: &mut Value) -> Vec<Violation> {
    let mut violations = Vec::new();
    for field in FIELDS.iter().filter(|field| matches!(field.kind, Kind::File | Kind::Folder)) {
        let path = Path::from(*field);
        let (local, clients) = match inputs.at(&path).peeled() {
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
        if known.is_some() && known == clients.as_deref() {
            continue;
        }
        match digest(files, &local, known).await {
            Ok(hash) => {
                let file = FileValue { archive, hash, source: Some(FileSource::Path(local)) };
                inputs.put(&path, Value::File(file));
            }
            // The preview names an asset that cannot be read.
            Err(_) if clients.is_some() => {}
            Err(why) => violations.push(Violation::error(
                &UNREADABLE_FILE,
                path.clone(),
                Message::default().path(&path).text(format!(" names a local file that cannot be read: {why}")),
                Message::new("write an s3:// URI, or a path that begins at the program's folder"),
            )),
        }
    }
    violations
}

/// Returns whether a text names something on the program's machine.
#[must_use]
pub fn is_local(text: &str) -> bool {
    !text.is_empty() && !text.contains("://")
}

async fn digest(files: &dyn LocalFiles, path: &str, known: Option<&str>) -> Result<String, String> {
    let entries = files.entries(path).await?;
    let parts = entries.iter().flat_map(|entry| [entry.name.as_bytes(), entry.content.as_slice()]);
    let digest = token::digest(&parts.collect::<Vec<_>>());
    let Some(known) = known.filter(|known| *known != digest) else { return Ok(digest) };
    // Earlier plugins took the digest of the archive, into which they packed the files as they lay there.
    let packed = |entries: &[LocalEntry]| Ok::<_, String>(token::digest(&[&files.pack(entries)?]));
    let is_known = known == packed(&entries)? || known == packed(&files.untouched(path).await?)?;
    Ok(if is_known { known.to_owned() } else { digest })
}

/// Returns the files behind a value; `None` for what AWS fetches itself, and for nothing.
///
/// # Errors
/// A file that cannot be read.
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
        None => Err(unreadable(path, "the client sent its digest alone")),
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
