//! Deterministic client request tokens. The same operation gets the same token in every run, so a rerun recognizes the
//! work of a run that was killed.
//!
//! A token is `starburst-OPERATION-CONTENT-BEFORE`. CONTENT is a digest of the stack and the request, and BEFORE is a
//! digest of the stack's previous state. A rerun compares CONTENT with the token of the newest stack event. BEFORE
//! ensures that AWS treats the same request as new after a rollback.
//!
//! Tokens appear in stack events, which many people can read. Anyone who knows the rest of a request could test
//! passwords against the digest, so it includes a revision number instead of the secrets. `machine::secrets` detects
//! the changes that the revision misses.

use sha2::{Digest, Sha256};

use crate::ports::{OnFailure, ParameterValue, StackRequest, TemplateSource};

/// Prefix of all the plugin's tokens.
const PREFIX: &str = "starburst";
/// Hexadecimal digits of each of the two digests: 96 bits.
const DIGITS: usize = 24;

/// Marks the token of a create whose success is later confirmed on the stack. Older plugins do not confirm creates.
pub const PENDING: &str = "-pending";
/// Marks the token of a short update that comes before the planned one.
pub const PREPARES: &str = "-prepare";

/// The API call that a token is for. Its name is part of the token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Call {
    /// CreateStack.
    Create,
    /// UpdateStack.
    Update,
    /// DeleteStack.
    Delete,
    /// CancelUpdateStack.
    Cancel,
    /// ContinueUpdateRollback.
    Continue,
    /// RollbackStack.
    Rollback,
}

impl Call {
    const fn word(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Update => "update",
            Self::Delete => "delete",
            Self::Cancel => "cancel",
            Self::Continue => "continue",
            Self::Rollback => "rollback",
        }
    }
}

/// Returns the hexadecimal SHA-256 of the parts, each prefixed with its length to keep them distinct.
#[must_use]
pub fn digest(parts: &[&[u8]]) -> String {
    let mut hasher = Sha256::new();
    for part in parts {
        hasher.update((part.len() as u64).to_be_bytes());
        hasher.update(part);
    }
    hex::encode(hasher.finalize())
}

/// Returns the hexadecimal SHA-256 of the content, as `sha256sum` prints it.
#[must_use]
pub fn sha256(content: &[u8]) -> String {
    hex::encode(Sha256::digest(content))
}

/// Returns the part of a token that identifies the request: everything except BEFORE.
///
/// `stack` is the name for a create and the ARN otherwise. `instance` identifies the client's state.
#[must_use]
pub fn content(call: Call, stack: &str, request: &[u8], instance: &str) -> String {
    let hex = digest(&[call.word().as_bytes(), stack.as_bytes(), request, instance.as_bytes()]);
    format!("{PREFIX}-{}-{}", call.word(), hex.get(..DIGITS).unwrap_or(&hex))
}

/// Returns the full token: 1 to 128 characters of `[a-zA-Z0-9][-a-zA-Z0-9]*`. `before` is the ID of the newest stack
/// event. For a create, it is the ARN of the deleted stack of the same name, or empty.
#[must_use]
pub fn token(content: &str, before: &str) -> String {
    let hex = digest(&[content.as_bytes(), before.as_bytes()]);
    format!("{content}-{}", hex.get(..DIGITS).unwrap_or(&hex))
}

/// Returns whether a token was derived from this [`content`].
#[must_use]
pub fn is_for(token: &str, content: &str) -> bool {
    !content.is_empty() && token.strip_prefix(content).is_some_and(|rest| rest.starts_with('-'))
}

/// Returns whether a token is one of the plugin's.
#[must_use]
pub fn is_ours(token: &str) -> bool {
    token.strip_prefix(PREFIX).is_some_and(|rest| rest.starts_with('-'))
}

/// Returns whether a token from any run of the plugin has this mark.
#[must_use]
pub fn is_marked(token: &str, mark: &str) -> bool {
    is_ours(token) && token.contains(&format!("{mark}-"))
}

/// Returns the name prefix of the change set that creates a stack. It identifies the owner and the client's state,
/// because the stack has no tags yet.
#[must_use]
pub fn first_change_set(stack: &str, owner: &str, instance: &str) -> String {
    content(Call::Create, stack, owner.as_bytes(), instance)
}

