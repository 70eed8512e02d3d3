//! S3 buckets and objects. HEAD responses have no body, so their errors are classified by status alone.

use std::path::Path;

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_sdk_s3::Client;
use aws_sdk_s3::config::Region;
use aws_sdk_s3::error::SdkError;
use aws_sdk_s3::operation::put_object::builders::PutObjectFluentBuilder;
use aws_sdk_s3::primitives::ByteStream;
use aws_sdk_s3::types::ChecksumMode;
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use starburst_core::ports::{CallError, CallErrorKind, CallResult, Encryption, ObjectStore};

use super::call_error::Failures;
use super::redact::Redactor;
use super::retry;

/// Header with the bucket's region. S3 also sends it in error responses.
const REGION_HEADER: &str = "x-amz-bucket-region";
/// S3.
pub struct S3Client {
    client: Client,
    region: String,
    endpoint: Option<String>,
    failures: Failures,
}

impl S3Client {
    /// Creates the client. `endpoint` overrides that of `sdk`.
    #[must_use]
    pub fn new(sdk: &SdkConfig, endpoint: Option<String>, redactor: Redactor) -> Self {
        let endpoint = endpoint.or_else(|| sdk.endpoint_url().map(str::to_owned));
        let mut config = aws_sdk_s3::config::Builder::from(sdk)
            .interceptor(super::call_log::CallLog)
            .retry_partition(retry::quota("s3"))
            // Custom endpoints cannot take the bucket as part of the host name.
            .force_path_style(endpoint.is_some())
            .timeout_config(retry::upload_timeouts());
        if let Some(url) = &endpoint {
            config = config.endpoint_url(url);
        }
        let region = sdk.region().map(ToString::to_string).unwrap_or_default();
        Self { client: Client::from_conf(config.build()), region, endpoint, failures: Failures::new("s3", redactor) }
    }

    fn put_object(&self, bucket: &str, key: &str, encryption: &Encryption) -> PutObjectFluentBuilder {
        let call = self.client.put_object().bucket(bucket).key(key);
        call.set_server_side_encryption(encryption.algorithm().map(Into::into))
            .set_ssekms_key_id(encryption.key().map(Into::into))
    }

    /// Returns the settings for a second attempt, if a call has failed because its bucket is in another region.
    fn redirected<T, E>(&self, response: &Result<T, SdkError<E>>) -> Option<aws_sdk_s3::config::Builder> {
        let region = other_region(response.as_ref().err()?.raw_response(), &self.region)?;
        Some(aws_sdk_s3::config::Builder::default().region(Region::new(region)))
    }

    /// Streams a file of at most 5 GiB to an object. S3 verifies and stores the base64 checksum `sha256`.
    ///
    /// # Errors
    /// PutObject fails, or the file cannot be read ([`CallErrorKind::Other`]).
    pub async fn put_file(
        &self,
        bucket: &str,
        key: &str,
        file: &Path,
        sha256: &str,
        encryption: &Encryption,
    ) -> CallResult<()> {
        let body = ByteStream::from_path(file).await.map_err(|error| CallError {
            kind: CallErrorKind::Other,
            action: "s3:PutObject".to_owned(),
            code: String::new(),
            message: format!("{} cannot be read: {error}", file.display()),
        })?;
        let call = self.put_object(bucket, key, encryption).checksum_sha256(sha256).body(body);
        call.send().await.map(drop).map_err(|error| self.failures.call("PutObject", &error))
    }

    /// Returns an object's metadata, or `None` if it does not exist.
    ///
    /// # Errors
    /// HeadObject fails.
    pub async fn stored(&self, bucket: &str, key: &str) -> CallResult<Option<Stored>> {
        let call = self.client.head_object().bucket(bucket).key(key).checksum_mode(ChecksumMode::Enabled);
        match call.send().await {
            Ok(found) => Ok(Some(Stored {
                bytes: found.content_length.and_then(|bytes| u64::try_from(bytes).ok()).unwrap_or_default(),
                sha256: found.checksum_sha256,
            })),
            Err(error) => unless_absent(self.failures.call("GetObject", &error), None),
        }
    }
}

/// Object metadata from HeadObject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stored {
    /// Size in bytes.
    pub bytes: u64,
    /// Base64 SHA-256, if the object was uploaded with one.
    pub sha256: Option<String>,
}

fn unless_absent<T>(error: CallError, absent: T) -> CallResult<T> {
    if error.kind == CallErrorKind::NotFound { Ok(absent) } else { Err(error) }
}

