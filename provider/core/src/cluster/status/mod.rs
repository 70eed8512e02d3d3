//! The state of running clusters, for the commands `list`, `status`, `logs` and `queries`. Needs no client state.

mod availability;
mod backups;
mod nodes;

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::{join_all, try_join_all};
use serde::Serialize;
use starburst_schema::codes::observe::GONE;
use starburst_schema::fields::{alluxio, ec2, presto};
use starburst_schema::node_groups::{NODE_GROUPS, WORKERS};
use starburst_schema::outputs::WORKER_AUTO_SCALING_GROUP_NAME;
use starburst_schema::permissions::CLUSTER_TAG;

pub use self::availability::Availability;
use self::availability::Cluster;
pub use self::backups::Backup;
pub use self::nodes::Node;
use self::nodes::Nodes;
use crate::cluster::apply::preload::Report;
use crate::cluster::cost;
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::{installs_prestodb, installs_trino, selected};
use crate::cluster::inputs::parameters::inputs_of;
pub use crate::cluster::live::outputs::stack_output;
use crate::cluster::live::stack_groups;
use crate::cluster::observe::coordinators::{catalog_names, split_problems};
use crate::cluster::observe::read::{all_stacks, describe};
use crate::cluster::observe::{existence, list_objects};
use crate::failure::{Failure, FailureKind, Message};
use crate::old_stacks::features::Feature;
use crate::old_stacks::{bugs, versions};
use crate::ports::{Ports, Price, Product, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template::{
    ACCESS_TAG, CATALOGS_TAG, DEGRADED_STATUS, EXPIRY_TAG, Engine, PRELOAD_TAG, VERSION, WORKER_MAXIMUM, prestodb,
    releases,
};
use crate::time::Timestamp;

/// The number of clusters that `list` reads at a time.
const CONCURRENT_CLUSTERS: usize = 4;

/// One line of `list`. What a custom template does not show is `None`.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    /// Name of the stack.
    pub name: String,
    /// Status of the stack.
    pub status: String,
    /// Distribution and release.
    pub engine: Option<String>,
    /// The number of coordinators.
    pub coordinators: Option<u32>,
    /// The number of workers that the group wants now.
    pub workers: Option<u32>,
    /// The workers' instance type.
    pub worker_type: Option<String>,
    /// The coordinators' URL.
    pub url: Option<String>,
    /// The ready and the wanted nodes of each role.
    pub roles: Vec<Availability>,
    /// Missing nodes, a failed stack, and what nodes report: catalogs, access settings, preloaded folders and services
    /// that do not work.
    pub problems: BTreeSet<String>,
}

/// The result of `status`.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// The cluster's line of `list`.
    #[serde(flatten)]
    pub summary: Summary,
    /// Sorted by role, oldest first.
    pub nodes: Vec<Node>,
    /// The loaded share of `alluxio.preload`.
    pub preloaded_percent: Option<u64>,
    /// The earliest date on which a coordinator's certificate expires.
    pub certificate_expires: Option<String>,
    /// The age of each image that the stack launches, by its ID. One that EC2 no longer lists is left out.
    pub image_age_seconds: BTreeMap<String, u64>,
    /// The newest snapshots of the standalone metastore and of Superset.
    pub backups: Vec<Backup>,
    /// At On-Demand prices.
    pub cost_per_hour: Option<Price>,
    /// The wrong results and lost data that an upgrade of the template would prevent.
    pub template_bugs: Vec<&'static str>,
}

/// Returns the stack with this name or ARN.
///
/// # Errors
/// It does not exist, or the call failed.
pub async fn stack(ports: Ports<'_>, name: &str) -> Result<Stack, Failure> {
    describe(ports, name).await?.ok_or_else(|| {
        let summary = Message::new(format!("there is no stack {name} in {}", ports.identity.region()));
        Failure::new(FailureKind::Gone, &GONE, summary)
            .hint(Message::new("the command `list` shows the clusters of a region"))
    })
}

/// Returns the clusters of the region, including those that were launched from the bundled template by hand.
///
/// # Errors
/// An AWS call failed.
pub async fn list(ports: Ports<'_>) -> Result<Vec<Summary>, Failure> {
    let mut stacks = all_stacks(ports).await.map_err(|error| from_call(&error))?;
    stacks.retain(|stack| stack.parent_id.is_none() && (stack.tags.contains_key(CLUSTER_TAG) || is_bundled(stack)));
    let mut clusters = Vec::new();
    for stacks in stacks.chunks(CONCURRENT_CLUSTERS) {
        let read = stacks.iter().map(async |stack| summary(ports, stack, &read_nodes(ports, stack).await?).await);
        clusters.extend(try_join_all(read).await?);
    }
    Ok(clusters)
}

