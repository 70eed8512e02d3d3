//! Known bugs of the engines that lose, duplicate or expose data, reported when the inputs first become affected.
//! Sources: the release notes of Trino 477 to 484 and of PrestoDB 0.289, 0.298 and 0.299, and the issues below.

use std::ops::Range;

use starburst_schema::Role;
use starburst_schema::codes::input::{COMMITS_UNSAFE, TRINO_FAULT};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{hive_metastore, presto};

use super::Case;
use crate::cluster::inputs::catalogs::Line;
use crate::cluster::inputs::connectors::{Connector, connectors};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::engine::current;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;
use crate::template::{Capability, Engine, Feature};

/// The kind of catalog that a bug affects.
#[derive(Clone, Copy)]
enum Affects {
    Delta,
    Iceberg,
    IcebergGlue,
    IcebergRest,
    /// Iceberg, with fault-tolerant execution.
    IcebergRetries,
}

struct Bug {
    /// Ends at the release with the fix, or at `u32::MAX`. Starts at 0 if the first affected release is unknown.
    releases: Range<u32>,
    affects: Affects,
    /// Number of the issue or pull request in the engine's repository.
    issue: u32,
    effect: &'static str,
}

#[rustfmt::skip]
static OF_TRINO: [Bug; 6] = [
    Bug { releases: 0..481, affects: Affects::Delta, issue: 28885, effect: "DELETE can remove the wrong rows from files that Spark wrote" },
    Bug { releases: 0..482, affects: Affects::Delta, issue: 29361, effect: "with deletion vectors, concurrent writes can delete live files" },
    Bug { releases: 0..484, affects: Affects::Delta, issue: 31252, effect: "with deletion vectors that another engine wrote, a checkpoint can lose rows" },
    Bug { releases: 0..480, affects: Affects::IcebergRest, issue: 28537, effect: "anyone who can view a query can read the catalog's credentials" },
    Bug { releases: 477..478, affects: Affects::IcebergRetries, issue: 26806, effect: "MERGE can write rows twice" },
    Bug { releases: 0..484, affects: Affects::IcebergRetries, issue: 31246, effect: "a write whose commit is repeated can add its rows twice" },
];

#[rustfmt::skip]
static OF_PRESTODB: [Bug; 2] = [
    Bug { releases: 289..u32::MAX, affects: Affects::Delta, issue: 27435, effect: "with deletion vectors, queries return deleted rows" },
    Bug { releases: 289..298, affects: Affects::Delta, issue: 27483, effect: "with column mapping, queries return NULL values, which 0.298 fixes" },
];

/// Warns once for each catalog, when it is new, or the release or fault-tolerant execution changes.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let Some(engine) = case.engine else { return };
    lost_commits(case, engine, found);
    let (known, repository): (&[Bug], &str) = match engine.trino_release() {
        Some(_) => (&OF_TRINO, "trinodb/trino"),
        None if engine.is_prestodb() => (&OF_PRESTODB, "prestodb/presto"),
        None => return,
    };
    let is_other = case.plan.changes_engine || case.switches(&presto::EXCHANGE_URI);
    let had = |path: &Path| case.prior.is_some_and(|prior| !prior.inputs.at(path).is_null());
    for connector in connectors(case.inputs.written(&CATALOGS)).iter().filter(|one| is_other || !had(&one.path())) {
        let bugs: Vec<&Bug> = known
            .iter()
            .filter(|bug| bug.releases.contains(&engine.release()) && bug.affects.matches(connector, case.inputs))
            .collect();
        let Some(fixed_in) = bugs.iter().map(|bug| bug.releases.end).max() else { continue };
        let each: Vec<String> = bugs.iter().map(|bug| format!("{} ({repository}#{})", bug.effect, bug.issue)).collect();
        let message = Message::new(format!("in {engine}, {}", each.join("; ")));
        let instead = if engine.is_prestodb() {
            Message::new("if this affects you, read these tables with Trino")
        } else {
            Message::new("if this affects you, set ").field(&presto::VERSION).text(format!(" = {fixed_in} or later"))
        };
        found.warn_at(&TRINO_FAULT, connector.path(), message, instead);
    }
}

/// PrestoDB takes no lock in AWS Glue, and sends no `VersionId`. Source: its `GlueHiveMetastore` in 0.287 and 0.294.
/// PrestoSQL takes no lock in any metastore. Source: its `HiveTableOperations` in 350.
/// Unless nodes prevent it, warns of a new catalog, and whenever old and new coordinators run queries side by side.
fn lost_commits(case: &Case<'_>, engine: Engine, found: &mut Violations) {
    let (affects, message, advice) = match engine.trino_release() {
        Some(_) => return,
        None if engine.is_prestodb() => (
            Affects::IcebergGlue,
            "if PrestoDB and another writer commit to an Iceberg table in AWS Glue at once, one commit can be lost",
            "give each table one writer, or use a Hive metastore",
        ),
        None => (
            Affects::Iceberg,
            "PrestoSQL takes no lock, so if two writes commit to an Iceberg table at once, one commit can be lost",
            "run one write to each table at a time, or use Trino",
        ),
    };
    let is_safe = |engine: Option<Engine>, version: u32| {
        Feature::ConditionalGlueCommits.is_in(version) && engine.is_some_and(|one| one.supports(Capability::GlueSdkV1))
    };
    let was_safe =
        case.prior.zip(case.plan.template.versions()).is_some_and(|(prior, (old, _))| is_safe(current(prior), old));
    let has_handover = case.plan.rolls.iter().any(|roll| roll.role == Role::Coordinator && roll.floor > 0);
    let overlaps = has_handover || case.plan.is_blue_green();
    if is_safe(case.engine, case.plan.template.next_version()) && (was_safe || !overlaps) {
        return;
    }
    let reported = case.prior.map(|prior| affects.catalogs(&prior.inputs)).unwrap_or_default();
    let instead = if overlaps {
        "pause writes during this update, in which an old and a new coordinator both run queries"
    } else {
        advice
    };
    for path in affects.catalogs(case.inputs) {
        if overlaps || was_safe || case.plan.changes_engine || !reported.contains(&path) {
            found.warn_at(&COMMITS_UNSAFE, path, Message::new(message), Message::new(instead));
        }
    }
}

impl Affects {
    fn catalogs(self, inputs: &Inputs) -> Vec<Path> {
        let all = connectors(inputs.written(&CATALOGS));
        all.iter().filter(|one| self.matches(one, inputs)).map(Connector::path).collect()
    }

    fn matches(self, connector: &Connector<'_>, inputs: &Inputs) -> bool {
        let lines = connector.lines(&inputs.text(&hive_metastore::TYPE).unwrap_or_default());
        // The last value of a property counts.
        let value = |name: &str| match lines.iter().rfind(|line| line.name() == Some(name)) {
            Some(Line::Property(_, value)) => value.to_lowercase(),
            _ => String::new(),
        };
        let (name, kind) = (value("connector.name"), value("iceberg.catalog.type"));
        match self {
            Self::Delta => name == "delta_lake" || name == "delta",
            Self::Iceberg => name == "iceberg",
            Self::IcebergGlue => match kind.as_str() {
                // PrestoDB's own terms. Its default type is `hive`.
                "" | "hive" => name == "iceberg" && value("hive.metastore") == "glue",
                other => other == "glue",
            },
            Self::IcebergRest => kind == "rest",
            Self::IcebergRetries => name == "iceberg" && inputs.is_written(&presto::EXCHANGE_URI),
        }
    }
}
