//! Kill points over the Pulumi protocol. Compares an undisturbed run with one that is killed before or after a call
//! takes effect and is then repeated by a new plugin.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, ensure};
use fake_aws::durations::Durations;
use fake_aws::{Effect, RepeatedTokens, World};
use serde_json::{Value as Json, json};

use super::digest;
use starburst_tests::support::pulumi::{Bench, STACK, Stored, created, three_workers, updated};

/// The operation under test.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Act {
    Create,
    /// Changes tags and log retention.
    Update,
    /// Adds two workers.
    Scale,
    /// Changes the worker instance type, which causes a rolling update.
    Roll,
    /// Changes the coordinator instance type in the first blue/green update.
    BlueGreen,
    /// Like `Roll`, with a longer boot timeout, which a first update sets for the rollback.
    PreparedRoll,
    Delete,
}

impl Act {
    /// The operations that consist of one stack operation, in reporting order.
    pub const ALL: [Self; 5] = [Self::Create, Self::Update, Self::Scale, Self::Roll, Self::Delete];

    /// Returns the name used in the summary.
    pub fn name(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Update => "update",
            Self::Scale => "scale",
            Self::Roll => "roll",
            Self::BlueGreen => "blue/green",
            Self::PreparedRoll => "prepared roll",
            Self::Delete => "delete",
        }
    }

    /// Returns the target program, based on [`three_workers`].
    pub fn program(self) -> Json {
        let mut program = three_workers();
        match self {
            Self::Create | Self::Delete => {}
            Self::Update => {
                program["stack"] = json!({ "tags": { "team": "analytics" } });
                program["monitoring"] = json!({ "logRetentionDays": 90 });
            }
            Self::Scale => program["ec2"]["workerCount"] = json!(5),
            Self::BlueGreen => {
                program["ec2"]["coordinatorInstanceType"] = json!("r5.4xlarge");
                program["ec2"]["rollingUpdate"] = json!({ "strategy": "blueGreen" });
            }
            Self::PreparedRoll => {
                program = Self::Roll.program();
                program["ec2"]["rollingUpdate"] = json!({ "bootTimeout": "50m" });
            }
            Self::Roll => program["ec2"]["workerInstanceType"] = json!("r5.4xlarge"),
        }
        program
    }
}

/// The starting point of an operation: an idle simulator and the client's state.
#[derive(Clone)]
pub struct Before {
    /// A simulator without pending events.
    pub simulator: Arc<World>,
    /// The client's state.
    pub stored: Option<Stored>,
}

impl Before {
    /// Returns an empty account.
    pub async fn nothing() -> Result<Self> {
        Ok(Self { simulator: quiet(&brisk().await?)?, stored: None })
    }

    /// Returns a cluster of three workers.
    pub async fn a_cluster() -> Result<Self> {
        let bench = brisk().await?;
        let stored = created(&bench, &three_workers()).await?;
        Ok(Self { simulator: quiet(&bench)?, stored: Some(stored) })
    }

    /// Returns a bench with an independent copy of this state.
    pub async fn bench(&self) -> Result<Bench> {
        Bench::from(&self.simulator).await
    }
}

/// Returns a bench with short but nonzero durations, because all polls of a wait are equivalent.
async fn brisk() -> Result<Bench> {
    let bench = Bench::new().await?;
    bench.simulator.with(|state| {
        state.durations = Durations {
            instance_profile: 6_000,
            vpc_endpoint: 6_000,
            instance_running: 4_000,
            instance_boot: 8_000,
            launch_hook: 3_000,
            drain: 4_000,
            instance_termination: 3_000,
            ..Durations::default()
        };
    });
    Ok(bench)
}

fn quiet(bench: &Bench) -> Result<Arc<World>> {
    settled(&bench.simulator)?;
    Ok(bench.simulator.clone())
}

/// Advances the simulator until no events are pending.
pub fn settled(simulator: &World) -> Result<()> {
    for _ in 0..10_000 {
        let Some(next) = simulator.next_wakeup() else { return Ok(()) };
        simulator.advance_to(next);
    }
    anyhow::bail!("the model does not come to rest")
}

/// The calls and final state of an undisturbed run.
#[derive(Debug)]
pub struct Undisturbed {
    /// Calls of all services.
    pub calls: Vec<String>,
    left: String,
    /// Number of kill points that were not reached because the run finished first.
    pub not_killed: AtomicUsize,
}

