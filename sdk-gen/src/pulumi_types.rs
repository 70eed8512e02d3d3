//! Maps field definitions to Pulumi schema types: fields to properties, sections to objects, and choices to enums.

use serde_json::{Map, Value, json};
use starburst_schema::fields::catalogs;
use starburst_schema::naming::pascal_case;
use starburst_schema::{Clients, Constraint, Effect, FIELDS, Field, Form, Kind, Role, SECTIONS};

/// Package and module of every token.
pub const MODULE: &str = "starburst:index";

/// Returns the fields available in Pulumi, in definition order.
pub fn fields() -> impl Iterator<Item = &'static Field> {
    FIELDS.iter().copied().filter(|field| field.clients == Clients::Both)
}

/// Returns all object and enum types, by token.
pub fn types() -> Map<String, Value> {
    let mut types = Map::new();
    for section in SECTIONS {
        types.insert(token(section.path), object(section.path, section.doc));
    }
    for field in fields() {
        match field.kind {
            Kind::Choice(choices) => {
                types.insert(enum_token(field.path), enumeration(field.doc, choices));
            }
            Kind::Objects(leaves) | Kind::Keyed(leaves) => {
                let doc = format!("One element of `{}`.", field.path);
                let object = element(&element_name(field.path), &doc, leaves, &mut types);
                types.insert(element_token(field.path), object);
            }
            Kind::Named(forms) => {
                types.insert(element_token(field.path), one_of(field, forms));
                for form in forms {
                    let name = form_name(field, form);
                    let mut object = element(&name, form.doc, form.fields, &mut types);
                    // Validation reports missing fields together with all other errors.
                    object["required"] = json!([]);
                    types.insert(format!("{MODULE}:{name}"), object);
                }
            }
            _ => {}
        }
    }
    types
}

/// Returns the object type of a section or nested object.
fn object(path: &str, doc: &str) -> Value {
    let mut properties = Map::new();
    for (name, below) in children(path) {
        properties.insert(name, below.property());
    }
    // The required inputs depend on the template, which a type cannot express. Validation reports them all at once.
    json!({ "type": "object", "description": doc, "properties": properties, "required": [] })
}

/// Returns the fields and nested objects directly in a section, in definition order.
pub fn children(path: &str) -> Vec<(String, Child)> {
    let mut found: Vec<(String, Child)> = Vec::new();
    for field in fields() {
        let rest = if path.is_empty() { Some(field.path) } else { field.path.strip_prefix(&format!("{path}.")) };
        let Some(rest) = rest else { continue };
        let name = rest.split('.').next().unwrap_or(rest).to_owned();
        if found.iter().any(|(known, _)| *known == name) {
            continue;
        }
        let below = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
        let leaf = (rest == name).then_some(field);
        found.push((name, Child { path: below, field: leaf }));
    }
    found
}

/// A leaf or a nested object.
pub struct Child {
    path: String,
    field: Option<&'static Field>,
}

impl Child {
    /// Returns the property of an object type.
    pub fn property(&self) -> Value {
        match self.field {
            Some(field) => leaf(field),
            None => {
                let doc = SECTIONS.iter().find(|section| section.path == self.path).map_or("", |section| section.doc);
                json!({ "$ref": format!("#/types/{}", token(&self.path)), "description": doc })
            }
        }
    }
}

fn leaf(field: &Field) -> Value {
    let mut property = shape(field);
    if let Some(map) = property.as_object_mut() {
        map.insert("description".into(), description(field).into());
        if field.is_secret() {
            map.insert("secret".into(), true.into());
        }
        if field.effect == Effect::Replace {
            map.insert("willReplaceOnChanges".into(), true.into());
        }
    }
    property
}

/// Returns the type part of a property.
fn shape(field: &Field) -> Value {
    let text = json!({ "type": "string" });
    match field.kind {
        Kind::Bool => json!({ "type": "boolean" }),
        Kind::Integer => json!({ "type": "integer" }),
        Kind::Text => text,
        Kind::Choice(_) => json!({ "$ref": format!("#/types/{}", enum_token(field.path)) }),
        Kind::List | Kind::Set => json!({ "type": "array", "items": text }),
        Kind::Map => json!({ "type": "object", "additionalProperties": text }),
        Kind::File => json!({ "oneOf": [text, { "$ref": "pulumi.json#/Asset" }] }),
        Kind::Folder => json!({ "oneOf": [text, { "$ref": "pulumi.json#/Archive" }] }),
        Kind::Objects(_) => {
            json!({ "type": "array", "items": { "$ref": format!("#/types/{}", element_token(field.path)) } })
        }
        Kind::Sets => json!({ "type": "object", "additionalProperties": { "type": "array", "items": text } }),
        Kind::Named(_) | Kind::Keyed(_) => {
            let element = json!({ "$ref": format!("#/types/{}", element_token(field.path)) });
            json!({ "type": "object", "additionalProperties": element })
        }
    }
}

