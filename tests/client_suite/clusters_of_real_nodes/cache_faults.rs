//! All cache modes return correct results while files change, space runs out and workers are lost. Uses Trino 476,
//! which has all three connectors for tables in S3.

mod files;
mod journal;
mod of_alluxio;
mod preloaded;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use fake_aws::state::AccountRegion;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::program::{CACHE_PERCENT, WORKERS};
use starburst_tests::real::{self, Cluster, Mode, Options, Program, Wait};

use super::catalogs::safety;
use super::steps::{required_step, step};
use files::Table;

/// A coordinator, two workers and a metastore.
const MEMORY: u64 = 9;
/// One percent of two workers with 8 GiB.
const CACHE_BYTES: u64 = 2 * 81 * (1 << 20);
/// These tests wait for the metrics of the cache, and for each change of the preloaded folders.
const TIMERS: &[&str] = &["watch.cache.PERIOD=15", "watch.preload.READ_SECONDS=5", "watch.preload.PUBLISH_SECONDS=15"];

#[test(slow)]
fn in_the_alluxio_cluster() -> Result<()> {
    never_wrong(Mode::Cluster, Mode::Embedded)
}

#[test(slow)]
fn inside_trino() -> Result<()> {
    never_wrong(Mode::Embedded, Mode::Cluster)
}

#[test(slow)]
fn in_two_tiers() -> Result<()> {
    never_wrong(Mode::Tiered, Mode::Cluster)
}

/// Returns a program with two workers whose cache has this share of their memory.
fn program(percent: u32) -> Result<Program> {
    Ok(Program::readme()?
        .release(476)
        .small_nodes()
        .metastore()
        .with(WORKERS, 2)
        .with(CACHE_PERCENT, percent)
        .with("catalogs", json!({}))
        .with("monitoring.cloudWatchMetrics", true))
}

fn with_iceberg_and_delta(program: Program) -> Program {
    let properties = json!({ "delta.enable-non-concurrent-writes": "true" });
    program.with("catalogs.lake.iceberg", json!({})).with("catalogs.events.delta.properties", properties)
}

fn never_wrong(mode: Mode, other: Mode) -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = &Cluster::with(base, Options { timers: TIMERS, ..Options::default() }, program(1)?.mode(mode))?;
        cluster.act(UP)?;
        servers_run(cluster, mode)?;
        cluster.query("CREATE SCHEMA hive.web")?;
        if mode != Mode::Cluster {
            until_workers_are_in_hash_ring(cluster)?;
        }
        required_step("changed-files", || changes_of_others_are_seen(cluster));
        step("metrics", || the_dashboard_has_its_numbers(cluster, mode));
        step("quick-overwrites", || each_overwrite_is_seen(cluster));
        required_step("new-catalogs", || catalogs_come(cluster, mode));
        step("delta-commits", || safety::delta_commits_stay(cluster));
        if mode == Mode::Cluster {
            step("ranges", || of_alluxio::ranges_leave_no_connection_open(cluster));
            step("hanging-proxy", || of_alluxio::a_hanging_interface_is_restarted(cluster));
        }
        step("full-cache", || room_runs_out(cluster));
        let table = Table::new(cluster, "of_two_workers", 12, 20_000)?;
        step("lost-worker", || a_worker_is_lost(cluster, &table));
        required_step("other-mode", || switch(cluster, other).and_then(|()| table.check()));
        if other == Mode::Cluster {
            step("preload", || preloaded::first_query_needs_no_s3(cluster));
        }
        cluster.world.end().map(drop)
    })
}

/// Waits for the old nodes that still run. The lost one stays in its group until its lifecycle hook times out.
fn switch(cluster: &Cluster, mode: Mode) -> Result<()> {
    let (old, mut wait) = ([cluster.nodes("coordinator"), cluster.nodes("worker")].concat(), Wait::new(&cluster.world));
    cluster.set_program(program(1)?.mode(mode).with(WORKERS, 1))?;
    cluster.act(UP)?;
    while cluster.nodes("").iter().any(|node| old.contains(node)) {
        wait.pause("nodes of the old mode do not leave")?;
    }
    servers_run(cluster, mode)
}

