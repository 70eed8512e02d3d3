//! What an update changes beside the stack. CloudFormation's rollback knows nothing of it, so each change goes on a list
//! with its undo.

use super::{groups, left_versions};
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::interruption::or_warn;
use crate::cluster::request::{self};
use crate::cluster::workers::after_update::Lost;
use crate::cluster::workers::live::Scaled;
use crate::failure::Failure;
use crate::ports::{Group, Ports, until_cancelled};
use crate::stack::diagnosis::call_failure::from_call;

/// The ends of an update after which the client's state keeps the old inputs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// CloudFormation began no update.
    NotBegun,
    /// CloudFormation rolled the update back.
    RolledBack,
}

/// One change, with what its undo needs.
enum Change<'a> {
    /// The bounds of this worker group were widened.
    Room(&'a Group),
    /// The stack got the new policy.
    Policy,
    /// CloudFormation adds launch template versions after these.
    Versions(left_versions::Newest),
    /// CloudFormation resizes groups, also this one whose size others had set.
    Sizes(Option<&'a Group>),
}

/// The changes of one update, oldest first.
pub struct Beside<'a> {
    ports: Ports<'a>,
    prior: &'a Prior,
    changes: Vec<Change<'a>>,
}

impl<'a> Beside<'a> {
    /// Makes the changes that must come before the update of the stack.
    ///
    /// # Errors
    /// AWS refused one. Those before it are undone.
    pub async fn prepare(
        ports: Ports<'a>,
        prior: &'a Prior,
        inputs: &Inputs,
        scaled: Option<&'a Scaled>,
        versions: left_versions::Newest,
    ) -> Result<Self, Failure> {
        let mut beside = Self { ports, prior, changes: Vec::new() };
        if let Err(failure) = beside.change(inputs, scaled).await {
            beside.undo(End::NotBegun).await;
            return Err(failure);
        }
        beside.changes.extend([Change::Versions(versions), Change::Sizes(scaled.map(|scaled| &scaled.group))]);
        Ok(beside)
    }

    async fn change(&mut self, inputs: &Inputs, scaled: Option<&'a Scaled>) -> Result<(), Failure> {
        if let Some(scaled) = scaled
            && let Some(room) = scaled.room(inputs)
        {
            groups::resize(self.ports, &scaled.group, room).await?;
            self.changes.push(Change::Room(&scaled.group));
        }
        // An update is judged by the policy that the stack has when it begins.
        let former = request::policy(&self.prior.inputs, None);
        let policy = request::policy(inputs, Some(&self.prior.inputs));
        if let Some(policy) = policy.filter(|policy| former.as_ref() != Some(policy)) {
            self.set_policy(&policy).await?;
            self.changes.push(Change::Policy);
        }
        Ok(())
    }

    /// Undoes the changes, newest first. One that fails is a warning, and the others go on.
    pub async fn undo(&self, end: End) {
        let Self { ports, prior, .. } = *self;
        for change in self.changes.iter().rev() {
            match (change, end) {
                (Change::Sizes(workers), End::RolledBack) => self.restore_groups(*workers).await,
                (Change::Versions(before), End::RolledBack) => {
                    until_cancelled(ports, left_versions::delete(ports, prior, before)).await;
                }
                (Change::Policy, _) => {
                    let policy = request::policy(&prior.inputs, None).unwrap_or_else(|| request::ALLOW_ALL.to_owned());
                    let stays = "the stack keeps the new stack policy, although the update failed";
                    or_warn(ports, stays, self.set_policy(&policy)).await;
                }
                (Change::Room(group), End::NotBegun) => {
                    groups::give_back(ports, &prior.id, &group.name, Lost::All(group.sizes())).await;
                }
                // The undo of the sizes has set the bounds too.
                (Change::Room(_), End::RolledBack) => {}
                (Change::Sizes(_) | Change::Versions(_), End::NotBegun) => {}
            }
        }
    }

    async fn set_policy(&self, policy: &str) -> Result<(), Failure> {
        self.ports.cloud_formation.set_stack_policy(&self.prior.id, policy).await.map_err(|error| from_call(&error))
    }

    async fn restore_groups(&self, workers: Option<&Group>) {
        let Self { ports, prior, .. } = *self;
        let lost = workers.map(|group| (group.name.as_str(), Lost::All(group.sizes())));
        let restored = async {
            let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
            let Some(stack) = stack else { return Ok(()) };
            groups::set(ports, &prior.inputs, prior.record.template_version, &stack, lost).await
        };
        let is_restored =
            or_warn(ports, "sizes and tags of the groups could not be restored after the rollback", restored).await;
        // The workers must not lose their number because another call failed.
        if let Some((name, lost)) = lost.filter(|_| !is_restored) {
            groups::give_back(ports, &prior.id, name, lost).await;
        }
    }
}
