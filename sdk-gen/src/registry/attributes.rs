//! Renders attributes as Markdown lists, with a separate section for each nested object.

use starburst_schema::terraform::{Attribute, Mode, Part, Shape, spelled};
use starburst_schema::{Field, Kind};

use crate::pulumi_types::{description, effect};

/// Selects the attributes for a heading.
type Belongs = fn(&Attribute) -> bool;

/// The headings under which attributes are listed, in this order.
const GROUPS: [(&str, Belongs); 3] = [
    ("Required", |attribute| attribute.mode == Mode::Required),
    ("Optional", |attribute| matches!(attribute.mode, Mode::Optional | Mode::OptionalComputed)),
    ("Read-Only", |attribute| attribute.mode == Mode::Computed),
];

/// Renders the attributes grouped as required, optional and read-only, followed by the nested schemas.
pub fn schema(attributes: &[Attribute]) -> String {
    let mut text = groups("", attributes, "###");
    nested("", attributes, &mut text);
    text
}

/// Returns the lines of the nested attribute `timeouts`.
pub fn timeouts(attributes: &[Attribute]) -> String {
    let limits = attributes.iter().filter(|attribute| matches!(attribute.role, Part::Timeouts));
    limits.flat_map(|timeouts| timeouts.children()).map(|limit| line("timeouts", limit)).collect()
}

fn groups(prefix: &str, attributes: &[Attribute], heading: &str) -> String {
    let mut text = String::new();
    for (title, belongs) in GROUPS {
        let lines: String =
            attributes.iter().filter(|attribute| belongs(attribute)).map(|each| line(prefix, each)).collect();
        if !lines.is_empty() {
            text.push_str(&format!("{heading} {title}\n\n{lines}\n"));
        }
    }
    text
}

fn nested(prefix: &str, attributes: &[Attribute], text: &mut String) {
    for attribute in attributes.iter().filter(|attribute| !attribute.children().is_empty()) {
        let path = joined(prefix, &attribute.name);
        text.push_str(&format!("<a id=\"{}\"></a>\n### Nested Schema for `{path}`\n\n", anchor(&path)));
        text.push_str(&groups(&path, attribute.children(), "####"));
        nested(&path, attribute.children(), text);
    }
}

/// Renders one attribute as a list item with its name, type and description.
fn line(prefix: &str, attribute: &Attribute) -> String {
    let mut kinds = vec![kind(&attribute.shape)];
    if attribute.sensitive {
        kinds.push("Sensitive");
    }
    if attribute.write_only {
        kinds.push("Write-only");
    }
    let below = if attribute.children().is_empty() {
        String::new()
    } else {
        let path = joined(prefix, &attribute.name);
        format!(" (see [below for nested schema](#{}))", anchor(&path))
    };
    format!("- `{}` ({}) {}{}{below}\n", attribute.name, kinds.join(", "), attribute.doc, details(attribute))
}

/// Returns the details that follow an attribute's doc: choices, default, format, effect of a change and parameter.
fn details(attribute: &Attribute) -> String {
    let mut details = Vec::new();
    match attribute.role {
        Part::Input(field) | Part::Region(field) => {
            details.extend(choices(field));
            let described = description(field);
            let extra = described.strip_prefix(field.doc).unwrap_or(&described).trim();
            // For a list of objects, the effect of a change is documented on the list, not on its elements.
            let element = matches!(attribute.role, Part::Input(_)) && !field.path.contains('.');
            let extra = if element { extra.trim_end_matches(effect(field)).trim() } else { extra };
            details.push(spelled(extra).replace("The preview ", "The plan "));
            if let Some(parameter) = field.parameter {
                details.push(format!("Template parameter: `{}`.", parameter.name));
            }
        }
        Part::Setting(Some(setting)) if !setting.environment.is_empty() => {
            let names: Vec<String> = setting.environment.iter().map(|name| format!("`{name}`")).collect();
            details.push(format!("Default: the environment variable {}.", names.join(", else ")));
        }
        _ => {}
    }
    details.iter().filter(|detail| !detail.is_empty()).map(|detail| format!(" {detail}")).collect()
}

/// Lists the allowed values, unless the doc already mentions all of them.
fn choices(field: &Field) -> Option<String> {
    let Kind::Choice(choices) = field.kind else { return None };
    let named: Vec<String> = choices.iter().map(|choice| format!("`{choice}`")).collect();
    let documented = named.iter().all(|choice| field.doc.contains(choice.as_str()));
    (!documented).then(|| format!("One of {}.", named.join(", ")))
}

/// Returns the registry's name for a type.
fn kind(shape: &Shape) -> &'static str {
    match shape {
        Shape::Bool => "Boolean",
        Shape::Number => "Number",
        Shape::Text => "String",
        Shape::List => "List of String",
        Shape::Set => "Set of String",
        Shape::Map => "Map of String",
        Shape::Sets => "Map of List of String",
        Shape::Object(_) => "Attributes",
        Shape::Objects(_) => "Attributes List",
        Shape::Named(_) => "Attributes Map",
    }
}

fn joined(prefix: &str, name: &str) -> String {
    if prefix.is_empty() { name.to_owned() } else { format!("{prefix}.{name}") }
}

/// Returns the HTML anchor of a nested schema.
fn anchor(path: &str) -> String {
    format!("nestedatt--{}", path.replace('.', "--"))
}
