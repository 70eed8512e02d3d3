//! Reads the groups and instances of a cluster.

use std::collections::BTreeMap;

use futures_util::future::join;
use serde::Serialize;
use starburst_schema::NODE_GROUPS;

use crate::cluster::live::stack_groups;
use crate::ports::{CallErrorKind, CallResult, Group, GroupInstance, Instance, Ports, Stack};
use crate::template::STATUS_TAG;
use crate::time::Timestamp;

/// One instance of a cluster.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Node {
    /// Instance ID.
    pub id: String,
    /// Its role, or with a custom template the logical ID of its group.
    pub role: String,
    /// Instance type.
    pub instance_type: String,
    /// Lifecycle state in its Auto Scaling group.
    pub state: String,
    /// Health in that group.
    pub health: String,
    /// Time since its launch.
    pub age_seconds: Option<u64>,
    /// The node's own report, such as `ready` or the progress of its drain.
    pub status: Option<String>,
}

/// The groups of a stack, and what their instances report.
pub struct Nodes {
    /// By logical ID.
    pub groups: BTreeMap<String, Group>,
    /// The second set of groups during a blue/green update, with their logical IDs.
    pub other_generation: Vec<(String, Group)>,
    /// By ID, including recently terminated ones. An error if access is denied.
    pub instances: CallResult<BTreeMap<String, Instance>>,
}

impl Nodes {
    pub async fn read(ports: Ports<'_>, stack: &Stack) -> CallResult<Self> {
        let (groups, instances) = join(stack_groups::all(ports, stack), ports.compute.stack_instances(&stack.id)).await;
        let groups = groups?;
        let instances = match instances {
            Err(error) if error.kind == CallErrorKind::Denied => Err(error),
            other => Ok(other?.into_iter().map(|instance| (instance.id.clone(), instance)).collect()),
        };
        let mut other_generation = stack_groups::of_other_generation(ports, stack).await?;
        other_generation.retain(|(id, other)| groups.get(id).is_none_or(|group| group.name != other.name));
        Ok(Self { groups, other_generation, instances })
    }

    pub fn instance(&self, id: &str) -> Option<&Instance> {
        self.instances.as_ref().ok()?.get(id)
    }

    /// Returns the members of all groups, sorted by role, oldest first.
    pub fn list(&self, now: Timestamp) -> Vec<Node> {
        let mut nodes = Vec::from_iter(self.members().map(|(logical_id, member)| {
            let instance = self.instance(&member.id);
            Node {
                id: member.id.clone(),
                role: role_name(logical_id).to_owned(),
                instance_type: member.instance_type.clone(),
                state: member.lifecycle_state.clone(),
                health: member.health.clone(),
                age_seconds: instance.and_then(|instance| instance.launched).map(|launched| (now - launched).seconds()),
                status: instance.and_then(|instance| instance.tags.get(STATUS_TAG)).cloned(),
            }
        }));
        nodes.sort_by(|one, other| one.role.cmp(&other.role).then(other.age_seconds.cmp(&one.age_seconds)));
        nodes
    }

    /// Returns the values of a tag on the nodes that are in service.
    pub fn tags(&self, key: &'static str) -> impl Iterator<Item = &String> {
        let in_service = self.members().filter(|(_, member)| member.lifecycle_state == "InService");
        in_service.filter_map(move |(_, member)| self.instance(&member.id)?.tags.get(key))
    }

    /// Like [`Self::tags`], without the revision at the start of each report.
    pub fn reports(&self, key: &'static str) -> impl Iterator<Item = &str> {
        self.tags(key).filter_map(|tag| Some(tag.split_once(": ")?.1))
    }

    fn members(&self) -> impl Iterator<Item = (&String, &GroupInstance)> {
        let groups = self.groups.iter().chain(self.other_generation.iter().map(|(id, group)| (id, group)));
        groups.flat_map(|(id, group)| group.instances.iter().map(move |member| (id, member)))
    }
}

/// Returns the role of a group of the bundled template, or else its logical ID.
pub fn role_name(logical_id: &str) -> &str {
    NODE_GROUPS.iter().find(|group| group.logical_id == logical_id).map_or(logical_id, |group| group.name)
}
