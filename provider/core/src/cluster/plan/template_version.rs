//! Selects the bundled template version for the next operation, and describes what a version change does to a cluster.
//! A stack keeps its version until the program requests another.

use serde_json::Value as Json;
use starburst_schema::codes::input::INPUT_NEEDS_VERSION;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::network::SECURITY_GROUP_IDS;
use starburst_schema::fields::presto::{CHECKS, EXTERNAL_ACCESS_CIDRS};
use starburst_schema::fields::{alluxio, ec2, stack as fields};
use starburst_schema::outputs::REGION;
use starburst_schema::{FIELDS, NODE_GROUPS, Role};

use super::catalog_names;
use crate::cluster::api::{Prior, StackTemplate, TemplateChange};
use crate::cluster::custom_template::{Source, source};
use crate::cluster::inputs::access::CERTIFICATES;
use crate::cluster::inputs::cache::{CacheMode, is_embedded};
use crate::cluster::inputs::check_sql::needs_comment_support;
use crate::cluster::inputs::connectors::{Connector, connectors};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::selected;
use crate::cluster::inputs::equality::same;
use crate::cluster::inputs::long_lists;
use crate::cluster::inputs::{catalogs, parameters};
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::{ParameterValue, Stack};
use crate::template::expected::{Expected, launch_template};
use crate::template::resource_types::LAUNCH_PROPERTIES;
use crate::template::{self, Feature, VERSION, Version};

/// Returns the stack's version after the next operation. A number selects that version. `latest` resolves once, when it
/// is first set, so it never upgrades a cluster later. If the input is unset, an existing stack keeps its version.
#[must_use]
pub fn target_version(prior: Option<&Prior>, inputs: &Inputs) -> u32 {
    let written = inputs.text(&fields::TEMPLATE_VERSION);
    let number = written.as_deref().and_then(|text| text.parse().ok());
    let had = prior.and_then(|prior| prior.inputs.text(&fields::TEMPLATE_VERSION));
    let kept = prior.map(template_of).filter(|_| written.is_none() || written == had);
    number.unwrap_or(match kept {
        Some(StackTemplate::Bundled(version)) if version > 0 => version,
        _ => VERSION,
    })
}

/// Returns the stack's template before and after the next operation.
#[must_use]
pub fn template_change(prior: Option<&Prior>, inputs: &Inputs) -> TemplateChange {
    let after = if inputs.uses_custom_template() {
        StackTemplate::Custom
    } else {
        StackTemplate::Bundled(target_version(prior, inputs))
    };
    TemplateChange { before: prior.map(template_of), after, is_current: source(inputs) == Some(Source::Current) }
}

fn template_of(prior: &Prior) -> StackTemplate {
    if prior.inputs.uses_custom_template() {
        return StackTemplate::Custom;
    }
    StackTemplate::Bundled(prior.private_state.template_version)
}

/// Returns an error for each input that the target version does not support.
#[must_use]
pub fn unsupported_inputs(template: &TemplateChange, inputs: &Inputs) -> Vec<Violation> {
    let StackTemplate::Bundled(number) = template.after else { return Vec::new() };
    let all: Vec<Version> = (1..=VERSION).filter_map(template::version).collect();
    let mut violations = lacking_among(&all, number, inputs);
    if !Feature::ZeroWorkers.is_in(number) && inputs.count(&ec2::WORKER_COUNT) == Some(0) {
        violations.push(needs_version(
            Path::from(&ec2::WORKER_COUNT),
            Feature::ZeroWorkers.since(),
            number,
            "use 1 or more",
        ));
    }
    let has_no_groups = inputs.is_absent(&SECURITY_GROUP_IDS) || inputs.is_empty_list(&SECURITY_GROUP_IDS);
    let needed_none =
        template.before.is_none() || template.versions().is_some_and(|(had, _)| Feature::OptionalGroups.is_in(had));
    if has_no_groups && needed_none && !Feature::OptionalGroups.is_in(number) {
        let since = Feature::OptionalGroups.since();
        violations.push(needs_version(Path::from(&SECURITY_GROUP_IDS), since, number, "name a security group"));
    }
    if !Feature::LongLists.is_in(number) {
        let networks =
            Some(&EXTERNAL_ACCESS_CIDRS).filter(|field| inputs.texts(field).len() > template::ACCESS_CIDR_COUNT);
        let arns: usize = catalogs::secrets(inputs).iter().map(|arn| arn.len() + 1).sum();
        let long = long_lists::of(inputs, number)
            .into_iter()
            .map(|list| list.field)
            .chain(networks)
            .chain((arns > catalogs::LONGEST_ARNS).then_some(&CATALOGS));
        let paths = std::collections::BTreeSet::from_iter(long.map(Path::from)).into_iter();
        violations
            .extend(paths.map(|path| needs_version(path, Feature::LongLists.since(), number, "use fewer entries")));
    }
    if !Feature::S3Tables.is_in(number) {
        let paths = connectors(inputs.written(&CATALOGS))
            .into_iter()
            .filter(Connector::has_table_bucket)
            .map(|one| one.path().key(catalogs::TABLE_BUCKET));
        violations.extend(paths.map(|path| needs_version(path, Feature::S3Tables.since(), number, "leave it out")));
    }
    if Feature::BlueGreen.is_in(number) && !Feature::CommentsInChecks.is_in(number) {
        let checks = inputs.written(&CHECKS).as_list().into_iter().flatten().enumerate();
        let commented = checks.filter(|(_, check)| check.as_text().is_some_and(needs_comment_support));
        let otherwise = "save it without comments and a byte order mark, and without `table (` in a string";
        violations.extend(commented.map(|(index, _)| {
            needs_version(Path::from(&CHECKS).index(index), Feature::CommentsInChecks.since(), number, otherwise)
        }));
    }
    if !Feature::TieredCache.is_in(number) && inputs.is(&alluxio::MODE, CacheMode::Tiered.name()) {
        violations.push(needs_version(
            Path::from(&alluxio::MODE),
            Feature::TieredCache.since(),
            number,
            "use `cluster`",
        ));
    }
    if !Feature::Presto.is_in(number) && selected(inputs).is_some_and(template::Engine::is_prestodb) {
        let certificates = CERTIFICATES.into_iter().filter(|field| inputs.is_written(field));
        let paths = certificates.chain(is_embedded(inputs).then_some(&alluxio::MODE)).map(Path::from);
        violations.extend(paths.map(|path| needs_version(path, Feature::Presto.since(), number, "use Trino")));
    }
    if Feature::Catalogs.is_in(number) && !Feature::AnyCatalogName.is_in(number) {
        let names = catalog_names::unusual(inputs).into_iter();
        violations.extend(
            names.map(|path| needs_version(path, Feature::AnyCatalogName.since(), number, "choose another name")),
        );
    }
    violations
}

