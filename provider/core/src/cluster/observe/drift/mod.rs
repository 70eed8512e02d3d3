//! Finds changes made outside of the program. A difference is shown on the input that controls it, or else as a note.
//!
//! - `quick` compares groups, launch template versions, security groups and the prefix list with the template,
//!   evaluated with the stack's parameters (three calls). For a custom template it compares only the groups' tags, and
//!   the sizes of groups that the template does not scale itself.
//! - `full` also runs CloudFormation's drift detection.
//!
//! The logical ids of resources that AWS must revert are stored for the next update (`apply::revert`).

mod access;
mod fields;
mod full;
mod groups;
mod live_settings;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::{network, stack as stack_fields};

pub use full::pause;
pub use groups::{is_workers, sizes, written_tags};

use self::access::NetworkDrift;
use self::fields::{Difference, field_and_value, put_tag};
use crate::cluster::api::state::ClusterState;
use crate::cluster::custom_template;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::stack_groups;
use crate::failure::{Failure, Message};
use crate::path::Path;
use crate::ports::{CallErrorKind, Group, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template;
use crate::template::document;
use crate::template::expected::Expected;
use crate::value::Value;

/// The drift found so far.
#[derive(Debug, Default)]
pub struct DriftReport {
    /// Whether the stack uses a custom template.
    is_custom: bool,
    /// Whether the list of groups is complete, so that a missing group must have been deleted.
    all_groups: bool,
    differences: Vec<Difference>,
    /// Changed sizes. These are reverted directly on the group, never through CloudFormation.
    resized: Vec<Difference>,
    /// Stack tags that differ on a group, with the live value.
    tags: Vec<(String, Option<String>)>,
    networks: NetworkDrift,
    notes: Vec<Message>,
    /// Logical ids that CloudFormation must revert.
    drifted: BTreeSet<String>,
    /// Launch template versions by the logical id of the group.
    versions: BTreeMap<String, String>,
}

impl DriftReport {
    fn found(&mut self, difference: Difference) {
        self.drifted.insert(difference.logical_id.clone());
        self.differences.push(difference);
    }

    fn resized(&mut self, difference: Difference) {
        self.resized.push(difference);
    }
}

/// Level of drift detection in a refresh.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// Only parameters.
    Off,
    /// Also groups, launch template versions and ingress rules.
    Quick,
    /// Also CloudFormation's drift detection.
    Full,
}

impl Depth {
    /// Reads `stack.driftDetection`.
    #[must_use]
    pub fn of(inputs: &Inputs) -> Self {
        match inputs.value(&stack_fields::DRIFT_DETECTION).as_text() {
            Some("off") => Self::Off,
            Some("full") => Self::Full,
            _ => Self::Quick,
        }
    }
}

/// Returns whether CloudFormation's drift detection should run before an update.
#[must_use]
pub fn is_wanted_before_updates(inputs: &Inputs) -> bool {
    Depth::of(inputs) == Depth::Full
}

/// Finds drift in an idle stack, beyond the differences between `before` and `inputs`. Writes live values into `inputs`
/// and the resources to revert into `state`. Returns notes for drift that no input can represent.
///
/// # Errors
/// Transient AWS errors, and cancellation during a detection.
pub async fn detect(
    ports: Ports<'_>,
    stack: &Stack,
    state: &mut ClusterState,
    before: &Inputs,
    inputs: &mut Inputs,
) -> Result<Vec<Message>, Failure> {
    let depth = Depth::of(inputs);
    let status = StackStatus::from(stack.status.as_str());
    // While an operation runs everything may differ.
    if depth == Depth::Off || status.is_busy() {
        return Ok(Vec::new());
    }
    let region = ports.identity.region();
    let Some(expected) = expected(ports, stack, state.template_version, inputs, &region).await? else {
        let unread = Message::new("drift: groups were not compared: the stack's template could not be read");
        return Ok(Vec::from_iter(inputs.uses_custom_template().then_some(unread)));
    };
    let mut report = DriftReport { is_custom: expected.is_custom(), ..DriftReport::default() };
    match groups_of(ports, stack).await? {
        Ok(StackGroups { groups, all, has_retained }) => {
            state.has_other_generation = has_retained && !report.is_custom;
            report.all_groups = all;
            groups::compare(ports, stack, inputs, state, &expected, &groups, &mut report).await?;
            report.notes.extend(live_settings::compare(ports, stack, &groups, &expected, state, inputs).await);
        }
        Err(why) => report.notes.push(Message::new(format!("drift: groups were not compared: {why}"))),
    }
    if !report.is_custom {
        access::compare(ports, stack, &expected, &mut report).await;
    }
    if depth == Depth::Full {
        full::detect(ports, stack, &status, &mut report).await?;
    }
    // A tag that changed on the stack itself is already reported, and the groups inherit it.
    let tags = Path::from(&stack_fields::TAGS);
    let tag = |inputs: &Inputs, key: &str| inputs.at(&tags).as_map().and_then(|all| all.get(key).cloned());
    report.tags.retain(|(key, _)| tag(before, key) == tag(inputs, key));
    Ok(apply_report(report, &expected, state, inputs))
}

