//! Maps Terraform attributes to and from the core's inputs and outputs. Both are trees with camelCase keys, but the
//! Terraform tree contains every attribute, even null ones. The mapping depends on attribute roles, not on field names.

use starburst_core::cluster::inputs::equality::without_absent;
use starburst_core::cluster::normal_form;
use starburst_core::cluster::{Inputs, same};
use starburst_core::failure::Client;
use starburst_core::path::{Casing, Path};
use starburst_core::value::{FileSource, FileValue, Value};
use starburst_schema::fields::stack::TEMPLATE_SECRET_PARAMETERS;
use starburst_schema::terraform::{Attribute, Part};
use starburst_schema::{FIELDS, Field, Kind, OUTPUTS, Output};

use super::private::{Private, WriteOnlyParameters};

/// Stands for an earlier write-only value, which nothing stores.
const EARLIER_SECRET: &str = "(earlier write-only value)";

/// Calls `each` with every attribute and its value, parents first. The children of a null value are null, and those of
/// an unknown value are unknown.
fn walk<'a>(tree: &'a Value, attributes: &'a [Attribute], each: &mut dyn FnMut(&'a Attribute, &'a Value)) {
    for attribute in attributes {
        let value = tree.at(&Path::root().key(&attribute.key));
        each(attribute, value);
        if matches!(attribute.role, Part::Section | Part::Timeouts) {
            walk(value, attribute.children(), each);
        }
    }
}

/// The forms of one secret in a configuration.
pub struct Forms<'a> {
    /// The secret.
    pub field: &'static Field,
    /// The form that clients store.
    pub stored: &'a Value,
    /// The form that clients do not store.
    pub write_only: &'a Value,
    /// Its version.
    pub version: &'a Value,
    /// Key of the write-only form.
    pub write_only_key: String,
    /// Key of its version.
    pub version_key: String,
}

impl Forms<'_> {
    /// Returns the dotted snake_case name of the stored form.
    #[must_use]
    pub fn name(&self) -> String {
        Path::from(self.field).render(Casing::Snake)
    }

    /// Returns the path of a sibling attribute.
    #[must_use]
    pub fn sibling(&self, key: &str) -> Path {
        let parent = self.field.path.rsplit_once('.').map_or("", |(parent, _)| parent);
        Path::field(parent).key(key)
    }
}

/// Returns the forms of every secret, given or not.
#[must_use]
pub fn forms<'a>(config: &'a Value, attributes: &'a [Attribute]) -> Vec<Forms<'a>> {
    let mut all: Vec<Forms<'a>> = Vec::new();
    walk(config, attributes, &mut |attribute, value| match attribute.role {
        Part::Input(field) if field.is_secret() => {
            let null = &Value::Null;
            all.push(Forms {
                field,
                stored: value,
                write_only: null,
                version: null,
                write_only_key: String::new(),
                version_key: String::new(),
            });
        }
        Part::WriteOnly(field) => {
            for form in all.iter_mut().filter(|form| form.field.path == field.path) {
                form.write_only = value;
                form.write_only_key.clone_from(&attribute.key);
            }
        }
        Part::WriteOnlyVersion(field) => {
            for form in all.iter_mut().filter(|form| form.field.path == field.path) {
                form.version = value;
                form.version_key.clone_from(&attribute.key);
            }
        }
        _ => {}
    });
    all
}

/// Converts a configuration to inputs. Secrets are marked as such, whether stored or write-only.
#[must_use]
pub fn inputs(config: &Value, attributes: &[Attribute]) -> Inputs {
    let mut inputs = Inputs::default();
    walk(config, attributes, &mut |attribute, value| {
        // Modules often use an empty string for an unset optional variable.
        if value.is_null() || is_empty(value) {
            return;
        }
        match attribute.role {
            Part::Input(field) | Part::Region(field) => {
                // Terraform fills unset attributes of list elements with null; the core expects them to be omitted.
                let value = value.without_nulls();
                inputs.set(field, if field.is_secret() { value.secret() } else { value });
            }
            Part::WriteOnly(field) if !is_empty_secret(value) => inputs.set(field, value.clone().secret()),
            _ => {}
        }
    });
    inputs
}

fn is_empty(value: &Value) -> bool {
    value.as_text().is_some_and(|text| text.trim().is_empty())
}

/// Returns whether a secret is a blank string, or a map without any other value.
#[must_use]
pub fn is_empty_secret(value: &Value) -> bool {
    is_empty(value) || value.as_map().is_some_and(|map| map.values().all(|one| one.is_null() || is_empty(one)))
}

