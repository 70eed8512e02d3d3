//! Scaling reads queued queries and waiting tasks from Trino, and continues while the coordinator drains.

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::seed;
use real_clients::pulumi::UP;
use serde_json::json;
use starburst_tests::real::query::{long_query, query, query_as};
use starburst_tests::real::{Cluster, Program};
use starburst_tests::support::outside::Outside;

use super::super::steps::step;
use super::{LIMIT, until};

/// A worker, and a coordinator with its replacement.
const MEMORY: u64 = 8;
const CANCEL_ALL: &str = r#"ask() { curl -sSf -H 'X-Trino-User: dbt' "$@"; }
for id in $(ask 127.0.0.1:8080/v1/query | grep -o '"queryId":"[^"]*' | cut -d'"' -f4); do
    ask -X DELETE "127.0.0.1:8080/v1/query/$id"
done"#;

/// Waits until the coordinator's scaling rule has this input.
fn until_seen(cluster: &Cluster, coordinator: &str, text: &str) -> Result<()> {
    let status = || cluster.world.on(coordinator, "cat", &["/run/starburst/scaling.status"]).unwrap_or_default();
    until(cluster, text, || status().contains(text)).with_context(status)
}

/// `SHOW SESSION` hides this property. Trino would not have started if it did not use it.
fn task_memory(cluster: &Cluster, coordinator: &str) -> Result<()> {
    let line =
        cluster.world.on(coordinator, "grep", &["task-memory=", "/opt/starburst/presto/etc/config.properties"])?;
    ensure!(line.trim() == "fault-tolerant-execution-task-memory=889MB", "{line}");
    Ok(())
}

fn backlog(cluster: &Cluster, coordinator: &str) -> Result<()> {
    for url in vec![cluster.coordinator()?; 9] {
        std::thread::spawn(move || query_as(&["-H", "X-Trino-User: dbt"], &url, &long_query("tpch"), LIMIT));
    }
    let seen = until_seen(cluster, coordinator, "waits for memory: True, queued: 3, booting: 0");
    cluster.world.on(coordinator, "bash", &["-ec", CANCEL_ALL])?;
    seen
}

/// The alarm needs a second value, which only the draining coordinator can publish.
fn drain_without_workers(cluster: &Cluster, coordinator: &str) -> Result<()> {
    until_seen(cluster, coordinator, "queries: 0,")?;
    let is_clear = |region: &mut fake_aws::state::Region| region.metrics.alarms.values().all(|state| *state != "ALARM");
    until(cluster, "the alarm is clear", || cluster.world.in_region(is_clear))?;
    Outside { simulator: &cluster.world.simulator }.group("Workers", json!({ "DesiredCapacity": 0 }))?;
    until(cluster, "no worker is left", || cluster.nodes("worker").is_empty())?;
    let url = cluster.coordinator()?;
    let waiting = std::thread::spawn(move || query(&url, "SELECT count(*) FROM tpch.tiny.nation", LIMIT));
    until_seen(cluster, coordinator, "workers: 0, queries: 1,")?;
    cluster.replace(coordinator)?;
    let rows = waiting.join().map_err(|_| anyhow!("the client panicked"))??;
    ensure!(rows == [json!([25])], "{rows:?}");
    Ok(())
}

#[test(slow)]
fn scaling_sees_it() -> Result<()> {
    super::super::on_real_nodes(MEMORY, |base| {
        let program = Program::readme()?
            .release(476)
            .with("ec2.autoScaling", json!({ "minWorkers": 0, "maxWorkers": 1, "idleStop": "30m" }))
            .with("presto.exchangeUri", format!("s3://{}/exchange", seed::BUCKET))
            .with("presto.limits.queues", json!([{ "user": "dbt", "maxRunning": 6 }]));
        let cluster = Cluster::new(base, program)?;
        cluster.act(UP)?;
        let coordinator = cluster.active()?;
        step("task-memory", || task_memory(&cluster, &coordinator));
        step("backlog", || backlog(&cluster, &coordinator));
        step("drain", || drain_without_workers(&cluster, &coordinator));
        cluster.world.end().map(drop)
    })
}
