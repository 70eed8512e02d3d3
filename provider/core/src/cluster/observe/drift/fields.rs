//! From a property that differs to the input that decides it. Knows no call.

use starburst_schema::fields::{ec2, of_parameter, stack as stack_fields};
use starburst_schema::{DERIVED, Field, ParameterEncoding};

use crate::cluster::expected::{Behind, Expected};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters;
use crate::failure::Message;
use crate::path::Path;
use crate::value::Value;

/// One property that is not as the stack deployed it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Difference {
    /// Logical id of the resource.
    pub logical_id: String,
    /// JSON pointer into its properties; empty for the resource itself, which is gone.
    pub property: String,
    /// As deployed.
    pub expected: String,
    /// As it is; empty for absent.
    pub actual: String,
}

impl Difference {
    /// Returns a property.
    pub fn new(logical_id: &str, property: &str, expected: impl Into<String>, actual: impl Into<String>) -> Self {
        let (logical_id, property) = (logical_id.to_owned(), property.to_owned());
        Self { logical_id, property, expected: expected.into(), actual: actual.into() }
    }

    /// Returns a resource that was removed.
    pub fn gone(logical_id: &str) -> Self {
        Self::new(logical_id, "", "there", "")
    }

    /// Resource, property, expected and actual in one line, for what no input says.
    #[must_use]
    pub fn note(&self, expected: &Expected<'_>) -> Message {
        if self.property.is_empty() {
            return Message::new(format!(
                "drift: {} was removed outside of this program; the next update that touches the stack makes it again",
                self.logical_id
            ));
        }
        self.named(expected).text("; the next update that touches the stack sets it back")
    }

    /// Returns the same for what CloudFormation does not bring back.
    #[must_use]
    pub fn lasting_note(&self, expected: &Expected<'_>) -> Message {
        self.named(expected).text("; CloudFormation does not bring it back: change it by hand")
    }

    fn named(&self, expected: &Expected<'_>) -> Message {
        let values = if self.is_secret(expected) {
            "is not as it was deployed".to_owned()
        } else {
            format!("is {}, not {}", shown(&self.actual), shown(&self.expected))
        };
        let note = Message::new(format!("drift: {}{} {values}", self.logical_id, self.property));
        let inputs: Vec<Path> = self.inputs(expected).into_iter().take(3).map(Path::field).collect();
        if inputs.is_empty() { note } else { note.text(" (decided by ").paths(&inputs).text(")") }
    }

    /// Returns whether it is brought back without a node being replaced: nodes come from groups and launch templates.
    #[must_use]
    pub fn spares_nodes(&self, expected: &Expected<'_>) -> bool {
        match expected.kind(&self.logical_id).as_str() {
            "AWS::AutoScaling::AutoScalingGroup" | "AWS::EC2::LaunchTemplate" => false,
            // What is made anew gets another id, which nodes may know.
            kind => !self.property.is_empty() || kind.starts_with("AWS::CloudWatch::"),
        }
    }

    /// Returns paths of the inputs that have a part in the property.
    fn inputs(&self, expected: &Expected<'_>) -> Vec<&'static str> {
        let mut paths: Vec<&'static str> =
            self.parameters(expected).iter().flat_map(|name| inputs_behind(name)).collect();
        paths.dedup();
        paths
    }

    fn parameters(&self, expected: &Expected<'_>) -> Vec<String> {
        match expected.behind(&self.logical_id, &self.property) {
            Behind::Parameter(name) => vec![name],
            Behind::Several(names) => names,
            Behind::Nothing => Vec::new(),
        }
    }

    /// Returns whether a secret input has a part in the property.
    fn is_secret(&self, expected: &Expected<'_>) -> bool {
        self.parameters(expected).iter().any(|name| of_parameter(name).is_some_and(Field::is_secret))
    }
}

/// Returns a value short enough for a line.
fn shown(text: &str) -> String {
    const LONGEST: usize = 120;
    match text.char_indices().nth(LONGEST) {
        _ if text.is_empty() => "absent".to_owned(),
        Some((at, _)) => format!("{}…", &text[..at]),
        None => text.to_owned(),
    }
}

/// Returns paths of the inputs behind a parameter: the field that it carries, or those that it is computed from.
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

/// Writes the size of a group into the parameter of a user's template by which the program says it; false for anything else.
pub fn put_own(expected: &Expected<'_>, difference: &Difference, inputs: &mut Inputs) -> bool {
    let behind = expected.behind(&difference.logical_id, &difference.property);
    let Behind::Parameter(name) = behind else { return false };
    let is_size = expected.is_own() && difference.property == "/DesiredCapacity" && of_parameter(&name).is_none();
    if is_size {
        let path = Path::from(&stack_fields::TEMPLATE_PARAMETERS).key(&name);
        inputs.put(&path, Value::text(difference.actual.as_str()));
    }
    is_size
}

/// Returns the field and the live value that a difference stands for; `None` where no input says it.
#[must_use]
pub fn field_and_value(expected: &Expected<'_>, difference: &Difference) -> Option<(&'static Field, Value)> {
    if difference.property.is_empty() {
        let field = of_parameter(&expected.switch(&difference.logical_id)?)?;
        let off = match field.parameter?.encoding {
            ParameterEncoding::YesNo => Value::Bool(false),
            _ => Value::Null,
        };
        return Some((field, off));
    }
    let Behind::Parameter(name) = expected.behind(&difference.logical_id, &difference.property) else { return None };
    let field = of_parameter(&name)?;
    // Counts stand behind much (thresholds of alarms, bounds of groups); only a capacity is one.
    let counts = [ec2::WORKER_COUNT.path, ec2::HA_COORDINATOR_COUNT.path];
    if field.is_secret() || (counts.contains(&field.path) && difference.property != "/DesiredCapacity") {
        return None;
    }
    let live = parameters::decode(field, &difference.actual);
    (!live.is_null() || field.default.is_none()).then_some((field, live))
}

/// Writes the live value of a tag into the inputs; false where the program does not write that tag.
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
