//! Programs reported in public threads. Each must have an empty plan after its first apply, under both clients.

use std::path::Path;

use anyhow::{Result, ensure};
use fake_aws as fake;
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::decode::{ARCHIVE, SIGNATURE};
use starburst_tests::support::terraform::core::Action;

use super::both::{Both, Outcome};
use super::{over, three_workers};

const NOTHING: Outcome = Outcome::Done(Action::NoOp);

/// Creates the cluster, and checks that another apply after a refresh changes nothing.
async fn settles(both: &mut Both, program: &Json) -> Result<()> {
    assert_eq!(both.apply(program).await?, Outcome::Done(Action::Create));
    ensure!(both.refresh().await?, "it is there");
    assert_eq!(both.apply(program).await?, NOTHING);
    assert_eq!(both.last, Some(NOTHING));
    Ok(())
}

fn with_template(body: &str, parameters: &Json) -> Json {
    over(&three_workers(), &json!({ "stack": { "template": { "body": body, "parameters": parameters } } }))
}

const TOPIC: &str = "
Parameters:
  VPC: { Type: String }
  Subnet: { Type: String }
  SecurityGroups: { Type: CommaDelimitedList }
  WorkersCount: { Type: Number }
  AlluxioS3RootMount: { Type: String }
  Listeners: { Type: CommaDelimitedList, Default: '80' }
  Size: { Type: Number, Default: 1 }
  Public: { Type: String, Default: 'false', AllowedValues: ['true', 'false'] }
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties: { DisplayName: !Join ['-', !Ref Listeners] }
";

/// CloudFormation returns lists without spaces, and every parameter as a string.
#[tokio::test]
async fn lists_numbers_and_booleans_are_no_drift_of_parameters() -> Result<()> {
    let mut both = Both::instant().await?;
    settles(&mut both, &with_template(TOPIC, &json!({ "Listeners": "HTTP, 443", "Size": 2, "Public": true }))).await
}

/// CloudFormation accepts both, and so does the plugin, with a warning for the duplicate key.
#[tokio::test]
async fn accepts_windows_templates_and_duplicate_keys() -> Result<()> {
    for body in [
        format!("\u{feff}{}", TOPIC.replace('\n', "\r\n")),
        TOPIC.replace("    Type: AWS::SNS::Topic\n", "    Type: AWS::SNS::Topic\n    Type: AWS::SNS::Topic\n"),
    ] {
        settles(&mut Both::instant().await?, &with_template(&body, &json!({}))).await?;
    }
    Ok(())
}

/// Modules often pass unset optional variables as empty strings.
#[tokio::test]
async fn empty_strings_count_as_unset() -> Result<()> {
    let mut both = Both::instant().await?;
    let empty = json!({
        "ec2": { "permissionsBoundaryArn": "", "keyName": "" }, "presto": { "bootstrapScript": "" },
        "stack": { "roleArn": "", "notificationArns": [""] },
    });
    settles(&mut both, &over(&three_workers(), &empty)).await
}

/// Changes the folder as macOS and Windows editors do: `.DS_Store`, a byte order mark and CRLF.
fn touch(folder: &Path) -> Result<()> {
    std::fs::write(folder.join(".DS_Store"), "left")?;
    Ok(std::fs::write(folder.join("etc/catalog/tpch.properties"), "\u{feff}connector.name=tpch\r\n")?)
}

fn configuration() -> Result<tempfile::TempDir> {
    let folder = tempfile::tempdir()?;
    std::fs::create_dir_all(folder.path().join("etc/catalog"))?;
    std::fs::write(folder.path().join("etc/catalog/tpch.properties"), "connector.name=tpch\n")?;
    Ok(folder)
}

fn configured(folder: &Json) -> Json {
    let folder =
        json!({ "presto": { "coordinatorConfiguration": folder }, "stack": { "assetBucket": fake::seed::BUCKET } });
    over(&three_workers(), &folder)
}

#[tokio::test]
async fn a_folder_is_the_same_from_a_mac_and_from_windows() -> Result<()> {
    let mut both = Both::instant().await?;
    let folder = configuration()?;
    let program = configured(&json!(folder.path()));
    settles(&mut both, &program).await?;
    touch(folder.path())?;
    assert_eq!(both.apply(&program).await?, NOTHING);
    assert_eq!(both.last, Some(NOTHING));
    Ok(())
}

/// Pulumi computes its own hash of an archive, over all of its files.
#[tokio::test]
async fn an_archive_of_pulumi_is_the_same_too() -> Result<()> {
    let bench = starburst_tests::support::pulumi::Bench::instant().await?;
    let folder = configuration()?;
    let archive = |hash: &str| configured(&json!({ SIGNATURE: ARCHIVE, "path": folder.path(), "hash": hash }));
    let stored = match bench.create(&archive("aa")).await? {
        Ok(stored) => stored,
        Err(apply_failure) => anyhow::bail!("{}", apply_failure.text),
    };
    touch(folder.path())?;
    let news = bench.checked(Some(&stored.inputs), &archive("bb")).await?;
    ensure!(bench.diff(&stored, &news).await?.detailed_diff.is_empty(), "{news}");
    std::fs::write(folder.path().join("etc/catalog/tpch.properties"), "connector.name=tpcds\n")?;
    let news = bench.checked(Some(&stored.inputs), &archive("cc")).await?;
    ensure!(!bench.diff(&stored, &news).await?.detailed_diff.is_empty(), "another catalog is a change");
    Ok(())
}
