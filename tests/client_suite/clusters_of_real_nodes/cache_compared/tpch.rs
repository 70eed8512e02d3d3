//! All 22 queries of TPC-H on Iceberg tables: through the default cache, without a cache, and from local files. The
//! queries and their answers for the scale `tiny` are those of the jar `io.trino.tpch:tpch`. A measurement adds scale 1.

mod distinct;
mod released;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::node_packages::DEFAULT_RELEASE;
use serde_json::{Value, json};
use starburst_core::template::releases;
use starburst_tests::real::program::{CACHE_PERCENT, WORKERS};
use starburst_tests::real::query::query_as;
use starburst_tests::real::s3::Link;
use starburst_tests::real::unpacked::Unpacked;
use starburst_tests::real::{Cluster, Options};
use zip::ZipArchive;

use super::super::steps::{required_step, step};
use super::super::{is_measuring, on_real_nodes};
use super::cost::{self, Cost};
use super::rounds::shuffled;
use super::tables::{self, ON_NODES, S3};

const MEMORY: u64 = 14;
pub const TABLES: [&str; 8] = ["customer", "lineitem", "nation", "orders", "part", "partsupp", "region", "supplier"];
const LIMIT: Duration = Duration::from_secs(600);
const WARM_ROUNDS: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Way {
    Cached,
    /// The coordinator asks S3 for the lengths of the metadata files.
    CachedWithoutLengths,
    Plain,
    Local,
}

pub struct Query {
    pub number: usize,
    pub sql: String,
    /// The rows for the scale `tiny`, with `|` between the columns.
    answer: Vec<String>,
}

/// Where and how a query runs.
#[derive(Clone, Copy)]
pub struct Session<'a> {
    pub url: &'a str,
    pub catalog: &'a str,
    pub schema: &'a str,
    /// `NAME=VALUE`, or nothing.
    pub property: &'a str,
}

impl Session<'_> {
    fn run(&self, query: &Query) -> Result<Vec<Value>> {
        let values = [("User", "test"), ("Catalog", self.catalog), ("Schema", self.schema), ("Session", self.property)];
        let headers = values.map(|(name, value)| format!("-HX-Trino-{name}:{value}"));
        query_as(&headers.each_ref().map(String::as_str), self.url, &query.sql, LIMIT)
    }
}

#[test(slow)]
fn all_queries() -> Result<()> {
    on_real_nodes(MEMORY, |base| {
        let script = format!("{}echo s3.application-id=own >>embedded_lake.properties\n", tables::OTHER_CATALOGS);
        let program = super::program(base)?.script(base, &script)?.with("catalogs.gen.tpch", generator());
        let options = Options { usual_java: is_measuring(), engine_heap: 3000, ..Options::default() };
        let cluster = &Cluster::with(base, options, program.with(WORKERS, 2).with(CACHE_PERCENT, 20))?;
        cluster.act(real_clients::pulumi::UP)?;
        tables::create_local_folder(base)?;
        let queries = queries()?;
        step("answers", || check_answers(cluster, &queries));
        step("lengths", || check_lengths(cluster));
        if is_measuring() {
            required_step("tables", || create_tables(cluster, "sf1"));
            step("scale-1", || measure(cluster, &queries));
            step("distinct", || distinct::measure(cluster));
        }
        cluster.world.end().map(drop)
    })
}

/// Returns the catalog that generates the tables. Decimals make all sums exact, whatever the order of the rows.
pub fn generator() -> Value {
    json!({ "properties": { "tpch.column-naming": "STANDARD", "tpch.double-type-mapping": "DECIMAL" } })
}

pub fn queries() -> Result<Vec<Query>> {
    let unpacked = Unpacked::of_mirror()?;
    let plugin = unpacked.folder(&releases::file(DEFAULT_RELEASE)).context("Trino is unpacked")?.join("plugin/tpch");
    let jar = fs::read_dir(plugin)?.flatten().find(|file| file.file_name().to_string_lossy().starts_with("tpch-"));
    let mut jar = ZipArchive::new(File::open(jar.context("the plugin has the generator")?.path())?)?;
    let mut lines = |name: String| -> Result<Vec<String>> {
        let text = std::io::read_to_string(jar.by_name(&format!("io/trino/tpch/queries/{name}"))?)?;
        Ok(text.lines().filter(|line| !line.is_empty() && !line.starts_with("--")).map(str::to_owned).collect())
    };
    let query = |number| {
        let sql = lines(format!("q{number}.sql"))?.join("\n");
        // Query 15 first creates a view.
        let sql = match sql.strip_prefix("CREATE OR REPLACE VIEW revenue AS") {
            Some(rest) => format!("WITH revenue AS ({}", rest.replacen(';', ")", 1)),
            None => sql,
        };
        Ok(Query { number, sql: sql.replace(';', ""), answer: lines(format!("q{number}.result"))? })
    };
    (1..=22).map(query).collect()
}

/// Writes the tables of a scale to S3, and copies them to local files.
fn create_tables(cluster: &Cluster, scale: &str) -> Result<()> {
    cluster.world.s3.store().set_link(Link::default());
    let in_s3 = (scale.to_owned(), format!("s3://{BUCKET}/alluxio"), format!("gen.{scale}"));
    let local = (format!("local_{scale}"), format!("file://{ON_NODES}/local"), format!("plain_lake.{scale}"));
    for (schema, folder, source) in [in_s3, local] {
        cluster.query(&format!("CREATE SCHEMA plain_lake.{schema}"))?;
        for table in TABLES {
            let with = format!("WITH (location = '{folder}/{schema}/{table}')");
            cluster.query(&format!("CREATE TABLE plain_lake.{schema}.{table} {with} AS TABLE {source}.{table}"))?;
        }
    }
    cluster.world.s3.store().set_link(S3);
    Ok(())
}

