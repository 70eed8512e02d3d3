//! Lints the bundled template with the parameter values of typical clusters substituted. This lets the linter find
//! errors that parameters would hide.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use real_clients::linters;
use serde_json::{Value as Json, json};
use starburst_core::template;
use starburst_core::template::conditions::Conditions;

use crate::template::lint_if_due;

/// Parameters common to all clusters.
const PLACE: &[(&str, &str)] = &[
    ("VPC", "vpc-0123456789abcdef0"),
    ("Subnet", "subnet-0123456789abcdef0"),
    ("SecurityGroups", "sg-0123456789abcdef0"),
    ("AvailabilityZone", "us-east-1a"),
    ("VpcCidrs", "10.0.0.0/16,127.0.0.2/32,127.0.0.3/32,127.0.0.4/32,127.0.0.5/32"),
    ("AlluxioS3RootMount", "s3://analytics-data/alluxio"),
    ("WorkersCount", "3"),
    ("ImageId", "ami-0123456789abcdef0"),
    ("WorkerImageId", "ami-0123456789abcdef0"),
    ("SupersetImageId", "ami-0123456789abcdef0"),
];

const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:one-AbCdEf";

/// Each cluster's name and its parameters in addition to [`PLACE`].
const CLUSTERS: &[(&str, &[(&str, &str)])] = &[
    ("usual", &[]),
    ("five coordinators", &[("HACoordinatorsCount", "5"), ("CoordinatorsMinInService", "4")]),
    ("metastore of its own", &[("MetastoreType", "standalone")]),
    (
        "metastore on PostgreSQL",
        &[
            ("MetastoreType", "postgresql"),
            ("ExternalMetastoreHost", "db.example.com"),
            ("ExternalRdbmsMetastorePassword", "correct horse"),
        ],
    ),
    (
        "Glue by a role with a boundary",
        &[("MetastoreType", "glue"), ("PermissionsBoundary", "arn:aws:iam::123456789012:policy/b")],
    ),
    (
        "Superset, metrics and alarms",
        &[
            ("LaunchSuperset", "yes"),
            ("EnableCloudWatchMetrics", "yes"),
            ("AlarmTopic", "arn:aws:sns:us-east-1:123456789012:pages"),
        ],
    ),
    (
        "no way out",
        &[("VpcEndpoints", "yes,yes,yes,yes,yes,yes,yes,yes,yes,yes"), ("RouteTables", "rtb-0123456789abcdef0")],
    ),
    (
        "workers with volumes under a key",
        &[
            ("WorkerMountVolume", "yes"),
            ("WorkerVolumeSize", "500"),
            ("WorkerVolumeType", "gp3"),
            ("WorkerVolumeIOPS", "4000"),
            ("VolumeKmsKey", "arn:aws:kms:us-east-1:123456789012:key/01234567-89ab-cdef-0123-456789abcdef"),
        ],
    ),
    (
        "open to others, over HTTPS",
        &[
            ("AllowExternalAccessOnHttp", "yes"),
            ("ExternalAccessCidrs", "198.51.100.0/24"),
            ("SelectedSubnetAutoAssignsPublicIp", "yes"),
            ("PrestoHttpsCertificateSecretArn", SECRET),
            ("CoordinatorReads", SECRET),
        ],
    ),
    (
        "scaling by the clock, on Spot Instances",
        &[
            ("AutoScalingMinimum", "0"),
            ("AutoScalingMaximum", "8"),
            ("AutoScalingIdleStop", "1800"),
            ("ScheduledWorkers1", "30 7 * * MON-FRI|Europe/Berlin|4"),
            ("OnDemandPercentage", "30"),
            ("SpotInstanceTypes", "r5.4xlarge,r5a.4xlarge,none,none,none"),
            ("ExchangeURI", "s3://analytics-data/exchange"),
        ],
    ),
    (
        "catalogs in another account and region, tags and a path",
        &[
            ("CatalogsUseGlue", "yes"),
            ("GlueRegions", "eu-west-3"),
            ("CoordinatorReads", "arn:aws:iam::210987654321:role/lake-readers"),
            ("WorkerReads", "arn:aws:iam::210987654321:role/lake-readers"),
            ("WorkerLaunchTags", r#"{"team":"data"}"#),
            ("RolePath", "/analytics/"),
        ],
    ),
    (
        "a name, a login and a query log",
        &[
            ("DnsName", "trino.corp.example"),
            ("HostedZoneId", "Z0123456789ABCDEFGHIJ"),
            ("CertificateArn", "arn:aws:acm:us-east-1:123456789012:certificate/01234567-89ab-cdef-0123-456789abcdef"),
            ("PasswordUsers", "ada"),
            ("QueryLogDays", "30"),
        ],
    ),
    (
        "another store, sessions and a key pair",
        &[
            ("S3Endpoint", "https://store.example.com"),
            ("S3AccessKey", "key"),
            ("S3SecretKey", "secret"),
            ("SessionManager", "yes"),
            ("KeyName", "ops"),
        ],
    ),
];

/// A template without parameters. Only the condition on the partition can be left.
struct Plain {
    parameters: Json,
    given: BTreeMap<String, String>,
}

impl Plain {
    fn template(values: &[(&str, &str)]) -> Result<Json> {
        let given = PLACE.iter().chain(values).map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect();
        let mut template = template::tree().clone();
        let plain = Self { parameters: template["Parameters"].take(), given };
        for section in ["Resources", "Outputs"] {
            let members = template[section].as_object_mut().context("a section is a mapping")?;
            members.retain(|_, member| {
                let condition = member.as_object_mut().and_then(|member| member.remove("Condition"));
                condition.is_none_or(|name| plain.holds(&name))
            });
            template[section] = plain.written_out(&template[section]);
        }
        let members = template.as_object_mut().context("a template is a mapping")?;
        members.retain(|name, _| ["Mappings", "Resources", "Outputs"].contains(&name.as_str()));
        Ok(template)
    }

    /// Evaluates a condition outside of China.
    fn holds(&self, name: &Json) -> bool {
        let text = |node: &Json| Some(template::scalar_text(&self.written_out(node)));
        Conditions { template: template::tree(), text: &text }.named(name.as_str().unwrap_or_default()) == Some(true)
    }

    /// Returns the typed value of a parameter, or `None` if `name` is not a parameter.
    fn parameter(&self, name: &str) -> Option<Json> {
        let declared = self.parameters.get(name)?;
        let default = || declared["Default"].as_str().map_or_else(|| declared["Default"].to_string(), str::to_owned);
        let text = self.given.get(name).cloned().unwrap_or_else(default);
        Some(match declared["Type"].as_str().unwrap_or_default() {
            "Number" => text.parse::<i64>().map_or_else(|_| json!(text), |number| json!(number)),
            kind if kind.contains("List") => text.split(',').collect(),
            _ => json!(text),
        })
    }

    fn written_out(&self, node: &Json) -> Json {
        let is_set = |value: &Json| value["Ref"] != "AWS::NoValue";
        match node {
            Json::Array(items) => items.iter().map(|item| self.written_out(item)).filter(is_set).collect(),
            Json::Object(_) if node["Fn::If"].is_array() => {
                self.written_out(&node["Fn::If"][if self.holds(&node["Fn::If"][0]) { 1 } else { 2 }])
            }
            Json::Object(members) => {
                let members = members.iter().map(|(name, member)| (name.clone(), self.written_out(member)));
                let members = serde_json::Map::from_iter(members.filter(|(_, member)| is_set(member)));
                let function = members.iter().next().filter(|_| members.len() == 1);
                function.and_then(|(name, argument)| self.call(name, argument)).unwrap_or(Json::Object(members))
            }
            other => other.clone(),
        }
    }

    /// Evaluates an intrinsic function, if that is possible without AWS.
    fn call(&self, name: &str, argument: &Json) -> Option<Json> {
        let text = |node: &Json| match node {
            Json::String(text) => Some(text.clone()),
            Json::Number(number) => Some(number.to_string()),
            _ => None,
        };
        match (name, argument.as_array().map(Vec::as_slice)) {
            ("Ref", _) => self.parameter(argument.as_str()?),
            ("Fn::Select", Some([at, Json::Array(items)])) => items.get(text(at)?.parse::<usize>().ok()?).cloned(),
            ("Fn::Split", Some([by, whole])) => Some(text(whole)?.split(by.as_str()?).collect()),
            ("Fn::Join", Some([by, Json::Array(items)])) => {
                let parts: Option<Vec<_>> = items.iter().map(text).collect();
                Some(json!(parts?.join(by.as_str()?)))
            }
            ("Fn::Sub", parts) => {
                let written = parts.map_or(argument, |parts| &parts[0]).as_str()?;
                let mut own = parts.and_then(|parts| parts.get(1)?.as_object().cloned()).unwrap_or_default();
                let mut filled = written.to_owned();
                let parameters =
                    self.parameters.as_object()?.keys().filter_map(|name| Some((name, self.parameter(name)?)));
                let values: Vec<_> = parameters.chain(own.iter().map(|(name, value)| (name, value.clone()))).collect();
                for (name, value) in values.iter().filter_map(|(name, value)| Some((name, text(value)?))) {
                    filled = filled.replace(&format!("${{{name}}}"), &value);
                }
                own.retain(|name, _| filled.contains(&format!("${{{name}}}")));
                Some(match (own.is_empty(), filled.contains("${")) {
                    (true, false) => json!(filled),
                    (true, true) if filled == written && parts.is_none() => return None,
                    (true, true) => json!({ "Fn::Sub": filled }),
                    (false, _) => json!({ "Fn::Sub": [filled, own] }),
                })
            }
            _ => None,
        }
    }
}

fn judged() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut files = Vec::new();
    for (number, (_, values)) in CLUSTERS.iter().enumerate() {
        let file = folder.path().join(format!("{number}.json"));
        std::fs::write(&file, Plain::template(values)?.to_string())?;
        files.push(file);
    }
    // The text that the plugin uploads, with its conditions.
    let sent = folder.path().join("upload.json");
    std::fs::write(&sent, template::for_upload(&BTreeMap::new(), json!({}), Default::default()))?;
    files.push(sent);
    // Make sure that an invalid value is detected.
    let wrong = folder.path().join("wrong.json");
    std::fs::write(&wrong, Plain::template(&[("RootVolumeType", "gp7")])?.to_string())?;
    files.push(wrong);
    let findings = linters::cfn_lint(&files)?;
    let errors: Vec<_> = findings.iter().filter(|finding| finding.level == "Error").collect();
    let (wrong, rest): (Vec<_>, Vec<_>) = errors.into_iter().partition(|finding| finding.file.ends_with("wrong.json"));
    ensure!(
        wrong.iter().any(|finding| finding.message.contains("gp7")),
        "no fault is found in a wrong value: {wrong:?}"
    );
    let told = |finding: &&linters::Finding| {
        let number = finding.file.rsplit('/').next().and_then(|name| name.split('.').next()?.parse::<usize>().ok());
        let name = number.and_then(|number| CLUSTERS.get(number)).map_or("the request", |(name, _)| name);
        format!("{name}: {} {}: {}", finding.rule, finding.place, finding.message)
    };
    ensure!(rest.is_empty(), "cfn-lint finds errors:\n{}", rest.iter().map(told).collect::<Vec<_>>().join("\n"));
    Ok(())
}

#[test]
fn cfn_lint_finds_no_error_in_the_resources_of_typical_clusters() -> Result<()> {
    lint_if_due("cfn_lint_finds_no_error_in_the_resources_of_typical_clusters", judged)
}
