//! States from earlier versions, in `states/VERSION/`, must give an empty plan with the current plugin.
//! `STARBURST_RECORD_STATES=1` records those of the current version.

use std::fs;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::pulumi::DESTROY;
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject, plugin};
use serde_json::{Value as Json, json};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

use super::{SPEED, project, sources};
use crate::released::programs;

pub const RECORD: &str = "STARBURST_RECORD_STATES";

/// Returns the path of this state file for each recorded version.
fn recorded(file: &str, present: &str) -> Result<Vec<PathBuf>> {
    if std::env::var_os(RECORD).is_some() {
        let folder = sources("states").join(plugin::VERSION);
        fs::create_dir_all(&folder)?;
        fs::write(folder.join(file), present)?;
    }
    let mut all: Vec<PathBuf> =
        fs::read_dir(sources("states"))?.map(|entry| Ok(entry?.path().join(file))).collect::<Result<Vec<_>>>()?;
    all.retain(|path| path.is_file());
    ensure!(!all.is_empty(), "no version left a {file}");
    Ok(all)
}

/// Points a recorded state at the current stack, whose ARN differs only in the trailing ID.
pub fn about(state: &str, arn: &str) -> Result<String> {
    let (name, _) = arn.rsplit_once('/').context("an ARN ends in a number")?;
    let begun = state.find(name).with_context(|| format!("the recorded state is about another stack than {name}"))?;
    let recorded = state.get(begun..begun + arn.len()).context("the ARN in the state is cut off")?;
    Ok(state.replace(recorded, arn))
}

/// Returns the program that creates a stack as the recorded states describe it. Their default cache mode was `cluster`.
/// The plans run with the unchanged program.
fn in_recorded_mode(program: &str) -> String {
    program
        .replace("s3RootMount: ${s3RootMount}", "s3RootMount: ${s3RootMount}\n        mode: cluster")
        .replace("= var.s3_root_mount", "= var.s3_root_mount\n    mode = \"cluster\"")
}

fn of_pulumi() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let project = project(&backend, programs::yaml(), &[])?;
    backend.configure(&project)?;
    let file = project.folder().join("Pulumi.yaml");
    let program = fs::read_to_string(&file)?;
    fs::write(&file, in_recorded_mode(&program))?;
    project.up()?.success()?;
    fs::write(&file, program)?;
    let present = project.stack_export()?;
    let name = project.outputs()?["stackName"].as_str().context("no stackName")?.to_owned();
    let arn = backend.stack(&name)?.context("there is no stack")?.id;
    for file in recorded("pulumi.json", &format!("{present:#}\n"))? {
        let state: Json = serde_json::from_str(&about(&fs::read_to_string(&file)?, &arn)?)?;
        project.stack_import(&state)?.success()?;
        project.preview(&["--expect-no-changes"])?.success().with_context(|| file.display().to_string())?;
        project.refresh()?.success()?;
        project.preview(&["--expect-no-changes"])?.success().with_context(|| file.display().to_string())?;
    }
    project.run(DESTROY)?.success().map(drop)
}

#[test]
fn a_state_of_pulumi_gives_an_empty_preview() -> Result<()> {
    or_skip(of_pulumi())
}

/// Checks that the plan changes no resource. Outputs may differ after a refresh, because addresses depend on the order
/// in which nodes started.
pub fn no_change(project: &TerraformProject) -> Result<()> {
    let run = project.plan(&["-out=plan.bin"])?.success()?;
    let plan: Json = serde_json::from_str(&project.run(&["show", "-json", "plan.bin"])?.success()?.stdout)?;
    let changes = plan["resource_changes"].as_array().context("a plan names its resources")?;
    ensure!(!changes.is_empty() && changes.iter().all(|it| it["change"]["actions"] == json!(["no-op"])), "{run}");
    Ok(())
}

fn of_terraform() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let first = programs::terraform(Client::Tofu, &backend, |options| {
        options.files.iter_mut().for_each(|(_, text)| *text = in_recorded_mode(text))
    })?;
    first.apply(&[])?.success()?;
    let arn = backend.stack("joint-dev")?.context("there is no stack")?.id;
    for file in recorded("terraform.tfstate", &first.state_file())? {
        let state = about(&fs::read_to_string(&file)?, &arn)?;
        let with_state = |options: &mut ProjectOptions| options.files.push(("terraform.tfstate".to_owned(), state));
        let project = programs::terraform(Client::Tofu, &backend, with_state)?;
        let run = project.plan(&["-refresh=false", "-detailed-exitcode"])?;
        assert_eq!(run.status.code(), Some(0), "{}: {run}", file.display());
        no_change(&project).with_context(|| file.display().to_string())?;
    }
    first.destroy()?.success().map(drop)
}

#[test]
fn a_state_of_terraform_gives_an_empty_plan() -> Result<()> {
    or_skip(of_terraform())
}