fn servers_run(cluster: &Cluster, mode: Mode) -> Result<()> {
    for node in [cluster.nodes("coordinator"), cluster.nodes("worker")].concat() {
        let commands = cluster.world.on(&node, "bash", &["-c", "cat /proc/[0-9]*/cmdline 2>/dev/null; true"])?;
        ensure!(commands.contains("AlluxioProxy") == (mode != Mode::Embedded), "{mode:?}, and {node} runs {commands}");
    }
    Ok(())
}

/// Trino assigns files to a new worker up to ten seconds after it is ready. Those that move are fetched again.
fn until_workers_are_in_hash_ring(cluster: &Cluster) -> Result<()> {
    let coordinator = cluster.nodes("coordinator").pop().context("a coordinator")?;
    let mut wait = Wait::new(&cluster.world);
    for worker in cluster.nodes("worker") {
        let added = format!("hash_ring.*{worker}.* added");
        while cluster.world.on(&coordinator, "grep", &["-q", &added, "/var/log/starburst/presto.log"]).is_err() {
            wait.pause(&format!("Trino does not add {worker} to its hash ring"))?;
        }
    }
    Ok(())
}

fn changes_of_others_are_seen(cluster: &Cluster) -> Result<()> {
    let mut table = Table::new(cluster, "changing", 3, 20_000)?;
    table.check()?;
    table.is_cached()?;
    table.write(0, 7)?;
    table.write(3, 11)?;
    table.delete(1);
    files::until_old_enough();
    table.check()?;
    cluster.say("an overwritten, an added and a deleted file are seen");
    Ok(())
}

/// S3 gives times in seconds, so some of these versions have the same size and time.
fn each_overwrite_is_seen(cluster: &Cluster) -> Result<()> {
    let mut table = Table::new(cluster, "overwritten", 1, 100)?;
    (2..30).try_for_each(|amount| table.write(0, amount).and_then(|()| table.check()))
}

fn the_dashboard_has_its_numbers(cluster: &Cluster, mode: Mode) -> Result<()> {
    let place = AccountRegion { account: fake_aws::ACCOUNT.to_owned(), region: real::world::REGION.to_owned() };
    // Each metric exists twice: by role, and by group.
    let sum = |name: &str| -> f64 {
        cluster.world.simulator.with(|state| {
            let all = state.region(&place).metrics.data.iter().filter(|(metric, _)| metric.name == name);
            let by_role = all.filter(|(metric, _)| metric.dimensions.iter().any(|(key, _)| key == "Role"));
            by_role.flat_map(|(_, data)| data).map(|datum| datum.value).sum()
        })
    };
    // Nine reads were of five different files. Of a text file that Trino finds in its cache, it counts only a part.
    let file = files::bytes_of(20_000) as f64;
    let least_hit = if mode == Mode::Cluster { 4.0 * file } else { 1.0 };
    let minutes = || cluster.world.simulator.now().0 / 60_000;
    let (begun, mut wait) = (minutes(), Wait::new(&cluster.world));
    while (sum("CacheHitBytes") < least_hit || sum("CacheFetchedBytes") < 5.0 * file) && minutes() < begun + 3 {
        wait.pause("the metrics of the cache do not come")?;
    }
    let (hit, fetched, used) = (sum("CacheHitBytes"), sum("CacheFetchedBytes"), sum("CacheUsedBytes"));
    let summary = format!("metrics: {hit} bytes hit, {fetched} fetched, {used} used; a file has {file}");
    cluster.say(&summary);
    ensure!((least_hit..=4.0 * file).contains(&hit) && fetched == 5.0 * file && used >= 3.0 * file, "{summary}");
    Ok(())
}

