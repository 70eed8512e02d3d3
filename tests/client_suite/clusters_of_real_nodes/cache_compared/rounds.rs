//! Rounds of the same statements through the cache, from S3 and from local files, in shuffled order.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher, Hash};

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use starburst_tests::real::cluster::Cluster;

use super::cost::{self, Cost};
use super::tables::{Files, LOCAL, REMOTE, THROUGH_ALLUXIO, Tables, Way};

/// The catalogs of Hive and Iceberg tables.
const FORMATS: [&str; 2] = ["hive", "lake"];

const ALL_COLUMNS: &str = "SELECT count(*), sum(orderkey), sum(partkey), sum(suppkey), sum(linenumber), sum(quantity), \
    sum(CAST(extendedprice AS BIGINT)), sum(CAST(discount * 100 AS BIGINT)), sum(CAST(tax * 100 AS BIGINT)), \
    sum(length(returnflag)), sum(length(linestatus)), sum(day(shipdate)), sum(day(commitdate)), sum(day(receiptdate)), \
    sum(length(shipinstruct)), sum(length(shipmode)), sum(length(comment)) FROM {}";
const ONE_MONTH: &str =
    "SELECT count(*), sum(quantity) FROM {} WHERE shipdate BETWEEN DATE '1995-03-01' AND DATE '1995-03-31'";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Work {
    Full,
    Selective,
    Small,
    Write,
}

/// Which read of a table this is. Without a cache, all count as cold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Run {
    Cold,
    Warm,
    /// The first query of a preloaded table.
    Preloaded,
}

pub type Costs = BTreeMap<(Work, &'static str, Way, Run), Vec<Cost>>;

pub const ROUNDS: usize = 5;
const LARGE_ROWS: u32 = 1_500_000;
const WRITTEN_ROWS: u32 = 500_000;

/// The tables that all rounds share, and the expected results.
pub struct Bench<'a> {
    cluster: &'a Cluster,
    url: String,
    pub tables: Tables<'a>,
    pub large: Files,
    pub small: Files,
    /// The table that write statements copy.
    source: String,
    local: BTreeMap<(Work, &'static str), String>,
    answers: BTreeMap<Work, Vec<Value>>,
}

impl<'a> Bench<'a> {
    pub fn new(cluster: &'a Cluster, tables: Tables<'a>) -> Result<Self> {
        let (large, small) = large_and_small(&tables)?;
        let source = Way::Local.table("hive", &tables.with(&tables.file_of(WRITTEN_ROWS)?, "hive", LOCAL)?);
        let (mut local, mut answers) = (BTreeMap::new(), BTreeMap::from([(Work::Write, vec![json!([WRITTEN_ROWS])])]));
        for (work, files) in [(Work::Full, &large), (Work::Selective, &large), (Work::Small, &small)] {
            for format in FORMATS {
                local
                    .insert((work, format), read(work, &Way::Local.table(format, &tables.with(files, format, LOCAL)?)));
            }
            answers.insert(work, cluster.query(&local[&(work, "hive")])?);
        }
        ensure!(answers[&Work::Full][0][0] == 3 * LARGE_ROWS && answers[&Work::Small][0][0] == 525_000, "{answers:?}");
        cluster.say(&format!("tables of {} and {} MB", large.bytes() / 1_000_000, small.bytes() / 1_000_000));
        Ok(Self { cluster, url: cluster.coordinator()?, tables, large, small, source, local, answers })
    }

    /// Runs each statement once in each way, and adds what it cost. The ways of a statement run next to each other, so
    /// that they meet the same load of the machine.
    pub fn round(&self, number: usize, costs: &mut Costs) -> Result<()> {
        let works = [Work::Full, Work::Selective, Work::Small, Work::Write];
        for (work, format) in shuffled(number, works.into_iter().flat_map(|work| FORMATS.map(|format| (work, format))))
        {
            let files = if work == Work::Small { &self.small } else { &self.large };
            let create = |parent| (work != Work::Write).then(|| self.tables.with(files, format, parent)).transpose();
            let tables = BTreeMap::from([(REMOTE, create(REMOTE)?), (THROUGH_ALLUXIO, create(THROUGH_ALLUXIO)?)]);
            for way in shuffled((number, work, format), Way::CACHED.into_iter().chain([Way::Plain, Way::Local])) {
                let (sql, runs): (String, &[Run]) = match (&tables[way.parent()], way) {
                    // A write to local files says nothing about a cache.
                    (None, Way::Local) => continue,
                    (None, _) => (self.tables.copy_of(&self.source, format, way), &[Run::Cold]),
                    (Some(_), Way::Local) => (self.local[&(work, format)].clone(), &[Run::Cold]),
                    (Some(name), Way::Plain) => (read(work, &way.table(format, name)), &[Run::Cold]),
                    (Some(name), _) => (read(work, &way.table(format, name)), &[Run::Cold, Run::Warm]),
                };
                for run in runs {
                    costs.entry((work, format, way, *run)).or_default().push(self.run(work, &sql)?);
                }
            }
        }
        Ok(())
    }

    /// Runs a statement and checks its answer.
    pub fn run(&self, work: Work, sql: &str) -> Result<Cost> {
        let (rows, cost) = cost::measure(self.cluster, &self.url, sql)?;
        ensure!(rows == self.answers[&work], "{sql} gives {rows:?}, and local files give {:?}", self.answers[&work]);
        Ok(cost)
    }
}

/// Returns the files of a table with three large ones, and of a table with many small ones.
pub fn large_and_small(tables: &Tables<'_>) -> Result<(Files, Files)> {
    Ok((tables.file_of(LARGE_ROWS)?.times(3), tables.file_of(3_500)?.times(150)))
}

/// Returns the items in an order that depends only on the seed.
pub fn shuffled<T: Hash>(seed: impl Hash, items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    items.sort_by_key(|item| BuildHasherDefault::<DefaultHasher>::default().hash_one((&seed, item)));
    items
}

/// Returns the query of a read workload.
pub fn read(work: Work, table: &str) -> String {
    if work == Work::Selective { ONE_MONTH } else { ALL_COLUMNS }.replace("{}", table)
}

/// Prints the medians. A ratio compares statements of the same round, and has its lowest and highest value in brackets.
pub fn print(title: &str, costs: &Costs) {
    println!("{title:34} seconds  CPU s  requests     MB  time / no cache     time / local files");
    for ((work, format, way, run), all) in costs {
        let against = |other| {
            let others = costs.get(&(*work, *format, other, Run::Cold)).filter(|_| other != *way)?;
            let mut ratios: Vec<f64> = all.iter().zip(others).map(|(one, other)| one.seconds / other.seconds).collect();
            ratios.sort_by(f64::total_cmp);
            Some(format!("{:.2} [{:.2}, {:.2}]", ratios[ratios.len() / 2], ratios.first()?, ratios.last()?))
        };
        let Cost { seconds, processor_seconds, requests, megabytes } = cost::median(all);
        println!(
            "{:34} {seconds:7.2} {processor_seconds:6.2} {requests:9} {megabytes:6.1}  {:19} {}",
            format!("{work:?} {format} {way:?} {run:?}"),
            against(Way::Plain).unwrap_or_default(),
            against(Way::Local).filter(|_| *run == Run::Warm).unwrap_or_default(),
        );
    }
}
