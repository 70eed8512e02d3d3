//! The memory of this machine, and how many nodes with capped heaps fit into it. Sizes are MiB.

use starburst_core::template::{METASTORE, SUPERSET};

/// The simulator, moto and a client.
const BESIDE_NODES: u64 = 1024;

/// Returns the memory that programs can still use.
#[must_use]
pub fn available() -> u64 {
    let text = std::fs::read_to_string("/proc/meminfo").unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix("MemAvailable:")).unwrap_or_default();
    line.trim().trim_end_matches("kB").trim().parse::<u64>().unwrap_or_default() / 1024
}

/// Returns what a node of this group uses with the heaps of `image/small-heap`.
fn of_node(group: &str) -> u64 {
    if [METASTORE, SUPERSET].contains(&group) { 1024 } else { 3072 }
}

/// Returns a message if nodes of these groups, one for each entry, need more than `limit`.
#[must_use]
pub fn shortage(limit: u64, groups: &[&str]) -> Option<String> {
    let needed = BESIDE_NODES + groups.iter().copied().map(of_node).sum::<u64>();
    (needed > limit).then(|| {
        format!(
            "The sandbox has {} GiB of memory, and the cluster needs at least {} GiB. Use fewer workers or coordinators, and leave \
             room for the new nodes of an update",
            limit / 1024,
            needed.div_ceil(1024)
        )
    })
}
