//! The state of running clusters, for the commands `list`, `status`, `logs` and `queries`. Needs no client state.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::{join, join_all};
use serde::Serialize;
use starburst_schema::codes::observe::GONE;
use starburst_schema::fields::{alluxio, ec2, presto};
use starburst_schema::node_groups::{NODE_GROUPS, WORKERS};
use starburst_schema::outputs::WORKER_AUTO_SCALING_GROUP_NAME;
use starburst_schema::permissions::CLUSTER_TAG;

use crate::cluster::account;
use crate::cluster::apply::preload::Report;
use crate::cluster::cost;
use crate::cluster::inputs::engine::{installs_trino, selected};
use crate::cluster::inputs::parameters::inputs_of;
use crate::cluster::observe::coordinators::{catalog_names, split_problems};
use crate::cluster::observe::list_objects;
use crate::cluster::observe::read::all_stacks;
pub use crate::cluster::outputs::stack_output;
use crate::cluster::stack_groups;
use crate::failure::{Failure, FailureKind, Message};
use crate::ports::{Group, GroupInstance, Instance, Ports, Price, Product, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::{
    ACCESS_TAG, CATALOGS_TAG, DEGRADED_STATUS, EXPIRY_TAG, Engine, PRELOAD_TAG, STATUS_TAG, VERSION, WORKER_MAXIMUM,
    releases,
};
use crate::time::Timestamp;

/// Source: EC2 Auto Scaling, DescribeAutoScalingGroups.
const GROUPS_PER_CALL: usize = 50;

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
}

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

/// The result of `status`.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// The cluster's line of `list`.
    #[serde(flatten)]
    pub summary: Summary,
    /// Sorted by role, oldest first.
    pub nodes: Vec<Node>,
    /// Catalogs, access settings and preloaded folders that the coordinators refused or cannot reach, and the
    /// problems of nodes that still run queries.
    pub problems: BTreeSet<String>,
    /// The loaded share of `alluxio.preload`.
    pub preloaded_percent: Option<u64>,
    /// The earliest date on which a coordinator's certificate expires.
    pub certificate_expires: Option<String>,
    /// The age of each image that the stack launches, by its ID. One that EC2 no longer lists is left out.
    pub image_age_seconds: BTreeMap<String, u64>,
    /// At On-Demand prices.
    pub cost_per_hour: Option<Price>,
}

