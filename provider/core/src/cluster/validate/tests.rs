//! Tests of `check` as a whole: the corpus, reporting all violations at once, unknown values and normalization.

use std::collections::BTreeMap;

use proptest::prelude::*;
use serde_json::{Value as Json, json};
use starburst_schema::{Clients, FIELDS, Kind};

use super::corpus::ROWS;
use crate::cluster::api::{CheckRequest, Checked, Requester, StackNaming};
use crate::cluster::{Inputs, check};
use crate::failure::{Client, Severity, Violation};
use crate::path::{Casing, Path};
use crate::value::{FileSource, FileValue, Value};

fn minimal() -> Json {
    json!({
        "network": {
            "vpcId": "vpc-0123456789abcdef0",
            "subnetId": "subnet-0123456789abcdef0",
            "securityGroupIds": ["sg-0123456789abcdef0"],
        },
        "ec2": { "workerCount": 3 },
        "alluxio": { "s3RootMount": "s3://my-bucket/alluxio" },
    })
}

fn merge(base: &mut Json, patch: &Json) {
    match (base, patch) {
        (Json::Object(base), Json::Object(patch)) => {
            for (key, value) in patch {
                merge(base.entry(key.clone()).or_insert(Json::Null), value);
            }
        }
        (base, patch) => *base = patch.clone(),
    }
}

fn program(patch: &str) -> Value {
    let mut program = minimal();
    merge(&mut program, &serde_json::from_str(patch).expect("JSON"));
    Value::from(&program)
}

fn run_for(inputs: &Value, prior: Option<&Value>, naming: &StackNaming, client: Client) -> Checked {
    let requester = Requester::new(client, "urn");
    let prior = prior.cloned().map(Inputs::from);
    check(&CheckRequest { requester: &requester, inputs, prior: prior.as_ref(), naming })
}

fn run(inputs: &Value, prior: Option<&Value>) -> Checked {
    run_for(inputs, prior, &StackNaming::Propose("shop-dev-joint".into()), Client::Pulumi)
}

fn reported(checked: &Checked) -> Vec<(u16, String)> {
    checked.violations.iter().map(|found| (found.code.number, found.path.render(Casing::Camel))).collect()
}

fn errors(checked: &Checked) -> Vec<(u16, String)> {
    let errors = checked.violations.iter().filter(|found| found.severity == Severity::Error);
    errors.map(|found| (found.code.number, found.path.render(Casing::Camel))).collect()
}

