//! Diffs two sets of inputs by effective value: an explicit default equals an unset input, sets ignore order, and files
//! are compared by content.

use starburst_schema::field::QUERY_NODES;
use starburst_schema::fields::{self, ec2, hive_metastore as hive, network, superset};
use starburst_schema::{Effect, FIELDS, Field, outputs};

use super::computed_values::{computed_values, vpc_of};
use super::imported::Imported;
use super::{cache_mode, engine};
use crate::cluster::api::{Change, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::same;
use crate::cluster::inputs::parameters;
use crate::old_stacks::features::Feature;
use crate::old_stacks::upgrade::template_change;
use crate::path::Path;
use crate::value::Value;

/// Returns all fields whose effective value differs, in field table order.
#[must_use]
pub fn changes(prior: &Prior, inputs: &Inputs) -> Vec<Change> {
    let imported = Imported::new(prior, inputs);
    let each = FIELDS.iter().filter_map(|field| {
        let change = change(prior, inputs, field, &imported)?;
        Some(if imported.is_deployed(field, &change) {
            Change { effect: Effect::Operational, ..change }
        } else {
            change
        })
    });
    each.collect()
}

/// Returns every input that is set as an addition, for a new cluster.
#[must_use]
pub fn additions(inputs: &Inputs) -> Vec<Change> {
    let written = FIELDS.iter().map(|field| (*field, inputs.written(field)));
    written
        .filter(|(_, value)| !value.is_null())
        .map(|(field, value)| Change {
            path: Path::from(field),
            before: Value::Null,
            after: value.clone(),
            effect: field.effect,
        })
        .collect()
}

fn change(prior: &Prior, inputs: &Inputs, field: &'static Field, imported: &Imported<'_>) -> Option<Change> {
    let path = Path::from(field);
    let written = inputs.at(&path);
    if field.path == fields::stack::TEMPLATE_VERSION.path
        && !written.has_unknown()
        && let Some(versions) = template_change(Some(prior), inputs).versions()
    {
        return version_change(prior, inputs, field, versions);
    }
    if field.path == fields::alluxio::MODE.path && !template_change(Some(prior), inputs).involves_custom() {
        let before = Value::text(cache_mode::current(prior).name());
        let after = cache_mode::resolve(Some(prior), inputs).map_or(Value::Unknown, |mode| Value::text(mode.name()));
        return (before != after).then_some(Change { path, before, after, effect: field.effect });
    }
    // An input that stays unset is not a change, even if a different template has a different default.
    let is_unwritten = prior.inputs.at(&path).is_null()
        && [&prior.inputs, inputs].iter().all(|inputs| inputs.part_of_endpoint(field).is_none());
    if written.is_null() && (parameters::is_kept(field) || is_unwritten) {
        return None;
    }
    if field.kept && inputs.is_empty_list(field) {
        let can_remove = Feature::OptionalGroups.is_in(template_change(Some(prior), inputs).next_version());
        if !can_remove || prior.inputs.texts(field).is_empty() {
            return None;
        }
    }
    let mut before = prior.inputs.value(field);
    if before.is_null() && !written.is_null() {
        before = imported.aliased_value(field).unwrap_or_else(|| resolved(prior, field));
    }
    let after = inputs.value(field);
    // Terraform stores defaults, and a custom template has none. That must not replace the cluster.
    if field.effect == Effect::Replace && after.is_null() && before == prior.inputs.default_for(field) {
        return None;
    }
    if same(field, &before, &after) {
        return None;
    }
    if field.path == fields::presto::RELEASE.path && keeps_prestodb_release(prior, inputs) {
        return Some(Change { effect: Effect::Operational, path, before, after });
    }
    let effect = if reverts_drift(prior, field, &after) { Effect::InPlace } else { effect(prior, inputs, field) };
    Some(Change { effect, path, before, after })
}

/// Returns whether the stack goes on naming the same release, although `presto.release` is added or removed.
fn keeps_prestodb_release(prior: &Prior, inputs: &Inputs) -> bool {
    let template = template_change(Some(prior), inputs);
    let [before, after] = [&prior.inputs, inputs].map(|inputs| engine::named_prestodb(Some(prior), inputs, &template));
    before.is_some() && before == after && !template.involves_custom()
}

/// Diffs the bundled template version. A different spelling of the same version, such as `latest`, only updates the
/// client's state.
fn version_change(prior: &Prior, inputs: &Inputs, field: &'static Field, (had, next): (u32, u32)) -> Option<Change> {
    let path = Path::from(field);
    if next != had {
        let number = |number: u32| Value::text(number.to_string());
        return Some(Change { path, before: number(had), after: number(next), effect: field.effect });
    }
    let (before, after) = (prior.inputs.at(&path).clone(), inputs.at(&path).clone());
    (before != after).then_some(Change { path, before, after, effect: Effect::Operational })
}

/// Returns whether the change only reverts drift on a resource other than a node. In that case the stack's parameter
/// already has the program's value.
fn reverts_drift(prior: &Prior, field: &Field, after: &Value) -> bool {
    let state = &prior.private_state;
    let deployed = state.drifted_inputs.get(field.path);
    deployed.is_some() && parameters::encode(field, after).as_ref() == deployed
}

/// Returns the value that the plugin chose for an unset input, from the outputs or else from the private state.
fn resolved(prior: &Prior, field: &Field) -> Value {
    let output = |name: &str| prior.outputs.at(&Path::field(name)).clone();
    match field.path {
        path if path == fields::REGION.path => output(outputs::REGION),
        path if path == fields::stack::NAME.path => output(outputs::STACK_NAME),
        path if path == network::VPC_ID.path => vpc_of(prior).map_or(Value::Null, Value::text),
        path if path == ec2::IMAGE_ID.path => {
            prior.outputs.at(&Path::field(outputs::IMAGE_IDS).key("coordinator")).clone()
        }
        path if path == ec2::WORKER_IMAGE_ID.path => {
            prior.outputs.at(&Path::field(outputs::IMAGE_IDS).key("worker")).clone()
        }
        _ => computed_values(&prior.inputs, &prior.private_state).at(&Path::from(field)).clone(),
    }
}

/// Returns the effect of changing a field on this cluster. Some effects depend on other fields.
fn effect(prior: &Prior, inputs: &Inputs, field: &Field) -> Effect {
    let either = |other: &Field, wanted: &dyn Fn(&Value) -> bool| {
        wanted(&prior.inputs.value(other)) || wanted(&inputs.value(other))
    };
    let both = |other: &Field, wanted: &dyn Fn(&Value) -> bool| {
        wanted(&prior.inputs.value(other)) && wanted(&inputs.value(other))
    };
    if field.section() == hive::TYPE.section() && matches!(field.effect, Effect::Roll(_)) {
        // An external metastore has no node of its own: every node knows its address.
        if either(&hive::TYPE, &|kind| kind.as_text() == Some("external")) {
            return Effect::Roll(QUERY_NODES);
        }
    }
    if field.section() == superset::ENABLED.section()
        && matches!(field.effect, Effect::Roll(_))
        && !both(&superset::ENABLED, &|on| on.as_bool() != Some(false))
    {
        return Effect::InPlace;
    }
    field.effect
}
