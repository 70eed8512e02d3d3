//! Equivalent spellings of input values, as people, editors and other programs produce them.

use serde_json::{Value as Json, json};
use starburst_core::cluster::{CheckRequest, Inputs, Prior, Requester, StackNaming, check, plan};
use starburst_core::failure::Client;
use starburst_core::path::Path;
use starburst_core::value::Value;
use starburst_schema::format::parse_duration;
use starburst_schema::{Clients, Constraint, FIELDS, Field, Format, Kind};

use crate::parity::set;

/// Returns equivalent spellings of a value that both clients can pass to the provider.
fn spellings(field: &Field, value: &Json) -> Vec<Json> {
    match (field.kind, value) {
        (Kind::Integer | Kind::Bool, value) if !value.is_null() => vec![json!(value.to_string())],
        (Kind::Text | Kind::File | Kind::Folder, Json::String(text)) => {
            let format = field.constraints.iter().find_map(|constraint| match constraint {
                Constraint::Form(format) => Some(*format),
                _ => None,
            });
            format.map_or_else(Vec::new, |format| respelled(format, text)).into_iter().map(Json::from).collect()
        }
        (Kind::Set, Json::Array(items)) => {
            vec![items.iter().rev().chain(items).cloned().chain([json!("")]).collect()]
        }
        _ => Vec::new(),
    }
}

/// Returns equivalent spellings of a string in this format.
fn respelled(format: Format, text: &str) -> Vec<String> {
    let mut others = match format {
        Format::S3Mount | Format::HttpUrl => vec![format!("{text}/")],
        Format::S3Uri if !text.contains('.') => vec![format!("{text}/")],
        Format::Sha256 | Format::Host | Format::InstanceType | Format::Region => vec![text.to_uppercase()],
        Format::Cidr => vec![text.replace(".0/", ".7/")],
        Format::Json => return vec![format!("{text} ")],
        Format::DatabaseName | Format::GlueDatabase | Format::TagKey | Format::TagValue | Format::ParameterName => {
            return Vec::new();
        }
        Format::Duration => vec![format!("{}s", parse_duration(text).unwrap_or_default())],
        _ => Vec::new(),
    };
    others.extend([format!(" {text}"), format!("{text}\u{a0}"), format!("\u{feff}{text}")]);
    others
}

/// Returns an equivalent program that uses spelling number `choice` of each value, wrapping around.
pub fn otherwise(program: &Json, choice: usize) -> Json {
    FIELDS.iter().fold(program.clone(), |other, field| {
        let value = field.path.split('.').fold(&other, |tree, name| &tree[name]);
        let spellings = spellings(field, value);
        match spellings.get(choice % spellings.len().max(1)) {
            Some(chosen) => set(&other, field.path, chosen),
            None => other,
        }
    })
}

pub fn checked(inputs: &Value, prior: Option<&Inputs>) -> Inputs {
    let naming = StackNaming::Propose("joint".to_owned());
    check(&CheckRequest { requester: &Requester::new(Client::Terraform, "urn"), inputs, prior, naming: &naming }).inputs
}

pub fn program(field: &Field, value: &Json) -> Value {
    Value::from(&set(&json!({ "stack": { "name": "joint" } }), field.path, value))
}

#[test]
fn another_spelling_is_no_change_and_the_first_one_stays() {
    let mut tried = 0;
    for field in FIELDS.iter().filter(|field| field.clients == Clients::Both) {
        let path = Path::from(*field);
        let example: Json = serde_json::from_str(field.example).expect(field.path);
        let first = checked(&program(field, &example), None);
        let prior = Prior::new("arn", first.clone(), Value::Null).expect("a known form");
        for other in spellings(field, &example) {
            let next = checked(&program(field, &other), Some(&first));
            assert_eq!(next.at(&path).exposed(), first.at(&path).exposed(), "{}: {other}", field.path);
            let changes = plan(Some(&prior), &next).changes;
            assert!(changes.is_empty(), "{}: {other}: {changes:?}", field.path);
            tried += 1;
        }
    }
    assert!(tried > 100, "{tried} spellings");
}

#[test]
fn an_empty_text_is_an_absent_one_for_every_optional_field() {
    let none = checked(&Value::from(&json!({ "stack": { "name": "joint" } })), None);
    let is_single = |field: &Field| {
        matches!(field.kind, Kind::Text | Kind::Integer | Kind::Bool | Kind::Choice(_) | Kind::File | Kind::Folder)
    };
    for field in FIELDS.iter().filter(|field| !field.kept && is_single(field)) {
        for empty in ["", " "] {
            assert_eq!(checked(&program(field, &json!(empty)), None), none, "{}", field.path);
        }
    }
}

#[test]
fn a_typo_in_python_gets_both_spellings() {
    let inputs = json!({
        "ec2": { "worker_cuont": 2, "rootVolume": { "size_gib": 50 } },
        "presto": { "limits": { "max_memory_gib": 1 } },
    });
    let (requester, inputs) = (Requester::new(Client::Pulumi, "a"), Value::from(&inputs));
    let checked =
        check(&CheckRequest { requester: &requester, inputs: &inputs, prior: None, naming: &StackNaming::Required });
    let shown = String::from_iter(checked.violations.iter().map(|violation| violation.render(Client::Pulumi)));
    assert!(shown.contains("use ec2.workerCount (in Python, `worker_count`)"), "{shown}");
    assert!(shown.contains("in Python, `size_gi_b`") && shown.contains("in Python, `max_memory_gi_b`"), "{shown}");
}
