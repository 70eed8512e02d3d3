//! Finds catalogs that call an AWS service for which the nodes have no permissions. `catalog_permissions.rs` covers the
//! roles and regions that the stack does allow.
//!
//! Sources: Trino's page of each connector, and its class `SigV4AwsProperties`.

use std::collections::BTreeMap;

use starburst_schema::codes::input::CATALOG_NEEDS_PERMISSIONS;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{alluxio, ec2, presto, s3};
use starburst_schema::format::s3_parts;

use crate::cluster::inputs::catalog_permissions;
use crate::cluster::inputs::catalogs::{self, Line, TABLE_BUCKET};
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::properties::PropertyFile;
use crate::cluster::observe::shared_endpoints::service;
use crate::cluster::preflight::case::Case;
use crate::cluster::preflight::folders::catalog_files;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::ports::LocalEntry;

const GLUE: &str = "AWS Glue";
/// A property, a part of its value in lower case, and what the catalog then calls.
const CALLS: [(&str, &str, &str); 9] = [
    ("hive.metastore", "glue", GLUE),
    ("iceberg.catalog.type", "glue", GLUE),
    ("opensearch.security", "aws", "Amazon OpenSearch Service (es:ESHttp*)"),
    ("elasticsearch.security", "aws", "Amazon OpenSearch Service (es:ESHttp*)"),
    ("connector.name", "kinesis", "Amazon Kinesis (kinesis:GetRecords and others)"),
    ("connector.name", "dynamodb", "Amazon DynamoDB (dynamodb:Scan and others)"),
    ("connection-url", "jdbc:redshift:iam:", "Amazon Redshift (redshift:GetClusterCredentials)"),
    ("connection-url", "wrapperplugins=iam", "Amazon RDS (rds-db:connect)"),
    ("kafka.nodes", "amazonaws.com:9098", "Amazon MSK (kafka-cluster:Connect and others)"),
];

type Properties<'a> = BTreeMap<&'a str, &'a str>;

/// Checks the input `catalogs`.
pub fn of_inputs(case: &Case<'_>, found: &mut Violations) {
    let allowed = Allowed::of(case);
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        if connector.has_table_bucket() {
            endpoints(case, connector.path().key(TABLE_BUCKET), found);
            continue;
        }
        let lines = connector.lines("");
        let pairs = lines.iter().filter_map(|line| match line {
            Line::Property(name, value) | Line::Secret(name, value) => Some((name.as_str(), value.as_str())),
            _ => None,
        });
        for (what, instead) in allowed.problems(&pairs.collect(), true) {
            found.warn_at(
                &CATALOG_NEEDS_PERMISSIONS,
                connector.path(),
                Message::new(format!("the catalog {what}")),
                instead,
            );
        }
    }
}

/// Checks the catalogs of a folder. Both folders have the same ones, so only that of the coordinators counts.
pub fn of_folder(case: &Case<'_>, path: &Path, entries: &[LocalEntry], found: &mut Violations) {
    let allowed = Allowed::of(case);
    for (file, text) in catalog_files(entries).filter(|_| *path == Path::from(&presto::COORDINATOR_CONFIGURATION)) {
        for (what, instead) in allowed.problems(&PropertyFile::parse(&text).pairs().collect(), false) {
            found.warn_at(&CATALOG_NEEDS_PERMISSIONS, path.clone(), Message::new(format!("`{file}` {what}")), instead);
        }
    }
}

fn endpoints(case: &Case<'_>, path: Path, found: &mut Violations) {
    let facts = &case.read.facts;
    let lacks = |name: &&str| facts.endpoints.iter().flatten().all(|endpoint| service(endpoint) != *name);
    let missing: Vec<&str> = ["s3tables", "sts"].into_iter().filter(lacks).collect();
    if facts.has_internet_access(case.inputs) == Some(false) && !missing.is_empty() {
        let message = Message::new("the subnet has no internet access, so this catalog cannot reach S3 Tables");
        found.warn_at(
            &CATALOG_NEEDS_PERMISSIONS,
            path,
            message,
            Message::new(format!("add VPC endpoints for {}", missing.join(" and "))),
        );
    }
}

