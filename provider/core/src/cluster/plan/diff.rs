//! Which fields change between two sets of inputs: effective values are compared, so that a written default is equal
//! to an absent one, order does not matter in sets, and files are compared by content. Knows no role and no roll.

use starburst_schema::field::QUERY_NODES;
use starburst_schema::fields::{self, ec2, hive_metastore as hive, network, superset};
use starburst_schema::{Effect, FIELDS, Field, Kind, outputs};

use super::computed_values::computed_values;
use super::template_version;
use crate::cluster::api::{Change, Prior};
use crate::cluster::custom_template::{alias, is_as_imported, policy_digest, repeats_import};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::same;
use crate::cluster::inputs::parameters;
use crate::path::Path;
use crate::value::Value;

/// Returns all fields whose effective value differs, in the order of the table.
#[must_use]
pub fn changes(prior: &Prior, inputs: &Inputs) -> Vec<Change> {
    // An import knows no aliases, and no inputs that the template does not take.
    let is_repeated = repeats_import(&prior.record, &prior.inputs, inputs);
    let each = FIELDS.iter().filter_map(|field| {
        let change = change(prior, inputs, field)?;
        let is_there = is_repeated && only_fills_parameters(field) || is_imported_policy(prior, field, &change);
        Some(if is_there { Change { effect: Effect::Operational, ..change } } else { change })
    });
    each.collect()
}

/// Returns whether an input reaches a custom template only by parameters that AWS shows.
fn only_fills_parameters(field: &Field) -> bool {
    let by_name = [&fields::stack::TEMPLATE_PARAMETERS, &fields::stack::TEMPLATE_PARAMETER_ALIASES];
    let is_local = matches!(field.kind, Kind::File | Kind::Folder);
    by_name.iter().any(|other| other.path == field.path) || field.parameter.is_some() && !field.is_secret() && !is_local
}

/// Returns whether the program writes the stack policy that an import found.
fn is_imported_policy(prior: &Prior, field: &Field, change: &Change) -> bool {
    field.path == fields::stack::POLICY_BODY.path
        && change.before.is_null()
        && change.after.as_text().is_some_and(|policy| prior.record.imported_policy == Some(policy_digest(policy)))
}

/// Returns everything that is written, as additions to nothing.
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

fn change(prior: &Prior, inputs: &Inputs, field: &'static Field) -> Option<Change> {
    let path = Path::from(field);
    let written = inputs.at(&path);
    if field.path == fields::stack::TEMPLATE_VERSION.path
        && !written.has_unknown()
        && let Some(versions) = template_version::template_change(Some(prior), inputs).versions()
    {
        return version_change(prior, inputs, field, versions);
    }
    // Where nothing is written before and after, another default of another template is no change of the program's.
    let is_unwritten = prior.inputs.at(&path).is_null()
        && [&prior.inputs, inputs].iter().all(|inputs| inputs.part_of_endpoint(field).is_none());
    if written.is_null() && (is_kept(field) || is_unwritten) {
        return None;
    }
    let mut before = prior.inputs.value(field);
    if before.is_null() && !written.is_null() {
        before = under_alias(prior, inputs, field).unwrap_or_else(|| resolved(prior, field));
    }
    let after = inputs.value(field);
    if same(field, &before, &after) {
        return None;
    }
    let effect = if is_brought_back(prior, field, &after) { Effect::InPlace } else { effect(prior, inputs, field) };
    Some(Change { effect, path, before, after })
}

/// Returns the version of the bundled template that the stack had against the one it gets: another text for the same
/// version reaches the client's state alone.
fn version_change(prior: &Prior, inputs: &Inputs, field: &'static Field, (had, next): (u32, u32)) -> Option<Change> {
    let path = Path::from(field);
    if next != had {
        let number = |number: u32| Value::text(number.to_string());
        return Some(Change { path, before: number(had), after: number(next), effect: field.effect });
    }
    let (before, after) = (prior.inputs.at(&path).clone(), inputs.at(&path).clone());
    (before != after).then_some(Change { path, before, after, effect: Effect::Operational })
}

/// Returns whether the change only undoes what somebody did outside of the program to a resource that is no node: the
/// stack has the program's value already.
fn is_brought_back(prior: &Prior, field: &Field, after: &Value) -> bool {
    let state = &prior.record;
    let deployed = state.drifted_inputs.get(field.path);
    deployed.is_some() && parameters::encode(field, after).as_ref() == deployed
}

/// Returns whether absent means that the cluster keeps what it has.
fn is_kept(field: &Field) -> bool {
    let kept = [
        fields::stack::NAME.path,
        network::SUBNET_AUTO_ASSIGNS_PUBLIC_IP.path,
        fields::presto::VERSION.path,
        fields::REGION.path,
    ];
    field.required || kept.contains(&field.path)
}

/// Returns the value that the stack has in the parameter which a new alias gives to this input. An import knows no
/// aliases, so it finds such a value among the template's own parameters.
fn under_alias(prior: &Prior, inputs: &Inputs, field: &Field) -> Option<Value> {
    let name = alias(inputs, field.parameter.filter(|_| !field.is_secret())?.name)?;
    let value = prior.inputs.at(&Path::from(&fields::stack::TEMPLATE_PARAMETERS).key(&name));
    Some(parameters::decode(field, value.as_text()?))
}

/// Returns what the plugin filled in for a value that was not written: as the outputs tell it, else as the record has
/// it.
fn resolved(prior: &Prior, field: &Field) -> Value {
    let told = |name: &str| prior.outputs.at(&Path::field(name)).clone();
    match field.path {
        path if path == fields::REGION.path => told(outputs::REGION),
        path if path == fields::stack::NAME.path => told(outputs::STACK_NAME),
        path if path == ec2::IMAGE_ID.path => {
            prior.outputs.at(&Path::field(outputs::IMAGE_IDS).key("coordinator")).clone()
        }
        path if path == ec2::WORKER_IMAGE_ID.path => {
            prior.outputs.at(&Path::field(outputs::IMAGE_IDS).key("worker")).clone()
        }
        _ => computed_values(&prior.inputs, &prior.record).at(&Path::from(field)).clone(),
    }
}

/// Returns what a change does here: some rows of the table depend on another field.
fn effect(prior: &Prior, inputs: &Inputs, field: &Field) -> Effect {
    let either = |other: &Field, wanted: &dyn Fn(&Value) -> bool| {
        wanted(&prior.inputs.value(other)) || wanted(&inputs.value(other))
    };
    let both = |other: &Field, wanted: &dyn Fn(&Value) -> bool| {
        wanted(&prior.inputs.value(other)) && wanted(&inputs.value(other))
    };
    if [fields::stack::TEMPLATE_BODY.path, fields::stack::TEMPLATE_CURRENT.path].contains(&field.path)
        && is_as_imported(&prior.record, &prior.inputs, inputs)
    {
        return Effect::Operational;
    }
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
