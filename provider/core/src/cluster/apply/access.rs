//! The wait for coordinators that take a certificate, users, groups and rules while Trino runs. When an operation has
//! succeeded, a user that it removed can no longer log in.

use starburst_schema::FIELDS;
use starburst_schema::codes::stack::ACCESS_NOT_TAKEN;

use super::coordinators::said;
use crate::cluster::api::Plan;
use crate::cluster::inputs::access::has_https;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::interrupted;
use crate::cluster::observe::drift;
use crate::cluster::plan::access::{REVISION, is_live};
use crate::cluster::state::ClusterState;
use crate::failure::{Failure, FailureKind, Message};
use crate::path::Path;
use crate::ports::{Ports, Progress, Stack, until_cancelled};
use crate::template::ACCESS_TAG;
use crate::time::Millis;

/// Coordinators look every 15 seconds, try for 30 before they report a problem, and try a download for 150.
const LONGEST: Millis = Millis::from_seconds(240);

/// Waits until the coordinators have the access settings.
///
/// # Errors
/// A cancellation, and settings that the coordinators of an existing cluster did not take. For a new cluster these are
/// warnings: after an error, Terraform would replace it.
pub async fn wait(
    ports: Ports<'_>,
    inputs: &Inputs,
    plan: &Plan,
    state: &ClusterState,
    stack: &Stack,
) -> Result<(), Failure> {
    let changed = FIELDS.iter().any(|field| is_live(field, state.template_version) && plan.touches(field));
    let Some(revision) = state.derived.get(REVISION).filter(|_| changed && has_https(inputs)) else { return Ok(()) };
    ports.progress.report(Progress::Status(Message::new("waiting for the coordinators to take the access settings")));
    let problems = problems(ports, stack, revision).await?;
    if plan.template.before.is_none() || problems.is_empty() {
        problems.into_iter().for_each(|problem| ports.progress.report(Progress::Warning(problem)));
        return Ok(());
    }
    let summary = Message::new("the stack is updated, but the coordinators keep their last good values for:");
    let summary = problems.into_iter().fold(summary, |summary, problem| summary.text("\n  ").then(problem));
    let hint = "correct the secret or the input; the coordinators take a corrected secret by themselves";
    Err(Failure::new(FailureKind::Stuck, &ACCESS_NOT_TAKEN, summary).hint(Message::new(hint)))
}

async fn problems(ports: Ports<'_>, stack: &Stack, revision: &str) -> Result<Vec<Message>, Failure> {
    let until = ports.clock.now() + LONGEST;
    loop {
        let Some(said) = until_cancelled(ports, said(ports, stack, ACCESS_TAG)).await else {
            return Err(interrupted("the run was cancelled while the coordinators took the access settings"));
        };
        let Some(said) = said else { return Ok(Vec::new()) };
        if let Some(problems) = said.problems(revision) {
            return Ok(problems.into_iter().map(in_words).collect());
        }
        if ports.clock.now() >= until {
            let silent = Message::new("all access settings: a coordinator did not answer within ").span(LONGEST);
            return Ok(vec![silent.text("; its log says why")]);
        }
        drift::pause(ports).await?;
    }
}

/// Returns a node's line with the input at its beginning in the client's spelling.
fn in_words(problem: &str) -> Message {
    let named = FIELDS.iter().filter_map(|field| Some((field, problem.strip_prefix(field.path)?)));
    match named.max_by_key(|(field, _)| field.path.len()) {
        Some((field, rest)) => Message::default().path(&Path::from(*field)).text(rest),
        None => Message::new(problem),
    }
}
