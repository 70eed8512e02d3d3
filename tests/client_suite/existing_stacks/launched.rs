//! Launches stacks without the plugin, as a user would in the CloudFormation console.

use std::collections::BTreeMap;

use anyhow::{Result, anyhow, ensure};
use fake_aws::{self as fake, seed};
use serde_json::{Value as Json, json};

/// Name of the stack.
pub const NAME: &str = "presto-prod";
/// The older vendor-style template.
pub const VENDOR_BEFORE: &str = "vendor-before";
/// The newer one.
pub const VENDOR_AFTER: &str = "vendor-after";
/// An in-house template.
pub const PLAIN: &str = "plain";
/// Maximum number of simulator events for a stack operation.
const EVENTS: usize = 100_000;

/// Each template with its launch parameters.
pub const SHAPES: &[(&str, &[(&str, &str)])] = &[
    (
        VENDOR_BEFORE,
        &[
            ("VPC", seed::VPC),
            ("Subnet", seed::PUBLIC_SUBNET),
            ("SelectedSubnetAutoAssignsPublicIp", "yes"),
            ("SecurityGroups", seed::SECURITY_GROUP),
            ("KeyName", seed::KEY_PAIR),
            ("WorkersCount", "2"),
            ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
            ("AlluxioProperties", "alluxio.user.file.metadata.sync.interval=1m"),
            ("MetastoreType", "External MySQL RDBS"),
            ("ExternalMetastoreHost", "db.example.com"),
            ("ExternalRdbmsMetastoreUserName", "hive"),
            ("ExternalRdbmsMetastorePassword", "a-database-password"),
            ("ExternalRdbmsMetastoreDatabaseName", "hive"),
            ("KeepCoordinatorNode", "yes"),
        ],
    ),
    (
        VENDOR_AFTER,
        &[
            ("VPC", seed::VPC),
            ("Subnet", seed::PUBLIC_SUBNET),
            ("SelectedSubnetAutoAssignsPublicIp", "yes"),
            ("SecurityGroups", seed::SECURITY_GROUP),
            ("KeyName", seed::KEY_PAIR),
            ("WorkersCount", "3"),
            ("MetastoreType", "AWS Glue Data catalog"),
            ("StarburstHttpPort", "8088"),
            ("WorkerMountVolume", "yes"),
            ("WorkerVolumeSize", "100"),
            ("WorkerVolumeType", "gp2"),
            ("EnableFips", "true"),
        ],
    ),
    (
        PLAIN,
        &[
            ("Network", seed::VPC),
            ("Subnet", seed::PUBLIC_SUBNET),
            ("NodeCount", "3"),
            ("RangerPassword", "a-ranger-password"),
            ("Team", "analytics"),
        ],
    ),
];

/// Returns the body of a template.
pub fn template(shape: &str) -> String {
    match shape {
        VENDOR_BEFORE => include_str!("templates/vendor-before.yaml"),
        VENDOR_AFTER => include_str!("templates/vendor-after.yaml"),
        _ => include_str!("templates/plain.yaml"),
    }
    .to_owned()
}

fn call(simulator: &fake::World, action: &str, request: Json) -> Result<Json> {
    simulator.call("cloudformation", action, request).map_err(|error| anyhow!("{action}: {error}"))
}

fn list(parameters: &BTreeMap<String, Option<String>>) -> Json {
    let one = |(name, text): (&String, &Option<String>)| match text {
        Some(text) => json!({ "ParameterKey": name, "ParameterValue": text }),
        None => json!({ "ParameterKey": name, "UsePreviousValue": "true" }),
    };
    parameters.iter().map(one).collect()
}

/// Launches a template, waits until the stack is complete, and returns its ARN.
pub fn launch(simulator: &fake::World, shape: &str, parameters: &[(&str, &str)]) -> Result<String> {
    begin(simulator, shape, parameters)?;
    settled(simulator)
}

/// Returns status of the stack.
pub fn status(simulator: &fake::World) -> Result<String> {
    let shown = call(simulator, "DescribeStacks", json!({ "StackName": NAME }))?;
    Ok(shown["Stacks"][0]["StackStatus"].as_str().unwrap_or_default().to_owned())
}

