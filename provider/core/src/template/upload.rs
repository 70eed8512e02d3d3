//! The text that the plugin uploads for a create or an update.

use std::collections::BTreeMap;

use serde_json::Value;

use super::additions::Additions;
use super::launch_tags;
use crate::ports::ParameterValue;

/// Returns the template with what only the plugin can write: launch tags, the resources of long lists, and the settings
/// that an import reads.
#[must_use]
pub fn for_upload(parameters: &BTreeMap<String, ParameterValue>, settings: Value, additions: Additions) -> String {
    let mut tree = super::tree().clone();
    launch_tags::write_into(&mut tree, parameters);
    additions.write_into(&mut tree);
    tree["Metadata"]["Starburst"]["Settings"] = settings;
    launch_tags::ascii_json(&tree.to_string())
}
