//! Change set previews with real clients, on the simulator and on MiniStack, which has its own change set
//! implementation.

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::{Client, Options, Program, PulumiProject, plugin};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use starburst_tests::demo::driver::{quickstart, quickstart_variables};

/// Simulated seconds per real second.
const SPEED: f64 = 60.0;
/// The start of the example's `stack` section, and its replacement.
const YAML: (&str, &str) = ("      stack:\n", "      stack:\n        preview: changeSet\n");
const HCL: (&str, &str) = ("  stack = {\n", "  stack = {\n    preview = \"changeSet\"\n");

fn edited(text: &str, (from, to): (&str, &str)) -> Result<String> {
    ensure!(text.contains(from), "the example has no {from:?}");
    Ok(text.replacen(from, to, 1))
}

fn pulumi(aws: Aws) -> Result<()> {
    let backend = Backend::start(aws, SPEED)?;
    let plugin = Some(plugin::folder()?.to_path_buf());
    let project = PulumiProject::with(Options { plugin, env: backend.env(), ..Options::new(Program::yaml_example()) })?;
    let program = project.folder().join("Pulumi.yaml");
    std::fs::write(&program, edited(&std::fs::read_to_string(&program)?, YAML)?)?;
    backend.configure(&project)?;
    project.up()?.success()?;
    let name = project.outputs()?["stackName"].as_str().context("no output stackName")?.to_owned();
    let stack = backend.stack(&name)?.context("there is no stack")?;

    project.config_set("workerCount", "5")?;
    let preview = project.preview(&["--diff"])?.success()?;
    ensure!(preview.text().contains("change set starburst-update-"), "{}", preview.text());
    ensure!(preview.text().contains("Workers (AWS::AutoScaling::AutoScalingGroup)"), "{}", preview.text());
    project.up()?.success()?;
    assert_eq!(backend.workers(&stack)?.desired, 5);
    let executed = backend.world().map(|world| {
        let calls = world.calls();
        let count = |action: &str| calls.iter().filter(|call| call.action == action && call.outcome == "ok").count();
        (count("CreateChangeSet"), count("ExecuteChangeSet"), count("UpdateStack"))
    });
    ensure!(
        executed.is_none_or(|counts| counts == (2, 2, 0)),
        "one for the create and one for the update: {executed:?}"
    );
    project.preview(&["--expect-no-changes"])?.success()?;
    project.destroy()?.success()?;
    Ok(())
}

fn terraform(aws: Aws) -> Result<()> {
    let backend = Backend::start(aws, SPEED)?;
    let project = quickstart(Client::Tofu, &backend)?;
    let program = std::fs::read_to_string(project.folder().join("main.tf"))?;
    project.write("main.tf", &edited(&program, HCL)?)?;
    project.apply(&[])?.success()?;
    let mut values = serde_json::json!(quickstart_variables(&backend));
    values["worker_count"] = serde_json::json!(5);
    project.set_variables(&values)?;
    let plan = project.plan(&["-out", "saved"])?.success()?;
    ensure!(plan.text().contains("What CloudFormation will do"), "{}", plan.text());
    ensure!(plan.text().contains("Workers (AWS::AutoScaling::AutoScalingGroup)"), "{}", plan.text());
    project.apply(&["saved"])?.success()?;
    let executed = backend.world().map(|world| {
        let calls = world.calls();
        let count = |action: &str| calls.iter().filter(|call| call.action == action && call.outcome == "ok").count();
        (count("CreateChangeSet"), count("ExecuteChangeSet"), count("UpdateStack"))
    });
    ensure!(
        executed.is_none_or(|counts| counts == (2, 2, 0)),
        "one for the create and one for the update: {executed:?}"
    );
    project.destroy()?.success()?;
    Ok(())
}

#[test]
fn pulumi_on_the_simulator() -> Result<()> {
    or_skip(pulumi(Aws::Model))
}

#[test]
fn pulumi_on_ministack() -> Result<()> {
    or_skip(pulumi(Aws::Ministack))
}

#[test]
fn opentofu_on_the_simulator() -> Result<()> {
    or_skip(terraform(Aws::Model))
}

#[test]
fn opentofu_on_ministack() -> Result<()> {
    or_skip(terraform(Aws::Ministack))
}
