//! A tiered cache keeps serving while Alluxio's servers and its journal fail, and repairs them.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use starburst_tests::real::{Cluster, Options, Program, Wait, table};

use super::super::on_real_nodes;
use super::super::steps::step;
use super::MEMORY;
use super::files::{Table, fetched_by};
use super::preloaded::{preload, until_routed};

const TIMERS: &[&str] = &[
    "watch.preload.READ_SECONDS=5",
    "watch.alluxio.REPORT_AFTER=5",
    "watch.alluxio.CHECKPOINT_BYTES=1",
    "watch.alluxio.CHECKPOINT_SECONDS=60",
    "decide.health.KILL_AFTER=60",
    "decide.health.REPLACE_AFTER=70",
];
const JOURNAL: &str = "/var/lib/starburst/journal";

#[test(slow)]
fn queries_survive_alluxio_failures() -> Result<()> {
    on_real_nodes(MEMORY, |base| {
        // Without Trino's cache, every read shows its route.
        let program = Program::readme()?
            .without("catalogs.lake")
            .small_nodes()
            .metastore()
            .with("alluxio.workerStorage.alluxioPercent", 50)
            .script(base, "[[ $1 == worker ]] || sed -i /^fs.cache/d catalog/hive.properties")?;
        let cluster = &Cluster::with(base, Options { timers: TIMERS, ..Options::default() }, program)?;
        cluster.act(UP)?;
        cluster.query("CREATE SCHEMA hive.web")?;
        let table = &Table::new(cluster, "hot", 3, 20_000)?;
        cluster.world.s3.store().put(BUCKET, "alluxio/written/_marker", b"x")?;
        preload(cluster, &["hot", "written"])?;
        until_cached(cluster, table)?;
        step("writes", || a_file_is_uploaded_once(cluster));
        step("frozen-proxy", || a_frozen_proxy_fails_no_query(cluster, table));
        step("frozen-master", || a_frozen_master_is_restarted(cluster, table));
        step("damaged-journal", || a_replacement_sets_the_journal_aside(cluster, table));
        cluster.world.end().map(drop)
    })
}

fn node(cluster: &Cluster, role: &str) -> Result<String> {
    cluster.nodes(role).pop().with_context(|| format!("there is no {role}"))
}

fn until_cached(cluster: &Cluster, table: &Table<'_>) -> Result<()> {
    until_routed(cluster, "hot", true)?;
    let mut wait = Wait::new(&cluster.world);
    while fetched_by(cluster, || table.check())? > 0 {
        wait.pause("the table is still read from S3")?;
    }
    Ok(())
}

/// Through Alluxio, the file's parts would reach S3 too, where a reader would take them for data.
fn a_file_is_uploaded_once(cluster: &Cluster) -> Result<()> {
    until_routed(cluster, "written", true)?;
    let store = cluster.world.s3.store();
    let totals = || (store.counted(BUCKET).received, store.sizes(BUCKET, "alluxio/written/").iter().sum::<u64>());
    let before = totals();
    // Alluxio gets files of up to 64 MB in one part.
    table::write_file_over(cluster, 64 << 20, 200_000)?;
    let after = totals();
    let (received, size) = (after.0 - before.0, after.1 - before.1);
    ensure!((size..size + size / 10).contains(&received), "S3 received {received} bytes for {size}");
    Ok(())
}

fn a_frozen_proxy_fails_no_query(cluster: &Cluster, table: &Table<'_>) -> Result<()> {
    let worker = node(cluster, "worker")?;
    let signal = |name| cluster.world.signal(&worker, "alluxio-proxy", name);
    signal("STOP")?;
    let fetched = fetched_by(cluster, || table.check());
    signal("CONT")?;
    ensure!(fetched? > 0, "nothing came from S3");
    until_cached(cluster, table)
}

fn a_frozen_master_is_restarted(cluster: &Cluster, table: &Table<'_>) -> Result<()> {
    let coordinator = node(cluster, "coordinator")?;
    cluster.world.signal(&coordinator, "alluxio", "STOP")?;
    table.check()?;
    cluster.until_logged(&coordinator, &["status: ready, but the Alluxio master does not answer"])?;
    cluster.until_logged(&coordinator, &["alluxio hangs"])?;
    // The restart closes a segment.
    cluster.until_logged(&coordinator, &["took a checkpoint"])?;
    cluster.world.on(&coordinator, "bash", &["-c", &format!("ls {JOURNAL}/raft/*/sm/snapshot.*")])?;
    until_cached(cluster, table)?;
    let log = cluster.world.log(&coordinator);
    ensure!(log.rsplit("status: ").next().is_some_and(|last| last.starts_with("ready\n")), "{log}");
    ensure!(!log.contains("unhealthy") && !log.contains("was moved"), "{log}");
    Ok(())
}

/// The worker keeps the blocks of the old journal, whose IDs must not get another meaning.
fn a_replacement_sets_the_journal_aside(cluster: &Cluster, table: &Table<'_>) -> Result<()> {
    let (old, worker) = (node(cluster, "coordinator")?, node(cluster, "worker")?);
    let blocks = || cluster.world.on(&worker, "ls", &["/mnt/ramdisk/alluxioworker"]);
    let old_blocks = blocks()?;
    let damage = format!("for file in {JOURNAL}/raft/*/current/log_*; do rm $file && echo not-a-segment >$file; done");
    cluster.world.on(&old, "bash", &["-c", &damage])?;
    cluster.delete_hooks();
    cluster.replace(&old)?;
    let mut wait = Wait::new(&cluster.world);
    while node(cluster, "coordinator").is_ok_and(|one| one == old) || cluster.nodes("coordinator").len() != 1 {
        wait.pause("no replacement is launched")?;
    }
    let new = node(cluster, "coordinator")?;
    let log = cluster.until_logged(&new, &["status: ready", "boot failed"])?;
    ensure!(log.contains("status: ready"), "{log}");
    table.check()?;
    until_cached(cluster, table)?;
    cluster.world.on(&new, "bash", &["-c", &format!("grep -rq not-a-segment {JOURNAL}-*")])?;
    let new_blocks = blocks()?;
    let reused = old_blocks.lines().find(|old| new_blocks.lines().any(|new| new == *old));
    ensure!(reused.is_none() && !new_blocks.is_empty(), "the blocks were {old_blocks}, and are {new_blocks}");
    Ok(())
}
