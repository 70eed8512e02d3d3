//! The part of S3 that clients of a stack use: checking buckets, and putting, reading, listing and deleting objects.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::company;
use crate::error::ApiError;
use crate::state::{AccountRegion, Bucket, State};
use crate::wire::xml;
use serde_json::json;
use sha2::{Digest, Sha256};

/// S3's error message for a bucket that another endpoint serves.
pub const REDIRECTED: &str = "The bucket you are attempting to access must be addressed using the specified endpoint. Please send all future requests to this endpoint.";

/// The bucket settings that Terraform's AWS provider reads, each with its empty document or the error for its absence.
const SETTINGS: [(&str, Result<&str, &str>); 11] = [
    ("accelerate", Ok("AccelerateConfiguration")),
    ("acl", Ok("AccessControlPolicy")),
    ("cors", Err("NoSuchCORSConfiguration")),
    ("encryption", Err("ServerSideEncryptionConfigurationNotFoundError")),
    ("lifecycle", Err("NoSuchLifecycleConfiguration")),
    ("logging", Ok("BucketLoggingStatus")),
    ("object-lock", Err("ObjectLockConfigurationNotFoundError")),
    ("replication", Err("ReplicationConfigurationNotFoundError")),
    ("requestPayment", Ok("RequestPaymentConfiguration")),
    ("tagging", Err("NoSuchTagSet")),
    ("website", Err("NoSuchWebsiteConfiguration")),
];

/// A request to a bucket or an object.
#[derive(Clone, Debug)]
pub struct Request<'a> {
    pub method: &'a str,
    pub bucket: &'a str,
    /// Empty for the bucket itself.
    pub key: &'a str,
    pub query: &'a [(String, String)],
    pub body: &'a [u8],
    pub content_type: &'a str,
    /// `x-amz-checksum-sha256`, base64.
    pub sha256: Option<&'a str>,
    /// Whether `x-amz-checksum-mode` is `ENABLED`.
    pub shows_checksum: bool,
    /// The values of [`company::ENCRYPTION_HEADERS`].
    pub encryption: [&'a str; 2],
}

