//! Parses a template into a JSON tree.

use crate::text::decode;
use serde_json::Value as Json;

use super::yaml::{self, ParseWarning};

/// A parsed template.
pub type Tree = Json;

/// Reads a template, JSON or YAML.
///
/// # Errors
/// The parser's message, with the line number if available.
pub fn tree(text: &str) -> Result<Tree, String> {
    // For JSON, `read` takes a second, slower pass that only finds warnings.
    match serde_json::from_str::<Json>(text) {
        Ok(tree) if tree["Resources"].is_object() && !text.contains('\u{fffd}') => Ok(tree),
        _ => read(text).map(|(tree, _)| tree),
    }
}

/// Parses any JSON or YAML document.
///
/// # Errors
/// It is neither.
pub fn parse(text: &str) -> Result<(Tree, Vec<ParseWarning>), String> {
    // Programs pass on the byte order mark of a file that they read.
    let text = &*decode(text.as_bytes());
    if text.contains('\0') || text.contains('\u{fffd}') {
        return Err("it was not saved as UTF-8; save it as UTF-8, and read it again".to_owned());
    }
    Ok(if text.trim_start().starts_with('{') {
        let tree: Json = serde_json::from_str(text).map_err(|error| match error.to_string() {
            why if text.contains("//") || text.contains("/*") => {
                format!("{why}; JSON has no comments, and YAML comments start with `#`")
            }
            why => why,
        })?;
        // JSON is valid YAML, except for tabs.
        (tree, yaml::read(text).map(|(_, surprises)| surprises).unwrap_or_default())
    } else {
        yaml::read(text)?
    })
}

/// Like [`tree`], but also returns the places that CloudFormation parses in an unexpected way.
///
/// # Errors
/// See [`tree`].
pub fn read(text: &str) -> Result<(Tree, Vec<ParseWarning>), String> {
    let (tree, surprises) = parse(text)?;
    if tree.get("Resources").is_some_and(Json::is_object) {
        return Ok((tree, surprises));
    }
    let why = "it has no section `Resources`, which every template has".to_owned();
    Err(match text.lines().position(|line| line.contains("\u{a0}")) {
        Some(at) => format!("{why}; line {} has a non-breaking space, which YAML reads as a letter", at + 1),
        None => why,
    })
}

/// Returns names of parameters, resources and conditions that an expression refers to.
#[must_use]
pub fn mentioned(node: &Json) -> Vec<String> {
    let mut names = Vec::new();
    collect(node, &mut names);
    names
}

fn collect(node: &Json, names: &mut Vec<String>) {
    match node {
        Json::Array(items) => items.iter().for_each(|item| collect(item, names)),
        Json::Object(map) => {
            for (key, value) in map {
                match (key.as_str(), value) {
                    ("Ref" | "Condition", Json::String(name)) => names.push(name.clone()),
                    ("Fn::GetAtt" | "Fn::If", Json::Array(items)) => {
                        names.extend(items.first().and_then(Json::as_str).map(str::to_owned));
                    }
                    ("Fn::Sub", Json::String(text)) => names.extend(placeholders(text)),
                    ("Fn::Sub", Json::Array(items)) => {
                        names.extend(items.first().and_then(Json::as_str).into_iter().flat_map(placeholders));
                    }
                    _ => {}
                }
                collect(value, names);
            }
        }
        _ => {}
    }
}

/// Returns the names in `${Name}` and `${Name.Attribute}`. `${!Name}` is a literal.
fn placeholders(text: &str) -> Vec<String> {
    let parts = text.split("${").skip(1).filter_map(|part| part.split_once('}')).map(|(name, _)| name);
    let names = parts.filter(|name| !name.starts_with('!') && !name.starts_with("AWS::"));
    names.filter_map(|name| name.split('.').next()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::{ParseWarning, read, tree};
    use serde_json::json;

    #[test]
    fn json_and_yaml_give_one_tree() {
        let text = "Resources:\n  A: { Type: T, Properties: { P: !Ref B, Q: '0644' } }\n";
        let read = tree(text).unwrap_or_default();
        assert_eq!(read["Resources"]["A"]["Properties"], json!({ "P": { "Ref": "B" }, "Q": "0644" }));
        assert_eq!(tree(&read.to_string()), Ok(read.clone()));
        assert_eq!(tree(&format!("\u{feff}{}", text.replace('\n', "\r\n"))), Ok(read));
    }

    #[test]
    fn invalid_templates_are_rejected_with_a_reason() {
        for text in ["", "Resources: []", "a: [", "{", "{}"] {
            assert!(tree(text).is_err(), "{text}");
        }
        assert!(tree("\n\u{a0}Resources:\n  A: {}\n").unwrap_err().contains("line 2 has a non-breaking space"));
        assert!(tree("{ // a comment\n}").unwrap_err().contains("JSON has no comments"));
        let wide = "Resources: {}".bytes().flat_map(|byte| [byte, 0]).collect();
        assert!(tree(&String::from_utf8(wide).unwrap_or_default()).unwrap_err().contains("UTF-8"));
    }

    #[test]
    fn a_key_that_json_has_twice_is_named_too() {
        let text = "{\n\"Resources\": { \"A\": {} },\n\"Resources\": { \"B\": {} } }";
        let twice = ParseWarning::DuplicateKey { key: "Resources".into(), line: 3 };
        assert_eq!(read(text), Ok((json!({ "Resources": { "B": {} } }), vec![twice])));
    }
}
