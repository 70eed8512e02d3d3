//! Clusters launched by Service Catalog. It owns their stacks, and would revert or fail on changes made by others. Such
//! clusters can be read and imported, but updates and deletes are rejected.

use starburst_schema::codes::refused::PROVISIONED_PRODUCT;

use crate::failure::{Failure, FailureKind, Message};
use crate::stack::arn;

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
    let Some((arn, id)) = arn::parse(stack_arn).zip(arn::provisioned_product(stack_arn)) else { return Ok(()) };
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
pub fn note(stack_arn: &str) -> Option<Message> {
    let id = arn::provisioned_product(stack_arn)?;
    Some(Message::new(format!(
        "the stack belongs to the provisioned product {id} of Service Catalog: it is read-only here, so change it there"
    )))
}
