//! Writes responses as XML. Lists become `member` or `item` elements; nulls are left out.

use crate::error::ApiError;
use crate::intrinsics::text;
use serde_json::Value;
use std::fmt::Write as _;

fn escape(raw: &str) -> String {
    let mut out = String::with_capacity(raw.len());
    // Responses contain the node script, and iterators are slow in a debug build.
    let (bytes, mut copied, mut at) = (raw.as_bytes(), 0, 0);
    while at < bytes.len() {
        at += 1;
        let replacement = match bytes[at - 1] {
            b'&' => "&amp;",
            b'<' => "&lt;",
            b'>' => "&gt;",
            b'\r' => "&#xD;",
            b'\n' | b'\t' | b' '.. => continue,
            _ => "?",
        };
        out.push_str(&raw[copied..at - 1]);
        out.push_str(replacement);
        copied = at;
    }
    out + &raw[copied..]
}

fn element(out: &mut String, name: &str, value: &Value, item: &str) {
    match value {
        Value::Null => {}
        Value::Array(items) => {
            let _ = write!(out, "<{name}>");
            for one in items {
                element(out, item, one, item);
            }
            let _ = write!(out, "</{name}>");
        }
        Value::Object(map) => {
            let _ = write!(out, "<{name}>");
            for (key, inner) in map {
                element(out, key, inner, item);
            }
            let _ = write!(out, "</{name}>");
        }
        scalar => {
            let _ = write!(out, "<{name}>{}</{name}>", escape(&text(scalar)));
        }
    }
}

fn members(value: &Value, item: &str) -> String {
    let mut out = String::new();
    for (key, inner) in value.as_object().into_iter().flatten() {
        element(&mut out, key, inner, item);
    }
    out
}

/// Returns the response of a Query service other than EC2.
#[must_use]
pub fn query(action: &str, namespace: &str, answer: &Value, request: &str) -> String {
    format!(
        "<{action}Response xmlns=\"{namespace}\"><{action}Result>{}</{action}Result><ResponseMetadata><RequestId>{request}</RequestId></ResponseMetadata></{action}Response>",
        members(answer, "member")
    )
}

/// Returns the error of a Query service other than EC2.
#[must_use]
pub fn query_error(error: &ApiError, namespace: &str, request: &str) -> String {
    let who = if error.status >= 500 { "Receiver" } else { "Sender" };
    format!(
        "<ErrorResponse xmlns=\"{namespace}\"><Error><Type>{who}</Type><Code>{}</Code><Message>{}</Message></Error><RequestId>{request}</RequestId></ErrorResponse>",
        escape(&error.code),
        escape(&error.message)
    )
}

/// Returns the response of a REST service.
#[must_use]
pub fn rest(root: &str, answer: &Value) -> String {
    let item = match root {
        "ListHostedZonesByVPCResponse" => "HostedZoneSummary",
        "ListResourceRecordSetsResponse" => "ResourceRecordSet",
        _ => "member",
    };
    format!("<{root}>{}</{root}>", members(answer, item))
}

/// Returns an EC2 response.
#[must_use]
pub fn ec2(action: &str, answer: &Value, request: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<{action}Response xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"><requestId>{request}</requestId>{}</{action}Response>",
        members(answer, "item")
    )
}

/// Returns an EC2 error.
#[must_use]
pub fn ec2_error(error: &ApiError, request: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<Response><Errors><Error><Code>{}</Code><Message>{}</Message></Error></Errors><RequestID>{request}</RequestID></Response>",
        escape(&error.code),
        escape(&error.message)
    )
}

/// Returns an S3 error.
#[must_use]
pub fn s3_error(error: &ApiError, request: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<Error><Code>{}</Code><Message>{}</Message><RequestId>{request}</RequestId></Error>",
        escape(&error.code),
        escape(&error.message)
    )
}

/// Returns a ListObjectsV2 response.
#[must_use]
pub fn s3_list(bucket: &str, prefix: &str, most: usize, cut: bool, next: Option<&str>, contents: &[Value]) -> String {
    let mut out = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Name>{}</Name><Prefix>{}</Prefix><KeyCount>{}</KeyCount><MaxKeys>{most}</MaxKeys><IsTruncated>{cut}</IsTruncated>",
        escape(bucket),
        escape(prefix),
        contents.len()
    );
    if let Some(next) = next {
        let _ = write!(out, "<NextContinuationToken>{}</NextContinuationToken>", escape(next));
    }
    for one in contents {
        element(&mut out, "Contents", one, "item");
    }
    out.push_str("</ListBucketResult>");
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn trees_become_elements() {
        let answer = json!({ "A": [1, { "B": "<&>" }], "C": null, "D": [] });
        let text = query("Do", "ns", &answer, "r");
        assert!(text.contains("<A><member>1</member><member><B>&lt;&amp;&gt;</B></member></A><D></D>"), "{text}");
        assert!(!text.contains("<C>"));
    }
}
