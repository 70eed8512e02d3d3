//! Renders the simulator's observable state as text for comparison, without the IDs, addresses and times that differ
//! between runs.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::LazyLock;

use base64::Engine as _;
use fake_aws::World;
use fake_aws::groups::Group;
use fake_aws::stacks::Stack;
use fake_aws::state::Region;
use regex::Regex;
use serde_json::{Value as Json, json};

/// Matches EC2, CloudFormation and Secrets Manager IDs, IP addresses and timestamps.
static PASSING: LazyLock<Regex> = LazyLock::new(|| {
    let forms = [
        r"[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
        r"(?-u:\b)[a-z]+-[0-9a-f]{8,17}(?-u:\b)",
        r"-[A-Z0-9]{12}(-[A-Z0-9]{6})?(?-u:\b)",
        r"(?-u:\b)[0-9]{1,3}([.-][0-9]{1,3}){3}(?-u:\b)",
        r"[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z",
    ];
    Regex::new(&forms.join("|")).unwrap_or_else(|error| panic!("{error}"))
});

/// Returns all simulator state that a user can observe.
pub fn summary(world: &World) -> String {
    let seen = world.with(|state| {
        let places = state.places.iter().map(|(place, region)| (place.region.clone(), observed(region)));
        json!(places.collect::<BTreeMap<_, _>>())
    });
    serde_json::to_string_pretty(&plain(&seen)).unwrap_or_default()
}

fn observed(region: &Region) -> Json {
    let objects = region.objects.iter().map(|((kind, _), object)| json!([kind, object.properties]));
    let secrets = region.secrets.values().map(|secret| {
        let versions: Vec<_> = secret.versions.iter().map(|(_, value, stages)| json!([given(value), stages])).collect();
        json!([secret.name, versions, secret.tags, secret.deleted.is_some()])
    });
    // The next update or the destroy removes the templates that a killed run has left.
    let is_file = |key: &&String| !key.contains("/joint-template-");
    let buckets =
        region.buckets.iter().map(|(name, bucket)| (name, Vec::from_iter(bucket.objects.keys().filter(is_file))));
    // Instances and their volumes are covered by the groups. Whether EC2 still lists a terminated one depends on
    // timing.
    let lasting = region.ec2.iter().filter(|(kind, _)| !matches!(**kind, "instance" | "volume"));
    json!({
        "stacks": sorted(region.stacks.values().filter(had_resources).map(stack)),
        "groups": sorted(region.groups.values().map(group)),
        "ec2": lasting.map(|(kind, found)| (*kind, found.len())).collect::<BTreeMap<_, _>>(),
        "objects": sorted(objects),
        "secrets": sorted(secrets),
        "buckets": buckets.collect::<BTreeMap<_, _>>(),
    })
}

/// Returns a secret's value, or a placeholder if AWS generated it.
fn given(value: &str) -> &str {
    let made_up = value.len() == 64 && value.bytes().all(|byte| byte.is_ascii_hexdigit());
    if made_up { "made up" } else { value }
}

/// Hashes text that is too long to compare line by line.
fn hash(text: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    hasher.finish()
}

/// The rerun of a killed create deletes a stack whose change set was never executed.
fn had_resources(stack: &&Stack) -> bool {
    stack.deleted.is_none() || stack.events.iter().any(|event| event.logical != stack.name)
}

fn stack(stack: &Stack) -> Json {
    let outputs = stack.outputs.iter().map(|output| (&output.key, &output.value));
    let parameters = stack.config.parameters.iter().map(|(name, value)| (name, format!("{value:?}")));
    let resources = stack
        .resources
        .values()
        .map(|resource| json!([resource.logical, resource.kind, resource.status, resource.tags, resource.properties]));
    json!({
        "name": stack.name,
        "status": stack.status,
        "operations": stack.operations.iter().map(|(_, kind)| *kind).collect::<Vec<_>>(),
        "template": hash(&stack.config.template.body),
        "parameters": parameters.collect::<BTreeMap<_, _>>(),
        "tags": stack.config.tags,
        "capabilities": stack.config.capabilities,
        "protected": stack.protected,
        "role": stack.role_arn,
        "outputs": outputs.collect::<BTreeMap<_, _>>(),
        "resources": sorted(resources),
    })
}

fn group(group: &Group) -> Json {
    let instances = group.instances.iter().map(|instance| json!([instance.kind, instance.state]));
    json!({
        "of": group.logical,
        "sizes": [group.min, group.desired, group.max],
        "instances": sorted(instances),
        "suspended": group.suspended,
        "hooks": group.hooks.keys().collect::<Vec<_>>(),
        "tags": group.tags,
    })
}

fn plain(value: &Json) -> Json {
    match value {
        Json::String(text) => {
            // User data is shown in base64, with ids in it.
            let decoded = base64::engine::general_purpose::STANDARD.decode(text).ok().filter(|_| text.len() > 256);
            let text = decoded.map_or_else(|| text.clone(), |bytes| String::from_utf8_lossy(&bytes).into_owned());
            json!(PASSING.replace_all(&text, "#"))
        }
        Json::Array(items) => items.iter().map(plain).collect(),
        Json::Object(map) => Json::Object(map.iter().map(|(key, value)| (key.clone(), plain(value))).collect()),
        other => other.clone(),
    }
}

fn sorted(items: impl Iterator<Item = Json>) -> Vec<Json> {
    let mut items: Vec<Json> = items.map(|item| plain(&item)).collect();
    items.sort_by_cached_key(Json::to_string);
    items
}
