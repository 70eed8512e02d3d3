//! Puts a simulated stack into every status, and checks that create, update, delete and refresh follow the engine's
//! decision table. `recoveries` covers statuses that result from simulated failures.

use anyhow::{Context, Result, bail, ensure};
use fake_aws::stacks::events;
use fake_aws::state::State;
use serde_json::{Value as Json, json};
use starburst_core::stack::Goal;
use starburst_core::stack::table::{Decision, Row, rows};

use starburst_tests::support::pulumi::{Bench, REGION, STACK, Stored, created, three_workers};

mod recoveries;

/// Milliseconds after which a busy stack becomes idle.
const MOVES_ON: i64 = 90_000;

/// The observed behavior of an operation.
struct Observation {
    /// Mutating calls of CloudFormation that were tried, in order.
    calls: Vec<String>,
    /// The error message shown to the user.
    error: Option<String>,
}

fn workers(count: u32) -> Json {
    let mut inputs = three_workers();
    inputs["ec2"]["workerCount"] = json!(count);
    inputs
}

/// Sets the stack's status and emits the matching stack event, as if another caller had caused it.
fn put(state: &mut State, arn: &str, status: &str) {
    let reason = if status.ends_with("_IN_PROGRESS") { "User Initiated" } else { "" };
    if let Some(stack) = state.stack(arn) {
        stack.operation = None;
        status.clone_into(&mut stack.status);
    }
    events::stack(state, arn, status, reason);
}

/// Returns the status that follows an in-progress status.
fn leads_to(status: &str) -> &'static str {
    match status {
        "CREATE_IN_PROGRESS" => "CREATE_COMPLETE",
        "ROLLBACK_IN_PROGRESS" => "ROLLBACK_COMPLETE",
        "DELETE_IN_PROGRESS" => "DELETE_COMPLETE",
        "IMPORT_IN_PROGRESS" => "IMPORT_COMPLETE",
        "IMPORT_ROLLBACK_IN_PROGRESS" => "IMPORT_ROLLBACK_COMPLETE",
        _ => "UPDATE_ROLLBACK_COMPLETE",
    }
}

/// Returns a cluster whose stack is in that status.
async fn standing(row: &Row) -> Result<(Bench, Stored)> {
    let bench = Bench::instant().await?;
    let stored = created(&bench, &workers(3)).await?;
    let arn = stored.id.clone();
    match row.status.as_str() {
        "(no stack)" => ensure!(bench.simulator.remove_stack(REGION, STACK), "there is no stack to remove"),
        shown => {
            let status = match shown {
                "…_IN_PROGRESS (unknown)" => "NEW_IN_PROGRESS",
                "unknown" => "NEW",
                known => known,
            };
            let next = row.of.is_busy().then(|| leads_to(status));
            bench.simulator.with(|state| {
                put(state, &arn, status);
                if let Some(next) = next {
                    state.after(MOVES_ON, move |state| put(state, &arn, next));
                }
            });
        }
    }
    bench.simulator.clear_calls();
    Ok((bench, stored))
}

fn tried(bench: &Bench) -> Vec<String> {
    let verbs = ["Create", "Update", "Delete", "Execute", "Cancel", "Continue", "Rollback"];
    let calls = bench.simulator.calls().into_iter().filter(|call| call.service == "cloudformation");
    calls.map(|call| call.action).filter(|action| verbs.iter().any(|verb| action.starts_with(verb))).collect()
}

/// Runs the operation for a goal. A create uses the same name and owner but different inputs, so that it cannot join.
async fn carried_out(bench: &Bench, stored: &Stored, goal: Goal) -> Result<Observation> {
    let error = match goal {
        Goal::Create => bench.create(&workers(4)).await?.err().map(|apply_failure| apply_failure.text),
        Goal::Update => bench.update(stored, &workers(5)).await?.err().map(|apply_failure| apply_failure.text),
        Goal::Delete => bench.delete(stored).await.err().map(|status| status.message().to_owned()),
        Goal::Observe => bench.refresh(stored).await.err().map(|error| error.to_string()),
    };
    Ok(Observation { calls: tried(bench), error })
}

