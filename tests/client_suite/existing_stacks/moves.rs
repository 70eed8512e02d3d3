//! Moves stacks with custom templates from the official AWS providers to this one, within the same state.

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::terraform::{Planned, ProjectOptions};
use real_clients::{Client, Options, Program, PulumiProject, TerraformProject, plugin};
use serde_json::{Value as Json, json};

use super::clients::{ADDRESS, only_read, with_plugin, with_stack};
use super::launched::{NAME, SHAPES};
use crate::terraform_clients::beside_aws::state_of_aws;

/// Returns the configuration that the client writes for the stack.
fn generated(client: Client, env: Vec<(String, String)>) -> Result<String> {
    let text = format!(
        "terraform {{\n  required_providers {{\n    starburst = {{ source = \"{}\" }}\n  }}\n}}\nimport {{\n  to = {ADDRESS}\n  id = \"{NAME}\"\n}}\n",
        plugin::SOURCE
    );
    let project = TerraformProject::new(ProjectOptions { env, ..ProjectOptions::new(client, &[("main.tf", &text)]) })?;
    project.plan(&["-generate-config-out=generated.tf"])?.success()?;
    Ok(std::fs::read_to_string(project.folder().join("generated.tf"))?)
}

fn by_terraform(client: Client) -> Result<()> {
    let mirror = plugin::aws_provider_mirror()?;
    for (shape, parameters) in SHAPES {
        let backend = with_stack(shape, parameters)?;
        let id = backend.stack(NAME)?.context("a stack")?.id;
        let program = format!(
            "terraform {{\n  required_providers {{\n    aws = {{ source = \"registry.terraform.io/hashicorp/aws\" }}\n    starburst = {{ source = \"{}\" }}\n  }}\n}}\nmoved {{\n  from = aws_cloudformation_stack.old\n  to = {ADDRESS}\n}}\n{}",
            plugin::SOURCE,
            generated(client, backend.env())?
        );
        let files = [("main.tf", program.as_str()), ("terraform.tfstate", &state_of_aws(&id, NAME).to_string())];
        let options =
            ProjectOptions { env: backend.env(), mirror: Some(mirror.clone()), ..ProjectOptions::new(client, &files) };
        let project = TerraformProject::new(options)?;
        let unread = project.apply(&["-refresh=false"])?.failure()?;
        ensure!(unread.text().contains("The cluster needs a refresh"), "{shape}:\n{}", unread.text());
        let plan = project.plan(&[])?.success()?;
        ensure!(plan.text().contains("has moved to"), "{shape}:\n{}", plan.text());
        ensure!(
            !plan.text().contains("to destroy") || plan.text().contains("0 to add, 0 to change, 0 to destroy"),
            "{shape}:\n{}",
            plan.text()
        );
        project.apply(&[])?.success()?;
        assert_eq!(project.planned()?, Planned::Empty, "{shape}");
        only_read(&backend)?;
    }
    Ok(())
}

#[test]
fn stacks_of_the_aws_provider_move_with_opentofu() -> Result<()> {
    or_skip(by_terraform(Client::Tofu))
}

#[test]
fn stacks_of_the_aws_provider_move_with_terraform() -> Result<()> {
    or_skip(by_terraform(Client::Terraform115))
}

const OLD: &str = "aws:cloudformation/stack:Stack";

/// Returns the state of a program with the stack as `aws:cloudformation/stack:Stack`, as `pulumi up` leaves it.
fn with_old(mut state: Json, project: &str, stack: &str, id: &str) -> Result<(Json, [String; 2])> {
    let urn = |kind: &str, name: &str| format!("urn:pulumi:{stack}::{project}::{kind}::{name}");
    let root = urn("pulumi:pulumi:Stack", &format!("{project}-{stack}"));
    let provider = urn("pulumi:providers:aws", "default_7_0_0");
    let old = urn(OLD, "presto");
    let provider_id = "0f1c3c46-0000-4000-8000-000000000003";
    let inputs = json!({ "name": NAME, "templateBody": "as it was written" });
    state["deployment"]["resources"] = json!([
        { "urn": root, "custom": false, "type": "pulumi:pulumi:Stack" },
        { "urn": provider, "custom": true, "id": provider_id, "type": "pulumi:providers:aws", "inputs": {}, "outputs": {} },
        {
            "urn": old, "custom": true, "id": id, "type": OLD, "parent": root, "provider": format!("{provider}::{provider_id}"),
            "inputs": inputs, "outputs": inputs,
        },
    ]);
    Ok((state, [old, provider]))
}

/// The steps of `docs/import.md`: import the stack as a cluster, write its inputs, forget the old resource.
fn by_pulumi() -> Result<()> {
    let (shape, parameters) = SHAPES.first().context("a shape")?;
    let backend = with_stack(shape, parameters)?;
    let id = backend.stack(NAME)?.context("a stack")?.id;
    let folder = plugin::folder()?.to_path_buf();
    let options = Options::new(Program::Yaml("name: adopted\nruntime: yaml\n".to_owned()));
    let project = PulumiProject::with(Options { plugin: Some(folder), env: backend.env(), ..options })?;
    let (state, forgotten) = with_old(project.stack_export()?, "adopted", project.stack(), &id)?;
    project.stack_import(&state)?.success()?;
    // The engine loads every provider in the state. The AWS provider is on no package index, so remove it too.
    for urn in &forgotten {
        project.run(&["state", "delete", urn, "--yes"])?.success()?;
    }
    project.import_("starburst:index:PrestoAlluxioCluster", "analytics", NAME)?.success()?;
    let state = project.stack_export()?;
    let resources = state["deployment"]["resources"].as_array().context("resources")?;
    ensure!(!resources.iter().any(|one| one["type"] == OLD), "the old resource is still there");
    let ours = resources.iter().find(|one| one["type"] == "starburst:index:PrestoAlluxioCluster");
    let program = json!({
        "name": "adopted", "runtime": "yaml", "resources": { "analytics": {
            "type": "starburst:PrestoAlluxioCluster", "properties": ours.context("the cluster")?["inputs"],
            "options": { "protect": true },
        } },
    });
    std::fs::write(project.folder().join("Pulumi.yaml"), with_plugin(&project, program)?)?;
    project.preview(&["--expect-no-changes"])?.success()?;
    only_read(&backend)
}

#[test]
fn a_stack_of_pulumis_aws_provider_becomes_a_cluster() -> Result<()> {
    or_skip(by_pulumi())
}
