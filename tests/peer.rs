//! The benchmark's baseline: the bundled template as an `aws_cloudformation_stack` of the official AWS provider.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result};
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject};
use regex::{Captures, Regex};
use serde_json::{Value as Json, json};
use starburst_core::ports::RequestText;
use starburst_core::template::{NEWEST, capabilities};

use crate::demo::backend::Backend;
use crate::demo::driver::variables;

const STACK: &str = "peer-dev";

/// Returns the template and all its parameters, including those that carry the node script.
fn request(backend: &Backend) -> RequestText {
    let ids = variables(backend);
    let mut request = NEWEST.for_request(&BTreeMap::new(), &Json::Null);
    for (name, value) in [
        ("VPC", &ids["vpc_id"]),
        ("Subnet", &ids["subnet_id"]),
        ("SecurityGroups", &ids["security_group_ids"][0]),
        ("WorkersCount", &json!("3")),
        ("AlluxioS3RootMount", &ids["s3_root_mount"]),
    ] {
        request.parameters.insert(name.to_owned(), value.as_str().unwrap_or_default().to_owned());
    }
    request
}

/// Quotes each plain scalar with a colon. The YAML parser of the AWS provider 6 rejects some of them in flow style.
fn quote_colons(template: &str) -> Result<String> {
    let scalars = Regex::new(r#""(?:[^"\\]|\\.)*"|'[^']*'|(?<plain>[\w-]+(?::+[\w*/.-]+)+)"#)?;
    let quoted = scalars.replace_all(template, |found: &Captures<'_>| match found.name("plain") {
        Some(plain) => format!("'{}'", plain.as_str()),
        None => found[0].to_owned(),
    });
    Ok(quoted.into_owned())
}

/// Returns the program, whose variable `tag` changes the stack in place. `mirror` contains the AWS provider.
pub fn project(backend: &Backend, mirror: &Path) -> Result<TerraformProject> {
    let endpoint = backend.env().into_iter().find(|(name, _)| name == "AWS_ENDPOINT_URL").context("the endpoint")?.1;
    let RequestText { body, parameters, .. } = request(backend);
    let body = quote_colons(&body)?;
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
            "template_body": "${file(\"joint.yaml\")}",
            "capabilities": capabilities(),
            // Read from a file, because Terraform would treat parts of the packed script as interpolations.
            "parameters": "${jsondecode(file(\"parameters.json\"))}",
            "tags": { "environment": "${var.tag}" },
        } } },
    });
    let (program, parameters) = (program.to_string(), json!(parameters).to_string());
    let files = [("main.tf.json", program.as_str()), ("joint.yaml", &body), ("parameters.json", &parameters)];
    TerraformProject::new(ProjectOptions {
        env: backend.env(),
        mirror: Some(mirror.to_path_buf()),
        ..ProjectOptions::new(Client::Tofu, &files)
    })
}

#[cfg(test)]
mod tests {
    use anyhow::anyhow;
    use fake_aws::{SimClock, World, WorldConfig};

    use super::*;
    use crate::demo::Aws;
    use crate::demo::backend::REGION;

    #[test]
    fn aws_provider_stack_can_be_created() -> Result<()> {
        let backend = Backend::start(Aws::Model, 600.0)?;
        let simulator = World::new(WorldConfig::simulated(&SimClock::new()));
        let RequestText { body, parameters, .. } = request(&backend);
        let parameters: Vec<Json> =
            parameters.iter().map(|(name, value)| json!({ "ParameterKey": name, "ParameterValue": value })).collect();
        let create = json!({ "StackName": STACK, "TemplateBody": body, "Parameters": parameters, "Capabilities": capabilities() });
        simulator.call("cloudformation", "CreateStack", create).map_err(|error| anyhow!("{error}"))?;
        simulator.settle(100_000);
        assert_eq!(simulator.stack_status(REGION, STACK).as_deref(), Some("CREATE_COMPLETE"));
        Ok(())
    }
}
