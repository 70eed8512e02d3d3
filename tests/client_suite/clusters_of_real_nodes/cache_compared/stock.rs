//! The default cluster against stock Trino, which runs beside it on the same nodes and reads the same tables. Both must
//! give the same answers. `--scenario` takes settings to try instead: those of `stock/server.py`, and `session:NAME=VALUE`.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use fake_aws::seed::{BUCKET, SECURITY_GROUP};
use real_clients::node_packages::DEFAULT_RELEASE;
use real_clients::python::Environment;
use real_clients::{command, pulumi::UP};
use serde_json::json;
use starburst_core::template::releases;
use starburst_tests::real::processes::{time_of_java, time_of_java_threads};
use starburst_tests::real::program::{CACHE_PERCENT, WORKERS};
use starburst_tests::real::query::query;
use starburst_tests::real::s3::Link;
use starburst_tests::real::unpacked::Unpacked;
use starburst_tests::real::{Cluster, Options, Wait};

use super::super::steps::step;
use super::super::{is_measuring, on_real_nodes, rounds};
use super::cost::{self, Cost};
use super::rounds::{Work, large_and_small, read};
use super::tables::{REMOTE, S3, Tables};
use super::tpch::{self, Session};

const MEMORY: u64 = 20;
const SESSION: &str = "session:";
const PORT: u16 = 8090;
const USERS: &str = "4";
const LIMIT: Duration = Duration::from_secs(600);
/// Rounds that only warm up the JIT compilers, and measured ones.
const FIRST_ROUNDS: usize = 5;
const ROUNDS: usize = 5;
const FIRST_TPCH_ROUNDS: usize = 4;
const TPCH_ROUNDS: usize = 3;
/// The names of Java's threads that compile, and of those that collect garbage.
const THREADS: [&[&str]; 2] = [&["C1 Compiler", "C2 Compiler"], &["GC Thread", "G1 ", "VM Thread"]];

/// The costs on the default cluster and on the other.
type Round = [Cost; 2];

struct Comparison<'a> {
    cluster: &'a Cluster,
    urls: [String; 2],
    /// The rounds of each row of the table.
    rows: BTreeMap<String, Vec<Round>>,
}

#[test(slow)]
fn queries_against_baseline() -> Result<()> {
    on_real_nodes(MEMORY, |base| {
        let program = super::program(base)?.with("catalogs.exact.tpch", tpch::generator());
        let program = program.with("network.securityGroupIds", [SECURITY_GROUP]);
        let options = Options { usual_java: is_measuring(), engine_heap: 2400, ..Options::default() };
        let cluster = &Cluster::with(base, options, program.with(WORKERS, 2).with(CACHE_PERCENT, 20))?;
        cluster.act(UP)?;
        cluster.world.open_port(PORT, "10.0.0.0/16")?;
        let tables = Tables::new(cluster, base)?;
        // One trial for each cluster: in a second one, the cluster's own Trino would be the warmer.
        let scenario = std::env::var("STARBURST_SCENARIO").unwrap_or_default();
        let trial = Vec::from_iter(scenario.split_whitespace().filter(|word| !word.starts_with(SESSION)));
        let urls = [cluster.coordinator()?, start_other(cluster, &trial)?];
        let mut comparison = Comparison { cluster, urls, rows: BTreeMap::new() };
        step("dashboard", || create_tables(cluster).and_then(|()| comparison.dashboard()));
        step("scans", || comparison.scans(&tables));
        step("tpch", || create_tables(cluster).and_then(|()| comparison.tpch()));
        let other = trial.join(" ");
        comparison.print(if trial.is_empty() { "stock Trino" } else { &other });
        for property in scenario.split_whitespace().filter_map(|word| word.strip_prefix(SESSION)) {
            create_tables(cluster)?;
            comparison.try_property(property)?;
            comparison.print(property);
        }
        cluster.world.end().map(drop)
    })
}

