//! Sends a checked update, after the smaller one that it may need first. If the stack is busy with another operation,
//! the request is compared with the stack again once that has ended.

use std::borrow::Cow;
use std::collections::BTreeMap;

use starburst_schema::fields::ec2::ROLLING_UPDATE_STRATEGY;

use super::undo_log::UndoLog;
use super::{old_worker, stack_is_gone};
use crate::cluster::api::{Plan, Prior};
use crate::cluster::guard;
use crate::cluster::inputs::generation::{self, BLUE_GREEN};
use crate::cluster::live::interruption::{interrupted, unless_cancelled};
use crate::cluster::observe::live_stack::LiveStack;
use crate::cluster::plan::blue_green;
use crate::cluster::request::builder::RequestBuilder;
use crate::cluster::request::deployed;
use crate::cluster::request::rollback::Rollback;
use crate::failure::{Failure, Message};
use crate::ports::{Progress, until_cancelled};
use crate::stack::diagnosis::failures;
use crate::stack::{self, ChangeSetUse, OnConflict, Operation, Outcome, StopWhenReady};

/// The number of other operations that one update waits for.
const MAX_WAITS: usize = 20;

/// Runs the operation. Its timeout covers all steps.
///
/// # Errors
/// The request was not sent. The client's state needs no record of that.
pub async fn update(
    update: RequestBuilder<'_>,
    main: Operation,
    undo_log: &mut UndoLog<'_>,
) -> Result<Outcome, Failure> {
    let RequestBuilder { context, inputs, plan, facts, .. } = update;
    let ports = context.ports;
    let (Some(prior), Some(live), Some(request)) = (update.prior, &facts.live, &main.request) else {
        return Ok(stack::run(ports, main).await);
    };
    let (mut live, mut operation) = (Cow::Borrowed(live), main.clone());
    let deadline = ports.clock.now() + main.timeout;
    if let Some(scaled) = update.scaled.filter(|scaled| scaled.needs_old_worker()) {
        let booted = until_cancelled(ports, old_worker::wait(ports, prior, &scaled.group.name, deadline)).await;
        booted.ok_or_else(|| interrupted("the run was cancelled while a worker booted; the stack was not changed"))?;
        operation.timeout = deadline - ports.clock.now();
    }
    for _ in 0..MAX_WAITS {
        let (purpose, changed) = match green_slots(prior, plan, &live) {
            Some(changed) => ("adding interfaces and volumes for the new coordinators", changed),
            None => {
                ("preparing the stack for a rollback", Rollback::of(prior, inputs, plan, &live, request).parameters)
            }
        };
        if !changed.is_empty() {
            ports.progress.report(Progress::Info(Message::new(purpose)));
            let first = deployed::with_parameters(ports, prior, &live.stack, request.clone(), changed).await?;
            undo_log.note_first_update();
            // After waiting for another operation, the copied values could be outdated.
            let first = Operation {
                request: Some(first),
                prepares: true,
                change_set: ChangeSetUse::No,
                on_conflict: OnConflict::Fail,
                counters: [].into(),
                early_scale_in: None,
                termination_protection: None,
                timeout: operation.timeout,
                ..main.clone()
            };
            stack::run(ports, first).await.failure().cloned().map_or(Ok(()), Err)?;
            operation.timeout = deadline - ports.clock.now();
        }
        let is_busy = live.status().is_busy();
        operation.stops_when_ready = if is_busy { StopWhenReady::Always } else { StopWhenReady::AfterWaiting };
        match stack::run(ports, operation.clone()).await {
            Outcome::Ready => {}
            outcome => return Ok(outcome),
        }
        live = Cow::Owned(unless_cancelled(ports, LiveStack::read(ports, &prior.id)).await?.ok_or_else(stack_is_gone)?);
        unless_cancelled(ports, guard::request::admit(update, &live, request)).await?;
        operation.timeout = deadline - ports.clock.now();
    }
    Err(failures::conflict(&main, &live.status()))
}

/// Returns the parameter that adds the second set of slots before a cluster's first blue/green update. That takes its
/// own update, because a rollback could not delete slots that the retained new coordinators have attached.
fn green_slots(prior: &Prior, plan: &Plan, live: &LiveStack) -> Option<BTreeMap<String, String>> {
    let parameters = &live.stack.parameters;
    // If an earlier run has started to add them, the same request joins that update.
    let may_lack_them = !generation::has_green_slots(parameters) || live.status().is_busy();
    let is_needed = blue_green::adds_slots(prior, plan) || plan.is_blue_green() && may_lack_them;
    let strategy = ROLLING_UPDATE_STRATEGY.parameter.filter(|_| is_needed && generation::number(parameters) == 0)?;
    Some([(strategy.name.to_owned(), BLUE_GREEN.to_owned())].into())
}