/// What the stack's roles allow.
struct Allowed {
    /// With the user's instance profile, the permissions are unknown.
    is_known: bool,
    glue: bool,
    /// `None` if the cluster has its own keys for S3.
    buckets: Option<Vec<String>>,
}

impl Allowed {
    fn of(case: &Case<'_>) -> Self {
        let inputs = case.inputs;
        let root = inputs.text(&alluxio::S3_ROOT_MOUNT).and_then(|uri| Some(s3_parts(&uri)?.0.to_owned()));
        let has_keys = inputs.is_written(&s3::ACCESS_KEY) || inputs.is_written(&s3::ACCESS_KEY_SECRET_ARN);
        Self {
            is_known: inputs.is_absent(&ec2::INSTANCE_PROFILE),
            glue: catalogs::nodes_use_glue(inputs),
            buckets: root.filter(|_| !has_keys).map(|root| [inputs.texts(&s3::DATA_BUCKETS), vec![root]].concat()),
        }
    }

    /// Returns what a catalog lacks, and the fix.
    fn problems(&self, all: &Properties<'_>, is_input: bool) -> Vec<(String, Message)> {
        let has = |name: &str, part: &str| all.get(name).is_some_and(|value| value.to_lowercase().contains(part));
        let has_keys = all.keys().any(|name| name.ends_with("access-key"));
        let has_role = all.keys().any(|name| name.ends_with(".iam-role"));
        let signs = has("iceberg.rest-catalog.security", "sigv4")
            || has("iceberg.rest-catalog.sigv4-enabled", "true")
            || [".amazonaws.com/iceberg", ".amazonaws.com.cn/iceberg"]
                .iter()
                .any(|end| has("iceberg.rest-catalog.uri", end));
        if signs && !has_keys && !has_role {
            let instead = Message::new("for S3 Tables, use ")
                .path(&Path::field(TABLE_BUCKET))
                .text(" of an Iceberg catalog; otherwise set s3.iam-role");
            return vec![(
                "needs a role with permissions for its REST endpoint: Trino cannot sign with the nodes' role"
                    .to_owned(),
                instead,
            )];
        }
        // Credentials for S3 do not apply to other services.
        let has_own_login = all
            .keys()
            .any(|name| !name.contains("s3.") && (name.ends_with("access-key") || name.ends_with(".iam-role")));
        if !self.is_known || has_keys && has_own_login {
            return Vec::new();
        }
        let own_role =
            || Message::new("give the nodes a role with that permission through ").field(&ec2::INSTANCE_PROFILE);
        let mut lacking = Vec::new();
        for (.., calls) in CALLS.iter().filter(|(name, part, _)| has(name, part) && !has_own_login) {
            match *calls {
                GLUE if self.glue => {}
                GLUE => lacking
                    .push((GLUE.to_owned(), Message::new("set `metastore` to `glue` in one of ").field(&CATALOGS))),
                other => lacking.push((other.to_owned(), own_role())),
            }
        }
        for (name, value) in all {
            if name.ends_with(".iam-role") && !(is_input && catalog_permissions::ROLES.contains(name)) {
                lacking.push((format!("the role in {name} (sts:AssumeRole)"), own_role()));
            } else if s3_parts(value).is_some_and(|(bucket, _)| !has_role && !has_keys && !self.has_bucket(bucket)) {
                lacking.push((format!("the bucket in {name}"), Message::new("add it to ").field(&s3::DATA_BUCKETS)));
            }
        }
        let describe =
            |(what, instead)| (format!("uses {what}, for which the roles of the nodes have no permission"), instead);
        lacking.into_iter().map(describe).collect()
    }

    fn has_bucket(&self, bucket: &str) -> bool {
        self.buckets.as_ref().is_none_or(|all| {
            all.iter().any(|name| name.strip_suffix('*').map_or(name == bucket, |start| bucket.starts_with(start)))
        })
    }
}
