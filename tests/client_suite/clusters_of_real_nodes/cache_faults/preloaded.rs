//! Preloaded folders of a tiered cache give correct results while files, the list and the nodes change.

use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::program::CACHE_PERCENT;
use starburst_tests::real::{Cluster, Options, Wait, table};

use super::super::on_real_nodes;
use super::files::{self, Table};
use super::{CACHE_BYTES, MEMORY, TIMERS, on_workers, program, safety, with_iceberg_and_delta};
use crate::clusters_of_real_nodes::steps::step;

const ORDERS: &str = "sales/orders";
const ORDER_FILES: u64 = 4;
const LINES: u64 = 20_000;
/// S3 gives times in seconds, and Trino's cache tells versions of a file apart by their time.
const NEXT_SECOND: Duration = Duration::from_millis(1100);

#[test(slow)]
fn folders_stay_loaded_and_correct() -> Result<()> {
    on_real_nodes(MEMORY + 2, |base| {
        // Alluxio's half is `CACHE_BYTES`.
        let program = with_iceberg_and_delta(program(2)?).tpch();
        let cluster = Cluster::with(base, Options { timers: TIMERS, ..Options::default() }, program)?;
        table::fill(&cluster.world, ORDER_FILES, LINES)?;
        let output = preload(&cluster, &[ORDERS])?;
        ensure!(output.contains("100% of the data is loaded"), "{output}\n{}", cluster.world.logs());
        table::register(&cluster)?;
        orders_need_no_s3(&cluster)?;
        cluster.query("CREATE SCHEMA hive.web")?;
        step("requests", || a_read_costs_one_request(&cluster));
        step("changed-list", || files_change_with_the_list(&cluster));
        step("writes", || writes_are_seen_at_once(&cluster));
        step("failed-master", || the_master_fails(&cluster));
        step("new-workers", || workers_are_replaced(&cluster));
        let is_published = || {
            cluster.world.simulator.with(|state| {
                let mut all = state.places.values().flat_map(|region| &region.metrics.data);
                all.any(|(metric, data)| metric.name == "PreloadedPercent" && data.iter().any(|one| one.value == 100.0))
            })
        };
        let mut wait = Wait::new(&cluster.world);
        while !is_published() {
            wait.pause("the dashboard never showed that everything is loaded")?;
        }
        cluster.world.end().map(drop)
    })
}

/// Preloads a new table on a running cluster.
pub fn first_query_needs_no_s3(cluster: &Cluster) -> Result<()> {
    let (table, nodes) = (Table::new(cluster, "preloaded", 4, LINES)?, cluster.nodes(""));
    preload(cluster, &["preloaded"])?;
    ensure!(cluster.nodes("") == nodes, "a node was replaced");
    table.is_cached()
}

pub fn preload(cluster: &Cluster, folders: &[&str]) -> Result<String> {
    cluster.set_preload(folders)?;
    let output = cluster.command(UP, &mut |_| {})?.text();
    let lines: Vec<&str> = output.lines().filter(|line| line.starts_with("    ") && line.contains("preload")).collect();
    cluster.say(&format!("pulumi up with {folders:?}\n{}", lines.join("\n")));
    Ok(output)
}

fn orders_need_no_s3(cluster: &Cluster) -> Result<()> {
    let bytes = table::read(cluster, ORDER_FILES, LINES)?.bytes;
    cluster.say(&format!("the first query fetched {bytes} bytes from S3"));
    ensure!(bytes == 0, "the first query fetched {bytes} bytes");
    Ok(())
}

/// Waits until every worker reads a folder through Alluxio, or none does.
pub fn until_routed(cluster: &Cluster, folder: &str, is_routed: bool) -> Result<()> {
    let (prefix, mut wait) = (format!("/alluxio/{folder}/\n"), Wait::new(&cluster.world));
    while on_workers(cluster, "cat /run/starburst/preloaded-folders")?
        .iter()
        .any(|one| one.contains(&prefix) != is_routed)
    {
        wait.pause("the workers keep their folders")?;
    }
    std::thread::sleep(NEXT_SECOND);
    Ok(())
}

/// Overwrites a file and queries it, again and again, until `change` returns.
fn overwrite_during<T: Send>(table: &mut Table<'_>, change: impl FnOnce() -> Result<T> + Send) -> Result<T> {
    std::thread::scope(|scope| {
        let change = scope.spawn(change);
        let mut amounts = 2..10_000;
        let mut overwrite = || {
            std::thread::sleep(NEXT_SECOND);
            table.write(0, amounts.next().context("the change does not end")?).and_then(|()| table.check())
        };
        while !change.is_finished() {
            overwrite()?;
        }
        (0..3).try_for_each(|_| overwrite())?;
        change.join().map_err(|_| anyhow!("the change panicked"))?
    })
}

