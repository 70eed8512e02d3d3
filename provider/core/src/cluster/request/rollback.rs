//! Keeps a rollback as gentle as its update.
//!
//! CloudFormation rolls back with the sizes and update policies from before the update (template reference, UpdatePolicy
//! attribute). Those can be from a restart, which keeps no node in service, or from when scaling had fewer workers. They
//! can also need more addresses than the update's smaller batches. So a separate update sets them first.

use std::collections::BTreeMap;

use starburst_schema::fields::{ec2, stack};
use starburst_schema::{DerivedParameter as Parameter, Role};

use crate::cluster::api::{NoteTopic, Notes, Plan, Prior, Roll};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::observe::live_stack::LiveStack;
use crate::cluster::plan::rolling_update::{Group, RollSchedule};
use crate::cluster::plan::rolls;
use crate::cluster::workers::owner::Owner;
use crate::failure::Message;
use crate::ports::{ParameterValue, StackRequest};
use crate::stack::token;
use crate::template::{self, WORKERS};

/// Starts the options revision of that update. A change of update policies alone would not count as one.
const MARK: &str = "rollback-";

/// Returns an options revision without the prefix of such an update.
#[must_use]
pub fn unmarked(revision: &str) -> &str {
    revision.strip_prefix(MARK).and_then(|rest| rest.split_once('-')).map_or(revision, |(_, original)| original)
}

/// What the rollback of an update needs.
#[derive(Default)]
pub struct Rollback {
    /// The parameters to change first; empty if the stack's are as gentle.
    pub parameters: BTreeMap<String, String>,
    /// Says that, and warns where it is not enough.
    pub notes: Notes,
}

impl Rollback {
    /// Compares the plan's rolling updates with the stack's settings.
    #[must_use]
    pub fn of(prior: &Prior, inputs: &Inputs, plan: &Plan, live: &LiveStack, request: &StackRequest) -> Self {
        let mut rollback = Self::default();
        let is_known = plan.template.versions().is_some_and(|(version, _)| version <= template::VERSION);
        if !is_known || !live.status().is_ready() || inputs.is(&stack::ON_FAILURE, "keep") || plan.is_blue_green() {
            return rollback;
        }
        let has_own_batches = [&ec2::ROLLING_UPDATE_MAX_BATCH_SIZE, &ec2::ROLLING_UPDATE_MIN_IN_SERVICE]
            .iter()
            .any(|field| inputs.is_written(field));
        let max_extra_nodes = has_own_batches.then(|| rolls::extra_workers(plan));
        for roll in plan.rolls.iter().filter(|roll| roll.floor > 0) {
            let nodes = if roll.role == Role::Worker { "workers" } else { "coordinators" };
            let warning = match rollback.keep_in_service(roll, max_extra_nodes, live) {
                Some(kept) if kept < roll.floor => {
                    format!("a rollback restores the old size first, so it keeps only {kept} {nodes} in service")
                }
                _ => continue,
            };
            rollback.notes.add(NoteTopic::Rollback, [Message::new(warning)]);
        }
        if plan.replaces_nodes() && rolls::boot_timeout(inputs) > rolls::boot_timeout(&prior.inputs) {
            for name in [Parameter::BootTimeout, Parameter::CoordinatorsPause].map(Parameter::name) {
                if let Some(ParameterValue::Text(timeout)) = request.parameters.get(name) {
                    rollback.parameters.insert(name.to_owned(), timeout.clone());
                }
            }
        }
        rollback.parameters.retain(|name, value| live.stack.parameters.get(name).is_some_and(|old| old != value));
        if !rollback.parameters.is_empty() {
            let revision = Parameter::OptionsRevision.name();
            let old = live.stack.parameters.get(revision).map_or("", String::as_str);
            let marked = format!("{MARK}{:.8}-{}", token::digest(&[old.as_bytes()]), unmarked(old));
            rollback.parameters.insert(revision.to_owned(), marked);
            let note = "a short update of the stack comes first, so that a rollback would be as gentle as this update";
            rollback.notes.add(NoteTopic::Effects, [Message::new(note)]);
        }
        rollback
    }

    /// Sets the parameters of one group if needed. Returns how many of its nodes a rollback then keeps in service.
    fn keep_in_service(&mut self, roll: &Roll, max_extra_nodes: Option<u32>, live: &LiveStack) -> Option<u32> {
        let deployed = inputs_of(&live.stack);
        let number = |parameter: Parameter| live.stack.parameters.get(parameter.name())?.parse::<u32>().ok();
        let (size, range) = (rolls::nodes(roll.role, &deployed), Owner::of(&deployed).range());
        let (in_service, batch, max) = match roll.role {
            Role::Worker => {
                let max = range.map(|range| range.most).or_else(|| number(Parameter::WorkersMaximum))?;
                (Parameter::WorkersMinInService, Parameter::WorkersBatchSize, max)
            }
            _ => (Parameter::CoordinatorsMinInService, Parameter::CoordinatorsBatchSize, size),
        };
        let mut group =
            Group { obsolete: size, desired: size, max, in_service: number(in_service)?, batch: number(batch)? };
        let kept = |group: Group| RollSchedule::of(group).lowest.min(group.desired);
        if kept(group) >= roll.floor
            && max_extra_nodes.is_none_or(|most| RollSchedule::of(group).largest - size <= most)
        {
            return Some(roll.floor);
        }
        let mut set = |name: &str, value: u32| self.parameters.insert(name.to_owned(), value.to_string());
        let mut floor = roll.floor;
        if let Some(workers) = live.group(WORKERS).filter(|_| roll.role == Role::Worker) {
            // A schedule can add workers during the update.
            floor = floor.min(workers.desired);
            if size < floor {
                group.desired = Owner::of(&deployed).within(workers.desired);
                set(ec2::WORKER_COUNT.parameter?.name, group.desired);
            }
            if range.is_none() && max <= group.desired {
                group.max = group.desired + roll.batch_size;
                set(Parameter::WorkersMaximum.name(), group.max);
            }
        }
        group.obsolete = group.desired;
        group.in_service = floor.min(group.max.saturating_sub(1));
        group.batch = roll.batch_size;
        set(in_service.name(), group.in_service);
        set(batch.name(), group.batch);
        Some(if kept(group) >= floor { roll.floor } else { kept(group) })
    }
}
