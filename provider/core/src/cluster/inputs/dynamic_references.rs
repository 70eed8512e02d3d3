//! Keeps dynamic references out of the bundled template and its parameters. CloudFormation replaces one with a secret
//! or a parameter, also inside a parameter's value, and has no escape for it.

use starburst_schema::codes::input::BAD_FORM;

use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::value::Value;

const START: &str = "{{resolve:";

/// Refuses each text and each key of the inputs that contains a dynamic reference.
#[must_use]
pub fn violations(inputs: &Value) -> Vec<Violation> {
    let mut paths = Vec::new();
    search(inputs, &Path::root(), &mut paths);
    let refuse = |path| {
        let message = "this has a dynamic reference in double braces, which CloudFormation would replace";
        Violation::error(&BAD_FORM, path, Message::new(message), Message::new("name a secret by its ARN instead"))
    };
    paths.into_iter().map(refuse).collect()
}

fn search(value: &Value, path: &Path, found: &mut Vec<Path>) {
    let is_reference = |text: &str| text.to_ascii_lowercase().contains(START);
    match value.peeled() {
        Value::Text(text) if is_reference(text) => found.push(path.clone()),
        Value::List(items) => items.iter().enumerate().for_each(|(at, item)| search(item, &path.index(at), found)),
        Value::Map(entries) if entries.keys().any(|key| is_reference(key)) => found.push(path.clone()),
        Value::Map(entries) => entries.iter().for_each(|(key, item)| search(item, &path.key(key), found)),
        _ => {}
    }
}
