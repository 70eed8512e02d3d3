//! Tables in S3 are cached, and never appear empty, incomplete or stale.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::{BUCKET, OTHER_BUCKET};
use serde_json::json;
use starburst_tests::real::cluster::Cluster;
use starburst_tests::real::table;

use super::{FILES, LINES};
use crate::clusters_of_real_nodes::catalogs::put_iceberg_table;

pub fn alluxio_caches(cluster: &Cluster) -> Result<()> {
    let (cold, warm) = (table::read(cluster, FILES, LINES)?, table::read(cluster, FILES, LINES)?);
    ensure!(cold.bytes > FILES * LINES * 80 && warm.bytes == 0, "cold {cold:?}, warm {warm:?}");
    table::unaltered(cluster)
}

/// PrestoDB's own cache holds only Parquet and ORC files.
pub fn own_cache_is_never_stale(cluster: &Cluster) -> Result<()> {
    let (store, folder) = (cluster.world.s3.store(), "alluxio/lake/visits/data");
    put_iceberg_table(&cluster.world)?;
    // The guard `cache-keys` gives a file of the last three seconds another key in each listing.
    for (key, file) in store.below(BUCKET, folder) {
        store.insert_earlier(BUCKET, &key, file);
    }
    let with = format!("format = 'PARQUET', external_location = 's3://{BUCKET}/{folder}'");
    cluster.query(&format!("CREATE TABLE hive.sales.visits (id BIGINT, page VARCHAR) WITH ({with})"))?;
    let fetched = || {
        let before = store.counted(BUCKET).bytes;
        let rows = cluster.query("SELECT max(id), count(DISTINCT page) FROM hive.sales.visits")?;
        ensure!(rows == [json!([59_999, 9_973])], "{rows:?}");
        // Pages are cached asynchronously, and S3 has modification times in seconds.
        std::thread::sleep(Duration::from_secs(3));
        Ok(store.counted(BUCKET).bytes - before)
    };
    let (cold, warm) = (fetched()?, fetched()?);
    ensure!(cold > 0 && warm == 0, "cold {cold} bytes, warm {warm}");
    let (key, file) = store.below(BUCKET, folder).into_iter().max_by_key(|(_, file)| file.size).context("a file")?;
    store.put(BUCKET, &key, &vec![0; usize::try_from(file.size)?])?;
    let error = fetched().err().context("the cache serves the old content")?;
    ensure!(error.to_string().contains("Not valid Parquet file"), "{error}");
    table::unaltered(cluster)
}

/// Creates a table with one row, and returns the query for it.
pub fn one_row(cluster: &Cluster, name: &str, bucket: &str, folder: &str) -> Result<String> {
    cluster.world.s3.store().make(bucket);
    cluster.world.s3.store().put(bucket, &format!("{folder}/file"), b"1\n")?;
    table::create(cluster, &format!("hive.sales.{name}"), bucket, folder)?;
    Ok(format!("SELECT a FROM hive.sales.{name}"))
}

/// With Alluxio as the catalog's endpoint, these tables have no rows.
pub fn finds_other_tables(cluster: &Cluster) -> Result<()> {
    for (name, bucket, folder) in [("beside", BUCKET, "alluxio2/table"), ("elsewhere", OTHER_BUCKET, "alluxio/table")] {
        let rows = cluster.query(&one_row(cluster, name, bucket, folder)?)?;
        ensure!(rows == [json!([1])], "s3://{bucket}/{folder} has {rows:?}");
    }
    Ok(())
}

/// A listing has pages of 1,000 keys, and Hive escapes partition values with `%`.
pub fn finds_all_files(cluster: &Cluster) -> Result<()> {
    for number in 0..1_010 {
        let content: &[u8] = if number < 990 { b"" } else { b"1\n" };
        cluster.world.s3.store().put(BUCKET, &format!("alluxio/many/a%3A{number:04}"), content)?;
    }
    table::create(cluster, "hive.sales.many", BUCKET, "alluxio/many")?;
    let rows = cluster.query("SELECT count(*) FROM hive.sales.many")?;
    ensure!(rows == [json!([20])], "{rows:?}");
    Ok(())
}

/// The folders are named as in Hive's `AcidUtils`.
pub fn transactional_tables_fail(cluster: &Cluster) -> Result<()> {
    for (name, bucket, subfolder, fails) in [
        ("inserted", BUCKET, "delta_0000001_0000001_0000", true),
        ("deleted", OTHER_BUCKET, "delete_delta_0000002_0000002_0000", true),
        ("compacted", OTHER_BUCKET, "base_0000005_v0000123", true),
        ("dated", BUCKET, "base_20260101", false),
    ] {
        let (store, folder) = (cluster.world.s3.store(), format!("alluxio/{name}"));
        store.make(bucket);
        store.put(bucket, &format!("{folder}/{subfolder}/000000_0"), b"2\n")?;
        // The engine may already list the folder when it creates the table.
        match one_row(cluster, name, bucket, &folder).and_then(|query| cluster.query(&query)) {
            Ok(rows) => ensure!(!fails && rows == [json!([1])], "{subfolder}: {rows:?}"),
            Err(error) => {
                let is_explained = error.to_string().lines().next().is_some_and(|line| line.contains("(ACID)"));
                ensure!(fails && is_explained, "{subfolder}: {error}");
            }
        }
    }
    Ok(())
}
