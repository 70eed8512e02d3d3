//! Tests of single-value validation against every input and provider setting.

use serde_json::{Value as Json, json};
use starburst_schema::fields::all_rows;
use starburst_schema::{Constraint, Field, PROVIDER_CONFIG, fields};

use super::leaf::normalize;
use super::violations::Violations;
use crate::cluster::inputs::equality::same;
use crate::failure::Client;
use crate::path::Path;
use crate::value::Value;

fn messages_for(field: &Field, value: &Json) -> Vec<String> {
    let mut found = Violations::default();
    normalize(field, &Path::from(field), &Value::from(value), &mut found);
    found.into_found().iter().map(|violation| violation.message.render(Client::Pulumi)).collect()
}

#[test]
fn examples_and_defaults_obey_their_own_rules() {
    for field in all_rows() {
        let example: Json = serde_json::from_str(field.example).expect("an example is JSON");
        for value in [example].into_iter().chain(field.default.map(Json::from)) {
            assert_eq!(messages_for(field, &value), [""; 0], "{} = {value}", field.path);
        }
    }
}

#[test]
fn each_constraint_describes_valid_values() {
    let alarm = "arn:aws:cloudwatch:eu-central-1:123456789012:alarm:a";
    let groups: Vec<String> = (1..=5).map(|number| format!("sg-0000000{number}")).collect();
    for (path, value, expected) in [
        ("ec2.workerCount", json!(-1), "must be between 0 and 1000"),
        ("ec2.workerCount", json!(1.5), "must be a whole number"),
        ("ec2.workerCount", json!("three"), "must be a whole number"),
        ("ec2.sessionManager", json!("yes"), "must be true or false"),
        ("ec2.workerScaling", json!("auto"), "must be one of `fixed`, `external`"),
        ("ec2.workerScaling", json!([]), "must be a string"),
        ("network.securityGroupIds", json!(groups), "must be 1 to 4 elements"),
        ("network.securityGroupIds", json!(["x"]), "must be an id such as `sg-0123456789abcdef0`"),
        ("network.securityGroupIds", json!("sg-0123456789abcdef0"), "must be a list of strings"),
        ("stack.template.parameters", json!({ "a-b": "1" }), "must be the name of a template parameter"),
        ("stack.tags", json!({ "x": [] }), "must be a string"),
        ("stack.rollback.triggers", json!([{ "arn": alarm }]), "this value is required"),
        ("stack.rollback.triggers", json!([1]), "must be an object"),
        ("ec2.rollingUpdate.bootTimeout", json!("soon"), "must be a duration such as `90s`"),
        ("hiveMetastore.password", json!("x".repeat(1025)), "must have 1 to 1024 characters"),
    ] {
        let messages = messages_for(fields::find(path).expect("a field"), &value);
        assert!(matches!(&messages[..], [one] if one.contains(expected)), "{path} = {value}: {messages:?}");
    }
}

#[test]
fn bounds_are_allowed_and_their_neighbours_are_not() {
    for field in all_rows().into_iter().chain(PROVIDER_CONFIG) {
        for constraint in field.constraints {
            let Constraint::Range(min, max) = *constraint else { continue };
            let mistakes = [min - 1, min, max, max + 1].map(|number| messages_for(field, &json!(number)).len());
            assert_eq!(mistakes, [1, 0, 0, 1], "{}", field.path);
        }
    }
}

#[test]
fn null_passes_every_constraint() {
    for field in all_rows().into_iter().chain(PROVIDER_CONFIG) {
        assert_eq!(messages_for(field, &Json::Null), [""; 0], "{}", field.path);
    }
}

/// Terraform's state keeps what the program wrote, and each plan compares that with the normal form.
#[test]
fn a_value_equals_its_normal_form() {
    fn padded(value: &Json) -> Json {
        match value {
            Json::String(text) => json!(format!(" {text}\u{a0}")),
            Json::Array(items) => items.iter().rev().map(padded).collect(),
            Json::Object(entries) => entries.iter().map(|(key, item)| (key.clone(), padded(item))).collect(),
            other => other.clone(),
        }
    }
    let mut changed = 0;
    for field in all_rows() {
        let written = padded(&serde_json::from_str(field.example).expect("an example is JSON"));
        if messages_for(field, &written).is_empty() {
            let written = Value::from(&written);
            let normal = normalize(field, &Path::from(field), &written, &mut Violations::default());
            assert!(same(field, &written, &normal), "{}", field.path);
            changed += usize::from(written != normal.exposed());
        }
    }
    assert!(changed > 50, "only {changed} values were normalized");
}