/// Checks that the observed behavior matches the decision.
fn is_as_decided(decision: Decision, seen: &Observation) -> Result<()> {
    let first = seen.calls.first().map(String::as_str);
    let error = seen.error.as_deref().unwrap_or_default();
    let none = |code: &str| {
        ensure!(first.is_none(), "{first:?} was called");
        ensure!(error.contains(code), "no {code}: {error:?}");
        Ok(())
    };
    let begins = |calls: &[&str]| {
        ensure!(seen.calls.iter().map(String::as_str).take(calls.len()).eq(calls.iter().copied()), "{:?}", seen.calls);
        Ok(())
    };
    match decision {
        Decision::Create => begins(&["CreateChangeSet", "ExecuteChangeSet"]),
        Decision::DeleteThenCreate => begins(&["DeleteStack", "CreateChangeSet", "ExecuteChangeSet"]),
        Decision::NameTaken => none("SB3002"),
        Decision::Update => begins(&["DeleteChangeSet", "CreateChangeSet", "ExecuteChangeSet"]),
        Decision::RollBackThenUpdate => begins(&["RollbackStack"]),
        Decision::UpdateIfKeeping => none("SB4004"),
        Decision::ContinueThenUpdate => begins(&["ContinueUpdateRollback"]),
        Decision::Delete | Decision::DeleteRetaining => begins(&["DeleteStack"]),
        Decision::JoinOrConflict => none("SB3003"),
        Decision::Dead | Decision::Stuck => none("SB40"),
        Decision::Gone => none("SB5"),
        Decision::Nothing | Decision::AwaitDeletion | Decision::Report => {
            ensure!(first.is_none() && error.is_empty(), "{first:?}, {error:?}");
            Ok(())
        }
        // The behavior after the wait depends on the next status.
        Decision::AwaitThenDecide => Ok(()),
    }
}

/// Returns the decision for the status that follows the wait.
fn after_waiting(row: &Row, goal: Goal) -> Decision {
    let next = starburst_core::stack::status::StackStatus::from(leads_to(&row.status));
    starburst_core::stack::table::decide(&next, goal)
}

async fn cell(row: &Row, goal: Goal, decision: Decision) -> Result<()> {
    let (bench, stored) = standing(row).await?;
    let before = bench.simulator.now();
    let seen = carried_out(&bench, &stored, goal).await?;
    if decision == Decision::AwaitThenDecide {
        ensure!(bench.simulator.now().0 - before.0 >= MOVES_ON, "it did not wait");
        return is_as_decided(after_waiting(row, goal), &seen);
    }
    // A refresh reports a deleted stack as missing, which is not an error.
    if goal == Goal::Observe {
        ensure!(seen.calls.is_empty() && seen.error.is_none(), "{:?} {:?}", seen.calls, seen.error);
        return Ok(());
    }
    // For a create, a stack that someone else is creating is a name conflict.
    let is_other_create = goal == Goal::Create && decision == Decision::JoinOrConflict;
    is_as_decided(if is_other_create { Decision::NameTaken } else { decision }, &seen)
}

#[tokio::test]
async fn every_status_and_goal_follows_the_table() -> Result<()> {
    let (mut decided, mut done, mut wrong) = (0, 0, Vec::new());
    for row in rows() {
        for (goal, decision) in Goal::ALL.into_iter().zip(row.decisions) {
            decided += 1;
            match cell(&row, goal, decision).await {
                Ok(()) => done += 1,
                Err(why) => wrong.push(format!("{} × {} ({}): {why:#}", row.status, goal.verb(), decision.text())),
            }
        }
    }
    println!(
        "status_table: {decided} of {decided} cells decided, {done} of {decided} carried out against the model as decided"
    );
    if !wrong.is_empty() {
        bail!("{}", wrong.join("\n"));
    }
    Ok(())
}

/// Returns the status of the cluster's stack.
fn status(bench: &Bench) -> Result<String> {
    bench.simulator.stack_status(REGION, STACK).context("there is no stack")
}
