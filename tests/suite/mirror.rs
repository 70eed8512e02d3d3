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

#[tokio::test]
async fn a_new_cluster_takes_the_newest_release_that_its_mirror_holds_and_keeps_it() -> Result<()> {
    let rebuilt = format!("{}  {}\n", "0".repeat(64), releases::file(483));
    for (list, release) in
        [(published(476) + &published(483), 483), (published(476), 476), (published(476) + &rebuilt, 476)]
    {
        let mut both = Both::instant().await?;
        fill(&both, &list);
        let output = both.previewed(&program()).await?;
        ensure!(!output.contains("SB1190"), "{output}");
        both.apply(&program()).await?;
        assert_eq!(both.state()?["presto"]["version"], release, "{list}");
        fill(&both, &published(483));
        assert_eq!(both.apply(&program()).await?, Outcome::Done(Action::NoOp));
    }
    Ok(())
}

#[tokio::test]
async fn incomplete_mirror_is_reported() -> Result<()> {
    let mut both = Both::instant().await?;
    says(&both.previewed(&program()).await?, &["SB1190", "packages mirror s3://analytics-data/mirror"])?;
    fill(&both, &published(476));
    says(&both.previewed(&with(program(), "/presto", json!({ "version": 483 }))).await?, &["SB1190", "--release 483"])
}
