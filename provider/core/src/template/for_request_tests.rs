//! Checks that a request body fits the size limit and creates the same resources as the full template.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use starburst_schema::derived::JOINED;

use super::{MAX_BODY_BYTES, MAX_PARAMETERS};
use crate::ports::{ParameterValue, RequestText, Stack};
use crate::template::document::{mentioned, tree};
use crate::template::expected::Expected;
use crate::template::{NEWEST, tree as bundled, version};

/// Bytes for about ten settings in the metadata. Settings that do not fit are omitted.
const SETTINGS: usize = 400;

/// Parameters that enable every feature of the template at its maximum size.
const EVERYTHING: &[(&str, &str)] = &[
    ("AlarmTopic", "arn:aws:sns:us-east-1:123456789012:alarms"),
    ("AllowExternalAccessOnHttp", "yes"),
    ("AutoScalingIdleStop", "1800"),
    ("AutoScalingMaximum", "1000"),
    ("AutoScalingMinimum", "1"),
    ("AvailabilityZone", "us-east-1a"),
    ("CatalogManagement", "dynamic"),
    ("EnableCloudWatchMetrics", "yes"),
    ("ExchangeURI", "s3://bucket/exchange"),
    ("HACoordinatorsCount", "5"),
    ("KeyName", "ops"),
    ("LaunchSuperset", "yes"),
    ("MetastoreType", "standalone"),
    ("NodeIsolation", "pending"),
    ("NodePolicyArns", "arn:aws:iam::aws:policy/AmazonSSMManagedInstanceCore"),
    ("OnDemandPercentage", "30"),
    ("PasswordsRevision", "1"),
    ("PermissionsBoundary", "arn:aws:iam::123456789012:policy/boundary"),
    ("PrestoHttpsCertificateSecretArn", "arn:aws:secretsmanager:us-east-1:123456789012:secret:tls"),
    ("DnsName", "trino.corp.example"),
    ("HostedZoneId", "Z0123456789ABCDEFGHIJ"),
    ("OidcIssuer", "https://login.corp.example"),
    ("InternalTls", "yes"),
    ("QueryLogDays", "365"),
    ("CoordinatorReads", "arn:aws:s3:::bucket/key"),
    ("WorkerReads", "arn:aws:s3:::bucket/key"),
    ("MetastoreReads", "arn:aws:s3:::bucket/key"),
    ("SupersetReads", "arn:aws:s3:::bucket/key"),
    ("DataBuckets", "sales-data"),
    ("RouteTables", "rtb-0123456789abcdef0"),
    ("ScheduledWorkers1", "0 7 * * *|Etc/UTC|2"),
    ("ScheduledWorkers2", "0 9 * * *|Etc/UTC|4"),
    ("ScheduledWorkers3", "0 12 * * *|Etc/UTC|5"),
    ("ScheduledWorkers4", "0 15 * * *|Etc/UTC|6"),
    ("ScheduledWorkers5", "0 18 * * *|Etc/UTC|3"),
    ("ScheduledWorkers6", "0 22 * * *|Etc/UTC|1"),
    ("SpotInstanceTypes", "r5.4xlarge,r5a.4xlarge,r5d.4xlarge,r5n.4xlarge,r5b.4xlarge"),
    ("SelectedSubnetAutoAssignsPublicIp", "yes"),
    ("SecurityGroups", "sg-0123456789abcdef0"),
    ("SessionManager", "yes"),
    ("VolumeKmsKey", "arn:aws:kms:us-east-1:123456789012:key/1"),
    // Glue is only used if the stack has no metastore.
    ("VpcEndpoints", "yes,yes,yes,yes,yes,yes,yes,no,yes,yes"),
    ("WorkerMountVolume", "yes"),
    ("WorkerVolumeIOPS", "3000"),
];

fn texts(of: &[(&str, &str)]) -> BTreeMap<String, ParameterValue> {
    of.iter().map(|(name, text)| ((*name).to_owned(), ParameterValue::Text((*text).to_owned()))).collect()
}

/// Fills in all remaining parameters, because the plugin never relies on the template's defaults.
fn as_sent(of: &[(&str, &str)]) -> BTreeMap<String, ParameterValue> {
    let declared = bundled()["Parameters"].as_object().expect("parameters");
    let text = |parameter: &Value| ParameterValue::Text(text(&parameter["Default"]));
    let mut all: BTreeMap<_, _> = declared.iter().map(|(name, parameter)| (name.clone(), text(parameter))).collect();
    all.extend(texts(of));
    all
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string().replace("null", ""), str::to_owned)
}

