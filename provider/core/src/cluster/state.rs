//! What the plugin keeps in the client's state beside inputs and outputs: plain data with a version, because another
//! build of the plugin reads it after a crash. Holds no secret input, but what is computed from other inputs, which a
//! program may mark as secret.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use starburst_schema::codes;

use crate::failure::{Failure, FailureKind, Message};
use crate::path::Path;
use crate::ports::Sizes;
use crate::stack::PendingOperation;
use crate::value::Value;

/// Name of the hidden output in which the plugin keeps what a later run needs and AWS does not give back. Clients do
/// not show keys that begin with two underscores.
pub const STATE_KEY: &str = "__state";

/// The newest form that this build writes.
pub const STATE_VERSION: u32 = 1;

/// What a later run needs and AWS does not give back.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClusterState {
    /// Form of this record.
    pub version: u32,
    /// Version of the bundled template that the stack has; 0 for a template of the user's.
    pub template_version: u32,
    /// Derived parameters by name, as they were computed when the inputs behind them last changed.
    pub derived: BTreeMap<String, String>,
    /// Where uploaded files lie: field path to URI.
    pub uploaded: BTreeMap<String, String>,
    /// Launch template versions that the last apply left the groups with, by logical id.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub versions: BTreeMap<String, String>,
    /// Logical ids of resources that the last refresh found changed and that CloudFormation has to bring back.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub drifted: BTreeSet<String>,
    /// Inputs whose live value the last refresh found at resources other than nodes, each with the text of its parameter
    /// as the stack was deployed: to bring that back touches no node.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub drifted_inputs: BTreeMap<String, String>,
    /// Properties, as `LogicalId/Property`, that CloudFormation said it leaves as they are when it reverts drift.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub not_reverted: BTreeSet<String>,
    /// Logical ids of the stack's secrets that the last refresh found edited.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub edited: BTreeSet<String>,
    /// The access settings that the coordinators last reported as refused, one line each.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub refused_access: BTreeSet<String>,
    /// The same for catalogs.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub refused_catalogs: BTreeSet<String>,
    /// Default tags of the provider that the stack has; absent in records that say nothing of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_tags: Option<BTreeMap<String, String>>,
    /// Keys of outputs of a user's template that are known to show nothing hidden; every other one is hidden. Absent for
    /// the bundled template, and until somebody could look.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shown_outputs: Option<BTreeSet<String>>,
    /// Names of parameters of a user's template that the program calls secret, whatever the template says of them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub secret_parameters: BTreeSet<String>,
    /// SHA-256 of a user's template as an import found it: a program that holds this very text changes nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub imported_template: Option<String>,
    /// The same for the stack policy that came with it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub imported_policy: Option<String>,
    /// How many updates sent a secret: tells one from the next, as no digest may.
    #[serde(skip_serializing_if = "is_zero")]
    pub secrets_revision: u64,
    /// Versions of the named secrets that nodes read when they started, by the path of the field.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub secret_versions: BTreeMap<String, String>,
    /// The operation that was under way when the plugin stopped watching.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operation: Option<PendingOperation>,
    /// Whether the create took over a stack that an earlier run had left unconfirmed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// Sizes that operators or scaling had given the workers before that operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workers_before: Option<Sizes>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl ClusterState {
    /// Reads the record among the outputs of a client's state. It is empty where there is none, as for an import.
    ///
    /// # Errors
    /// A newer plugin wrote it in a form that this one does not know.
    pub(super) fn read(outputs: &Value) -> Result<Self, Failure> {
        let Some(text) = outputs.at(&Path::root().key(STATE_KEY)).as_text() else {
            return Ok(Self { version: STATE_VERSION, ..Self::default() });
        };
        // The version comes first: the other fields of a newer form may have other types.
        let json = serde_json::Value::Object(serde_json::from_str(text).unwrap_or_default());
        match json["version"].as_u64() {
            Some(version) if version > u64::from(STATE_VERSION) => Err(newer_state(version)),
            _ => Ok(serde_json::from_value(json).unwrap_or_default()),
        }
    }

    /// Returns the form in which it stands among the outputs: one text, so that no client reformats it.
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
            "the state was written in form {version}, and this version of the plugin reads form {STATE_VERSION} and older"
        )),
    )
    .hint(Message::new("install the plugin version that wrote the state, or a newer one"))
}
