//! Import and refresh for a stack with a custom template: parameters that differ from their defaults become inputs.

use std::collections::BTreeMap;

use starburst_schema::fields::{of_parameter, stack as fields};
use starburst_schema::{DERIVED, Field};

use super::mapping::{Mapped, Row, ValueSource};
use super::names::Sources;
use super::preview_notes::gets_other_template;
use super::reading::CustomTemplate;
use super::source::is_as_imported;
use super::summary::{shortened_version, summary_of};
use super::thrift;
use super::values::{fit, ours};
use crate::cluster::api::state::ClusterState;
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::{self, NO_ECHO};
use crate::cluster::inputs::passwords::has_password;
use crate::cluster::validate::takes;
use crate::failure::Message;
use crate::old_stacks::inline;
use crate::path::Path;
use crate::ports::{Stack, TemplateParameter, TemplateSummary};
use crate::template::document;
use crate::value::Value;

/// Returns whether a template could describe a cluster: it has a parameter for an input, or an Auto Scaling group.
#[must_use]
pub fn is_a_cluster(summary: &TemplateSummary) -> bool {
    summary.resource_types.iter().any(|kind| kind == "AWS::AutoScaling::AutoScalingGroup")
        || !Sources::of(summary, &Inputs::default()).is_empty()
}

/// Fills in the inputs of an imported stack, and stores its derived parameters in the private state.
pub fn adopted(stack: &Stack, summary: &TemplateSummary, inputs: &mut Inputs, state: &mut ClusterState) {
    inputs.set(&fields::TEMPLATE_CURRENT, Value::Bool(true));
    if !stack.capabilities.is_empty() {
        let given = stack.capabilities.iter().map(Value::text).collect();
        inputs.set(&fields::TEMPLATE_CAPABILITIES, Value::List(given));
    }
    let sources = Sources::of(summary, inputs);
    for parameter in &readable_parameters(summary) {
        if is_secret(parameter, sources.get(parameter), inputs) {
            state.secret_parameters.insert(parameter.name.clone());
        }
        let Some(live) = shown(stack, parameter) else { continue };
        for name in sources.get(parameter).iter().copied() {
            if of_parameter(name).is_none_or(|field| field.computed) && is_derived(name) {
                state.derived.insert(name.to_owned(), live.to_owned());
            }
        }
        if parameter.default.as_deref() != Some(live) {
            put(parameter, live, sources.get(parameter), inputs);
        }
    }
}

/// Updates the inputs with the live values that differ. Returns notes about changed secrets, because clients do not
/// show their values.
pub fn refreshed(stack: &Stack, summary: &TemplateSummary, state: &ClusterState, inputs: &mut Inputs) -> Vec<Message> {
    let sources = Sources::of(summary, inputs);
    let mut notes = Vec::new();
    for parameter in &readable_parameters(summary) {
        let Some(live) = shown(stack, parameter) else { continue };
        let sources = sources.get(parameter);
        let secret = state.secret_parameters.contains(&parameter.name);
        // A write-only value is not stored, so there is nothing to compare.
        if secret && !is_written(parameter, sources, inputs) {
            continue;
        }
        if expected_value(parameter, sources, state, inputs).is_some_and(|text| is_same(parameter, &text, live)) {
            continue;
        }
        if secret || is_secret(parameter, sources, inputs) {
            notes.push(Message::new(format!(
                "parameter {} differs between the stack and the program; it is secret, so neither value is \
                 shown, and the next update sends the program's",
                parameter.name
            )));
        }
        put(parameter, live, sources, inputs);
    }
    notes
}

