//! `alluxio.mode` under both clients: the preview of a mode switch, and the inputs that embedded mode rejects.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::{says, with_folder};

fn embedded(program: Json) -> Json {
    with(program, "/alluxio/mode", json!("embedded"))
}

#[tokio::test]
async fn mode_switch_previews_restart_and_losses() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&named_cluster()).await?;
    for (program, has_masters, words) in [
        (embedded(named_cluster()), false, ["without Alluxio's servers", "mounts, pins", "alluxio://"]),
        (
            with(named_cluster(), "/alluxio/mode", json!("cluster")),
            true,
            ["nodes with its servers", "lost: the cached data", "Delta Lake"],
        ),
        (embedded(named_cluster()), false, ["without Alluxio's servers", "mounts, pins", "alluxio://"]),
        (named_cluster(), true, ["joins Trino's cache", "nodes with its servers", "lost: the cached data"]),
    ] {
        let output = both.previewed(&program).await?;
        says(&output, &words)?;
        says(&output, &["the whole cluster restarts because of alluxio.mode"])?;
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Update));
        assert_eq!(both.state()?["alluxio_ui_url"].is_string(), has_masters);
        let has_volume = both.pulumi.simulator.with(|state| {
            let mut stacks = state.places.values().flat_map(|region| region.stacks.values());
            stacks.any(|stack| stack.resources.contains_key("Journal1"))
        });
        ensure!(has_volume, "the journal's volume was deleted");
    }
    assert_eq!(both.parameter("AlluxioMode"), "tiered");
    Ok(())
}

#[tokio::test]
async fn embedded_mode_refuses_alluxio_server_inputs() -> Result<()> {
    let mut program = embedded(named_cluster());
    program["alluxio"]["properties"] = json!({ "alluxio.user.file.readtype.default": "CACHE" });
    program["alluxio"]["externalAccessCidrs"] = json!(["203.0.113.0/24"]);
    program["alluxio"]["packageUri"] = json!("s3://analytics-data/alluxio.tar.gz");
    program["presto"] = json!({ "packageUri": "s3://analytics-data/trino-server-460.tar.gz" });
    let Outcome::Refused(found) = Both::instant().await?.apply(&program).await? else { anyhow::bail!("it passes") };
    let codes: Vec<u16> = found.iter().map(|(code, _)| *code).collect();
    assert_eq!(codes, [1179, 1179, 1179, 1180], "{found:?}");
    Ok(())
}

#[tokio::test]
async fn an_engine_without_the_cache_is_known_by_its_package() -> Result<()> {
    for (file, lacks_it) in [("presto-server-0.287", true), ("trino-server-435", true), ("trino-server-476", false)] {
        let presto = json!({ "packageUri": format!("s3://analytics-data/{file}.tar.gz") });
        let outcome = Both::instant().await?.apply(&with(embedded(named_cluster()), "/presto", presto)).await?;
        assert_eq!(format!("{outcome:?}").contains("1180"), lacks_it, "{file}: {outcome:?}");
    }
    Ok(())
}

#[tokio::test]
async fn embedded_mode_refuses_a_folder_using_alluxio() -> Result<()> {
    let catalog = "connector.name=iceberg\ns3.endpoint=http://127.0.0.1:39999/api/v1/s3\n";
    let (_folder, program) = with_folder(&[("catalog/lake.properties", catalog)])?;
    let program = with(program, "/presto/disabledGuards", json!(["alluxio-reads"]));
    let mut both = Both::instant().await?;
    assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
    assert_eq!(both.apply(&embedded(program)).await?, Outcome::failed("SB1179"));
    Ok(())
}

#[tokio::test]
async fn new_catalog_warns_of_smaller_cache_shares() -> Result<()> {
    for (release, times) in [(483, 1), (484, 0)] {
        let mut program = with(embedded(named_cluster()), "/presto", json!({ "version": release }));
        program["hiveMetastore"] = json!({ "type": "glue" });
        let mut both = Both::instant().await?;
        both.apply(&program).await?;
        let output = both.previewed(&with(program.clone(), "/catalogs", json!({ "lake": { "iceberg": {} } }))).await?;
        assert_eq!(
            output.matches("from 1/1 to 1/2: for a few seconds, new queries cannot use hive").count(),
            times,
            "{output}"
        );
        let output = both.previewed(&with(program, "/catalogs", json!({ "bench": { "tpch": {} } }))).await?;
        ensure!(!output.contains("share of the cache"), "{output}");
    }
    Ok(())
}

