//! Tests with the real `pulumi` CLI: a full lifecycle for each language and backend, Ctrl-C, and the engine's state and
//! output.

mod refreshed;
mod renewed_keys;
mod replacement;
mod view_failures;
mod views;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use clap::Parser;
use fake_aws as fake;
use real_clients::missing::or_skip;
use real_clients::pulumi::{DESTROY, PREVIEW, UP};
use real_clients::{Options, Program, PulumiProject, place, plugin, schema_check};
use starburst_tests::demo::backend::Backend;
use starburst_tests::demo::{self, Arguments, Aws};
use starburst_tests::output;

/// Simulated seconds per real second. A cluster boots in a few seconds.
const SPEED: f64 = 60.0;
/// A secret that must not leak.
const CANARY: &str = "canary-5f1d0c7b9e";

fn project(backend: &Backend, program: Program) -> Result<PulumiProject> {
    let options = Options::new(program);
    let project =
        PulumiProject::with(Options { plugin: Some(plugin::folder()?.to_path_buf()), env: backend.env(), ..options })?;
    backend.configure(&project)?;
    Ok(project)
}

/// Preview, create, no change, scale, another type, refresh, destroy.
fn whole_life(aws: Aws, program: Program) -> Result<()> {
    let backend = Backend::start(aws, SPEED)?;
    let project = project(&backend, program)?;
    project.preview(&[])?.success()?;
    project.up()?.success()?;
    let name = project.outputs()?["stackName"].as_str().context("no output stackName")?.to_owned();
    let stack = backend.stack(&name)?.context("there is no stack")?;
    assert_eq!(backend.workers(&stack)?.desired, 3);
    project.preview(&["--expect-no-changes"])?.success()?;

    project.config_set_all(&[("workerCount", "5"), ("workerInstanceType", "r5.4xlarge")])?;
    let preview = project.preview(&["--diff"])?.success()?;
    ensure!(preview.text().contains("batch"), "the preview says nothing of batches:\n{}", preview.text());
    project.up()?.success()?;
    assert_eq!(backend.workers(&stack)?.desired, 5);

    project.refresh()?.success()?;
    project.preview(&["--expect-no-changes"])?.success()?;
    project.destroy()?.success()?;
    ensure!(backend.stack(&name)?.is_none(), "the stack is still there");
    Ok(())
}

fn schema() -> std::path::PathBuf {
    place::workspace().join("schema/generated/pulumi-schema.json")
}

/// Runs the demo, and checks that its destroy shows these results in a few lines.
pub fn check_demo(arguments: &[&str], results: &[&str]) -> Result<()> {
    let (result, shown) = output::kept(|| demo::run(&Arguments::parse_from(arguments)));
    output::say(shown.clone());
    result?;
    let (_, rest) = shown.split_once(". Destroy").context("the demo has no destroy")?;
    let (destroy, _) = rest.split_once("no stack is left").context("the destroy has no result")?;
    ensure!(destroy.matches('│').count() <= 5, "the destroy is too long: {destroy}");
    ensure!(results.iter().all(|line| destroy.contains(line)), "the destroy lacks one of {results:?}: {destroy}");
    Ok(())
}

/// Runs the same steps as `cargo demo`.
#[test]
fn a_typescript_program_on_the_simulator() -> Result<()> {
    or_skip(check_demo(&["cargo demo"], &["a snapshot of each", "- 2 deleted"]))
}

#[test]
fn a_typescript_program_on_ministack() -> Result<()> {
    or_skip(Program::typescript_example(&schema()).and_then(|program| whole_life(Aws::Ministack, program)))
}

#[test]
fn a_yaml_program_on_the_simulator() -> Result<()> {
    or_skip(whole_life(Aws::Model, Program::yaml_example()))
}

#[test]
fn a_yaml_program_on_ministack() -> Result<()> {
    or_skip(whole_life(Aws::Ministack, Program::yaml_example()))
}

#[test]
fn a_python_program_on_the_simulator() -> Result<()> {
    or_skip(Program::python_example(&schema()).and_then(|program| whole_life(Aws::Model, program)))
}

#[test]
fn pulumi_accepts_the_schema() -> Result<()> {
    or_skip((|| {
        schema_check::check(&schema())?.success()?;
        let answered = schema_check::get(&plugin::pulumi()?)?.success()?;
        ensure!(answered.stdout.contains("PrestoAlluxioCluster"), "get-schema shows the resource");
        Ok(())
    })())
}

#[test]
fn create_resumes_after_ctrl_c() -> Result<()> {
    or_skip((|| {
        // Slow enough that the create is still running when the signal comes.
        let backend = Backend::start(Aws::Model, 4.0)?;
        let project = project(&backend, Program::yaml_example())?;
        let running = project.spawn(UP)?;
        let world = backend.world().context("the model")?;
        wait_for("a stack", || world.calls().iter().any(|call| call.action == "ExecuteChangeSet"))?;
        std::thread::sleep(Duration::from_secs(2));
        running.interrupt()?;
        let stopped = running.wait(&mut |_| ())?.failure()?;
        ensure!(!stopped.text().contains("exited prematurely"), "{}", stopped.text());
        project.up()?.success()?;
        let created = world.calls().iter().filter(|call| call.params["ChangeSetType"] == "CREATE").count();
        assert_eq!(created, 1, "the second run joined the first");
        project.run(DESTROY)?.success()?;
        Ok(())
    })())
}

