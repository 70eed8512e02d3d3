//! Kills the plugin at the selected calls of every operation, before or after they take effect, and reruns the command.
//! The result must match an undisturbed run: one stack, with each operation performed once.

mod digest;
pub mod over_terraform;
pub mod points;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use anyhow::{Context as _, Result, ensure};
use fake_aws::{Effect, RepeatedTokens};
use futures_util::StreamExt as _;
use starburst_tests::support::selection::selected;

use points::{Act, Before, Point, Undisturbed};

/// Virtual seconds after which the operation has long ended.
const AN_HOUR: i64 = 3600;
/// Number of calls, from the one that starts an operation, for which the rerun is also tried an hour later. Kills
/// during the subsequent polls all leave the same state.
const FIRST_LOOKS: usize = 2;

/// Tests the selected kill points of an operation, and returns their number and how many were not reached.
async fn selected_points(before: &Before, act: Act) -> Result<(usize, usize)> {
    let like = Arc::new(points::undisturbed(before, act).await.with_context(|| act.name())?);
    let calls = u32::try_from(like.calls.len())?;
    let all = (0..calls).flat_map(|call| [Effect::HoldBefore, Effect::HoldAfter].map(|moment| (call, moment)));
    let chosen = Vec::from_iter(selected(all));
    let expected = chosen.len();
    let runs = chosen.into_iter().map(|(call, moment)| {
        let (before, like) = (before.clone(), like.clone());
        tokio::spawn(async move { one_point(&before, act, (call, moment), &like).await })
    });
    let mut runs = futures_util::stream::iter(runs).buffer_unordered(4);
    let mut passed = 0;
    while let Some(run) = runs.next().await {
        run??;
        passed += 1;
    }
    ensure!(passed == expected, "{passed} points of {calls} calls");
    Ok((passed, like.not_killed.load(Ordering::Relaxed)))
}

/// Tests one kill point with an immediate rerun and, if that can differ, one after the operation has finished. If the
/// rerun repeats a token, every possible response of AWS to that is tried.
async fn one_point(before: &Before, act: Act, (call, moment): (u32, Effect), like: &Undisturbed) -> Result<()> {
    use RepeatedTokens::{AlreadyExists, SameAnswer, TokenAlreadyExists};
    let begins = like.calls.iter().position(|call| call.ends_with("Stack")).unwrap_or(like.calls.len());
    let waits = (begins + FIRST_LOOKS..like.calls.len() - 1).contains(&(call as usize));
    let pauses: &[i64] = if waits { &[0] } else { &[0, AN_HOUR] };
    for &pause in pauses {
        for tokens in [SameAnswer, AlreadyExists, TokenAlreadyExists] {
            let point = Point { call, moment: moment.clone(), tokens, pause };
            let ended = points::killed(before, act, &point, like).await;
            let action = like.calls.get(call as usize).map(String::as_str).unwrap_or_default();
            let repeated = ended.with_context(|| format!("{} killed at {action}, {point:?}", act.name()))?;
            if !repeated {
                break;
            }
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pulumi_recovers_from_a_kill_at_any_call() -> Result<()> {
    let (nothing, cluster) = (Before::nothing().await?, Before::a_cluster().await?);
    let mut told = Vec::new();
    let (mut passed, mut beside) = (0, 0);
    for act in Act::ALL {
        let (points, missed) = selected_points(if act == Act::Create { &nothing } else { &cluster }, act).await?;
        told.push(format!("{} {points}", act.name()));
        (passed, beside) = (passed + points, beside + missed);
    }
    ensure!(beside * 20 <= passed, "{beside} of {passed} points were not reached");
    println!(
        "kill_matrix: {passed} of {passed} points ({}; at {beside} the run ended first, because nothing waits for a read of \
         single nodes)",
        told.join(", ")
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn terraform_recovers_from_a_kill() -> Result<()> {
    use over_terraform::Standing;
    let (nothing, cluster) = (Standing::nothing().await?, Standing::a_cluster().await?);
    let (mut points, mut unmet) = (0, 0);
    for act in Act::ALL {
        let (more, ended) = over_terraform::sample(if act == Act::Create { &nothing } else { &cluster }, act).await?;
        (points, unmet) = (points + more, unmet + ended);
    }
    ensure!(unmet * 10 <= points, "{unmet} of {points} points were not reached");
    println!("kill_matrix: {points} of {points} sampled points over Terraform's protocol ({unmet} ended first)");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn blue_green_update_recovers_from_a_kill() -> Result<()> {
    let (points, missed) = selected_points(&Before::a_cluster().await?, Act::BlueGreen).await?;
    let (sampled, unmet) =
        over_terraform::sample(&over_terraform::Standing::a_cluster().await?, Act::BlueGreen).await?;
    println!(
        "kill_matrix: blue/green: {points} points ({missed} ended first), {sampled} over Terraform's protocol ({unmet})"
    );
    ensure!((missed + unmet) * 10 <= points + sampled, "too many points were not reached");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn prepared_rollback_recovers_from_a_kill() -> Result<()> {
    let (points, missed) = selected_points(&Before::a_cluster().await?, Act::PreparedRoll).await?;
    let (sampled, unmet) =
        over_terraform::sample(&over_terraform::Standing::a_cluster().await?, Act::PreparedRoll).await?;
    ensure!((missed + unmet) * 10 <= points + sampled, "{missed} and {unmet} points were not reached");
    Ok(())
}
