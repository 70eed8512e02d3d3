//! What the previews of both clients say about another number of coordinators.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use crate::blue_green::preview::preview;
use crate::parity::both::named_cluster;
use crate::preview_warnings::says;

const NEW_JOURNAL: &str = "Alluxio starts a new journal";

fn cluster(mode: &str, count: u32) -> Json {
    with(with(named_cluster(), "/alluxio/mode", json!(mode)), "/ec2/haCoordinatorCount", json!(count))
}

#[tokio::test]
async fn adding_coordinators_causes_no_outage() -> Result<()> {
    for mode in ["tiered", "embedded"] {
        let of = |count| with(cluster(mode, count), "/ec2/rollingUpdate/strategy", json!("blueGreen"));
        let shown = preview(&of(1), &of(3)).await?;
        says(&shown, &["new ones go to a standby"])?;
        ensure!(shown.contains(NEW_JOURNAL) == (mode == "tiered") && !shown.contains("outage"), "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn other_changes_announce_their_outage() -> Result<()> {
    for (before, after, expected) in [
        (cluster("cluster", 1), cluster("cluster", 3), ["the whole cluster restarts", NEW_JOURNAL]),
        (cluster("tiered", 3), cluster("tiered", 2), ["if the active coordinator is removed", NEW_JOURNAL]),
        (cluster("tiered", 3), cluster("tiered", 1), ["the cluster is down", NEW_JOURNAL]),
    ] {
        says(&preview(&before, &after).await?, &expected)?;
    }
    Ok(())
}