/// Recovers the inputs from a stored state, without computed values and with file digests. `config` is the current
/// configuration: a write-only secret in it counts as unchanged if its version is unchanged. An empty one is unset
/// both here and in [`inputs`], so the stack keeps its value, as after an import.
#[must_use]
pub fn prior_inputs(state: &Value, private: &Private, config: Option<&Value>, attributes: &[Attribute]) -> Inputs {
    let written = inputs(&without_absent(state.clone()), attributes);
    // The state has the program's spelling, and the stack has the normal form.
    let mut prior = normal_form(Client::Terraform, &written);
    // A collection without entries is unset, as in checked inputs.
    let is_unset = |field: &Field| !field.kept && same(field, state.at(&Path::from(field)), &Value::Null);
    for field in FIELDS.iter().filter(|field| private.is_filled(field) || is_unset(field)) {
        prior.put(&Path::from(*field), Value::Null);
    }
    walk(state, attributes, &mut |attribute, digest| {
        if let (Part::Digest(field), Some(hash)) = (attribute.role, digest.as_text()) {
            let path = Path::from(field);
            if let Some(local) = prior.at(&path).as_text().map(str::to_owned) {
                let archive = matches!(field.kind, Kind::Folder);
                let file = FileValue { archive, hash: hash.to_owned(), source: Some(FileSource::Path(local)) };
                prior.put(&path, Value::File(file));
            }
        }
    });
    let Some(config) = config else { return prior };
    for (was, now) in forms(state, attributes).iter().zip(forms(config, attributes)) {
        if !private.is_write_only(now.field) {
            continue;
        }
        if was.version != now.version {
            prior.put(&Path::from(now.field), earlier_secret(now.field, private));
        } else if !now.write_only.is_null() && !is_empty_secret(now.write_only) {
            prior.put(&Path::from(now.field), now.write_only.clone().secret());
        }
    }
    prior
}

/// Returns a placeholder, so that a secret or a parameter that the configuration no longer has counts as removed.
fn earlier_secret(field: &Field, private: &Private) -> Value {
    let placeholder = Value::text(EARLIER_SECRET);
    if !matches!(field.kind, Kind::Map) {
        return placeholder.secret();
    }
    let sent = private.write_only_parameters.clone().filter(|_| field.path == TEMPLATE_SECRET_PARAMETERS.path);
    let names = sent.map_or_else(|| vec![EARLIER_SECRET.to_owned()], |sent| sent.names);
    Value::Map(names.into_iter().map(|name| (name, placeholder.clone())).collect()).secret()
}

/// Returns the dotted paths of the fields that are unset in the configuration but have a value in the planned state.
#[must_use]
pub fn left_out(config: &Value, planned: &Value, attributes: &[Attribute]) -> Vec<String> {
    let mut written = Vec::new();
    walk(config, attributes, &mut |attribute, value| written.push((attribute.role, !value.is_null())));
    let mut left_out = Vec::new();
    let mut written = written.into_iter();
    walk(planned, attributes, &mut |_, value| {
        if let Some((Part::Input(field) | Part::Region(field), false)) = written.next()
            && !value.is_null()
        {
            left_out.push(field.path.to_owned());
        }
    });
    left_out
}

/// Reconstructs the configuration that the plan saw. The client does not apply `ignore_changes` to the configuration
/// that it sends to the apply, so ignored arguments are taken from the planned state. `left_out` comes from the plan.
#[must_use]
pub fn as_planned(config: &Value, planned: &Value, left_out: &[String], attributes: &[Attribute]) -> Value {
    let of = |attribute: &Attribute| {
        let key = Path::root().key(&attribute.key);
        let (written, planned_value) = (config.at(&key), planned.at(&key));
        let value = match attribute.role {
            _ if planned_value.has_unknown() && !matches!(attribute.role, Part::Section) => written.clone(),
            Part::Section if planned_value.is_unknown() => written.clone(),
            Part::Section => {
                let section = as_planned(written, planned_value, left_out, attribute.children());
                if is_all_null(&section) { Value::Null } else { section }
            }
            Part::Input(field) | Part::Region(field) if left_out.iter().any(|path| path == field.path) => Value::Null,
            Part::Input(field) if same(field, written, planned_value) => written.clone(),
            Part::WriteOnly(_) | Part::Digest(_) | Part::Id | Part::Output(_) | Part::SecretArn(_) => written.clone(),
            _ => planned_value.clone(),
        };
        (attribute.key.clone(), value)
    };
    Value::Map(attributes.iter().map(of).collect())
}

/// Extracts the outputs from a stored state, without the private state.
#[must_use]
pub fn outputs(state: &Value) -> Value {
    let of = |output: &Output| state.at(&Path::root().key(output.name)).clone();
    let known = OUTPUTS.iter().map(|output| (output.name.to_owned(), of(output))).filter(|(_, value)| !value.is_null());
    Value::Map(known.collect())
}