#[test]
fn every_corpus_row_reports_code_and_path() {
    assert!(ROWS.len() >= 60);
    let mut failed = Vec::new();
    for row in ROWS {
        let checked = run(&program(row.inputs), None);
        if !reported(&checked).contains(&(row.code, row.path.to_owned())) {
            failed.push(format!("{}: expected SB{} at {}, got {:?}", row.name, row.code, row.path, reported(&checked)));
        }
        for found in &checked.violations {
            for client in [Client::Pulumi, Client::Terraform] {
                assert!(!found.render(client).is_empty(), "{}", row.name);
            }
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

#[test]
fn reports_control_characters_in_every_string() {
    let mut wanted = Vec::new();
    let mut inputs = Value::Map(BTreeMap::new());
    for field in FIELDS {
        let path = Path::from(*field);
        let text = Value::text("a\u{1b}b");
        let (value, at) = match field.kind {
            Kind::Text | Kind::File | Kind::Folder => (text, path.clone()),
            Kind::List | Kind::Set => (Value::List(vec![text]), path.index(0)),
            Kind::Map => (Value::Map([("Key".to_owned(), text)].into()), path.key("Key")),
            _ => continue,
        };
        if matches!(field.clients, Clients::Both) {
            inputs.put(&path, value);
            wanted.push(at.render(Casing::Camel));
        }
    }
    assert!(wanted.len() > 50, "{}", wanted.len());
    let checked = run(&inputs, None);
    let found = checked.violations.iter().filter(|found| found.render(Client::Pulumi).contains("(U+001B)"));
    let found: Vec<String> = found.map(|found| found.path.render(Casing::Camel)).collect();
    let missing: Vec<&String> = wanted.iter().filter(|path| !found.contains(path)).collect();
    assert!(missing.is_empty(), "{missing:?}");
    let has_control_character = |found: &&Violation| found.render(Client::Pulumi).contains(char::is_control);
    assert_eq!(checked.violations.iter().find(has_control_character), None);
}

#[test]
fn texts_that_have_lines_by_nature_may_have_them() {
    let lines = r##"{"stack":{"policyBody":"{\n\t\"Statement\": []\r\n}","template":{"body":"Resources: {}\n","secretParameters":{"Key":"-----BEGIN\nKEY-----\n"}}}}"##;
    let reported = reported(&run(&program(lines), None));
    assert!(!reported.iter().any(|(code, _)| *code == 1006), "{reported:?}");
}

#[test]
fn single_mistake_reports_one_error() {
    for name in ["number in words", "access without networks", "no local disks", "secret in the open", "bad VPC id"] {
        let row = ROWS.iter().find(|row| row.name == name).expect("row");
        assert_eq!(reported(&run(&program(row.inputs), None)), [(row.code, row.path.to_owned())], "{name}");
    }
}

#[test]
fn every_offline_code_has_a_test() {
    let elsewhere = [1002, 1008, 1012, 1023, 1069, 1076, 1116, 1117, 1119, 1127];
    for code in starburst_schema::codes::input::CODES.iter().filter(|code| code.number < 1130) {
        let by_preflight = matches!(code.number, 1090 | 1091 | 1101 | 1102 | 1103);
        let tested = ROWS.iter().any(|row| row.code == code.number) || elsewhere.contains(&code.number);
        assert!(tested || by_preflight, "{code} {} has no row", code.title);
    }
}

#[test]
fn the_valid_program_and_every_example_pass() {
    assert_eq!(reported(&run(&program("{}"), None)), []);
    for field in FIELDS {
        let mut inputs = program("{}");
        let example: Json = serde_json::from_str(field.example).expect(field.path);
        inputs.put(&Path::from(*field), Value::from(&example));
        let reported = run_for(&inputs, None, &StackNaming::Propose("a".into()), Client::Terraform);
        let wrong: Vec<_> = reported
            .violations
            .iter()
            .filter(|found| matches!(found.code.number, 1003..=1007) && found.severity == Severity::Error)
            .collect();
        assert!(wrong.is_empty(), "{}: {wrong:?}", field.path);
    }
}

#[test]
fn coerces_and_trims_input_values() {
    let inputs = program(
        r#"{
            "ec2": { "workerCount": " 3 ", "workerInstanceType": "R5.4XLarge ", "keyName": 7, "imageId": "" },
            "superset": { "enabled": "True" },
            "alluxio": { "properties": { "a": false, "b": 1.5, "c": 4200 } },
            "network": { "securityGroupIds": ["", " sg-12345678", "sg-12345678"] },
            "stack": { "roleArn": " ", "tags": { "cost": 4200 }, "notificationArns": [""] }
        }"#,
    );
    let checked = run(&inputs, None);
    assert_eq!(errors(&checked), []);
    let at = |path: &str| checked.inputs.at(&Path::field(path)).clone();
    assert_eq!(at("ec2.workerCount"), Value::integer(3));
    assert_eq!(at("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
    assert_eq!(at("ec2.keyName"), Value::text("7"));
    assert_eq!(at("superset.enabled"), Value::Bool(true));
    assert_eq!(at("alluxio.properties"), Value::from(&json!({ "a": "false", "b": "1.5", "c": "4200" })));
    assert_eq!(at("network.securityGroupIds"), Value::from(&json!(["sg-12345678"])));
    assert_eq!(at("stack.tags"), Value::from(&json!({ "cost": "4200" })));
    for absent in ["ec2.imageId", "stack.roleArn", "stack.notificationArns"] {
        assert_eq!(at(absent), Value::Null, "{absent}");
    }
}

#[test]
fn parameter_length_is_counted_in_bytes() {
    for (value, refused) in [("a".repeat(4096), false), ("a".repeat(4097), true), ("ä".repeat(2049), true)] {
        let mut inputs = program("{}");
        let template = json!({ "body": "Resources: {}", "parameters": { "Word": value } });
        inputs.put(&Path::field("stack.template"), Value::from(&template));
        let reported = errors(&run(&inputs, None));
        let expected = (1005, "stack.template.parameters.Word".to_owned());
        assert_eq!(reported.contains(&expected), refused, "{} bytes: {reported:?}", value.len());
    }
}

#[test]
fn reports_all_errors_in_field_order() {
    let inputs = program(
        r#"{
            "network": { "vpcId": "x", "securityGroupIds": [] },
            "ec2": { "workerCount": "three", "workerVolume": { "type": "io1" }, "instanceProfil": "p" },
            "presto": { "httpPort": 70000, "allowExternalAccessOnHttp": true },
            "hiveMetastore": { "type": "external", "userName": "u" },
            "s3": { "accessKey": "a" },
            "superset": { "enabled": 1 }
        }"#,
    );
    let expected = [
        (1006, "network.vpcId"),
        (1004, "ec2.workerCount"),
        (1031, "ec2.workerVolume.type"),
        (1003, "ec2.instanceProfil"),
        (1005, "presto.httpPort"),
        (1021, "presto.externalAccessCidrs"),
        (1070, "hiveMetastore.host"),
        (1071, "hiveMetastore.userName"),
        (1080, "s3.secretKey"),
        (1004, "superset.enabled"),
    ];
    assert_eq!(errors(&run(&inputs, None)), expected.map(|(code, path)| (code, path.to_owned())));
}

#[test]
fn required_inputs_are_reported_unless_in_state() {
    let empty = Value::Map([].into());
    let required: Vec<_> = FIELDS
        .iter()
        .filter(|field| field.required || field.path == "ec2.workerCount")
        .map(|field| (1001, field.path.to_owned()))
        .collect();
    assert_eq!(reported(&run(&empty, None)), required);
    let prior = run(&program("{}"), None).inputs;
    let kept = run(&empty, Some(&prior));
    assert_eq!(reported(&kept), []);
    let network = json!({ "securityGroupIds": ["sg-0123456789abcdef0"] });
    assert_eq!(kept.inputs, Inputs::from(&json!({ "network": network, "stack": { "name": "shop-dev-joint" } })));
}

#[test]
fn normalization_sorts_marks_secrets_and_drops_empties() {
    let checked = run(
        &program(
            r#"{
                "network": { "securityGroupIds": ["sg-00000002", "sg-00000001", "sg-00000002"] },
                "s3": { "endpoint": "https://s3.example.com", "accessKey": "a", "secretKey": "b" },
                "alluxio": { "properties": {}, "secretProperties": { "k": "v" } },
                "presto": { "https": {}, "externalAccessCidrs": [], "licenseUri": null },
                "stack": { "name": "mine" }
            }"#,
        ),
        None,
    );
    assert_eq!(reported(&checked), []);
    let at = |path: &str| checked.inputs.at(&Path::field(path)).clone();
    let groups = Value::List(vec![Value::text("sg-00000001"), Value::text("sg-00000002")]);
    assert_eq!(at("network.securityGroupIds"), groups);
    assert_eq!(at("s3.accessKey"), Value::text("a").secret());
    assert!(at("alluxio.secretProperties").is_secret());
    assert_eq!(at("stack.name"), Value::text("mine"));
    for absent in ["alluxio.properties", "presto", "ec2.workerScaling"] {
        assert!(at(absent).is_null(), "{absent}");
    }
    let again = run(&checked.inputs, Some(&checked.inputs));
    assert_eq!(again.inputs, checked.inputs, "checking the normal form changes nothing");
}

#[test]
fn reports_all_catalog_errors_at_once() {
    let wrong =
        r#"{"catalogs":{"crm":{"postgresql":{"hst":"db","port":0}},"My":{"tpch":{},"memory":{}},"lake":{"delta":{}}}}"#;
    let expected = [
        (1074, "catalogs.My"),
        (1003, "catalogs.crm.postgresql.hst"),
        (1001, "catalogs.crm.postgresql.host"),
        (1005, "catalogs.crm.postgresql.port"),
        (1001, "catalogs.crm.postgresql.database"),
        (1001, "catalogs.crm.postgresql.userName"),
        (1073, "catalogs.My"),
        (1075, "catalogs.lake.delta.metastore"),
    ];
    assert_eq!(errors(&run(&program(wrong), None)), expected.map(|(code, path)| (code, path.to_owned())));

    let right = json!({ "bench": { "tpch": {} }, "lake": { "iceberg": { "metastore": "glue" } } });
    let mut inputs = program(r#"{"hiveMetastore":{"glueDatabases":["sales"]}}"#);
    inputs.put(&Path::field("catalogs"), Value::from(&right));
    let checked = run(&inputs, None);
    assert_eq!(reported(&checked), [], "`glueDatabases` also applies to catalogs that use AWS Glue");
    assert_eq!(*checked.inputs.at(&Path::field("catalogs")), Value::from(&right));
}

#[test]
fn more_catalogs_than_the_limit_are_refused() {
    let many = |count: usize, arn: &str| {
        let database = json!({ "mysql": { "host": "db", "userName": "u", "passwordSecretArn": arn } });
        let all: serde_json::Map<String, Json> = (0..count).map(|at| (format!("a{at}"), database.clone())).collect();
        let mut inputs = program("{}");
        inputs.put(&Path::field("catalogs"), Value::from(&Json::Object(all)));
        errors(&run(&inputs, None))
    };
    let arn = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:crm-AbCdEf";
    assert_eq!(many(1000, arn), []);
    assert_eq!(many(1001, arn), [(1005, "catalogs".to_owned())]);
}

#[test]
fn secret_marker_on_plain_input_is_kept() {
    let mut inputs = program("{}");
    inputs.put(&Path::field("ec2.keyName"), Value::text("k").secret());
    assert!(run(&inputs, None).inputs.at(&Path::field("ec2.keyName")).is_secret());
}

#[test]
fn names_come_from_the_program_the_stack_or_the_client() {
    let name = |checked: Checked| checked.inputs.at(&Path::field("stack.name")).clone();
    let prior = Value::from(&json!({ "stack": { "name": "old" } }));
    assert_eq!(name(run(&program("{}"), None)), Value::text("shop-dev-joint"));
    assert_eq!(name(run(&program("{}"), Some(&prior))), Value::text("old"));
    assert_eq!(name(run(&program(r#"{"stack":{"name":"new"}}"#), Some(&prior))), Value::text("new"));
    let required = run_for(&program("{}"), None, &StackNaming::Required, Client::Terraform);
    assert_eq!(reported(&required), [(1008, "stack.name".to_owned())]);
    let enforced = run_for(&program("{}"), None, &StackNaming::Enforce("a_b".into()), Client::Pulumi);
    assert_eq!(reported(&enforced), [(1006, "stack.name".to_owned())]);
}

#[test]
fn delete_on_failure_warns_once_the_cluster_exists() {
    let inputs = program(r#"{"stack":{"onFailure":"delete"}}"#);
    assert_eq!(reported(&run(&inputs, None)), []);
    let prior = run(&inputs, None).inputs;
    assert_eq!(reported(&run(&inputs, Some(&prior))), [(1119, "stack.onFailure".to_owned())]);
}

#[test]
fn an_imported_password_is_kept_until_the_type_changes() {
    let without = |kind: &str| {
        program(&format!(r#"{{"hiveMetastore":{{"type":"{kind}","host":"h","userName":"u","databaseName":"d"}}}}"#))
    };
    let prior = without("mysql");
    assert_eq!(reported(&run(&without("mysql"), Some(&prior))), []);
    assert_eq!(reported(&run(&without("postgresql"), Some(&prior))), [(1070, "hiveMetastore.password".to_owned())]);
}

#[test]
fn assets_need_a_bucket_and_matching_kind() {
    let file = |archive| {
        let source = Some(FileSource::Path("conf".into()));
        Value::File(FileValue { archive, hash: "00".into(), source })
    };
    let mut inputs = program(r#"{"stack":{"assetBucket":"my-bucket"}}"#);
    inputs.put(&Path::field("presto.workerConfiguration"), file(true));
    assert_eq!(reported(&run(&inputs, None)), []);
    inputs.put(&Path::field("presto.workerConfiguration"), file(false));
    assert_eq!(reported(&run(&inputs, None)), [(1004, "presto.workerConfiguration".to_owned())]);
    inputs.put(&Path::field("presto.workerConfiguration"), file(true));
    inputs.put(&Path::field("stack.assetBucket"), Value::Null);
    assert_eq!(reported(&run(&inputs, None)), [(1100, "presto.workerConfiguration".to_owned())]);
}

#[test]
fn a_hint_names_the_nearest_key_or_the_place_of_the_same_key() {
    let hint = |patch: &str| {
        let checked = run(&program(patch), None);
        checked.violations.first().map(|found| found.instead.render(Client::Pulumi)).unwrap_or_default()
    };
    assert_eq!(hint(r#"{"ec2":{"workersCount":3}}"#), "use ec2.workerCount");
    assert_eq!(hint(r#"{"presto":{"workerInstanceType":"r5.xlarge"}}"#), "use ec2.workerInstanceType");
    assert_eq!(hint(r#"{"VPC":"vpc-1"}"#), "use network.vpcId");
    assert_eq!(hint(r#"{"ec2":{"SecurityGroups":"sg-1"}}"#), "use network.securityGroupIds");
    assert_eq!(hint(r#"{"alluxio":{"workerStorage":{"medium":"memry"}}}"#), "use `memory`");
}

#[test]
fn no_message_repeats_a_secret() {
    let canary = "CANARY,42";
    let mut inputs = program(r#"{"hiveMetastore":{"type":"none"}}"#);
    for field in FIELDS.iter().filter(|field| field.is_secret()) {
        let value = match field.kind {
            starburst_schema::Kind::Map => Value::from(&json!({ "a.b": canary })),
            _ => Value::text(canary.repeat(200)),
        };
        inputs.put(&Path::from(*field), value);
    }
    let checked = run(&inputs, None);
    assert!(checked.violations.len() > 3);
    let text = format!("{checked:?}");
    assert!(!text.contains("CANARY"), "{text}");
}

/// Paths of all leaves, list elements included.
fn leaves(value: &Json, path: Vec<Json>, all: &mut Vec<Vec<Json>>) {
    let mut below = |key: Json, value: &Json| {
        let mut longer = path.clone();
        longer.push(key);
        leaves(value, longer, all);
    };
    match value {
        Json::Object(map) => map.iter().for_each(|(key, value)| below(Json::from(key.clone()), value)),
        Json::Array(items) => items.iter().enumerate().for_each(|(at, value)| below(Json::from(at), value)),
        _ => {}
    }
    if !path.is_empty() {
        all.push(path);
    }
}

/// Puts an unknown value at a path of keys and indexes.
fn make_unknown(value: &mut Value, path: &[Json]) {
    let Some((first, rest)) = path.split_first() else {
        *value = Value::Unknown;
        return;
    };
    match (value, first) {
        (Value::Map(map), Json::String(key)) => {
            if let Some(value) = map.get_mut(key) {
                make_unknown(value, rest);
            }
        }
        (Value::List(items), Json::Number(at)) => {
            let at = at.as_u64().and_then(|at| usize::try_from(at).ok()).unwrap_or(usize::MAX);
            if let Some(value) = items.get_mut(at) {
                make_unknown(value, rest);
            }
        }
        _ => {}
    }
}

#[test]
fn an_unknown_value_anywhere_in_the_corpus_makes_no_new_error() {
    for row in ROWS {
        let mut json = minimal();
        merge(&mut json, &serde_json::from_str(row.inputs).expect("JSON"));
        let known: Vec<_> = errors(&run(&Value::from(&json), None)).into_iter().map(|(code, _)| code).collect();
        let mut all = Vec::new();
        leaves(&json, Vec::new(), &mut all);
        for path in all {
            let mut inputs = Value::from(&json);
            make_unknown(&mut inputs, &path);
            for (code, at) in errors(&run(&inputs, None)) {
                assert!(known.contains(&code), "{}: SB{code} at {at} appears when {path:?} is unknown", row.name);
            }
        }
    }
}

/// Regression found by the property test below: the bundled template's defaults were validated while it was still
/// unknown whether a custom template is used.
#[test]
fn unknown_template_skips_bundled_defaults() {
    let row = r#"{"ec2":{"imageId":"ami-12345678","workerInstanceType":"r6g.4xlarge"},"stack":{"template":{"current":true}}}"#;
    let mut inputs = program(row);
    assert_eq!(errors(&run(&inputs, None)), []);
    make_unknown(&mut inputs, &[json!("stack"), json!("template"), json!("current")]);
    assert_eq!(errors(&run(&inputs, None)), []);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    /// Several rows at once, several unknown leaves.
    #[test]
    fn unknown_values_never_make_an_error(
        rows in proptest::collection::vec(0..ROWS.len(), 1..6),
        places in proptest::collection::vec(any::<proptest::sample::Index>(), 1..4),
    ) {
        let mut json = minimal();
        for row in rows {
            merge(&mut json, &serde_json::from_str(ROWS[row].inputs).expect("JSON"));
        }
        let known: Vec<_> = errors(&run(&Value::from(&json), None)).into_iter().map(|(code, _)| code).collect();
        let mut all = Vec::new();
        leaves(&json, Vec::new(), &mut all);
        let mut inputs = Value::from(&json);
        for place in places {
            let path: &Vec<Json> = place.get(&all);
            make_unknown(&mut inputs, path);
        }
        for (code, at) in errors(&run(&inputs, None)) {
            prop_assert!(known.contains(&code), "SB{code} at {at}");
        }
    }

    /// Normalization is idempotent for any input.
    #[test]
    fn the_normal_form_is_stable(rows in proptest::collection::vec(0..ROWS.len(), 0..6)) {
        let mut json = minimal();
        for row in rows {
            merge(&mut json, &serde_json::from_str(ROWS[row].inputs).expect("JSON"));
        }
        let once = run(&Value::from(&json), None);
        let twice = run(&once.inputs, None);
        prop_assert_eq!(&twice.inputs, &once.inputs);
    }
}

#[test]
fn values_over_template_limits_are_refused() {
    let errors_for = |patch: Json| errors(&run(&program(&patch.to_string()), None));
    // `k=` and the value: one byte too many, then as many as fit.
    for (bytes, code) in [(2049, Some(1061)), (2048, None)] {
        let reported = errors_for(json!({ "alluxio": { "properties": { "k": "v".repeat(bytes - 2) } } }));
        assert_eq!(reported.first().map(|(code, _)| *code), code, "{bytes} bytes: {reported:?}");
    }
    let uri = |bytes: usize| format!("s3://my-bucket/{}", "k".repeat(bytes - 15));
    for (bytes, refused) in [(257, true), (256, false)] {
        let reported = errors_for(json!({ "presto": { "workerConfiguration": uri(bytes) } }));
        assert_eq!(!reported.is_empty(), refused, "{bytes} bytes: {reported:?}");
    }
}

#[test]
fn too_many_secrets_of_catalogs_are_refused() {
    for (count, is_refused) in [(10, false), (30, true)] {
        let arn = |n: usize| format!("arn:aws:secretsmanager:eu-central-1:123456789012:secret:catalog-{n:02}-AbCdEf");
        let secrets: Json = (0..count).map(|n| (format!("key{n}"), json!(arn(n)))).collect();
        let patch =
            json!({ "catalogs": { "clicks": { "connector": { "name": "clickhouse", "secretProperties": secrets } } } });
        let found = errors(&run(&program(&patch.to_string()), None));
        assert_eq!(found.contains(&(1076, "catalogs".to_owned())), is_refused, "{count}: {found:?}");
    }
}

#[test]
fn embedded_mode_refuses_the_inputs_of_alluxio_servers() {
    let allowed =
        ["alluxio.mode", "alluxio.s3RootMount", "alluxio.workerStorage.medium", "alluxio.workerStorage.percent"];
    for field in FIELDS {
        if !field.path.starts_with("alluxio.") || !matches!(field.clients, Clients::Both) {
            continue;
        }
        let mut inputs = program(r#"{"alluxio":{"mode":"embedded"}}"#);
        let example: Json = serde_json::from_str(field.example).expect(field.path);
        inputs.put(&Path::from(*field), Value::from(&example));
        let found = errors(&run(&inputs, None));
        let is_refused = found.contains(&(1179, field.path.to_owned()));
        assert_eq!(is_refused, !allowed.contains(&field.path), "{}: {found:?}", field.path);
    }
}
