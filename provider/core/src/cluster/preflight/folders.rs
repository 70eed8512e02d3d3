//! Reads each archive in S3 once, however many rules need it.

use std::collections::BTreeMap;

use futures_util::lock::Mutex;
use starburst_schema::format::s3_parts;

use crate::ports::{LocalEntry, Ports};

/// Maximum size of an archive that the preview reads from S3.
const LARGEST_ARCHIVE: u64 = 64 << 20;

/// The files of an archive, or why it cannot be read.
type Unpacked = Result<Vec<LocalEntry>, String>;

/// The archives that one preflight has read, by URI.
#[derive(Default)]
pub struct Archives(Mutex<BTreeMap<String, Unpacked>>);

impl Archives {
    /// Returns `None` if the URI is not one of S3.
    pub async fn read(&self, ports: Ports<'_>, uri: &str) -> Option<Unpacked> {
        let (bucket, key) = s3_parts(uri)?;
        let mut known = self.0.lock().await;
        if !known.contains_key(uri) {
            let unpacked = match ports.objects.content(bucket, key, LARGEST_ARCHIVE).await {
                Ok(Some(archive)) => ports.files.unpack(uri, &archive),
                Ok(None) => Err(format!("{uri} does not exist or has more than {} MiB", LARGEST_ARCHIVE >> 20)),
                Err(error) => Err(error.message),
            };
            known.insert(uri.to_owned(), unpacked);
        }
        known.get(uri).cloned()
    }
}
