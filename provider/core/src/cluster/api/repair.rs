//! The part of the private state in which a refresh tells the next plan about drift.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The drift that the last refresh found, and the effects of repairing it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Repair {
    /// The differences that cause an update although no input shows them, one line each.
    pub pending: BTreeSet<String>,
    /// The differences that need a drift-aware change set, as `LogicalId/Property`.
    pub properties: BTreeSet<String>,
    /// Those that remained after such a change set. They cause no further update.
    pub declined: BTreeSet<String>,
    /// Whether the repair removes rules that were added to a security group.
    pub removes_rules: bool,
    /// Whether the update must write the separate IAM policies and the DNS record again.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub needs_rewrite: bool,
    /// Logical IDs of the deleted resources that the repair recreates.
    pub deleted: BTreeSet<String>,
    /// Logical IDs of the groups whose nodes it replaces.
    pub replaced_groups: BTreeSet<String>,
    /// Names of the outputs that it changes.
    pub outputs: BTreeSet<String>,
    /// Physical IDs of deleted resources that must not be recreated, by logical ID. They stop the repair.
    pub lost: BTreeMap<String, String>,
}

impl Repair {
    /// Returns whether there is no drift.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
