//! Semantic equality of input values, ignoring differences in spelling.

use std::collections::BTreeMap;

use starburst_schema::{Constraint, FIELDS, Field, Format, Kind};

use crate::path::Path;
use crate::value::{FileSource, FileValue, Value};

/// Returns whether two effective values are equivalent. Unknown values always count as different.
#[must_use]
pub fn same(field: &Field, before: &Value, after: &Value) -> bool {
    if before.has_unknown() || after.has_unknown() {
        return false;
    }
    canonical(field, before) == canonical(field, after)
}

/// Returns the canonical form of a value for comparison.
fn canonical(field: &Field, value: &Value) -> Value {
    match (field.kind, without_absent(value.exposed())) {
        (kind, Value::List(items)) => {
            let items = items.into_iter().filter(|item| item.as_text() != Some(""));
            let mut items: Vec<Value> = items.map(|item| canonical_item(field, item)).collect();
            if matches!(kind, Kind::Set) {
                items.sort_by(|a, b| a.as_text().cmp(&b.as_text()));
                items.dedup();
            }
            if items.is_empty() { Value::Null } else { Value::List(items) }
        }
        (_, Value::Map(map)) if map.is_empty() => Value::Null,
        (Kind::Named(_), Value::Map(mut entries)) => {
            // A form's empty properties are none. The form itself may be empty.
            for form in entries.values_mut().flat_map(members) {
                if let Value::Map(fields) = form {
                    fields.retain(|_, value| !value.as_map().is_some_and(BTreeMap::is_empty));
                }
            }
            Value::Map(entries)
        }
        (_, Value::Text(text)) if text.is_empty() => Value::Null,
        (_, Value::File(file)) => content(&file),
        (_, text @ Value::Text(_)) => canonical_item(field, text),
        (_, other) => other,
    }
}

fn members(value: &mut Value) -> Vec<&mut Value> {
    if let Value::Map(map) = value { map.values_mut().collect() } else { Vec::new() }
}

/// Removes the nulls from maps and lists, at any depth. Terraform's state keeps them.
#[must_use]
pub fn without_absent(value: Value) -> Value {
    match value {
        Value::List(items) => {
            Value::List(items.into_iter().filter(|item| !item.is_null()).map(without_absent).collect())
        }
        Value::Map(map) => {
            let present = map.into_iter().filter(|(_, item)| !item.is_null());
            Value::Map(present.map(|(key, item)| (key, without_absent(item))).collect())
        }
        other => other,
    }
}

/// Canonicalizes a string, and returns other values unchanged.
fn canonical_item(field: &Field, value: Value) -> Value {
    match value {
        Value::Text(text) => meaning(field, text),
        other => other,
    }
}

/// Identifies a file by its content digest, or by its URI if it is in S3.
fn content(file: &FileValue) -> Value {
    match &file.source {
        Some(FileSource::Uri(uri)) if uri.starts_with("s3://") => Value::Text(uri.clone()),
        _ if !file.hash.is_empty() => {
            Value::Map(BTreeMap::from([("sha256".to_owned(), Value::text(file.hash.as_str()))]))
        }
        _ => Value::File(file.clone()),
    }
}

/// Returns the canonical form of a string according to the field's format.
fn meaning(field: &Field, text: String) -> Value {
    let form = field.constraints.iter().find_map(|constraint| match constraint {
        Constraint::Form(format) => Some(*format),
        _ => None,
    });
    match form {
        Some(Format::Json) => match serde_json::from_str::<serde_json::Value>(&Format::Json.accepted(&text)) {
            Ok(json) => Value::from(&json),
            Err(_) => Value::Text(text),
        },
        Some(format) => Value::Text(format.meaning(&text)),
        None => Value::Text(text),
    }
}

/// Keeps the previous spelling of inputs that are equivalent, so that nothing changes in AWS or on the nodes.
pub fn keep_spelling(prior: &Value, inputs: &mut Value) {
    for field in FIELDS.iter().filter(|field| {
        !matches!(field.kind, Kind::File | Kind::Folder | Kind::Objects(_) | Kind::Named(_) | Kind::Keyed(_))
    }) {
        let path = Path::from(*field);
        let (was, now) = (prior.at(&path), inputs.at(&path));
        if was.is_null() || now.is_null() || was.exposed() == now.exposed() || !same(field, was, now) {
            continue;
        }
        let kept = was.exposed();
        let kept = if now.is_secret() || was.is_secret() { kept.secret() } else { kept };
        inputs.put(&path, kept);
    }
}
