//! Measures the time, CPU time and S3 traffic of a statement.

use std::ops::AddAssign;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use fake_aws::seed::BUCKET;
use serde_json::Value;
use starburst_tests::real::cluster::Cluster;
use starburst_tests::real::processes::time_of_java;
use starburst_tests::real::query::query_as;

use super::rounds::shuffled;

const HIVE_CATALOGS: [&str; 4] = ["hive", "plain_hive", "cluster_hive", "embedded_hive"];
/// Hive's own GZIP would hide all other costs. By default it also reads one in twenty new files again, at random.
const HIVE_SESSION: [&str; 2] = ["compression_codec=SNAPPY", "parquet_optimized_writer_validation_percentage=0"];
const LIMIT: Duration = Duration::from_secs(300);
/// S3 counts as idle after this long without traffic.
const QUIET: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy, Default)]
pub struct Cost {
    pub seconds: f64,
    /// Summed over all Java processes.
    pub processor_seconds: f64,
    pub requests: f64,
    /// From and to S3.
    pub megabytes: f64,
}

impl AddAssign for Cost {
    fn add_assign(&mut self, other: Self) {
        self.seconds += other.seconds;
        self.processor_seconds += other.processor_seconds;
        self.requests += other.requests;
        self.megabytes += other.megabytes;
    }
}

/// Runs a statement in the benchmark's session, in which a write gives one file.
pub fn query(url: &str, sql: &str) -> Result<Vec<Value>> {
    let of_hive = HIVE_CATALOGS.map(|catalog| HIVE_SESSION.map(|property| format!("{catalog}.{property}"))).concat();
    let session = format!("X-Trino-Session: task_scale_writers_enabled=false,{}", of_hive.join(","));
    query_as(&["-H", "X-Presto-User: test", "-H", "X-Trino-User: test", "-H", &session], url, sql, LIMIT)
}

/// Measures a statement in the benchmark's session.
pub fn measure(cluster: &Cluster, url: &str, sql: &str) -> Result<(Vec<Value>, Cost)> {
    of_call(cluster, || query(url, sql))
}

/// Measures a call on two sides in shuffled order, and compares the answers.
pub fn of_both<Side>(
    cluster: &Cluster,
    sides: &[Side; 2],
    seed: (usize, usize),
    call: impl Fn(&Side) -> Result<Vec<Value>>,
) -> Result<[Cost; 2]> {
    let (mut costs, mut answers) = ([Cost::default(); 2], [Vec::new(), Vec::new()]);
    for side in shuffled(seed, [0, 1]) {
        (answers[side], costs[side]) = of_call(cluster, || call(&sides[side]))?;
        // Rows with equal sort keys come in any order.
        answers[side].sort_by_key(Value::to_string);
    }
    ensure!(answers[0] == answers[1] && !answers[0].is_empty(), "the answers are {answers:?}");
    Ok(costs)
}

/// Background fetches after the result count too, except in `seconds`.
pub fn of_call(cluster: &Cluster, call: impl FnOnce() -> Result<Vec<Value>>) -> Result<(Vec<Value>, Cost)> {
    let counted = || cluster.world.s3.store().counted(BUCKET);
    let (before, processor, begun) = (counted(), time_of_java(), Instant::now());
    let rows = call().map_err(|error| cluster.with_logs(&error))?;
    let seconds = begun.elapsed().as_secs_f64();
    let mut after = before;
    while after != counted() && begun.elapsed() < LIMIT {
        after = counted();
        std::thread::sleep(QUIET);
    }
    let cost = Cost {
        seconds,
        processor_seconds: time_of_java().saturating_sub(processor).as_secs_f64(),
        requests: (after.requests - before.requests) as f64,
        megabytes: (after.bytes + after.received - before.bytes - before.received) as f64 / 1e6,
    };
    Ok((rows, cost))
}

/// Alluxio requests a file up to its end, and disconnects after one block. Meanwhile S3 fills the socket buffers, so a
/// slow JVM costs megabytes more for each block. Small buffers make the bytes of a single round independent of that.
/// Both settings belong to network namespaces of the test.
pub fn limit_socket_buffers(cluster: &Cluster) -> Result<()> {
    const SIZES: &str = "4096 131072 262144";
    std::fs::write("/proc/sys/net/ipv4/tcp_wmem", SIZES)?;
    let script = format!("echo {SIZES} >/proc/sys/net/ipv4/tcp_rmem");
    cluster.on_workers("sh", &["-c", &script]).map(drop)
}

/// Returns the median of each figure.
pub fn median(costs: &[Cost]) -> Cost {
    let of = |figure: fn(&Cost) -> f64| {
        let mut all: Vec<f64> = costs.iter().map(figure).collect();
        all.sort_by(f64::total_cmp);
        all[all.len() / 2]
    };
    Cost {
        seconds: of(|cost| cost.seconds),
        processor_seconds: of(|cost| cost.processor_seconds),
        requests: of(|cost| cost.requests),
        megabytes: of(|cost| cost.megabytes),
    }
}
