//! Query load. The splits of a query run on workers in waves, until the query finishes or loses a node that it needs.

use super::{Cluster, of_stack};
use crate::state::State;
use crate::time::Timestamp;
use std::collections::BTreeMap;

/// Milliseconds until a client, or a query without workers, tries again.
const PAUSE: i64 = 1_000;
/// Maximum wait for a worker. Matches the coordinators' `query-manager.required-workers-max-wait`.
const LONGEST_WAIT: i64 = 15 * 60_000;
/// Blocks of the tables that queries read.
const BLOCKS: u64 = 96;

/// Arrival rate and size of the queries.
#[derive(Clone, Debug)]
pub struct Load {
    /// Milliseconds between two queries.
    pub every: i64,
    /// Splits per wave.
    pub splits: usize,
    /// Waves per query. Each starts when the previous one has finished.
    pub waves: usize,
    /// Shortest and longest duration of a split, in milliseconds.
    pub split: (i64, i64),
}

impl Default for Load {
    /// About twenty queries in flight, of two to four minutes each.
    fn default() -> Self {
        Self { every: 7_000, splits: 12, waves: 3, split: (8_000, 70_000) }
    }
}

/// Clients that each run one query at a time, on workers with limited threads. Splits wait for a free thread.
#[derive(Clone, Debug)]
pub struct Clients {
    pub count: usize,
    pub threads: usize,
    /// The size of each query. The arrival interval is not used.
    pub work: Load,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Running,
    Finished,
    /// No coordinator accepted it.
    Refused,
    /// It lost a node that it needed. The message names the node and the cause.
    Failed(String),
    /// It was still running on this node when the node's drain timed out.
    CutOff(String),
}

#[derive(Clone, Debug)]
pub struct Query {
    pub coordinator: String,
    pub begin: Timestamp,
    pub end: Option<Timestamp>,
    pub outcome: Outcome,
    /// Workers of the running splits, by split.
    pub running: BTreeMap<u64, String>,
    waves: usize,
    /// Whether any of its splits has started.
    begun: bool,
    /// The node whose drain timed out while this query needed it.
    cut_off_by: Option<String>,
    /// Accumulated thread time, in milliseconds. `since` has the start times of the running splits.
    worked: i64,
    since: BTreeMap<u64, Timestamp>,
}

impl Query {
    /// Returns the query's thread time in milliseconds. Trino calls it totalScheduledTime.
    #[must_use]
    pub fn scheduled(&self, now: Timestamp) -> i64 {
        self.worked + self.since.values().map(|since| now.0 - since.0).sum::<i64>()
    }
}

/// Returns the number of running queries.
#[must_use]
pub fn in_flight(cluster: &Cluster) -> usize {
    cluster.queries.iter().filter(|q| q.outcome == Outcome::Running).count()
}

/// Returns the number of running queries that need this node, as coordinator or for a split.
#[must_use]
pub fn left(cluster: &Cluster, id: &str) -> usize {
    cluster.queries.iter().filter(|q| needs(q, id)).count()
}

fn needs(q: &Query, id: &str) -> bool {
    q.outcome == Outcome::Running && (q.coordinator == id || q.running.values().any(|w| w == id))
}

/// Starts or ends the load of a stack's cluster.
pub fn load(w: &mut State, stack: &str, load: Option<Load>) {
    let cluster = of_stack(w, stack);
    cluster.load = load;
    cluster.generation += 1;
    let generation = cluster.generation;
    arrival(w, stack, generation);
}

fn arrival(w: &mut State, stack: &str, generation: u64) {
    let cluster = of_stack(w, stack);
    let Some(load) = cluster.load.clone().filter(|_| cluster.generation == generation) else { return };
    begin(w, stack, load.waves);
    let stack = stack.to_owned();
    w.after(load.every, move |w| arrival(w, &stack, generation));
}

/// Sets the clients. Running queries continue.
pub fn clients(w: &mut State, stack: &str, clients: Option<Clients>) {
    of_stack(w, stack).clients = clients;
    ask(w, stack);
}

/// Submits a query for each idle client, and retries if no coordinator accepts it.
fn ask(w: &mut State, stack: &str) {
    loop {
        let cluster = of_stack(w, stack);
        let Some(clients) = &cluster.clients else { return };
        if in_flight(cluster) >= clients.count {
            return;
        }
        if cluster.coordinator().is_none() {
            let stack = stack.to_owned();
            return w.after(PAUSE, move |w| ask(w, &stack));
        }
        let waves = clients.work.waves;
        begin(w, stack, waves);
    }
}

