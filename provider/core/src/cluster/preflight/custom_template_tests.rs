//! Tests of custom templates: validation, request parameters and preview notes.

use serde_json::{Value as Json, json};

use super::fake_aws::FakeAws;
use super::tests::{ARN, run, violations, world};
use crate::cluster::api::Prior;
use crate::cluster::custom_template::{self, Given};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::parameters::{self, Uploaded};
use crate::failure::Client;
use crate::path::Path;
use crate::ports::{CallErrorKind, ParameterValue, Stack, StackResource};
use crate::template::document;
use crate::value::Value;

/// Error codes that these tests cover.
pub const CODES: &[u16] = &[1153, 1154, 1155, 1156, 1157, 1158, 1159, 1160, 1162, 1163];

/// A template written for these tests, with the names, flags and literals of the vendor's documentation.
const VENDOR: &str = r#"
AWSTemplateFormatVersion: "2010-09-09"
Parameters:
  VPC: { Type: "AWS::EC2::VPC::Id" }
  Subnet: { Type: "AWS::EC2::Subnet::Id" }
  SecurityGroups: { Type: "List<AWS::EC2::SecurityGroup::Id>" }
  KeyName: { Type: "AWS::EC2::KeyPair::KeyName", Description: "Key pair of the nodes." }
  WorkersInstanceType: { Type: String, Default: m5.large }
  WorkersCount: { Type: Number, Default: 1 }
  AlluxioS3RootMount: { Type: String }
  LaunchSuperset: { Type: String, Default: "no", AllowedValues: ["yes", "no"] }
  MetastoreType: { Type: String, Default: None, AllowedValues: [None, "Standalone (ephemeral)", "External MySQL RDBS"] }
  S3SecretKey: { Type: String, NoEcho: true, Default: "" }
  EnableFips: { Type: String, Default: "false" }
  Image: { Type: "AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>", Default: /images/presto }
Resources:
  Role: { Type: "AWS::IAM::Role" }
  Configuration: { Type: "AWS::AutoScaling::LaunchConfiguration", Properties: { InstanceType: !Ref WorkersInstanceType } }
  WorkersGroup:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: { LaunchConfigurationName: !Ref Configuration, DesiredCapacity: !Ref WorkersCount }
    UpdatePolicy: { AutoScalingReplacingUpdate: { WillReplace: true } }
Outputs:
  Shown: { Value: !Ref VPC }
  Hidden: { Value: !Sub "x${S3SecretKey}" }
"#;

fn inputs(pairs: &[(&str, Json)]) -> Inputs {
    let mut inputs = Inputs::from(&json!({
        "network": { "vpcId": "vpc-00000001", "subnetId": "subnet-00000001", "securityGroupIds": ["sg-00000001"] },
        "ec2": { "workerCount": 3, "keyName": "analytics" },
        "alluxio": { "s3RootMount": "s3://my-bucket/alluxio" },
        "stack": { "name": "joint", "template": { "body": VENDOR, "capabilities": ["CAPABILITY_IAM"] } },
    }));
    for (path, json) in pairs {
        inputs.put(&Path::field(path), Value::from(json));
    }
    inputs
}