/// Returns whether a name is an update token. The plugin names its change sets after these tokens.
#[must_use]
pub fn is_update_token(name: &str) -> bool {
    name.strip_prefix(PREFIX).and_then(|rest| rest.strip_prefix("-update-")).is_some_and(|rest| rest.contains('-'))
}

/// Serializes a request for the digest, omitting secret values.
#[must_use]
pub fn request_bytes(request: &StackRequest) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut put = |part: &str| {
        bytes.extend_from_slice(&(part.len() as u64).to_be_bytes());
        bytes.extend_from_slice(part.as_bytes());
    };
    let (kind, template) = match &request.template {
        TemplateSource::Body(body) => ("body", body.as_str()),
        TemplateSource::Url(url) | TemplateSource::Hosted { url, .. } => ("url", url.as_str()),
        TemplateSource::Previous => ("previous", ""),
    };
    put(kind);
    put(template);
    for (name, value) in &request.parameters {
        let (kind, text) = match value {
            ParameterValue::Text(text) => ("text", text.as_str()),
            ParameterValue::Secret(_) => ("secret", ""),
            ParameterValue::Previous => ("previous", ""),
        };
        put(name);
        put(kind);
        put(text);
    }
    put("tags");
    for (key, value) in &request.tags {
        put(key);
        put(value);
    }
    put("options");
    request.capabilities.iter().for_each(|capability| put(capability));
    put(request.role_arn.as_deref().unwrap_or_default());
    request.notification_arns.iter().for_each(|arn| put(arn));
    put(request.policy_body.as_deref().unwrap_or_default());
    for trigger in &request.rollback_triggers {
        put(&trigger.arn);
        put(&trigger.kind);
    }
    put(&request.monitoring_minutes.map(|minutes| minutes.to_string()).unwrap_or_default());
    put(match request.on_failure {
        OnFailure::Rollback => "rollback",
        OnFailure::Keep => "keep",
        OnFailure::Delete => "delete",
    });
    put(if request.express { "express" } else { "standard" });
    if request.secrets_revision > 0 {
        put(&request.secrets_revision.to_string());
    }
    bytes
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn request(secret: &str) -> StackRequest {
        StackRequest {
            parameters: BTreeMap::from([("Password".to_owned(), ParameterValue::Secret(secret.to_owned()))]),
            capabilities: vec!["CAPABILITY_IAM".into()],
            ..StackRequest::new(TemplateSource::Body("{}".into()))
        }
    }

    #[test]
    fn a_token_is_one_that_aws_accepts_and_the_same_each_time() {
        let content = content(Call::Create, "analytics", &request_bytes(&request("s3cret")), "");
        let token = super::token(&content, "");
        assert_eq!(token, super::token(&content, ""));
        assert!(token.len() <= 128 && token.starts_with("starburst-create-"), "{token}");
        assert!(token.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'));
        assert!(!token.contains("s3cret"));
        assert!(is_for(&token, &content));
    }

    #[test]
    fn whatever_differs_gives_another_token() {
        let base = content(Call::Create, "a", &request_bytes(&request("x")), "");
        for other in [
            content(Call::Update, "a", &request_bytes(&request("x")), ""),
            content(Call::Create, "b", &request_bytes(&request("x")), ""),
            content(Call::Create, "a", &request_bytes(&request("x")), "second"),
            content(Call::Create, "a", &request_bytes(&StackRequest { secrets_revision: 1, ..request("x") }), ""),
        ] {
            assert_ne!(base, other);
            assert!(!is_for(&token(&other, ""), &base));
        }
        assert_ne!(token(&base, ""), token(&base, "event-1"));
        let mut tagged = request("x");
        tagged.tags.insert("team".into(), "data".into());
        assert_ne!(request_bytes(&tagged), request_bytes(&request("x")));
    }

    #[test]
    fn no_secret_can_be_guessed_from_a_token() {
        assert_eq!(request_bytes(&request("Summer2026")), request_bytes(&request("another one")));
    }

    #[test]
    fn digest_separates_its_parts() {
        assert_ne!(digest(&[b"ab", b"c"]), digest(&[b"a", b"bc"]));
        assert_eq!(digest(&[]).len(), 64);
    }
}
