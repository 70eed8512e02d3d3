//! Validates the inputs for `alluxio.mode: embedded`.

use starburst_schema::Field;
use starburst_schema::codes::input::NEEDS_ALLUXIO_SERVERS;
use starburst_schema::fields::alluxio;

use super::{Rule, View, Violations};
use crate::cluster::inputs::cache::is_embedded;
use crate::failure::Message;

pub static RULES: &[Rule] = &[server_inputs];

/// Inputs that only Alluxio's servers read.
const SERVER_INPUTS: [&Field; 8] = [
    &alluxio::PRELOAD,
    &alluxio::WORKER_STORAGE_ALLUXIO_PERCENT,
    &alluxio::PROPERTIES,
    &alluxio::SECRET_PROPERTIES,
    &alluxio::SECRET_PROPERTIES_SECRET_ARN,
    &alluxio::EXTERNAL_ACCESS_CIDRS,
    &alluxio::PACKAGE_URI,
    &alluxio::PACKAGE_SHA256,
];

fn server_inputs(view: &View<'_>, found: &mut Violations) {
    if !is_embedded(view) {
        return;
    }
    let is_empty = |field: &Field| {
        let value = view.value(field);
        value.as_map().is_some_and(|map| map.is_empty()) || value.as_list().is_some_and(<[_]>::is_empty)
    };
    for field in SERVER_INPUTS.into_iter().filter(|field| view.known(field) && !is_empty(field)) {
        let message =
            Message::new("only Alluxio's servers read this input, and none runs while ").field(&alluxio::MODE);
        let instead = Message::new("remove the input, or use `tiered` for ").field(&alluxio::MODE);
        found.error(&NEEDS_ALLUXIO_SERVERS, field, message.text(" is `embedded`"), instead);
    }
}
