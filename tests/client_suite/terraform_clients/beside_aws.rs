//! Uses the plugin together with the official AWS provider. That provider is 700 MB and on no package index, so these
//! tests are skipped unless a mirror has it.

use anyhow::{Context, Result, ensure};
use real_clients::missing::or_skip;
use real_clients::terraform::{Feature, Planned, ProjectOptions};
use real_clients::{Client, TerraformProject, place, plugin};
use serde_json::{Value as Json, json};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;
use starburst_tests::peer;

use super::{ADDRESS, SPEED, STACK, cluster_lines, module, on_simulator};

#[test]
fn a_stack_of_the_aws_provider_moves_into_a_cluster() -> Result<()> {
    for client in Client::ALL.into_iter().filter(|client| client.can(Feature::MoveAcrossTypes)) {
        on_simulator(client, |backend, made| {
            made.apply(&[])?.success()?;
            let id = backend.stack(STACK)?.context("there is no stack")?.id;
            let moved = format!(
                "{}moved {{\n  from = aws_cloudformation_stack.old\n  to = {ADDRESS}\n}}\n",
                module(backend, &cluster_lines())
            );
            let aws = "aws = { source = \"registry.terraform.io/hashicorp/aws\" }";
            let moved = moved.replace("required_providers {\n", &format!("required_providers {{\n    {aws}\n"));
            let files = [("main.tf", moved.as_str()), ("terraform.tfstate", &state_of_aws(&id, STACK).to_string())];
            let project = TerraformProject::new(ProjectOptions {
                env: backend.env(),
                mirror: Some(plugin::aws_provider_mirror()?),
                ..ProjectOptions::new(client, &files)
            })?;
            let plan = project.plan(&[])?.success()?;
            ensure!(plan.text().contains("0 to add"), "{}: {}", client.name(), plan.text());
            ensure!(plan.text().contains("0 to destroy"), "{}: {}", client.name(), plan.text());
            project.apply(&[])?.success()?;
            assert_eq!(project.planned()?, Planned::Empty, "{}", client.name());
            let deleted = backend.world().context("the model")?.calls();
            ensure!(deleted.iter().all(|call| call.action != "DeleteStack"), "nothing was destroyed");
            Ok(())
        })?;
    }
    Ok(())
}

#[test]
fn benchmark_program_for_the_aws_provider_applies() -> Result<()> {
    let run = || {
        let mirror = plugin::aws_provider_mirror()?;
        let backend = Backend::start(Aws::Model, SPEED)?;
        let project = peer::project(&backend, &mirror)?;
        project.set_variables(&json!({ "tag": "before" }))?;
        project.apply(&[])?.success().map(drop)
    };
    or_skip(run())
}

/// Returns a Terraform state with a stack managed by the official AWS provider.
pub fn state_of_aws(id: &str, name: &str) -> Json {
    json!({
        "version": 4, "terraform_version": "1.8.0", "serial": 1, "lineage": "8f1f6e9e-0000-4000-8000-000000000001",
        "outputs": {}, "resources": [{
            "mode": "managed", "type": "aws_cloudformation_stack", "name": "old",
            "provider": "provider[\"registry.terraform.io/hashicorp/aws\"]",
            "instances": [{
                "schema_version": 0, "private": "bm90IG91cnM=", "sensitive_attributes": [],
                "attributes": { "id": id, "name": name, "parameters": {}, "outputs": {} }
            }]
        }]
    })
}

/// Keeps the bucket and the account out of host names. With a known account, version 6 reads tags from S3 Control.
const FOR_EMULATORS: &str = r#"provider "aws" {
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  allowed_account_ids         = null
}
"#;

/// A network with the tags that the example module looks up.
const NETWORK: &str = r#"terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}
resource "aws_vpc" "it" {
  cidr_block           = "10.40.0.0/16"
  enable_dns_hostnames = true
  tags                 = { Name = "analytics-dev" }
}
resource "aws_subnet" "it" {
  vpc_id                  = aws_vpc.it.id
  cidr_block              = "10.40.1.0/24"
  map_public_ip_on_launch = true
  tags                    = { Tier = "private" }
}
resource "aws_internet_gateway" "it" {
  vpc_id = aws_vpc.it.id
}
resource "aws_route" "out" {
  route_table_id         = aws_vpc.it.main_route_table_id
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = aws_internet_gateway.it.id
}
resource "aws_security_group" "it" {
  name   = "analytics"
  vpc_id = aws_vpc.it.id
  tags   = { Role = "analytics" }
}
"#;

/// Network look-up, buckets, cluster and outputs of `examples/terraform/root`, with both providers in one program.
#[test]
fn root_module_lifecycle_on_ministack() -> Result<()> {
    let run = || {
        let mirror = plugin::aws_provider_mirror()?;
        let backend = Backend::start(Aws::Ministack, SPEED)?;
        let client = Client::Terraform115;
        let project = |files: Vec<(String, String)>, variables: Json| -> Result<TerraformProject> {
            let options = ProjectOptions { files, env: backend.env(), ..ProjectOptions::new(client, &[]) };
            let project = TerraformProject::new(ProjectOptions { mirror: Some(mirror.clone()), ..options })?;
            project.set_variables(&variables)?;
            Ok(project)
        };
        project(vec![("main.tf".to_owned(), NETWORK.to_owned())], json!({}))?.apply(&[])?.success()?;
        let examples = ProjectOptions::of_folder(client, &place::workspace().join("examples/terraform"))?.files;
        let files = examples.into_iter().filter_map(|(name, text)| match name.strip_prefix("root/") {
            // Move the root module to the top.
            Some(name) => Some((name.to_owned(), text.replace("../modules", "./modules"))),
            None => name.starts_with("modules/").then_some((name, text)),
        });
        let values = json!({
            "environment": "dev", "region": starburst_tests::demo::backend::REGION, "account_id": "123456789012",
            "worker_count": 3, "protect": false,
        });
        let team = project(files.chain([("override.tf".to_owned(), FOR_EMULATORS.to_owned())]).collect(), values)?;
        team.apply(&[])?.success()?;
        assert_eq!(team.planned()?, Planned::Empty);
        ensure!(backend.stack("analytics-team-dev")?.is_some(), "the module made the cluster's stack");
        team.destroy()?.success()?;
        ensure!(backend.stack("analytics-team-dev")?.is_none(), "the stack is still there");
        Ok(())
    };
    or_skip(run())
}

#[test]
fn the_example_for_an_empty_account_can_be_applied() -> Result<()> {
    let run = || {
        let mirror = Some(plugin::aws_provider_mirror()?);
        let backend = Backend::start(Aws::Model, SPEED)?;
        let mut options =
            ProjectOptions::of_folder(Client::Terraform115, &place::workspace().join("examples/empty-account"))?;
        options.files.push(("override.tf".to_owned(), FOR_EMULATORS.to_owned()));
        let project = TerraformProject::new(ProjectOptions { env: backend.env(), mirror, ..options })?;
        let applied = project.apply(&[])?.success()?.text();
        ensure!(!applied.contains("SB1"), "{applied}");
        let stack = backend.stack("analytics-empty-account")?.context("there is no stack")?;
        assert_ne!(stack.parameters["VPC"], fake_aws::seed::VPC);
        assert_eq!(project.planned()?, Planned::Empty);
        project.destroy()?.success().map(drop)
    };
    or_skip(run())
}
