//! Normalizes values for comparison between the clients. Only random names, tokens and IDs are ignored.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use fake_aws as fake;
use regex::{Captures, Regex};
use serde_json::{Map, Value as Json, json};
use starburst_provider::pulumi::decode::SIGNATURE;
use starburst_provider::terraform::values::tree::optional_feature;
use starburst_schema::terraform::{Attribute, Part, Shape};
use starburst_schema::{FIELDS, Field, Kind, OUTPUTS};
pub use starburst_tests::support::terraform::snake;

use starburst_tests::support::pulumi::REGION;
use starburst_tests::support::terraform::bench::Phase;

/// Call parameters that differ on every run.
const TOKENS: [&str; 5] = ["ChangeSetName", "ClientRequestToken", "ClientToken", "NextToken", "OperationId"];
/// Prefixes of seeded IDs, which are stable and so are compared.
const SEEDED: [&str; 6] = ["0a0a0a0a", "0b0b0b0b", "0c0c0c0c", "0f0f0f0f", "01010101", "02020202"];

/// Matches UUIDs, IDs and CloudFormation's random name suffixes. Also matches the template digest, because the template
/// contains the stack's owner, which Terraform configurations set themselves.
static RANDOM: LazyLock<Option<Regex>> = LazyLock::new(|| {
    Regex::new(
        r"(?x)
        [0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}
        | \b([a-z]+)-([0-9a-f]{17})\b
        | -[A-Z0-9]{10,14}\b
        | (secret:[A-Za-z0-9/_-]+)-[A-Za-z0-9]{6}\b
        | (joint-template-[0-9]+)-[0-9a-f]{32}\b",
    )
    .ok()
});

/// Replaces the random parts of a string with placeholders.
pub fn plain(text: &str) -> String {
    let Some(random) = RANDOM.as_ref() else { return text.to_owned() };
    let named = |found: &Captures<'_>| found.get(3).or_else(|| found.get(4)).map(|name| name.as_str().to_owned());
    let replaced = random.replace_all(text, |found: &Captures<'_>| match (found.get(1), found.get(2), named(found)) {
        (Some(kind), Some(id), _) if !SEEDED.iter().any(|seeded| id.as_str().starts_with(seeded)) => {
            format!("{}-<id>", kind.as_str())
        }
        (Some(_), _, _) => found[0].to_owned(),
        (_, _, Some(name)) => format!("{}-<id>", plain(&name)),
        _ if found[0].starts_with('-') => "-<id>".to_owned(),
        _ => "<id>".to_owned(),
    });
    replaced.into_owned()
}

/// Removes tokens from a value, and replaces its random parts.
pub fn normal(value: &Json) -> Json {
    match value {
        Json::String(text) => json!(plain(text)),
        Json::Array(items) => Json::Array(items.iter().map(normal).collect()),
        Json::Object(map) => {
            let kept = map.iter().filter(|(key, _)| !TOKENS.contains(&key.as_str()));
            Json::Object(kept.map(|(key, value)| (plain(key), normal(value))).collect())
        }
        value => value.clone(),
    }
}

/// The calls of one scenario step.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Calls {
    /// Calls that change something, in order, with their bodies.
    pub changes: Vec<String>,
    /// Reads by phase, with their bodies.
    pub reads: BTreeMap<Phase, BTreeSet<String>>,
}

impl Calls {
    /// From recorded calls.
    pub fn of(calls: Vec<(Phase, fake::CallRecord)>) -> Self {
        let mut all = Self::default();
        // The caller identity is read once per process, and the clients' processes have different lifetimes.
        for (phase, call) in calls.into_iter().filter(|(_, call)| call.action != "GetCallerIdentity") {
            let name = format!("{}:{} {}", call.service, call.action, normal(&call.params));
            // Drift detection counts as a read: a Terraform plan refreshes first, but a Pulumi update does not.
            if ["Describe", "Get", "List", "Head", "Detect"].iter().any(|verb| call.action.starts_with(verb)) {
                all.reads.entry(phase).or_default().insert(name);
            } else {
                all.changes.push(format!("{name} {}", plain(&call.outcome)));
            }
        }
        // Terraform plans again at the start of an apply, and a plan with a change set uploads the template.
        all.changes.dedup_by(|next, call| next == call && call.contains("/joint-template-"));
        all
    }
}

