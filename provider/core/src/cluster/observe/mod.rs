//! Reads a live cluster: refresh, import, lookup, drift, and the outputs that DescribeStacks does not return.

mod adopt;
pub(crate) mod coordinator_endpoint;
pub(crate) mod coordinators;
pub(crate) mod drift;
pub(crate) mod existence;
pub(crate) mod facts;
pub(crate) mod foreign_policies;
pub(crate) mod list_objects;
pub(crate) mod live_stack;
pub(crate) mod lookup;
pub(crate) mod named_secrets;
pub(crate) mod network;
pub(crate) mod newer_image;
pub(crate) mod provisioned_product;
pub(crate) mod public_address;
pub(crate) mod read;
pub(crate) mod shared_endpoints;
pub(crate) mod status_notice;

use starburst_schema::{node_groups, outputs as names};

use crate::cluster::api::state::ClusterState;
use crate::cluster::live::outputs::{Computed, stack_output};
use crate::cluster::live::stack_groups;
use crate::ports::{Ports, Stack, until_cancelled};
use crate::value::Value;

/// Returns outputs that the plugin computes. Those that need a read are left out if the client cancels it.
pub async fn computed(ports: Ports<'_>, stack: &Stack, state: &ClusterState) -> Computed {
    let mut computed = known(&stack.name, &ports.identity.region());
    computed.insert(names::STACK_ID, Value::text(stack.id.as_str()));
    computed.insert(names::TEMPLATE_VERSION, Value::integer(i64::from(state.template_version)));
    let (secret, plain): (Vec<_>, Vec<_>) = stack.outputs.iter().partition(|(key, _)| is_hidden(key, state));
    let map = |pairs: Vec<(&String, &String)>| {
        Value::Map(pairs.into_iter().map(|(key, text)| (key.clone(), Value::text(text.as_str()))).collect())
    };
    computed.insert(names::STACK_OUTPUTS, map(plain));
    computed.insert(names::SENSITIVE_STACK_OUTPUTS, map(secret));
    computed.insert(names::IMAGE_IDS, image_ids(stack));
    if state.template_version == 0 {
        computed.extend(until_cancelled(ports, groups_by_name(ports, stack)).await.unwrap_or_default());
    }
    if let Some(arn) = stack_output(stack, names::SUPERSET_ADMIN_PASSWORD) {
        // An unreadable password leaves the output null instead of failing the refresh.
        let password = until_cancelled(ports, ports.secrets.value(&arn)).await.and_then(Result::ok).flatten();
        computed
            .insert(names::SUPERSET_ADMIN_PASSWORD, password.map_or(Value::Null, |text| Value::text(text).secret()));
    }
    computed
}

/// Returns whether a stack output is secret. If a custom template could not be read, all of its outputs are.
fn is_hidden(key: &str, state: &ClusterState) -> bool {
    // No output of the bundled template exposes a secret parameter; a template test checks this.
    state.template_version == 0 && state.shown_outputs.as_ref().is_none_or(|shown| !shown.contains(key))
}

/// Returns the group name outputs that a custom template lacks. Groups are matched by logical id, and a single group
/// counts as the worker group.
async fn groups_by_name(ports: Ports<'_>, stack: &Stack) -> Computed {
    let wanted = [
        (names::COORDINATOR_AUTO_SCALING_GROUP_NAME, "coordinator"),
        (names::WORKER_AUTO_SCALING_GROUP_NAME, "worker"),
    ];
    let missing: Vec<_> = wanted.into_iter().filter(|(output, _)| stack_output(stack, output).is_none()).collect();
    if missing.is_empty() {
        return Computed::new();
    }
    // If the groups cannot be read, the outputs stay unset.
    let groups = stack_groups::all(ports, stack).await.unwrap_or_default();
    let found = missing.into_iter().filter_map(|(output, word)| Some((output, stack_groups::named(&groups, word)?)));
    found.map(|(output, group)| (output, Value::text(group.name.as_str()))).collect()
}

/// Returns outputs that follow from the inputs alone.
#[must_use]
pub fn known(stack_name: &str, region: &str) -> Computed {
    let mut known = Computed::new();
    if !stack_name.is_empty() {
        known.insert(names::STACK_NAME, Value::text(stack_name));
    }
    known.insert(names::REGION, Value::text(region));
    known
}

fn image_ids(stack: &Stack) -> Value {
    let images = node_groups::with_own_image().filter_map(|group| {
        let id = stack.parameters.get(group.image_parameter).filter(|id| !id.is_empty())?;
        Some((group.name.to_owned(), Value::text(id.as_str())))
    });
    Value::Map(images.collect())
}
