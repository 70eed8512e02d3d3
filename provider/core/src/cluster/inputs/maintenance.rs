//! Accessors for the entries of `presto.maintenance`.

use starburst_schema::fields::maintenance::MAINTENANCE;
use starburst_schema::format::{Name, overlap, parse_tables};

use super::effective::Inputs;
use crate::path::Path;

/// One entry whose tables are known.
pub struct Entry<'a> {
    /// Its input path.
    pub path: Path,
    /// The tables as written.
    pub tables: &'a str,
    /// Catalog, schema and table.
    pub names: [Name; 3],
    /// The days after which snapshots expire.
    pub expire_days: Option<i64>,
    /// The days after which orphans are removed.
    pub orphan_days: Option<i64>,
}

impl Entry<'_> {
    /// Returns whether a table can match both.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        overlap(&self.names, &other.names)
    }
}

/// Returns whether an entry deletes snapshots or files.
#[must_use]
pub fn deletes(inputs: &Inputs) -> bool {
    entries(inputs).any(|entry| entry.expire_days.or(entry.orphan_days).is_some())
}

/// Returns the entries in their order.
pub fn entries(inputs: &Inputs) -> impl Iterator<Item = Entry<'_>> {
    inputs.written(&MAINTENANCE).as_list().into_iter().flatten().enumerate().filter_map(|(at, entry)| {
        let member = |key: &str| entry.at(&Path::field(key));
        let tables = member("tables").as_text()?;
        Some(Entry {
            path: Path::from(&MAINTENANCE).index(at),
            tables,
            names: parse_tables(tables)?,
            expire_days: member("expireSnapshotsAfterDays").as_integer(),
            orphan_days: member("removeOrphansAfterDays").as_integer(),
        })
    })
}
