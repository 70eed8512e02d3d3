//! Uploads local files and folders to S3. Each is packed deterministically, named by its digest and uploaded once.

use std::collections::BTreeMap;

use starburst_schema::codes::input::BUCKET_FOR_ASSETS;
use starburst_schema::format::s3_parts;
use starburst_schema::{FIELDS, Field, Kind, fields};

use crate::cluster::api::Settings;
use crate::cluster::custom_template::{Source, url_of};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::local_files::{local_entries, unreadable};
use crate::cluster::inputs::parameters::{Uploaded, scalar};
use crate::cluster::inputs::uploads::{self, bucket, content_digest, prefix};
use crate::cluster::observe::facts::Facts;
use crate::failure::{Failure, Message, Violation};
use crate::path::Path;
use crate::ports::{CallErrorKind, LocalEntry, Ports, TemplateSource};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::{MAX_BODY_BYTES, UPLOAD_DIGEST_LENGTH, VERSION};
use crate::value::{FileSource, FileValue, Value};

/// A file or folder, ready to be uploaded.
struct Packed {
    path: Path,
    key: String,
    content: Vec<u8>,
}

/// Selects the files to upload. URIs are computed in every case.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Upload {
    /// Upload everything that is not in the bucket yet.
    Yes,
    /// Upload only the template, which CloudFormation reads for a change set preview.
    Template,
    /// Upload nothing, as in a normal preview.
    No,
}

/// The inputs and uploads of the last run.
#[derive(Clone, Copy)]
pub struct Before<'a> {
    /// The inputs of the last run.
    pub inputs: &'a Inputs,
    /// URIs by the path of their field.
    pub uploaded: &'a BTreeMap<String, String>,
}

impl<'a> Before<'a> {
    /// Returns the previous URI of an unchanged file, so that a difference in packing does not affect nodes.
    fn kept(&self, field: &Field, inputs: &Inputs, bucket: &str) -> Option<&'a String> {
        let hash = |inputs: &Inputs| match inputs.written(field).peeled() {
            Value::File(file) if !file.hash.is_empty() => Some(file.hash.clone()),
            _ => None,
        };
        let uri = self.uploaded.get(field.path).filter(|uri| uri.starts_with(&format!("s3://{bucket}/")))?;
        hash(inputs).filter(|hash_of| hash(self.inputs).as_ref() == Some(hash_of)).map(|_| uri)
    }
}

/// Uploads an unchanged file again if it has left the bucket. It must keep its name, or the nodes would be replaced.
async fn restore(ports: Ports<'_>, inputs: &Inputs, field: &Field, uri: &str) -> Result<(), Failure> {
    let value = inputs.written(field);
    let (path, (bucket, key)) = (Path::from(field), s3_parts(uri).unwrap_or_default());
    if ports.objects.exists(bucket, key).await.map_err(|error| from_call(&error))? {
        return Ok(());
    }
    let mut forms = Vec::from_iter(local_entries(ports, &path, value).await?);
    // Earlier plugins uploaded the files exactly as they were on disk.
    if let Value::File(FileValue { source: Some(FileSource::Path(local)), .. }) = value.peeled() {
        forms.extend(ports.files.raw_entries(local).await);
    }
    let mut contents = forms.into_iter().filter_map(|entries| content_of(ports, field, entries).ok());
    let content = contents.find(|content| key.contains(&content_digest(content))).ok_or_else(|| {
        unreadable(&path, &format!("{uri} was deleted, and the local files no longer have the same bytes"))
            .hint(Message::new("restore that object, or edit a file so that new nodes get a new upload"))
    })?;
    put(ports, inputs, bucket, key, content).await
}

