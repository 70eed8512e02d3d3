//! The cluster as the engine's state has it. Nothing is known of one that is imported or looked up by id.

use prost_types::Struct;
use starburst_core::cluster::{Prior, STATE_KEY};
use tonic::Status;

use super::decode::decode;
use super::errors;

/// Reads a cluster of the engine's state.
pub fn stored(id: &str, inputs: Option<&Struct>, outputs: Option<&Struct>) -> Result<Prior, Status> {
    Prior::new(id, decode(inputs)?, decode(outputs)?).map_err(|failure| errors::status(&failure))
}

/// Returns what the engine's state knows. An import brings nothing, a lookup only what the program wrote beside the id;
/// a refresh brings the record that every create, update and read leaves among the outputs.
pub fn prior(id: &str, inputs: Option<&Struct>, outputs: Option<&Struct>) -> Result<Option<Prior>, Status> {
    let known = outputs.is_some_and(|outputs| outputs.fields.contains_key(STATE_KEY));
    known.then(|| stored(id, inputs, outputs)).transpose()
}
