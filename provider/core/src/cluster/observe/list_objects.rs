//! Reads long lists back from S3.

use futures_util::future::join_all;
use starburst_schema::fields::catalogs::CATALOGS;

use crate::cluster::inputs::long_lists::{FILES, LISTS, object};
use crate::cluster::inputs::uploads;
use crate::failure::{Failure, Message};
use crate::ports::{CallErrorKind, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::MAX_LIST_BYTES;

/// Returns the stack with its long lists in place of their URIs. A list that was changed or deleted is left out, and
/// gets a message.
///
/// # Errors
/// A download failed.
pub async fn resolve(ports: Ports<'_>, stack: &Stack, version: u32) -> Result<(Stack, Vec<Message>), Failure> {
    let parameters =
        LISTS.iter().filter_map(|(field, _)| Some((*field, field.parameter?.name))).chain([(&CATALOGS, FILES)]);
    let objects = parameters
        .filter(|_| version > 0)
        .filter_map(|(field, name)| Some((field, name, object(stack.parameters.get(name)?)?)));
    let objects = Vec::from_iter(objects);
    let contents =
        join_all(objects.iter().map(|(.., (bucket, key))| ports.objects.content(bucket, key, MAX_LIST_BYTES as u64)))
            .await;
    let (mut resolved, mut problems) = (stack.clone(), Vec::new());
    for ((field, name, (bucket, key)), content) in objects.into_iter().zip(contents) {
        let (content, why) = match content {
            // Without the permission to list the bucket, S3 also denies the read of a deleted object.
            Err(error) if error.kind == CallErrorKind::Denied => (None, "was deleted, or s3:GetObject is denied"),
            other => (other.map_err(|error| from_call(&error))?, "was changed or deleted after its upload"),
        };
        if let Some(content) =
            content.filter(|content| key.ends_with(&format!("-{}.txt", uploads::content_digest(content))))
        {
            resolved.parameters.insert(name.to_owned(), String::from_utf8_lossy(&content).into_owned());
        } else {
            resolved.parameters.remove(name);
            problems.push(Message::of(field).text(format!(": s3://{bucket}/{key} {why}")));
        }
    }
    Ok((resolved, problems))
}