/// Returns the stack with this name or ARN.
///
/// # Errors
/// It does not exist, or the call failed.
pub async fn stack(ports: Ports<'_>, name: &str) -> Result<Stack, Failure> {
    account::same_region(ports, name)?;
    ports.cloud_formation.describe_stack(name).await.map_err(|error| from_call(&error))?.ok_or_else(|| {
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
    let group_of = |stack: &Stack| stack_output(stack, WORKER_AUTO_SCALING_GROUP_NAME);
    let mut groups = BTreeMap::new();
    for names in stacks.iter().filter_map(group_of).collect::<Vec<_>>().chunks(GROUPS_PER_CALL) {
        let read = ports.auto_scaling.groups(names).await.map_err(|error| from_call(&error))?;
        groups.extend(read.into_iter().map(|group| (group.name.clone(), group)));
    }
    Ok(stacks.iter().map(|stack| summary(stack, group_of(stack).and_then(|name| groups.get(&name)))).collect())
}

/// Reads the nodes of a cluster and their reports.
///
/// # Errors
/// An AWS call failed.
pub async fn of(ports: Ports<'_>, stack: &Stack) -> Result<Status, Failure> {
    let (groups, instances) = join(stack_groups::all(ports, stack), ports.compute.stack_instances(&stack.id)).await;
    let (groups, instances) =
        (groups.map_err(|error| from_call(&error))?, instances.map_err(|error| from_call(&error))?);
    let instances: BTreeMap<&str, &Instance> =
        instances.iter().map(|instance| (instance.id.as_str(), instance)).collect();
    let mut others = stack_groups::of_other_generation(ports, stack).await.map_err(|error| from_call(&error))?;
    others.retain(|(id, other)| groups.get(id).is_none_or(|group| group.name != other.name));
    let (now, members) = (
        ports.clock.now(),
        groups
            .iter()
            .chain(others.iter().map(|(id, group)| (id, group)))
            .flat_map(|(id, group)| group.instances.iter().map(move |member| (id, member))),
    );
    let mut nodes: Vec<Node> =
        members.map(|(id, member)| node(id, member, instances.get(member.id.as_str()).copied(), now)).collect();
    nodes.sort_by(|one, other| one.role.cmp(&other.role).then(other.age_seconds.cmp(&one.age_seconds)));

    let in_service =
        nodes.iter().filter(|node| node.state == "InService").filter_map(|node| instances.get(node.id.as_str()));
    let tags = |key: &'static str| in_service.clone().filter_map(move |instance| instance.tags.get(key));
    let reports = |key| tags(key).filter_map(|tag| Some(tag.split_once(": ")?.1));
    let has_marks = reports(CATALOGS_TAG).any(|text| text.contains('#'));
    let inputs =
        if has_marks { inputs_of(&list_objects::resolve(ports, stack, VERSION).await?.0) } else { inputs_of(stack) };
    let preload = reports(PRELOAD_TAG).find_map(Report::parse).filter(|_| inputs.is_written(&alluxio::PRELOAD));
    let mut problems: BTreeSet<String> = reports(ACCESS_TAG)
        .chain(reports(CATALOGS_TAG))
        .flat_map(|text| split_problems(text, &catalog_names(&inputs)))
        .collect();
    problems.extend(
        preload.iter().flat_map(|report| &report.problems).map(|problem| format!("alluxio.preload: {problem}")),
    );
    problems.extend(nodes.iter().filter(|node| node.state == "InService").filter_map(|node| {
        Some(format!("{} {}: {}", node.role, node.id, node.status.as_ref()?.strip_prefix(DEGRADED_STATUS)?))
    }));

    let workers = stack_groups::named(&groups, WORKERS.name);
    let running = workers.and_then(|group| u32::try_from(group.instances.len()).ok()).filter(|_| is_bundled(stack));
    Ok(Status {
        summary: summary(stack, workers),
        problems,
        preloaded_percent: preload.map(|report| report.percent.into()),
        certificate_expires: tags(EXPIRY_TAG).min().cloned(),
        image_age_seconds: image_ages(ports, stack).await,
        cost_per_hour: async { cost::per_hour(ports, &inputs, stack, running?, &others).await }.await,
        nodes,
    })
}

async fn image_ages(ports: Ports<'_>, stack: &Stack) -> BTreeMap<String, u64> {
    let ids = NODE_GROUPS.iter().filter_map(|group| stack.parameters.get(group.image_parameter));
    let ids: BTreeSet<&String> = ids.filter(|id| id.starts_with("ami-")).collect();
    let ages = ids.into_iter().map(async |id| {
        let created = chrono::DateTime::parse_from_rfc3339(&ports.compute.image(id).await.ok()??.created).ok()?;
        Some((id.clone(), (ports.clock.now() - Timestamp(created.timestamp_millis().try_into().ok()?)).seconds()))
    });
    join_all(ages).await.into_iter().flatten().collect()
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

fn summary(stack: &Stack, workers: Option<&Group>) -> Summary {
    let inputs = inputs_of(stack);
    let trino = || Engine::trino(inputs.count(&presto::VERSION).unwrap_or(releases::DEFAULT));
    let engine = if installs_trino(&inputs) { is_bundled(stack).then(trino) } else { selected(&inputs) };
    Summary {
        name: stack.name.clone(),
        status: stack.status.clone(),
        engine: engine.map(|engine| engine.to_string()),
        coordinators: inputs
            .count(&ec2::HA_COORDINATOR_COUNT)
            .filter(|_| inputs.is_written(&ec2::HA_COORDINATOR_COUNT)),
        workers: workers.map(|group| group.desired).or_else(|| inputs.count(&ec2::WORKER_COUNT)),
        worker_type: inputs.written(&ec2::WORKER_INSTANCE_TYPE).as_text().map(str::to_owned),
        url: stack_output(stack, "coordinatorUrl"),
    }
}

fn node(logical_id: &str, member: &GroupInstance, instance: Option<&Instance>, now: Timestamp) -> Node {
    Node {
        id: member.id.clone(),
        role: NODE_GROUPS
            .iter()
            .find(|group| group.logical_id == logical_id)
            .map_or(logical_id, |group| group.name)
            .to_owned(),
        instance_type: member.instance_type.clone(),
        state: member.lifecycle_state.clone(),
        health: member.health.clone(),
        age_seconds: instance.and_then(|instance| instance.launched).map(|launched| (now - launched).seconds()),
        status: instance.and_then(|instance| instance.tags.get(STATUS_TAG)).cloned(),
    }
}
