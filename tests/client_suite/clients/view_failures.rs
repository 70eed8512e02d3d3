//! Views must not break the Pulumi engine when an operation fails or the cluster is renamed.

use anyhow::{Context, Result, ensure};
use fake_aws::Phase;
use real_clients::missing::or_skip;
use real_clients::{Program, PulumiProject, place};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

use super::views::views;
use super::{SPEED, project};

/// Returns the YAML example with these string replacements.
fn program(changes: &[(&str, &str)]) -> Result<String> {
    let text = std::fs::read_to_string(place::workspace().join("examples/yaml/Pulumi.yaml"))?;
    changes.iter().try_fold(text, |text, (from, to)| {
        ensure!(text.contains(from), "the example has no {from:?}");
        Ok(text.replace(from, to))
    })
}

fn started(changes: &[(&str, &str)]) -> Result<(Backend, PulumiProject)> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let mut project = project(&backend, Program::Yaml(program(changes)?))?;
    project.set_env("STARBURST_PULUMI_VIEWS", "1");
    Ok((backend, project))
}

/// Returns status of the view of that name.
fn status(project: &PulumiProject, name: &str) -> Result<String> {
    let views = views(project)?;
    let (_, outputs) = views.iter().find(|(found, _)| found == name).with_context(|| format!("no view {name}"))?;
    Ok(outputs["status"].as_str().unwrap_or_default().to_owned())
}

#[test]
fn views_show_a_kept_failed_stack() -> Result<()> {
    or_skip(kept_failure())
}

fn kept_failure() -> Result<()> {
    let (backend, project) = started(&[("      stack:\n", "      stack:\n        onFailure: keep\n")])?;
    let simulator = backend.world().context("the model")?;
    simulator.fail_resource("LogGroup", Phase::Create, "a quota", 1);
    let failed = project.up()?.failure()?;
    ensure!(failed.text().contains("a quota"), "{}", failed.text());
    assert_eq!(status(&project, "analytics-LogGroup")?, "CREATE_FAILED");
    project.destroy()?.success()?;
    assert_eq!(views(&project)?, []);
    project.preview(&[])?.success()?;
    Ok(())
}

#[test]
fn failed_cleanup_does_not_fail_the_update() -> Result<()> {
    or_skip(cleanup())
}

fn cleanup() -> Result<()> {
    let (off, on) = ("      stack:\n", "      monitoring: { cloudWatchMetrics: true }\n      stack:\n");
    let (backend, project) = started(&[(off, on)])?;
    project.up()?.success()?;
    assert_eq!(status(&project, "analytics-Dashboard")?, "CREATE_COMPLETE");
    let simulator = backend.world().context("the model")?;
    simulator.fail_resource("Dashboard", Phase::Delete, "it is in use", 3);
    let file = project.folder().join("Pulumi.yaml");
    std::fs::write(&file, std::fs::read_to_string(&file)?.replace(on, off))?;
    project.up()?.success()?;
    ensure!(status(&project, "analytics-Dashboard").is_err(), "what is left behind is not the stack's any more");
    project.config_set_all(&[("workerCount", "4")])?;
    project.up()?.success()?;
    project.destroy()?.success()?;
    assert_eq!(views(&project)?, []);
    Ok(())
}

/// Renames the cluster, with an alias for the old name.
fn rename(project: &PulumiProject) -> Result<()> {
    let file = project.folder().join("Pulumi.yaml");
    let text = std::fs::read_to_string(&file)?;
    let name = "  renamed:\n    options: { aliases: [{ name: analytics }] }\n";
    Ok(std::fs::write(&file, text.replace("  analytics:\n", name).replace("${analytics.", "${renamed."))?)
}

/// Returns the URNs of all views in the state, including orphaned ones.
fn urns_of_views(project: &PulumiProject) -> Result<Vec<String>> {
    let state = project.stack_export()?;
    let all = state["deployment"]["resources"].as_array().cloned().unwrap_or_default();
    let views = all.iter().filter(|one| one["viewOf"].is_string());
    Ok(views.filter_map(|view| view["urn"].as_str().map(str::to_owned)).collect())
}

#[test]
fn old_views_can_be_deleted_after_an_alias() -> Result<()> {
    or_skip(aliased())
}

fn aliased() -> Result<()> {
    let (_stand_in, project) = started(&[])?;
    project.up()?.success()?;
    rename(&project)?;
    project.config_set_all(&[("workerCount", "4")])?;
    let up = project.up()?.success()?;
    ensure!(up.text().contains("pulumi state delete"), "{}", up.text());
    // The engine leaves the views under the old name, and no longer passes them to the plugin.
    let shown = project.run(&["stack", "--show-urns"])?.success()?.text();
    for urn in urns_of_views(&project)? {
        ensure!(shown.contains(&urn), "{urn} is not among {shown}");
        project.run(&["state", "delete", &urn, "--yes"])?.success()?;
    }
    project.config_set_all(&[("workerCount", "5")])?;
    project.up()?.success()?;
    let names: Vec<String> = views(&project)?.into_iter().map(|(name, _)| name).collect();
    assert_eq!(names, ["renamed-Workers"], "those that the operation touched");
    project.destroy()?.success()?;
    assert_eq!(urns_of_views(&project)?, Vec::<String>::new());
    Ok(())
}
