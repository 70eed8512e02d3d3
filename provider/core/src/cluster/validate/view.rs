//! The effective inputs as seen by cross-field rules. Values that already have an error count as unknown, so that each
//! mistake is reported once.

use std::ops::Deref;

use starburst_schema::fields::stack;
use starburst_schema::{FIELDS, Field, Kind};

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
    /// Creates a view of normalized inputs. `wrong` lists the paths that already have an error. A required input that
    /// is omitted in an update takes its previous value.
    pub fn new<'p>(inputs: &Inputs, prior: Option<&'a Inputs>, wrong: impl Iterator<Item = &'p Path>) -> Self {
        let mut values = inputs.clone();
        for path in wrong.filter(|path| !path.is_root()) {
            let whole = path.steps().iter().take_while(|step| matches!(step, Step::Key(_)));
            let whole = whole.fold(Path::root(), |path, step| match step {
                Step::Key(key) => path.key(key),
                Step::Index(at) => path.index(*at),
            });
            if !values.at(&whole).is_null() {
                let rest = mask_invalid(values.at(&whole), &path.steps()[whole.steps().len()..]);
                values.put(&whole, rest);
            }
        }
        if let Some(prior) = prior.filter(|prior| !prior.uses_custom_template() || inputs.uses_custom_template()) {
            for field in FIELDS.iter().filter(|field| field.kept) {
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

    /// Returns whether a field is set to a fully known, non-default value. Generated programs often spell out defaults,
    /// so those count as unset.
    #[must_use]
    pub fn known(&self, field: &Field) -> bool {
        let value = self.written(field);
        !value.is_null() && !value.has_unknown() && *value.peeled() != default_of(field)
    }

    /// Like [`Self::known`], but the value may contain unknown parts.
    #[must_use]
    pub fn is_given(&self, field: &Field) -> bool {
        let value = self.written(field);
        !value.is_null() && !value.is_unknown() && *value.peeled() != default_of(field)
    }

    /// Returns the effective strings of a list if all are known. An unset list is empty.
    #[must_use]
    pub fn all_texts(&self, field: &Field) -> Option<Vec<String>> {
        match self.value(field).peeled() {
            Value::Null => Some(Vec::new()),
            Value::List(items) => items.iter().map(|item| item.as_text().map(str::to_owned)).collect(),
            _ => None,
        }
    }

    /// Returns the entries of a map, with `None` for unknown values; `None` if the map itself is unknown.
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

    /// Returns the effective duration in seconds.
    #[must_use]
    pub fn seconds(&self, field: &Field) -> Option<u64> {
        self.duration(field).map(Millis::seconds)
    }

    /// Returns whether a field refers to a local file or folder.
    #[must_use]
    pub fn is_local(&self, field: &Field) -> bool {
        is_local(&self.value(field))
    }

    /// Returns whether no custom template source is set.
    #[must_use]
    pub fn has_bundled_template(&self) -> bool {
        let keeps_current =
            !self.is_absent(&stack::TEMPLATE_CURRENT) && self.flag(&stack::TEMPLATE_CURRENT) != Some(false);
        self.is_absent(&stack::TEMPLATE_URL) && self.is_absent(&stack::TEMPLATE_BODY) && !keeps_current
    }
}

/// Replaces the invalid part of a value with unknown. In a list of objects, the other members are still validated.
fn mask_invalid(value: &Value, wrong: &[Step]) -> Value {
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

/// Returns whether a value refers to a local file or folder.
fn is_local(value: &Value) -> bool {
    match value.peeled() {
        Value::Text(text) => local_files::is_local(text),
        Value::File(file) => !matches!(&file.source, Some(FileSource::Uri(uri)) if uri.starts_with("s3://")),
        _ => false,
    }
}

/// Returns the inputs that name a local file or folder.
pub fn local_fields(inputs: &Inputs) -> impl Iterator<Item = &'static Field> {
    FIELDS
        .iter()
        .copied()
        .filter(|field| matches!(field.kind, Kind::File | Kind::Folder) && is_local(inputs.written(field)))
}
