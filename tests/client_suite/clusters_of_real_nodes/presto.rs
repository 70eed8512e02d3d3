//! The life of a cluster on PrestoDB and PrestoSQL.

mod benchmark;
mod catalogs;
mod guards;
mod passwords;
mod reads;

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};
use fake_aws::seed::{BUCKET, OTHER_BUCKET};
use real_clients::node_packages::Presto;
use real_clients::pulumi::UP;
use real_clients::{command, plugin};
use serde_json::json;
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::program::CACHE_PERCENT;
use starburst_tests::real::world::PACKAGES;
use starburst_tests::real::{Cluster, Options, Wait, presto, table};

use super::steps::{required_step, step};

const MEMORY: u64 = 12;
const FILES: u64 = 4;
const LINES: u64 = 20_000;
/// One split, because PrestoDB merges equal splits of this connector on a worker.
const SLOW: &str = "CREATE TABLE blackhole.default.slow (a BIGINT) WITH (split_count = 1, pages_per_split = 25, \
                    rows_per_page = 10, page_processing_delay = '1s')";

#[test(slow)]
fn prestodb_from_its_archive() -> Result<()> {
    let needs = || catalogs::find_databases().and_then(|()| presto::prepare(Presto::Pinned));
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let cluster = prepared(base, Presto::Pinned)?;
        let ([_postgresql, mariadb], listed) = catalogs::start(&cluster)?;
        cluster.set("catalogs", listed)?;
        let output = cluster.command(UP, &mut |_| {})?.text();
        life(&cluster, Presto::Pinned, || {
            step("catalogs", || catalogs::work(&cluster, &output));
            step("decimals", || guards::decimals_keep_their_value(&cluster));
            step("renamed-fields", || guards::a_renamed_field_is_not_null(&cluster));
            step("timestamps", || guards::timestamps_have_no_zone(&cluster));
            step("text-filters", || guards::text_is_compared_by_the_engine(&cluster));
            step("mysql-tls", || catalogs::mysql_requires_tls(&cluster, mariadb));
        })
    })
}

#[test(slow)]
fn prestodb_with_its_own_cache() -> Result<()> {
    let needs = || presto::prepare(Presto::Assembled);
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let cluster = prepared(base, Presto::Assembled)?;
        cluster.act(UP)?;
        life(&cluster, Presto::Assembled, || ())
    })
}

#[test(slow)]
fn prestosql_from_a_package() -> Result<()> {
    let needs = || presto::prepare(Presto::Sql);
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let cluster = prepared(base, Presto::Sql)?;
        cluster.set("catalogs.lake.iceberg", json!({}))?;
        cluster.act(UP)?;
        life(&cluster, Presto::Sql, || {
            step("hive-writes", || catalogs::write_and_drop(&cluster, "hive.sales"));
            step("iceberg-writes", || guards::iceberg_is_read_only(&cluster));
            step("alluxio-tables", || has_tables_in_alluxio(&cluster));
        })
    })
}

/// Returns a cluster whose nodes download this engine.
fn prepared(base: &Path, engine: Presto) -> Result<Cluster> {
    let program = presto::program(base, engine)?
        .metastore()
        .with("s3.dataBuckets", [BUCKET, OTHER_BUCKET])
        .with("stack.assetBucket", PACKAGES)
        .with("monitoring.cloudWatchMetrics", true);
    let cluster = Cluster::with(base, Options { downloads: true, ..Options::default() }, program)?;
    table::fill(&cluster.world, FILES, LINES)?;
    Ok(cluster)
}

