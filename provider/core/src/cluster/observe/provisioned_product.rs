//! Clusters launched by Service Catalog. It owns their stacks, and would revert or fail on changes made by others. Such
//! clusters can be read and imported, but updates and deletes are rejected.
//!
//! Source: AWS Service Catalog administrator guide, provisioned products: a product of CloudFormation is a stack named
//! `SC-ACCOUNT-pp-ID`; read November 2026.

use starburst_schema::codes::refused::PROVISIONED_PRODUCT;

use crate::failure::{Failure, FailureKind, Message};
use crate::stack::arn;

/// Returns the id of the provisioned product, `pp-…`, in a stack's name.
#[must_use]
pub fn id_of(stack_name: &str) -> Option<&str> {
    let (account, id) = stack_name.strip_prefix("SC-")?.split_once('-')?;
    let digits = account.len() == 12 && account.chars().all(|c| c.is_ascii_digit());
    let word = id.strip_prefix("pp-")?;
    (digits && !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())).then_some(id)
}

/// The attempted operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// An update.
    Update,
    /// A delete.
    Delete,
}

/// Rejects an operation on a stack that Service Catalog owns.
///
/// # Errors
/// The failure names the product and the equivalent Service Catalog command.
pub fn refuse(stack_arn: &str, action: Action) -> Result<(), Failure> {
    let Some(arn) = arn::parse(stack_arn) else { return Ok(()) };
    let Some(id) = id_of(&arn.name) else { return Ok(()) };
    let (what, command) = match action {
        Action::Update => (
            "changed",
            format!(
                "aws servicecatalog update-provisioned-product --provisioned-product-id {id} --provisioning-parameters …"
            ),
        ),
        Action::Delete => {
            ("removed", format!("aws servicecatalog terminate-provisioned-product --provisioned-product-id {id}"))
        }
    };
    let summary = format!("stack {} belongs to the provisioned product {id} of Service Catalog", arn.name);
    let hint = match action {
        Action::Update => format!(
            "change it there: {command}, with `Key=NAME,UsePreviousValue=true` for every other parameter; then \
             refresh, and give the program the same values"
        ),
        Action::Delete => {
            format!("terminate it there: {command}; or remove it from the state, which leaves it running")
        }
    };
    Err(Failure::new(
        FailureKind::Refused,
        &PROVISIONED_PRODUCT,
        Message::new(format!("{summary} and cannot be {what} directly")),
    )
    .hint(Message::new(hint)))
}

/// Returns the note shown when such a stack is imported.
#[must_use]
pub fn note(stack_name: &str) -> Option<Message> {
    let id = id_of(stack_name)?;
    Some(Message::new(format!(
        "the stack belongs to the provisioned product {id} of Service Catalog: it is read-only here, so change it there"
    )))
}

#[cfg(test)]
mod tests {
    use crate::cluster::observe::provisioned_product::id_of;

    #[test]
    fn extracts_product_id_from_stack_name() {
        assert_eq!(id_of("SC-123456789012-pp-4u2wj6rtdb3hm"), Some("pp-4u2wj6rtdb3hm"));
        for other in ["SC-analytics", "SC-12345-pp-4u2wj6rtdb3hm", "analytics-pp-1", "SC-123456789012-pp-"] {
            assert_eq!(id_of(other), None, "{other}");
        }
    }
}
