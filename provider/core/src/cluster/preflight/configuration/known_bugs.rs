//! Known bugs of the engines that lose, duplicate or expose data, reported when the inputs first become affected.
//! Sources: the release notes of Trino 477 to 484, and the issues below.

use std::ops::Range;

use starburst_schema::Role;
use starburst_schema::codes::input::{COMMITS_UNSAFE, TRINO_FAULT, WRONG_ANSWERS};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::{hive_metastore, presto};

use crate::cluster::inputs::catalogs::Line;
use crate::cluster::inputs::connectors::{Connector, connectors};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::inputs::engine::disables;
use crate::cluster::plan::engine::current;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::old_stacks::features::Feature;
use crate::path::Path;
use crate::template::Engine;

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
    /// Ends at the release with the fix. Starts at 0 if the first affected release is unknown.
    releases: Range<u32>,
    affects: Affects,
    /// Number of the issue or pull request in the engine's repository.
    issue: u32,
    effect: &'static str,
    /// The guard that avoids it in the releases that get the guard.
    guard: Option<&'static str>,
}

const DELETION_VECTORS: Option<&str> = Some("deletion-vectors");
const REPEATED_COMMITS: Option<&str> = Some("repeated-commits");
const ICEBERG_COMMITS: &str = "iceberg-commits";

#[rustfmt::skip]
static OF_TRINO: [Bug; 6] = [
    Bug { releases: 0..481, affects: Affects::Delta, issue: 28885, guard: None, effect: "DELETE can remove the wrong rows from files that Spark wrote" },
    Bug { releases: 0..482, affects: Affects::Delta, issue: 29361, guard: DELETION_VECTORS, effect: "with deletion vectors, concurrent writes can delete live files" },
    Bug { releases: 0..484, affects: Affects::Delta, issue: 31252, guard: DELETION_VECTORS, effect: "with deletion vectors that another engine wrote, a checkpoint can lose rows" },
    Bug { releases: 0..480, affects: Affects::IcebergRest, issue: 28537, guard: None, effect: "anyone who can view a query can read the catalog's credentials" },
    Bug { releases: 477..478, affects: Affects::IcebergRetries, issue: 26806, guard: None, effect: "MERGE can write rows twice" },
    Bug { releases: 0..484, affects: Affects::IcebergRetries, issue: 31246, guard: REPEATED_COMMITS, effect: "a write whose commit is repeated can add its rows twice" },
];

/// Refuses task retries that double rows. Warns of other bugs once for each catalog, when it is new, or the release,
/// fault-tolerant execution or the guards change.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let Some(engine) = case.engine else { return };
    lost_commits(case, engine, found);
    // `prestodb_catalogs.rs` refuses the catalogs with known bugs of PrestoDB.
    if engine.trino_release().is_none() {
        return;
    }
    let is_avoided =
        |bug: &Bug| bug.guard.is_some_and(|guard| engine.gets_guard(guard) && !disables(case.inputs, guard));
    let describe = |bugs: &[&Bug]| {
        let each = Vec::from_iter(bugs.iter().map(|bug| format!("{} (trinodb/trino#{})", bug.effect, bug.issue)));
        let fixed_in = bugs.iter().map(|bug| bug.releases.end).max()?;
        Some((Message::new(format!("in {engine}, {}", each.join("; "))), fixed_in))
    };
    let is_other =
        case.plan.changes_engine || case.switches(&presto::EXCHANGE_URI) || case.plan.touches(&presto::DISABLED_GUARDS);
    let had = |path: &Path| case.prior.is_some_and(|prior| !prior.inputs.at(path).is_null());
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        let (refused, warned): (Vec<&Bug>, Vec<&Bug>) = OF_TRINO
            .iter()
            .filter(|bug| bug.releases.contains(&engine.release()) && bug.affects.matches(&connector, case.inputs))
            .filter(|bug| !is_avoided(bug))
            .partition(|bug| matches!(bug.affects, Affects::IcebergRetries));
        if let Some((message, fixed_in)) = describe(&refused) {
            let mut instead = Message::new("remove ").field(&presto::EXCHANGE_URI);
            if let [Bug { guard: Some(guard), .. }] = refused.as_slice()
                && disables(case.inputs, guard)
            {
                instead = instead.text(format!(", take `{guard}` out of ")).field(&presto::DISABLED_GUARDS);
            }
            let instead = instead.text(format!(", or use Trino {fixed_in} or later"));
            found.error_at(&WRONG_ANSWERS, connector.path(), message, instead);
        }
        let Some((message, fixed_in)) = describe(&warned).filter(|_| is_other || !had(&connector.path())) else {
            continue;
        };
        let instead =
            Message::new("if this affects you, set ").field(&presto::VERSION).text(format!(" = {fixed_in} or later"));
        found.warn_at(&TRINO_FAULT, connector.path(), message, instead);
    }
}

