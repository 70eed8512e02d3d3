//! An independent IAM evaluator checks each call of the plugin against the printed policy of the caller.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use fake_aws::{ACCOUNT, seed};
use real_clients::missing::or_skip;
use serde_json::{Value, json};
use starburst_tests::real::iam;
use starburst_tests::support::pulumi::{Bench, REGION, STACK, created, three_workers, updated};
use starburst_tests::support::with;

/// Returns the requests to IAM of a create, two updates, a refresh, an import and a delete.
async fn requests_of_a_life() -> Result<Vec<Value>> {
    let bench = Bench::new().await?;
    bench.simulator.with(|state| state.iam_requests = Some(BTreeMap::new()));
    let script = tempfile::NamedTempFile::new()?;
    std::fs::write(&script, "true\n")?;
    let secret = format!("arn:aws:secretsmanager:{REGION}:{ACCOUNT}:secret:one-AbCdEf");
    let mut program = with(three_workers(), "/superset/enabled", json!(true));
    program["catalogs"] = json!({ "bench": { "tpch": {} } });
    program["s3"] = json!({ "accessKeySecretArn": secret, "secretKeySecretArn": secret });
    program["stack"] = json!({ "assetBucket": seed::BUCKET, "driftDetection": "full", "terminationProtection": true });
    program["presto"] = json!({ "bootstrapScript": script.path(), "https": { "certificateSecretArn": secret } });
    let stored = created(&bench, &program).await?;

    program["ec2"]["workerInstanceType"] = json!("r5.4xlarge");
    program["stack"] = json!({ "assetBucket": seed::BUCKET, "driftDetection": "full", "preview": "changeSet" });
    let stored = updated(&bench, &stored, &program).await?;
    let group = stored.outputs["workerAutoScalingGroupName"].as_str().context("the group's name")?;
    ensure!(bench.simulator.set_group_size(REGION, group, 1, 5, 9), "there is no group {group}");
    let drifted = bench.refresh(&stored).await?.context("the cluster")?;
    let stored = updated(&bench, &drifted, &with(program, "/stack/tags", json!({ "team": "data" }))).await?;
    bench.import(STACK).await?.context("the cluster")?;
    bench.delete(&stored).await?;
    Ok(iam::recorded(&bench.simulator))
}

#[test]
fn every_call_of_a_clusters_life_passes_the_printed_policy() -> Result<()> {
    let requests = tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(requests_of_a_life())?;
    ensure!(requests.len() > 30, "only {} kinds of calls were recorded", requests.len());
    or_skip(iam::refused(requests, &[]).and_then(|refused| {
        ensure!(refused.is_empty(), "{refused:#?}");
        Ok(())
    }))
}