/// Returns the S3 URI of each local file and folder in the inputs. With [`Upload::Yes`], uploads the missing ones.
///
/// # Errors
/// A file cannot be read or uploaded. Nothing else has been changed at that point.
pub async fn places(
    ports: Ports<'_>,
    inputs: &Inputs,
    before: Option<Before<'_>>,
    (bucket, prefix): (Option<&str>, &str),
    upload: Upload,
) -> Result<Uploaded, Failure> {
    let mut uploaded = Uploaded::new();
    for field in FIELDS.iter().filter(|field| matches!(field.kind, Kind::File | Kind::Folder)) {
        if let (Some(before), Some(bucket)) = (before, bucket)
            && let Some(uri) = before.kept(field, inputs, bucket)
        {
            if upload == Upload::Yes {
                restore(ports, inputs, field, uri).await?;
            }
            uploaded.insert(Path::from(*field), uri.clone());
            continue;
        }
        let Some(packed) = pack(ports, field, inputs.written(field), prefix).await? else { continue };
        let Some(bucket) = bucket else {
            return Err(unreadable(&packed.path, "there is no bucket to upload it to"));
        };
        if upload == Upload::Yes {
            store(ports, inputs, bucket, &packed.key, packed.content).await?;
        }
        uploaded.insert(packed.path, format!("s3://{bucket}/{}", packed.key));
    }
    Ok(uploaded)
}

/// Uploads an object unless it exists. An existing object may have been modified, so its readers verify it.
async fn store(ports: Ports<'_>, inputs: &Inputs, bucket: &str, key: &str, content: Vec<u8>) -> Result<(), Failure> {
    let there = ports.objects.exists(bucket, key).await.map_err(|error| from_call(&error))?;
    if there { Ok(()) } else { put(ports, inputs, bucket, key, content).await }
}

/// Uploads an object with the cluster's encryption.
pub async fn put(ports: Ports<'_>, inputs: &Inputs, bucket: &str, key: &str, content: Vec<u8>) -> Result<(), Failure> {
    ports.objects.put(bucket, key, content, &inputs.encryption()).await.map_err(|error| {
        let hint = Message::new("if a policy demands encryption, check ").field(&fields::s3::SERVER_SIDE_ENCRYPTION);
        if error.kind == CallErrorKind::Denied { from_call(&error).hint(hint) } else { from_call(&error) }
    })
}

/// Returns whether the plugin wrote this object, based on the digest at the end of its name. Table data may be stored
/// under the same prefix.
#[must_use]
pub fn is_asset(key: &str, prefix: &str) -> bool {
    let name = key.strip_prefix(prefix).filter(|name| !name.contains('/')).unwrap_or_default();
    let (_, digest) = name.split('.').next().unwrap_or_default().rsplit_once('-').unwrap_or_default();
    digest.len() == UPLOAD_DIGEST_LENGTH && digest.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Returns the inputs that name an upload of the cluster `owner` by its URI, as after an import, each with its key.
pub fn named_uploads(inputs: &Inputs, owner: &Inputs) -> Vec<(&'static Field, String)> {
    let (own_bucket, prefix) = (bucket(owner).unwrap_or_default(), format!("{}/", prefix(owner)));
    let upload = |field: &'static Field| {
        let uri = scalar(inputs.written(field))?;
        let (bucket, key) = s3_parts(&uri)?;
        (bucket == own_bucket && is_asset(key, &prefix)).then(|| (field, key.to_owned()))
    };
    FIELDS.iter().copied().filter_map(upload).collect()
}

/// Name prefix of uploaded copies of the bundled template.
pub const TEMPLATE: &str = "joint-template-";

/// Returns the source of a custom template for the request. A body that is too large to send inline is stored in
/// the bucket, named by its digest.
///
/// # Errors
/// The upload failed.
pub async fn custom_template(
    ports: Ports<'_>,
    inputs: &Inputs,
    facts: &Facts,
    upload: Upload,
) -> Result<Option<TemplateSource>, Failure> {
    let Some(own) = &facts.custom_template else { return Ok(None) };
    let source = match &own.source {
        Source::Current => TemplateSource::Previous,
        Source::Url(url) => match own.pinned.clone() {
            Some(text) => TemplateSource::Hosted { url: url.clone(), text },
            None => TemplateSource::Url(url.clone()),
        },
        Source::Body(body) if body.len() <= MAX_BODY_BYTES => TemplateSource::Body(body.clone()),
        Source::Body(body) => {
            let bucket = inputs.text(&fields::stack::ASSET_BUCKET).unwrap_or_default();
            let key = format!("{}/template-{}", prefix(inputs), content_digest(body.as_bytes()));
            if upload != Upload::No {
                put(ports, inputs, &bucket, &key, body.clone().into_bytes()).await?;
            }
            TemplateSource::Hosted { url: url_of(&bucket, &ports.identity.region(), &key), text: body.clone() }
        }
    };
    Ok(Some(source))
}

