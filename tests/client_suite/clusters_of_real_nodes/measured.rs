//! Prints the figures for `docs/contributing/measurements.md`: boot times, the cost of writing a large table with and
//! without the cache, and the log volume of a thousand queries. No timing is asserted.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::query::{query, query_as};
use starburst_tests::real::table::{self, TABLE};
use starburst_tests::real::{Cluster, Mode, Options, Program};

use super::rounds;
use super::steps::step;

/// 2.2 GB as text.
const LINES: &str = "tpch.sf3.lineitem";
const QUERIES: usize = 1_000;
/// Query timeout, long enough for the large table.
const LIMIT: Duration = Duration::from_secs(20 * 60);

/// Prints the seconds from status `booting` to `ready`.
const BOOT: &str = r#"at() { date -d "$(sed -n "/status: $1/{s/ .*//p;q}" /opt/starburst/node.log)" +%s; }
echo $(($(at ready) - $(at booting)))"#;
/// Prints the peak memory of Alluxio's S3 interface, in MiB.
const PEAK: &str = r#"for process in /proc/[0-9]*; do
  ! tr '\0' ' ' <"$process/cmdline" 2>/dev/null | grep -q 'alluxio.proxy.Alluxio[P]roxy' ||
    awk '/VmHWM/ { print int($2 / 1024) }' "$process/status"
done"#;
/// Prints the size of the logs that are sent to the log group.
const LOGGED: &str = "cat /var/log/starburst/*.log | wc -c";

#[test(slow)]
fn boots_logs_and_large_tables() -> Result<()> {
    super::on_real_nodes(super::short::MEMORY + 4, |base| {
        let program = Program::readme()?.small_nodes().metastore().s3_endpoint().mode(Mode::Cluster).with(WORKERS, 2);
        let options = Options { usual_java: true, ..super::timed_boots() };
        // The uncached table is outside the root mount.
        let cluster = &Cluster::with(base, options, program.with("s3.dataBuckets", [seed::BUCKET]))?;
        table::fill(&cluster.world, 4, 1_000)?;
        cluster.up_and_query(2)?;
        for role in ["coordinator", "worker", "metastore"] {
            println!("measured: a {role} boots in {:?} s", on_each(cluster, role, BOOT)?);
        }
        step("logs", || table::register(cluster).and_then(|()| logs(cluster)));
        let folder = |path: &str| format!("s3://{}/{path}", seed::BUCKET);
        step("direct-write", || write(cluster, "past the cache", "past", &folder("past")));
        step("cached-write", || write(cluster, "through the cache", "cached", &folder("alluxio/cached")));
        cluster.down_without_drains()
    })
}

/// Runs a command on each node of a role, and parses each output as a number.
fn on_each(cluster: &Cluster, role: &str, command: &str) -> Result<Vec<u64>> {
    let output = cluster.nodes(role).into_iter().map(|id| cluster.world.on(&id, "bash", &["-c", command]));
    output.map(|output| output?.trim().parse().context("a number")).collect()
}

fn logs(cluster: &Cluster) -> Result<()> {
    let logged = || -> Result<u64> { Ok(on_each(cluster, "", LOGGED)?.iter().sum()) };
    let (coordinator, sql) = (cluster.coordinator()?, format!("SELECT sum(amount) FROM {TABLE}"));
    let (before, begun) = (logged()?, Instant::now());
    let queries = rounds(QUERIES);
    for _ in 0..queries {
        query(&coordinator, &sql, LIMIT).map_err(|error| cluster.with_logs(&error))?;
    }
    let seconds = begun.elapsed().as_secs();
    // Trino logs a query after its last response.
    std::thread::sleep(Duration::from_secs(2));
    let bytes = logged()? - before;
    ensure!(bytes > 0, "nothing was logged");
    println!("measured: {queries} queries log {} kB in {seconds} s", bytes / 1_000);
    Ok(())
}

/// Writes the large table to an S3 location.
fn write(cluster: &Cluster, how: &str, schema: &str, location: &str) -> Result<()> {
    cluster.query(&format!("CREATE SCHEMA hive.{schema} WITH (location = '{location}')"))?;
    let requests = || cluster.world.s3.store().counted(seed::BUCKET).requests;
    let (before, begun) = (requests(), Instant::now());
    // Compression would shrink it to a third.
    let who = ["-H", "X-Trino-User: test", "-H", "X-Trino-Session: hive.compression_codec=NONE"];
    let sql = format!("CREATE TABLE hive.{schema}.lines WITH (format = 'TEXTFILE') AS SELECT * FROM {LINES}");
    let written = query_as(&who, &cluster.coordinator()?, &sql, LIMIT).map_err(|error| cluster.with_logs(&error))?;
    let rows = cluster.query(&format!("SELECT count(*) FROM hive.{schema}.lines"))?;
    ensure!(written == rows, "written are {written:?}, and read {rows:?}");
    println!(
        "measured: written {how} in {:.0} s with {} requests to S3; the S3 interface of Alluxio took up to {:?} MiB",
        begun.elapsed().as_secs_f64(),
        requests() - before,
        on_each(cluster, "worker", PEAK)?
    );
    cluster.query(&format!("DROP TABLE hive.{schema}.lines"))?;
    Ok(())
}
