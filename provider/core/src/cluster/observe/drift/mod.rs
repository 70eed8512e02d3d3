//! Finds changes made outside of the program. A difference is shown on the input that controls it, or else as a note.
//!
//! - `quick` compares groups, launch template versions, security groups and the prefix list with the template,
//!   evaluated with the stack's parameters, and looks for deleted resources and uploads. For a custom template it
//!   compares only uploads, the groups' tags, and the sizes of groups that the template does not scale itself.
//! - `full` also runs CloudFormation's drift detection. So does `quick` before a repair that needs a change set.
//!
//! The private state keeps the result for the next plan (`plan::repair`) and update (`apply::revert`).

mod access;
mod deleted;
mod essentials;
mod fields;
mod full;
mod groups;
mod live_settings;
mod report;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use starburst_schema::DerivedParameter;
use starburst_schema::fields::stack as stack_fields;
use starburst_schema::outputs::WORKER_AUTO_SCALING_GROUP_NAME;

pub use fields::LAUNCH_PROPERTIES;
pub use full::pause;
pub use groups::{is_workers, sizes, written_tags};
pub use report::is_complete;

use self::report::DriftReport;
use crate::cluster::api::state::ClusterState;
use crate::cluster::custom_template;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::live::outputs::stack_output;
use crate::cluster::live::stack_groups;
use crate::failure::{Failure, Message};
use crate::old_stacks::versions;
use crate::path::Path;
use crate::ports::{CallErrorKind, Group, Ports, Stack};
use crate::stack::diagnosis::call_failure::from_call;
use crate::stack::status::StackStatus;
use crate::template;
use crate::template::document;
use crate::template::expected::Expected;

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
    if depth == Depth::Off {
        state.forget_drift();
    }
    // While an operation runs everything may differ. The rollback of a create removes resources itself.
    if depth == Depth::Off || status.is_busy() || status == StackStatus::RollbackFailed {
        return Ok(Vec::new());
    }
    let region = ports.identity.region();
    let Some(expected) = expected(ports, stack, state.template_version, inputs, &region).await? else {
        return Ok(vec![Message::new("drift: groups were not compared: the stack's template could not be read")]);
    };
    let mut report = DriftReport { is_custom: expected.is_custom(), ..DriftReport::default() };
    let is_emulated =
        stack.parameters.get(DerivedParameter::ResourceTypes.name()).is_some_and(|types| types == "basic");
    let has_network_resources = !report.is_custom && !is_emulated;
    match groups_of(ports, stack).await? {
        Ok(StackGroups { groups, all, has_retained }) => {
            state.has_other_generation = has_retained && !report.is_custom;
            report.all_groups = all;
            groups::compare(ports, stack, inputs, state, &expected, &groups, &mut report).await?;
            live_settings::compare(ports, stack, &groups, &expected, state, inputs, &mut report).await;
            if has_network_resources {
                deleted::find_resources(ports, &expected, &groups, &mut report).await;
            }
        }
        Err(why) => report.notes.push(Message::new(format!("drift: groups were not compared: {why}"))),
    }
    if has_network_resources {
        access::compare(ports, stack, &expected, state.template_version, &mut report).await;
        if is_complete(stack) {
            essentials::find(ports, stack, &expected, state.template_version, &mut report).await;
        }
    }
    let has_drift = !report.differences.is_empty() || !report.direct.is_empty();
    if (has_drift || versions::is_old(state.template_version))
        && !report.is_custom
        && let Some(note) = other_version(ports, stack, state.template_version).await
    {
        state.forget_drift();
        return Ok(vec![note]);
    }
    deleted::find_uploads(ports, state, &mut report).await;
    if depth == Depth::Full || report.needs_detection(state) {
        full::detect(ports, stack, &status, &mut report).await?;
    }
    let unseen = report.unseen.iter().map(|id| format!("drift: {id} was deleted, or has lost the cluster's tags"));
    report.notes.extend(unseen.map(Message::new));
    // A tag that changed on the stack itself is already reported, and the groups inherit it.
    let tags = Path::from(&stack_fields::TAGS);
    let tag = |inputs: &Inputs, key: &str| inputs.at(&tags).as_map().and_then(|all| all.get(key).cloned());
    report.tags.retain(|(key, _)| tag(before, key) == tag(inputs, key));
    Ok(report.apply(stack, &expected, state, inputs))
}

/// After a killed upgrade, the stack has another version than the state.
async fn other_version(ports: Ports<'_>, stack: &Stack, stored: u32) -> Option<Message> {
    let live = template::recognize(&ports.cloud_formation.template(&stack.id).await.ok()?)?.version;
    let note = format!(
        "drift: resources were not compared: the stack has template version {live}, and the state {stored}; apply "
    );
    (live != stored).then(|| Message::new(note).field(&stack_fields::TEMPLATE_VERSION).text(format!(" = `{live}`")))
}

/// Returns the expected state of a stack, from the bundled template if it has the current version, and otherwise
/// from its deployed template. `None` if that cannot be read.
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
    if !inputs.uses_custom_template() && version == template::VERSION {
        return Ok(Some(Expected::new(stack, region)));
    }
    let text = match ports.cloud_formation.template(&stack.id).await {
        Ok(text) => text,
        Err(error) if error.kind.is_transient() => return Err(from_call(&error)),
        Err(_) => return Ok(None),
    };
    let Ok(tree) = document::tree(&text) else { return Ok(None) };
    if !inputs.uses_custom_template() {
        return Ok(Some(Expected::over(tree, stack, region)));
    }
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
            let all = workers.is_none() && stack_output(stack, WORKER_AUTO_SCALING_GROUP_NAME).is_some();
            let groups = workers.map(|group| (template::WORKERS.to_owned(), group)).into_iter().collect();
            Ok(Ok(StackGroups { groups, all, has_retained }))
        }
        Err(error) if error.kind == CallErrorKind::Denied => Ok(Err(error.message)),
        Err(error) => Err(from_call(&error)),
    }
}
