//! The life of a cluster on PrestoDB and PrestoSQL.

mod benchmark;
mod catalogs;
mod passwords;
mod reads;

use std::cell::Cell;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::{BUCKET, OTHER_BUCKET};
use real_clients::node_packages::Presto;
use real_clients::pulumi::UP;
use real_clients::{command, plugin};
use serde_json::json;
use starburst_tests::real::cluster::{Cluster, Wanted};
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::{self, RealWorld, Wait, presto, s3, table};

const MEMORY: u64 = 12;
const WANTED: Wanted = Wanted { coordinators: 1, workers: 1, metastore: "standalone" };
const FILES: u64 = 4;
const LINES: u64 = 20_000;
/// One split, because PrestoDB merges equal splits of this connector on a worker.
const SLOW: &str = "CREATE TABLE blackhole.default.slow (a BIGINT) WITH (split_count = 1, pages_per_split = 25, \
                    rows_per_page = 10, page_processing_delay = '1s')";

#[test(slow)]
fn prestodb_from_its_archive() -> Result<()> {
    let needs = || catalogs::find_databases().and_then(|()| presto::prepare(Presto::Pinned));
    super::on_real_nodes_with("presto::prestodb_from_its_archive", MEMORY, needs, |base| {
        let (cluster, program) = prepared(base, Presto::Pinned)?;
        let ([_postgresql, mariadb], listed) = catalogs::start(&cluster)?;
        let mariadb = Cell::new(Some(mariadb));
        cluster.set_program(&with_catalogs(&program, &listed))?;
        let output = cluster.command(UP, &mut |_| {})?.text();
        life(
            &cluster,
            Presto::Pinned,
            &[&|| catalogs::work(&cluster, &output), &|| catalogs::mysql_requires_tls(&cluster, mariadb.take())],
        )
    })
}

#[test(slow)]
fn prestodb_with_its_own_cache() -> Result<()> {
    let needs = || presto::prepare(Presto::Assembled);
    super::on_real_nodes_with("presto::prestodb_with_its_own_cache", MEMORY, needs, |base| {
        let (cluster, _) = prepared(base, Presto::Assembled)?;
        cluster.act(UP)?;
        life(&cluster, Presto::Assembled, &[])
    })
}

#[test(slow)]
fn prestosql_from_a_package() -> Result<()> {
    let needs = || presto::prepare(Presto::Sql);
    super::on_real_nodes_with("presto::prestosql_from_a_package", MEMORY, needs, |base| {
        let (cluster, program) = prepared(base, Presto::Sql)?;
        cluster.set_program(&with_catalogs(&program, &json!({ "lake": { "iceberg": {} } })))?;
        cluster.act(UP)?;
        let in_s3 = || {
            ["hive.sales", "lake.sales"].into_iter().try_for_each(|schema| catalogs::write_and_drop(&cluster, schema))
        };
        life(&cluster, Presto::Sql, &[&in_s3, &|| has_tables_in_alluxio(&cluster)])
    })
}

/// Returns a cluster that reaches S3 by its own host names, and its program.
fn prepared(base: &Path, engine: Presto) -> Result<(Cluster, String)> {
    let program = presto::program(base, WANTED, engine)?
        .replace(&format!("endpoint: '{}'", s3::endpoint()), &format!("dataBuckets: [{BUCKET}, {OTHER_BUCKET}]"))
        .replace("      stack:", "      monitoring: { cloudWatchMetrics: true }\n      stack:")
        + "  stackName: ${analytics.stackName}\n";
    let world = RealWorld::start(base, &real::Options::default())?;
    table::fill(&world, FILES, LINES)?;
    Ok((Cluster::of(world, WANTED, program.clone())?, program))
}

fn with_catalogs(program: &str, catalogs: &serde_json::Value) -> String {
    program.replace("      stack:", &format!("      catalogs: {catalogs}\n      stack:"))
}

type Step<'a> = &'a dyn Fn() -> Result<()>;

/// Runs all steps even if one fails, because a boot takes minutes.
fn run_all(cluster: &Cluster, steps: &[Step<'_>]) -> Result<()> {
    let mut failures = Vec::new();
    for (number, step) in steps.iter().enumerate() {
        let failure = step().err().map(|error| format!("{error:#}"));
        cluster.say(&format!(
            "step {number}: {}",
            failure.as_deref().and_then(|text| text.lines().next()).unwrap_or("ok")
        ));
        failures.extend(failure);
    }
    ensure!(failures.is_empty(), "{}", failures.join("\n\n"));
    cluster.down()
}

fn life(cluster: &Cluster, engine: Presto, own: &[Step<'_>]) -> Result<()> {
    table::register(cluster)?;
    let caches = if engine == Presto::Assembled { reads::own_cache_is_never_stale } else { reads::alluxio_caches };
    let first: [Step<'_>; 5] = [
        &|| caches(cluster),
        &|| reads::finds_other_tables(cluster),
        &|| reads::finds_all_files(cluster),
        &|| reads::reports_a_failed_listing(cluster),
        &|| connects(cluster),
    ];
    let last: [Step<'_>; 2] = [&|| replaces_workers(cluster, engine), &|| publishes_metrics(cluster)];
    run_all(cluster, &[&first, own, &last].concat())
}

fn has_tables_in_alluxio(cluster: &Cluster) -> Result<()> {
    let master = cluster.coordinator()?.replace("http:", "alluxio:").replace(":8080", ":19998");
    cluster.query(&format!("CREATE SCHEMA hive.native WITH (location = '{master}/native')"))?;
    catalogs::write_and_drop(cluster, "hive.native")
}

/// Returns the command `connect` with a query.
fn connect(cluster: &Cluster, sql: &str) -> Result<Command> {
    let mut connect = Command::new(plugin::folder()?.join("pulumi-resource-starburst"));
    let outputs = cluster.project.outputs()?;
    connect.args(["connect", outputs["stackName"].as_str().context("a name")?, sql]).envs(cluster.world.env());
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
    cluster.project.config_set("percent", "11")?;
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
