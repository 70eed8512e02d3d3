//! Outputs of other AWS resources, and names and values that are valid in Trino and Alluxio, are accepted as they are.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::pulumi::{STACK, created};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::parity::compare::stacks;

const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:crm-AbCdEf";

/// Creates the cluster, and checks that the same program then changes nothing in AWS, even after an import.
async fn made(program: &Json) -> Result<Both> {
    let mut both = Both::instant().await?;
    assert_eq!(both.apply(program).await?, Outcome::Done(Action::Create), "{}", both.previewed(program).await?);
    both.refresh().await?;
    assert_eq!(both.apply(program).await?, Outcome::Done(Action::NoOp));
    both.import(STACK).await?;
    both.apply(program).await?;
    assert_eq!(both.changes(), Vec::<String>::new());
    Ok(both)
}

/// Pulumi stores the canonical spelling and Terraform the configured one, but both must create the same stack.
async fn is_the_same(given: &Json, usual: &Json) -> Result<()> {
    let (mut spelled, mut plain) = (Both::instant().await?, Both::instant().await?);
    created(&spelled.pulumi, given).await?;
    spelled.terraform.apply(&spelled.config(given)).await?;
    plain.apply(usual).await?;
    assert_eq!(
        spelled.simulators().map(|simulator| stacks(&simulator)),
        plain.simulators().map(|simulator| stacks(&simulator))
    );
    assert_eq!(spelled.terraform.apply(&spelled.config(given)).await?.action, Action::NoOp);
    let larger = |program: &Json| with(program.clone(), "/ec2/workerCount", json!(4));
    spelled.terraform.apply(&spelled.config(&larger(given))).await?;
    plain.apply(&larger(usual)).await?;
    assert_eq!(stacks(&spelled.terraform.simulator), stacks(&plain.terraform.simulator));
    Ok(())
}

fn refused(code: u16, path: &str) -> Outcome {
    Outcome::Refused([(code, path.to_owned())].into())
}

#[tokio::test]
async fn the_endpoint_of_a_database_has_its_port() -> Result<()> {
    let crm =
        json!({ "host": "crm.example.com:6432", "database": "crm", "userName": "trino", "passwordSecretArn": SECRET });
    let program = with(named_cluster(), "/catalogs", json!({ "crm": { "postgresql": crm } }));
    let program = with(program, "/hiveMetastore", json!({ "type": "external", "host": "hms.example.com:9084" }));
    let mut both = made(&program).await?;
    let sent = |both: &Both| ["ExternalMetastoreHost", "ExternalMetastorePort"].map(|name| both.parameter(name));
    assert_eq!(sent(&both), ["hms.example.com", "9084"]);
    let files = both.parameter("CatalogFiles").to_string();
    ensure!(files.contains("jdbc:postgresql://crm.example.com:6432/crm"), "{files}");

    let moved = with(program, "/hiveMetastore/host", json!("hms.example.com:9085"));
    both.apply(&moved).await?;
    assert_eq!(sent(&both), ["hms.example.com", "9085"]);
    assert_eq!(
        both.apply(&with(moved, "/hiveMetastore/port", json!(9083))).await?,
        refused(1006, "hiveMetastore.host")
    );
    Ok(())
}

#[tokio::test]
async fn accepts_bucket_arns_and_bucket_roots() -> Result<()> {
    let of = |bucket: &str, mount: &str| {
        with(with(named_cluster(), "/s3", json!({ "dataBuckets": [bucket] })), "/alluxio/s3RootMount", json!(mount))
    };
    is_the_same(&of("arn:aws:s3:::other-data", "s3://analytics-data"), &of("other-data", "s3://analytics-data/")).await
}

#[tokio::test]
async fn alluxio_property_can_contain_commas() -> Result<()> {
    let tiers = json!({ "alluxio.locality.order": "node,rack", "alluxio.user.file.replication.max": "2" });
    let both = made(&with(named_cluster(), "/alluxio/properties", tiers.clone())).await?;
    assert_eq!(both.state()?["alluxio"]["properties"], tiers);
    let sent = both.parameter("AlluxioProperties");
    ensure!(sent.as_str().is_some_and(|sent| sent.contains("order=node\\u002crack,")), "{sent}");
    Ok(())
}

#[tokio::test]
async fn password_property_can_contain_commas() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&with(named_cluster(), "/alluxio/properties", json!({ "x.url": "db://ada:word@a:1,b:1/db" }))).await?;
    assert_eq!(both.parameter("AlluxioPasswords"), "x.url=db://ada:word@a:1\\u002cb:1/db");
    Ok(())
}

#[tokio::test]
async fn a_catalog_has_any_name_that_trino_takes() -> Result<()> {
    let of = |names: &[&str]| {
        with(named_cluster(), "/catalogs", names.iter().map(|name| (*name, json!({ "tpch": {} }))).collect())
    };
    let all = with(of(&["my-lake", "2024_sales", "order", "hive"]), "/hiveMetastore", json!({ "type": "none" }));
    let mut both = made(&all).await?;
    assert_eq!(both.apply(&of(&["system"])).await?, refused(1073, "catalogs.system"));
    Ok(())
}

#[tokio::test]
async fn a_stack_policy_begins_with_a_byte_order_mark() -> Result<()> {
    let policy = r#"{"Statement":[{"Effect":"Allow","Action":"Update:*","Principal":"*","Resource":"*"}]}"#;
    let of = |text: &str| with(named_cluster(), "/stack/policyBody", json!(text));
    is_the_same(&of(&format!("\u{feff}{policy}")), &of(policy)).await
}