#[test]
fn every_rule_reports_code_and_path() {
    type Row = (&'static str, fn(&mut FakeAws), &'static [(&'static str, &'static str)], u16, &'static str);
    let rows: &[Row] = &[
        ("required input missing", |_| {}, &[("ec2.keyName", "null")], 1153, "ec2.keyName"),
        (
            "required parameter missing",
            |_| {},
            &[(
                "stack.template.body",
                "\"{\\\"Parameters\\\":{\\\"Mine\\\":{\\\"Type\\\":\\\"String\\\"},\\\"VPC\\\":{\\\"Type\\\":\\\"String\\\"},\\\"Subnet\\\":{\\\"Type\\\":\\\"String\\\"},\\\"SecurityGroups\\\":{\\\"Type\\\":\\\"String\\\"},\\\"KeyName\\\":{\\\"Type\\\":\\\"String\\\"},\\\"WorkersCount\\\":{\\\"Type\\\":\\\"String\\\"},\\\"AlluxioS3RootMount\\\":{\\\"Type\\\":\\\"String\\\"}},\\\"Resources\\\":{}}\"",
            )],
            1153,
            "stack.template.parameters.Mine",
        ),
        ("a metastore that it lacks", |_| {}, &[("hiveMetastore.type", "\"glue\"")], 1154, "hiveMetastore.type"),
        (
            "a value for a name in Systems Manager",
            |_| {},
            &[("stack.template.parameterAliases", "{\"ImageId\":\"Image\"}"), ("ec2.imageId", "\"ami-00000001\"")],
            1154,
            "ec2.imageId",
        ),
        (
            "a parameter that it lacks",
            |_| {},
            &[("stack.template.parameters", "{\"EnableFibs\":\"true\"}")],
            1155,
            "stack.template.parameters.EnableFibs",
        ),
        (
            "an alias of nothing",
            |_| {},
            &[("stack.template.parameterAliases", "{\"WorkersCount\":\"NodeCount\"}")],
            1155,
            "stack.template.parameterAliases.WorkersCount",
        ),
        ("two values", |_| {}, &[("stack.template.parameters", "{\"KeyName\":\"other\"}")], 1156, "ec2.keyName"),
        ("no capability", |_| {}, &[("stack.template.capabilities", "null")], 1157, "stack.template.capabilities"),
        (
            "a macro",
            |_| {},
            &[("stack.template.body", "\"{\\\"Transform\\\":\\\"AWS::LanguageExtensions\\\",\\\"Resources\\\":{}}\"")],
            1157,
            "stack.template.capabilities",
        ),
        ("no template", |_| {}, &[("stack.template.body", "\"Resources: [\"")], 1158, "stack.template.body"),
        (
            "refused by AWS",
            |world| {
                world.faults.insert("cloudformation:GetTemplateSummary", CallErrorKind::Refused);
            },
            &[],
            1158,
            "stack.template.body",
        ),
        ("no parameter", |_| {}, &[("monitoring.cloudWatchMetrics", "true")], 1159, "monitoring.cloudWatchMetrics"),
        (
            "no derived parameter",
            |_| {},
            &[("ec2.rollingUpdate.maxBatchSize", "\"2\"")],
            1159,
            "ec2.rollingUpdate.maxBatchSize",
        ),
    ];
    for (name, change, pairs, code, path) in rows {
        let mut world = world();
        change(&mut world);
        let pairs: Vec<(&str, Json)> =
            pairs.iter().map(|(path, text)| (*path, serde_json::from_str(text).expect("JSON"))).collect();
        let found = violations(run(&world, None, &inputs(&pairs)));
        assert!(found.contains(&(*code, (*path).to_owned())), "{name}: {found:?}");
    }
    let large = format!("{VENDOR}# {}\n", "x".repeat(crate::template::MAX_BODY_BYTES));
    let found = violations(run(&world(), None, &inputs(&[("stack.template.body", json!(large))])));
    assert_eq!(found, [(1160, "stack.template.body".to_owned())]);
}

#[test]
fn another_template_may_not_turn_a_resource_into_another_type() {
    let one = StackResource {
        logical_id: "Role".into(),
        physical_id: "the-role".into(),
        resource_type: "AWS::SNS::Topic".into(),
        status: "CREATE_COMPLETE".into(),
    };
    let world = FakeAws { resources: vec![one], ..world() };
    let prior = Prior::new(ARN, inputs(&[]), Value::from(&json!({ "stackId": ARN }))).expect("a known form");
    // Both the bundled template and this one, which only adds a comment, have a role of that name.
    for other in [("stack.template", json!(null)), ("stack.template.body", json!(format!("{VENDOR}# more\n")))] {
        assert_eq!(violations(run(&world, Some(&prior), &inputs(&[other]))), [(1162, "stack.template".to_owned())]);
    }
    assert!(run(&world, Some(&prior), &inputs(&[("ec2.workerCount", json!(5))])).is_ok(), "the template stays");
}

#[test]
fn ambiguous_yaml_causes_warnings() {
    let more = "\nDescription: one\nDescription: two\nMetadata: { Owner: 012345670123 }\nResources:";
    let text = VENDOR.replacen("\nResources:", more, 1);
    let template = json!({ "body": text, "capabilities": ["CAPABILITY_IAM"] });
    let violations = violations(run(&world(), None, &inputs(&[("stack.template", template)])));
    for code in [1165, 1166] {
        assert!(violations.contains(&(code, "stack.template".to_owned())), "{violations:?}");
    }
}

#[test]
fn template_url_must_match_its_sha256() {
    let world = FakeAws { template: VENDOR.into(), ..world() };
    let digest = crate::stack::token::sha256(VENDOR.as_bytes());
    for (digest, refused) in [(digest.to_uppercase(), false), (digest.replace(['0', '1'], "2"), true)] {
        let template = json!({
            "url": "https://templates.s3.amazonaws.com/joint.yaml", "sha256": digest, "capabilities": ["CAPABILITY_IAM"],
        });
        let found = run(&world, None, &inputs(&[("stack.template", template)]));
        assert_eq!(found.is_err(), refused, "{digest}");
        if refused {
            assert_eq!(violations(found), [(1163, "stack.template.sha256".to_owned())]);
        }
    }
}

/// Returns the request parameters for these inputs.
fn sent(inputs: &Inputs, prior: Option<&Inputs>, stack: Option<&[&str]>) -> Vec<(String, String)> {
    let tree = document::tree(VENDOR).expect("a template");
    let summary = custom_template::summary_of(&tree);
    let on_stack = stack.map(|names| names.iter().map(|name| (*name).to_owned()).collect());
    let given = Given {
        inputs,
        prior,
        written: &parameters::from_inputs(inputs, prior, &Uploaded::new()),
        derived: &custom_template::computable(),
        on_stack: on_stack.as_ref(),
    };
    let show = |value: ParameterValue| match value {
        ParameterValue::Text(text) => text,
        ParameterValue::Secret(_) => "(secret)".to_owned(),
        ParameterValue::Previous => "(previous)".to_owned(),
    };
    custom_template::map(&summary, given).parameters().into_iter().map(|(name, value)| (name, show(value))).collect()
}

#[test]
fn inputs_map_to_template_names_and_values() {
    let inputs = inputs(&[
        ("ec2.workerInstanceType", json!("r5.4xlarge")),
        ("superset.enabled", json!(true)),
        ("hiveMetastore.type", json!("mysql")),
        ("s3.secretKey", json!("hidden")),
        ("stack.template.parameters", json!({ "EnableFips": "true" })),
    ]);
    let expected = [
        ("AlluxioS3RootMount", "s3://my-bucket/alluxio"),
        ("EnableFips", "true"),
        ("KeyName", "analytics"),
        ("LaunchSuperset", "yes"),
        ("MetastoreType", "External MySQL RDBS"),
        ("S3SecretKey", "(secret)"),
        ("SecurityGroups", "sg-00000001"),
        ("Subnet", "subnet-00000001"),
        ("VPC", "vpc-00000001"),
        ("WorkersCount", "3"),
        ("WorkersInstanceType", "r5.4xlarge"),
    ];
    assert_eq!(sent(&inputs, None, None), expected.map(|(name, text)| (name.to_owned(), text.to_owned())));
}

/// The vendor's first templates have one parameter where later ones have type, host and port.
#[test]
fn the_address_of_a_metastore_is_one_parameter_in_old_templates() {
    const OLD: &str = "Parameters:\n  HiveMetastoreURI: { Type: String, Default: '' }\nResources: {}\n";
    let written = [("hiveMetastore.type", json!("external")), ("hiveMetastore.host", json!("hive.example.com"))];
    let summary = custom_template::summary_of(&document::tree(OLD).expect("a template"));
    let address = |inputs: &Inputs| {
        let written = parameters::from_inputs(inputs, None, &Uploaded::new());
        let derived = custom_template::computable();
        let given = Given { inputs, prior: None, written: &written, derived: &derived, on_stack: None };
        custom_template::map(&summary, given).parameters().remove("HiveMetastoreURI")
    };
    let mut all = inputs(&written);
    assert_eq!(address(&all), Some(ParameterValue::Text("thrift://hive.example.com:9083".into())));
    all.put(&Path::field("hiveMetastore.port"), Value::integer(9999));
    assert_eq!(address(&all), Some(ParameterValue::Text("thrift://hive.example.com:9999".into())));
    // A database is not a Thrift metastore, so every related input is reported.
    let mut wrong = written.to_vec();
    wrong[0].1 = json!("mysql");
    wrong.push(("stack.template.body", json!(OLD)));
    let found = violations(run(&world(), None, &inputs(&wrong)));
    for path in ["hiveMetastore.type", "hiveMetastore.host"] {
        assert!(found.contains(&(1159, path.to_owned())), "{path}: {found:?}");
    }
    // The reverse direction: import a running stack.
    let live = [("HiveMetastoreURI".to_owned(), "thrift://hive.example.com:9999".to_owned())].into();
    let stack = Stack { id: ARN.into(), parameters: live, ..Stack::default() };
    let (mut adopted, mut state) = (Inputs::default(), Default::default());
    custom_template::adopted(&stack, &summary, &mut adopted, &mut state);
    for (path, value) in [
        ("hiveMetastore.type", Value::text("external")),
        ("hiveMetastore.host", Value::text("hive.example.com")),
        ("hiveMetastore.port", Value::integer(9999)),
    ] {
        assert_eq!(adopted.at(&Path::field(path)), &value, "{path}");
    }
    let before = adopted.clone();
    custom_template::refreshed(&stack, &summary, &state, &mut adopted);
    assert_eq!(adopted, before);
}

#[test]
fn unset_parameters_persist_and_removed_ones_reset() {
    let names = ["VPC", "Subnet", "WorkersInstanceType", "EnableFips", "S3SecretKey", "KeyName", "WorkersCount"];
    let find = |all: &[(String, String)], name: &str| {
        all.iter().find(|(key, _)| key == name).map(|(_, text)| text.clone()).unwrap_or_default()
    };
    let before = inputs(&[("ec2.workerInstanceType", json!("r5.4xlarge"))]);
    let after = inputs(&[("ec2.keyName", json!(null))]);
    let all = sent(&after, Some(&before), Some(&names));
    assert_eq!(find(&all, "WorkersInstanceType"), "", "the template's default");
    for kept in ["EnableFips", "S3SecretKey"] {
        assert_eq!(find(&all, kept), "(previous)", "{kept}");
    }
    assert_eq!(find(&all, "KeyName"), "(previous)", "a parameter without default has no other value");
}

#[test]
fn imported_stack_refreshes_without_changes() {
    let tree = document::tree(VENDOR).expect("a template");
    let summary = custom_template::summary_of(&tree);
    let parameters = [
        ("VPC", "vpc-00000001"),
        ("Subnet", "subnet-00000001"),
        ("SecurityGroups", "sg-00000002,sg-00000001"),
        ("KeyName", "analytics"),
        ("WorkersInstanceType", "r5.4xlarge"),
        ("WorkersCount", "3"),
        ("AlluxioS3RootMount", "s3://my-bucket/alluxio"),
        ("LaunchSuperset", "yes"),
        ("MetastoreType", "External MySQL RDBS"),
        ("S3SecretKey", "****"),
        ("EnableFips", "true"),
        ("Image", "/images/other"),
    ];
    let parameters = parameters.map(|(name, text)| (name.to_owned(), text.to_owned())).into();
    let stack = Stack { id: ARN.into(), parameters, ..Stack::default() };
    let (mut adopted, mut state) = (Inputs::default(), Default::default());
    custom_template::adopted(&stack, &summary, &mut adopted, &mut state);
    let at = |path: &str| adopted.at(&Path::field(path)).clone();
    assert_eq!(at("ec2.workerInstanceType"), Value::text("r5.4xlarge"));
    assert_eq!(at("superset.enabled"), Value::Bool(true));
    assert_eq!(at("hiveMetastore.type"), Value::text("mysql"));
    assert_eq!(at("ec2.workerCount"), Value::integer(3));
    assert_eq!(at("s3.secretKey"), Value::Null);
    let own: Vec<String> =
        at("stack.template.parameters").as_map().into_iter().flatten().map(|(name, _)| name.clone()).collect();
    assert_eq!(own, ["EnableFips", "Image"]);
    let before = adopted.clone();
    custom_template::refreshed(&stack, &summary, &state, &mut adopted);
    assert_eq!(adopted, before, "a refresh of the same stack changes nothing");
    // In the console, someone changed the instance type and reset a flag to the template's default.
    let mut changed = stack;
    changed.parameters.insert("WorkersInstanceType".to_owned(), "r5.xlarge".to_owned());
    changed.parameters.insert("EnableFips".to_owned(), "false".to_owned());
    custom_template::refreshed(&changed, &summary, &state, &mut adopted);
    assert_eq!(adopted.at(&Path::field("ec2.workerInstanceType")), &Value::text("r5.xlarge"));
    assert!(adopted.at(&Path::field("stack.template.parameters.EnableFips")).is_null());
}

#[test]
fn preview_shows_parameter_mapping_and_node_replacement() {
    let world = world();
    let lines = |prior: Option<&Prior>, inputs: &Inputs| -> Vec<String> {
        let previewed = run(&world, prior, inputs).map_err(|failure| failure.render(Client::Pulumi)).expect("accepted");
        previewed.plan.notes.effects().map(|note| note.render(Client::Pulumi)).collect()
    };
    let preview_lines = lines(None, &inputs(&[]));
    assert!(
        preview_lines.iter().any(|line| line.starts_with("KeyName") && line.contains("ec2.keyName = analytics")),
        "{preview_lines:#?}"
    );
    assert!(preview_lines.iter().any(|line| line.contains("the template's default: m5.large")), "{preview_lines:#?}");
    assert!(!preview_lines.iter().any(|line| line.contains("acknowledged")), "{preview_lines:#?}");
    let prior = Prior::new(ARN, inputs(&[]), Value::from(&json!({ "stackId": ARN }))).expect("a known form");
    let preview_lines = lines(Some(&prior), &inputs(&[("ec2.workerInstanceType", json!("r5.4xlarge"))]));
    assert!(preview_lines.iter().any(|line| line.contains("replaces the whole group")), "{preview_lines:#?}");
    // Resizing a group does not change its nodes.
    let preview_lines = lines(Some(&prior), &inputs(&[("ec2.workerCount", json!(5))]));
    assert!(!preview_lines.iter().any(|line| line.contains("replaces the whole group")), "{preview_lines:#?}");
}

#[test]
fn template_switch_is_reported_and_preventable() {
    let world = world();
    let prior = Prior::new(ARN, inputs(&[]), Value::from(&json!({ "stackId": ARN }))).expect("a known form");
    let bundled = |more: &[(&str, Json)]| {
        let mut all = vec![("stack.template", json!(null))];
        all.extend(more.iter().cloned());
        inputs(&all)
    };
    let previewed = run(&world, Some(&prior), &bundled(&[])).map_err(|failure| failure.render(Client::Pulumi));
    let notes = previewed.expect("accepted").plan.notes.effects().cloned().collect::<Vec<_>>();
    let is_reported = notes.iter().any(|note| note.render(Client::Pulumi).contains("replaces yours"));
    assert!(is_reported, "{notes:?}");
    let refused = violations(run(&world, Some(&prior), &bundled(&[("stack.preventReplacement", json!(true))])));
    assert_eq!(refused, [(1117, "stack.template".to_owned())]);
    // Keeping the stack's current template is not a template change.
    let kept = inputs(&[
        ("stack.template", json!({ "current": true, "capabilities": ["CAPABILITY_IAM"] })),
        ("stack.preventReplacement", json!(true)),
    ]);
    let bundled = Prior { inputs: bundled(&[]), ..prior };
    assert!(run(&FakeAws { template: VENDOR.into(), ..self::world() }, Some(&bundled), &kept).is_ok());
}

#[test]
fn outputs_that_show_a_hidden_parameter_are_sensitive() {
    let shown = custom_template::shown_outputs_of(VENDOR, &Default::default());
    assert_eq!(shown.into_iter().collect::<Vec<_>>(), ["Shown"]);
}