/// Reads the nodes of a cluster and their reports.
///
/// # Errors
/// An AWS call failed.
pub async fn read(ports: Ports<'_>, stack: &Stack) -> Result<Status, Failure> {
    let nodes = read_nodes(ports, stack).await?;
    nodes.instances.as_ref().map_err(from_call)?;
    let mut summary = summary(ports, stack, &nodes).await?;
    let backups = if is_bundled(stack) { backups::read(ports, stack).await } else { Ok(Vec::new()) };
    let backups = backups.map_err(|error| from_call(&error))?;
    let overdue = backups.iter().filter(|backup| backup.is_overdue);
    summary.problems.extend(overdue.map(|backup| format!("{}: no snapshot for over two days", backup.volume)));
    if is_bundled(stack) {
        let deleted = existence::deleted_secrets_of(ports, stack).await.map_err(|error| from_call(&error))?;
        let problem = |id| format!("the secret {id} was deleted, and new nodes need it; see Drift in the manual");
        summary.problems.extend(deleted.into_iter().map(|secret| problem(secret.logical_id)));
    }
    Ok(Status {
        summary,
        backups,
        nodes: nodes.list(ports.clock.now()),
        preloaded_percent: preload(&inputs_of(stack), &nodes).map(|report| report.percent.into()),
        certificate_expires: nodes.tags(EXPIRY_TAG).min().cloned(),
        image_age_seconds: image_ages(ports, stack).await,
        cost_per_hour: cost_per_hour(ports, stack, &nodes).await,
        template_bugs: template_bugs(ports, stack).await,
    })
}

