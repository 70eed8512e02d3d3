//! A Hive table of text files that are written outside Trino, and its expected query result.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use fake_aws::seed::BUCKET;
use serde_json::{Value, json};
use starburst_tests::real::cluster::Cluster;
use starburst_tests::real::query::query;

const LINE: u64 = 100;
/// Time for Alluxio's background fetches after a query.
const AFTERWARDS: Duration = Duration::from_secs(2);

pub fn bytes_of(lines: u64) -> u64 {
    lines * LINE
}

/// Trino's cache takes no Hive file that is younger.
pub fn until_old_enough() {
    std::thread::sleep(Duration::from_secs(3));
}

/// Returns the bytes that S3 sends for a step.
pub fn fetched_by(cluster: &Cluster, step: impl FnOnce() -> Result<()>) -> Result<u64> {
    let sent = || {
        std::thread::sleep(AFTERWARDS);
        cluster.world.s3.store().counted(BUCKET).bytes
    };
    let before = sent();
    step().map(|()| sent() - before)
}

pub struct Table<'a> {
    cluster: &'a Cluster,
    name: &'static str,
    lines: u64,
    /// The value of the `amount` column in each file.
    amounts: BTreeMap<u64, u64>,
}

impl<'a> Table<'a> {
    /// Creates an uncached table of identical files.
    pub fn new(cluster: &'a Cluster, name: &'static str, files: u64, lines: u64) -> Result<Self> {
        let mut table = Self { cluster, name, lines, amounts: BTreeMap::new() };
        let store = cluster.world.s3.store();
        let first = store.put(BUCKET, &table.key(0), table.text(1).as_bytes())?;
        for file in 0..files {
            store.insert_earlier(BUCKET, &table.key(file), first.clone());
            table.amounts.insert(file, 1);
        }
        cluster.query(&format!(
            "CREATE TABLE hive.web.{name} (id BIGINT, amount BIGINT, note VARCHAR) WITH (format = 'TEXTFILE', \
             textfile_field_separator = '|', external_location = 's3://{BUCKET}/alluxio/{name}')"
        ))?;
        Ok(table)
    }

    pub fn key(&self, file: u64) -> String {
        format!("alluxio/{}/{file}.txt", self.name)
    }

    /// Writes a file. All have the same length.
    pub fn write(&mut self, file: u64, amount: u64) -> Result<()> {
        self.amounts.insert(file, amount);
        self.cluster.world.s3.store().put(BUCKET, &self.key(file), self.text(amount).as_bytes()).map(drop)
    }

    pub fn delete(&mut self, file: u64) {
        self.amounts.remove(&file);
        self.cluster.world.s3.store().delete(BUCKET, &self.key(file));
    }

    fn text(&self, amount: u64) -> String {
        (0..self.lines).map(|id| format!("{id:08}|{amount:04}|{:085}\n", 0)).collect()
    }

    pub fn ask(&self, limit: Duration) -> Result<Vec<Value>> {
        let sql = format!("SELECT count(*), sum(id), sum(amount) FROM hive.web.{}", self.name);
        query(&self.cluster.coordinator()?, &sql, limit)
    }

    pub fn compare(&self, rows: &[Value]) -> Result<()> {
        let (files, amounts) = (self.amounts.len() as u64, self.amounts.values().sum::<u64>());
        let right = json!([files * self.lines, files * self.lines * (self.lines - 1) / 2, amounts * self.lines]);
        ensure!(rows == [right.clone()], "{} gives {rows:?}, and its files hold {right}", self.name);
        Ok(())
    }

    pub fn check(&self) -> Result<()> {
        self.compare(&self.ask(Duration::from_secs(600)).map_err(|error| self.cluster.with_logs(&error))?)
    }

    /// Checks that a further read takes nothing from S3.
    pub fn is_cached(&self) -> Result<()> {
        let fetched = fetched_by(self.cluster, || self.check())?;
        ensure!(fetched == 0, "another read of {} fetched {fetched} bytes", self.name);
        Ok(())
    }
}