/// Returns the values that the stack keeps although a new template has other defaults. They are not drift.
#[must_use]
pub fn kept_parameters(
    custom: &CustomTemplate,
    Mapped(rows): &Mapped<'_>,
    prior: &Prior,
    inputs: &Inputs,
    plan: &Plan,
    live: &Stack,
) -> BTreeMap<String, String> {
    let sources = Sources::of(&custom.summary, inputs);
    let is_new = gets_other_template(inputs, plan);
    let kept = |&Row { parameter, .. }: &Row<'_>| {
        let recorded = prior.private_state.kept_parameters.get(&parameter.name).map(String::as_str);
        let text = if is_new { shown(live, parameter) } else { recorded }?;
        let is_hidden = custom.secret.contains(&parameter.name)
            || is_secret(parameter, sources.get(parameter), inputs)
            || has_password(text);
        (parameter.default.as_ref()? != text && !is_hidden).then(|| (parameter.name.clone(), text.to_owned()))
    };
    rows.iter().filter(|row| matches!(row.source, ValueSource::Kept)).filter_map(kept).collect()
}

/// Returns the parameters that can become inputs. A copy of the shortened bundled template has others, with the node
/// program, and lacks its defaults.
fn readable_parameters(summary: &TemplateSummary) -> Vec<TemplateParameter> {
    let mut parameters = summary.parameters.clone();
    if let Some(version) = shortened_version(summary) {
        parameters.retain(|parameter| !inline::carries_text(&parameter.name));
        for parameter in parameters.iter_mut().filter(|parameter| parameter.default.is_none()) {
            parameter.default = version.defaults.get(&parameter.name).cloned();
        }
    }
    parameters
}

/// Returns whether the program specifies the template and parameters that an imported stack already has, in any
/// equivalent form. A value for a `NoEcho` parameter cannot be compared, so it counts as different.
#[must_use]
pub fn repeats_import(state: &ClusterState, prior: &Inputs, inputs: &Inputs) -> bool {
    let body = inputs.text(&fields::TEMPLATE_BODY).filter(|_| is_as_imported(state, prior, inputs));
    let Some(tree) = body.and_then(|body| document::tree(&body).ok()) else { return false };
    let summary = summary_of(&tree);
    let (before, after) = (Sources::of(&summary, prior), Sources::of(&summary, inputs));
    let is_equal = |parameter: &TemplateParameter| {
        let is = expected_value(parameter, after.get(parameter), state, inputs);
        if parameter.no_echo {
            return is == parameter.default;
        }
        let was = expected_value(parameter, before.get(parameter), state, prior).unwrap_or_default();
        is_same(parameter, &is.unwrap_or_default(), &was)
    };
    !inputs.has_unknown() && summary.parameters.iter().all(is_equal)
}

/// Returns the live stack, with the state's value in each parameter that a request changes to that of `sent`.
#[must_use]
pub fn stack_in_state(prior: &Prior, summary: &TemplateSummary, live: &Stack, sent: &Stack) -> Stack {
    let (sources, mut stack) = (Sources::of(summary, &prior.inputs), live.clone());
    let is_changed = |name: &String| live.parameters.get(name) != sent.parameters.get(name);
    for parameter in
        readable_parameters(summary).iter().filter(|one| shown(live, one).is_some() && is_changed(&one.name))
    {
        let stored = expected_value(parameter, sources.get(parameter), &prior.private_state, &prior.inputs);
        stack.parameters.extend(stored.map(|text| (parameter.name.clone(), text)));
    }
    stack
}

/// Returns whether a value matches the live one. AWS strips the spaces after commas in a list.
fn is_same(parameter: &TemplateParameter, text: &str, live: &str) -> bool {
    let items = |text: &str| text.split(',').map(|item| item.trim().to_owned()).collect::<Vec<_>>();
    text == live || (parameter.is_list() && items(text) == items(live))
}

