//! The inline templates of versions 1 to 6. To fit into a request, they have one line for each resource, lack the
//! features that were off, and can have values built in.

use starburst_schema::NODE_GROUPS;

use crate::ports::Stack;
use crate::stack::token;
use crate::template::expected::Expected;
use crate::template::{INLINE_METADATA, metadata, scalar_text};

/// Version 6 records the digest of the other lines under this key.
const DIGEST: &str = "Digest";
/// The properties of a group that a resize or the preparation of a rollback sets.
const SIZES_AND_BATCHES: [&str; 5] = [
    "/Properties/MinSize",
    "/Properties/MaxSize",
    "/UpdatePolicy/AutoScalingRollingUpdate/MaxBatchSize",
    "/UpdatePolicy/AutoScalingRollingUpdate/MinInstancesInService",
    "/UpdatePolicy/AutoScalingRollingUpdate/PauseTime",
];

/// Returns whether a bundled template has this form.
pub fn is_inline(body: &str) -> bool {
    body.starts_with(INLINE_METADATA)
}

/// Returns the name of the parameter that has the start of the node program, from version 3 on.
pub fn first_script_parameter(version: u32) -> String {
    if version < 5 { format!("NodeScript{version}Part0") } else { "Py0".to_owned() }
}

/// Returns whether a parameter has a part of the node program or of the user data.
pub fn carries_text(parameter: &str) -> bool {
    let prefix = parameter.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let is_script = prefix != parameter && ["Py", "NodeScript3Part", "NodeScript4Part"].contains(&prefix);
    is_script
        || parameter == "UserDataScript"
        || NODE_GROUPS.iter().any(|group| parameter.strip_suffix("Settings") == Some(group.launch_template))
}

/// Returns whether the template matches the digest that it records; `None` without one.
pub fn has_its_digest(body: &str) -> Option<bool> {
    let recorded = is_inline(body).then(|| metadata::entry(body))??;
    Some(recorded[DIGEST].as_str()? == digest(body))
}

fn digest(body: &str) -> String {
    let lines = body.lines().map(str::trim_end).filter(|line| !line.is_empty() && !line.starts_with(INLINE_METADATA));
    format!("{:.8}", token::digest(&Vec::from_iter(lines.map(str::as_bytes))))
}

/// Returns the template with the sizes and batches of `after`, if it has those of `before` built in. Otherwise the
/// parameters are enough.
pub fn with_sizes(body: &str, before: &Stack, after: &Stack) -> Option<String> {
    if !is_inline(body) {
        return None;
    }
    let mut edited = body.to_owned();
    for id in NODE_GROUPS.iter().map(|group| group.logical_id) {
        // The current template computes these properties from the same parameters.
        let [old, new] = [before, after].map(|stack| Expected::new(stack, "").definition(id));
        for pointer in SIZES_AND_BATCHES {
            if let Some(value) = new.pointer(pointer).filter(|value| old.pointer(pointer) != Some(value)) {
                replace_literal(&mut edited, id, pointer.rsplit('/').next()?, &scalar_text(value));
            }
        }
    }
    if has_its_digest(body) == Some(true) {
        let entry = |body: &str| format!("\"{DIGEST}\":\"{}\"", digest(body));
        edited = edited.replacen(&entry(body), &entry(&edited), 1);
    }
    (edited != body).then_some(edited)
}

/// Edits the text, because no serializer would keep it within the size of a request.
fn replace_literal(body: &mut String, logical_id: &str, key: &str, value: &str) -> Option<()> {
    let line = body.find(&format!("\n {logical_id}: {{Type: AWS::AutoScaling::"))? + 1;
    let start = line + body[line..].lines().next()?.find(&format!("{key}: "))? + key.len() + ": ".len();
    let end = start + body[start..].find([',', '}'])?;
    let is_literal = !body[start..].starts_with(['!', '{']);
    is_literal.then(|| body.replace_range(start..end, value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_sizes_keep_a_valid_digest_and_repair_no_other() {
        let rest = "Resources:\n Workers: {Type: AWS::AutoScaling::AutoScalingGroup,Properties: {MaxSize: \"3\",MinSize: !Ref W}}\n";
        let with_digest = |digest: &str| format!("Metadata: {{\"Starburst\":{{\"Digest\":\"{digest}\"}}}}\n{rest}");
        let [before, after] = [("2", "3"), ("9", "12")].map(|(count, maximum)| {
            let parameters = [("WorkersCount", count), ("WorkersMaximum", maximum)];
            Stack { parameters: parameters.map(|(name, text)| (name.into(), text.into())).into(), ..Stack::default() }
        });
        for (recorded, is_intact) in [(digest(rest), true), ("00000000".to_owned(), false)] {
            let resized = with_sizes(&with_digest(&recorded), &before, &after).unwrap_or_default();
            assert!(resized.ends_with("{MaxSize: 12,MinSize: !Ref W}}\n"), "{resized}");
            assert_eq!(has_its_digest(&resized), Some(is_intact));
        }
        assert_eq!(with_sizes(&with_digest(""), &before, &before), None);
    }
}
