//! Field paths: parsing, and rendering in either client's casing.

use starburst_schema::format::control;
use starburst_schema::naming::snake_case;

/// A step of a path.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step {
    /// A key of an object (always camelCase) or of a user's map.
    Key(String),
    /// An element of a list.
    Index(usize),
}

/// The location of a value in the inputs. The empty path is the whole resource.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Path(Vec<Step>);

/// A client's naming style for fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Casing {
    /// Pulumi.
    Camel,
    /// Terraform.
    Snake,
}

impl Path {
    /// Returns the empty path, which refers to the whole resource.
    #[must_use]
    pub const fn root() -> Self {
        Self(Vec::new())
    }

    /// Builds a path from the dotted camelCase form used in the field table.
    #[must_use]
    pub fn field(dotted: &str) -> Self {
        Self(dotted.split('.').filter(|part| !part.is_empty()).map(|part| Step::Key(part.to_owned())).collect())
    }

    /// Parses a Pulumi property path. This is the inverse of [`Self::render`], but also accepts `["key"]` for a plain
    /// key. Returns `None` if the path is malformed or contains a wildcard.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut steps = Vec::new();
        let mut rest = text;
        while !rest.is_empty() {
            if let Some(inner) = rest.strip_prefix("[\"") {
                let mut key = String::new();
                let mut chars = inner.char_indices();
                let end = loop {
                    match chars.next()? {
                        (_, '\\') => key.push(chars.next()?.1),
                        (at, '"') => break at,
                        (_, c) => key.push(c),
                    }
                };
                steps.push(Step::Key(key));
                rest = inner.get(end + 1..)?.strip_prefix(']')?;
            } else if let Some(inner) = rest.strip_prefix('[') {
                let (index, after) = inner.split_once(']')?;
                steps.push(Step::Index(index.parse().ok()?));
                rest = after;
            } else {
                let plain = if steps.is_empty() { rest } else { rest.strip_prefix('.')? };
                let end = plain.find(['.', '[']).unwrap_or(plain.len());
                let (key, after) = plain.split_at(end);
                if key.is_empty() || key == "*" {
                    return None;
                }
                steps.push(Step::Key(key.to_owned()));
                rest = after;
            }
        }
        (!steps.is_empty()).then_some(Self(steps))
    }

    /// Returns the path of an element of the value at this path.
    #[must_use]
    pub fn index(&self, at: usize) -> Self {
        let mut steps = self.0.clone();
        steps.push(Step::Index(at));
        Self(steps)
    }

    /// Returns the path of a key of the value at this path.
    #[must_use]
    pub fn key(&self, key: &str) -> Self {
        let mut steps = self.0.clone();
        steps.push(Step::Key(key.to_owned()));
        Self(steps)
    }

    /// Calls `visit` with this path one step longer. It copies no step, which counts in lists with thousands of values.
    pub fn descend<T>(&mut self, step: Step, visit: impl FnOnce(&mut Self) -> T) -> T {
        self.0.push(step);
        let result = visit(self);
        self.0.pop();
        result
    }

    /// Returns the steps from the root.
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        &self.0
    }

    /// Returns whether this path equals `dotted` or is nested under it.
    #[must_use]
    pub fn is_within(&self, dotted: &str) -> bool {
        let mut steps = self.0.iter();
        dotted.split('.').all(|part| matches!(steps.next(), Some(Step::Key(key)) if key == part))
    }

    /// Returns whether this is the whole resource.
    #[must_use]
    pub fn is_root(&self) -> bool {
        self.0.is_empty()
    }

    /// Renders the path in a client's casing: `ec2.workerCount`, `stack.tags["cost center"]`,
    /// `stack.rollback.triggers[0].arn`.
    #[must_use]
    pub fn render(&self, casing: Casing) -> String {
        let mut text = String::new();
        for step in &self.0 {
            match step {
                Step::Index(at) => text.push_str(&format!("[{at}]")),
                Step::Key(key) if is_plain(key) => {
                    if !text.is_empty() {
                        text.push('.');
                    }
                    match casing {
                        Casing::Camel => text.push_str(key),
                        Casing::Snake => text.push_str(&snake_case(key)),
                    }
                }
                Step::Key(key) => text.push_str(&format!("[{}]", quoted(key))),
            }
        }
        text
    }
}

fn is_plain(key: &str) -> bool {
    !key.is_empty() && key.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

fn quoted(key: &str) -> String {
    let escaped = key.replace('\\', "\\\\").replace('"', "\\\"");
    // Keys are user input and paths appear in one-line messages, so escape control characters.
    let shown = |c: char| {
        if control(c.encode_utf8(&mut [0; 4]), false).is_some() {
            c.escape_unicode().to_string()
        } else {
            c.to_string()
        }
    };
    format!("\"{}\"", escaped.chars().map(shown).collect::<String>())
}

impl From<&starburst_schema::Field> for Path {
    fn from(field: &starburst_schema::Field) -> Self {
        Self::field(field.path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parse_and_render_round_trip() {
        for text in
            ["ec2.workerCount", "stack.tags[\"cost center\"]", "stack.rollback.triggers[0].arn", "a[\"b\\\"c\"]"]
        {
            assert_eq!(Path::parse(text).map(|path| path.render(Casing::Camel)).as_deref(), Some(text));
        }
        assert_eq!(Path::parse("ec2[\"workerCount\"]"), Some(Path::field("ec2.workerCount")));
        for text in ["", "*", "a.*", "a..b", "a[", "a[\"b", "a[*]", ".a"] {
            assert_eq!(Path::parse(text), None, "{text}");
        }
    }
}
