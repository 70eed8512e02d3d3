//! Failures to gRPC errors. The code tells the engine whether anything may have happened; the text is for the user.

use prost::Message as _;
use prost_types::Any;
use starburst_core::cluster::{FailedApply, ReadCluster, is_wanted_before_updates};
use starburst_core::failure::{Client, Failure, FailureKind, Message};
use starburst_schema::codes::refused::CREDENTIALS;
use tonic::{Code, Status};

use super::encode::{Unknowns, encode};
use super::wire::{ErrorResourceInitFailed, status};

/// Returns the code of a failure. Only a mistake of the plugin leaves the state unknown to the engine.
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

/// Returns a failure after which the engine's state stays as it is.
pub fn status(failure: &Failure) -> Status {
    Status::new(code(failure.kind), failure.render(Client::Pulumi))
}

/// Returns a failure of `pulumi refresh` or `pulumi destroy`. Both use the provider's settings as the state has them,
/// so that renewed keys reach them by a run of the program alone.
pub fn without_program(failure: Failure, has_keys: bool, command: &str) -> Status {
    let is_old = has_keys && failure.code == &CREDENTIALS;
    let hint = format!(
        "`pulumi {command}` takes the keys of the provider from the state: after a change of `accessKey`, run `pulumi {command} \
         --run-program`"
    );
    status(&if is_old { failure.hint(Message::new(hint)) } else { failure })
}

/// Returns a failed create or update; what exists goes into the engine's state.
pub fn failed_apply(failed: &FailedApply) -> Status {
    let Some(partial) = &failed.partial else { return status(&failed.failure) };
    let text = failed.failure.render(Client::Pulumi);
    let properties = Some(encode(&partial.outputs, Unknowns::LeftOut));
    // The engine shows each reason as an error of its own.
    let reasons = vec![text.clone()];
    let details = ErrorResourceInitFailed {
        id: partial.id.clone(),
        properties,
        reasons,
        inputs: None,
        // The inputs stand among the outputs.
        refresh_before_update: is_wanted_before_updates(&partial.outputs.clone().into()),
    };
    partly(code(failed.failure.kind), text, &details)
}

/// Returns a cluster that was read while its stack is at work or failed; the engine's state has it, and the reason.
pub fn unfinished(found: &ReadCluster) -> Status {
    let text = found.unfinished.as_ref().map(|message| message.render(Client::Pulumi)).unwrap_or_default();
    let details = ErrorResourceInitFailed {
        id: found.id.clone(),
        properties: Some(encode(&found.outputs, Unknowns::LeftOut)),
        reasons: vec![text.clone()],
        inputs: Some(encode(&found.inputs, Unknowns::LeftOut)),
        refresh_before_update: is_wanted_before_updates(&found.inputs),
    };
    partly(Code::FailedPrecondition, text, &details)
}

/// Returns an error beside which the engine keeps the resource.
fn partly(code: Code, text: String, details: &ErrorResourceInitFailed) -> Status {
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
        let partial = Some(Applied { id: "arn:x".to_owned(), outputs: Value::Null, record: Default::default() });
        let status = failed_apply(&FailedApply { failure, partial });
        let envelope = status::Status::decode(status.details()).expect("details");
        let details = ErrorResourceInitFailed::decode(envelope.details[0].value.as_slice()).expect("a partial failure");
        assert_eq!(details.reasons.len(), 1);
        assert!(details.reasons[0].contains("hint: run it again"), "{:?}", details.reasons);
    }
}