/// Returns the simulator's stacks with their parameters, tags, outputs and resources.
pub fn stacks(simulator: &fake::World) -> Json {
    let place = fake::state::AccountRegion { account: fake::ACCOUNT.to_owned(), region: REGION.to_owned() };
    simulator.with(|state| {
        let stacks = state.region(&place).stacks.values().filter(|stack| stack.deleted.is_none());
        let each = stacks.map(|stack| {
            let parameters: Map<String, Json> = stack
                .config
                .parameters
                .iter()
                .map(|(name, value)| (name.clone(), json!(format!("{value:?}"))))
                .collect();
            let outputs: Map<String, Json> =
                stack.outputs.iter().map(|output| (output.key.clone(), json!(output.value))).collect();
            let resources: Map<String, Json> = stack
                .resources
                .iter()
                .map(|(logical, resource)| (logical.clone(), json!([resource.kind, resource.status])))
                .collect();
            normal(&json!({
                "name": stack.name, "status": stack.status, "parameters": parameters, "tags": stack.config.tags,
                "outputs": outputs, "resources": resources, "role": stack.role_arn, "policy": stack.policy,
                "notifications": stack.notification_arns, "protected": stack.protected, "rollback": stack.rollback,
                "disableRollback": stack.disable_rollback, "capabilities": stack.config.capabilities,
            }))
        });
        Json::Array(each.collect())
    })
}

/// Converts a Terraform path to a Pulumi path.
pub fn camel(path: &str, attributes: &[Attribute]) -> String {
    let (name, rest) = match path.find(['.', '[']) {
        Some(end) => path.split_at(end),
        None => (path, ""),
    };
    let Some(attribute) = attributes.iter().find(|attribute| attribute.name == name) else { return path.to_owned() };
    let bracket = if rest.starts_with('[') { rest.find("].").map_or(rest.len(), |end| end + 1) } else { 0 };
    let (index, deeper) = rest.split_at(bracket);
    // Pulumi uses dot notation for simple map keys.
    let plain = |name: &&str| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    let name = index.strip_prefix("[\"").and_then(|name| name.strip_suffix("\"]")).filter(plain);
    let index = name.map_or_else(|| index.to_owned(), |name| format!(".{name}"));
    match deeper.strip_prefix('.') {
        Some(deeper) => format!("{}{index}.{}", attribute.key, camel(deeper, attribute.children())),
        None if name.is_some() => format!("{}{index}", attribute.key),
        None => format!("{}{rest}", attribute.key),
    }
}

/// Shortens a violation's path to one that both clients can report, dropping set elements and map keys.
pub fn place(path: &str) -> String {
    let whole =
        FIELDS.iter().filter(|field| matches!(field.kind, Kind::Set | Kind::Map | Kind::Sets)).map(|field| field.path);
    let inside = |field: &&str| path.strip_prefix(field).is_some_and(|rest| rest.starts_with(['.', '[']));
    whole.into_iter().find(inside).unwrap_or(path).to_owned()
}

fn at<'a>(tree: &'a Json, path: &str) -> &'a Json {
    path.split('.').fold(tree, |tree, name| &tree[name])
}

/// Unwraps all Pulumi secrets in a value.
fn peeled(value: &Json) -> Json {
    match value {
        // A file or folder has a path where a secret has a value.
        Json::Object(map) if map.contains_key(SIGNATURE) => {
            peeled(map.get("value").or_else(|| map.get("path")).unwrap_or(&Json::Null))
        }
        Json::Object(map) => Json::Object(map.iter().map(|(key, value)| (key.clone(), peeled(value))).collect()),
        Json::Array(items) => Json::Array(items.iter().map(peeled).collect()),
        value => value.clone(),
    }
}

