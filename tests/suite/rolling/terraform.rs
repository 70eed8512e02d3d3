//! A rolling update under Terraform: the apply keeps to the batch count and minimum in service that the plan shows.

use anyhow::{Context, Result, ensure};
use fake_aws::cluster::Load;
use regex::Regex;
use serde_json::json;
use starburst_tests::support::with;

use super::world::{batches, pass};
use starburst_tests::support::pulumi::{REGION, STACK};
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::three_workers;

fn number(text: &str, pattern: &str) -> Result<usize> {
    let found = Regex::new(pattern)?.captures(text).and_then(|found| found.get(1)?.as_str().parse().ok());
    found.with_context(|| format!("no {pattern} in: {text}"))
}

#[tokio::test]
async fn roll_matches_the_plan_and_fails_no_query() -> Result<()> {
    for waits in [true, false] {
        let mut bench = TerraformBench::new().await?;
        bench.simulator.settings(|settings| settings.roll_waits_for_hook = waits);
        bench.apply(&three_workers()).await?;
        bench.simulator.load(REGION, STACK, Some(Load::default()));
        pass(&bench.simulator, 300_000);
        let bigger = with(three_workers(), "/ec2/worker_instance_type", json!("r5.4xlarge"));
        let told: String = bench.plan(&bigger).await?.diagnostics.iter().map(|told| told.text()).collect();
        let (stated, floor) = (number(&told, r"in (\d+) batch")?, number(&told, r"at least (\d+) workers")?);
        let events = bench.simulator.events(REGION, STACK).len();
        bench.simulator.observe(REGION, STACK);
        bench.apply(&bigger).await?;
        pass(&bench.simulator, 600_000);
        let report = bench.simulator.observed(REGION, STACK);
        ensure!(report.failed.is_empty() && report.cut_off.is_empty(), "{:?}", report.failed);
        ensure!(report.in_flight > 20 && report.workers >= floor, "{} in service, {floor} stated", report.workers);
        assert_eq!(batches(&bench.simulator, "Workers", events), vec![1; stated]);
    }
    Ok(())
}
