//! Finds the value and its source for each parameter of a custom template. `rules` validates the result.

use std::collections::{BTreeMap, BTreeSet};

use starburst_schema::fields::{of_parameter, stack as fields};
use starburst_schema::{DERIVED, FIELDS, Field};

use super::names::Sources;
use super::reading::CustomTemplate;
use super::summary::shortened_version;
use super::thrift;
use super::values::fit;
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::equality::same;
use crate::cluster::inputs::parameters::{self, Uploaded, scalar};
use crate::path::Path;
use crate::ports::{ParameterValue, TemplateParameter, TemplateSummary};
use crate::value::Value;

/// The data that parameter values come from.
#[derive(Clone, Copy)]
pub struct Given<'a> {
    /// Checked inputs.
    pub inputs: &'a Inputs,
    /// Checked inputs of the last run.
    pub prior: Option<&'a Inputs>,
    /// Values of the inputs that are set, keyed by the bundled template's parameter names.
    pub written: &'a BTreeMap<String, ParameterValue>,
    /// Values that the plugin computed, by the bundled template's names.
    pub derived: &'a BTreeMap<String, String>,
    /// Names of the parameters that the stack has, if there is one.
    pub on_stack: Option<&'a BTreeSet<String>>,
}

/// The source of a parameter's value.
#[derive(Debug, Clone, Copy)]
pub enum ValueSource {
    /// An input, or the URI of its uploaded file.
    Field(&'static Field),
    /// Computed like the bundled template's parameter of this name.
    Derived(&'static str),
    /// `stack.template.parameters`.
    Given,
    /// `stack.template.secretParameters`.
    Secret,
    /// The stack keeps its value.
    Kept,
    /// The template's default.
    Default,
    /// The value is missing.
    Nothing,
}

/// A declared parameter and its value.
#[derive(Debug, Clone)]
pub struct Row<'a> {
    /// The declaration in the template.
    pub parameter: &'a TemplateParameter,
    /// The source of the value.
    pub source: ValueSource,
    /// The value to send, or `None` to use the template's default.
    pub value: Option<ParameterValue>,
    /// Whether the template accepts the value.
    pub accepted: bool,
    /// A second source with a conflicting value.
    pub conflict: Option<ValueSource>,
}

/// All declared parameters.
#[derive(Debug, Clone, Default)]
pub struct Mapped<'a>(pub Vec<Row<'a>>);

impl Mapped<'_> {
    /// Returns the derived values to store: `before`, updated with those that are sent.
    #[must_use]
    pub fn computed(
        &self,
        now: &BTreeMap<String, String>,
        before: &BTreeMap<String, String>,
    ) -> BTreeMap<String, String> {
        let mut kept = before.clone();
        for name in
            self.0.iter().filter_map(|row| if let ValueSource::Derived(name) = row.source { Some(name) } else { None })
        {
            kept.extend(now.get(name).map(|text| (name.to_owned(), text.clone())));
        }
        kept
    }

    /// Returns the parameters of the request.
    #[must_use]
    pub fn parameters(&self) -> BTreeMap<String, ParameterValue> {
        let sent = self.0.iter().filter_map(|row| Some((row.parameter.name.clone(), row.value.clone()?)));
        sent.collect()
    }
}

/// Returns the names of all computed parameters with placeholder values, for use before the real ones are known.
#[must_use]
pub fn computable() -> BTreeMap<String, String> {
    let derived = DERIVED.iter().map(|derived| (derived.name, derived.default));
    let filled = FIELDS.iter().filter(|field| field.computed).filter_map(|field| field.parameter);
    let filled = filled.map(|parameter| (parameter.name, ""));
    derived.chain(filled).map(|(name, text)| (name.to_owned(), text.to_owned())).collect()
}