/// Returns the expected state of a stack, from its version of the bundled template or from its deployed custom
/// template. `None` if the version is unknown or the template cannot be read.
///
/// # Errors
/// Transient AWS errors.
pub async fn expected<'a>(
    ports: Ports<'_>,
    stack: &'a Stack,
    version: u32,
    inputs: &Inputs,
    region: &'a str,
) -> Result<Option<Expected<'a>>, Failure> {
    if !inputs.uses_custom_template() {
        return Ok(template::version(version).map(|_| Expected::new(version, stack, region)));
    }
    let text = match ports.cloud_formation.template(&stack.id).await {
        Ok(text) => text,
        Err(error) if error.kind.is_transient() => return Err(from_call(&error)),
        Err(_) => return Ok(None),
    };
    let Ok(tree) = document::tree(&text) else { return Ok(None) };
    let names = custom_template::known_names(&custom_template::summary_of(&tree), inputs);
    Ok(Some(Expected::over(tree, stack, region).named(names)))
}

/// Groups of a stack.
#[derive(Debug, Default)]
pub(crate) struct StackGroups {
    /// By logical id.
    pub groups: BTreeMap<String, Group>,
    /// Whether the list is complete.
    pub all: bool,
    /// Whether groups of another generation exist besides these.
    pub has_retained: bool,
}

/// Returns the groups by logical id. The inner error is AWS's message if access is denied.
pub(crate) async fn groups_of(ports: Ports<'_>, stack: &Stack) -> Result<Result<StackGroups, String>, Failure> {
    match ports.auto_scaling.stack_groups(&stack.id).await {
        Ok(groups) => {
            let has_retained = !stack_groups::retained(stack, &groups).is_empty();
            let groups = stack_groups::by_logical_id(stack, groups);
            if !groups.is_empty() {
                return Ok(Ok(StackGroups { groups, all: true, has_retained }));
            }
            // If the endpoint does not tag groups, the worker group can still be found by name.
            let workers = stack_groups::workers(ports, stack).await?;
            let groups = workers.map(|group| (template::WORKERS.to_owned(), group)).into_iter().collect();
            Ok(Ok(StackGroups { groups, all: false, has_retained }))
        }
        Err(error) if error.kind == CallErrorKind::Denied => Ok(Err(error.message)),
        Err(error) => Err(from_call(&error)),
    }
}

/// Removes the differences that CloudFormation declined to revert, since a retry would not help. Returns them as notes.
fn take_unrevertable(report: &mut DriftReport, expected: &Expected<'_>, state: &mut ClusterState) -> Vec<Message> {
    let stays = |difference: &Difference| {
        state.not_reverted.contains(&format!("{}{}", difference.logical_id, difference.property))
    };
    let (left, others): (Vec<_>, Vec<_>) = std::mem::take(&mut report.differences).into_iter().partition(stays);
    for difference in &left {
        if !others.iter().any(|other| other.logical_id == difference.logical_id) {
            report.drifted.remove(&difference.logical_id);
        }
    }
    report.differences = others;
    state.not_reverted = left.iter().map(|one| format!("{}{}", one.logical_id, one.property)).collect();
    left.iter().map(|difference| difference.unrevertable_note(expected)).collect()
}

/// Writes each difference to its input and returns notes for the rest. Stores the resources to revert in `state`.
fn apply_report(
    mut report: DriftReport,
    expected: &Expected<'_>,
    state: &mut ClusterState,
    inputs: &mut Inputs,
) -> Vec<Message> {
    let mut notes = std::mem::take(&mut report.notes);
    notes.extend(take_unrevertable(&mut report, expected, state));
    state.drifted_inputs.clear();
    for difference in report.resized.iter().chain(&report.differences) {
        if difference.property == "/LaunchTemplateData/SecurityGroupIds" {
            let live = difference.actual.split(',').filter(|id| !id.is_empty()).map(Value::text).collect();
            inputs.set_live(&network::SECURITY_GROUP_IDS, Value::List(live));
            continue;
        }
        match field_and_value(expected, difference) {
            Some((field, live)) => {
                inputs.set_live(field, live);
                if let Some((name, deployed)) = expected.deployed(field).filter(|_| difference.spares_nodes(expected)) {
                    state.drifted_inputs.insert(name.to_owned(), deployed.to_owned());
                }
            }
            None if fields::put_custom_capacity(expected, difference, inputs) => {}
            None => notes.push(difference.note(expected)),
        }
    }
    notes.extend(report.networks.put(inputs, expected));
    for (key, live) in &report.tags {
        if !put_tag(inputs, key, live.as_deref()) {
            let live = live.as_deref().unwrap_or("absent");
            notes.push(Message::new(format!(
                "drift: tag {key} of a group is {live}; the next update that touches the stack reverts it"
            )));
        }
    }
    let on_nodes = report.differences.iter().filter(|difference| !difference.spares_nodes(expected));
    for (field, _) in on_nodes.filter_map(|difference| field_and_value(expected, difference)) {
        state.drifted_inputs.remove(field.path);
    }
    state.drifted = report.drifted;
    state.versions.extend(report.versions);
    let mut reported = BTreeSet::new();
    notes.retain(|note| reported.insert(note.render(crate::failure::Client::Pulumi)));
    notes
}
