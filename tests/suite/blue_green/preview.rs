//! What the preview says about blue/green updates, and which inputs it refuses.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::model_world::set_free_addresses;
use starburst_tests::support::with;

use super::{created, old, succeeds, upgraded};
use crate::parity::both::{Both, Outcome};
use crate::preview_warnings::{says, with_folder};

/// Returns what both clients show for a change of a new cluster.
pub async fn preview(before: &Json, after: &Json) -> Result<String> {
    let mut both = Both::instant().await?;
    succeeds(&mut both, before).await?;
    both.previewed(after).await
}

#[tokio::test]
async fn it_shows_nodes_cost_duration_and_losses() -> Result<()> {
    let program = with(upgraded(&old(), 483), "/catalogs/bench/tpch", json!({}));
    insta::assert_snapshot!(preview(&old(), &program).await?);
    Ok(())
}

#[tokio::test]
async fn suggests_blue_green_only_when_it_helps() -> Result<()> {
    for (pointer, value, helps) in [
        ("/presto/version", json!(483), true),
        ("/ec2/coordinatorInstanceType", json!("r5.4xlarge"), true),
        ("/ec2/workerInstanceType", json!("r5.4xlarge"), false),
        ("/presto/httpPort", json!(8081), false),
    ] {
        let shown = preview(&old(), &with(old(), pointer, value)).await?;
        assert_eq!(shown.contains("`blueGreen`"), helps, "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn explains_why_a_change_still_restarts() -> Result<()> {
    let new = upgraded(&old(), 483);
    let of_cluster_mode = with(old(), "/alluxio/mode", json!("cluster"));
    for (before, after, why) in [
        (old(), with(new.clone(), "/presto/httpPort", json!(8081)), "the same URL and ports"),
        (old(), with(new.clone(), "/ec2/haCoordinatorCount", json!(3)), "the same number of coordinators"),
        (old(), with(new, "/hiveMetastore/type", json!("standalone")), "share the metastore"),
        (of_cluster_mode.clone(), upgraded(&of_cluster_mode, 483), "could miss a write"),
    ] {
        says(&preview(&before, &after).await?, &["SB1208", why, "the whole cluster restarts"])?;
    }
    Ok(())
}

#[tokio::test]
async fn the_subnet_needs_room_for_a_second_set() -> Result<()> {
    let mut both = Both::instant().await?;
    succeeds(&mut both, &old()).await?;
    // Three workers, a coordinator and its slot.
    for (free, is_refused) in [(5, false), (4, true)] {
        set_free_addresses(&both.terraform.simulator, free);
        assert_eq!(both.previewed(&upgraded(&old(), 483)).await?.contains("needs 5 more"), is_refused);
    }
    Ok(())
}

#[tokio::test]
async fn checks_can_only_read() -> Result<()> {
    let samples: Json = serde_json::from_str(include_str!("../../corpus/checks.json"))?;
    let with_checks = |kind: &str| with(upgraded(&old(), 483), "/presto/checks", samples[kind].clone());
    let mut both = Both::instant().await?;
    let Outcome::Refused(found) = both.apply(&with_checks("refused")).await? else { panic!("accepted") };
    ensure!(found.iter().all(|(code, _)| *code == 1206), "{found:?}");
    let errors = both.previewed(&with_checks("refused")).await?.matches("SB1206").count();
    assert_eq!(Some(errors), samples["refused"].as_array().map(Vec::len));
    succeeds(&mut both, &with_checks("accepted")).await
}

#[tokio::test]
async fn checks_that_cannot_run_get_a_warning() -> Result<()> {
    says(
        &preview(&old(), &with(old(), "/presto/checks", json!(["SELECT 1"]))).await?,
        &["only in a blue/green update"],
    )?;
    let empty = with(old(), "/ec2/workerCount", json!(0));
    says(&preview(&empty, &upgraded(&empty, 483)).await?, &["the checks are skipped"])
}

#[tokio::test]
async fn an_unchecked_switch_gets_a_warning() -> Result<()> {
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:tls-AbCdEf";
    for (file, workers, warns) in [
        (("config.properties", "query.max-history=5"), 1, false),
        (("config.properties", "query.max-history=5"), 0, true),
        (("config.properties", "http-server.authentication.type=PASSWORD"), 1, true),
        (("resource-groups.properties", "resource-groups.configuration-manager=db"), 1, true),
    ] {
        let (_folder, program) = with_folder(&[file])?;
        let grants =
            file.1.contains("authentication").then(|| json!([{ "user": "*", "tables": "*.*.*", "allow": "write" }]));
        let program = with(program, "/presto/accessControl/grants", json!(grants));
        let program = with(program, "/presto/https/certificateSecretArn", json!(secret));
        let before = with(with(program, "/presto/version", json!(476)), "/ec2/workerCount", json!(workers));
        let shown = preview(&before, &with(upgraded(&before, 483), "/presto/checks", json!([]))).await?;
        assert_eq!(shown.contains("the switch is unchecked"), warns, "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn the_mode_cluster_gets_advice() -> Result<()> {
    let before = with(old(), "/alluxio/mode", json!("cluster"));
    says(&preview(&before, &upgraded(&before, 483)).await?, &["SB1208", "set it to `tiered`"])
}

#[tokio::test]
async fn a_custom_template_cannot_take_over_after_a_blue_green_update() -> Result<()> {
    let mut both = created(&old()).await?;
    succeeds(&mut both, &upgraded(&old(), 483)).await?;
    says(&both.previewed(&with(old(), "/stack/template/current", json!(true))).await?, &["SB1209"])
}
