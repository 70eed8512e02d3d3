//! The value tree for inputs, outputs and state: JSON extended with unknown, secret and file values.
//! It is independent of the schema and the wire formats. `Debug` never prints a secret.

use std::collections::BTreeMap;

use crate::path::{Path, Step};

/// A node of the value tree.
#[derive(Clone, PartialEq, Default)]
pub enum Value {
    /// Null, equivalent to an absent value.
    #[default]
    Null,
    /// True or false.
    Bool(bool),
    /// A number; whole numbers are exact up to 2^53.
    Number(f64),
    /// A string.
    Text(String),
    /// A list.
    List(Vec<Value>),
    /// Values by key.
    Map(BTreeMap<String, Value>),
    /// Not known until another resource exists. May turn out to be of any type.
    Unknown,
    /// A value that must not be shown.
    Secret(Box<Value>),
    /// A file or folder that the program gave as an asset or archive.
    File(FileValue),
}

/// A file or folder that the program gave as an asset or archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileValue {
    /// Whether it is a folder or archive rather than one file.
    pub archive: bool,
    /// The client's own digest of the content, hexadecimal SHA-256; empty when the client sent none.
    pub hash: String,
    /// Source of the content; `None` once only the digest is kept.
    pub source: Option<FileSource>,
}

/// Source of the content of a file or folder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FileSource {
    /// A local path, relative to the program's folder.
    Path(String),
    /// Inline content.
    Text(String),
    /// A URI.
    Uri(String),
    /// Files and folders by name.
    Assets(BTreeMap<String, FileValue>),
}

impl Value {
    /// Returns a string value.
    #[must_use]
    pub fn text(text: impl Into<String>) -> Self {
        Self::Text(text.into())
    }

    /// Returns a whole number.
    #[must_use]
    #[expect(clippy::cast_precision_loss, reason = "table values are far below 2^53")]
    pub fn integer(number: i64) -> Self {
        Self::Number(number as f64)
    }

    /// Wraps the value as a secret, unless it already is one.
    #[must_use]
    pub fn secret(self) -> Self {
        match self {
            Self::Secret(_) => self,
            other => Self::Secret(Box::new(other)),
        }
    }

    /// Returns the value without secret wrappers around it (those deeper inside stay).
    #[must_use]
    pub fn peeled(&self) -> &Self {
        let mut value = self;
        while let Self::Secret(inner) = value {
            value = inner;
        }
        value
    }

    /// Returns the value without any secret wrapper.
    #[must_use]
    pub fn exposed(&self) -> Self {
        match self {
            Self::Secret(inner) => inner.exposed(),
            Self::List(items) => Self::List(items.iter().map(Self::exposed).collect()),
            Self::Map(map) => Self::Map(map.iter().map(|(key, value)| (key.clone(), value.exposed())).collect()),
            other => other.clone(),
        }
    }

    /// Returns the value without null map entries, at any depth. Objects that become empty are kept.
    #[must_use]
    pub fn without_nulls(&self) -> Self {
        match self {
            Self::List(items) => Self::List(items.iter().map(Self::without_nulls).collect()),
            Self::Map(map) => {
                let written = map.iter().filter(|(_, value)| !value.is_null());
                Self::Map(written.map(|(key, value)| (key.clone(), value.without_nulls())).collect())
            }
            other => other.clone(),
        }
    }

    /// Returns whether the value is wrapped as a secret.
    #[must_use]
    pub fn is_secret(&self) -> bool {
        matches!(self, Self::Secret(_))
    }

    /// Returns whether the value is null, through secret wrappers.
    #[must_use]
    pub fn is_null(&self) -> bool {
        matches!(self.peeled(), Self::Null)
    }

    /// Returns whether the value itself is unknown.
    #[must_use]
    pub fn is_unknown(&self) -> bool {
        matches!(self.peeled(), Self::Unknown)
    }

    /// Returns whether the value or anything inside it is unknown.
    #[must_use]
    pub fn has_unknown(&self) -> bool {
        match self {
            Self::Unknown => true,
            Self::Secret(inner) => inner.has_unknown(),
            Self::List(items) => items.iter().any(Self::has_unknown),
            Self::Map(map) => map.values().any(Self::has_unknown),
            _ => false,
        }
    }