/// Returns the shortest body, parsed.
fn template(parameters: &BTreeMap<String, ParameterValue>) -> Value {
    let known = super::Known { template: bundled(), parameters, fixed: super::Fixed::All };
    tree(&super::compact_yaml::write(&super::shortened(&known, &NEWEST).0)).expect("a template")
}

fn resources(template: &Value) -> BTreeSet<&str> {
    template["Resources"].as_object().expect("resources").keys().map(String::as_str).collect()
}

#[test]
fn a_cluster_with_everything_fits_a_request_with_its_settings() {
    let mut parameters = as_sent(EVERYTHING);
    let setting = "s".repeat(SETTINGS);
    let body = NEWEST.for_request(&parameters, &serde_json::json!({ "stack.policyBody": setting })).body;
    assert!(body.len() <= MAX_BODY_BYTES && body.contains(&setting), "{} bytes", body.len());
    // Only CloudFormation can resolve previous values. The password implies an external database, so no volume.
    for name in ["ExternalRdbmsMetastorePassword", "S3AccessKey", "S3SecretKey", "AlluxioSecretProperties"] {
        parameters.insert(name.to_owned(), ParameterValue::Previous);
    }
    parameters.extend(texts(&[("MetastoreType", "postgresql")]));
    let text = NEWEST.for_request(&parameters, &Value::Null).body;
    assert!(text.len() <= MAX_BODY_BYTES, "{} bytes", text.len());
}

/// The budget of a request. A general body is only sent while it fits, so its size needs none.
#[test]
fn the_specialized_body_of_a_usual_cluster_leaves_room() {
    let usual = [
        ("AvailabilityZone", "us-east-1a"),
        ("CatalogManagement", "dynamic"),
        ("CatalogsUseGlue", "yes"),
        ("SessionManager", "yes"),
    ];
    let text = NEWEST.shortest(&as_sent(&usual), &Value::Null);
    let (bytes, parameters) = (MAX_BODY_BYTES - text.body.len(), MAX_PARAMETERS - text.parameter_count);
    println!("{bytes} bytes and {parameters} parameters are free");
    assert!(bytes >= 20_000 && parameters >= 50);
}

#[test]
fn body_fits_with_every_parameter_set() {
    let mut parameters = as_sent(EVERYTHING);
    let empty = |(_, value): &(&String, &mut ParameterValue)| **value == ParameterValue::Text(String::new());
    for (_, value) in parameters.iter_mut().filter(empty) {
        *value = ParameterValue::Text("given".to_owned());
    }
    let size = NEWEST.for_request(&parameters, &Value::Null).body.len();
    assert!(size <= MAX_BODY_BYTES, "{size} bytes");
}

#[test]
fn the_node_script_goes_in_parameters_of_its_own() {
    let text = NEWEST.for_request(&BTreeMap::new(), &Value::Null);
    let template = tree(&text.body).expect("a template");
    let (mut sent, mut whole) = (String::new(), String::new());
    for id in NEWEST.script_pieces() {
        let parts = template["Resources"][format!("Packed{id}")]["Metadata"]["Node"]["Fn::Join"][1].as_array();
        let names = parts.into_iter().flatten().filter_map(|part| part["Ref"].as_str());
        sent.extend(names.map(|name| text.parameters[name].as_str()));
        whole.extend(bundled()["Resources"][id]["Metadata"]["Node"].as_str());
    }
    assert!(text.parameters.len() > 10 && sent == whole, "the eleventh part comes after the third");
    assert!(text.parameters.iter().all(|(name, part)| part.len() <= 4096 && !template["Parameters"][name].is_null()));
}

#[test]
fn short_lists_are_inlined() {
    let groups = |ids: &str| {
        let template = template(&texts(&[("SecurityGroups", ids)]));
        template["Resources"]["Slot1"]["Properties"]["GroupSet"].clone()
    };
    assert_eq!(
        groups("sg-1,sg-2"),
        serde_json::json!([{ "Ref": "SecurityGroup" }, { "Ref": "CoordinatorPorts" }, "sg-1", "sg-2"])
    );
    // A long list is shorter as a reference, which only AWS can split.
    assert!(groups(&["sg-0123456789abcdef0"; 4].join(",")).get("Fn::Split").is_some());
}

