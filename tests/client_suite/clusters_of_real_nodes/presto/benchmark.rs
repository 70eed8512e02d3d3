//! Cache benchmark of PrestoDB: the default mode of each release against no cache, for Hive tables on one worker.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::node_packages::Presto;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::query::query_as;
use starburst_tests::real::s3::{Link, Object};
use starburst_tests::real::{Cluster, Mode, Options, presto};

use super::MEMORY;
use crate::clusters_of_real_nodes::cache_compared::cost;
use crate::clusters_of_real_nodes::cache_compared::rounds::{self, Costs, ROUNDS, Run, Work};
use crate::clusters_of_real_nodes::cache_compared::tables::{COLUMNS, S3, Way};
use crate::clusters_of_real_nodes::{is_measuring, on_real_nodes_with};

#[test(slow)]
fn both_releases() -> Result<()> {
    let needs = || [Presto::Pinned, Presto::Assembled].into_iter().try_for_each(presto::prepare);
    on_real_nodes_with(MEMORY, needs, |base| {
        let catalogs = json!({ "plain_hive": { "hive": { "properties": { "cache.enabled": "false" } } } });
        let program = |engine| {
            let program = presto::program(base, engine)?.metastore().s3_endpoint();
            anyhow::Ok(program.with("catalogs", catalogs.clone()).with("s3.dataBuckets", [BUCKET]))
        };
        let cluster =
            Cluster::with(base, Options { usual_java: true, ..Options::default() }, program(Presto::Pinned)?)?;
        cluster.act(UP)?;
        cluster.query(&format!("CREATE SCHEMA hive.bench WITH (location = 's3://{BUCKET}/seed')"))?;
        let (large, small) = (file_of(&cluster, 1_500_000)?, file_of(&cluster, 3_500)?);
        let works = [(Work::Full, &large, 3), (Work::Selective, &large, 3), (Work::Small, &small, 150)];
        measure(&cluster, "PrestoDB 0.287", Way::Cluster, &works)?;
        cluster.set_program(program(Presto::Assembled)?.mode(Mode::Tiered))?;
        cluster.act(UP)?;
        cluster.until_drained()?;
        measure(&cluster, "PrestoDB 0.296", Way::Tiered, &works)?;
        cluster.world.end().map(drop)
    })
}

/// Has PrestoDB write one Parquet file with rows of TPC-H's `lineitem`.
fn file_of(cluster: &Cluster, rows: u32) -> Result<Object> {
    let session = "X-Presto-Session: hive.compression_codec=SNAPPY,hive.parquet_optimized_writer_enabled=true,\
                   hive.parquet_writer_version=PARQUET_1_0,task_writer_count=1";
    let sql = format!(
        "CREATE TABLE hive.bench.rows{rows} WITH (format = 'PARQUET') AS SELECT * FROM tpch.sf1.lineitem LIMIT {rows}"
    );
    query_as(&["-H", "X-Presto-User: test", "-H", session], &cluster.coordinator()?, &sql, Duration::from_secs(300))?;
    let written = cluster.world.s3.store().below(BUCKET, &format!("seed/rows{rows}/"));
    written.into_iter().map(|(_, object)| object).max_by_key(|object| object.size).context("a file in S3")
}

/// Creates a table of copies of a file. Alluxio never sees those of [`Way::Plain`], which are outside the root mount.
fn table_of(cluster: &Cluster, way: Way, name: &str, file: &Object, copies: u32) -> Result<String> {
    let (catalog, parent) = if way == Way::Plain { ("plain_hive", "plain") } else { ("hive", "alluxio") };
    for number in 0..copies {
        cluster.world.s3.store().insert(BUCKET, &format!("{parent}/{name}/{number}.parquet"), file.clone());
    }
    let table = format!("{catalog}.bench.{parent}_{name}");
    let with = format!("format = 'PARQUET', external_location = 's3://{BUCKET}/{parent}/{name}'");
    cluster.query(&format!("CREATE TABLE {table} ({COLUMNS}) WITH ({with})"))?;
    Ok(table)
}

fn measure(cluster: &Cluster, title: &str, cached: Way, works: &[(Work, &Object, u32)]) -> Result<()> {
    let (url, mut costs) = (cluster.coordinator()?, Costs::new());
    cluster.world.s3.store().set_link(S3);
    // Round 0 warms up the JIT compilers.
    for round in if is_measuring() { 0..=ROUNDS } else { 1..=1 } {
        for (work, file, copies) in works {
            let (name, mut answers) = (format!("{cached:?}_{work:?}_{round}").to_lowercase(), Vec::new());
            for way in rounds::shuffled(&name, [Way::Plain, cached]) {
                let sql = rounds::read(*work, &table_of(cluster, way, &name, file, *copies)?);
                for run in [Run::Cold].into_iter().chain((way == cached).then_some(Run::Warm)) {
                    let (rows, cost) = cost::measure(cluster, &url, &sql)?;
                    costs.entry((*work, "hive", way, run)).or_default().extend((round > 0).then_some(cost));
                    answers.push(rows);
                }
            }
            ensure!(answers.iter().all(|rows| *rows == answers[0] && rows[0][0] != 0), "{name}: {answers:?}");
        }
    }
    cluster.world.s3.store().set_link(Link::default());
    rounds::print(title, &costs);
    for (work, ..) in works {
        let megabytes = |way, run| cost::median(&costs[&(*work, "hive", way, run)]).megabytes;
        ensure!(megabytes(cached, Run::Warm) <= 0.05 * megabytes(Way::Plain, Run::Cold), "{work:?} is not cached");
    }
    Ok(())
}
