//! What long runs print. A test keeps it, so that it is shown only if the test fails.

use std::cell::RefCell;
use std::io::Write as _;

thread_local! {
    static KEPT: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Prints a line, or keeps it if this thread is within [`kept`].
pub fn say(line: String) {
    KEPT.with_borrow_mut(|kept| match kept {
        Some(lines) => lines.push(line),
        // The work goes on if the terminal is gone: it may be the removal of a cluster.
        None => drop(writeln!(std::io::stdout(), "{line}")),
    });
}

/// Returns the result of a function and what it said.
pub fn kept<T>(run: impl FnOnce() -> T) -> (T, String) {
    KEPT.set(Some(Vec::new()));
    let result = run();
    (result, KEPT.take().unwrap_or_default().join("\n"))
}
