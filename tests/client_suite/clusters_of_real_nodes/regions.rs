//! Buckets in another region than the cluster's. Nodes reach S3 by its own host names, as they do on AWS.

use anyhow::{Result, ensure};
use fake_aws::seed;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::cluster::{Cluster, Wanted};
use starburst_tests::real::world::FAR_BUCKETS;
use starburst_tests::real::{self, RealWorld, s3};

use super::cache_mode::Mode;
use super::catalogs::{needs_of, of_release};

const MEMORY: u64 = 9;

fn tables_work(name: &str, release: u32, mode: Mode, root_bucket: &str) -> Result<()> {
    super::on_real_nodes_with(
        &format!("regions::{name}"),
        MEMORY,
        || needs_of(release),
        |base| {
            let wanted = Wanted { coordinators: 1, workers: 1, metastore: "standalone" };
            let data_buckets = [FAR_BUCKETS[1], seed::OTHER_BUCKET];
            let text = mode
                .program(&of_release(base, wanted, release)?)?
                .replace(&format!("s3://{}/alluxio", seed::BUCKET), &format!("s3://{root_bucket}/alluxio"))
                .replace(&format!("endpoint: '{}'", s3::endpoint()), &format!("dataBuckets: {}", json!(data_buckets)))
                .replace("catalogs: {}", "catalogs: { bench: { tpch: {} }, lake: { iceberg: {} } }");
            let cluster = Cluster::of(RealWorld::start(base, &real::Options::default())?, wanted, text)?;
            cluster.act(UP)?;
            for (number, bucket) in data_buckets.into_iter().chain([root_bucket]).enumerate() {
                for catalog in ["hive", "lake"] {
                    let (schema, folder) = (format!("{catalog}.{catalog}{number}"), format!("alluxio/{catalog}"));
                    cluster.query(&format!("CREATE SCHEMA {schema} WITH (location = 's3://{bucket}/{folder}')"))?;
                    cluster.query(&format!("CREATE TABLE {schema}.nations AS SELECT * FROM bench.tiny.nation"))?;
                    let rows = cluster.query(&format!("SELECT count(*), sum(nationkey) FROM {schema}.nations"))?;
                    ensure!(rows == [json!([25, 300])], "{schema} in {bucket} has {rows:?}");
                    ensure!(
                        cluster.world.s3.store().sizes(bucket, &folder).iter().any(|size| *size > 0),
                        "{bucket} is empty"
                    );
                    cluster.query(&format!("DROP TABLE {schema}.nations"))?;
                }
                cluster.say(&format!("tables in {bucket} are written, read and dropped"));
            }
            cluster.down()
        },
    )
}

#[test(slow)]
fn with_the_alluxio_cluster() -> Result<()> {
    tables_work("with_the_alluxio_cluster", 483, Mode::Cluster, FAR_BUCKETS[0])
}

#[test(slow)]
fn with_the_tiered_cache() -> Result<()> {
    tables_work("with_the_tiered_cache", 483, Mode::Tiered, FAR_BUCKETS[0])
}

#[test(slow)]
fn with_the_embedded_cache() -> Result<()> {
    tables_work("with_the_embedded_cache", 483, Mode::Embedded, FAR_BUCKETS[0])
}

#[test(slow)]
fn with_a_root_mount_in_the_clusters_region() -> Result<()> {
    tables_work("with_a_root_mount_in_the_clusters_region", 483, Mode::Cluster, seed::BUCKET)
}
