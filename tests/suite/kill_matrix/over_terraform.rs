//! A sample of the kill points over the Terraform protocol. After a killed run, the client has only its prior state.

use anyhow::{Context, Result, ensure};
use fake_aws::{Effect, World};
use serde_json::{Value as Json, json};
use starburst_tests::support::with;

use super::digest;
use super::points::{Act, Before, same, settled};
use starburst_tests::support::pulumi::STACK;
use starburst_tests::support::terraform::bench::{Phase, Stored, TerraformBench};
use starburst_tests::support::terraform::client::errors;
use starburst_tests::support::terraform::three_workers;

/// The starting point of an operation: an idle simulator and the client's state file.
pub struct Standing {
    simulator: std::sync::Arc<World>,
    stored: Option<Stored>,
}

impl Standing {
    /// Returns an empty account.
    pub async fn nothing() -> Result<Self> {
        let Before { simulator, .. } = Before::nothing().await?;
        Ok(Self { simulator, stored: None })
    }

    /// Returns a cluster of three workers.
    pub async fn a_cluster() -> Result<Self> {
        let nothing = Self::nothing().await?;
        let mut bench = TerraformBench::from(&nothing.simulator).await?;
        bench.apply(&three_workers()).await?;
        settled(&bench.simulator)?;
        Ok(Self { simulator: bench.simulator.clone(), stored: bench.stored() })
    }

    /// Returns a bench with an independent copy of this state.
    pub async fn bench(&self) -> Result<TerraformBench> {
        let bench = TerraformBench::from(&self.simulator).await?;
        bench.store(self.stored.clone());
        Ok(bench)
    }
}

fn program(act: Act) -> Json {
    match act {
        Act::Create | Act::Delete => three_workers(),
        Act::Update => with(
            with(three_workers(), "/stack/tags", json!({ "team": "analytics" })),
            "/monitoring/log_retention_days",
            json!(90),
        ),
        Act::Scale => with(three_workers(), "/ec2/worker_count", json!(5)),
        Act::BlueGreen => with(
            with(three_workers(), "/ec2/coordinator_instance_type", json!("r5.4xlarge")),
            "/ec2/rolling_update/strategy",
            json!("blueGreen"),
        ),
        Act::PreparedRoll => with(program(Act::Roll), "/ec2/rolling_update/boot_timeout", json!("50m")),
        Act::Roll => with(three_workers(), "/ec2/worker_instance_type", json!("r5.4xlarge")),
    }
}

/// Runs the operation as Terraform does: refresh, plan and apply.
pub async fn run(bench: &mut TerraformBench, act: Act) -> Result<()> {
    match act {
        Act::Delete => bench.destroy().await.map(drop),
        _ => bench.apply(&program(act)).await.map(drop),
    }
}

/// Reruns a killed operation, importing the stack if the create is rejected because it already exists.
async fn again(bench: &mut TerraformBench, act: Act) -> Result<()> {
    if act != Act::Create {
        return run(bench, act).await;
    }
    let told = bench.try_apply(&program(act)).await?.diagnostics;
    let refused = errors(&told).first().map(|told| told.text());
    let Some(refused) = refused else { return Ok(()) };
    ensure!(refused.contains("SB3002") && refused.contains("`terraform import"), "{refused}");
    bench.import(STACK).await?;
    run(bench, act).await
}

/// Kills an apply at selected calls, including the mutating call and its neighbors. Returns the number of points, and
/// how many of them were not reached because the number of background node reads depends on real response times.
pub async fn sample(before: &Standing, act: Act) -> Result<(usize, usize)> {
    let mut bench = before.bench().await?;
    run(&mut bench, act).await.context("undisturbed")?;
    let calls = bench.calls();
    settled(&bench.simulator)?;
    let left = digest::summary(&bench.simulator);
    let applies = |phase: Phase| matches!(phase, Phase::Apply | Phase::Delete);
    let first = calls.iter().position(|(phase, _)| applies(*phase)).context("nothing is applied")?;
    let mutation = calls
        .iter()
        .position(|(_, call)| ["ExecuteChangeSet", "DeleteStack"].contains(&call.action.as_str()))
        .context("nothing is changed")?;
    let (mut points, mut unmet) = (0, 0);
    for at in [first, mutation - 1, mutation, mutation + 1, (mutation + calls.len()) / 2, calls.len() - 1] {
        for moment in [Effect::HoldBefore, Effect::HoldAfter] {
            let told = format!("{} killed at call {at} ({}), {moment:?}", act.name(), calls[at].1.action);
            let mut bench = before.bench().await?;
            bench.simulator.fault("", "", u32::try_from(at)?, 1, moment);
            let simulator = bench.simulator.clone();
            let ended = tokio::select! {
                biased;
                () = simulator.until_held(1) => None,
                ended = run(&mut bench, act) => Some(ended),
            };
            match ended {
                None => again(&mut bench, act).await.with_context(|| told.clone())?,
                Some(ended) => {
                    ended.with_context(|| format!("{told}: it ended before"))?;
                    unmet += 1;
                }
            }
            settled(&bench.simulator)?;
            same(&left, &digest::summary(&bench.simulator)).context(told)?;
            points += 1;
        }
    }
    Ok((points, unmet))
}
