//! Guards that need more than a statement: a commit that is retried, and a guard that does not fit the engine.

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::{Cluster, Program};

use super::steps::{required_step, step};

const MEMORY: u64 = 9;
/// Lines of a bootstrap script, after which the guard `hive-columns` does not compile.
pub const BREAK_A_GUARD: &str =
    "echo 'class Other extends Removed {}' >>../../starburst_node/guards/HiveColumns.java\n";
const DROP_COLUMN: &str = "ALTER TABLE hive.people.citizens DROP COLUMN city";

#[test(slow)]
fn in_a_running_cluster() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?
            .small_nodes()
            .metastore()
            .with("catalogs", json!({ "lake": { "iceberg": {} } }))
            .with("presto.exchangeUri", format!("s3://{BUCKET}/exchange"));
        let without = program.clone().script(base, BREAK_A_GUARD)?.with("presto.disabledGuards", ["hive-columns"]);
        let cluster = &Cluster::new(base, without)?;
        cluster.act(UP)?;
        cluster.query("CREATE SCHEMA hive.people")?;
        cluster.query("CREATE TABLE hive.people.citizens AS SELECT 'Ada' AS name, 'Rome' AS city")?;
        step("repeated-commit", || no_row_is_added_twice(cluster));
        step("disabled", || cluster.query(DROP_COLUMN).map(drop));
        required_step("enabled", || {
            cluster.query("ALTER TABLE hive.people.citizens ADD COLUMN city VARCHAR")?;
            cluster.set_program(program)?;
            cluster.act(UP)?;
            let error = cluster.query(DROP_COLUMN).err().context("the guard is missing")?.to_string();
            ensure!(error.contains("would be misread"), "{error}");
            Ok(())
        });
        cluster.world.end().map(drop)
    })
}

/// The commit writes a file of statistics. If that fails, Trino retries the task (its issue 31246).
fn no_row_is_added_twice(cluster: &Cluster) -> Result<()> {
    let insert = "INSERT INTO lake.people.numbers VALUES 1, 2, 3";
    let count = || cluster.query("SELECT count(*) FROM lake.people.numbers");
    cluster.query("CREATE TABLE lake.people.numbers (n BIGINT)")?;
    cluster.world.s3.store().deny_next_write(".stats");
    let result = cluster.query(insert);
    let is_refused = result.as_ref().is_err_and(|error| error.to_string().contains("could add the rows twice"));
    ensure!(is_refused && count()? == [json!([0])], "{result:?}, and the table has {:?}", count());
    cluster.query(insert)?;
    ensure!(count()? == [json!([3])]);
    Ok(())
}
