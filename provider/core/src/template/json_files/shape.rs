//! The types that Trino expects in a JSON file. Its parser, Jackson, converts between numbers, booleans and text.

use regex_syntax::ast::ErrorKind;
use regex_syntax::ast::parse::Parser;
use serde_json::{Map, Value};

use super::Mistake;
use crate::nearest::{is_one_typo, nearest};
use crate::template::property_types::{bytes, seconds};
use crate::text::shortened;

/// The type of a value.
pub enum Shape {
    Text,
    Flag,
    Integer,
    /// An integer that is not negative.
    Count,
    Regex,
    Duration,
    Size,
    /// A size or a percentage.
    Memory,
    /// One of these words, in any case.
    Choice(&'static [&'static str]),
    /// A word, or a boolean.
    ChoiceOrFlag(&'static [&'static str]),
    List(&'static Shape),
    /// An object with any keys.
    Map(&'static Shape),
    /// An object with the keys of these lists.
    Object(&'static [&'static [Key]]),
}

/// A key of an object.
pub struct Key {
    /// Its name, followed by the other names that Trino accepts.
    names: &'static [&'static str],
    shape: &'static Shape,
    is_required: bool,
}

pub const fn required(names: &'static [&'static str], shape: &'static Shape) -> Key {
    Key { names, shape, is_required: true }
}

pub const fn optional(names: &'static [&'static str], shape: &'static Shape) -> Key {
    Key { names, shape, is_required: false }
}

impl Shape {
    pub fn check(&self, value: &Value, place: &str, found: &mut Vec<Mistake>) {
        match (self, value) {
            (Self::List(shape), Value::Array(items)) => {
                for (at, item) in items.iter().enumerate() {
                    shape.check(item, &format!("{place}[{at}]"), found);
                }
            }
            (Self::Map(shape), Value::Object(entries)) => {
                entries.iter().for_each(|(key, item)| shape.check(item, &below(place, key), found));
            }
            (Self::Object(keys), Value::Object(entries)) => check_object(keys, entries, place, found),
            _ if self.accepts(value) => {}
            _ => found.push(Mistake::new(place, &format!("must be {}", self.expected()), self.hint(value))),
        }
    }

    fn accepts(&self, value: &Value) -> bool {
        let Some(text) = text(value) else { return false };
        let is_one_of = |words: &[&str]| words.iter().any(|word| word.eq_ignore_ascii_case(&text));
        match self {
            Self::Text => true,
            Self::Flag => {
                value.is_i64() || ["true", "True", "TRUE", "false", "False", "FALSE", ""].contains(&text.trim())
            }
            Self::Integer => is_blank(value) || integer(value).is_some(),
            Self::Count => is_blank(value) || integer(value).is_some_and(|number| number >= 0),
            Self::Regex => is_regex(&text),
            Self::Duration => seconds(&text).is_some(),
            Self::Size => bytes(&text).is_some(),
            Self::Memory => bytes(&text).is_some() || is_percentage(&text),
            Self::Choice(words) => is_one_of(words),
            Self::ChoiceOrFlag(words) => value.is_boolean() || is_one_of(words),
            Self::List(_) | Self::Map(_) | Self::Object(_) => false,
        }
    }

    fn expected(&self) -> String {
        match self {
            Self::Text => "a string",
            Self::Flag => "true or false",
            Self::Integer => "a whole number",
            Self::Count => "a whole number, at least 0",
            Self::Regex => "a regular expression",
            Self::Duration => "a duration in ns, us, ms, s, m, h or d",
            Self::Size => "a size in B, kB, MB, GB, TB or PB",
            Self::Memory => "a size such as \"4GB\", or a share such as \"30%\"",
            Self::Choice(words) | Self::ChoiceOrFlag(words) => return format!("one of {}", words.join(", ")),
            Self::List(_) => "a list",
            Self::Map(_) | Self::Object(_) => "an object",
        }
        .to_owned()
    }

    fn hint(&self, value: &Value) -> &'static str {
        match (self, value) {
            (Self::Regex, Value::String(text)) if text.starts_with('*') => "write `.*` for any text",
            (Self::Regex, Value::Array(_)) => "join the names with `|`",
            (Self::List(_), Value::String(_) | Value::Object(_)) => "put it in square brackets",
            _ => "",
        }
    }
}

fn check_object(keys: &[&[Key]], entries: &Map<String, Value>, place: &str, found: &mut Vec<Mistake>) {
    let keys = || keys.iter().copied().flatten();
    let is_set = |key: &Key| {
        let mut values = key.names.iter().filter_map(|name| entries.get(*name));
        values.any(|value| !(value.is_null() || matches!(key.shape, Shape::Regex) && value == ""))
    };
    let mut missing = Vec::from_iter(keys().filter(|key| key.is_required && !is_set(key)).map(|key| key.names[0]));
    for (name, value) in entries {
        let Some(key) = keys().find(|key| key.names.contains(&name.as_str())) else {
            let near = nearest(name, keys().map(|key| key.names[0]));
            let is_misspelt = near.is_some_and(|key| is_one_typo(name, key)) || !missing.is_empty();
            let meant = near.or(missing.first().copied());
            missing.retain(|key| Some(*key) != meant);
            let instead = meant.map_or_else(|| "remove it".to_owned(), |key| format!("use `{key}`"));
            let may_be_newer = !is_misspelt && name.starts_with(|first: char| first.is_ascii_lowercase());
            found.push(Mistake { may_be_newer, ..Mistake::new(&below(place, name), "is an unknown key", &instead) });
            continue;
        };
        if !value.is_null() {
            key.shape.check(value, &below(place, name), found);
        }
    }
    found.extend(missing.into_iter().map(|key| Mistake::new(place, &format!("lacks `{key}`"), "")));
}

/// Returns the items of a list in an object, each with its place.
pub fn items<'a>(object: &'a Value, key: &'a str, place: &str) -> impl Iterator<Item = (String, &'a Value)> + use<'a> {
    let list = format!("{place}{key}");
    object[key].as_array().into_iter().flatten().enumerate().map(move |(at, item)| (format!("{list}[{at}]"), item))
}

fn below(place: &str, key: &str) -> String {
    let key = shortened(key);
    if place.is_empty() { key } else { format!("{place}.{key}") }
}

/// Returns a string, a number or a boolean as text.
pub fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        _ => None,
    }
}

pub fn integer(value: &Value) -> Option<i32> {
    text(value)?.trim().parse().ok()
}

fn is_blank(value: &Value) -> bool {
    value.as_str().is_some_and(|text| text.trim().is_empty())
}

fn is_percentage(text: &str) -> bool {
    let Some(number) = text.strip_suffix('%') else { return false };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    whole.len() <= 3 && is_digits(whole) && is_digits(fraction)
}

/// Java's syntax has more than Rust's, so only the errors that both share count.
fn is_regex(text: &str) -> bool {
    let Err(error) = Parser::new().parse(text) else { return true };
    match error.kind() {
        ErrorKind::GroupUnclosed | ErrorKind::GroupUnopened | ErrorKind::ClassUnclosed => false,
        ErrorKind::RepetitionMissing => text.get(error.span().start.offset..).is_some_and(|rest| rest.starts_with('{')),
        _ => true,
    }
}