async fn template_bugs(ports: Ports<'_>, stack: &Stack) -> Vec<&'static str> {
    if !is_bundled(stack) || bugs::has_guards(stack) {
        return Vec::new();
    }
    let resolved = list_objects::resolve(ports, stack, VERSION).await;
    let inputs = inputs_of(resolved.as_ref().map_or(stack, |(resolved, _)| resolved));
    let mode = CacheMode::parse(inputs.written(&alluxio::MODE)).unwrap_or(CacheMode::Cluster);
    let body = ports.cloud_formation.template(&stack.id).await.unwrap_or_default();
    let version = crate::template::recognize(&body).map_or(Feature::Guards.since() - 1, |found| found.version);
    bugs::list(version, &inputs, engine_of(stack), Some(mode))
}

fn engine_of(stack: &Stack) -> Option<Engine> {
    let inputs = inputs_of(stack);
    if installs_trino(&inputs) {
        is_bundled(stack).then(|| Engine::trino(inputs.count(&presto::VERSION).unwrap_or(releases::DEFAULT)))
    } else if installs_prestodb(&inputs) && !inputs.is_written(&presto::RELEASE) {
        Engine::of_package(&prestodb::file(prestodb::DEFAULT))
    } else {
        selected(&inputs)
    }
}

async fn read_nodes(ports: Ports<'_>, stack: &Stack) -> Result<Nodes, Failure> {
    Nodes::read(ports, stack).await.map_err(|error| from_call(&error))
}

fn preload(inputs: &Inputs, nodes: &Nodes) -> Option<Report> {
    nodes.reports(PRELOAD_TAG).find_map(Report::parse).filter(|_| inputs.is_written(&alluxio::PRELOAD))
}

/// Returns the problems that running nodes report.
async fn reported_problems(ports: Ports<'_>, stack: &Stack, nodes: &Nodes) -> Result<BTreeSet<String>, Failure> {
    let has_marks = nodes.reports(CATALOGS_TAG).any(|text| text.contains('#'));
    let inputs =
        if has_marks { inputs_of(&list_objects::resolve(ports, stack, VERSION).await?.0) } else { inputs_of(stack) };
    let refused = nodes.reports(ACCESS_TAG).chain(nodes.reports(CATALOGS_TAG));
    let mut problems = BTreeSet::from_iter(refused.flat_map(|text| split_problems(text, &catalog_names(&inputs))));
    let of_preload = preload(&inputs, nodes).into_iter().flat_map(|report| report.problems);
    problems.extend(of_preload.map(|problem| format!("alluxio.preload: {problem}")));
    problems.extend(nodes.list(ports.clock.now()).iter().filter(|node| node.state == "InService").filter_map(|node| {
        Some(format!("{} {}: {}", node.role, node.id, node.status.as_ref()?.strip_prefix(DEGRADED_STATUS)?))
    }));
    Ok(problems)
}

async fn cost_per_hour(ports: Ports<'_>, stack: &Stack, nodes: &Nodes) -> Option<Price> {
    let workers = nodes.groups.get(WORKERS.logical_id).filter(|_| is_bundled(stack))?;
    // Without the parameters that have their default, public addresses would not be counted.
    let mut stack = stack.clone();
    if !bugs::has_guards(&stack) {
        versions::add_omitted(Feature::Guards.since() - 1, &mut stack.parameters);
    }
    let running = u32::try_from(workers.instances.len()).ok()?;
    cost::per_hour(ports, &inputs_of(&stack), &stack, running, &nodes.other_generation).await
}

async fn image_ages(ports: Ports<'_>, stack: &Stack) -> BTreeMap<String, u64> {
    let ids = NODE_GROUPS.iter().filter_map(|group| stack.parameters.get(group.image_parameter));
    let ids: BTreeSet<&String> = ids.filter(|id| id.starts_with("ami-")).collect();
    let ages = ids.into_iter().map(async |id| {
        let created = timestamp(&ports.compute.image(id).await.ok()??.created)?;
        Some((id.clone(), (ports.clock.now() - created).seconds()))
    });
    join_all(ages).await.into_iter().flatten().collect()
}

fn timestamp(text: &str) -> Option<Timestamp> {
    Some(Timestamp(chrono::DateTime::parse_from_rfc3339(text).ok()?.timestamp_millis().try_into().ok()?))
}

/// Returns the On-Demand price of one second of one of the workers' vCPUs.
pub async fn price_of_cpu_second(ports: Ports<'_>, stack: &Stack) -> Option<Price> {
    let name = inputs_of(stack).text(&ec2::WORKER_INSTANCE_TYPE)?;
    let vcpus = ports.compute.instance_types(std::slice::from_ref(&name)).await.ok()?.pop()?.vcpus;
    let hourly = ports.prices.price(&Product::Instance(name)).await.ok()??;
    (vcpus > 0).then(|| Price { amount: hourly.amount / f64::from(vcpus * 3600), ..hourly })
}

fn is_bundled(stack: &Stack) -> bool {
    stack.parameters.contains_key(WORKER_MAXIMUM)
}

async fn summary(ports: Ports<'_>, stack: &Stack, nodes: &Nodes) -> Result<Summary, Failure> {
    let inputs = inputs_of(stack);
    let roles = Cluster { ports, stack, inputs: is_bundled(stack).then_some(&inputs), nodes }.availability().await;
    let mut problems = reported_problems(ports, stack, nodes).await?;
    problems.extend(roles.iter().filter_map(Availability::problem));
    if let Err(error) = &nodes.instances {
        problems.insert(format!("the nodes' reports were not read, because {} is denied", error.action));
    }
    let status = StackStatus::from(stack.status.as_str());
    if !status.is_ready() && !status.is_busy() {
        problems.insert(format!("the stack is in {status}; see Recovery in the manual"));
    }
    let name = stack_output(stack, WORKER_AUTO_SCALING_GROUP_NAME);
    let workers = stack_groups::named(&nodes.groups, WORKERS.name)
        .or_else(|| nodes.groups.values().find(|group| name.as_ref() == Some(&group.name)));
    Ok(Summary {
        name: stack.name.clone(),
        status: stack.status.clone(),
        engine: engine_of(stack).map(|engine| engine.to_string()),
        coordinators: inputs
            .count(&ec2::HA_COORDINATOR_COUNT)
            .filter(|_| inputs.is_written(&ec2::HA_COORDINATOR_COUNT)),
        workers: workers.map(|group| group.desired).or_else(|| inputs.count(&ec2::WORKER_COUNT)),
        worker_type: inputs.written(&ec2::WORKER_INSTANCE_TYPE).as_text().map(str::to_owned),
        url: stack_output(stack, "coordinatorUrl"),
        roles,
        problems,
    })
}
