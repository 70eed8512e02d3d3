//! Waits for the coordinators to apply catalogs, the certificate, users, groups and rules while Trino is running, so
//! that these settings are in effect when an operation succeeds.

use std::collections::BTreeSet;

use starburst_schema::Role;
use starburst_schema::codes::stack::{ACCESS_NOT_APPLIED, CATALOG_REFUSED};
use starburst_schema::fields::catalogs::CATALOGS;

use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Applied, FailedApply, Pending, Plan};
use crate::cluster::inputs::diagnosis::with_path;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::interruption::interrupted;
use crate::cluster::observe::coordinators::{Reports, Topic, catalog_names, is_pending, is_refusal};
use crate::cluster::observe::drift;
use crate::cluster::plan::catalogs::are_live;
use crate::failure::{Failure, FailureKind, Message};
use crate::ports::{Ports, Progress, Stack, until_cancelled};
use crate::stack::PendingOperation;
use crate::time::Millis;

/// Coordinators read the catalogs every 10 seconds, and give the workers 10 more.
const CATALOGS_TIMEOUT: Millis = Millis::from_seconds(120);
/// Trino creates one catalog at a time.
const PER_CATALOG: Millis = Millis::from_seconds(3);
/// Coordinators read the access list every 15 s, retry for 30 s before reporting a problem, and downloads for 150 s.
const ACCESS_TIMEOUT: Millis = Millis::from_seconds(240);

/// Waits for the coordinators and records the settings that they rejected.
///
/// # Errors
/// The run was canceled, or an existing cluster rejected a setting. For a new cluster, rejections are warnings, because
/// Terraform would replace it after an error.
pub async fn wait(
    ports: Ports<'_>,
    inputs: &Inputs,
    plan: &Plan,
    mut applied: Applied,
    stack: &Stack,
) -> Result<Applied, FailedApply> {
    let mut state = applied.private_state.clone();
    let waited = async {
        state.refused_catalogs = catalogs(ports, inputs, plan, &state, stack).await?;
        state.refused_access = access(ports, inputs, &state, stack).await?;
        Ok(())
    };
    let result = match waited.await {
        Ok(()) => report_rejections(ports, plan, &state),
        Err(failure) => {
            // The next run waits again.
            state.operation = Some(PendingOperation::unknown_update(stack));
            Err(failure)
        }
    };
    applied.change_private_state(|record| *record = state);
    match result {
        Ok(()) => Ok(applied),
        Err(failure) => Err(FailedApply { failure, partial: Some(applied) }),
    }
}

fn report_rejections(ports: Ports<'_>, plan: &Plan, state: &ClusterState) -> Result<(), Failure> {
    let refused: Vec<Message> =
        state.refused_access.iter().chain(&state.refused_catalogs).map(|problem| with_path(problem)).collect();
    if plan.template.before.is_none() || refused.is_empty() {
        refused.into_iter().for_each(|problem| ports.progress.report(Progress::Warning(problem)));
        return Ok(());
    }
    let summary = Message::new("the stack is updated, but the coordinators refused:");
    let summary = refused.into_iter().fold(summary, |summary, problem| summary.text("\n  ").then(problem));
    let code = if state.refused_access.is_empty() { &CATALOG_REFUSED } else { &ACCESS_NOT_APPLIED };
    let hint = if state.refused_access.is_empty() && state.refused_catalogs.iter().all(|problem| is_pending(problem)) {
        "the coordinator keeps trying; fix the cause if it persists, and run the update again"
    } else {
        "correct the secret or the input, and run the update again; every update fails until then"
    };
    Err(Failure::new(FailureKind::Stuck, code, summary).hint(Message::new(hint)))
}