/// Returns whether the inputs set a parameter.
fn is_written(parameter: &TemplateParameter, sources: &[&'static str], inputs: &Inputs) -> bool {
    let by_name = [&fields::TEMPLATE_PARAMETERS, &fields::TEMPLATE_SECRET_PARAMETERS];
    by_name.iter().any(|field| !inputs.at(&Path::from(*field).key(&parameter.name)).is_null())
        || sources.iter().filter_map(|name| of_parameter(name)).any(|field| inputs.is_written(field))
}

/// Returns whether a parameter carries a secret, regardless of `NoEcho`.
fn is_secret(parameter: &TemplateParameter, sources: &[&'static str], inputs: &Inputs) -> bool {
    !inputs.at(&Path::from(&fields::TEMPLATE_SECRET_PARAMETERS).key(&parameter.name)).is_null()
        || sources.iter().filter_map(|name| of_parameter(name)).any(Field::is_secret)
}

/// Returns the live value unless AWS masks it.
fn shown<'a>(stack: &'a Stack, parameter: &TemplateParameter) -> Option<&'a str> {
    let live = stack.parameters.get(&parameter.name)?;
    (!parameter.no_echo && live != NO_ECHO).then_some(live.as_str())
}

fn is_derived(name: &str) -> bool {
    DERIVED.iter().any(|derived| derived.name == name && !derived.secret)
}