#[test]
fn settings_of_nodes_do_not_name_empty_parameters() {
    let usual = template(&BTreeMap::new())["Resources"]["WorkerNode"].to_string();
    assert!(usual.contains("\\npresto=\\n") && usual.contains("port=${PrestoHttpPort}"), "{usual}");
    let given =
        template(&texts(&[("PrestoPackageURI", "s3://bucket/engine.tar.gz")]))["Resources"]["WorkerNode"].to_string();
    assert!(given.contains("\\npresto=${PrestoPackageURI}\\n"), "{given}");
}

#[test]
fn keeps_only_enabled_or_undecidable_resources() {
    let all = bundled();
    let parameters = texts(&[EVERYTHING, &[("UpdateStrategy", "blueGreen")]].concat());
    let everything = template(&parameters);
    let mut without: BTreeSet<&str> = resources(all).difference(&resources(&everything)).copied().collect();
    assert!(NEWEST.script_pieces().iter().all(|id| without.remove(id.as_str())));
    assert_eq!(
        without,
        BTreeSet::from(["GlueEndpoint", "MetastorePassword", "NodeSecrets", "TablesRole"]),
        "no secret or table bucket is given"
    );
    assert!(
        resources(&everything).contains(format!("Packed{}A", NEWEST.node_script()).as_str()),
        "CloudFormation updates no handle"
    );
    let usual = template(&BTreeMap::new());
    assert!(!resources(&usual).contains("Superset") && resources(&usual).contains("Workers"));
    let hidden = BTreeMap::from([("ExternalRdbmsMetastorePassword".to_owned(), ParameterValue::Previous)]);
    assert_eq!(template(&hidden)["Resources"]["MetastorePassword"]["Condition"], "KeepsPassword");
}

#[test]
fn each_secret_of_the_nodes_is_stored_without_the_others() {
    for name in ["S3AccessKey", "S3SecretKey", "AlluxioSecretProperties"] {
        let condition = &bundled()["Conditions"]["KeepsNodeSecrets"];
        assert!(condition.to_string().contains(&format!("\"{name}\"")), "{name}");
    }
}

/// Collects the argument count of every `Fn::If` below a node.
fn choices(node: &Value, parts: &mut Vec<usize>) {
    if let Some(choice) = node["Fn::If"].as_array() {
        parts.push(choice.len());
    }
    match node {
        Value::Object(members) => members.values().for_each(|member| choices(member, parts)),
        Value::Array(items) => items.iter().for_each(|item| choices(item, parts)),
        _ => {}
    }
}

#[test]
fn a_choice_that_stays_open_keeps_both_branches() {
    let whole = bundled();
    let all = whole["Parameters"].as_object().expect("parameters").keys();
    let open = all.map(|name| (name.clone(), ParameterValue::Previous)).collect();
    let mut parts = Vec::new();
    choices(&template(&open), &mut parts);
    assert!(parts.len() > 10 && parts.iter().all(|count| *count == 3), "{parts:?}");
}

#[test]
fn has_no_dangling_references() {
    for parameters in [BTreeMap::new(), texts(EVERYTHING), texts(&[("ResourceTypes", "basic")])] {
        let template = template(&parameters);
        let text = template.to_string();
        for name in mentioned(&template).iter().map(|name| name.split('.').next().unwrap_or(name)) {
            // A parameter, a resource, a condition, or a local variable of `Fn::Sub`.
            assert!(name.starts_with("AWS::") || text.contains(&format!("\"{name}\":")), "{name}");
        }
    }
}

#[test]
fn typical_cluster_keeps_features_for_console_updates() {
    let isolated = [
        ("AvailabilityZone", "us-east-1a"),
        ("RouteTables", "rtb-1"),
        ("VpcEndpoints", "yes,yes,yes,yes,yes,yes,yes,no,no,no"),
    ];
    let text = NEWEST.for_request(&as_sent(&isolated), &Value::Null).body;
    let count = tree(&text).expect("a template")["Parameters"].as_object().expect("parameters").len();
    println!("{} of {MAX_BODY_BYTES} bytes, {count} parameters", text.len());
    assert!(text.contains("properties=${AlluxioProperties}") && text.contains("\n Superset: "));
}

