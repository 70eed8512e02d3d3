//! Changes to the provider configuration alone. In both clients, new default tags cause an update and a different
//! region is rejected, without calling AWS.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use fake_aws as fake;
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire;
use starburst_provider::pulumi::wire::diff_response::DiffChanges;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider;
use starburst_schema::terraform::resource;
use tonic::Request;

use super::compare::snake;
use super::{over, three_workers};
use starburst_tests::support::pulumi::{Bench, REGION, created, to_struct, updated};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::Diagnostic;
use starburst_tests::support::terraform::core::Action;

async fn configured(bench: &Bench, settings: Json) -> Result<()> {
    let mut args = json!({ "region": REGION });
    for (key, value) in settings.as_object().into_iter().flatten() {
        args[key] = value.clone();
    }
    let request = wire::ConfigureRequest { args: Some(to_struct(&args)), ..Default::default() };
    bench.provider().configure(Request::new(request)).await?;
    Ok(())
}

#[tokio::test]
async fn changed_default_tags_cause_one_update() -> Result<()> {
    let bench = Bench::with_config(json!({ "defaultTags": { "team": "data", "stage": "dev" } })).await?;
    let inputs = bench.checked(None, &three_workers()).await?;
    let Ok(stored) = bench.create_with(&inputs, false).await? else { anyhow::bail!("the create fails") };
    let none = DiffChanges::DiffNone as i32;
    ensure!(bench.diff(&stored, &inputs).await?.changes == none, "nothing changed");

    configured(&bench, json!({ "defaultTags": { "team": "platform", "stage": "dev" } })).await?;
    bench.simulator.clear_calls();
    let diff = bench.diff(&stored, &inputs).await?;
    ensure!(bench.simulator.calls().is_empty(), "a diff calls nothing");
    ensure!(diff.changes == DiffChanges::DiffSome as i32 && diff.replaces.is_empty(), "{diff:?}");
    ensure!(diff.detailed_diff.keys().eq(["stack.tags"]), "{diff:?}");
    let Ok(updated) = bench.update_with(&stored, &inputs, false).await? else { anyhow::bail!("the update fails") };
    ensure!(bench.diff(&updated, &inputs).await?.changes == none, "the update settles it");
    let Some(read) = bench.refresh(&updated).await? else { anyhow::bail!("gone") };
    ensure!(bench.diff(&read, &inputs).await?.changes == none, "a refresh agrees");

    let ignoring = json!({ "defaultTags": { "team": "web", "stage": "dev" }, "ignoreTags": { "keys": ["team"] } });
    configured(&bench, ignoring).await?;
    ensure!(bench.diff(&read, &inputs).await?.changes == none, "what is ignored is no change");
    Ok(())
}

fn tags(simulator: &fake::World) -> Vec<BTreeMap<String, String>> {
    let place = fake::state::AccountRegion { account: fake::ACCOUNT.to_owned(), region: REGION.to_owned() };
    simulator.with(|state| state.region(&place).stacks.values().map(|stack| stack.config.tags.clone()).collect())
}

fn add_tag(simulator: &fake::World) {
    let place = fake::state::AccountRegion { account: fake::ACCOUNT.to_owned(), region: REGION.to_owned() };
    simulator.with(|state| {
        for stack in state.region(&place).stacks.values_mut() {
            stack.config.tags.insert("finops:owner".to_owned(), "others".to_owned());
        }
    });
}

#[tokio::test]
async fn an_update_keeps_the_tags_that_are_ignored() -> Result<()> {
    let settings = json!({ "ignoreTags": { "keyPrefixes": ["finops:"] } });
    let bench = Bench::with_config(settings).await?;
    let stored = created(&bench, &three_workers()).await?;
    add_tag(&bench.simulator);
    let five = over(&three_workers(), &json!({ "ec2": { "workerCount": 5 } }));
    updated(&bench, &stored, &five).await?;
    ensure!(
        tags(&bench.simulator).iter().all(|tags| tags.contains_key("finops:owner")),
        "{:?}",
        tags(&bench.simulator)
    );

    let mut terraform = TerraformBench::with_config(json!({ "ignore_tags": { "key_prefixes": ["finops:"] } })).await?;
    let mut program = snake(&three_workers(), &resource::cluster());
    program["stack"] = json!({ "name": "suite-dev-joint" });
    ensure!(terraform.try_apply(&program).await?.action == Action::Create);
    add_tag(&terraform.simulator);
    program["ec2"]["worker_count"] = json!(5);
    ensure!(terraform.try_apply(&program).await?.action == Action::Update);
    ensure!(tags(&terraform.simulator).iter().all(|tags| tags.contains_key("finops:owner")), "an apply keeps them too");
    Ok(())
}

#[tokio::test]
async fn terraform_plans_other_default_tags_too() -> Result<()> {
    let settings = |team: &str| json!({ "default_tags": { "team": team } });
    let mut bench = TerraformBench::with_config(settings("data")).await?;
    let mut program = snake(&three_workers(), &resource::cluster());
    program["stack"] = json!({ "name": "suite-dev-joint" });
    ensure!(bench.try_apply(&program).await?.action == Action::Create);
    ensure!(bench.try_apply(&program).await?.action == Action::NoOp, "nothing changed");
    bench.reconfigure(&settings("platform"))?;
    let applied = bench.try_apply(&program).await?;
    ensure!(applied.action == Action::Update, "other default tags");
    let told = applied.diagnostics.iter().map(Diagnostic::text).collect::<String>();
    ensure!(told.contains("team: data → platform"), "{told}");
    ensure!(bench.try_apply(&program).await?.action == Action::NoOp, "the update settles it");
    Ok(())
}

#[tokio::test]
async fn another_region_of_the_provider_is_refused_where_nothing_else_changes() -> Result<()> {
    let bench = Bench::new().await?;
    let inputs = bench.checked(None, &three_workers()).await?;
    let Ok(stored) = bench.create_with(&inputs, false).await? else { anyhow::bail!("the create fails") };
    configured(&bench, json!({ "region": "eu-west-1" })).await?;
    bench.simulator.clear_calls();
    let Err(refused) = bench.diff(&stored, &inputs).await else { anyhow::bail!("another region passes for no change") };
    let text = refused.to_string();
    ensure!(text.contains("SB2004") && text.contains("eu-west-1") && text.contains(REGION), "{text}");
    ensure!(bench.simulator.calls().is_empty(), "a diff calls nothing");

    let mut terraform = TerraformBench::new().await?;
    let mut program = snake(&three_workers(), &resource::cluster());
    program["stack"] = json!({ "name": "suite-dev-joint" });
    ensure!(terraform.try_apply(&program).await?.action == Action::Create);
    terraform.reconfigure(&json!({ "region": "eu-west-1" }))?;
    let told = terraform.try_apply(&program).await?.diagnostics.iter().map(Diagnostic::text).collect::<String>();
    ensure!(told.contains("SB2004") && told.contains("eu-west-1"), "{told}");
    Ok(())
}
