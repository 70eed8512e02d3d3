//! Simulates Trino and Alluxio on the nodes of the groups `Coordinators` and `Workers`: node registration, query
//! placement and cached blocks. Runs in virtual time and is deterministic for a given seed.

pub mod access;
pub mod blue_green;
pub mod catalogs;
pub mod demand;
pub mod drain;
pub mod nodes;
pub mod preload;
pub mod queries;
mod scaling_rule;
pub mod watch;

use super::state::{AccountRegion, State};
use super::time::Timestamp;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub use queries::{Clients, Load, Outcome, Query};
pub use watch::{Order, Report};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Trino coordinator and Alluxio master.
    Coordinator,
    /// Trino worker and Alluxio worker.
    Worker,
}

impl Role {
    /// Returns the role of the nodes of a group, by the group's logical id; `None` for nodes that run neither.
    #[must_use]
    pub fn of(logical: &str) -> Option<Self> {
        match logical {
            "Coordinators" => Some(Self::Coordinator),
            "Workers" => Some(Self::Worker),
            _ => None,
        }
    }
}

/// Lifecycle stage of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Not registered yet, and unable to complete its hook.
    Booting,
    /// The boot failed.
    Broken,
    /// Registered; accepts queries or splits.
    Active,
    /// Accepts no new work.
    Draining,
}

#[derive(Clone, Debug)]
pub struct Node {
    pub role: Role,
    pub group: String,
    pub stage: Stage,
    /// Order of arrival: the first active coordinator is the one that clients use.
    pub number: u64,
    /// Whether it holds one of the coordinators' slots.
    pub slot: bool,
    /// The time at which it became active.
    pub ready: Timestamp,
    /// Whether the Alluxio masters list it.
    pub in_alluxio: bool,
    /// Blocks that its Alluxio worker caches.
    pub blocks: BTreeSet<u64>,
    /// Deadline of the drain, once it has started.
    pub deadline: Timestamp,
    /// End of Trino's shutdown grace period, which gives coordinators time to notice.
    pub quiet: Timestamp,
    /// Number of running splits. Only tracked if threads are limited.
    pub at_work: usize,
    /// Splits that wait for a thread: query, split, duration.
    pub waiting: VecDeque<(usize, u64, i64)>,
}

/// The cluster of one stack.
#[derive(Clone, Debug, Default)]
pub struct Cluster {
    /// By instance id. A node is removed when its instance terminates.
    pub nodes: BTreeMap<String, Node>,
    /// Number of slots still held by terminating instances.
    pub leaving_slots: usize,
    /// The generation of nodes that gets new queries, and since when.
    pub serving: u32,
    pub forwards_since: Timestamp,
    pub load: Option<Load>,
    pub clients: Option<Clients>,
    /// Whether Trino retries the tasks of a lost worker.
    pub tolerates_faults: bool,
    /// Distinguishes query arrivals of the current load from those of an earlier one.
    pub generation: u64,
    pub queries: Vec<Query>,
    /// The drains that have started, in order.
    pub orders: Vec<Order>,
    pub report: Report,
    /// The coordinator's recent samples of running queries, oldest first.
    samples: Vec<serde_json::Value>,
    /// Since when the coordinator has reported a surplus of workers.
    surplus_since: Option<Timestamp>,
    /// State of the random generator for durations and placement.
    random: u64,
}

impl Cluster {
    /// Returns the coordinator that takes new queries.
    #[must_use]
    pub fn coordinator(&self) -> Option<&String> {
        self.coordinator_of(self.serving)
    }

    fn nodes_of(&self, generation: u32) -> impl Iterator<Item = (&String, &Node)> {
        self.nodes.iter().filter(move |(_, node)| blue_green::generation(&node.group) == generation)
    }

    fn coordinator_of(&self, generation: u32) -> Option<&String> {
        let active = self.nodes_of(generation).filter(|(_, n)| n.role == Role::Coordinator && n.stage == Stage::Active);
        active.min_by_key(|(_, n)| n.number).map(|(id, _)| id)
    }

    /// Returns workers that take splits, in a fixed order.
    #[must_use]
    pub fn workers(&self) -> Vec<String> {
        self.workers_of(self.serving)
    }

    /// Returns the workers of the generation that runs this query.
    fn workers_for(&self, query: usize) -> Vec<String> {
        let coordinator = self.queries.get(query).and_then(|query| self.nodes.get(&query.coordinator));
        self.workers_of(coordinator.map_or(self.serving, |node| blue_green::generation(&node.group)))
    }

    fn workers_of(&self, generation: u32) -> Vec<String> {
        let active = |n: &Node| n.role == Role::Worker && n.stage == Stage::Active && n.in_alluxio;
        self.nodes_of(generation).filter(|(_, n)| active(n)).map(|(id, _)| id.clone()).collect()
    }

    /// Reseeds the generator, so that the durations of later splits do not depend on earlier events.
    pub fn seed(&mut self, seed: u64) {
        self.random = seed;
    }

    /// Returns a number below `bound`, from the seed.
    fn draw(&mut self, bound: u64) -> u64 {
        // A linear congruential generator with Knuth's constants; its upper bits are good enough for durations.
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) % bound.max(1)
    }
}

/// Returns the cluster of a stack, creating it on first use.
pub fn of_stack<'a>(w: &'a mut State, stack: &str) -> &'a mut Cluster {
    let State { clusters, ids, .. } = w;
    clusters.entry(stack.to_owned()).or_insert_with(|| Cluster { random: ids.number(), ..Cluster::default() })
}

/// Returns the stack and role of a group; `None` if its nodes run neither Trino nor Alluxio.
#[must_use]
pub fn home(w: &mut State, place: &AccountRegion, group: &str) -> Option<(String, Role)> {
    let g = w.region(place).groups.get(group)?;
    Role::of(&g.logical).map(|role| (g.stack.clone(), role))
}
