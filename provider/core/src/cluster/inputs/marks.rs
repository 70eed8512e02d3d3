//! Values that a program marks as secret in inputs that are no secrets by themselves, and what follows from them.

use starburst_schema::fields::stack::TAGS;
use starburst_schema::format::{control, s3_parts};
use starburst_schema::{FIELDS, Field, OUTPUTS};

use super::parameters::scalar;
use super::passwords;
use crate::cluster::state::{ClusterState, STATE_KEY};
use crate::failure::Violation;
use crate::path::{Path, Step};
use crate::template::launch_tags;
use crate::value::Value;

/// Shorter values are part of too many texts to say where those come from.
const SHORTEST: usize = 4;

/// A single value in an input that is no secret by itself.
pub struct Leaf {
    /// The input.
    pub field: &'static Field,
    /// Its place in the inputs.
    pub path: Path,
    /// The value.
    pub text: String,
}

/// Returns whether the value at a path, or one around it, is marked.
#[must_use]
pub fn is_marked(inputs: &Value, path: &Path) -> bool {
    let mut around = Path::root();
    inputs.is_secret()
        || path.steps().iter().any(|step| {
            around = match step {
                Step::Key(key) => around.key(key),
                Step::Index(at) => around.index(*at),
            };
            inputs.at(&around).is_secret()
        })
}

/// Visits each single value below a path, as text.
pub fn walk(value: &Value, path: &Path, visit: &mut dyn FnMut(&Path, String)) {
    match value.peeled() {
        Value::Map(map) => map.iter().for_each(|(key, value)| walk(value, &path.key(key), visit)),
        Value::List(items) => items.iter().enumerate().for_each(|(at, item)| walk(item, &path.index(at), visit)),
        single => scalar(single).into_iter().for_each(|text| visit(path, text)),
    }
}

/// Returns the values that are marked or are passwords, in the order of the table.
#[must_use]
pub fn secret_leaves(inputs: &Value) -> Vec<Leaf> {
    let mut leaves = Vec::new();
    for field in FIELDS.iter().copied().filter(|field| !field.is_secret()) {
        let path = Path::from(field);
        let named =
            passwords::among(field, inputs.at(&Path::from(field))).into_iter().filter(|password| !password.is_kept());
        let named: std::collections::BTreeSet<Path> = named.map(|password| password.path).collect();
        walk(inputs.at(&path), &path, &mut |path, text| {
            let is_password = named.contains(path) || field.parameter.is_some() && passwords::has_password(&text);
            if is_password || is_marked(inputs, path) {
                leaves.push(Leaf { field, path: path.clone(), text });
            }
        });
    }
    leaves
}

/// Marks each password in `inputs`, and each value whose place is secret in `before`.
pub fn mark(before: &Value, inputs: &mut Value) {
    for leaf in secret_leaves(before).into_iter().chain(secret_leaves(inputs)) {
        // The order of a list may have changed.
        let is_item = leaf.path.steps().iter().any(|step| matches!(step, Step::Index(_)));
        let path = if is_item { Path::from(leaf.field) } else { leaf.path.clone() };
        let value = inputs.at(&path).clone();
        if !value.is_null() && !is_marked(inputs, &leaf.path) {
            inputs.put(&path, value.secret());
        }
    }
}

/// Marks the outputs that repeat a secret input. The record is computed from all inputs, and from the default tags.
pub fn mark_outputs(outputs: &mut Value, secret_default_tags: bool) {
    let secrets = secret_leaves(outputs);
    let repeats = |text: &str| secrets.iter().any(|leaf| leaf.text.len() >= SHORTEST && text.contains(&leaf.text));
    for name in OUTPUTS.iter().map(|output| output.name).chain([STATE_KEY]) {
        let path = Path::root().key(name);
        let value = outputs.at(&path);
        let mut is_secret =
            name == STATE_KEY && (secret_default_tags || !secrets.is_empty() || has_former_tags(outputs));
        walk(value, &path, &mut |_, text| is_secret |= repeats(&text));
        if is_secret && !value.is_null() {
            outputs.put(&path, value.clone().secret());
        }
    }
}

/// Returns whether the record holds a tag at launch that the program no longer has. It may have been marked.
fn has_former_tags(outputs: &Value) -> bool {
    let record = ClusterState::read(outputs).unwrap_or_default();
    let is_present = |(key, value): (String, String)| {
        let own = outputs.at(&Path::from(&TAGS).key(&key)).as_text();
        own.or_else(|| Some(record.default_tags.as_ref()?.get(&key)?)) == Some(&value)
    };
    let at_launch = record.derived.iter().filter(|(name, _)| launch_tags::role_of(name).is_some());
    !at_launch.flat_map(|(_, text)| launch_tags::decode(text)).all(is_present)
}

/// Returns the texts that no message may repeat.
#[must_use]
pub fn secret_texts(inputs: &Value) -> Vec<String> {
    let with_bucket = |leaf: Leaf| {
        let bucket = s3_parts(&leaf.text).map(|(bucket, _)| bucket.to_owned());
        std::iter::once(leaf.text).chain(bucket)
    };
    secret_leaves(inputs).into_iter().flat_map(with_bucket).filter(|text| text.len() >= SHORTEST).collect()
}

/// Returns violations without the secret values that they repeat.
#[must_use]
pub fn hidden(inputs: &Value, violations: Vec<Violation>) -> Vec<Violation> {
    if violations.is_empty() { violations } else { without(secret_texts(inputs), violations) }
}

/// Returns violations without these texts, whole or [`shortened`].
#[must_use]
pub fn without(secrets: Vec<String>, mut violations: Vec<Violation>) -> Vec<Violation> {
    let secrets: Vec<String> =
        secrets.into_iter().filter(|text| text.len() >= SHORTEST).flat_map(|text| [shortened(&text), text]).collect();
    for violation in &mut violations {
        violation.message.hide(&secrets);
        violation.instead.hide(&secrets);
    }
    violations
}

/// Returns a text as a message quotes it: its beginning, in one line.
#[must_use]
pub fn shortened(text: &str) -> String {
    let text = text.replace(|c: char| control(c.encode_utf8(&mut [0; 4]), false).is_some(), "�");
    if text.chars().count() <= 60 { text } else { format!("{}…", text.chars().take(60).collect::<String>()) }
}
