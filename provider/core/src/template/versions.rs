//! All versions of the bundled template. A stack keeps its version until the user selects another.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use serde_json::{Value, json};

use super::{BODY, Feature, JSON, LARGEST_PIECE, PACKED, compact_yaml};
use crate::ports::TemplateSource;

/// The versions before [`VERSION`].
const RELEASED: &[Version] = include!("../../../../schema/template-versions/released.rs");

/// The current template version. `sdk-gen freeze` starts the next one.
pub const VERSION: u32 = RELEASED.len() as u32 + 1;

/// The first version whose nodes guard against wrong results, and with which the preview refuses what they cannot
/// prevent.
pub const GUARDED: u32 = 7;

/// The version that new clusters get.
pub const NEWEST: Version = Version {
    number: VERSION,
    body: BODY,
    json: Some(JSON),
    fixed: Some(include_str!("../../../../schema/generated/joint-template.fixed.json")),
};

/// One version of the bundled template.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Version {
    /// The version number, starting at 1.
    pub number: u32,
    /// The template, in the format of [`BODY`].
    pub body: &'static str,
    /// The template, in the format of [`JSON`].
    pub(crate) json: Option<&'static str>,
    /// See [`Version::fixed_parameters`].
    pub(crate) fixed: Option<&'static str>,
}

/// Looks up a version; `None` if this build does not include it.
#[must_use]
pub fn version(number: u32) -> Option<Version> {
    RELEASED.iter().copied().chain([NEWEST]).find(|version| version.number == number)
}

impl Version {
    /// Returns the template in the format of [`super::JSON`], from which request bodies are built. `None` for a version
    /// that fits in a request as it is.
    #[must_use]
    pub fn tree(&self) -> Option<&'static Value> {
        static TREES: [OnceLock<Value>; VERSION as usize] = [const { OnceLock::new() }; VERSION as usize];
        let (json, tree) = self.json.zip(TREES.get(self.number as usize - 1))?;
        Some(tree.get_or_init(|| serde_json::from_str(json).unwrap_or_default()))
    }

    /// Returns the sets of parameters whose values can be built into an inline body. Each set includes the one before.
    pub(super) fn fixed_parameters(&self) -> &'static [BTreeSet<&'static str>] {
        static SETS: [OnceLock<Vec<BTreeSet<&str>>>; VERSION as usize] = [const { OnceLock::new() }; VERSION as usize];
        let Some((json, sets)) = self.fixed.zip(SETS.get(self.number as usize - 1)) else { return &[] };
        sets.get_or_init(|| serde_json::from_str(json).unwrap_or_default())
    }

    /// Returns the logical ID prefix of the resources whose metadata contains the node script. Each version has its
    /// own, because CloudFormation cannot update resources of this type.
    #[must_use]
    pub fn node_script(&self) -> String {
        format!("NodeScript{}", self.number)
    }

    /// Returns the prefix of the numbered parameters that carry its node script in a request.
    #[must_use]
    pub fn script_parameter_prefix(&self) -> String {
        if Feature::CompactRequests.is_in(self.number) {
            "Py".to_owned()
        } else {
            format!("{}Part", self.node_script())
        }
    }

    /// Returns the logical IDs of the node script resources, in order.
    #[must_use]
    pub fn script_pieces(&self) -> Vec<String> {
        let resources = self.tree().and_then(|tree| tree["Resources"].as_object()).into_iter().flatten();
        resources.map(|(id, _)| id).filter(|id| id.starts_with(&self.node_script())).cloned().collect()
    }

    /// Returns whether the two versions are equal apart from their number, the node script and the user data that loads
    /// it.
    #[must_use]
    pub fn differs_only_in_node_script(&self, other: &Self) -> bool {
        let trees = self.tree().zip(other.tree());
        trees.is_some_and(|(own, others)| self.without_script(own) == other.without_script(others))
    }

    fn without_script(&self, tree: &Value) -> Value {
        let (mut rest, prefix) = (tree.clone(), self.node_script());
        rest["Metadata"]["Starburst"].take();
        rest["Mappings"]["Node"]["User"]["Data"].take();
        rest["Resources"].as_object_mut().into_iter().for_each(|all| all.retain(|id, _| !id.starts_with(&prefix)));
        rest
    }

    /// Returns the packed node script, in the parts that its resources hold.
    pub(super) fn packed_pieces(&self) -> Vec<String> {
        let text = |id: &String| self.tree()?["Resources"][id]["Metadata"]["Node"].as_str();
        let script: String = self.script_pieces().iter().filter_map(text).collect();
        // The script is ASCII, so no character is split.
        script.as_bytes().chunks(LARGEST_PIECE).map(|piece| String::from_utf8_lossy(piece).into_owned()).collect()
    }

    /// Replaces the node script in the full template by its packed form, which a node fetches with a quarter of the
    /// calls. The resources are those of an inline body.
    pub fn pack_script(&self, text: &mut String) {
        let (ids, Some(tree)) = (self.script_pieces(), self.tree()) else { return };
        let start = ids.first().and_then(|first| text.find(&format!("\n  {first}:\n")));
        let (Some(start), Some(end)) = (start, text.rfind("\nOutputs:\n")) else { return };
        let resources = ids.iter().zip(self.packed_pieces()).map(|(id, piece)| {
            let resource = json!({ "Type": tree["Resources"][id]["Type"], "Metadata": { "Node": piece } });
            format!("\n  {PACKED}{id}: {}", compact_yaml::line(&resource))
        });
        text.replace_range(start..end, &resources.collect::<String>());
    }

    /// Returns whether a body has the node script in its packed form.
    #[must_use]
    pub fn is_packed(&self, body: &str) -> bool {
        body.contains(&format!(" {PACKED}{}A: ", self.node_script()))
    }

    /// Returns how many node script resources a request omits. A packed script needs fewer.
    #[must_use]
    pub fn pieces_left_out(&self, template: &TemplateSource) -> usize {
        let is_packed = match template {
            TemplateSource::Text(text) => self.is_packed(&text.body),
            TemplateSource::Hosted { text, .. } => self.is_packed(text),
            _ => false,
        };
        if is_packed { self.script_pieces().len() - self.packed_pieces().len() } else { 0 }
    }

    /// Returns whether any form of this version has a resource with this logical ID.
    #[must_use]
    pub fn can_create(&self, logical_id: &str) -> bool {
        let declared = &super::expected::tree(self.number)["Resources"];
        declared.get(logical_id.trim_start_matches(PACKED)).is_some() || super::additions::is_addition(logical_id)
    }

    /// Returns names of the parameters that it declares.
    #[must_use]
    pub fn parameters(&self) -> BTreeSet<&'static str> {
        let section = self.body.lines().skip_while(|line| *line != "Parameters:").skip(1);
        let name = |line: &'static str| {
            let whole = line.strip_prefix("  ").and_then(|line| line.strip_suffix(':'));
            // Older versions declare each parameter on one line, indented by one space.
            whole.or_else(|| line.strip_prefix(' ')?.split_once(": {Type: ").map(|(name, _)| name))
        };
        let names = section.take_while(|line| line.starts_with(' ')).filter_map(name);
        names.filter(|name| !name.starts_with(' ')).collect()
    }
}

