//! Secrets under Terraform: the stored form is sensitive, the write-only form is in no plan and no state.

use anyhow::{Context, Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use starburst_tests::support::pulumi::STACK;
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::errors;
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::terraform::schema::Attribute;
use starburst_tests::support::terraform::{changes, three_workers};

use crate::parity::rows::BODY;

const SECRET: &str = "correct-horse-battery";

fn database(version: i64, password: &str) -> Json {
    with(
        three_workers(),
        "/hive_metastore",
        json!({
            "type": "mysql", "host": "db.example.com", "user_name": "hive", "database_name": "hive",
            "password_wo": password, "password_wo_version": version,
        }),
    )
}

fn s3_keys(access_version: i64, secret_version: i64) -> Json {
    let keys = json!({
        "access_key_wo": "AKIA", "access_key_wo_version": access_version,
        "secret_key_wo": SECRET, "secret_key_wo_version": secret_version,
    });
    with(three_workers(), "/s3", keys)
}

/// Returns the stack's parameters, including the secret ones.
fn parameters(bench: &TerraformBench) -> String {
    bench.simulator.with(|state| {
        let stacks = state.places.values().flat_map(|region| region.stacks.values());
        let found = stacks.filter(|stack| stack.name == STACK).map(|stack| format!("{:?}", stack.config.parameters));
        found.collect::<String>()
    })
}

#[tokio::test]
async fn a_write_only_secret_is_in_no_plan_and_no_state_and_reaches_the_stack() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    let planned = bench.plan(&database(1, SECRET)).await?;
    ensure!(!planned.state.to_string().contains(SECRET), "the plan holds it");
    bench.apply(&database(1, SECRET)).await?;
    let stored = bench.stored().context("it is stored")?;
    ensure!(!stored.attributes.contains(SECRET), "the state holds it");
    ensure!(!String::from_utf8_lossy(&stored.private).contains(SECRET), "the private state holds it");
    let sent = parameters(&bench);
    ensure!(sent.contains(SECRET), "the stack has it");
    Ok(())
}

#[tokio::test]
async fn another_write_only_secret_is_sent_with_another_version_only() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&database(1, SECRET)).await?;
    assert_eq!(bench.plan(&database(1, SECRET)).await?.action, Action::NoOp);
    assert_eq!(bench.plan(&database(1, "another-secret")).await?.action, Action::NoOp);
    assert_eq!(bench.apply(&database(2, "another-secret")).await?.action, Action::Update);
    assert_eq!(
        changes(&bench),
        [
            "CreateChangeSet",
            "ExecuteChangeSet",
            "SetStackPolicy",
            "DeleteChangeSet",
            "CreateChangeSet",
            "ExecuteChangeSet"
        ]
    );
    assert_eq!(bench.plan(&database(2, "another-secret")).await?.action, Action::NoOp);
    Ok(())
}

#[tokio::test]
async fn a_write_only_secret_stays_when_something_else_changes() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.apply(&database(1, SECRET)).await?;
    let five = with(database(1, SECRET), "/ec2/worker_count", json!(5));
    let planned = bench.plan(&five).await?;
    ensure!(planned.changes.iter().any(|change| change.starts_with("ec2.worker_count")), "{:?}", planned.changes);
    ensure!(
        !planned.diagnostics.iter().any(|told| told.text().contains("metastore")),
        "no metastore rolls: {:?}",
        planned.diagnostics
    );
    bench.apply(&five).await?;
    assert_eq!(bench.plan(&five).await?.action, Action::NoOp);
    Ok(())
}

#[tokio::test]
async fn an_empty_write_only_secret_keeps_the_stored_one_or_is_refused() -> Result<()> {
    let program = |version: i64, secret: &str| {
        let properties = if secret.is_empty() { json!({}) } else { json!({ "some.secret.value": secret }) };
        let mut program = database(version, secret);
        program["alluxio"]["secret_properties_wo"] = properties;
        program["alluxio"]["secret_properties_wo_version"] = json!(version);
        program
    };
    let mut bench = TerraformBench::instant().await?;
    let new_cluster = bench.try_plan(&program(1, " ")).await?.diagnostics;
    bench.apply(&program(1, SECRET)).await?;
    let new_version = bench.try_plan(&program(2, "")).await?.diagnostics;
    let saved = bench.plan(&program(2, SECRET)).await?;
    let saved_plan = bench.apply_planned(saved, &program(2, "")).await?.diagnostics;
    for told in [new_cluster, new_version, saved_plan] {
        for path in ["alluxio.secret_properties_wo", "hive_metastore.password_wo"] {
            ensure!(errors(&told).iter().any(|one| one.path == path), "{path}: {told:?}");
        }
    }

    assert_eq!(bench.plan(&program(1, "")).await?.action, Action::NoOp);
    bench.apply(&with(program(1, ""), "/ec2/worker_count", json!(4))).await?;
    let sent = parameters(&bench);
    let property = format!("some.secret.value={SECRET}");
    ensure!(sent.contains(&property) && sent.contains(&format!("\"{SECRET}\"")), "the stack has lost a secret");
    Ok(())
}

