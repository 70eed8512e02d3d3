//! Trino releases selected by `presto.version`. They differ in how workers announce themselves, how nodes sign internal
//! requests, and which file systems the `hive` catalog uses.

use anyhow::{Result, ensure};
use real_clients::node_packages;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::program::{COORDINATORS, WORKERS};
use starburst_tests::real::{Cluster, Program, table};

use super::catalogs::{change, lake, put_iceberg_table, read_iceberg_table};
use super::steps::step;

/// Two coordinators, two workers and a metastore.
const MEMORY: u64 = 13;

#[test(slow)]
fn trino_483() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let cluster = Cluster::new(base, program(483)?.metastore())?;
        cluster.act(UP)?;
        step("catalogs", || on_the_same_nodes(&cluster, change_catalogs_in_s3));
        step("hive-table", || read_hive_table(&cluster));
        step("drain", || one_leaves(&cluster));
        cluster.down_without_drains()
    })
}

/// Maven Central has no other plugin of this release than TPC-H.
#[test(slow)]
fn trino_478() -> Result<()> {
    let needs = || node_packages::release(478).map(drop);
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let cluster = Cluster::new(base, program(478)?)?;
        cluster.act(UP)?;
        step("catalogs", || on_the_same_nodes(&cluster, change_tpch_catalogs));
        step("drain", || one_leaves(&cluster));
        cluster.down_without_drains()
    })
}

/// The standby must apply the changes of catalogs too. Trino listens on a privileged port.
fn program(release: u32) -> Result<Program> {
    let program = Program::readme()?.release(release).with(COORDINATORS, 2).with(WORKERS, 2);
    Ok(program.with("catalogs", json!({})).with("presto.httpPort", 80))
}

fn on_the_same_nodes(cluster: &Cluster, changes: fn(&Cluster) -> Result<()>) -> Result<()> {
    let nodes = cluster.nodes("");
    changes(cluster)?;
    ensure!(cluster.nodes("") == nodes, "a node was replaced");
    Ok(())
}

/// Adds the first catalogs, and checks that they work and that both coordinators confirm them.
fn takes(cluster: &Cluster, catalogs: &serde_json::Value, sql: &str, count: u32) -> Result<()> {
    let (output, begun) = change(cluster, catalogs)?;
    let rows = cluster.query(sql)?;
    cluster.say(&format!("the first answer of a new catalog came after {} s", begun.elapsed().as_secs()));
    ensure!(rows == [json!([count])], "{rows:?}\n{output}");
    ensure!(output.contains("all catalogs are available"), "{output}\n{}", cluster.world.logs());
    Ok(())
}

fn change_catalogs_in_s3(cluster: &Cluster) -> Result<()> {
    put_iceberg_table(&cluster.world)?;
    let sql = "SELECT count(*) FROM files.information_schema.schemata WHERE schema_name = 'default'";
    takes(cluster, &json!({ "files": { "hive": {} }, "lake": lake() }), sql, 1)?;
    read_iceberg_table(cluster)?;
    change(cluster, &json!({ "lake": lake() }))?;
    let rows = cluster.query("SELECT count(*) FROM lake.web.visits")?;
    ensure!(rows == [json!([60_000])], "the other catalog has {rows:?}");
    ensure!(!cluster.query("SHOW CATALOGS")?.contains(&json!(["files"])), "the removed catalog is still listed");
    Ok(())
}

fn change_tpch_catalogs(cluster: &Cluster) -> Result<()> {
    let more = json!({ "bench": { "tpch": {} }, "2024-other": { "tpch": {} } });
    takes(cluster, &more, r#"SELECT count(*) FROM "2024-other".tiny.nation"#, 25)?;
    change(cluster, &json!({ "bench": { "tpch": {} } }))?;
    let left = cluster.query("SHOW CATALOGS")?;
    ensure!(left.contains(&json!(["bench"])) && !left.contains(&json!(["2024-other"])), "{left:?}");
    Ok(())
}

fn read_hive_table(cluster: &Cluster) -> Result<()> {
    table::fill(&cluster.world, 4, 1_000)?;
    table::register(cluster)?;
    table::unaltered(cluster)?;
    table::read(cluster, 4, 1_000).map(drop)
}

/// Removes one of two workers, and checks that it drained and that queries still succeed.
fn one_leaves(cluster: &Cluster) -> Result<()> {
    cluster.set_program(cluster.program().without("catalogs").tpch())?;
    cluster.up_and_query(2)?;
    let before = cluster.nodes("worker");
    cluster.set(WORKERS, 1)?;
    cluster.act(UP)?;
    cluster.until_drained()?;
    let after = cluster.nodes("worker");
    let Some(left) = before.iter().find(|id| !after.contains(id)) else { anyhow::bail!("no worker left") };
    cluster.ensure_drained(left)?;
    let rows = cluster.query("SELECT count(*) FROM tpch.tiny.nation")?;
    ensure!(rows == [json!([25])], "{rows:?}");
    Ok(())
}
