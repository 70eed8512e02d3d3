//! The mirror in S3: files under a prefix, plus SHA256SUMS in the format of `sha256sum`.

use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use starburst_core::cluster::inputs::mirror::SUMS;
use starburst_core::ports::{CallError, CallErrorKind, Encryption, ObjectStore as _};

use super::fetch::bar;
use crate::aws::s3::S3Client;

/// An `s3://` prefix.
pub struct Mirror<'a> {
    uri: &'a str,
    bucket: &'a str,
    prefix: &'a str,
    objects: &'a S3Client,
    encryption: Encryption,
}

impl<'a> Mirror<'a> {
    /// Returns the mirror at `s3://BUCKET/PREFIX`; the prefix may be empty.
    pub fn at(uri: &'a str, objects: &'a S3Client, encryption: Encryption) -> Result<Self, String> {
        let uri = uri.trim_end_matches('/');
        let wrong = || format!("{uri} is not a valid mirror URI: use s3://BUCKET/PREFIX");
        let rest = uri.strip_prefix("s3://").ok_or_else(wrong)?;
        let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
        if bucket.is_empty() {
            return Err(wrong());
        }
        Ok(Self { uri, bucket, prefix, objects, encryption })
    }

    /// Checks that the bucket exists and is accessible, before anything is downloaded.
    pub async fn reachable(&self) -> Result<(), String> {
        self.objects.bucket(self.bucket).await.map(drop).map_err(|error| self.error_text(&error))
    }

    fn key(&self, file: &str) -> String {
        if self.prefix.is_empty() { file.to_owned() } else { format!("{}/{file}", self.prefix) }
    }

    fn error_text(&self, error: &CallError) -> String {
        let code = if error.code.is_empty() { String::new() } else { format!("{}: ", error.code) };
        let is_denied_write = error.kind == CallErrorKind::Denied && error.action == "s3:PutObject";
        let hint =
            if is_denied_write { "; if the bucket demands encryption, check --server-side-encryption" } else { "" };
        format!("{} ({}): {code}{}{hint}", self.uri, error.action, error.message)
    }

    /// Uploads a file unless the mirror already has it with this SHA-256 (hex).
    pub async fn upload(&self, path: &Path, file: &str, sha256: &str, count: &str) -> Result<(), String> {
        let (key, sum) = (self.key(file), base64_of(sha256));
        let stored = self.objects.stored(self.bucket, &key).await.map_err(|error| self.error_text(&error))?;
        if stored.is_some_and(|stored| stored.sha256.as_deref() == Some(sum.as_str())) {
            println!("unchanged {file}");
            return Ok(());
        }
        let bar = bar(&format!("{count}  storing {file}"));
        bar.enable_steady_tick(Duration::from_millis(500));
        let put = self.objects.put_file(self.bucket, &key, path, &sum, &self.encryption).await;
        bar.finish_and_clear();
        put.map_err(|error| self.error_text(&error))?;
        println!("stored    {file}");
        Ok(())
    }

    /// Writes the checksum list, which makes the mirror usable. Files from earlier runs stay in the list as long as
    /// they exist, because nodes may need them.
    pub async fn finish(&self, sums: &[(String, String)]) -> Result<(), String> {
        let mut text: String = sums.iter().map(|(sha256, file)| format!("{sha256}  {file}\n")).collect();
        let listed = self.objects.text(self.bucket, &self.key(SUMS)).await.map_err(|error| self.error_text(&error))?;
        for line in listed.iter().flat_map(|listed| listed.lines()) {
            let Some((_, file)) = line.split_once("  ") else { continue };
            if sums.iter().any(|(_, new)| new == file) {
                continue;
            }
            let stored =
                self.objects.stored(self.bucket, &self.key(file)).await.map_err(|error| self.error_text(&error))?;
            if stored.is_some() {
                text.push_str(&format!("{line}\n"));
            }
        }
        let put = self.objects.put(self.bucket, &self.key(SUMS), text.into_bytes(), &self.encryption).await;
        put.map_err(|error| self.error_text(&error))
    }

    /// Verifies the stored files against the checksum list, and reports all problems at once.
    pub async fn check(&self) -> Result<(), String> {
        let sums = self.objects.text(self.bucket, &self.key(SUMS)).await.map_err(|error| self.error_text(&error))?;
        let sums = sums.ok_or_else(|| format!("{} has no {SUMS}: it is not a mirror, or is incomplete", self.uri))?;
        let (mut wrong, mut compared, mut listed) = (Vec::new(), 0, 0);
        for line in sums.lines() {
            let Some((sha256, file)) = line.split_once("  ") else {
                wrong.push(format!("{SUMS}: invalid sha256sum line: {line}"));
                continue;
            };
            listed += 1;
            let stored =
                self.objects.stored(self.bucket, &self.key(file)).await.map_err(|error| self.error_text(&error))?;
            match stored.map(|stored| stored.sha256) {
                None => wrong.push(format!("{file} is listed but missing")),
                Some(Some(sum)) if sum != base64_of(sha256) => {
                    wrong.push(format!("{file} does not match its checksum in {SUMS}"));
                }
                Some(sum) => compared += usize::from(sum.is_some()),
            }
        }
        if !wrong.is_empty() {
            return Err(wrong.join("\nerror: "));
        }
        println!("{}: {listed} files present, {compared} checksums verified by S3", self.uri);
        println!("packages.mirrorUri: {}", self.uri);
        Ok(())
    }
}

/// Converts a hex checksum to base64, which S3 uses.
fn base64_of(checksum: &str) -> String {
    STANDARD.encode(hex::decode(checksum).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::base64_of;

    #[test]
    fn a_checksum_is_written_as_s3_writes_it() {
        let empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        assert_eq!(base64_of(empty), "47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=");
    }
}