/// Puts a wave on the workers with the fewest splits.
fn spread(w: &mut State, stack: &str, number: usize, clients: &Clients) {
    let Load { splits, split: (shortest, longest), .. } = clients.work;
    place(w, stack, number, clients.threads, splits, (shortest, longest));
}

/// Assigns `splits` splits to the least loaded workers.
fn place(w: &mut State, stack: &str, number: usize, threads: usize, splits: usize, (shortest, longest): (i64, i64)) {
    for _ in 0..splits {
        let cluster = of_stack(w, stack);
        let load = |id: &String| cluster.nodes.get(id).map_or(0, |node| node.at_work + node.waiting.len());
        let Some(worker) = cluster.workers_for(number).into_iter().min_by_key(load) else { return };
        let span = u64::try_from(longest - shortest).unwrap_or(0) + 1;
        let ms = shortest + i64::try_from(cluster.draw(span)).unwrap_or(0);
        let split = cluster.report.splits;
        cluster.report.splits += 1;
        cluster.queries[number].running.insert(split, worker.clone());
        let Some(node) = cluster.nodes.get_mut(&worker) else { return };
        if node.at_work < threads {
            work(w, stack, &worker, (number, split, ms));
        } else {
            node.waiting.push_back((number, split, ms));
        }
    }
}

/// Runs a split on a thread, and then the next one in the worker's queue.
fn work(w: &mut State, stack: &str, worker: &str, (number, split, ms): (usize, u64, i64)) {
    let now = w.now;
    let cluster = of_stack(w, stack);
    if let Some(node) = cluster.nodes.get_mut(worker) {
        node.at_work += 1;
    }
    cluster.queries[number].since.insert(split, now);
    let (stack, worker) = (stack.to_owned(), worker.to_owned());
    w.after(ms, move |w| {
        let cluster = of_stack(w, &stack);
        let next = cluster.nodes.get_mut(&worker).and_then(|node| {
            node.at_work -= 1;
            node.waiting.pop_front()
        });
        let query = &mut cluster.queries[number];
        // A split that was lost with its worker is rerun elsewhere.
        let was_there = query.running.remove(&split).is_some();
        query.since.remove(&split);
        query.worked += if was_there { ms } else { 0 };
        let is_through = was_there && query.outcome == Outcome::Running && query.running.is_empty();
        if let Some(next) = next {
            work(w, &stack, &worker, next);
        }
        if is_through {
            wave(w, &stack, number);
        }
    });
}

/// Adds a query and returns its number.
fn begin(w: &mut State, stack: &str, waves: usize) -> usize {
    let now = w.now;
    let cluster = of_stack(w, stack);
    let coordinator = cluster.coordinator().cloned();
    let refused = coordinator.is_none();
    cluster.queries.push(Query {
        coordinator: coordinator.unwrap_or_default(),
        begin: now,
        end: refused.then_some(now),
        outcome: if refused { Outcome::Refused } else { Outcome::Running },
        running: BTreeMap::new(),
        waves,
        begun: false,
        cut_off_by: None,
        worked: 0,
        since: BTreeMap::new(),
    });
    let number = cluster.queries.len() - 1;
    cluster.report.most_in_flight = cluster.report.most_in_flight.max(in_flight(cluster));
    if !refused {
        wave(w, stack, number);
    }
    number
}

/// Puts the splits of the next wave on active workers; a worker that caches the block is preferred.
fn wave(w: &mut State, stack: &str, number: usize) {
    let now = w.now;
    let cluster = of_stack(w, stack);
    let (load, tolerates_faults) = (cluster.load.clone().unwrap_or_default(), cluster.tolerates_faults);
    let workers = cluster.workers_for(number);
    let Some(query) = cluster.queries.get_mut(number).filter(|q| q.outcome == Outcome::Running) else { return };
    if query.waves == 0 {
        (query.outcome, query.end) = (Outcome::Finished, Some(now));
        return ask(w, stack);
    }
    if workers.is_empty() {
        let waits = (tolerates_faults || !query.begun) && now.0 - query.begin.0 < LONGEST_WAIT;
        if waits {
            let stack = stack.to_owned();
            return w.after(PAUSE, move |w| wave(w, &stack, number));
        }
        (query.outcome, query.end) = (Outcome::Failed("no worker is active".into()), Some(now));
        return;
    }
    query.waves -= 1;
    query.begun = true;
    if let Some(clients) = cluster.clients.clone() {
        return spread(w, stack, number, &clients);
    }
    let mut splits = Vec::new();
    for _ in 0..load.splits {
        let block = cluster.draw(BLOCKS);
        let cached =
            workers.iter().find(|id| cluster.nodes.get(*id).is_some_and(|n| n.blocks.contains(&block))).cloned();
        let worker = match cached {
            Some(id) => {
                cluster.report.cache_hits += 1;
                id
            }
            None => {
                cluster.report.cache_misses += 1;
                let at = usize::try_from(cluster.draw(workers.len() as u64)).unwrap_or(0);
                workers[at].clone()
            }
        };
        let span = u64::try_from(load.split.1 - load.split.0).unwrap_or(0) + 1;
        let ms = load.split.0 + i64::try_from(cluster.draw(span)).unwrap_or(0);
        if let Some(node) = cluster.nodes.get_mut(&worker) {
            node.blocks.insert(block);
        }
        let split = cluster.report.splits;
        cluster.report.splits += 1;
        cluster.queries[number].running.insert(split, worker);
        splits.push((split, ms));
    }
    for (split, ms) in splits {
        finish_later(w, stack, number, split, ms);
    }
}

