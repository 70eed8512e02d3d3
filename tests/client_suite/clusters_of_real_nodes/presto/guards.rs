//! PrestoDB and PrestoSQL refuse the statements after which a table would be misread or lost.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use serde_json::json;
use starburst_tests::real::Cluster;

fn refuses(cluster: &Cluster, sql: &str, words: &str) -> Result<()> {
    let error = cluster.query(sql).err().with_context(|| format!("{sql} succeeds"))?.to_string();
    ensure!(error.lines().next().is_some_and(|line| line.contains(words)), "{error}");
    Ok(())
}

pub fn hive_columns_stay(cluster: &Cluster, can_write: bool) -> Result<()> {
    for format in ["RCBINARY", "PARQUET"] {
        let columns = "name VARCHAR, ssn VARCHAR, city VARCHAR";
        cluster.query(&format!("CREATE TABLE hive.sales.in_{format} ({columns}) WITH (format = '{format}')"))?;
        if can_write {
            cluster.query(&format!("INSERT INTO hive.sales.in_{format} VALUES ('Ada', '078', 'Rome')"))?;
        }
        refuses(cluster, &format!("ALTER TABLE hive.sales.in_{format} DROP COLUMN ssn"), "would be misread")?;
    }
    refuses(cluster, "ALTER TABLE hive.sales.in_parquet RENAME COLUMN city TO town", "would be misread")?;
    cluster.query("ALTER TABLE hive.sales.in_rcbinary RENAME COLUMN city TO town")?;
    let rows =
        cluster.query("SELECT town FROM hive.sales.in_rcbinary UNION ALL SELECT city FROM hive.sales.in_parquet")?;
    ensure!(rows == vec![json!(["Rome"]); 2 * usize::from(can_write)], "{rows:?}");
    Ok(())
}

pub fn only_own_buckets_take_rows(cluster: &Cluster, can_write: bool) -> Result<()> {
    let with = "WITH (bucketed_by = ARRAY['id'], bucket_count = 2, partitioned_by = ARRAY['day'])";
    cluster.query(&format!("CREATE TABLE hive.sales.bucketed (id BIGINT, day BIGINT) {with}"))?;
    if can_write {
        cluster.query("INSERT INTO hive.sales.bucketed VALUES (1, 1)")?;
    }
    let metastore = cluster.nodes("metastore").pop().context("a metastore")?;
    cluster.world.on(&metastore, "python3", &["-c", include_str!("mark_buckets.py"), "127.0.0.1"])?;
    refuses(cluster, "INSERT INTO hive.sales.bucketed VALUES (2, 2)", "bucketing_version=2")
}

/// Unlike Trino, these engines delete no files with an Iceberg table.
pub fn iceberg_folders_stay(cluster: &Cluster) -> Result<()> {
    let with = format!("WITH (location = 's3://{BUCKET}/alluxio/taken')");
    cluster.query(&format!("CREATE TABLE lake.sales.owner {with} AS SELECT 1 AS id"))?;
    cluster.query(&format!("CREATE TABLE lake.sales.other {with} AS SELECT 2 AS id"))?;
    cluster.query("DROP TABLE lake.sales.other")?;
    ensure!(cluster.query("SELECT id FROM lake.sales.owner")? == [json!([1])]);
    Ok(())
}

pub fn iceberg_is_read_only(cluster: &Cluster) -> Result<()> {
    cluster.query("CREATE TABLE lake.sales.once AS SELECT 1 AS id")?;
    refuses(cluster, "INSERT INTO lake.sales.once VALUES 2", "read-only")?;
    refuses(cluster, "ALTER TABLE lake.sales.once ADD COLUMN name VARCHAR", "read-only")?;
    ensure!(cluster.query("SELECT * FROM lake.sales.once")? == [json!([1])]);
    cluster.query("DROP TABLE lake.sales.once").map(drop)
}
