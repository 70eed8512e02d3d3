//! Measures the polling rate and the delay in detecting completion, in virtual time, against the budget and against
//! replicas of two other tools' wait loops. Also covers fifty concurrent stacks, refresh cost and cancellation latency.

mod crowd;
mod peers;
mod port;
mod waits;

use std::sync::{Arc, PoisonError};

use anyhow::{Context, Result, ensure};
use fake_aws::Effect;

use crate::kill_matrix::over_terraform::{self, Standing};
use crate::kill_matrix::points::{Act, Before, run};
use starburst_provider::terraform::wire;
use starburst_provider::terraform::wire::provider_server::Provider as _;
use starburst_tests::support::call_budget::ensure_cheap_refresh;
use starburst_tests::support::pulumi::{Bench, created, three_workers};
use starburst_tests::support::selection::selected;
use starburst_tests::support::terraform::bench::TerraformBench;
use starburst_tests::support::terraform::client::into_response;
use starburst_tests::support::terraform::three_workers as three_workers_of_terraform;
use tonic::Request;
use waits::Sample;

/// Minimum length of a wait, in virtual milliseconds, for its call rate to count.
const LONG: i64 = 300_000;

/// Returns calls per second during long waits, and the median and worst detection delay in milliseconds.
fn figures(samples: &[Sample]) -> (f64, i64, i64) {
    let long = samples.iter().filter(|sample| sample.waited >= LONG);
    let (calls, waited) = long.fold((0, 0), |(calls, waited), one| (calls + one.calls, waited + one.waited));
    let mut late: Vec<i64> = samples.iter().map(|sample| sample.late).collect();
    late.sort_unstable();
    let median = late.get(late.len() / 2).copied().unwrap_or_default();
    (calls as f64 * 1000.0 / waited.max(1) as f64, median, late.last().copied().unwrap_or_default())
}

fn table(name: &str, samples: &[Sample]) {
    for act in Act::ALL {
        let of: Vec<Sample> = samples.iter().filter(|sample| sample.act == act).copied().collect();
        let calls: usize = of.iter().map(|sample| sample.calls).sum();
        let waited: i64 = of.iter().map(|sample| sample.waited).sum();
        let (_, median, worst) = figures(&of);
        println!(
            "{name:<26} {:<7} {:>5} s {:>6.1} calls {:>5.2} a second, late {:>5.1} s median {:>5.1} s worst",
            act.name(),
            waited / 1000 / of.len().max(1) as i64,
            calls as f64 / of.len().max(1) as f64,
            calls as f64 * 1000.0 / waited.max(1) as f64,
            median as f64 / 1000.0,
            worst as f64 / 1000.0,
        );
    }
}

