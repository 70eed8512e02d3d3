//! Converts errors of AWS calls into failures for the user.

use starburst_schema::codes::{observe, refused};

use crate::failure::{Failure, FailureKind, Message};
use crate::path::Path;
use crate::ports::{CallError, CallErrorKind, NO_CREDENTIALS};

/// Converts a call error into a failure with a generic hint.
#[must_use]
pub fn from_call(error: &CallError) -> Failure {
    let (kind, code) = match error.kind {
        CallErrorKind::Throttled => (FailureKind::Unreachable, &observe::THROTTLED),
        CallErrorKind::Server | CallErrorKind::Transport => (FailureKind::Unreachable, &observe::UNREACHABLE),
        CallErrorKind::Denied => (FailureKind::Denied, &refused::DENIED),
        CallErrorKind::Credentials => (FailureKind::Denied, &refused::CREDENTIALS),
        CallErrorKind::NotFound => (FailureKind::Gone, &observe::GONE),
        CallErrorKind::AlreadyExists => (FailureKind::Refused, &refused::NAME_TAKEN),
        CallErrorKind::TokenReused => (FailureKind::Conflict, &refused::OPERATION_IN_PROGRESS),
        CallErrorKind::Capabilities => (FailureKind::Refused, &refused::CAPABILITIES),
        CallErrorKind::Limit => (FailureKind::Refused, &refused::LIMIT),
        CallErrorKind::Refused | CallErrorKind::Other => (FailureKind::Refused, &refused::REFUSED),
    };
    Failure::new(kind, code, Message::new(summary(error))).hint(hint(error))
}

/// Like [`from_call`], but prefixes the summary with `what`, such as "stack X could not be described".
#[must_use]
pub fn from_call_while(error: &CallError, what: &str) -> Failure {
    let mut failure = from_call(error);
    failure.summary = Message::new(format!("{what}: ")).then(failure.summary);
    failure
}

fn summary(error: &CallError) -> String {
    let detail = match (error.code.is_empty(), error.message.is_empty()) {
        (false, false) => format!("{}: {}", error.code, error.message),
        (true, false) => error.message.clone(),
        (false, true) => error.code.clone(),
        (true, true) => "no reason given".to_owned(),
    };
    match error.kind {
        CallErrorKind::Denied => format!("the caller may not perform {}: {detail}", error.action),
        CallErrorKind::Credentials if detail.contains(NO_CREDENTIALS) => format!("AWS cannot be called: {detail}"),
        CallErrorKind::Credentials => format!("{} did not accept the AWS credentials: {detail}", error.action),
        CallErrorKind::Transport => format!("{} got no response: {detail}", error.action),
        CallErrorKind::Server => format!("AWS failed in {}: {detail}", error.action),
        CallErrorKind::Throttled => format!("AWS throttles {}: {detail}", error.action),
        _ => format!("AWS refused {}: {detail}", error.action),
    }
}

fn hint(error: &CallError) -> Message {
    let text: String = match error.kind {
        CallErrorKind::Denied => format!("allow {} in a policy of the caller, or use other credentials", error.action),
        CallErrorKind::Credentials if error.message.contains(NO_CREDENTIALS) => {
            "set AWS_PROFILE to one of your profiles, and run `aws sso login` if it uses single sign-on; \
             `aws configure sso` creates a profile"
                .into()
        }
        CallErrorKind::Credentials => {
            "renew the credentials (`aws sts get-caller-identity` shows whether they work) and run the same command again"
                .into()
        }
        CallErrorKind::Transport if error.message.contains("Too many open files") => {
            "the limit on open files is too low: raise the limit with `ulimit -n`, or run with lower parallelism"
                .into()
        }
        CallErrorKind::Transport => {
            "check the region, the endpoint and the network from this machine; the region's name is part of the address"
                .into()
        }
        CallErrorKind::Server => "run the same command again in a few minutes".into(),
        CallErrorKind::Throttled => {
            return Message::new("run the same command again with lower parallelism, or raise ")
                .path(&Path::field("maxRetries"))
                .text(" of the provider");
        }
        CallErrorKind::NotFound => "the resource in the message does not exist in this account and region".into(),
        CallErrorKind::AlreadyExists => "choose another name, or import the existing resource".into(),
        CallErrorKind::TokenReused => "run the same command again to reread the stack".into(),
        CallErrorKind::Capabilities => "acknowledge the capability that AWS names".into(),
        CallErrorKind::Limit => {
            "remove what is not needed, or ask for a higher quota with `aws service-quotas request-service-quota-increase`"
                .into()
        }
        CallErrorKind::Refused | CallErrorKind::Other => {
            "fix the error that AWS reports and run the same command again; nothing was started".into()
        }
    };
    Message::new(text)
}

/// AWS messages for a stack whose status changed between two calls. Source: tests/fake/SPEC.md.
const STATUS_CONFLICTS: &[&str] = &[
    "can not be updated",
    "cannot be deleted while in status",
    "cannot be called from",
    "can only be called on any of",
    "is currently in a non-terminal",
];

/// Returns whether a call was rejected because the stack's status changed after it was read.
#[must_use]
pub fn is_status_conflict(error: &CallError) -> bool {
    STATUS_CONFLICTS.iter().any(|words| error.message.contains(words))
}

#[cfg(test)]
mod tests {
    use crate::failure::Client;
    use crate::stack::diagnosis::call_failure::*;

    fn error(kind: CallErrorKind) -> CallError {
        CallError { kind, action: "cloudformation:CreateStack".into(), code: "Code".into(), message: "words".into() }
    }

    #[test]
    fn each_kind_has_code_and_hint() {
        for (kind, number) in [
            (CallErrorKind::Throttled, 5002),
            (CallErrorKind::Denied, 2001),
            (CallErrorKind::Credentials, 2002),
            (CallErrorKind::NotFound, 5005),
            (CallErrorKind::AlreadyExists, 3002),
            (CallErrorKind::TokenReused, 3003),
            (CallErrorKind::Capabilities, 3006),
            (CallErrorKind::Limit, 3005),
            (CallErrorKind::Refused, 3001),
            (CallErrorKind::Server, 5001),
            (CallErrorKind::Transport, 5001),
            (CallErrorKind::Other, 3001),
        ] {
            let failure = from_call(&error(kind));
            assert_eq!(failure.code.number, number, "{kind:?}");
            let text = failure.render(Client::Pulumi);
            assert!(text.contains("cloudformation:CreateStack") && text.contains("words"), "{text}");
            assert!(!failure.hints.is_empty());
        }
    }

    #[test]
    fn summary_starts_with_the_failed_operation() {
        let failure = from_call_while(&error(CallErrorKind::Denied), "stack a could not be created");
        assert!(failure.summary.render(Client::Pulumi).starts_with("stack a could not be created: the caller may not"));
    }
}
