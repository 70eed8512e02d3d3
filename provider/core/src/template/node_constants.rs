//! Values that the plugin and the nodes must agree on. They are read from the node program's `constants.py` at compile
//! time, so a missing one is a compile error.

const SOURCE: &str = include_str!("../../../node/starburst_node/constants.py");

/// Tag with the progress of a node's boot or drain, at most 256 characters.
pub const STATUS_TAG: &str = string("STATUS_TAG");
/// Tag in which a coordinator reports its list of catalogs, and those that do not respond.
pub const CATALOGS_TAG: &str = string("CATALOGS_TAG");
/// Tag in which a coordinator reports its access settings, and those that it rejected.
pub const ACCESS_TAG: &str = string("ACCESS_TAG");
/// Tag in which the active coordinator reports the progress of `alluxio.preload`.
pub const PRELOAD_TAG: &str = string("PRELOAD_TAG");
/// Tag with the date on which a coordinator's certificate expires.
pub const EXPIRY_TAG: &str = string("EXPIRY_TAG");
/// Prefix and number of the tags with the last log lines of a failed boot, numbered from 0.
pub const LOG_TAGS: (&str, usize) = (string("LOG_TAG_PREFIX"), integer("LOG_TAG_COUNT") as usize);
/// The lifecycle hook that holds a terminating coordinator or worker until it has drained.
pub const DRAIN_HOOK: &str = string("DRAIN_HOOK");
/// The time in which a coordinator stops scheduling tasks on a draining worker.
pub const DRAIN_NOTICE_SECONDS: u64 = integer("DRAIN_NOTICE_SECONDS") as u64;
/// The longest warm-up of a worker that joins others.
pub const WARM_UP_SECONDS: u64 = integer("WARM_UP_SECONDS") as u64;
/// After a blue/green update, the names of the groups end with this and a number.
pub const GENERATION_SUFFIX: &str = string("GENERATION_SUFFIX");
/// The status of a new coordinator once no query needs the old generation.
pub const REMOVING_STATUS: &str = string("REMOVING_STATUS");
/// The status of a node that serves.
pub const READY_STATUS: &str = string("READY_STATUS");
/// The beginning of the status of a node that runs queries, but has a problem.
pub const DEGRADED_STATUS: &str = string("DEGRADED_STATUS");
/// The beginning of the status of a node whose boot failed.
pub const BOOT_FAILED_STATUS: &str = string("BOOT_FAILED_STATUS");
/// Precedes the instance in the status of a worker that fails because one of the first coordinators has.
pub const FAILED_COORDINATOR: &str = string("FAILED_COORDINATOR");
/// Prefixes of the properties with which a catalog of PrestoDB gets no cache, separated by spaces.
pub const OWN_S3_ACCESS: &str = string("OWN_S3_ACCESS");
/// The keywords that a check may start with, separated by a comma and a space.
pub const CHECK_KEYWORDS: &str = string("CHECK_KEYWORDS");
/// The user as whom a coordinator changes catalogs.
pub const NODE_USER: &str = string("NODE_USER");
/// Without a login, that user is this and 32 random hexadecimal digits.
pub const RANDOM_USER_PREFIX: &str = string("RANDOM_USER_PREFIX");
/// The user as whom a coordinator maintains tables.
pub const MAINTENANCE_USER: &str = string("MAINTENANCE_USER");
/// The longest time between two reports on the maintained tables.
pub const MAINTENANCE_REPORT_SECONDS: u64 = integer("MAINTENANCE_REPORT_SECONDS") as u64;
/// Trino's user for the requests of one node to another.
pub const INTERNAL_USER: &str = string("INTERNAL_USER");
/// The user of the stack's Superset.
pub const SUPERSET_USER: &str = string("SUPERSET_USER");
/// The Thrift port of a Hive metastore.
pub const METASTORE_PORT: i64 = integer("METASTORE_PORT");
/// The port of the Alluxio masters' journal.
pub const ALLUXIO_JOURNAL_PORT: i64 = integer("ALLUXIO_JOURNAL_PORT");
/// The RPC port of an Alluxio master.
pub const ALLUXIO_RPC_PORT: i64 = integer("ALLUXIO_RPC_PORT");
/// The port of Alluxio's S3 interface.
pub const CACHE_PORT: i64 = integer("CACHE_PORT");
/// The port that Prometheus scrapes.
pub const METRICS_PORT: i64 = integer("METRICS_PORT");
/// The first port of HAProxy. The nodes use all ports from here to [`CACHE_PORT`].
pub const PROXY_FIRST_PORT: i64 = integer("PROXY_FIRST_PORT");
/// The default number of queries that may wait in a queue.
pub const DEFAULT_MAX_QUEUED: i64 = integer("DEFAULT_MAX_QUEUED");
/// The number of secrets up to which coordinators read all of them in each poll.
pub const POLLED_SECRETS: usize = integer("POLLED_SECRETS") as usize;
/// The largest list or file of groups.
pub const MAX_LIST_BYTES: usize = integer("MAX_LIST_BYTES") as usize;
/// The smallest heap with which a node starts the query engine.
pub const MIN_HEAP_MIB: u64 = integer("MIN_HEAP_MIB") as u64;
/// The largest share of a node's memory for that heap.
pub const LARGEST_HEAP_PERCENT: u64 = integer("LARGEST_HEAP_PERCENT") as u64;
/// The default share of a worker's memory for the cache.
pub const DEFAULT_CACHE_PERCENT: u64 = integer("DEFAULT_CACHE_PERCENT") as u64;
/// The default share of a worker's disks for the cache.
pub const DEFAULT_DISK_PERCENT: u64 = integer("DEFAULT_DISK_PERCENT") as u64;
/// The same with `presto.spill`.
pub const SPILLING_DISK_PERCENT: u64 = integer("SPILLING_DISK_PERCENT") as u64;
/// Alluxio's default share of a tiered cache without preloaded folders.
pub const IDLE_ALLUXIO_PERCENT: u64 = integer("IDLE_ALLUXIO_PERCENT") as u64;
/// Alluxio's default share of a tiered cache with preloaded folders.
pub const PRELOAD_ALLUXIO_PERCENT: u64 = integer("PRELOAD_ALLUXIO_PERCENT") as u64;
/// The share of Alluxio's storage that preloaded folders may fill.
pub const PRELOAD_FILL_PERCENT: u64 = integer("PRELOAD_FILL_PERCENT") as u64;
/// The number of files above which a folder is not preloaded.
pub const MAX_PRELOAD_FILES: usize = integer("MAX_PRELOAD_FILES") as usize;
/// Hexadecimal digits of the digest that identifies a list or a secret.
pub const SHORT_DIGEST_LENGTH: usize = integer("SHORT_DIGEST_LENGTH") as usize;
/// Hexadecimal digits of the digest in an uploaded file's key.
pub const UPLOAD_DIGEST_LENGTH: usize = integer("UPLOAD_DIGEST_LENGTH") as usize;
/// The base URL of Trino's release archives.
pub const TRINO_DOWNLOADS: &str = string("TRINO_DOWNLOADS");
/// The base URL of PrestoDB's release archives.
pub const PRESTODB_DOWNLOADS: &str = string("PRESTODB_DOWNLOADS");
/// The archive of Python packages that Superset's node reads from a mirror. `docs/nodes.md` explains how to build it.
pub const SUPERSET_ARCHIVE: &str = string("SUPERSET_ARCHIVE");

