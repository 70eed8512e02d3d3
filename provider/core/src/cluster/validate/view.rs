//! What rules between fields see: effective values, with everything that is already wrong counted as unknown, so that
//! one mistake is told once.

use std::ops::Deref;

use starburst_schema::fields::stack;
use starburst_schema::{FIELDS, Field};

use crate::cluster::inputs::effective::{Inputs, default_of};
use crate::cluster::inputs::local_files;
use crate::path::{Path, Step};
use crate::time::Millis;
use crate::value::{FileSource, Value};

/// The inputs as rules see them.
pub struct View<'a> {
    values: Inputs,
    prior: Option<&'a Inputs>,
}

impl<'a> View<'a> {
    /// Returns inputs in normal form; `wrong` are the paths of values that violate a rule already. A value that is
    /// required at creation and absent now is what it was before.
    pub fn new<'p>(inputs: &Inputs, prior: Option<&'a Inputs>, wrong: impl Iterator<Item = &'p Path>) -> Self {
        let mut values = inputs.clone();
        for path in wrong.filter(|path| !path.is_root()) {
            let whole = path.steps().iter().take_while(|step| matches!(step, Step::Key(_)));
            let whole = whole.fold(Path::root(), |path, step| match step {
                Step::Key(key) => path.key(key),
                Step::Index(at) => path.index(*at),
            });
            if !values.at(&whole).is_null() {
                let rest = without(values.at(&whole), &path.steps()[whole.steps().len()..]);
                values.put(&whole, rest);
            }
        }
        if let Some(prior) = prior {
            for field in FIELDS.iter().filter(|field| field.required) {
                if values.is_absent(field) {
                    values.set(field, if prior.is_absent(field) { Value::Unknown } else { prior.value(field) });
                }
            }
        }
        Self { values, prior }
    }

    /// Returns the checked inputs of the last run.
    #[must_use]
    pub fn prior(&self) -> Option<&'a Inputs> {
        self.prior
    }

    /// Returns whether something known is written that differs from the default: a default that is written down, as
    /// generated programs have it, says nothing.
    #[must_use]
    pub fn known(&self, field: &Field) -> bool {
        let value = self.written(field);
        !value.is_null() && !value.has_unknown() && *value.peeled() != default_of(field)
    }

    /// Returns the same for a value that may hold unknown parts, but is known to be there.
    #[must_use]
    pub fn is_given(&self, field: &Field) -> bool {
        let value = self.written(field);
        !value.is_null() && !value.is_unknown() && *value.peeled() != default_of(field)
    }

    /// Returns the effective texts, when all are known; empty for none.
    #[must_use]
    pub fn all_texts(&self, field: &Field) -> Option<Vec<String>> {
        match self.value(field).peeled() {
            Value::Null => Some(Vec::new()),
            Value::List(items) => items.iter().map(|item| item.as_text().map(str::to_owned)).collect(),
            _ => None,
        }
    }

    /// Returns keys and texts of a map, with `None` for unknown texts; `None` when the map itself is unknown.
    #[must_use]
    pub fn pairs(&self, field: &Field) -> Option<Vec<(String, Option<String>)>> {
        match self.value(field).peeled() {
            Value::Null => Some(Vec::new()),
            Value::Map(map) => {
                Some(map.iter().map(|(key, value)| (key.clone(), value.as_text().map(str::to_owned))).collect())
            }
            _ => None,
        }
    }

    /// Returns seconds of an effective length of time.
    #[must_use]
    pub fn seconds(&self, field: &Field) -> Option<u64> {
        self.duration(field).map(Millis::seconds)
    }

    /// Returns whether a file or folder lies on the program's machine.
    #[must_use]
    pub fn is_local(&self, field: &Field) -> bool {
        is_local(&self.value(field))
    }

    /// Returns whether the program names no custom template.
    #[must_use]
    pub fn has_bundled_template(&self) -> bool {
        [&stack::TEMPLATE_URL, &stack::TEMPLATE_BODY, &stack::TEMPLATE_CURRENT]
            .into_iter()
            .all(|field| self.is_absent(field))
    }
}

/// Returns a value whose wrong part is unknown. In a list of objects, the other members are still judged.
fn without(value: &Value, wrong: &[Step]) -> Value {
    let (Value::List(items), [Step::Index(at), Step::Key(key)]) = (value, wrong) else { return Value::Unknown };
    let mut items = items.clone();
    if let Some(item) = items.get_mut(*at) {
        item.put(&Path::root().key(key), Value::Unknown);
    }
    Value::List(items)
}

impl Deref for View<'_> {
    type Target = Inputs;

    fn deref(&self) -> &Inputs {
        &self.values
    }
}

/// Returns whether a value names something on the program's machine.
#[must_use]
pub fn is_local(value: &Value) -> bool {
    match value.peeled() {
        Value::Text(text) => local_files::is_local(text),
        Value::File(file) => !matches!(&file.source, Some(FileSource::Uri(uri)) if uri.starts_with("s3://")),
        _ => false,
    }
}