/// The reply: status, headers, body.
#[derive(Clone, Debug, Default)]
pub struct Reply {
    pub status: u16,
    pub headers: Vec<(&'static str, String)>,
    pub body: Vec<u8>,
}

/// Returns the request's action name for the call log.
#[must_use]
pub fn action(r: &Request<'_>) -> &'static str {
    let has = |name: &str| r.query.iter().any(|(k, _)| k == name);
    match (r.method, r.key.is_empty()) {
        ("HEAD", true) => "HeadBucket",
        ("GET", true) if has("location") => "GetBucketLocation",
        ("GET", true) if has("versioning") => "GetBucketVersioning",
        ("GET", true) if has("policy") => "GetBucketPolicy",
        ("GET", true) if SETTINGS.iter().any(|(name, _)| has(name)) => "GetBucketSetting",
        ("PUT", true) if r.query.is_empty() => "CreateBucket",
        ("DELETE", true) if r.query.is_empty() => "DeleteBucket",
        ("GET", true) => "ListObjectsV2",
        ("PUT", false) => "PutObject",
        ("GET", false) => "GetObject",
        ("HEAD", false) => "HeadObject",
        ("DELETE", false) => "DeleteObject",
        _ => "Unknown",
    }
}

/// Handles an S3 request.
pub fn call(w: &mut State, place: &AccountRegion, r: &Request<'_>) -> Result<Reply, ApiError> {
    // Bucket names are global: a bucket in another region returns a redirect.
    let home = w
        .places
        .iter()
        .find(|(p, region)| *p != place && region.buckets.contains_key(r.bucket))
        .map(|(p, _)| p.clone());
    if action(r) == "PutObject" && !company::accepts_write(&w.settings, r.bucket, r.encryption) {
        let text = "User is not authorized to perform: s3:PutObject with an explicit deny in a resource-based policy";
        return Err(ApiError::new(403, "AccessDenied", text));
    }
    let (now, policy) = (w.now, company::bucket_policy(&w.settings, r.bucket));
    let region = w.region(place);
    let Some(bucket) = region.buckets.get_mut(r.bucket) else {
        return match home {
            Some(home) if home.account != place.account => Err(ApiError::new(403, "AccessDenied", "Access Denied")),
            Some(home) => Ok(Reply {
                status: 301,
                headers: vec![("x-amz-bucket-region", home.region)],
                body: format!("<Error><Code>PermanentRedirect</Code><Message>{REDIRECTED}</Message></Error>")
                    .into_bytes(),
            }),
            None if action(r) == "CreateBucket" => {
                region.buckets.insert(r.bucket.to_owned(), Bucket { created: now, ..Bucket::default() });
                Ok(Reply { status: 200, ..Reply::default() })
            }
            None => Err(ApiError::new(404, "NoSuchBucket", "The specified bucket does not exist")),
        };
    };
    let missing = || ApiError::new(404, "NoSuchKey", "The specified key does not exist.");
    let etag = |bytes: &[u8]| format!("\"{}\"", &hex::encode(Sha256::digest(bytes))[..32]);
    let ok = |headers: Vec<(&'static str, String)>, body: Vec<u8>| Ok(Reply { status: 200, headers, body });
    match action(r) {
        "HeadBucket" => ok(vec![("x-amz-bucket-region", place.region.clone())], Vec::new()),
        "CreateBucket" => Err(ApiError::new(409, "BucketAlreadyOwnedByYou", "You already own this bucket.")),
        "DeleteBucket" if !bucket.objects.is_empty() => {
            Err(ApiError::new(409, "BucketNotEmpty", "The bucket is not empty."))
        }
        "DeleteBucket" => {
            region.buckets.remove(r.bucket);
            Ok(Reply { status: 204, ..Reply::default() })
        }
        "GetBucketSetting" => {
            let (_, answer) =
                SETTINGS.iter().find(|(name, _)| r.query.iter().any(|(key, _)| key == name)).ok_or_else(missing)?;
            let root = answer.map_err(|code| ApiError::new(404, code, "The bucket does not have this setting."))?;
            ok(Vec::new(), xml::rest(root, &json!({})).into_bytes())
        }
        "GetBucketPolicy" => {
            let policy =
                policy.ok_or_else(|| ApiError::new(404, "NoSuchBucketPolicy", "The bucket policy does not exist"))?;
            ok(Vec::new(), policy.into_bytes())
        }
        "GetBucketLocation" => {
            let constraint = if place.region == "us-east-1" { "" } else { place.region.as_str() };
            let body = format!(
                "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<LocationConstraint xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">{constraint}</LocationConstraint>"
            );
            ok(Vec::new(), body.into_bytes())
        }
        "GetBucketVersioning" => {
            ok(Vec::new(), b"<VersioningConfiguration xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"/>".to_vec())
        }
        "PutObject" => {
            let tag = etag(r.body);
            bucket.sums.remove(r.key);
            if let Some(sum) = r.sha256 {
                if STANDARD.encode(Sha256::digest(r.body)) != sum {
                    let text = "The sha256 you specified did not match the calculated checksum.";
                    return Err(ApiError::new(400, "BadDigest", text));
                }
                bucket.sums.insert(r.key.to_owned(), sum.to_owned());
            }
            bucket.objects.insert(r.key.to_owned(), (r.body.to_vec(), now, r.content_type.to_owned()));
            ok(vec![("etag", tag)], Vec::new())
        }
        "GetObject" | "HeadObject" => {
            let (bytes, at, kind) = bucket.objects.get(r.key).ok_or_else(missing)?;
            let mut headers = vec![
                ("etag", etag(bytes)),
                ("last-modified", at.http()),
                ("content-type", kind.clone()),
                ("content-length", bytes.len().to_string()),
            ];
            if let Some(sum) = bucket.sums.get(r.key).filter(|_| r.shows_checksum) {
                headers.push(("x-amz-checksum-sha256", sum.clone()));
            }
            ok(headers, if r.method == "HEAD" { Vec::new() } else { bytes.clone() })
        }
        "DeleteObject" => {
            bucket.objects.remove(r.key);
            bucket.sums.remove(r.key);
            Ok(Reply { status: 204, ..Reply::default() })
        }
        "ListObjectsV2" => {
            let get = |name: &str| r.query.iter().find(|(k, _)| k == name).map(|(_, v)| v.as_str()).unwrap_or_default();
            let most: usize = get("max-keys").parse().unwrap_or(1000);
            let after = get("continuation-token");
            let matching: Vec<_> =
                bucket.objects.iter().filter(|(k, _)| k.starts_with(get("prefix")) && k.as_str() > after).collect();
            let contents: Vec<_> = matching
                .iter()
                .take(most)
                .map(|(k, (bytes, at, _))| json!({ "Key": k, "Size": bytes.len(), "ETag": etag(bytes), "LastModified": at.iso(), "StorageClass": "STANDARD" }))
                .collect();
            let cut = matching.len() > most;
            let next = cut.then(|| matching.get(most.saturating_sub(1)).map(|(k, _)| (*k).clone())).flatten();
            let body = xml::s3_list(r.bucket, get("prefix"), most, cut, next.as_deref(), &contents);
            ok(vec![("content-type", "application/xml".into())], body.into_bytes())
        }
        _ => Err(ApiError::new(
            501,
            "NotImplemented",
            "A header you provided implies functionality that is not implemented.",
        )),
    }
}
