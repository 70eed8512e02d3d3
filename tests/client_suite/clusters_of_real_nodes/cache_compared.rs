//! Cache benchmark: compares each mode with no cache and with local files, on the default Trino release. Results and
//! byte counts are asserted. Times are only printed; `measurements.md` has those of one machine.

pub mod cost;
pub mod rounds;
mod stock;
pub mod tables;
mod tpch;

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::program::WORKERS;
use starburst_tests::real::{Cluster, Options, Program};

use super::steps::{required_step, step};
use rounds::{Bench, Costs, ROUNDS, Run, Work};
use tables::{Tables, Way};

/// Four workers with full caches.
const MEMORY: u64 = 20;
/// Time until Alluxio's clients and Trino's coordinator have refreshed their lists of workers.
const NEW_WORKER_IS_KNOWN: Duration = Duration::from_secs(15);

fn program(base: &Path) -> Result<Program> {
    Program::readme()?
        .small_nodes()
        .metastore()
        .s3_endpoint()
        .with("catalogs", json!({ "lake": { "iceberg": {} }, "gen": { "tpch": {} } }))
        .script(base, tables::OTHER_CATALOGS)
}

#[test(slow)]
fn all_modes() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = program(base)?.with("alluxio.workerStorage.alluxioPercent", 50);
        let cluster = Cluster::with(base, Options { usual_java: true, ..Options::default() }, program)?;
        grow(&cluster, 1)?;
        let bench = Bench::new(&cluster, Tables::new(&cluster, base)?)?;
        step("one-worker", || check_bytes(&measure(&cluster, &bench, "one worker")?));
        required_step("scale-out", || grow(&cluster, 3));
        step("three-workers", || check_bytes(&measure(&cluster, &bench, "three workers")?));
        step("copies", || Way::CACHED.into_iter().try_for_each(|way| one_copy(&cluster, &bench, way)));
        step("fourth-worker", || still_cached_with_a_fourth_worker(&cluster, &bench));
        step("preloaded", || preloaded(&cluster, &bench));
        cluster.world.end().map(drop)
    })
}

fn resize(cluster: &Cluster, workers: u32) -> Result<()> {
    cluster.set(WORKERS, workers)?;
    cluster.act(UP)?;
    cluster.until_drained()
}

fn grow(cluster: &Cluster, workers: u32) -> Result<()> {
    resize(cluster, workers)?;
    if !super::is_measuring() {
        cost::limit_socket_buffers(cluster)?;
    }
    let location = format!("s3://{BUCKET}/{}", tables::THROUGH_ALLUXIO);
    cluster.on_workers("python3", &["-c", tables::ROUTE_TO_ALLUXIO, &location])?;
    std::thread::sleep(NEW_WORKER_IS_KNOWN);
    Ok(())
}

fn measure(cluster: &Cluster, bench: &Bench<'_>, title: &str) -> Result<Costs> {
    if super::is_measuring() {
        // Warms up the JIT compilers.
        bench.round(0, &mut Costs::new())?;
    }
    let mut costs = Costs::new();
    for number in 1..=super::rounds(ROUNDS) {
        bench.round(number, &mut costs)?;
        cluster.say(&format!("round {number}"));
    }
    rounds::print(title, &costs);
    Ok(costs)
}

/// Checks how many copies of a table the workers store after three reads.
fn one_copy(cluster: &Cluster, bench: &Bench<'_>, way: Way) -> Result<()> {
    let files = &bench.large;
    let table = way.table("hive", &bench.tables.with(files, "hive", way.parent())?);
    let marker = "/run/before-the-table";
    cluster.on_workers("touch", &[marker])?;
    for _ in 0..3 {
        bench.run(Work::Full, &rounds::read(Work::Full, &table))?;
    }
    let new_files = ["/mnt/ramdisk", "/mnt/embedded", "-type", "f", "-newer", marker, "-printf", "%s\n"];
    let sizes = cluster.on_workers("find", &new_files)?.concat();
    let copies = sizes.lines().filter_map(|size| size.parse::<f64>().ok()).sum::<f64>() / files.bytes() as f64;
    println!("measured: {way:?} has {copies:.2} copies on three workers");
    // Trino gives a split to another worker if the preferred one is busy.
    ensure!(copies <= if way == Way::Cluster { 1.05 } else { 1.5 }, "{way:?} has {copies} copies");
    Ok(())
}

