//! A prerequisite that this machine does not have, as a value that a test can tell from a failure.
//! It must not decide whether a test may be skipped; that is said where the test stands.

use std::cell::Cell;
use std::fmt;

use anyhow::Result;

/// A program or a feature of the machine that is needed and not there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Missing(String);

impl Missing {
    /// Says that `what` is needed, as a person would look for it (`go`, `node`), and why or how to get it.
    pub fn new(what: impl Into<String>, why: impl Into<String>) -> Self {
        Self(format!("this needs {}: {}", what.into(), why.into()))
    }

    /// Gives any other reason not to run, as a sentence.
    pub fn because(reason: impl Into<String>) -> Self {
        Self(reason.into())
    }
}

impl fmt::Display for Missing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Missing {}

/// Returns the line `SKIPPED name: reason` when the error says that a prerequisite is missing; none for every other
/// error, which is a failure of the test.
pub fn skipped(name: &str, error: &anyhow::Error) -> Option<String> {
    cause(error).map(|missing| format!("SKIPPED {name}: {missing}"))
}

fn cause(error: &anyhow::Error) -> Option<&Missing> {
    error.chain().find_map(|cause| cause.downcast_ref())
}

thread_local! {
    static SKIPPED: Cell<Option<Missing>> = const { Cell::new(None) };
}

/// Returns the result of a test that may be skipped. A missing prerequisite is no error: the runner gets it from
/// [`take_skipped`].
pub fn or_skip(result: Result<()>) -> Result<()> {
    let Some(missing) = result.as_ref().err().and_then(cause) else { return result };
    SKIPPED.set(Some(missing.clone()));
    Ok(())
}

/// Returns why the test on this thread was skipped, wholly or in part.
pub fn take_skipped() -> Option<Missing> {
    SKIPPED.take()
}

#[cfg(test)]
mod tests {
    use super::*;
    use anyhow::Context;

    #[test]
    fn a_missing_tool_is_recognised_below_other_context() {
        let error = Err::<(), _>(Missing::new("go", "it builds the client")).context("preparing").unwrap_err();
        assert_eq!(
            skipped("lifecycle", &error).as_deref(),
            Some("SKIPPED lifecycle: this needs go: it builds the client")
        );
    }

    #[test]
    fn any_other_error_is_not_a_reason_to_skip() {
        assert_eq!(skipped("lifecycle", &anyhow::anyhow!("disk full")), None);
    }
}