/// Writes TPC-H's tables to the schema `tpch`, and those of the dashboard to `shop`, where they have a partition for
/// each month.
fn create_tables(cluster: &Cluster) -> Result<()> {
    let scale = if is_measuring() { "sf1" } else { "tiny" };
    cluster.world.s3.store().set_link(Link::default());
    let create = |schema: &str, table: &str, with: &str, source: &str| {
        let with = format!("location = 's3://{BUCKET}/alluxio/{schema}/{table}'{with}");
        cluster.query(&format!("CREATE SCHEMA IF NOT EXISTS plain_lake.{schema}"))?;
        cluster.query(&format!(
            "CREATE TABLE IF NOT EXISTS plain_lake.{schema}.{table} WITH ({with}) AS TABLE {source}.{table}"
        ))
    };
    for table in tpch::TABLES {
        create("tpch", table, "", &format!("exact.{scale}"))?;
    }
    for (table, column) in [("customer", ""), ("nation", ""), ("orders", "o_orderdate"), ("lineitem", "l_shipdate")] {
        let with = if column.is_empty() { String::new() } else { format!(", partitioning = ARRAY['month({column})']") };
        create("shop", table, &with, "plain_lake.tpch")?;
    }
    cluster.world.s3.store().set_link(S3);
    Ok(())
}

/// Starts stock Trino, or else our own with more settings. Returns its URL once it has all workers.
fn start_other(cluster: &Cluster, settings: &[&str]) -> Result<String> {
    let unpacked = Unpacked::of_mirror()?;
    let stock =
        unpacked.folder(&releases::file(DEFAULT_RELEASE)).and_then(Path::to_str).context("Trino is unpacked")?;
    let archive = if settings.is_empty() { stock } else { "/opt/starburst/presto" };
    let coordinator = cluster.active()?;
    let address = cluster.world.interfaces().into_iter().find(|one| cluster.world.holder(one) == coordinator);
    let (address, port) = (address.context("the coordinator has a slot")?, PORT.to_string());
    let mut arguments = vec!["-c", include_str!("stock/server.py"), archive, &port, &address];
    arguments.extend(settings);
    let nodes = [cluster.nodes("coordinator"), cluster.nodes("worker")].concat();
    nodes.iter().try_for_each(|node| cluster.world.on(node, "python3", &arguments).map(drop))?;
    let (url, mut wait) = (format!("http://{address}:{PORT}"), Wait::new(&cluster.world));
    let count = "SELECT count(*) FROM system.runtime.nodes WHERE state = 'active'";
    while query(&url, count, LIMIT).ok() != Some(vec![json!([nodes.len()])]) {
        wait.pause("the other Trino does not start")?;
    }
    Ok(url)
}

/// Runs a round, and prints where Java has spent its time on both sides together.
fn profiled(name: &str, run: impl FnOnce() -> Result<Round>) -> Result<Round> {
    let (all, parts) = (time_of_java(), THREADS.map(time_of_java_threads));
    let round = run()?;
    let all = time_of_java().saturating_sub(all);
    let [compilers, collector] =
        [0, 1].map(|at| 100.0 * time_of_java_threads(THREADS[at]).saturating_sub(parts[at]).div_duration_f64(all));
    let [own, other] = round.map(|cost| cost.seconds);
    println!("{name}: {own:.1} s and {other:.1} s; JIT compilers {compilers:.0} %, collector {collector:.0} %");
    Ok(round)
}