const fn string(name: &str) -> &'static str {
    split_once(split_once(literal(name), b'"').1, b'"').0
}

const fn integer(name: &str) -> i64 {
    match i64::from_str_radix(literal(name), 10) {
        Ok(number) => number,
        Err(_) => panic!("the value in constants.py is not an integer"),
    }
}

/// Returns the right side of the line `NAME = VALUE`.
const fn literal(name: &str) -> &'static str {
    let mut rest = SOURCE;
    while !rest.is_empty() {
        let (line, after) = split_once(rest, b'\n');
        let (left, right) = split_once(line, b'=');
        // `==` on strings is not available at compile time.
        if left.trim_ascii().eq_ignore_ascii_case(name) {
            return right.trim_ascii();
        }
        rest = after;
    }
    panic!("constants.py lacks this name")
}

/// `str::split_once` for compile time. Without the separator, the second part is empty.
const fn split_once(text: &str, separator: u8) -> (&str, &str) {
    let mut at = 0;
    while at < text.len() {
        if text.as_bytes()[at] == separator {
            return (text.split_at(at).0, text.split_at(at + 1).1);
        }
        at += 1;
    }
    (text, "")
}

#[cfg(test)]
mod tests {
    /// Nodes of released template versions use these values, so they can never change.
    #[test]
    fn the_tags_and_digests_are_those_of_released_nodes() {
        let tags = [super::STATUS_TAG, super::CATALOGS_TAG, super::ACCESS_TAG];
        assert_eq!(tags, ["starburst:status", "starburst:catalogs", "starburst:access"]);
        assert_eq!(super::READY_STATUS, "ready");
        assert_eq!((super::SHORT_DIGEST_LENGTH, super::UPLOAD_DIGEST_LENGTH), (8, 32));
    }
}
