//! The provider's default tags: finds those that a cluster has, and plans an update when only they change. The tags of
//! a request are assembled in `cluster::request`.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::{ec2, hive_metastore, stack as stack_fields, superset};
use starburst_schema::{Effect, FIELDS, Field, NODE_GROUPS, Role};

use super::rolls;
use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Change, Plan, Prior, Settings};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::workers::owner::Owner;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::Stack;
use crate::value::Value;

/// Returns whether the provider is configured to ignore this tag key.
#[must_use]
pub fn is_ignored(settings: &Settings, key: &str) -> bool {
    settings.ignore_tags.contains(key)
        || settings.ignore_tag_prefixes.iter().any(|prefix| key.starts_with(prefix.as_str()))
}

/// Inserts a change for modified default tags, in field table order, unless the cluster's own tags change too.
/// `settings` is `None` if they are not known yet, in which case any tag may change. Does nothing if the private state
/// has not recorded the default tags.
pub fn add_change(settings: Option<&Settings>, prior: &Prior, inputs: &Inputs, changes: &mut Vec<Change>) {
    let field = &stack_fields::TAGS;
    let path = Path::from(field);
    let recorded = prior.private_state.default_tags.clone();
    let Some(recorded) = recorded.filter(|_| changes.iter().all(|change| change.path != path)) else { return };
    let before = merged(&recorded, &prior.inputs);
    let after = match settings {
        Some(settings) => merged(&settings.default_tags, inputs),
        None => Value::Unknown,
    };
    let counted = |tags: &Value| -> BTreeMap<String, Value> {
        let ignored = |key: &str| settings.is_some_and(|settings| is_ignored(settings, key));
        tags.as_map()
            .into_iter()
            .flatten()
            .filter(|(key, _)| !ignored(key))
            .map(|(k, v)| (k.clone(), v.clone()))
            .collect()
    };
    if !after.is_unknown() && counted(&before) == counted(&after) {
        return;
    }
    let place = |path: &Path| FIELDS.iter().position(|field| Path::from(*field) == *path);
    let at = changes.iter().position(|change| place(&change.path) > place(&path)).unwrap_or(changes.len());
    changes.insert(at, Change { path, before, after, effect: field.effect });
}

/// Returns a note that lists the changed default tags, if the cluster's own tags are unchanged.
#[must_use]
pub fn of_settings(prior: &Prior, inputs: &Inputs, changes: &[Change]) -> Option<Message> {
    let path = Path::from(&stack_fields::TAGS);
    let change = changes.iter().find(|change| change.path == path)?;
    if prior.inputs.at(&path) != inputs.at(&path) {
        return None;
    }
    let (Some(before), Some(after)) = (change.before.as_map(), change.after.as_map()) else {
        return Some(Message::new("default tags of the provider are not known yet"));
    };
    let shown = |tags: &BTreeMap<String, Value>, key: &str| {
        tags.get(key).and_then(Value::as_text).map_or_else(|| "none".to_owned(), str::to_owned)
    };
    let keys: BTreeSet<&String> =
        before.keys().chain(after.keys()).filter(|key| before.get(*key) != after.get(*key)).collect();
    let each: Vec<String> =
        keys.into_iter().map(|key| format!("{key}: {} → {}", shown(before, key), shown(after, key))).collect();
    Some(Message::new(format!("default tags of the provider change: {}", each.join(", "))))
}

/// Returns whether the stack has a launch template for a role.
#[must_use]
pub fn has_launch_template(role: Role, inputs: &Inputs) -> bool {
    role == Role::Worker || rolls::nodes(role, inputs) > 0
}

/// Returns whether an update writes the current tags into a role's launch template. That would replace the nodes, so it
/// happens only if the launch template changes anyway, or if the role gets its first nodes.
#[must_use]
pub fn gets_new_tags(role: Role, inputs: &Inputs, plan: &Plan) -> bool {
    let before = |field: &Field| {
        plan.changes.iter().find(|change| change.path == Path::from(field)).map(|change| &change.before)
    };
    let has_only_new_nodes = match role {
        Role::Coordinator => false,
        Role::Worker => {
            let has_fixed_size = Owner::of(inputs) == Owner::Program
                && before(&ec2::WORKER_SCALING).or(before(&ec2::AUTO_SCALING_MAX_WORKERS)).is_none();
            has_fixed_size && before(&ec2::WORKER_COUNT).and_then(Value::as_integer) == Some(0)
        }
        Role::Metastore => before(&hive_metastore::TYPE).is_some_and(|kind| !rolls::has_metastore_node(kind)),
        Role::Superset => before(&superset::ENABLED).is_some(),
    };
    // A group without nodes has no rolling update in the plan.
    let is_changed = |change: &Change| matches!(change.effect, Effect::Roll(roles) if roles.contains(&role));
    has_only_new_nodes || plan.template.leaves_custom() || plan.replaces(role) || plan.changes.iter().any(is_changed)
}

