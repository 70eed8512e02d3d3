//! dbt keeps an incremental model on a cluster that has all inputs for production.

use std::fs;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use fake_aws::ACCOUNT;
use real_clients::command;
use real_clients::python::Environment;
use serde_json::json;
use starburst_tests::real::world::REGION;
use starburst_tests::real::{Options, Program};

use super::{MEMORY, balancer, needs, prometheus, spooling, status, switch};
use crate::clusters_of_real_nodes::login::secured::{NAME, Secured, password};
use crate::clusters_of_real_nodes::{is_measuring, on_real_nodes_with};

const TIMERS: &[&str] = &[
    "watch.maintenance.READ_SECONDS=5",
    "watch.maintenance.ROUND_SECONDS=10",
    "maintenance.session.PATIENCE_SECONDS=1",
];
const MODEL: &str = "{{ config(materialized='incremental', incremental_strategy='merge', unique_key='id') }}
SELECT id, max(batch) AS batch FROM lake.raw.events
{% if is_incremental() %} WHERE batch > (SELECT max(batch) FROM {{ this }}) {% endif %}
GROUP BY id
";
/// A batch has twice as many rows, and so changes half of the rows of the batch before it.
const NEW_ROWS: u64 = 1000;

#[test(slow)]
fn an_incremental_model_stays_right() -> Result<()> {
    on_real_nodes_with(
        MEMORY,
        || needs().and(Environment::Dbt.bin().map(drop)),
        |base| {
            let (runs, period, timers) = if is_measuring() { (21, 180, &[][..]) } else { (12, 0, TIMERS) };
            let reservations = format!("arn:aws:resource-groups:{REGION}:{ACCOUNT}:group/coordinators");
            let program = Program::readme()?
                .with("ec2.workerVolume.sizeGiB", 20)
                .with("ec2.coordinatorFallbackTypes", ["r5.4xlarge"])
                .with("ec2.capacityReservationGroupArn", reservations);
            let secured = &mut Secured::with(base, Options { timers, glue: true, ..Options::default() }, program)?;
            secured.presto["authentication"].as_object_mut().context("a login")?.remove("oidc");
            secured.presto["accessControl"] =
                json!({ "grants": [{ "user": "dbt", "tables": "*.*.*", "allow": "write" }] });
            secured.presto["maintenance"] =
                json!([{ "tables": "lake.*.*", "expireSnapshotsAfterDays": 7, "removeOrphansAfterDays": 7 }]);
            secured.sections["catalogs"]["lake"] = json!({ "iceberg": { "metastore": "glue" } });
            switch(secured, true)?;
            secured.resolve_name()?;
            let _prometheus = prometheus::start(&secured.cluster, base)?;
            balancer::behind_nginx(secured, || run_and_check(secured, runs, Duration::from_secs(period)))?;
            assert_eq!(prometheus::value("sum(up)"), json!("6"));
            assert_eq!(status(&secured.cluster)?["problems"], json!([]));
            secured.cluster.world.end().map(drop)
        },
    )
}

/// Writes the project, with a profile as the manual describes it, and returns the command that runs it.
fn project(secured: &Secured) -> Result<Command> {
    let folder = secured.folder.join("dbt");
    let target = json!({
        "type": "trino", "method": "ldap", "user": "dbt", "password": password("dbt"), "host": NAME, "port": 443,
        "cert": secured.folder.join("authority.pem"), "database": "lake", "schema": "marts",
    });
    fs::create_dir_all(folder.join("models"))?;
    fs::write(folder.join("models/latest.sql"), MODEL)?;
    fs::write(folder.join("dbt_project.yml"), json!({ "name": "shop", "profile": "shop" }).to_string())?;
    let profiles = json!({ "shop": { "target": "cluster", "outputs": { "cluster": target } } });
    fs::write(folder.join("profiles.yml"), profiles.to_string())?;
    let mut dbt = Command::new(Environment::Dbt.bin()?.join("dbt"));
    dbt.arg("run").current_dir(folder).env("DO_NOT_TRACK", "1");
    // Requests prefers both to the profile's file.
    dbt.env_remove("REQUESTS_CA_BUNDLE").env_remove("CURL_CA_BUNDLE");
    Ok(dbt)
}

fn run_and_check(secured: &Secured, runs: u64, period: Duration) -> Result<()> {
    let (ask, mut dbt) = (|sql: &str| secured.ask("dbt", sql), project(secured)?);
    ask("CREATE SCHEMA lake.raw")?;
    ask("CREATE TABLE lake.raw.events (id bigint, batch bigint)")?;
    for batch in 0..runs {
        let (began, first) = (Instant::now(), batch * NEW_ROWS);
        let ids = format!("UNNEST(sequence({first}, {})) AS t (id)", first + 2 * NEW_ROWS - 1);
        ask(&format!("INSERT INTO lake.raw.events SELECT id, {batch} FROM {ids}"))?;
        command::run(&mut dbt, Duration::from_secs(300))?.success().with_context(|| format!("run {batch}"))?;
        std::thread::sleep(period.saturating_sub(began.elapsed()));
    }
    for (schema, table) in [("raw", "events"), ("marts", "latest")] {
        let sql = format!(r#"SELECT bool_or(operation = 'replace') FROM lake.{schema}."{table}$snapshots""#);
        secured.until(&format!("{table} has been compacted"), || Ok(ask(&sql)? == [json!([true])]))?;
    }
    let (rows, is_right) = ((runs + 1) * NEW_ROWS, format!("batch = least(id / {NEW_ROWS}, {})", runs - 1));
    let found = ask(&format!("SELECT count(*), count(DISTINCT id), count_if({is_right}) FROM lake.marts.latest"))?;
    ensure!(found == [json!([rows, rows, rows])], "{found:?} is not three times {rows}");
    spooling::clients_get_all_rows(secured)
}
