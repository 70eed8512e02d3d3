//! A test table that exists before the cluster does, in S3 under the root mount, as if another tool had written it.

use std::fmt::Write as _;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::json;

use super::RealWorld;
use super::cluster::Cluster;
use super::query::query_as;
use fake_aws::seed;

pub const TABLE: &str = "hive.sales.orders";
/// Key prefix of the table's files.
const PREFIX: &str = "alluxio/sales/orders";

/// Timeout for writing a table.
const WRITE: Duration = Duration::from_secs(300);
/// Rows of [`write_large`].
const LARGE: u32 = 150_000;

/// Measurements of one full table scan.
#[derive(Debug, Clone, Copy)]
pub struct Read {
    /// Bytes that S3 sent meanwhile.
    pub bytes: u64,
    /// Query duration.
    pub took: Duration,
}

/// Puts the files of the table where another tool would have written them: `files` of `lines` each.
pub fn fill(world: &RealWorld, files: u64, lines: u64) -> Result<()> {
    for file in 0..files {
        let mut text = String::new();
        for line in 0..lines {
            let amount = line % 1_000;
            // Hive's default separator. PrestoDB cannot set another one.
            writeln!(text, "{}\x01{amount}\x01{:0>80}", file * lines + line, line)?;
        }
        world.s3.store().put(seed::BUCKET, &format!("{PREFIX}/part-{file:05}.txt"), text.as_bytes())?;
    }
    Ok(())
}

/// Registers the table in the metastore at its existing location.
pub fn register(cluster: &Cluster) -> Result<()> {
    cluster.query("CREATE SCHEMA hive.sales")?;
    cluster.query(&format!(
        "CREATE TABLE {TABLE} (id BIGINT, amount BIGINT, note VARCHAR) WITH (format = 'TEXTFILE', \
         external_location = 's3://{}/{PREFIX}')",
        seed::BUCKET
    ))?;
    Ok(())
}

/// Creates a text table with one column, `a`, in an existing folder.
pub fn create(cluster: &Cluster, name: &str, bucket: &str, folder: &str) -> Result<()> {
    let with = format!("format = 'TEXTFILE', external_location = 's3://{bucket}/{folder}'");
    cluster.query(&format!("CREATE TABLE {name} (a BIGINT) WITH ({with})")).map(drop)
}

/// Writes 60 MB and reads it back. The AWS SDK uses multipart uploads for files over 16 MB.
pub fn write_large(cluster: &Cluster) -> Result<()> {
    write_file_over(cluster, 16 << 20, LARGE)
}

/// Writes `count` rows of 400 bytes and reads them back. Fails unless one file has more than `bytes`.
pub fn write_file_over(cluster: &Cluster, bytes: u64, count: u32) -> Result<()> {
    let folder = "alluxio/written";
    cluster.query(&format!("CREATE SCHEMA hive.written WITH (location = 's3://{}/{folder}')", seed::BUCKET))?;
    // Disable compression, which would shrink the data to almost nothing.
    let who = ["-H", "X-Trino-User: test", "-H", "X-Trino-Session: hive.compression_codec=NONE"];
    let sql = format!(
        "CREATE TABLE hive.written.notes WITH (format = 'TEXTFILE') AS \
         SELECT orderkey, rpad('', 400, 'x') AS note FROM tpch.sf1.orders LIMIT {count}"
    );
    query_as(&who, &cluster.coordinator()?, &sql, WRITE).map_err(|error| cluster.with_logs(&error))?;
    let rows = cluster.query("SELECT count(*), min(length(note)) FROM hive.written.notes")?;
    ensure!(rows == [json!([count, 400])], "unexpected table contents: {rows:?}");
    let largest = cluster.world.s3.store().sizes(seed::BUCKET, folder).into_iter().max().unwrap_or_default();
    ensure!(largest > bytes, "the largest file has {largest} bytes");
    Ok(())
}

/// Checks that Trino still reports the original `s3://` paths. Scans the whole table.
pub fn unaltered(cluster: &Cluster) -> Result<()> {
    let shown = cluster.query(&format!("SELECT DISTINCT \"$path\" FROM {TABLE}"))?;
    let unaltered = format!("s3://{}/{PREFIX}/", seed::BUCKET);
    ensure!(shown.iter().all(|row| row[0].as_str().is_some_and(|path| path.starts_with(&unaltered))), "{shown:?}");
    Ok(())
}

/// Scans and verifies the table. `files` and `lines` must match the call to [`fill`].
pub fn read(cluster: &Cluster, files: u64, lines: u64) -> Result<Read> {
    let sent = || cluster.world.s3.store().counted(seed::BUCKET).bytes;
    let (before, started) = (sent(), Instant::now());
    let rows = cluster.query(&format!("SELECT count(*), sum(amount), max(length(note)) FROM {TABLE}"))?;
    let took = started.elapsed();
    let expected = json!([files * lines, files * lines / 1_000 * 499_500, 80]);
    ensure!(rows == [expected], "unexpected table contents: {rows:?}");
    // Blocks are cached asynchronously, and their bytes count toward this read.
    std::thread::sleep(Duration::from_secs(5));
    Ok(Read { bytes: sent() - before, took })
}

/// Checks that the next query reads a file that another program has added.
pub fn new_file_is_read(cluster: &Cluster) -> Result<()> {
    let add = |number: u32| cluster.world.put(seed::BUCKET, &format!("alluxio/growing/{number}"), b"1\n");
    add(1)?;
    cluster.query("CREATE SCHEMA hive.growing")?;
    create(cluster, "hive.growing.ones", seed::BUCKET, "alluxio/growing")?;
    for count in 1..=2 {
        let rows = cluster.query("SELECT sum(a) FROM hive.growing.ones")?;
        ensure!(rows == [json!([count])], "{count} files give {rows:?}");
        add(count + 1)?;
    }
    Ok(())
}

/// Checks that a query fails with these words if S3 refuses to list its table.
pub fn denied_listing_fails(cluster: &Cluster, words: &str) -> Result<()> {
    let store = cluster.world.s3.store();
    store.put(seed::BUCKET, "alluxio/denied/", b"")?;
    cluster.query("CREATE SCHEMA hive.denied")?;
    create(cluster, "hive.denied.one", seed::BUCKET, "alluxio/denied")?;
    store.deny_listing("alluxio/denied/");
    store.put(seed::BUCKET, "alluxio/denied/file", b"1\n")?;
    let error = cluster.query("SELECT a FROM hive.denied.one").err().context("the table appears empty")?.to_string();
    ensure!(error.lines().next().is_some_and(|line| line.contains(words)), "{error}");
    Ok(())
}