/// Returns the bucket's region if it differs from `own`. S3 returns 301 for most such requests, and 400 for a HEAD that
/// was signed for another region (aws/aws-sdk-ruby#1162, boto/botocore#1413).
fn other_region(response: Option<&HttpResponse>, own: &str) -> Option<String> {
    response?.headers().get(REGION_HEADER).filter(|region| *region != own).map(str::to_owned)
}

#[async_trait]
impl ObjectStore for S3Client {
    async fn content(&self, bucket: &str, key: &str, limit: u64) -> CallResult<Option<Vec<u8>>> {
        let call = || self.client.get_object().bucket(bucket).key(key);
        let mut response = call().send().await;
        if let Some(regional) = self.redirected(&response) {
            response = call().customize().config_override(regional).send().await;
        }
        let response = match response {
            Ok(response) => response,
            Err(error) => return unless_absent(self.failures.call("GetObject", &error), None),
        };
        if response.content_length.is_some_and(|length| length.unsigned_abs() > limit) {
            return Ok(None);
        }
        let content = response.body.collect().await.map_err(|error| CallError {
            kind: CallErrorKind::Transport,
            action: "s3:GetObject".to_owned(),
            code: String::new(),
            message: error.to_string(),
        })?;
        Ok(Some(content.to_vec()))
    }

    fn endpoint(&self) -> Option<&str> {
        self.endpoint.as_deref()
    }

    async fn bucket(&self, bucket: &str) -> CallResult<Option<String>> {
        match self.client.head_bucket().bucket(bucket).send().await {
            Ok(response) => Ok(Some(response.bucket_region.unwrap_or_default())),
            Err(error) => match other_region(error.raw_response(), &self.region) {
                Some(region) => Ok(Some(region)),
                None => Err(self.failures.call("ListBucket", &error)),
            },
        }
    }

    async fn bucket_policy(&self, bucket: &str) -> CallResult<Option<String>> {
        let call = || self.client.get_bucket_policy().bucket(bucket);
        let mut response = call().send().await;
        if let Some(regional) = self.redirected(&response) {
            response = call().customize().config_override(regional).send().await;
        }
        match response.map_err(|error| self.failures.call("GetBucketPolicy", &error)) {
            Err(error) if ["NoSuchBucketPolicy", "MethodNotAllowed"].contains(&error.code.as_str()) => Ok(None),
            response => Ok(response?.policy),
        }
    }

    async fn exists(&self, bucket: &str, key: &str) -> CallResult<bool> {
        match self.client.head_object().bucket(bucket).key(key).send().await {
            Ok(_) => Ok(true),
            Err(error) => unless_absent(self.failures.call("GetObject", &error), false),
        }
    }

    async fn put(&self, bucket: &str, key: &str, content: Vec<u8>, encryption: &Encryption) -> CallResult<()> {
        let body = ByteStream::from(content);
        let response = self.put_object(bucket, key, encryption).body(body).send().await;
        response.map(drop).map_err(|error| self.failures.call("PutObject", &error))
    }

    async fn delete(&self, bucket: &str, key: &str) -> CallResult<()> {
        match self.client.delete_object().bucket(bucket).key(key).send().await {
            Ok(_) => Ok(()),
            Err(error) => unless_absent(self.failures.call("DeleteObject", &error), ()),
        }
    }

    async fn keys(&self, bucket: &str, prefix: &str) -> CallResult<Vec<String>> {
        let mut pages = self.client.list_objects_v2().bucket(bucket).prefix(prefix).into_paginator().send();
        let mut keys = Vec::new();
        while let Some(page) = pages.next().await {
            let page = page.map_err(|error| self.failures.call("ListBucket", &error))?;
            keys.extend(page.contents.unwrap_or_default().into_iter().filter_map(|object| object.key));
        }
        Ok(keys)
    }

    async fn sizes(&self, bucket: &str, prefix: &str, limit: usize) -> CallResult<Vec<u64>> {
        let region = self.bucket(bucket).await?.unwrap_or_else(|| self.region.clone());
        let client = Client::from_conf(self.client.config().to_builder().region(Region::new(region)).build());
        let mut pages = client.list_objects_v2().bucket(bucket).prefix(prefix).into_paginator().send();
        let mut sizes = Vec::new();
        while sizes.len() < limit
            && let Some(page) = pages.next().await
        {
            let page = page.map_err(|error| self.failures.call("ListBucket", &error))?;
            sizes.extend(page.contents().iter().map(|object| object.size.unwrap_or_default().unsigned_abs()));
        }
        Ok(sizes)
    }
}
