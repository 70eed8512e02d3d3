//! PrestoDB and PrestoSQL refuse the statements after which a table would be misread or lost.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use serde_json::{Value, json};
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
    if can_write {
        let create = "CREATE TABLE hive.sales.changed WITH";
        let empty = format!("{create} (partitioned_by = ARRAY['city']) AS SELECT 1 AS id, CAST('' AS VARCHAR) AS city");
        refuses(cluster, &empty, "would be read as NULL")?;
        refuses(cluster, &format!("{create} (format = 'TEXTFILE') AS SELECT chr(10) AS note"), "a line break")?;
    }
    Ok(())
}

pub fn early_partitions_are_refused(cluster: &Cluster) -> Result<()> {
    let create = "CREATE TABLE hive.sales.early WITH (partitioned_by = ARRAY['born']) AS SELECT 1 AS id, DATE";
    refuses(cluster, &format!("{create} '1582-10-04' AS born"), "would move by some days")?;
    cluster.query(&format!("{create} '1582-10-15' AS born"))?;
    let rows = cluster.query("SELECT born FROM hive.sales.early")?;
    ensure!(rows == [json!(["1582-10-15"])], "{rows:?}");
    Ok(())
}

pub fn only_own_buckets_take_rows(cluster: &Cluster, can_write: bool) -> Result<()> {
    let with = "WITH (bucketed_by = ARRAY['id'], bucket_count = 2, partitioned_by = ARRAY['day'])";
    cluster.query(&format!("CREATE TABLE hive.sales.bucketed (id BIGINT, day BIGINT) {with}"))?;
    if can_write {
        cluster.query("INSERT INTO hive.sales.bucketed VALUES (1, 1)")?;
    }
    set_parameter(cluster, "bucketed", "bucketing_version", "2")?;
    refuses(cluster, "INSERT INTO hive.sales.bucketed VALUES (2, 2)", "bucketing_version=2")
}

fn set_parameter(cluster: &Cluster, table: &str, key: &str, value: &str) -> Result<()> {
    let metastore = cluster.nodes("metastore").pop().context("a metastore")?;
    cluster.world.on(&metastore, "python3", &["-c", include_str!("set_parameter.py"), table, key, value]).map(drop)
}

pub fn a_projected_table_is_not_empty(cluster: &Cluster) -> Result<()> {
    cluster.query("CREATE TABLE hive.sales.projected (id BIGINT, day BIGINT) WITH (partitioned_by = ARRAY['day'])")?;
    set_parameter(cluster, "projected", "projection.enabled", "true")?;
    refuses(cluster, "SELECT count(*) FROM hive.sales.projected", "partition projection")?;
    cluster.query("DROP TABLE hive.sales.projected").map(drop)
}

pub fn decimals_keep_their_value(cluster: &Cluster) -> Result<()> {
    cluster.query(
        "CREATE TABLE hive.sales.cents WITH (format = 'PARQUET') AS SELECT CAST(12.34 AS DECIMAL(10, 2)) AS n",
    )?;
    let with = format!("format = 'PARQUET', external_location = 's3://{BUCKET}/alluxio/warehouse/sales.db/cents'");
    cluster.query(&format!("CREATE TABLE hive.sales.wider (n DECIMAL(12, 4)) WITH ({with})"))?;
    assert_eq!(cluster.query("SELECT n FROM hive.sales.cents")?, [json!(["12.34"])]);
    refuses(cluster, "SELECT n FROM hive.sales.wider", "would misread the Parquet column")
}

/// Another engine has renamed the field: an older schema has its ID with another name.
pub fn a_renamed_field_is_not_null(cluster: &Cluster) -> Result<()> {
    let with = format!("WITH (location = 's3://{BUCKET}/alluxio/nested')");
    cluster
        .query(&format!("CREATE TABLE lake.sales.nested {with} AS SELECT CAST(ROW(1) AS ROW(town BIGINT)) AS home"))?;
    assert_eq!(cluster.query("SELECT home.town FROM lake.sales.nested")?, [json!([1])]);
    let store = cluster.world.s3.store();
    for (key, _) in store.below(BUCKET, "alluxio/nested/metadata/").iter().filter(|(key, _)| key.ends_with(".json")) {
        let mut metadata: Value = serde_json::from_slice(&store.read(BUCKET, key).context("the file")?)?;
        let mut older: Value = serde_json::from_str(&metadata["schemas"][0].to_string().replace("town", "city"))?;
        older["schema-id"] = json!(7);
        metadata["schemas"].as_array_mut().context("schemas")?.push(older);
        store.put(BUCKET, key, metadata.to_string().as_bytes())?;
    }
    refuses(cluster, "SELECT home.town FROM lake.sales.nested", "renamed or added again")
}

/// With legacy timestamps, this cast keeps the instant, and so moves the time to the session's zone.
pub fn timestamps_have_no_zone(cluster: &Cluster) -> Result<()> {
    let hour = cluster.query("SELECT hour(CAST(TIMESTAMP '2024-01-02 00:30:00 Europe/Berlin' AS timestamp))")?;
    assert_eq!(hour, [json!([0])]);
    Ok(())
}

/// MariaDB's default collation ignores case.
pub fn text_is_compared_by_the_engine(cluster: &Cluster) -> Result<()> {
    cluster.query("CREATE TABLE shop.shop.codes AS SELECT * FROM (VALUES 'abc', 'ABC') AS t (code)")?;
    for (filter, code) in [("<> 'abc'", "ABC"), ("> 'Z'", "abc"), ("= 'abc'", "abc")] {
        assert_eq!(cluster.query(&format!("SELECT code FROM shop.shop.codes WHERE code {filter}"))?, [json!([code])]);
    }
    Ok(())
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
