//! Builds the resource's outputs from the stack outputs and from values that the plugin computes.

use std::collections::BTreeMap;

use starburst_schema::fields::stack::TAGS;
use starburst_schema::{OUTPUTS, Output, OutputKind};

use crate::cluster::api::Plan;
use crate::cluster::api::state::{ClusterState, STATE_KEY};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::marks::{MIN_SECRET_LENGTH, secret_leaves, walk};
use crate::path::Path;
use crate::ports::Stack;
use crate::template::launch_tags;
use crate::value::Value;

/// Outputs that the plugin computes rather than reads from the stack's outputs, by name.
pub type Computed = BTreeMap<&'static str, Value>;

/// Returns the inputs, all outputs and the private state in one map.
#[must_use]
pub fn assemble(inputs: &Inputs, stack: &Stack, computed: &Computed, state: &ClusterState) -> Value {
    let mut all = inputs.as_map().cloned().unwrap_or_default();
    for output in OUTPUTS {
        let value = match computed.get(output.name) {
            Some(value) => value.clone(),
            None => from_stack(output, stack),
        };
        all.insert(output.name.to_owned(), if is_secret(output) { wrap(value) } else { value });
    }
    all.insert(STATE_KEY.to_owned(), state.to_value());
    Value::Map(all)
}

/// Returns the inputs and the outputs that are known before the apply. The other outputs are unknown.
#[must_use]
pub fn planned_outputs(inputs: &Inputs, prior: Option<&Value>, plan: &Plan, known: &Computed) -> Value {
    let mut all = inputs.as_map().cloned().unwrap_or_default();
    let prior = prior.and_then(Value::as_map);
    for output in OUTPUTS {
        let value = match (known.get(output.name), prior.and_then(|prior| prior.get(output.name))) {
            (Some(value), _) => value.clone(),
            (None, Some(before)) if !plan.unknown_outputs.contains(output.name) => before.clone(),
            _ => Value::Unknown,
        };
        all.insert(output.name.to_owned(), if is_secret(output) { wrap(value) } else { value });
    }
    Value::Map(all)
}

fn from_stack(output: &Output, stack: &Stack) -> Value {
    match (text_of(output, stack), output.kind) {
        (None, _) => Value::Null,
        (Some(text), OutputKind::Integer) => text.parse().map_or(Value::Null, Value::integer),
        (Some(text), OutputKind::List) => Value::List(text.split(',').map(Value::text).collect()),
        (Some(text), _) => Value::text(text.as_str()),
    }
}

/// Returns the stack's value for one of our outputs.
#[must_use]
pub fn stack_output(stack: &Stack, name: &str) -> Option<String> {
    let output = OUTPUTS.iter().find(|output| output.name == name)?;
    text_of(output, stack).cloned()
}

/// Returns the stack's value for an output; `None` if it is missing or empty.
#[must_use]
pub fn text_of<'a>(output: &Output, stack: &'a Stack) -> Option<&'a String> {
    output.stack_outputs.iter().find_map(|key| stack.outputs.get(*key)).filter(|text| !text.is_empty())
}

fn is_secret(output: &Output) -> bool {
    output.exposure == starburst_schema::Exposure::Secret
}

fn wrap(value: Value) -> Value {
    if value.is_null() { value } else { value.secret() }
}

/// Marks outputs that contain a secret input as secret. The private state is derived from all inputs and the default
/// tags, so it is secret if any of them is.
pub fn mark_outputs(outputs: &mut Value, secret_default_tags: bool) {
    let secrets = secret_leaves(outputs);
    let contains_secret =
        |text: &str| secrets.iter().any(|leaf| leaf.text.len() >= MIN_SECRET_LENGTH && text.contains(&leaf.text));
    for name in OUTPUTS.iter().map(|output| output.name).chain([STATE_KEY]) {
        let path = Path::root().key(name);
        let value = outputs.at(&path);
        let mut is_secret =
            name == STATE_KEY && (secret_default_tags || !secrets.is_empty() || has_former_tags(outputs));
        walk(value, &path, &mut |_, text| is_secret |= contains_secret(&text));
        if is_secret && !value.is_null() {
            outputs.put(&path, value.clone().secret());
        }
    }
}

/// Returns whether the private state contains a launch tag that the program no longer sets. It may have been secret.
fn has_former_tags(outputs: &Value) -> bool {
    let private_state = ClusterState::read(outputs).unwrap_or_default();
    let is_present = |(key, value): (String, String)| {
        let own = outputs.at(&Path::from(&TAGS).key(&key)).as_text();
        own.or_else(|| Some(private_state.default_tags.as_ref()?.get(&key)?)) == Some(&value)
    };
    let at_launch = private_state.derived.iter().filter(|(name, _)| launch_tags::role_of(name).is_some());
    !at_launch.flat_map(|(_, text)| launch_tags::decode(text)).all(is_present)
}
