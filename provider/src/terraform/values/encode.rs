//! Encodes core values as wire values. Each object gets exactly the attributes in its schema.

use std::collections::BTreeSet;

use rmpv::Value as Wire;
use starburst_core::value::Value;
use starburst_schema::terraform::{Attribute, Shape};

use crate::terraform::wire::DynamicValue;

/// MessagePack extension type of an unknown value without refinements.
const UNKNOWN: i8 = 0;
/// 2^53: an `f64` represents every integer up to this value exactly.
const EXACT: f64 = 9_007_199_254_740_992.0;

/// Encodes an object. `None` becomes null.
#[must_use]
pub fn encode(value: Option<&Value>, attributes: &[Attribute]) -> DynamicValue {
    dynamic(&value.map_or(Wire::Nil, |value| object(value, attributes)))
}

/// Encodes a single value, such as a function result.
#[must_use]
pub fn encode_one(value: &Value, shape: &Shape) -> DynamicValue {
    dynamic(&wire(value, shape))
}

fn dynamic(wire: &Wire) -> DynamicValue {
    let mut msgpack = Vec::new();
    // Writing to memory does not fail; an empty value would be refused by the client.
    let _ = rmpv::encode::write_value(&mut msgpack, wire);
    DynamicValue { msgpack, json: Vec::new() }
}

fn object(value: &Value, attributes: &[Attribute]) -> Wire {
    match value.peeled() {
        Value::Null => Wire::Nil,
        Value::Unknown => unknown(),
        value => {
            let of = |attribute: &Attribute| value.as_map().and_then(|map| map.get(&attribute.key));
            let each = attributes.iter().map(|attribute| {
                let wire = of(attribute).map_or(Wire::Nil, |value| wire(value, &attribute.shape));
                (Wire::from(attribute.name.as_str()), wire)
            });
            Wire::Map(each.collect())
        }
    }
}

fn wire(value: &Value, shape: &Shape) -> Wire {
    match (value.peeled(), shape) {
        (Value::Null, _) => Wire::Nil,
        (Value::Unknown, _) => unknown(),
        (value, Shape::Object(attributes)) => object(value, attributes),
        (Value::List(items), Shape::Objects(attributes)) => {
            Wire::Array(items.iter().map(|item| object(item, attributes)).collect())
        }
        (Value::Map(map), Shape::Named(attributes)) => {
            Wire::Map(map.iter().map(|(name, item)| (Wire::from(name.as_str()), object(item, attributes))).collect())
        }
        (Value::List(items), Shape::Set) => set(items),
        (Value::List(items), _) => Wire::Array(items.iter().map(|item| wire(item, &Shape::Text)).collect()),
        (Value::Map(map), _) => {
            let element = if matches!(shape, Shape::Sets) { Shape::List } else { Shape::Text };
            Wire::Map(map.iter().map(|(key, value)| (Wire::from(key.as_str()), wire(value, &element))).collect())
        }
        (Value::Bool(flag), _) => Wire::Boolean(*flag),
        (Value::Number(number), Shape::Text) => Wire::from(number.to_string()),
        (Value::Number(number), _) => self::number(*number),
        (Value::Text(text), _) => Wire::from(text.as_str()),
        // Not expected here: files are sent as path strings, and secrets were unwrapped above.
        (Value::File(_) | Value::Secret(_), _) => Wire::Nil,
    }
}

/// Encodes a set without duplicates. All unknown elements are kept, because they may turn out to differ.
fn set(items: &[Value]) -> Wire {
    let mut seen = BTreeSet::new();
    let first = |item: &&Value| item.as_text().is_none_or(|text| seen.insert(text.to_owned()));
    Wire::Array(items.iter().filter(first).map(|item| wire(item, &Shape::Text)).collect())
}

#[expect(clippy::cast_possible_truncation, reason = "checked to be whole and in range")]
fn number(number: f64) -> Wire {
    if number.fract() == 0.0 && number.abs() <= EXACT { Wire::from(number as i64) } else { Wire::F64(number) }
}

fn unknown() -> Wire {
    Wire::Ext(UNKNOWN, vec![0])
}
