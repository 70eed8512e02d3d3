//! Read-only lookup of a cluster that the caller does not manage: non-secret outputs, stack status and the number of
//! nodes in service. Needs no state.

use std::collections::BTreeMap;

use starburst_schema::outputs::{
    COORDINATORS_IN_SERVICE, INPUTS, STATUS, WORKER_AUTO_SCALING_GROUP_NAME, WORKERS_DESIRED, WORKERS_DESIRED_REASON,
    WORKERS_IN_SERVICE,
};
use starburst_schema::{Exposure, FIELDS, OUTPUTS};

use super::read::read;
use crate::cluster::api::{ReadCluster, Settings};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::interruption::unless_cancelled;
use crate::cluster::workers::last_change;
use crate::cluster::workers::owner::Owner;
use crate::failure::Failure;
use crate::path::Path;
use crate::ports::{Group, GroupInstance, Ports};
use crate::value::Value;

/// Name of the output that names the coordinators' group.
const COORDINATOR_GROUP: &str = "coordinatorAutoScalingGroupName";
/// Health of a node that is not about to be replaced. Source: EC2 Auto Scaling, health checks.
const HEALTHY: &str = "Healthy";
/// Lifecycle state of a node in service. Source: EC2 Auto Scaling, instance lifecycle.
const SERVING: &str = "InService";

/// Looks up a cluster by stack name or ARN. Returns a map of its non-secret outputs and of
/// [`starburst_schema::LOOKUP_OUTPUTS`], without those that are unset or cannot be read. `None` if the cluster does not
/// exist.
///
/// # Errors
/// As for [`read`]: a failed AWS call, the wrong region or account, or a stack that is not a cluster.
pub async fn lookup(ports: Ports<'_>, settings: &Settings, id_or_name: &str) -> Result<Option<Value>, Failure> {
    match read(ports, settings, id_or_name, None).await? {
        Some(found) => unless_cancelled(ports, async { Ok(Some(live(ports, &found).await)) }).await,
        None => Ok(None),
    }
}

async fn live(ports: Ports<'_>, found: &ReadCluster) -> Value {
    let mut cluster = plain(&found.outputs);
    cluster.insert(INPUTS.to_owned(), Value::Map(inputs(&found.inputs)));
    // A failed read only omits its own values.
    if let Ok(Some(stack)) = ports.cloud_formation.describe_stack(&found.id).await {
        cluster.insert(STATUS.to_owned(), Value::text(stack.status));
    }
    let name = |output: &str| cluster.get(output).and_then(Value::as_text).map(str::to_owned);
    let (workers, coordinators) = (name(WORKER_AUTO_SCALING_GROUP_NAME), name(COORDINATOR_GROUP));
    let names: Vec<String> = [&workers, &coordinators].into_iter().flatten().cloned().collect();
    let groups =
        if names.is_empty() { Vec::new() } else { ports.auto_scaling.groups(&names).await.unwrap_or_default() };
    for group in groups {
        if workers.as_ref() == Some(&group.name) {
            cluster.insert(WORKERS_DESIRED.to_owned(), Value::integer(group.desired.into()));
            cluster.insert(WORKERS_IN_SERVICE.to_owned(), serving(&group));
            if Owner::of(&found.inputs).range().is_some()
                && let Some(change) = last_change::of_group(ports, &group).await
            {
                cluster.insert(WORKERS_DESIRED_REASON.to_owned(), Value::text(change.to_string()));
            }
        } else {
            cluster.insert(COORDINATORS_IN_SERVICE.to_owned(), serving(&group));
        }
    }
    Value::Map(cluster)
}

/// Returns the non-secret outputs that have a value.
fn plain(outputs: &Value) -> BTreeMap<String, Value> {
    let shown = OUTPUTS.iter().filter(|output| output.exposure == Exposure::Plain);
    let value =
        |name: &str| outputs.as_map()?.get(name).filter(|value| !value.is_null() && !value.is_secret()).cloned();
    shown.filter_map(|output| Some((output.name.to_owned(), value(output.name)?))).collect()
}

/// Returns the non-secret inputs that are set, as strings keyed by path.
fn inputs(inputs: &Inputs) -> BTreeMap<String, Value> {
    let shown = FIELDS.iter().filter(|field| !field.is_secret());
    let value = |path: &str| Some(Value::text(text(inputs.at(&Path::field(path)))?));
    shown.filter_map(|field| Some((field.path.to_owned(), value(field.path)?))).collect()
}

/// Formats a value on one line; `None` if it is null or secret.
fn text(value: &Value) -> Option<String> {
    match value {
        Value::Text(text) => Some(text.clone()),
        Value::Bool(flag) => Some(flag.to_string()),
        Value::List(items) => Some(items.iter().filter_map(text).collect::<Vec<_>>().join(", ")),
        Value::Map(map) => {
            let entries = map.iter().filter_map(|(key, value)| Some(format!("{key}={}", text(value)?)));
            Some(entries.collect::<Vec<_>>().join(", "))
        }
        other => other.as_integer().map(|number| number.to_string()),
    }
    .filter(|_| !value.is_secret())
}

/// Returns whether a node is in service and healthy. Health matters because a node that was terminated outside of the
/// group stays `InService` until the group replaces it.
pub fn serves(node: &GroupInstance) -> bool {
    node.lifecycle_state == SERVING && node.health == HEALTHY
}

fn serving(group: &Group) -> Value {
    let serving = group.instances.iter().filter(|node| serves(node)).count();
    Value::integer(i64::try_from(serving).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use starburst_schema::LOOKUP_OUTPUTS;
    use starburst_schema::outputs::{SUPERSET_ADMIN_PASSWORD, WORKER_AUTO_SCALING_GROUP_NAME};

    use crate::cluster::observe::lookup::*;

    #[test]
    fn omits_secret_and_null_outputs() {
        let outputs = Value::Map(BTreeMap::from([
            (SUPERSET_ADMIN_PASSWORD.to_owned(), Value::text("hidden").secret()),
            (WORKER_AUTO_SCALING_GROUP_NAME.to_owned(), Value::text("group")),
            ("coordinatorUrl".to_owned(), Value::Null),
            ("ec2".to_owned(), Value::text("an input")),
        ]));
        let shown: Vec<String> = plain(&outputs).into_keys().collect();
        assert_eq!(shown, [WORKER_AUTO_SCALING_GROUP_NAME]);
    }

    #[test]
    fn formats_inputs_as_text_without_secrets() {
        let given = Inputs::from(&serde_json::json!({
            "network": { "securityGroupIds": ["sg-1", "sg-2"] }, "ec2": { "workerCount": 3, "sessionManager": true },
            "stack": { "tags": { "a": "1", "b": "2" } }, "hiveMetastore": { "password": "hidden" },
        }));
        let actual: Vec<(String, String)> = inputs(&given)
            .into_iter()
            .map(|(path, value)| (path, value.as_text().unwrap_or_default().to_owned()))
            .collect();
        let expected = [
            ("ec2.sessionManager", "true"),
            ("ec2.workerCount", "3"),
            ("network.securityGroupIds", "sg-1, sg-2"),
            ("stack.tags", "a=1, b=2"),
        ];
        assert_eq!(actual, expected.map(|(path, text)| (path.to_owned(), text.to_owned())));
    }

    #[test]
    fn lookup_outputs_have_distinct_names() {
        for answer in LOOKUP_OUTPUTS {
            assert!(OUTPUTS.iter().all(|output| output.name != answer.name), "{}", answer.name);
        }
        assert!(OUTPUTS.iter().any(|output| output.name == COORDINATOR_GROUP));
    }
}
