//! Chooses the stack name when the program does not set one.

use starburst_schema::Format;
use starburst_schema::codes::input::{BAD_FORM, NAME_REQUIRED};
use starburst_schema::fields::stack::NAME;

use super::violations::Violations;
use crate::cluster::api::StackNaming;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::Message;
use crate::path::Path;
use crate::stack::token::digest;
use crate::value::Value;

/// Maximum length of a stack name. Source: CloudFormation quotas.
const MAX_LENGTH: usize = 128;
/// Length of the digest that is appended to a truncated name.
const DIGEST_LENGTH: usize = 8;

/// Fills in a missing stack name with the existing stack's name, or else the one from the client.
pub fn settle(inputs: &mut Inputs, prior: Option<&Inputs>, naming: &StackNaming, found: &mut Violations) {
    let path = Path::from(&NAME);
    if !inputs.at(&path).is_null() {
        return;
    }
    if let Some(name) = prior.map(|prior| prior.at(&path)).filter(|name| !name.is_null()) {
        inputs.put(&path, name.clone());
        return;
    }
    match naming {
        StackNaming::Propose(proposed) => inputs.put(&path, Value::text(sanitize(proposed))),
        StackNaming::Enforce(name) => {
            if let Err(wanted) = Format::StackName.check(name) {
                let message =
                    Message::new(format!("auto-naming generated `{name}`, but a stack name must be {wanted}"));
                found.error(
                    &BAD_FORM,
                    &NAME,
                    message,
                    Message::new("set a name, or change the auto-naming configuration"),
                );
            }
            inputs.put(&path, Value::text(name.as_str()));
        }
        StackNaming::Required => {
            let message = Message::new("a stack name is required, because the client does not generate one");
            found.error(&NAME_REQUIRED, &NAME, message, Message::new("set a name such as `analytics-dev`"));
        }
    }
}

/// Returns the closest name that CloudFormation accepts. A truncated name ends in a digest of the full name, so that
/// long names stay distinct.
fn sanitize(proposed: &str) -> String {
    let mut name = String::with_capacity(proposed.len());
    for c in proposed.chars() {
        let c = if c.is_ascii_alphanumeric() { c } else { '-' };
        if c != '-' || !name.ends_with('-') {
            name.push(c);
        }
    }
    let name = name.trim_matches('-');
    let name = if name.starts_with(|c: char| c.is_ascii_alphabetic()) { name.to_owned() } else { format!("s-{name}") };
    if name.len() <= MAX_LENGTH {
        return name.trim_end_matches('-').to_owned();
    }
    let whole = digest(&[proposed.as_bytes()]);
    let kept: String = name.chars().take(MAX_LENGTH - DIGEST_LENGTH - 1).collect();
    format!("{}-{}", kept.trim_end_matches('-'), whole.chars().take(DIGEST_LENGTH).collect::<String>())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use starburst_schema::Format;

    use super::sanitize;

    #[test]
    fn sanitizes_names_for_cloudformation() {
        assert_eq!(sanitize("shop-dev-joint"), "shop-dev-joint");
        assert_eq!(sanitize("3rd_shop"), "s-3rd-shop");
        assert_eq!(sanitize("__"), "s");
        let (left, right) = (format!("{}a", "x".repeat(200)), format!("{}b", "x".repeat(200)));
        assert_ne!(sanitize(&left), sanitize(&right));
        assert_eq!(sanitize(&left), sanitize(&left));
    }

    proptest! {
        #[test]
        fn any_proposal_becomes_a_valid_name(proposed in ".{0,300}") {
            prop_assert_eq!(Format::StackName.check(&sanitize(&proposed)), Ok(()));
        }
    }
}