fn catalogs_come(cluster: &Cluster, mode: Mode) -> Result<()> {
    let nodes = cluster.nodes("");
    cluster.set_program(with_iceberg_and_delta(cluster.program()))?;
    let output = cluster.command(UP, &mut |_| {})?.text();
    ensure!(
        output.contains("all catalogs are available") && cluster.nodes("") == nodes,
        "{output}\n{}",
        cluster.world.logs()
    );
    let rows = "SELECT x AS id, CAST(uuid() AS VARCHAR) AS note FROM UNNEST(sequence(1, 10000)) AS t(x)";
    for catalog in ["lake", "events"] {
        let table = format!("{catalog}.web.in_{catalog}");
        cluster
            .query(&format!("CREATE TABLE {table} WITH (location = 's3://{BUCKET}/alluxio/{catalog}') AS {rows}"))?;
        let read = || cluster.query(&format!("SELECT sum(id), max(length(note)) FROM {table}"));
        let check = || read().and_then(|rows| (rows == [json!([50_005_000, 36])]).then_some(()).context("other rows"));
        check()?;
        let fetched = files::fetched_by(cluster, check)?;
        let is_cached = catalog == "lake" || mode != Mode::Cluster;
        ensure!((fetched < 50_000) == is_cached, "the second read of {table} fetched {fetched} bytes");
    }
    // The files of its log get the same names again.
    cluster.query("DROP TABLE events.web.in_events")?;
    let store = cluster.world.s3.store();
    store.below(BUCKET, "alluxio/events/").iter().for_each(|(key, _)| store.delete(BUCKET, key));
    cluster.query(&format!(
        "CREATE TABLE events.web.again WITH (location = 's3://{BUCKET}/alluxio/events') AS SELECT 1 AS id"
    ))?;
    let rows = cluster.query("SELECT * FROM events.web.again")?;
    ensure!(rows == [json!([1])], "the new Delta table has {} rows", rows.len());
    Ok(())
}

/// Runs a shell script on each worker.
fn on_workers(cluster: &Cluster, script: &str) -> Result<Vec<String>> {
    cluster.on_workers("bash", &["-c", script])
}

fn room_runs_out(cluster: &Cluster) -> Result<()> {
    let lines = 200_000;
    Table::new(cluster, "large", 10 * CACHE_BYTES / files::bytes_of(lines) + 1, lines)?.check()?;
    cluster.say("a table of ten times the cache is read");
    // Trino's cache ignores a short write, and reports the page only when it is read.
    let full =
        on_workers(cluster, "grep -lE 'No space left|Data corrupted page' /var/log/starburst/*.log; true")?.concat();
    ensure!(full.is_empty(), "the cache outgrew its memory: {full}");
    on_workers(cluster, "cat /dev/zero >/mnt/ramdisk/other; df --output=avail /mnt/ramdisk | grep -qx ' *0'")?;
    let table = Table::new(cluster, "without_room", 8, lines)?;
    table.check()?;
    table.check()?;
    on_workers(cluster, "rm /mnt/ramdisk/other")?;
    cluster.say("a table is read while the cache's file system is full");
    Ok(())
}

/// Trino fails the queries of a lost worker. It must never return a wrong result, and it must recover.
fn a_worker_is_lost(cluster: &Cluster, table: &Table<'_>) -> Result<()> {
    table.check()?;
    table.is_cached()?;
    let lost = cluster.nodes("worker").pop().context("a worker")?;
    let (mut answers_since, mut failed, mut wait) = (0, 0, Wait::new(&cluster.world));
    cluster.world.terminate(&lost)?;
    cluster.say("a worker is terminated");
    while answers_since < 3 {
        let was_gone = !cluster.nodes("worker").contains(&lost) && cluster.world.on(&lost, "true", &[]).is_err();
        match table.ask(Duration::from_secs(20)) {
            Ok(rows) => {
                table.compare(&rows)?;
                answers_since += u32::from(was_gone);
            }
            Err(_) => {
                failed += 1;
                wait.pause("no answer comes after the loss of a worker")?;
            }
        }
    }
    cluster.say(&format!("right answers come again; {failed} queries failed or took 20 s"));
    Ok(())
}
