//! Passwords in free-form properties, and values that a program marks as secret.

use anyhow::{Context, Result, ensure};
use fake_aws::{self as fake};
use serde_json::{Value as Json, json};
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, failed, updated};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use super::{seen, sings};
use crate::parity::both::{Both, Outcome, named_cluster};

/// Pulumi's signature key for special values, and the signature of a secret.
const SIGNATURE: (&str, &str) = ("4dabf18193072939515e22adb298388d", "1b47061264138c4ac30d75fd1eb44270");

/// Returns catalogs with a password of each form.
pub fn catalogs(password: &str) -> Json {
    let connector =
        |name: &str, key: &str, value: String| json!({ "connector": { "name": name, "properties": { key: value } } });
    json!({
        "docs": connector("mongodb", "mongodb.connection-url", format!("mongodb://ada:{password}@db/")),
        "sales": connector("sqlserver", "connection-url", format!("jdbc:sqlserver://db;password={password}")),
        "events": connector("bigquery", "bigquery.credentials-key", password.to_owned()),
    })
}

fn program(password: &str) -> Json {
    let properties = json!({ "fs.azure.account.key.lake.dfs.core.windows.net": password });
    with(with(named_cluster(), "/catalogs", catalogs(password)), "/alluxio/properties", properties)
}

/// Counts occurrences of `text` in the current versions of all secrets.
fn in_secrets(simulator: &fake::World, text: &str) -> usize {
    simulator.with(|state| {
        let secrets =
            state.places.values().flat_map(|region| region.secrets.values()).filter(|one| one.deleted.is_none());
        let current =
            secrets.flat_map(|secret| &secret.versions).filter(|version| version.2.contains(&"AWSCURRENT".to_owned()));
        current.map(|version| version.1.matches(text).count()).sum()
    })
}

/// Returns the part of a value that Pulumi stores without encryption.
fn in_the_open(value: &Json) -> String {
    match value {
        Json::Object(members) if members.contains_key(SIGNATURE.0) => String::new(),
        Json::Object(members) => members.values().map(in_the_open).collect(),
        Json::Array(items) => items.iter().map(in_the_open).collect(),
        other => other.to_string(),
    }
}

#[tokio::test]
async fn passwords_in_properties_go_through_secrets_manager_under_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    let output = both.previewed(&program("canary-1")).await?;
    ensure!(output.contains("SB1168") && output.contains("secret_properties") && !sings(&output), "{output}");
    let [simulator, _] = both.simulators();
    let more = with(program("canary-1"), "/catalogs/bench", json!({ "tpch": {} }));
    for (program, password, keeps_nodes) in
        [(program("canary-1"), "canary-1", false), (more, "canary-1", true), (program("canary-2"), "canary-2", false)]
    {
        let before = nodes(&simulator);
        ensure!(matches!(both.apply(&program).await?, Outcome::Done(_)), "{:?}", both.last);
        assert_eq!((in_secrets(&simulator, password), nodes(&simulator) == before), (4, keeps_nodes));
        both.simulators().iter().try_for_each(|simulator| seen(simulator).map(drop))?;
        both.refresh().await?;
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
    }
    both.apply(&named_cluster()).await?;
    assert_eq!(in_secrets(&simulator, "canary"), 0);
    Ok(())
}

#[tokio::test]
async fn an_import_keeps_hidden_passwords() -> Result<()> {
    let bench = Bench::new().await?;
    created(&bench, &program("canary")).await?;
    let imported = bench.import(STACK).await?.context("the cluster")?;
    let stored =
        updated(&bench, &imported, &with(imported.inputs.clone(), "/catalogs/bench", json!({ "tpch": {} }))).await?;
    assert_eq!(in_secrets(&bench.simulator, "canary"), 4);
    let some = with(stored.inputs.clone(), "/catalogs/docs", catalogs("other")["docs"].clone());
    ensure!(failed(bench.update(&stored, &some).await?)?.text.contains("SB1172"), "the others would be lost");
    Ok(())
}

#[tokio::test]
async fn secret_and_derived_values_stay_encrypted() -> Result<()> {
    let secret = |value: Json| json!({ SIGNATURE.0: SIGNATURE.1, "value": value });
    let catalog = json!({ "a": { "mysql": { "host": "db", "userName": secret(json!("canary-user")) } } });
    let metastore = secret(json!({ "type": "external", "host": "canary.example.com" }));
    for (settings, program) in [
        (json!({}), with(named_cluster(), "/catalogs", catalog)),
        (json!({}), with(named_cluster(), "/hiveMetastore", metastore)),
        (json!({}), with(named_cluster(), "/stack/tags", json!({ "note": secret(json!("canary")) }))),
        (json!({ "defaultTags": { "note": secret(json!("canary")) } }), named_cluster()),
    ] {
        let bench = Bench::with_config(settings).await?;
        let made = created(&bench, &program).await?;
        ensure!(bench.simulator.set_stack_tag(REGION, STACK, "by", "hand"), "a refresh then rewrites the tags");
        let fresh = bench.refresh(&made).await?.context("the cluster")?;
        let changed = updated(&bench, &fresh, &with(program, "/ec2/workerCount", json!(4))).await?;
        for stored in [made, fresh, changed] {
            let open = in_the_open(&json!([stored.inputs, stored.outputs]));
            ensure!(sings(&stored.outputs.to_string()) && !sings(&open), "{open}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn alluxio_web_ports_close_for_unmasked_secrets() -> Result<()> {
    let mut both = Both::instant().await?;
    for (name, is_open) in [("s3a.secretKey", true), ("my.own.key", false), ("fs.gcs.secretAccessKey", true)] {
        let program = with(named_cluster(), "/alluxio/secretProperties", json!({ name: "canary" }));
        assert_eq!(both.previewed(&program).await?.contains("SB1169"), !is_open, "{name}");
        both.apply(&program).await?;
        let groups = both.pulumi.simulator.with(|state| {
            json!(state.places.values_mut().map(|region| region.kind("security-group").clone()).collect::<Vec<_>>())
        });
        assert_eq!(groups.to_string().contains("Alluxio master"), is_open, "{name}");
    }
    Ok(())
}