/// Returns the source of the bundled template with this text. [`put_template`] uploads it.
pub fn bundled_template(ports: Ports<'_>, settings: &Settings, inputs: &Inputs, text: String) -> TemplateSource {
    let (bucket, key) = (bucket(inputs).unwrap_or_default(), template_key(inputs, &text));
    // MiniStack reads templates only from its own endpoint.
    let url = match ports.objects.endpoint().filter(|_| settings.basic_resources) {
        Some(endpoint) => format!("{}/{bucket}/{key}", endpoint.trim_end_matches('/')),
        None => url_of(&bucket, &ports.identity.region(), &key),
    };
    TemplateSource::Hosted { url, text }
}

/// Uploads the bundled template, even if it exists: an object that somebody has changed would block every update.
///
/// # Errors
/// There is no bucket, or the upload failed.
pub async fn put_template(ports: Ports<'_>, inputs: &Inputs, text: &str) -> Result<(), Failure> {
    let bucket = bucket(inputs).ok_or_else(|| Failure::invalid(vec![needs_bucket("there is none to use")]))?;
    put(ports, inputs, &bucket, &template_key(inputs, text), text.into()).await
}

fn template_key(inputs: &Inputs, text: &str) -> String {
    format!("{}/{TEMPLATE}{VERSION}-{}.json", prefix(inputs), content_digest(text.as_bytes()))
}

/// Returns the error of a cluster without a bucket for its template.
pub fn needs_bucket(why: &str) -> Violation {
    Violation::error(
        &BUCKET_FOR_ASSETS,
        Path::from(&fields::stack::ASSET_BUCKET),
        Message::new(format!("CloudFormation reads the cluster's template from a bucket, but {why}")),
        Message::new("set it to a writable bucket of Amazon S3 in the cluster's region"),
    )
}

async fn pack(ports: Ports<'_>, field: &Field, value: &Value, prefix: &str) -> Result<Option<Packed>, Failure> {
    let path = Path::from(field);
    let Some(entries) = local_entries(ports, &path, value).await? else { return Ok(None) };
    let content = content_of(ports, field, entries).map_err(|why| unreadable(&path, &why))?;
    Ok(Some(Packed { path, key: key_of(prefix, field, &content), content }))
}

fn content_of(ports: Ports<'_>, field: &Field, entries: Vec<LocalEntry>) -> Result<Vec<u8>, String> {
    match field.kind {
        Kind::Folder => ports.files.pack(&entries),
        _ => Ok(entries.into_iter().next().map(|entry| entry.content).unwrap_or_default()),
    }
}

/// Returns the key of a local file or folder with this content.
pub fn key_of(prefix: &str, field: &Field, content: &[u8]) -> String {
    uploads::key(prefix, field, &content_digest(content))
}

#[cfg(test)]
mod tests {
    use crate::cluster::request::assets::{content_digest, is_asset};

    #[test]
    fn unrelated_objects_are_not_assets() {
        let digest = content_digest(b"x");
        for name in [format!("template-{digest}"), format!("joint-template-3-{digest}.yaml"), format!("a-{digest}.zip")]
        {
            assert!(is_asset(&format!("starburst/a/{name}"), "starburst/a/"), "{name}");
        }
        for key in ["starburst/a/sales/part-0.parquet", "starburst/a/orders.csv", "starburst/a/", "other"] {
            assert!(!is_asset(key, "starburst/a/"), "{key}");
        }
        assert!(!is_asset(&format!("starburst/a/sales/part-{digest}.parquet"), "starburst/a/"));
    }
}
