//! Normalizes the structure of the inputs: keys, nesting and empty values. Individual values are passed to `leaf`.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::codes::input::{UNKNOWN_KEY, WRONG_KIND};
use starburst_schema::fields::for_parameter_name;
use starburst_schema::naming::python_name;
use starburst_schema::{Clients, FIELDS, Field};

use super::leaf;
use super::violations::Violations;
use crate::failure::{Client, Message};
use crate::nearest::nearest;
use crate::path::Path;
use crate::value::Value;

/// One nesting level of the inputs.
struct Level<'a> {
    /// Dotted path of the level; empty for the root.
    prefix: &'a str,
    fields: &'a [&'static Field],
    noun: &'a str,
}

impl Level<'_> {
    /// Returns the keys allowed at this level, each with its field, or `None` for a nested section.
    fn names(&self) -> BTreeMap<&'static str, Option<&'static Field>> {
        let mut names = BTreeMap::new();
        for field in self.fields {
            let below = if self.prefix.is_empty() {
                Some(field.path)
            } else {
                field.path.strip_prefix(self.prefix).and_then(|rest| rest.strip_prefix('.'))
            };
            if let Some(below) = below {
                match below.split_once('.') {
                    Some((section, _)) => names.insert(section, None),
                    None => names.insert(below, Some(*field)),
                };
            }
        }
        names
    }
}

/// Normalizes the user's inputs. Invalid values stay in the result; only the cross-field rules ignore them.
pub fn normalize(client: Client, inputs: &Value, found: &mut Violations) -> Value {
    let offered: Vec<&'static Field> = FIELDS
        .iter()
        .copied()
        .filter(|field| client == Client::Terraform || field.clients != Clients::TerraformOnly)
        .collect();
    normalize_fields(&offered, "input", inputs, found)
}

/// Normalizes the values of these fields. `noun` is the word for a field in messages: "input" or "setting".
pub fn normalize_fields(fields: &[&'static Field], noun: &str, values: &Value, found: &mut Violations) -> Value {
    let normal = level(&Level { prefix: "", fields, noun }, &Path::root(), values, found);
    if normal.is_null() { Value::Map(BTreeMap::new()) } else { normal }
}

fn level(current: &Level<'_>, path: &Path, value: &Value, found: &mut Violations) -> Value {
    match value {
        Value::Null | Value::Unknown => value.clone(),
        Value::Secret(inner) => {
            let inner = level(current, path, inner, found);
            if inner.is_null() || inner.is_unknown() { inner } else { inner.secret() }
        }
        Value::Map(map) => {
            let normal = keys(current, path, map, found);
            if normal.is_empty() { Value::Null } else { Value::Map(normal) }
        }
        other => {
            found.error_at(
                &WRONG_KIND,
                path.clone(),
                Message::new(format!("the value must be an object, but is {}", leaf::kind_of(other))),
                Message::new(format!("set the {}s of this section as keys of an object", current.noun)),
            );
            other.clone()
        }
    }
}

fn keys(
    current: &Level<'_>,
    path: &Path,
    map: &BTreeMap<String, Value>,
    found: &mut Violations,
) -> BTreeMap<String, Value> {
    let names = current.names();
    let mut normal = BTreeMap::new();
    // Keys that start with two underscores are internal to the client.
    for (key, value) in map.iter().filter(|(key, _)| !key.starts_with("__")) {
        let here = path.key(key);
        let value = match names.get(key.as_str()) {
            None => {
                unknown_key(current, &names, path, key, found);
                continue;
            }
            Some(Some(field)) => leaf::normalize(field, &here, value, found),
            Some(None) => {
                let prefix = if current.prefix.is_empty() { key.clone() } else { format!("{}.{key}", current.prefix) };
                level(&Level { prefix: &prefix, ..*current }, &here, value, found)
            }
        };
        if !value.is_null() {
            normal.insert(key.clone(), value);
        }
    }
    normal
}

/// Rejects an unknown key. Suggests the closest key at this level, or else a matching field in another section.
fn unknown_key(
    current: &Level<'_>,
    names: &BTreeMap<&'static str, Option<&'static Field>>,
    path: &Path,
    key: &str,
    found: &mut Violations,
) {
    let of_parameter = for_parameter_name(key).filter(|field| current.fields.iter().any(|own| own.path == field.path));
    let near = nearest(key, names.keys().copied()).filter(|_| of_parameter.is_none());
    let instead = match (near, of_parameter.or_else(|| elsewhere(current, key))) {
        // Python's SDK passes on a key that it does not know as it was written.
        (Some(near), _) if key.contains('_') && python_name(near) != near => {
            Message::new("use ").path(&path.key(near)).text(format!(" (in Python, `{}`)", python_name(near)))
        }
        (Some(near), _) => Message::new("use ").path(&path.key(near)),
        (None, Some(field)) => Message::new("use ").field(field),
        (None, None) => {
            let known: Vec<Path> = names.keys().map(|name| path.key(name)).collect();
            Message::new(format!("valid {}s here are ", current.noun)).paths(&known)
        }
    };
    found.error_at(&UNKNOWN_KEY, path.key(key), Message::new(format!("unknown {}", current.noun)), instead);
}

/// Returns the field with the most similar name.
fn elsewhere(current: &Level<'_>, key: &str) -> Option<&'static Field> {
    let leaves: BTreeSet<&'static str> =
        current.fields.iter().filter_map(|field| field.path.rsplit('.').next()).collect();
    let near = nearest(key, leaves)?;
    current.fields.iter().copied().find(|field| field.path.rsplit('.').next() == Some(near))
}
