//! Object storage in files, with an in-memory index.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{Read as _, Seek as _, SeekFrom};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use anyhow::{Context, Result};
use md5::{Digest as _, Md5};

use super::link::Link;
use super::text::Listing;
use fake_aws::Timestamp;

#[derive(Debug, Clone)]
pub struct Object {
    /// The backing file, shared between copies.
    pub file: Arc<Content>,
    /// Size in bytes.
    pub size: u64,
    /// Includes the quotes.
    pub etag: String,
    pub modified: Timestamp,
}

impl Object {
    /// An object in a new file of the store. Its ETag is the MD5 of the bytes: clients compare it with what they sent.
    pub(super) fn new(path: PathBuf, size: u64, md5: &[u8]) -> Self {
        let hex = hex::encode(md5);
        Self { file: Arc::new(Content { path, is_own: true }), size, etag: format!("\"{hex}\""), modified: now() }
    }
}

/// A backing file. If the store owns it, it is deleted with the last object that uses it.
#[derive(Debug)]
pub struct Content {
    pub path: PathBuf,
    is_own: bool,
}

impl Drop for Content {
    fn drop(&mut self) {
        if self.is_own {
            // The test's folder may be gone already.
            let _ = std::fs::remove_file(&self.path);
        }
    }
}

/// Traffic counters of a bucket.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Count {
    /// Authorized requests.
    pub requests: u64,
    /// Rejected requests.
    pub refused: u64,
    /// Object bytes sent.
    pub bytes: u64,
    /// Object bytes received.
    pub received: u64,
    /// Uploads that ask for server-side encryption.
    pub encrypted: u64,
}

/// One page of a listing.
#[derive(Debug, Default)]
pub struct Page {
    /// Objects by key.
    pub objects: Vec<(String, Object)>,
    /// Common prefixes.
    pub prefixes: Vec<String>,
    /// Continuation token; `None` on the last page.
    pub next: Option<String>,
}

/// A multipart upload: its key and its parts by number.
#[derive(Debug, Default)]
pub struct Upload {
    pub key: String,
    pub parts: BTreeMap<u32, Object>,
}

#[derive(Debug, Default)]
struct Inner {
    buckets: BTreeMap<String, BTreeMap<String, Object>>,
    counts: BTreeMap<String, Count>,
    uploads: BTreeMap<String, Upload>,
    number: u64,
    /// A key prefix and the delay for reads that match it.
    slow: Option<(String, Duration)>,
    /// A key prefix that cannot be listed.
    unlisted: Option<String>,
    /// The end of a key whose next write is denied.
    unwritable: Option<String>,
    link: Link,
    is_down: bool,
}

/// All buckets.
#[derive(Debug)]
pub struct Store {
    folder: PathBuf,
    inner: Mutex<Inner>,
}