#[tokio::test]
async fn a_removed_write_only_secret_leaves_the_stack() -> Result<()> {
    let properties = with(three_workers(), "/alluxio/secret_properties_wo", json!({ "some.secret.value": SECRET }));
    for program in
        [s3_keys(1, 1), with(properties, "/alluxio/secret_properties_wo_version", json!(1)), database(1, SECRET)]
    {
        let mut bench = TerraformBench::instant().await?;
        bench.apply(&program).await?;
        let shown = format!("{:?}", bench.plan(&three_workers()).await?.diagnostics);
        ensure!(shown.contains("workers"), "the plan replaces no node: {shown}");
        bench.apply(&three_workers()).await?;
        ensure!(!parameters(&bench).contains(SECRET), "the stack keeps the secret of {program}");
        assert_eq!(bench.plan(&three_workers()).await?.action, Action::NoOp);
    }
    Ok(())
}

#[tokio::test]
async fn a_new_version_of_one_s3_key_gets_a_warning() -> Result<()> {
    let mut bench = TerraformBench::instant().await?;
    bench.apply(&s3_keys(1, 1)).await?;
    for (access, secret) in [(1, 1), (1, 2), (2, 1), (2, 2)] {
        let shown = format!("{:?}", bench.plan(&s3_keys(access, secret)).await?.diagnostics);
        assert_eq!(shown.contains("Only one of the two S3 keys"), access != secret, "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn a_removed_write_only_parameter_gets_its_default() -> Result<()> {
    let plain = with(three_workers(), "/stack/template/body", serde_json::from_str(BODY)?);
    let program = |version: i64, secrets: Json| {
        let program = with(plain.clone(), "/stack/template/secret_parameters_wo", secrets);
        with(program, "/stack/template/secret_parameters_wo_version", json!(version))
    };
    let other = json!({ "EnableFips": "yes" });
    for last in [program(2, other.clone()), plain.clone()] {
        let mut bench = TerraformBench::instant().await?;
        bench.apply(&program(1, json!({ "Password": SECRET, "EnableFips": "yes" }))).await?;
        bench.apply(&with(program(1, other.clone()), "/ec2/worker_count", json!(4))).await?;
        ensure!(parameters(&bench).contains(SECRET), "the secret is gone without a new version");
        bench.apply(&last).await?;
        ensure!(!parameters(&bench).contains(SECRET), "the stack keeps the secret");
    }
    Ok(())
}

#[tokio::test]
async fn a_write_only_password_that_is_needed_cannot_be_removed() -> Result<()> {
    let mut bench = TerraformBench::instant().await?;
    bench.apply(&database(1, SECRET)).await?;
    let without = with(database(1, SECRET), "/hive_metastore/password_wo", Json::Null);
    let planned = bench.try_plan(&with(without, "/hive_metastore/password_wo_version", Json::Null)).await?;
    ensure!(errors(&planned.diagnostics).iter().any(|one| one.text().contains("needs the password")));
    Ok(())
}

#[tokio::test]
async fn write_only_secret_is_refused_on_old_clients() -> Result<()> {
    let mut bench = TerraformBench::new().await?;
    bench.capabilities.write_only_attributes_allowed = false;
    bench.restart().await?;
    let told = bench.try_validate(&database(1, SECRET)).await?;
    let refused = errors(&told).into_iter().find(|told| told.path == "hive_metastore.password_wo").cloned();
    let refused = refused.context("it is not refused")?;
    ensure!(refused.text().contains("1.11"), "{}", refused.text());
    Ok(())
}

#[tokio::test]
async fn two_forms_of_a_secret_and_a_form_without_version_are_refused() -> Result<()> {
    let bench = TerraformBench::new().await?;
    let twice = with(database(1, SECRET), "/hive_metastore/password", json!(SECRET));
    let versionless = with(database(1, SECRET), "/hive_metastore/password_wo_version", Json::Null);
    let valueless = with(database(1, SECRET), "/hive_metastore/password_wo", Json::Null);
    for (config, path) in [
        (twice, "hive_metastore.password_wo"),
        (versionless, "hive_metastore.password_wo"),
        (valueless, "hive_metastore.password_wo_version"),
    ] {
        let told = bench.try_validate(&config).await?;
        ensure!(errors(&told).iter().any(|told| told.path == path), "{path}: {told:?}");
        ensure!(!format!("{told:?}").contains(SECRET), "a secret is quoted");
    }
    Ok(())
}

#[tokio::test]
async fn every_secret_attribute_is_sensitive() -> Result<()> {
    fn walk(attributes: &[Attribute], found: &mut Vec<String>) {
        // In catalogs, attributes with these names contain only the ARNs of secrets.
        for attribute in attributes.iter().filter(|attribute| attribute.name != "catalogs") {
            let secret = ["password", "secret_key", "access_key", "secret_properties", "secret_parameters"];
            let of = |name: &str| attribute.name == name || attribute.name == format!("{name}_wo");
            if secret.iter().any(|name| of(name)) && !attribute.sensitive {
                found.push(attribute.name.clone());
            }
            walk(attribute.children(), found);
        }
    }
    let bench = TerraformBench::new().await?;
    let mut found = Vec::new();
    walk(&bench.client().cluster, &mut found);
    assert_eq!(found, Vec::<String>::new());
    Ok(())
}
