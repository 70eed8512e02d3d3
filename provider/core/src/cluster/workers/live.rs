//! Reads a worker count set by scaling or operators before an update, and preserves it through the update.

use starburst_schema::Role;
use starburst_schema::fields::ec2;

use super::owner::{self, Owner};
use super::{batches, schedule};
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::stack_groups;
use crate::failure::Failure;
use crate::ports::{Group, ParameterValue, Ports, Sizes, Stack, StackRequest};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::time::Millis;

/// A worker group whose size is controlled by scaling or operators before or after an update, or that the program
/// omits.
pub struct Scaled {
    /// The current group, or the group as it was before an operation that an earlier run left in progress.
    pub group: Group,
    /// The owner of the size after the update.
    pub owner: Owner,
    /// The worker count that the update requests; `None` if the program controls it from now on.
    pub wanted: Option<u32>,
    /// The stack's worker count parameter, if it is within the bounds. A rollback resets the group to it.
    pub(super) stored: Option<u32>,
    /// Whether the update changes the bounds. CloudFormation may then set all three sizes.
    moves_bounds: bool,
    /// Whether operators set the group's maximum, before or after the update.
    has_external_maximum: bool,
    /// Whether the update replaces the workers.
    pub replaces_nodes: bool,
    /// Whether a stack operation is in progress.
    busy: bool,
    /// Whether the update replaces the group with that of a new generation.
    pub is_replaced: bool,
}

impl Scaled {
    /// Reads the worker group, in two calls. Returns `None` if the program sets the size both before and after the
    /// update, or if access is denied. `turn` is the maximum time until the update reaches the workers.
    ///
    /// # Errors
    /// An AWS call failed.
    pub async fn read(
        ports: Ports<'_>,
        prior: &Prior,
        inputs: &Inputs,
        plan: &Plan,
        turn: Millis,
    ) -> Result<Option<Self>, Failure> {
        let owner = Owner::of(inputs);
        let is_fixed = owner == Owner::Program && Owner::of(&prior.inputs) == Owner::Program;
        if is_fixed && (inputs.is_written(&ec2::WORKER_COUNT) || plan.template.involves_custom()) {
            return Ok(None);
        }
        let stack = ports.cloud_formation.describe_stack(&prior.id).await.map_err(|error| from_call(&error))?;
        let Some(stack) = stack else { return Ok(None) };
        let Some(group) = stack_groups::workers(ports, &stack).await? else { return Ok(None) };
        let busy = StackStatus::from(stack.status.as_str()).is_busy();
        let known = stored(&stack);
        let left = known.filter(|_| owner == Owner::Operators);
        let group = match prior.private_state.workers_before.filter(|_| prior.has_pending_operation()) {
            Some(sizes) if busy => as_before(group, sizes, !plan.replaces_workers(), left),
            // Restore the bounds only if the template set the current ones. Otherwise operators changed them since.
            Some(Sizes { min, max, .. }) if left == Some(group.min) => Group { min, max, ..group },
            _ => group,
        };
        let stored = known.filter(|workers| owner.within(*workers) == *workers);
        let moves_bounds = owner.range() != Owner::of(&prior.inputs).range();
        let is_sent = plan.replaces_workers() || stored != known || moves_bounds;
        let wanted = (owner != Owner::Program).then(|| {
            // The count is sent at the start. By the time the update reaches the workers, the schedule may have raised
            // the minimum, and EC2 Auto Scaling rejects a smaller count.
            let scheduled = is_sent.then(|| schedule::coming(inputs, ports.clock.now(), turn)).flatten();
            let workers = group.desired.max(scheduled.unwrap_or_default());
            // The checks of a new generation need workers, and it does not scale before it serves.
            if plan.is_blue_green() {
                let awake = if workers == 0 { owner::usual_floor(inputs).unwrap_or_default() } else { workers };
                return owner.within(awake.max(1));
            }
            // The schedule may allow fewer workers than the template does. Such a count is kept but never sent.
            let is_allowed = schedule::floors(inputs).first().is_some_and(|floor| *floor <= workers);
            if is_allowed && workers < owner.within(workers) && stored == known && (workers == 0 || !is_sent) {
                return workers;
            }
            let workers = owner.within(workers);
            // A count that replaces the stack's parameter must be at least 1.
            workers.max(u32::from(stored != known))
        });
        // A program that omits the count keeps the stack's.
        let wanted = if is_fixed { known } else { wanted };
        Ok(Some(Self {
            group,
            owner,
            wanted,
            stored,
            moves_bounds,
            has_external_maximum: [owner, Owner::of(&prior.inputs)].contains(&Owner::Operators),
            replaces_nodes: plan.replaces_workers() || plan.repair_rolls.iter().any(|roll| roll.role == Role::Worker),
            busy,
            is_replaced: plan.is_blue_green(),
        }))
    }

