//! Tags that EC2 applies to instances, volumes and interfaces at launch. No CloudFormation function builds a list of
//! tags, so they are written into the template body. One parameter per role records them.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use starburst_schema::{MAX_PARAMETER_BYTES, NODE_GROUPS, Role};

use crate::ports::ParameterValue;

/// The resources that a launch creates. Source: EC2 API reference, `LaunchTemplateTagSpecificationRequest`.
const RESOURCE_TYPES: [&str; 3] = ["instance", "volume", "network-interface"];

/// Returns the role whose tags a parameter records.
#[must_use]
pub fn role_of(parameter: &str) -> Option<Role> {
    NODE_GROUPS.iter().find(|group| group.launch_tags.name() == parameter).map(|group| group.role)
}

/// Encodes tags as a parameter value: ASCII JSON, or empty without tags. Drops the longest tags if not all fit.
#[must_use]
pub fn encode(tags: &BTreeMap<String, String>) -> String {
    let mut members: Vec<String> =
        tags.iter().map(|(key, value)| ascii_json(&format!("{}:{}", json!(key), json!(value)))).collect();
    members.sort_by_key(String::len);
    let mut length = 1;
    members.retain(|member| {
        length += member.len() + 1;
        length <= MAX_PARAMETER_BYTES
    });
    members.sort();
    if members.is_empty() { String::new() } else { format!("{{{}}}", members.join(",")) }
}

/// Decodes the tags in a parameter value.
#[must_use]
pub fn decode(text: &str) -> BTreeMap<String, String> {
    serde_json::from_str(text).unwrap_or_default()
}

/// Escapes non-ASCII characters, which CloudFormation would return as `?`.
pub(super) fn ascii_json(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for unit in json.encode_utf16() {
        match u8::try_from(unit) {
            Ok(byte) if byte.is_ascii() => escaped.push(byte.into()),
            _ => escaped.push_str(&format!("\\u{unit:04x}")),
        }
    }
    escaped
}

/// Writes the tags into a parsed template.
pub fn write_into(template: &mut Value, parameters: &BTreeMap<String, ParameterValue>) {
    for (id, tags) in by_launch_template(parameters) {
        if let Some(data) = launch_data(template, id) {
            data["TagSpecifications"] = specifications(&tags);
        }
        if let Some(own) = own_tags(template, id) {
            own.splice(..0, tags);
        }
    }
}

/// Removes the tags from a parsed template.
pub(crate) fn remove(template: &mut Value) {
    for id in NODE_GROUPS.iter().map(|group| group.launch_template) {
        let removed = launch_data(template, id).and_then(|data| data.as_object_mut()?.remove("TagSpecifications"));
        if let (Some(own), Some(tags)) = (own_tags(template, id), removed.unwrap_or_default()[0]["Tags"].as_array()) {
            own.retain(|tag| !tags.contains(tag));
        }
    }
}

fn launch_data<'a>(template: &'a mut Value, id: &str) -> Option<&'a mut Value> {
    template.pointer_mut(&format!("/Resources/{id}/Properties/LaunchTemplateData"))
}

fn own_tags<'a>(template: &'a mut Value, id: &str) -> Option<&'a mut Vec<Value>> {
    template.pointer_mut(&format!("/Resources/{id}/Properties/TagSpecifications/0/Tags"))?.as_array_mut()
}

fn specifications(tags: &[Value]) -> Value {
    json!(RESOURCE_TYPES.map(|kind| json!({ "ResourceType": kind, "Tags": tags })))
}

/// Returns the logical id and the tags of each launch template that has any.
fn by_launch_template(
    parameters: &BTreeMap<String, ParameterValue>,
) -> impl Iterator<Item = (&'static str, Vec<Value>)> {
    NODE_GROUPS.iter().filter_map(|group| {
        let ParameterValue::Text(text) = parameters.get(group.launch_tags.name())? else { return None };
        let mut tags = decode(text);
        // Somebody may have edited the parameter, and CloudFormation would resolve a dynamic reference.
        tags.retain(|key, value| !key.contains("{{") && !value.contains("{{"));
        let tags: Vec<Value> = tags.iter().map(|(key, value)| json!({ "Key": key, "Value": value })).collect();
        (!tags.is_empty()).then_some((group.launch_template, tags))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::template::{document, for_upload};

    #[test]
    fn the_template_keeps_every_roles_tags() {
        let tags = [("Cost Center", "0420"), ("on", "Z\u{fc}rich: \u{20000}")];
        let text = encode(&tags.map(|(key, value)| (key.to_owned(), value.to_owned())).into());
        let parameters = NODE_GROUPS
            .iter()
            .map(|group| (group.launch_tags.name().to_owned(), ParameterValue::Text(text.clone())))
            .collect();
        let body = for_upload(&parameters, Value::Null, Default::default());
        assert!(body.is_ascii() && text.is_ascii());
        let tree = document::tree(&body).expect("a template");
        for id in NODE_GROUPS.iter().map(|group| group.launch_template) {
            let volumes = &tree["Resources"][id]["Properties"]["LaunchTemplateData"]["TagSpecifications"][1];
            let written = tags.map(|(key, value)| json!({ "Key": key, "Value": value }));
            assert_eq!(*volumes, json!({ "ResourceType": "volume", "Tags": written }), "{id}");
            assert_eq!(tree["Resources"][id]["Properties"]["TagSpecifications"][0]["Tags"][1], written[1], "{id}");
        }
    }

    #[test]
    fn the_longest_tags_are_left_out_of_a_full_parameter() {
        let mut tags: BTreeMap<_, _> = (0..40).map(|number| (format!("long{number}"), "v".repeat(200))).collect();
        tags.insert("team".to_owned(), "data".to_owned());
        let text = encode(&tags);
        let kept: BTreeMap<String, String> = serde_json::from_str(&text).expect("JSON");
        assert!(text.len() <= MAX_PARAMETER_BYTES && kept.len() == 20 && kept["team"] == "data", "{text}");
    }

    #[test]
    fn a_dynamic_reference_in_the_parameter_stays_out_of_the_template() {
        let edited = ParameterValue::Text(r#"{"a":"{{resolve:secretsmanager:database}}"}"#.to_owned());
        assert_eq!(by_launch_template(&[("WorkerLaunchTags".to_owned(), edited)].into()).count(), 0);
    }
}