impl CustomTemplate {
    /// Maps the inputs to the template's parameters.
    #[must_use]
    pub fn mapped(
        &self,
        inputs: &Inputs,
        prior: Option<&Inputs>,
        uploaded: &Uploaded,
        derived: &BTreeMap<String, String>,
    ) -> Mapped<'_> {
        let written = &parameters::from_inputs(inputs, prior, uploaded);
        map(&self.summary, Given { inputs, prior, written, derived, on_stack: self.on_stack.as_ref() })
    }

    /// Returns the mapping at plan time, when upload URIs are unknown and computed values are placeholders.
    #[must_use]
    pub fn planned_mapping(&self, inputs: &Inputs, prior: Option<&Prior>) -> Mapped<'_> {
        self.mapped(inputs, prior.map(|prior| &prior.inputs), &Uploaded::new(), &computable())
    }
}

/// Fills every parameter that the template declares.
#[must_use]
pub fn map<'a>(summary: &'a TemplateSummary, given: Given<'_>) -> Mapped<'a> {
    let sources = Sources::of(summary, given.inputs);
    let before = given.prior.map(|prior| Sources::of(summary, prior));
    let row = |parameter: &'a TemplateParameter| {
        row(
            summary,
            parameter,
            given,
            sources.get(parameter),
            before.as_ref().map_or(&[], |before| before.get(parameter)),
        )
    };
    Mapped(summary.parameters.iter().map(row).collect())
}

/// `sources` and `before`: the bundled template's names of the parameter, now and in the last run.
fn row<'a>(
    summary: &TemplateSummary,
    parameter: &'a TemplateParameter,
    given: Given<'_>,
    sources: &[&'static str],
    before: &[&'static str],
) -> Row<'a> {
    let mut candidates = extra(parameter, given);
    candidates.extend(sources.iter().filter_map(|name| by_input(name, parameter, given)));
    let mut candidates = candidates.into_iter();
    if let Some(first) = candidates.next() {
        let is_set =
            |row: &Row<'_>| !matches!(row.source, ValueSource::Field(field) if !given.inputs.is_written(field));
        let conflict = candidates.find(|other| other.value != first.value && is_set(other)).map(|other| other.source);
        return Row { conflict, ..first };
    }
    let was = |field: &Field, under: &str| {
        let path = Path::from(field).key(under);
        given.prior.is_some_and(|prior| !prior.at(&path).is_null())
    };
    let removed = was(&fields::TEMPLATE_PARAMETERS, &parameter.name)
        || was(&fields::TEMPLATE_SECRET_PARAMETERS, &parameter.name)
        || given.prior.is_some_and(|prior| was_filled(before, prior, given.inputs));
    if removed
        && parameter.default.is_none()
        && let Some(text) = shortened_version(summary).and_then(|version| version.defaults.get(&parameter.name))
    {
        return Row::fitted(parameter, ValueSource::Default, None, text, parameter.no_echo);
    }
    let is_on_stack = given.on_stack.is_some_and(|names| names.contains(&parameter.name));
    if is_on_stack && !(removed && parameter.default.is_some()) {
        return Row::of(parameter, ValueSource::Kept, Some(ParameterValue::Previous));
    }
    if let Some(derived) = sources.iter().find_map(|name| computed(name, parameter, given, false)) {
        return derived;
    }
    Row::of(parameter, if parameter.default.is_some() { ValueSource::Default } else { ValueSource::Nothing }, None)
}

