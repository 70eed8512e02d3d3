//! What Trino's manual says about Hive, Iceberg and Delta Lake tables works with each metastore.

mod features;
mod locks;

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use real_clients::{command, plugin};
use serde_json::json;
use starburst_tests::real::databases::{self, Database, Kind};
use starburst_tests::real::{Cluster, Program, Wait, thrift};

use self::features::{Store, Topic};
use super::alarms::{self, Published};
use super::glue::DELTA_RELEASE;
use super::metastore::{MARIADB, POSTGRESQL};
use super::steps::{required_step, step};

/// A coordinator, a worker, three metastores and two databases.
const MEMORY: u64 = 11;
const PRELOADED: &str = "preloaded";
const STORES: [Store; 5] = [
    Store { name: "standalone", metastore: "standalone", only: None },
    Store { name: "glue", metastore: "glue", only: None },
    Store { name: "postgresql", metastore: "postgresql", only: Some(Topic::Schema) },
    Store { name: "mysql", metastore: "mysql", only: Some(Topic::Schema) },
    Store { name: PRELOADED, metastore: "standalone", only: Some(Topic::Data) },
];

/// Adds the catalog `CONNECTOR_METASTORE` for each metastore. `uris` are those on PostgreSQL and MySQL.
fn with_catalogs(program: Program, connector: &str, [postgresql, mysql]: &[String; 2]) -> Program {
    let properties = match connector {
        "hive" => json!({ "hive.allow-register-partition-procedure": "true" }),
        _ => json!({ format!("{connector}.register-table-procedure.enabled"): "true" }),
    };
    let all = [("standalone", None), ("glue", Some("glue")), ("postgresql", Some(postgresql)), ("mysql", Some(mysql))];
    all.into_iter().fold(program, |program, (name, metastore)| {
        let path = format!("catalogs.{connector}_{name}.{connector}");
        program.with(&format!("{path}.properties"), properties.clone()).with(&format!("{path}.metastore"), metastore)
    })
}

/// The folder is not that of a table, so Trino's own cache is never reported as loaded.
fn until_in_alluxio(cluster: &Cluster) -> Result<()> {
    cluster.until_drained()?;
    cluster.until_logged(&cluster.active()?, &["offer 1 folders to 1 workers"]).map(drop)
}

/// An error reaches the command `logs`. Health checks log nothing, and no log is in memory.
fn errors_are_logged(cluster: &Cluster, node: &str) -> Result<()> {
    let log = || cluster.world.on(node, "cat", &["/var/log/starburst/metastore.log"]);
    let before = log()?;
    std::thread::sleep(Duration::from_secs(6));
    assert_eq!(&log()?[before.len()..], "", "an idle metastore writes to its log");
    assert_eq!(cluster.world.on(node, "find", &["/tmp", "-name", "*.log*", "-size", "+0"])?, "");

    ensure!(cluster.query(r#"CREATE SCHEMA hive."bad name""#).is_err(), "the metastore accepts any name");
    let mut logs = Command::new(plugin::pulumi()?);
    logs.args(["logs", &cluster.output("stackName")?, "--service", "metastore"]).envs(cluster.world.env());
    let mut wait = Wait::new(&cluster.world);
    while !command::run(&mut logs, Duration::from_secs(300))?.success()?.stdout.contains("bad name is not a valid") {
        wait.pause("`logs` does not show the error")?;
    }
    Ok(())
}

#[test(slow)]
fn features_work_with_each_metastore() -> Result<()> {
    let kinds = [Kind::PostgreSql, Kind::MariaDb];
    let needs = || kinds.into_iter().try_for_each(|kind| databases::find(kind).map(drop));
    super::on_real_nodes_with(MEMORY, needs, |base| {
        let program = Program::readme()?.metastore().with("alluxio.preload", [PRELOADED]);
        let program = program.with(alarms::INPUT, alarms::TOPIC);
        let cluster = &Cluster::new(base, program.clone())?;
        cluster.world.put(BUCKET, &format!("alluxio/{PRELOADED}/first"), b"A folder needs a file.")?;
        let [postgresql, mysql] = kinds.map(|kind| Database::start(kind, &databases::find(kind)?));
        let (postgresql, mysql) = (postgresql?, mysql?);
        cluster.world.open_port(thrift::PORT, "10.0.0.0/16")?;
        let uris = [POSTGRESQL.serve(&cluster.world, &postgresql)?, MARIADB.serve(&cluster.world, &mysql)?];
        let program = with_catalogs(program, "iceberg", &uris);
        cluster.set_program(with_catalogs(program.clone(), "hive", &uris))?;
        cluster.act(UP)?;
        until_in_alluxio(cluster)?;

        let node =
            cluster.nodes(&format!("{}-metastore", cluster.output("stackName")?)).pop().context("a metastore")?;
        let health = Published::unavailable(cluster, "metastore")?;
        step("logs", || errors_are_logged(cluster, &node));
        step("hive-iceberg", || features::check(cluster, &["hive", "iceberg"], &STORES));
        step("health", || health.ensure_quiet());
        step("slow-commit", || locks::slow_commit(cluster, &postgresql));
        // The lock expires during the next steps.
        required_step("killed-commit", || locks::kill_during_commit(cluster, &postgresql));
        required_step("older-release", || {
            cluster.delete_hooks();
            cluster.set_program(with_catalogs(program.release(DELTA_RELEASE), "delta", &uris))?;
            cluster.act(UP)?;
            until_in_alluxio(cluster)
        });
        step("delta", || features::check(cluster, &["delta"], &STORES));
        step("expired-lock", || locks::write_after_kill(cluster, &postgresql));
        cluster.world.end().map(drop)
    })
}
