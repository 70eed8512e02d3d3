//! What the coordinators say of the catalogs: they take a changed list while they run, and then ask each catalog for its
//! schemas. The operation waits for that, so that a wrong password is told by the run that brought it.

use starburst_schema::fields::catalogs::CATALOGS;

use super::coordinators::said;
use crate::cluster::api::Plan;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::interrupted;
use crate::cluster::observe::drift;
use crate::cluster::plan::catalogs::are_live;
use crate::cluster::state::ClusterState;
use crate::failure::{Failure, Message};
use crate::ports::{Ports, Progress, Stack, until_cancelled};
use crate::stack::token;
use crate::template::CATALOGS_TAG;
use crate::time::{Millis, Timestamp};

/// How long coordinators are waited for. They look every 10 seconds, and give the workers 10 more.
const LONGEST: Millis = Millis::from_seconds(120);
/// Digits of the list's digest that a node says.
const DIGITS: usize = 8;

/// Waits until the coordinators took the list of catalogs, and tells which catalogs do not answer.
///
/// # Errors
/// A cancellation.
pub async fn wait(
    ports: Ports<'_>,
    inputs: &Inputs,
    plan: &Plan,
    state: &ClusterState,
    stack: &Stack,
) -> Result<(), Failure> {
    let changed = plan.changes.iter().any(|change| change.path.is_within(CATALOGS.path));
    if !changed || !are_live(state, inputs) {
        return Ok(());
    }
    // The secret with the list is never empty.
    let list = format!("{}|", state.derived.get("CatalogFiles").map(String::as_str).unwrap_or_default());
    let taken = &token::sha256(list.as_bytes())[..DIGITS];
    let told = |message: Message| ports.progress.report(Progress::Warning(message));
    let until = Timestamp(ports.clock.now().0 + LONGEST.0);
    loop {
        let Some(said) = until_cancelled(ports, said(ports, stack, CATALOGS_TAG)).await else {
            return Err(interrupted("the run was cancelled while the coordinators took the catalogs"));
        };
        let Some(said) = said else { return Ok(()) };
        if said.without_workers {
            let later =
                ": the cluster has no workers now; the coordinators take the change when the next worker serves";
            ports.progress.report(Progress::Info(Message::of(&CATALOGS).text(later)));
            return Ok(());
        }
        if let Some(problems) = said.problems(taken) {
            if problems.is_empty() {
                ports
                    .progress
                    .report(Progress::Info(Message::new("the coordinators have the catalogs, and all answer")));
            }
            problems.into_iter().for_each(|problem| told(Message::new(problem)));
            return Ok(());
        }
        if ports.clock.now() >= until {
            told(Message::of(&CATALOGS).text(
                ": the coordinators did not say within two minutes that they took the change; their logs say why",
            ));
            return Ok(());
        }
        drift::pause(ports).await?;
    }
}