    /// Returns the string, through secret wrappers.
    #[must_use]
    pub fn as_text(&self) -> Option<&str> {
        match self.peeled() {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the boolean, through secret wrappers.
    #[must_use]
    pub fn as_bool(&self) -> Option<bool> {
        match self.peeled() {
            Self::Bool(flag) => Some(*flag),
            _ => None,
        }
    }

    /// Returns the whole number, through secret wrappers; `None` for fractions and for numbers beyond 2^53.
    #[must_use]
    #[expect(clippy::cast_possible_truncation, reason = "checked to be whole and in range")]
    pub fn as_integer(&self) -> Option<i64> {
        match self.peeled() {
            Self::Number(number) if number.fract() == 0.0 && number.abs() <= 9_007_199_254_740_992.0 => {
                Some(*number as i64)
            }
            _ => None,
        }
    }

    /// Returns the list, through secret wrappers.
    #[must_use]
    pub fn as_list(&self) -> Option<&[Self]> {
        match self.peeled() {
            Self::List(items) => Some(items),
            _ => None,
        }
    }

    /// Returns the map, through secret wrappers.
    #[must_use]
    pub fn as_map(&self) -> Option<&BTreeMap<String, Self>> {
        match self.peeled() {
            Self::Map(map) => Some(map),
            _ => None,
        }
    }

    /// Returns the value at a path, through secret wrappers: `Null` if absent, `Unknown` below an unknown value.
    #[must_use]
    pub fn at(&self, path: &Path) -> &Self {
        path.steps().iter().fold(self, Self::child)
    }

    /// Like [`Self::at`], for one step.
    #[must_use]
    pub fn child(&self, step: &Step) -> &Self {
        match (self.peeled(), step) {
            (Self::Map(map), Step::Key(key)) => map.get(key).unwrap_or(&Self::Null),
            (Self::List(items), Step::Index(at)) => items.get(*at).unwrap_or(&Self::Null),
            (Self::Unknown, _) => &Self::Unknown,
            _ => &Self::Null,
        }
    }

    /// Sets the value at a path of keys, creating objects as needed. `Null` removes the key and any emptied parents.
    pub fn put(&mut self, path: &Path, new: Self) {
        let Some((first, rest)) = path.steps().split_first() else {
            *self = new;
            return;
        };
        let Step::Key(key) = first else { return };
        let rest = Path::from_steps(rest);
        if let Self::Secret(inner) = self {
            inner.put(path, new);
            return;
        }
        if !matches!(self, Self::Map(_)) {
            if new.is_null() {
                return;
            }
            *self = Self::Map(BTreeMap::new());
        }
        if let Self::Map(map) = self {
            let child = map.entry(key.clone()).or_default();
            child.put(&rest, new);
            let empty = match child {
                Self::Null => true,
                Self::Map(inner) => inner.is_empty() && !rest.is_root(),
                _ => false,
            };
            if empty {
                map.remove(key);
            }
        }
    }
}

impl Path {
    fn from_steps(steps: &[Step]) -> Self {
        steps.iter().fold(Self::root(), |path, step| match step {
            Step::Key(key) => path.key(key),
            Step::Index(at) => path.index(*at),
        })
    }
}

impl std::fmt::Debug for Value {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Null => f.write_str("null"),
            Self::Bool(flag) => write!(f, "{flag}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Text(text) => write!(f, "{text:?}"),
            Self::List(items) => f.debug_list().entries(items).finish(),
            Self::Map(map) => f.debug_map().entries(map).finish(),
            Self::Unknown => f.write_str("unknown"),
            Self::Secret(_) => f.write_str("[secret]"),
            Self::File(file) => write!(f, "file({})", file.hash),
        }
    }
}

impl From<&serde_json::Value> for Value {
    fn from(json: &serde_json::Value) -> Self {
        match json {
            serde_json::Value::Null => Self::Null,
            serde_json::Value::Bool(flag) => Self::Bool(*flag),
            serde_json::Value::Number(number) => Self::Number(number.as_f64().unwrap_or_default()),
            serde_json::Value::String(text) => Self::Text(text.clone()),
            serde_json::Value::Array(items) => Self::List(items.iter().map(Self::from).collect()),
            serde_json::Value::Object(map) => {
                Self::Map(map.iter().map(|(key, value)| (key.clone(), Self::from(value))).collect())
            }
        }
    }
}
