//! The order of create and delete when a cluster is replaced.

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_tests::support::pulumi::{Bench, REGION, created};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, isolated, named_cluster};
use crate::parity::rows::OWN_TEMPLATE;
use crate::preview_warnings::says;

fn renamed(program: &Json) -> Json {
    with(program.clone(), "/stack/name", json!("analytics-next"))
}

/// Returns whether Pulumi must delete first, and the diagnostics of Terraform's plan.
async fn order(before: &Json, after: &Json) -> Result<(bool, String)> {
    let (bench, mut both) = (Bench::instant().await?, Both::instant().await?);
    for simulator in both.simulators().iter().chain([&bench.simulator]) {
        simulator.put_object(REGION, seed::BUCKET, "mirror/SHA256SUMS", crate::mirror::published(483));
    }
    let stored = created(&bench, before).await?;
    let diff = bench.diff(&stored, &bench.checked(Some(&stored.inputs), after).await?).await?;
    ensure!(!diff.replaces.is_empty(), "it is no replacement");
    if !diff.delete_before_replace {
        created(&bench, after).await?;
        bench.delete_in_run(&stored).await?;
    }
    both.apply(before).await?;
    Ok((diff.delete_before_replace, both.previewed(after).await?))
}

#[tokio::test]
async fn under_another_name_the_new_cluster_can_come_first() -> Result<()> {
    let (deletes_first, output) = order(&named_cluster(), &renamed(&named_cluster())).await?;
    ensure!(!deletes_first, "both can exist together");
    says(&output, &["both can exist together", "create_before_destroy"])
}

#[tokio::test]
async fn the_old_cluster_goes_first_where_both_would_collide() -> Result<()> {
    let name = json!({ "dns": { "name": "trino.corp.example", "hostedZoneId": seed::HOSTED_ZONE } });
    let with_record = with(named_cluster(), "/presto", name);
    let isolated = isolated(named_cluster());
    let own = with(
        named_cluster(),
        "/stack/template",
        serde_json::from_str::<Json>(OWN_TEMPLATE)?["stack"]["template"].take(),
    );
    for (before, after, reason) in [
        (named_cluster(), with(named_cluster(), "/ec2/rolePath", json!("/analytics/")), "the same name"),
        (with_record.clone(), renamed(&with_record), "the same DNS record"),
        (isolated.clone(), renamed(&isolated), "its VPC endpoints"),
        (own.clone(), renamed(&own), "fixed names"),
    ] {
        let (deletes_first, output) = order(&before, &after).await?;
        ensure!(deletes_first, "{reason}");
        says(&output, &["the old one is deleted first", reason])?;
    }
    Ok(())
}

#[tokio::test]
async fn a_record_of_the_user_stops_a_replacement_but_that_of_the_stack_does_not() -> Result<()> {
    let mut both = Both::instant().await?;
    let set_records = |both: &Both, records: &[(&str, &str)]| {
        for simulator in both.simulators() {
            simulator.with(|state| {
                for zone in state.zones.values_mut() {
                    let keys = records.iter().map(|(name, kind)| (format!("{name}.corp.example."), (*kind).to_owned()));
                    zone.records = keys.map(|key| (key, Vec::new())).collect();
                }
            });
        }
    };
    let named = with(named_cluster(), "/presto/dns", json!({ "name": "trino.corp.example" }));
    both.apply(&named).await?;
    let with_zone = with(named, "/presto/dns/hostedZoneId", json!(seed::HOSTED_ZONE));
    let replaced = with(with_zone.clone(), "/ec2/rolePath", json!("/analytics/"));
    set_records(&both, &[("trino", "CNAME")]);
    says(&both.previewed(&with_zone).await?, &["SB1199", "a record of type CNAME for trino.corp.example"])?;
    set_records(&both, &[("trino", "A")]);
    assert_eq!(both.apply(&replaced).await?, Outcome::failed("SB1199"));

    set_records(&both, &[("trino", "TXT"), ("www", "A")]);
    assert_eq!(both.apply(&replaced).await?, Outcome::Done(Action::Replace));
    for program in [with(with_zone, "/ec2/rolePath", json!("/data/")), renamed(&replaced)] {
        let shown = both.previewed(&program).await?;
        ensure!(shown.contains("a new stack replaces") && !shown.contains("SB1199"), "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn template_switch_is_not_a_replacement() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&named_cluster()).await?;
    let template = json!({ "current": true, "capabilities": ["CAPABILITY_IAM"] });
    let shown = both.previewed(&with(named_cluster(), "/stack/template", template)).await?;
    ensure!(!shown.contains("a new stack replaces"), "{shown}");
    Ok(())
}
