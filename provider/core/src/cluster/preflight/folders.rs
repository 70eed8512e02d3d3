//! Reads each local folder and each archive in S3 once, however many rules need it.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::lock::Mutex;
use starburst_schema::Field;
use starburst_schema::fields::presto;
use starburst_schema::format::s3_parts;

use crate::cluster::inputs::local_files::local_entries;
use crate::failure::Failure;
use crate::path::Path;
use crate::ports::{LocalEntry, Ports};
use crate::stack::token::sha256;
use crate::value::Value;

/// Maximum size of an archive that the preview reads from S3.
const LARGEST_ARCHIVE: u64 = 64 << 20;

/// The files of a folder, which all rules share.
pub type Files = Arc<[LocalEntry]>;
/// The files of an archive, or why it cannot be read.
type Unpacked = Result<Files, String>;

/// The folders that one preflight has read.
#[derive(Default)]
pub struct Folders {
    by_input: Mutex<BTreeMap<Path, Option<Files>>>,
    by_uri_and_checksum: Mutex<BTreeMap<(String, Option<String>), Unpacked>>,
}

/// Returns the input with the checksum of the archive at `path`, if that is a configuration folder.
pub fn checksum_field(path: &Path) -> Option<&'static Field> {
    if *path == Path::from(&presto::COORDINATOR_CONFIGURATION) {
        Some(&presto::COORDINATOR_CONFIGURATION_SHA256)
    } else if *path == Path::from(&presto::WORKER_CONFIGURATION) {
        Some(&presto::WORKER_CONFIGURATION_SHA256)
    } else {
        None
    }
}

impl Folders {
    /// Returns the [`local_entries`] of the input at `path`.
    pub async fn local(&self, ports: Ports<'_>, path: &Path, value: &Value) -> Result<Option<Files>, Failure> {
        let mut known = self.by_input.lock().await;
        if !known.contains_key(path) {
            known.insert(path.clone(), local_entries(ports, path, value).await?.map(Files::from));
        }
        Ok(known.get(path).cloned().flatten())
    }

    /// Returns `None` if the URI is not one of S3. An archive with another checksum is not unpacked: the same apply may
    /// still replace it.
    pub async fn archive(&self, ports: Ports<'_>, uri: &str, checksum: Option<&str>) -> Option<Unpacked> {
        let (bucket, key) = s3_parts(uri)?;
        let mut known = self.by_uri_and_checksum.lock().await;
        let wanted = (uri.to_owned(), checksum.map(str::to_owned));
        if !known.contains_key(&wanted) {
            let unpacked = match ports.objects.content(bucket, key, LARGEST_ARCHIVE).await {
                Ok(Some(archive)) if checksum.is_some_and(|sum| !sum.eq_ignore_ascii_case(&sha256(&archive))) => {
                    Err(format!("{uri} does not match its checksum"))
                }
                Ok(Some(archive)) => ports.files.unpack(uri, &archive).map(Files::from),
                Ok(None) => Err(format!("{uri} does not exist or has more than {} MiB", LARGEST_ARCHIVE >> 20)),
                Err(error) => Err(error.message),
            };
            known.insert(wanted.clone(), unpacked);
        }
        known.get(&wanted).cloned()
    }
}

/// Returns whether the engine reads a folder's file as a catalog.
pub fn is_catalog(name: &str) -> bool {
    name.starts_with("etc/catalog/") && name.ends_with(".properties")
}

/// Returns the path and text of each catalog in a folder.
pub fn catalog_files(entries: &[LocalEntry]) -> impl Iterator<Item = (&str, Cow<'_, str>)> {
    let files = entries.iter().filter(|entry| is_catalog(&entry.name));
    files.map(|entry| (entry.name.as_str(), entry.text()))
}
