//! Compares the nodes that are ready with those that a cluster should have, and finds out why some are missing.

use std::collections::BTreeMap;

use serde::Serialize;
use starburst_schema::{DerivedParameter, NODE_GROUPS, Role};

use super::nodes::{Nodes, role_name};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::rolls;
use crate::cluster::workers::owner::{Owner, scales_to_zero};
use crate::ports::{Group, GroupInstance, Instance, Ports, Stack};
use crate::stack::status::StackStatus;
use crate::template::{BOOT_FAILED_STATUS, DEGRADED_STATUS, READY_STATUS, REMOVING_STATUS, STATUS_TAG};
use crate::time::Millis;

/// Auto Scaling's tag with the group of an instance. EC2 lists a terminated instance for about an hour.
const GROUP_TAG: &str = "aws:autoscaling:groupName";
/// A group needs these processes to replace a node that has failed.
const REPLACING_PROCESSES: [&str; 3] = ["HealthCheck", "ReplaceUnhealthy", "Terminate"];
const BOOTING: [&str; 2] = ["booting", "waiting for the checks"];

/// The nodes of one role.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Availability {
    /// The role, or with a custom template the logical ID of the group.
    pub role: String,
    /// The number of nodes that serve.
    pub ready: u32,
    /// The number that should serve.
    pub wanted: u32,
    /// Why nodes are missing. Empty if they are only starting.
    pub causes: Vec<String>,
    /// Whether the role is down, or does not get its nodes.
    #[serde(skip)]
    is_problem: bool,
}

impl Availability {
    /// Describes the problem, if there is one.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        let Self { role, ready, wanted, causes, .. } = self;
        let why = if causes.is_empty() { "they are starting".to_owned() } else { causes.join("; ") };
        self.is_problem.then(|| format!("{ready} of {wanted} {role} nodes are ready: {why}"))
    }
}

/// A cluster, as far as it was read.
pub struct Cluster<'a> {
    pub ports: Ports<'a>,
    pub stack: &'a Stack,
    /// `None` for a custom template.
    pub inputs: Option<&'a Inputs>,
    pub nodes: &'a Nodes,
}

