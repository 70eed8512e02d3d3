//! The volumes of the standalone metastore and of Superset, and the snapshots that fill them.

use std::collections::BTreeMap;

use starburst_schema::fields::{hive_metastore as hive, superset};
use starburst_schema::{DerivedParameter, Field};

use super::effective::Inputs;

/// Size of each volume.
pub const SIZE_GIB: u64 = 20;
/// Stands for an empty volume in the parameter `VolumeSnapshots`.
pub const NO_SNAPSHOT: &str = "none";

/// A volume that a snapshot can restore.
#[derive(Debug)]
pub struct DataVolume {
    /// Its logical ID.
    pub logical_id: &'static str,
    /// Its tag `starburst:slot`, from template version 5 on.
    pub slot: &'static str,
    /// Its owner, in messages.
    pub name: &'static str,
    /// The input with the snapshot's ID.
    pub snapshot: &'static Field,
    /// The input that decides whether the volume exists.
    pub switch: &'static Field,
    /// A value of that input that deletes the volume.
    pub off: &'static str,
    is_on: fn(&Inputs) -> bool,
}

/// In the order of the parameter `VolumeSnapshots`.
pub static DATA_VOLUMES: [DataVolume; 2] = [
    DataVolume {
        logical_id: "MetastoreVolume",
        slot: "metastore",
        name: "the standalone metastore",
        snapshot: &hive::SNAPSHOT_ID,
        switch: &hive::TYPE,
        off: "none",
        is_on: |inputs| inputs.is(&hive::TYPE, "standalone"),
    },
    DataVolume {
        logical_id: "SupersetVolume",
        slot: "superset",
        name: "Superset",
        snapshot: &superset::SNAPSHOT_ID,
        switch: &superset::ENABLED,
        off: "false",
        is_on: |inputs| inputs.is_on(&superset::ENABLED),
    },
];

impl DataVolume {
    /// Returns whether a cluster with these inputs has the volume.
    #[must_use]
    pub fn exists(&self, inputs: &Inputs) -> bool {
        (self.is_on)(inputs) && !inputs.uses_custom_template()
    }

    /// Returns whether a change creates the volume. `before` is `None` for a new cluster.
    #[must_use]
    pub fn is_created(&self, before: Option<&Inputs>, after: &Inputs) -> bool {
        self.exists(after) && !before.is_some_and(|before| self.exists(before))
    }

    /// Returns the snapshot that the volume was created from, given a stack's parameters or the derived ones.
    #[must_use]
    pub fn source<'a>(&self, parameters: &'a BTreeMap<String, String>) -> Option<&'a str> {
        let mut ids = parameters.get(DerivedParameter::VolumeSnapshots.name())?.split(',').zip(&DATA_VOLUMES);
        ids.find(|(_, volume)| volume.slot == self.slot).map(|(id, _)| id.trim()).filter(|id| *id != NO_SNAPSHOT)
    }
}
