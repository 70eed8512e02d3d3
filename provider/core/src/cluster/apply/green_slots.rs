//! Adds the second set of slots before a cluster's first blue/green update. That takes its own stack update, because a
//! rollback could not delete slots that the retained new coordinators have attached.

use starburst_schema::fields::ec2::ROLLING_UPDATE_STRATEGY;

use crate::cluster::Inputs;
use crate::cluster::api::Prior;
use crate::cluster::inputs::generation::BLUE_GREEN;
use crate::cluster::request::deployed;
use crate::failure::{Failure, Message};
use crate::ports::{Ports, Progress, Stack};
use crate::stack::{self, ChangeSetUse, OnConflict, Operation};

/// Updates only the strategy.
///
/// # Errors
/// The update failed or was interrupted. The client's state needs no record of it.
pub async fn add(
    ports: Ports<'_>,
    prior: &Prior,
    inputs: &Inputs,
    stack: &Stack,
    main: &Operation,
) -> Result<(), Failure> {
    let Some((strategy, sent)) = ROLLING_UPDATE_STRATEGY.parameter.zip(main.request.clone()) else { return Ok(()) };
    ports.progress.report(Progress::Info(Message::new("adding interfaces and volumes for the new coordinators")));
    let changed = [(strategy.name.to_owned(), BLUE_GREEN.to_owned())].into();
    let request = deployed::with_parameters(ports, prior, inputs, stack, sent, changed).await?;
    // After waiting for another operation, the copied values could be outdated.
    let operation = Operation {
        request: Some(request),
        change_set: ChangeSetUse::No,
        on_conflict: OnConflict::Fail,
        counters: [].into(),
        ..main.clone()
    };
    stack::run(ports, operation).await.failure().cloned().map_or(Ok(()), Err)
}
