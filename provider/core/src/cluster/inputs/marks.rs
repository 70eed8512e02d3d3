//! Tracks values that a program marks as secret in otherwise non-secret inputs. Keeps the marks, and redacts the
//! values in messages.

use starburst_schema::format::s3_parts;
use starburst_schema::{FIELDS, Field};

use super::parameters::scalar;
use super::passwords;
use crate::failure::Violation;
use crate::path::{Path, Step};
use crate::redact;
pub(crate) use crate::redact::MIN_SECRET_LENGTH;
use crate::text::shortened;
use crate::value::Value;

/// A scalar value in an input that the schema does not declare secret.
pub struct Leaf {
    /// The input.
    pub field: &'static Field,
    /// Input path of the value.
    pub path: Path,
    /// The value.
    pub text: String,
}

/// Returns whether the value at a path, or any of its ancestors, is marked as secret.
#[must_use]
pub fn is_marked(inputs: &Value, path: &Path) -> bool {
    let mut value = inputs;
    inputs.is_secret()
        || path.steps().iter().any(|step| {
            value = value.child(step);
            value.is_secret()
        })
}

/// Visits each scalar under a path, as a string.
pub fn walk(value: &Value, path: &Path, visit: &mut dyn FnMut(&Path, String)) {
    walk_from(value, &mut path.clone(), visit);
}

fn walk_from(value: &Value, path: &mut Path, visit: &mut dyn FnMut(&Path, String)) {
    let mut below = |step, value| path.descend(step, |path| walk_from(value, path, visit));
    match value.peeled() {
        Value::Map(map) => map.iter().for_each(|(key, value)| below(Step::Key(key.clone()), value)),
        Value::List(items) => items.iter().enumerate().for_each(|(at, item)| below(Step::Index(at), item)),
        Value::Number(number) => visit(path, number.to_string()),
        single => scalar(single).into_iter().for_each(|text| visit(path, text)),
    }
}

/// Returns the values that are marked as secret or are passwords, in field table order.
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

/// Marks as secret each password in `inputs`, and each value whose path is secret in `before`.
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

/// Returns the strings that must not appear in messages.
#[must_use]
pub fn secret_texts(inputs: &Value) -> Vec<String> {
    let with_bucket = |leaf: Leaf| {
        let bucket = s3_parts(&leaf.text).map(|(bucket, _)| bucket.to_owned());
        std::iter::once(leaf.text).chain(bucket)
    };
    secret_leaves(inputs).into_iter().flat_map(with_bucket).filter(|text| text.len() >= MIN_SECRET_LENGTH).collect()
}

/// Redacts secret input values in violations.
#[must_use]
pub fn hidden(inputs: &Value, violations: Vec<Violation>) -> Vec<Violation> {
    if violations.is_empty() {
        violations
    } else {
        without_own_values(inputs, without(&secret_texts(inputs), violations))
    }
}

/// Redacts the secret value at the path of each violation, even one that is too short to search for in others.
#[must_use]
pub fn without_own_values(values: &Value, mut violations: Vec<Violation>) -> Vec<Violation> {
    for Violation { path, message, .. } in violations.iter_mut().filter(|one| is_marked(values, &one.path)) {
        if let Some(value) = scalar(values.at(path)) {
            message.rewrite(|text| {
                redact::words(&text.replace(&format!("`{value}`"), "`[secret]`"), |word| word == value)
            });
        }
    }
    violations
}

/// Redacts these strings in violations, whether complete or [`shortened`].
#[must_use]
pub fn without(secrets: &[String], mut violations: Vec<Violation>) -> Vec<Violation> {
    let searched = secrets.iter().filter(|text| text.len() >= MIN_SECRET_LENGTH);
    let secrets = Vec::from_iter(searched.flat_map(|text| [text.clone(), shortened(text)]));
    for violation in &mut violations {
        violation.message.hide(&secrets);
        violation.instead.hide(&secrets);
    }
    violations
}
