//! The benchmark's baseline: the bundled template as an `aws_cloudformation_stack` of the official AWS provider.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result};
use fake_aws::World;
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject};
use serde_json::{Value as Json, json};
use starburst_core::template::{JSON, capabilities};

use crate::demo::backend::{Backend, REGION};
use crate::demo::driver::variables;

const STACK: &str = "peer-dev";

/// Uploads the template, and returns its URL and its parameters.
fn request(backend: &Backend, simulator: &World) -> (String, BTreeMap<&'static str, Json>) {
    let ids = variables(backend);
    let parameters = [
        ("VPC", ids["vpc_id"].clone()),
        ("Subnet", ids["subnet_id"].clone()),
        ("SecurityGroups", ids["security_group_ids"][0].clone()),
        ("WorkersCount", json!("3")),
        ("AlluxioS3RootMount", ids["s3_root_mount"].clone()),
    ];
    (simulator.host_template(REGION, JSON), parameters.into())
}

/// Returns the program, whose variable `tag` changes the stack in place. `mirror` contains the AWS provider.
pub fn project(backend: &Backend, mirror: &Path) -> Result<TerraformProject> {
    let endpoint = backend.env().into_iter().find(|(name, _)| name == "AWS_ENDPOINT_URL").context("the endpoint")?.1;
    let (url, parameters) = request(backend, backend.world().context("the simulator")?);
    let program = json!({
        "terraform": { "required_providers": { "aws": { "source": "registry.terraform.io/hashicorp/aws" } } },
        "provider": { "aws": {
            "skip_credentials_validation": true,
            "skip_requesting_account_id": true,
            "skip_metadata_api_check": true,
            "skip_region_validation": true,
            "endpoints": { "cloudformation": endpoint },
        } },
        "variable": { "tag": {} },
        "resource": { "aws_cloudformation_stack": { "joint": {
            "name": STACK,
            "template_url": url,
            "capabilities": capabilities(),
            "parameters": parameters,
            "tags": { "environment": "${var.tag}" },
        } } },
    });
    let program = program.to_string();
    let files = [("main.tf.json", program.as_str())];
    TerraformProject::new(ProjectOptions {
        env: backend.env(),
        mirror: Some(mirror.to_path_buf()),
        ..ProjectOptions::new(Client::Tofu, &files)
    })
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;
    use fake_aws::{SimClock, WorldConfig};

    use super::*;
    use crate::demo::Aws;

    #[test]
    fn aws_provider_stack_can_be_created() -> Result<()> {
        let backend = Backend::start(Aws::Model, 600.0)?;
        let simulator = World::new(WorldConfig::simulated(&SimClock::new()));
        let (url, parameters) = request(&backend, &simulator);
        let parameters: Vec<Json> =
            parameters.iter().map(|(name, value)| json!({ "ParameterKey": name, "ParameterValue": value })).collect();
        let create =
            json!({ "StackName": STACK, "TemplateURL": url, "Parameters": parameters, "Capabilities": capabilities() });
        simulator.call("cloudformation", "CreateStack", create).map_err(|error| anyhow!("{error}"))?;
        simulator.settle(100_000);
        assert_eq!(simulator.stack_status(REGION, STACK).as_deref(), Some("CREATE_COMPLETE"));
        Ok(())
    }
}