/// Returns the note on a change of tags that does not reach all launch templates.
#[must_use]
pub fn launch_tags_note(inputs: &Inputs, plan: &Plan) -> Option<Message> {
    let keeps_old_tags = |role| has_launch_template(role, inputs) && !gets_new_tags(role, inputs, plan);
    let lags = plan.touches(&stack_fields::TAGS)
        && plan.replace.is_empty()
        && plan.template.is_bundled()
        && NODE_GROUPS.iter().any(|group| keeps_old_tags(group.role));
    lags.then(|| {
        Message::new("the nodes' root volumes and interfaces get the new tags at their next rolling update, not before")
    })
}

/// Merges the default tags with the cluster's own, which take precedence.
fn merged(defaults: &BTreeMap<String, String>, inputs: &Inputs) -> Value {
    let mut all: BTreeMap<String, Value> =
        defaults.iter().map(|(key, text)| (key.clone(), Value::text(text.as_str()))).collect();
    all.extend(inputs.value(&stack_fields::TAGS).exposed().as_map().cloned().unwrap_or_default());
    Value::Map(all)
}

/// Returns the default tags that the stack still has, out of those last sent or, if none are recorded, the configured
/// ones. Overridden and ignored tags cannot be checked against AWS, so they count as present.
#[must_use]
pub fn live_defaults(
    settings: &Settings,
    state: &ClusterState,
    inputs: &Inputs,
    stack: &Stack,
) -> BTreeMap<String, String> {
    let own = inputs.value(&stack_fields::TAGS);
    let covered = |key: &str| own.as_map().is_some_and(|own| own.contains_key(key)) || is_ignored(settings, key);
    let sent = state.default_tags.as_ref().unwrap_or(&settings.default_tags);
    let is_present = |key: &String, text: &String| covered(key) || stack.tags.get(key) == Some(text);
    sent.iter().filter(|(key, text)| is_present(key, text)).map(|(key, text)| (key.clone(), text.clone())).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use starburst_schema::Effect;

    use crate::cluster::plan::tags::*;
    use crate::cluster::plan_with_settings;
    use crate::path::Casing;

    fn settings(team: &str) -> Settings {
        Settings { default_tags: BTreeMap::from([("team".to_owned(), team.to_owned())]), ..Settings::default() }
    }

    fn planned(settings: Option<&Settings>, recorded: Option<&str>, inputs: serde_json::Value) -> Plan {
        let default_tags = recorded.map(|team| self::settings(team).default_tags);
        let record = ClusterState { default_tags, ..ClusterState::default() };
        let mut outputs = Value::Map(BTreeMap::new());
        outputs.put(&Path::root().key(crate::cluster::STATE_KEY), record.to_value());
        let inputs = Inputs::from(&inputs);
        plan_with_settings(
            settings,
            Some(&Prior::new(String::new(), inputs.clone(), outputs).expect("a known form")),
            &inputs,
        )
    }

    fn paths(plan: &Plan) -> Vec<(String, Effect)> {
        plan.changes.iter().map(|change| (change.path.render(Casing::Camel), change.effect)).collect()
    }

    #[test]
    fn other_default_tags_are_a_change_in_place() {
        let changed = vec![("stack.tags".to_owned(), Effect::InPlace)];
        assert_eq!(paths(&planned(Some(&settings("web")), Some("data"), json!({}))), changed);
        assert_eq!(paths(&planned(Some(&Settings::default()), Some("data"), json!({}))), changed);
        assert_eq!(paths(&planned(Some(&settings("data")), Some("data"), json!({}))), []);
    }

    #[test]
    fn default_tags_that_are_not_known_yet_count_as_changed() {
        let plan = planned(None, Some("data"), json!({}));
        assert!(plan.touches_stack() && plan.changes[0].after.is_unknown());
        assert!(planned(None, None, json!({})).is_empty(), "a record without them says nothing");
    }

    #[test]
    fn a_default_tag_that_is_covered_or_ignored_is_no_change() {
        let own = json!({ "stack": { "tags": { "team": "own" } } });
        assert!(planned(Some(&settings("web")), Some("data"), own).is_empty());
        let ignoring = Settings { ignore_tag_prefixes: vec!["te".to_owned()], ..settings("web") };
        assert!(planned(Some(&ignoring), Some("data"), json!({})).is_empty());
    }
}
