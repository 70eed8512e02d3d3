//! A short version of the one-hour scenario in `tests/suite/scaling.rs`: scale out under load, lose a Spot worker, and
//! scale to zero when idle. The next query waits for a new worker.

mod backlog;

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use real_clients::pulumi::UP;
use serde_json::{Value, json};
use starburst_tests::real::load::Load;
use starburst_tests::real::query::query;
use starburst_tests::real::{Cluster, Program, Wait};
use starburst_tests::support::pulumi::REGION;

use super::steps::step;

/// Timeout for one query.
const LIMIT: Duration = Duration::from_secs(900);
/// The table's location. Its catalog has no cache.
const PREFIX: &str = "slow/visits";
/// Each is a split. A worker of two processors has four threads.
const FILES: usize = 16;
const LINES: usize = 100;
const COUNT: &str = "SELECT count(*) FROM uncached.web.visits";

/// Returns the workers whose status tag is `ready`. The group reports them as in service much earlier, at launch.
fn workers(cluster: &Cluster) -> Vec<String> {
    let is = |instance: &Value, key: &str, end: &str| {
        let mut tags = instance["tagSet"].as_array().into_iter().flatten();
        tags.any(|tag| tag["key"] == key && tag["value"].as_str().is_some_and(|value| value.ends_with(end)))
    };
    let all = cluster.world.instances().into_iter();
    let ready = all.filter(|instance| is(instance, "Name", "-worker") && is(instance, "starburst:status", "ready"));
    ready.filter_map(|instance| instance["instanceId"].as_str().map(str::to_owned)).collect()
}

/// Waits for a condition, and prints how long that took.
fn until(cluster: &Cluster, what: &str, is_so: impl Fn() -> bool) -> Result<()> {
    let begun = Instant::now();
    let mut wait = Wait::new(&cluster.world);
    while !is_so() {
        wait.pause(&format!("not so: {what}"))?;
    }
    cluster.say(&format!("{what}: after {} s", begun.elapsed().as_secs()));
    Ok(())
}

/// Waits for the scale-out, then interrupts one Spot worker.
fn under_load(cluster: &Cluster) -> Result<()> {
    until(cluster, "a second worker serves", || workers(cluster).len() >= 2)?;
    until(cluster, "a third worker serves", || workers(cluster).len() >= 3)?;
    let taken = workers(cluster).pop().context("a worker")?;
    ensure!(cluster.world.simulator.interrupt(REGION, &taken), "{taken} is no Spot Instance");
    cluster.say("EC2 takes a worker back");
    let is_replaced = || workers(cluster).iter().filter(|worker| **worker != taken).count() >= 3;
    until(cluster, "another one serves in its place", is_replaced)?;
    ensure!(cluster.world.log(&taken).contains("draining"), "{taken} did not drain:\n{}", cluster.world.log(&taken));
    Ok(())
}

/// Creates a cluster with one worker and a table, and queries the table once.
fn started(base: &Path) -> Result<Cluster> {
    // Only this release has the exchange manager in tests.
    let program = Program::readme()?
        .release(476)
        .metastore()
        .with("ec2.autoScaling", json!({ "minWorkers": 1, "maxWorkers": 3, "idleStop": "5m" }))
        .with("ec2.spot.percentage", 100)
        .with("presto.exchangeUri", format!("s3://{}/exchange", seed::BUCKET))
        .with("catalogs.uncached.hive.properties", json!({ "fs.cache.enabled": "false" }))
        .with("s3.dataBuckets", [seed::BUCKET]);
    let cluster = Cluster::with(base, super::timed_boots(), program)?;
    for file in 0..FILES {
        let text = (0..LINES).fold(String::new(), |text, line| format!("{text}{}\n", file * LINES + line));
        cluster.world.s3.store().put(seed::BUCKET, &format!("{PREFIX}/{file}.txt"), text.as_bytes())?;
    }
    cluster.act(UP)?;
    cluster.query("CREATE SCHEMA uncached.web")?;
    cluster.query(&format!(
        "CREATE TABLE uncached.web.visits (id BIGINT) WITH (format = 'TEXTFILE', external_location = 's3://{}/{PREFIX}')",
        seed::BUCKET
    ))?;
    ensure!(cluster.query(COUNT)? == [json!([FILES * LINES])], "the table holds something else");
    Ok(cluster)
}

fn stop_and_start(cluster: &Cluster) -> Result<()> {
    until(cluster, "no worker is left", || cluster.nodes("worker").is_empty())?;
    let begun = Instant::now();
    let rows = query(&cluster.coordinator()?, COUNT, LIMIT).map_err(|error| cluster.with_logs(&error))?;
    ensure!(rows == [json!([FILES * LINES])], "{rows:?}");
    cluster.say(&format!("the first answer came after {} s", begun.elapsed().as_secs()));
    Ok(())
}

fn scale_out(cluster: &Cluster) -> Result<()> {
    cluster.world.s3.store().slow_down(PREFIX, Duration::from_secs(10));
    let load = Load::of(&cluster.coordinator()?, COUNT, u64::try_from(FILES * LINES)?);
    let seen = Load { drivers: load.drivers.repeat(2), ..load }.during(|| under_load(cluster))?;
    cluster.say(&seen.all_answered().map_err(|error| cluster.with_logs(&error))?.to_string());
    Ok(())
}

#[test(slow)]
fn workers_follow_the_queries() -> Result<()> {
    super::on_real_nodes(super::short::MEMORY + 1, |base| {
        let cluster = started(base)?;
        step("idle", || stop_and_start(&cluster));
        step("load", || scale_out(&cluster));
        cluster.down_without_drains()
    })
}
