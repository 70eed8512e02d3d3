//! Stores the template version and the operational inputs in the template's metadata, so that an import can recover
//! inputs that the stack does not otherwise contain. Secrets are never stored.

use serde_json::{Map, Value};
use starburst_schema::fields::stack::OWNER;

use super::{Feature, MAX_BODY_BYTES, MAX_OBJECT_BYTES, Version, document, launch_tags, version};
use crate::stack::token;

const INLINE_METADATA: &str = "Metadata: ";
const DIGEST: &str = "Digest";

/// The plugin's metadata in a bundled template.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Bundled {
    /// Version of the bundled template.
    pub version: u32,
    /// Operational inputs by field path.
    pub settings: Map<String, Value>,
}

impl Version {
    /// Returns the template with these settings, if any, in its metadata. If they do not fit, the longest values are
    /// dropped first, and an import proposes their defaults.
    #[must_use]
    pub fn with_settings(&self, settings: &Value) -> String {
        let largest = if self.body.len() > MAX_BODY_BYTES { MAX_OBJECT_BYTES } else { MAX_BODY_BYTES };
        record(self.body, self.number, settings, largest)
    }
}

/// Returns the bytes to leave free for `stack.owner`. Only Terraform has it, and both clients should get the same body.
pub(super) fn room_for_owner(number: u32, settings: &Value) -> usize {
    const USUAL_LENGTH: usize = 100;
    if !Feature::RecordsOrigin.is_in(number) {
        return 0;
    }
    let mut with_owner = settings.clone();
    with_owner[OWNER.path] = "x".repeat(USUAL_LENGTH).into();
    let size = |settings| record(&start_of_entry(number), number, settings, usize::MAX).len();
    size(&with_owner).saturating_sub(size(settings))
}

fn start_of_entry(number: u32) -> String {
    format!("{{\"TemplateVersion\":{number}")
}

/// Adds as many settings to a body as fit within `largest` bytes.
pub(super) fn record(body: &str, number: u32, settings: &Value, largest: usize) -> String {
    let body = body.trim_end();
    let mut all: Vec<_> =
        settings.as_object().into_iter().flatten().map(|(key, value)| (value.to_string(), key)).collect();
    all.sort_by_key(|(text, key)| (text.len(), *key));
    let (from, mark) = (start_of_entry(number), ",\"Settings\":");
    let (mut kept, mut size) = (Map::new(), body.len() + mark.len() + 2);
    for (text, key) in all {
        // Key and value with their quotes, colon and comma.
        size += key.len() + text.len() + 4;
        if size > largest {
            break;
        }
        kept.insert(key.clone(), settings[key].clone());
    }
    if kept.is_empty() {
        return body.to_owned();
    }
    body.replacen(&from, &format!("{from}{mark}{}", Value::Object(kept)), 1)
}

/// Returns the metadata of a bundled template of any version; `None` for other templates.
#[must_use]
pub fn recognize(body: &str) -> Option<Bundled> {
    let record = metadata(body)?;
    Some(Bundled {
        version: u32::try_from(record.get("TemplateVersion")?.as_u64()?).ok()?,
        settings: record.get("Settings").and_then(Value::as_object).cloned().unwrap_or_default(),
    })
}

/// The entry is one line of JSON, so no YAML parser is needed. In an inline body, all metadata shares that line.
fn metadata(body: &str) -> Option<Value> {
    body.lines().find_map(|line| match line.strip_prefix(INLINE_METADATA) {
        Some(metadata) => serde_json::from_str::<Value>(metadata).ok()?.get_mut("Starburst").map(Value::take),
        None => serde_json::from_str::<Value>(line.strip_prefix("  Starburst: ")?).ok(),
    })
}

/// Adds the digest of an inline body to its metadata. It shows edits, and does not protect against them.
pub(super) fn with_digest(body: String, number: u32) -> String {
    if !Feature::RecordsOrigin.is_in(number) {
        return body;
    }
    let version = start_of_entry(number);
    body.replacen(&version, &format!("{version},\"{DIGEST}\":\"{}\"", digest(&body)), 1)
}