fn run(cluster: &Cluster, scale: &str, way: Way, query: &Query) -> Result<(Vec<Value>, Cost)> {
    let (catalog, prefix) = match way {
        Way::Cached => ("lake", ""),
        Way::CachedWithoutLengths => ("embedded_lake", ""),
        Way::Plain => ("plain_lake", ""),
        Way::Local => ("plain_lake", "local_"),
    };
    let session = Session { url: &cluster.coordinator()?, catalog, schema: &format!("{prefix}{scale}"), property: "" };
    cost::of_call(cluster, || session.run(query))
}

fn check_answers(cluster: &Cluster, queries: &[Query]) -> Result<()> {
    create_tables(cluster, "tiny")?;
    for query in queries {
        // The first read fills the cache.
        for way in [Way::Cached, Way::Cached, Way::Plain, Way::Local] {
            let (rows, _) = run(cluster, "tiny", way, query)?;
            let is_right =
                rows.len() == query.answer.len() && rows.iter().zip(&query.answer).all(|(row, line)| is_row(row, line));
            ensure!(is_right, "query {}, {way:?}: {rows:?} is not {:?}", query.number, query.answer);
        }
    }
    Ok(())
}

/// A repeated query sends no request to S3, and still sees the next commit of another catalog.
fn check_lengths(cluster: &Cluster) -> Result<()> {
    let location = format!("s3://{BUCKET}/alluxio/lengths");
    cluster.query("CREATE SCHEMA plain_lake.lengths")?;
    cluster
        .query(&format!("CREATE TABLE plain_lake.lengths.numbers WITH (location = '{location}') AS SELECT 1 AS n"))?;
    let url = cluster.coordinator()?;
    let sum = |catalog: &str| cost::measure(cluster, &url, &format!("SELECT sum(n) FROM {catalog}.lengths.numbers"));
    for (catalog, requests) in [("lake", 0.0), ("embedded_lake", 2.0)] {
        sum(catalog)?;
        let (_, cost) = sum(catalog)?;
        ensure!(cost.requests == requests, "{catalog}: {cost:?}");
    }
    cluster.query("INSERT INTO plain_lake.lengths.numbers VALUES 2")?;
    let (rows, _) = sum("lake")?;
    ensure!(rows == [json!([3])], "{rows:?}");
    Ok(())
}

/// The published answers round some numbers to cents.
fn is_row(row: &Value, line: &str) -> bool {
    let is_cell = |(cell, expected): (&Value, &str)| {
        let text = cell.as_str().map_or_else(|| cell.to_string(), str::to_owned);
        match (text.parse::<f64>(), expected.parse::<f64>()) {
            (Ok(number), Ok(expected)) => (number - expected).abs() <= 0.01,
            _ => text.trim() == expected.trim(),
        }
    };
    let expected = Vec::from_iter(line.split_terminator('|'));
    row.as_array().is_some_and(|cells| cells.len() == expected.len() && cells.iter().zip(expected).all(is_cell))
}

/// The first round fills the cache, and warms up the JIT compilers.
fn measure(cluster: &Cluster, queries: &[Query]) -> Result<()> {
    println!("TPC-H at scale 1              seconds  CPU s  requests     MB  time / no cache  time / local files");
    for round in 0..=WARM_ROUNDS {
        let mut costs = BTreeMap::<Way, Cost>::new();
        let ways = vec![Way::Cached, Way::CachedWithoutLengths, Way::Plain, Way::Local];
        for query in queries {
            let mut answers = Vec::new();
            for way in shuffled((round, query.number), ways.clone()) {
                let (mut rows, cost) = run(cluster, "sf1", way, query)?;
                *costs.entry(way).or_default() += cost;
                // Rows with equal sort keys come in any order.
                rows.sort_by_key(Value::to_string);
                answers.push(rows);
            }
            ensure!(answers.iter().all(|rows| *rows == answers[0]), "the answers to query {} differ", query.number);
        }
        print(if round == 0 { "cold" } else { "warm" }, &costs);
    }
    Ok(())
}

fn print(round: &str, costs: &BTreeMap<Way, Cost>) {
    for (way, cost) in costs {
        println!(
            "{:29} {:7.1} {:6.1} {:9} {:6.0} {:16.2} {:19.2}",
            format!("{round}, {way:?}"),
            cost.seconds,
            cost.processor_seconds,
            cost.requests,
            cost.megabytes,
            cost.seconds / costs[&Way::Plain].seconds,
            cost.seconds / costs[&Way::Local].seconds,
        );
    }
}

/// Runs each query in two sessions. Returns the sums of the costs.
pub fn round_on_both(
    cluster: &Cluster,
    sessions: &[Session<'_>; 2],
    queries: &[Query],
    round: usize,
) -> Result<[Cost; 2]> {
    let mut sums = [Cost::default(); 2];
    for query in queries {
        let costs = cost::of_both(cluster, sessions, (round, query.number), |session| session.run(query));
        let [one, other] = costs.with_context(|| format!("query {}", query.number))?;
        sums[0] += one;
        sums[1] += other;
    }
    Ok(sums)
}
