//! Tables in AWS Glue, with the nodes' own permissions.

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::pulumi::UP;
use real_clients::python::Environment;
use serde_json::json;
use starburst_tests::demo::iceberg;
use starburst_tests::real::cluster::{Cluster, Wanted};
use starburst_tests::real::{self, Options, RealWorld, endpoint};

const MEMORY: u64 = 7;
/// The newest release whose Delta Lake connector is on Maven Central.
const RELEASE: u32 = 476;
const CATALOGS: &str = "catalogs: { bench: { tpch: {} }, lake: { iceberg: { metastore: glue } }, \
                        files: { hive: { metastore: glue } }, logged: { delta: { metastore: glue } } }";

fn writes(cluster: &Cluster, catalog: &str) -> Result<()> {
    let table = format!("{catalog}.sales.{catalog}_orders");
    let select = "SELECT orderkey, orderstatus FROM bench.tiny.orders";
    cluster.query(&format!("CREATE TABLE {table} WITH (partitioned_by = ARRAY['orderstatus']) AS {select}"))?;
    cluster.query(&format!("INSERT INTO {table} VALUES (0, 'P'), (0, 'N')"))?;
    cluster.query(&format!("DELETE FROM {table} WHERE orderstatus = 'O'"))?;
    let rows = cluster.query(&format!("SELECT orderstatus, count(*) FROM {table} GROUP BY 1 ORDER BY 1"))?;
    assert_eq!(json!(rows), json!([["F", 7304], ["N", 1], ["P", 364]]), "{catalog}");
    cluster.query(&format!("DROP TABLE {table}"))?;
    cluster.say(&format!("{table} is written, read and dropped"));
    Ok(())
}

#[test(slow)]
fn hive_delta_and_iceberg_tables_are_written() -> Result<()> {
    let needs = || Environment::Moto.bin().and_then(|_| real_clients::node_packages::mirror()).map(drop);
    super::on_real_nodes_with("glue::hive_delta_and_iceberg_tables_are_written", MEMORY, needs, |base| {
        let wanted = Wanted { coordinators: 1, workers: 1, metastore: "none" };
        let program = super::catalogs::with_script(base, wanted, RELEASE, "")?
            .replace("catalogs: {}", CATALOGS)
            .replace(&format!("      s3: {{ endpoint: '{}' }}\n", real::s3::endpoint()), "")
            .replace("      ec2:\n", "      ec2:\n        sessionManager: true\n")
            .replace("type: none", "type: none, glueDatabases: [sales, trial]")
            + "  stackName: ${analytics.stackName}\n";
        let world = RealWorld::start(base, &Options { glue: true, ..Options::default() })?;
        let cluster = Cluster::of(world, wanted, program)?;
        cluster.act(UP)?;
        cluster.query(&format!("CREATE SCHEMA files.sales WITH (location = 's3://{}/alluxio/sales')", seed::BUCKET))?;
        writes(&cluster, "files")?;
        writes(&cluster, "logged")?;

        let stack = cluster.project.outputs()?["stackName"].as_str().context("a name")?.to_owned();
        let connect =
            |sql: &str| crate::connect::command(base, &endpoint::url(), &[&stack, sql, "--via=session-manager"]);
        iceberg::create_read_and_drop("trial", &connect).map_err(|error| cluster.with_logs(&error))?;

        let denied =
            cluster.query("CREATE SCHEMA lake.other").err().context("a database outside the list is created")?;
        ensure!(denied.to_string().contains("not authorized to perform: glue:"), "{denied}");
        cluster.world.model.with(|w| {
            w.iam_requests
                .iter_mut()
                .for_each(|all| all.retain(|_, call| !call["resource"].to_string().contains("/other")));
        });
        cluster.down()
    })
}
