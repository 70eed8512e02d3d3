//! An in-process Terraform client that sends the same requests and enforces the same rules as Terraform core.
//!
//! `schema` parses the provider's schemas, `value` is a codec independent of the plugin's, and `core` has the plan and
//! apply rules. `client` makes the calls, `bench` adds a state file, and `commands` has the CLI's commands.

pub mod bench;
pub mod client;
mod commands;
pub mod core;
pub mod schema;
pub mod value;

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_provider::terraform::server::Provider;
use starburst_provider::terraform::wire;
use starburst_provider::terraform::wire::provider_server::Provider as _;
use starburst_schema::terraform::{Attribute, Shape};
use tonic::Request;

use super::pulumi::STACK;
use bench::TerraformBench;
use client::{CLUSTER, into_response};
use value::{decode, encode};

/// Source address of the official AWS provider.
pub const AWS: &str = "registry.terraform.io/hashicorp/aws";

/// Returns a minimal configuration for a cluster with three workers.
pub fn three_workers() -> Json {
    json!({
        "network": {
            "vpc_id": seed::VPC, "subnet_id": seed::PUBLIC_SUBNET, "security_group_ids": [seed::SECURITY_GROUP],
        },
        "ec2": { "worker_count": 3 },
        "alluxio": { "s3_root_mount": "s3://analytics-data/alluxio" },
        "stack": { "name": STACK, "owner": "suite/dev/joint" },
    })
}

/// Names of calls that changed something in AWS so far.
pub fn changes(bench: &TerraformBench) -> Vec<String> {
    let reads = ["Describe", "Get", "List", "Head"];
    let calls = bench.simulator.calls().into_iter().filter(|call| call.outcome == "ok" && call.service != "s3");
    calls.map(|call| call.action).filter(|action| !reads.iter().any(|verb| action.starts_with(verb))).collect()
}

/// MoveResourceState of a provider that was never configured.
pub async fn moved(
    provider: &Provider,
    address: &str,
    kind: &str,
    state: &Json,
) -> Result<wire::move_resource_state::Response> {
    let raw = |json: &Json| wire::RawState { json: json.to_string().into_bytes(), ..Default::default() };
    let request = wire::move_resource_state::Request {
        source_provider_address: address.to_owned(),
        source_type_name: kind.to_owned(),
        source_state: Some(raw(state)),
        target_type_name: CLUSTER.to_owned(),
        source_private: b"\xff private bytes of another provider".to_vec(),
        ..Default::default()
    };
    into_response(provider.move_resource_state(Request::new(request)).await)
}

/// Returns the configuration that a client writes for an imported state.
pub async fn generated(bench: &TerraformBench, state: &Json) -> Result<Json> {
    let cluster = bench.client().cluster.clone();
    let request = wire::generate_resource_config::Request {
        type_name: CLUSTER.to_owned(),
        state: Some(encode(state, &cluster)?),
    };
    let response = into_response(bench.provider().generate_resource_config(Request::new(request)).await)?;
    ensure!(response.diagnostics.is_empty(), "{:?}", response.diagnostics);
    decode(response.config.as_ref(), &cluster)
}

/// Converts a program's keys to Terraform names.
pub fn snake(program: &Json, attributes: &[Attribute]) -> Json {
    let Json::Object(map) = program else { return program.clone() };
    let each = map.iter().map(|(key, value)| match attributes.iter().find(|attribute| attribute.key == *key) {
        Some(attribute) => {
            let value = match (&attribute.shape, value) {
                (Shape::Objects(children), Json::Array(items)) => {
                    Json::Array(items.iter().map(|item| snake(item, children)).collect())
                }
                (Shape::Named(children), Json::Object(named)) => {
                    named.iter().map(|(name, value)| (name.clone(), snake(value, children))).collect()
                }
                (Shape::Object(children), value) => snake(value, children),
                _ => value.clone(),
            };
            (attribute.name.clone(), value)
        }
        None => (key.clone(), value.clone()),
    });
    Json::Object(each.collect())
}
