//! Checks that a stack keeps its data and addresses when it is upgraded or downgraded between any two versions of the
//! bundled template.

use anyhow::{Context, Error, Result, ensure};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use starburst_core::template::document::tree;
use starburst_core::template::{VERSION, version};

use crate::artifact::root;
use crate::freeze::{DIGESTS, FOLDER};
use crate::node_script::hex;

/// Resource types that hold state or an address, and the properties whose change replaces them. Source: AWS
/// CloudFormation template reference, "Update requires: Replacement"; read November 2026.
const STATEFUL: &[(&str, &[&str])] = &[
    ("AWS::EC2::SecurityGroup", &["GroupDescription", "GroupName", "VpcId"]),
    ("AWS::EC2::NetworkInterface", &["InterfaceType", "PrivateIpAddress", "PrivateIpAddresses", "SubnetId"]),
    ("AWS::EC2::Volume", &["AvailabilityZone", "Encrypted", "KmsKeyId", "OutpostArn", "SnapshotId"]),
    ("AWS::EC2::EIP", &["Domain", "NetworkBorderGroup"]),
    ("AWS::SecretsManager::Secret", &["Name"]),
    ("AWS::Logs::LogGroup", &["LogGroupName"]),
];

/// Resources that are safe to recreate. Most only contain parameter values. The query log is retained when it leaves
/// the stack, and no output refers to the per-role security groups.
const RECREATABLE: [&str; 9] = [
    "AccessList",
    "CatalogList",
    "PropertyPasswords",
    "QueryLog",
    "SupersetLogin",
    "CoordinatorPorts",
    "WorkerPorts",
    "MetastorePorts",
    "SupersetPorts",
];

/// Returns the stateful resources that an update between two templates would replace or remove.
fn lost(from: &Value, to: &Value) -> Vec<String> {
    let mut lost = Vec::new();
    for (id, before) in from["Resources"].as_object().into_iter().flatten() {
        let Some((_, properties)) = STATEFUL.iter().find(|(kind, _)| before["Type"] == *kind) else { continue };
        let after = &to["Resources"][id];
        // The plugin refuses a version without generations once a coordinator has used these (SB1209).
        let is_unused = id.starts_with("Green") && to["Parameters"]["NodeGeneration"].is_null();
        if is_unused || RECREATABLE.contains(&id.as_str()) {
            continue;
        }
        if after["Type"] != before["Type"] {
            lost.push(format!("{id} is removed"));
            continue;
        }
        if expanded(to, &after["Condition"]) != expanded(from, &before["Condition"]) {
            lost.push(format!("{id} has a different condition"));
        }
        let of = |resource: &Value, name: &str| match &resource["Properties"][name] {
            // An upgrade sets this to the volumes' existing key.
            key if *key == json!({ "Ref": "LastingKey" }) => json!({ "Ref": "VolumeKmsKey" }),
            // An upgrade restores no snapshot, and the plugin refuses to downgrade a restored volume (SB1216).
            id if id.pointer("/Fn::If/1/Fn::Select/1/Ref") == Some(&json!("VolumeSnapshots")) => Value::Null,
            other => other.clone(),
        };
        let changed = properties.iter().filter(|name| of(after, name) != of(before, name));
        lost.extend(changed.map(|name| format!("{id} is replaced because {name} changes")));
    }
    lost
}

/// Inlines the conditions that a condition refers to. Their names may differ between versions, but not their logic.
fn expanded(tree: &Value, condition: &Value) -> Value {
    match condition {
        Value::String(name) => {
            tree["Conditions"].get(name).map_or(json!(name), |definition| inline_conditions(tree, definition))
        }
        other => other.clone(),
    }
}

fn inline_conditions(tree: &Value, node: &Value) -> Value {
    match node {
        Value::Object(map) => match map.get("Condition") {
            Some(name) => expanded(tree, name),
            None => map.iter().map(|(key, value)| (key.clone(), inline_conditions(tree, value))).collect(),
        },
        Value::Array(items) => {
            // The plugin refuses an older version for the clusters where this operand decides (SB1161).
            let secret_key = json!({ "Fn::Equals": [{ "Ref": "S3SecretKey" }, ""] });
            items.iter().filter(|item| **item != secret_key).map(|item| inline_conditions(tree, item)).collect()
        }
        other => other.clone(),
    }
}

/// Returns the name and parsed template of each version.
fn versions() -> Result<Vec<(String, Value)>> {
    let mut all = Vec::new();
    for number in 1..=VERSION {
        let version = version(number).with_context(|| format!("version {number}"))?;
        all.push((format!("version {number}"), tree(version.body).map_err(Error::msg)?));
    }
    ensure!(all.len() > 1, "no earlier version is bundled");
    Ok(all)
}

/// Existing stacks depend on every plugin release sending exactly the same bytes for a version.
#[test]
fn a_released_version_never_changes() -> Result<()> {
    let folder = root().join(FOLDER);
    let digests = std::fs::read_to_string(folder.join(DIGESTS))?;
    let is_listed = |name: &str, text: &[u8]| digests.contains(&format!("{}  {name}\n", hex(&Sha256::digest(text))));
    for number in 1..VERSION {
        let body = version(number).with_context(|| format!("version {number}"))?.body;
        ensure!(is_listed(&format!("{number}.yaml"), body.as_bytes()), "the text of version {number} has changed");
    }
    for name in digests.lines().filter_map(|line| line.split(' ').next_back()) {
        ensure!(is_listed(name, &std::fs::read(folder.join(name))?), "{name} has changed");
    }
    Ok(())
}

#[test]
fn version_changes_never_replace_stateful_resources() -> Result<()> {
    let all = versions()?;
    for (from, before) in &all {
        for (to, after) in &all {
            let lost = lost(before, after);
            ensure!(lost.is_empty(), "from {from} to {to}:\n{}", lost.join("\n"));
        }
    }
    Ok(())
}

/// No upgrade may need `iam:UpdateAssumeRolePolicy`, which would allow taking over any role in the account.
#[test]
fn roles_are_trusted_alike_in_all_versions() -> Result<()> {
    let all = versions()?;
    let trust = |tree: &Value| tree["Resources"]["Role"]["Properties"]["AssumeRolePolicyDocument"].clone();
    for (number, tree) in &all {
        assert_eq!(trust(tree), trust(&all[0].1), "{number}");
    }
    Ok(())
}

#[test]
fn detects_lost_stateful_resources() -> Result<()> {
    let (_, present) = versions()?.pop().context("no current version")?;
    for (pointer, value, expected) in [
        ("/Resources/SecurityGroup/Properties/GroupDescription", json!("Other words"), "SecurityGroup is replaced"),
        ("/Resources/Slot1/Properties/SubnetId", json!("subnet-1"), "Slot1 is replaced"),
        ("/Resources/Journal1", json!(null), "Journal1 is removed"),
        ("/Resources/LogGroup/Type", json!("AWS::SNS::Topic"), "LogGroup is removed"),
        ("/Resources/NodeSecrets/Condition", json!("Never"), "NodeSecrets has a different condition"),
    ] {
        let mut other = present.clone();
        *other.pointer_mut(pointer).with_context(|| format!("{pointer} not found"))? = value;
        let lost = lost(&present, &other);
        ensure!(lost.iter().any(|line| line.starts_with(expected)), "{pointer}: {lost:?}");
    }
    Ok(())
}
