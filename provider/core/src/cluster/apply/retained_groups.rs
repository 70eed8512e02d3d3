//! Waits until only one generation of nodes is left. CloudFormation retains the old groups after a blue/green update,
//! and the new ones after its rollback. The active coordinator deletes them too, so a killed run leaves nothing behind.

use std::collections::BTreeMap;

use starburst_schema::codes::stack::GROUPS_LEFT;
use starburst_schema::fields::stack::ON_CONFLICT;

use crate::cluster::Inputs;
use crate::cluster::api::node_times::SLOW_HANDOVER;
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::generation;
use crate::cluster::live::interruption::{interrupted, or_warn};
use crate::cluster::live::stack_groups;
use crate::cluster::plan::rolls;
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::ports::{CallError, CallResult, Group, Ports, Progress, Stack, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template::{COORDINATORS, READY_STATUS, REMOVING_STATUS, STATUS_TAG};
use crate::time::{Millis, Timestamp};

/// Each poll makes two calls.
const POLL_INTERVAL: Millis = Millis::from_seconds(10);

/// Finishes an earlier blue/green update, if this update needs its slots or would disturb its handover.
///
/// # Errors
/// The wait timed out, or an AWS call failed.
pub async fn before_update(
    ports: Ports<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &Plan,
    deadline: Option<Timestamp>,
) -> Result<(), Failure> {
    let known = prior.generation();
    if !plan.is_blue_green() && !is_in_use(prior) {
        return Ok(());
    }
    // The stack engine joins this update if it is running already, and handles the operations of others.
    let is_known = |stack: &Stack| generation::number(&stack.parameters) <= known;
    let may_wait = prior.has_pending_operation() || inputs.is(&ON_CONFLICT, "wait");
    let is_earlier_step =
        |stack: &Stack| status(stack).is_rollback() || may_wait && plan.replaces_nodes() && is_known(stack);
    let Some(stack) = idle_stack(ports, prior, deadline, is_earlier_step).await?.filter(is_known) else {
        return Ok(());
    };
    // With the strategy `rolling`, users can repair a generation that never became ready.
    let waits_for_handover = plan.replaces_nodes() && generation::is_enabled(inputs);
    let older = if waits_for_handover { Older::Serving } else { Older::Ignored };
    Removal::new(ports, &stack, older).run(&prior.inputs, deadline).await
}

/// Follows the handover after a successful update.
///
/// # Errors
/// The run was canceled, the wait timed out, or an AWS call failed.
pub async fn after_update(
    ports: Ports<'_>,
    inputs: &Inputs,
    stack: &Stack,
    deadline: Option<Timestamp>,
) -> Result<(), Failure> {
    until_cancelled(ports, Removal::new(ports, stack, Older::Serving).run(inputs, deadline)).await.unwrap_or_else(
        || {
            Err(interrupted(
                "the run was cancelled after the stack was updated; the nodes finish the handover by themselves",
            ))
        },
    )
}

/// Deletes the groups of a generation that was rolled back. A failure is a warning.
pub async fn after_rollback(ports: Ports<'_>, prior: &Prior) {
    let removed = async {
        let Some(stack) = idle_stack(ports, prior, None, |_| false).await? else { return Ok(()) };
        Removal::new(ports, &stack, Older::Ignored).run(&prior.inputs, None).await
    };
    or_warn(ports, "the new nodes may still be running", removed).await;
}

/// Deletes retained groups at once. Their nodes would keep the stack from deleting its interfaces and security groups.
///
/// # Errors
/// The wait timed out, or an AWS call failed.
pub async fn before_delete(ports: Ports<'_>, prior: &Prior, deadline: Timestamp) -> Result<(), Failure> {
    if prior.private_state.template_version == 0 {
        return Ok(());
    }
    let may_retain = |stack: &Stack| generation::has_green_slots(&stack.parameters);
    let is_updating = |stack: &Stack| may_retain(stack) && stack.status.starts_with("UPDATE");
    match idle_stack(ports, prior, Some(deadline), is_updating).await {
        Ok(Some(stack)) if may_retain(&stack) && !stack.termination_protection => {
            Removal::new(ports, &stack, Older::Unused).run(&prior.inputs, Some(deadline)).await
        }
        Err(failure) if failure.kind == FailureKind::TimedOut || is_in_use(prior) => Err(failure),
        // The stack engine reads the stack again, and reports why it cannot.
        _ => Ok(()),
    }
}

fn is_in_use(prior: &Prior) -> bool {
    generation::is_enabled(&prior.inputs) || prior.generation() > 0
}

fn status(stack: &Stack) -> StackStatus {
    StackStatus::from(stack.status.as_str())
}

/// Returns the stack once no operation runs; `None` if it is gone, or busy with one that `waits_for` rejects.
async fn idle_stack(
    ports: Ports<'_>,
    prior: &Prior,
    deadline: Option<Timestamp>,
    waits_for: impl Fn(&Stack) -> bool,
) -> Result<Option<Stack>, Failure> {
    let until = deadline.unwrap_or(ports.clock.now() + rolls::blue_green_duration(&prior.inputs).at_most);
    loop {
        let read = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
        let Some(stack) = read.as_ref().filter(|stack| status(stack).is_busy()) else { return Ok(read) };
        if !waits_for(stack) {
            return Ok(None);
        }
        let state = format!("stack {} is in {}", stack.name, stack.status);
        if ports.clock.now() >= until {
            return Err(timed_out(state));
        }
        ports.progress.report(Progress::Status(Message::new(format!("waiting for an earlier update: {state}"))));
        ports.clock.sleep_until(ports.clock.now() + POLL_INTERVAL).await;
    }
}

fn timed_out(summary: String) -> Failure {
    let hint = Message::new("to keep waiting, run ").command(Advice::Apply);
    Failure::new(FailureKind::TimedOut, &GROUPS_LEFT, Message::new(summary)).hint(hint)
}

/// How a removal treats the generation before the stack's. A newer one was rolled back, and is always deleted.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Older {
    Ignored,
    /// It is deleted after its handover.
    Serving,
    Unused,
}

