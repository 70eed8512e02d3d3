//! What the plugin knows of each released version of the bundled template. `sdk-gen freeze` adds a version.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use super::inline;
use crate::stack::token;
use crate::template::{self, RELEASED, VERSION, additions, document, launch_tags, scalar_text};

/// The facts of one version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Version {
    /// The digest of its parameters, conditions, resources and outputs, without the node program.
    pub digest: String,
    /// The digest of its user data, which contains that of the node program.
    pub user_data_digest: String,
    /// The names of its inline IAM policies.
    pub policies: BTreeSet<String>,
    /// Its logical IDs, without those of the node program.
    pub resources: BTreeSet<String>,
    /// The defaults of its parameters, if its stacks can have an inline template, which omits most.
    pub defaults: BTreeMap<String, String>,
}

impl Version {
    /// Describes a template, without what a request adds to it.
    #[must_use]
    pub fn describe(mut tree: Json) -> Self {
        launch_tags::remove(&mut tree);
        additions::remove(&mut tree);
        for parameter in members(&mut tree["Parameters"]).filter_map(Json::as_object_mut) {
            parameter.remove("Description");
        }
        tree["Resources"].as_object_mut().into_iter().for_each(|all| all.retain(|id, _| !template::is_node_script(id)));
        let digest = |sections: &[&str]| {
            token::sha256(Json::from_iter(sections.iter().map(|name| tree[*name].clone())).to_string().as_bytes())
        };
        let resources = || tree["Resources"].as_object().into_iter().flatten();
        let policies = resources().flat_map(|(_, resource)| {
            let properties = &resource["Properties"];
            let listed = properties["Policies"].as_array().into_iter().flatten();
            listed.flat_map(|policy| [policy, &policy["Fn::If"][1], &policy["Fn::If"][2]]).chain([properties])
        });
        Self {
            digest: digest(&["Parameters", "Conditions", "Resources", "Outputs"]),
            user_data_digest: digest(&["Mappings"]),
            policies: policies.filter_map(|policy| policy.get("PolicyName")).map(scalar_text).collect(),
            resources: resources().map(|(id, _)| id.clone()).collect(),
            defaults: BTreeMap::new(),
        }
    }

    /// Returns whether a stack of this version can have a resource with this logical ID.
    #[must_use]
    pub fn can_create(&self, logical_id: &str) -> bool {
        self.resources.contains(logical_id)
            || template::is_node_script(logical_id)
            || additions::is_addition(logical_id)
    }
}

/// Versions 3 and 4 have this inline policy only with a password, and CloudFormation masks whether there is one.
pub const POLICY_OF_MASKED_PASSWORD: &str = "password";

fn members(object: &mut Json) -> impl Iterator<Item = &mut Json> {
    object.as_object_mut().into_iter().flat_map(serde_json::Map::values_mut)
}

/// Returns the facts of the current version.
#[must_use]
pub fn current() -> &'static Version {
    static CURRENT: LazyLock<Version> = LazyLock::new(|| Version::describe(template::tree().clone()));
    &CURRENT
}

/// Returns the versions before the current one, from 1.
#[must_use]
pub fn released() -> &'static [Version] {
    static ALL: LazyLock<Vec<Version>> =
        LazyLock::new(|| RELEASED.lines().map_while(|row| serde_json::from_str(row).ok()).collect());
    &ALL
}

/// Looks up a version; `None` for 0, and for that of a newer plugin.
#[must_use]
pub fn find(number: u32) -> Option<&'static Version> {
    if number == VERSION { Some(current()) } else { released().get(number.checked_sub(1)? as usize) }
}

/// Returns whether a stored version is older than the current one. A custom template has 0, and is not.
#[must_use]
pub const fn is_old(number: u32) -> bool {
    0 < number && number < VERSION
}

/// Adds the parameters that a stack's inline template omitted because they had their default.
pub fn add_omitted(number: u32, parameters: &mut BTreeMap<String, String>) {
    // Earlier templates declared all their parameters.
    const FIRST: u32 = 5;
    let version = if (FIRST..VERSION).contains(&number) { find(number) } else { None };
    for (name, default) in version.into_iter().flat_map(|version| &version.defaults) {
        parameters.entry(name.clone()).or_insert_with(|| default.clone());
    }
}

/// Returns whether a template that claims this version was edited.
#[must_use]
pub fn is_edited(body: &str, number: u32) -> bool {
    let Some(version) = find(number) else { return false };
    if let Some(is_intact) = inline::has_its_digest(body) {
        return !is_intact;
    }
    // CloudFormation returns `?` for characters outside ASCII.
    let Ok(tree) = document::tree(&body.replace(|character: char| !character.is_ascii(), "?")) else { return true };
    let found = Version::describe(tree);
    if inline::is_inline(body) {
        // The rest of it varies with the parameters.
        return !found.resources.is_subset(&version.resources);
    }
    found.digest != version.digest || found.user_data_digest != version.user_data_digest
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ports::ParameterValue;
    use crate::template::additions::Additions;

    #[test]
    fn every_released_version_has_a_row() {
        assert_eq!(released().len() + 1, VERSION as usize);
        assert!(find(0).is_none() && find(VERSION + 1).is_none());
    }

    #[test]
    fn detects_edits_of_the_printed_and_of_an_uploaded_template() {
        let tags = ParameterValue::Text(r#"{"team":"data"}"#.to_owned());
        let additions = Additions { policies: [("Role", [(1, json!({}))].into())].into(), ..Additions::default() };
        let uploaded =
            template::for_upload(&[("WorkerLaunchTags".to_owned(), tags)].into(), json!({ "a": 1 }), additions);
        for body in [template::BODY, &uploaded] {
            assert!(!is_edited(body, VERSION));
            for (old, new) in [("HeartbeatTimeout", "Other"), ("sha256sum node.sh", "true")] {
                assert!(is_edited(&body.replace(old, new), VERSION), "{old}");
            }
        }
    }

    /// A blue/green update can cross such versions.
    #[test]
    fn another_node_program_keeps_the_digest() -> serde_json::Result<()> {
        let next = template::JSON.replace(&format!("NodeScript{VERSION}"), "NodeScript99");
        let next = Version::describe(serde_json::from_str(&next.replace(r#"{"Node":""#, r#"{"Node":"more"#))?);
        assert!(next.digest == current().digest && next.user_data_digest != current().user_data_digest);
        Ok(())
    }
}