/// Checks the part of a cached table that is not fetched again. Many files make chance matter less.
fn still_cached_with_a_fourth_worker(cluster: &Cluster, bench: &Bench<'_>) -> Result<()> {
    let create = |way: &Way| Ok(way.table("hive", &bench.tables.with(&bench.small, "hive", way.parent())?));
    let tables = Way::CACHED.iter().map(create).collect::<Result<Vec<_>>>()?;
    let read = |table: &String| bench.run(Work::Small, &rounds::read(Work::Small, table));
    let read_all = || tables.iter().map(read).collect::<Result<Vec<_>>>();
    let (cold, _) = (read_all()?, read_all()?);
    grow(cluster, 4)?;
    for ((way, cold), after) in Way::CACHED.into_iter().zip(cold).zip(read_all()?) {
        let kept = 1.0 - after.megabytes / cold.megabytes;
        println!("measured: {way:?} has {:.0} % still cached with a fourth worker", kept * 100.0);
        ensure!(kept >= if way == Way::Cluster { 0.95 } else { 0.6 }, "{way:?} has {kept} still cached");
    }
    Ok(())
}

/// Measures the first query of preloaded tables, and again after all workers were replaced. Each round has its own
/// tables, so they are smaller than the others.
fn preloaded(cluster: &Cluster, bench: &Bench<'_>) -> Result<()> {
    let mut tables = Vec::new();
    for _ in 0..super::rounds(ROUNDS) {
        for (work, format, files) in [(Work::Small, "hive", &bench.small), (Work::Full, "lake", &bench.large.times(1))]
        {
            tables.push((work, format, bench.tables.with(files, format, "alluxio/hot")?));
        }
    }
    cluster.set_preload(&["hot"])?;
    let url = cluster.coordinator()?;
    for (title, sizes) in [("preloaded", &[3][..]), ("preloaded on new workers", &[0, 3])] {
        sizes.iter().try_for_each(|workers| resize(cluster, *workers))?;
        cluster.until_preloaded()?;
        let mut costs = Costs::new();
        for (work, format, name) in &tables {
            let mut answers = Vec::new();
            for way in rounds::shuffled(name, [Way::Tiered, Way::Plain]) {
                let (rows, cost) = cost::measure(cluster, &url, &rounds::read(*work, &way.table(format, name)))?;
                let run = if way == Way::Plain { Run::Cold } else { Run::Preloaded };
                costs.entry((*work, *format, way, run)).or_default().push(cost);
                answers.push(rows);
            }
            ensure!(answers[0] == answers[1], "{name} gives {answers:?}");
        }
        rounds::print(title, &costs);
        check_bytes(&costs)?;
    }
    Ok(())
}

/// Compares the bytes that each statement transfers with and without the cache.
fn check_bytes(costs: &Costs) -> Result<()> {
    for ((work, format, way, run), all) in costs {
        let most = match (way, run, work) {
            (Way::Local, ..) => 0.0,
            (_, Run::Preloaded, _) => 0.05,
            (Way::Cluster, Run::Warm, _) => 0.02,
            (_, Run::Warm, _) => 0.3,
            (Way::Cluster, _, Work::Selective) => 12.0,
            (Way::Cluster, _, Work::Full) => 2.5,
            (_, _, Work::Selective) => 2.0,
            _ => 1.2,
        };
        let plain = cost::median(&costs[&(*work, *format, Way::Plain, Run::Cold)]);
        let ratio = cost::median(all).megabytes / plain.megabytes;
        ensure!(ratio <= most, "{work:?}, {format}, {way:?}, {run:?}: {ratio:.2} times the bytes of no cache");
    }
    Ok(())
}
