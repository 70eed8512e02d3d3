//! `cargo sandbox`, as a user runs it.

use std::fs;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::port::ReservedPort;
use real_clients::{Missing, Running, command, or_skip, place};
use starburst_tests::{real, sandbox};

use super::answers;

const LIMIT: Duration = Duration::from_secs(40 * 60);
/// The GiB in which the README's cluster must fit, with the system around it.
const MEMORY: u64 = 16;

fn sandbox(folder: &Path, options: &[&str], script: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_sandbox"));
    command.current_dir(folder).args(options).args(["--", "bash", "-c", script]);
    command
}

/// Writes the README's program to the folder, with the inputs that the sandbox prints and those of `answers`.
fn write_program(folder: &Path) -> Result<()> {
    let mut program = real::program::of_readme()?;
    let printed = command::run(&mut sandbox(folder, &[], "true"), LIMIT)?.success()?.stderr;
    let mut inputs = answers::inputs().to_vec();
    for (path, value) in printed.lines().filter_map(|line| line.strip_prefix("    ")?.split_once(": ")) {
        inputs.push((path, serde_yaml_ng::from_str(value)?));
    }
    for (path, value) in inputs {
        let (section, input) = path.split_once('.').context("the path of an input")?;
        program["resources"]["analytics"]["properties"][section][input] = value;
    }
    Ok(fs::write(folder.join("Pulumi.yaml"), serde_yaml_ng::to_string(&program)?)?)
}

/// Returns the sandbox's own folder, which its command has printed.
fn own_folder(running: &mut Running) -> Result<PathBuf> {
    Ok(running.until("/real-nodes-", LIMIT)?.text.into())
}

fn until_gone(folder: &Path) -> Result<()> {
    for _ in 0..600 {
        let processes =
            fs::read_dir("/proc")?.flatten().filter_map(|entry| fs::read(entry.path().join("environ")).ok());
        let is_used = processes
            .map(|all| String::from_utf8_lossy(&all).into_owned())
            .any(|all| all.contains(&*folder.to_string_lossy()));
        if !folder.exists() && !is_used {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    anyhow::bail!("{} or a process of it is left", folder.display())
}

fn readme_cluster() -> Result<()> {
    if real::memory::available() < (MEMORY - 2) * 1024 {
        return Err(Missing::new(format!("{MEMORY} GiB of memory"), "the README's cluster needs that much").into());
    }
    sandbox::prepare()?;
    let (folder, reserved) = (tempfile::tempdir()?, ReservedPort::new()?);
    let port = reserved.address.port().to_string();
    write_program(folder.path())?;
    let options = ["--port", &port, "--memory", &(MEMORY - 2).to_string()];
    fs::write(folder.path().join("readme.sh"), include_str!("sandbox/readme.sh"))?;
    let mut script = sandbox(folder.path(), &options, r#"bash readme.sh "$@""#);
    script.arg("bash").args(answers::runner()?).args(answers::KNOWN).args(["--seeds", "0..100"]);
    let mut running = Running::spawn(&mut script, LIMIT)?;
    let own = own_folder(&mut running)?;
    running.until("waiting for the browser", LIMIT)?;
    let mut browser = Command::new("curl");
    browser.args(["-sSfL", "--noproxy", "*", "-w", "%{url_effective}", &format!("http://127.0.0.1:{port}/ui/")]);
    let page = command::run(&mut browser, LIMIT)?.success()?.stdout;
    ensure!(page.contains("Trino") && page.contains(&format!("http://127.0.0.1:{port}/ui/")), "{page}");
    ensure!(TcpStream::connect(format!("127.0.0.2:{port}")).is_err(), "the port is open on other addresses");
    fs::write(folder.path().join("browsed"), "")?;
    let run = running.wait(&mut |_| ())?.success()?;
    println!("{}", run.stdout);
    ensure!(run.stderr.contains(&format!("Outside the sandbox, open http://127.0.0.1:{port}/ui/")), "{}", run.stderr);
    ensure!(!run.stderr.contains("IAM would deny"), "{}", run.stderr);
    until_gone(&own)
}

#[test]
fn the_readmes_program_uses_an_iceberg_table_in_glue() -> Result<()> {
    or_skip(readme_cluster())
}

#[test]
fn a_killed_sandbox_leaves_nothing() -> Result<()> {
    or_skip(sandbox::prepare().and_then(|_| {
        let folder = tempfile::tempdir()?;
        let mut running =
            Running::spawn(&mut sandbox(folder.path(), &[], "echo $STARBURST_SANDBOX; sleep 600"), LIMIT)?;
        let own = own_folder(&mut running)?;
        ensure!(own.exists());
        command::run(Command::new("kill").args(["-KILL", &running.pid().to_string()]), LIMIT)?.success()?;
        until_gone(&own)?;
        let run = command::run(&mut sandbox(folder.path(), &[], "echo $STARBURST_SANDBOX; kill -KILL $$"), LIMIT)?;
        assert_eq!(run.status.code(), Some(128 + 9));
        ensure!(!Path::new(run.stdout.trim()).exists(), "{run}");
        Ok(())
    }))
}

#[test]
fn terraform_reports_too_little_sandbox_memory() -> Result<()> {
    const SCRIPT: &str = "tofu init -no-color && tofu apply -auto-approve -no-color \
                          -var subnet_id=subnet-0a0a0a0a0a0a0a0a0 -var s3_root_mount=s3://analytics-data/warehouse";
    or_skip(sandbox::prepare().and_then(|_| {
        let folder = tempfile::tempdir()?;
        for name in ["main.tf", "variables.tf"] {
            fs::copy(place::workspace().join("examples/terraform/quickstart").join(name), folder.path().join(name))?;
        }
        fs::write(folder.path().join("terraform.tfstate"), "the state of a real cluster")?;
        let run = command::run(&mut sandbox(folder.path(), &["--memory", "2"], SCRIPT), LIMIT)?.failure()?;
        let text = Vec::from_iter(run.stderr.split_whitespace()).join(" ");
        ensure!(text.contains("The sandbox has 2 GiB of memory, and the cluster needs at least 4 GiB"), "{run}");
        assert_eq!(fs::read_to_string(folder.path().join("terraform.tfstate"))?, "the state of a real cluster");
        Ok(())
    }))
}
