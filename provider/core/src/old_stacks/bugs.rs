//! The bugs that a cluster keeps while it stays on an older version of the bundled template.

use std::ops::RangeInclusive;

use starburst_schema::DerivedParameter;
use starburst_schema::codes::input::TEMPLATE_BUGS;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{hive_metastore, presto, stack};

use super::features::Feature;
use crate::cluster::api::{Plan, Prior};
use crate::cluster::inputs::cache::CacheMode;
use crate::cluster::inputs::catalogs::Line;
use crate::cluster::inputs::connectors::connectors;
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Message, Violation};
use crate::path::Path;
use crate::ports::Stack;
use crate::stack::arn;
use crate::template::{Engine, VERSION, releases};

/// Bugs of released versions, each with the versions that have it.
const BUGS: [(RangeInclusive<u32>, &str); 21] = [
    (
        5..=5,
        "on a current image of Amazon Linux, whose HAProxy is 3.0.16 or later, coordinators reset every connection",
    ),
    (1..=3, "nodes run files from buckets unchecked"),
    (1..=3, "passwords in properties are readable"),
    (1..=3, "access rules can break draining"),
    (3..=3, "SQL users can read secrets while catalogs change"),
    (3..=3, "Delta tables can lose commits"),
    (
        1..=4,
        "a boot can fail on the order of Alluxio's jars, on a bucket in another region, or with CloudWatch metrics",
    ),
    (1..=4, "every node, Superset's too, reaches all ports of the others"),
    (1..=4, "new queries fail while a coordinator drains"),
    (4..=4, "tokens of other applications log in, and a user mapping in a folder is dropped"),
    (4..=4, "refused or removed access rules can leave all tables open"),
    (3..=5, "task retries reach S3 without TLS"),
    (1..=5, "a Glue catalog with a customer managed key is unreadable"),
    (5..=5, "a blue/green update can switch to nodes that fail every query"),
    (3..=5, "a catalog can keep its old database after a failed change"),
    (1..=5, "files written through Alluxio lose a catalog's encryption"),
    (1..=5, "changing the number of coordinators can stop the cluster"),
    (1..=5, "a full or damaged Alluxio journal keeps every new coordinator from booting"),
    (5..=5, "a read of a preloaded Hive table can fail while it is written"),
    (1..=5, "with a metastore node, a crash during a commit can lock an Iceberg table forever"),
    (5..=5, "PrestoDB reads Parquet columns by position and misreads Hive 3's buckets, which gives wrong results"),
];

/// Returns whether a bundled stack has [`Feature::Guards`], by a parameter that came with them. That saves a call.
#[must_use]
pub fn has_guards(stack: &Stack) -> bool {
    stack.parameters.contains_key(DerivedParameter::Drain.name())
}

/// Returns the wrong results and lost data that this cluster risks without guards. An unknown engine counts as Trino.
#[must_use]
pub fn wrong_answers(inputs: &Inputs, engine: Option<Engine>, mode: Option<CacheMode>) -> Vec<&'static str> {
    let engine = engine.unwrap_or(Engine::trino(releases::DEFAULT));
    let (is_trino, is_prestodb) = (engine.trino_release().is_some(), engine.is_prestodb());
    let is_unfixed = is_trino && engine.release() < releases::FIXED;
    let [hive, iceberg, delta] = ["hive", "iceberg", "delta"].map(|connector| may_have(inputs, connector));
    let all = [
        (
            is_unfixed && (hive || iceberg || delta),
            "caches confuse equal paths in different buckets, so a query can read or delete another table's files",
        ),
        (is_unfixed, "several count(DISTINCT), IN with a NULL, and some outer joins give wrong results"),
        (hive, "after DROP COLUMN or RENAME COLUMN, a Hive table can show NULL or another column's values"),
        (is_trino && iceberg, "a new Iceberg table can take another table's folder"),
        (is_unfixed && iceberg, "refreshing a materialized view can double its rows"),
        (
            is_unfixed && iceberg && inputs.is_written(&presto::EXCHANGE_URI),
            "a retried write to an Iceberg table can add its rows twice",
        ),
        (is_unfixed && delta, "a write to a Delta Lake table with deletion vectors can lose, keep or double rows"),
        (is_trino && delta, "a Delta Lake table that another program creates again keeps its old rows for a while"),
        (is_prestodb && hive, "other engines miss rows that PrestoDB inserts into a table with bucketing_version=2"),
        (is_prestodb && delta && engine.release() >= 289, "PrestoDB returns deleted rows of Delta Lake tables"),
        (
            is_prestodb
                && connectors(inputs.written(&CATALOGS)).iter().any(|one| {
                    one.pairs("properties")
                        .chain(one.pairs("secretProperties"))
                        .any(|(name, _)| name.starts_with("hive.s3."))
                }),
            "a catalog of PrestoDB can use the S3 credentials of another",
        ),
        (
            !is_trino && iceberg && !engine.gets_guard("GlueCommits"),
            "one of two concurrent commits to an Iceberg table can be lost",
        ),
        (
            mode == Some(CacheMode::Cluster) && (hive || iceberg),
            "in the cache mode `cluster`, a query can count a file twice, or mix two versions of it",
        ),
    ];
    all.into_iter().filter(|(applies, _)| *applies).map(|(_, bug)| bug).collect()
}

/// Returns whether a catalog may have a connector whose name starts with this. A folder is not read, so it may.
pub(super) fn may_have(inputs: &Inputs, connector: &str) -> bool {
    let names_it = |line: &Line| matches!(line, Line::Property(name, value) if name == "connector.name" && value.starts_with(connector));
    let catalogs = inputs.written(&CATALOGS);
    (connector == "hive" && !inputs.is(&hive_metastore::TYPE, "none"))
        || inputs.is_written(&presto::COORDINATOR_CONFIGURATION)
        || catalogs.is_unknown()
        || connectors(catalogs).iter().any(|one| one.generated_lines("").iter().any(names_it))
}

/// Warns that the stack stays on an older version, and lists the bugs that an upgrade fixes.
#[must_use]
pub fn warning(prior: &Prior, inputs: &Inputs, plan: &Plan) -> Option<Violation> {
    let version = plan.template.next_version();
    let of_version = BUGS.iter().filter(|(versions, _)| versions.contains(&version)).map(|(_, bug)| *bug);
    let mut bugs = Vec::from_iter(of_version);
    if !Feature::Guards.is_in(version) {
        bugs.extend(wrong_answers(inputs, plan.engine, plan.cache_mode));
    }
    if bugs.is_empty() {
        return None;
    }
    let message = Message::new(format!(
        "version {version} of the bundled template has bugs that version {VERSION} fixes: {}",
        bugs.join("; ")
    ));
    let instead = Message::new(match arn::provisioned_product(&prior.id) {
        Some(_) => "give the product in Service Catalog the current template".to_owned(),
        None => format!(
            "use `{VERSION}` to upgrade, which replaces the nodes; any change but the number of workers upgrades too"
        ),
    });
    Some(Violation::warning(&TEMPLATE_BUGS, Path::from(&stack::TEMPLATE_VERSION), message, instead))
}
