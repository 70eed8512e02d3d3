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
    let each = |entries: BTreeMap<String, Value>, convert: &dyn Fn(&str, Value) -> Value| {
        Value::Map(entries.into_iter().map(|(key, item)| (key.clone(), convert(&key, item))).collect())
    };
    match (field.kind, without_absent(value.exposed())) {
        (Kind::Objects(rows), Value::List(items)) if !items.is_empty() => {
            Value::List(items.into_iter().map(|item| object(rows, item)).collect())
        }
        (kind, Value::List(items)) => {
            let items = items.into_iter().filter(|item| !is_blank(item));
            let mut items: Vec<Value> = items.map(|item| canonical_item(field, item)).collect();
            if matches!(kind, Kind::Set | Kind::Sets) {
                items.sort_by(|a, b| a.as_text().cmp(&b.as_text()));
                items.dedup();
            }
            if items.is_empty() { Value::Null } else { Value::List(items) }
        }
        (_, Value::Map(map)) if map.is_empty() => Value::Null,
        (Kind::Map, Value::Map(entries)) => each(entries, &|_, item| canonical_item(field, item)),
        (Kind::Sets, Value::Map(entries)) => each(entries, &|_, members| canonical(field, &members)),
        (Kind::Keyed(rows), Value::Map(entries)) => each(entries, &|_, item| object(rows, item)),
        (Kind::Named(forms), Value::Map(entries)) => each(entries, &|_, item| match item {
            Value::Map(written) => each(written, &|name, fields| {
                object(forms.iter().find(|form| form.name == name).map_or(&[], |form| form.fields), fields)
            }),
            other => other,
        }),
        (_, text) if is_blank(&text) => Value::Null,
        (_, Value::File(file)) => content(&file),
        (_, other) => canonical_item(field, other),
    }
}

fn is_blank(value: &Value) -> bool {
    value.as_text().is_some_and(|text| text.trim().is_empty())
}

/// Returns the canonical form of an object with these fields. It stays an object even if nothing in it is set.
fn object(rows: &[Field], value: Value) -> Value {
    let Value::Map(entries) = value else { return value };
    let convert = |(key, item): (String, Value)| match rows.iter().find(|row| row.path == key) {
        Some(row) => (key, canonical(row, &item)),
        None => (key, item),
    };
    Value::Map(entries.into_iter().map(convert).filter(|(_, item)| !item.is_null()).collect())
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
