//! Faults of Trino's releases that lose, repeat or expose data, told where the inputs first meet them.
//! Source: Trino's release notes 477 to 484, and the issues that they name.

use std::ops::Range;

use starburst_schema::codes::input::TRINO_FAULT;
use starburst_schema::fields::catalogs::CATALOGS;
use starburst_schema::fields::presto;

use super::Case;
use crate::cluster::inputs::catalogs::Line;
use crate::cluster::inputs::connectors::{Connector, connectors};
use crate::cluster::inputs::effective::Inputs;
use crate::cluster::plan::release;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;

/// What a catalog must be to meet a fault.
#[derive(Clone, Copy)]
enum Meets {
    Delta,
    IcebergRest,
    /// Iceberg, with fault-tolerant execution.
    IcebergRetries,
}

struct Fault {
    /// It ends with the release that mends it, and begins with 0 where the first one is not known.
    releases: Range<u32>,
    meets: Meets,
    /// Number in trinodb/trino.
    issue: u32,
    effect: &'static str,
}

#[rustfmt::skip]
static FAULTS: [Fault; 6] = [
    Fault { releases: 0..481, meets: Meets::Delta, issue: 28885, effect: "DELETE can remove the wrong rows from files that Spark wrote" },
    Fault { releases: 0..482, meets: Meets::Delta, issue: 29361, effect: "with deletion vectors, a write that meets another one can delete live files" },
    Fault { releases: 0..484, meets: Meets::Delta, issue: 31252, effect: "with deletion vectors that another engine wrote, a checkpoint can lose rows" },
    Fault { releases: 0..480, meets: Meets::IcebergRest, issue: 28537, effect: "whoever may see a query can read the catalog's credentials" },
    Fault { releases: 477..478, meets: Meets::IcebergRetries, issue: 26806, effect: "MERGE can write rows twice" },
    Fault { releases: 0..484, meets: Meets::IcebergRetries, issue: 31246, effect: "a write whose commit is repeated can add its rows twice" },
];

/// Warns once for each catalog, when it is new, or the release or fault-tolerant execution changes.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let Some(release) = case.release() else { return };
    let is_other = release::changes(case.prior, case.inputs) || case.switches(&presto::EXCHANGE_URI);
    let had = |path: &Path| case.prior.is_some_and(|prior| !prior.inputs.at(path).is_null());
    for connector in connectors(case.inputs.written(&CATALOGS)).iter().filter(|one| is_other || !had(&one.path())) {
        let met: Vec<&Fault> = FAULTS
            .iter()
            .filter(|fault| fault.releases.contains(&release) && fault.meets.holds(connector, case.inputs))
            .collect();
        let Some(mended) = met.iter().map(|fault| fault.releases.end).max() else { continue };
        let each: Vec<String> =
            met.iter().map(|fault| format!("{} (trinodb/trino#{})", fault.effect, fault.issue)).collect();
        let message = Message::new(format!("in Trino {release}, {}", each.join("; ")));
        let instead =
            Message::new("if this concerns you, write ").field(&presto::VERSION).text(format!(" = {mended} or later"));
        found.warn_at(&TRINO_FAULT, connector.path(), message, instead);
    }
}

impl Meets {
    fn holds(self, connector: &Connector<'_>, inputs: &Inputs) -> bool {
        let lines = connector.lines("");
        let has = |name: &str, value: &str| lines.contains(&Line::Property(name.to_owned(), value.to_owned()));
        match self {
            Self::Delta => has("connector.name", "delta_lake"),
            Self::IcebergRest => has("iceberg.catalog.type", "rest"),
            Self::IcebergRetries => has("connector.name", "iceberg") && inputs.is_written(&presto::EXCHANGE_URI),
        }
    }
}
