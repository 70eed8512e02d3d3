//! The rows that a table must have and may have.

use std::collections::BTreeSet;

pub const SCHEMA: &str = "soak";
/// The Hive and the Iceberg table of each client. moto, which stands in for Glue, does not detect conflicting commits.
pub const TABLES: [[&str; 2]; 2] =
    [["files.soak.python_hive", "lake.soak.python_iceberg"], ["files.soak.jdbc_hive", "lake.soak.jdbc_iceberg"]];

/// Rows are numbered from 1. No number is inserted twice, even after an error.
#[derive(Debug, Default)]
pub struct Rows {
    /// The last number that a client has tried to insert.
    pub sent: u64,
    /// The rows that every later read must return.
    pub committed: BTreeSet<u64>,
}

impl Rows {
    /// Describes what is wrong with a read. `committed` is from before the read started.
    pub fn mistakes(&self, committed: &BTreeSet<u64>, read: &[u64]) -> Option<String> {
        let mut seen = BTreeSet::new();
        let repeated = Vec::from_iter(read.iter().copied().filter(|number| !seen.insert(*number)));
        let missing = Vec::from_iter(committed.difference(&seen));
        let unknown = Vec::from_iter(seen.iter().filter(|number| !(1..=self.sent).contains(number)));
        let is_right = repeated.is_empty() && missing.is_empty() && unknown.is_empty();
        (!is_right).then(|| format!("missing {missing:?}, repeated {repeated:?}, never inserted {unknown:?}"))
    }
}

#[test]
fn only_unacknowledged_rows_may_be_missing() {
    let rows = Rows { sent: 3, committed: [1, 3].into() };
    let mistakes = |read: &[u64]| rows.mistakes(&rows.committed, read);
    assert_eq!((mistakes(&[3, 1]), mistakes(&[1, 2, 3])), (None, None));
    assert_eq!(mistakes(&[1, 2]).as_deref(), Some("missing [3], repeated [], never inserted []"));
    assert_eq!(mistakes(&[1, 2, 2, 3]).as_deref(), Some("missing [], repeated [2], never inserted []"));
    assert_eq!(mistakes(&[0, 1, 3, 4]).as_deref(), Some("missing [], repeated [], never inserted [0, 4]"));
}
