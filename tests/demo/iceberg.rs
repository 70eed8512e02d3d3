//! Creates, reads and drops an Iceberg table in AWS Glue through the `connect` command.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use real_clients::command;

const LIMIT: Duration = Duration::from_secs(10 * 60);

/// Uses a new schema in the catalog `lake`, and removes it also after a failure. `connect` returns the command for a
/// statement.
pub fn create_read_and_drop(schema: &str, connect: &dyn Fn(&str) -> Result<Command>) -> Result<()> {
    let run = |sql: &str| command::run(&mut connect(sql)?, LIMIT)?.success();
    run(&format!("CREATE SCHEMA lake.{schema}"))?;
    let rows = run(&format!("CREATE TABLE lake.{schema}.nation AS SELECT * FROM bench.tiny.nation"))
        .and_then(|_| run(&format!("SELECT sum(nationkey) FROM lake.{schema}.nation")));
    let dropped = run(&format!("DROP TABLE IF EXISTS lake.{schema}.nation"))
        .and_then(|_| run(&format!("DROP SCHEMA lake.{schema}")))
        .with_context(|| format!("the Glue database {schema} is left: delete it yourself"));
    let rows = dropped.and(rows)?.stdout;
    ensure!(rows.contains("300\n"), "the table has other rows: {rows}");
    Ok(())
}
