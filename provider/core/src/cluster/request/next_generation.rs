//! Chooses the generation of an update. After an interrupted blue/green update, the client's state can be one ahead of
//! the stack or one behind it.

use starburst_schema::codes::refused::UNKNOWN_GENERATION;

use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::generation;
use crate::cluster::inputs::parameters::NO_ECHO;
use crate::failure::{Advice, Failure, FailureKind, Message};
use crate::ports::{ParameterValue, Stack, StackRequest};

/// Returns the stack's generation or the next. Any other would need the slots of the coordinators that are serving.
#[must_use]
pub fn choose(prior: &Prior, plan: &Plan, stack: &Stack) -> u32 {
    let live = generation::number(&stack.parameters);
    live + u32::from(plan.is_blue_green() && live <= prior.generation())
}

/// Refuses to change a generation that the state does not know of. The run that created it may be repeated.
///
/// # Errors
/// The request would replace nodes in a way that the plan does not show.
pub fn refuse_unknown(prior: &Prior, plan: &Plan, stack: &Stack, request: &StackRequest) -> Result<(), Failure> {
    // The number of workers and their batches can follow scaling.
    let mut compared = request.parameters.iter().filter(|(name, _)| !name.starts_with("Workers"));
    let is_repeated = plan.is_blue_green()
        && compared.all(|(name, value)| match (value, stack.parameters.get(name)) {
            (ParameterValue::Text(text), Some(live)) => text == live || live == NO_ECHO,
            _ => true,
        });
    let (live, known) = (generation::number(&stack.parameters), prior.generation());
    if live == known || is_repeated || live < known && plan.is_blue_green() {
        return Ok(());
    }
    let summary =
        Message::new(format!("the state does not know how the last blue/green update of stack {} ended", stack.name));
    let hint = Message::new("nothing was changed; run ").command(Advice::Refresh).text(", and preview again");
    Err(Failure::new(FailureKind::Refused, &UNKNOWN_GENERATION, summary).hint(hint))
}
