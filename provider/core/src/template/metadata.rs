//! The template's metadata has its version and the operational inputs, so that an import can recover inputs that the
//! stack does not otherwise contain. Secrets are never stored.

use serde_json::{Map, Value};

/// Starts the line with all metadata, in the inline templates of versions 1 to 6.
pub const INLINE_METADATA: &str = "Metadata: ";

/// The plugin's metadata in a bundled template.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Bundled {
    /// Version of the bundled template.
    pub version: u32,
    /// Operational inputs by field path.
    pub settings: Map<String, Value>,
}

/// Returns the metadata of a bundled template of any version; `None` for other templates.
#[must_use]
pub fn recognize(body: &str) -> Option<Bundled> {
    let entry = entry(body)?;
    Some(Bundled {
        version: u32::try_from(entry.get("TemplateVersion")?.as_u64()?).ok()?,
        settings: entry.get("Settings").and_then(Value::as_object).cloned().unwrap_or_default(),
    })
}

/// Returns the plugin's entry. An uploaded template is JSON, and in YAML the entry is one line of JSON.
pub fn entry(body: &str) -> Option<Value> {
    let at = |json: &str, pointer: &str| Some(serde_json::from_str::<Value>(json).ok()?.pointer_mut(pointer)?.take());
    at(body, "/Metadata/Starburst").or_else(|| {
        body.lines().find_map(|line| match line.strip_prefix(INLINE_METADATA) {
            Some(metadata) => at(metadata, "/Starburst"),
            None => at(line.strip_prefix("  Starburst: ")?, ""),
        })
    })
}

#[cfg(test)]
mod tests {
    use super::recognize;
    use crate::template::{VERSION, for_upload};

    #[test]
    fn settings_come_back_from_the_metadata() {
        let settings = serde_json::json!({ "stack.owner": "Z\u{fc}rich", "stack.onConflict": "wait" });
        let body = for_upload(&[].into(), settings.clone(), Default::default());
        let bundled = recognize(&body).unwrap_or_default();
        assert!(body.is_ascii());
        assert_eq!((bundled.version, serde_json::Value::Object(bundled.settings)), (VERSION, settings));
    }

    #[test]
    fn a_foreign_template_is_not_recognised() {
        assert_eq!(recognize("{\"Resources\":{}}"), None);
        assert_eq!(recognize("Metadata: {\"Starburst\":{}}\nResources:\n"), None);
        assert_eq!(recognize("Resources: {}"), None);
    }
}