/// Returns an object type with one property per variant, of which exactly one must be set.
fn one_of(field: &Field, forms: &[Form]) -> Value {
    let property = |form: &Form| {
        let reference = format!("#/types/{MODULE}:{}", form_name(field, form));
        (form.name.to_owned(), json!({ "$ref": reference, "description": form.doc }))
    };
    let properties: Map<String, Value> = forms.iter().map(property).collect();
    let doc = format!("One element of `{}`. Set exactly one of its properties.", field.path);
    json!({ "type": "object", "description": doc, "properties": properties, "required": [] })
}

fn form_name(field: &Field, form: &Form) -> String {
    format!("{}{}", element_name(field.path), pascal_case(form.name))
}

/// Returns the object type for an element of a list or map, and adds its enums to `types`.
fn element(name: &str, doc: &str, leaves: &'static [Field], types: &mut Map<String, Value>) -> Value {
    let mut properties = Map::new();
    for field in leaves {
        let mut property = match field.kind {
            Kind::Choice(choices) => {
                let token = format!("{MODULE}:{name}{}", pascal_case(field.path));
                types.insert(token.clone(), enumeration(field.doc, choices));
                json!({ "$ref": format!("#/types/{token}") })
            }
            _ => shape(field),
        };
        if let Some(map) = property.as_object_mut() {
            map.insert("description".into(), field.doc.into());
        }
        properties.insert(field.path.to_owned(), property);
    }
    let required: Vec<&str> = leaves.iter().filter(|field| field.required).map(|field| field.path).collect();
    json!({ "type": "object", "description": doc, "properties": properties, "required": required })
}

fn enumeration(doc: &str, choices: &[&str]) -> Value {
    let values: Vec<Value> =
        choices.iter().map(|choice| json!({ "name": choice_name(choice), "value": choice })).collect();
    json!({ "type": "string", "description": doc, "enum": values })
}

/// Returns a choice's name in SDKs: `gp3` is `Gp3`, `AWS::CloudWatch::Alarm` is `Alarm`.
fn choice_name(choice: &str) -> String {
    pascal_case(choice.rsplit("::").next().unwrap_or(choice))
}

/// Returns the token of a section's object type.
pub fn token(path: &str) -> String {
    format!("{MODULE}:{}", pascal_case(path))
}

fn enum_token(path: &str) -> String {
    format!("{MODULE}:{}", pascal_case(path))
}

fn element_name(path: &str) -> String {
    let name = pascal_case(path);
    name.strip_suffix('s').map(str::to_owned).unwrap_or(name)
}

fn element_token(path: &str) -> String {
    format!("{MODULE}:{}", element_name(path))
}

/// Returns a field's full description: its doc, its default, any range or format that the doc omits, and the effect
/// of changing it.
pub fn description(field: &Field) -> String {
    let mut text = field.doc.to_owned();
    if field.required && field.path.contains('.') {
        text.push_str(" Required for a new cluster that uses the bundled template.");
    }
    if let Some(default) = field.default {
        text.push_str(&format!(" Default: `{}`.", default));
    }
    for rule in field.constraints.iter().filter_map(|constraint| rule(field, constraint)) {
        text.push(' ');
        text.push_str(&rule);
    }
    text.push(' ');
    text.push_str(effect(field));
    text
}

/// Describes a constraint in a sentence, or returns `None` if the doc or the type already covers it.
fn rule(field: &Field, constraint: &Constraint) -> Option<String> {
    let mentions = |number: i64| field.doc.contains(&number.to_string());
    match constraint {
        Constraint::Range(min, max) if !mentions(*max) => Some(format!("From {min} to {max}.")),
        Constraint::Form(format) => {
            let form = format.describe();
            let repeated = form.split('`').nth(1).is_some_and(|example| field.doc.contains(&format!("`{example}`")));
            (!repeated).then(|| format!("{} {form}.", if is_many(field.kind) { "Each must be" } else { "Must be" }))
        }
        _ => None,
    }
}

fn is_many(kind: Kind) -> bool {
    matches!(kind, Kind::List | Kind::Set | Kind::Sets)
}

/// Describes the effect of changing a field, in one sentence.
pub fn effect(field: &Field) -> &'static str {
    match field.effect {
        _ if field.path == catalogs::CATALOGS.path => "Changing this usually does not replace nodes.",
        Effect::InPlace if field.doc.contains(" replaces the") => "Other changes do not replace nodes.",
        Effect::Replace => "Changing this replaces the cluster.",
        Effect::InPlace => "Changing this does not replace nodes.",
        Effect::Roll([Role::Worker]) => "Changing this replaces all workers, in batches.",
        Effect::Roll([Role::Coordinator]) => "Changing this replaces all coordinators, one by one.",
        Effect::Roll([Role::Metastore]) => "Changing this replaces the metastore node.",
        Effect::Roll([Role::Superset]) => "Changing this replaces the Superset node.",
        Effect::Roll(roles) if roles.contains(&Role::Superset) => "Changing this replaces all nodes, in batches.",
        Effect::Roll(roles) if roles.contains(&Role::Metastore) => {
            "Changing this replaces all nodes except the Superset node, in batches."
        }
        Effect::Roll(_) => "Changing this replaces all coordinators and workers, in batches.",
        Effect::Restart => "Changing this restarts the whole cluster.",
        Effect::Operational => "Changing only this does not modify AWS resources.",
        Effect::AsPreviewed => "The preview shows the effect of a change.",
    }
}