fn finish_later(w: &mut State, stack: &str, number: usize, split: u64, ms: i64) {
    let stack = stack.to_owned();
    w.after(ms, move |w| {
        let query = of_stack(w, &stack).queries.get_mut(number).filter(|q| q.outcome == Outcome::Running);
        let Some(query) = query else { return };
        if query.running.remove(&split).is_some() && query.running.is_empty() {
            wave(w, &stack, number);
        }
    });
}

/// Starts a query with one endless split on this worker. Returns false if the worker is not active.
pub fn endless(w: &mut State, stack: &str, worker: &str) -> bool {
    if !of_stack(w, stack).workers().iter().any(|id| id == worker) {
        return false;
    }
    let now = w.now;
    let cluster = of_stack(w, stack);
    let split = cluster.report.splits;
    cluster.report.splits += 1;
    let Some(coordinator) = cluster.coordinator().cloned() else { return false };
    cluster.queries.push(Query {
        coordinator,
        begin: now,
        end: None,
        outcome: Outcome::Running,
        running: BTreeMap::from([(split, worker.to_owned())]),
        waves: 0,
        begun: true,
        cut_off_by: None,
        worked: 0,
        since: BTreeMap::new(),
    });
    true
}

/// Marks the queries that still need a node whose drain timed out. They are cut off when it terminates.
pub fn mark_cut_off(cluster: &mut Cluster, id: &str) {
    let mut count = 0;
    for query in cluster.queries.iter_mut().filter(|q| needs(q, id)) {
        query.cut_off_by = Some(id.to_owned());
        count += 1;
    }
    if let Some(order) = cluster.orders.iter_mut().rfind(|o| o.id == id) {
        order.cut_off = count;
    }
}

/// Fails the queries that needed a lost node. With fault-tolerant execution, a worker's tasks are retried instead.
pub fn lost(w: &mut State, stack: &str, id: &str) {
    let now = w.now;
    let cluster = of_stack(w, stack);
    if cluster.tolerates_faults && !cluster.queries.iter().any(|query| query.coordinator == id) {
        let numbers: Vec<usize> = (0..cluster.queries.len()).filter(|at| needs(&cluster.queries[*at], id)).collect();
        numbers.into_iter().for_each(|number| repeat(w, stack, number, id));
        return ask(w, stack);
    }
    for query in of_stack(w, stack).queries.iter_mut().filter(|q| needs(q, id)) {
        query.end = Some(now);
        query.outcome = match &query.cut_off_by {
            Some(node) if node == id => Outcome::CutOff(id.to_owned()),
            _ => Outcome::Failed(format!("{id} ended while the query needed it")),
        };
        query.since.clear();
    }
    ask(w, stack);
}

/// Runs the splits that a query had on a lost worker again.
fn repeat(w: &mut State, stack: &str, number: usize, id: &str) {
    let cluster = of_stack(w, stack);
    let (clients, load) = (cluster.clients.clone(), cluster.load.clone().unwrap_or_default());
    let query = &mut cluster.queries[number];
    let before = query.running.len();
    query.running.retain(|_, worker| worker != id);
    let (running, lost) = (query.running.clone(), before - query.running.len());
    query.since.retain(|split, _| running.contains_key(split));
    if of_stack(w, stack).workers_for(number).is_empty() {
        // The whole wave waits for a worker.
        let query = &mut of_stack(w, stack).queries[number];
        query.running.clear();
        query.since.clear();
        query.waves += 1;
        return wave(w, stack, number);
    }
    let (threads, split) = clients.map_or((usize::MAX, load.split), |clients| (clients.threads, clients.work.split));
    place(w, stack, number, threads, lost, split);
}
