//! Finds the statements of a bucket policy that deny a write for its encryption. Anything that the plugin cannot
//! evaluate denies nothing. Source: IAM user guide, condition operators.

use serde_json::Value;
use wildmatch::WildMatch;

use crate::ports::Encryption;
use crate::template::expected::text;

const ALGORITHM: &str = "s3:x-amz-server-side-encryption";
const KEY: &str = "s3:x-amz-server-side-encryption-aws-kms-key-id";

/// Returns whether a policy is sure to deny everyone the write of this object.
pub fn denies(policy: &Value, object_arn: &str, encryption: &Encryption) -> bool {
    has_denial(policy, object_arn, |condition| holds(condition, encryption))
}

/// Returns whether a write without headers is denied, unless the bucket's default encryption supplies a KMS key.
pub fn needs_default_key(policy: &Value, object_arn: &str) -> bool {
    has_denial(policy, object_arn, |condition| {
        holds(condition, &Encryption::BucketDefault).or_else(|| holds(condition, &Encryption::Aes256))
    })
}

fn has_denial(policy: &Value, object_arn: &str, holds: impl Fn(Condition<'_>) -> Option<bool>) -> bool {
    items(&policy["Statement"]).iter().any(|statement| {
        let principal = &statement["Principal"];
        statement["Effect"] == "Deny"
            && (principal == "*" || texts(&principal["AWS"]).any(|one| one == "*"))
            && texts(&statement["Action"])
                .any(|action| WildMatch::new_case_insensitive(&action).matches("s3:PutObject"))
            && texts(&statement["Resource"]).any(|resource| WildMatch::new(&resource).matches(object_arn))
            && conditions(statement).next().is_some()
            && conditions(statement).all(|condition| holds(condition) == Some(true))
    })
}

/// Returns the ARNs of the KMS keys that a policy names.
pub fn keys(policy: &Value) -> impl Iterator<Item = String> {
    let all = items(&policy["Statement"]).iter().flat_map(conditions);
    let values = all.filter(|(_, key, _)| key.eq_ignore_ascii_case(KEY)).flat_map(|(.., values)| texts(values));
    values.filter(|arn| arn.starts_with("arn:") && !arn.contains('*'))
}

/// An operator, a condition key and its values.
type Condition<'a> = (&'a str, &'a str, &'a Value);

fn conditions(statement: &Value) -> impl Iterator<Item = Condition<'_>> {
    statement["Condition"].as_object().into_iter().flatten().flat_map(|(operator, keys)| {
        keys.as_object().into_iter().flatten().map(move |(key, values)| (operator.as_str(), key.as_str(), values))
    })
}

fn holds((operator, key, values): Condition<'_>, encryption: &Encryption) -> Option<bool> {
    let sent = match key.to_lowercase().as_str() {
        ALGORITHM => encryption.algorithm(),
        KEY if *encryption == Encryption::Aes256 => None,
        // S3 may fill in the bucket's default key, or the key of an alias.
        KEY => Some(encryption.key().filter(|arn| arn.contains(":key/"))?),
        _ => return None,
    };
    if texts(values).any(|value| value.contains("${")) {
        return None;
    }
    let is_equal = || texts(values).any(|value| sent == Some(&value));
    let is_like = || sent.is_some_and(|sent| texts(values).any(|value| WildMatch::new(&value).matches(sent)));
    let result = match operator.trim_end_matches("IfExists") {
        "Null" => texts(values).any(|value| value == sent.is_none().to_string()),
        "StringEquals" => is_equal(),
        "StringNotEquals" => !is_equal(),
        "StringLike" | "ArnLike" | "ArnEquals" => is_like(),
        "StringNotLike" | "ArnNotLike" | "ArnNotEquals" => !is_like(),
        _ => return None,
    };
    Some(result || operator.ends_with("IfExists") && sent.is_none())
}

/// A policy may have one value in place of a list.
fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

fn texts(value: &Value) -> impl Iterator<Item = String> {
    items(value).iter().map(text)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_sure_denial_counts() {
        let [key, other] = ["arn:aws:kms:r:1:key/a", "arn:aws:kms:r:1:key/b"];
        let sent =
            [None, Some("AES256"), Some(key), Some(other)].map(|value| Encryption::new(value.map(str::to_owned)));
        for (condition, denied) in [
            (json!({ "Null": { ALGORITHM: true } }), [true, false, false, false]),
            (json!({ "StringNotEquals": { ALGORITHM: "AES256" } }), [true, false, true, true]),
            (
                json!({ "StringNotEquals": { ALGORITHM: ["aws:kms"] }, "Null": { ALGORITHM: "false" } }),
                [false, true, false, false],
            ),
            (json!({ "Null": { KEY: true } }), [false, true, false, false]),
            (json!({ "ArnNotEqualsIfExists": { KEY: key } }), [false, true, false, true]),
            (json!({ "StringNotLike": { KEY: "arn:aws:kms:r:*" } }), [false, true, false, false]),
            (json!({ "Null": { ALGORITHM: "true" }, "ArnNotLike": { "aws:PrincipalArn": "x" } }), [false; 4]),
            (json!({ "Bool": { "aws:SecureTransport": "false" } }), [false; 4]),
        ] {
            let policy = json!({ "Statement": {
                "Effect": "Deny", "Principal": { "AWS": "*" }, "Action": "s3:Put*", "Resource": "arn:aws:s3:::b/data/*",
                "Condition": condition,
            } });
            assert_eq!(sent.each_ref().map(|one| denies(&policy, "arn:aws:s3:::b/data/x", one)), denied, "{condition}");
            assert_eq!(
                needs_default_key(&policy, "arn:aws:s3:::b/data/x"),
                denied[0] || condition.to_string().contains(KEY),
                "{condition}"
            );
            assert!(!sent.iter().any(|one| denies(&policy, "arn:aws:s3:::b/logs/x", one)));
        }
    }
}