/// A kill point, and the conditions of the rerun.
#[derive(Debug, Clone)]
pub struct Point {
    /// Zero-based index of the call.
    pub call: u32,
    /// [`Effect::HoldBefore`] or [`Effect::HoldAfter`].
    pub moment: Effect,
    /// AWS's response to a repeated token.
    pub tokens: RepeatedTokens,
    /// Virtual seconds before the rerun.
    pub pause: i64,
}

/// Runs the operation without a kill.
pub async fn undisturbed(before: &Before, act: Act) -> Result<Undisturbed> {
    let bench = before.bench().await?;
    run(&bench, before.stored.as_ref(), act).await?;
    let calls = bench.simulator.calls().iter().map(|call| format!("{}:{}", call.service, call.action)).collect();
    settled(&bench.simulator)?;
    Ok(Undisturbed { calls, left: digest::summary(&bench.simulator), not_killed: AtomicUsize::new(0) })
}

/// Kills the operation at `point`, reruns it, and compares the final state with the undisturbed run. Returns whether a
/// mutating call was sent twice, in which case the response to a repeated token matters.
pub async fn killed(before: &Before, act: Act, point: &Point, like: &Undisturbed) -> Result<bool> {
    let mut bench = before.bench().await?;
    bench.simulator.settings(|settings| settings.repeated_tokens = point.tokens);
    bench.simulator.fault("", "", point.call, 1, point.moment.clone());
    let ended = tokio::select! {
        biased;
        () = bench.simulator.until_held(1) => None,
        ended = run(&bench, before.stored.as_ref(), act) => Some(ended),
    };
    if let Some(ended) = ended {
        // A rolling update reads nodes in the background. The number of reads depends on real response times, and a
        // held read blocks nothing, so the run can finish unharmed.
        ended.context("it ended before it could be killed")?;
        settled(&bench.simulator)?;
        same(&like.left, &digest::summary(&bench.simulator))?;
        like.not_killed.fetch_add(1, Ordering::Relaxed);
        return Ok(false);
    }
    bench.restart().await?;
    bench.simulator.advance_to(bench.simulator.now().plus_ms(point.pause * 1000));
    again(&bench, before.stored.as_ref(), act).await.context("the run after it")?;
    settled(&bench.simulator)?;
    same(&like.left, &digest::summary(&bench.simulator))?;
    let mutations = bench.simulator.calls().into_iter().filter(|call| call.params.get("ClientRequestToken").is_some());
    // These consist of two updates.
    Ok(mutations.count() > 1 + usize::from(matches!(act, Act::BlueGreen | Act::PreparedRoll)))
}

/// Runs the operation from the stored state.
pub async fn run(bench: &Bench, stored: Option<&Stored>, act: Act) -> Result<()> {
    let stored = || stored.context("no cluster to change");
    match act {
        Act::Create => created(bench, &act.program()).await.map(drop),
        Act::Delete => bench.delete(stored()?).await.map_err(|status| anyhow::anyhow!("delete: {}", status.message())),
        _ => updated(bench, stored()?, &act.program()).await.map(drop),
    }
}

/// Reruns a killed operation. If the create is rejected because another state may own the stack, imports the stack as
/// the error suggests.
async fn again(bench: &Bench, stored: Option<&Stored>, act: Act) -> Result<()> {
    if act != Act::Create {
        return run(bench, stored, act).await;
    }
    let Err(apply_failure) = bench.create(&act.program()).await? else { return Ok(()) };
    ensure!(
        apply_failure.text.contains("SB3002") && apply_failure.text.contains("`pulumi import"),
        "{}",
        apply_failure.text
    );
    let imported = bench.import(STACK).await?.context("the stack that is named is not there")?;
    updated(bench, &imported, &act.program()).await.map(drop)
}

/// Fails with the first differing lines, if there are any.
pub fn same(expected: &str, found: &str) -> Result<()> {
    let differing = expected.lines().zip(found.lines()).filter(|(expected, found)| expected != found).take(3);
    let places: Vec<String> = differing
        .map(|(expected, found)| {
            let alike = expected.chars().zip(found.chars()).take_while(|(one, other)| one == other).count();
            let around = |line: &str| line.chars().skip(alike.saturating_sub(60)).take(160).collect::<String>();
            format!("- {}\n+ {}", around(expected), around(found))
        })
        .collect();
    let (lines, of) = (found.lines().count(), expected.lines().count());
    ensure!(expected == found, "something else is left ({lines} lines, {of} undisturbed):\n{}", places.join("\n"));
    Ok(())
}
