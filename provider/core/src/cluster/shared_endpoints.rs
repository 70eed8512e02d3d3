//! VPC endpoints that one cluster owns and others use. A VPC has one endpoint with private DNS names for each service, so
//! a later cluster relies on those of an earlier one. They may go only when no other cluster needs them.

use starburst_schema::FIELDS;
use starburst_schema::codes::input::{ENDPOINTS_IN_USE, NOT_CHECKED};
use starburst_schema::fields::{ec2, hive_metastore, monitoring, network};

use super::api::Prior;
use super::inputs::effective::Inputs;
use super::inputs::{access, catalogs, parameters};
use super::observe::read::all_stacks;
use crate::cluster::facts::Facts;
use crate::cluster::ownership::CLUSTER_TAG;
use crate::cluster::workers::owner::Owner;
use crate::failure::{Failure, Message, Violation};
use crate::path::Path;
use crate::ports::{CallErrorKind, CallResult, Ports, Progress, Stack, Subnet, VpcEndpoint};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template;
use crate::template::ENDPOINT_SERVICES;
use crate::time::{Millis, Timestamp};

/// The parameter that says which endpoints a stack of the bundled template makes.
pub const PARAMETER: &str = "VpcEndpoints";
/// CloudFormation's tag with the ARN of the stack that owns a resource.
pub const STACK_TAG: &str = "aws:cloudformation:stack-id";
/// How long a client that destroys several clusters at once may take to begin with the others.
const GRACE: Millis = Millis::from_seconds(20);
/// Time between two looks at the other clusters.
const PAUSE: Millis = Millis::from_seconds(10);

/// Returns the services for which a value of [`PARAMETER`] makes endpoints.
pub fn made(places: Option<&String>) -> Vec<&'static str> {
    let places = places.into_iter().flat_map(|places| places.split(','));
    places.zip(ENDPOINT_SERVICES).filter(|(place, _)| *place == "yes").map(|(_, service)| *service).collect()
}

/// Returns the last part of the name of an endpoint's service.
pub fn service(endpoint: &VpcEndpoint) -> &str {
    endpoint.service.rsplit('.').next().unwrap_or_default()
}

/// Returns whether the nodes of these inputs call a service.
pub fn is_called(inputs: &Inputs, template_version: u32, service: &str) -> bool {
    let on = |field| inputs.is_on(field);
    match service {
        "monitoring" => {
            on(&monitoring::CLOUD_WATCH_METRICS)
                || Owner::of(inputs).range().is_some()
                || access::watches_certificate(inputs)
                || template_version >= template::FAILS_CLOSED
                    && inputs.is_written(&monitoring::QUERY_LOG_RETENTION_DAYS)
                    && inputs.is_written(&monitoring::ALARM_TOPIC_ARN)
        }
        "glue" => inputs.is(&hive_metastore::TYPE, "glue") || catalogs::use_glue(inputs),
        "ssm" | "ssmmessages" => on(&ec2::SESSION_MANAGER),
        _ => true,
    }
}

/// Returns whether the nodes of these inputs call other services in another version of the template.
#[must_use]
pub fn differ_by_version(inputs: &Inputs) -> bool {
    is_called(inputs, 1, "monitoring") != is_called(inputs, template::VERSION, "monitoring")
}

/// Returns the violation of a change after which the cluster has endpoints only for the services in `kept`.
///
/// # Errors
/// Whatever kept AWS from answering, but for a missing permission, which is a warning.
pub async fn of_change(ports: Ports<'_>, prior: &Prior, kept: &[&str]) -> Result<Option<Violation>, Failure> {
    Ok(match checked_users(ports, prior, kept).await? {
        Ok(users) => (!users.is_empty()).then(|| in_use(&users)),
        Err(unchecked) => Some(unchecked),
    })
}

/// Holds a deletion back while clusters that need its endpoints are being deleted too. Returns the time that it waited.
///
/// # Errors
/// Such a cluster stays, or outlasts the deadline; and whatever kept AWS from answering.
pub async fn wait_until_unused(ports: Ports<'_>, prior: &Prior, deadline: Timestamp) -> Result<Millis, Failure> {
    let began = ports.clock.now();
    loop {
        let users = checked_users(ports, prior, &[]).await?.unwrap_or_else(|unchecked| {
            ports.progress.report(Progress::Warning(unchecked.message));
            Vec::new()
        });
        let now = ports.clock.now();
        if users.is_empty() {
            return Ok(now - began);
        }
        let all_leave =
            users.iter().all(|stack| StackStatus::from(stack.status.as_str()) == StackStatus::DeleteInProgress);
        if now + PAUSE > deadline || !all_leave && now - began >= GRACE {
            return Err(Failure::invalid(vec![in_use(&users)]));
        }
        let line = format!("waiting for the deletion of clusters that use this one's VPC endpoints: {}", names(&users));
        ports.progress.report(Progress::Status(Message::new(line)));
        ports.clock.sleep_until(now + PAUSE).await;
    }
}

