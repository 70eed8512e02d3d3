//! Tests of template version selection and of the notes on version changes.

use serde_json::json;
use starburst_schema::{Effect, Role};

use super::{differences, lacking_among, rolls, target_version, template_change};
use crate::cluster::api::Prior;
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan;
use crate::cluster::plan::plan_tests::{base, lines, prior, with};
use crate::failure::Client;
use crate::path::Path;
use crate::ports::Stack;
use crate::template::expected::Expected;
use crate::template::{self, VERSION, Version};
use crate::value::Value;

/// Returns a cluster whose stack has this version.
fn at(version: u32, inputs: Inputs) -> Prior {
    let mut prior = prior(inputs);
    prior.private_state.template_version = version;
    prior
}

fn written(version: &str) -> Inputs {
    with(&[("stack.templateVersion", json!(version))])
}

#[test]
fn a_cluster_keeps_its_version_until_another_is_asked_for() {
    let newer = VERSION + 1;
    for (name, before, inputs, expected) in [
        ("new, unset", None, base(), VERSION),
        ("new, the newest", None, written("latest"), VERSION),
        ("new, an older one", None, written("1"), 1),
        ("kept", Some(at(1, base())), base(), 1),
        ("kept when the input is removed", Some(at(1, written("1"))), base(), 1),
        ("`latest`, set earlier", Some(at(1, written("latest"))), written("latest"), 1),
        ("`latest`, set now", Some(at(1, base())), written("latest"), VERSION),
        ("another number", Some(at(1, written("1"))), written("2"), 2),
        ("a number that the stack has lost", Some(at(1, written("2"))), written("2"), 2),
        ("a downgrade", Some(at(2, written("latest"))), written("1"), 1),
        ("a newer plugin's", Some(at(newer, base())), base(), newer),
    ] {
        assert_eq!(target_version(before.as_ref(), &inputs), expected, "{name}");
    }
}

#[test]
fn equivalent_version_leaves_the_stack_unchanged() {
    for (before, inputs) in [
        (at(VERSION, base()), written("latest")),
        (at(VERSION, written("latest")), written(&VERSION.to_string())),
        (at(1, written("1")), base()),
    ] {
        let found = plan(Some(&before), &inputs);
        let effects: Vec<Effect> = found.changes.iter().map(|change| change.effect).collect();
        assert_eq!(effects, [Effect::Operational]);
        assert!(!found.touches_stack());
    }
}

#[test]
fn an_upgrade_names_the_versions_and_what_differs_for_this_cluster() {
    let alarms = ("monitoring.alarmTopicArn", json!("arn:aws:sns:eu-central-1:123456789012:alarms"));
    let before = at(1, with(std::slice::from_ref(&alarms)));
    let inputs = with(&[alarms, ("stack.templateVersion", json!("latest"))]);
    let found = plan(Some(&before), &inputs);
    let change = &found.changes[0];
    assert_eq!((&change.before, &change.after), (&Value::text("1"), &Value::text(VERSION.to_string())));
    assert!(found.touches_stack());
    let messages = lines(&found);
    assert!(messages[0].contains("the cluster is down"), "{messages:?}");
    for line in [
        &format!("the bundled template goes from version 1 to version {VERSION}; for this cluster that changes:"),
        "  AlluxioAccess (AWS::EC2::PrefixList) is new",
        "  CoordinatorNode (AWS::EC2::LaunchTemplate): LaunchTemplateData, TagSpecifications, Metadata",
        "  CoordinatorsMissing (AWS::CloudWatch::Alarm): ComparisonOperator, Dimensions, MetricName, Namespace, OKActions, \
         Threshold, TreatMissingData, WarmUpConfiguration, DependsOn",
    ] {
        assert!(messages.iter().any(|note| note == line), "{line}: {messages:?}");
    }
    let rolled: Vec<_> = found.rolls.iter().map(|roll| roll.role).collect();
    assert!(rolled.contains(&Role::Coordinator) && rolled.contains(&Role::Worker), "{rolled:?}");
    let input = ("stack.templateVersion", json!("2"));
    let alarms = ("monitoring.alarmTopicArn", json!("arn:aws:sns:eu-central-1:123456789012:alarms"));
    let found = plan(Some(&at(1, with(std::slice::from_ref(&alarms)))), &with(&[alarms, input.clone()]));
    assert!(found.touches_stack() && found.rolls.is_empty());
    assert_eq!(
        lines(&found),
        [
            "the bundled template goes from version 1 to version 2; for this cluster that changes:",
            "  CoordinatorsMissing (AWS::CloudWatch::Alarm): OKActions",
            "  WorkersMissing (AWS::CloudWatch::Alarm): OKActions",
        ]
    );
    let without = lines(&plan(Some(&at(1, base())), &with(&[input])));
    assert_eq!(without, ["the bundled template goes from version 1 to version 2; nothing changes for this cluster"]);
    let foreign = lines(&plan(Some(&at(VERSION + 1, base())), &written("1")));
    assert!(foreign.iter().any(|line| line.contains("not known to this version of the plugin")), "{foreign:?}");
}

#[test]
fn old_version_gets_an_upgrade_notice() {
    let messages = |version| -> String {
        let found = plan(Some(&at(version, base())), &with(&[("ec2.workerCount", json!(4))]));
        found.violations.iter().map(|warning| warning.render(Client::Pulumi)).chain(lines(&found)).collect()
    };
    assert!(
        messages(1).contains("version 1 of") && messages(1).contains(&format!("use `{VERSION}`")),
        "{}",
        messages(1)
    );
    assert!(!messages(VERSION).contains("version"), "{}", messages(VERSION));
}