/// Launches the bundled template with only its required parameters, and waits for the stack.
pub fn launch_bundled(simulator: &fake::World, name: &str) -> Result<()> {
    let parameters = [
        ("VPC", seed::VPC),
        ("Subnet", seed::PUBLIC_SUBNET),
        ("SecurityGroups", seed::SECURITY_GROUP),
        ("WorkersCount", "3"),
        ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
    ];
    launch_text(simulator, name, starburst_core::template::BODY, &parameters)
}

/// Launches any template body, and waits for the stack.
pub fn launch_text(simulator: &fake::World, name: &str, text: &str, parameters: &[(&str, &str)]) -> Result<()> {
    let given = parameters.iter().map(|(name, text)| ((*name).to_owned(), Some((*text).to_owned()))).collect();
    let request = json!({
        "StackName": name, "TemplateURL": simulator.host_template(starburst_tests::support::pulumi::REGION, text),
        "Parameters": list(&given),
        "Capabilities": ["CAPABILITY_NAMED_IAM"],
    });
    call(simulator, "CreateStack", request)?;
    simulator.settle(EVENTS);
    Ok(())
}

/// Launches a template without waiting.
pub fn begin(simulator: &fake::World, shape: &str, parameters: &[(&str, &str)]) -> Result<()> {
    let given = parameters.iter().map(|(name, text)| ((*name).to_owned(), Some((*text).to_owned()))).collect();
    let request = json!({
        "StackName": NAME, "TemplateBody": template(shape), "Parameters": list(&given),
        "Capabilities": ["CAPABILITY_IAM"], "Tags": [{ "Key": "cost-centre", "Value": "42" }],
    });
    call(simulator, "CreateStack", request).map(drop)
}

fn settled(simulator: &fake::World) -> Result<String> {
    simulator.settle(EVENTS);
    let shown = call(simulator, "DescribeStacks", json!({ "StackName": NAME }))?;
    let stack = &shown["Stacks"][0];
    let status = stack["StackStatus"].as_str().unwrap_or_default();
    ensure!(status == "CREATE_COMPLETE" || status == "UPDATE_COMPLETE", "{stack}");
    Ok(stack["StackId"].as_str().unwrap_or_default().to_owned())
}

/// Returns the parameters of the stack as AWS shows them.
pub fn parameters(simulator: &fake::World) -> Result<BTreeMap<String, String>> {
    let shown = call(simulator, "DescribeStacks", json!({ "StackName": NAME }))?;
    let all = shown["Stacks"][0]["Parameters"].as_array().cloned().unwrap_or_default();
    let text = |value: &Json| value.as_str().unwrap_or_default().to_owned();
    Ok(all.iter().map(|one| (text(&one["ParameterKey"]), text(&one["ParameterValue"]))).collect())
}

/// Changes the node count and one template-specific parameter.
pub fn change_in_the_console(simulator: &fake::World, shape: &str) -> Result<()> {
    let changed = match shape {
        VENDOR_BEFORE => [("WorkersCount", "5"), ("KeepCoordinatorNode", "no")],
        VENDOR_AFTER => [("WorkersCount", "5"), ("EnableFips", "false")],
        _ => [("NodeCount", "5"), ("Team", "platform")],
    };
    update_in_the_console(simulator, &changed)
}

/// Changes these parameters and keeps the rest.
pub fn update_in_the_console(simulator: &fake::World, changed: &[(&str, &str)]) -> Result<()> {
    let mut given: BTreeMap<String, Option<String>> =
        parameters(simulator)?.into_keys().map(|name| (name, None)).collect();
    given.extend(changed.iter().map(|(name, text)| ((*name).to_owned(), Some((*text).to_owned()))));
    let request = json!({
        "StackName": NAME, "UsePreviousTemplate": "true", "Parameters": list(&given),
        "Capabilities": ["CAPABILITY_IAM"],
    });
    call(simulator, "UpdateStack", request)?;
    settled(simulator).map(drop)
}

/// Stores an object in the seeded bucket.
pub fn store(simulator: &fake::World, key: &str, text: &str) {
    assert!(
        simulator.put_object(starburst_tests::support::pulumi::REGION, seed::BUCKET, key, text),
        "there is no bucket {}",
        seed::BUCKET
    );
}