/// What nodes do about two commits to one Iceberg table.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Commits {
    Unsafe,
    Conditional,
    Refused,
}

impl Commits {
    fn of(inputs: &Inputs, engine: Option<Engine>, version: u32) -> Self {
        let can_be_conditional = engine.is_some_and(|engine| engine.gets_guard("GlueCommits"));
        if disables(inputs, ICEBERG_COMMITS) || !Feature::ConditionalGlueCommits.is_in(version) {
            Self::Unsafe
        } else if can_be_conditional {
            Self::Conditional
        } else if Feature::Guards.is_in(version) {
            Self::Refused
        } else {
            Self::Unsafe
        }
    }
}

/// PrestoDB takes no lock in AWS Glue, and sends no `VersionId`. Source: its `GlueHiveMetastore` in 0.287 and 0.294.
/// PrestoSQL takes no lock in any metastore. Source: its `HiveTableOperations` in 350.
/// Warns once of a catalog that is unsafe or read-only, and whenever an unsafe coordinator runs beside another one.
fn lost_commits(case: &Case<'_>, engine: Engine, found: &mut Violations) {
    let (affects, problem, advice, to_write) = match engine.trino_release() {
        Some(_) => return,
        None if engine.is_prestodb() => (
            Affects::IcebergGlue,
            "if PrestoDB and another writer commit to an Iceberg table in AWS Glue at once, one commit can be lost",
            "give each table one writer, or use a Hive metastore",
            "PrestoDB 0.287 to 0.296 or a Hive metastore",
        ),
        None => (
            Affects::Iceberg,
            "PrestoSQL takes no lock, so if two writes commit to an Iceberg table at once, one commit can be lost",
            "run one write to each table at a time, or use Trino",
            "Trino",
        ),
    };
    let after = Commits::of(case.inputs, case.engine, case.plan.template.next_version());
    let versions = case.prior.zip(case.plan.template.versions());
    let before = versions.map_or(Commits::Unsafe, |(prior, (old, _))| Commits::of(&prior.inputs, current(prior), old));
    let has_handover = case.plan.rolls.iter().any(|roll| roll.role == Role::Coordinator && roll.floor > 0);
    let overlaps = (has_handover || case.plan.is_blue_green())
        && [before, after].contains(&Commits::Unsafe)
        && ![before, after].contains(&Commits::Refused);
    let (message, instead) = match after {
        _ if overlaps => (
            Message::new(problem),
            Message::new("pause writes during this update, in which an old and a new coordinator both run queries"),
        ),
        Commits::Conditional => return,
        Commits::Unsafe => (Message::new(problem), Message::new(advice)),
        Commits::Refused => (
            Message::new(format!("this catalog is read-only: {problem}")),
            Message::new(format!(
                "to write, use {to_write}, or give each table one writer and add `{ICEBERG_COMMITS}` to "
            ))
            .field(&presto::DISABLED_GUARDS),
        ),
    };
    let reported = case.prior.map(|prior| affects.catalogs(&prior.inputs)).unwrap_or_default();
    for path in affects.catalogs(case.inputs) {
        if overlaps || before != after || case.plan.changes_engine || !reported.contains(&path) {
            found.warn_at(&COMMITS_UNSAFE, path, message.clone(), instead.clone());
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
