//! What becomes of reads when the client cancels: they end at once, however long AWS takes to answer.

use starburst_schema::codes::observe::INTERRUPTED;

use crate::failure::{Failure, FailureKind, Message};
use crate::ports::{Ports, Progress, until_cancelled};

/// Returns what reads answer before anything is changed.
///
/// # Errors
/// Theirs, and the cancellation.
pub async fn unless_cancelled<T>(
    ports: Ports<'_>,
    reads: impl Future<Output = Result<T, Failure>> + Send,
) -> Result<T, Failure> {
    until_cancelled(ports, reads)
        .await
        .unwrap_or_else(|| Err(interrupted("the run was cancelled while AWS was read; nothing was changed")))
}

/// Returns the failure of a run that was cancelled.
#[must_use]
pub fn interrupted(when: &str) -> Failure {
    Failure::new(FailureKind::Interrupted, &INTERRUPTED, Message::new(when))
}

/// Runs a step whose failure must not hide how the operation ended. A failure or a cancellation is a warning that begins
/// with `consequence`. Returns whether the step went well.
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