/// Alluxio only compares the ETag. The bound leaves room for the coordinator's listings.
fn a_read_costs_one_request(cluster: &Cluster) -> Result<()> {
    let url = format!("127.0.0.1:39999/api/v1/s3/{BUCKET}/alluxio/{ORDERS}/part-00000.txt ");
    let requests = || cluster.world.s3.store().counted(BUCKET).requests;
    let before = requests();
    on_workers(
        cluster,
        &format!("curl -sSf -r 0-9 -H 'Authorization: AWS4-HMAC-SHA256 Credential=presto/' {}", url.repeat(100)),
    )?;
    let sent = requests() - before;
    cluster.say(&format!("200 reads through Alluxio sent {sent} requests to S3"));
    ensure!((200..300).contains(&sent), "200 reads sent {sent} requests");
    Ok(())
}

fn files_change_with_the_list(cluster: &Cluster) -> Result<()> {
    let (mut hot, nodes) = (Table::new(cluster, "hot", 3, LINES)?, cluster.nodes(""));
    let large = Table::new(cluster, "large", 20 * CACHE_BYTES / files::bytes_of(200_000) + 1, 200_000)?;
    let add = || {
        let output = preload(cluster, &[ORDERS, "large", "hot", "absent"])?;
        until_routed(cluster, "hot", true).map(|()| output)
    };
    let output = overwrite_during(&mut hot, add)?;
    ensure!(output.contains("large does not fit") && output.contains("absent has no files"), "{output}");

    let blocks = || on_workers(cluster, "find /mnt/ramdisk/alluxioworker -type f -size +1k -size -200k");
    Table::new(cluster, "hot2", 3, 1_000)?.check()?;
    ensure!(blocks()?.concat().trim().is_empty(), "hot2 was read through Alluxio");
    large.check()?;
    // That scan has emptied Trino's cache, but not Alluxio.
    orders_need_no_s3(cluster)?;

    overwrite_during(&mut hot, || preload(cluster, &[ORDERS]).and_then(|_| until_routed(cluster, "hot", false)))?;
    ensure!(cluster.nodes("") == nodes, "a node was replaced");
    cluster.say("every overwrite was seen while its folder was added and removed");
    Ok(())
}

fn writes_are_seen_at_once(cluster: &Cluster) -> Result<()> {
    cluster.query(&format!("CREATE SCHEMA hive.formats WITH (location = 's3://{BUCKET}/alluxio/written')"))?;
    let tables = ["hive", "lake", "events"].map(|catalog| format!("{catalog}.formats.in_{catalog}"));
    for table in &tables {
        cluster.query(&format!("CREATE TABLE {table} AS SELECT 1 AS id"))?;
    }
    // `delta_commits_stay` creates its table in this folder.
    cluster.world.s3.store().put(BUCKET, "alluxio/lake/_marker", b"x")?;
    let output = preload(cluster, &[ORDERS, "lake", "written"])?;
    ensure!(!output.contains("not fully in Trino's cache"), "{output}");
    until_routed(cluster, "written", true)?;
    for table in &tables {
        cluster.query(&format!("INSERT INTO {table} VALUES 2"))?;
        let rows = cluster.query(&format!("SELECT sum(id) FROM {table}"))?;
        ensure!(rows == [json!([3])], "{table} gives {rows:?}");
    }
    // The coordinator deletes directly in S3, so Alluxio still knows the old folder.
    cluster.query(&format!("DROP TABLE {}", tables[0]))?;
    cluster.query(&format!("CREATE TABLE {} WITH (format = 'TEXTFILE') AS SELECT 7 AS id", tables[0]))?;
    let rows = cluster.query(&format!("SELECT sum(id) FROM {}", tables[0]))?;
    ensure!(rows == [json!([7])], "the new table gives {rows:?}");
    table::write_large(cluster)?;
    cluster.say("writes to a preloaded folder are seen by the next query");
    safety::delta_commits_stay(cluster)
}

fn the_master_fails(cluster: &Cluster) -> Result<()> {
    let mut table = Table::new(cluster, "growing", 2, LINES)?;
    preload(cluster, &[ORDERS, "growing"])?;
    let coordinator = cluster.nodes("coordinator").pop().context("a coordinator")?;
    let signal = |name| cluster.world.signal(&coordinator, "alluxio", name);
    signal("STOP")?;
    until_routed(cluster, "growing", false)?;
    let while_stopped = table.write(0, 5).and_then(|()| table.check());
    signal("CONT")?;
    while_stopped?;
    cluster.say("queries read S3 while the master hangs");
    until_routed(cluster, "growing", true)?;
    signal("KILL")?;
    table.write(1, 6)?;
    table.check()?;
    cluster.say("a query that starts as the master crashes succeeds");

    let blocks =
        || Ok::<_, anyhow::Error>(on_workers(cluster, "grep -rl -m1 '|0077|' /mnt/ramdisk/trino; true")?.concat());
    table.write(2, 77)?;
    let mut wait = Wait::new(&cluster.world);
    while blocks()?.trim().is_empty() {
        wait.pause("a new file does not reach Trino's cache")?;
    }
    cluster.say("a new file is loaded");
    table.is_cached()
}

fn workers_are_replaced(cluster: &Cluster) -> Result<()> {
    let before = cluster.nodes("worker");
    cluster.set(CACHE_PERCENT, 3)?;
    preload(cluster, &[ORDERS])?;
    cluster.until_preloaded()?;
    ensure!(cluster.nodes("worker").iter().all(|id| !before.contains(id)), "a worker was not replaced");
    orders_need_no_s3(cluster)
}
