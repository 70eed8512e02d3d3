//! Tags that identify the plugin's stacks and their owners.

use starburst_schema::fields::stack as stack_fields;

use crate::cluster::inputs::effective::Inputs;

/// Tag that names the stack's owner, so that a rerun can recognize the stack of a killed create.
pub const OWNER_TAG: &str = "starburst:owner";
/// Tag used to find clusters.
pub const CLUSTER_TAG: &str = "starburst:cluster";
/// Maximum length of a tag value. Source: EC2, tag restrictions.
const TAG_VALUE_LENGTH: usize = 256;

/// Returns whether the plugin sets this tag for itself.
#[must_use]
pub fn is_plugin_tag(key: &str) -> bool {
    key == OWNER_TAG || key == CLUSTER_TAG
}

/// Returns the owner when the client supplies none: `stack.owner`, or else one derived from the stack name.
#[must_use]
pub fn owner_of(inputs: &Inputs) -> String {
    let named = || format!("terraform:{}", inputs.stack_name().unwrap_or_default());
    inputs.text(&stack_fields::OWNER).unwrap_or_else(named)
}

/// Converts an owner to a tag value. Invalid characters become `_`, and a changed or truncated value gets a digest
/// suffix so that two owners never collide.
/// Source: EC2, tag restrictions: letters, digits, spaces and `+ - = . _ : / @`.
#[must_use]
pub fn owner_tag(owner: &str) -> String {
    let allowed = |c: char| c.is_ascii_alphanumeric() || "+-=._:/@ ".contains(c);
    let clean: String = owner.chars().map(|c| if allowed(c) { c } else { '_' }).collect();
    if clean == owner && clean.len() <= TAG_VALUE_LENGTH {
        return clean;
    }
    let digest = crate::stack::token::digest(&[owner.as_bytes()]);
    let max_prefix = TAG_VALUE_LENGTH - 17;
    format!("{}-{}", &clean[..clean.len().min(max_prefix)], &digest[..16])
}