/// Returns whether the parameter was set by an input that is now removed or aliased to another parameter. Omitting a
/// required input or the release does not count: the stack keeps its value.
fn was_filled(before: &[&'static str], prior: &Inputs, inputs: &Inputs) -> bool {
    let written = |value: &Value, field: &Field| !value.at(&Path::from(field)).is_null();
    let mut fields = before.iter().filter_map(|name| of_parameter(name)).filter(|field| written(prior, field));
    fields.any(|field| !parameters::is_kept(field) || written(inputs, field))
}

impl<'a> Row<'a> {
    fn of(parameter: &'a TemplateParameter, source: ValueSource, value: Option<ParameterValue>) -> Self {
        Self { parameter, source, value, accepted: true, conflict: None }
    }

    /// Creates a row with the value converted to the template's spelling.
    fn fitted(
        parameter: &'a TemplateParameter,
        source: ValueSource,
        field: Option<&Field>,
        text: &str,
        secret: bool,
    ) -> Self {
        let fitted = fit(field, text, parameter);
        // Inputs contain literal values, but a Systems Manager parameter expects a path.
        let by_name = parameter.is_looked_up() && matches!(source, ValueSource::Field(_)) && !text.starts_with('/');
        let accepted = fitted.is_ok() && !by_name;
        let text = fitted.unwrap_or_else(|()| text.to_owned());
        let value = if secret { ParameterValue::Secret(text) } else { ParameterValue::Text(text) };
        Self { accepted, ..Self::of(parameter, source, Some(value)) }
    }
}

/// Returns the values set for the parameter in `parameters` and `secretParameters`.
fn extra<'a>(parameter: &'a TemplateParameter, given: Given<'_>) -> Vec<Row<'a>> {
    let at = |inputs: &Inputs, field: &Field| inputs.at(&Path::from(field).key(&parameter.name)).exposed();
    let mut rows = Vec::new();
    if let Some(text) = scalar(&at(given.inputs, &fields::TEMPLATE_PARAMETERS)) {
        rows.push(Row::fitted(parameter, ValueSource::Given, None, &text, parameter.no_echo));
    }
    let secret = at(given.inputs, &fields::TEMPLATE_SECRET_PARAMETERS);
    if let Some(text) = scalar(&secret) {
        let unchanged = given.prior.is_some_and(|prior| at(prior, &fields::TEMPLATE_SECRET_PARAMETERS) == secret);
        rows.push(if unchanged && given.on_stack.is_some_and(|names| names.contains(&parameter.name)) {
            Row::of(parameter, ValueSource::Secret, Some(ParameterValue::Previous))
        } else {
            Row::fitted(parameter, ValueSource::Secret, None, &text, true)
        });
    }
    rows
}

fn by_input<'a>(name: &'static str, parameter: &'a TemplateParameter, given: Given<'_>) -> Option<Row<'a>> {
    let Some(field) = of_parameter(name) else { return computed(name, parameter, given, true) };
    let is_on_stack = given.on_stack.is_some_and(|names| names.contains(&parameter.name));
    match given.written.get(name)? {
        // The previous value can be kept only if the stack has the parameter.
        ParameterValue::Previous if is_on_stack => {
            Some(Row::of(parameter, ValueSource::Field(field), Some(ParameterValue::Previous)))
        }
        ParameterValue::Previous => {
            let text = parameters::encode(field, given.inputs.written(field))?;
            Some(Row::fitted(parameter, ValueSource::Field(field), Some(field), &text, true))
        }
        ParameterValue::Text(text) => {
            let text = thrift::whole(field, parameter, given.inputs, text);
            Some(Row::fitted(parameter, ValueSource::Field(field), Some(field), &text, parameter.no_echo))
        }
        ParameterValue::Secret(text) => {
            Some(Row::fitted(parameter, ValueSource::Field(field), Some(field), text, true))
        }
    }
}

/// Returns a computed value if one of its inputs is set or has just been removed (`from_input`), or if the template has
/// no default (`!from_input`). A custom template's defaults take precedence over the plugin's.
fn computed<'a>(
    name: &'static str,
    parameter: &'a TemplateParameter,
    given: Given<'_>,
    from_input: bool,
) -> Option<Row<'a>> {
    let text = given.derived.get(name)?;
    let derived = DERIVED.iter().find(|derived| derived.name == name);
    let applies = |field: &&Field| {
        // Terraform stores defaults.
        let was_set =
            |prior: &Inputs| prior.is_written(field) && !same(field, &prior.value(field), &prior.default_for(field));
        given.inputs.is_written(field) || !parameters::is_kept(field) && given.prior.is_some_and(was_set)
    };
    let wanted = if from_input {
        derived.is_some_and(|derived| derived.from.iter().any(applies))
    } else {
        parameter.default.is_none()
    };
    wanted.then(|| Row::fitted(parameter, ValueSource::Derived(name), None, text, derived.is_some_and(|it| it.secret)))
}
