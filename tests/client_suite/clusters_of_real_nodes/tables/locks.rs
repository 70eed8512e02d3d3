//! The lock of an Iceberg commit. PostgreSQL delays the commit while Trino holds that lock.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;
use starburst_tests::real::databases::Database;
use starburst_tests::real::{Cluster, Wait};

const SCHEMA: &str = "iceberg_postgresql.locks";
/// Longer than Trino's default timeout with all its retries, and than the interval at which locks expire.
const DELAY: Duration = Duration::from_secs(45);

fn locks(database: &Database, table: &str) -> Result<String> {
    database.sql(
        "hive",
        &format!("select hl_lock_ext_id from hive_locks where hl_table = '{table}' and hl_lock_state = 'a'"),
    )
}

/// Creates a table and inserts a row. Runs `meanwhile` when the commit has its lock. Returns the result of the insert.
fn during_commit(
    cluster: &Cluster,
    database: &Database,
    table: &str,
    meanwhile: impl FnOnce() -> Result<()>,
) -> Result<Result<()>> {
    cluster.query(&format!("CREATE SCHEMA IF NOT EXISTS {SCHEMA}"))?;
    cluster.query(&format!("CREATE TABLE {SCHEMA}.{table} (id integer)"))?;
    let until = |missing: &str, is_done: &dyn Fn() -> Result<bool>| {
        let mut wait = Wait::new(&cluster.world);
        while !is_done()? {
            wait.pause(missing)?;
        }
        anyhow::Ok(())
    };
    let of_sleeper =
        |value| database.sql("", &format!("select {value} from pg_stat_activity where wait_event = 'PgSleep'"));
    std::thread::scope(|scope| {
        scope.spawn(|| database.sql("hive", r#"lock table "TABLE_PARAMS" in exclusive mode; select pg_sleep(300)"#));
        until("PostgreSQL does not block writes", &|| Ok(!of_sleeper("pid")?.is_empty()))?;
        let insert = scope.spawn(|| cluster.query(&format!("INSERT INTO {SCHEMA}.{table} VALUES 1")).map(drop));
        let result =
            until("the commit takes no lock", &|| Ok(insert.is_finished() || !locks(database, table)?.is_empty()))
                .and_then(|()| meanwhile());
        of_sleeper("pg_cancel_backend(pid)")?;
        result.and(insert.join().ok().context("the insert panicked"))
    })
}

pub fn slow_commit(cluster: &Cluster, database: &Database) -> Result<()> {
    std::thread::scope(|scope| {
        let mut second = None;
        during_commit(cluster, database, "slow", || {
            let lock = locks(database, "slow")?;
            second = Some(scope.spawn(|| cluster.query(&format!("INSERT INTO {SCHEMA}.slow VALUES 2"))));
            std::thread::sleep(DELAY);
            ensure!(locks(database, "slow")? == lock, "the commit has lost its lock");
            Ok(())
        })??;
        second.and_then(|insert| insert.join().ok()).context("the second insert panicked")?
    })?;
    assert_eq!(cluster.query(&format!("SELECT * FROM {SCHEMA}.slow ORDER BY 1"))?, [json!([1]), json!([2])]);
    assert_eq!(locks(database, "slow")?, "");
    Ok(())
}

pub fn kill_during_commit(cluster: &Cluster, database: &Database) -> Result<()> {
    let insert =
        during_commit(cluster, database, "killed", || cluster.world.signal(&cluster.active()?, "presto", "KILL"))?;
    ensure!(insert.is_err() && !locks(database, "killed")?.is_empty(), "the commit has ended");
    Ok(())
}

pub fn write_after_kill(cluster: &Cluster, database: &Database) -> Result<()> {
    cluster.query(&format!("INSERT INTO {SCHEMA}.killed VALUES 2"))?;
    assert_eq!(cluster.query(&format!("SELECT max(id) FROM {SCHEMA}.killed"))?, [json!([2])]);
    assert_eq!(locks(database, "killed")?, "");
    Ok(())
}
