//! Shared code for simulator tests: the plugin's environment, and a stateful in-process client for each front end.

pub mod call_budget;
pub mod deployment;
pub mod model_world;
pub mod outside;
pub mod pulumi;
pub mod released;
pub mod selection;
pub mod terraform;

use serde_json::{Value as Json, json};

/// Returns `inputs` with `value` set at a JSON pointer.
pub fn with(mut inputs: Json, pointer: &str, value: Json) -> Json {
    let mut place = &mut inputs;
    for name in pointer.trim_start_matches('/').split('/') {
        if place.is_null() {
            *place = json!({});
        }
        place = &mut place[name];
    }
    *place = value;
    inputs
}