fn life(cluster: &Cluster, engine: Presto, own_steps: impl FnOnce()) -> Result<()> {
    table::register(cluster)?;
    let caches = if engine == Presto::Assembled { reads::own_cache_is_never_stale } else { reads::alluxio_caches };
    // The connectors of the assembled archive are older than its server, and cannot write files.
    let can_write = engine != Presto::Assembled;
    required_step("cache", || caches(cluster));
    step("other-tables", || reads::finds_other_tables(cluster));
    step("long-listing", || reads::finds_all_files(cluster));
    step("new-file", || table::new_file_is_read(cluster));
    step("hive-columns", || guards::hive_columns_stay(cluster, can_write));
    if can_write && engine != Presto::Sql {
        step("early-partitions", || guards::early_partitions_are_refused(cluster));
    }
    step("failed-listing", || table::denied_listing_fails(cluster, "AccessDenied"));
    if engine != Presto::Sql {
        step("transactional", || reads::transactional_tables_fail(cluster));
        step("projection", || guards::a_projected_table_is_not_empty(cluster));
        step("buckets", || guards::only_own_buckets_take_rows(cluster, can_write));
    }
    if can_write {
        step("table-folders", || guards::iceberg_folders_stay(cluster));
    }
    step("connect", || connects(cluster));
    own_steps();
    step("new-workers", || replaces_workers(cluster, engine));
    step("metrics", || publishes_metrics(cluster));
    cluster.down_without_drains()
}

fn has_tables_in_alluxio(cluster: &Cluster) -> Result<()> {
    let master = cluster.coordinator()?.replace("http:", "alluxio:").replace(":8080", ":19998");
    cluster.query(&format!("CREATE SCHEMA hive.native WITH (location = '{master}/native')"))?;
    catalogs::write_and_drop(cluster, "hive.native")
}

/// Returns the command `connect` with a query.
fn connect(cluster: &Cluster, sql: &str) -> Result<Command> {
    let mut connect = Command::new(plugin::folder()?.join("pulumi-resource-starburst"));
    connect.args(["connect", &cluster.output("stackName")?, sql]).envs(cluster.world.env());
    Ok(connect)
}

fn connects(cluster: &Cluster) -> Result<()> {
    let mut connect = connect(cluster, "SELECT count(*) FROM tpch.tiny.orders")?;
    let shown = command::run(&mut connect, Duration::from_secs(120))?.success()?.stdout;
    ensure!(shown.contains("15000"), "{shown}");
    Ok(())
}

fn replaces_workers(cluster: &Cluster, engine: Presto) -> Result<()> {
    let mut queries = vec![("SELECT a FROM hive.sales.hot", 1)];
    reads::one_row(cluster, "hot", BUCKET, "alluxio/hot")?;
    if engine != Presto::Assembled {
        cluster.query(SLOW)?;
        queries.push(("SELECT count(*) FROM blackhole.default.slow", 250));
    }
    let before = cluster.nodes("worker");
    cluster.set(CACHE_PERCENT, 11)?;
    cluster.set_preload(&["sales/orders"])?;
    let url = cluster.coordinator()?;
    let start = |(sql, sum)| Load { drivers: vec![Driver::Presto(engine)], ..Load::of(&url, sql, sum) }.start();
    let clients = queries.into_iter().map(start).collect::<Result<Vec<_>>>()?;
    cluster.act(UP)?;
    cluster.until_drained()?;
    for client in clients {
        cluster.say(&client.stop()?.all_answered().map_err(|error| cluster.with_logs(&error))?.to_string());
    }
    ensure!(cluster.nodes("worker").iter().all(|id| !before.contains(id)), "a worker was not replaced");
    cluster.until_preloaded()?;
    let first = table::read(cluster, FILES, LINES)?;
    ensure!(first.bytes == 0, "the first read of a preloaded table: {first:?}");
    Ok(())
}

fn until_published(cluster: &Cluster, name: &str) -> Result<()> {
    let mut wait = Wait::new(&cluster.world);
    while !cluster.world.in_region(|region| region.metrics.data.keys().any(|metric| metric.name.ends_with(name))) {
        wait.pause(&format!("{name} is not published"))?;
    }
    Ok(())
}

fn publishes_metrics(cluster: &Cluster) -> Result<()> {
    ["RunningQueries", "FailedQueries", "ReservedBytes", "CacheHitBytes"]
        .iter()
        .try_for_each(|name| until_published(cluster, name))
}
