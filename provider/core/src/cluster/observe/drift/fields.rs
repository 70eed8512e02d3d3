//! Maps a drifted property to the input that controls it.

use starburst_schema::fields::{ec2, of_parameter, stack as stack_fields};
use starburst_schema::{DERIVED, Field, ParameterEncoding};

use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters;
use crate::failure::Message;
use crate::path::Path;
use crate::template::expected::{Expected, PropertySource};
pub use crate::template::resource_types::LAUNCH_PROPERTIES;
use crate::value::Value;

/// What a difference is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Subject {
    /// A property that an input may control.
    #[default]
    Property,
    /// A whole resource. The expected value is its physical ID, if that is known.
    Deleted,
    /// An ingress rule that the template lacks.
    AddedRule,
    /// A network that has gained access to Trino (the actual value) or lost it (the expected one).
    Network,
    /// Anything else that no input can show.
    Other,
}

/// A property whose live value differs from the deployed one.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Difference {
    pub subject: Subject,
    /// Logical id of the resource.
    pub logical_id: String,
    /// JSON pointer into its properties; empty if the whole resource was deleted.
    pub property: String,
    /// The deployed value.
    pub expected: String,
    /// The live value; empty if absent.
    pub actual: String,
    /// What happened, where the two values would not explain it.
    pub text: Option<String>,
    /// The AWS CLI command that reverts it.
    pub command: Option<String>,
}

impl Difference {
    pub fn new(logical_id: &str, property: &str, expected: impl Into<String>, actual: impl Into<String>) -> Self {
        let (logical_id, property) = (logical_id.to_owned(), property.to_owned());
        Self { logical_id, property, expected: expected.into(), actual: actual.into(), ..Self::default() }
    }

    pub fn described(logical_id: &str, property: &str, text: String) -> Self {
        Self { subject: Subject::Other, text: Some(text), ..Self::new(logical_id, property, "", "") }
    }

    /// Returns the difference for a deleted resource.
    pub fn gone(logical_id: &str) -> Self {
        let text = format!("{logical_id} was removed outside of this program");
        Self { subject: Subject::Deleted, ..Self::described(logical_id, "", text) }
    }

    /// Identifies the difference from one refresh to the next.
    pub fn key(&self) -> String {
        format!("{}{}", self.logical_id, self.property)
    }

    /// Says what happened, without a secret value.
    pub fn line(&self, expected: &Expected<'_>) -> String {
        match &self.text {
            Some(text) => text.clone(),
            None if self.is_secret(expected) => format!("{} differs from the deployed value", self.key()),
            None => format!("{} is {}, not {}", self.key(), truncated(&self.actual), truncated(&self.expected)),
        }
    }

    /// Returns the beginning of a refresh's note.
    #[must_use]
    pub fn note(&self, expected: &Expected<'_>) -> Message {
        let note = Message::new(format!("drift: {}", self.line(expected)));
        let inputs: Vec<Path> = self.inputs(expected).into_iter().take(3).map(Path::field).collect();
        if inputs.is_empty() || self.text.is_some() {
            note
        } else {
            note.text(" (controlled by ").paths(&inputs).text(")")
        }
    }

    /// Returns whether reverting it is a rolling update of this resource.
    pub fn replaces_nodes(&self) -> bool {
        self.property.split('/').nth(1).is_some_and(|name| LAUNCH_PROPERTIES.contains(&name))
    }

    /// Returns whether this can be reverted without replacing nodes, which depend on groups and launch templates.
    #[must_use]
    pub fn spares_nodes(&self, expected: &Expected<'_>) -> bool {
        match expected.kind(&self.logical_id).as_str() {
            "AWS::AutoScaling::AutoScalingGroup" | "AWS::EC2::LaunchTemplate" => false,
            // A recreated resource gets a new id, and nodes may refer to the old one.
            kind => !self.property.is_empty() || kind.starts_with("AWS::CloudWatch::"),
        }
    }

