//! Decodes wire values into core values according to the schema. snake_case names become camelCase keys, and
//! MessagePack extensions become unknown values.

use std::collections::BTreeMap;

use rmpv::Value as Wire;
use starburst_core::path::{Casing, Path, Step};
use starburst_core::value::Value;
use starburst_schema::terraform::{Attribute, Shape};

use crate::terraform::wire::{DynamicValue, RawState};

/// Maximum nesting of lists and objects. The deepest attribute is at level six.
const MAX_DEPTH: usize = 32;

/// Error for a wire value that cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Malformed {
    /// Location of the value.
    pub path: Path,
    /// Description of the problem. Never includes the value.
    pub what: String,
}

impl std::fmt::Display for Malformed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let place = self.path.render(Casing::Snake);
        write!(f, "{}: {}", if place.is_empty() { "the whole value" } else { &place }, self.what)
    }
}

type Decoded<T> = Result<T, Malformed>;

/// Handling of attribute names that are not in the schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Names {
    /// Reject them. Used for client requests.
    Exact,
    /// Ignore them. Used for states from other plugin versions.
    Lenient,
}

/// Decodes an object, setting missing attributes to null. Returns `None` if the object itself is null or missing.
///
/// # Errors
/// Fails if the bytes are neither MessagePack nor JSON, or if a value does not match its attribute's type.
pub fn decode(value: Option<&DynamicValue>, attributes: &[Attribute]) -> Decoded<Option<Value>> {
    object(&parse(value)?, attributes, Names::Exact)
}

/// Decodes an object from stored JSON state.
///
/// # Errors
/// See [`decode`]. Also fails for the flatmap format of Terraform before 0.12.
pub fn decode_stored(raw: Option<&RawState>, attributes: &[Attribute]) -> Decoded<Option<Value>> {
    let raw = raw.ok_or_else(|| whole("there is no state"))?;
    if raw.json.is_empty() {
        return Err(whole(
            "is in the form that clients before 0.12 stored; upgrade the state with such a client first",
        ));
    }
    object(&from_json(&raw.json)?, attributes, Names::Lenient)
}

/// Decodes a single value, such as a function argument.
///
/// # Errors
/// See [`decode`].
pub fn decode_one(wire: Option<&DynamicValue>, shape: &Shape) -> Decoded<Value> {
    value(&parse(wire)?, shape, &mut Path::root(), Names::Exact, 0)
}

fn object(wire: &Wire, attributes: &[Attribute], names: Names) -> Decoded<Option<Value>> {
    match wire {
        Wire::Nil => Ok(None),
        Wire::Ext(..) => Err(whole("is unknown as a whole")),
        wire => Ok(Some(Value::Map(fields(wire, attributes, &mut Path::root(), names, 0)?))),
    }
}

fn parse(value: Option<&DynamicValue>) -> Decoded<Wire> {
    let Some(value) = value else { return Ok(Wire::Nil) };
    if value.msgpack.is_empty() {
        return if value.json.is_empty() { Ok(Wire::Nil) } else { from_json(&value.json) };
    }
    let mut rest = value.msgpack.as_slice();
    let parsed =
        rmpv::decode::read_value_with_max_depth(&mut rest, MAX_DEPTH).map_err(|_| whole("is not valid MessagePack"))?;
    if rest.is_empty() { Ok(parsed) } else { Err(whole("has trailing bytes")) }
}

fn from_json(bytes: &[u8]) -> Decoded<Wire> {
    let json: serde_json::Value = serde_json::from_slice(bytes).map_err(|_| whole("is not valid JSON"))?;
    Ok(json_to_wire(&json))
}

fn json_to_wire(json: &serde_json::Value) -> Wire {
    match json {
        serde_json::Value::Null => Wire::Nil,
        serde_json::Value::Bool(flag) => Wire::Boolean(*flag),
        serde_json::Value::Number(number) => Wire::F64(number.as_f64().unwrap_or_default()),
        serde_json::Value::String(text) => Wire::from(text.as_str()),
        serde_json::Value::Array(items) => Wire::Array(items.iter().map(json_to_wire).collect()),
        serde_json::Value::Object(map) => {
            Wire::Map(map.iter().map(|(key, value)| (Wire::from(key.as_str()), json_to_wire(value))).collect())
        }
    }
}