/// Runs concurrent creates on a separate thread, because they would block the test's runtime.
async fn crowd(stacks: usize, rate: f64, attempts: u32) -> Result<crowd::Met> {
    let create = move || tokio::runtime::Handle::current().block_on(crowd::create(stacks, rate, attempts));
    tokio::task::spawn_blocking(create).await?
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn more_retries_carry_ten_clusters_through_one_call_a_second() -> Result<()> {
    let (usual, more) = (crowd(10, 1.0, crowd::ATTEMPTS).await?, crowd(10, 1.0, 26).await?);
    println!(
        "ten stacks at one call a second: {} fail by default, {} with 25 retries",
        usual.failed.len(),
        more.failed.len()
    );
    ensure!(more.throttled > 0 && more.failed.is_empty(), "{}", more.failed.join("\n"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn waits_stay_in_the_budget_and_their_ends_are_noticed_in_time() -> Result<()> {
    let samples = waits::all(4).await?;
    let crowd = crowd(50, 10.0, crowd::ATTEMPTS).await?;
    let named = [("ours", &samples.ours), ("aws_cloudformation_stack", &samples.aws_provider), ("CDK", &samples.cdk)];
    let mut line = Vec::new();
    for (name, samples) in named {
        table(name, samples);
        let (rate, median, worst) = figures(samples);
        let (median, worst) = (median as f64 / 1000.0, worst as f64 / 1000.0);
        line.push(format!("{name} {rate:.2} calls/s, late {median:.1} s median / {worst:.1} s worst"));
    }
    println!(
        "fifty stacks: {} calls, {} of them throttled, the last end noticed {:.1} s late",
        crowd.calls,
        crowd.throttled,
        crowd.latest as f64 / 1000.0
    );
    println!("polling: {}; 50 stacks: {} failed", line.join("; "), crowd.failed.len());

    for one in samples.ours.iter().filter(|one| one.waited >= LONG) {
        let most = if one.act == Act::Roll { 0.4 } else { 0.3 };
        ensure!(one.calls as f64 * 1000.0 <= most * one.waited as f64, "more than {most} calls a second: {one:?}");
    }
    ensure!(samples.ours.iter().any(|one| one.act == Act::Roll && one.waited >= LONG), "no long roll was measured");
    ensure!(samples.ours.iter().any(|one| one.act != Act::Roll && one.waited >= LONG), "no long wait was measured");
    let (_, median, worst) = figures(&samples.ours);
    ensure!(median <= 2_000 && worst <= 5_000, "late {median} ms in the median, {worst} ms at worst");
    let rolls = samples.ours.iter().filter(|one| one.act == Act::Roll);
    let slowest = rolls.map(|one| one.late).max().context("no roll")?;
    ensure!(slowest <= 2_000, "a roll ended {slowest} ms after CloudFormation's own end");
    ensure!(crowd.failed.is_empty(), "{:?}", crowd.failed);
    ensure!(crowd.throttled > 0, "the limits were never met: nothing was tried");
    Ok(())
}

#[tokio::test]
async fn a_refresh_without_change_costs_twelve_calls_at_most() -> Result<()> {
    let bench = Bench::new().await?;
    let stored = created(&bench, &three_workers()).await?;
    bench.simulator.clear_calls();
    bench.refresh(&stored).await?.context("it is gone")?;
    let mut terraform = TerraformBench::new().await?;
    terraform.apply(&three_workers_of_terraform()).await?;
    terraform.clear_calls();
    terraform.refresh().await?;
    let calls = (bench.simulator.calls().len(), terraform.simulator.calls().len());
    ensure!(calls.0 <= 12 && calls.1 <= 12, "Pulumi {} calls, Terraform {} calls", calls.0, calls.1);
    [&bench.simulator, &terraform.simulator].into_iter().try_for_each(|one| ensure_cheap_refresh(one, 0))
}

/// Cancels an operation while call number `call` is pending, and returns the virtual milliseconds until it stops.
/// Returns `None` if it succeeded first: the number of background node reads depends on real response times.
async fn cancelled_at(before: &Before, act: Act, call: u32) -> Result<Option<i64>> {
    let bench = before.bench().await?;
    bench.simulator.fault("", "", call, 1, Effect::HoldBefore);
    let running = async {
        let mut run = std::pin::pin!(run(&bench, before.stored.as_ref(), act));
        tokio::select! {
            biased;
            () = bench.simulator.until_held(1) => {}
            ended = &mut run => return ended.context("it ended before").map(|()| None),
        }
        let asked = bench.simulator.now();
        bench.provider().cancel();
        // Ignore the result: the operation can still succeed if only its outputs were missing.
        let _ = run.await;
        // Call timeouts use real time, which the virtual clock does not show. A retry reveals that one expired.
        ensure!(bench.simulator.repeated() == 0, "the cancelled operation waited until the call timed out");
        Ok(Some(bench.simulator.now().0 - asked.0))
    };
    tokio::time::timeout(FAR_TOO_LONG, running).await.context("it never answers")?
}

/// Wall-clock timeout, long enough for a heavily loaded machine.
const FAR_TOO_LONG: std::time::Duration = std::time::Duration::from_secs(180);

/// Cancellation results for one kind of operation.
struct Cancelled {
    /// Number of runs that were canceled.
    steps: u32,
    /// Number of runs that finished first.
    unmet: u32,
    /// Longest time to stop, in virtual milliseconds.
    slowest: i64,
}

/// Cancels an operation of this kind once at each of its calls.
async fn cancelled_at_every_step(before: Arc<Before>, act: Act) -> Result<Cancelled> {
    let mut all = Cancelled { steps: 0, unmet: 0, slowest: 0 };
    let bench = before.bench().await?;
    run(&bench, before.stored.as_ref(), act).await?;
    for call in selected(0..u32::try_from(bench.simulator.calls().len())?) {
        let took = cancelled_at(&before, act, call).await.with_context(|| format!("{} {call}", act.name()))?;
        let Some(took) = took else {
            all.unmet += 1;
            continue;
        };
        ensure!(took < 1_000, "{} cancelled at call {call} answered after {took} ms", act.name());
        all.steps += 1;
        all.slowest = all.slowest.max(took);
    }
    Ok(all)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cancelled_operation_answers_in_under_a_second_at_every_step() -> Result<()> {
    let (nothing, cluster) = (Arc::new(Before::nothing().await?), Arc::new(Before::a_cluster().await?));
    let running = [Act::Create, Act::Update, Act::Roll, Act::Delete].map(|act| {
        let before = if act == Act::Create { &nothing } else { &cluster };
        tokio::spawn(cancelled_at_every_step(Arc::clone(before), act))
    });
    let (mut steps, mut slowest, mut unmet) = (0, 0, 0);
    for one in running {
        let one = one.await??;
        (steps, slowest, unmet) = (steps + one.steps, slowest.max(one.slowest), unmet + one.unmet);
    }
    ensure!(unmet * 20 <= steps, "{unmet} steps were not met, and {steps} were");
    println!("polling: cancelled at {steps} steps, answered after {slowest} ms at most ({unmet} ended before)");
    Ok(())
}

/// Calls StopProvider while call number `call` is pending. Returns whether the run reached that call.
async fn stopped_at(before: &Standing, act: Act, call: u32) -> Result<bool> {
    let mut bench = before.bench().await?;
    let (simulator, present) = (bench.simulator.clone(), bench.present());
    simulator.fault("", "", call, 1, Effect::HoldBefore);
    let running = async {
        let mut run = std::pin::pin!(over_terraform::run(&mut bench, act));
        tokio::select! {
            biased;
            () = simulator.until_held(1) => {}
            ended = &mut run => return ended.context("it ended before").map(|()| false),
        }
        let provider = present.lock().unwrap_or_else(PoisonError::into_inner).clone();
        into_response(provider.stop_provider(Request::new(wire::stop_provider::Request {})).await)?;
        let _ = run.await;
        ensure!(simulator.repeated() == 0, "the stopped run waited until the call timed out");
        Ok(true)
    };
    tokio::time::timeout(FAR_TOO_LONG, running).await.context("it never answers")?
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn terraform_stop_does_not_wait_for_aws() -> Result<()> {
    let (nothing, cluster) = (Standing::nothing().await?, Standing::a_cluster().await?);
    let (mut steps, mut unmet) = (0, 0);
    for act in [Act::Create, Act::Roll, Act::Delete] {
        let before = if act == Act::Create { &nothing } else { &cluster };
        let mut bench = before.bench().await?;
        over_terraform::run(&mut bench, act).await?;
        for call in selected(0..u32::try_from(bench.simulator.calls().len())?) {
            let met = stopped_at(before, act, call).await.with_context(|| format!("{} {call}", act.name()))?;
            if met { steps += 1 } else { unmet += 1 }
        }
    }
    ensure!(unmet * 20 <= steps, "{unmet} steps were not met, and {steps} were");
    Ok(())
}
