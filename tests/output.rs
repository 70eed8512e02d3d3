//! Output of long runs. Tests capture it and show it only on failure.

use std::cell::RefCell;
use std::io::Write as _;

thread_local! {
    static KEPT: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Prints a line, or captures it if this thread is inside [`kept`].
pub fn say(line: String) {
    KEPT.with_borrow_mut(|kept| match kept {
        Some(lines) => lines.push(line),
        // Ignore a closed terminal: a cluster may still have to be deleted.
        None => drop(writeln!(std::io::stdout(), "{line}")),
    });
}

/// Runs a function and returns its result and captured output. Calls can be nested.
pub fn kept<T>(run: impl FnOnce() -> T) -> (T, String) {
    let outer = KEPT.replace(Some(Vec::new()));
    let result = run();
    (result, KEPT.replace(outer).unwrap_or_default().join("\n"))
}
