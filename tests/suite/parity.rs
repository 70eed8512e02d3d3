//! Runs the same scenarios through both front ends, each against its own simulator, and expects identical AWS calls,
//! violations, outputs and final state. These tests check that the clients agree, not that the result is correct.
//!
//! `both` drives the clients, and `compare` defines equality. `fields` covers the field table, `wrong` the corpus of
//! invalid programs, and `settings` changes to the provider configuration.

pub mod both;
pub mod compare;
mod fields;
mod reported;
pub mod rows;
mod settings;
mod spellings;
mod wrong;

use anyhow::{Result, ensure};
use fake_aws::{self as fake, ApiError, Effect, seed};
use serde_json::{Value as Json, json};

use both::{Both, Outcome};
pub use fields::furnish;
use starburst_tests::support::pulumi::{self, REGION, STACK};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

/// Returns a minimal cluster with an explicit stack name, valid for both clients.
fn three_workers() -> Json {
    with(pulumi::three_workers(), "/stack", json!({ "name": STACK }))
}

/// Returns the program with a value set at a dotted path; null removes it.
pub fn set(program: &Json, path: &str, value: &Json) -> Json {
    let patch = path.rsplit('.').fold(value.clone(), |inner, name| json!({ name: inner }));
    over(program, &patch)
}

/// Returns the program with a JSON merge patch applied; null removes a key.
pub fn over(base: &Json, patch: &Json) -> Json {
    let mut program = base.clone();
    lay(&mut program, patch);
    program
}

fn lay(base: &mut Json, patch: &Json) {
    match (base, patch) {
        (Json::Object(base), Json::Object(patch)) => {
            for (key, value) in patch {
                if value.is_null() {
                    base.remove(key);
                } else {
                    lay(base.entry(key.clone()).or_insert_with(|| json!({})), value);
                }
            }
        }
        (base, patch) => *base = patch.clone(),
    }
}

#[tokio::test]
async fn create_update_and_destroy_match() -> Result<()> {
    let mut both = Both::new().await?;
    assert_eq!(both.apply(&three_workers()).await?, Outcome::Done(Action::Create));
    assert_eq!(both.changes(), ["PutObject", "CreateChangeSet", "ExecuteChangeSet", "SetStackPolicy"]);
    assert_eq!(both.apply(&three_workers()).await?, Outcome::Done(Action::NoOp));
    assert_eq!(both.changes(), Vec::<String>::new());
    let five = over(&three_workers(), &json!({ "ec2": { "workerCount": 5 } }));
    assert_eq!(both.apply(&five).await?, Outcome::Done(Action::Update));
    assert_eq!(both.changes(), ["PutObject", "DeleteChangeSet", "CreateChangeSet", "ExecuteChangeSet"]);
    let bigger = over(&five, &json!({ "ec2": { "workerInstanceType": "r5.4xlarge" } }));
    assert_eq!(both.apply(&bigger).await?, Outcome::Done(Action::Update));
    for simulator in both.simulators() {
        ensure!(simulator.set_group_size(REGION, "Workers", 5, 6, 6), "there is a group of workers");
    }
    ensure!(both.refresh().await?, "it is there");
    assert_eq!(both.state()?["ec2"]["worker_count"], 6);
    assert_eq!(both.apply(&bigger).await?, Outcome::Done(Action::Update));
    assert_eq!(both.state()?["ec2"]["worker_count"], 5);
    both.destroy().await?;
    ensure!(
        both.simulators().iter().all(|simulator| simulator.stack_status(REGION, STACK).is_none()),
        "nothing is left"
    );
    Ok(())
}

#[tokio::test]
async fn a_create_that_is_rolled_back_is_the_same_under_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    for simulator in both.simulators() {
        simulator.fail_resource("AWS::Logs::LogGroup", fake::Phase::Create, "quota", 1);
    }
    ensure!(matches!(both.apply(&three_workers()).await?, Outcome::Failed(_)), "it fails");
    ensure!(both.state()?.is_null(), "nothing is in the state");
    assert_eq!(both.apply(&three_workers()).await?, Outcome::Done(Action::Create));
    Ok(())
}

#[tokio::test]
async fn an_update_that_is_rolled_back_is_the_same_under_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    both.apply(&three_workers()).await?;
    for simulator in both.simulators() {
        simulator.no_capacity("r5.4xlarge");
    }
    let bigger = over(&three_workers(), &json!({ "ec2": { "workerInstanceType": "r5.4xlarge" } }));
    ensure!(matches!(both.apply(&bigger).await?, Outcome::Failed(_)), "it fails");
    ensure!(both.refresh().await?, "it is there");
    assert_eq!(both.apply(&three_workers()).await?, Outcome::Done(Action::NoOp));
    Ok(())
}

