//! The checks of the node program: format, linter, types and its own unit tests.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};
use real_clients::python::Environment;
use real_clients::{Run, command, conda, or_skip, place};

const LIMIT: Duration = Duration::from_secs(600);
/// The program with its tests, and the Python files of other tests.
const LINTED: [&str; 8] = [
    ".",
    "../../sdk-gen/engines",
    "../../tests/fake/cluster",
    "../../tests/real/image/preloaded",
    "../../tests/slow",
    "../../tests/clients/python/superset_user.py",
    "../../tests/client_suite/clusters_of_real_nodes",
    "../../tests/client_suite/connect",
];

fn run(program: &Path, arguments: &[&str]) -> Result<Run> {
    let mut program = Command::new(program);
    program.args(arguments).current_dir(place::workspace().join("provider/node"));
    command::run(&mut program, LIMIT)?.success()
}

fn ruff(arguments: &[&str]) -> Result<()> {
    let all = [arguments, &["--no-cache", "--config", "pyproject.toml"], &LINTED].concat();
    run(&Environment::Types.bin()?.join("ruff"), &all).map(drop)
}

fn unit_tests(python: &Path) -> Result<()> {
    let output = run(python, &["-B", "-m", "unittest"])?.stderr;
    let summary = output.lines().find(|line| line.starts_with("Ran ")).unwrap_or("Ran 0 tests");
    ensure!(!summary.starts_with("Ran 0 "), "{output}");
    println!("{summary}");
    Ok(())
}

#[test]
fn ruff_finds_nothing() -> Result<()> {
    or_skip(ruff(&["format", "--diff"]).and_then(|()| ruff(&["check"])))
}

#[test]
fn mypy_finds_nothing() -> Result<()> {
    let mypy = || run(&Environment::Types.bin()?.join("mypy"), &["--strict", "--cache-dir=/dev/null"]);
    or_skip(mypy().map(drop))
}

#[test]
fn the_script_for_slow_tests_passes_its_tests_and_mypy() -> Result<()> {
    run(Path::new("python3"), &["-B", "-m", "unittest", "discover", "-s", "../../tests/slow"])?;
    let arguments = ["--strict", "--cache-dir=/dev/null", "../../tests/slow/slow_tests.py"];
    or_skip(Environment::Types.bin().and_then(|bin| run(&bin.join("mypy"), &arguments)).map(drop))
}

#[test]
fn unit_tests_pass_on_the_nodes_python() -> Result<()> {
    or_skip(conda::environment("node-python").and_then(|bin| unit_tests(&bin.join("python3"))))
}

#[test]
fn unit_tests_pass_on_the_newest_python() -> Result<()> {
    if place::on_path("micromamba").is_none() {
        return unit_tests(&Environment::Aws.bin()?.join("python3"));
    }
    unit_tests(&conda::environment("newest-python")?.join("python3"))
}