/// Returns the expected value: from the inputs, else from the private state, else the template's default.
fn expected_value(
    parameter: &TemplateParameter,
    sources: &[&'static str],
    state: &ClusterState,
    inputs: &Inputs,
) -> Option<String> {
    let by_name = [&fields::TEMPLATE_PARAMETERS, &fields::TEMPLATE_SECRET_PARAMETERS];
    let mut extra = by_name.iter().map(|field| inputs.at(&Path::from(*field).key(&parameter.name)));
    if let Some(text) = extra.find_map(Value::as_text) {
        return Some(fit(None, text, parameter).unwrap_or_else(|()| text.to_owned()));
    }
    let written = sources.iter().filter_map(|name| of_parameter(name)).find_map(|field| {
        let text = match state.uploaded.get(field.path) {
            Some(uri) => uri.clone(),
            None => parameters::encode(field, inputs.written(field))?,
        };
        let text = thrift::whole(field, parameter, inputs, &text);
        Some(fit(Some(field), &text, parameter).unwrap_or(text))
    });
    let recorded = || sources.iter().find_map(|name| state.derived.get(*name).cloned());
    let kept = || state.kept_parameters.get(&parameter.name).cloned();
    written.or_else(kept).or_else(recorded).or_else(|| parameter.default.clone())
}

/// Sets an entry of `secretParameters`. The whole map is a single secret.
fn put_secret(parameter: &TemplateParameter, value: Value, inputs: &mut Inputs) {
    let path = Path::from(&fields::TEMPLATE_SECRET_PARAMETERS);
    let mut all = inputs.at(&path).exposed();
    all.put(&Path::root().key(&parameter.name), value);
    let none = all.as_map().is_none_or(std::collections::BTreeMap::is_empty);
    inputs.put(&path, if none { Value::Null } else { all.secret() });
}

/// Stores a live value in every input that maps to the parameter, or else under the parameter's own name.
fn put(parameter: &TemplateParameter, live: &str, sources: &[&'static str], inputs: &mut Inputs) {
    if thrift::put(parameter, live, inputs) {
        return;
    }
    let is_default = parameter.default.as_deref() == Some(live);
    let fields: Vec<&'static Field> = sources.iter().filter_map(|name| of_parameter(name)).collect();
    let secret = is_secret(parameter, sources, inputs);
    let extra = if secret { &fields::TEMPLATE_SECRET_PARAMETERS } else { &fields::TEMPLATE_PARAMETERS };
    let own = Path::from(extra).key(&parameter.name);
    let by_name = !inputs.at(&own).is_null() || parameter.is_looked_up();
    let values: Vec<(&Field, Value)> = if by_name {
        Vec::new()
    } else {
        fields.into_iter().map(|field| (field, parameters::decode(field, &ours(field, live)))).collect()
    };
    // An input may be stricter than the template. A value that it rejects is stored under the parameter's name.
    let fits = |(field, value): &(&Field, Value)| if value.is_null() { live.is_empty() } else { takes(field, value) };
    let understood = !values.is_empty() && values.iter().all(fits);
    if understood {
        for (field, value) in values {
            let value = if is_default { Value::Null } else { value };
            inputs.set(field, if field.is_secret() && !value.is_null() { value.secret() } else { value });
        }
    } else if !sources.iter().any(|name| is_derived(name)) {
        let value = if is_default { Value::Null } else { Value::text(live) };
        if secret { put_secret(parameter, value, inputs) } else { inputs.put(&own, value) }
    }
}

#[cfg(test)]
mod tests {

    use serde_json::json;

    use crate::cluster::custom_template::adoption::*;
    use crate::template::document::tree;

    /// Neither parameter has `NoEcho`, although both are secret.
    const TEMPLATE: &str = "
Parameters:
  Word: { Type: String }
  S3SecretKey: { Type: String, Default: '' }
Resources: {}
";

    fn stack(word: &str, key: &str) -> Stack {
        let parameters = [("Word", word), ("S3SecretKey", key)].map(|(name, text)| (name.to_owned(), text.to_owned()));
        Stack { parameters: parameters.into(), ..Stack::default() }
    }

    fn refresh(stack: &Stack, state: &ClusterState, inputs: &Inputs) -> (Inputs, usize) {
        let mut after = inputs.clone();
        let summary = summary_of(&tree(TEMPLATE).expect("a template"));
        let notes = refreshed(stack, &summary, state, &mut after);
        let text = format!("{notes:?}");
        assert!(!text.contains("canary"), "{text}");
        (after, notes.len())
    }

    fn program() -> Inputs {
        let mut inputs = Inputs::from(&json!({ "stack": { "template": { "current": true } } }));
        let words = Value::from(&json!({ "Word": "canary-1" }));
        inputs.set(&fields::TEMPLATE_SECRET_PARAMETERS, words.secret());
        inputs.put(&Path::field("s3.secretKey"), Value::text("canary-2").secret());
        inputs
    }

    #[test]
    fn secret_parameters_stay_secret_without_no_echo() {
        let names = ["Word", "S3SecretKey"].map(str::to_owned).into();
        let state = ClusterState { secret_parameters: names, ..ClusterState::default() };
        let written = program();
        for state in [&state, &ClusterState::default()] {
            assert_eq!(refresh(&stack("canary-1", "canary-2"), state, &written), (written.clone(), 0));
        }
        // Changed externally: reported, and stored only as a secret.
        let (after, notes) = refresh(&stack("canary-3", "canary-4"), &state, &written);
        assert_eq!(notes, 2);
        assert!(!format!("{after:?}").contains("canary"), "{after:?}");
        let words = after.at(&Path::from(&fields::TEMPLATE_SECRET_PARAMETERS)).exposed();
        assert_eq!(words, Value::from(&json!({ "Word": "canary-3" })));
        assert_eq!(after.at(&Path::field("s3.secretKey")).as_text(), Some("canary-4"));
        // Write-only values must not reach the state through a refresh.
        let bare = Inputs::from(&json!({ "stack": { "template": { "current": true } } }));
        assert_eq!(refresh(&stack("canary-1", "canary-2"), &state, &bare), (bare.clone(), 0));
    }

    #[test]
    fn import_marks_known_secret_parameters() {
        let summary = summary_of(&tree(TEMPLATE).expect("a template"));
        let (mut inputs, mut state) = (Inputs::default(), ClusterState::default());
        adopted(&stack("plain", "canary-2"), &summary, &mut inputs, &mut state);
        assert!(!format!("{inputs:?}").contains("canary"), "{inputs:?}");
        assert_eq!(state.secret_parameters.into_iter().collect::<Vec<_>>(), ["S3SecretKey"]);
    }
}
