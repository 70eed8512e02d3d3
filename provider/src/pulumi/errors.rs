//! Converts failures to gRPC errors. The engine infers from the code whether the resource may have changed, and shows
//! the message to the user.

use prost::Message as _;
use prost_types::Any;
use starburst_core::cluster::{FailedApply, ReadCluster, is_wanted_before_updates};
use starburst_core::failure::{Client, Failure, FailureKind, Message};
use starburst_schema::codes::refused::{ACCOUNT_NOT_ALLOWED, CREDENTIALS, OTHER_REGION};
use tonic::{Code, Status};

use super::encode::{Unknowns, encode};
use super::wire::{ErrorResourceInitFailed, status};

/// Returns the gRPC code for a failure. Only a plugin bug makes the engine treat the resource's state as unknown.
fn code(kind: FailureKind) -> Code {
    match kind {
        FailureKind::Invalid => Code::InvalidArgument,
        FailureKind::Denied => Code::PermissionDenied,
        FailureKind::Refused | FailureKind::Stuck => Code::FailedPrecondition,
        FailureKind::Conflict | FailureKind::RolledBack => Code::Aborted,
        FailureKind::Interrupted => Code::Cancelled,
        FailureKind::TimedOut => Code::DeadlineExceeded,
        FailureKind::Unreachable => Code::Unavailable,
        FailureKind::Gone => Code::NotFound,
        FailureKind::Bug => Code::Internal,
    }
}

/// Converts a failure to an error that leaves the engine's state unchanged.
pub fn status(failure: &Failure) -> Status {
    Status::new(code(failure.kind), failure.render(Client::Pulumi))
}

/// Converts a failure of `pulumi refresh` or `pulumi destroy`. Both read the provider settings from the state, so they
/// only see new ones if they run the program.
pub fn without_program(failure: Failure, has_keys: bool, command: &str) -> Status {
    let (what, setting) = match failure.code {
        code if has_keys && *code == CREDENTIALS => ("credentials", "`accessKey`"),
        code if [&ACCOUNT_NOT_ALLOWED, &OTHER_REGION].contains(&code) => ("settings", "them"),
        _ => return status(&failure),
    };
    status(&failure.hint(Message::new(format!(
        "`pulumi {command}` reads the provider's {what} from the state: after changing {setting}, run \
         `pulumi {command} --run-program`"
    ))))
}

/// Converts a failed create or update. A partial result is saved in the engine's state.
pub fn failed_apply(failed: &FailedApply) -> Status {
    let Some(partial) = &failed.partial else { return status(&failed.failure) };
    let text = failed.failure.render(Client::Pulumi);
    let properties = Some(encode(&partial.outputs, Unknowns::LeftOut));
    // The engine shows each reason as a separate error.
    let reasons = vec![text.clone()];
    let details = ErrorResourceInitFailed {
        id: partial.id.clone(),
        properties,
        reasons,
        inputs: None,
        // The outputs include the inputs.
        refresh_before_update: is_wanted_before_updates(&partial.outputs.clone().into()),
    };
    partial_failure(code(failed.failure.kind), text, &details)
}

/// Reports a read that found the stack in progress or failed. The engine saves the cluster along with the reason.
pub fn unfinished(found: &ReadCluster) -> Status {
    let text = found.unfinished.as_ref().map(|message| message.render(Client::Pulumi)).unwrap_or_default();
    let details = ErrorResourceInitFailed {
        id: found.id.clone(),
        properties: Some(encode(&found.outputs, Unknowns::LeftOut)),
        reasons: vec![text.clone()],
        inputs: Some(encode(&found.inputs, Unknowns::LeftOut)),
        refresh_before_update: is_wanted_before_updates(&found.inputs),
    };
    partial_failure(Code::FailedPrecondition, text, &details)
}

/// Builds a partial failure: the engine reports the error but keeps the resource in its state.
fn partial_failure(code: Code, text: String, details: &ErrorResourceInitFailed) -> Status {
    let envelope = status::Status {
        code: code as i32,
        message: text.clone(),
        details: vec![Any {
            type_url: "type.googleapis.com/pulumirpc.ErrorResourceInitFailed".to_owned(),
            value: details.encode_to_vec(),
        }],
    };
    Status::with_details(code, text, envelope.encode_to_vec().into())
}

#[cfg(test)]
mod tests {
    use starburst_core::cluster::Applied;
    use starburst_core::value::Value;
    use starburst_schema::codes::observe::TIMED_OUT;

    use super::*;

    #[test]
    fn a_failure_is_one_reason_however_many_lines_it_has() {
        let failure =
            Failure::new(FailureKind::TimedOut, &TIMED_OUT, Message::new("the stack was not updated in time"))
                .hint(Message::new("run it again"));
        let partial = Some(Applied { id: "arn:x".to_owned(), outputs: Value::Null, private_state: Default::default() });
        let status = failed_apply(&FailedApply { failure, partial });
        let envelope = status::Status::decode(status.details()).expect("details");
        let details = ErrorResourceInitFailed::decode(envelope.details[0].value.as_slice()).expect("a partial failure");
        assert_eq!(details.reasons.len(), 1);
        assert!(details.reasons[0].contains("hint: run it again"), "{:?}", details.reasons);
    }
}
