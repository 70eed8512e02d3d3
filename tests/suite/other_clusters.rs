//! A copy of a program collides with the original, or shares a bucket with it.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_provider::pulumi::wire::CreateRequest;
use starburst_provider::pulumi::wire::resource_provider_server::ResourceProvider;
use starburst_tests::support::pulumi::{Bench, REGION, TYPE, URN, created, to_struct};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;
use tonic::Request;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::{says, with_folder};

/// Returns empty states, and accounts in which this program runs as the cluster `prod`.
async fn beside(program: &Json) -> Result<Both> {
    let (mut both, prod) = (Both::instant().await?, with(program.clone(), "/stack/name", json!("prod")));
    created(&both.pulumi, &prod).await?;
    let config = both.config(&prod);
    both.terraform.apply(&config).await?;
    both.terraform.store(None);
    Ok(both)
}

#[tokio::test]
async fn a_copied_dns_name_is_refused() -> Result<()> {
    let named = |name| with(named_cluster(), "/presto/dns", json!({ "name": name, "hostedZoneId": seed::HOSTED_ZONE }));
    let mut both = beside(&named("trino.corp.example")).await?;
    for expected in [Action::Create, Action::NoOp] {
        says(&both.previewed(&named("trino.corp.example")).await?, &["belongs to the cluster prod"])?;
        assert_eq!(both.apply(&named("trino.corp.example")).await?, Outcome::failed("SB1212"));
        assert_eq!(both.apply(&named("staging.corp.example")).await?, Outcome::Done(expected));
    }
    Ok(())
}

#[tokio::test]
async fn an_overlapping_root_mount_is_a_warning() -> Result<()> {
    let mut both = beside(&named_cluster()).await?;
    for (folder, overlaps) in [("/alluxio", true), ("/alluxio/staging", true), ("", true), ("/alluxio2", false)] {
        let program = with(named_cluster(), "/alluxio/s3RootMount", json!(format!("s3://analytics-data{folder}")));
        let preview = both.previewed(&program).await?;
        ensure!(preview.contains("in the root mount of prod") == overlaps, "{folder}: {preview}");
    }
    assert_eq!(both.apply(&named_cluster()).await?, Outcome::Done(Action::Create));
    Ok(())
}

#[tokio::test]
async fn uploads_to_another_region_are_refused() -> Result<()> {
    let mut both = Both::instant().await?;
    let home = fake_aws::state::AccountRegion { account: fake_aws::ACCOUNT.into(), region: REGION.into() };
    for simulator in both.simulators() {
        simulator.with(|state| state.region(&home).buckets.insert("team-uploads".into(), Default::default()));
    }
    let (_folder, program) = with_folder(&[("config.properties", "task.concurrency=8")])?;
    let program = with(with(program, "/stack/assetBucket", json!("team-uploads")), "/region", json!("eu-west-1"));
    says(&both.previewed(&program).await?, &["stack.asset_bucket", "cannot upload"])?;
    assert_eq!(both.apply(&program).await?, Outcome::failed("SB1141"));
    Ok(())
}

#[tokio::test]
async fn a_standalone_metastore_shares_no_root_mount() -> Result<()> {
    let standalone = with(named_cluster(), "/hiveMetastore/type", json!("standalone"));
    for (other, own) in [(&standalone, &named_cluster()), (&named_cluster(), &standalone)] {
        let mut both = beside(other).await?;
        says(&both.previewed(own).await?, &["prod has this root mount too"])?;
        assert_eq!(both.apply(own).await?, Outcome::failed("SB1212"));
    }
    let mut both = beside(&named_cluster()).await?;
    assert_eq!(both.apply(&named_cluster()).await?, Outcome::Done(Action::Create));
    assert_eq!(both.apply(&standalone).await?, Outcome::failed("SB1212"));
    Ok(())
}

#[tokio::test]
async fn an_unused_snapshot_does_not_allow_sharing() -> Result<()> {
    let mut both = beside(&with(named_cluster(), "/hiveMetastore/type", json!("standalone"))).await?;
    let program = with(named_cluster(), "/hiveMetastore/snapshotId", json!("snap-0123456789abcdef0"));
    assert_eq!(both.apply(&program).await?, Outcome::failed("SB1212"));
    Ok(())
}

#[tokio::test]
async fn a_restored_cluster_deletes_no_files_beside_its_source() -> Result<()> {
    let standalone = with(named_cluster(), "/hiveMetastore/type", json!("standalone"));
    let standalone = with(standalone, "/catalogs", json!({ "lake": { "iceberg": {} } }));
    let expiring = json!([{ "tables": "lake.*.*", "expireSnapshotsAfterDays": 14 }]);
    let deleting = with(standalone.clone(), "/presto/maintenance", expiring);
    for (other, own) in [(&deleting, &standalone), (&standalone, &deleting)] {
        let restored = with(own.clone(), "/hiveMetastore/snapshotId", json!("snap-0123456789abcdef0"));
        says(&beside(other).await?.previewed(&restored).await?, &["maintenance would delete files"])?;
    }
    Ok(())
}

#[tokio::test]
async fn a_renamed_standalone_metastore_is_deleted_first() -> Result<()> {
    let program = with(named_cluster(), "/hiveMetastore/type", json!("standalone"));
    let mut both = Both::instant().await?;
    both.apply(&program).await?;
    let renamed = with(program, "/stack", json!({ "name": "renamed", "preventReplacement": false }));
    says(&both.previewed(&renamed).await?, &["deleted first: a standalone metastore cannot share its root mount"])?;
    assert_eq!(both.apply(&renamed).await?, Outcome::Done(Action::Replace));
    Ok(())
}

/// `guards::two_clusters` of the client suite has Terraform's case.
#[tokio::test]
async fn pulumi_compares_the_new_clusters_of_one_run() -> Result<()> {
    let bench = Bench::instant().await?;
    let named =
        |name| with(with(named_cluster(), "/hiveMetastore/type", json!("standalone")), "/stack/name", json!(name));
    let (first, second) = (bench.checked(None, &named("one")).await?, bench.checked(None, &named("two")).await?);
    ensure!(bench.create_with(&first, true).await?.is_ok());
    for preview in [true, false] {
        let (urn, properties) = (format!("{URN}-2"), Some(to_struct(&second)));
        let request = CreateRequest { urn, properties, preview, r#type: TYPE.to_owned(), ..Default::default() };
        let refusal = bench.provider().create(Request::new(request)).await.err().context("accepted")?;
        says(refusal.message(), &["one has this root mount too"])?;
    }
    Ok(())
}
