//! States and stacks from released plugins keep working with this one. Recordings are always tested. The released
//! executables are not in the repository: set `STARBURST_RELEASED_PLUGIN` to test with one.

mod live;
pub mod programs;
mod recorded;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use real_clients::missing::{Missing, or_skip};
use real_clients::terraform::Planned;
use real_clients::{Client, Options, PulumiProject, place, plugin, sdk};
use serde_json::json;
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use starburst_tests::demo::driver::variables;

const VARIABLE: &str = "STARBURST_RELEASED_PLUGIN";
/// Simulated seconds per real second.
const SPEED: f64 = 60.0;
/// The type of the resource in Pulumi's state.
const TYPE: &str = "starburst:index:PrestoAlluxioCluster";

fn released() -> Result<PathBuf> {
    let why = format!("it is no part of this repository; name an executable of version 0.1.0 in {VARIABLE}");
    Ok(std::env::var_os(VARIABLE).map(PathBuf::from).ok_or_else(|| Missing::new("a released plugin", why))?)
}

/// Source of the state and the stack.
enum Origin {
    /// This released executable creates them.
    Plugin(PathBuf),
    /// They were recorded with this template version.
    Recording(u32),
}

/// Installs an executable as the plugin.
fn install(executable: &Path, folder: &Path) -> Result<()> {
    let place = folder.join(plugin::PULUMI_PLUGIN);
    // A running executable cannot be overwritten.
    if place.exists() {
        std::fs::remove_file(&place)?;
    }
    std::fs::copy(executable, &place).with_context(|| format!("copying {}", executable.display()))?;
    Ok(())
}

#[test]
fn a_released_state_works_in_pulumi() -> Result<()> {
    or_skip(released().map(Origin::Plugin).and_then(by_pulumi))
}

#[test]
fn recorded_states_work_in_pulumi() -> Result<()> {
    or_skip(recorded::VERSIONS.map(Origin::Recording).into_iter().try_for_each(by_pulumi))
}

fn by_pulumi(origin: Origin) -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let folder = tempfile::tempdir()?;
    install(&if let Origin::Plugin(released) = &origin { released.clone() } else { plugin::pulumi()? }, folder.path())?;
    let options = Options::new(programs::yaml());
    let project =
        PulumiProject::with(Options { plugin: Some(folder.path().to_path_buf()), env: backend.env(), ..options })?;
    backend.configure(&project)?;
    if let Origin::Recording(version) = origin {
        project.stack_import(&recorded::replay(&backend, version, "pulumi")?)?.success()?;
    } else {
        project.up()?.success()?;
        recorded::record(&backend, "pulumi", &project.stack_export()?)?;
    }
    let name = project.outputs()?["stackName"].as_str().context("no output stackName")?.to_owned();
    let made = backend.stack(&name)?.context("there is no stack")?.id;

    install(&plugin::pulumi()?, folder.path())?;
    let output = project.preview(&["--expect-no-changes"])?.success()?.text();
    let bug = match project.stack_export()?.to_string() {
        state if state.contains(r#""templateVersion":6"#) => "count(DISTINCT)",
        state if state.contains(r#""templateVersion":5"#) => "HAProxy",
        _ => "Alluxio's jars",
    };
    ensure!(output.contains("SB1173") && output.contains(bug), "the bugs of its template are not listed:\n{output}");
    project.refresh()?.success()?;
    project.preview(&["--expect-no-changes"])?.success()?;

    // A failure during a forced replacement could leave the same stack in the state twice.
    let mut state = project.stack_export()?;
    let all = state["deployment"]["resources"].as_array_mut().context("no resources")?;
    let mut old = all.iter().find(|one| one["type"] == TYPE).context("no cluster")?.clone();
    old["delete"] = json!(true);
    all.push(old);
    project.stack_import(&state)?.success()?;
    let up = project.up()?.success()?;
    ensure!(up.text().contains("is not deleted"), "{}", up.text());
    assert_eq!(backend.stack(&name)?.context("the cluster was deleted")?.id, made);

    project.config_set_all(&[("workerCount", "4")])?;
    project.up()?.success()?;
    project.destroy()?.success()?;
    ensure!(backend.stack(&name)?.is_none(), "the stack is still there");
    Ok(())
}

/// Today's SDKs name where the plugin is downloaded, and Pulumi makes that part of the default provider's name.
#[test]
fn a_newer_sdk_replaces_no_cluster() -> Result<()> {
    or_skip(with_a_newer_sdk())
}

fn with_a_newer_sdk() -> Result<()> {
    let of = |folder: &str| sdk::python(&place::workspace().join("schema").join(folder).join("pulumi-schema.json"));
    let backend = Backend::start(Aws::Model, SPEED)?;
    let mut project = PulumiProject::new(programs::python(of("released/0.1.0")?), plugin::folder()?, &backend.env())?;
    backend.configure(&project)?;
    project.up()?.success()?;
    let made = project.outputs()?;

    project.set_env("PYTHONPATH", &of("generated")?.display().to_string());
    project.preview(&["--expect-no-changes"])?.success()?;
    project.up()?.success()?;
    ensure!(project.stack_export()?.to_string().contains("github://"), "the newer SDK was not used");
    assert_eq!(project.outputs()?, made);
    Ok(())
}

#[test]
fn a_released_state_works_in_terraform() -> Result<()> {
    or_skip(released().map(Origin::Plugin).and_then(by_terraform))
}

#[test]
fn recorded_states_work_in_terraform() -> Result<()> {
    or_skip(recorded::VERSIONS.map(Origin::Recording).into_iter().try_for_each(by_terraform))
}

fn by_terraform(origin: Origin) -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let project =
        |plugin: Option<PathBuf>| programs::terraform(Client::Tofu, &backend, |options| options.plugin = plugin);
    let state = match origin {
        Origin::Recording(version) => recorded::replay(&backend, version, "terraform")?,
        Origin::Plugin(released) => {
            let before = project(Some(released))?;
            before.apply(&[])?.success()?;
            let state = serde_json::from_str(&before.state_file())?;
            recorded::record(&backend, "terraform", &state)?;
            state
        }
    };
    let after = project(None)?;
    let without_state = after.apply(&[])?;
    ensure!(!without_state.status.success() && without_state.text().contains("SB3002"), "{without_state}");
    std::fs::write(after.folder().join("terraform.tfstate"), state.to_string())?;
    assert_eq!(after.plan(&["-refresh=false", "-detailed-exitcode"])?.status.code(), Some(0));
    crate::programs::states::no_change(&after)?;
    let mut more = json!(variables(&backend));
    more["worker_count"] = json!(4);
    after.set_variables(&more)?;
    after.apply(&[])?.success()?;
    assert_eq!(after.planned()?, Planned::Empty);
    after.destroy()?.success()?;
    Ok(())
}
