//! An undo log for the side effects of an update that CloudFormation's rollback does not revert.

use super::{groups, leftover_versions};
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::interruption::or_warn;
use crate::cluster::request::{self};
use crate::cluster::workers::after_update::SizesToRestore;
use crate::cluster::workers::live::Scaled;
use crate::failure::Failure;
use crate::ports::{Group, Ports, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;

/// Update outcomes after which the client's state keeps the old inputs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// CloudFormation did not start the update.
    NotStarted,
    /// CloudFormation rolled the update back.
    RolledBack,
}

/// One change, with the data needed to undo it.
enum Change<'a> {
    /// The bounds of this worker group were widened.
    WidenedBounds(&'a Group),
    /// The stack got a new policy instead of this one.
    Policy(String),
    /// CloudFormation adds launch template versions after these.
    Versions(leftover_versions::Newest),
    /// CloudFormation resizes groups. Contains the worker group if scaling or operators had set its size.
    Sizes(Option<&'a Group>),
}

/// The changes of one update, oldest first.
pub struct UndoLog<'a> {
    ports: Ports<'a>,
    prior: &'a Prior,
    changes: Vec<Change<'a>>,
    has_first_update: bool,
}

impl<'a> UndoLog<'a> {
    /// Makes the changes that must come before the update of the stack.
    ///
    /// # Errors
    /// AWS rejected a change. The earlier changes are undone.
    pub async fn prepare(
        ports: Ports<'a>,
        prior: &'a Prior,
        inputs: &Inputs,
        scaled: Option<&'a Scaled>,
        versions: leftover_versions::Newest,
    ) -> Result<Self, Failure> {
        let mut undo_log = Self { ports, prior, changes: Vec::new(), has_first_update: false };
        if let Err(failure) = undo_log.change(inputs, scaled).await {
            undo_log.undo(End::NotStarted).await;
            return Err(failure);
        }
        undo_log.changes.extend([Change::Versions(versions), Change::Sizes(scaled.map(|scaled| &scaled.group))]);
        Ok(undo_log)
    }

    async fn change(&mut self, inputs: &Inputs, scaled: Option<&'a Scaled>) -> Result<(), Failure> {
        if let Some(scaled) = scaled
            && let Some(widened_bounds) = scaled.widened_bounds(inputs)
        {
            groups::resize(self.ports, &scaled.group, widened_bounds).await?;
            self.changes.push(Change::WidenedBounds(&scaled.group));
        }
        // CloudFormation enforces the policy that the stack has when the update starts.
        let former = request::policy(&self.prior.inputs, None);
        let policy = request::policy(inputs, Some(&self.prior.inputs));
        if let Some(policy) = policy.filter(|policy| former.as_ref() != Some(policy)) {
            // An imported stack can have a policy that no input shows.
            let former = match former {
                None => self.ports.cloud_formation.stack_policy(&self.prior.id).await.ok().flatten(),
                known => known,
            };
            self.set_policy(&policy).await?;
            self.changes.push(Change::Policy(former.unwrap_or_else(|| request::ALLOW_ALL.to_owned())));
        }
        Ok(())
    }

    /// Records a smaller update ahead of the main one. It can set the workers' bounds.
    pub fn note_first_update(&mut self) {
        self.has_first_update = true;
    }

    /// Undoes the changes, newest first. A failure is a warning and does not stop the remaining steps.
    pub async fn undo(&self, end: End) {
        let Self { ports, prior, .. } = *self;
        for change in self.changes.iter().rev() {
            match (change, end) {
                (Change::Sizes(workers), End::RolledBack) => self.restore_groups(*workers).await,
                (Change::Versions(before), End::RolledBack) => {
                    until_cancelled(ports, leftover_versions::delete(ports, prior, before)).await;
                }
                (Change::Policy(policy), _) => {
                    let stays = "the stack keeps the new stack policy, although the update failed";
                    or_warn(ports, stays, self.set_policy(policy)).await;
                }
                (Change::Sizes(Some(group)), End::NotStarted) if self.has_first_update => {
                    groups::restore_sizes(ports, &prior.id, &group.name, SizesToRestore::All(group.sizes())).await;
                }
                (Change::WidenedBounds(group), End::NotStarted) => {
                    groups::restore_sizes(ports, &prior.id, &group.name, SizesToRestore::All(group.sizes())).await;
                }
                // Undoing `Sizes` has already restored the bounds.
                (Change::WidenedBounds(_), End::RolledBack) => {}
                (Change::Sizes(_) | Change::Versions(_), End::NotStarted) => {}
            }
        }
    }

    async fn set_policy(&self, policy: &str) -> Result<(), Failure> {
        self.ports.cloud_formation.set_stack_policy(&self.prior.id, policy).await.map_err(|error| from_call(&error))
    }

    async fn restore_groups(&self, workers: Option<&Group>) {
        let Self { ports, prior, .. } = *self;
        let to_restore = workers.map(|group| (group.name.as_str(), SizesToRestore::All(group.sizes())));
        let restored = async {
            let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
            let Some(stack) = stack else { return Ok(()) };
            groups::set(ports, &prior.inputs, prior.private_state.template_version, &stack, to_restore).await
        };
        let is_restored =
            or_warn(ports, "sizes and tags of the groups could not be restored after the rollback", restored).await;
        // Restore the worker count even if an unrelated call failed.
        if let Some((name, to_restore)) = to_restore.filter(|_| !is_restored) {
            groups::restore_sizes(ports, &prior.id, name, to_restore).await;
        }
    }
}
