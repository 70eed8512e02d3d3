//! `presto.distribution` and `presto.release` under both clients.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::{says, with_folder};

fn with_engine(presto: Json) -> Json {
    with(named_cluster(), "/presto", presto)
}

fn prestodb() -> Json {
    with_engine(json!({ "distribution": "prestodb" }))
}

fn refused(all: &[(u16, &str)]) -> Outcome {
    Outcome::Refused(all.iter().map(|(code, path)| (*code, (*path).to_owned())).collect())
}

#[tokio::test]
async fn a_release_gets_the_fastest_mode_that_gives_right_answers() -> Result<()> {
    let renamed = json!({ "distribution": "prestodb", "packageUri": "s3://analytics-data/engine.tar.gz" });
    for (program, mode, warns) in [
        (prestodb(), "tiered", false),
        (with(prestodb(), "/presto/release", json!("0.298.1")), "tiered", true),
        (with(with_engine(renamed), "/alluxio/mode", json!("tiered")), "tiered", true),
    ] {
        let mut both = Both::instant().await?;
        assert_eq!(both.previewed(&program).await?.contains("SB1066"), warns, "{program}");
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Create));
        let sent = ["PrestoDistribution", "PrestoVersion", "AlluxioMode"].map(|name| both.parameter(name));
        assert_eq!(sent, ["prestodb", "", mode], "{program}");
        both.refresh().await?;
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
    }
    Ok(())
}

#[tokio::test]
async fn a_cluster_keeps_its_release_without_the_input() -> Result<()> {
    let named = |release: &str| with(prestodb(), "/presto/release", json!(release));
    for (first, release, title) in
        [(prestodb(), "0.296", "PrestoDB 0.296"), (named("0.298.1"), "0.298.1", "PrestoDB 0.298")]
    {
        let mut both = Both::instant().await?;
        both.apply(&first).await?;
        for workers in [4, 5] {
            let next = with(prestodb(), "/ec2/workerCount", json!(workers));
            let preview = both.previewed(&next).await?;
            ensure!(!preview.contains("restarts"), "{preview}");
            assert_eq!(both.apply(&next).await?, Outcome::Done(Action::Update));
            assert_eq!(both.parameter("PrestoRelease").as_str().unwrap_or_default(), release);
            both.refresh().await?;
            assert_eq!(both.apply(&next).await?, Outcome::Done(Action::NoOp));
        }
        let next = with(prestodb(), "/catalogs", json!({ "bench": { "tpch": {} } }));
        says(&both.previewed(&next).await?, &[title])?;
    }
    Ok(())
}

#[tokio::test]
async fn a_change_of_the_distribution_is_a_restart_in_both_directions() -> Result<()> {
    let with_superset = |program| with(program, "/superset", json!({ "enabled": true }));
    let mut both = Both::instant().await?;
    both.apply(&with_superset(named_cluster())).await?;
    for (program, change, version) in [
        (prestodb(), "from Trino 483 to PrestoDB 0.296", Json::Null),
        (named_cluster(), "from PrestoDB 0.296 to Trino 483", json!(483)),
    ] {
        let program = with_superset(program);
        let preview = both.previewed(&program).await?;
        says(&preview, &["the whole cluster restarts", change, "Superset"])?;
        assert_eq!(preview.contains("(ACID) Hive tables cannot be read"), version.is_null(), "{preview}");
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::Update));
        assert_eq!(both.state()?["presto"]["version"], version);
        assert_eq!(both.parameter("CatalogManagement") == "dynamic", !version.is_null());
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
    }
    Ok(())
}

#[tokio::test]
async fn distribution_change_reports_incompatible_settings() -> Result<()> {
    let (_folder, program) =
        with_folder(&[("catalog/old.properties", "connector.name=hive\nfs.native-s3.enabled=true\n")])?;
    let lake = json!({ "iceberg": { "metastore": "glue", "properties": { "s3.max-connections": "9" } } });
    let program = with(program, "/catalogs", json!({ "lake": lake }));
    let mut both = Both::instant().await?;
    both.apply(&program).await?;
    let next = with(program, "/presto/distribution", json!("prestodb"));
    let words =
        ["connector.name=hive, which PrestoDB 0.296", "fs.native-s3.enabled, which", "s3.max-connections, which"];
    says(&both.previewed(&next).await?, &words)?;
    ensure!(!matches!(both.apply(&next).await?, Outcome::Done(_)));
    Ok(())
}

#[tokio::test]
async fn a_change_to_trino_names_the_settings_of_prestodb() -> Result<()> {
    let (_folder, program) = with_folder(&[("catalog/old.properties", "connector.name=delta\ncache.enabled=false\n")])?;
    let mut both = Both::instant().await?;
    let before = with(program.clone(), "/presto/distribution", json!("prestodb"));
    both.apply(&with(before, "/presto/release", json!("0.288"))).await?;
    says(&both.previewed(&program).await?, &["connector.name=delta, which Trino 483", "cache.enabled, which"])
}

#[tokio::test]
async fn a_change_of_catalogs_replaces_the_nodes() -> Result<()> {
    let mut both = Both::instant().await?;
    both.apply(&prestodb()).await?;
    let next = with(prestodb(), "/catalogs", json!({ "bench": { "tpch": {} } }));
    says(&both.previewed(&next).await?, &["PrestoDB 0.296 reads catalogs only when it starts"])
}