    /// Returns the paths of the inputs that affect the property.
    fn inputs(&self, expected: &Expected<'_>) -> Vec<&'static str> {
        let mut paths: Vec<&'static str> =
            self.parameters(expected).iter().flat_map(|name| inputs_behind(name)).collect();
        paths.dedup();
        paths
    }

    fn parameters(&self, expected: &Expected<'_>) -> Vec<String> {
        match expected.source_of(&self.logical_id, &self.property) {
            PropertySource::Parameter(name) => vec![name],
            PropertySource::Several(names) => names,
            PropertySource::Nothing => Vec::new(),
        }
    }

    /// Returns whether a secret input affects the property.
    fn is_secret(&self, expected: &Expected<'_>) -> bool {
        self.parameters(expected).iter().any(|name| of_parameter(name).is_some_and(Field::is_secret))
    }
}

/// Truncates a value to fit in a one-line message.
fn truncated(text: &str) -> String {
    const MAX_CHARS: usize = 120;
    match text.char_indices().nth(MAX_CHARS) {
        _ if text.is_empty() => "absent".to_owned(),
        Some((at, _)) => format!("{}…", &text[..at]),
        None => text.to_owned(),
    }
}

/// Returns the paths of a parameter's inputs: the field that it carries, or the fields that it is derived from.
#[must_use]
pub fn inputs_behind(parameter: &str) -> Vec<&'static str> {
    match of_parameter(parameter) {
        Some(field) => vec![field.path],
        None => {
            let derived = DERIVED.iter().filter(|derived| derived.name == parameter);
            derived.flat_map(|derived| derived.from).map(|field| field.path).collect()
        }
    }
}

/// Writes a group's live capacity into the custom template parameter that sets it. Returns false for other differences.
pub fn put_custom_capacity(expected: &Expected<'_>, difference: &Difference, inputs: &mut Inputs) -> bool {
    let behind = expected.source_of(&difference.logical_id, &difference.property);
    let PropertySource::Parameter(name) = behind else { return false };
    let is_size = expected.is_custom() && difference.property == "/DesiredCapacity" && of_parameter(&name).is_none();
    if is_size {
        let path = Path::from(&stack_fields::TEMPLATE_PARAMETERS).key(&name);
        inputs.put(&path, Value::text(difference.actual.as_str()));
    }
    is_size
}

/// Returns the field that a difference maps to and its live value; `None` if no input can represent it.
#[must_use]
pub fn field_and_value(expected: &Expected<'_>, difference: &Difference) -> Option<(&'static Field, Value)> {
    // A deleted group must not show as a feature that is off: its volume and its data are still there.
    let is_switched = expected.is_custom() || difference.spares_nodes(expected);
    if difference.subject == Subject::Deleted && is_switched {
        let field = of_parameter(&expected.switch(&difference.logical_id)?)?;
        let off = match field.parameter?.encoding {
            ParameterEncoding::YesNo => Value::Bool(false),
            _ => Value::Null,
        };
        return Some((field, off));
    }
    if difference.subject != Subject::Property {
        return None;
    }
    let PropertySource::Parameter(name) = expected.source_of(&difference.logical_id, &difference.property) else {
        return None;
    };
    let field = of_parameter(&name)?;
    // Node counts also feed alarm thresholds and group bounds, but only the desired capacity is the count itself.
    let counts = [ec2::WORKER_COUNT.path, ec2::HA_COORDINATOR_COUNT.path];
    if field.is_secret() || (counts.contains(&field.path) && difference.property != "/DesiredCapacity") {
        return None;
    }
    let live = parameters::decode(field, &difference.actual);
    (!live.is_null() || field.default.is_none()).then_some((field, live))
}

/// Writes the live value of a tag into the inputs. Returns false if the program does not set that tag.
pub fn put_tag(inputs: &mut Inputs, key: &str, live: Option<&str>) -> bool {
    let path = Path::from(&stack_fields::TAGS);
    let Some(mut tags) = inputs.at(&path).as_map().cloned().filter(|tags| tags.contains_key(key)) else { return false };
    match live {
        Some(live) => drop(tags.insert(key.to_owned(), Value::text(live))),
        None => drop(tags.remove(key)),
    }
    inputs.put(&path, if tags.is_empty() { Value::Null } else { Value::Map(tags) });
    true
}
