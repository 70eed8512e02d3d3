//! A custom test runner. Rust's own cannot skip a test at run time, and would count it as passed. This one reports it
//! as ignored, with the reason.

use std::process::ExitCode;
use std::time::Instant;

use anyhow::{Result, anyhow, ensure};
use libtest_mimic::{Arguments, Completion, Trial};
use real_clients::{Missing, missing, place};
use starburst_tests::output;

/// The flag that `tests/times` passes to print each test's duration.
const REPORT_TIME: &str = "--report-time";

/// A function with the attribute `#[test]`.
pub struct Test {
    /// Full path, starting with the crate name.
    pub path: &'static str,
    /// Whether it runs only with `--ignored`, `--include-ignored` or `STARBURST_REAL_NODES=full`.
    pub is_slow: bool,
    pub run: fn() -> Result<()>,
}

inventory::collect!(Test);

/// The return type of a test.
pub trait Outcome {
    fn into_result(self) -> Result<()>;
}

impl Outcome for () {
    fn into_result(self) -> Result<()> {
        Ok(())
    }
}

impl Outcome for Result<()> {
    fn into_result(self) -> Result<()> {
        self
    }
}

/// Runs the tests that the command line selects. Like Rust's runner, it takes several filters.
pub fn main() -> ExitCode {
    let (mut options, mut filters) = (Vec::<String>::new(), Vec::new());
    for word in std::env::args().filter(|word| word != REPORT_TIME) {
        let takes_value = |option: &String| {
            ["--skip", "--test-threads", "--color", "--format", "--logfile", "-Z"].contains(&option.as_str())
        };
        if word.starts_with('-') || options.last().is_none_or(takes_value) {
            options.push(word)
        } else {
            filters.push(word)
        }
    }
    let mut arguments = Arguments::from_iter(options);
    arguments.test_threads = arguments.test_threads.or_else(|| std::env::var("RUST_TEST_THREADS").ok()?.parse().ok());
    let selects = |filter: &String, name: &str| if arguments.exact { name == filter } else { name.contains(filter) };
    let mut trials: Vec<Trial> = inventory::iter::<Test>().map(trial).collect();
    trials.retain(|trial| filters.is_empty() || filters.iter().any(|filter| selects(filter, trial.name())));
    trials.sort_by(|one, other| one.name().cmp(other.name()));
    // A cluster needs the whole machine, so these tests run last, and one at a time.
    let (serial, parallel): (Vec<_>, Vec<_>) =
        trials.into_iter().partition(|trial| trial.name().starts_with(crate::clusters_of_real_nodes::MODULE));
    let mut has_failed = false;
    if !parallel.is_empty() || serial.is_empty() {
        has_failed |= libtest_mimic::run(&arguments, parallel).has_failed();
    }
    if !serial.is_empty() {
        has_failed |= libtest_mimic::run(&Arguments { test_threads: Some(1), ..arguments }, serial).has_failed();
    }
    if has_failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

fn trial(test: &'static Test) -> Trial {
    let name = test.path.split_once("::").map_or(test.path, |(_, name)| name);
    let run = move || {
        let begun = Instant::now();
        let completion = complete(name, test.run);
        if std::env::args().any(|word| word == REPORT_TIME) {
            let word = if completion.is_ok() { "ok" } else { "FAILED" };
            println!("test {name} ... {word} <{:.3}s>", begun.elapsed().as_secs_f64());
        }
        // The message already has the backtrace of the test.
        completion.map_err(|error| error.to_string().into())
    };
    let runs_slow_tests = std::env::var_os("STARBURST_REAL_NODES").is_some_and(|value| value == "full");
    Trial::ignorable_test(name, run).with_ignored_flag(test.is_slow && !runs_slow_tests)
}

/// Runs a test on a thread of its own, so that its child processes end with it.
fn complete(name: &str, run: fn() -> Result<()>) -> Result<Completion> {
    let shows = std::env::args().any(|word| word == "--nocapture" || word == "--show-output");
    let body = move || {
        let (result, output) = if shows { (run(), String::new()) } else { output::kept(run) };
        result.map_err(|error| anyhow!("{output}\n{error:?}"))?;
        Ok(missing::take_skipped().map_or(Completion::Completed, Completion::ignored_with))
    };
    let thread = std::thread::Builder::new().name(name.to_owned()).spawn(body)?;
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

#[test]
fn a_skipped_test_is_not_counted_as_passed() -> Result<()> {
    let skips = || missing::or_skip(Err(Missing::because("it needs a program").into()));
    let skipped = complete("skips", skips)?;
    ensure!(matches!(skipped, Completion::Ignored { reason: Some(reason) } if reason == "it needs a program"));
    ensure!(matches!(complete("passes", || Ok(()))?, Completion::Completed));
    Ok(())
}

/// Tokio's attribute registers a test with Rust's runner, so that it would never run here.
#[test]
fn no_test_is_hidden_from_this_runner() -> Result<()> {
    for entry in walkdir::WalkDir::new(place::workspace().join("tests/client_suite")) {
        let path = entry?.into_path();
        if path.extension().is_some_and(|extension| extension == "rs") {
            let is_hidden =
                std::fs::read_to_string(&path)?.lines().any(|line| line.trim().starts_with("#[tokio::test"));
            ensure!(!is_hidden, "{}: write #[test], also before an async function", path.display());
        }
    }
    Ok(())
}