#[tokio::test]
async fn a_replacement_is_the_same_under_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    both.apply(&three_workers()).await?;
    let moved = json!({ "network": {
        "vpcId": seed::OTHER_VPC, "subnetId": seed::OTHER_SUBNET, "securityGroupIds": [seed::OTHER_SECURITY_GROUP],
    } });
    assert_eq!(both.apply(&over(&three_workers(), &moved)).await?, Outcome::Done(Action::Replace));
    Ok(())
}

#[tokio::test]
async fn an_import_is_the_same_under_both_clients_and_followed_by_no_change() -> Result<()> {
    let mut both = Both::new().await?;
    let written = over(
        &three_workers(),
        &json!({ "monitoring": { "logRetentionDays": 7 }, "stack": { "tags": { "team": "analytics" } } }),
    );
    both.apply(&written).await?;
    both.import(STACK).await?;
    assert_eq!(both.apply(&written).await?, Outcome::Done(Action::NoOp));
    Ok(())
}

#[tokio::test]
async fn imported_custom_template_changes_nothing() -> Result<()> {
    let mut both = Both::new().await?;
    let own = over(&three_workers(), &serde_json::from_str(rows::OWN_TEMPLATE)?);
    both.apply(&own).await?;
    both.import(STACK).await?;
    let planned = both.terraform.plan(&both.config(&own)).await?.changes;
    ensure!(!planned.iter().any(|change| change.starts_with("coordinator")), "{planned:?}");
    both.apply(&own).await?;
    assert_eq!(both.changes(), Vec::<String>::new());
    assert_eq!(both.apply(&own).await?, Outcome::Done(Action::NoOp));
    Ok(())
}

#[tokio::test]
async fn a_stack_that_was_taken_away_is_gone_for_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    both.apply(&three_workers()).await?;
    for simulator in both.simulators() {
        ensure!(simulator.remove_stack(REGION, STACK), "there is a stack");
    }
    ensure!(!both.refresh().await?, "it is gone");
    assert_eq!(both.apply(&three_workers()).await?, Outcome::Done(Action::Create));
    Ok(())
}

#[tokio::test]
async fn a_protected_stack_is_kept_by_both_clients() -> Result<()> {
    let mut both = Both::new().await?;
    both.apply(&over(&three_workers(), &json!({ "stack": { "terminationProtection": true } }))).await?;
    let refused = both.try_destroy().await?;
    ensure!(matches!(refused, Outcome::Failed(_)), "{refused:?}");
    ensure!(both.refresh().await?, "it lives on");
    Ok(())
}

#[tokio::test]
async fn failed_protected_stack_is_recreated() -> Result<()> {
    let mut both = Both::new().await?;
    for simulator in both.simulators() {
        simulator.fail_resource("AWS::Logs::LogGroup", fake::Phase::Create, "quota", 1);
    }
    let protected = over(&three_workers(), &json!({ "stack": { "terminationProtection": true } }));
    ensure!(matches!(both.apply(&protected).await?, Outcome::Failed(_)), "it fails");
    assert_eq!(both.apply(&protected).await?, Outcome::Done(Action::Create));
    assert_eq!(
        both.changes(),
        ["PutObject", "CreateChangeSet", "ExecuteChangeSet", "UpdateTerminationProtection", "SetStackPolicy"]
    );
    Ok(())
}

/// Returns a cluster whose stack policy forbids updates, its program, and a change of it.
async fn guarded() -> Result<(Both, Json, Json)> {
    let deny = r#"{"Statement":[{"Effect":"Deny","Action":"Update:*","Principal":"*","Resource":"*"}]}"#;
    let mut both = Both::new().await?;
    let guarded = over(&three_workers(), &json!({ "stack": { "policyBody": deny } }));
    assert_eq!(both.apply(&guarded).await?, Outcome::Done(Action::Create));
    let larger = json!({ "ec2": { "workerCount": 5 } });
    Ok((both, guarded, larger))
}

#[tokio::test]
async fn removed_stack_policy_no_longer_applies() -> Result<()> {
    let (mut both, guarded, larger) = guarded().await?;
    ensure!(matches!(both.apply(&over(&guarded, &larger)).await?, Outcome::Failed(_)), "the policy holds");
    ensure!(both.refresh().await?, "it is there");
    assert_eq!(both.apply(&over(&three_workers(), &larger)).await?, Outcome::Done(Action::Update));
    Ok(())
}

#[tokio::test]
async fn denied_update_keeps_the_stack_policy() -> Result<()> {
    let (mut both, guarded, larger) = guarded().await?;
    for simulator in both.simulators() {
        let denied =
            ApiError::new(403, "AccessDenied", "User: x is not authorized to perform: cloudformation:ExecuteChangeSet");
        simulator.fault("cloudformation", "ExecuteChangeSet", 0, 1, Effect::Error(denied));
    }
    ensure!(matches!(both.apply(&over(&three_workers(), &larger)).await?, Outcome::Failed(_)), "it is denied");
    ensure!(matches!(both.apply(&over(&guarded, &larger)).await?, Outcome::Failed(_)), "the policy holds");
    Ok(())
}