/// Polls a condition ten times a second, for up to ten minutes.
pub fn wait_for(what: &str, mut there: impl FnMut() -> bool) -> Result<()> {
    for _ in 0..6_000 {
        if there() {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    anyhow::bail!("no {what} within ten minutes")
}

#[test]
fn a_secret_is_found_in_no_state_log_template_or_event() -> Result<()> {
    or_skip(secrets())
}

fn secrets() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let logs = tempfile::tempdir()?;
    let log = logs.path().join("plugin.log");
    let attached = Attached::start(&backend, &log)?;
    let mut project = project(&backend, Program::Yaml(program_with_secrets()))?;
    // Attach the client to a running plugin, so that the plugin's whole log can be read.
    project.set_env("PULUMI_DEBUG_PROVIDERS", &format!("starburst:{}", attached.port));
    let mut printed = String::new();
    for args in [PREVIEW, UP, DESTROY] {
        let verbose = [args, &["--debug"]].concat();
        printed.push_str(&project.run(&verbose)?.success()?.text());
    }
    drop(attached);
    let logged = std::fs::read_to_string(&log)?;
    ensure!(logged.contains("TRACE") || logged.contains("DEBUG"), "the plugin logs at trace level:\n{logged}");
    for (what, text) in [("the client's output", &printed), ("the plugin's log", &logged)] {
        ensure!(!text.contains(CANARY), "{what} holds the secret: {}", around(text));
    }
    for file in walkdir::WalkDir::new(project.state_folder()).into_iter().filter_map(Result::ok) {
        if file.file_type().is_file() {
            let text = String::from_utf8_lossy(&std::fs::read(file.path())?).into_owned();
            ensure!(!text.contains(CANARY), "{} holds the secret", file.path().display());
        }
    }
    let world = backend.world().context("the model")?;
    for call in world.calls() {
        ensure!(!call.params.to_string().contains(CANARY), "the record of {} holds the secret", call.action);
    }
    // A plugin that the client starts itself sends its log to the client. The client's own lines have a level `v`.
    project.set_env("PULUMI_DEBUG_PROVIDERS", "");
    project.run(PREVIEW)?.success()?;
    let kept = project.run(&["logs", "decrypt", "--latest"])?.success()?.stdout;
    let sent: Vec<&str> = kept.lines().filter(|line| !line.contains("\"v\":")).collect();
    ensure!(sent.iter().any(|line| line.contains("AWS call")), "{sent:?}");
    ensure!(!sent.iter().any(|line| line.contains(CANARY)), "the log that the client keeps holds the secret");
    Ok(())
}

/// A plugin started outside the client, as for debugging. It is killed on drop.
struct Attached {
    child: std::process::Child,
    port: u16,
}

impl Attached {
    fn start(backend: &Backend, log: &std::path::Path) -> Result<Self> {
        let mut child = std::process::Command::new(plugin::pulumi()?)
            .envs(backend.env())
            .env("STARBURST_LOG", "trace")
            .stdin(std::process::Stdio::null())
            .stdout(std::process::Stdio::piped())
            .stderr(std::fs::File::create(log)?)
            .spawn()?;
        let mut line = String::new();
        let stdout = child.stdout.take().context("its output")?;
        std::io::BufRead::read_line(&mut std::io::BufReader::new(stdout), &mut line)?;
        let port = line.trim().parse().with_context(|| format!("the port line says {line:?}"))?;
        Ok(Self { child, port })
    }
}

impl Drop for Attached {
    fn drop(&mut self) {
        // These can fail if the process has already exited, which is fine.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn around(text: &str) -> String {
    text.lines().find(|line| line.contains(CANARY)).unwrap_or_default().chars().take(400).collect()
}

fn program_with_secrets() -> String {
    format!(
        "name: canary\nruntime: yaml\nconfig:\n  vpcId: {{ type: string }}\n  subnetId: {{ type: string }}\n  securityGroupIds: {{ type: array, items: {{ type: string }} }}\n  s3RootMount: {{ type: string }}\nresources:\n  joint:\n    type: starburst:PrestoAlluxioCluster\n    properties:\n      network:\n        vpcId: ${{vpcId}}\n        subnetId: ${{subnetId}}\n        securityGroupIds: ${{securityGroupIds}}\n      ec2: {{ workerCount: 2, keyName: {key} }}\n      alluxio:\n        s3RootMount: ${{s3RootMount}}\n        secretProperties: {{ some.secret.value: {CANARY}-a }}\n      hiveMetastore:\n        type: postgresql\n        host: db.example.com\n        port: 5432\n        userName: hive\n        password: {CANARY}-b\n        databaseName: hive\n",
        key = fake::seed::KEY_PAIR
    )
}
