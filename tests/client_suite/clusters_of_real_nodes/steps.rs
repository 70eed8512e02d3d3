//! Named steps of a test, which share its cluster. A cluster takes minutes to boot, so a failed step does not stop the
//! later ones. `.ci/slow TEST --step NAME` runs one alone. It finds the names in the source, so they must
//! be literals.

use std::cell::RefCell;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Result, anyhow, ensure};
use real_clients::place;
use starburst_tests::real::machine;

thread_local! {
    /// Each test has its own thread.
    static CURRENT: RefCell<Steps> = RefCell::default();
}

#[derive(Default)]
struct Steps {
    /// The test's working folder, and the folder that keeps the logs of its failures.
    base: PathBuf,
    kept: PathBuf,
    selected: Option<String>,
    seen: Vec<String>,
    failures: Vec<String>,
}

/// Runs a test. It fails if its body or one of its steps does.
pub fn run(test: &str, base: &Path, body: impl FnOnce() -> Result<()>) -> Result<()> {
    let kept = place::target().join("failed").join(test.replace("::", "-"));
    run_with(
        Steps { base: base.into(), kept, selected: std::env::var("STARBURST_STEP").ok(), ..Steps::default() },
        body,
    )
}

fn run_with(steps: Steps, body: impl FnOnce() -> Result<()>) -> Result<()> {
    if steps.kept.exists() {
        fs::remove_dir_all(&steps.kept)?;
    }
    CURRENT.set(steps);
    attempt("the test", "end", body);
    let Steps { selected, seen, failures, .. } = CURRENT.take();
    ensure!(failures.is_empty(), "{}", failures.join("\n"));
    ensure!(selected.is_none_or(|name| seen.contains(&name)), "there is no such step; this test has {seen:?}");
    Ok(())
}

/// Runs a step, unless another one is selected.
pub fn step(name: &str, body: impl FnOnce() -> Result<()>) {
    step_if(name, |selected, _| selected == name, body);
}

/// Runs a step that later ones depend on, also if one of those is selected.
pub fn required_step(name: &str, body: impl FnOnce() -> Result<()>) {
    step_if(name, |selected, earlier| !earlier.iter().any(|name| name == selected), body);
}

fn step_if(name: &str, is_wanted: impl FnOnce(&str, &[String]) -> bool, body: impl FnOnce() -> Result<()>) {
    let runs = CURRENT.with_borrow(|steps| steps.selected.as_ref().is_none_or(|one| is_wanted(one, &steps.seen)));
    CURRENT.with_borrow_mut(|steps| steps.seen.push(name.to_owned()));
    let started = Instant::now();
    if runs && attempt(&format!("step {name}"), name, body) {
        println!("step {name} passed after {} s", started.elapsed().as_secs());
    }
}

/// Returns whether `body` passed. If not, prints the error and copies the nodes' logs to `folder`.
fn attempt(title: &str, folder: &str, body: impl FnOnce() -> Result<()>) -> bool {
    let Err(error) = catch_unwind(AssertUnwindSafe(body)).unwrap_or_else(|_| Err(anyhow!("an assertion failed")))
    else {
        return true;
    };
    let error = format!("{error:#}");
    println!("{title} FAILED: {error}");
    CURRENT.with_borrow_mut(|steps| {
        let kept = steps.kept.join(folder);
        let logs = match machine::copy_logs(&steps.base, &kept) {
            Ok(()) => format!("the nodes' logs are in {}", kept.display()),
            Err(error) => format!("the nodes' logs were not kept: {error:#}"),
        };
        steps.failures.push(format!("{title} failed: {}\n  {logs}", error.lines().next().unwrap_or_default()));
    });
    false
}

#[test]
fn a_failed_step_keeps_its_logs_and_runs_alone() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let (base, kept) = (folder.path().join("base"), folder.path().join("kept"));
    fs::create_dir_all(machine::folder(&base, "i-1"))?;
    fs::write(machine::folder(&base, "i-1").join("node.log"), "status: ready")?;
    let outcome = |selected: Option<&str>| {
        let steps =
            Steps { base: base.clone(), kept: kept.clone(), selected: selected.map(Into::into), ..Steps::default() };
        let mut ran = String::new();
        let result = run_with(steps, || {
            let mut mark = |letter| {
                ran.push(letter);
                ensure!(letter != 'b', "wrong rows");
                Ok(())
            };
            required_step("a", || mark('a'));
            step("b", || mark('b'));
            step("c", || mark('c'));
            required_step("d", || mark('d'));
            Ok(())
        });
        (ran, result.err().map(|error| error.to_string()).unwrap_or_default())
    };
    let (ran, error) = outcome(None);
    ensure!(ran == "abcd" && error.starts_with("step b failed: wrong rows"), "{ran}: {error}");
    assert_eq!(fs::read_to_string(kept.join("b/i-1/node.log"))?, "status: ready");
    assert_eq!(outcome(Some("c")), ("ac".to_owned(), String::new()));
    ensure!(outcome(Some("e")).1.contains(r#"["a", "b", "c", "d"]"#));
    Ok(())
}
