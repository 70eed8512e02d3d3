//! Known bugs of the engines that lose, duplicate or expose data, reported when the inputs first become affected.
//! Source: Trino's release notes 477 to 484, and the issues that they name.

use std::ops::Range;

use starburst_schema::Role;
use starburst_schema::codes::input::{COMMITS_UNSAFE, TRINO_FAULT};
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::presto;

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
    IcebergRest,
    /// Iceberg, with fault-tolerant execution.
    IcebergRetries,
}

struct Bug {
    /// Ends at the release with the fix. Starts at 0 if the first affected release is unknown.
    releases: Range<u32>,
    affects: Affects,
    /// Issue number in trinodb/trino.
    issue: u32,
    effect: &'static str,
}

#[rustfmt::skip]
static BUGS: [Bug; 6] = [
    Bug { releases: 0..481, affects: Affects::Delta, issue: 28885, effect: "DELETE can remove the wrong rows from files that Spark wrote" },
    Bug { releases: 0..482, affects: Affects::Delta, issue: 29361, effect: "with deletion vectors, concurrent writes can delete live files" },
    Bug { releases: 0..484, affects: Affects::Delta, issue: 31252, effect: "with deletion vectors that another engine wrote, a checkpoint can lose rows" },
    Bug { releases: 0..480, affects: Affects::IcebergRest, issue: 28537, effect: "anyone who can view a query can read the catalog's credentials" },
    Bug { releases: 477..478, affects: Affects::IcebergRetries, issue: 26806, effect: "MERGE can write rows twice" },
    Bug { releases: 0..484, affects: Affects::IcebergRetries, issue: 31246, effect: "a write whose commit is repeated can add its rows twice" },
];

/// Warns once for each catalog, when it is new, or the release or fault-tolerant execution changes.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    glue_commits(case, found);
    let Some(release) = case.release() else { return };
    let is_other = case.plan.changes_engine || case.switches(&presto::EXCHANGE_URI);
    let had = |path: &Path| case.prior.is_some_and(|prior| !prior.inputs.at(path).is_null());
    for connector in connectors(case.inputs.written(&CATALOGS)).iter().filter(|one| is_other || !had(&one.path())) {
        let bugs: Vec<&Bug> = BUGS
            .iter()
            .filter(|bug| bug.releases.contains(&release) && bug.affects.matches(connector, case.inputs))
            .collect();
        let Some(fixed_in) = bugs.iter().map(|bug| bug.releases.end).max() else { continue };
        let each: Vec<String> =
            bugs.iter().map(|bug| format!("{} (trinodb/trino#{})", bug.effect, bug.issue)).collect();
        let message = Message::new(format!("in Trino {release}, {}", each.join("; ")));
        let instead =
            Message::new("if this affects you, set ").field(&presto::VERSION).text(format!(" = {fixed_in} or later"));
        found.warn_at(&TRINO_FAULT, connector.path(), message, instead);
    }
}

/// PrestoDB takes no lock in AWS Glue, and sends no `VersionId`. Source: its `GlueHiveMetastore` in 0.287 and 0.294.
/// Where nodes do not add it, warns of a new catalog, and whenever old and new coordinators run queries side by side.
fn glue_commits(case: &Case<'_>, found: &mut Violations) {
    if !case.engine.is_some_and(|engine| engine.is_prestodb()) {
        return;
    }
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
    let is_new = |path: &Path| {
        was_safe || case.plan.changes_engine || case.prior.is_none_or(|prior| prior.inputs.at(path).is_null())
    };
    let in_glue = Line::Property("iceberg.catalog.type".to_owned(), "glue".to_owned());
    for connector in connectors(case.inputs.written(&CATALOGS)) {
        if connector.lines("").contains(&in_glue) && (overlaps || is_new(&connector.path())) {
            let message =
                "if PrestoDB and another writer commit to an Iceberg table in AWS Glue at once, one commit can be lost";
            let instead = if overlaps {
                "pause writes during this update, in which an old and a new coordinator both run queries"
            } else {
                "give each table one writer, or use a Hive metastore"
            };
            found.warn_at(&COMMITS_UNSAFE, connector.path(), Message::new(message), Message::new(instead));
        }
    }
}

impl Affects {
    fn matches(self, connector: &Connector<'_>, inputs: &Inputs) -> bool {
        let lines = connector.lines("");
        let has = |name: &str, value: &str| lines.contains(&Line::Property(name.to_owned(), value.to_owned()));
        match self {
            Self::Delta => has("connector.name", "delta_lake"),
            Self::IcebergRest => has("iceberg.catalog.type", "rest"),
            Self::IcebergRetries => has("connector.name", "iceberg") && inputs.is_written(&presto::EXCHANGE_URI),
        }
    }
}
