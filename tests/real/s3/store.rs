//! Buckets whose objects lie in files, with an index in memory. Knows no HTTP.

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

/// One object.
#[derive(Debug, Clone)]
pub struct Object {
    /// Where its bytes lie. Copies share the file.
    pub file: Arc<Content>,
    /// Bytes.
    pub size: u64,
    /// With its quotes.
    pub etag: String,
    /// When it was written.
    pub modified: Timestamp,
}

impl Object {
    /// An object in a new file of the store. Its ETag is the MD5 of the bytes: clients compare it with what they sent.
    pub(super) fn new(path: PathBuf, size: u64, md5: &[u8]) -> Self {
        let hex: String = md5.iter().map(|byte| format!("{byte:02x}")).collect();
        Self { file: Arc::new(Content { path, is_own: true }), size, etag: format!("\"{hex}\""), modified: now() }
    }
}

/// A file with the bytes of objects. One of the store's own is removed with the last of them.
#[derive(Debug)]
pub struct Content {
    pub path: PathBuf,
    is_own: bool,
}

impl Drop for Content {
    fn drop(&mut self) {
        if self.is_own {
            // The folder of the world may be gone already.
            let _ = std::fs::remove_file(&self.path);
        }
    }
}

/// What a bucket was asked for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Count {
    /// Requests that were let in.
    pub requests: u64,
    /// Requests that were not.
    pub refused: u64,
    /// Bytes of objects that were given away.
    pub bytes: u64,
    /// Bytes of objects that were taken.
    pub received: u64,
}

/// One page of a listing.
#[derive(Debug, Default)]
pub struct Page {
    /// Objects by key.
    pub objects: Vec<(String, Object)>,
    /// Common prefixes.
    pub prefixes: Vec<String>,
    /// Where the next page begins; none for the last one.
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
    /// Beginning of keys that are slow to read, and how slow.
    slow: Option<(String, Duration)>,
    link: Link,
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

    /// A bucket without objects; nothing happens where it is there.
    pub fn make(&self, bucket: &str) {
        self.inner().buckets.entry(bucket.to_owned()).or_default();
    }

    /// A bucket with the files of a folder under `prefix/`, which are not copied.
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

    /// Whether the bucket is here.
    #[must_use]
    pub fn has(&self, bucket: &str) -> bool {
        self.inner().buckets.contains_key(bucket)
    }

    /// An object.
    #[must_use]
    pub fn get(&self, bucket: &str, key: &str) -> Option<Object> {
        self.inner().buckets.get(bucket)?.get(key).cloned()
    }

    /// Returns each object whose key begins so.
    #[must_use]
    pub fn below(&self, bucket: &str, prefix: &str) -> Vec<(String, Object)> {
        let inner = self.inner();
        let objects = inner.buckets.get(bucket).into_iter().flatten();
        objects.filter(|(key, _)| key.starts_with(prefix)).map(|(key, object)| (key.clone(), object.clone())).collect()
    }

    /// Bytes of each object whose key begins so.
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

    /// Returns the bytes of an object from one to another, both included.
    pub(super) fn range_of(&self, object: &Object, from: u64, to: u64) -> Result<Object> {
        let (mut file, mut bytes) = (File::open(&object.file.path)?, Vec::new());
        file.seek(SeekFrom::Start(from))?;
        file.take(to + 1 - from).read_to_end(&mut bytes)?;
        self.keep(&bytes)
    }

    /// Returns the parts of an upload as one object. Its ETag ends with their number.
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

    /// From now on each read of an object whose key begins so takes as long: a query keeps threads busy, and no processor.
    pub fn slow_down(&self, prefix: &str, delay: Duration) {
        self.inner().slow = Some((prefix.to_owned(), delay));
    }

    /// Returns how long a read of an object takes at least.
    pub(super) fn delay(&self, key: &str) -> Duration {
        let inner = self.inner();
        inner.slow.as_ref().filter(|(prefix, _)| key.starts_with(prefix)).map(|(_, delay)| *delay).unwrap_or_default()
    }

    /// Deletes an object; nothing happens where there is none.
    pub fn delete(&self, bucket: &str, key: &str) {
        if let Some(objects) = self.inner().buckets.get_mut(bucket) {
            objects.remove(key);
        }
    }

    /// Changes what a bucket was asked for.
    pub(super) fn count(&self, bucket: &str, change: impl FnOnce(&mut Count)) {
        change(self.inner().counts.entry(bucket.to_owned()).or_default());
    }

    /// What a bucket was asked for so far.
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

    /// Changes an upload; `None` where there is none.
    pub(super) fn upload<T>(&self, id: &str, change: impl FnOnce(&mut Upload) -> T) -> Option<T> {
        self.inner().uploads.get_mut(id).map(change)
    }

    /// Ends an upload.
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

fn now() -> Timestamp {
    let passed = SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    Timestamp(i64::try_from(passed.as_millis()).unwrap_or_default())
}
