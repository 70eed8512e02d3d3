//! Scaling and rolling updates under load. Each query runs on every worker for at least a minute. None may fail,
//! because a draining worker finishes its splits first.

use std::time::Duration;

use anyhow::{Result, ensure};
use real_clients::pulumi::UP;
use starburst_tests::real::load::{Driver, Load};
use starburst_tests::real::program::{CACHE_PERCENT, WORKERS};
use starburst_tests::real::{Cluster, Program, Wait};

/// Five workers.
const MEMORY: u64 = 14;
/// Splits that do nothing for a minute each, four on each of three workers, so that two cores run all of it.
const SLOW: &str = "CREATE TABLE blackhole.default.slow (a BIGINT) WITH (split_count = 12, pages_per_split = 60, \
                    rows_per_page = 10, page_processing_delay = '1s')";
const COUNT: &str = "SELECT count(*) FROM blackhole.default.slow";
const ROWS: u64 = 12 * 60 * 10;

#[test(slow)]
fn no_query_fails_when_workers_come_and_go() -> Result<()> {
    super::on_real_nodes(MEMORY, |base| {
        // Only this release has the connector in tests.
        let program = Program::readme()?.release(476).with("catalogs.blackhole.connector.name", "blackhole");
        let cluster = Cluster::new(base, program.with(WORKERS, 3))?;
        cluster.up_and_query(3)?;
        cluster.query(SLOW)?;
        let load = Load::of(&cluster.coordinator()?, COUNT, ROWS);
        let mut clients = Vec::new();
        for driver in [Driver::Python, Driver::Jdbc].repeat(2) {
            clients.push(Load { drivers: vec![driver], ..load.clone() }.start()?);
            std::thread::sleep(Duration::from_secs(15));
        }
        let (left, mut shortest) = (come_and_go(&cluster)?, Duration::MAX);
        for client in clients {
            let seen = client.stop()?.all_answered().map_err(|error| cluster.with_logs(&error))?;
            cluster.say(&seen.to_string());
            shortest = shortest.min(seen.answered[0]);
        }
        ensure!(shortest >= Duration::from_secs(60), "a query took {shortest:?} only");
        for id in &left {
            let log = cluster.world.log(id);
            let line = log.lines().find(|line| line.contains("draining, "));
            ensure!(line.is_some(), "{id} had no query when it was drained:\n{log}");
        }
        cluster.down_without_drains()
    })
}

/// Scales from three workers to five and back, then replaces them all. Returns the terminated workers.
fn come_and_go(cluster: &Cluster) -> Result<Vec<String>> {
    let mut left = Vec::new();
    for (key, value) in [(WORKERS, 5), (WORKERS, 3), (CACHE_PERCENT, 11)] {
        let before = cluster.nodes("worker");
        until_busy(cluster, before.len())?;
        cluster.set(key, value)?;
        cluster.act(UP)?;
        cluster.until_drained()?;
        let after = cluster.nodes("worker");
        left.extend(before.into_iter().filter(|id| !after.contains(id)));
    }
    Ok(left)
}

/// Waits until this many workers run the load. A new worker gets no split before the next query starts.
fn until_busy(cluster: &Cluster, workers: usize) -> Result<()> {
    let sql = format!(
        "SELECT DISTINCT node_id FROM system.runtime.tasks t JOIN system.runtime.queries USING (query_id) \
         WHERE query = '{COUNT}' AND t.state = 'RUNNING'"
    );
    let mut wait = Wait::new(&cluster.world);
    while cluster.query(&sql)?.len() < workers {
        wait.pause("a worker gets no query")?;
    }
    Ok(())
}