/// Returns the rejected catalogs, and warns about those that do not respond.
async fn catalogs(
    ports: Ports<'_>,
    inputs: &Inputs,
    plan: &Plan,
    state: &ClusterState,
    stack: &Stack,
) -> Result<BTreeSet<String>, Failure> {
    let is_changed = plan.touches(&CATALOGS) || plan.pending.contains(&Pending::CatalogList);
    let Some(topic) = Topic::catalogs(state, inputs).filter(|_| is_changed || inputs.is_written(&CATALOGS)) else {
        return Ok(BTreeSet::new());
    };
    let is_loaded_anew = is_changed || plan.replaces(Role::Coordinator);
    let is_postponed = |reports: &Reports| reports.without_workers && are_live(state, inputs);
    let is_done = |reports: &Reports| !is_loaded_anew || is_postponed(reports) || reports.are_complete(&topic);
    let known = if is_changed { BTreeSet::new() } else { state.refused_catalogs.clone() };
    let limit = Millis(CATALOGS_TIMEOUT.0.max(PER_CATALOG.0 * catalog_names(inputs).len() as u64));
    let is_retrying = |reports: &Reports| reports.problems(&topic).iter().flatten().any(|problem| is_pending(problem));
    let is_final = |reports: &Reports| is_done(reports) && !is_retrying(reports);
    let Some(reports) = poll(ports, stack, "the catalogs", limit, is_final).await? else { return Ok(known) };
    let problems = reports.problems(&topic);
    if is_changed && is_postponed(&reports) {
        let later = ": the cluster has no workers now; the coordinators apply the change when the next worker is ready";
        ports.progress.report(Progress::Info(Message::of(&CATALOGS).text(later)));
    } else if !is_done(&reports) {
        let silent = format!(": the coordinators did not confirm the change within {limit}; see their logs");
        ports.progress.report(Progress::Warning(Message::of(&CATALOGS).text(silent)));
    } else if is_changed && are_live(state, inputs) && problems.as_ref().is_some_and(BTreeSet::is_empty) {
        ports.progress.report(Progress::Info(Message::new("all catalogs are available")));
    }
    let (refused, silent): (BTreeSet<_>, _) = problems.unwrap_or(known).into_iter().partition(|one| is_refusal(one));
    for problem in silent.into_iter().filter(|_| is_loaded_anew) {
        ports.progress.report(Progress::Warning(Message::new(problem)));
    }
    Ok(refused)
}

/// Returns the rejected access settings.
async fn access(
    ports: Ports<'_>,
    inputs: &Inputs,
    state: &ClusterState,
    stack: &Stack,
) -> Result<BTreeSet<String>, Failure> {
    let Some(topic) = Topic::access(state, inputs) else { return Ok(BTreeSet::new()) };
    ports.progress.report(Progress::Status(Message::new("waiting for the coordinators to apply the access settings")));
    let is_done = |reports: &Reports| reports.are_complete(&topic);
    Ok(match poll(ports, stack, "the access settings", ACCESS_TIMEOUT, is_done).await? {
        Some(reports) if is_done(&reports) => reports.problems(&topic).unwrap_or_default(),
        Some(_) => {
            [format!("all access settings: a coordinator did not respond within {ACCESS_TIMEOUT}; see its log")].into()
        }
        None => state.refused_access.clone(),
    })
}

/// Polls the coordinators' report tags until `is_done` or `limit`, and returns the last reports. Warns if reads fail.
async fn poll(
    ports: Ports<'_>,
    stack: &Stack,
    what: &str,
    limit: Millis,
    is_done: impl Fn(&Reports) -> bool,
) -> Result<Option<Reports>, Failure> {
    let until = ports.clock.now() + limit;
    let cancelled = || interrupted(&format!("the run was cancelled while the coordinators were applying {what}"));
    loop {
        let read = until_cancelled(ports, Reports::read(ports, stack)).await.ok_or_else(cancelled)?;
        let is_late = ports.clock.now() >= until;
        match read {
            Ok(reports) if is_late || reports.as_ref().is_none_or(&is_done) => return Ok(reports),
            Err(error) if is_late || !error.kind.is_transient() => {
                let unknown = format!("could not check whether the coordinators applied {what}: {}", error.message);
                ports.progress.report(Progress::Warning(Message::new(unknown)));
                return Ok(None);
            }
            _ => drift::pause(ports).await.map_err(|_| cancelled())?,
        }
    }
}
