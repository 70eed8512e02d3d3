//! Upgrades states and identities stored by other plugin versions. Does not call AWS.

use starburst_core::value::Value;
use starburst_schema::codes::refused::NEWER_STATE;
use starburst_schema::terraform::{IDENTITY_VERSION, STATE_VERSION};

use super::identity;
use super::values::decode::decode_stored;
use super::values::diagnostics;
use super::values::encode::encode;
use super::values::shapes::CLUSTER;
use super::wire::{Diagnostic, upgrade_resource_identity, upgrade_resource_state};

/// Upgrades a state to the current schema. Removed attributes are dropped; new ones are null until the next read.
pub fn state(request: &upgrade_resource_state::Request) -> upgrade_resource_state::Response {
    let refused = |diagnostic| upgrade_resource_state::Response { upgraded_state: None, diagnostics: vec![diagnostic] };
    if request.version > STATE_VERSION {
        return refused(newer(request.version, STATE_VERSION));
    }
    match decode_stored(request.raw_state.as_ref(), &CLUSTER) {
        Ok(state) => upgrade_resource_state::Response {
            upgraded_state: Some(encode(state.as_ref(), &CLUSTER)),
            diagnostics: Vec::new(),
        },
        Err(malformed) => refused(diagnostics::error(
            "The stored state cannot be read",
            format!("{malformed}. Restore the state from a backup, or import the cluster again."),
        )),
    }
}

/// Upgrades an identity to the current schema.
pub fn identity(request: &upgrade_resource_identity::Request) -> upgrade_resource_identity::Response {
    let response =
        |upgraded_identity, diagnostics| upgrade_resource_identity::Response { upgraded_identity, diagnostics };
    if request.version > IDENTITY_VERSION {
        return response(None, vec![newer(request.version, IDENTITY_VERSION)]);
    }
    match identity::id_in_stored(request.raw_identity.as_ref()) {
        Ok(Some(id)) => response(identity::from_id(&Value::text(id)), Vec::new()),
        Ok(None) => response(
            None,
            vec![diagnostics::error(
                "The stored identity is incomplete",
                format!("It has no {}. Import the cluster again by its name or ARN.", identity::NAME),
            )],
        ),
        Err(malformed) => response(None, vec![diagnostics::malformed(&malformed)]),
    }
}

fn newer(stored: i64, known: i64) -> Diagnostic {
    let detail = format!(
        "It has version {stored}, and version {} of the plugin reads version {known} and older. {}",
        env!("CARGO_PKG_VERSION"),
        NEWER_STATE.fix
    );
    diagnostics::error(format!("{NEWER_STATE}: {}", NEWER_STATE.title), detail)
}