pub(super) fn needs_version(path: Path, first: u32, number: u32, otherwise: &str) -> Violation {
    let message = Message::new(format!(
        "this needs version {first} of the bundled template, and the cluster has version {number}"
    ));
    let instead = Message::new("set ").field(&fields::TEMPLATE_VERSION).text(format!(" = `{first}`, or {otherwise}"));
    Violation::error(&INPUT_NEEDS_VERSION, path, message, instead)
}

fn lacking_among(versions: &[Version], number: u32, inputs: &Inputs) -> Vec<Violation> {
    let Some(version) = versions.iter().find(|version| version.number == number) else { return Vec::new() };
    let declared = version.parameters();
    let later: Vec<_> = versions.iter().filter(|version| version.number > number).collect();
    let mut violations = Vec::new();
    for field in FIELDS {
        let Some(parameter) = field.parameter.filter(|parameter| !declared.contains(parameter.name)) else { continue };
        let nothing = Inputs::default();
        // Versions without a mode run `cluster`, and `tiered` has its own error.
        let is_other_mode = field.path == alluxio::MODE.path && !is_embedded(inputs);
        if !inputs.is_written(field) || is_other_mode || same(field, &nothing.value(field), &inputs.value(field)) {
            continue;
        }
        let first = later.iter().find(|version| version.parameters().contains(parameter.name));
        let first = first.map_or(VERSION, |version| version.number);
        violations.push(needs_version(Path::from(*field), first, number, "leave it out"));
    }
    violations
}

/// Returns the roles whose nodes a version change replaces.
#[must_use]
pub fn rolled(template: &TemplateChange, prior: &Prior, inputs: &Inputs) -> Vec<Role> {
    if inputs.written(&fields::TEMPLATE_VERSION).is_unknown() {
        return NODE_GROUPS.iter().map(|group| group.role).collect();
    }
    let Some((from, to)) = template.other_version() else { return Vec::new() };
    let (stack, region) = predicted_stack(prior, inputs);
    let (before, after) = (Expected::new(from, &stack, &region), Expected::new(to, &stack, &region));
    NODE_GROUPS.iter().filter(|group| rolls(&before, &after, group.logical_id)).map(|group| group.role).collect()
}

fn rolls(before: &Expected<'_>, after: &Expected<'_>, group: &str) -> bool {
    let (was, is) = (before.properties(group), after.properties(group));
    let node = launch_template(&is)["LaunchTemplateId"].as_str().unwrap_or_default();
    let node = node.trim_start_matches("${").trim_end_matches('}');
    LAUNCH_PROPERTIES.iter().any(|name| was[*name] != is[*name]) || before.properties(node) != after.properties(node)
}

