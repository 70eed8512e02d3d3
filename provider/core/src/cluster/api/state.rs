//! The private state that the plugin stores in the client's state next to inputs and outputs. It is versioned plain
//! data, because a different build may read it after a crash. It contains no secret inputs, but does contain values
//! computed from other inputs, which a program may mark as secret.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use starburst_schema::codes;

use super::repair::Repair;
use crate::failure::{Failure, FailureKind, Message};
use crate::path::Path;
use crate::ports::Sizes;
use crate::stack::PendingOperation;
use crate::time::Timestamp;
use crate::value::Value;

/// Name of the output that stores the private state. Clients hide keys that start with two underscores.
pub const STATE_KEY: &str = "__state";

/// The format version that this build writes.
pub const STATE_VERSION: u32 = 1;

/// The private state: data that a later run needs and cannot read back from AWS.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClusterState {
    /// Format version.
    pub version: u32,
    /// The stack's version of the bundled template; 0 for a custom template.
    pub template_version: u32,
    /// Derived parameters by name, as computed when their inputs last changed.
    pub derived: BTreeMap<String, String>,
    /// URIs of uploaded files, by field path.
    pub uploaded: BTreeMap<String, String>,
    /// Launch template versions that the last apply left the groups with, by logical id.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub versions: BTreeMap<String, String>,
    /// Logical IDs of resources in which the last refresh found drift that CloudFormation must revert.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub drifted: BTreeSet<String>,
    /// Inputs for which the last refresh found drift in resources other than nodes, each with its deployed parameter
    /// value. Restoring that value does not affect any node.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub drifted_inputs: BTreeMap<String, String>,
    /// Properties, as `LogicalId/Property`, whose drift CloudFormation reported that it does not revert.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub not_reverted: BTreeSet<String>,
    /// How the next update repairs drift.
    #[serde(skip_serializing_if = "Repair::is_empty")]
    pub repair: Repair,
    /// Logical ids of the stack's secrets that the last refresh found edited.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub edited: BTreeSet<String>,
    /// The access settings that the coordinators last reported as rejected, one line each.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub refused_access: BTreeSet<String>,
    /// The same for catalogs.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub refused_catalogs: BTreeSet<String>,
    /// The provider's default tags on the stack; `None` if they were not recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_tags: Option<BTreeMap<String, String>>,
    /// Keys of a custom template's outputs that are known to reveal no secret; all others are hidden. `None` for the
    /// bundled template, and until the template has been inspected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shown_outputs: Option<BTreeSet<String>>,
    /// Names of custom template parameters that the program marks as secret, regardless of how they are declared.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub secret_parameters: BTreeSet<String>,
    /// Values that a custom template's parameters kept from an earlier template, where they differ from its defaults.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub kept_parameters: BTreeMap<String, String>,
    /// SHA-256 of the custom template at import. A program with an identical template causes no change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub imported_template: Option<String>,
    /// The same for the imported stack policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub imported_policy: Option<String>,
    /// Number of updates that sent a secret. Distinguishes their requests, since secrets must not be hashed.
    #[serde(skip_serializing_if = "is_zero")]
    pub secrets_revision: u64,
    /// Versions of the named secrets that nodes read when they started, by the path of the field.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub secret_versions: BTreeMap<String, String>,
    /// The time of the stack's last update, as the last apply or refresh saw it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_update: Option<Timestamp>,
    /// Whether the stack was imported since the last apply, or a refresh has found another update or drift.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub changed_outside: bool,
    /// The operation that was in progress when the plugin stopped watching.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operation: Option<PendingOperation>,
    /// Whether the create took over a stack that an earlier run had left unconfirmed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// Whether the groups of another generation existed at the last refresh, or when an update stopped waiting.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_other_generation: bool,
    /// Sizes that operators or scaling had given the workers before that operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workers_before: Option<Sizes>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl ClusterState {
    /// Parses the private state from stored outputs. Returns an empty state if there is none, as for an import.
    ///
    /// # Errors
    /// A newer plugin wrote it in an unsupported format.
    pub(crate) fn read(outputs: &Value) -> Result<Self, Failure> {
        let Some(text) = outputs.at(&Path::root().key(STATE_KEY)).as_text() else {
            return Ok(Self { version: STATE_VERSION, ..Self::default() });
        };
        // Check the version first: fields may have different types in a newer format.
        let json = serde_json::Value::Object(serde_json::from_str(text).unwrap_or_default());
        match json["version"].as_u64() {
            Some(version) if version > u64::from(STATE_VERSION) => Err(newer_state(version)),
            _ => Ok(serde_json::from_value(json).unwrap_or_default()),
        }
    }

    /// Drops the findings of drift detection.
    pub(crate) fn forget_drift(&mut self) {
        self.drifted.clear();
        self.repair = Repair::default();
    }

    /// Serializes the state for the outputs, as a single string so that no client reformats it.
    #[must_use]
    pub fn to_value(&self) -> Value {
        Value::Text(serde_json::to_string(self).unwrap_or_default())
    }
}

fn newer_state(version: u64) -> Failure {
    Failure::new(
        FailureKind::Refused,
        &codes::refused::NEWER_STATE,
        Message::new(format!(
            "the state was written in format {version}, but this version of the plugin reads format {STATE_VERSION} and older"
        )),
    )
    .hint(Message::new("install the plugin version that wrote the state, or a newer one"))
}
