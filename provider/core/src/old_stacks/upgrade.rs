//! Decides which version of the bundled template a stack has after an operation.

use starburst_schema::codes::input::VERSION_PINNED;
use starburst_schema::fields::stack::TEMPLATE_VERSION;

use super::resize;
use crate::cluster::api::{Pending, Plan, Prior, StackTemplate, TemplateChange};
use crate::cluster::custom_template::{Source, source};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::stack::{Goal, arn};
use crate::template::VERSION;
use crate::value::Value;

/// Returns the stack's template before the operation, and the one that the program asks for. An old version stays unless
/// the program names the current one, or has just set `latest`.
#[must_use]
pub fn template_change(prior: Option<&Prior>, inputs: &Inputs) -> TemplateChange {
    let before = prior.map(|prior| match prior.inputs.uses_custom_template() {
        true => StackTemplate::Custom,
        false => StackTemplate::Bundled(prior.private_state.template_version),
    });
    let is_latest = |inputs: &Inputs| inputs.is(&TEMPLATE_VERSION, "latest");
    let is_raised =
        pinned(inputs) == Some(VERSION) || is_latest(inputs) && !prior.is_some_and(|prior| is_latest(&prior.inputs));
    let after = match before {
        _ if inputs.uses_custom_template() => StackTemplate::Custom,
        Some(StackTemplate::Bundled(own)) if own > VERSION || own > 0 && !is_raised => StackTemplate::Bundled(own),
        _ => StackTemplate::Bundled(VERSION),
    };
    TemplateChange { before, after, is_current: source(inputs) == Some(Source::Current) }
}

fn pinned(inputs: &Inputs) -> Option<u32> {
    inputs.text(&TEMPLATE_VERSION)?.parse().ok()
}

/// Returns what in a plan an old template cannot do, if anything. The plan is then made again with [`raised`] inputs.
#[must_use]
pub fn cause(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Message> {
    // Service Catalog's stacks refuse every update.
    if !plan.template.stays_old() || !plan.replace.is_empty() || arn::provisioned_product(&prior.id).is_some() {
        return None;
    }
    let others = plan.changes.iter().filter(|change| !resize::is_possible(prior, inputs, change));
    let paths = Vec::from_iter(others.map(|change| &change.path));
    if !paths.is_empty() {
        return Some(Message::new("a change of ").paths(paths));
    }
    let only_waits =
        |pending: &Pending| matches!(pending, Pending::RefusedCatalog | Pending::OtherGeneration | Pending::Loss);
    // These may have to be sent again.
    let operation = prior.private_state.operation.as_ref().filter(|one| one.goal == Goal::Create || one.secrets_open);
    (!plan.pending.iter().all(only_waits) || operation.is_some()).then(|| Message::new("a repair"))
}

/// Returns the inputs of a program that asks for the upgrade.
#[must_use]
pub fn raised(inputs: &Inputs) -> Inputs {
    let mut raised = inputs.clone();
    raised.set(&TEMPLATE_VERSION, Value::text(VERSION.to_string()));
    raised
}

/// Refuses a program that names another version than the stack gets. `cause` is that of an upgrade.
#[must_use]
pub fn other_pin(inputs: &Inputs, template: &TemplateChange, cause: Option<&Message>) -> Option<Violation> {
    let next = template.next_version();
    let pin = pinned(inputs).filter(|pin| *pin != next && !template.is_custom())?;
    let message = match (template.versions(), cause) {
        (Some((own, _)), _) if pin < own => {
            Message::new(format!("the stack has version {own}, and cannot go back to {pin}"))
        }
        (Some((own, _)), Some(cause)) if pin == own => Message::new(format!("version {pin} is pinned, but "))
            .then(cause.clone())
            .text(format!(" needs the upgrade to version {VERSION}")),
        (None, _) => {
            Message::new(format!("a new or replaced cluster gets version {VERSION} of the template, not {pin}"))
        }
        _ => Message::new(format!("the provider writes only version {VERSION} of the bundled template, not {pin}")),
    };
    let instead =
        if next > VERSION { "remove this line".to_owned() } else { format!("write `{VERSION}`, or remove this line") };
    Some(Violation::error(&VERSION_PINNED, Path::from(&TEMPLATE_VERSION), message, Message::new(instead)))
}

#[cfg(test)]
#[path = "upgrade_tests.rs"]
mod tests;
