//! What the previews of both clients say about another number of coordinators.

use anyhow::{Result, ensure};
use serde_json::{Value as Json, json};
use starburst_tests::support::terraform::core::Action;
use starburst_tests::support::with;

use crate::blue_green::preview::preview;
use crate::parity::both::{Both, Outcome, named_cluster};
use crate::preview_warnings::says;

const NEW_JOURNAL: &str = "Alluxio starts a new journal";

fn cluster(version: &str, mode: &str, count: u32) -> Json {
    let program = with(named_cluster(), "/stack/templateVersion", json!(version));
    with(with(program, "/alluxio/mode", json!(mode)), "/ec2/haCoordinatorCount", json!(count))
}

#[tokio::test]
async fn adding_coordinators_causes_no_outage() -> Result<()> {
    for mode in ["tiered", "embedded"] {
        let of = |count| with(cluster("6", mode, count), "/ec2/rollingUpdate/strategy", json!("blueGreen"));
        let shown = preview(&of(1), &of(3)).await?;
        says(&shown, &["new ones go to a standby"])?;
        ensure!(shown.contains(NEW_JOURNAL) == (mode == "tiered") && !shown.contains("outage"), "{shown}");
    }
    Ok(())
}

#[tokio::test]
async fn other_changes_announce_their_outage() -> Result<()> {
    for (before, after, expected) in [
        (cluster("6", "cluster", 1), cluster("6", "cluster", 3), ["the whole cluster restarts", NEW_JOURNAL]),
        (cluster("6", "tiered", 3), cluster("6", "tiered", 2), ["if the active coordinator is removed", NEW_JOURNAL]),
        (cluster("6", "tiered", 3), cluster("6", "tiered", 1), ["the cluster is down", NEW_JOURNAL]),
        (cluster("5", "tiered", 1), cluster("6", "tiered", 3), ["while new ones fail", NEW_JOURNAL]),
        (cluster("5", "tiered", 1), cluster("5", "tiered", 3), ["while new ones fail", "can lose their quorum"]),
    ] {
        says(&preview(&before, &after).await?, &expected)?;
    }
    Ok(())
}

#[tokio::test]
async fn an_older_template_refuses_to_lose_the_quorum() -> Result<()> {
    for (mode, after, is_refused) in [
        ("tiered", ("5", 1), true),
        ("tiered", ("5", 2), false),
        ("tiered", ("6", 1), false),
        ("embedded", ("5", 1), false),
    ] {
        let mut both = Both::instant().await?;
        both.apply(&cluster("5", mode, 3)).await?;
        let outcome = both.apply(&cluster(after.0, mode, after.1)).await?;
        let expected = if is_refused { Outcome::failed("SB1214") } else { Outcome::Done(Action::Update) };
        assert_eq!(outcome, expected, "{mode}, {after:?}");
        assert_eq!(both.parameter("HACoordinatorsCount"), json!(if is_refused { 3 } else { after.1 }.to_string()));
    }
    Ok(())
}