#[test]
fn a_downgrade_to_version_5_announces_a_lasting_outage() {
    for (from, to, is_announced) in [(VERSION, "5", true), (VERSION, "4", false), (4, "5", false)] {
        let shown = lines(&plan(Some(&at(from, base())), &written(to))).concat();
        assert_eq!(shown.contains("stays down until you upgrade again"), is_announced, "{shown}");
    }
}

#[test]
fn a_secret_key_beside_the_arn_of_an_access_key_needs_version_6() {
    let mixed = |version: &str, name: &str, value: serde_json::Value| {
        with(&[
            ("stack.templateVersion", json!(version)),
            ("s3.accessKeySecretArn", json!("arn:aws:secretsmanager:eu-central-1:123456789012:secret:s3a-AbCdEf")),
            ("s3.secretKey", json!("a-secret")),
            (name, value),
        ])
    };
    let sized = |version: &str, workers: u32| mixed(version, "ec2.workerCount", json!(workers));
    for (name, before, inputs, is_refused) in [
        ("a new cluster", None, sized("5", 3), true),
        ("new keys", Some(at(5, written("5"))), sized("5", 3), true),
        ("a downgrade", Some(at(6, sized("6", 3))), sized("5", 3), true),
        ("version 6", None, sized("6", 3), false),
        ("with secret properties", None, mixed("5", "alluxio.secretProperties", json!({ "a.b": "c" })), false),
        ("unchanged keys", Some(at(5, sized("5", 3))), sized("5", 4), false),
    ] {
        let found = plan(before.as_ref(), &inputs).violations;
        assert_eq!(found.iter().any(|one| one.path == Path::field("s3.accessKeySecretArn")), is_refused, "{name}");
    }
}

#[test]
fn templates_of_the_users_have_no_version() {
    let own = with(&[("stack.template.body", json!("Resources: {}"))]);
    assert_eq!(template_change(Some(&at(0, own.clone())), &written("latest")).other_version(), None);
    assert_eq!(template_change(Some(&at(1, base())), &own).other_version(), None);
}

#[test]
fn unsupported_input_names_the_required_version() {
    let newest = template::version(VERSION).unwrap_or_else(|| panic!("the newest"));
    let without: String =
        newest.body.lines().filter(|line| *line != "  PrestoHttpPort:").collect::<Vec<_>>().join("\n");
    let versions = [Version { number: 1, body: without.leak(), ..newest }, Version { number: 2, ..newest }];
    let ports = |port: u32| with(&[("presto.httpPort", json!(port))]);
    let found = lacking_among(&versions, 1, &ports(8443));
    let messages: Vec<String> = found.iter().map(|violation| violation.render(Client::Pulumi)).collect();
    assert_eq!(found.len(), 1, "{messages:?}");
    assert_eq!(found[0].path, Path::field("presto.httpPort"));
    assert!(messages[0].contains("needs version 2"), "{messages:?}");
    // The default value needs no parameter.
    assert_eq!(lacking_among(&versions, 1, &ports(8080)), []);
    assert_eq!(lacking_among(&versions, 1, &base()), []);
    assert_eq!(lacking_among(&versions, 2, &ports(8443)), []);
}

#[test]
fn nodes_roll_where_their_launch_template_differs() {
    let stack = Stack { parameters: [("Big".to_owned(), "no".to_owned())].into(), ..Stack::default() };
    let tree = |image: &str, alone: &str| {
        json!({
            "Parameters": { "Big": { "Type": "String", "Default": "no" } },
            "Conditions": { "IsBig": { "Fn::Equals": [{ "Ref": "Big" }, "yes"] } },
            "Outputs": { "Url": { "Value": image } },
            "Resources": {
                "WorkerNode": { "Type": "AWS::EC2::LaunchTemplate", "Properties": { "LaunchTemplateData": {
                    "ImageId": image, "KeyName": { "Fn::If": ["IsBig", alone, { "Ref": "AWS::NoValue" }] },
                } } },
                "Workers": { "Type": "AWS::AutoScaling::AutoScalingGroup", "Properties": {
                    "LaunchTemplate": { "LaunchTemplateId": { "Ref": "WorkerNode" } },
                } },
                "Coordinators": { "Type": "AWS::AutoScaling::AutoScalingGroup", "UpdatePolicy": { "A": image } },
                image: { "Type": "T" },
                "Never": { "Type": "T", "Condition": "IsBig", "Properties": { "P": image } },
            },
        })
    };
    let over = |image: &str, alone: &str| Expected::over(tree(image, alone), &stack, "us-east-1");
    let group = template::WORKERS;
    assert!(rolls(&over("a", "k"), &over("b", "k"), group));
    assert!(!rolls(&over("a", "k"), &over("a", "l"), group), "a value behind a false condition");
    assert!(!rolls(&over("a", "k"), &over("b", "k"), template::COORDINATORS));
    assert_eq!(
        differences(&over("a", "k"), &over("b", "k")),
        [
            "b (T) is new",
            "Coordinators (AWS::AutoScaling::AutoScalingGroup): UpdatePolicy",
            "WorkerNode (AWS::EC2::LaunchTemplate): LaunchTemplateData",
            "a (T) is removed",
            "outputs: Url",
        ]
    );
}
