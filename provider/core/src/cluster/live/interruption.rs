//! Cancellation helpers. When the client cancels, reads stop immediately instead of waiting for AWS.

use futures_util::FutureExt;
use starburst_schema::codes::observe::INTERRUPTED;

use crate::failure::{Failure, FailureKind, Message};
use crate::ports::{Ports, Progress, until_cancelled};

/// Runs reads that precede any change, and stops them if the client cancels.
///
/// # Errors
/// A read failed or the run was canceled.
pub fn unless_cancelled<T>(
    ports: Ports<'_>,
    reads: impl Future<Output = Result<T, Failure>> + Send,
) -> impl Future<Output = Result<T, Failure>> {
    until_cancelled(ports, reads).map(|result| {
        result.unwrap_or_else(|| Err(interrupted("the run was cancelled while reading from AWS; nothing was changed")))
    })
}

/// Returns the failure for a canceled run.
#[must_use]
pub fn interrupted(when: &str) -> Failure {
    Failure::new(FailureKind::Interrupted, &INTERRUPTED, Message::new(when))
}

/// Runs a step whose failure must not hide the operation's result. A failure or cancellation becomes a warning that
/// starts with `consequence`. Returns whether the step succeeded.
pub async fn or_warn(
    ports: Ports<'_>,
    consequence: &str,
    step: impl Future<Output = Result<(), Failure>> + Send,
) -> bool {
    let why = match until_cancelled(ports, step).await {
        Some(Ok(())) => return true,
        Some(Err(failure)) => failure.summary,
        None => Message::new("the run was cancelled"),
    };
    ports.progress.report(Progress::Warning(Message::new(format!("{consequence}: ")).then(why)));
    false
}
