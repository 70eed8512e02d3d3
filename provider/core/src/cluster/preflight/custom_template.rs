//! Preflight checks for a custom template, and for switching a stack to another template.

use starburst_schema::codes::input::{KEY_TWICE, NOT_CHECKED, OTHER_NUMBER};
use starburst_schema::fields::stack;

use super::case::Case;
use crate::cluster::api::StackTemplate;
use crate::cluster::custom_template::{self, Before, CustomTemplate};
use crate::cluster::validate::Violations;
use crate::failure::{Failure, Message, Violation};
use crate::path::Path;
use crate::ports::Ports;
use crate::stack::diagnosis::call_failure::from_call;
use crate::template::yaml::ParseWarning;

/// Reads the custom template and checks the inputs against it. Returns `None` for the bundled template or a rejected
/// one.
///
/// # Errors
/// An AWS call failed.
pub async fn rules(
    ports: Ports<'_>,
    case: &Case<'_>,
    found: &mut Violations,
) -> Result<Option<CustomTemplate>, Failure> {
    let Case { prior, inputs, .. } = *case;
    let stack = case.read.facts.live.as_ref().map(|live| &live.stack);
    let custom = match custom_template::read(ports, prior, stack, inputs).await? {
        None => return Ok(None),
        Some(Err(violation)) => {
            found.push(violation);
            return Ok(None);
        }
        Some(Ok(custom)) => custom,
    };
    for surprise in &custom.surprises {
        let (code, message, instead) = match surprise {
            ParseWarning::DuplicateKey { key, line } => (
                &KEY_TWICE,
                format!("the template has the key `{key}` twice in one mapping; the one in line {line} is used"),
                "remove one of them".to_owned(),
            ),
            ParseWarning::MisreadNumber { written, read, line } => (
                &OTHER_NUMBER,
                format!("CloudFormation reads {written} in line {line} of the template as the number {read}"),
                format!("quote it: \"{written}\""),
            ),
        };
        let path = Path::field(stack::TEMPLATE_PREFIX);
        found.push(Violation::warning(code, path, Message::new(message), Message::new(instead)));
    }
    custom_template::violations(&custom, &custom.planned_mapping(inputs, prior), inputs, found);
    Ok(Some(custom))
}

/// If the template changes, reads the stack's resources and checks that no resource changes type. Returns `None`
/// if the template is unchanged or the resources cannot be read.
///
/// # Errors
/// Transient AWS failures.
pub async fn exchange(
    ports: Ports<'_>,
    case: &Case<'_>,
    custom: Option<&CustomTemplate>,
    found: &mut Violations,
) -> Result<Option<Before>, Failure> {
    let Case { inputs, plan, .. } = *case;
    let Some(live) = case.read.facts.live.as_ref().filter(|_| custom_template::is_exchanged(inputs, plan)) else {
        return Ok(None);
    };
    if let Some(violation) =
        custom_template::missing_password(&live.stack, inputs).filter(|_| plan.template.leaves_custom())
    {
        found.push(violation);
    }
    let before = match ports.cloud_formation.stack_resources(&live.stack.id).await {
        Ok(resources) => Before { stack: live.stack.clone(), resources, tree: live.template.clone().ok() },
        Err(error) if error.kind.is_transient() => return Err(from_call(&error)),
        Err(error) => {
            let message = Message::new(format!(
                "the effect of the new template on the resources was not checked: {}",
                error.message
            ));
            let instead = Message::new(format!("allow {}", error.action));
            found.push(Violation::warning(&NOT_CHECKED, Path::field(stack::TEMPLATE_PREFIX), message, instead));
            return Ok(None);
        }
    };
    let next = match (custom, plan.template.after) {
        (Some(custom), _) => custom.tree.clone(),
        (None, StackTemplate::Custom) => None,
        (None, StackTemplate::Bundled(_)) => Some(crate::template::tree().clone()),
    };
    if let Some(violation) = next.and_then(|next| custom_template::retyped(&before, &next, custom.is_some())) {
        found.push(violation);
    }
    Ok(Some(before))
}