/// Returns the effective value of each field under Pulumi, and the unset paths that the plugin computes.
pub fn effective_inputs(inputs: &Json) -> (BTreeMap<&'static str, Json>, BTreeSet<&'static str>) {
    let (mut values, mut filled) = (BTreeMap::new(), BTreeSet::new());
    // A custom template has its own defaults.
    let template = at(inputs, "stack.template");
    let own = ["url", "body", "current"].iter().any(|from| !template[from].is_null() && template[from] != false);
    for field in FIELDS {
        let written = peeled(at(inputs, field.path));
        let default = field.default.filter(|_| !own || field.parameter.is_none());
        let default = default.map(Json::from).unwrap_or_default();
        let value = if written.is_null() { default } else { written };
        // The region of the provider is an output, too, and compared as such.
        if value.is_null() && (field.computed || field.path == starburst_schema::fields::REGION.path) {
            filled.insert(field.path);
        }
        values.insert(field.path, sorted(field, value));
    }
    (values, filled)
}

/// Returns the value of each field in a state of Terraform.
pub fn stored_inputs(
    state: &Json,
    attributes: &[Attribute],
    defaults: &BTreeMap<&'static str, Json>,
) -> BTreeMap<&'static str, Json> {
    let mut values = BTreeMap::new();
    for attribute in attributes {
        let value = &state[&attribute.name];
        match attribute.role {
            // Terraform stores no defaults for a feature that is off.
            Part::Section if value.is_null() && optional_feature(attribute).is_some() => {
                let paths = stored_inputs(value, attribute.children(), defaults);
                values.extend(defaults.clone().into_iter().filter(|(path, _)| paths.contains_key(path)));
            }
            Part::Section => values.extend(stored_inputs(value, attribute.children(), defaults)),
            Part::Input(field) | Part::Region(field) => {
                values.insert(field.path, sorted(field, keyed(value, attribute)));
            }
            _ => {}
        }
    }
    values
}

/// Converts the keys of nested objects to Pulumi names.
fn keyed(value: &Json, attribute: &Attribute) -> Json {
    let one = |item: &Json| {
        let each = attribute.children().iter().map(|child| (child.key.clone(), keyed(&item[&child.name], child)));
        Json::Object(each.filter(|(_, value)| !value.is_null()).collect())
    };
    match (&attribute.shape, value) {
        (Shape::Objects(_), Json::Array(items)) => items.iter().map(one).collect(),
        (Shape::Named(_), Json::Object(map)) => map.iter().map(|(name, item)| (name.clone(), one(item))).collect(),
        (Shape::Object(_), Json::Object(_)) => one(value),
        _ => value.clone(),
    }
}

/// Sorts sets and treats empty values as unset. Terraform has to store empty strings as they are configured.
fn sorted(field: &Field, value: Json) -> Json {
    match (field.kind, value) {
        (Kind::Set, Json::Array(mut items)) => {
            items.retain(|item| item != "");
            items.sort_by_key(Json::to_string);
            if items.is_empty() { Json::Null } else { Json::Array(items) }
        }
        (Kind::Sets, Json::Object(mut sets)) => {
            sets.values_mut().filter_map(Json::as_array_mut).for_each(|items| items.sort_by_key(Json::to_string));
            Json::Object(sets)
        }
        (Kind::List, Json::Array(items)) if items.is_empty() => Json::Null,
        (Kind::Text | Kind::File | Kind::Folder, Json::String(text)) if text.is_empty() => Json::Null,
        (Kind::Map, Json::Object(map)) if map.is_empty() => Json::Null,
        (_, value) => value,
    }
}

/// Returns outputs under Pulumi, without secrets that Terraform does not store.
pub fn pulumi_outputs(outputs: &Json, attributes: &[Attribute]) -> BTreeMap<&'static str, Json> {
    each_output(attributes, |name, _| normal(&peeled(&outputs[name])))
}

/// Returns outputs under Terraform.
pub fn terraform_outputs(state: &Json, attributes: &[Attribute]) -> BTreeMap<&'static str, Json> {
    each_output(attributes, |_, attribute| normal(&state[&attribute.name]))
}

fn each_output(
    attributes: &[Attribute],
    of: impl Fn(&'static str, &Attribute) -> Json,
) -> BTreeMap<&'static str, Json> {
    let found = attributes.iter().filter_map(|attribute| match attribute.role {
        Part::Output(output) => Some((output.name, of(output.name, attribute))),
        _ => None,
    });
    let found: BTreeMap<&'static str, Json> = found.collect();
    debug_assert!(found.len() + 2 >= OUTPUTS.len());
    found
}