impl Comparison<'_> {
    fn add(&mut self, row: &str, round: Round) {
        self.rows.entry(row.to_owned()).or_default().push(round);
    }

    fn dashboard(&mut self) -> Result<()> {
        let python = Environment::Browser.bin()?.join("python");
        let load = |url: &String| {
            let mut client = Command::new(&python);
            client.env_clear().args(["-c", include_str!("stock/dashboard.py"), url, USERS]);
            let printed = command::run(client.args(include_str!("stock/dashboard.sql").lines()), LIMIT)?.success()?;
            Ok(serde_json::from_str(&printed.stdout)?)
        };
        for number in 0..rounds(FIRST_ROUNDS) + rounds(ROUNDS) {
            let round = profiled("dashboard", || cost::of_both(self.cluster, &self.urls, (number, 0), load))?;
            if number >= rounds(FIRST_ROUNDS) {
                self.add("warm dashboard", round);
            }
        }
        Ok(())
    }

    /// Each round has new tables.
    fn scans(&mut self, tables: &Tables<'_>) -> Result<()> {
        let (large, small) = large_and_small(tables)?;
        let works = [("full scan", Work::Full), ("selective scan", Work::Selective), ("small files", Work::Small)];
        for number in 0..usize::from(is_measuring()) + rounds(ROUNDS) {
            for (at, (name, work)) in works.into_iter().enumerate() {
                for (catalog, format) in [("hive", "Hive"), ("lake", "Iceberg")] {
                    let table = tables.with(if work == Work::Small { &small } else { &large }, catalog, REMOTE)?;
                    let sql = read(work, &format!("{catalog}.bench.{table}"));
                    for run in ["cold", "warm"] {
                        let round =
                            cost::of_both(self.cluster, &self.urls, (number, at), |url| query(url, &sql, LIMIT))?;
                        if number > 0 || !is_measuring() {
                            self.add(&format!("{run} {name}, {format}"), round);
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// The JIT compilers warm up on a catalog without a cache, so that the first measured round finds the cache empty.
    fn tpch(&mut self) -> Result<()> {
        let queries = tpch::queries()?;
        let first = vec![("plain_lake", ""); usize::from(is_measuring()) * FIRST_TPCH_ROUNDS];
        let warm = vec![("lake", "warm TPC-H"); rounds(TPCH_ROUNDS)];
        for (number, (catalog, row)) in [first, vec![("lake", "cold TPC-H")], warm].concat().into_iter().enumerate() {
            let sessions = self.urls.each_ref().map(|url| Session { url, catalog, schema: "tpch", property: "" });
            let sum = profiled("TPC-H", || tpch::round_on_both(self.cluster, &sessions, &queries, number))?;
            if !row.is_empty() {
                self.add(row, sum);
            }
        }
        Ok(())
    }

    /// Both sides are the cluster's own Trino, so they are equally warm.
    fn try_property(&mut self, property: &str) -> Result<()> {
        let (queries, url) = (tpch::queries()?, &self.cluster.coordinator()?);
        let sessions = ["", property].map(|property| Session { url, catalog: "lake", schema: "tpch", property });
        for number in 0..rounds(TPCH_ROUNDS) {
            let sum = profiled("TPC-H", || tpch::round_on_both(self.cluster, &sessions, &queries, number))?;
            self.add("TPC-H", sum);
        }
        Ok(())
    }

    /// Prints the round with the median ratio, and the lowest and highest ratio. Then empties the table.
    fn print(&mut self, other: &str) {
        println!("against {other}\n{:30} seconds  other's  ratio               ratio of CPU time", "");
        let ratio = |round: &Round| round[0].seconds / round[1].seconds;
        for (row, mut rounds) in std::mem::take(&mut self.rows) {
            rounds.sort_by(|one, other| ratio(one).total_cmp(&ratio(other)));
            let [lowest, median, highest] = [0, rounds.len() / 2, rounds.len() - 1].map(|at| &rounds[at]);
            let ratios = format!("{:.2} [{:.2}, {:.2}]", ratio(median), ratio(lowest), ratio(highest));
            let [own, other] = median;
            let of_processor = own.processor_seconds / other.processor_seconds;
            println!("{row:30} {:7.2} {:8.2}  {ratios}   {of_processor:.2}", own.seconds, other.seconds);
        }
    }
}