fn with_package(file: &str) -> Json {
    with(named_cluster(), "/presto", json!({ "packageUri": format!("s3://analytics-data/{file}.tar.gz") }))
}

#[tokio::test]
async fn the_mode_cluster_is_never_chosen_unasked() -> Result<()> {
    let prestodb = with(named_cluster(), "/presto", json!({ "distribution": "prestodb", "release": "0.287" }));
    for (program, words) in [
        (with_package("trino-server-463"), "Trino 463 does not support the default"),
        (with_package("presto-server-350"), "PrestoSQL 350 does not support the default"),
        (prestodb, "PrestoDB 0.287 does not support the default"),
        (with_package("renamed"), "does not show whether the engine supports"),
    ] {
        let mut both = Both::instant().await?;
        says(&both.previewed(&program).await?, &["alluxio.mode", words])?;
        assert_eq!(both.apply(&program).await?, Outcome::failed("SB1226"));
        both.apply(&named_cluster()).await?;
        assert_eq!(both.apply(&program).await?, Outcome::failed("SB1226"));
        let named = with(program.clone(), "/alluxio/mode", json!("cluster"));
        assert_eq!(both.apply(&named).await?, Outcome::Done(Action::Update));
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
    }
    Ok(())
}

#[tokio::test]
async fn a_new_cluster_is_tiered_if_its_engine_allows_it() -> Result<()> {
    for (program, mode) in [(named_cluster(), "tiered"), (with_package("trino-server-464"), "tiered")] {
        let mut both = Both::instant().await?;
        both.apply(&program).await?;
        assert_eq!([&both.parameter("AlluxioMode"), &both.state()?["alluxio"]["mode"]], [mode; 2], "{program}");
        for same in [with(program.clone(), "/alluxio/mode", json!(mode)), program] {
            assert_eq!(both.apply(&same).await?, Outcome::Done(Action::NoOp), "{same}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn a_cluster_keeps_its_mode_without_the_input() -> Result<()> {
    let in_mode = |mode| with(named_cluster(), "/alluxio/mode", json!(mode));
    for (first, mode) in [(in_mode("cluster"), "cluster"), (in_mode("tiered"), "tiered")] {
        let mut both = Both::instant().await?;
        both.apply(&first).await?;
        let next = with(named_cluster(), "/ec2/workerCount", json!(4));
        let preview = both.previewed(&next).await?;
        ensure!(!preview.contains("restarts"), "{preview}");
        assert_eq!(both.apply(&next).await?, Outcome::Done(Action::Update));
        assert_eq!(both.parameter("AlluxioMode"), mode, "{first}");
    }
    Ok(())
}

#[tokio::test]
async fn a_removed_mode_and_release_also_stay_in_later_updates() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&with(with(named_cluster(), "/alluxio/mode", json!("tiered")), "/presto", json!({ "version": 480 })))
        .await?;
    assert_eq!(both.apply(&named_cluster()).await?, Outcome::Done(Action::NoOp));
    both.apply(&with(named_cluster(), "/ec2/workerCount", json!(4))).await?;
    assert_eq!([both.parameter("AlluxioMode"), both.parameter("PrestoVersion")], ["tiered", "480"]);
    Ok(())
}

#[tokio::test]
async fn own_s3_settings_get_a_warning() -> Result<()> {
    for (mode, encryption, expected) in [
        ("cluster", "KMS", Some("would ignore, so it bypasses Alluxio")),
        ("cluster", "NONE", None),
        ("tiered", "KMS", None),
    ] {
        let (_folder, of_folder) = with_folder(&[("catalog/hive.properties", &format!("s3.sse.type={encryption}"))])?;
        let of_input = with(named_cluster(), "/catalogs/lake/iceberg/properties", json!({ "s3.sse.type": encryption }));
        for program in [of_folder, of_input] {
            let program = with(program, "/alluxio/mode", json!(mode));
            let shown = Both::instant().await?.previewed(&with(program, "/hiveMetastore/type", json!("glue"))).await?;
            let warning = format!("sets s3.sse.type, which Alluxio {}", expected.unwrap_or_default());
            assert_eq!(shown.contains(&warning), expected.is_some(), "{shown}");
        }
    }
    Ok(())
}
