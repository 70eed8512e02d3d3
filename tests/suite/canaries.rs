//! Neither secrets nor values derived from them may leak into the client's state, diagnostics or anything that others
//! can read in AWS. Scenarios run through both front ends with two sets of secrets. A reader of the account must see
//! the same data after both runs, which rules out digests of secrets.

mod forgotten;
mod joined;
mod properties;

use anyhow::{Context, Result, ensure};
use fake_aws as fake;
use serde_json::{Value as Json, json};

use starburst_tests::support::pulumi::{Bench, STACK, created, three_workers, updated};
use starburst_tests::support::terraform;
use starburst_tests::support::terraform::bench::TerraformBench;

/// Returns a fake secret, made unique by `number`.
fn canary(word: &str, number: u32) -> String {
    format!("canary-{word}-{number}")
}

/// Returns whether the text contains a canary, ignoring case.
pub fn sings(text: &str) -> bool {
    text.to_lowercase().contains("canary")
}

/// Returns a Pulumi program with canaries in its secret inputs, numbered from `from`.
fn with_secrets(word: &str, from: u32) -> Json {
    let mut program = three_workers();
    program["alluxio"]["secretProperties"] = json!({ "some.secret.value": canary(word, from) });
    program["hiveMetastore"] = json!({
        "type": "postgresql", "host": "db.example.com", "userName": "hive", "databaseName": "hive",
        "password": canary(word, from + 1),
    });
    program["catalogs"] = properties::catalogs(&canary(word, from + 3));
    program["s3"] = json!({ "accessKey": access_key(word, from), "secretKey": canary(word, from + 2) });
    program
}

/// Returns a Terraform configuration with canaries in its write-only attributes.
fn write_only(word: &str, version: u32) -> Json {
    let mut program = terraform::three_workers();
    program["alluxio"]["secret_properties_wo"] = json!({ "some.secret.value": canary(word, version) });
    program["alluxio"]["secret_properties_wo_version"] = json!(version);
    program["hive_metastore"] = json!({
        "type": "postgresql", "host": "db.example.com", "user_name": "hive", "database_name": "hive",
        "password_wo": canary(word, version + 10), "password_wo_version": version,
    });
    program["s3"] = json!({
        "access_key_wo": access_key(word, version), "access_key_wo_version": version,
        "secret_key_wo": canary(word, version + 20), "secret_key_wo_version": version,
    });
    program
}

fn access_key(word: &str, number: u32) -> String {
    format!("CANARY{:A<10}{number:04}", word.to_uppercase())
}

fn ask(simulator: &fake::World, action: &str) -> Result<Json> {
    let answer = simulator.call("cloudformation", action, json!({ "StackName": STACK }));
    answer.map_err(|error| anyhow::anyhow!("{action}: {error}"))
}

/// Returns the data visible to a reader of stacks, events, templates and the call log, without its random parts.
fn seen(simulator: &fake::World) -> Result<Vec<String>> {
    let mut seen = Vec::new();
    for call in simulator.calls() {
        // The last part of a token is derived from an event ID.
        for name in ["ClientRequestToken", "ChangeSetName"] {
            let token = call.params[name].as_str().and_then(|token| token.rsplit_once('-'));
            seen.extend(token.map(|(content, _)| format!("{} {name} {content}", call.action)));
        }
        ensure!(!sings(&call.params.to_string()), "{}: {}", call.action, call.params);
    }
    let stack = ask(simulator, "DescribeStacks")?["Stacks"][0].take();
    seen.extend(["Parameters", "Tags", "StackName"].map(|part| format!("{part} {}", stack[part])));
    let events = ask(simulator, "DescribeStackEvents")?;
    let template = ask(simulator, "GetTemplate")?;
    for (name, text) in [("stack", &stack), ("events", &events), ("template", &template)] {
        ensure!(!sings(&text.to_string()), "{name}: {text}");
    }
    seen.push(template.to_string());
    Ok(seen)
}

fn alike(first: &[String], second: &[String]) -> Result<()> {
    let tokens = first.iter().filter(|line| line.contains("ClientRequestToken")).count();
    ensure!(tokens >= 2, "a create and an update have tokens: {first:?}");
    for (one, other) in first.iter().zip(second) {
        ensure!(one == other, "this follows from a secret:\n{one}\n{other}");
    }
    ensure!(first.len() == second.len(), "{} and {} lines", first.len(), second.len());
    Ok(())
}

#[tokio::test]
async fn secrets_do_not_affect_visible_data_in_pulumi() -> Result<()> {
    let mut runs = Vec::new();
    for word in ["summer", "winter"] {
        let bench = Bench::new().await?;
        let stored = created(&bench, &with_secrets(word, 1)).await?;
        let mut changed = with_secrets(word, 5);
        changed["stack"] = json!({ "preview": "changeSet" });
        let inputs = bench.checked(Some(&stored.inputs), &changed).await?;
        let previewed = bench.update_with(&stored, &inputs, true).await?;
        previewed.map_err(|apply_failure| anyhow::anyhow!("preview: {}", apply_failure.text))?;
        updated(&bench, &stored, &changed).await?;
        runs.push(seen(&bench.simulator)?);
    }
    alike(&runs[0], &runs[1])
}

#[tokio::test]
async fn secrets_do_not_affect_visible_data_in_terraform() -> Result<()> {
    let mut runs = Vec::new();
    for word in ["summer", "winter"] {
        let mut bench = TerraformBench::new().await?;
        for version in 1..=2 {
            let done = bench.apply(&write_only(word, version)).await?;
            ensure!(!sings(&format!("{:?}", done.diagnostics)), "{:?}", done.diagnostics);
            let stored = bench.stored().context("it is stored")?;
            ensure!(!sings(&stored.attributes), "{}", stored.attributes);
            let private = String::from_utf8_lossy(&stored.private).into_owned();
            ensure!(!sings(&private), "{private}");
            runs.push(vec![private]);
        }
        runs.push(seen(&bench.simulator)?);
    }
    // The private states may differ only in a random value that each apply generates.
    let record = |private: &str| serde_json::from_str::<Json>(private).map(|json| json["record"].clone());
    for at in 0..2 {
        ensure!(record(&runs[at][0])? == record(&runs[at + 3][0])?, "{} {}", runs[at][0], runs[at + 3][0]);
    }
    alike(&runs[2], &runs[5])
}