#[test]
fn counters_of_secrets_stay_parameters() {
    let worker = template(&texts(&[("SecretsRevision", "1"), ("PasswordsRevision", "1")]))["Resources"]["WorkerNode"]
        .to_string();
    assert!(worker.contains("${SecretsRevision}") && worker.contains("${PasswordsRevision}"), "{worker}");
}

/// Returns the parameters of the largest clusters: with every feature, and then with one more value at each step, until
/// no text is empty and no fixed parameter has its default.
fn growing_clusters() -> Vec<BTreeMap<String, ParameterValue>> {
    let all_roles = as_sent(&[("LaunchSuperset", "yes"), ("MetastoreType", "standalone")]);
    let mut largest = as_sent(EVERYTHING);
    largest
        .extend(texts(&[("SecurityGroups", &["sg-0123456789abcdef0"; 3].join(",")), ("UpdateStrategy", "blueGreen")]));
    let mut clusters = vec![as_sent(&[]), all_roles, as_sent(EVERYTHING), largest.clone()];
    let defaults = as_sent(&[]);
    for value in largest.values_mut().filter(|value| **value == ParameterValue::Text(String::new())) {
        *value = ParameterValue::Text("given".to_owned());
    }
    clusters.push(largest.clone());
    for name in NEWEST.omittable_parameters() {
        if largest[name] == defaults[name] {
            largest.extend(texts(&[(name, "1")]));
            clusters.push(largest.clone());
        }
    }
    clusters
}

#[test]
fn every_cluster_that_needed_no_bucket_still_needs_none() {
    let fits = |text: &RequestText| text.body.len() <= MAX_BODY_BYTES && text.parameter_count <= MAX_PARAMETERS;
    let mut most_parameters = 0;
    for (mut parameters, isolation) in growing_clusters().into_iter().zip(["yes", "pending", "no"].into_iter().cycle())
    {
        parameters.extend(texts(&[("NodeIsolation", isolation)]));
        for former in [4, 5].map(|number| version(number).expect("a version")) {
            let (number, declared, mut known) = (former.number, former.parameters(), as_sent(&[]));
            known.extend(parameters.clone().into_iter().filter(|(name, _)| declared.contains(name.as_str())));
            for (list, parts) in JOINED.into_iter().filter(|(_, parts)| declared.contains(parts[1].name())) {
                if parameters[list.name()] != known[list.name()] {
                    known.extend(texts(&[(list.name(), "1,1"), (parts[0].name(), "1"), (parts[1].name(), "1")]));
                }
            }
            let [before, now] = [former, NEWEST].map(|version| version.for_request(&known, &Value::Null));
            let sizes = [&before, &now].map(|text| (text.body.len(), text.parameter_count));
            println!("version {number} and the newest, as bytes and parameters: {sizes:?}");
            assert!(fits(&now) || !fits(&before), "version {number}: {sizes:?}");
            most_parameters = most_parameters.max(if fits(&before) { before.parameter_count } else { 0 });
        }
    }
    assert_eq!(most_parameters, MAX_PARAMETERS, "no cluster was at the limit");
}

#[test]
fn every_request_form_yields_the_same_resources() {
    for mut parameters in [as_sent(&[]), as_sent(EVERYTHING)] {
        parameters.extend(texts(&[("AlluxioProperties", "a=~${b}"), ("SecurityGroups", "sg-1")]));
        let text = |(name, value): (&String, &ParameterValue)| match value {
            ParameterValue::Text(text) => Some((name.clone(), text.clone())),
            _ => None,
        };
        let whole = Stack { parameters: parameters.iter().filter_map(text).collect(), ..Stack::default() };
        let wanted = Expected::new(NEWEST.number, &whole, "");
        let in_body = NEWEST.text(&parameters, &Value::Null, super::Fixed::AllInBody);
        for sent in [NEWEST.for_request(&parameters, &Value::Null), NEWEST.shortest(&parameters, &Value::Null), in_body]
        {
            let mut stack = whole.clone();
            stack.parameters.retain(|name, _| !sent.left_out.contains(name));
            stack.parameters.extend(sent.parameters);
            let made = Expected::over(tree(&sent.body).expect("a template"), &stack, "");
            for id in wanted.resources().keys().filter(|id| !id.starts_with(&NEWEST.node_script())) {
                assert_eq!(made.properties(id), wanted.properties(id), "{id}");
            }
            NEWEST.add_left_out(&mut stack.parameters);
            assert!(whole.parameters.iter().all(|(name, value)| stack.parameters[name] == *value));
        }
    }
}