#[tokio::test]
async fn unsupported_features_are_refused_together() -> Result<()> {
    let mut program = with(prestodb(), "/alluxio/mode", json!("tiered"));
    program["presto"]["exchangeUri"] = json!("s3://analytics-data/exchange");
    program["presto"]["version"] = json!(483);
    program["presto"]["release"] = json!("0.287");
    program["catalogs"] = json!({
        "lake": { "iceberg": { "metastore": "https://rest.example.com" } },
        "shop": { "mysql": { "host": "db.example.com", "userName": "presto", "tls": "verify" } },
    });
    let mut both = Both::instant().await?;
    let Outcome::Refused(found) = both.apply(&program).await? else { anyhow::bail!("it passes") };
    assert_eq!(Vec::from_iter(found.iter().map(|(code, _)| *code)), [1072, 1180, 1185, 1185, 1185], "{found:?}");
    says(&both.previewed(&program).await?, &["PrestoDB 0.287 cannot use an Iceberg REST catalog"])
}

#[tokio::test]
async fn inputs_that_select_different_engines_are_refused() -> Result<()> {
    let archive = "s3://analytics-data/presto-server-350.tar.gz";
    for (presto, path) in [
        (json!({ "release": "0.296" }), "presto.release"),
        (json!({ "distribution": "prestosql" }), "presto.distribution"),
        (json!({ "distribution": "prestodb", "packageUri": archive }), "presto.distribution"),
        (json!({ "release": "0.296", "packageUri": archive }), "presto.release"),
    ] {
        assert_eq!(Both::instant().await?.apply(&with_engine(presto)).await?, refused(&[(1072, path)]));
    }
    Ok(())
}

/// Returns a cluster on a release of PrestoDB, with AWS Glue as its metastore and one catalog.
fn with_catalog(release: &str, catalog: &Json) -> Json {
    let presto = json!({ "distribution": "prestodb", "release": release, "packageSha256": "a".repeat(64) });
    let program = with(with_engine(presto), "/hiveMetastore", json!({ "type": "glue" }));
    with(program, "/catalogs", json!({ "lake": catalog }))
}

#[tokio::test]
async fn every_iceberg_catalog_that_can_lose_commits_is_reported() -> Result<()> {
    let on_prestodb = |iceberg: Json| with_catalog("0.297", &json!({ "iceberg": iceberg }));
    let in_hive = on_prestodb(json!({ "metastore": "thrift://metastore.example.com:9083" }));
    let prestosql =
        json!({ "distribution": "prestosql", "packageUri": "s3://analytics-data/presto-server-350.tar.gz" });
    let mut both = Both::instant().await?;
    for (program, warns) in [
        (on_prestodb(json!({})), true),
        (on_prestodb(json!({ "properties": { "hive.metastore": "glue" } })), true),
        (on_prestodb(json!({ "properties": { "iceberg.catalog.type": "HIVE", "hive.metastore": "glue" } })), true),
        (with_catalog("0.297", &json!({ "hive": {} })), false),
        (with(with(in_hive.clone(), "/presto", prestosql), "/alluxio/mode", json!("cluster")), true),
        (in_hive, false),
    ] {
        let preview = both.previewed(&program).await?;
        assert_eq!(preview.contains("SB1171"), warns, "{program}: {preview}");
    }
    Ok(())
}

#[tokio::test]
async fn the_preview_explains_the_cache_switch_of_prestodb() -> Result<()> {
    let hive = |release: &str, properties: Json| {
        let catalog = json!({ "hive": { "metastore": "glue", "properties": properties } });
        with(with_catalog(release, &catalog), "/hiveMetastore/type", json!("none"))
    };
    let mut both = Both::instant().await?;
    let of_trino = hive("0.296", json!({ "fs.cache.enabled": "false" }));
    says(&both.previewed(&of_trino).await?, &["set cache.enabled to false"])?;
    let role = "arn:aws:iam::210987654321:role/lake";
    for (program, warns) in [
        (hive("0.296", json!({ "cache.enabled": "true" })), false),
        (hive("0.296", json!({ "cache.enabled": "true", "hive.s3.iam-role": role })), true),
        (hive("0.288", json!({ "cache.enabled": "false", "hive.s3.iam-role": role })), false),
        (with(hive("0.296", json!({ "cache.enabled": "true" })), "/alluxio/mode", json!("cluster")), true),
    ] {
        let preview = both.previewed(&program).await?;
        assert_eq!(preview.contains("its reads fail"), warns, "{program}: {preview}");
    }
    Ok(())
}

#[test]
fn previews_name_the_risks_of_prestodb() -> Result<()> {
    let program = Program::default()
        .with("presto", json!({ "distribution": "prestodb", "release": "0.296", "packageSha256": "a".repeat(64) }))
        .with("ec2.haCoordinatorCount", 3)
        .with("catalogs.lake.iceberg.metastore", "glue");
    on_both(|client| {
        client.preview(&program.with("presto.release", "0.297"))?.shows("give each table one writer")?;
        client.preview(&program)?.success()?.lacks("SB1171")?;
        client.apply(&program)?.success()?;
        client.preview(&program.with("presto.release", "0.297"))?.refused("the SHA-256 of the old one")?;
        let mapped = json!({ "metastore": "glue", "properties": { "hive.aws.security-mapping.type": "S3" } });
        let one_client = program.with("hiveMetastore.type", "none").with("catalogs.sales.hive", mapped);
        client.preview(&one_client)?.shows("all catalogs bypass Alluxio")?;
        let more = client.preview(&program.with("catalogs.bench.tpch", json!({})))?;
        more.success()?.shows("until all workers are replaced")?.lacks("SB1171").map(drop)
    })
}