impl Cluster<'_> {
    /// Returns an entry for each role. Makes one call for each group that lacks instances.
    pub async fn availability(&self) -> Vec<Availability> {
        let mut all = Vec::new();
        let Some(inputs) = self.inputs else {
            for (id, group) in &self.nodes.groups {
                all.push(self.of_group(role_name(id), group, group.desired).await);
            }
            return all;
        };
        for kind in NODE_GROUPS {
            let (configured, is_worker) = (rolls::nodes(kind.role, inputs), kind.role == Role::Worker);
            all.push(match self.serving_group(kind.logical_id) {
                _ if configured == 0 && !is_worker => continue,
                None => self.without_group(kind.name, configured),
                // The stack's parameters do not say whether operators may resize the workers, so only zero counts.
                Some(group) if is_worker && (group.desired > 0 || Owner::of(inputs) != Owner::Program) => {
                    let mut workers = self.of_group(kind.name, group, group.desired).await;
                    if scales_to_zero(inputs) {
                        workers.is_problem = !workers.causes.is_empty();
                    }
                    workers
                }
                Some(group) if self.is_busy() => self.of_group(kind.name, group, group.desired).await,
                Some(group) => self.of_group(kind.name, group, configured).await,
            });
        }
        all
    }

    fn is_busy(&self) -> bool {
        StackStatus::from(self.stack.status.as_str()).is_busy()
    }

    /// During a blue/green update, a role has two groups. This is the one with more ready nodes, or else the newer one.
    fn serving_group(&self, logical_id: &str) -> Option<&Group> {
        let others = self.nodes.other_generation.iter().filter(|(id, _)| id == logical_id).map(|(_, group)| group);
        let groups = others.chain(self.nodes.groups.get(logical_id)).filter(|group| !group.is_deleting);
        groups.max_by_key(|group| self.count_ready(group))
    }

    fn without_group(&self, role: &str, wanted: u32) -> Availability {
        let cause = if StackStatus::from(self.stack.status.as_str()).is_ready() {
            "their Auto Scaling group was deleted; refresh the program, and follow its preview".to_owned()
        } else {
            format!("they have no Auto Scaling group, and the stack is in {}", self.stack.status)
        };
        Availability { role: role.to_owned(), ready: 0, wanted, causes: vec![cause], is_problem: true }
    }

    async fn of_group(&self, role: &str, group: &Group, wanted: u32) -> Availability {
        let ready = self.count_ready(group);
        let causes = if ready < wanted { self.causes(group, wanted).await } else { Vec::new() };
        let is_problem = ready == 0 && wanted > 0 || !causes.is_empty();
        Availability { role: role.to_owned(), ready, wanted, causes, is_problem }
    }

    fn count_ready(&self, group: &Group) -> u32 {
        group.instances.iter().map(|member| u32::from(self.is_ready(member))).sum()
    }

    /// Only the bundled template's nodes report their status.
    fn is_ready(&self, member: &GroupInstance) -> bool {
        let serves =
            |status: &str| [READY_STATUS, REMOVING_STATUS].contains(&status) || status.starts_with(DEGRADED_STATUS);
        let has_reports = self.inputs.is_some() && self.nodes.instances.is_ok();
        member.lifecycle_state == "InService"
            && member.health == "Healthy"
            && (!has_reports || self.nodes.instance(&member.id).and_then(status_of).is_some_and(serves))
    }

    async fn causes(&self, group: &Group, wanted: u32) -> Vec<String> {
        let staying = Vec::from_iter(group.instances.iter().filter(|one| !one.lifecycle_state.starts_with("Terminat")));
        let mut faults: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for member in staying.iter().filter(|member| !self.is_ready(member)) {
            if let Some(fault) = self.fault(member) {
                faults.entry(fault).or_default().push(&member.id);
            }
        }
        let mut causes = Vec::from_iter(faults.iter().map(|(fault, ids)| match ids.len() {
            1 => format!("{}: {fault}", ids[0]),
            count => format!("{} and {} more: {fault}", ids[0], count - 1),
        }));
        if faults.is_empty() {
            causes.extend(self.last_failed_boot(group));
        } else if !self.is_busy() {
            // A rolling update suspends these itself.
            causes.extend(suspension(group, &REPLACING_PROCESSES));
        }
        if group.desired < wanted {
            causes.push(format!("the desired capacity of group {} was set to {}", group.name, group.desired));
        }
        if staying.iter().filter(|member| member.lifecycle_state != "Standby").count() < group.desired as usize {
            causes.extend(match suspension(group, &["Launch"]) {
                None => self.failed_launch(group).await,
                suspended => suspended,
            });
        }
        causes
    }

    /// Returns what is wrong with a node that is not ready; `None` while it starts.
    fn fault(&self, member: &GroupInstance) -> Option<String> {
        let instance = self.nodes.instance(&member.id);
        let age = instance.and_then(|instance| instance.launched).map(|launched| self.ports.clock.now() - launched);
        let is_late = age.zip(self.boot_timeout()).is_some_and(|(age, limit)| age > limit);
        let state = &member.lifecycle_state;
        match instance.and_then(status_of) {
            Some(status) if status.starts_with(BOOT_FAILED_STATUS) => Some(status.to_owned()),
            _ if member.health != "Healthy" => Some("unhealthy".to_owned()),
            _ if state != "InService" && !state.starts_with("Pending") => Some(format!("in the state {state}")),
            Some(status) if status == READY_STATUS || BOOTING.contains(&status) => {
                is_late.then(|| "not ready within the boot timeout".to_owned())
            }
            Some(status) => Some(status.to_owned()),
            None => is_late.then(|| "no report within the boot timeout; see `aws ec2 get-console-output`".to_owned()),
        }
    }

    fn boot_timeout(&self) -> Option<Millis> {
        let text = self.stack.parameters.get(DerivedParameter::BootTimeout.name());
        let seconds = text.and_then(|text| text.strip_prefix("PT")?.strip_suffix('S')?.parse().ok());
        seconds.map(Millis::from_seconds).or_else(|| self.inputs.map(rolls::boot_timeout))
    }

    /// A node whose boot failed is replaced, so most of the time its group only has one that is booting.
    fn last_failed_boot(&self, group: &Group) -> Option<String> {
        let instances = self.nodes.instances.iter().flat_map(BTreeMap::values);
        let own = instances.filter(|instance| instance.tags.get(GROUP_TAG) == Some(&group.name));
        let booted = own.filter_map(|one| Some((one, status_of(one).filter(|status| !BOOTING.contains(status))?)));
        let (newest, status) = booted.max_by_key(|(instance, _)| instance.launched)?;
        status.starts_with(BOOT_FAILED_STATUS).then(|| format!("{}: {status}", newest.id))
    }

    async fn failed_launch(&self, group: &Group) -> Option<String> {
        match self.ports.auto_scaling.last_launch_error(&group.name).await {
            Ok(error) => error.map(|error| format!("the last launch failed: {error}")),
            Err(error) => Some(format!("instances are missing, and {} failed: {}", error.action, error.message)),
        }
    }
}

fn status_of(instance: &Instance) -> Option<&str> {
    instance.tags.get(STATUS_TAG).map(String::as_str)
}

fn suspension(group: &Group, needed: &[&str]) -> Option<String> {
    let suspended = Vec::from_iter(group.suspended.iter().map(String::as_str).filter(|name| needed.contains(name)));
    (!suspended.is_empty()).then(|| {
        format!(
            "their group has suspended {}; run `aws autoscaling resume-processes --auto-scaling-group-name {} \
             --scaling-processes {}`",
            suspended.join(", "),
            group.name,
            suspended.join(" ")
        )
    })
}
