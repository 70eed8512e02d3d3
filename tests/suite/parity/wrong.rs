//! Invalid programs: both clients report the same codes at the same paths.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use serde_json::Value as Json;

use super::both::{Both, codes, violation};
use super::compare::{camel, place};
use super::{over, three_workers};
use starburst_tests::support::terraform::client::errors;
use starburst_tests::support::terraform::core::proposed;
use starburst_tests::support::terraform::value::encode;

/// The core's validation corpus.
#[allow(dead_code)]
#[path = "../../../provider/core/src/cluster/validate/corpus.rs"]
mod corpus;

/// Errors that Terraform's own checks of types and argument names prevent.
const TYPES: [&str; 2] = ["SB1003", "SB1004"];

/// Error codes with their paths. The path is empty if Pulumi reports all errors in one message.
type Diagnostic = BTreeSet<(String, String)>;

/// Returns Pulumi's errors from Check or, if there are none, from the preview.
async fn under_pulumi(both: &Both, program: &Json) -> Result<Diagnostic> {
    let (inputs, failures) = both.pulumi.check(None, program).await?;
    if !failures.is_empty() {
        let each = failures.iter().map(violation);
        return Ok(each.map(|(code, path)| (format!("SB{code}"), path)).collect());
    }
    let preview = both.pulumi.create_with(&inputs, true).await?;
    let text = preview.err().map(|apply_failure| apply_failure.text).unwrap_or_default();
    Ok(codes(&text).into_iter().map(|code| (code, String::new())).collect())
}

/// Returns Terraform's errors from validate and plan, or `None` if its schema cannot express the program.
async fn under_terraform(both: &Both, program: &Json, placed: bool) -> Result<Option<Diagnostic>> {
    let client = both.terraform.client();
    let Ok(config) = both.terraform.completed(&both.config(program)) else { return Ok(None) };
    if encode(&config, &client.cluster).is_err() {
        return Ok(None);
    }
    let mut told = client.validate(&config).await?;
    told.extend(client.plan(None, &proposed(&client.cluster, &Json::Null, &config), &config).await?.diagnostics);
    let each = errors(&told).into_iter().map(|told| {
        let code = told.code().map(|code| format!("SB{code}")).unwrap_or_default();
        (code, if placed { place(&camel(&told.path, &both.attributes)) } else { String::new() })
    });
    Ok(Some(each.collect()))
}

#[tokio::test]
async fn both_clients_report_the_same_errors() -> Result<()> {
    let both = Both::instant().await?;
    let (mut compared, mut wrong) = (0, Vec::new());
    let is_type = |told: &Diagnostic| told.iter().any(|(code, _)| TYPES.contains(&code.as_str()));
    for row in corpus::ROWS {
        let program = over(&three_workers(), &serde_json::from_str(row.inputs)?);
        let pulumi = under_pulumi(&both, &program).await?;
        let placed = pulumi.iter().any(|(_, path)| !path.is_empty());
        match under_terraform(&both, &program, placed).await? {
            None => ensure!(is_type(&pulumi), "{}: Terraform cannot say it, and Pulumi is told {pulumi:?}", row.name),
            // Input names differ between the clients, so these errors are not comparable.
            Some(_) if is_type(&pulumi) => {}
            Some(terraform) if terraform == pulumi => compared += 1,
            Some(terraform) => wrong.push(format!("{}: Pulumi {pulumi:?}, Terraform {terraform:?}", row.name)),
        }
    }
    ensure!(wrong.is_empty(), "{} of {compared} differ:\n{}", wrong.len(), wrong.join("\n"));
    ensure!(compared >= 60, "only {compared} programs were compared");
    Ok(())
}