fn names(stacks: &[Stack]) -> String {
    stacks.iter().map(|stack| stack.name.as_str()).collect::<Vec<_>>().join(", ")
}

fn in_use(users: &[Stack]) -> Violation {
    let users = names(users);
    let message =
        Message::new(format!("this deletes VPC endpoints without which the nodes of {users} cannot reach AWS"));
    let instead = Message::new(format!("delete {users} first, or give those nodes a route through a NAT gateway"));
    Violation::error(&ENDPOINTS_IN_USE, Path::from(&network::VPC_ENDPOINTS), message, instead)
}

/// Returns [`users`], or the warning that the caller may not look for them.
async fn checked_users(
    ports: Ports<'_>,
    prior: &Prior,
    kept: &[&str],
) -> Result<Result<Vec<Stack>, Violation>, Failure> {
    match users(ports, prior, kept).await {
        Ok(users) => Ok(Ok(users)),
        Err(error) if error.kind == CallErrorKind::Denied => {
            let message = format!("other clusters may need this one's VPC endpoints: AWS refused {}", error.action);
            let (path, instead) = (Path::from(&network::VPC_ENDPOINTS), format!("allow {}", error.action));
            Ok(Err(Violation::warning(&NOT_CHECKED, path, Message::new(message), Message::new(instead))))
        }
        Err(error) => Err(from_call(&error)),
    }
}

/// Returns the other clusters that have no way out and call a service through an endpoint that would go.
async fn users(ports: Ports<'_>, prior: &Prior, kept: &[&str]) -> CallResult<Vec<Stack>> {
    let had = made(prior.record.derived.get(PARAMETER));
    let loses_some = prior.inputs.uses_custom_template() || had.iter().any(|service| !kept.contains(service));
    let Some(vpc) = prior.inputs.text(&network::VPC_ID).filter(|_| loses_some) else { return Ok(Vec::new()) };
    let mut going = ports.compute.vpc_endpoints(&vpc).await?;
    going.retain(|endpoint| endpoint.tags.get(STACK_TAG) == Some(&prior.id) && !kept.contains(&service(endpoint)));
    if going.is_empty() {
        return Ok(Vec::new());
    }
    let mut facts = Facts { route_tables: Some(ports.compute.route_tables(&vpc).await?), ..Facts::default() };
    let mut stacks = all_stacks(ports).await?;
    stacks.retain(|stack| {
        let is_cluster = stack.tags.contains_key(CLUSTER_TAG) || stack.parameters.contains_key(PARAMETER);
        let is_empty = matches!(
            StackStatus::from(stack.status.as_str()),
            StackStatus::RollbackComplete | StackStatus::DeleteComplete
        );
        is_cluster && !is_empty && stack.id != prior.id && stack.parent_id.is_none()
    });
    stacks.retain(|stack| {
        let inputs = inputs_of(stack);
        facts.subnet = inputs.text(&network::SUBNET_ID).map(|id| Subnet { id, ..Subnet::default() });
        inputs.text(&network::VPC_ID).as_ref() == Some(&vpc)
            && facts.way_out(&inputs) == Some(false)
            && going.iter().any(|endpoint| {
                is_called(&inputs, template::VERSION, service(endpoint)) && facts.is_served_by(endpoint, &inputs)
            })
    });
    Ok(stacks)
}

/// Returns the inputs that the parameters of a stack stand for.
fn inputs_of(stack: &Stack) -> Inputs {
    let mut inputs = Inputs::default();
    for (field, parameter) in FIELDS.iter().filter_map(|field| Some((*field, field.parameter?))) {
        let mut names = std::iter::once(&parameter.name).chain(parameter.aliases);
        if let Some(live) = names.find_map(|name| stack.parameters.get(*name)) {
            inputs.set(field, parameters::decode(field, live));
        }
    }
    inputs
}
