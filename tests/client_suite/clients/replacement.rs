//! Replacements under Pulumi either create a new cluster or change nothing.

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::{Program, PulumiProject};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

use super::{SPEED, project};

/// The type of the cluster in a program.
const TYPE: &str = "    type: starburst:PrestoAlluxioCluster\n";

/// URN and ARN of the cluster in the state.
fn cluster(project: &PulumiProject) -> Result<(String, String)> {
    let state = project.stack_export()?;
    let all = state["deployment"]["resources"].as_array().context("no resources")?;
    let cluster = all.iter().find(|one| one["type"] == "starburst:index:PrestoAlluxioCluster").context("no cluster")?;
    let text = |key: &str| cluster[key].as_str().map(str::to_owned).with_context(|| format!("no {key}"));
    Ok((text("urn")?, text("id")?))
}

#[test]
fn a_forced_replacement_makes_a_new_cluster_or_touches_nothing() -> Result<()> {
    or_skip(replaced())
}

fn replaced() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let project = project(&backend, Program::yaml_example())?;
    project.up()?.success()?;
    let (urn, before) = cluster(&project)?;

    // In a preview, the plugin cannot know whether the create or the delete comes first, so it warns.
    let shown = project.preview(&["--replace", &urn])?.success()?;
    ensure!(shown.text().contains("deleteBeforeReplace: true"), "{}", shown.text());
    let refused = project.run(&["up", "--yes", "--non-interactive", "--replace", &urn])?.failure()?;
    ensure!(refused.text().contains("SB3002"), "{}", refused.text());
    assert_eq!(cluster(&project)?.1, before);
    project.preview(&["--expect-no-changes"])?.success()?;

    let file = project.folder().join("Pulumi.yaml");
    let program = std::fs::read_to_string(&file)?;
    ensure!(program.matches(TYPE).count() == 1, "the example has one cluster");
    std::fs::write(&file, program.replace(TYPE, &format!("{TYPE}    options: {{ deleteBeforeReplace: true }}\n")))?;
    project.run(&["up", "--yes", "--non-interactive", "--replace", &urn])?.success()?;
    let (_, after) = cluster(&project)?;
    ensure!(after != before, "it is the same stack");
    project.preview(&["--expect-no-changes"])?.success()?;
    project.destroy()?.success()?;
    Ok(())
}

#[test]
fn under_another_name_the_new_cluster_comes_first() -> Result<()> {
    or_skip(renamed())
}

fn renamed() -> Result<()> {
    let backend = Backend::start(Aws::Model, SPEED)?;
    let project = project(&backend, Program::yaml_example())?;
    project.up()?.success()?;
    let file = project.folder().join("Pulumi.yaml");
    let program = std::fs::read_to_string(&file)?;
    std::fs::write(&file, program.replace("      stack:\n", "      stack:\n        name: next\n"))?;
    let output = project.up()?.success()?.text();
    let order = output.find("created replacement").zip(output.find("deleting original"));
    ensure!(order.is_some_and(|(created, deleting)| created < deleting), "{output}");
    ensure!(cluster(&project)?.1.contains(":stack/next/"), "{output}");
    Ok(())
}
