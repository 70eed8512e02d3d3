//! `alluxio.preload` under both clients: its effect on nodes, the preview's warnings, and the apply's progress.

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::ProviderHandshakeRequest;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider as _;
use starburst_tests::support::model_world::nodes;
use starburst_tests::support::pulumi::{REGION, created, updated};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;
use crate::progress::Diagnostic;

fn preloading(folders: &[&str]) -> Json {
    with(named_cluster(), "/alluxio/preload", json!(folders))
}

#[tokio::test]
async fn only_a_change_of_alluxios_share_replaces_workers() -> Result<()> {
    for (input, value, has_default_share) in [
        ("/alluxio/mode", json!("tiered"), true),
        ("/alluxio/mode", json!("cluster"), false),
        ("/alluxio/workerStorage", json!({ "alluxioPercent": 30 }), false),
    ] {
        let mut both = Both::new().await?;
        both.apply(&with(named_cluster(), input, value.clone())).await?;
        for (folders, is_first_or_last) in [(&["a"][..], true), (&["b", "c"], false), (&[], true)] {
            let (program, before) = (with(preloading(folders), input, value.clone()), nodes(&both.pulumi.simulator));
            let (preview, rolls) = (both.previewed(&program).await?, has_default_share && is_first_or_last);
            assert_eq!(preview.contains("share of the cache goes from"), rolls, "{preview}");
            assert_eq!(preview.contains("batch"), rolls, "{preview}");
            assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Update));
            let has_new_node = nodes(&both.pulumi.simulator).iter().any(|node| !before.contains(node));
            assert_eq!(has_new_node, rolls, "{program}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn the_preview_names_folders_that_are_absent_or_do_not_fit() -> Result<()> {
    let mut both = Both::instant().await?;
    for simulator in both.simulators() {
        for (folder, mib) in [("sales2", 1), ("first", 6), ("second", 6), ("third", 1)] {
            simulator.put_object(REGION, seed::BUCKET, &format!("alluxio/{folder}/file"), vec![0; mib << 20]);
        }
    }
    let mut program = with(preloading(&["sales", "/first/", "second", "third"]), "/ec2/workerCount", json!(1));
    program["alluxio"]["workerStorage"] = json!({ "percent": 1, "alluxioPercent": 1 });
    let preview = both.previewed(&program).await?;
    says(&preview, &["`sales` does not exist", "`second` does not fit: it has 6 MiB", "load in the background"])?;
    assert!(!preview.contains("writes to them are slower"), "{preview}");
    ensure!(!preview.contains("`first`") && !preview.contains("`third`"), "{preview}");
    let in_cluster = with(preloading(&["first"]), "/alluxio/mode", json!("cluster"));
    says(&both.previewed(&in_cluster).await?, &["visible at once"])
}

#[tokio::test]
async fn mistakes_are_refused_before_anything_changes() -> Result<()> {
    let share = with(named_cluster(), "/alluxio/workerStorage", json!({ "alluxioPercent": 30 }));
    let mut both = Both::instant().await?;
    for (program, code) in [
        (preloading(&["sales", "sales2", "sales/orders"]), "1196"),
        (with(preloading(&["sales"]), "/alluxio/mode", json!("embedded")), "1179"),
        (with(share, "/alluxio/mode", json!("cluster")), "1197"),
    ] {
        says(&format!("{:?}", both.apply(&program).await?), &[code])?;
    }
    let wrong = ["s3://bucket/sales", "../other", "a,b", "sales/*", "{{resolve:ssm:x}}", "verkäufe"];
    let outcome = both.apply(&preloading(&wrong)).await?;
    ensure!(matches!(&outcome, Outcome::Refused(found) if found.len() == wrong.len()), "{outcome:?}");
    Ok(())
}

#[tokio::test]
async fn the_apply_reports_the_load_and_waits_five_minutes_at_most() -> Result<()> {
    let (mut both, engine) = (Both::new().await?, Diagnostic::default());
    let greeting = ProviderHandshakeRequest { engine_address: engine.listen().await?, ..Default::default() };
    both.pulumi.provider().handshake(tonic::Request::new(greeting)).await?;
    let mut stored = created(&both.pulumi, &preloading(&["a"])).await?;
    for (folders, millis, words) in [
        (["a", "b"], 60_000, ["preloading: 1 of 2 folders, 50%", "100% of the data is loaded"]),
        (["c", "d"], 200_000, ["50% of the data is loaded so far", "continues in the background"]),
    ] {
        engine.take();
        both.pulumi.simulator.settings(|settings| settings.preload_millis = millis);
        stored = updated(&both.pulumi, &stored, &preloading(&folders)).await?;
        says(&engine.take().join("\n"), &words)?;
    }
    both.terraform.simulator.settings(|settings| settings.preload_problems = ";b is not loaded: no space".to_owned());
    let applied = both.terraform.try_apply(&both.config(&preloading(&["b"]))).await?;
    says(&applied.diagnostics.iter().map(|one| one.text()).collect::<String>(), &["b is not loaded: no space"])
}
