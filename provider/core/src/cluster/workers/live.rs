//! A worker group whose size scaling or operators chose: read before an update, and kept through it.

use std::collections::BTreeMap;

use starburst_schema::fields::ec2;

use super::owner::{self, Owner};
use super::{batches, schedule};
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::stack_groups;
use crate::failure::Failure;
use crate::ports::{Group, ParameterValue, Ports, Sizes, Stack, StackRequest};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template;
use crate::time::Millis;

/// A worker group whose size scaling or operators set, before an update or after it.
pub struct Scaled {
    /// The group as it is, or as it was before an operation that an earlier run left under way.
    pub group: Group,
    /// Who decides the size after the update.
    pub owner: Owner,
    /// How many workers an update asks for. `None` where the program says it from now on.
    pub wanted: Option<u32>,
    /// The number that the stack has, if the bounds allow it. A rollback sets the group to the stack's number.
    pub(super) stored: Option<u32>,
    /// Whether the update changes the bounds. CloudFormation may then set all three sizes.
    moves_bounds: bool,
    /// Whether an operation on the stack is under way.
    busy: bool,
}

impl Scaled {
    /// Reads the worker group where scaling or operators set its size, or did so far: two calls. `None` where the program owns
    /// the size, and where the group may not be read. `turn`: how long the update takes at most until it changes the workers.
    ///
    /// # Errors
    /// Whatever kept AWS from answering.
    pub async fn read(
        ports: Ports<'_>,
        prior: &Prior,
        inputs: &Inputs,
        plan: &Plan,
        turn: Millis,
    ) -> Result<Option<Self>, Failure> {
        let owner = Owner::of(inputs);
        if owner == Owner::Program && Owner::of(&prior.inputs) == Owner::Program {
            return Ok(None);
        }
        let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
        let Some(stack) = stack else { return Ok(None) };
        let Some(group) = stack_groups::workers(ports, &stack).await? else { return Ok(None) };
        let busy = StackStatus::from(stack.status.as_str()).is_busy();
        let known = stored(&stack);
        let left = known.filter(|_| owner == Owner::Operators);
        let group = match prior.record.workers_before.filter(|_| prior.is_under_way()) {
            Some(sizes) if busy => as_before(group, sizes, !plan.replaces_workers(), left),
            // Bounds that the template did not leave are newer ones of the operators.
            Some(Sizes { min, max, .. }) if left == Some(group.min) => Group { min, max, ..group },
            _ => group,
        };
        let stored = known.filter(|workers| owner.within(*workers) == *workers);
        let moves_bounds = owner.range() != Owner::of(&prior.inputs).range();
        let is_sent = plan.replaces_workers() || stored != known || moves_bounds;
        let wanted = (owner != Owner::Program).then(|| {
            // CloudFormation gets the number at the beginning. By the workers' turn the schedule may have raised the least
            // size, and EC2 Auto Scaling refuses a smaller number.
            let scheduled = is_sent.then(|| schedule::coming(inputs, ports.clock.now(), turn)).flatten();
            let workers = group.desired.max(scheduled.unwrap_or_default());
            // The schedule may allow fewer than the template does. Such a number stays, and is never sent.
            let is_allowed = schedule::floors(inputs).first().is_some_and(|floor| *floor <= workers);
            if is_allowed && workers < owner.within(workers) && stored == known && (workers == 0 || !is_sent) {
                return workers;
            }
            let workers = owner.within(workers);
            // No parameter says that there is no worker.
            workers.max(u32::from(stored != known))
        });
        Ok(Some(Self { group, owner, wanted, stored, moves_bounds, busy }))
    }

    /// Raises the largest size among the derived parameters, so that the wanted workers can be replaced.
    pub fn raise_maximum(&self, inputs: &Inputs, derived: &mut BTreeMap<String, String>) {
        let Some(wanted) = self.wanted else { return };
        let room = batches::of(inputs, wanted, false).max;
        let written = derived.get(template::WORKER_MAXIMUM).and_then(|text| text.parse().ok());
        derived.insert(template::WORKER_MAXIMUM.to_owned(), written.unwrap_or(room).max(room).to_string());
    }

    /// Writes the number of workers into a request with the bundled template.
    pub fn write_into(&self, request: &mut StackRequest, plan: &Plan) {
        let (Some(wanted), Some(parameter)) = (self.wanted, ec2::WORKER_COUNT.parameter) else { return };
        // As long as the template says the same as before, the group keeps the size that it has by then. A rolling update ends with
        // the template's, unless there is no worker.
        let is_sent = plan.replaces_workers() || self.moves_bounds;
        let is_kept = self.group.desired == wanted && !is_sent && self.owner.range().is_some();
        // The group of a custom template makes way for another one.
        let same = self.stored.filter(|_| (wanted == 0 || is_kept) && !plan.template.leaves_custom());
        let size = same.unwrap_or(wanted.max(1)).to_string();
        request.parameters.insert(parameter.name.to_owned(), ParameterValue::Text(size));
    }

    /// Returns the bounds that the group needs before the update, if those of the schedule or of operators are in its way.
    /// CloudFormation sends what changed alone, and EC2 Auto Scaling refuses sizes that contradict each other.
    #[must_use]
    pub fn room(&self, inputs: &Inputs) -> Option<Sizes> {
        let now = self.group.sizes();
        let workers = self.wanted.or_else(|| owner::written(inputs)).unwrap_or(1);
        let room = Sizes { desired: now.desired, ..now.around(workers) };
        // Of operators' groups an update sends the size that they have.
        (!self.busy && self.owner != Owner::Operators && room != now).then_some(room)
    }
}

/// Returns the group with the sizes from before an operation that is under way. For the time of a rolling update CloudFormation
/// raises the size and suspends alarms. `joins`: this run may ask for the same as the one that began the operation, which is
/// recognised by the number that it sent. `left`: the least size that the template leaves, where the bounds are the operators'.
fn as_before(group: Group, Sizes { min, desired, max }: Sizes, joins: bool, left: Option<u32>) -> Group {
    let rolling = group.suspended.iter().any(|process| process == "AlarmNotification");
    let desired = if rolling || joins { desired } else { group.desired };
    match left {
        Some(left) if rolling || left == group.min => Group { min, desired, max, ..group },
        _ => Group { desired, ..group },
    }
}

/// Returns the number of workers that the bundled template has from the stack.
pub(super) fn stored(stack: &Stack) -> Option<u32> {
    stack.parameters.get(ec2::WORKER_COUNT.parameter?.name)?.parse().ok()
}