    /// Writes the number of workers into a request with the bundled template.
    pub fn write_into(&self, request: &mut StackRequest, plan: &Plan) {
        let (Some(wanted), Some(parameter)) = (self.wanted, ec2::WORKER_COUNT.parameter) else { return };
        // While the parameter is unchanged, the group keeps its live size. A rolling update ends at the template's
        // size, unless the group is empty.
        let is_sent = plan.replaces_workers() || self.moves_bounds;
        let is_kept = self.group.desired == wanted && !is_sent && self.owner.range().is_some();
        // Switching from a custom template replaces the group.
        let same = self.stored.filter(|_| (wanted == 0 || is_kept) && !plan.template.leaves_custom());
        let size = same.unwrap_or(wanted.max(1)).to_string();
        request.parameters.insert(parameter.name.to_owned(), ParameterValue::Text(size));
    }

    /// Returns the current size if the program's count or a new minimum takes its place.
    #[must_use]
    pub fn size_before_change(&self) -> Option<u32> {
        let now = self.group.desired;
        let is_raised = |wanted| self.moves_bounds && wanted > now && wanted == self.owner.within(now);
        self.wanted.is_none_or(is_raised).then_some(now)
    }

    /// Returns whether [`Self::widened_bounds`] keeps at least one worker in a group that is about to be replaced.
    #[must_use]
    pub fn needs_old_worker(&self) -> bool {
        self.is_replaced && self.owner != Owner::Operators && !self.busy
    }

    /// Returns wider bounds to set before the update, if those set by the schedule or operators would block it.
    /// CloudFormation sends only changed values, and EC2 Auto Scaling rejects inconsistent sizes.
    #[must_use]
    pub fn widened_bounds(&self, inputs: &Inputs) -> Option<Sizes> {
        let now = self.group.sizes();
        let workers = self.wanted.or_else(|| owner::written(inputs)).unwrap_or(1);
        let mut widened = if self.owner == Owner::Operators {
            // The update sends the current size.
            now
        } else if self.needs_old_worker() {
            // The old group loses its scaling policy before its last query, which would then wait in vain for a worker.
            Sizes { min: now.min.max(1), desired: now.desired.max(1), max: now.max.max(1) }
        } else {
            Sizes { desired: now.desired, ..now.around(workers) }
        };
        if self.replaces_nodes && self.has_external_maximum && !self.is_replaced {
            widened.max = widened.max.max(batches::sizes(inputs, workers, false).max);
        }
        (!self.busy && widened != now).then_some(widened)
    }
}

/// Returns the group with its sizes from before the operation in progress. During a rolling update, CloudFormation
/// raises the size and suspends alarms.
///
/// - `joins`: this run may repeat the request that started the operation, which is recognized by its worker count.
/// - `left`: the minimum size that the template sets, if operators control the bounds.
fn as_before(group: Group, Sizes { min, desired, max }: Sizes, joins: bool, left: Option<u32>) -> Group {
    let rolling = group.suspended.iter().any(|process| process == "AlarmNotification");
    let desired = if rolling || joins { desired } else { group.desired };
    match left {
        Some(left) if rolling || left == group.min => Group { min, desired, max, ..group },
        _ => Group { desired, ..group },
    }
}

/// Returns the stack's value of the bundled template's worker count parameter.
pub(super) fn stored(stack: &Stack) -> Option<u32> {
    stack.parameters.get(ec2::WORKER_COUNT.parameter?.name)?.parse().ok()
}