impl Store {
    pub(super) fn new(folder: PathBuf) -> Self {
        Self { folder, inner: Mutex::default() }
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Creates a bucket unless it exists.
    pub fn make(&self, bucket: &str) {
        self.inner().buckets.entry(bucket.to_owned()).or_default();
    }

    /// Serves the files of a folder under `prefix/` without copying them.
    pub fn of_folder(&self, bucket: &str, prefix: &str, folder: &Path) -> Result<()> {
        self.make(bucket);
        for entry in std::fs::read_dir(folder).with_context(|| format!("reading {}", folder.display()))? {
            let entry = entry?;
            let (key, found) = (format!("{prefix}/{}", entry.file_name().to_string_lossy()), entry.metadata()?);
            if found.is_file() {
                let etag = format!("\"{:032x}\"", found.modified()?.duration_since(std::time::UNIX_EPOCH)?.as_nanos());
                let file = Arc::new(Content { path: entry.path(), is_own: false });
                self.insert(bucket, &key, Object { file, size: found.len(), etag, modified: now() });
            }
        }
        Ok(())
    }

    /// Returns the names of the buckets.
    #[must_use]
    pub fn buckets(&self) -> Vec<String> {
        self.inner().buckets.keys().cloned().collect()
    }

    /// Returns the content of an object.
    #[must_use]
    pub fn read(&self, bucket: &str, key: &str) -> Option<Vec<u8>> {
        std::fs::read(&self.get(bucket, key)?.file.path).ok()
    }

    #[must_use]
    pub fn has(&self, bucket: &str) -> bool {
        self.inner().buckets.contains_key(bucket)
    }

    #[must_use]
    pub fn get(&self, bucket: &str, key: &str) -> Option<Object> {
        self.inner().buckets.get(bucket)?.get(key).cloned()
    }

    /// Returns the objects whose keys start with `prefix`.
    #[must_use]
    pub fn below(&self, bucket: &str, prefix: &str) -> Vec<(String, Object)> {
        let inner = self.inner();
        let objects = inner.buckets.get(bucket).into_iter().flatten();
        objects.filter(|(key, _)| key.starts_with(prefix)).map(|(key, object)| (key.clone(), object.clone())).collect()
    }

    /// Returns the sizes of the objects whose keys start with `prefix`.
    #[must_use]
    pub fn sizes(&self, bucket: &str, prefix: &str) -> Vec<u64> {
        self.below(bucket, prefix).iter().map(|(_, object)| object.size).collect()
    }

    /// Writes an object.
    pub fn put(&self, bucket: &str, key: &str, bytes: &[u8]) -> Result<Object> {
        let object = self.keep(bytes)?;
        self.insert(bucket, key, object.clone());
        Ok(object)
    }

    /// Writes an object with the bytes of another one.
    pub fn insert(&self, bucket: &str, key: &str, object: Object) {
        let object = Object { modified: now(), ..object };
        self.inner().buckets.entry(bucket.to_owned()).or_default().insert(key.to_owned(), object);
    }

    /// Like [`Self::insert`], as if it had happened a minute ago. Trino's cache takes no Hive file that is very young.
    pub fn insert_earlier(&self, bucket: &str, key: &str, object: Object) {
        let object = Object { modified: Timestamp(now().0 - 60_000), ..object };
        self.inner().buckets.entry(bucket.to_owned()).or_default().insert(key.to_owned(), object);
    }

    /// Returns a path that no object has yet.
    pub(super) fn new_file(&self) -> Result<PathBuf> {
        std::fs::create_dir_all(&self.folder)?;
        let mut inner = self.inner();
        inner.number += 1;
        Ok(self.folder.join(inner.number.to_string()))
    }

    fn keep(&self, bytes: &[u8]) -> Result<Object> {
        let file = self.new_file()?;
        std::fs::write(&file, bytes).with_context(|| format!("writing {}", file.display()))?;
        Ok(Object::new(file, bytes.len() as u64, &Md5::digest(bytes)))
    }

    /// Copies the inclusive byte range `from..=to` into a new object.
    pub(super) fn range_of(&self, object: &Object, from: u64, to: u64) -> Result<Object> {
        let (mut file, mut bytes) = (File::open(&object.file.path)?, Vec::new());
        file.seek(SeekFrom::Start(from))?;
        file.take(to + 1 - from).read_to_end(&mut bytes)?;
        self.keep(&bytes)
    }

    /// Concatenates the parts of an upload. The ETag ends with the number of parts.
    pub(super) fn join(&self, parts: &[Object]) -> Result<Object> {
        let (path, md5) = (self.new_file()?, Md5::digest(parts.iter().map(|part| &*part.etag).collect::<String>()));
        if let [only] = parts {
            std::fs::hard_link(&only.file.path, &path)?;
        } else {
            let mut joined = File::create(&path)?;
            parts
                .iter()
                .try_for_each(|part| std::io::copy(&mut File::open(&part.file.path)?, &mut joined).map(drop))?;
        }
        let mut object = Object::new(path, parts.iter().map(|part| part.size).sum(), &md5);
        object.etag.insert_str(object.etag.len() - 1, &format!("-{}", parts.len()));
        Ok(object)
    }

    /// Sets the speed of all later requests.
    pub fn set_link(&self, link: Link) {
        self.inner().link = link;
    }

    pub(super) fn link(&self) -> Link {
        self.inner().link
    }

    /// Starts or ends an outage, in which nodes get status 503.
    pub fn set_down(&self, is_down: bool) {
        self.inner().is_down = is_down;
    }

    pub(super) fn is_down(&self) -> bool {
        self.inner().is_down
    }

    /// Delays all later reads under `prefix`, so that a query occupies threads without using CPU.
    pub fn slow_down(&self, prefix: &str, delay: Duration) {
        self.inner().slow = Some((prefix.to_owned(), delay));
    }

    /// Returns how long a read of an object takes at least.
    pub(super) fn delay(&self, key: &str) -> Duration {
        let inner = self.inner();
        inner.slow.as_ref().filter(|(prefix, _)| key.starts_with(prefix)).map(|(_, delay)| *delay).unwrap_or_default()
    }

    /// Denies all later listings under `prefix`, as a bucket policy can.
    pub fn deny_listing(&self, prefix: &str) {
        self.inner().unlisted = Some(prefix.to_owned());
    }

    pub(super) fn may_list(&self, prefix: &str) -> bool {
        self.inner().unlisted.as_ref().is_none_or(|denied| !prefix.starts_with(denied))
    }

    /// Denies the next write of a key with this end.
    pub fn deny_next_write(&self, end: &str) {
        self.inner().unwritable = Some(end.to_owned());
    }

    pub(super) fn may_write(&self, key: &str) -> bool {
        self.inner().unwritable.take_if(|end| key.ends_with(end.as_str())).is_none()
    }

    /// Deletes an object if it exists.
    pub fn delete(&self, bucket: &str, key: &str) {
        if let Some(objects) = self.inner().buckets.get_mut(bucket) {
            objects.remove(key);
        }
    }

    /// Updates a bucket's counters.
    pub(super) fn count(&self, bucket: &str, change: impl FnOnce(&mut Count)) {
        change(self.inner().counts.entry(bucket.to_owned()).or_default());
    }

    /// Returns a bucket's counters.
    #[must_use]
    pub fn counted(&self, bucket: &str) -> Count {
        self.inner().counts.get(bucket).copied().unwrap_or_default()
    }

    /// Starts a multipart upload.
    pub(super) fn begin(&self, key: &str) -> String {
        let mut inner = self.inner();
        inner.number += 1;
        let id = format!("upload-{}", inner.number);
        inner.uploads.insert(id.clone(), Upload { key: key.to_owned(), ..Upload::default() });
        id
    }

    /// Modifies an upload. Returns `None` if it does not exist.
    pub(super) fn upload<T>(&self, id: &str, change: impl FnOnce(&mut Upload) -> T) -> Option<T> {
        self.inner().uploads.get_mut(id).map(change)
    }

    /// Removes and returns an upload.
    pub(super) fn end(&self, id: &str) -> Option<Upload> {
        self.inner().uploads.remove(id)
    }

    pub(super) fn list(&self, bucket: &str, listing: &Listing) -> Page {
        let inner = self.inner();
        let mut page = Page::default();
        let Some(objects) = inner.buckets.get(bucket) else { return page };
        let after = Bound::Excluded(listing.after.clone());
        let mut last = String::new();
        for (key, object) in
            objects.range((after, Bound::Unbounded)).filter(|(key, _)| key.starts_with(&listing.prefix))
        {
            let rest = &key[listing.prefix.len()..];
            let cut = rest.find(listing.delimiter.as_str()).filter(|_| !listing.delimiter.is_empty());
            let common = cut.map(|at| key[..listing.prefix.len() + at + listing.delimiter.len()].to_owned());
            if common
                .as_ref()
                .is_some_and(|common| page.prefixes.last() == Some(common) || listing.after.starts_with(common))
            {
                last.clone_from(key);
                continue;
            }
            if page.objects.len() + page.prefixes.len() == listing.most {
                page.next = Some(last);
                break;
            }
            match common {
                Some(common) => page.prefixes.push(common),
                None => page.objects.push((key.clone(), object.clone())),
            }
            last.clone_from(key);
        }
        page
    }
}

/// S3 keeps whole seconds.
fn now() -> Timestamp {
    let passed = SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    Timestamp(i64::try_from(passed.as_secs() * 1000).unwrap_or_default())
}