struct Removal<'a> {
    ports: Ports<'a>,
    stack: &'a Stack,
    older: Older,
    /// The last line about each node and group.
    reported: BTreeMap<String, String>,
    /// A failed call does not end the wait, because the nodes may delete the groups.
    last_error: Option<String>,
}

impl<'a> Removal<'a> {
    const fn new(ports: Ports<'a>, stack: &'a Stack, older: Older) -> Self {
        Self { ports, stack, older, reported: BTreeMap::new(), last_error: None }
    }

    async fn run(mut self, inputs: &Inputs, deadline: Option<Timestamp>) -> Result<(), Failure> {
        let clock = self.ports.clock;
        let until = deadline.unwrap_or(clock.now() + rolls::drain_timeout(inputs) + SLOW_HANDOVER);
        loop {
            match (self.poll().await, clock.now() >= until) {
                (Ok(left), _) if left.is_empty() => return Ok(()),
                (Ok(left), true) => {
                    let why = self.last_error.map(|error| format!("; {error}")).unwrap_or_default();
                    return Err(timed_out(format!("these groups still exist: {}{why}", left.join(", "))));
                }
                (Err(error), is_late) if is_late || !error.kind.is_transient() => return Err(from_call(&error)),
                _ => clock.sleep_until(clock.now() + POLL_INTERVAL).await,
            }
        }
    }

    /// Deletes the retained groups that no query needs, and returns the names of all that exist.
    async fn poll(&mut self) -> CallResult<Vec<String>> {
        let current = generation::number(&self.stack.parameters);
        let groups = self.ports.auto_scaling.stack_groups(&self.stack.id).await?;
        let mut retained = stack_groups::retained(self.stack, &groups);
        let is_newer = |group: &Group| generation::of_group(group) > current;
        // A newer group can also belong to an update that somebody has started since.
        if retained.iter().any(|group| is_newer(group)) {
            let now = self.ports.cloud_formation.describe_stack(&self.stack.id).await?;
            if now.is_none_or(|now| status(&now).is_busy() || generation::number(&now.parameters) != current) {
                retained.retain(|group| !is_newer(group));
            }
        }
        retained.retain(|group| is_newer(group) || self.older != Older::Ignored);
        if self.older == Older::Serving && retained.iter().any(|group| !is_newer(group) && !group.is_deleting) {
            self.report(Progress::Info, "handover", "waiting for the old nodes to finish their queries");
            if let Err(error) = self.read_coordinators(&groups, current).await {
                self.warn("coordinators", &error);
            }
        }
        for group in &retained {
            let subject = format!("group {}", group.name);
            if group.is_deleting {
                self.report(Progress::Info, &subject, "deleting");
            } else if (self.older == Older::Unused || is_newer(group))
                && let Err(error) = self.ports.auto_scaling.delete_group(&group.name).await
            {
                self.warn(&subject, &error);
            }
        }
        Ok(retained.iter().map(|group| group.name.clone()).collect())
    }

    /// Shows the status of the coordinators, and notes whether a new one has taken over.
    async fn read_coordinators(&mut self, groups: &[Group], current: u32) -> CallResult<()> {
        let of_coordinators =
            groups.iter().filter(|group| stack_groups::logical_id(&self.stack.id, group) == Some(COORDINATORS));
        let is_new: BTreeMap<String, bool> = of_coordinators
            .flat_map(|group| {
                group.instances.iter().map(|node| (node.id.clone(), generation::of_group(group) == current))
            })
            .collect();
        let tags =
            self.ports.compute.tags_of(&Vec::from_iter(is_new.keys().cloned()), &[STATUS_TAG.to_owned()]).await?;
        for (id, is_new) in is_new {
            let Some(text) = tags.get(&id).and_then(|tags| tags.get(STATUS_TAG)) else { continue };
            if is_new && text == REMOVING_STATUS {
                self.older = Older::Unused;
            }
            let kind = match text.as_str() {
                READY_STATUS => continue,
                text if text.starts_with("draining") => Progress::Status,
                text if text.starts_with("not drained") => Progress::Warning,
                _ => Progress::Info,
            };
            // Anyone who can tag the instance controls this text.
            let text = text.replace(char::is_control, " ");
            self.report(kind, &format!("{} coordinator {id}", if is_new { "new" } else { "old" }), &text);
        }
        Ok(())
    }

    fn warn(&mut self, subject: &str, error: &CallError) {
        let text = format!("{} failed with {}", error.action, error.code);
        self.report(Progress::Warning, subject, &text);
        self.last_error = Some(text);
    }

    fn report(&mut self, kind: fn(Message) -> Progress, subject: &str, text: &str) {
        if self.reported.insert(subject.to_owned(), text.to_owned()).as_deref() != Some(text) {
            self.ports.progress.report(kind(Message::new(format!("{subject}: {text}"))));
        }
    }
}
