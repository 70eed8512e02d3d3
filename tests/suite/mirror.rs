//! Selection of a new cluster's Trino release from its package mirror.

use anyhow::{Result, ensure};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_core::template::releases;
use starburst_tests::support::pulumi::REGION;
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;

fn program() -> Json {
    with(named_cluster(), "/packages", json!({ "mirrorUri": "s3://analytics-data/mirror" }))
}

pub fn published(release: u32) -> String {
    format!("{}  {}\n", releases::checksum(release).unwrap_or_default(), releases::file(release))
}

fn fill(both: &Both, list: &str) {
    for simulator in both.simulators() {
        simulator.put_object(REGION, seed::BUCKET, "mirror/SHA256SUMS", list);
    }
}

fn rebuilt() -> String {
    format!("{}  {}\n", "0".repeat(64), releases::file(483))
}

#[tokio::test]
async fn a_new_cluster_takes_the_newest_release_that_its_mirror_holds_and_keeps_it() -> Result<()> {
    for (program, list, release) in
        [(program(), published(476) + &published(483), 483), (program(), published(484), 484)]
    {
        let mut both = Both::instant().await?;
        fill(&both, &list);
        let output = both.previewed(&program).await?;
        ensure!(!output.contains("SB1190"), "{output}");
        both.apply(&program).await?;
        assert_eq!(both.state()?["presto"]["version"], release, "{list}");
        fill(&both, &published(483));
        assert_eq!(both.apply(&program).await?, Outcome::Done(Action::NoOp));
        assert_eq!(both.parameter("PrestoVersion"), release.to_string());
    }
    Ok(())
}

#[tokio::test]
async fn a_mirror_that_may_lack_the_default_needs_a_named_release() -> Result<()> {
    let prestodb = with(program(), "/presto", json!({ "distribution": "prestodb" }));
    for list in [None, Some(published(476)), Some(published(476) + &rebuilt())] {
        let mut both = Both::instant().await?;
        list.iter().for_each(|list| fill(&both, list));
        let why = if list.is_some() { "the mirror lacks" } else { "missing or unreadable" };
        says(&both.previewed(&program()).await?, &["SB1226", "presto.version", why, "--release 483"])?;
        says(&both.previewed(&prestodb).await?, &["SB1226", "presto.release", why, "--release 0.296"])?;
        assert_eq!(both.apply(&program()).await?, Outcome::failed("SB1226"));
        let named = with(program(), "/presto", json!({ "version": 476 }));
        assert_eq!(both.apply(&named).await?, Outcome::Done(Action::Create));
    }
    Ok(())
}

#[tokio::test]
async fn incomplete_mirror_is_reported() -> Result<()> {
    let (mut both, named) = (Both::instant().await?, with(program(), "/presto", json!({ "version": 483 })));
    says(&both.previewed(&named).await?, &["SB1190", "packages mirror s3://analytics-data/mirror"])?;
    fill(&both, &published(476));
    says(&both.previewed(&named).await?, &["SB1190", "--release 483"])
}