fn digest(body: &str) -> String {
    let lines = body.lines().map(str::trim_end).filter(|line| !line.is_empty() && !line.starts_with(INLINE_METADATA));
    format!("{:.8}", token::digest(&Vec::from_iter(lines.map(str::as_bytes))))
}

/// Returns whether a body that claims this version was edited. In an inline body without a digest, only added resources
/// are noticed, because the rest varies with the parameters.
#[must_use]
pub fn is_edited(body: &str, number: u32) -> bool {
    let Some(bundled) = version(number) else { return false };
    if !body.lines().any(|line| line.starts_with("  Starburst: ")) {
        if let Some(recorded) = metadata(body).unwrap_or_default()[DIGEST].as_str() {
            return recorded != digest(body);
        }
        let tree = document::tree(body).unwrap_or_default();
        return tree["Resources"].as_object().into_iter().flatten().any(|(id, _)| !bundled.can_create(id));
    }
    let sections = |text: &str| {
        // CloudFormation returns `?` for characters outside ASCII.
        let mut tree = document::tree(&text.replace(|character: char| !character.is_ascii(), "?")).ok()?;
        launch_tags::remove(&mut tree);
        super::additions::remove(&mut tree);
        Some(["Parameters", "Conditions", "Resources", "Outputs"].map(|section| tree[section].take()))
    };
    let mut original = bundled.body.to_owned();
    if bundled.is_packed(body) {
        bundled.pack_script(&mut original);
    }
    sections(body) != sections(&original)
}

#[cfg(test)]
mod tests {
    use super::recognize;
    use crate::template::{VERSION, Version, version};

    fn newest() -> Version {
        version(VERSION).unwrap_or_else(|| panic!("the newest"))
    }

    #[test]
    fn settings_come_back_from_the_metadata() {
        let settings = serde_json::json!({ "ec2.workerScaling": "external", "stack.onConflict": "wait" });
        let bundled = recognize(&newest().with_settings(&settings)).unwrap_or_default();
        assert_eq!(bundled.version, VERSION);
        assert_eq!(serde_json::Value::Object(bundled.settings), settings);
    }

    #[test]
    fn settings_that_do_not_fit_a_request_are_left_out_longest_first() {
        let policy = "p".repeat(super::MAX_BODY_BYTES);
        let settings = serde_json::json!({ "stack.policyBody": policy, "stack.onConflict": "wait" });
        let body = crate::template::NEWEST.for_request(&std::collections::BTreeMap::new(), &settings).body;
        assert!(body.len() <= super::MAX_BODY_BYTES, "{} bytes", body.len());
        let bundled = recognize(&body).unwrap_or_default();
        assert_eq!(serde_json::Value::Object(bundled.settings), serde_json::json!({ "stack.onConflict": "wait" }));
    }

    #[test]
    fn detects_an_edited_template() {
        for number in 1..=VERSION {
            let sent = version(number).expect("a version").with_settings(&serde_json::json!({ "a": 1 }));
            assert!(!super::is_edited(&sent, number), "{number}");
        }
        let mut tagged = newest().body.to_owned();
        newest().pack_script(&mut tagged);
        assert!(newest().is_packed(&tagged) && !newest().is_packed(newest().body));
        let tags = crate::ports::ParameterValue::Text(r#"{"team":"data"}"#.to_owned());
        super::launch_tags::write_into_text(&mut tagged, VERSION, &[("WorkerLaunchTags".to_owned(), tags)].into());
        assert!(tagged != newest().body && !super::is_edited(&tagged, VERSION));
        assert!(super::is_edited(&tagged.replace("HeartbeatTimeout: 600", "HeartbeatTimeout: 900"), VERSION));
    }

    #[test]
    fn a_foreign_template_is_not_recognised() {
        assert_eq!(recognize("{\"Resources\":{}}"), None);
        assert_eq!(recognize("Metadata: {\"Starburst\":{}}\nResources:\n"), None);
        assert_eq!(recognize("Resources: {}"), None);
    }
}