/// Returns the value of an output attribute from the core's outputs.
#[must_use]
pub fn output(part: Part, outputs: &Value) -> Value {
    let at = |name: &str| outputs.at(&Path::root().key(name));
    match part {
        Part::Output(output) => at(output.name).exposed(),
        Part::SecretArn(output) => {
            // The core's output is the secret value, so take the ARN from the raw stack outputs.
            let all = [starburst_schema::outputs::STACK_OUTPUTS, starburst_schema::outputs::SENSITIVE_STACK_OUTPUTS];
            let keys = output.stack_outputs.iter();
            let found = keys.flat_map(|key| all.iter().map(|of| at(of).at(&Path::root().key(key))));
            found.filter(|value| !value.is_null()).map(Value::exposed).next().unwrap_or_default()
        }
        _ => Value::Null,
    }
}

/// Returns the state after a read. Live values replace the stored ones, unless the two are equivalent.
#[must_use]
pub fn observed(attributes: &[Attribute], stored: &Value, inputs: &Inputs, outputs: &Value, filled: &Value) -> Value {
    let of = |attribute: &Attribute| {
        let before = stored.at(&Path::root().key(&attribute.key));
        let value = match attribute.role {
            Part::Section => section(attribute, before, inputs, outputs, filled),
            Part::Input(field) => input(field, before, inputs, filled),
            Part::Region(field) => outputs.at(&Path::from(field)).clone(),
            Part::Digest(field) => match inputs.written(field).peeled() {
                Value::File(_) => before.clone(),
                _ => Value::Null,
            },
            Part::Output(_) | Part::SecretArn(_) => output(attribute.role, outputs),
            Part::Id => outputs.at(&Path::root().key(starburst_schema::outputs::STACK_ID)).clone(),
            Part::WriteOnly(_) => Value::Null,
            _ => before.clone(),
        };
        (attribute.key.clone(), value)
    };
    Value::Map(attributes.iter().map(of).collect())
}

fn section(attribute: &Attribute, before: &Value, inputs: &Inputs, outputs: &Value, filled: &Value) -> Value {
    let value = observed(attribute.children(), before, inputs, outputs, filled);
    let is_off = optional_feature(attribute).is_some_and(|path| is_all_null(inputs.at(&Path::field(path))));
    if before.is_null() && (is_off || is_all_null(&value)) { Value::Null } else { value }
}

/// Returns the path of a section whose feature is off unless the program sets it. Its defaults are not added to a
/// state that lacks them.
#[must_use]
pub fn optional_feature(section: &Attribute) -> Option<&'static str> {
    const PATHS: [&str; 6] = [
        "ec2.workerVolume",
        "presto.authentication.oidc",
        "presto.https",
        "stack.rollback",
        "stack.template",
        "superset",
    ];
    let mut parents = section.children().iter().filter_map(|child| match child.role {
        Part::Input(field) => field.path.rsplit_once('.').map(|(parent, _)| parent),
        _ => None,
    });
    parents.next().filter(|path| PATHS.contains(path))
}

/// Returns whether a value is null, or an object whose attributes are all null.
#[must_use]
pub fn is_all_null(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Map(map) => map.values().all(Value::is_null),
        _ => false,
    }
}

fn input(field: &'static Field, before: &Value, inputs: &Inputs, filled: &Value) -> Value {
    let path = Path::from(field);
    let live = inputs.at(&path);
    if matches!(live.peeled(), Value::File(_)) {
        return before.clone();
    }
    if live.is_null() && is_empty(before) {
        return before.clone();
    }
    let mut value = if live.is_null() { inputs.default_for(field) } else { live.exposed() };
    if value.is_null() {
        value = filled.at(&path).clone();
    }
    if same(field, before, &value) { before.clone() } else { value }
}

/// Updates the private state's list of computed fields and, if `config` is given, its list of write-only secrets.
#[must_use]
pub fn with_input_sources(
    private: Private,
    inputs: &Inputs,
    config: Option<&Value>,
    attributes: &[Attribute],
) -> Private {
    let left = FIELDS.iter().filter(|field| field.computed && !inputs.is_written(field));
    let filled = left.map(|field| field.path.to_owned()).collect();
    let Some(config) = config else { return Private { filled, ..private } };
    let given = Vec::from_iter(forms(config, attributes).into_iter().filter(|form| !form.write_only.is_null()));
    let of_template = given.iter().find(|form| form.field.path == TEMPLATE_SECRET_PARAMETERS.path);
    Private {
        filled,
        write_only: given.iter().map(|form| form.field.path.to_owned()).collect(),
        write_only_parameters: of_template.and_then(|form| sent_parameters(form, &private)),
        ..private
    }
}

/// Only a new version sends the values.
fn sent_parameters(form: &Forms<'_>, private: &Private) -> Option<WriteOnlyParameters> {
    let version = form.version.as_integer()?;
    let known = private.write_only_parameters.clone().filter(|known| known.version == version);
    let values = form.write_only.as_map().filter(|values| !values.is_empty());
    known.or_else(|| Some(WriteOnlyParameters { version, names: values?.keys().cloned().collect() }))
}