/// Returns preview notes on how a version change affects this cluster.
#[must_use]
pub fn notes(template: &TemplateChange, prior: &Prior, inputs: &Inputs) -> Vec<Message> {
    let Some((from, to)) = template.other_version() else { return Vec::new() };
    let versions = format!("the bundled template goes from version {from} to version {to}");
    if template::version(from).is_none() {
        return vec![Message::new(format!("{versions}; what that changes is not known to this version of the plugin"))];
    }
    let (stack, region) = predicted_stack(prior, inputs);
    let lines = differences(&Expected::new(from, &stack, &region), &Expected::new(to, &stack, &region));
    if lines.is_empty() {
        return vec![Message::new(format!("{versions}; nothing changes for this cluster"))];
    }
    let mut notes = vec![Message::new(format!("{versions}; for this cluster that changes:"))];
    notes.extend(lines.into_iter().map(|line| Message::new(format!("  {line}"))));
    notes
}

/// Returns the outage of catalogs whose files differ between the two versions.
#[must_use]
pub fn catalog_outage(template: &TemplateChange, inputs: &Inputs) -> Option<Message> {
    let (from, to) = template.other_version()?;
    let path = Path::from(&CATALOGS);
    let outage = ": catalogs with a password in a property, or with a secret user, fail until all nodes are replaced";
    (catalogs::with_secret_references(inputs, from).at(&path) != catalogs::with_secret_references(inputs, to).at(&path))
        .then(|| Message::of(&CATALOGS).text(outage))
}

/// Returns the outage of a downgrade to the version whose proxy fails on current images.
#[must_use]
pub fn downgrade_outage(template: &TemplateChange) -> Option<Message> {
    template.other_version().filter(|(from, to)| from > to && *to == Feature::Proxy.since()).map(|(_, to)| {
        Message::of(&fields::TEMPLATE_VERSION).text(format!(
            ": on a current image of Amazon Linux, the coordinators of version {to} reset every connection, so the \
             cluster stays down until you upgrade again"
        ))
    })
}

/// Returns a line for each resource and output that differs, in the order of their names.
fn differences(before: &Expected<'_>, after: &Expected<'_>) -> Vec<String> {
    let (mut was, mut is) = (before.resources(), after.resources());
    let mut lines = Vec::new();
    // The number and names of these resources depend on how the template is sent.
    let pieces: Vec<String> = (1..=VERSION).filter_map(template::version).flat_map(|one| one.script_pieces()).collect();
    let all = was.len() + is.len();
    was.retain(|id, _| !pieces.contains(id));
    is.retain(|id, _| !pieces.contains(id));
    if was.len() + is.len() < all {
        lines.push("the node program, stored in wait condition handles".to_owned());
    }
    for (id, kind) in is.iter().filter(|(id, _)| !was.contains_key(*id)) {
        lines.push(format!("{id} ({kind}) is new"));
    }
    for (id, kind) in &was {
        if !is.contains_key(id) {
            lines.push(format!("{id} ({kind}) is removed"));
        } else if before.definition(id) != after.definition(id) {
            let parts = parts(&before.definition(id), &after.definition(id));
            lines.push(format!("{id} ({kind}): {}", parts.join(", ")));
        }
    }
    let (was, is) = (before.outputs(), after.outputs());
    let other: Vec<&str> =
        was.keys().chain(is.keys()).map(String::as_str).filter(|key| was.get(*key) != is.get(*key)).collect();
    let other = std::collections::BTreeSet::from_iter(other);
    if !other.is_empty() {
        lines.push(format!("outputs: {}", Vec::from_iter(other).join(", ")));
    }
    lines
}

/// Returns the names of the properties and attributes that differ between two definitions of a resource.
fn parts(before: &Json, after: &Json) -> Vec<String> {
    let keys = |one: &Json, other: &Json| -> Vec<String> {
        let all = one.as_object().into_iter().chain(other.as_object()).flat_map(|map| map.keys().cloned());
        let all: std::collections::BTreeSet<String> = all.collect();
        all.into_iter().filter(|key| one[key.as_str()] != other[key.as_str()]).collect()
    };
    let attributes = keys(before, after);
    let own = attributes.iter().filter(|name| *name != "Properties").cloned();
    keys(&before["Properties"], &after["Properties"]).into_iter().chain(own).collect()
}

/// Returns the predicted stack after the update, and its region. Its parameters determine which resources exist.
fn predicted_stack(prior: &Prior, inputs: &Inputs) -> (Stack, String) {
    let state = &prior.private_state;
    let mut texts = state.derived.clone();
    let uploaded = parameters::Uploaded::new();
    for (name, value) in parameters::from_inputs(inputs, None, &uploaded) {
        if let ParameterValue::Text(text) | ParameterValue::Secret(text) = value {
            texts.insert(name, text);
        }
    }
    let output = |name: &str| prior.outputs.at(&Path::field(name)).as_text().unwrap_or_default().to_owned();
    let name = inputs.stack_name().unwrap_or_default();
    (Stack { name, id: prior.id.clone(), parameters: texts, ..Stack::default() }, output(REGION))
}

#[cfg(test)]
#[path = "template_version_tests.rs"]
mod tests;
