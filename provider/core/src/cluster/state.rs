//! What the plugin keeps in the client's state beside inputs and outputs: plain data with a version, because another
//! build of the plugin reads it after a crash. Holds no secret input, but what is computed from other inputs, which a
//! program may mark as secret.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::api::{Prior, STATE_KEY};
use super::custom_template::CustomTemplate;
use crate::stack::PendingOperation;
use crate::value::Value;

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
    /// Smallest, desired and largest size that operators or scaling had given the workers before that operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workers_before: Option<(u32, u32, u32)>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl ClusterState {
    /// Returns the record in a prior; an empty one where there is none (an import), `Err` with the version for one that
    /// a newer plugin wrote.
    ///
    /// # Errors
    /// The version, when it is newer than this build knows.
    pub fn of(prior: Option<&Prior>) -> Result<Self, u32> {
        Self::among(prior.map_or(&Value::Null, |prior| &prior.outputs))
    }

    /// Returns the same record, looked for among outputs.
    ///
    /// # Errors
    /// See [`ClusterState::of`].
    pub fn among(outputs: &Value) -> Result<Self, u32> {
        let Some(text) = outputs.as_map().and_then(|outputs| outputs.get(STATE_KEY)).and_then(Value::as_text) else {
            return Ok(Self { version: STATE_VERSION, ..Self::default() });
        };
        let state: Self = serde_json::from_str(text).unwrap_or_default();
        if state.version > STATE_VERSION { Err(state.version) } else { Ok(state) }
    }

    /// Notes which template the next operation leaves the stack with: the user's, else this version of the bundled one.
    pub fn own(&mut self, own: Option<&CustomTemplate>, version: u32) {
        self.template_version = if own.is_some() { 0 } else { version };
        self.shown_outputs = own.and_then(|own| own.shown.clone());
        self.secret_parameters = own.map(|own| own.secret.clone()).unwrap_or_default();
        self.imported_template = None;
    }

    /// Returns the form in which it stands among the outputs: one text, so that no client reformats it.
    #[must_use]
    pub fn to_value(&self) -> Value {
        Value::Text(serde_json::to_string(self).unwrap_or_default())
    }
}