#[cfg(test)]
mod tests {
    use starburst_schema::{DERIVED, FIELDS};

    use super::{JSON, NEWEST, VERSION, Version, version};

    #[test]
    fn detects_versions_differing_only_in_node_script() -> serde_json::Result<()> {
        let (own, next) = (NEWEST.without_script(super::super::tree()), Version { number: VERSION + 1, ..NEWEST });
        let renamed = JSON.replace(&NEWEST.node_script(), &next.node_script());
        for (old, new, is_equal) in [
            (r#""TemplateVersion":"#, r#""TemplateVersion":1"#, true),
            (r#""Metadata":{"Node":""#, r#""Metadata":{"Node":"more"#, true),
            ("sha256sum node.sh | grep -q ", "sha256sum node.sh | grep -q 0", true),
            (r#""HeartbeatTimeout":600"#, r#""HeartbeatTimeout":60"#, false),
            ("ec2:CreateTags", "ec2:DeleteTags", false),
            ("role=worker", "kind=worker", false),
        ] {
            assert!(renamed.contains(old), "{old}");
            let changed = serde_json::from_str(&renamed.replace(old, new))?;
            assert_eq!(next.without_script(&changed) == own, is_equal, "{new}");
        }
        assert!(NEWEST.differs_only_in_node_script(&NEWEST));
        assert!([1, 5].into_iter().filter_map(version).all(|old| !old.differs_only_in_node_script(&NEWEST)));
        Ok(())
    }

    #[test]
    fn every_version_exists_and_contains_its_number() {
        for number in 1..=VERSION {
            let found = version(number).unwrap_or_else(|| panic!("version {number} is missing"));
            let bundled = super::super::recognize(found.body).unwrap_or_default();
            assert_eq!((found.number, bundled.version), (number, number));
        }
        assert_eq!((version(0), version(VERSION + 1)), (None, None));
    }

    #[test]
    fn the_newest_declares_the_parameter_of_every_field_and_nothing_else() {
        let newest = version(VERSION).unwrap_or_else(|| panic!("the newest"));
        let fields = FIELDS.iter().filter_map(|field| field.parameter).map(|parameter| parameter.name);
        let declared = newest.parameters();
        assert!(!declared.iter().any(|name| name.starts_with(&newest.script_parameter_prefix())));
        for name in fields {
            assert!(declared.contains(name), "{name}");
        }
        for derived in DERIVED {
            assert_eq!(declared.contains(derived.name), derived.is_current(), "{}", derived.name);
            let last = derived.until.and_then(version);
            assert!(last.is_none_or(|last| last.parameters().contains(derived.name)), "{}", derived.name);
        }
        for name in ["", "Vpc", "Resources", "Slot1", "AWS::NoValue"] {
            assert!(!declared.contains(name), "{name}");
        }
    }
}