fn fields(
    wire: &Wire,
    attributes: &[Attribute],
    path: &mut Path,
    names: Names,
    depth: usize,
) -> Decoded<BTreeMap<String, Value>> {
    let pairs = wire.as_map().ok_or_else(|| malformed(path, "is not an object"))?;
    let mut all: BTreeMap<String, Value> =
        attributes.iter().map(|attribute| (attribute.key.clone(), Value::Null)).collect();
    for (name, wire) in pairs {
        let name = name.as_str().ok_or_else(|| malformed(path, "has a name that is not a string"))?;
        match attributes.iter().find(|attribute| attribute.name == name) {
            Some(attribute) => {
                let decode = |path: &mut Path| value(wire, &attribute.shape, path, names, depth + 1);
                all.insert(attribute.key.clone(), path.descend(Step::Key(attribute.key.clone()), decode)?);
            }
            None if names == Names::Lenient => {}
            None => return Err(malformed(path, &format!("has no attribute {name}"))),
        }
    }
    Ok(all)
}

fn value(wire: &Wire, shape: &Shape, path: &mut Path, names: Names, depth: usize) -> Decoded<Value> {
    if depth > MAX_DEPTH {
        return Err(malformed(path, &format!("is nested deeper than {MAX_DEPTH} levels")));
    }
    let each = |items: &[Wire], shape: &Shape, path: &mut Path| -> Decoded<Value> {
        let item = |(at, wire)| path.descend(Step::Index(at), |path| value(wire, shape, path, names, depth + 1));
        Ok(Value::List(items.iter().enumerate().map(item).collect::<Decoded<_>>()?))
    };
    let by_key = |pairs: &[(Wire, Wire)], shape: &Shape, path: &Path| -> Decoded<Value> {
        let pairs = pairs.iter().map(|(key, wire)| {
            let key = key.as_str().ok_or_else(|| malformed(path, "has a key that is not a string"))?;
            Ok((key.to_owned(), value(wire, shape, &mut path.key(key), names, depth + 1)?))
        });
        Ok(Value::Map(pairs.collect::<Decoded<_>>()?))
    };
    match (wire, shape) {
        (Wire::Nil, _) => Ok(Value::Null),
        // Every extension represents an unknown value. Refinements are ignored.
        (Wire::Ext(..), _) => Ok(Value::Unknown),
        (Wire::Boolean(flag), Shape::Bool) => Ok(Value::Bool(*flag)),
        (_, Shape::Number) => number(wire).ok_or_else(|| malformed(path, "is not a number")),
        (Wire::String(text), Shape::Text) => {
            text.as_str().map(Value::text).ok_or_else(|| malformed(path, "is not valid UTF-8"))
        }
        (Wire::Array(items), Shape::List | Shape::Set) => each(items, &Shape::Text, path),
        (Wire::Array(items), Shape::Objects(attributes)) => each(items, &Shape::Object(attributes.clone()), path),
        (Wire::Map(pairs), Shape::Map) => by_key(pairs, &Shape::Text, path),
        (Wire::Map(pairs), Shape::Sets) => by_key(pairs, &Shape::List, path),
        (Wire::Map(pairs), Shape::Named(attributes)) => by_key(pairs, &Shape::Object(attributes.clone()), path),
        (Wire::Map(_), Shape::Object(attributes)) => Ok(Value::Map(fields(wire, attributes, path, names, depth)?)),
        _ => Err(malformed(path, "does not match the type of its attribute")),
    }
}

/// Decodes an integer, a float or a decimal string. Clients send a string if neither of the others would be exact.
fn number(wire: &Wire) -> Option<Value> {
    match wire {
        Wire::Integer(_) | Wire::F32(_) | Wire::F64(_) => wire.as_f64().map(Value::Number),
        Wire::String(text) => text.as_str()?.parse().ok().map(Value::Number),
        _ => None,
    }
}

fn whole(what: &str) -> Malformed {
    malformed(&Path::root(), what)
}

fn malformed(path: &Path, what: &str) -> Malformed {
    Malformed { path: path.clone(), what: what.to_owned() }
}
