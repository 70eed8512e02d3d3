//! Drift: what was changed outside of the program, each difference on the input that decides it, the rest as notes.
//!
//! Of a template of the user's, `quick` compares sizes and tags of the groups that it leaves to no scaling of its own.
//!
//! `quick` compares groups, launch template versions, security groups and the prefix list with what the template says
//! under the stack's parameters (three calls) · `full` runs CloudFormation's own detection too. What has to be reverted
//! by AWS is kept by logical id for the next update (`apply::revert`).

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

use self::access::Opened;
use self::fields::{Difference, field_and_value, put_tag};
use crate::cluster::expected::Expected;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::state::ClusterState;
use crate::cluster::{custom_template, stack_groups};
use crate::failure::{Failure, Message};
use crate::path::Path;
use crate::ports::{CallErrorKind, Group, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template;
use crate::template::document;
use crate::value::Value;

/// What a look at the live cluster found.
#[derive(Debug, Default)]
pub struct Seen {
    /// Whether the stack has a template of the user's.
    own: bool,
    /// Whether a group that was not answered is gone.
    all_groups: bool,
    differences: Vec<Difference>,
    /// Capacities that differ: reverted at the group, never by CloudFormation.
    resized: Vec<Difference>,
    /// Stack tags that a group has otherwise, with the live value.
    tags: Vec<(String, Option<String>)>,
    opened: Opened,
    notes: Vec<Message>,
    /// Logical ids that CloudFormation has to bring back.
    drifted: BTreeSet<String>,
    /// Launch template versions by the logical id of the group.
    versions: BTreeMap<String, String>,
}

impl Seen {
    fn found(&mut self, difference: Difference) {
        self.drifted.insert(difference.logical_id.clone());
        self.differences.push(difference);
    }

    fn resized(&mut self, difference: Difference) {
        self.resized.push(difference);
    }
}

/// How a refresh looks for drift.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// Parameters alone.
    Off,
    /// Groups, launch template versions, rules.
    Quick,
    /// CloudFormation's own detection too.
    Full,
}

impl Depth {
    /// As `stack.driftDetection` says.
    #[must_use]
    pub fn of(inputs: &Inputs) -> Self {
        match inputs.value(&stack_fields::DRIFT_DETECTION).as_text() {
            Some("off") => Self::Off,
            Some("full") => Self::Full,
            _ => Self::Quick,
        }
    }
}

/// Returns whether an update shall know the drift that only CloudFormation's own detection finds.
#[must_use]
pub fn is_wanted_before_updates(inputs: &Inputs) -> bool {
    Depth::of(inputs) == Depth::Full
}

/// Looks for drift of a stack at rest, beyond what `inputs` show already against those of `before`: writes live values into the inputs and into the record what has to be reverted,
/// and answers what no input says.
///
/// # Errors
/// Passing failures of AWS, and a cancellation while a detection runs.
pub async fn look(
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
        let unread = Message::new("drift: groups were not compared: the template of the stack may not be read");
        return Ok(Vec::from_iter(inputs.uses_custom_template().then_some(unread)));
    };
    let mut seen = Seen { own: expected.is_own(), ..Seen::default() };
    match groups_of(ports, stack).await? {
        Ok(StackGroups { groups, all }) => {
            seen.all_groups = all;
            groups::compare(ports, stack, inputs, state, &expected, &groups, &mut seen).await?;
            seen.notes.extend(live_settings::compare(ports, stack, &groups, &expected, state, inputs).await);
        }
        Err(why) => seen.notes.push(Message::new(format!("drift: groups were not compared: {why}"))),
    }
    if !seen.own {
        access::compare(ports, stack, &expected, &mut seen).await;
    }
    if depth == Depth::Full {
        full::detect(ports, stack, &status, &mut seen).await?;
    }
    // A tag that the stack itself has otherwise is shown already, and its groups follow.
    let tags = Path::from(&stack_fields::TAGS);
    let tag = |inputs: &Inputs, key: &str| inputs.at(&tags).as_map().and_then(|all| all.get(key).cloned());
    seen.tags.retain(|(key, _)| tag(before, key) == tag(inputs, key));
    Ok(place(seen, &expected, state, inputs))
}

/// Returns what the template of a stack says of it: a version of the bundled one, else the text that the stack has.
/// `None` where neither is known here.
///
/// # Errors
/// Passing failures of AWS.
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
        Err(error) if error.kind.is_passing() => return Err(from_call(&error)),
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
    /// Whether these are all that there are.
    pub all: bool,
}

/// Returns the groups by logical id; the inner error says why they may not be read.
pub(crate) async fn groups_of(ports: Ports<'_>, stack: &Stack) -> Result<Result<StackGroups, String>, Failure> {
    match ports.auto_scaling.stack_groups(&stack.id).await {
        Ok(groups) => {
            let groups = stack_groups::by_logical_id(&stack.id, groups);
            if !groups.is_empty() {
                return Ok(Ok(StackGroups { groups, all: true }));
            }
            // Places that do not tag groups still know the workers' by name.
            let workers = stack_groups::workers(ports, stack).await?;
            let groups = workers.map(|group| (template::WORKERS.to_owned(), group)).into_iter().collect();
            Ok(Ok(StackGroups { groups, all: false }))
        }
        Err(error) if error.kind == CallErrorKind::Denied => Ok(Err(error.message)),
        Err(error) => Err(from_call(&error)),
    }
}

/// Takes out what CloudFormation said it does not bring back: to ask again would end in the same way. It is told.
fn leave(seen: &mut Seen, expected: &Expected<'_>, state: &mut ClusterState) -> Vec<Message> {
    let stays = |difference: &Difference| {
        state.not_reverted.contains(&format!("{}{}", difference.logical_id, difference.property))
    };
    let (left, others): (Vec<_>, Vec<_>) = std::mem::take(&mut seen.differences).into_iter().partition(stays);
    for difference in &left {
        if !others.iter().any(|other| other.logical_id == difference.logical_id) {
            seen.drifted.remove(&difference.logical_id);
        }
    }
    seen.differences = others;
    state.not_reverted = left.iter().map(|one| format!("{}{}", one.logical_id, one.property)).collect();
    left.iter().map(|difference| difference.lasting_note(expected)).collect()
}

/// Puts each difference on its input; the rest is told. The record gets what CloudFormation has to revert.
fn place(mut seen: Seen, expected: &Expected<'_>, state: &mut ClusterState, inputs: &mut Inputs) -> Vec<Message> {
    let mut notes = std::mem::take(&mut seen.notes);
    notes.extend(leave(&mut seen, expected, state));
    state.drifted_inputs.clear();
    for difference in seen.resized.iter().chain(&seen.differences) {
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
            None if fields::put_own(expected, difference, inputs) => {}
            None => notes.push(difference.note(expected)),
        }
    }
    notes.extend(seen.opened.put(inputs, expected));
    for (key, live) in &seen.tags {
        if !put_tag(inputs, key, live.as_deref()) {
            let live = live.as_deref().unwrap_or("absent");
            notes.push(Message::new(format!(
                "drift: tag {key} of a group is {live}; the next update that touches the stack sets it back"
            )));
        }
    }
    let on_nodes = seen.differences.iter().filter(|difference| !difference.spares_nodes(expected));
    for (field, _) in on_nodes.filter_map(|difference| field_and_value(expected, difference)) {
        state.drifted_inputs.remove(field.path);
    }
    state.drifted = seen.drifted;
    state.versions.extend(seen.versions);
    let mut told = BTreeSet::new();
    notes.retain(|note| told.insert(note.render(crate::failure::Client::Pulumi)));
    notes
}
